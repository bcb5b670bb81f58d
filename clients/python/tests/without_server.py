"""Computes the jobs of executors in this machine's Python, with a process for each job."""

import subprocess
import sys
import tempfile
import warnings
from pathlib import Path

from manyhands import _answers

# Like the program python, it seeds `random` with each line.
TASK = """
import pathlib, random, manyhands_job
for file in sorted(pathlib.Path("manyhands/calls").iterdir()):
    for line in file.read_text().splitlines():
        random.seed(line)
        print(manyhands_job.map(line))
"""


class Job:
    _messages = ()

    def __init__(self, batch):
        with tempfile.TemporaryDirectory() as folder:
            batch.write(Path(folder))
            files = sorted(Path(folder, "manyhands/calls").iterdir())
            self.calls_per_file = [file.read_text().count("\n") for file in files]
            python = [sys.executable, "-B", "-c", TASK]
            ran = subprocess.run(python, cwd=folder, env={}, capture_output=True)
        if ran.stderr:
            warnings.warn(ran.stderr.decode(), stacklevel=1)
        self.output = ran.stdout

    def _answers(self, *_):
        return _answers.by_key(self.output)


def post(batch, _):
    """In place of `Batch.post`."""
    return Job(batch)
