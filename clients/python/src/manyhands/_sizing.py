"""Tells the command how to cut a job's calls, and remembers the fuel of a pool's functions."""

import contextlib
import threading
from concurrent.futures import Future, InvalidStateError
from typing import TYPE_CHECKING

from ._job_files import layout_of

if TYPE_CHECKING:
    from ._batch import Batch

# The first calls of a job get a task each: at least so many.
TASKS = 16
# A task also ends after so much input.
TASK_BYTES = 1 << 20
# The command gives each call with more fuel its own task, so another trial would change nothing.
HEAVY_FUEL = 4_000_000_000
# The fuel of a call, and the number of calls in the job whose trial has found it.
Estimate = tuple[int, int] | None
# That of each function's latest job. It is known once the job is posted.
Estimates = dict[object, Future[Estimate]]

REGISTERING = threading.Lock()


def single_calls(batch: "Batch") -> int:
    return max(TASKS, batch.settings.workers)


def fixed_size(batch: "Batch") -> int | None:
    """The calls of each task, unless that needs a trial."""
    is_small = len(batch.calls) <= single_calls(batch) or batch.settings.most_calls == 1
    return batch.chunksize or (1 if is_small else None)


def first_calls(batch: "Batch") -> list[int]:
    """Positions at which a task starts, whatever the trial finds."""
    count, start = len(batch.calls), single_calls(batch)
    if size := fixed_size(batch):
        return list(range(0, count, size))
    starts, position = list(range(start + 1)), 1 << (start - 1).bit_length()
    input_line = layout_of(batch).input_line
    # After a power of two, the size of tasks divides half of it (`Sizer::spread`).
    most = TASK_BYTES // max(len(input_line(line)) for line, _, _ in batch.calls)
    while position < count and (step := position // 2) < most:
        starts += range(position + step, min(2 * position + 1, count), step)
        position *= 2
    return starts


class Sizing:
    """That of one closed batch.

    Estimates pass from job to job in the order of the script, never in that of its threads.
    A restarted script therefore gets the same tasks, and reuses their results.
    """

    def __init__(self, batch: "Batch") -> None:
        self.earlier: Future[Estimate] | None = None
        self.known: Estimate = None
        self.own: Future[Estimate] = Future()
        self.calls = len(batch.calls)
        if not fixed_size(batch):
            function = batch.calls[0][1].unwrapped(batch.mapped).function
            name = getattr(function, "__qualname__", None), type(function)
            key, estimates = (
                getattr(function, "__code__", name),
                batch.settings.estimates,
            )
            with REGISTERING:
                self.earlier, estimates[key] = estimates.get(key), self.own

    def flags(self, batch: "Batch") -> list[str]:
        size, known = fixed_size(batch), self.earlier.result() if self.earlier else None
        flags = [f"--pool={single_calls(batch)}"]
        if most := batch.settings.most_calls:
            # `first_calls` needs a power of two.
            flags.append(f"--pool-most={1 << (most.bit_length() - 1)}")
        # A much longer input has positions that the earlier trial has not seen.
        if known and self.calls <= 2 * known[1]:
            flags.append(f"--pool-fuel={known[0]}")
            if known[0] > HEAVY_FUEL:
                size, self.known = 1, known
        return [f"--split=lines:count={size}", "--no-trial"] if size else flags

    def close(self, fuel: int | None = None) -> None:
        """Lets the function's next job go on. Only the first call counts."""
        with contextlib.suppress(InvalidStateError):
            self.own.set_result(self.known if fuel is None else (fuel, self.calls))
