"""A posted job: its progress, its verified result, and cancelling it."""

import contextlib
import json
import re
import tempfile
import threading
import warnings
from collections.abc import Generator, Iterable
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING, Any, Literal

from . import _finished, _progress
from ._command import Command
from ._delivery import Delivery
from ._errors import Error
from ._finished import FinishedCall, Task
from ._output import printable
from ._outputs import Outputs

if TYPE_CHECKING:
    from tqdm import tqdm

Priority = Literal["low", "normal", "high"]

# Folder of the files with the calls. Their tasks have the same names.
CALLS = "manyhands/calls"
# What the command line is busy with, or why a job waits.
STATE = re.compile(r"(.*…)|Job \w{64}: (?!\d+ tasks?$)(.*)")
# The trial's advice does not apply to a job of calls, whose tasks report lost files themselves.
LOST_FILES = "Warning: files that tasks write outside out/"
# What the command line says of a job that it has posted.
JOB_ID = re.compile(r"(?:Job |\"job_id\": ?\")([0-9a-f]{64})")


@dataclass(frozen=True)
class Server:
    """The flags that every command needs for one server."""

    flags: tuple[str, ...]
    shows_progress: bool

    def command(
        self,
        args: Iterable[str],
        folder: Path | None = None,
        bar: "tqdm[Any] | None" = None,
    ) -> Command:
        """The first two of `args` name the command."""

        def on_message(message: str) -> None:
            if folder and message.startswith(LOST_FILES):
                return
            if warning := warning_in(message):
                warnings.warn(warning, stacklevel=1)
            elif bar is not None and (found := STATE.fullmatch(message)):
                bar.set_postfix_str(found[1] or found[2])

        noun, verb, *rest = args
        return Command([noun, verb, "--json", *self.flags, *rest], folder, on_message)


class Job:
    """A job on the server. It keeps running when this program ends."""

    def __init__(self, server: Server, id: str, outputs: Outputs | None = None) -> None:
        self._server, self._delivery = server, Delivery(outputs or Outputs())
        #: With this, `Executor.job` returns to the job, from anywhere with the same key.
        self.id = id
        #: What was verified, once there is a result: `votes`, `task_count` and more.
        self.summary: dict[str, Any] | None = None
        # The calls that this process has received, unless all of them have succeeded.
        self._finished: list[FinishedCall] | None = None

    def __repr__(self) -> str:
        return f"<manyhands.Job {self.id}>"

    def status(self) -> dict[str, Any]:
        """The server's unverified view of it, with `state` and `tasks`.

        `selection_policies` lists the policy programs that its submitter has signed.
        """
        shown = self._server.command(["job", "show", "--", self.id]).answer()
        names = ("reason", "waiting", "selection_policies")
        return {**shown["job"], **{name: shown.get(name) for name in names}}

    def cancel(self) -> None:
        self._server.command(["job", "cancel", "--", self.id]).answer()

    def set_priority(self, priority: Priority) -> None:
        """Changes which of your jobs get volunteers first."""
        self._server.command(["job", "priority", "--", self.id, priority]).answer()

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
        for call in _finished.calls_of(tasks, self._delivery, with_input=False):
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
        return list(_finished.calls_of(tasks, self._delivery, with_input=True))

    def _bar(self) -> "tqdm[Any]":
        return _progress.bar(is_shown=self._server.shows_progress)

    def _why_unfinished(self) -> str:
        status = self.status()
        reason = f" ({status['reason']})" if status["reason"] else ""
        why = f"not all calls have a result: the job is {status['state']}{reason}"
        return printable(why)

    def _all_tasks(self, flags: list[str]) -> list[Task]:
        """In their order. After a rerun, a task's last line counts."""
        with self._bar() as bar:
            tasks = {task.number: task for task in self._tasks(bar, flags)}
        return [tasks[number] for number in sorted(tasks)]

    def _tasks(self, bar: "tqdm[Any]", flags: list[str]) -> Generator[Task, None, None]:
        """Yields each task as soon as the command has verified it."""
        args = ["job", "results", "--stream", "--partial", *flags, "--", self.id]
        command = self._server.command(args, bar=bar)
        with contextlib.closing(command.lines()) as lines:
            for line in lines:
                if not line.endswith("\n"):
                    continue  # The command was killed, which `check` reports.
                printed = json.loads(line)
                if "summary" in printed:
                    self.summary = printed["summary"]
                    continue
                name = printed["name"] or ""
                # `finished` unpickles inputs, and those of other jobs may be anybody's data.
                has_data = printed["state"] == "ok" or printed["input"] is not None
                if has_data and not name.startswith(CALLS):
                    raise Error("this job did not run a Python map: call result()")
                has_flags = self._delivery.outputs.has_flags
                task = _finished.task_of(printed, has_flags=has_flags)
                bar.total = printed["task_count"]
                bar.set_postfix_str("", refresh=False)
                bar.update(int(task.is_decided))
                yield task
        command.check()
        bar.set_postfix_str("verified")

    def _collect(self, bar: "tqdm[Any]", file: Path) -> None:
        watch = None
        if not bar.disable:
            watch = self._server.command(["job", "watch", "--", self.id])
            counter = threading.Thread(target=count, args=[watch, bar], daemon=True)
            counter.start()
        try:
            args = ["job", "results", "--wait", f"--output={file}", "--", self.id]
            self.summary = summary = self._server.command(args, bar=bar).answer()
        finally:
            if watch:
                watch.interrupt()
                counter.join()
        bar.total, bar.n = summary["task_count"], summary["accepted"]
        bar.set_postfix_str("verified")


def warning_in(message: str) -> str | None:
    """The text of a warning, if this line of the command is one.

    The indented log of a trial is left out, because the tasks report the same again.
    """
    if message.startswith("Warning: "):
        return message.removeprefix("Warning: ")
    is_of_tasks = message.startswith("Warnings in ") and "Warning: " in message
    return message if is_of_tasks else None


def count(watch: Command, bar: "tqdm[Any]") -> None:
    """Shows how many tasks have an answer. docs/api.md lists the events."""
    for line in watch.lines():
        event = json.loads(line)
        if event["event"] == "job.state":
            tasks = event["tasks"]
            bar.total = sum(tasks.values())
            bar.update(tasks["accepted"] + tasks["stored"] + tasks["failed"] - bar.n)
            bar.refresh()
        elif event["event"] == "task.accepted" and bar.n < (bar.total or 0):
            bar.set_postfix_str("", refresh=False)
            bar.update()
