"""Notices what a call does that volunteers cannot do, even if the call hides the failure."""

from __future__ import annotations

import sys
import warnings
from types import ModuleType

from . import state
from .clock import is_users

TYPE_CHECKING = False
if TYPE_CHECKING:
    from types import CodeType
    from typing import Any

# Audit events. See "Audit events table" in Python's documentation.
PROGRAMS = ("os.fork", "os.posix_spawn", "os.system", "subprocess.Popen")
NETWORK = ("socket.__new__", "socket.getaddrinfo", "socket.sendto", "urllib.Request")
LASTING = {
    **dict.fromkeys(["os.putenv", "os.unsetenv"], "the environment"),
    "os.chdir": "the working directory",
}
FLOAT_TRAPS = "it catches numpy's floating-point errors, which volunteers cannot do"
CORES = "it counts your machine's cores, which volunteers cannot do"
CLOCK = (
    "it reads the clock, which is simulated on volunteers: measure time in your script"
)
# The user's code may mean these, or may have met the sandbox. Missing files have their own record.
SUSPECT = (ImportError, NameError, NotImplementedError, OSError, OverflowError)
ORDINARY = (FileExistsError, FileNotFoundError, IsADirectoryError, NotADirectoryError)
WATCHED = (*SUSPECT, AttributeError, MemoryError, RuntimeError)
# These read the clock in C: the first always, and the others without an argument.
DATES = ("now", "today", "utcnow", "strftime")
TIMES = ("asctime", "ctime", "gmtime", "localtime")
# An id of `sys.monitoring` that is not reserved (PEP 669).
TOOL = 4

found: dict[str, None] = {}
# The code of the function that is watching, while it does.
watcher: object = None
installed: set[object] = set()
monitoring: Any = getattr(sys, "monitoring", None)


class CannotFork:
    """`Popen` tests `_can_fork_exec` and raises, before its audit event (subprocess.py)."""

    def __bool__(self) -> bool:
        on_audit("subprocess.Popen", ())
        return False


def watch(*, is_task: bool) -> None:
    """Begins to collect the obstacles of what the caller runs next."""
    global watcher
    found.clear()
    installers = [watch_audit_events]
    if is_task:
        installers += [watch_sandbox, watch_filters]
        installers += [watch_numpy] if "numpy" in sys.modules else []
    for install in installers:
        if install not in installed:
            installed.add(install)
            install()
    watcher = sys._getframe(1).f_code


def stop() -> str | None:
    """Returns the first obstacle."""
    global watcher
    watcher = None
    return next(iter(found), None)


def note(obstacle: str) -> None:
    frame: Any = sys._getframe() if watcher else None
    while frame and frame.f_code is not watcher:
        # Libraries examine the system on import, and a manager's lock has a socket.
        if frame.f_code.co_name in ("<module>", "SocketClient"):
            return
        frame = frame.f_back
    if watcher:
        found[obstacle] = None


def watch_audit_events() -> None:
    sys.addaudithook(on_audit)
    if sys.platform == "emscripten" and "subprocess" in sys.modules:
        vars(sys.modules["subprocess"])["_can_fork_exec"] = CannotFork()


def on_audit(event: str, _: object) -> None:
    if not watcher:
        return
    if event in PROGRAMS:
        note("it starts a program, which volunteers cannot do")
    elif event in NETWORK:
        note("it uses the network, which volunteers cannot do")
    elif event in LASTING:
        note(f"it changes {LASTING[event]}, which workers keep between calls")


def watch_sandbox() -> None:
    if harness := sys.modules.get("harness"):
        warn = harness.warn

        def on_warning(text: str) -> None:
            """programs/python/harness_int32.py has the text."""
            if "has wrapped around" in text:
                note(text)
            warn(text)

        vars(harness)["warn"] = on_warning
    if monitoring:
        events = monitoring.events
        monitoring.use_tool_id(TOOL, "manyhands")
        monitoring.register_callback(TOOL, events.RAISE, on_raise)
        monitoring.register_callback(TOOL, events.PY_START, on_start)
        monitoring.register_callback(TOOL, events.CALL, on_call)
        monitoring.set_events(TOOL, events.RAISE | events.PY_START)


def on_raise(code: CodeType, _: int, error: BaseException) -> None:
    """It is called for each frame that an exception reaches, so also for one that catches it."""
    if not isinstance(error, WATCHED):
        return
    if isinstance(error, (RecursionError, MemoryError)):
        note(f"it meets a limit of volunteers: {type(error).__name__}")
    else:
        frame = sys._getframe(1)
        if frame.f_globals.get("__name__") == "subprocess":
            on_audit("subprocess.Popen", ())
        elif is_users(frame) and may_be_limit(error):
            note(f"on volunteers, it meets {type(error).__name__}: {error}"[:500])


def may_be_limit(error: BaseException) -> bool:
    if isinstance(error, ImportError):
        # The user's modules have their own record.
        package = str(error.name).partition(".")[0]
        return package not in (*state.absent_modules, *state.own_modules)
    if isinstance(error, AttributeError):
        owner = error.obj
        return type(owner) is ModuleType and owner.__name__ in sys.stdlib_module_names
    if isinstance(error, SUSPECT):
        return not isinstance(error, ORDINARY)
    return error.args == ("can't start new thread",)


def on_start(code: CodeType, _: int) -> object:
    if is_users(sys._getframe(1)):
        monitoring.set_local_events(TOOL, code, monitoring.events.CALL)
    return monitoring.DISABLE


def on_call(code: CodeType, _: int, function: Any, first: object) -> object:
    """Each place in the user's code is looked at once, unless it is an obstacle."""
    if type(function).__name__ not in ("builtin_function_or_method", "method"):
        return monitoring.DISABLE
    name, owner = getattr(function, "__name__", ""), function.__self__
    if name == "cpu_count":
        return note(CORES)  # type: ignore[func-returns-value]
    is_source = owner is sys.modules["time"] or hasattr(owner, "fromtimestamp")
    if is_source and (name in DATES or (name in TIMES and first is monitoring.MISSING)):
        # The methods of an instance only format it.
        if isinstance(owner, (type, ModuleType)):
            return note(CLOCK)  # type: ignore[func-returns-value]
    return monitoring.DISABLE


def watch_filters() -> None:
    """`simplefilter` and `filterwarnings` both end here (warnings.py)."""
    add_filter = vars(warnings)["_add_filter"]

    def on_filter(*item: Any, append: bool) -> None:
        catches = item[0] in ("error", "always") and issubclass(RuntimeWarning, item[2])
        if catches and "numpy" in sys.modules and is_users(sys._getframe(2)):
            note(FLOAT_TRAPS)
        add_filter(*item, append=append)

    vars(warnings)["_add_filter"] = on_filter


def watch_numpy() -> None:
    """`seterr` and `errstate` both call this function (numpy/_core/_ufunc_config.py)."""
    scope = vars(sys.modules["numpy._core._ufunc_config"])
    make = scope["_make_extobj"]

    def on_errstate(**modes: Any) -> Any:
        # numpy's own uses, as in `linalg`, work on volunteers.
        caller = sys._getframe(2).f_globals.get("__name__", "")
        if has_traps(modes) and not caller.startswith(("numpy.", "harness")):
            note(FLOAT_TRAPS)
        return make(**modes)

    scope["_make_extobj"] = on_errstate


def has_traps(modes: dict[str, Any]) -> bool:
    return any(one in ("raise", "call", "log") for one in modes.values())
