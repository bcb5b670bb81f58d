"""A posted job: its progress, its verified result, and cancelling it."""

import contextlib
import functools
import re
import tempfile
import threading
import warnings
from collections.abc import Generator, Iterable, Iterator
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import TYPE_CHECKING, Any, Literal

from . import _hints, _progress
from ._capture.pickling import Pickles
from ._command import Command, Event
from ._confirmation import Confirmation, wait_for
from ._errors import Error, VerificationFailed
from ._paths import Outputs
from ._pool_process import PoolProcess, ProcessEnded, Request
from ._results import finished, singles, unconfirmed
from ._results.answers import Call
from ._results.console import printable
from ._results.delivery import Delivery
from ._results.finished import CALLS, FinishedCall, Task
from ._results.sample import Recompute, Sample
from ._results.suspects import Suspects, revoked
from ._results.unconfirmed import digest_of

if TYPE_CHECKING:
    from tqdm import tqdm

Priority = Literal["low", "normal", "high"]

CANCELLED = "the job was cancelled"
# A reading starts again so often if the executor's process is killed.
RESTARTS = 2
NO_MAP = "this job did not run a Python map: call result()"


@dataclass(frozen=True)
class Server:
    """The process for one server, and how its jobs are read."""

    process: PoolProcess
    shows_progress: bool
    recompute: Recompute = None
    accepts_doubt: bool = False
    # The names of the limits that the user has set, which no rerun raises.
    kept_limits: tuple[str, ...] = ()
    computes_here: bool = False
    # False for jobs whose calls run at home if volunteers do not answer.
    needs_volunteers: bool = True
    # The states that have had a line of their own, without their numbers.
    told: set[str] = field(default_factory=set)

    def reading_flags(self, *, waits: bool) -> list[str]:
        """Further flags for the commands that read results."""
        flags = [] if self.recompute is None else [f"--recompute={self.recompute}"]
        if self.accepts_doubt:
            flags.append("--accept-doubt")
        # A command that does not wait would compute all open tasks at once.
        if self.computes_here and waits:
            flags.append("--compute-here")
        return flags

    def request(
        self,
        args: Iterable[str],
        folder: Path | None = None,
        bar: "tqdm[Any] | None" = None,
        *,
        has_flags: bool = False,
        owns_job: bool = False,
    ) -> Request:
        """Has the executor's process run a command. See `PoolProcess.request`."""
        show = functools.partial(self.show, bar=bar, has_flags=has_flags)
        return self.process.request(
            args, folder, show, has_flags=has_flags, owns_job=owns_job
        )

    def command(self, args: Iterable[str], *, has_flags: bool = False) -> Command:
        """Runs a command on the user's own files, in the present working directory."""
        noun, verb, *rest = args
        show = functools.partial(self.show, bar=None, has_flags=has_flags)
        args = [noun, verb, "--json", *self.process.flags, *rest]
        return Command(args, show, has_flags=has_flags)

    def show(self, event: Event, bar: "tqdm[Any] | None", *, has_flags: bool) -> None:
        code = event.code
        text = _hints.respelled(event.message, event.remedies, has_flags=has_flags)
        if code in ("warning", "lost_files"):
            warnings.warn(text, stacklevel=1)
        elif code == "standstill":
            self.show_standstill(
                text if event.job_id else f"A job stands still. {text}"
            )
        elif code == "rerun":
            _progress.say(text)
        elif bar is not None and code in ("state", "few_proven"):
            self.show_state(text, bar, is_urgent=code == "few_proven")

    def count_volunteers(self, job_flags: Iterable[str]) -> int:
        """Those that would take a job with these flags now."""
        project = [one for one in job_flags if one.startswith("--project=")]
        return int(self.request(["node", "count", *project]).answer()["able"])

    def show_state(
        self, state: str, bar: "tqdm[Any]", *, is_urgent: bool = False
    ) -> None:
        """An urgent state is shown once even without a bar."""
        bar.set_postfix_str(state)
        if is_urgent or not _progress.fits(bar, state):
            self.say_once("urgent" if is_urgent else re.sub(r"\d+", "", state), state)

    def show_standstill(self, notice: str) -> None:
        if self.needs_volunteers and not self.computes_here:
            self.say_once(re.sub(r"\d+", "", notice), notice)

    def say_once(self, kind: str, notice: str) -> None:
        if kind not in self.told:
            self.told.add(kind)
            _progress.say(notice)


class Job:
    """A job on the server. It keeps running when this program ends."""

    def __init__(self, server: Server, id: str, outputs: Outputs | None = None) -> None:
        self._server, self._delivery = server, Delivery(outputs or Outputs())
        #: With this, `Executor.job` returns to the job, from anywhere with the same key.
        self.id = id
        # Until the ledger has confirmed all values, it has only a few fields.
        self._summary: dict[str, Any] | None = None
        # Whether the job ends with this Python, and whether its values may precede their block.
        self._is_owned = self._is_early = False
        # A reading that has handed out all values, and now waits for the ledger.
        self._confirming: Request | None = None
        self._confirmation = Confirmation()
        # The calls that this process has received, unless all of them have succeeded.
        self._finished: list[FinishedCall] | None = None
        # Set if this process has posted the job, until it first waits for the results.
        self._sample: Sample | None = None
        self._suspects = Suspects(server.process, id)
        # The command of that first wait.
        self._follower: Request | None = None
        # Guards the three attributes below it.
        self._lock = threading.Lock()
        self._is_cancelled = False
        # The running commands that may compute tasks here.
        self._computing: set[Request] = set()
        # The latest job with single calls of this one.
        self._singles: Job | None = None

    def __repr__(self) -> str:
        return f"<manyhands.Job {self.id}>"

    @property
    def summary(self) -> dict[str, Any] | None:
        """Once there is a result: its `verdict`, `recomputed`, `time` and more.

        A verdict has `level`, `reason`, `remedy`, `message` and `evidence`. After a `map`, this
        waits until the ledger has confirmed its values.
        """
        if self._confirming:
            wait_for([self._confirmation])
        return self._summary

    @summary.setter
    def summary(self, summary: dict[str, Any] | None) -> None:
        self._summary = summary

    def status(self) -> dict[str, Any]:
        """The server's unverified view of it, with `state`, `tasks` and `verdict`.

        `selection_policies` lists the policy programs that its submitter has signed, and
        `time_line` says where its time goes. The view may be a second old.
        """
        shown = self._server.request(["job", "show", "--", self.id]).answer()
        names: tuple[str, ...] = ("reason", "waiting", "selection_policies")
        names += ("activity", "took_ms", "time_line")
        return {**shown["job"], **{name: shown.get(name) for name in names}}

    def cancel(self) -> None:
        self._give_up()
        self._control("cancel")

    def set_priority(self, priority: Priority) -> None:
        """Changes which of your jobs get volunteers first."""
        self._control("priority", priority)

    def result(self) -> bytes:
        """Waits for the job, and returns its verified result. Ctrl-C ends only the wait."""
        with self._bar() as bar, tempfile.TemporaryDirectory() as folder:
            file = Path(folder, "result")
            self._collect(bar, file)
            return file.read_bytes()

    def values(
        self, *, partial: bool = False, errors: Literal["raise", "return"] = "raise"
    ) -> list[Any]:
        """Waits for a job of `map` or `start`, and returns the values of its calls.

        With `partial`, it does not wait, and leaves out the calls that are not finished.
        With `errors="return"`, a failed call's exception takes the place of its value.
        """
        if errors not in ("raise", "return"):
            raise ValueError('errors must be "raise" or "return"')
        tasks = self._all_tasks([] if partial else ["--wait"])
        if not partial and not all(task.is_decided for task in tasks):
            raise Error(
                f"{self._why_unfinished()}; for the finished calls, "
                "use values(partial=True) or finished()"
            )
        values = []
        # The files of all calls arrive, even if an early one has failed.
        for task in tasks:
            self._delivery.receive(task)
        for call in finished.calls_of(tasks, self._value, with_input=False):
            if call.error is not None and errors == "raise":
                raise call.error
            values.append(call.value if call.error is None else call.error)
        return values

    def finished(self) -> list[FinishedCall]:
        """The calls that are finished so far, in their order. It does not wait for others.

        Each has `index`, `input`, `value` and `error`.
        """
        if (received := self._finished) is not None:
            return sorted(received, key=lambda call: call.index)
        tasks = self._all_tasks(["--with-input"])
        return list(finished.calls_of(tasks, self._value, with_input=True))

    def _give_up(self) -> None:
        """Ends the commands that would compute the rest of a cancelled job here."""
        with self._lock:
            self._is_cancelled = True
            for request in self._computing:
                request.interrupt()
            if self._singles:
                self._singles._give_up()

    def _control(self, verb: str, *args: str) -> None:
        """Once this job has ended, the command goes to the job of its single calls."""
        running = self._singles or self
        try:
            self._server.request(["job", verb, "--", running.id, *args]).answer()
        except Error:
            if not (latest := self._find_singles()) or latest.id == running.id:
                raise
            self._server.request(["job", verb, "--", latest.id, *args]).answer()

    def _find_singles(self) -> "Job | None":
        """Another process may have posted them, and only the results lead to them."""
        if self._finished is not None or self._follower:
            return None
        quiet = replace(self._server, shows_progress=False, recompute=0)
        reader = Job(quiet, self.id)
        with contextlib.suppress(Error), reader._bar() as bar:
            if self.status()["state"] in ("running", "complete"):
                for _ in reader._tasks(bar, []):
                    pass
        return reader._singles

    def _bar(self) -> "tqdm[Any]":
        return _progress.bar(is_shown=self._server.shows_progress)

    def _why_unfinished(self) -> str:
        job = self._singles or self
        status = job.status()
        # The status may be older than the job's end.
        state = (job._summary or {}).get("state") or status["state"]
        reason = f" ({status['reason']})" if status["reason"] else ""
        why = f"not all calls have a result: the job is {state}{reason}"
        return printable(why)

    def _all_tasks(self, flags: list[str]) -> list[Task]:
        """In their order. After a rerun, a task's last line counts."""
        self._suspects.is_stopped = False
        with self._bar() as bar:
            tasks = {task.position: task for task in self._tasks(bar, flags)}
            self._show_verdict(bar)
        return [tasks[position] for position in sorted(tasks)]

    def _tasks(self, bar: "tqdm[Any]", flags: list[str]) -> Generator[Task, None, None]:
        """Yields each task as soon as the command has verified it."""
        budget = self._sample.budget if self._sample else None
        calls: list[tuple[Task, bytes]] = []
        yield from self._stream(bar, flags, calls)
        waits = "--wait" in flags
        yield from singles.run(self, calls, bar, budget, waits=waits)

    def _stream(
        self, bar: "tqdm[Any]", flags: list[str], calls: list[tuple[Task, bytes]]
    ) -> Generator[Task, None, None]:
        """Calls that have exceeded a limit together go to `calls` instead."""
        # The task that has answered each call, by the call's key.
        owners: dict[bytes, int] = {}
        lines = self._task_lines(bar, ["--stream", "--partial", *flags])
        with contextlib.closing(lines):
            for printed in lines:
                try:
                    task = self._task_of(printed, owners)
                except VerificationFailed as error:
                    self._withdraw(error)
                    raise
                bar.total = printed["task_count"]
                if task.is_computed_here:
                    bar.set_postfix_str("computing here", refresh=False)
                bar.update(int(task.is_decided))
                if task.limit and len(task.lines) > 1:
                    calls += singles.separate(task, finished.bytes_of(printed["input"]))
                else:
                    yield task

    def _task_lines(
        self, bar: "tqdm[Any]", flags: list[str]
    ) -> Generator[dict[str, Any], None, None]:
        """Continues in a new process if the present one is killed."""
        # The outputs that have been yielded, as in `Suspects`.
        seen: dict[int, bytes] = {}
        for restarts_left in range(RESTARTS, -1, -1):
            earlier = dict(seen)
            try:
                with self._reading(flags, bar) as request:
                    for printed in self._note_lines(request):
                        number, digest = printed["task"], digest_of(printed)
                        if printed["state"] != "undecided":
                            seen[number] = digest
                        if number not in earlier:
                            yield printed
                        elif earlier[number] != digest:
                            raise revoked([number])
                return
            except ProcessEnded:
                if not restarts_left:
                    raise

    def _note_lines(self, request: Request) -> Iterator[dict[str, Any]]:
        """Yields the lines of tasks, until only the ledger is still to come."""
        is_follower = request is self._follower
        for printed in request.values():
            if "task" in printed:
                if is_follower and not printed.get("on_ledger", True):
                    self._confirmation.unconfirmed[printed["task"]] = digest_of(printed)
                yield printed
            elif "confirmed" in printed:
                for task in printed["confirmed"]:
                    self._confirmation.unconfirmed.pop(task, None)
            elif "provisional" in printed:
                self._summary, self._confirming = printed["provisional"], request
                return
            elif "summary" in printed:
                self._summary = printed["summary"]
                if is_follower:
                    self._confirmation.unconfirmed.clear()

    def _confirm(self) -> None:
        """Raises `VerificationFailed` unless the ledger has all values that were handed out."""

        def read(flags: Iterable[str]) -> Request:
            return self._server.process.request(
                ["job", "results", *flags, "--", self.id]
            )

        is_interrupted = False
        if self._confirming:
            try:
                for _ in self._note_lines(self._confirming):
                    pass
            except VerificationFailed:
                raise
            except (Error, Warning):
                self._confirming.close()
                is_interrupted = True

        if is_interrupted or self._confirmation.unconfirmed:
            summary = unconfirmed.compare(read, self._confirmation.unconfirmed)
            if is_interrupted:
                self._summary = {**summary, **(self._summary or {})}

    def _task_of(self, printed: dict[str, Any], owners: dict[bytes, int]) -> Task:
        self._suspects.note(printed)
        number, is_ok = printed["task"], printed["state"] == "ok"
        if not (printed["name"] or "").startswith(CALLS):
            # `finished` unpickles inputs, and those of other jobs may be anybody's data.
            if printed["input"] is not None:
                raise Error(NO_MAP)
            if is_ok:
                raise Error(NO_MAP + self._suspects.recompute([number], NO_MAP))
        task = finished.task_of(printed, has_flags=self._delivery.outputs.has_flags)
        # Native code may print other lines between the answers.
        keys = [key for key, answer in task.answers.items() if answer.startswith(b"{")]
        if is_ok and not keys:
            self._suspects.recompute([number], "no answers")
        if others := {owners.setdefault(key, number) for key in keys} - {number}:
            symptom = "two tasks have answered the same call"
            if remark := self._suspects.recompute([number, min(others)], symptom):
                raise Error(symptom + remark)
        return task

    def _value(
        self, task: Task, key: bytes, call: Call | None, pickles: Pickles
    ) -> Any:
        value = functools.partial(self._delivery.value, task, key, call, pickles)
        try:
            return self._suspects.read(task.number, bool(task.answers.get(key)), value)
        except VerificationFailed as error:
            self._withdraw(error)
            raise

    @contextlib.contextmanager
    def _reading(self, flags: list[str], bar: "tqdm[Any]") -> Iterator[Request]:
        """Starts `job results`. The block sets `summary`."""
        sample, waits = None, "--wait" in flags
        if waits:
            sample, self._sample = self._sample, None
            flags = [
                *flags,
                *(f"--keep-limit={one}" for one in self._server.kept_limits),
            ]
        # The command refuses this flag beside `--compute-here`.
        if sample and self._is_early and not self._server.computes_here:
            flags.append("--before-block")

        with contextlib.ExitStack() as stack:
            if sample:
                flags += stack.enter_context(sample.flags(lambda: self._summary))
            results = self._results(flags, bar, waits=waits, is_follower=bool(sample))
            request = stack.enter_context(results)
            try:
                yield request
            except VerificationFailed as error:
                self._withdraw(error)
                raise
            except ProcessEnded:
                if sample:
                    # The reading may have revealed the sample, so the next one draws its own.
                    self._sample = sample.redrawn()
                raise
            finally:
                if request is not self._confirming:
                    request.close()

    @contextlib.contextmanager
    def _results(
        self, flags: list[str], bar: "tqdm[Any]", *, waits: bool, is_follower: bool
    ) -> Iterator[Request]:
        """Starts the command, and lets `cancel` end it if it may compute tasks here."""
        has_flags = self._delivery.outputs.has_flags
        with self._lock:
            reading = self._server.reading_flags(waits=waits and not self._is_cancelled)
            args = ["job", "results", *flags, *reading, "--", self.id]
            owns_job = self._is_owned and is_follower
            request = self._server.request(
                args, bar=bar, has_flags=has_flags, owns_job=owns_job
            )
            if may_compute := "--compute-here" in reading:
                self._computing.add(request)
            if is_follower:
                self._follower, self._summary = request, None
        try:
            yield request
        except VerificationFailed:
            raise
        except Error:
            if may_compute and self._is_cancelled:
                raise Error(CANCELLED) from None
            raise
        finally:
            if may_compute:
                with self._lock:
                    self._computing.remove(request)

    def _withdraw(self, error: VerificationFailed) -> None:
        """Drops the claim that the job is verified, and completes the error."""
        error.job_id, self._summary = self.id, None
        if confirming := self._confirming:
            self._confirming = None
            confirming.close()
        # The user is told to read it again.
        if self._is_owned:
            self._server.process.disown(self.id)

    def _stop_following(self) -> None:
        if follower := (self._singles or self)._follower:
            follower.interrupt()

    def _collect(self, bar: "tqdm[Any]", file: Path) -> None:
        with self._reading(["--wait", f"--output={file}"], bar) as request:
            show = request.on_event

            def count(event: Event) -> None:
                if event.progress and event.job_id == self.id:
                    bar.total = event.progress["total"]
                    bar.update(event.progress["done"] - bar.n)
                show(event)

            request.on_event = count
            self._summary = summary = request.answer()
        bar.total, bar.n = summary["task_count"], summary["accepted"]
        self._show_verdict(bar)

    def _show_verdict(self, bar: "tqdm[Any]") -> None:
        if not self._summary or bar.disable:
            return
        count = self._summary["recomputed"]["tasks"]
        message = self._summary["verdict"]["message"]
        counted = f"{message} Recomputed tasks: {count}."
        has_room = count and _progress.fits(bar, counted)
        self._server.show_state(counted if has_room else message, bar)
        if time := self._summary.get("time"):
            bar.close()
            _progress.say(time["message"])
