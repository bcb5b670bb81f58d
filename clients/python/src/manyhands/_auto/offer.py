"""Posts waiting pieces, and uses the answers once some have agreed with those from home.

One thread handles all events of a job, each in the method `on_` with the event's name.
"""

import contextlib
import functools
import os
import queue
import secrets
import time
from typing import Any

from .._errors import Error, RemoteTraceback, VerificationFailed
from .._executor import DEFAULT_URL
from .._guest import replay
from .._job import Job
from .._report import report, say
from .._results.answers import Call
from .._results.console import printable
from . import locking, packing, placing
from .answers import Answer, PieceBatch, StrictDelivery, Unusable, cancel, in_background
from .dispatcher import Dispatcher
from .placing import Piece, Share
from .probes import Probe

# This many pieces of each job must agree.
PROBES = 2
# A function stays at home once this many pieces have failed for each that has not.
FAILURES = 8
# Seconds: for the timings after a slow first call, between questions to the server, and for the
# final check of a job beyond the time of its tasks.
SETTLE_S, ASK_EVERY_S, CHECK_S = 0.5, 30.0, 30.0


class Offer:
    def __init__(
        self, pool: Dispatcher, share: Share, events: "queue.SimpleQueue[Any]"
    ) -> None:
        self.pool, self.events = pool, events
        self.share, self.profile = share, share.profile
        # The batches and the recomputations that have not ended.
        self.running: set[object] = set()
        # Answers that wait for the comparison, and the pieces whose answers were of no use.
        self.held: dict[Piece, Answer] = {}
        self.failed: set[Piece] = set()
        # The probes without a verdict, each with its run at home once that has ended.
        self.probes: dict[Piece, Probe | None] = {}
        self.replayed: set[Piece] = set()
        # The number of probes that have yet to agree.
        self.missing = PROBES
        self.is_ending, self.failure = False, list[VerificationFailed]()
        # Since when the last result has waited for the final check, and whether workers are idle.
        self.blocked_at: float | None = None
        self.is_idle = False
        self.main: PieceBatch | None = None
        self.locks: list[Any] = []

    def run(self) -> None:
        work_s = self.profile.unposted * self.profile.call_s
        try:
            if self.post():
                self.follow()
        except Exception as error:  # noqa: BLE001
            if not self.pool.is_stopped:
                self.keep_home(str(error))
            self.on_cancel()
        finally:
            if self.main and not self.share.used:
                self.profile.back_off(work_s)
            self.release()

    def next_event(self, seconds: float | None) -> Any:
        """In Python 3.10, `SimpleQueue.get` with a timeout of 0 can wait for ever."""
        return self.events.get(seconds is None or seconds > 0.001, seconds)

    def post(self) -> bool:
        pool, backlog, share = self.pool, self.pool.backlog, self.share
        with contextlib.suppress(queue.Empty):
            return not self.next_event(0 if self.profile.has_agreed else SETTLE_S)
        if not (pool.witness and self.profile.would_gain(backlog.workers)):
            return False
        self.executor = packing.executor_of(pool)
        url = self.executor.url or os.environ.get("MANYHANDS_URL") or DEFAULT_URL
        if not self.finds_volunteers(url):
            return False
        with pool.lock:
            gains = self.profile.would_gain(backlog.workers)
            pieces = backlog.choose_for_job(self.profile) if gains else []
        if len(pieces) <= PROBES:
            return False
        self.main = batch = packing.pack(pieces, self.executor._settings, share.notify)
        packing.check_variables(batch, pool.witness)
        share.modules = sorted(getattr(batch.snapshots[0].changes, "own", ()))
        self.locks = locking.common_locks(batch, share.modules)
        with pool.lock:
            if (
                not self.events.empty()
                or sum(one.is_waiting for one in batch.pieces) <= PROBES
            ):
                return False
            backlog.assign(share, batch.pieces)
            # Later inputs tend to be larger, and volunteers cannot foresee the other probe.
            self.add_probes([share.pieces[0], secrets.choice(share.pieces[1:])])
        calls = sorted(
            zip(batch.pieces, batch.calls), key=lambda one: not one[0].is_probe
        )
        batch.pieces, batch.calls = [one for one, _ in calls], [one for _, one in calls]
        has_flags = self.executor._settings.outputs.has_flags
        report.say_once(
            url,
            f"the server {url} and its volunteers will see the code and the data of "
            f"{self.profile.name}, and of other functions that take long enough. To list "
            f"them without sending, pass {'--dry-run' if has_flags else 'dry_run=True'}.",
        )
        self.launch(batch)
        return True

    def finds_volunteers(self, url: str) -> bool:
        pool, settings = self.pool, self.executor._settings
        if time.monotonic() < pool.ask_at:
            return pool.has_volunteers
        trust = next(one[8:] for one in settings.flags if one.startswith("--trust="))
        needed, problem = int(trust) // 2 + 1, None
        try:
            if settings.server.count_volunteers(settings.flags) < needed:
                problem = (
                    f"{url} has fewer than {needed} volunteers for your jobs. "
                    "Anyone can join on its page."
                )
        except Error as error:
            option = "--url" if settings.outputs.has_flags else "url="
            problem = (
                f"{error}\nTo use another server, pass {option} or set MANYHANDS_URL."
            )
        if problem:
            topic = url, problem.startswith(url)
            report.say_once(
                topic, printable(f"all calls run at home for now: {problem}")
            )
        pool.has_volunteers, pool.ask_at = not problem, time.monotonic() + ASK_EVERY_S
        return pool.has_volunteers

    def launch(self, batch: PieceBatch) -> None:
        batch.on_post = self.pool.jobs.append
        self.executor._begin(batch, lambda _: batch.run())
        self.running.add(batch)

    def follow(self) -> None:
        while self.running or (self.held and not self.is_ending):
            wait_s = None
            # A user who has chosen the size of the sample waits for all of it.
            if self.blocked_at and not self.executor._settings.server.recompute:
                task_s = max(packing.LONGEST_TASK_S, self.profile.piece_s)
                end = self.blocked_at + CHECK_S + 2 * placing.SLOWDOWN * task_s
                wait_s = max(0, end - time.monotonic())
            try:
                name, *args = self.next_event(wait_s)
            except queue.Empty:
                say(
                    f"the final check of a job of {self.profile.name} did not finish in time."
                )
                return self.on_cancel()
            getattr(self, f"on_{name}")(*args)
            if not self.is_ending:
                self.advance()

    def on_answered(self, piece: Piece, answer: Answer | Exception) -> None:
        if isinstance(answer, Answer):
            self.held[piece] = answer
        elif not self.is_ending:
            self.reject(piece, answer)

    def on_ran(self, piece: Piece, probe: Probe | None) -> None:
        if probe and probe.obstacle:
            self.keep_home(probe.obstacle)
        elif probe and piece in self.probes:
            self.probes[piece] = probe
        else:
            self.probes.pop(piece, None)

    def on_ended(self, work: object, problem: Exception | None) -> None:
        self.running.discard(work)
        if isinstance(problem, VerificationFailed):
            self.failure.append(problem)
            self.on_cancel()
        elif problem:
            text = f"calls of {self.profile.name} run at home, because a job has failed: {problem}"
            report.say_once((self.profile.name, "job"), printable(text))
            self.on_end()

    def on_abandoned(self, job: Job) -> None:
        self.start(functools.partial(cancel, job))

    def on_blocked(self, is_idle: bool) -> None:
        self.blocked_at, self.is_idle = time.monotonic(), is_idle

    def on_end(self) -> None:
        """No further answer is needed."""
        if not self.is_ending:
            self.stop(verifies=bool(self.share.used))

    def on_cancel(self) -> None:
        self.stop(verifies=False)

    def stop(self, *, verifies: bool) -> None:
        self.is_ending = True
        for work in self.running:
            if isinstance(work, PieceBatch):
                work.finish(verifies=verifies)

    def start(self, work: Any) -> None:
        def run() -> None:
            try:
                self.share.notify("ended", work, work())
            except Exception as error:  # noqa: BLE001
                self.share.notify("ended", work, error)

        self.running.add(work)
        in_background(run)

    def advance(self) -> None:
        for piece, probe in list(self.probes.items()):
            if probe and piece in self.held and not self.is_ending:
                self.judge(probe, self.held.pop(piece))
        if len(self.probes) < self.missing:
            self.add_probes(list(self.held))
        for piece in [] if self.missing else list(self.held):
            if not self.is_ending:
                self.profile.has_agreed = True
                self.accept(piece, self.held.pop(piece))

    def add_probes(self, pieces: list[Piece]) -> None:
        with self.pool.lock:
            for piece in pieces:
                if len(self.probes) < self.missing and self.pool.backlog.make_probe(
                    piece
                ):
                    self.probes[piece] = None

    def judge(self, probe: Probe, answer: Answer) -> None:
        piece, difference = probe.piece, probe.difference(answer.text)
        if difference and probe.tape and piece not in self.replayed:
            self.replayed.add(piece)
            play = functools.partial(replay.play)
            batch = PieceBatch(self.executor._settings, play, self.share.notify)
            batch.add(Call(None, (*packing.arguments(piece), probe.tape), {}))
            batch.pieces.append(piece)
            return self.launch(batch)
        report.count("compared", piece.count)
        del self.probes[piece]
        if not difference:
            self.missing -= 1
            return None
        # The volunteers may have lied, which only the sandbox can tell.
        self.share.is_verifying = True
        self.stop(verifies=True)
        has_flags = self.executor._settings.outputs.has_flags
        option = "--where volunteers" if has_flags else 'where="volunteers"'
        earlier = (
            "Its earlier values from volunteers may differ too. "
            * self.profile.has_agreed
        )
        self.keep_home(
            f"{difference}{earlier}The page /docs/python-differences.md of your server lists the "
            f"usual causes. If the difference does not matter, pass {option}.",
        )
        report.differing.add(self.profile.key)
        recompute = answer.job._suspects.recompute
        self.start(
            lambda: recompute([answer.task.number], "differs from this Python").strip()
        )

    def accept(self, piece: Piece, answer: Answer) -> None:
        pool = self.pool
        if self.profile.stays_home or self.profile.key in report.differing:
            return self.on_end()
        if not pool.claim(piece):
            return None
        try:
            if answer.task.records:
                outputs = self.executor._settings.outputs
                with locking.holding(self.locks, packing.arguments(piece)):
                    StrictDelivery(outputs, pool.busy_since).receive(answer.task)
        except (Error, OSError) as unsaved:
            self.reject(piece, unsaved)
            with pool.lock:
                pool.backlog.running += 1
            return pool.run_at_home(piece)
        error = None
        try:
            for show in answer.output:
                show()
        except Exception as raised:  # noqa: BLE001
            error = raised  # A filter has turned a warning into an exception.
        self.share.is_verifying = True
        self.share.used.append(range(piece.start, piece.start + piece.count))
        report.count("volunteers", piece.count)
        mean_s = self.profile.seconds / self.profile.calls
        report.count("saved_s", piece.count * mean_s / pool.backlog.workers)
        pool.call_soon(functools.partial(pool.finish, piece, answer.values, error))
        pool.feed(self.profile)

    def reject(self, piece: Piece, error: Exception) -> None:
        self.failed.add(piece)
        self.probes.pop(piece, None)
        why, kind = str(error)[:1000], type(error).__name__
        if isinstance(error.__cause__, RemoteTraceback):
            why = f"on volunteers, they raise {kind}: {why}"
        # A probe finds these reasons too, and `keep_home` has the text as its topic.
        if "cannot travel back" in why or why.endswith("which volunteers cannot do"):
            kind = why = str(error)[:1000]
        topic = self.profile.name, error.topic if isinstance(error, Unusable) else kind
        report.say_once(
            topic, printable(f"calls of {self.profile.name} run at home: {why}")
        )
        if len(self.failed) >= FAILURES * (1 + len(self.held) + len(self.share.used)):
            self.profile.stays_home = True
            self.on_end()

    def keep_home(self, why: str) -> None:
        if self.profile.stays_home:
            return self.on_end()
        name, self.profile.stays_home = self.profile.name, True
        report.say_once((name, why), printable(f"{name} stays at home: {why}"))
        self.on_end()

    def release(self) -> None:
        pool, share = self.pool, self.share
        if self.blocked_at and self.is_idle:
            report.count("saved_s", self.blocked_at - time.monotonic())
        for error in self.failure[:1]:
            error.calls = tuple(sorted(call for calls in share.used for call in calls))
            # The script may never ask for a result that raises it.
            say(
                printable(
                    f"a job of {self.profile.name} has failed verification: {error}"
                )
            )
            self.profile.has_agreed, pool.failure = False, error
            if not pool.is_stopped:
                pool.call_soon(
                    functools.partial(pool.fail_waiting, error, self.profile)
                )
        with pool.lock:
            share.is_verifying, last, share.last = False, share.last, None
            pool.backlog.unassign(
                [one for one in share.pieces if one not in self.failed]
            )
            share.pieces = []
        if last and not pool.is_stopped:
            pool.call_soon(functools.partial(pool.deliver, *last))
