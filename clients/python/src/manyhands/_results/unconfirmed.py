"""Compares values with the ledger, apart from the reading that has handed them out."""

import contextlib
import hashlib
import time
from collections.abc import Callable, Iterable
from typing import Any

from .._errors import Error, VerificationFailed
from .._pool_process import Request
from .finished import bytes_of

# Seconds: how long a block may take, as in the command, and the pause between two readings.
BLOCK_S = 60.0
PAUSE_S = 0.25
# The sample and the verdict have been dealt with. Only the ledger matters here.
FLAGS = ("--stream", "--partial", "--accept-doubt", "--recompute=0")


def compare(
    read: Callable[[Iterable[str]], Request], digests: dict[int, bytes]
) -> dict[str, Any]:
    """Raises `VerificationFailed` unless the ledger has these outputs, by their tasks.

    `read` starts `job results` with some flags. It does not wait, because the job may never end.
    Returns the summary of the last reading.
    """
    end = time.monotonic() + BLOCK_S
    missing = sorted(digests)
    reason = ""
    while True:
        try:
            recorded, summary = recorded_outputs(read(FLAGS))
        except VerificationFailed as error:
            error.tasks = tuple(missing)
            raise
        except Error as error:
            recorded, summary = {}, {}
            reason = f" ({error})"

        if differing := [
            n for n in missing if recorded.get(n, digests[n]) != digests[n]
        ]:
            raise failure("the ledger has other results for", differing, "")
        if not (missing := [n for n in missing if n not in recorded]):
            return summary
        if time.monotonic() >= end:
            raise failure("the ledger has no results yet for", missing, reason)
        time.sleep(PAUSE_S)


def recorded_outputs(request: Request) -> tuple[dict[int, bytes], dict[str, Any]]:
    with contextlib.closing(request):
        lines: list[dict[str, Any]] = list(request.values())
    *tasks, last = lines
    summary = last["summary"]
    if summary["ledger_size"] is None:
        return {}, summary
    decided = (one for one in tasks if one["state"] != "undecided")
    return {one["task"]: digest_of(one) for one in decided}, summary


def digest_of(printed: dict[str, Any]) -> bytes:
    output = printed["state"].encode() + bytes_of(printed["stdout"])
    return hashlib.sha256(output).digest()


def failure(finding: str, tasks: list[int], reason: str) -> VerificationFailed:
    error = VerificationFailed(
        f"{finding} the tasks {tasks}, whose values were handed out{reason}: "
        "discard them, and read the results again"
    )
    error.tasks = tuple(tasks)
    return error
