"""Chooses how many tasks of each job the command recomputes on this machine."""

import contextlib
import os
import secrets
import shutil
import tempfile
import threading
import weakref
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any, Literal

Recompute = int | Literal["all"] | None
Summary = dict[str, Any] | None

# The command's default for one job (crates/submitter-core/src/sample.rs): one task in so many,
# up to a limit, and the time that it may take after the last result.
ONE_IN, MOST_TASKS, GRACE_MS = 20, 300, 2000


def check_recompute(count: object) -> None:
    if not (count is None or count == "all" or (type(count) is int and count >= 0)):
        raise ValueError(f'recompute must be a number of tasks or "all", not {count!r}')


class Scratch:
    """The path of a private file, which is deleted with this object at the latest."""

    def __init__(self) -> None:
        self.path = Path(tempfile.mkdtemp(prefix="manyhands-sample-"), "file")
        self.delete = weakref.finalize(self, delete, self.path.parent, os.getpid())


def delete(folder: Path, owner: int) -> None:
    # A forked process must leave the files of its parent alone.
    if os.getpid() == owner:
        shutil.rmtree(folder, ignore_errors=True)


class Budget:
    """Spreads the default sample of one job over all jobs of a pool."""

    def __init__(self) -> None:
        self.lock = threading.Lock()
        # The tasks that are recomputed, or reserved for a running job.
        self.spent = 0
        self.grace_ms = GRACE_MS
        # The commands lock this file for each run, so together they use one core.
        self.core: weakref.ref[Scratch] | None = None

    @contextlib.contextmanager
    def share(
        self, task_count: int, summary: Callable[[], Summary]
    ) -> Iterator[list[str]]:
        """Yields the flags for one job, and then takes back what the job has not used."""
        with self.lock:
            is_first = not self.spent
            # Rounds at random, so nobody knows which of many small jobs is sampled.
            drawn = (task_count + secrets.randbelow(ONE_IN)) // ONE_IN
            tasks = min(max(drawn, int(is_first)), MOST_TASKS - self.spent)
            core = (self.core and self.core()) or Scratch()
            core.path.touch()
            self.core, self.spent = weakref.ref(core), self.spent + tasks
            budget = f"{tasks},{self.grace_ms},{int(is_first)}"
        try:
            yield [f"--recompute-budget={budget}", f"--recompute-lock={core.path}"]
        finally:
            used = (summary() or {}).get("recomputed", {"tasks": 0, "waited_ms": 0})
            with self.lock:
                self.spent = max(0, self.spent - max(0, tasks - used["tasks"]))
                self.grace_ms = max(0, self.grace_ms - used["waited_ms"])

    def renew(self) -> None:
        """After a wrong result, earlier matches say nothing about the next job."""
        with self.lock:
            self.spent, self.grace_ms = 0, GRACE_MS


class Sample:
    """The sample of a job that this process posts. It serves one reading."""

    def __init__(self, recompute: Recompute, budget: Budget) -> None:
        self.recompute, self.budget = recompute, budget
        self.task_count = 0
        self.inputs: Scratch | None = None

    def redrawn(self) -> "Sample":
        """For another reading of the job."""
        sample = Sample(self.recompute, self.budget)
        sample.task_count = self.task_count
        return sample

    def keep_inputs(self) -> list[str]:
        """Flags of `job submit`. To download inputs during the job would reveal the sample."""
        if self.recompute == 0:
            return []
        self.inputs = Scratch()
        return [f"--keep-sample={self.inputs.path}"]

    @contextlib.contextmanager
    def flags(self, summary: Callable[[], Summary]) -> Iterator[list[str]]:
        """Flags of `job results`, valid within the block."""
        with contextlib.ExitStack() as stack:
            flags = []
            if self.inputs:
                stack.callback(self.inputs.delete)
                flags.append(f"--sample={self.inputs.path}")
            if self.recompute is None:
                share = self.budget.share(self.task_count, summary)
                flags += stack.enter_context(share)
            yield flags
