"""Shows what a call has printed, logged and warned of (`_guest.recording`).

It comes from strangers. So its text cannot control a terminal, and it can name only loggers,
classes and files that this program has already.
"""

import contextlib
import functools
import logging
import os
import re
import sys
import threading
import types
import warnings
from collections.abc import Callable
from typing import Any

from .._capture.pickling import Pickles
from .._guest import objects
from .._guest.recording import CALL_BYTES, EVENT_BYTES, TASK_BYTES
from . import classes

# Control characters but tab and line feed, those that turn text around, and surrogates.
UNPRINTABLE = re.compile(
    r"[\x00-\x08\x0b-\x1f\x7f-\x9f\u202a-\u202e\u2066-\u2069\ud800-\udfff]"
)
# Held while a handler has a temporary filter.
FILTERING = threading.RLock()
CUT = (
    f"manyhands: the rest of this call's output was dropped. The limit is {CALL_BYTES >> 10} KiB "
    f"for a call, and {TASK_BYTES >> 10} KiB for all calls of a task.\n"
)


def printable(text: str) -> str:
    """Without the characters that control a terminal."""
    return UNPRINTABLE.sub(lambda found: ascii(found[0])[1:-1], text)


def logging_settings() -> tuple[dict[str, int], bool]:
    """The levels of this program's loggers, and whether the root has a handler."""
    loggers = {**logging.root.manager.loggerDict, "": logging.root}
    levels = {
        name: int(getattr(one, "level", 0)) for name, one in sorted(loggers.items())
    }
    set_levels = {name: level for name, level in levels.items() if level or not name}
    return set_levels, bool(logging.root.handlers)


def prepare(events: list[Any], pickles: Pickles) -> list[Callable[[], object]]:
    """Checks all events, and returns a function that shows each."""
    steps: list[Callable[[], object]] = []
    room = CALL_BYTES
    # The streams whose last line has not ended.
    open_lines: dict[str, bool] = {}
    for kind, whole, *details in list.copy(events):
        room -= EVENT_BYTES
        text = printable(whole[: max(0, room)].replace("\r\n", "\n"))
        if kind in ("out", "err"):
            steps.append(functools.partial(write, f"std{kind}", text))
            if text:
                open_lines[f"std{kind}"] = not text.endswith("\n")
        elif kind == "warning":
            steps.append(warning(text, pickles, *details))
        elif kind == "log":
            steps.append(log(text, pickles, *details))
        elif kind != "cut":
            raise ValueError("the kind of an event is unknown")
        room -= len(whole)
        if kind == "cut" or room < 0:
            # Otherwise the next call's output would continue the line that was cut.
            for name in filter(open_lines.get, open_lines):
                steps.append(functools.partial(write, name, "\n"))
            return [*steps, functools.partial(write, "stderr", CUT)]
    return steps


def write(name: str, text: str) -> None:
    """A closed stream must not cost the user the result."""
    if stream := getattr(sys, name):
        encoding = getattr(stream, "encoding", None) or "utf-8"
        try:
            stream.write(text.encode(encoding, "backslashreplace").decode(encoding))
            stream.flush()
        except (OSError, ValueError):
            pass


def place_at_home(file: str, line: int, pickles: Pickles) -> tuple[str, int, str]:
    """The file, line and module. Python opens the file of a warning to show its line."""
    if type(line) is not int or not 0 <= line < 1 << 30:
        raise ValueError("the line number is not valid")
    found = re.fullmatch(r"<\w+ (\d{1,9})>", file)
    if found and int(found[1]) < len(pickles.sources):
        source = pickles.sources[int(found[1])]
        module = pickles.definitions[int(found[1])].get("module", "__main__")
        return source.file, line + source.offset, module
    steps = file[-500:].removesuffix(".py").removesuffix("/__init__").split("/")
    for start in range(len(steps)):
        loaded = sys.modules.get(name := ".".join(steps[start:]))
        if type(loaded) is types.ModuleType:
            if (path := vars(loaded).get("__file__") or "").endswith(".py"):
                return path, line, name
    return "<volunteer>", line, "volunteer"


def warning(
    text: str, pickles: Pickles, bases: list[Any], file: str, line: int
) -> Callable[[], object]:
    """`bases` begins with the warning's own category."""
    message: Any = Warning(text)
    for module, name in bases:
        kind = classes.find(module, name, pickles.classes)
        if kind and issubclass(kind, Warning) and not objects.defines(kind, "__del__"):
            if classes.is_inherited(kind, "__str__", ("builtins",)):
                message = classes.new_exception(kind, (text,))
                break
    place = place_at_home(file, line, pickles)
    registry = pickles.warning_registries.setdefault(place[0], {})
    return functools.partial(
        warnings.warn_explicit, message, type(message), *place, registry
    )


def log(
    text: str,
    pickles: Pickles,
    name: str,
    level: int,
    file: str,
    line: int,
    function: str | None,
    is_handled: bool,
    *written: str,
) -> Callable[[], object]:
    """If the handlers of its logger have run in the task, only those of the root get it."""
    if type(level) is not int or not 0 <= level < 1 << 30:
        raise ValueError("the level is not valid")
    name, function = printable(name[:200]), printable((function or "")[:200])
    file, line, _ = place_at_home(file, line, pickles)
    record = logging.LogRecord(name, level, file, line, text, None, None, function)
    # `getLogger` would keep a logger for each name that a stranger invents.
    known = logging.root.manager.loggerDict
    while name and not isinstance(known.get(name), logging.Logger):
        name = name.rpartition(".")[0]
    logger = logging.getLogger("" if is_handled else name)
    return functools.partial(handle, logger, record, written)


def handle(
    logger: logging.Logger, record: logging.LogRecord, written: tuple[str, ...]
) -> None:
    """Skips the root's handlers for the files in `written`, which get the line from the task."""

    def is_other(one: logging.LogRecord) -> bool:
        return one is not record

    with contextlib.ExitStack() as stack:
        for handler in logging.root.handlers:
            if os.path.basename(getattr(handler, "baseFilename", "")) in written:
                stack.enter_context(FILTERING)
                handler.addFilter(is_other)
                stack.callback(handler.removeFilter, is_other)
        logger.handle(record)
