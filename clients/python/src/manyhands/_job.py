"""A posted job: its progress, its verified result, and cancelling it."""

import json
import re
import tempfile
import threading
import warnings
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING, Any

from . import _answers, _progress
from ._command import Command, piped
from ._errors import Error
from ._pickling import Pickles

if TYPE_CHECKING:
    from tqdm import tqdm

# Folder of the files with the calls. The outputs of their tasks get the same names.
CALLS = "manyhands/calls"
# What the command line is busy with, or why a job waits.
STATE = re.compile(r"(.*…)|Job \w{64}: (?!\d+ tasks?$)(.*)")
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
            if "Warning: " in message:
                warnings.warn(message.replace("Warning: ", "", 1), stacklevel=1)
            elif bar is not None and (found := STATE.fullmatch(message)):
                bar.set_postfix_str(found[1] or found[2])

        noun, verb, *rest = args
        return Command([noun, verb, "--json", *self.flags, *rest], folder, on_message)


class Job:
    """A job on the server. It goes on when this program ends."""

    def __init__(self, server: Server, id: str) -> None:
        self._server = server
        #: With this, `Executor.job` returns to the job, from anywhere with the same key.
        self.id = id
        #: What was verified, once there is a result: `votes`, `task_count` and more.
        self.summary: dict[str, Any] | None = None
        self._messages: list[str] = []

    def __repr__(self) -> str:
        return f"<manyhands.Job {self.id}>"

    def status(self) -> dict[str, Any]:
        """The server's unverified view of it, with `state` and `tasks`."""
        shown = self._server.command(["job", "show", "--", self.id]).answer()
        return {**shown["job"], "reason": shown["reason"], "waiting": shown["waiting"]}

    def cancel(self) -> None:
        self._server.command(["job", "cancel", "--", self.id]).answer()

    def result(self) -> bytes:
        """Waits for the job, and returns its verified result. Ctrl-C ends only the wait."""
        with self._bar() as bar, tempfile.TemporaryDirectory() as folder:
            file = Path(folder, "result")
            self._collect(bar, [f"--output={file}"])
            return file.read_bytes()

    def values(self) -> list[Any]:
        """The same for a job of `map` or `start`: what its function has returned."""
        with self._bar() as bar:
            answers = self._answers(bar, []).values()
        if not answers:
            raise Error("this job has no values of a function: call result()")
        return [_answers.value_of(answer, None, Pickles()) for answer in answers]

    def _bar(self) -> "tqdm[Any]":
        return _progress.bar(is_shown=self._server.shows_progress)

    def _answers(self, bar: "tqdm[Any]", flags: list[str]) -> dict[bytes, bytes]:
        """As files, the outputs need no reduce stage, which would fetch the packages."""
        with tempfile.TemporaryDirectory() as folder:
            self._collect(bar, [f"--output-dir={folder}", *flags])
            files = sorted(Path(folder, CALLS).glob("*"))
            return _answers.by_key(b"".join(file.read_bytes() for file in files))

    def _collect(self, bar: "tqdm[Any]", flags: list[str]) -> None:
        watch = None
        if not bar.disable:
            watch = self._server.command(["job", "watch", "--", self.id])
            counter = threading.Thread(target=count, args=[watch, bar], daemon=True)
            counter.start()
        try:
            args = ["job", "results", "--wait", *flags, "--", self.id]
            command = self._server.command(args, bar=bar)
            self._messages = command.messages
            self.summary = summary = command.answer()
        finally:
            if watch:
                watch.interrupt()
                counter.join()
        bar.total, bar.n = summary["task_count"], summary["accepted"]
        bar.set_postfix_str("verified")


def count(watch: Command, bar: "tqdm[Any]") -> None:
    """Shows how many tasks have an answer. docs/api.md lists the events."""
    for line in piped(watch.process.stdout):
        event = json.loads(line)
        if event["event"] == "job.state":
            tasks = event["tasks"]
            bar.total = sum(tasks.values())
            bar.update(tasks["accepted"] + tasks["stored"] + tasks["failed"] - bar.n)
            bar.refresh()
        elif event["event"] == "task.accepted" and bar.n < (bar.total or 0):
            bar.set_postfix_str("", refresh=False)
            bar.update()
    watch.output()
