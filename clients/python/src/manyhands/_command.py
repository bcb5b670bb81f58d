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
from collections.abc import Callable, Generator, Iterable, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import IO, Any

from ._errors import Error, ServerUnavailable, VerificationFailed
from ._forking import NO_FORK, keep_from_children

# Waits until its input ends, and then gives the command in its arguments five seconds.
GUARD = """import subprocess, sys
sys.stdin.read()
subprocess.run(sys.argv[1:], timeout=5)
"""


@dataclass(frozen=True)
class Event:
    """A message of the command. crates/terminal/src/event.rs has the codes."""

    code: str
    message: str
    job_id: str | None = None

    @staticmethod
    def of_line(line: str) -> "Event":
        if line.startswith('{"event":'):
            fields = json.loads(line)["event"]
            return Event(fields["code"], fields["message"], fields["job_id"])
        # Commands up to version 0.5.0 print only sentences.
        is_warning = line.startswith(("Warning: ", "Warnings in "))
        text = line.rstrip().removeprefix("Warning: ")
        return Event("warning" if is_warning else "note", text)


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
    folder: Path | None = None,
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
            cwd=folder,
            env={**os.environ, "PATH": path, **(variables or {})},
            start_new_session=True,
            encoding="utf-8",
            errors="replace",
            **streams,
        )


@contextlib.contextmanager
def run_if_killed(args: Iterable[str]) -> Iterator[None]:
    """Runs a command if this process ends within the block, even by a signal."""
    # The executable of a frozen application would start that application again.
    if not sys.executable or getattr(sys, "frozen", False):
        yield
        return
    python, nowhere = [sys.executable, "-ISc", GUARD], subprocess.DEVNULL
    with NO_FORK:
        guard = start(
            args, None, python, stdin=subprocess.PIPE, stdout=nowhere, stderr=nowhere
        )
        keep_from_children(piped(guard.stdin))
    with guard:
        try:
            yield
        finally:
            guard.kill()


class Command:
    """A running command with `--json`. It ends with this process, which holds its input."""

    def __init__(
        self,
        args: Iterable[str],
        folder: Path | None = None,
        on_event: Callable[[Event], object] = lambda _: None,
    ) -> None:
        pipe, variables = subprocess.PIPE, {"MANYHANDS_CLIENT": "1"}
        with NO_FORK:
            self.process = start(
                args, folder, (), variables, stdin=pipe, stdout=pipe, stderr=pipe
            )
            # `communicate` would close it at once.
            self.input, self.process.stdin = piped(self.process.stdin), None
            keep_from_children(self.input)
        self.events: list[Event] = []
        self.error: dict[str, Any] | None = None
        self.on_event = on_event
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
            else:
                self.events.append(event := Event.of_line(line))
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
            error = self.error or {"kind": "", "message": "\n".join(self.messages)}
            if error["kind"] == "unreachable":
                raise ServerUnavailable(error["message"])
            if error["kind"] != "verification_failed":
                raise Error(error["message"])
            failure = VerificationFailed(error["message"])
            failure.tasks = tuple(error.get("tasks", ()))
            failure.verdict = error.get("verdict")
            raise failure


def piped(stream: IO[str] | None) -> IO[str]:
    if stream is None:
        raise ValueError("the stream is not a pipe")
    return stream
