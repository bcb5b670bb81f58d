"""The processes that run calls on the user's machine for `runners`.

The first makes a folder and starts the second, which is confined to that folder if possible.
When its input ends, it ends all other processes and removes the folder.

The second prints the folder's path. The client writes a job's files and `REQUEST` there, and
sends `START`. A new child then prints the call's answer. So each call has a Python that has
run nothing of the user's, but Python starts only once.
"""

import marshal
import os
import sys

# The request has the arguments of `run`.
JOB, REQUEST = "job", "request"
START = b"\1"
# Each report ends with one of these. The second says that no further call can run.
CLEAN, SPENT = b"\2", b"\3"
# Folders that belong to one call.
SCRATCH, COPY = "scratch", "copy"
# See prctl(2).
PR_SET_CHILD_SUBREAPER = 36


def main() -> None:
    """The arguments are the pipe for `START`, and the binary that confines calls, if any."""
    requests, confiner, *inside = sys.argv[2:]
    if inside:
        serve(inside[0], int(requests), is_confined=True)
    import contextlib
    import signal
    import tempfile

    # Ctrl-C must reach only the client. A new session would do that too, but Linux gives
    # each session its own share of the processor, whatever its priority (sched(7)).
    os.setpgid(0, 0)
    with tempfile.TemporaryDirectory(prefix="manyhands-check-") as folder:
        if not (child := os.fork()):
            start_server(folder, int(requests), confiner)
        # Either process may be the first to run.
        with contextlib.suppress(OSError):
            os.setpgid(child, child)
        os.close(1)
        os.close(int(requests))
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


def start_server(folder: str, requests: int, confiner: str) -> None:
    """Never returns. To be confined, it has the binary restart it with the folder's path."""
    try:
        os.setpgid(0, 0)
        give_way()
        if confiner:
            command = [confiner, "confine", folder, "--", *sys.orig_argv, folder]
            os.execv(confiner, command)  # noqa: S606
        serve(folder, requests, is_confined=False)
    finally:
        os._exit(0)


def serve(folder: str, requests: int, *, is_confined: bool) -> None:
    """Never returns."""
    try:
        # What an unconfined call has left behind, nobody knows.
        is_reusable = is_confined and adopt_orphans()
        # Each call needs these, and the modules that they import.
        from . import seeding  # noqa: F401

        os.write(1, os.fsencode(folder) + CLEAN)
        while os.read(requests, 1) == START:
            if not (child := os.fork()):
                os.close(requests)
                run_child(folder, is_confined=is_confined)
            os.waitpid(child, 0)
            is_clean = is_reusable and not has_children() and empty(folder)
            os.write(1, CLEAN if is_clean else SPENT)
    finally:
        os._exit(0)


def adopt_orphans() -> bool:
    """Makes the processes that a call leaves behind our children, so that we notice them."""
    try:
        import ctypes
    except ImportError:
        return False
    on, unused = ctypes.c_ulong(1), ctypes.c_ulong(0)
    prctl = ctypes.CDLL(None).prctl
    return bool(prctl(PR_SET_CHILD_SUBREAPER, on, unused, unused, unused) == 0)


def has_children() -> bool:
    try:
        os.waitpid(-1, os.WNOHANG)
    except ChildProcessError:
        return False
    return True


def empty(folder: str) -> bool:
    """Removes the files of a call. Returns whether it could."""
    import shutil

    try:
        for name in (JOB, SCRATCH):
            shutil.rmtree(f"{folder}/{name}")
    except OSError:
        return False
    return True


def run_child(folder: str, *, is_confined: bool) -> None:
    """Never returns."""
    try:
        with open(f"{folder}/{REQUEST}", "rb") as file:
            request = marshal.load(file)  # noqa: S302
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
    """Prints the answer of the last call. With a `seed`, random numbers are those of volunteers."""
    answer = os.dup(1)
    for stream in (0, 1):
        os.dup2(os.open(os.devnull, os.O_RDWR), stream)
    job, sys.argv = f"{folder}/{JOB}", argv
    if not is_confined:
        import shutil

        # The job's folder has links to the user's files, and the call may write to them.
        job = shutil.copytree(job, f"{folder}/{COPY}")
    with open(f"{job}/manyhands/calls/all") as file:
        lines = file.read().splitlines()
    # Later calls use the bytecode of `_guest`. Confinement keeps it out of the user's folders.
    sys.dont_write_bytecode = not is_confined
    scratch = os.environ["TMPDIR"] = f"{folder}/{SCRATCH}"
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
    for line in lines:
        if numbers:
            numbers.begin(line)
        output = script.map(line)
    with open(answer, "w", encoding="utf-8") as file:
        print(output, file=file)
