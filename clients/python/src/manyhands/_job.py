"""A posted job: its progress, its verified result, and cancelling it."""

import contextlib
import functools
import json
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
from ._command import Command, Event, run_if_killed
from ._errors import Error, VerificationFailed
from ._paths import Outputs
from ._results import finished, singles
from ._results.answers import Call
from ._results.console import printable
from ._results.delivery import Delivery
from ._results.finished import CALLS, FinishedCall, Task
from ._results.sample import Recompute, Sample
from ._results.suspects import Suspects

if TYPE_CHECKING:
    from tqdm import tqdm

Priority = Literal["low", "normal", "high"]

CANCELLED = "the job was cancelled"
NO_MAP = "this job did not run a Python map: call result()"


@dataclass(frozen=True)
class Server:
    """The flags that every command needs for one server."""

    flags: tuple[str, ...]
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

    def command(
        self,
        args: Iterable[str],
        folder: Path | None = None,
        bar: "tqdm[Any] | None" = None,
        *,
        has_flags: bool = False,
    ) -> Command:
        """The first two of `args` name the command."""

        def on_event(event: Event) -> None:
            code, text = (
                event.code,
                _hints.in_remedy(event.message, has_flags=has_flags),
            )
            # The tasks of a job of calls report lost files themselves, with other advice.
            if code == "warning" or (code == "lost_files" and not folder):
                warnings.warn(text, stacklevel=1)
            elif code == "standstill":
                self.show_standstill(
                    text if event.job_id else f"A job stands still. {text}"
                )
            elif code == "rerun":
                _progress.say(text)
            elif bar is not None and code in ("state", "few_proven"):
                self.show_state(text, bar, is_urgent=code == "few_proven")

        noun, verb, *rest = args
        return Command([noun, verb, "--json", *self.flags, *rest], folder, on_event)

    def count_volunteers(self, job_flags: Iterable[str]) -> int:
        """Those that would take a job with these flags now."""
        project = [one for one in job_flags if one.startswith("--project=")]
        return int(self.command(["node", "count", *project]).answer()["able"])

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
        #: Once there is a result: its `verdict`, `recomputed`, `time` and more. A verdict has
        #: `level`, `reason`, `remedy`, `message` and `evidence`.
        self.summary: dict[str, Any] | None = None
        # The calls that this process has received, unless all of them have succeeded.
        self._finished: list[FinishedCall] | None = None
        # Set if this process has posted the job, until it first waits for the results.
        self._sample: Sample | None = None
        self._suspects = Suspects(server.flags, id)
        # The command of that first wait.
        self._follower: Command | None = None
        # Guards the three attributes below it.
        self._lock = threading.Lock()
        self._is_cancelled = False
        # The running commands that may compute tasks here.
        self._computing: set[Command] = set()
        # The latest job with single calls of this one.
        self._singles: Job | None = None

    def __repr__(self) -> str:
        return f"<manyhands.Job {self.id}>"

    def status(self) -> dict[str, Any]:
        """The server's unverified view of it, with `state`, `tasks` and `verdict`.

        `selection_policies` lists the policy programs that its submitter has signed, and
        `time_line` says where its time goes. The view may be a second old.
        """
        shown = self._server.command(["job", "show", "--", self.id]).answer()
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

    def _cancelled_if_killed(self) -> contextlib.AbstractContextManager[None]:
        return run_if_killed(["job", "cancel", *self._server.flags, "--", self.id])

    def _give_up(self) -> None:
        """Ends the commands that would compute the rest of a cancelled job here."""
        with self._lock:
            self._is_cancelled = True
            for command in self._computing:
                command.interrupt()
            if self._singles:
                self._singles._give_up()

    def _control(self, verb: str, *args: str) -> None:
        """Once this job has ended, the command goes to the job of its single calls."""
        running = self._singles or self
        try:
            self._server.command(["job", verb, "--", running.id, *args]).answer()
        except Error:
            if not (latest := self._find_singles()) or latest.id == running.id:
                raise
            self._server.command(["job", verb, "--", latest.id, *args]).answer()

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
        state = (job.summary or {}).get("state") or status["state"]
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
        with (
            self._reading(["--stream", "--partial", *flags], bar) as command,
            contextlib.closing(command.lines()) as lines,
        ):
            for line in lines:
                if not line.endswith("\n"):
                    continue  # The command was killed, which `check` reports.
                printed = json.loads(line)
                if "summary" in printed:
                    self.summary = printed["summary"]
                    continue
                task = self._task_of(printed, owners)
                bar.total = printed["task_count"]
                if task.is_computed_here:
                    bar.set_postfix_str("computing here", refresh=False)
                bar.update(int(task.is_decided))
                if task.limit and len(task.lines) > 1:
                    calls += singles.separate(task, finished.bytes_of(printed["input"]))
                else:
                    yield task
            command.check()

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
    def _reading(self, flags: list[str], bar: "tqdm[Any]") -> Iterator[Command]:
        """Starts `job results`. The block sets `summary`."""
        sample, waits = None, "--wait" in flags
        if waits:
            sample, self._sample = self._sample, None
            flags = [
                *flags,
                *(f"--keep-limit={one}" for one in self._server.kept_limits),
            ]
        with contextlib.ExitStack() as stack:
            if sample:
                flags += stack.enter_context(sample.flags(lambda: self.summary))
            command = stack.enter_context(self._results(flags, bar, waits=waits))
            if sample:
                self._follower, self.summary = command, None
            try:
                yield command
            except VerificationFailed as error:
                self._withdraw(error)
                raise
            except Error as error:
                self._respell(error)
                raise

    @contextlib.contextmanager
    def _results(
        self, flags: list[str], bar: "tqdm[Any]", *, waits: bool
    ) -> Iterator[Command]:
        """Starts the command, and lets `cancel` end it if it may compute tasks here."""
        has_flags = self._delivery.outputs.has_flags
        with self._lock:
            reading = self._server.reading_flags(waits=waits and not self._is_cancelled)
            args = ["job", "results", *flags, *reading, "--", self.id]
            command = self._server.command(args, bar=bar, has_flags=has_flags)
            if may_compute := "--compute-here" in reading:
                self._computing.add(command)
        try:
            yield command
        except VerificationFailed:
            raise
        except Error:
            if may_compute and self._is_cancelled:
                raise Error(CANCELLED) from None
            raise
        finally:
            if may_compute:
                with self._lock:
                    self._computing.remove(command)

    def _respell(self, error: Error) -> None:
        has_flags = self._delivery.outputs.has_flags
        error.args = (_hints.in_message(str(error), has_flags=has_flags),)

    def _withdraw(self, error: VerificationFailed) -> None:
        """Drops the claim that the job is verified, and completes the error."""
        self._respell(error)
        error.job_id, self.summary = self.id, None

    def _stop_following(self) -> None:
        if follower := (self._singles or self)._follower:
            follower.interrupt()

    def _collect(self, bar: "tqdm[Any]", file: Path) -> None:
        watch = None
        if not bar.disable:
            watch = self._server.command(["job", "watch", "--", self.id])
            counter = threading.Thread(target=count, args=[watch, bar], daemon=True)
            counter.start()
        try:
            with self._reading(["--wait", f"--output={file}"], bar) as command:
                self.summary = summary = command.answer()
        finally:
            if watch:
                watch.interrupt()
                counter.join()
        bar.total, bar.n = summary["task_count"], summary["accepted"]
        self._show_verdict(bar)

    def _show_verdict(self, bar: "tqdm[Any]") -> None:
        if not self.summary or bar.disable:
            return
        count = self.summary["recomputed"]["tasks"]
        message = self.summary["verdict"]["message"]
        counted = f"{message} Recomputed tasks: {count}."
        has_room = count and _progress.fits(bar, counted)
        self._server.show_state(counted if has_room else message, bar)
        if time := self.summary.get("time"):
            bar.close()
            _progress.say(time["message"])


def count(watch: Command, bar: "tqdm[Any]") -> None:
    """Shows how many tasks have an answer. docs/reference/api.md lists the events."""
    for line in watch.lines():
        event = json.loads(line)
        if event["event"] == "job.state":
            tasks = event["tasks"]
            bar.total = sum(tasks.values())
            bar.update(tasks["accepted"] + tasks["stored"] + tasks["failed"] - bar.n)
            bar.refresh()
        elif event["event"] == "task.accepted" and bar.n < (bar.total or 0):
            bar.update()
