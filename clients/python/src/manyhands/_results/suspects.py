"""Recomputes a task whose answer looks wrong, before the user's code is blamed for it."""

import contextlib
import threading
from collections.abc import Callable, Iterable
from typing import Any

from .._errors import Error, RemoteTraceback, VerificationFailed
from .._pool_process import PoolProcess, Request
from . import unconfirmed
from .answers import MALFORMED
from .unconfirmed import digest_of


class Stopped(Exception):
    """Not an `Error`, after which a reading would be tried again."""


class Suspects:
    """The suspicious tasks of one job."""

    def __init__(self, process: PoolProcess, job_id: str) -> None:
        self.process, self.job_id = process, job_id
        # The hash of each task's output, as this process has received it.
        self.received: dict[int, bytes] = {}
        # The tasks that this machine has computed in place of volunteers.
        self.computed_here: set[int] = set()
        # The tasks whose outputs have arrived before their block.
        self.early: set[int] = set()
        # What `recompute` has returned, by symptom.
        self.remarks: dict[str, str] = {}
        # Guards the three attributes below it.
        self.lock = threading.Lock()
        self.requests: list[Request] = []
        self.is_stopped = False
        # For each failed task, the tasks of other jobs that have run its calls (`singles`).
        self.singles: dict[int, dict[Suspects, set[int]]] = {}

    def note(self, printed: dict[str, Any]) -> None:
        """Takes a line of the job's stream."""
        self.received[printed["task"]] = digest_of(printed)
        if not printed.get("on_ledger", True):
            self.early.add(printed["task"])
        if printed.get("computed_here"):
            self.computed_here.add(printed["task"])
        else:
            self.computed_here.discard(printed["task"])

    def delegate(self, failed: int, other: "Suspects", task: int) -> None:
        with self.lock:
            self.singles.setdefault(failed, {}).setdefault(other, set()).add(task)

    def recompute(self, tasks: Iterable[int], symptom: str) -> str:
        """Raises `VerificationFailed` if a task is wrong.

        Returns a remark to append to the symptom, which is empty if all tasks match.
        Each symptom is examined once, because a mistake in a function affects all tasks.
        """
        if symptom not in self.remarks:
            try:
                if own := {task for task in tasks if not self.compare_singles(task)}:
                    self.compare(own)
                self.remarks[symptom] = ""
            except VerificationFailed:
                raise
            except Error as error:
                self.remarks[symptom] = (
                    " (the volunteers may be wrong: this machine could not recompute "
                    f"the task: {error})"
                )
        return self.remarks[symptom]

    def read(self, task: int, has_answer: bool, value: Callable[[], Any]) -> Any:
        """Calls `value`, and recomputes the task if its answer cannot be read."""
        try:
            return value()
        except (Error, TypeError) as error:
            if not has_answer or is_unreadable(error):
                symptom = str(error) if has_answer else "missing answer"
                error.args = (f"{error}{self.recompute([task], symptom)}",)
            raise

    def stop(self) -> None:
        with self.lock:
            self.is_stopped = True
            for request in self.requests:
                request.interrupt()
            for other in set().union(*self.singles.values()):
                other.stop()

    def compare_singles(self, task: int) -> bool:
        """Returns False if the task has none."""
        with self.lock:
            jobs = [(job, {*own}) for job, own in self.singles.get(task, {}).items()]
        for other, tasks in jobs:
            try:
                other.compare(tasks)
            except VerificationFailed as error:
                error.tasks = tuple(sorted(self.singles))
                raise
        return bool(jobs)

    def compare(self, tasks: set[int]) -> None:
        # The server does not have their outputs, and another run would give the same.
        if not (tasks := tasks - self.computed_here):
            return
        named = f"--recompute-task={','.join(map(str, sorted(tasks)))}"
        try:
            # The command sees only the results that are on the ledger.
            if early := {task: self.received[task] for task in tasks & self.early}:
                unconfirmed.compare(self.start_reading, early)
            # Doubt about other tasks is left to the command that follows the job.
            request = self.start_reading([*unconfirmed.FLAGS, named])
        except Stopped:
            raise Error("the job was cancelled") from None

        current, recomputed = {}, {}
        with contextlib.closing(request):
            for printed in request.values():
                if "summary" in printed:
                    recomputed = printed["summary"]["recomputed"]
                elif printed["task"] in tasks:
                    current[printed["task"]] = digest_of(printed)
        # The command has compared the server's present results, which may be newer.
        if changed := [n for n in sorted(tasks) if current.get(n) != self.received[n]]:
            raise revoked(changed)
        if not tasks <= set(recomputed["named"]):
            raise Error(recomputed["problem"])

    def start_reading(self, flags: Iterable[str]) -> Request:
        with self.lock:
            if self.is_stopped:
                raise Stopped
            request = self.process.request(
                ["job", "results", *flags, "--", self.job_id]
            )
            self.requests.append(request)
        return request


def revoked(tasks: list[int]) -> VerificationFailed:
    error = VerificationFailed(
        f"the server has revoked the results of the tasks {tasks}: read the results again"
    )
    error.tasks = tuple(tasks)
    return error


def is_unreadable(error: Exception) -> bool:
    """Whether `answers.read` has refused an answer, or `Delivery` a record of files."""
    if isinstance(error.__cause__, RemoteTraceback):
        return False
    lacks_type = type(error) is TypeError or isinstance(error.__cause__, ImportError)
    return lacks_type or error.args == (MALFORMED,)
