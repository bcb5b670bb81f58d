"""Reads the lines of `job results --stream` as tasks and their calls."""

import binascii
import contextlib
import functools
import io
import pickle
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass, field
from typing import Any

from .. import _hints
from .._capture.pickling import Pickles
from .._errors import Error, VerificationFailed
from .._guest.wire import key_of
from .answers import Call, by_key, remote_class
from .console import printable

# Folder of the files with the calls. Their tasks have the same names.
CALLS = "manyhands/calls"

# What the pickles of inputs may call, by module.
DATA_TYPES = {
    "builtins": "bytearray complex frozenset range set slice",
    "collections": "Counter OrderedDict deque",
    "datetime": "date datetime time timedelta timezone",
    "decimal": "Decimal",
    "fractions": "Fraction",
    "numpy": "dtype ndarray",
    **dict.fromkeys(
        ["numpy.core.multiarray", "numpy._core.multiarray"], "_reconstruct scalar"
    ),
    **dict.fromkeys(["numpy.core.numeric", "numpy._core.numeric"], "_frombuffer"),
    **dict.fromkeys(["pathlib", "pathlib._local"], "PosixPath PurePosixPath"),
}


@dataclass(frozen=True)
class FinishedCall:
    """A call that has returned `value`, or has failed with `error`."""

    #: Its position among the calls of its job, counted from 0.
    index: int
    input: Any
    value: Any = None
    error: Exception | None = None


@dataclass(frozen=True)
class Task:
    number: int
    # By the keys of their calls.
    answers: dict[bytes, bytes]
    # The first two words of each input line, if the command has printed the input.
    lines: list[str]
    # Why the task has failed.
    failure: str | None = None
    is_decided: bool = True
    # The records of `_guest.files`, by the keys of their calls.
    records: dict[bytes, bytes] = field(default_factory=dict)
    # The name of the limit that it has exceeded.
    limit: str | None = None
    # For a call that `singles` has taken out of this task, its position there.
    place: int = 0
    # Whether this machine has computed it in place of volunteers.
    is_computed_here: bool = False

    @property
    def position(self) -> tuple[int, int]:
        return self.number, self.place

    @functools.cached_property
    def keys(self) -> list[bytes]:
        """Those of its calls, in their order."""
        return [key_of(line).encode() for line in self.lines] or list(self.answers)


class Unavailable:
    """Stands for an input that cannot be rebuilt from the server's copy."""

    def __init__(self, *_: object) -> None:
        """Takes the arguments of the function that would rebuild it in a task."""

    def __repr__(self) -> str:
        return "<input not available>"


class InputUnpickler(pickle.Unpickler):
    def find_class(self, module: str, name: str) -> Any:
        """Only plain data: the user may have signed a job over a stranger's source."""
        is_data = name in DATA_TYPES.get(module, "").split()
        return super().find_class(module, name) if is_data else Unavailable


def bytes_of(content: dict[str, str] | None) -> bytes:
    if content is None:
        return b""
    if "text" in content:
        return content["text"].encode()
    return binascii.a2b_base64(content["base64"])


def task_of(printed: dict[str, Any], *, has_flags: bool) -> Task:
    lines = bytes_of(printed["input"]).decode(errors="replace").splitlines()
    failure, limit = None, printed.get("limit")
    if printed["state"] == "failed":
        failure = f"its task has failed: {printed['error']}\n{printed['log'] or ''}"
        if limit:
            more = advice(limit, printed["task"], len(lines), has_flags=has_flags)
            failure = f"{failure.rstrip()}\n{more}"
    answers, records = split(by_key(bytes_of(printed["stdout"])))
    return Task(
        printed["task"],
        answers,
        [" ".join(line.split(maxsplit=2)[:2]) for line in lines],
        failure and printable(failure.rstrip()),
        printed["state"] != "undecided",
        records,
        limit and limit["name"],
        is_computed_here=printed.get("computed_here", False),
    )


def advice(limit: dict[str, Any], task: int, calls: int, *, has_flags: bool) -> str:
    name, text = limit["name"], ""
    if calls > 1:
        text += f"The task had {calls} calls, and this one has not run alone. "
    elif limit["task"] != task:
        text += "Other calls have exceeded a limit too. "
    if name == "output":
        text += "Bytes, arrays and files take a third more than their size. "
    option = _hints.limits(limit["suggested"] or {name: "…"}, has_flags=has_flags)
    if not limit["suggested"]:
        return f"{text}This server allows no higher {option}: make each call smaller."
    receiver = "python -m manyhands" if has_flags else "the Pool or Executor"
    return f"{text}To allow more, pass {option} to {receiver}."


def fail(
    index: int,
    call: Call | None,
    task: Task,
    pickles: Pickles,
    mapped: object = None,
    *,
    is_counted: bool = True,
) -> FinishedCall:
    """A call of a task that has failed. The error names `index` only if it `is_counted`."""
    name = f"call {index}" if is_counted else f"a call of task {task.number}"
    with contextlib.suppress(ValueError):  # An integer has too many digits to print.
        name += f", {call.spelled(mapped)}" if call else ""
    kind = remote_class(MemoryError) if task.limit == "memory" else Error
    error = kind(printable(f"{name}: {pickles.translate(task.failure or '')}"))
    if call:
        vars(error)["input"] = call.input
    return FinishedCall(index, call.input if call else Unavailable(), error=error)


def split(lines: dict[bytes, bytes]) -> tuple[dict[bytes, bytes], dict[bytes, bytes]]:
    """The answers, and the records of files that follow some of them."""
    answers, records = {}, {}
    for key, line in lines.items():
        answers[key], _, record = line.partition(b"\t")
        if record:
            records[key] = record
    return answers, records


def finish(index: int, call: Call | None, value: Callable[[], Any]) -> FinishedCall:
    given = call.input if call else Unavailable()
    try:
        return FinishedCall(index, given, value())
    except Exception as error:  # noqa: BLE001
        if type(error) is VerificationFailed:
            raise  # It concerns the whole job.
        return FinishedCall(index, given, error=error.with_traceback(None))


def call_of(line: str) -> Call | None:
    """Only for the lines of `--with-input`: it checks that the user's key signed them."""
    try:
        pickled = io.BytesIO(binascii.a2b_base64(line.split()[1]))
        return Call(*InputUnpickler(pickled).load())
    except Exception:  # noqa: BLE001
        return None


def calls_of(
    tasks: Iterable[Task],
    value_of: Callable[[Task, bytes, Call | None, Pickles], Any],
    *,
    with_input: bool,
) -> Iterator[FinishedCall]:
    """Indexes are right only `with_input`, which also counts the undecided calls."""
    first, pickles, is_counted = 0, Pickles(), True
    for task in tasks:
        is_counted &= bool(task.keys)
        if task.failure and not task.keys:
            raise Error(task.failure)
        for place, key in enumerate(task.keys if task.is_decided else []):
            call = call_of(task.lines[place]) if with_input else None
            value = functools.partial(value_of, task, key, call, pickles)
            if task.failure:
                yield fail(first + place, call, task, pickles, is_counted=is_counted)
            else:
                yield finish(first + place, call, value)
        first += len(task.keys)
