"""The process that runs one call on the user's machine for `comparison`.

It prints the path of an empty folder, in which the client writes the job's files and
`REQUEST`. The first byte on its input starts a child, which prints the call's answer. The
next byte, or the end of the input, ends all children and removes the folder.
"""

import contextlib
import importlib
import json
import os
import shutil
import signal
import sys
import tempfile
from pathlib import Path
from typing import NoReturn

from . import redirection
from .seeding import Numbers

# The request is JSON: the arguments of `run`, and the binary that confines it, if any.
JOB, REQUEST = "job", "request"
START = b"\1"


def main() -> None:
    if len(sys.argv) > 2:
        run_child(Path(sys.argv[2]), is_confined=True)
    # Ctrl-C must reach only the client. A new session would do that too, but Linux gives
    # each session its own share of the processor, whatever its priority (sched(7)).
    os.setpgid(0, 0)
    with tempfile.TemporaryDirectory(prefix="manyhands-check-") as folder:
        os.write(1, os.fsencode(folder) + b"\n")
        if os.read(0, 1) != START:
            return
        if not (child := os.fork()):
            run_child(Path(folder), is_confined=False)
        # Either process may be the first to run.
        with contextlib.suppress(OSError):
            os.setpgid(child, child)
        os.close(1)
        os.read(0, 1)
        with contextlib.suppress(OSError):
            os.killpg(child, signal.SIGKILL)
        os.waitpid(child, 0)


def run_child(folder: Path, *, is_confined: bool) -> NoReturn:
    """To be confined, the child has the binary restart it, with the folder as an argument."""
    try:
        request = json.loads((folder / REQUEST).read_text())
        binary = request.pop("confiner")
        if not is_confined:
            os.setpgid(0, 0)
            os.nice(19)
            # Linux ends this process first when memory is short (proc_pid_oom_score_adj(5)).
            with contextlib.suppress(OSError):
                Path("/proc/self/oom_score_adj").write_text("1000")
            if binary:
                command = [binary, "confine", folder, "--", *sys.orig_argv, folder]
                os.execv(binary, command)  # noqa: S606
        run(folder, is_confined=is_confined, **request)
    finally:
        os._exit(0)


def run(
    folder: Path,
    path: list[str],
    argv: list[str],
    is_confined: bool,
    seed: str | None,
    outputs: dict[str, str],
) -> None:
    """With a `seed`, random numbers are those of volunteers."""
    answer = os.dup(1)
    for stream in (0, 1):
        os.dup2(os.open(os.devnull, os.O_RDWR), stream)
    job, sys.argv = folder / JOB, argv
    if not is_confined:
        # The job's folder has links to the user's files, and the call may write to them.
        job = Path(shutil.copytree(job, folder / "copy"))
    os.chdir(job)
    (calls,) = Path("manyhands/calls").iterdir()
    line = calls.read_text().rstrip("\n")
    tempfile.tempdir = os.environ["TMPDIR"] = tempfile.mkdtemp(dir=folder)
    numbers = None if seed is None else Numbers(seed)
    # Only this package comes from the job. All else is what the user's script imports.
    sys.path[:] = [str(job)]
    importlib.import_module("manyhands")
    sys.path[:0] = path
    if outputs:
        state = importlib.import_module("manyhands._guest.state")
        redirection.redirect(outputs, str(job), state.WRITING)
    script = importlib.import_module("manyhands_job")
    if numbers:
        numbers.begin(line)
    output = script.map(line)
    with open(answer, "w", encoding="utf-8") as file:
        print(output, file=file)
