"""The entry points of a task: `start` prepares it, and `run` answers one line of its input."""

from __future__ import annotations

import binascii
import builtins
import os
import sys
import types
from _pickle import loads

from . import clock, monitor, obstacles, recording, settings, state, watching, wrapping
from .loading import import_or_stand_in, load, scope_of
from .wire import HAS_PARTS, SETUP, key_of, to_json

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable
    from typing import Any

# The other audit events that `lookups` needs.
SEARCHING = {
    *("os.listdir", "os.scandir", "shutil.rmtree"),
    *("glob.glob/2", "pathlib.Path.glob", "pathlib.Path.rglob"),
}

# A job has a further snapshot for each change between two calls of `submit`.
snapshots: list[Any] = []
snapshot_of: dict[str, int] = {}
# What `map` calls with each input.
mapped: Any = None
has_used_mapped = False
# The settings of the present snapshot, or under `auto` those of a worker.
home: dict[str, Any] = {}
# The original traceback of `state.setup_error`.
setup_trace: types.TracebackType | None = None
# False while this package itself uses files.
is_watching = True


def watch(event: str, args: tuple[Any, ...]) -> None:
    """An audit hook."""
    if event in state.WRITING or event in SEARCHING:
        # For real files, `save` and `load` would need `os.dup`, which WASI lacks. Up to
        # numpy 2.2, their code is in the first module.
        for name in ("numpy.lib.format", "numpy.lib._format_impl"):
            if npy := sys.modules.get(name):
                vars(npy)["isfileobj"] = lambda _: False
        observe(event, args, sys._getframe().f_back)


def observe(event: str, args: tuple[Any, ...], frame: types.FrameType | None) -> None:
    global is_watching
    if frame and frame.f_globals.get("__name__") == f"{__package__}.listings":
        frame = frame.f_back
    if not is_watching or not frame:
        return
    if frame.f_code.co_filename.startswith(("<frozen importlib", "<frozen zipimport")):
        return
    is_watching = False
    try:
        is_read = event == "open" and not args[2] & state.WRITE_FLAGS
        if state.partial_files or not (is_read and os.path.exists(args[0])):
            from . import lookups

            state.has_used_files = True
            lookups.observe(event, args, frame)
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
            if state.partial_files or not found:
                observe("stat", (path,), sys._getframe().f_back)

    wrapping.replace_os_function(module, name, watched)


def start(
    layout: tuple[Any, ...] | None, places: dict[str, str], has_all_modules: bool
) -> None:
    global setup_trace
    state.outer_error = sys.exc_info()[1]
    with open(SETUP, "rb") as file:
        snapshots[:], indexes, shared, machine = loads(file.read())
    snapshot_of.update(indexes)
    state.shared_generators.update(shared)
    if places:
        from . import module_paths

        module_paths.move(places)
    if layout:
        from . import files

        files.arrange(*layout)
    if not has_all_modules:
        from . import missed_modules

        missed_modules.watch(places)
    sys.addaudithook(watch)
    # Pickles find these functions in `posix`. The pathlib of Python 3.10 keeps its own.
    accessor = getattr(sys.modules.get("pathlib"), "_normal_accessor", None)
    for module in (os, sys.modules[os.name], accessor):
        for name in ("access", "lstat", "stat"):
            if hasattr(module, name):
                watch_function(module, name)
    builtins.__import__ = import_or_stand_in
    recording.install()
    watching.install(machine)
    try:
        enter(0)
    except Exception as error:  # noqa: BLE001
        state.setup_error, setup_trace = error, error.__traceback__
    finally:
        recording.pause()


def enter(index: int) -> None:
    """Starts afresh with a snapshot (`_capture.snapshot.Snapshot.parts`)."""
    global mapped, home
    if state.setup_error and not index:
        raise state.setup_error.with_traceback(setup_trace)
    state.leave_snapshot()
    state.definitions[:], sent, *parts, pickled = snapshots[index]
    changes, environment, seeds, of_script = parts
    home = state.observed[1] if state.observed else of_script
    state.variables.update(sent)
    state.module_seeds.update(seeds)
    # Modules such as dataclasses look for the module of a class.
    main = sys.modules["__main__"] = types.ModuleType("__main__")
    vars(main).update(scope_of("__main__"))
    state.scopes["__main__"] = vars(main)
    recording.discard()
    if environment or changes:
        from . import patches
    if environment:
        patches.fill(os.environ, {**os.environ, **environment})
    obstacles.watch()
    initializer, initargs, mapped = load(pickled)
    for change in changes:
        patches.apply(*load(change))
    # The script has had the last word after its imports.
    settings.adopt(home)
    if initializer:
        recording.record()
        initializer(*initargs)
    recording.end_initializer()
    state.setup_obstacle = watching.end_setup()
    state.entered = index


def mapped_function() -> Any:
    """Like a worker at home, each piece of `_auto` gets its own copy of a method's object."""
    global mapped, has_used_mapped
    if state.observed and has_used_mapped:
        _, _, mapped = load(snapshots[0][-1])
    has_used_mapped = True
    return mapped


def load_call(encoded: str, parts: list[str], key: str) -> Any:
    """Its function and arguments."""
    pickled = binascii.a2b_base64(encoded)
    if pickled.startswith(HAS_PARTS):
        from . import arguments

        function, args, kwargs = arguments.load(pickled, parts, key)
    else:
        function, args, kwargs = load(pickled)
    return mapped_function() if function is None else function, args, kwargs


def begin_random(key: str) -> list[Any]:
    if not (state.generators or state.module_seeds):
        return []
    from . import randomness

    return randomness.begin(key)


def end_random(states: list[Any]) -> None:
    if state.generators:
        from . import randomness

        randomness.end(states)


def obstacle_fields(
    line: str, key: str, value: str, states: list[Any], call: Callable[[], str]
) -> str:
    """For the answer of a call that has returned this value. `call` makes it again."""

    def repeat() -> str:
        if seeding := sys.modules.get("harness_random"):
            seeding.begin(line)
        return call()

    def repeat_at_own_time() -> str:
        clock.begin_call(key)
        try:
            return repeat()
        finally:
            clock.end_call(None)

    obstacle = watching.end_call(states, home) or watching.dated(repeat)
    fields = ""
    if not obstacle and (obstacle := obstacles.first_doubt()):
        if (variants := watching.variants(repeat_at_own_time)) is not None:
            if not (others := [one for one in variants if one != value]):
                return ""
            fields = f',"variants":[{",".join(others)}]'
    return (
        f',"obstacle":[{",".join(map(to_json, obstacle))}]{fields}' if obstacle else ""
    )


def run(line: str) -> str:
    global is_watching
    counter, encoded, *parts = line.split()
    key, states = key_of(f"{counter} {encoded}"), []
    missing, record, timing = None, "", ""

    def call_again() -> str:
        function, args, kwargs = load_call(encoded, parts, key)
        drawn = begin_random(key)
        try:
            return to_json(function(*args, **kwargs))
        finally:
            end_random(drawn)

    try:
        if state.entered != snapshot_of.get(key, 0):
            from . import randomness

            randomness.without_seeding(lambda: enter(snapshot_of.get(key, 0)))
        # What modules print when they are imported, the user has seen at home.
        recording.discard()
        obstacles.watch(CODE_OF_RUN)
        function, args, kwargs = load_call(encoded, parts, key)
        watching.end_loading()
        states = begin_random(key)
        recording.record()
        monitor.install()
        watching.begin_call()
        obstacles.watch(CODE_OF_RUN)
        clock.begin_call(key)
        try:
            value = function(*args, **kwargs)
        finally:
            timing = clock.end_call(function)
        encoded_value = to_json(value)
        answer = f'"value":{encoded_value}'
        if state.observed:
            from . import values

            answer += f',"findings":{values.to_json(state.findings)}'
        # What a repeated call prints or writes does not count.
        is_watching = False
        recording.discard()
        answer += obstacle_fields(line, key, encoded_value, states, call_again)
    except BaseException as error:  # noqa: BLE001
        is_watching = False
        obstacles.stop()
        from . import errors, values

        errors.exit_if_out_of_memory(error)
        answer = f'"error":{values.to_json(errors.describe(error))}'
        missing = error if isinstance(error, FileNotFoundError) else None
    if state.has_used_files or missing:
        is_watching = False
        from . import lookups

        record = lookups.end_call(missing)
    is_watching = True
    clock.take_readers()
    answer += timing + recording.end_call()
    if state.missed_modules:
        answer += f',"missed":{to_json(" ".join(sorted(state.missed_modules)))}'
    end_random(states)
    return f"{key} {{{answer}}}{record}"


CODE_OF_RUN = run.__code__
