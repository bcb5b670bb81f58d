"""Pickles calls for volunteers, with the source of the user's functions and classes.

Only what the user sends is pickled. Results come back as `_values` describes.
"""

import __future__

import ast
import collections
import dis
import functools
import io
import pickle
import re
import sys
import types
from collections.abc import Iterator
from typing import Any

from . import _source, _task
from ._errors import CannotTravel

# The newest that volunteers know.
PROTOCOL = 5
CACHE_WRAPPER = type(functools.cache(len))


def codes_in(code: types.CodeType) -> Iterator[types.CodeType]:
    yield code
    for constant in code.co_consts:
        if isinstance(constant, types.CodeType):
            yield from codes_in(constant)


def global_names(code: types.CodeType) -> set[str]:
    steps = (step for one in codes_in(code) for step in dis.get_instructions(one))
    return {
        step.argval for step in steps if step.opname in ("LOAD_GLOBAL", "LOAD_NAME")
    }


def is_importable(thing: Any) -> bool:
    found: Any = sys.modules.get(thing.__module__)
    for name in thing.__qualname__.split("."):
        found = getattr(found, name, None)
    return found is thing and thing.__module__ != "__main__"


class Pickler(pickle.Pickler):
    def __init__(self, file: io.BytesIO, pickles: "Pickles") -> None:
        super().__init__(file, PROTOCOL)
        self.pickles = pickles

    def reducer_override(self, thing: Any) -> Any:
        return self.pickles.reduce(thing)


class Pickles:
    """The pickles of one job. They refer to one list of functions and classes."""

    def __init__(self) -> None:
        self.definitions: list[dict[str, Any]] = []
        self.sources: list[_source.Source] = []
        # Each function and class with its index, by its id.
        self.known: dict[int, tuple[Any, int]] = {}
        self.variables: dict[tuple[str, str], bytes] = {}
        # In the order in which they were met.
        self.modules: dict[str, None] = {}
        # All attributes that the definitions read.
        self.attributes: set[str] = set()

    def dumps(self, thing: object, name: str) -> bytes:
        """`name` says in an error what the thing is. An error leaves nothing behind."""
        file = io.BytesIO()
        tables: list[Any] = [
            self.definitions,
            self.sources,
            self.known,
            self.variables,
            self.modules,
        ]
        lengths = [len(table) for table in tables]
        try:
            Pickler(file, self).dump(thing)
        except Exception as error:
            for table, length in zip(tables, lengths):
                while len(table) > length:
                    table.pop() if isinstance(table, list) else table.popitem()
            if isinstance(error, CannotTravel):
                raise
            raise CannotTravel(f"{name} cannot travel: {error}") from error
        return file.getvalue()

    def setup(self, initializer: object, initargs: object, mapped: object) -> bytes:
        """The file that `_task.start` reads. Pickle all calls before."""
        self.dumps((initializer, initargs, mapped), "the function")
        start = self.dumps(
            (self.settings(), initializer, initargs, mapped), "a setting"
        )
        return pickle.dumps((self.definitions, self.variables, start), PROTOCOL)

    def settings(self) -> list[tuple[object, list[str], object]]:
        """What the user's top level has set in modules that travel, as it is now."""
        found: dict[str, tuple[object, list[str], object]] = {}
        for first, *path in _source.settings():
            module = vars(sys.modules["__main__"]).get(first)
            if isinstance(module, types.ModuleType) and self.is_used(module):
                value: object = module
                for name in path:
                    value = getattr(value, name, None)
                if isinstance(value, (int, float, str)):
                    found[".".join([first, *path])] = module, path, value
        return list(found.values())

    def is_used(self, module: types.ModuleType) -> bool:
        package = module.__name__.partition(".")[0]
        return any(one.partition(".")[0] == package for one in self.modules)

    def reduce(self, thing: Any) -> Any:
        """See `Pickler.reducer_override` in Python's documentation."""
        if isinstance(thing, types.ModuleType):
            return self.reduce_module(thing.__name__)
        if isinstance(thing, CACHE_WRAPPER) and not is_importable(thing):
            return _task.cached, (thing.__wrapped__, thing.cache_parameters())
        if isinstance(thing, types.FunctionType) and not is_importable(thing):
            return _task.build, (self.add_function(thing),)
        if isinstance(thing, type) and thing.__module__ == "__main__":
            if "_fields" in vars(thing) and not hasattr(thing, "__orig_bases__"):
                made: Any = thing
                defaults = list(made._field_defaults.values())
                make = functools.partial(collections.namedtuple, defaults=defaults)
                return make, (thing.__name__, made._fields)
            return _task.build, (self.add_class(thing),)
        if module := getattr(
            thing if callable(thing) else type(thing), "__module__", None
        ):
            self.modules[module] = None
        return NotImplemented

    def reduce_module(self, name: str) -> Any:
        """After `import a.b` a function has only `a`, and reads its attribute `b`."""
        self.modules[name] = None
        below = [one for one in sorted(sys.modules) if one.startswith(name + ".")]
        is_read = self.attributes.issuperset
        used = [one for one in below if is_read(one[len(name) + 1 :].split("."))]
        return _task.import_module, (name, used)

    def add(self, thing: Any, name: str, source: _source.Source) -> dict[str, Any]:
        """Adds a definition. The arguments of `_task.build_*` say what it needs."""
        self.known[id(thing)] = thing, len(self.definitions)
        self.sources.append(source)
        nodes = list(ast.walk(source.node))
        self.modules.update(dict.fromkeys(_source.imported(iter(nodes))))
        self.attributes.update(
            one.attr for one in nodes if isinstance(one, ast.Attribute)
        )
        self.definitions.append({"name": name, "source": source.text})
        return self.definitions[-1]

    def add_variables(
        self, user: str, names: set[str], scope: dict[str, Any]
    ) -> list[str]:
        """Returns the names that the scope has. Fails with one that cannot travel."""
        found = sorted(names & scope.keys())
        for name in found:
            key = scope.get("__name__", "__main__"), name
            # A module comes with the submodules that the definitions so far read.
            if key not in self.variables or isinstance(scope[name], types.ModuleType):
                self.variables.setdefault(key, b"")
                self.variables[key] = self.dumps(
                    scope[name], f"{user} uses {name}, which"
                )
        return found

    def add_function(self, function: types.FunctionType) -> int:
        if id(function) not in self.known:
            code, scope = function.__code__, function.__globals__
            name = code.co_name
            definition = self.add(
                function, name, _source.of_function(code, code.co_filename)
            )
            cells = zip(code.co_freevars, function.__closure__ or ())
            free = {variable: cell.cell_contents for variable, cell in cells}
            for variable, value in free.items():
                self.dumps(value, f"{name} uses {variable}, which")
            kept = ("__name__", "__defaults__", "__kwdefaults__", "__dict__")
            attributes = {attribute: getattr(function, attribute) for attribute in kept}
            definition.update(
                module=scope.get("__name__", "__main__"),
                used=self.add_variables(name, global_names(code), scope),
                state=self.dumps((free, attributes), f"a default of {name}"),
            )
        return self.known[id(function)][1]

    def add_class(self, kind: type) -> int:
        if id(kind) not in self.known:
            name, scope = kind.__name__, vars(sys.modules["__main__"])
            source = _source.of_class(kind)
            definition = self.add(kind, name, source)
            before = _source.names_outside_functions(source.node) - {name}
            code = compile(source.text, source.file, "exec", dont_inherit=True)
            # Since Python 3.14 annotations may name what is defined later (PEP 649).
            is_lazy = sys.version_info >= (3, 14)
            is_lazy |= scope.get("annotations") is __future__.annotations
            definition.update(
                flags=__future__.annotations.compiler_flag if is_lazy else 0,
                before=self.add_variables(name, before, scope),
                used=self.add_variables(name, global_names(code), scope),
            )
        return self.known[id(kind)][1]

    def exception_classes(self) -> dict[str, type]:
        classes = (one for one, _ in self.known.values() if isinstance(one, type))
        return {f"__main__.{kind.__name__}": kind for kind in classes}

    def translate(self, traceback: str) -> str:
        """Names the user's files and lines in a traceback from volunteers."""

        def place(found: re.Match[str]) -> str:
            index = int(found[1])
            if index >= len(self.sources):
                return found[0]
            source = self.sources[index]
            return f'File "{source.file}", line {int(found[2]) + source.offset}'

        return re.sub(r'File "<\w+ (\d{1,9})>", line (\d{1,9})', place, traceback)
