"""Computes the jobs of executors in this machine's Python, with a process for each job."""

import itertools
import subprocess
import sys
import tempfile
import threading
import types
import warnings
from pathlib import Path

from manyhands import _job, _job_files, _sizing
from manyhands._pool_process import PoolProcess, Request
from manyhands._results import answers, finished

# Like the program python, it seeds `random` with each line.
TASK = """
import os, pathlib, random, sys
sys.path[0] = os.getcwd()
import manyhands_job
for file in sorted(pathlib.Path(manyhands_job.__file__).parent.glob("manyhands/calls/*")):
    for line in file.read_text().splitlines():
        random.seed(line)
        print(manyhands_job.map(line))
"""


class Job(_job.Job):
    def __init__(self, batch):
        super().__init__(batch.settings.server, "0" * 64, batch.settings.outputs)
        batch.job, self._finished = self, batch.finished
        self._suspects.compare = lambda _: None  # Nobody lies here.
        starts = [*_sizing.first_calls(batch), len(batch.calls)]
        self.calls_per_task = [end - start for start, end in itertools.pairwise(starts)]
        with tempfile.TemporaryDirectory() as folder:
            _job_files.write(batch, Path(folder))
            python = [sys.executable, "-B", "-c", TASK]
            ran = subprocess.run(python, cwd=folder, env={}, capture_output=True)
        if ran.stderr:
            warnings.warn(ran.stderr.decode(), stacklevel=1)
        self.output = ran.stdout

    def _tasks(self, *_):
        pairs = iter(answers.by_key(self.output).items())
        for number, calls in enumerate(self.calls_per_task):
            own, records = finished.split(dict(itertools.islice(pairs, calls)))
            yield finished.Task(number, own, [], records=records)

    def _why_unfinished(self):
        return "the process of the job has failed"


def post(batch, _):
    """In place of `Batch.post`."""
    return Job(batch)


def play(script, monkeypatch):
    """Each command prints what `script.run` yields.

    An object with `kind` is its error, and one with `code` is an event.
    """

    def replies(args, folder):
        for one in script.run(args, folder):
            yield {
                "event" if "code" in one else "error" if "kind" in one else "value": one
            }
        yield {"done": True}

    def request(_, args, folder=None, on_event=id, *, has_flags=False, owns_job=False):
        receive = replies(args, folder).__next__
        return Request(receive, script.interrupted.set, on_event, has_flags=has_flags)

    def command(server, args, *, has_flags=False):
        return server.request(args, has_flags=has_flags)

    monkeypatch.setattr(PoolProcess, "request", request)
    monkeypatch.setattr(_job.Server, "command", command)
    return script


def play_lines(lines, monkeypatch):
    """Each command prints these objects."""
    script = types.SimpleNamespace(run=lambda *_: lines, interrupted=threading.Event())
    play(script, monkeypatch)
