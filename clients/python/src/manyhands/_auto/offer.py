"""Posts waiting pieces, and uses the answers that are like those that have agreed with home.

One thread handles all events of a job, each in the method `on_` with the event's name.
"""

import contextlib
import functools
import os
import queue
import secrets
import time
from typing import TYPE_CHECKING, Any

from .. import _hints
from .._errors import Error, RemoteTraceback, ResultDiffers, VerificationFailed
from .._guest import pieces as guest
from .._guest import settings
from .._job import Job
from .._poster import DEFAULT_URL
from .._report import report, say
from .._results.answers import Call
from .._results.console import printable
from . import packing, placing, worker_state
from .answers import Answer, PieceBatch, Stateful, Unusable, cancel, in_background
from .placing import Piece, Share
from .probes import Probe
from .shapes import Experience, Shape, WideningDecoder

if TYPE_CHECKING:
    from .dispatcher import Dispatcher

# This many pieces of each job must agree before any is used. Later, one in so many is compared.
PROBES, ONE_IN = 2, 50
# A function stays at home once this many pieces have failed for each that has not.
FAILURES = 8
# Seconds: for the timings after a slow first call, between questions to the server, and for the
# final check of a job beyond the time of its tasks.
SETTLE_S, ASK_EVERY_S, CHECK_S = 0.5, 30.0, 30.0
# A server gets at least so many seconds to show that it is still there.
REACH_S = 1.0
AMBIGUOUS = (
    "their 32-bit integers have either width on your machine: "
    "convert them with astype(np.int64)"
)


class Offer:
    def __init__(
        self, pool: "Dispatcher", share: Share, events: "queue.SimpleQueue[Any]"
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
        # The first answers of the probes that volunteers have repeated with a tape.
        self.replayed: dict[Piece, Shape] = {}
        self.profile.experience = self.profile.experience or Experience()
        self.experience: Experience = self.profile.experience
        # The checksums of the script's code, and of the state of a worker after a probe.
        self.code: dict[str, int] = {}
        self.state: dict[str, int] = {}
        self.saved_s, self.has_reached_server = 0.0, False
        # The number of probes that have yet to agree.
        self.missing = PROBES
        self.is_ending = self.is_cancelled = False
        self.failure: list[VerificationFailed] = []
        # Set if a comparison has failed after the script has got values from volunteers.
        self.difference: ResultDiffers | None = None
        # Since when the last result has waited for the final check, and whether workers are idle.
        self.blocked_at: float | None = None
        self.is_idle = False
        self.main: PieceBatch | None = None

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
        if not self.profile.would_gain(backlog.workers):
            return False
        self.executor = packing.poster_of(pool)
        url = pool.options().url or os.environ.get("MANYHANDS_URL") or DEFAULT_URL
        if not self.finds_volunteers(url):
            return False
        with pool.lock:
            gains = self.profile.would_gain(backlog.workers)
            pieces, cuts = backlog.plan_job(self.profile) if gains else ([], {})
        if len(pieces) <= PROBES:
            return False
        self.main = batch = packing.pack(pieces, self.executor._settings, share.notify)
        share.reach = batch.observed and batch.observed[0]
        self.code = worker_state.code(share.reach)
        self.classes = batch.snapshots[0].pickles.classes
        with pool.lock:
            taken = {
                one for whole in cuts if not whole.is_waiting for one in cuts[whole]
            }
            waiting = [
                one for one in batch.pieces if one.is_waiting and one not in taken
            ]
            if not self.events.empty() or len(waiting) <= PROBES:
                return False
            backlog.assign(share, batch.pieces, cuts)
            pool.recall(is_wanted=True)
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
        while (
            self.running or self.awaits_verdict() or (self.held and not self.is_ending)
        ):
            wait_s = self.patience_s()
            try:
                name, *args = self.next_event(wait_s)
            except queue.Empty:
                return self.give_up_check()
            getattr(self, f"on_{name}")(*args)
            self.advance()

    def give_up_check(self) -> None:
        """A check that takes so long may be waiting for the repair of a wrong result."""
        if self.has_reached_server:
            self.discredit("the final check of its job did not finish in time.")
        else:
            say(
                f"the server did not answer the final check of a job of {self.profile.name}. "
                "Volunteers have agreed on its values, and so have the compared calls."
            )
        self.on_cancel()

    def awaits_verdict(self) -> bool:
        """Whether a comparison that is under way could still discredit values."""
        is_needed = self.share.used and not (
            self.is_cancelled or self.profile.stays_home
        )
        return bool(is_needed) and not self.held.keys().isdisjoint(self.probes)

    def patience_s(self) -> float | None:
        """How much longer the last result may wait for the job's final check."""
        if not self.blocked_at:
            return None
        if not self.has_reached_server:
            limit_s = max(REACH_S, self.saved_s)
        # A user who has chosen the size of the sample waits for all of it.
        elif self.executor._settings.server.recompute:
            return None
        else:
            task_s = max(packing.LONGEST_TASK_S, self.profile.piece_s)
            limit_s = CHECK_S + 2 * placing.SLOWDOWN * task_s
        return max(0, self.blocked_at + limit_s - time.monotonic())

    def on_reached(self) -> None:
        self.has_reached_server = True

    def on_answered(self, piece: Piece, answer: Answer | Exception) -> None:
        if isinstance(answer, Answer):
            self.held[piece] = answer
        elif isinstance(answer, Stateful):
            self.discredit(str(answer))
        elif not self.is_ending:
            self.reject(piece, answer)

    def on_ran(self, piece: Piece, probe: Probe | None) -> None:
        if probe and probe.obstacle:
            self.keep_home(probe.obstacle)
        elif probe and (name := self.first_other(self.code, probe.findings.code)):
            self.keep_home(self.not_as_in_workers(name))
        elif probe and piece in self.probes:
            self.probes[piece], self.state = probe, probe.findings.state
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
        self.is_cancelled = True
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

    def first_other(self, sent: dict[str, int], home: dict[str, int]) -> str | None:
        """The first part of the state on volunteers that a worker does not share."""
        # loky sends the script's functions with their present variables.
        skips_script = self.pool.start_method == "loky"
        for name, checksum in sent.items():
            if name.startswith("__main__."):
                is_same = skips_script or home.get(name) == checksum
            else:
                # A worker may not have loaded the same modules.
                is_same = home.get(name, checksum) == checksum
            if not is_same:
                return name
        return None

    def not_as_in_workers(self, name: str) -> str:
        if not name.startswith("__main__."):
            advice = (
                "" if name in vars(settings).values() else ": pass it as an argument"
            )
            return (
                f"{name[:200]} is not the same on volunteers as in your workers{advice}"
            )
        is_forked = self.pool.start_method == "fork"
        when = "before you create the pool" if is_forked else "on import"
        return (
            f"{name.removeprefix('__main__.')[:200]} is not the same on volunteers as in your "
            f"workers: set it {when}, or pass it as an argument"
        )

    def advance(self) -> None:
        for piece, probe in list(self.probes.items()):
            if probe and piece in self.held:
                if self.awaits_verdict() or not self.is_ending:
                    self.judge(probe, self.held.pop(piece))
        if self.is_ending:
            return
        if len(self.probes) < self.missing:
            self.add_probes(list(self.held))
        for piece in [] if self.missing else list(self.held):
            if not (self.is_ending or piece in self.probes or self.must_wait(piece)):
                self.profile.has_agreed = True
                self.accept(piece, self.held.pop(piece))

    def must_wait(self, piece: Piece) -> bool:
        """Compares unusual answers, such as the hits of a search, and some others by chance."""
        if not piece.is_waiting:
            return False
        if self.experience.unusual(self.held[piece].shape):
            # Their verdicts may make this answer a usual one.
            if len(self.probes) < max(PROBES, self.pool.backlog.workers):
                self.add_probe(piece)
            return True
        is_drawn = not self.probes and not secrets.randbelow(ONE_IN)
        return is_drawn and self.add_probe(piece)

    def add_probe(self, piece: Piece) -> bool:
        with self.pool.lock:
            if is_added := self.pool.backlog.make_probe(piece):
                self.probes[piece] = None
        return is_added

    def add_probes(self, pieces: list[Piece]) -> None:
        for piece in pieces:
            if len(self.probes) < self.missing:
                self.add_probe(piece)

    def judge(self, probe: Probe, answer: Answer) -> None:
        piece, tape = probe.piece, probe.findings.tape
        if name := self.first_other(answer.state, probe.findings.state):
            del self.probes[piece]
            # Before this job's first value, the script has changed it. Later, a call has.
            stop = self.discredit if self.share.used else self.keep_home
            return stop(self.not_as_in_workers(name))
        difference = probe.difference(answer.encoded, answer.shape)
        if difference and tape and piece not in self.replayed:
            return self.replay(piece, tape, answer)
        report.count("compared", piece.count)
        del self.probes[piece]
        if not difference:
            self.experience.learn(answer.shape, probe.shape)
            first = self.replayed.get(piece, answer.shape)
            self.experience.features.update(first.features | answer.shape.features)
            self.missing = max(0, self.missing - 1)
            return None
        # The volunteers may have lied, which only the sandbox can tell.
        self.share.is_verifying = True
        self.stop(verifies=True)
        self.discredit(
            f"{difference}The page /docs/python-differences.md of your server lists the "
            "usual causes."
        )
        recompute = answer.job._suspects.recompute
        self.start(lambda: recompute([answer.task], "differs from this Python").strip())

    def discredit(self, why: str) -> None:
        """No value of the function from volunteers counts, from this job or from any other."""
        self.share.is_verifying = True
        self.keep_home(why)
        if positions := self.pool.discredit(self.profile):
            has_flags = self.executor._settings.outputs.has_flags
            option = "--where home" if has_flags else 'where="home"'
            self.difference = ResultDiffers(
                printable(
                    f"values of {self.profile.name} that your script has received from "
                    f"volunteers may be wrong: {why}\nTheir positions are "
                    f"{_hints.ranges(positions)}. Compute them again with {option}."
                )
            )
            self.difference.calls = positions

    def replay(self, piece: Piece, tape: dict[str, Any], answer: Answer) -> None:
        """Has volunteers repeat a probe with the random numbers that it has drawn at home."""
        if self.is_ending:
            del self.probes[piece]
            return
        self.replayed[piece] = answer.shape
        run = functools.partial(guest.run)
        batch = PieceBatch(self.executor._settings, run, self.share.notify)
        batch.add(Call(None, (*packing.arguments(piece), tape), {}))
        batch.pieces.append(piece)
        batch.observed = self.share.reach, self.profile.settings
        self.launch(batch)

    def accept(self, piece: Piece, answer: Answer) -> None:
        pool, values = self.pool, answer.values
        if self.profile.stays_home or self.profile.key in report.remote.differing:
            return self.on_end()
        if not piece.is_waiting:
            return None
        if name := self.first_other(answer.state, self.state):
            return self.reject(piece, Unusable(self.not_as_in_workers(name)))
        for name in (one for one in answer.imported if one not in self.state):
            why = f"they load {name[:200]}, which the compared calls have not loaded"
            return self.reject(piece, Unusable(why, "imported"))
        if (narrow := self.experience.to_widen(answer.shape)) is None:
            return self.reject(piece, Unusable(AMBIGUOUS))
        if narrow:
            decoder = WideningDecoder(self.classes, narrow)
            values = list(map(decoder.decode, answer.encoded))
        if not pool.claim(piece):
            return None
        for show in answer.output:
            try:
                show()
            except Exception as raised:  # noqa: BLE001
                # The script has a filter or a log handler that its workers lack.
                say(printable(f"a call of {self.profile.name} reports: {raised}"))
        self.share.is_verifying = True
        self.share.used.append(piece.positions)
        piece.is_remote = True
        report.count("volunteers", piece.count)
        self.saved_s += (saved_s := pool.seconds_saved_by(piece))
        report.count("saved_s", saved_s)
        pool.call_soon(functools.partial(pool.finish, piece, values, None))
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
            self.fail(error, f"a job of {self.profile.name} has failed verification: ")
        if self.difference and not self.failure:
            self.fail(self.difference, "")

        with pool.lock:
            share.is_verifying = False
            withheld, share.withheld = share.withheld, []
            pool.backlog.unassign(
                [one for one in share.pieces if one not in self.failed]
            )
            share.pieces = []
        # A failure then takes the place of the first result.
        withheld.sort(key=lambda one: one[0].start)
        for result in [] if pool.is_stopped else withheld:
            pool.call_soon(functools.partial(pool.deliver, *result))

    def fail(self, error: Error, preface: str) -> None:
        pool = self.pool
        # The script may never ask for a result that raises it.
        say(printable(f"{preface}{error}"))
        self.profile.has_agreed, pool.failure = False, error
        if not pool.is_stopped:
            pool.call_soon(functools.partial(pool.fail_waiting, error, self.profile))
