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
from collections.abc import Callable, Generator, Iterable
from pathlib import Path
from typing import IO, Any

from ._errors import Error, VerificationFailed
from ._forking import NO_FORK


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
            env={**os.environ, "PATH": path},
            start_new_session=True,
            encoding="utf-8",
            errors="replace",
            **streams,
        )


class Command:
    """A running command with `--json`."""

    def __init__(
        self,
        args: Iterable[str],
        folder: Path | None = None,
        on_message: Callable[[str], object] = lambda _: None,
    ) -> None:
        pipe = subprocess.PIPE
        self.process = start(
            args, folder, stdin=subprocess.DEVNULL, stdout=pipe, stderr=pipe
        )
        self.messages: list[str] = []
        self.error: dict[str, Any] | None = None
        self.on_message = on_message
        self.reader = threading.Thread(target=self.read, daemon=True)
        # Python 3.12 starts no thread in an exit handler (see `atexit.register`).
        with contextlib.suppress(RuntimeError):
            self.reader.start()

    def read(self) -> None:
        with piped(self.process.stderr) as lines:
            self.note(lines)

    def note(self, lines: Iterable[str]) -> None:
        for line in lines:
            if line.startswith('{"error":'):
                self.error = json.loads(line)["error"]
            else:
                self.messages.append(line.rstrip())
                self.on_message(line.rstrip())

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
            self.reader.join()

    def answer(self) -> Any:
        output = "".join(self.lines())
        self.check()
        return json.loads(output) if output else None

    def check(self) -> None:
        """Raises the error of a command that has ended, if it has failed."""
        if self.process.returncode != 0:
            error = self.error or {"kind": "", "message": "\n".join(self.messages)}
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
