"""The dry run of a pool with `where="auto"`.

Which calls are posted depends on timings and on volunteers, so it lists all that could be.
"""

import contextlib
import threading
from typing import TYPE_CHECKING

from .._report import report
from .._results.console import printable
from . import packing
from .placing import Piece, Profile

if TYPE_CHECKING:
    from .dispatcher import Dispatcher

# A function's later calls are collected for so many seconds, and then listed together.
WAIT_S = 1.0


class Preview:
    def __init__(self, pool: "Dispatcher") -> None:
        self.pool, self.lock = pool, threading.RLock()
        # The pieces that have not been listed. A function keeps its entry.
        self.waiting: dict[Profile, list[Piece]] = {}
        self.is_due = False

    def add(self, pieces: list[Piece], profile: Profile) -> None:
        with self.lock:
            is_first = profile not in self.waiting
            self.waiting.setdefault(profile, []).extend(pieces)
            if is_first or len(pieces) > 1:
                self.show()
            elif not self.is_due:
                self.is_due, timer = True, threading.Timer(WAIT_S, self.show)
                timer.daemon = True
                # Python 3.12 starts no thread while it exits. The pool's end shows the rest.
                with contextlib.suppress(RuntimeError):
                    timer.start()

    def show(self) -> None:
        with self.lock:
            self.is_due = False
            for profile, pieces in self.waiting.items():
                self.waiting[profile] = []
                try:
                    while pieces and not profile.stays_home:
                        pieces = pieces[self.show_job(pieces) :]
                except Exception as error:  # noqa: BLE001
                    profile.stays_home = True
                    text = f"dry run: {profile.name} stays at home: {error}"
                    report.say_once(text, printable(text))

    def show_job(self, pieces: list[Piece]) -> int:
        """Returns how many of the pieces fit into it."""
        batch, _ = packing.fill(pieces, packing.poster_of(self.pool)._settings, id)
        batch.close()
        batch.listing.show(batch)
        return len(batch.pieces)
