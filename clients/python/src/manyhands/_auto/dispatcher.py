"""Feeds a pool's workers with pieces, starts jobs, and delivers each piece's result once."""

import contextlib
import functools
import math
import os
import queue
import sys
import threading
import time
from collections.abc import Callable
from concurrent.futures import BrokenExecutor
from multiprocessing import util
from typing import TYPE_CHECKING, Any, Protocol, cast

from .. import _dry_run
from .._errors import Error
from .._forking import NO_FORK
from .._report import report
from . import placing, worker
from .placing import Backlog, Piece, Profile, Share

if TYPE_CHECKING:
    from .._executor import Executor
    from .._job import Job
    from .preview import Preview

# Takes whether a worker has returned, and its value or the pool's exception.
Done = Callable[[bool, Any], object]
# How long the end of the script waits for the server to cancel jobs, in seconds.
CANCEL_S = 5.0
# A callback is slow after so many seconds.
SLOW_CALLBACK_S = 0.05
UNCUT = (
    "share a random generator or change a common object, so their chunks stay whole and are too "
    "long for volunteers: pass a small chunksize= if the calls do not depend on each other"
)


def check_where(where: object, base: "Executor | None") -> None:
    if where not in ("auto", "home", "volunteers"):
        raise ValueError(f'where must be "auto", "home" or "volunteers", not {where!r}')
    if base and where != "volunteers" and "--seed=0" not in base._settings.flags:
        raise ValueError(
            f"seed cannot be used with where={where!r}, because calls at home draw their own "
            "random numbers: seed each call in your function, or use only volunteers"
        )
    if base and where != "volunteers" and base._settings.server.computes_here:
        raise ValueError(
            f"compute_here needs where='volunteers': with where={where!r}, calls already "
            "run at home if no volunteer answers"
        )
    if base and where == "auto" and base._check is False:
        raise ValueError("the check cannot be turned off with where='auto'")
    if base and where == "home" and base._check:
        raise ValueError("the check needs volunteers, and where='home' uses none")


def initializer_of(
    base: "Executor | None", initializer: Any, initargs: Any
) -> tuple[Any, Any]:
    if not base or base._settings.initializer is None:
        return initializer, initargs
    if initializer is not None:
        raise TypeError("the executor has an initializer already")
    return base._settings.initializer, base._settings.initargs


def working_directory() -> str | None:
    try:
        return os.getcwd()
    except FileNotFoundError:
        return None


class ChunkLink(Protocol):
    def send_chunk(
        self, calls: tuple[Any, ...], on_progress: Callable[[Any], object], done: Done
    ) -> None:
        """Has a worker run the calls as a `worker.Chunk`."""

    def recall(self, *, is_wanted: bool) -> None:
        """Tells the workers whether to hand back the rest of their chunks."""


class Dispatcher:
    """Each pool has one. Create it before the pool's workers, and then call `attach`."""

    def __init__(
        self,
        where: str,
        base: "Executor | None",
        context: Any,
        initializer: Any,
        initargs: Any,
        most_pieces: int | None,
        make_base: "Callable[[], Executor] | None" = None,
    ) -> None:
        """`base` has the options for volunteers, or else `make_base` gives the default ones.

        `most_pieces` is `maxtasksperchild`.
        """
        check_where(where, base)
        self.base, self.initializer, self.initargs = base, initializer, initargs
        self.make_base, self.most_pieces = make_base, most_pieces
        self.is_auto, self.folder = where == "auto", working_directory()
        # Spawned workers have the script's variables only as an import sets them.
        self.start_method: str = context.get_start_method()
        # Set for a pool whose workers can report on their chunks, and hand back the rest.
        self.chunks: ChunkLink | None = None
        self.backlog = Backlog(0)
        # Guards the backlog and the attributes below. No user's code runs while it is held.
        self.lock = threading.RLock()
        self.changed = threading.Condition(self.lock)
        # The calls whose results have not been delivered.
        self.unfinished = 0
        self.is_feeding = self.is_stopped = self.watches_callbacks = False
        # Since when the thread that reads results has been delivering one, by `time.monotonic`.
        self.delivering_since: float | None = None
        # A `VerificationFailed` or a `ResultDiffers` that no call has raised yet.
        self.failure: Exception | None = None
        self.threads: dict[Share, threading.Thread] = {}
        self.jobs: list[Job] = []
        # What the server last said, and when to ask it again, by `time.monotonic`.
        self.has_volunteers, self.ask_at = False, 0.0
        self.bar: Any = base._bar_of_calls() if base else None
        main = sys.modules["__main__"]
        is_imported = self.start_method in ("spawn", "forkserver")
        is_imported &= type(context).__module__.startswith("multiprocessing.")
        self.lacks_main = is_imported and not hasattr(main, "__file__")
        if self.is_auto:
            report.enable()
        self.preview: Preview | None = None
        if self.is_auto and (
            base._settings.is_dry_run if base else _dry_run.is_demanded()
        ):
            from . import preview

            self.preview = preview.Preview(self)

    def attach(
        self,
        pool: object,
        workers: int,
        send: Callable[[Any, tuple[Any, ...], Done], object],
        call_soon: Callable[[Callable[[], object]], object] = lambda call: call(),
    ) -> None:
        """`send` gives a worker a call. `call_soon` runs one where the pool runs callbacks."""
        self.backlog.workers, self.send, self.call_soon = workers, send, call_soon
        # Before the pool's own finalizer, whose priority is 15.
        self.stop = util.Finalize(pool, self.end, exitpriority=20)

    def options(self) -> "Executor":
        if not self.base and self.make_base:
            self.base = self.make_base()
        return cast("Executor", self.base)

    def check_function(self, function: Any) -> None:
        """The standard pool would wait for ever."""
        module = getattr(placing.unwrapped(function), "__module__", None)
        if self.lacks_main and module == "__main__":
            raise Error(
                "workers that are not forked cannot load a function of a notebook: move it "
                'into a module, use get_context("fork"), or pass where="volunteers"'
            )

    def add(self, pieces: list[Piece], function: Any) -> None:
        with self.lock:
            profile = self.backlog.profile_of(function)
        if self.preview:
            self.preview.add(pieces, profile)
        with self.lock:
            self.backlog.add(pieces, profile)
            if not self.unfinished and self.backlog.is_cutting:
                self.backlog.is_cutting = False
                self.recall(is_wanted=False)
            self.unfinished += (count := sum(piece.count for piece in pieces))
            if self.bar is not None:
                self.bar.total += count
        self.feed(profile)

    def feed(self, profile: Profile | None = None) -> None:
        """Only one thread sends at a time, so that workers get the pieces in their order."""
        with self.lock:
            if profile and self.is_auto and profile.wants_job(self.backlog.workers):
                self.start_job(profile)
            pieces = [] if self.is_feeding else self.take()
        try:
            while pieces:
                for piece in pieces:
                    self.run_at_home(piece)
                pieces = self.take()
        except BaseException:
            self.is_feeding = False
            raise

    def take(self) -> list[Piece]:
        with self.lock:
            since = self.delivering_since
            unread_s = (
                time.monotonic() - since if since and self.watches_callbacks else 0
            )
            unread_s *= unread_s >= SLOW_CALLBACK_S
            pieces = [] if self.is_stopped else self.backlog.take_for_home(unread_s)
            self.is_feeding = bool(pieces)
            return pieces

    def run_at_home(self, piece: Piece) -> None:
        done = functools.partial(self.receive, piece)
        calls = piece.function, piece.rows, piece.kwargs
        if piece.begin and not piece.begin():
            done(False, None)
        elif piece.is_probe and piece.share:
            self.send(worker.probe, (*calls, piece.share.reach), done)
        elif (
            self.chunks
            and piece.cutting
            and piece.count > 1
            and not piece.profile.stays_home
        ):
            self.chunks.send_chunk(
                calls, functools.partial(self.on_progress, piece), done
            )
        else:
            self.send(worker.run, calls, done)

    def recall(self, *, is_wanted: bool) -> None:
        if self.chunks:
            self.chunks.recall(is_wanted=is_wanted)

    def on_progress(self, piece: Piece, progress: tuple[Any, ...]) -> None:
        self.measure(piece, *progress)
        self.feed(piece.profile)

    def measure(
        self,
        piece: Piece,
        calls: int,
        seconds: float,
        piece_s: float | None,
        settings: dict[str, Any] | None,
    ) -> None:
        """Takes a `worker.Progress`."""
        profile = piece.profile
        with self.lock:
            profile.measure(calls, seconds)
            profile.settings = settings or profile.settings
            if piece_s is not None and piece.cutting:
                piece.cutting.piece_s = max(piece.cutting.piece_s, piece_s)
        report.count("home", calls)
        if (
            piece_s == math.inf
            and piece.count * profile.call_s > placing.FIRST_JOB_S / 2
        ):
            report.say_once((profile.name, UNCUT), f"calls of {profile.name} {UNCUT}")

    def receive(self, piece: Piece, has_run: bool, outcome: Any) -> None:
        values, error, progress, findings = (
            outcome if has_run else ([], outcome, (), None)
        )
        if has_run:
            self.measure(piece, *progress)
        with self.lock:
            self.backlog.running -= 1
            if has_run and error is None and len(values) < piece.count:
                self.backlog.hand_back(piece, len(values))
        if isinstance(error, BrokenExecutor) and not has_run:
            # Its `submit` would wait for a lock that this thread holds (`terminate_broken`).
            self.fail_waiting(error)
        elif self.backlog.queue:
            self.feed(piece.profile)
        if piece.is_probe and piece.share:
            from .probes import Probe

            # Now, because the user may change the values.
            piece.share.notify(
                "ran", piece, findings and Probe(piece, values, error, findings)
            )
        self.finish(piece, values, error)

    def replace_worker(self) -> None:
        """A worker has died, and its piece will never return."""
        with self.lock:
            self.backlog.running -= 1
        self.feed()

    def claim(self, piece: Piece) -> bool:
        """Takes a piece away from the workers, unless it has started or is cancelled."""
        with self.lock:
            if not self.backlog.claim(piece):
                return False
        if piece.begin and not piece.begin():
            self.finish(piece, [], None)
            return False
        return True

    def fail_waiting(
        self, error: BaseException, profile: Profile | None = None
    ) -> None:
        with self.lock:
            pieces = [
                one for one in self.backlog.queue if profile in (None, one.profile)
            ]
            for piece in pieces:
                piece.cutting = None
        for piece in list(filter(self.claim, pieces)):
            self.finish(piece, [], error)

    def finish(
        self, piece: Piece, values: list[Any], error: BaseException | None
    ) -> None:
        """A cancelled piece has neither values nor an error."""
        with self.lock:
            if self.bar is not None:
                self.bar.update(piece.count)
            if share := piece.share:
                share.unfinished -= 1
                is_early = piece.is_remote and piece.is_ordered
                if share.is_verifying and (is_early or not share.unfinished):
                    share.withheld.append((piece, values, error))
                    if not share.unfinished:
                        share.notify("blocked", not self.backlog.running)
                    return
        self.deliver(piece, values, error)

    def deliver(
        self, piece: Piece, values: list[Any], error: BaseException | None
    ) -> None:
        # A failure takes the place of the values.
        if piece.is_remote and not (self.failure or report.remote.admit(piece)):
            return self.repeat_at_home(piece)
        try:
            if values or error is not None:
                if self.failure and (piece.share or error is self.failure):
                    error, self.failure = self.failure, None
                self.delivering_since = time.monotonic()
                piece.deliver(piece, values, error)
        finally:
            with self.lock:
                self.delivering_since = None
                self.unfinished -= piece.count
                # Waking a reader for each cheap call would take longer than the call.
                is_due = not self.unfinished or len(self.backlog.queue) % 64 == 0
                if is_due or piece.profile.piece_s > placing.SHORTEST_PIECE_S:
                    self.changed.notify_all()

    def repeat_at_home(self, piece: Piece) -> None:
        """Drops the volunteers' values of a piece that has not been delivered."""
        profile = piece.profile
        with self.lock:
            profile.stays_home = True
            self.backlog.repeat_at_home(piece)
            if self.bar is not None:
                self.bar.total += piece.count
        report.count("volunteers", -piece.count)
        report.count("saved_s", -self.seconds_saved_by(piece))
        self.feed()

    def seconds_saved_by(self, piece: Piece) -> float:
        mean_s = piece.profile.seconds / piece.profile.calls
        return piece.count * mean_s / self.backlog.workers

    def discredit(self, profile: Profile) -> tuple[int, ...]:
        """Runs a function's remote calls again at home, unless the script has their values.

        It returns the positions of those.
        """
        handed_out: set[int] = set()
        for positions, reference in report.remote.discredit(profile.key):
            piece = reference()
            is_own = piece and piece.profile is profile
            take_back = getattr(piece.deliver, "take_back", None) if piece else None
            if piece and is_own and take_back and take_back(piece):
                with self.lock:
                    self.unfinished += piece.count
                self.repeat_at_home(piece)
            else:
                handed_out.update(positions)
        return tuple(sorted(handed_out))

    def watch_callbacks(self) -> None:
        """The standard pool's workers go on during a slow callback, so a thread feeds ours."""
        with self.lock:
            # Python 3.12 starts no thread while it exits.
            with contextlib.suppress(RuntimeError):
                if not self.watches_callbacks:
                    threading.Thread(
                        target=self.feed_during_callbacks, name="manyhands", daemon=True
                    ).start()
                    self.watches_callbacks = True

    def feed_during_callbacks(self) -> None:
        while True:
            time.sleep(SLOW_CALLBACK_S)
            with self.lock:
                self.watches_callbacks = bool(self.unfinished) and not self.is_stopped
                if not self.watches_callbacks:
                    return
            if self.delivering_since:
                self.feed()

    def start_job(self, profile: Profile) -> None:
        profile.stays_home |= profile.key in report.remote.differing
        if self.is_stopped or profile.stays_home or not self.may_have_volunteers():
            return
        events: queue.SimpleQueue[Any] = queue.SimpleQueue()
        share = Share(profile, lambda *event: events.put(event))
        thread = threading.Thread(
            target=self.run_job, args=[share, events], name="manyhands", daemon=True
        )
        # Python 3.12 starts no thread while it exits.
        with contextlib.suppress(RuntimeError):
            thread.start()
            profile.shares.append(share)
            self.threads[share] = thread

    def may_have_volunteers(self) -> bool:
        if self.preview:
            return False
        return self.has_volunteers or time.monotonic() >= self.ask_at

    def run_job(self, share: Share, events: "queue.SimpleQueue[Any]") -> None:
        at_exit = util.Finalize(None, self.join_jobs, exitpriority=10)
        try:
            with NO_FORK:
                from .offer import Offer
            Offer(self, share, events).run()
        finally:
            at_exit.cancel()
            with self.lock:
                share.profile.shares.remove(share)
                del self.threads[share]

    def interrupt(self) -> None:
        """After Ctrl-C, the waiting calls stay at home."""
        with self.lock:
            self.backlog.interrupt()
            self.cancel_jobs()

    def cancel_jobs(self) -> None:
        """Their pieces stay at home."""
        with self.lock:
            for share in self.threads:
                share.notify("cancel")

    def join_jobs(self) -> None:
        end = time.monotonic() + CANCEL_S
        for share, thread in self.threads.copy().items():
            if share.pieces and thread is not threading.current_thread():
                thread.join(max(0, end - time.monotonic()))

    def raise_failure(self) -> None:
        failure, self.failure = self.failure, None
        if failure:
            raise failure

    def end(self) -> None:
        with self.lock:
            self.is_stopped = True
            self.backlog.queue.clear()
            self.changed.notify_all()
        self.cancel_jobs()
        if self.preview:
            self.preview.show()
        if self.bar is not None:
            self.bar.close()
