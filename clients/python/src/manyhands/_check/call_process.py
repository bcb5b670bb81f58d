"""The process that runs one call on the user's machine for `comparison`.

It prints the path of an empty folder, in which the client writes the job's files and
`REQUEST`. The first byte on its input starts a child, which prints the call's answer. The
next byte, or the end of the input, ends all children and removes the folder.

Python starts up to four times for each job, beside its tasks, so modules are imported late.
"""

import marshal
import os
import sys

# The request has the arguments of `run`, and the binary that confines it, if any.
JOB, REQUEST = "job", "request"
START = b"\1"


def main() -> None:
    if len(sys.argv) > 2:
        run_child(sys.argv[2], is_confined=True)
    import contextlib
    import signal
    import tempfile

    # Ctrl-C must reach only the client. A new session would do that too, but Linux gives
    # each session its own share of the processor, whatever its priority (sched(7)).
    os.setpgid(0, 0)
    with tempfile.TemporaryDirectory(prefix="manyhands-check-") as folder:
        os.write(1, os.fsencode(folder) + b"\n")
        if os.read(0, 1) != START:
            return
        if not (child := os.fork()):
            run_child(folder, is_confined=False)
        # Either process may be the first to run.
        with contextlib.suppress(OSError):
            os.setpgid(child, child)
        os.close(1)
        os.read(0, 1)
        with contextlib.suppress(OSError):
            os.killpg(child, signal.SIGKILL)
        os.waitpid(child, 0)


def give_way() -> None:
    import contextlib

    os.nice(19)
    # Linux ends this process first when memory is short (proc_pid_oom_score_adj(5)).
    with contextlib.suppress(OSError), open("/proc/self/oom_score_adj", "w") as file:
        file.write("1000")


def run_child(folder: str, *, is_confined: bool) -> None:
    """Never returns. To be confined, it has the binary restart it with the folder's path."""
    try:
        with open(f"{folder}/{REQUEST}", "rb") as file:
            request = marshal.load(file)  # noqa: S302
        binary = request.pop("confiner")
        if not is_confined:
            os.setpgid(0, 0)
            give_way()
            if binary:
                command = [binary, "confine", folder, "--", *sys.orig_argv, folder]
                os.execv(binary, command)  # noqa: S606
        run(folder, is_confined=is_confined, **request)
    finally:
        os._exit(0)


def run(
    folder: str,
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
    job, sys.argv = f"{folder}/{JOB}", argv
    if not is_confined:
        import shutil

        # The job's folder has links to the user's files, and the call may write to them.
        job = shutil.copytree(job, f"{folder}/copy")
    with open(f"{job}/manyhands/calls/all") as file:
        line = file.read().rstrip("\n")
    scratch = os.environ["TMPDIR"] = f"{folder}/scratch"
    os.mkdir(scratch)
    if tempfile := sys.modules.get("tempfile"):
        vars(tempfile)["tempdir"] = scratch
    numbers = None
    if seed is not None:
        from .seeding import Numbers

        numbers = Numbers(seed)
    if outputs:
        from . import redirection
    os.chdir(job)
    # Only this package comes from the job. All else is what the user's script imports.
    sys.path[:] = [job]
    __import__("manyhands")
    sys.path[:0] = path
    state = __import__("manyhands._guest.state", fromlist=["WRITING"])
    vars(state)["is_at_home"] = True
    if outputs:
        redirection.redirect(outputs, job, state.WRITING)
    script = __import__("manyhands_job")
    if numbers:
        numbers.begin(line)
    output = script.map(line)
    with open(answer, "w", encoding="utf-8") as file:
        print(output, file=file)
