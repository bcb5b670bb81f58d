"""Runs the calls of tasks that have exceeded a limit again, each as a task of its own.

Their lines stay the same, and so do their keys and random numbers. The rounds depend only on
the results, so `job singles` finds the same jobs for every reader.
"""

import contextlib
import dataclasses
import tempfile
from collections.abc import Generator
from pathlib import Path
from typing import TYPE_CHECKING, Any

from .. import _progress
from .._errors import Error, VerificationFailed
from .finished import CALLS, Task
from .sample import Budget, Sample

if TYPE_CHECKING:
    from .._job import Job

# Calls of the first round, and the factor for each next one. A call that runs out of time
# alone ends the rounds, so an endless loop is not repeated for every call.
FIRST_ROUND, GROWTH = 8, 16
# The levels of a verdict, from best to worst (shared/src/api/verdict.rs).
LEVELS = ["sampled", "agreed", "in_doubt", "wrong"]


def separate(task: Task, lines: bytes) -> list[tuple[Task, bytes]]:
    """A failed task for each of its calls, with the call's whole line."""
    return [
        (dataclasses.replace(task, lines=[start], place=place), line)
        for place, (start, line) in enumerate(zip(task.lines, lines.splitlines(True)))
    ]


def run(
    job: "Job",
    calls: list[tuple[Task, bytes]],
    bar: Any,
    budget: Budget | None,
    *,
    waits: bool,
) -> Generator[Task, None, None]:
    """Yields a task for each call, with the number of the task that has failed."""
    calls = sorted(calls, key=lambda one: one[0].position)
    size, goes_on, is_decided = FIRST_ROUND, True, True
    while calls and goes_on and (single := find(job, calls[:size], waits=waits)):
        tried, calls, size = calls[:size], calls[size:], size * GROWTH
        if budget:
            single._sample = Sample(job._server.recompute, budget)
            single._sample.task_count = len(tried)
        bar.reset(len(tried))
        tasks = single._stream(bar, ["--wait"] if waits else [], [])
        try:
            with contextlib.closing(tasks):
                for task in tasks:
                    failed = tried[task.number][0]
                    job._suspects.delegate(failed.number, single._suspects, task.number)
                    is_decided &= task.is_decided
                    goes_on &= task.is_decided and task.limit not in ("fuel", "wall")
                    yield dataclasses.replace(
                        task,
                        number=failed.number,
                        place=failed.place,
                        lines=failed.lines,
                    )
        except VerificationFailed as error:
            affected = error.tasks or range(len(tried))
            error.tasks = tuple(sorted({tried[n][0].number for n in affected}))
            job._withdraw(error)
            raise
        if job._summary and single._summary:
            add_summary(job._summary, single._summary)
    for failed, _ in calls:
        yield dataclasses.replace(failed, is_decided=is_decided)


def find(job: "Job", calls: list[tuple[Task, bytes]], *, waits: bool) -> "Job | None":
    """A reader that waits posts the job if it does not exist."""
    # `Job.cancel` waits for this lock, so it cannot miss the new job.
    with job._lock, tempfile.TemporaryDirectory() as folder:
        (file := Path(folder, "calls")).write_bytes(b"".join(line for _, line in calls))
        args = ["job", "singles", f"--input={file}", f"--name={CALLS}/single"]
        if waits and not job._is_cancelled:
            args.append("--post")
        try:
            request = job._server.request([*args, "--", job.id], owns_job=job._is_owned)
            found = request.answer()["job_id"]
        except VerificationFailed:
            raise
        except Error as error:
            _progress.say(f"The calls of failed tasks cannot run separately: {error}")
            return None
        if not found:
            return None
        single = type(job)(job._server, found, job._delivery.outputs)
        single._is_owned = job._is_owned
        # A look at partial results must not hide the job that another thread follows.
        if waits or not job._follower:
            job._singles = single
    if waits:
        _progress.say(
            f"Tasks with several calls have exceeded a limit. Job {found} has a task "
            f"for each of {len(calls)} of these calls."
        )
    return single


def add_summary(summary: dict[str, Any], single: dict[str, Any]) -> None:
    summary.setdefault("singles", []).append(single)
    summary["verified"] &= single["verified"]
    if single["in_doubt"]:
        summary["in_doubt"] += single["in_doubt"]
    if (own := summary.get("verdict")) and (other := single.get("verdict")):
        worse = max(own, other, key=lambda one: LEVELS.index(one["level"]))
        summary["verdict"] = {**worse, "message": own["message"]}
    sample, other_sample = summary["recomputed"], single["recomputed"]
    sample["tasks"] += other_sample["tasks"]
    if "drawn" in sample:
        sample["drawn"] += other_sample["drawn"]
        sample["timed_out"] |= other_sample["timed_out"]
    for name in ("verdict", "recomputed", "time"):
        if summary.get(name) and single.get(name):
            summary[name]["message"] += f" Single calls: {single[name]['message']}"
