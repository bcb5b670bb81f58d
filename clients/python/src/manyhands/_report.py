"""Tells the user where calls have run, and why some have stayed at home."""

import contextlib
import os
import sys
import threading
from collections import defaultdict
from multiprocessing import util

from ._auto.remote_calls import RemoteCalls


class Report:
    """The counts and notices of all pools of this process."""

    def __init__(self) -> None:
        self.reset()

    def reset(self) -> None:
        self.lock = threading.RLock()
        self.totals: defaultdict[str, float] = defaultdict(int)
        self.topics: set[object] = set()
        self.remote = RemoteCalls()
        self.is_enabled = False

    def enable(self, *, even_if_idle: bool = False) -> None:
        """Prints the closing line at exit, or in a notebook after each cell with calls."""
        if not self.is_enabled:
            self.is_enabled = True
            # Unlike `atexit`, this runs in child processes too, and after all pools have ended.
            util.Finalize(None, self.close, [even_if_idle], exitpriority=-1)
            ipython = sys.modules.get("IPython")
            if shell := ipython and ipython.get_ipython():
                shell.events.register("post_run_cell", lambda _: self.close(False))

    def count(self, name: str, amount: float) -> None:
        """`line` lists the names."""
        with self.lock:
            self.totals[name] += amount

    def say_once(self, topic: object, text: str) -> None:
        with self.lock:
            if topic not in self.topics:
                self.topics.add(topic)
                say(text)

    def close(self, even_if_idle: bool) -> None:
        with self.lock:
            totals, self.totals = self.totals, defaultdict(int)
            # The next cell may have fixed the cause.
            self.remote.differing.clear()
        if totals or even_if_idle:
            say(line(**totals))


def line(
    home: float = 0,
    volunteers: float = 0,
    compared: float = 0,
    saved_s: float = 0,
    sandbox_saved_s: float | None = None,
    untimed: float = 0,
) -> str:
    """Without calls at home, only recomputed tasks tell the time. `untimed` calls have none."""
    seconds = saved_s + (sandbox_saved_s or 0)
    size = abs(seconds)
    amount = f"{size:.0f} s" if size < 120 else f"{size / 60:,.0f} minutes"
    time = f"about {amount} {'saved' if seconds > 0 else 'lost'}"
    if size < 1:
        time = "no time saved"
    if sandbox_saved_s is not None:
        time += " against this machine's sandbox"
        time += f", not counting {untimed:,} of the calls" if untimed else ""
    elif untimed:
        time = "the time saved is unknown, because no task was recomputed"
    return (
        f"{home:,} call{'' if home == 1 else 's'} ran at home and {volunteers:,} on "
        f"volunteers; {compared:,} compared; {time}."
    )


def say(text: str) -> None:
    # The stream may be closed or missing.
    with contextlib.suppress(AttributeError, OSError, ValueError):
        sys.stderr.write(f"manyhands: {text}\n")
        sys.stderr.flush()


report = Report()
if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=report.reset)
