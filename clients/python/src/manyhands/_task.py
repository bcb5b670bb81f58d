"""What runs on volunteers: rebuilds the user's functions and calls them.

A line of the input is a counter and a pickled call. A line of the output is the key of
that line and, as JSON, {"value": …} or {"error": …}.
"""

from __future__ import annotations

import binascii
import builtins
import hashlib
import importlib
import json
import pickle
import sys
import types

from ._values import encode

TYPE_CHECKING = False
if TYPE_CHECKING:  # Each task would spend time on these imports.
    from collections.abc import Callable
    from typing import Any

# The job's file with the definitions, the settings of modules, and the start.
SETUP = "manyhands/setup.pickle"

# The functions and classes of `_pickling.Pickles`, and what was built of each.
definitions: list[dict[str, Any]] = []
built: dict[int, Any] = {}
# Their global variables: pickled by module and name, and loaded by module.
variables: dict[tuple[str, str], bytes] = {}
scopes: dict[str, dict[str, Any]] = {}
# Variables that need a class whose statement is still running.
postponed: list[tuple[str, str]] = []
# What `map` calls with each input.
mapped: Any = None


class Unfinished(Exception):
    """A class is needed while its statement runs."""


def key_of(line: str) -> str:
    return hashlib.sha256(line.encode()).hexdigest()[:32]


def import_module(name: str, submodules: list[str]) -> types.ModuleType:
    for submodule in submodules:
        importlib.import_module(submodule)
    return importlib.import_module(name)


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
        if name not in scope:
            try:
                scope.setdefault(name, pickle.loads(variables[module, name]))  # noqa: S301
            except Unfinished:
                postponed.append((module, name))


def build(index: int) -> Any:
    """The function or class with this index. Pickles of the job call this."""
    if index not in built:
        definition = definitions[index]
        (build_class if "flags" in definition else build_function)(index, **definition)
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
    free, attributes = pickle.loads(state)  # noqa: S301
    for variable, value in free.items():
        cells[variable].cell_contents = value
    for attribute, value in attributes.items():
        setattr(function, attribute, value)
    load_variables(module, used)


def file_name(index: int, name: str) -> str:
    return f"<{name.strip('<>')} {index}>"


def cached(function: Callable[..., object], parameters: dict[str, Any]) -> object:
    import functools

    return functools.lru_cache(**parameters)(function)


def call_all(calls: list[tuple[Any, Any, Any]]) -> list[object]:
    """A batch of joblib."""
    return [function(*args, **kwargs) for function, args, kwargs in calls]


def start() -> None:
    global mapped
    # Modules such as dataclasses look for the module of a class.
    main = sys.modules["__main__"] = types.ModuleType("__main__")
    vars(main).update(scope_of("__main__"))
    scopes["__main__"] = vars(main)
    with open(SETUP, "rb") as file:
        definitions[:], sent, pickled = pickle.load(file)  # noqa: S301
    variables.update(sent)
    settings, initializer, initargs, mapped = pickle.loads(pickled)  # noqa: S301
    for target, path, value in settings:
        for name in path[:-1]:
            target = getattr(target, name)
        setattr(target, path[-1], value)
    if initializer:
        initializer(*initargs)


def describe(error: BaseException) -> dict[str, object]:
    import linecache
    import traceback

    for index, definition in enumerate(definitions):
        file, source = file_name(index, definition["name"]), definition["source"]
        linecache.cache[file] = (len(source), None, source.splitlines(True), file)
    trace = error.__traceback__ and error.__traceback__.tb_next
    try:
        args = encode(error.args)
    except (TypeError, RecursionError):
        args = encode((str(error),))
    return {
        "class": f"{type(error).__module__}.{type(error).__name__}",
        "args": args,
        "traceback": "".join(traceback.format_exception(type(error), error, trace)),
    }


def run(line: str) -> str:
    try:
        function, args, kwargs = pickle.loads(binascii.a2b_base64(line.split()[1]))  # noqa: S301
        answer = {"value": encode((function or mapped)(*args, **kwargs))}
    except BaseException as error:  # noqa: BLE001
        answer = {"error": describe(error)}
    return f"{key_of(line)} {json.dumps(answer, separators=(',', ':'))}"
