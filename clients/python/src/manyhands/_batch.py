"""Calls that travel as one job: its files, and the futures of its answers."""

import concurrent.futures
import contextlib
import functools
import hashlib
import itertools
import pickle
import tempfile
import threading
import warnings
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, TypeVar, cast

from . import _hints, _job_files, _progress, _secrets
from ._capture import credentials, imports, machine, package_plan, seeds
from ._capture.changes import Changes
from ._capture.pickling import PROTOCOL, Outdated, SentGenerator, Store, dump_plain_call
from ._capture.snapshot import Rules, Snapshot
from ._check.comparison import Check
from ._check.runners import Runners
from ._command import Failure
from ._confirmation import Confirmation
from ._dry_run import running
from ._dry_run.listing import Listing
from ._errors import CannotTravel, Error, ResultDiffers, VerificationFailed
from ._guest import wire
from ._guest.loading import call_all
from ._guest.values import text
from ._job import CANCELLED, Job, Server
from ._paths import Outputs
from ._pool_process import ProcessEnded
from ._report import report
from ._results.answers import Call
from ._results.finished import FinishedCall, Task, fail, finish
from ._results.sample import Budget, Sample
from ._sizing import Estimates, Sizing

T = TypeVar("T")

# Each task loads all snapshots of its job. So those after the first may add only this.
MOST_CHANGED_BYTES = 8 << 20
# The modules of the standard library that are there to draw random numbers.
RANDOM_MODULES = {"random", "secrets", "uuid"}
LOST_WRITES = (
    "volunteers get a copy of an array in shared memory or in a mapped file, so anything that "
    "calls write to it is lost: return the values instead. If calls only read the array, make "
    "it read-only"
)
CREDENTIAL = (
    "{} in {} looks like a credential, and the server and its volunteers will see it, because "
    "you have listed it among the environment variables"
)


@dataclass(frozen=True)
class Settings:
    """What all jobs of an executor have in common."""

    server: Server
    flags: tuple[str, ...]
    packages: tuple[str, ...]
    requirements: Path | None
    # The user's files, by the paths that tasks see.
    files: dict[str, Path]
    outputs: Outputs
    initializer: Callable[..., object] | None
    initargs: tuple[Any, ...]
    # `--python` and `--wheels`, which only jobs of functions take.
    python_flags: tuple[str, ...] = ()
    # Calls are spread over at least so many tasks.
    workers: int = 1
    # Calls of one task, unless `chunksize` is given.
    most_calls: int | None = None
    # Whether one call runs on this machine too. With None, only if it can be confined.
    check: bool | None = False
    # The names of the environment variables that all tasks get.
    environment: tuple[str, ...] = ()
    # See `_guest.obstacles.TOPICS`.
    accepted: tuple[str, ...] = ()
    secrets: _secrets.Choices = field(default_factory=_secrets.Choices)
    # False if calls that miss a module can run at home.
    sends_whole_packages: bool = True
    is_dry_run: bool = False
    budget: Budget = field(default_factory=Budget)
    estimates: Estimates = field(default_factory=dict)
    runners: Runners = field(default_factory=Runners)

    def retire(self) -> None:
        """Ends the executor's processes as soon as they are idle."""
        self.server.process.retire()
        self.runners.retire()


@dataclass
class History:
    """What the earlier calls of an executor mean for the random numbers of the next."""

    # Counts how often each call is made, in any thread. The count is a part of the line.
    repeats: dict[str, Iterator[int]] = field(default_factory=dict)
    # Each generator with the key of the first call that got it, by the key of its state and by
    # its id. Several generators may have had the same seed.
    generators: dict[tuple[str, int], tuple[object, str]] = field(default_factory=dict)


class Waiters(list[Any]):
    """`wait` and `as_completed` add themselves to a future's `_waiters` (futures/_base.py)."""

    __slots__ = ("batch",)
    batch: "Batch"

    def append(self, waiter: object) -> None:
        super().append(waiter)
        self.batch.is_awaited.set()


class Future(concurrent.futures.Future[T]):
    """It can be cancelled until it has its answer. Ctrl-C cancels its whole job."""

    def __init__(self, batch: "Batch") -> None:
        super().__init__()
        self._batch = batch
        self._waiters = waiters = Waiters()
        waiters.batch = batch

    def cancel(self) -> bool:
        with self._condition:
            is_new = not self.done()
            is_cancelled = super().cancel()
        if is_new:
            # Otherwise `wait` and `as_completed` would not see it.
            self.set_running_or_notify_cancel()
            self._batch.forget()
        return is_cancelled

    def result(self, timeout: float | None = None) -> T:
        self._hurry(timeout)
        try:
            return super().result(timeout)
        except KeyboardInterrupt:
            self._batch.cancel()
            self._batch.ended.wait()
            raise

    def exception(self, timeout: float | None = None) -> BaseException | None:
        self._hurry(timeout)
        return super().exception(timeout)

    def _hurry(self, timeout: float | None) -> None:
        """A script that waits adds no more calls to the job."""
        if timeout != 0 and not self._batch.is_closed:
            self._batch.is_awaited.set()

    def resolve(self, value: T | None, error: Exception | None) -> bool:
        """Returns False if it has been cancelled."""
        try:
            if error is None:
                self.set_result(cast(T, value))
            else:
                self.set_exception(error)
        except concurrent.futures.InvalidStateError:
            return False
        return True


class Batch:
    # Whether futures get their values before the ledger has them.
    is_early = True

    def __init__(
        self,
        settings: Settings,
        history: History,
        mapped: object = None,
        chunksize: int | None = None,
    ) -> None:
        self.settings, self.mapped, self.chunksize = settings, mapped, chunksize
        self.history, self.store = history, Store()
        self.analyses: dict[object, Changes] = {}
        self.rules = Rules(
            settings.environment,
            settings.sends_whole_packages,
            settings.outputs.has_flags,
        )
        self.snapshots = [Snapshot(self.store, self.analyses, self.rules)]
        # It stays empty unless this is a dry run.
        self.listing = Listing()
        self.first_snapshot_bytes = 0
        # The index of each call's snapshot by the call's key, unless it is 0.
        self.snapshot_of: dict[str, int] = {}
        # See `_guest.randomness.shared`.
        self.shared_generators: dict[str, tuple[str, bool]] = {}
        self.warned: set[str] = set()
        self.calls: list[tuple[str, Call, Future[Any]]] = []
        # Positions of the calls that wait for their task, by their keys.
        self.pending: dict[bytes, int] = {}
        self.finished: list[FinishedCall] = []
        # See `Delivery`. The jobs of one `imap` share it.
        self.written: dict[str, tuple[Path, bytes]] = {}
        self.setup = b""
        self.job: Job | None = None
        # Set when it need not wait for more calls, and when all futures are settled.
        self.is_awaited, self.ended = threading.Event(), threading.Event()
        self.confirmation = Confirmation()
        self.lock = threading.Lock()
        # The futures that are cancelled or have their answers.
        self.settled = 0
        # The user's calls that volunteers have answered. A batch of joblib has several.
        self.delivered = 0
        self.is_closed = False
        # Ends the command that posts the job, or the process of a dry run.
        self.interrupt: Callable[[], object] | None = None
        self.sizing: Sizing | None = None
        self.check = Check()
        # False for a job that runs without this process.
        self.is_followed = True
        # The number of the task that has answered each call, by the call's position.
        self.task_of: dict[int, int] = {}
        # A wrong result that the check has led to, possibly in its own thread.
        self.failure: VerificationFailed | ResultDiffers | None = None
        # See `_guest.state.observed`.
        self.observed: tuple[Any, dict[str, Any]] | None = None

    def sibling(self) -> "Batch":
        """An empty batch of the same `map`, with the variables that `complete` has fixed."""
        batch = Batch(self.settings, self.history, self.mapped, self.chunksize)
        batch.snapshots, batch.warned = [self.snapshots[0].copy()], self.warned
        batch.written = self.written
        return batch

    def add(self, call: Call) -> Future[Any]:
        """Pickles the call now, so that later changes do not count.

        Raises `Outdated` if so much has changed that the call needs another job.
        """
        snapshot = self.snapshots[-1]
        try:
            pickled = self.pickle(call, snapshot)
        except Outdated:
            if len(self.snapshots) == 1:
                self.first_snapshot_bytes = self.store.size_bytes
            snapshot = Snapshot(self.store, self.analyses, self.rules)
            pickled = self.pickle(call, snapshot)
            if self.store.size_bytes - self.first_snapshot_bytes > MOST_CHANGED_BYTES:
                raise
            self.snapshots.append(snapshot)
        self.warn(snapshot)
        if self.settings.is_dry_run:
            self.listing.add_call(call, self.mapped, snapshot)
            self.listing.add_variables(snapshot)
        repeats = self.history.repeats.setdefault(
            wire.key_of(pickled), itertools.count()
        )
        line = f"{next(repeats)} {pickled}"
        key, generators = wire.key_of(line), snapshot.pickles.generators
        if len(self.snapshots) > 1:
            self.snapshot_of[key] = len(self.snapshots) - 1
        # The variables of a `map` are pickled once, and `close` counts their generators.
        is_map = self.mapped is not None
        self.count_uses(
            [one for one in generators if one.is_argument or not is_map], key
        )
        generators[:] = [one for one in generators if is_map and not one.is_argument]
        future: Future[Any] = Future(self)
        self.calls.append((line, call, future))
        return future

    def pickle(self, call: Call, snapshot: Snapshot) -> str:
        if self.mapped is not None:
            # `close` checks for credentials, once it can tell them from a column of data.
            return self.pickle_unchecked(call, snapshot)
        undo = snapshot.checkpoint()
        pickled = self.pickle_unchecked(call, snapshot)
        try:
            self.check_credentials(snapshot)
            self.check_differences(snapshot)
        except Error:
            # The earlier calls are still posted, and must not take the cause with them.
            undo()
            raise
        return pickled

    def pickle_unchecked(self, call: Call, snapshot: Snapshot) -> str:
        settings, parts = self.settings, (call.function, call.args, call.kwargs)
        if self.mapped is None:
            snapshot.check(settings.initializer)
        is_of_map = call.function is None and not call.kwargs
        pickled = dump_plain_call(call.args) if is_of_map else None
        pickled = pickled or snapshot.pickles.dumps(parts, "an argument", is_call=True)
        for one in call.separated(self.mapped):
            given = credentials.parameters(one.function, one.args)
            snapshot.pickles.note_credentials(given, "an argument")
        # Only joblib's workers share the arrays among their arguments.
        if call.function is call_all and snapshot.pickles.has_shared_argument:
            snapshot.pickles.may_lose_writes = True
        if self.mapped is None:
            snapshot.complete(settings.initializer, settings.initargs, None)
        return text(pickled)

    def refusal_of(self, snapshot: Snapshot) -> str | None:
        """Why it must not be posted, if it has credentials that the user has not named."""
        settings = self.settings
        found = {
            name: place
            for name, place in snapshot.pickles.likely_credentials().items()
            if name not in settings.secrets.names and name not in settings.environment
        }
        has_flags = settings.outputs.has_flags
        return _secrets.refusal_of_values(found, has_flags=has_flags) if found else None

    def check_credentials(self, snapshot: Snapshot) -> None:
        if not self.settings.is_dry_run and (refusal := self.refusal_of(snapshot)):
            raise CannotTravel(refusal)

    def difference_in(self, snapshot: Snapshot) -> str | None:
        """Why it must not be posted, if its calls would see other variables on volunteers."""
        differences = [LOST_WRITES] * snapshot.pickles.may_lose_writes
        differences += snapshot.differences
        if not differences or "variables" in self.settings.accepted:
            return None
        has_flags = self.settings.outputs.has_flags
        return ".\n".join(
            [*differences, _hints.accepting("variables", has_flags=has_flags)]
        )

    def check_differences(self, snapshot: Snapshot) -> None:
        if not self.settings.is_dry_run and (refusal := self.difference_in(snapshot)):
            raise CannotTravel(refusal)

    def warn(self, snapshot: Snapshot) -> None:
        self.check_differences(snapshot)
        listed = (
            CREDENTIAL.format(name, place)
            for name, place in snapshot.pickles.credentials.items()
            if name in self.settings.environment
            and name not in self.settings.secrets.names
        )
        for warning in listed:
            if warning not in self.warned:
                self.warned.add(warning)
                warnings.warn(warning, stacklevel=4)

    def count_uses(self, generators: list[SentGenerator], call: str) -> None:
        """Notes each generator that an earlier call has got in the same state."""
        for sent in generators:
            earlier = self.history.generators
            identity = sent.key, id(sent.generator)
            generator, first = earlier.setdefault(identity, (sent.generator, call))
            if first != call and sent.key not in self.shared_generators:
                self.shared_generators[sent.key] = first, seeds.is_seeded(generator)

    def complete(self) -> Snapshot:
        """Pickles the function of `map` with its variables, unless that has been done."""
        settings, (snapshot,) = self.settings, self.snapshots
        snapshot.complete(settings.initializer, settings.initargs, self.mapped)
        return snapshot

    def close(self) -> None:
        """Ends the adding of calls."""
        if self.mapped is not None:
            snapshot = self.complete()
            self.warn(snapshot)
            if self.settings.is_dry_run:
                self.listing.add_variables(snapshot)
            for line, _, _ in self.calls[:2]:
                self.count_uses(snapshot.pickles.generators, wire.key_of(line))
        for snapshot in self.snapshots:
            self.check_credentials(snapshot)
        snapshots = [snapshot.parts() for snapshot in self.snapshots]
        setup = snapshots, self.snapshot_of, self.shared_generators, machine.describe()
        self.setup = pickle.dumps(setup, PROTOCOL)
        self.is_closed = True

    def may_draw_numbers(self) -> bool:
        """Packages and the user's own modules may do so without showing it."""
        modules = {one.partition(".")[0] for one in self.snapshots[0].pickles.modules}
        return not modules <= imports.PRESENT - RANDOM_MODULES

    def digest(self) -> bytes:
        """Closed batches with the same digest make the same calls."""
        digest = hashlib.sha256(self.setup)
        for line, _, _ in self.calls:
            digest.update(line.encode())
        return digest.digest()

    def release(self) -> None:
        """Frees the function and its variables, after the end."""
        self.mapped, self.setup, self.store = None, b"", Store()
        self.snapshots, self.analyses = [], {}

    def cancel(self) -> None:
        for _, _, future in self.calls:
            future.cancel()

    def is_unwanted(self) -> bool:
        return self.is_closed and self.settled == len(self.calls)

    def forget(self) -> None:
        """Counts a cancelled future. The job ends when no future waits for it."""
        with self.lock:
            self.settled += 1
            job, interrupt = self.job, self.interrupt
            if not self.is_unwanted():
                return
        if job:
            cancel_quietly(job)
        elif interrupt:
            interrupt()

    def run(self) -> None:
        """Settles all futures, and then has the ledger confirm their values."""
        self.confirmation.thread = threading.current_thread()
        try:
            with self.settings.server.process.held():
                self.confirm(self.settle_all())
        finally:
            self.confirmation.thread = None
            self.confirmation.has_ended.set()

    def confirm(self, task_of: dict[int, int]) -> None:
        """`task_of` has the task of each delivered call that the user still relies on."""
        if not self.job:
            return
        if not task_of:
            self.confirmation.unconfirmed.clear()
        try:
            self.job._confirm()
        except VerificationFailed as error:
            self.blame(error, task_of)
            self.job._finished = None
            if error.calls:
                positions = _hints.ranges(error.calls)
                error.args = (
                    f"{error}\nThe values of job {self.job.id} at the positions {positions} "
                    "have been handed out already.",
                )
                self.confirmation.failure = error.with_traceback(None)

        # Only the final summary has the job's time.
        if self.job._confirming and (time := (self.job._summary or {}).get("time")):
            self.count_time(self.job)
            if self.settings.server.shows_progress:
                _progress.say(time["message"])

    def settle_all(self) -> dict[int, int]:
        """Posts the job, and resolves the futures of each task as it arrives.

        Returns the argument of `confirm`.
        """
        problem: Exception = Error(CANCELLED)
        try:
            if not self.is_closed:
                self.close()
            if self.settings.is_dry_run:
                self.listing.show(self)
                running.run(self)
            else:
                self.run_on_volunteers()
        except Exception as error:  # noqa: BLE001
            problem = error.with_traceback(None)
        except BaseException as error:  # noqa: BLE001
            # Such as `sys.exit` in a callback or a log handler. No future may be left waiting.
            problem = Error(f"{error!r} has ended the delivery of the job's results")
        if self.sizing:
            self.sizing.close()
        if self.job and self.is_unwanted() and not self.job._summary and self.pending:
            # The command may have posted a rerun just before it was interrupted.
            cancel_quietly(self.job)
        self.check.stop()
        problem = self.failure or problem
        task_of = self.delivered_calls() if self.job else {}
        if isinstance(problem, VerificationFailed):
            self.withdraw(problem)
        elif self.job and isinstance(problem, ResultDiffers):
            problem.calls = tuple(sorted(one.index for one in self.finished))
            self.finished.clear()
            cancel_quietly(self.job)
        returned = sum(call.error is None for call in self.finished)
        if self.job and returned == len(self.calls):
            # The caller has all values. Keeping them would fill the memory of a long loop.
            self.job._finished = None

        self.confirmation.is_due = True
        waiting = [future for _, _, future in self.calls if not future.done()]
        is_told = [future.resolve(None, problem) for future in waiting]
        self.calls, self.pending, self.finished, self.task_of = [], {}, [], {}
        self.ended.set()
        is_withdrawn = isinstance(problem, (VerificationFailed, ResultDiffers))
        return {} if is_withdrawn and any(is_told) else task_of

    def run_on_volunteers(self) -> None:
        self.sizing = self.sizing or Sizing(self)
        self.check.start(self)
        with _progress.bar(is_shown=self.settings.server.shows_progress) as bar:
            job = self.post(bar)
            last = job and self.follow(job, bar)
        if job and last:
            # The script may call `close` as soon as it has the last value.
            self.confirmation.is_due = True
            self.deliver(job, last)
        if job and self.pending and not self.is_unwanted():
            raise Error(job._why_unfinished())

    def withdraw(self, error: VerificationFailed) -> None:
        self.blame(error, self.delivered_calls())
        self.finished.clear()

    def delivered_calls(self) -> dict[int, int]:
        """The task of each, by its position."""
        return {one.index: self.task_of[one.index] for one in self.finished}

    def blame(self, error: VerificationFailed, task_of: dict[int, int]) -> None:
        """Tells the error which of the delivered calls it affects."""
        tasks = set(error.tasks)
        error.calls = tuple(
            n for n in sorted(task_of) if not tasks or task_of[n] in tasks
        )
        self.settings.budget.renew()
        if self.job:
            self.job._withdraw(error)

    def follow(self, job: Job, bar: Any) -> Task | None:
        """Delivers all tasks but the last, which it returns.

        The last task waits for the job's final check and its summary.
        """
        keys = (wire.key_of(line).encode() for line, _, _ in self.calls)
        self.pending, last = dict(zip(keys, itertools.count())), None
        job._delivery.written = self.written
        positions, is_complete = dict(self.pending), True
        is_taken_over = False
        with contextlib.closing(job._tasks(bar, ["--wait"])) as tasks:
            for task in tasks:
                is_complete &= task.is_decided
                is_taken_over |= task.is_computed_here
                self.examine(job, task, positions)
                if self.pending.keys() <= set(task.keys):
                    last = task
                elif not self.is_unwanted():
                    self.deliver(job, task)
                    if self.is_unwanted():
                        cancel_quietly(job)
        self.check.stop()
        if self.failure:
            raise self.failure
        if is_complete and not last:
            self.examine_gap(job)
        if is_taken_over:
            # The server does not know that no future waits for volunteers any more.
            with contextlib.suppress(Error):  # It has ended already.
                job._control("cancel")
        job._show_verdict(bar)
        return last

    def examine(self, job: Job, task: Task, positions: dict[bytes, int]) -> None:
        """Raises an error if a suspicious or a checked task turns out to be wrong."""
        if task.answers and positions.keys().isdisjoint(task.answers):
            job._suspects.recompute([task.number], "answers to other calls")
        on_difference = functools.partial(self.fail_check, job, task.number)
        for key in positions.keys() & task.keys:
            self.task_of.setdefault(positions[key], task.number)
            line, _, future = self.calls[positions[key]]
            if (answer := task.answers.get(key)) and not future.cancelled():
                self.check.compare(line, answer, on_difference)
        if self.failure:
            raise self.failure

    def examine_gap(self, job: Job) -> None:
        """Tasks have consecutive calls, so a task next to a gap has left out its answers."""
        gaps = (n for n in self.pending.values() if n not in self.task_of)
        if (gap := min(gaps, default=None)) is not None:
            after = min((n for n in self.task_of if n > gap), default=gap)
            if tasks := {
                self.task_of[n] for n in (gap - 1, after) if n in self.task_of
            }:
                job._suspects.recompute(tasks, "missing answer")

    def fail_check(self, job: Job, task: int, describe: Callable[[str], str]) -> None:
        """See `Check.compare`. Only the sandbox can tell whether volunteers have lied."""
        try:
            remark = job._suspects.recompute([task], "differs from this Python")
            if message := describe(remark):
                self.failure = ResultDiffers(message)
        except VerificationFailed as error:
            self.failure = error.with_traceback(None)
        if self.failure:
            job._stop_following()

    def deliver(self, job: Job, task: Task) -> None:
        """Reads all answers first, because an exception may cancel the other futures."""
        arrived = []
        for key in task.keys:
            if (index := self.pending.pop(key, None)) is None:
                continue
            _, call, future = self.calls[index]
            if future.cancelled():
                continue
            pickles = self.snapshots[self.snapshot_of.get(key.decode(), 0)].pickles
            value = functools.partial(job._value, task, key, call, pickles)
            if task.failure:
                arrived.append((future, fail(index, call, task, pickles, self.mapped)))
            else:
                arrived.append((future, finish(index, call, value)))
        self.finished += [finished for _, finished in arrived]
        calls = (self.calls[finished.index][1] for _, finished in arrived)
        count = sum(call.count for call in calls)
        if task.is_computed_here:
            report.count("home", count)
        else:
            self.delivered += count
            report.count("volunteers", count)
            report.count("untimed", count)
        if not self.pending:
            self.count_time(job)
        for future, finished in arrived:
            self.settle(future, finished)

    def count_time(self, job: Job) -> None:
        time = (job._summary or {}).get("time") or {}
        if time.get("alone_ms") is not None:
            report.count("untimed", -self.delivered)
            report.count("sandbox_saved_s", (time["alone_ms"] - time["took_ms"]) / 1000)

    def settle(self, future: Future[Any], finished: FinishedCall) -> None:
        if future.resolve(finished.value, finished.error):
            with self.lock:
                self.settled += 1

    def post(self, bar: Any) -> Job | None:
        """Returns None if all futures were cancelled meanwhile."""
        server = self.settings.server
        sizing = self.sizing or Sizing(self)
        with contextlib.closing(sizing), tempfile.TemporaryDirectory() as folder:
            named = _job_files.write_for_command(self, Path(folder))
            args = ["job", "submit", *self.settings.flags, *named]
            budget = self.settings.budget if self.is_followed else Budget()
            sample = Sample(server.recompute, budget)
            if self.is_followed:
                args += sample.keep_inputs()
            args += sizing.flags(self)
            with self.lock:
                if self.is_unwanted():
                    return None
                posting = server.request(
                    args,
                    Path(folder),
                    bar,
                    has_flags=self.settings.outputs.has_flags,
                    owns_job=self.is_followed,
                )
                self.interrupt = posting.interrupt
            try:
                posted = posting.answer()
            except ProcessEnded:
                # Otherwise the process cancels a job that it has not posted completely.
                if posting.job_id:
                    cancel_quietly(Job(server, posting.job_id))
                raise
            except Error as error:
                if posting.error and posting.error["kind"] == "usage":
                    error.args = (self.explain_refusal(posting.error),)
                raise
            sizing.close(posted)

        job = Job(server, posted["job_id"], self.settings.outputs)
        job._sample, job._confirmation = sample, self.confirmation
        job._is_owned, job._is_early = (
            self.is_followed,
            self.is_followed and self.is_early,
        )
        bar.total = sample.task_count = posted["task_count"]
        with self.lock:
            self.job, job._finished = job, self.finished
            if not self.is_unwanted():
                return job
        cancel_quietly(job)
        return None

    def explain_refusal(self, refusal: Failure) -> str:
        code, has_flags = _job_files.Code(self), self.settings.outputs.has_flags
        places = {**code.links(), **self.settings.files}
        message = _secrets.respelled(refusal, places, has_flags=has_flags)
        return package_plan.explain_refusal(message, code.used)


def cancel_quietly(job: Job) -> None:
    job._suspects.stop()
    try:
        job.cancel()
    except Error:
        # If it has ended already, the command may still wait for its sample or a repair.
        job._stop_following()
