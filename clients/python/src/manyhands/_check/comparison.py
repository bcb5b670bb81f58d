"""Runs one call of a job on the user's machine too, and notices if volunteers get another value."""

import contextlib
import copy
import functools
import json
import os
import secrets
import subprocess
import sys
import threading
import warnings
from collections.abc import Callable
from typing import TYPE_CHECKING, Any

from .. import _command, _job_files, _sizing, _windows
from .._report import report
from .._results.console import printable
from . import call_process
from .differences import Difference, brief, cut, first_difference, order, shown

if TYPE_CHECKING:
    from .._batch import Batch

# The confinement, the scratch folder or a package that only volunteers have may cause these.
# `shutil.copytree` keeps only the text of a `PermissionError`.
EXCUSED = ("PermissionError", "[Errno 13]", "FileNotFoundError", "ModuleNotFoundError")
# Volunteers lack a file, a package or memory. The call's exception has better advice.
EXPLAINED = ("FileNotFoundError", "ImportError", "ModuleNotFoundError", "MemoryError")
PROCESSORS = ("x86_64", "aarch64")
CAUSES = (
    "On volunteers, floats are rounded differently, which a computation can amplify, and sets "
    "have another order (use sorted). See the page /docs/python-differences.md of your server."
)

# Each check that is running or could not run, by the name and the code of its function.
claims: dict[tuple[str, object], "Check"] = {}
# Takes the function that describes a difference. See `Check.compare`.
OnDifference = Callable[[Callable[[str], str]], object]


@functools.cache
def can_confine() -> bool:
    """Raises an error if the obstacle is the binary, not the system."""

    def succeeds(*args: str) -> bool:
        null = subprocess.DEVNULL
        return not _command.start(args, stdin=null, stdout=null, stderr=null).wait()

    is_supported = sys.platform == "linux" and os.uname().machine in PROCESSORS
    if not is_supported or sys.maxsize < 1 << 32:
        return False
    # A system may end a process that even asks, so exit codes cannot tell the two apart.
    if not succeeds("confine", "--help"):
        raise ChildProcessError(f"{_command.binary()} is too old to confine the call")
    return succeeds("confine")


class Check:
    """The check of one job. No method waits for the call, only for the sandbox."""

    def __init__(self) -> None:
        self.name = self.line = self.off_option = ""
        self.code: object = None
        self.on_difference: OnDifference | None = None
        # Guards the three attributes below it.
        self.lock = threading.RLock()
        self.is_stopped = False
        # The answers of the runs on this machine, and that of the volunteers.
        self.ours: list[bytes] = []
        self.theirs: bytes | None = None
        self.thread = threading.Thread(target=self.run, name="manyhands", daemon=True)

    def start(self, batch: "Batch") -> None:
        """The batch must be closed."""
        # The executable of a frozen application would start that application again.
        has_python = sys.executable and not getattr(sys, "frozen", False)
        if batch.settings.check is False or not batch.calls or not has_python:
            return
        has_flags = batch.settings.outputs.has_flags
        self.off_option = "--no-check" if has_flags else "check=False"
        self.index = index_of_call(batch)
        chosen = self.line, call, _ = batch.calls[self.index]
        function = call.unwrapped(batch.mapped).function
        self.name = str(getattr(function, "__qualname__", type(function).__qualname__))
        self.code, self.input = getattr(function, "__code__", None), call.input
        if claims.setdefault((self.name, self.code), self) is self:
            # The job's thread empties the batch when it ends.
            self.batch = copy.copy(batch)
            self.batch.calls = [chosen]
            self.first_calls = batch.calls[: _sizing.TASKS]
            # Python 3.12 starts no thread while it exits.
            with contextlib.suppress(RuntimeError):
                self.thread.start()

    def compare(self, line: str, answer: bytes, on_difference: OnDifference) -> None:
        """Takes the volunteers' answer to any call of the job.

        After a difference, `on_difference` gets a function that takes a remark for the
        message. That returns the message, which is empty if no error is due.
        """
        if line == self.line:
            with self.lock:
                self.theirs, self.on_difference = answer, on_difference
                self.judge()

    def stop(self, *, has_warned: bool = False) -> None:
        with self.lock:
            key = self.name, self.code
            if not self.is_stopped and not has_warned and claims.get(key) is self:
                del claims[key]
            self.is_stopped, self.ours, self.theirs = True, [], None
            self.input = self.on_difference = None

    def run(self) -> None:
        """The second run cannot wait for a difference: the job may end with that answer."""
        is_demanded = True  # a binary that is too old is always reported
        try:
            # The function's last check is about to return its processes.
            runners = self.batch.settings.runners
            if earlier := runners.exchange((self.name, self.code), self.thread):
                earlier.join()
            if not can_confine() and not self.batch.settings.check:
                return
            is_demanded = bool(self.batch.settings.check)
            if _windows.IS_WINDOWS:
                raise ChildProcessError("the check needs fork, which Windows lacks")
            # The first run has the volunteers' random numbers and key for hashing strings.
            # The second has others, like any new process.
            for seed, hash_seed in [(seed_of(self.batch), "0"), (None, "1")]:
                answer = self.call(seed, hash_seed)
                with self.lock:
                    self.ours.append(answer)
                    self.judge()
                    if self.is_stopped:
                        return
        except Exception as error:  # noqa: BLE001
            with self.lock:
                if is_demanded and not self.is_stopped:
                    self.warn(f"{self.name} was not checked on this machine: {error}")
        finally:
            del self.batch, self.first_calls

    def call(self, seed: str | None, hash_seed: str) -> bytes:
        settings = self.batch.settings
        request: dict[str, object] = {
            "path": [str(os.path.abspath(one)) for one in sys.path],
            "argv": list(map(str, sys.argv)),
            "seed": seed,
            "outputs": settings.outputs.aliases(),
        }
        confiner = _command.binary() if can_confine() else None
        variables = {"PYTHONHASHSEED": hash_seed, **os.environ, "MPLBACKEND": "agg"}
        with settings.runners.lend(confiner, variables) as runner:
            if not self.is_stopped:
                self.add_earlier_calls()
            if self.is_stopped:
                runner.is_reusable = bool(confiner)
                return b""
            _job_files.write(self.batch, runner.folder / call_process.JOB, runner.guest)
            line = runner.call(request, lambda: self.is_stopped)
        return line.partition(b" ")[2].partition(b"\t")[0]

    def add_earlier_calls(self) -> None:
        """The checked call must find what the earlier calls of its task have left in variables."""
        if self.batch.sizing:
            start = self.batch.sizing.first_of_task(self.index)
            self.batch.calls = (
                self.first_calls[start : self.index] + self.batch.calls[-1:]
            )

    def judge(self) -> None:
        """Reports a difference or stops as soon as the answers so far allow it."""
        if self.is_stopped or self.theirs is None or not self.ours:
            return
        try:
            found = difference_of(self.ours[0], self.theirs)
            if found and len(self.ours) == 1:
                return
            if found and not is_repeated(*self.ours):
                found = None
            elif found or is_alike(self.ours[0], self.theirs):
                report.count("compared", 1)
        except Exception:  # noqa: BLE001
            found = None  # The call's future reports an answer that is not well formed.
        if found and self.on_difference:
            self.on_difference(functools.partial(self.describe, found))
        self.stop()

    def describe(self, found: Difference, remark: str) -> str:
        # An explained exception may be a lie too, so it has been recomputed all the same.
        if is_explained(found) and not remark:
            return ""
        place = f", first at result{found.place}" if found.place else ""
        try:
            given = f" for the input {brief(self.input)}"
        except ValueError:  # An integer has too many digits to print.
            given = ""
        return printable(
            f"{self.name} gives different results{given}{place}{remark}:\n"
            f"  this machine: {found.ours}\n"
            f"  volunteers:   {found.theirs}\n{CAUSES} "
            f"If the difference does not matter, pass {self.off_option}."
        )

    def warn(self, text: str) -> None:
        self.stop(has_warned=True)
        try:
            warnings.warn_explicit(printable(text), RuntimeWarning, "manyhands", 0)
        except RuntimeWarning as error:
            # A filter has made it an error, which in this thread would lose the results.
            warnings.showwarning(error, RuntimeWarning, "manyhands", 0)


def index_of_call(batch: "Batch") -> int:
    """A call that volunteers cannot predict.

    It is the first of its task, unless it is among the first calls and these are quick.
    """
    return secrets.choice(_sizing.first_calls(batch))


def seed_of(batch: "Batch") -> str:
    """The argument `seed` that the command gives to the program (`complete_args`)."""
    flags = dict(flag.partition("=")[::2] for flag in batch.settings.flags)
    seed = flags.get("--seed", "0")
    digits = seed.lower() if len(seed) == 64 else f"{int(seed):064x}"
    return digits if digits.strip("0") else ""


def difference_of(our_answer: bytes, their_answer: bytes) -> Difference | None:
    """Of two exceptions only the classes count, because messages change with Python."""
    if our_answer == their_answer:
        return None
    ours, theirs = json.loads(our_answer), json.loads(their_answer)
    if "obstacle" in theirs:
        return None  # The call's own error says more.
    if "value" in ours and "value" in theirs:
        return first_difference(ours["value"], theirs["value"])
    if error := ours.get("error"):
        if any(name in error["traceback"] for name in EXCUSED):
            return None
        if error["class"] == theirs.get("error", {}).get("class"):
            return None
    return Difference("", outcome_of(ours), outcome_of(theirs))


def is_alike(ours: bytes, theirs: bytes) -> bool:
    """False if only the check's confinement has made the call fail."""
    return ("value" in json.loads(ours)) == ("value" in json.loads(theirs))


def is_explained(found: Difference) -> bool:
    return found.theirs.startswith(tuple(f"raises {name}(" for name in EXPLAINED))


def is_repeated(first_answer: bytes, second_answer: bytes) -> bool:
    """Without a tolerance, which would take two readings of the clock for equal."""
    first, second = json.loads(first_answer), json.loads(second_answer)
    if "value" in first and "value" in second:
        return order(first["value"]) == order(second["value"])
    return outcome_of(first) == outcome_of(second)


def outcome_of(answer: dict[str, Any]) -> str:
    if "value" in answer:
        return shown(answer["value"])
    name = cut(answer["error"]["class"].removeprefix("builtins."))
    return f"raises {name}{shown(answer['error']['args']).replace(',)', ')')}"
