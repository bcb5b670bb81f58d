"""A job of pieces, whose answers have no effect on this machine until they are accepted."""

import dataclasses
import json
import threading
from collections.abc import Callable
from pathlib import Path
from typing import Any

from .. import _hints, _job_files
from .._batch import Batch, Settings
from .._capture import own_modules
from .._errors import Error, ResultDiffers, ServerUnavailable, VerificationFailed
from .._guest.obstacles import OF_CALLS_ONLY
from .._job import Job
from .._paths import Outputs
from .._processes import HISTORY
from .._results import answers
from .._results.delivery import Delivery, Record
from .._results.finished import Task
from .._results.searches import Searches
from .placing import Piece
from .shapes import Shape

CREDENTIALS = (
    "it would send what looks like a credential: {}. Keep credentials out of the data and the "
    "modules that it uses. To send it anyway, pass {}."
)


class Unusable(Error):
    """Why a piece must run at home. The user hears of each `topic` once."""

    def __init__(self, text: str, topic: object = None) -> None:
        super().__init__(text)
        self.topic = topic or text


class Stateful(Unusable):
    """A call has changed a variable, so the values of other calls may depend on it."""


class StrictSearches(Searches):
    def refusal(self, spelled: str, pattern: str, start: Path, path: Path) -> Error:
        advice, shown = (
            self.advice(spelled, pattern, start, path),
            self.outputs.shown(path),
        )
        return Unusable(f"volunteers do not have {shown}: {advice}", path.parent)


class StrictDelivery(Delivery):
    """Refuses a piece that has missed or written a file. It saves nothing."""

    def __init__(self, outputs: Outputs) -> None:
        super().__init__(outputs)
        self.searches = StrictSearches(outputs, lambda _: False)

    def warn(self, path: Path, folder: str | None) -> None:
        if not path.is_dir():
            raise Unusable(f"they write {self.outputs.shown(path)}", "writing")

    def store_all(self, record: Record, refused: dict[bytes, Error]) -> None:
        for folder, inner in record.files:
            self.warn(folder / inner, None)

    def receive(self, task: Task) -> None:
        super().receive(task)
        for error in self.errors.values():
            raise error


@dataclasses.dataclass
class Answer:
    job: Job
    task: int
    # The values, and the same as `_guest.values` has encoded them.
    values: list[Any]
    encoded: list[Any]
    shape: Shape
    # The checksums of the state that the calls have seen.
    state: dict[str, int]
    # The variables among it whose modules the calls have imported, and may have changed unseen.
    imported: list[str]
    # Functions that show what the calls have printed.
    output: list[Callable[[], object]]


class PieceBatch(Batch):
    """Each of its calls is a piece. It reports its events to `Offer`."""

    # `Offer` holds back only the last value until the job's final check.
    is_early = False

    def __init__(
        self, settings: Settings, mapped: object, notify: Callable[..., object]
    ) -> None:
        super().__init__(settings, HISTORY, mapped, 1)
        self.notify, self.pieces = notify, list[Piece]()
        self.on_post: Callable[[Job], object] = id
        self.is_finishing = False
        # The result of `own_modules.first_unsent` for each list that tasks have reported.
        self.unsent: dict[str, str | None] = {}
        # The workers at home have shown it.
        self.snapshots[0].pickles.has_shown_initializer = True

    def check_credentials(self, snapshot: Any) -> None:
        """Staying at home does no harm, so a guess is enough."""
        found = {
            name: place
            for name, place in snapshot.pickles.credentials.items()
            if name not in self.settings.secrets.names
        }
        if found:
            names = ", ".join(f"{name} in {place}" for name, place in found.items())
            has_flags = self.settings.outputs.has_flags
            option = _hints.option("include_secrets", *found, has_flags=has_flags)
            raise Unusable(CREDENTIALS.format(names, option))

    def check_differences(self, snapshot: Any) -> None:
        """`packing.check_arrays` looks for shared arrays."""
        self.check_credentials(snapshot)
        if snapshot.differences and "variables" not in self.settings.accepted:
            raise Unusable(snapshot.differences[0])

    def run(self) -> None:
        future = self.calls[0][2]
        try:
            super().run()
        finally:
            has_failed = not (self.is_finishing or future.cancelled())
            self.notify(
                "ended", self, self.failure or (has_failed and future.exception(0))
            )
            self.notify, self.pieces = lambda *_: None, []

    def withdraw(self, error: VerificationFailed) -> None:
        super().withdraw(error)
        self.failure = error

    def follow(self, job: Job, bar: Any) -> None:
        job._finished = None
        try:
            self.on_post(job)
            if last := super().follow(job, bar):
                self.deliver(job, last)
        except Exception:
            self.is_finishing = False
            self.notify("abandoned", job)
            raise
        self.is_finishing |= not self.pending
        if self.is_finishing:
            self.pending = {}

    def finish(self, *, verifies: bool) -> None:
        """Cancels the job in the background. Its final check goes on if it `verifies`."""
        self.is_finishing = True
        job = self.job
        if verifies and job:
            notify = self.notify
            in_background(lambda: cancel(job) and notify("reached"))
        else:
            in_background(self.cancel)

    def deliver(self, job: Job, task: Task) -> None:
        # A variable can carry what a piece has missed to the later pieces of its task.
        missed: Unusable | None = None
        for key in task.keys:
            if (index := self.pending.pop(key, None)) is not None:
                piece = self.pieces[index]
                outcome = missed or self.outcome(job, task, key, piece)
                missed = outcome if isinstance(outcome, Unusable) else None
                if piece.is_waiting or piece.is_probe or isinstance(outcome, Stateful):
                    self.notify("answered", piece, outcome)

    def outcome(
        self, job: Job, task: Task, key: bytes, piece: Piece
    ) -> Answer | Exception:
        if task.failure:
            lines = task.failure.splitlines()
            advice = f". {lines[-1]}" if task.limit else ""
            return Unusable(lines[0] + advice, task.limit or "task")
        try:
            answer: Answer = job._suspects.read(
                task.number,
                bool(task.answers.get(key)),
                lambda: self.read(job, task, key, piece),
            )
        except VerificationFailed:
            raise
        except Exception as error:  # noqa: BLE001
            return error
        return answer

    def read(self, job: Job, task: Task, key: bytes, piece: Piece) -> Answer:
        outputs, text = self.settings.outputs, task.answers.get(key, b"")
        pickles, has_flags = self.snapshots[0].pickles, outputs.has_flags
        values, error, output = answers.read(text, None, pickles, has_flags=has_flags)
        self.check_modules(text)
        records = {key: task.records[key]} if key in task.records else {}
        task = Task(task.number, {}, [], records=records)
        (delivery := StrictDelivery(outputs)).receive(task)
        if isinstance(error, FileNotFoundError):
            delivery.explain(error, key)
        if isinstance(error, MemoryError):
            more = _hints.limits({"memory": "1GiB"}, has_flags=has_flags)
            raise Unusable(f"they need more memory: pass {more}")
        data = json.loads(text)
        if error is not None and not isinstance(error, ResultDiffers):
            raise error
        try:
            findings, encoded = data["findings"], data["value"][1:]
            obstacle = reason_of(data, has_flags=has_flags) or findings["loss"]
            shape, state = Shape(encoded), dict(findings["state"])
            changed, imported = findings["changed"], [*map(str, findings["imported"])]
        except Exception:  # noqa: BLE001
            raise Error(answers.MALFORMED) from None
        if changed:
            name = str(changed)[:200].removeprefix("__main__.")
            raise Stateful(f"it changes {name}, which workers keep between calls")
        if obstacle:
            raise Unusable(str(obstacle)[:1000])
        if type(values) is not list or len(values) != piece.count:
            raise Error(answers.MALFORMED)
        if any(one[0] == "cut" for one in data.get("output", [])):
            raise Unusable("they print more than a task can return")
        return Answer(job, task.number, values, encoded, shape, state, imported, output)

    def check_modules(self, answer: bytes) -> None:
        if b',"missed":' not in answer:
            return
        if (missed := json.loads(answer).get("missed", "")) not in self.unsent:
            sent = _job_files.needed_modules(self) or {}
            self.unsent[missed] = own_modules.first_unsent(missed, sent)
        if module := self.unsent[missed]:
            raise Unusable(
                f"they look for your module {module}, which was not sent: to send it, "
                "import it with an import statement in the function or its module",
                "module",
            )


def reason_of(answer: dict[str, Any], *, has_flags: bool) -> str | None:
    if not answers.has_obstacle(answer):
        return None
    topic, reason, _ = map(str, answer["obstacle"])
    if topic in OF_CALLS_ONLY:
        return reason
    return f"{reason}. {_hints.accepting(topic, has_flags=has_flags)}"


def cancel(job: Job) -> bool:
    """Returns whether the server has answered, if only that the job has ended already."""
    try:
        job.cancel()
    except Error as error:
        return not isinstance(error, ServerUnavailable)
    return True


def in_background(work: Callable[[], object]) -> None:
    try:
        threading.Thread(target=work, name="manyhands", daemon=True).start()
    except RuntimeError:  # Python 3.12 starts no thread while it exits.
        work()
