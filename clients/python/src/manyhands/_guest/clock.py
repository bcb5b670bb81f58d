"""Gives each call its own time and process id, and notices how it uses the clock.

Both follow from the job's seed and the call, so all volunteers agree on them. Programs before
python 2.1.0 start every call at the same time, and later ones derive it from the whole input line,
which depends on what other calls share.
"""

from __future__ import annotations

import os
import sys
import time

from . import loading, obstacles, state, wire, wrapping
from .state import is_users

TYPE_CHECKING = False
if TYPE_CHECKING:
    from types import FrameType
    from typing import Any

CLOCKS = "clock_gettime monotonic perf_counter process_time thread_time time".split()
# 17 years from 2000, so that a deadline from the user's machine is still ahead.
SPAN_NS = 10**9 << 29
# The limit of Linux (proc_sys_kernel(5), `pid_max`).
PROCESS_IDS = 1 << 22
# The functions of `time` that read the clock if they get no more than so many arguments.
CALENDAR = {"asctime": 0, "ctime": 0, "gmtime": 0, "localtime": 0, "strftime": 1}
SIMULATED = (
    "it reads the clock, which is simulated on volunteers: measure time in your script"
)

# Only the sandbox has it.
swap_clock = getattr(sys.modules.get("_runtime"), "swap_clock", None)
real_getpid = sys.modules[os.name].getpid
process_id = outer_ns = readings = 0
has_setup_read_id = False
# The files and lines of the user's code that have read the date since `take_readers`.
date_readers: set[tuple[str, int]] = set()


def user_frame() -> FrameType | None:
    """The caller of a replaced function, if that is the user's own code."""
    frame = sys._getframe(1).f_back
    helpers = ("timeit", "multiprocessing.process")
    while frame and frame.f_globals.get("__name__") in helpers:
        frame = frame.f_back
    return frame if frame and is_users(frame) else None


def may_seed(frame: FrameType) -> bool:
    code = frame.f_code
    names = " ".join([code.co_name, *code.co_names, *code.co_varnames]).lower()
    return any(word in names for word in ("seed", "random", "rng"))


def getpid() -> int:
    """Libraries keep one id, because they take a change for a fork.

    So does code that may look up what the initializer has stored under its id.
    """
    global has_setup_read_id
    if frame := user_frame():
        if state.entered is None:
            has_setup_read_id = True
        elif not has_setup_read_id or may_seed(frame):
            return process_id or int(real_getpid())
    return int(real_getpid())


def count_reading(frame: FrameType) -> None:
    global readings
    if frame.f_code.co_name != "<module>":
        # A single reading is harmless only as a seed, and that is a guess.
        readings += 1 if readings > 1 or may_seed(frame) else 2
        if state.observed:
            obstacles.note(obstacles.SUSPICION, SIMULATED)


def note_date(frame: FrameType) -> None:
    count_reading(frame)
    date_readers.add((frame.f_code.co_filename, frame.f_lineno))


def take_readers() -> list[tuple[str, int]]:
    """Empty unless the date is simulated, and the user has not accepted that."""
    if not date_readers:
        return []

    readers = sorted(date_readers)
    date_readers.clear()
    return readers if swap_clock and "dates" not in state.accepted else []


def watch_clock(name: str) -> None:
    real = getattr(time, name)
    note = note_date if name in ("time", "time_ns") else count_reading

    def read(*args: Any) -> Any:
        if frame := user_frame():
            note(frame)
        return real(*args)

    # Like a built-in function, it must not become a method in a class.
    setattr(time, name, staticmethod(read))


def read_date(real: Any, *args: Any, **kwargs: Any) -> Any:
    note_date(wrapping.caller(1))
    return real(*args, **kwargs)


def read_calendar(real: Any, *args: Any) -> Any:
    if args[CALENDAR[real.__name__] :] in ((), (None,)):
        note_date(wrapping.caller(1))
    return real(*args)


def watch_datetime(datetime: Any) -> None:
    wrapping.wrap_for_user(datetime.date, "today", read_date)
    for name in ("now", "utcnow"):
        wrapping.wrap_for_user(datetime.datetime, name, read_date)


def watch_pandas(pandas: Any) -> None:
    for name in ("now", "today"):
        wrapping.wrap_for_user(pandas.Timestamp, name, read_date)


def install() -> None:
    if swap_clock:
        # It is the same clock, but C's `clock` overflows after 36 minutes.
        vars(time).update(
            process_time=time.monotonic, process_time_ns=time.monotonic_ns
        )
    for name in vars(time).keys() & {*CLOCKS, *(f"{one}_ns" for one in CLOCKS)}:
        watch_clock(name)
    if swap_clock:
        for name in CALENDAR:
            wrapping.wrap_for_user(time, name, read_calendar)
        wrapping.when_loaded("datetime", watch_datetime)
        wrapping.when_loaded("pandas", watch_pandas)
        vars(os)["getpid"] = vars(sys.modules[os.name])["getpid"] = staticmethod(getpid)


def begin_call(key: str) -> None:
    global process_id, outer_ns, readings
    readings = 0
    if swap_clock:
        seed = sys.modules["harness"].args.get("seed", "")
        rest, start_ns = divmod(int(wire.key_of(f"{seed} {key}"), 16), SPAN_NS)
        process_id, outer_ns = 2 + rest % (PROCESS_IDS - 2), swap_clock(start_ns)


def end_call(function: object) -> str:
    """A field for the call's answer. The clock goes back, so the program does not warn too."""
    global process_id
    process_id = 0
    if swap_clock:
        swap_clock(outer_ns)
    if readings < 2:
        return ""
    name = (
        getattr(function, "__name__", None)
        if function is not loading.call_all
        else None
    )
    return f',"clock":{wire.to_json(str(name or "a function"))}'
