"""Notices that a call meets a limit of the sandbox, even if the call hides the failure."""

from __future__ import annotations

import sys
from types import ModuleType

from . import clock, obstacles, state, wrapping
from .obstacles import SUSPICION, note

TYPE_CHECKING = False
if TYPE_CHECKING:
    from types import CodeType
    from typing import Any

# The user's code may mean these, or may have met the sandbox. Missing files have their own record.
SUSPECT = (ImportError, NameError, NotImplementedError, OSError, OverflowError)
ORDINARY = (FileExistsError, FileNotFoundError, IsADirectoryError, NotADirectoryError)
WATCHED = (*SUSPECT, AttributeError, MemoryError, RuntimeError)
# An `OverflowError` with one of these is due to the 32 bits.
NARROW_WORDS = ("C long", "C ssize_t", "index-sized", "int32", "32 bits")
# Functions that do not work as on the user's machine.
UNAVAILABLE = {
    **dict.fromkeys(["cpu_count", "process_cpu_count"], "counts your machine's cores"),
    "setlocale": "uses your machine's locales",
    "tzset": "changes the time zone",
}
# These of numpy and pandas read the clock if they get the text "now" or "today".
DATE_PARSERS = ("Timestamp", "datetime64", "to_datetime")
# Files do not keep their times on the way to volunteers.
FILE_TIMES = {"getctime", "getmtime", "st_ctime", "st_mtime", "st_mtime_ns"}
PACKING = ("Struct", "calcsize", "iter_unpack", "pack", "pack_into", "unpack")
# The formats of `struct` and `array` that have 64 bits on the user's machine.
WIDE_FORMATS = {*"lLnNP"}
# Reading the name of other callables could run the user's code.
CALLABLES = (
    *("builtin_function_or_method", "function", "method", "method_descriptor"),
    *("staticmethod", "type"),
)
# An id of `sys.monitoring` that is not reserved (PEP 669).
TOOL = 4

monitoring: Any = getattr(sys, "monitoring", None)
is_installed = False


class CannotFork:
    """`Popen` tests `_can_fork_exec` and raises, before its audit event (subprocess.py)."""

    def __bool__(self) -> bool:
        obstacles.on_audit("subprocess.Popen", ())
        return False


def install() -> None:
    """It would slow down imports, so it waits for the first call."""
    global is_installed
    if is_installed or sys.platform != "emscripten":
        return
    is_installed = True
    wrapping.when_loaded(
        "subprocess", lambda module: setattr(module, "_can_fork_exec", CannotFork())
    )
    wrapping.when_loaded("mmap", watch_mappings)

    events = monitoring.events
    monitoring.use_tool_id(TOOL, "manyhands")
    monitoring.register_callback(TOOL, events.RAISE, on_raise)
    monitoring.register_callback(TOOL, events.PY_START, on_start)
    monitoring.register_callback(TOOL, events.CALL, on_call)
    monitoring.set_events(TOOL, events.RAISE | events.PY_START)


def watch_mappings(_: object) -> None:
    from . import mappings

    mappings.install()


def on_raise(code: CodeType, _: int, error: BaseException) -> None:
    """It is called for each frame that an exception reaches, so also for one that catches it."""
    if not isinstance(error, WATCHED):
        return

    frame = sys._getframe(1)
    kind = type(error).__name__
    if isinstance(error, (RecursionError, MemoryError)):
        note("system", f"it meets a limit of volunteers: {kind}")
    elif frame.f_globals.get("__name__") == "subprocess":
        obstacles.on_audit("subprocess.Popen", ())
    elif state.is_users(frame) and (topic := topic_of(error)):
        note(topic, f"it handles {kind} on volunteers: {error}")


def topic_of(error: BaseException) -> str | None:
    if isinstance(error, ImportError):
        # The user's modules have their own record.
        package = str(error.name).partition(".")[0]
        is_alike = package in (*state.absent_modules, *state.own_modules)
        return None if is_alike else "system"
    if isinstance(error, AttributeError):
        owner = error.obj
        is_standard = (
            type(owner) is ModuleType and owner.__name__ in sys.stdlib_module_names
        )
        return "system" if is_standard else None
    if isinstance(error, OverflowError):
        is_narrow = any(word in str(error) for word in NARROW_WORDS)
        return "integers" if is_narrow else SUSPICION
    if isinstance(error, SUSPECT):
        return None if isinstance(error, ORDINARY) else SUSPICION
    return "system" if error.args == ("can't start new thread",) else None


def on_start(code: CodeType, _: int) -> object:
    if not state.is_users(sys._getframe(1)):
        return monitoring.DISABLE

    monitoring.set_local_events(TOOL, code, monitoring.events.CALL)
    if FILE_TIMES.isdisjoint(code.co_names):
        return monitoring.DISABLE
    note("dates", "it reads the time of a file, which is simulated on volunteers")
    return None


def on_call(code: CodeType, _: int, function: Any, first: Any) -> object:
    """Each place in the user's code is looked at once, unless it may be an obstacle."""
    if type(function).__name__ not in CALLABLES:
        return monitoring.DISABLE

    name = getattr(function, "__name__", "")
    module = getattr(function, "__module__", None)
    if name in UNAVAILABLE and module not in state.scopes:
        note("system", f"it {UNAVAILABLE[name]}, which volunteers cannot do")
    elif type(first) is str and name in DATE_PARSERS and first in ("now", "today"):
        clock.note_date(sys._getframe(1))
    elif function is hash and code.co_name != "__hash__":
        if has_narrow_hash(first):
            note("integers", "it calls hash(), which has 32 bits on volunteers")
    elif name.removesuffix("_from") in PACKING and module == "_struct":
        is_native = type(first) is str and not first.startswith(("<", ">", "=", "!"))
        if is_native and WIDE_FORMATS & {*first}:
            note("integers", f'the format "{first}" has 32 bits on volunteers: use "q"')
    elif type(first).__module__ == "array" and name.endswith(("bytes", "file")):
        if first.typecode in WIDE_FORMATS:
            note("integers", 'an array of "l" has 32 bits on volunteers: use "q"')
    else:
        return monitoring.DISABLE
    return None


def has_narrow_hash(value: object) -> bool:
    """The hash of a text changes from run to run on the user's machine too."""
    if isinstance(value, (tuple, frozenset)):
        return not any(isinstance(one, (str, bytes)) for one in value)
    if isinstance(value, int):
        return abs(value) >= sys.hash_info.modulus
    return not isinstance(value, (str, bytes))
