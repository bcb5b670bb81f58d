"""Runs the command `manyhands`, which signs, verifies and reduces."""

import contextlib
import io
import json
import os
import shutil
import signal
import subprocess
import sys
import sysconfig
import threading
from collections.abc import Callable, Generator, Iterable, Sequence
from dataclasses import dataclass
from typing import IO, Any

from . import _hints
from ._errors import Error, ServerUnavailable, VerificationFailed
from ._forking import NO_FORK, keep_from_children

# The field `error` of a command's last line.
Failure = dict[str, Any]


@dataclass(frozen=True)
class Event:
    """A message of the command. docs/reference/pool.md has the codes."""

    code: str
    message: str
    job_id: str | None = None
    remedies: Sequence[_hints.Remedy] = ()
    # `done` and `total`.
    progress: dict[str, int] | None = None

    @staticmethod
    def of(fields: dict[str, Any]) -> "Event":
        remedies, progress = fields.get("remedies", ()), fields.get("progress")
        return Event(
            fields["code"], fields["message"], fields["job_id"], remedies, progress
        )


def error_of(failure: Failure, *, has_flags: bool) -> Error:
    """Its message spells options as the user has to give them."""
    remedies = failure.get("remedies", ())
    message = _hints.respelled(failure["message"], remedies, has_flags=has_flags)
    # Unlike other outages, a missing block concerns values that the script has already.
    if failure["kind"] != "verification_failed" and failure.get("cause") != "no_block":
        is_outage = failure["kind"] == "unreachable"
        return ServerUnavailable(message) if is_outage else Error(message)

    error = VerificationFailed(message)
    error.tasks, error.verdict = tuple(failure.get("tasks", ())), failure.get("verdict")
    return error


def binary() -> str:
    """That of the wheel, or else the one on the search path."""
    schemes = [sysconfig.get_default_scheme(), sysconfig.get_preferred_scheme("user")]
    folders = [sysconfig.get_path("scripts", scheme) for scheme in schemes]
    found = shutil.which(
        "manyhands", path=os.pathsep.join([*folders, *os.get_exec_path()])
    )
    if not found:
        raise Error(
            "the command manyhands is not on the PATH: install its package or its wheel, "
            "or in a clone run: cargo install --locked --path manyhands"
        )
    return os.path.abspath(found)


def start(
    args: Iterable[str],
    wrapper: Iterable[str] = (),
    variables: dict[str, str] | None = None,
    **streams: Any,
) -> "subprocess.Popen[str]":
    """Ctrl-C reaches only Python, which then decides what becomes of the process."""
    # So the command finds the pip of this environment.
    path = os.pathsep.join([os.path.dirname(sys.executable), *os.get_exec_path()])
    if sys.platform == "win32":
        streams["creationflags"] = subprocess.CREATE_NEW_PROCESS_GROUP
    with NO_FORK:
        return subprocess.Popen(  # noqa: S603
            [*wrapper, binary(), *args],
            env={**os.environ, "PATH": path, **(variables or {})},
            start_new_session=True,
            encoding="utf-8",
            errors="replace",
            **streams,
        )


class Command:
    """A command with `--json` in its own process, for work other than an executor's jobs.

    It ends with this process, which holds its input.
    """

    def __init__(
        self,
        args: Iterable[str],
        on_event: Callable[[Event], object] = lambda _: None,
        *,
        has_flags: bool = False,
    ) -> None:
        pipe, variables = subprocess.PIPE, {"MANYHANDS_CLIENT": "1"}
        with NO_FORK:
            self.process = start(
                args, (), variables, stdin=pipe, stdout=pipe, stderr=pipe
            )
            # `communicate` would close it at once.
            self.input, self.process.stdin = piped(self.process.stdin), None
            keep_from_children(self.input)
        self.events: list[Event] = []
        self.error: Failure | None = None
        self.on_event, self.has_flags = on_event, has_flags
        self.reader = threading.Thread(target=self.read, daemon=True)
        # Python 3.12 starts no thread in an exit handler (see `atexit.register`).
        with contextlib.suppress(RuntimeError):
            self.reader.start()

    @property
    def messages(self) -> list[str]:
        return [event.message for event in self.events]

    def read(self) -> None:
        with piped(self.process.stderr) as lines:
            self.note(lines)

    def note(self, lines: Iterable[str]) -> None:
        for line in lines:
            if line.startswith('{"error":'):
                self.error = json.loads(line)["error"]
                continue
            event = Event("note", line.rstrip())
            if line.startswith('{"event":'):
                event = Event.of(json.loads(line)["event"])
            self.events.append(event)
            self.on_event(event)

    def interrupt(self) -> None:
        if sys.platform == "win32":
            try:
                self.process.send_signal(signal.CTRL_BREAK_EVENT)
            except OSError:  # The event needs a console that both processes share.
                self.process.terminate()
        else:
            self.process.send_signal(signal.SIGINT)

    def lines(self) -> Generator[str, None, None]:
        """Its output, until it ends. Ends the command if the reading is interrupted."""
        if self.reader.ident is None:
            output, messages = self.process.communicate()
            self.input.close()
            self.note(messages.splitlines())
            yield from io.StringIO(output)
            return
        try:
            with piped(self.process.stdout) as stdout:
                yield from stdout
        except BaseException:
            self.interrupt()
            raise
        finally:
            self.process.wait()
            self.input.close()
            self.reader.join()

    def answer(self) -> Any:
        output = "".join(self.lines())
        self.check()
        return json.loads(output) if output else None

    def check(self) -> None:
        """Raises the error of a command that has ended, if it has failed."""
        if self.process.returncode != 0:
            failure = self.error or {"kind": "", "message": "\n".join(self.messages)}
            raise error_of(failure, has_flags=self.has_flags)


def piped(stream: IO[str] | None) -> IO[str]:
    if stream is None:
        raise ValueError("the stream is not a pipe")
    return stream
