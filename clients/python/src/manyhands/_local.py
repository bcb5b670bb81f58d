"""A server with volunteers on this machine, for trying things out."""

import os
import shutil
import subprocess
import sys
import tempfile
import weakref
from pathlib import Path
from typing import Any

from ._command import Command, Event, piped, start
from ._errors import Error, VerificationFailed
from ._executor import Executor, flags_of, wheels_of

# Ends a process when its standard input closes, so also when this Python is killed.
SHELL_GUARD = '"$@" & exec >&-; read _; kill -9 $!; wait'
PYTHON_GUARD = """import os, subprocess, sys, threading
child = subprocess.Popen(sys.argv[1:], stdin=subprocess.DEVNULL)
threading.Thread(target=lambda: (os.read(0, 1), child.kill())).start()
os._exit(child.wait())
"""
UNTIL_CLOSED = (
    [sys.executable, "-ISc", PYTHON_GUARD]
    if sys.platform == "win32"
    else ["/bin/sh", "-c", SHELL_GUARD, "sh"]
)


class LocalExecutor(Executor):
    def __init__(
        self, url: str, stop: "weakref.finalize[..., Any] | None", **options: Any
    ) -> None:
        super().__init__(url, **options)
        self._stop = stop

    def shutdown(self, wait: bool = True, *, cancel_futures: bool = False) -> None:
        """Also ends the server. Without `wait` that happens when Python ends."""
        try:
            super().shutdown(wait, cancel_futures=cancel_futures)
        except VerificationFailed:
            self._stop_server()
            raise
        if wait:
            self._stop_server()

    def _stop_server(self) -> None:
        if self._stop:
            self._stop()


def stop(processes: "list[subprocess.Popen[str]]", folder: Path) -> None:
    for process in reversed(processes):
        piped(process.stdin).close()
        process.wait()
    shutil.rmtree(folder, ignore_errors=True)


def address_of(server: "subprocess.Popen[str]", log: Path) -> str:
    with piped(server.stdout) as lines:
        if url := lines.readline().strip():
            return url
    raise Error("the server failed to start:\n" + log.read_text("utf-8"))


def require_server() -> None:
    """A build without the feature `server` refuses `serve` with any arguments."""
    command = Command(["serve", "--help"])
    list(command.lines())
    if command.process.returncode != 0:
        raise Error(
            "manyhands.local() needs a server, which this installation cannot start. Use "
            "manyhands.Executor(URL) with the address of a running server.\n"
            + "\n".join(command.messages)
        )


def program(flags: list[str]) -> str:
    """The file of the program. Making it takes a while, once, so the user is told."""

    def tell(event: Event) -> None:
        if event.code != "note":
            print(event.message, file=sys.stderr)

    args = ["program", "add-python", "--local", "--json", *flags]
    file: str = Command(args, on_event=tell).answer()["file"]
    return file


def local(volunteers: int = 2, *, numpy: bool = False, **options: Any) -> Executor:
    """Starts a server with volunteers, and returns an executor for it.

    All votes come from this machine, so it is slower than a plain `map`. `pool.url` is
    its page. `numpy` adds numpy, and other options are those of `Executor`. The server
    and its data are gone after `shutdown`.
    """
    if volunteers < options.get("trust", 3) // 2 + 1:
        raise ValueError("more than half of `trust` volunteers are needed for a result")
    require_server()
    wheels = flags_of(wheels=wheels_of(options.get("wheels")))
    programs = [program(wheels), *([program(["--numpy", *wheels])] if numpy else [])]
    folder = Path(tempfile.mkdtemp(prefix="manyhands-"))
    processes: list[subprocess.Popen[str]] = []
    # The class lives until Python ends, and so does a server that nobody shuts down.
    finalizer = weakref.finalize(LocalExecutor, stop, processes, folder)
    try:
        data = f"--data={folder}/server"
        pipe, nowhere = subprocess.PIPE, subprocess.DEVNULL
        args = ["serve", data, "--listen=127.0.0.1:0"]
        with open(folder / "log", "w") as log:
            processes.append(
                start(args, UNTIL_CLOSED, stdin=pipe, stdout=pipe, stderr=log)
            )
        url = address_of(processes[0], folder / "log")
        slots = max(1, (os.cpu_count() or 1) // volunteers)
        for number in range(volunteers):
            args = [
                "volunteer",
                f"--url={url}",
                f"--data={folder}/{number}",
                f"--slots={slots}",
                "--priority=normal",
            ]
            processes.append(
                start(args, UNTIL_CLOSED, stdin=pipe, stdout=nowhere, stderr=nowhere)
            )
        for file in programs:
            Command(["program", "add", "--json", f"--url={url}", data, file]).answer()
        return LocalExecutor(url, finalizer, data=folder / "server", **options)
    except BaseException:
        finalizer()
        raise
