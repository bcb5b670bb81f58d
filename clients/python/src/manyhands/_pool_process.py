"""The process `manyhands pool`, which posts and reads all jobs of an executor.

docs/reference/pool.md describes its protocol.
"""

import contextlib
import functools
import itertools
import json
import os
import queue
import subprocess
import tempfile
import threading
import weakref
from collections.abc import Callable, Iterable, Iterator
from pathlib import Path
from typing import Any

from . import _command
from ._command import Event, Failure, error_of, piped
from ._errors import Error
from ._forking import NO_FORK, keep_from_children

Reply = dict[str, Any]


class ProcessEnded(Error):
    """The process has ended in the middle of a request, for example because it was killed."""


class Request:
    """A command that the process runs. Only one thread at a time takes its replies."""

    def __init__(
        self,
        receive: Callable[[], Reply],
        interrupt: Callable[[], object],
        on_event: Callable[[Event], object],
        *,
        has_flags: bool,
    ) -> None:
        self.receive = receive
        self.on_event = on_event
        self.has_flags = has_flags
        # Any thread may call it. The request then ends with an error.
        self.interrupt = interrupt
        # For a request whose replies nobody will take.
        self.abandon = interrupt
        self.has_ended = False
        self.error: Failure | None = None
        # The job that it has posted, or has begun to post.
        self.job_id: str | None = None

    def values(self) -> Iterator[Any]:
        """What the command prints, from where the last iterator has stopped."""
        while not self.has_ended:
            reply = self.receive()
            if "value" in reply:
                yield reply["value"]
            elif "event" in reply:
                event = Event.of(reply["event"])
                if event.code == "posting":
                    self.job_id = event.job_id
                self.on_event(event)
            elif "done" in reply or "error" in reply:
                self.has_ended = True
                self.error = reply.get("error")

        if self.error and self.error["kind"] == "ended":
            raise ProcessEnded(self.error["message"])
        if self.error:
            raise error_of(self.error, has_flags=self.has_flags)

    def answer(self) -> Any:
        """For a command that prints one value."""
        with contextlib.closing(self):
            values = list(self.values())
        return values[0] if values else None

    def close(self) -> None:
        if not self.has_ended:
            self.has_ended = True
            self.abandon()


class Connection:
    """One run of the process."""

    def __init__(self, flags: Iterable[str]) -> None:
        """The caller holds `NO_FORK`."""
        self.owner = os.getpid()
        self.log = tempfile.TemporaryFile()  # noqa: SIM115
        pipe = subprocess.PIPE
        self.process = _command.start(
            ["pool", "--json", *flags], stdin=pipe, stdout=pipe, stderr=self.log
        )
        # Without a buffer, a forked process has no half of a request to write when it closes this.
        text: Any = self.process.stdin
        self.input = text.detach().detach()
        self.output = piped(self.process.stdout)
        self.process.stdin = None
        keep_from_children(self.input)

        # Reentrant, because a finalizer or a signal handler may close the connection at any time.
        self.writing = threading.RLock()
        self.reading = threading.Lock()
        self.numbers = itertools.count()
        # The replies of the requests that have not ended.
        self.open: dict[int, queue.SimpleQueue[Reply]] = {}
        # What all further requests get, once the process has ended.
        self.failure: Failure | None = None

        self.reader = threading.Thread(target=self.read, name="manyhands", daemon=True)
        # Python 3.12 starts no thread in an exit handler (see `atexit.register`).
        with contextlib.suppress(RuntimeError):
            self.reader.start()

    def is_usable(self) -> bool:
        is_own = self.owner == os.getpid()
        return is_own and not self.input.closed and self.process.poll() is None

    def register(self) -> "tuple[int, queue.SimpleQueue[Reply]]":
        number = next(self.numbers)
        replies = queue.SimpleQueue[Reply]()
        self.open[number] = replies
        if self.failure:
            replies.put({"error": self.failure})
        return number, replies

    def send(self, message: dict[str, Any]) -> None:
        """If the process has ended, the reader tells all requests."""
        if self.owner != os.getpid():
            return
        # The first line break ends what Ctrl-C may have left of an earlier message.
        line = memoryview(f"\n{json.dumps(message)}\n".encode())
        with self.writing, contextlib.suppress(OSError, ValueError):
            while line:
                line = line[self.input.write(line) :]

    def receive(self, replies: "queue.SimpleQueue[Reply]") -> Reply:
        while self.reader.ident is None and replies.empty():
            with self.reading:
                if replies.empty():
                    self.read_line()
        return replies.get()

    def read(self) -> None:
        while not self.failure:
            self.read_line()

    def read_line(self) -> None:
        line = self.output.readline()
        if not line.endswith("\n"):
            return self.fail_requests()

        reply = json.loads(line)
        if replies := self.open.get(reply["id"]):
            if "done" in reply or "error" in reply:
                self.open.pop(reply["id"], None)
            replies.put(reply)

    def fail_requests(self) -> None:
        code = self.process.wait()
        self.close_input()
        with self.log, self.output:
            self.log.seek(0)
            said = self.log.read().decode(errors="replace").strip()

        last = said.rpartition("\n")[2]
        if last.startswith('{"error":'):
            self.failure = json.loads(last)["error"]
        else:
            message = f"the command manyhands has ended with the code {code}\n{said}"
            self.failure = {"kind": "ended", "message": message.rstrip()}
        for replies in list(self.open.values()):
            replies.put({"error": self.failure})

    def close_input(self) -> None:
        """The process then cancels the jobs that it owns, and ends."""
        with self.writing:
            self.input.close()

    def wait(self) -> None:
        """After `close_input`."""
        if self.reader.ident is None:
            with self.reading:
                self.read()
        else:
            self.reader.join()


class PoolProcess:
    """Starts with the first request, and again after a fork or if it was killed."""

    def __init__(self, flags: Iterable[str]) -> None:
        self.flags = tuple(flags)
        # `NO_FORK` guards these three. Of the connections, only the last one takes requests.
        self.connections: list[Connection] = []
        self.holders: set[object] = set()
        self.is_retired = False
        weakref.finalize(self, close_all, self.connections)

    def request(
        self,
        args: Iterable[str],
        folder: Path | None = None,
        on_event: Callable[[Event], object] = lambda _: None,
        *,
        has_flags: bool = False,
        owns_job: bool = False,
    ) -> Request:
        """With `owns_job`, the job is cancelled if this Python ends first, even by a signal."""
        with NO_FORK:
            connection = self.connection()
            number, replies = connection.register()

        # Through this method, a request keeps the process alive without its executor.
        receive = functools.partial(self.receive, connection, replies)
        interrupt = functools.partial(connection.send, {"cancel": number})
        place = os.fspath(folder.absolute()) if folder else ""
        message = {"id": number, "run": [*args], "folder": place, "own": owns_job}
        connection.send(message)

        request = Request(receive, interrupt, on_event, has_flags=has_flags)
        request.abandon = functools.partial(self.abandon, connection, number)
        return request

    def abandon(self, connection: Connection, number: int) -> None:
        connection.send({"cancel": number})
        connection.open.pop(number, None)
        self.close_if_idle()

    def disown(self, job_id: str) -> None:
        """Lets a job continue after the process has ended."""
        for connection in self.connections[-1:]:
            connection.send({"disown": job_id})

    def receive(
        self, connection: Connection, replies: "queue.SimpleQueue[Reply]"
    ) -> Reply:
        reply = connection.receive(replies)
        if "done" in reply or "error" in reply:
            self.close_if_idle()
        return reply

    @contextlib.contextmanager
    def held(self) -> Iterator[None]:
        """Keeps the process between the requests of one job."""
        with NO_FORK:
            self.holders.add(holder := object())
        try:
            yield
        finally:
            with NO_FORK:
                self.holders.remove(holder)
            self.close_if_idle()

    def retire(self) -> None:
        """From now on, the process runs only while it has something to do."""
        self.is_retired = True
        self.close_if_idle()

    def close_if_idle(self) -> None:
        if not self.is_retired:
            return
        with NO_FORK:
            for connection in self.connections:
                if connection.is_usable() and not (self.holders or connection.open):
                    connection.close_input()

    def connection(self) -> Connection:
        if self.connections and self.connections[-1].is_usable():
            return self.connections[-1]

        connection = Connection(self.flags)
        running = [one for one in self.connections if not one.failure]
        self.connections[:] = [*running, connection]
        return connection


def close_all(connections: list[Connection]) -> None:
    own = [one for one in connections if one.owner == os.getpid()]
    for connection in own:
        connection.close_input()
    # At the end of the script, no job or process may outlive it. A collection must not block.
    if not threading.main_thread().is_alive():
        for connection in own:
            connection.wait()
