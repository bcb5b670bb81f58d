"""The processes that run checked calls. A confined one serves many calls of its pool."""

import contextlib
import marshal
import os
import selectors
import shutil
import subprocess
import sys
import threading
import weakref
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

from .._forking import NO_FORK, keep_from_children
from .._job_files import GUEST
from . import call_process

# Imports `call_process` without the rest of the client. The name `manyhands` stays free
# for the package among the job's files.
BOOTSTRAP = """import sys
package = sys.modules["manyhands_check"] = type(sys)("manyhands_check")
package.__path__ = [sys.argv[1]]
from manyhands_check import call_process
call_process.main()
"""
# An unwanted call may run for up to so many more seconds, which saves starting another process.
GRACE_S = 0.25
# Each check needs two, with different keys for hashing strings.
MOST_IDLE = 4


class Runner:
    """See `call_process`."""

    def __init__(self, confiner: str | None, variables: dict[str, str]) -> None:
        self.kind = (confiner, variables)
        self.owner = os.getpid()
        self.is_reusable = False
        package = str(Path(__file__).absolute().parent)

        with NO_FORK:
            reading, writing = os.pipe()
            self.requests = open(writing, "wb", buffering=0)  # noqa: SIM115
            try:
                process: Any = subprocess.Popen(  # noqa: S603
                    [sys.executable, "-B", "-c", BOOTSTRAP, package]
                    + [str(reading), confiner or ""],
                    bufsize=0,
                    stdin=subprocess.PIPE,
                    stdout=subprocess.PIPE,
                    stderr=subprocess.DEVNULL,
                    pass_fds=[reading],
                    # Python looks for modules in this folder first.
                    cwd=package,
                    env=variables,
                )
            finally:
                os.close(reading)
            keep_from_children(process.stdin)
            keep_from_children(self.requests)
        self.output = process.stdout
        self.close = weakref.finalize(self, end, process, self.requests, self.owner)

        # No code of the user's runs yet, so nothing needs to interrupt this.
        self.folder = Path(os.fsdecode(self.read(lambda: False)[:-1]))
        self.guest = self.folder / "guest"
        ignore = shutil.ignore_patterns("__pycache__")
        shutil.copytree(GUEST, self.guest, ignore=ignore, copy_function=shutil.copyfile)

    def call(
        self, request: dict[str, object], is_unwanted: Callable[[], bool]
    ) -> bytes:
        """Runs the call of the job in `call_process.JOB`, and returns its line."""
        (self.folder / call_process.REQUEST).write_bytes(marshal.dumps(request))
        self.requests.write(call_process.START)
        printed = self.read(is_unwanted)
        self.is_reusable = printed.endswith(call_process.CLEAN)

        line, ending, _ = printed[:-1].partition(b"\n")
        if not ending:
            raise ChildProcessError("its process has ended without a result")
        return line

    def read(self, is_unwanted: Callable[[], bool]) -> bytes:
        """Up to and including the byte with which the process ends each report."""
        printed = bytearray()
        with selectors.DefaultSelector() as selector:
            selector.register(self.output, selectors.EVENT_READ)
            while not printed.endswith((call_process.CLEAN, call_process.SPENT)):
                if not selector.select(GRACE_S):
                    if is_unwanted():
                        raise ChildProcessError("it was stopped")
                elif part := self.output.read(1 << 16):
                    printed += part
                else:
                    raise ChildProcessError("its process has ended without a result")
        return bytes(printed)


def end(process: "subprocess.Popen[bytes]", requests: Any, owner: int) -> None:
    """Closes the pipes, and waits until the process has removed its children and its folder."""
    if os.getpid() == owner:
        with process, requests:
            pass


class Runners:
    """The idle ones of an executor."""

    def __init__(self) -> None:
        self.idle: list[Runner] = []
        self.is_retired = False
        # The thread of each function's latest check.
        self.threads = weakref.WeakValueDictionary[object, threading.Thread]()

    def exchange(
        self, function: object, thread: threading.Thread
    ) -> threading.Thread | None:
        """Notes a function's new check, and returns the one before it."""
        earlier, self.threads[function] = self.threads.get(function), thread
        return earlier

    @contextlib.contextmanager
    def lend(self, confiner: str | None, variables: dict[str, str]) -> Iterator[Runner]:
        """Python and its libraries read some variables only at their start."""
        runner = self.take((confiner, variables)) or Runner(confiner, variables)
        runner.is_reusable = False
        try:
            yield runner
        finally:
            with NO_FORK:
                self.idle.append(runner)
                surplus = self.take_surplus()
            for one in surplus:
                one.close()

    def retire(self) -> None:
        """From now on, no process stays after its call."""
        with NO_FORK:
            self.is_retired = True
            surplus = self.take_surplus()
        for one in surplus:
            one.close()

    def take(self, kind: object) -> Runner | None:
        with NO_FORK:
            for runner in self.idle:
                if runner.kind == kind and runner.owner == os.getpid():
                    self.idle.remove(runner)
                    return runner
        return None

    def take_surplus(self) -> list[Runner]:
        wanted = [one for one in self.idle if one.is_reusable and not self.is_retired]
        kept = wanted[-MOST_IDLE:]
        surplus = [one for one in self.idle if one not in kept]
        self.idle = kept
        return surplus
