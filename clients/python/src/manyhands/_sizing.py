"""Tells the command how to cut a job's calls, and remembers the fuel of a pool's functions."""

import threading
from concurrent.futures import Future
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Any

from ._job_files import layout_of

if TYPE_CHECKING:
    from ._batch import Batch

# The first calls of a job get a task each, unless they are quick: at least so many.
TASKS = 16
# A task also ends after so much input.
TASK_BYTES = 1 << 20
# The command gives each call with more fuel its own task, so another trial would change nothing.
HEAVY_FUEL = 4_000_000_000
# After a small map whose calls were not quick, so many of the function's next ones get no trial.
UNTRIED_MAPS = 7


@dataclass(frozen=True)
class Estimate:
    """What the trials of a function's jobs have found."""

    # The fuel of a call, and the number of calls in the job whose trial has found it.
    fuel: int | None = None
    calls: int = 0
    # The number of small maps that are still to go without a trial.
    untried: int = 0
    # Whether its first call was so quick that tasks start from a snapshot.
    is_preloaded: bool = False


# That after each function's latest job. It is known once the job is posted.
Estimates = dict[object, Future[Estimate]]

REGISTERING = threading.Lock()


def single_calls(batch: "Batch") -> int:
    return max(TASKS, batch.settings.workers)


def is_small(batch: "Batch") -> bool:
    return len(batch.calls) <= single_calls(batch)


def shared_calls(batch: "Batch") -> int:
    """How many of the first calls share a task if they are quick."""
    spread = min(len(batch.calls), TASKS) // batch.settings.workers
    return max(1, min(spread, most_calls(batch) or TASKS))


def most_calls(batch: "Batch") -> int | None:
    """`first_calls` needs a power of two."""
    most = batch.settings.most_calls
    return most and 1 << (most.bit_length() - 1)


def fixed_size(batch: "Batch") -> int | None:
    """The calls of each task, unless that needs a trial."""
    return batch.chunksize or (1 if most_calls(batch) == 1 else None)


def first_calls(batch: "Batch") -> list[int]:
    """Positions at which a task starts, whatever the trial finds, unless the first calls share."""
    count, start = len(batch.calls), single_calls(batch)
    if size := fixed_size(batch):
        return list(range(0, count, size))
    if is_small(batch):
        return list(range(count))
    starts, position = list(range(start + 1)), 1 << (start - 1).bit_length()
    input_line = layout_of(batch).input_line
    # After a power of two, the size of tasks divides half of it. If the first calls share a
    # task, it may also be all of it (`Sizer::spread`).
    parts = 1 if shared_calls(batch) > 1 else 2
    most = TASK_BYTES // max(len(input_line(line)) for line, _, _ in batch.calls)
    while position < count and (step := position // parts) < most:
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
        self.known = Estimate()
        self.own: Future[Estimate] = Future()
        self.calls, self.is_small = len(batch.calls), is_small(batch)
        self.single = single_calls(batch)
        # The calls of each of the first tasks. It is valid once `own` is done.
        self.first_count = 1
        self.is_tried = False
        self.is_fixed = bool(fixed_size(batch))
        if not self.is_fixed:
            function = batch.calls[0][1].unwrapped(batch.mapped).function
            name = getattr(function, "__qualname__", None), type(function)
            key, estimates = (
                getattr(function, "__code__", name),
                batch.settings.estimates,
            )
            with REGISTERING:
                self.earlier, estimates[key] = estimates.get(key), self.own

    def flags(self, batch: "Batch") -> list[str]:
        self.known = known = self.earlier.result() if self.earlier else Estimate()
        size, flags = fixed_size(batch), [f"--pool={self.single}"]
        if (shared := shared_calls(batch)) > 1:
            flags.append(f"--pool-shared={shared}")
        if most := most_calls(batch):
            flags.append(f"--pool-most={most}")

        # A much longer input has positions that the earlier trial has not seen.
        if known.fuel and self.calls <= 2 * known.calls:
            flags.append(f"--pool-fuel={known.fuel}")
            if known.fuel > HEAVY_FUEL:
                size = 1
        if self.is_small and known.untried:
            size, self.known = 1, replace(known, untried=known.untried - 1)

        self.is_tried = not size
        if size:
            flags = [f"--split=lines:count={size}", "--no-trial"]
        if self.is_tried or known.is_preloaded:
            flags.append("--preload-alone")
        return flags

    def first_of_task(self, position: int) -> int:
        """The call that starts the task of one of `first_calls`. It may wait for the trial."""
        if self.is_fixed or not 0 < position < self.single:
            return position
        self.own.result()
        return position - position % self.first_count

    def close(self, posted: dict[str, Any] | None = None) -> None:
        """Lets the function's next job go on. Only the first call counts."""
        if self.own.done():
            return
        estimate = self.known
        if posted and self.is_tried:
            self.first_count = posted.get("first_count") or 1
            if not self.is_small:
                estimate = Estimate(posted.get("call_fuel"), self.calls)
            elif self.first_count == 1 and not (
                posted.get("preloaded") and self.calls == 1
            ):
                estimate = replace(estimate, untried=UNTRIED_MAPS)
            estimate = replace(estimate, is_preloaded=bool(posted.get("preloaded")))
        self.own.set_result(estimate)
