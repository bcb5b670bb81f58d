"""What runs on volunteers: rebuilds the user's functions and calls them.

A line of the input is a counter and a pickled call (see also `_task_arguments`). A line of
the output is the key of these two and, as JSON, {"value": …} or {"error": …}, with "output"
if the call has printed anything, "initializer" if that has, and the version of each loaded
module of `VERSIONED`. "clock" names the function if it has measured time.
A tab and the record of `_task_files` may follow.

Each task compiles this file. So what only some jobs need is in modules that are imported late.
"""

from __future__ import annotations

import binascii
import builtins
import os
import sys
import types

# `pickle` and `json` would import `re`, which takes longer than all the rest of a small task.
from _json import encode_basestring_ascii
from _pickle import loads

from . import _task_clock, _task_output

if sys.version_info >= (3, 12):
    from _sha2 import sha256 as sha256  # type: ignore[import-not-found, unused-ignore]
else:
    from hashlib import sha256 as sha256

TYPE_CHECKING = False
if TYPE_CHECKING:  # Each task would spend time on these imports.
    from collections.abc import Callable
    from typing import Any

# The job's file with all that calls see beside their arguments.
SETUP = "manyhands/setup.pickle"
# A call whose large arguments are stored apart starts with this byte. No pickle does.
HAS_PARTS = b"\0"
# The folder with the job's files. On volunteers it is "/".
ROOT = os.getcwd()
# The audit events that change files, with the positions of their paths among the arguments.
# See "Audit events table" in Python's documentation.
WRITING = {
    **dict.fromkeys(["open", "os.mkdir", "os.remove", "os.rmdir"], (0,)),
    **dict.fromkeys(["os.truncate", "sqlite3.connect"], (0,)),
    **dict.fromkeys(["os.link", "os.symlink"], (1,)),
    "os.rename": (0, 1),
}
# The other audit events that `_task_lookups` needs.
SEARCHING = {
    *("os.listdir", "os.scandir", "shutil.rmtree"),
    *("glob.glob/2", "pathlib.Path.glob", "pathlib.Path.rglob"),
}
# In WASI, O_RDONLY is a bit, which O_RDWR includes.
WRITE_FLAGS = ~os.O_RDONLY & (os.O_WRONLY | os.O_RDWR)
# These packages know what they lack, as the standard library does. They get no stand-ins.
SELF_RELIANT = "PIL joblib manyhands matplotlib numpy pandas scipy sklearn".split()
# The client warns if its own version of one of these differs (`_versions`).
VERSIONED = ("pandas", "sklearn")

# A job has a further snapshot for each change between two calls of `submit`.
snapshots: list[Any] = []
snapshot_of: dict[str, int] = {}
entered: int | None = None
# Each takes back one change that the present snapshot has made to a module.
undoing: list[Callable[[], object]] = []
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
# The states of generators that several calls have got, by key. Each has the key of the
# first of these calls, and whether the state has come from a seed.
shared_generators: dict[str, tuple[str, bool]] = {}
# The unpickled generators, each with the key of its state and whether it is an argument.
generators: list[tuple[Any, str, bool]] = []
# What follows from the user's `random.seed` and `numpy.random.seed`, by module.
module_seeds: dict[str, str] = {}
# The user's own modules and packages.
own_modules: list[str] = []
# The exception of the first snapshot's imports or initializer. Each of its calls reports it.
setup_error: Exception | None = None
setup_trace: types.TracebackType | None = None
# Modules that the user's machine lacks too. They get no stand-ins.
absent_modules: list[str] = []
# What `from module import *` gives on the user's machine, by module.
public_names: dict[str, list[str]] = {}
# Whether `_task_files` has anything to look at after the present call.
has_used_files = False
# False while this package itself uses files.
is_watching = True
# The real paths of output files that were created by appending, and so may be longer at home.
partial_files: set[str] = set()
# The program runs the top level of a job while it handles this unrelated exception.
outer_error = sys.exc_info()[1]
real_import = builtins.__import__


class Unfinished(Exception):
    """A class is needed while its statement runs."""


class OtherVersion(Exception):
    """An object needs the version of its package that the user's machine has."""


def key_of(line: str) -> str:
    key: str = sha256(line.encode()).hexdigest()[:32]
    return key


def import_or_stand_in(name: str, *args: Any, **kwargs: Any) -> Any:
    """Takes the place of `__import__`."""
    try:
        module = real_import(name, *args, **kwargs)
    except ImportError as error:
        importer = sys._getframe(1).f_globals.get("__name__", "").partition(".")[0]
        if importer in sys.stdlib_module_names or importer in SELF_RELIANT:
            raise
        from . import _stand_ins

        if (module := _stand_ins.for_statement(error, name, args)) is None:
            raise
    except (MemoryError, RecursionError):
        raise
    except Exception as error:
        from . import _stand_ins

        if not (failure := _stand_ins.as_import_error(error, name, args)):
            raise
        if sys._getframe(1).f_globals.get("__package__") == __package__:
            raise failure from error  # A pickle needs the package.
        if (module := _stand_ins.for_statement(failure, name, args)) is None:
            raise
    if name.startswith("logging"):
        _task_output.connect_logging()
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
    from . import _stand_ins

    return _stand_ins.for_module(name, failed)


def attribute_of(module: str, name: str) -> object:
    return getattr(import_module(module, []), name)


def load(pickled: bytes) -> Any:
    """Functions and classes whose modules cannot be imported become stand-ins."""
    try:
        return loads(pickled)
    except ImportError:
        from . import _stand_ins

    return _stand_ins.load(pickled)


def load_variable(name: str, pickled: bytes) -> Any:
    """A variable with an instance of such a class becomes a stand-in as a whole."""
    try:
        return load(pickled)
    except ImportError as error:
        from . import _stand_ins

        return _stand_ins.for_variable(name, error)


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


def cached(function: Callable[..., object], parameters: dict[str, Any]) -> object:
    import functools

    return functools.lru_cache(**parameters)(function)


def call_all(calls: list[tuple[Any, Any, Any]]) -> list[object]:
    """A batch of joblib."""
    return [function(*args, **kwargs) for function, args, kwargs in calls]


def watch(event: str, args: tuple[Any, ...]) -> None:
    """An audit hook."""
    if event in WRITING or event in SEARCHING:
        # For real files, `save` and `load` would need `os.dup`, which WASI lacks. Up to
        # numpy 2.2, their code is in the first module.
        for name in ("numpy.lib.format", "numpy.lib._format_impl"):
            if npy := sys.modules.get(name):
                vars(npy)["isfileobj"] = lambda _: False
        observe(event, args, sys._getframe().f_back)


def observe(event: str, args: tuple[Any, ...], frame: types.FrameType | None) -> None:
    global has_used_files, is_watching
    if not is_watching or not frame:
        return
    if frame.f_code.co_filename.startswith(("<frozen importlib", "<frozen zipimport")):
        return
    is_watching = False
    try:
        is_read = event == "open" and not args[2] & WRITE_FLAGS
        if partial_files or not (is_read and os.path.exists(args[0])):
            from . import _task_lookups

            has_used_files = True
            _task_lookups.observe(event, args, frame)
    finally:
        is_watching = True


def watch_function(module: Any, name: str) -> None:
    """For `stat` and its like, which have no audit events."""
    real = getattr(module, name)

    def watched(path: Any, *args: Any, **kwargs: Any) -> Any:
        found = None
        try:
            return (found := real(path, *args, **kwargs))
        finally:
            if partial_files or not found:
                observe("stat", (path,), sys._getframe().f_back)

    # Like a built-in function, it must not become a method in a class.
    setattr(module, name, function := staticmethod(watched))
    for able in (os.supports_dir_fd, os.supports_fd, os.supports_follow_symlinks):
        if real in able:
            able.add(function)


def start(layout: tuple[Any, ...] | None, places: dict[str, str]) -> None:
    global setup_error, setup_trace
    with open(SETUP, "rb") as file:
        snapshots[:], indexes, shared = loads(file.read())
    snapshot_of.update(indexes)
    shared_generators.update(shared)
    if places:
        from . import _task_modules

        _task_modules.move(places)
    if layout:
        from . import _task_files

        _task_files.arrange(*layout)
    sys.addaudithook(watch)
    # Pickles find these functions in `posix`. The pathlib of Python 3.10 keeps its own.
    accessor = getattr(sys.modules.get("pathlib"), "_normal_accessor", None)
    for module in (os, sys.modules[os.name], accessor):
        for name in ("access", "lstat", "stat"):
            if hasattr(module, name):
                watch_function(module, name)
    builtins.__import__ = import_or_stand_in
    _task_output.install()
    _task_clock.install()
    try:
        enter(0)
    except Exception as error:  # noqa: BLE001
        setup_error, setup_trace = error, error.__traceback__
    finally:
        _task_output.pause()
    if generators:
        from . import _task_random

        _task_random.end_top_level()


def enter(index: int) -> None:
    """Starts afresh with a snapshot (`_snapshot.Snapshot.parts`)."""
    global entered, mapped
    if setup_error and not index:
        raise setup_error.with_traceback(setup_trace)
    entered = None
    while undoing:
        undoing.pop()()
    tables: list[Any] = [built, variables, scopes, postponed, generators, module_seeds]
    for table in tables:
        table.clear()
    definitions[:], sent, changes, environment, seeds, pickled = snapshots[index]
    variables.update(sent)
    module_seeds.update(seeds)
    # Modules such as dataclasses look for the module of a class.
    main = sys.modules["__main__"] = types.ModuleType("__main__")
    vars(main).update(scope_of("__main__"))
    scopes["__main__"] = vars(main)
    _task_output.discard()
    if environment or changes:
        from . import _task_changes
    if environment:
        _task_changes.fill(os.environ, {**os.environ, **environment})
    initializer, initargs, mapped = load(pickled)
    for change in changes:
        _task_changes.apply(*load(change))
    if initializer:
        _task_output.record()
        initializer(*initargs)
    _task_output.end_initializer()
    entered = index


def to_json(value: Any) -> str:
    """The JSON of `_values.encode`, which the most common values do not need."""
    kind = type(value)
    if kind is str:
        return encode_basestring_ascii(value)
    if value is None or kind is bool:
        return "null" if value is None else "true" if value else "false"
    if kind in (int, float) and abs(value) < 1 << 64:
        return repr(value)
    from . import _values

    return _values.to_json(_values.encode_result(value))


def run(line: str) -> str:
    global is_watching
    counter, encoded, *parts = line.split()
    key, states = key_of(f"{counter} {encoded}"), []
    missing, files, timing = None, "", ""
    try:
        if entered != snapshot_of.get(key, 0):
            from . import _task_random

            _task_random.without_seeding(lambda: enter(snapshot_of.get(key, 0)))
        # What modules print when they are imported, the user has seen at home.
        _task_output.discard()
        pickled = binascii.a2b_base64(encoded)
        if pickled.startswith(HAS_PARTS):
            from . import _task_arguments

            function, args, kwargs = _task_arguments.load(pickled, parts, key)
        else:
            function, args, kwargs = load(pickled)
        if generators or module_seeds:
            from . import _task_random

            states = _task_random.begin(key)
        _task_output.record()
        function = mapped if function is None else function
        _task_clock.begin_call(key)
        try:
            value = function(*args, **kwargs)
        finally:
            timing = _task_clock.end_call(function)
        answer = f'"value":{to_json(value)}'
    except BaseException as error:  # noqa: BLE001
        is_watching = False
        from . import _task_errors, _values

        answer = f'"error":{_values.to_json(_task_errors.describe(error))}'
        missing = error if isinstance(error, FileNotFoundError) else None
    if has_used_files or missing:
        is_watching = False
        from . import _task_files

        files = _task_files.end_call(missing)
    is_watching = True
    answer += timing + _task_output.end_call()
    for name in VERSIONED:
        if version := getattr(sys.modules.get(name), "__version__", None):
            answer += f',"{name}":{to_json(str(version))}'
    if generators:
        from . import _task_random

        _task_random.end(states)
    return f"{key} {{{answer}}}{files}"
