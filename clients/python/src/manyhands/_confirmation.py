"""Values are handed out before their block, and compared with the ledger in the background.

A failure of that comparison is raised once: by the next method of the pool, or at the exit.
"""

import atexit
import functools
import os
import sys
import threading
import traceback
from collections.abc import Iterable

from ._errors import Error


class Confirmation:
    """That of one job."""

    def __init__(self) -> None:
        # Whether all futures are settled, so that only the ledger is still to come.
        self.is_due = False
        # The outputs that were handed out and are not on the ledger yet, as in `Suspects`.
        self.unconfirmed: dict[int, bytes] = {}
        self.failure: Error | None = None
        self.has_ended = threading.Event()
        self.thread: threading.Thread | None = None
        self.owner = os.getpid()


class Confirmations:
    """Those of a pool's jobs that are under way, or have a failure to raise."""

    def __init__(self, outer: "Confirmations | None") -> None:
        """`outer` raises what this one has not raised."""
        self.outer = outer
        self.open: dict[Confirmation, None] = {}

    def add(self, confirmation: Confirmation) -> None:
        for one in self.current():
            if one.has_ended.is_set() and not one.failure:
                self.open.pop(one, None)
        self.open[confirmation] = None
        if self.outer:
            self.outer.add(confirmation)

    def current(self) -> list[Confirmation]:
        # A forked process does not have the threads of its parent.
        own = os.getpid()
        return [one for one in list(self.open) if one.owner == own]

    def raise_failure(self) -> None:
        for confirmation in self.current():
            failure, confirmation.failure = confirmation.failure, None
            if failure:
                raise failure

    def wait_for_finished_jobs(self) -> None:
        wait_for(one for one in self.current() if one.is_due)

    def wait_for_all_values(self) -> None:
        """Only for jobs that are finished or cancelled, because it waits for their end."""
        wait_for(one for one in self.current() if one.is_due or one.unconfirmed)


def wait_for(confirmations: Iterable[Confirmation]) -> None:
    # A callback runs in the thread of its job, and other jobs may wait for that callback.
    if any(one.thread is threading.current_thread() for one in OF_SCRIPT.current()):
        return
    for confirmation in confirmations:
        if confirmation.owner == os.getpid():
            confirmation.has_ended.wait()


OF_SCRIPT = Confirmations(None)


@functools.cache
def check_at_exit() -> None:
    """Handlers run in reverse order, so this one runs while the executor's process is alive."""
    atexit.register(report_failures)


def report_failures() -> None:
    OF_SCRIPT.wait_for_finished_jobs()
    for confirmation in OF_SCRIPT.current():
        if failure := confirmation.failure:
            traceback.print_exception(failure)
            if not hasattr(sys, "manyhands_exit"):
                vars(sys)["manyhands_exit"] = FailingExit()


class FailingExit:
    """Sets the exit code, which an exception in an exit handler cannot do (`atexit.register`).

    Python empties `sys` last, when the script's files are closed (`finalize_modules` in
    CPython's pylifecycle.c).
    """

    def __init__(self) -> None:
        self.exit = os._exit

    def __del__(self) -> None:
        self.exit(1)
