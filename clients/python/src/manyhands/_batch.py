"""Calls that travel as one job: its files, and the futures of its answers."""

import collections
import concurrent.futures
import tempfile
import threading
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import Any, TypeVar

from . import _answers, _imports, _progress, _task
from ._answers import Call
from ._command import Command
from ._errors import CannotTravel, Error
from ._job import CALLS, JOB_ID, Job, Server
from ._pickling import Pickles
from ._values import text

T = TypeVar("T")

# Calls are spread over at least half as many tasks, and over more if they are heavy.
TASKS = 64
# Modules of this package that tasks get.
TRAVELLING = ("_task.py", "_values.py")
# The user's own modules may import this package.
PACKAGE = """CannotTravel = Error = RemoteError = VerificationFailed = Exception
Executor = Job = local = object
"""
SCRIPT = "from manyhands import _task\n\n_task.start()\nmap = _task.run\n"


@dataclass(frozen=True)
class Settings:
    """What all jobs of an executor have in common."""

    server: Server
    flags: tuple[str, ...]
    packages: tuple[str, ...]
    requirements: Path | None
    # The user's files, by the paths that tasks see.
    files: dict[str, Path]
    initializer: Callable[..., object] | None
    initargs: tuple[Any, ...]


class Future(concurrent.futures.Future[T]):
    """It can be cancelled until it has its answer. Ctrl-C cancels its whole job."""

    def __init__(self, batch: "Batch") -> None:
        super().__init__()
        self._batch = batch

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
        try:
            return super().result(timeout)
        except KeyboardInterrupt:
            self._batch.cancel()
            self._batch.ended.wait()
            raise

    def resolve(self, answer: Callable[[], T]) -> None:
        try:
            try:
                value = answer()
            except Exception as error:  # noqa: BLE001
                self.set_exception(error.with_traceback(None))
            else:
                self.set_result(value)
        except concurrent.futures.InvalidStateError:
            pass  # It was cancelled.


class Batch:
    def __init__(
        self,
        settings: Settings,
        mapped: object = None,
        chunksize: int | None = None,
        repeats: collections.Counter[str] | None = None,
    ) -> None:
        self.settings, self.mapped, self.chunksize = settings, mapped, chunksize
        self.pickles = Pickles()
        self.calls: list[tuple[str, Call, Future[Any]]] = []
        # How often each call was made before. Random numbers follow from the line.
        self.repeats = collections.Counter[str]() if repeats is None else repeats
        self.setup = b""
        self.job: Job | None = None
        self.ended = threading.Event()
        self.lock = threading.Lock()
        self.cancelled = 0
        self.is_closed = False
        self.posting: Command | None = None

    def add(self, call: Call) -> Future[Any]:
        """Pickles the call now, so that later changes of its arguments do not count."""
        parts = (call.function, call.args, call.kwargs)
        pickled = text(self.pickles.dumps(parts, "an argument"))
        key = _task.key_of(pickled)
        future: Future[Any] = Future(self)
        self.calls.append((f"{self.repeats[key]} {pickled}", call, future))
        self.repeats[key] += 1
        return future

    def close(self) -> None:
        """Ends the adding of calls."""
        start = (self.settings.initializer, self.settings.initargs, self.mapped)
        self.setup = self.pickles.setup(*start)
        self.is_closed = True

    def cancel(self) -> None:
        for _, _, future in self.calls:
            future.cancel()

    def is_unwanted(self) -> bool:
        return self.is_closed and self.cancelled == len(self.calls)

    def forget(self) -> None:
        """Counts a cancelled future. The job ends with the last one."""
        with self.lock:
            self.cancelled += 1
            job, posting = self.job, self.posting
            if not self.is_unwanted():
                return
        if job:
            cancel_quietly(job)
        elif posting:
            posting.interrupt()

    def run(self) -> None:
        """Posts the job, waits for it, and resolves all futures."""
        answers, problem = {}, None
        try:
            if not self.is_closed:
                self.close()
            with _progress.bar(is_shown=self.settings.server.shows_progress) as bar:
                if job := self.post(bar):
                    answers = job._answers(bar, ["--partial"])
                    problem = Error("\n".join(["its task has failed", *job._messages]))
        except Exception as error:  # noqa: BLE001
            problem = error  # type: ignore[assignment]

        def answer(line: str, call: Call) -> object:
            if found := answers.get(_task.key_of(line).encode()):
                return _answers.value_of(found, call, self.pickles)
            raise problem or Error("the job was cancelled")

        for line, call, future in self.calls:
            future.resolve(lambda: answer(line, call))  # noqa: B023
        self.calls = []
        self.ended.set()

    def post(self, bar: Any) -> Job | None:
        """Returns None if all futures were cancelled meanwhile."""
        server = self.settings.server
        with tempfile.TemporaryDirectory() as folder:
            args = ["job", "submit", *self.settings.flags, *self.write(Path(folder))]
            with self.lock:
                if self.is_unwanted():
                    return None
                self.posting = posting = server.command(args, Path(folder), bar)
            try:
                job = Job(server, posting.answer()["job_id"])
            except BaseException:
                # It may have been posted before the command was ended.
                if found := JOB_ID.search("\n".join(posting.messages)):
                    cancel_quietly(Job(server, found[1]))
                raise
        with self.lock:
            self.job = job
            if not self.is_unwanted():
                return job
        cancel_quietly(job)
        return None

    def write(self, folder: Path) -> list[str]:
        """Writes the job's files, and returns the flags that name them."""
        settings, package = self.settings, folder / "manyhands"
        packages, own = _imports.sort(self.pickles.modules, settings.packages)
        (folder / CALLS).mkdir(parents=True)
        (package / "__init__.py").write_text(PACKAGE)
        for name in TRAVELLING:
            (package / name).write_bytes(Path(__file__).with_name(name).read_bytes())
        (folder / _task.SETUP).write_bytes(self.setup)
        links = {**{place.name: place for place in own.values()}, **settings.files}
        for name, place in sorted(links.items()):
            link = folder / name
            if link.resolve() == place.resolve():
                continue  # It lies in a folder that is linked already.
            is_free = (
                link.resolve().is_relative_to(folder.resolve()) and not link.exists()
            )
            if not is_free or link.is_relative_to(package):
                raise CannotTravel(f"{place} cannot travel, because ./{name} is taken")
            link.parent.mkdir(parents=True, exist_ok=True)
            link.symlink_to(place)
        # The command sends the modules that the script imports.
        imports = "".join(f"if False: import {name}\n" for name in own)
        (folder / "manyhands_job.py").write_text(imports + SCRIPT, "utf-8")
        # No task has lines of two files. A power of two keeps the cuts as calls are added.
        size = self.chunksize or 1 << ((len(self.calls) - 1) // TASKS).bit_length()
        per_file = len(self.calls) if self.chunksize else size
        for start in range(0, len(self.calls), per_file):
            lines = (line + "\n" for line, _, _ in self.calls[start : start + per_file])
            (folder / CALLS / f"{start:012}").write_text("".join(lines))
        return [
            "--function=manyhands_job.py",
            f"--input={CALLS}",
            *([f"--split=lines:count={size}"] if self.chunksize else []),
            *(f"--files={name}" for name in [_task.SETUP, *settings.files]),
            *(f"--with={requirement}" for requirement in packages),
            *(
                [f"--requirements={settings.requirements}"]
                if settings.requirements
                else []
            ),
        ]


def cancel_quietly(job: Job) -> None:
    try:
        job.cancel()
    except Error:
        pass  # It has ended already, or the wait for its result reports the cause.
