"""Pickles calls for volunteers, with the source of the user's functions and classes.

Only what the user sends is pickled. Results come back as `_guest.values` describes.
"""

import __future__

import ast
import collections
import contextlib
import dis
import functools
import io
import os
import pathlib
import pickle
import re
import sys
import types
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from typing import Any

from .. import _FIRST_ENVIRONMENT, _windows
from .._errors import CannotTravel
from .._guest import loading, randomness, wire
from .._guest.values import text
from . import (
    changes,
    credentials,
    environment,
    identifiers,
    large_arguments,
    reducers,
    seeds,
    sharing,
    source_code,
)

# The newest that volunteers know.
PROTOCOL = 5
CACHE_WRAPPER = type(functools.cache(len))
# The pickle of such a value stays the same. Modules are pickled by name.
IMMUTABLE = (int, float, str, bytes, types.ModuleType)
# Values of these types contain no other objects, and pickle writes them by itself.
SCALARS = frozenset([type(None), bool, int, float, str, bytes])
NO_ENVIRONMENT = (
    'which may have secrets: read each variable by its name, as in os.environ["NAME"]'
)

# The name of a variable, the index of a definition, or None for the calls themselves.
Owner = str | int | None
# The index of a definition, or a module and a name in it. Without the name it is the whole
# module, and without the module a method.
Target = int | tuple[str, str]


@functools.lru_cache(maxsize=1024)
def global_names(code: types.CodeType) -> set[str]:
    codes = source_code.codes_in(code)
    steps = (step for one in codes for step in dis.get_instructions(one))
    return {
        step.argval for step in steps if step.opname in ("LOAD_GLOBAL", "LOAD_NAME")
    }


@functools.lru_cache(maxsize=1024)
def has_relative_import(source: source_code.Source) -> bool:
    nodes = ast.walk(source.node)
    return any(isinstance(one, ast.ImportFrom) and one.level for one in nodes)


@functools.lru_cache(maxsize=1024)
def variables_of_class(source: source_code.Source) -> tuple[set[str], set[str]]:
    """Those that its statement reads while it runs, and all that it uses."""
    code = compile(source.text, source.file, "exec", dont_inherit=True)
    return source_code.names_outside_functions(source.node), global_names(code)


def is_importable(thing: Any) -> bool:
    found: Any = sys.modules.get(thing.__module__)
    for name in thing.__qualname__.split("."):
        found = getattr(found, name, None)
    return found is thing and thing.__module__ != "__main__"


def dump_plain_call(args: tuple[Any, ...]) -> bytes | None:
    """The pickle of a call of `map` on a few scalars, equal to that of `Pickles.dumps`.

    None if that method could have anything to note or to refuse. Its bookkeeping takes much
    longer than pickling such a call.
    """
    if not SCALARS.issuperset(map(type, args)):
        return None

    pickled = pickle.dumps((None, args, {}), PROTOCOL)
    is_plain = (
        len(pickled) < large_arguments.LARGE_CALL_BYTES
        and credentials.KEY_LABEL not in pickled
        and not environment.copied_in(pickled)
    )
    return pickled if is_plain else None


class Outdated(Exception):
    """Something has changed since it was pickled."""


@dataclass(frozen=True)
class SentGenerator:
    """A generator of random numbers in a pickle."""

    generator: Any
    # Hash of its state.
    key: str
    # Otherwise it is in a variable, which outlasts the call in its task.
    is_argument: bool


class Store:
    """Keeps equal pickles as one object, so that a job's file has them only once."""

    def __init__(self) -> None:
        self.pickles: dict[bytes, bytes] = {}
        self.size_bytes = 0

    def keep(self, pickled: bytes) -> bytes:
        if pickled not in self.pickles:
            self.size_bytes += len(pickled)
        return self.pickles.setdefault(pickled, pickled)


class Pickler(pickle.Pickler):
    def __init__(self, file: io.BytesIO, pickles: "Pickles", is_call: bool) -> None:
        super().__init__(file, PROTOCOL)
        self.pickles, self.is_call = pickles, is_call

    def reducer_override(self, thing: Any) -> Any:
        if seeds.is_generator(thing):
            return self.pickles.reduce_generator(thing, self.is_call)
        if type(thing) is pathlib.WindowsPath:
            # Only Windows can make one.
            return pathlib.Path, (_windows.as_in_tasks(thing),)
        if sharing.is_shared_array(thing):
            self.pickles.has_shared_argument |= self.is_call
            self.pickles.may_lose_writes |= not self.is_call
        return self.pickles.reduce(thing)


class Pickles:
    """Pickles that refer to one list of functions and classes, and to their variables."""

    def __init__(self, store: Store | None = None, listed: Iterable[str] = ()) -> None:
        """`listed` are the environment variables that the user has allowed to travel."""
        self.kept = (store or Store()).keep
        # Those, and the variables that the user's code has turned out to name.
        self.named_variables = set(listed)
        # Where each name that looks like a credential was first found, and the values.
        self.credentials: dict[str, str] = {}
        self.secrets: set[str] = set()
        # The first texts under each name such as `token` or `key`, with that name and its place.
        self.samples: dict[tuple[str, str, str], None] = {}
        # The hashes of the pickles that have been searched for both.
        self.inspected: dict[int, None] = {}
        self.definitions: list[dict[str, Any]] = []
        self.sources: list[source_code.Source] = []
        # The package of each definition that has a relative import, by its index.
        self.packages: dict[int, str] = {}
        # Each function and class with its index, by its id.
        self.known: dict[int, tuple[Any, int]] = {}
        self.variables: dict[tuple[str, str], bytes] = {}
        self.values: dict[tuple[str, str], object] = {}
        # The functions, classes and variables that are taken to be as they were pickled.
        # Any other is pickled again when it is met, and may raise `Outdated`.
        self.compared: set[object] = set()
        # The source of each definition once, with the class that it makes, if any.
        self.code: dict[tuple[type | None, ast.AST], None] = {}
        self.generators: list[SentGenerator] = []
        # In the order in which they were met.
        self.modules: dict[str, None] = {}
        # What the pickles of each owner refer to, for `usage`, and the present owner.
        self.uses: dict[tuple[Owner, Target], None] = {}
        self.owner: Owner = None
        # All attributes that the definitions read.
        self.attributes: set[str] = set()
        # All names that they mention, and those of what is pickled by its name.
        self.names: set[str] = set()
        # The classes of the user's script, by the names that they have in tasks.
        self.classes: dict[str, type] = {}
        # The pickles of large arguments, by their hashes.
        self.arguments: dict[bytes, bytes] = {}
        # Whether an argument has a shared array, and whether calls get a copy of an array that
        # worker processes would share.
        self.has_shared_argument = self.may_lose_writes = False
        # Many answers have the initializer's output, and it is shown once.
        self.has_shown_initializer = False
        # By file, the warnings of calls that Python's filters have seen.
        self.warning_registries: dict[str, dict[Any, Any]] = {}

    def checkpoint(self) -> Callable[[], None]:
        """Returns a function that takes back what is added from now on."""
        tables: list[Any] = [
            self.definitions,
            self.sources,
            self.packages,
            self.known,
            self.variables,
            self.modules,
            self.uses,
            self.values,
            self.code,
            self.generators,
            self.credentials,
            self.samples,
            self.inspected,
        ]
        lengths = [len(table) for table in tables]
        flags = self.has_shared_argument, self.may_lose_writes

        def undo() -> None:
            self.has_shared_argument, self.may_lose_writes = flags
            for table, length in zip(tables, lengths):
                while len(table) > length:
                    table.pop() if isinstance(table, list) else table.popitem()

        return undo

    def dumps(
        self, thing: object, name: str, *, is_call: bool = False, place: str = ""
    ) -> bytes:
        """An error leaves nothing behind.

        `name` says in an error what the thing is, and `place` does so after the word "in".
        """
        undo = self.checkpoint()
        try:
            generator_count = len(self.generators)
            objects: list[object] = []
            (pickled,) = pickles = self.dump_each([thing], is_call, objects)
            if is_call and len(pickled) >= large_arguments.LARGE_CALL_BYTES:
                parts = large_arguments.large_parts(thing, self.size_of)
                # Only the generators of the last pass count. Those of variables are met once.
                met = self.generators[generator_count:]
                self.generators[generator_count:] = [
                    one for one in met if not one.is_argument
                ]
                pickles = self.dump_each([*parts, thing], is_call)
                pickled = large_arguments.store_parts(pickles, self.arguments)
            self.inspect(pickles, objects, place or name)
        except Exception as error:
            undo()
            if isinstance(error, (CannotTravel, Outdated)):
                # The pickler of Python 3.14 adds notes about the client's own tuples.
                vars(error).pop("__notes__", None)
                raise
            raise CannotTravel(f"{name} cannot travel: {error}") from error
        return pickled

    def inspect(self, pickles: list[bytes], objects: list[object], place: str) -> None:
        """Refuses copies of environment variables, and notes credentials."""
        new = [one for one in pickles if hash(one) not in self.inspected]
        if not new:
            return
        copied = {name for one in new for name in environment.copied_in(one)}
        if doubtful := copied - self.named_variables:
            if unnamed := environment.unnamed(doubtful, changes.user_code()):
                more = f" and {len(unnamed) - 1} more" if unnamed[1:] else ""
                raise ValueError(
                    f"it has a copy of the environment variable {unnamed[0]}{more}, "
                    f"{NO_ENVIRONMENT}, or list it in environment= or with --env"
                )
            self.named_variables |= doubtful
        self.note_credentials(credentials.entries_in(objects), place)
        self.note_credentials(credentials.private_keys(new, objects), place)
        if copied:
            self.note_variables({one: _FIRST_ENVIRONMENT[one] for one in copied}, place)
        for one in new:
            self.inspected[hash(one)] = None

    def note_credentials(
        self, entries: Iterable[credentials.Entry], place: str
    ) -> None:
        for entry in entries:
            if not credentials.test_for(entry[0]):
                continue
            self.note_sample(*entry, place)
            for name, secret in credentials.among([entry]):
                self.credentials.setdefault(name, place)
                self.secrets.add(secret)

    def note_sample(self, name: str, value: object, place: str) -> None:
        is_sample = isinstance(value, str) and credentials.may_be_column(name)
        if is_sample and not self.is_column(name, place):
            self.samples[name, place, str(value)] = None

    def is_column(self, name: str, place: str) -> bool:
        count = sum(one[:2] == (name, place) for one in self.samples)
        return count > credentials.MOST_VALUES

    def likely_credentials(self) -> dict[str, str]:
        """`credentials`, without the tokens and keys that have too many values to be any."""
        sampled = {one[:2] for one in self.samples}
        found = dict(one for one in self.credentials.items() if one not in sampled)
        for name, place, value in self.samples:
            is_match = any(credentials.among([(name, value)]))
            if is_match and not self.is_column(name, place):
                found.setdefault(name, place)
        return found

    def note_variables(self, variables: dict[str, str], place: str) -> None:
        """Like `note_credentials`, for environment variables."""
        for name, value in sorted(variables.items()):
            if value and credentials.is_secret_variable(name, value):
                self.credentials.setdefault(name, place)
                self.secrets.add(value)

    def dump_each(
        self, things: list[object], is_call: bool, objects: list[object] | None = None
    ) -> list[bytes]:
        """Later pickles refer to the objects of earlier ones, so one unpickler must load all.

        `objects` gets everything that is pickled.
        """
        file, pickles = io.BytesIO(), []
        pickler = Pickler(file, self, is_call)
        if objects is not None:
            # `reducer_override` never sees a `dict`. This is called for all, and returns None.
            setattr(pickler, "persistent_id", objects.append)  # noqa: B010
        for thing in things:
            pickler.dump(thing)
            pickles.append(file.getvalue())
            file.seek(0)
            file.truncate()
        return pickles

    def size_of(self, argument: object) -> int:
        return len(self.dump_each([argument], True)[0])

    @contextlib.contextmanager
    def owned_by(self, owner: Owner) -> Iterator[None]:
        outer, self.owner = self.owner, owner
        try:
            yield
        finally:
            self.owner = outer

    def use(self, module: str, name: str = "") -> None:
        self.modules[module] = None
        self.uses[self.owner, (module, name)] = None

    def reduce_generator(self, generator: Any, is_argument: bool) -> Any:
        """The task learns of each generator of random numbers that it unpickles."""
        if place := seeds.place_of_hidden(generator):
            self.use(place[0])
            return loading.attribute_of, place
        make, args, state = generator.__reduce__()
        key = wire.key_of(text(pickle.dumps(state, PROTOCOL)))
        self.generators.append(SentGenerator(generator, key, is_argument))
        return (
            make,
            args,
            (key, is_argument, state),
            None,
            None,
            randomness.add_generator,
        )

    def reduce(self, thing: Any) -> Any:
        """See `Pickler.reducer_override` in Python's documentation."""
        if isinstance(thing, types.ModuleType):
            return self.reduce_module(thing.__name__)
        if isinstance(thing, os._Environ):
            raise TypeError(f"it has the whole environment, {NO_ENVIRONMENT}")
        if isinstance(thing, CACHE_WRAPPER) and not is_importable(thing):
            return loading.cached, (thing.__wrapped__, thing.cache_parameters())
        if isinstance(thing, types.FunctionType) and not is_importable(thing):
            return loading.build, (self.add_function(thing),)
        if isinstance(thing, type) and thing.__module__ == "__main__":
            self.classes[thing.__name__] = thing
            if "_fields" in vars(thing) and not hasattr(thing, "__orig_bases__"):
                made: Any = thing
                defaults = list(made._field_defaults.values())
                make = functools.partial(
                    collections.namedtuple, defaults=defaults, module="__main__"
                )
                return make, (thing.__name__, made._fields)
            return loading.build, (self.add_class(thing),)
        if lock := sharing.reduce(thing):
            return lock
        if typed := reducers.reduce_typing(thing):
            return typed
        modules, reduced = reducers.reduce(thing)
        for needed in modules:
            self.use(needed)
        named = thing if callable(thing) else type(thing)
        path = str(getattr(named, "__qualname__", type(named).__qualname__)).split(".")
        if not modules and (module := getattr(named, "__module__", None)):
            self.use(module, path[0])
            for method in path[1:]:
                self.uses[self.owner, ("", method)] = None
        if isinstance(thing, (type, types.FunctionType, CACHE_WRAPPER)):
            self.names.update(path)
        elif not reduced and reducers.is_name_in_script(thing):
            raise TypeError(
                f"a {type(thing).__name__} is pickled only as its name in your script: "
                "move it into a module"
            )
        return reduced or NotImplemented

    def reduce_module(self, name: str) -> Any:
        self.use(name)
        return loading.import_module, (name, self.read_below(name))

    def read_below(self, name: str) -> list[str]:
        """After `import a.b` a function has only `a`, and reads its attribute `b`."""
        below = [one for one in sorted(sys.modules) if one.startswith(name + ".")]
        is_read = self.attributes.issuperset
        return [one for one in below if is_read(one[len(name) + 1 :].split("."))]

    def add(self, thing: Any, name: str, source: source_code.Source) -> None:
        """Adds a definition. The arguments of `_guest.loading.build_*` say what it needs."""
        self.known[id(thing)] = thing, len(self.definitions)
        self.sources.append(source)
        self.code[thing if isinstance(thing, type) else None, source.node] = None
        self.names |= identifiers.mentioned(source.node)
        nodes = list(ast.walk(source.node))
        self.modules.update(dict.fromkeys(source_code.imported(iter(nodes))))
        self.attributes.update(
            one.attr for one in nodes if isinstance(one, ast.Attribute)
        )
        self.definitions.append({"name": name, "source": source.text})
        for found, _ in credentials.in_code(source.node):
            self.credentials.setdefault(found, f"the code of {name}")

    def add_package(self, index: int, scope: dict[str, Any]) -> set[str]:
        """Returns the variables that a definition's relative imports need."""
        package = scope.get("__package__")
        if not package or not has_relative_import(self.sources[index]):
            return set()
        self.modules[package], self.packages[index] = None, package
        return {"__package__"}

    def add_variables(
        self, user: str, names: set[str], scope: dict[str, Any], is_new: bool
    ) -> list[str]:
        """Returns the names that the scope has. Fails with one that cannot travel."""
        found = sorted(names & scope.keys())
        for name in found:
            key, value = (scope.get("__name__", "__main__"), name), scope[name]
            if type(value).__name__ == "lazy_import":  # PEP 810
                value = value.resolve()
            description = f"{user} uses {name}, which"
            # Under any other name, `environment.uses` would not see which variables are read.
            if name == "environ" and value is os.environ:
                value = environment.TASK_ENVIRONMENT
            if key not in self.variables:
                self.compared.add(key)
                self.variables[key], self.values[key] = b"", value
                self.note_credentials([(name, value)], f"the variables of {user}")
                with self.owned_by(name):
                    pickled = self.dumps(value, description, place=name)
                self.variables[key] = self.kept(pickled)
            elif value is self.values[key] and isinstance(value, IMMUTABLE):
                # A module comes with the submodules that the definitions so far read.
                if is_new and isinstance(value, types.ModuleType):
                    with self.owned_by(name):
                        self.variables[key] = self.dumps(value, description)
            elif key not in self.compared:
                self.compared.add(key)
                with self.owned_by(name):
                    if self.dumps(value, description) != self.variables[key]:
                        raise Outdated
        return found

    def set_parts(self, index: int, parts: dict[str, Any], is_new: bool) -> None:
        if is_new:
            self.definitions[index].update(parts)
        elif not parts.items() <= self.definitions[index].items():
            raise Outdated

    def add_function(self, function: types.FunctionType) -> int:
        code, scope = function.__code__, function.__globals__
        name, is_new = code.co_name, id(function) not in self.known
        if is_new:
            self.add(function, name, source_code.of_function(code, code.co_filename))
        index = self.known[id(function)][1]
        self.uses[self.owner, index] = None
        if is_new or id(function) not in self.compared:
            self.compared.add(id(function))
            cells = zip(code.co_freevars, function.__closure__ or ())
            free = {variable: cell.cell_contents for variable, cell in cells}
            for variable, value in free.items() if is_new else []:
                with self.owned_by(index):
                    self.dumps(value, f"{name} uses {variable}, which", place=variable)
            own = [*free.items(), *credentials.defaults(function)]
            self.note_credentials(own, f"the variables of {name}")
            kept = ("__name__", "__defaults__", "__kwdefaults__", "__dict__")
            attributes = {attribute: getattr(function, attribute) for attribute in kept}
            names = global_names(code) | self.add_package(index, scope)
            used = self.add_variables(name, names, scope, is_new)
            with self.owned_by(index):
                state = self.dumps((free, attributes), f"a default of {name}")
            parts = {
                "module": scope.get("__name__", "__main__"),
                "used": used,
                "state": self.kept(state) if is_new else state,
            }
            self.set_parts(index, parts, is_new)
        return index

    def add_class(self, kind: type) -> int:
        name, scope = kind.__name__, vars(sys.modules["__main__"])
        if is_new := id(kind) not in self.known:
            self.add(kind, name, source_code.of_class(kind))
        index = self.known[id(kind)][1]
        self.uses[self.owner, index] = None
        if is_new or id(kind) not in self.compared:
            self.compared.add(id(kind))
            before, used = variables_of_class(self.sources[index])
            before = before | self.add_package(index, scope)
            # Since Python 3.14 annotations may name what is defined later (PEP 649).
            is_lazy = sys.version_info >= (3, 14)
            is_lazy |= scope.get("annotations") is __future__.annotations
            parts = {
                "flags": __future__.annotations.compiler_flag if is_lazy else 0,
                "before": self.add_variables(name, before - {name}, scope, is_new),
                "used": self.add_variables(name, used, scope, is_new),
            }
            self.set_parts(index, parts, is_new)
        return index

    def translate(self, traceback: str) -> str:
        """Names the user's files and lines in a traceback from volunteers."""

        def place(found: re.Match[str]) -> str:
            index = int(found[1])
            if index >= len(self.sources):
                return found[0]
            source = self.sources[index]
            return f'File "{source.file}", line {int(found[2]) + source.offset}'

        return re.sub(r'File "<\w+ (\d{1,9})>", line (\d{1,9})', place, traceback)
