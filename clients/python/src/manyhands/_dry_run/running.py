"""Runs a job's calls in a new Python on this machine, so that the script gets its values."""

import functools
import itertools
import os
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import TYPE_CHECKING

from .. import _job_files, _sizing
from .._command import piped
from .._errors import Error
from .._forking import NO_FORK
from .._report import report
from .._results import answers, finished
from .._results.delivery import Delivery

if TYPE_CHECKING:
    from .._batch import Batch

# The package `manyhands` and the user's modules come from the job, and all else from the script's
# search path. Like the program `python`, it seeds `random` for each line.
TASK = """import os, random, sys
answers = open(os.dup(1), "w", encoding="utf-8", newline="\\n")
os.dup2(2, 1)
sys.path[:] = [os.getcwd(), *sys.argv[1:]]
lines = open("manyhands/calls/all").read().splitlines()
from manyhands._guest import state
state.is_at_home = True
import manyhands_job
for line in lines:
    random.seed(line)
    print(manyhands_job.map(line), file=answers, flush=True)
"""


def run(batch: "Batch") -> None:
    """Resolves the futures of a closed batch."""
    delivery = Delivery(batch.settings.outputs)
    delivery.written = batch.written
    with tempfile.TemporaryDirectory() as folder:
        _job_files.write(batch, Path(folder))
        command = [sys.executable, "-B", "-c", TASK, *map(os.path.abspath, sys.path)]
        with batch.lock, NO_FORK:
            if batch.is_unwanted():
                return
            process = subprocess.Popen(  # noqa: S603
                command,
                cwd=folder,
                stdin=subprocess.DEVNULL,
                stdout=subprocess.PIPE,
                encoding="utf-8",
            )
            batch.interrupt = process.kill
        with process:
            try:
                deliver(batch, piped(process.stdout), delivery)
            finally:
                process.kill()


def deliver(batch: "Batch", lines: Iterator[str], delivery: Delivery) -> None:
    """Calls are grouped as in tasks, because those of one task may share a file."""
    starts = [*_sizing.first_calls(batch), len(batch.calls)]
    for number, (start, end) in enumerate(itertools.pairwise(starts)):
        output = "".join(itertools.islice(lines, end - start)).encode()
        own, records = finished.split(answers.by_key(output))
        if len(own) < end - start:
            raise Error("the process of the dry run has ended without a result")
        task = finished.Task(number, own, [], records=records)
        report.count("home", sum(call.count for _, call, _ in batch.calls[start:end]))
        for index, key in enumerate(own, start):
            _, call, future = batch.calls[index]
            pickles = batch.snapshots[batch.snapshot_of.get(key.decode(), 0)].pickles
            value = functools.partial(delivery.value, task, key, call, pickles)
            batch.settle(future, finished.finish(index, call, value))
