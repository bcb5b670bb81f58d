"""Records what each call prints and warns of, for `_results.console`.

The record of a call is a list of events. Each begins with its kind: "out", "err", "warning",
"log", or "cut" if the rest was dropped.
"""

from __future__ import annotations

import io
import sys
import warnings

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

# Bytes that one call may record, and all calls of a task. They count as the task's output.
CALL_BYTES, TASK_BYTES = 16 << 10, 256 << 10
# What an event costs beside its text.
EVENT_BYTES = 16

events: list[list[Any]] = []
call_bytes = task_bytes = 0
# Between calls it is None, and text goes to the task's log. False drops the text.
is_recording: bool | None = None
# The initializer's record as a field of JSON, and the bytes that its copies have taken.
of_initializer, initializer_bytes = "", 0
# The argument of `log_handler.connect`, until that has been called.
logging_settings: Any = None
# Dropping these would close the task's real output.
REAL_STREAMS = sys.__stdout__, sys.__stderr__


class Stream(io.BufferedIOBase):
    def __init__(self, kind: str, original: Any) -> None:
        self.kind, self.original = kind, original

    def writable(self) -> bool:
        return True

    def fileno(self) -> int:
        return 2

    def close(self) -> None:
        """Later calls still need it."""

    def flush(self) -> None:
        self.original.flush()

    def write(self, data: Any) -> int:
        if is_recording is None:
            self.original.write(str(data, "utf-8", "replace"))
        elif is_recording and data:
            add(self.kind, bytes(data))
        return len(data)


def install() -> None:
    """The streams stay for the whole task, because handlers of `logging` keep them."""
    sys.stdout, sys.stderr = (
        io.TextIOWrapper(stream, "utf-8", "backslashreplace", write_through=True)  # type: ignore[type-var, unused-ignore]
        for stream in (Stream("out", sys.stdout), Stream("err", sys.stderr))
    )
    vars(sys).update(__stdout__=sys.stdout, __stderr__=sys.stderr)
    warnings.showwarning = add_warning
    if "logging" in sys.modules:
        connect_logging()


def connect_logging() -> None:
    global logging_settings
    if logging_settings and hasattr(sys.modules.get("logging"), "NullHandler"):
        settings, logging_settings = logging_settings, None
        from . import log_handler

        log_handler.connect(add, *settings)


def add(kind: str, text: bytes, *details: object) -> None:
    global call_bytes
    last = events[-1][0] if events else None
    if last == "cut" or not is_recording:
        return
    is_continued = kind == last and not details
    call_bytes += 0 if is_continued else EVENT_BYTES + len(repr(details))
    room = max(0, min(CALL_BYTES, TASK_BYTES - task_bytes) - call_bytes)
    call_bytes += min(room, len(text))
    if is_continued:
        events[-1][1] += text[:room]
    elif room:
        events.append([kind, bytearray(text[:room]), *details])
    if len(text) > room or not room:
        events.append(["cut", b""])


def add_warning(
    message: object, category: type, filename: str, lineno: int, *_: Any, **__: Any
) -> None:
    classes = [[one.__module__, one.__qualname__] for one in category.__mro__[:-3]]
    add("warning", str(message).encode(errors="replace"), classes, filename, lineno)


def record() -> None:
    global is_recording
    is_recording = True


def discard() -> None:
    global is_recording
    is_recording = False


def pause() -> None:
    global is_recording
    is_recording = None


def end_initializer() -> None:
    global of_initializer
    of_initializer = take("initializer")


def end_call() -> str:
    """The fields for the call's answer.

    Each answer repeats the initializer's record, because the trial of `job submit` warns if an
    answer depends on its place in the task.
    """
    global initializer_bytes
    initializer_bytes += len(of_initializer)
    return take("output") + (of_initializer if initializer_bytes <= TASK_BYTES else "")


def take(field: str) -> str:
    """Ends a record. Returns it as a further field of a JSON object, unless it is empty."""
    global call_bytes, task_bytes
    pause()
    if not events:
        return ""
    from .values import to_json

    if any(event[0] in ("warning", "cut") for event in events):
        # Python shows a warning once for each place, until its filters change.
        warnings.filterwarnings("default", append=True)
    taken = [
        [kind, text.decode(errors="replace"), *more] for kind, text, *more in events
    ]
    events.clear()
    call_bytes, task_bytes = 0, task_bytes + call_bytes
    return f',"{field}":{to_json(taken)}'
