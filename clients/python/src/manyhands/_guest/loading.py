"""Loads pickles, and rebuilds the modules, functions and classes that they refer to."""

from __future__ import annotations

import builtins
import sys
import types
from _pickle import loads  # `pickle` would import `re`, which is slow.

from . import recording, register_pickled_name, wrapping
from .state import (
    Unfinished,
    built,
    definitions,
    postponed,
    real_import,
    scopes,
    variables,
)

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable
    from typing import Any

__name__ = register_pickled_name(__name__)

# These packages know what they lack, as the standard library does. They get no stand-ins.
SELF_RELIANT = "PIL joblib manyhands matplotlib numpy pandas scipy sklearn".split()
# The first modules import the others when they make a lock or a shared object.
CONTEXTS = ("multiprocessing.context", "multiprocess.context")
SHARING = ("connection", "managers", "queues", "synchronize")


class OtherVersion(Exception):
    """An object needs the version of its package that the user's machine has."""


def import_or_stand_in(name: str, *args: Any, **kwargs: Any) -> Any:
    """Takes the place of `__import__`."""
    if name in SHARING and args and (args[0] or {}).get("__name__") in CONTEXTS:
        from . import locks

        return locks.module_with(args[2][0], sys._getframe(2))
    try:
        module = real_import(name, *args, **kwargs)
    except ImportError as error:
        importer = sys._getframe(1).f_globals.get("__name__", "").partition(".")[0]
        if importer in sys.stdlib_module_names or importer in SELF_RELIANT:
            raise
        from . import stand_ins

        if (module := stand_ins.for_statement(error, name, args)) is None:
            raise
    except (MemoryError, RecursionError):
        raise
    except Exception as error:
        from . import stand_ins

        if not (failure := stand_ins.as_import_error(error, name, args)):
            raise
        if sys._getframe(1).f_globals.get("__package__") in ("manyhands", __package__):
            raise failure from error  # A pickle needs the package.
        if (module := stand_ins.for_statement(failure, name, args)) is None:
            raise
    if name.startswith("logging"):
        recording.connect_logging()
    wrapping.finish_imports()
    return module


def import_module(name: str, submodules: list[str]) -> object:
    """Pickles call this for a module that the user's script has imported."""
    failed = {}
    for one in [name, *submodules]:
        try:
            __import__(one)
        except ImportError as error:
            failed[one] = error
    if not failed:
        return sys.modules[name]
    from . import stand_ins

    return stand_ins.for_module(name, failed)


def attribute_of(module: str, name: str) -> object:
    return getattr(import_module(module, []), name)


def load(pickled: bytes) -> Any:
    """Functions and classes whose modules cannot be imported become stand-ins."""
    try:
        return loads(pickled)
    except ImportError:
        from . import stand_ins

    return stand_ins.load(pickled)


def load_variable(name: str, pickled: bytes) -> Any:
    """A variable with an instance of such a class becomes a stand-in as a whole."""
    try:
        return load(pickled)
    except ImportError as error:
        from . import stand_ins

        return stand_ins.for_variable(name, error)


def inner_code(source: str, file: str, name: str) -> types.CodeType:
    """The code of the function `name`. Nothing runs, not even its default values."""
    code = compile(source, file, "exec", dont_inherit=True)
    # The function may stand in others, which declare its free variables or its types.
    while code.co_name != name:
        code = [one for one in code.co_consts if isinstance(one, types.CodeType)][-1]
    return code


def scope_of(module: str) -> dict[str, Any]:
    """Code in C imports through the `__builtins__` of its caller (`PyImport_Import`)."""
    return scopes.setdefault(module, {"__name__": module, "__builtins__": builtins})


def load_variables(module: str, names: list[str]) -> None:
    """Loads each only once, so that what the initializer has set stays."""
    scope = scope_of(module)
    for name in names:
        if name == "__package__":
            scope.pop(name, None)  # A new module has None.
        if name not in scope:
            try:
                scope.setdefault(name, load_variable(name, variables[module, name]))
            except Unfinished:
                postponed.append((module, name))


def build(index: int) -> Any:
    """The function or class with this index. Pickles of the job call this."""
    if index not in built:
        definition = definitions[index]
        make = build_class if "flags" in definition else build_function
        try:
            make(index, **definition)
        except ImportError:
            built.pop(index, None)  # `load` tries again.
            raise
    if built[index] is None:
        raise Unfinished
    return built[index]


def build_class(
    index: int, name: str, source: str, flags: int, before: list[str], used: list[str]
) -> None:
    built[index] = None
    load_variables("__main__", before)
    code = compile(source, file_name(index, name), "exec", flags, dont_inherit=True)
    made: dict[str, type] = {}
    exec(code, scopes["__main__"], made)  # noqa: S102
    built[index] = made[name]
    waiting, postponed[:] = postponed[:], []
    for module, variable in [*waiting, *(("__main__", one) for one in used)]:
        load_variables(module, [variable])


def build_function(
    index: int, name: str, source: str, module: str, used: list[str], state: bytes
) -> None:
    code = inner_code(source, file_name(index, name), name)
    cells = {free: types.CellType() for free in code.co_freevars}
    scope = scope_of(module)
    # It exists before what it refers to, which may be itself.
    function = built[index] = types.FunctionType(
        code, scope, name, None, (*cells.values(),)
    )
    free, attributes = load(state)
    for variable, value in free.items():
        cells[variable].cell_contents = value
    for attribute, value in attributes.items():
        setattr(function, attribute, value)
    load_variables(module, used)


def file_name(index: int, name: str) -> str:
    return f"<{name.strip('<>')} {index}>"


def source_of(file: str) -> str:
    """That of a definition, or of one of the user's modules."""
    for index, definition in enumerate(definitions):
        if file == file_name(index, definition["name"]):
            return str(definition["source"])
    with open(file, encoding="utf-8-sig", errors="replace") as module:
        return module.read()


def cached(function: Callable[..., object], parameters: dict[str, Any]) -> object:
    import functools

    return functools.lru_cache(**parameters)(function)


def call_all(calls: list[tuple[Any, Any, Any]]) -> list[object]:
    """A batch of joblib."""
    return [function(*args, **kwargs) for function, args, kwargs in calls]
