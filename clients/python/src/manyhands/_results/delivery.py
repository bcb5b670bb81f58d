"""Writes the files of a job's calls on the user's machine.

Their records (`_guest.files`) come from strangers. So nothing is written outside the output
folders, no link is followed, and no file is deleted or made executable.
"""

import binascii
import contextlib
import errno
import hashlib
import json
import os
import shutil
import stat
import threading
import unicodedata
import uuid
import warnings
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from .. import _windows
from .._capture.pickling import Pickles
from .._errors import Error
from .._paths import Outputs
from .answers import MALFORMED, Call, value_of
from .console import printable
from .finished import Task
from .searches import Searches

# Limits of a path. Each level costs a folder on the disk, but only two bytes of a result.
LONGEST_PATH, MOST_LEVELS = 1024, 32
# About lost files, for each job.
MOST_WARNINGS = 10
# Held from the look at existing files until they are replaced, so that no other job interferes.
REPLACING = threading.Lock()
APPENDING = (
    "a call looked for it before appending, but cannot see what other tasks have written. "
    'Write any header in your script, and let calls only open the file with the mode "a"'
)
CONFLICT = (
    "another task wrote different bytes to it. Give each call its own file, "
    "or return the data"
)
UPDATING = (
    "exists on this machine, but volunteers cannot see it. A call looked for it or opened "
    "it for updating, and then wrote it as a new file. Your file is unchanged, and none of "
    "that call's files were saved. Return the data and update the file in your script, or "
    'delete the file first. The modes "w" and "a" work if calls do not look for the file'
)


@dataclass
class File:
    """What all calls of one task have made of a path."""

    # "write", "append", "folder" or "link".
    kind: str
    content: bytearray = field(default_factory=bytearray)
    calls: list[bytes] = field(default_factory=list)


@dataclass
class Record:
    """What all calls of one task have reported. Files are named by output folder and path."""

    files: dict[tuple[Path, Path], File] = field(default_factory=dict)
    # The keys of the calls that have assumed that there is no such file.
    absent: dict[tuple[Path, Path], list[bytes]] = field(default_factory=dict)
    # Each is the key of a call, a path and a pattern.
    searches: list[tuple[bytes, str, str]] = field(default_factory=list)


class Delivery:
    """That of one job."""

    def __init__(self, outputs: Outputs) -> None:
        self.outputs, self.lock = outputs, threading.RLock()
        self.received: set[tuple[int, int]] = set()
        # The keys of the calls whose output has been shown.
        self.shown: set[bytes] = set()
        # The folders of the lost files so far.
        self.lost: set[Path] = set()
        # The spelling and the hash of each written file, by its `folded` path.
        self.written: dict[str, tuple[Path, bytes]] = {}
        # By the keys of calls: why a file has not arrived, and which one was not found.
        self.errors: dict[bytes, Exception] = {}
        self.missing: dict[bytes, tuple[str, str]] = {}
        self.searches = Searches(outputs, self.is_delivered)

    def is_delivered(self, path: Path) -> bool:
        return folded(str(path)) in self.written

    def value(self, task: Task, key: bytes, call: Call | None, pickles: Pickles) -> Any:
        """Like `value_of`, but the task's files arrive first."""
        self.receive(task)
        if not (answer := task.answers.get(key)):
            raise Error(f"task {task.number} did not answer this call")
        is_new = key not in self.shown
        self.shown.add(key)
        try:
            return value_of(
                answer, call, pickles, is_new=is_new, has_flags=self.outputs.has_flags
            )
        except FileNotFoundError as error:
            self.explain(error, key)
            raise
        finally:
            if key in self.errors:
                raise self.errors[key]

    def receive(self, task: Task) -> None:
        with self.lock:
            if not task.records or task.position in self.received:
                return
            record = Record()
            for key, entries in task.records.items():
                with self.blaming(key):
                    for entry in json.loads(entries):
                        self.add(record, key, *entry)
            with REPLACING:
                refused = self.refusals(record)
                for key, path, pattern in record.searches:
                    # An exception has the advice already.
                    if key not in refused and path not in self.missing.get(key, ())[1:]:
                        with self.blaming(key):
                            self.searches.check(path, pattern)
                self.store_all(record, refused)
            self.errors |= refused
            self.received.add(task.position)

    @contextlib.contextmanager
    def blaming(self, key: bytes) -> Iterator[None]:
        """Turns an exception into the error of this call."""
        try:
            yield
        except (Error, Warning) as error:
            self.errors[key] = error
        except Exception:  # noqa: BLE001
            self.errors[key] = Error(MALFORMED)

    def refusals(self, record: Record) -> dict[bytes, Error]:
        """The errors of the calls that have taken one of the user's files to be absent."""
        refused: dict[bytes, Error] = {}
        for (folder, inner), calls in record.absent.items():
            path, file = folder / inner, record.files.get((folder, inner))
            # Equal bytes lose nothing, and a job may be fetched twice.
            if os.path.isfile(path) and not (file and is_unchanged(path, file)):
                why = UPDATING
                if self.is_delivered(path):
                    is_appended = file and file.kind == "append"
                    why = f"was not saved: {APPENDING if is_appended else CONFLICT}"
                error = Error(f"{self.outputs.shown(path)} {why}")
                refused |= {key: error for key in calls if key not in refused}
        return refused

    def store_all(self, record: Record, refused: dict[bytes, Error]) -> None:
        """A refused call saves nothing: it may have numbered its files from an empty index."""
        for (folder, path), file in record.files.items():
            failure = next(filter(None, map(refused.get, file.calls)), None)
            try:
                if not failure:
                    self.store(folder, path, file)
            except (OSError, ValueError) as error:
                why = getattr(error, "strerror", None) or error
                shown = self.outputs.shown(folder / path)
                failure = Error(f"{shown} was not saved: {why}")
            if failure:
                self.errors |= dict.fromkeys(file.calls, failure)

    def add(
        self,
        record: Record,
        key: bytes,
        kind: str,
        name: str,
        path: str,
        encoded: str,
    ) -> None:
        outputs = self.outputs
        if (kind, name) == ("missing", "search"):
            # A call may test whether any text is a path.
            if len(path + encoded) <= LONGEST_PATH:
                record.searches.append((key, printable(path), printable(encoded)))
            return
        if max(len(name), len(path)) > LONGEST_PATH or path.count("/") > MOST_LEVELS:
            raise Error(f"the path {printable(path[:80])}… is too long or too deep")
        if kind == "missing":
            self.missing[key] = name, printable(path)
        elif kind == "lost":
            self.warn(outputs.at_home(printable(path)), None)
        elif name not in outputs.folders:
            self.warn(outputs.base / name / path, printable(name))
        elif not all(map(is_safe, path.split("/") if path else [])):
            raise Error(f"the file name {path!a} is not allowed in an output folder")
        elif kind == "remove":
            record.files.pop((outputs.folders[name], Path(path)), None)
        elif kind == "absent":
            place = outputs.folders[name], Path(path)
            record.absent.setdefault(place, []).append(key)
        elif kind in ("write", "append", "folder", "link"):
            place = outputs.folders[name], Path(path)
            file = record.files.setdefault(place, File(kind))
            if kind != "append":
                file.kind, file.content = kind, bytearray()
            file.content += binascii.a2b_base64(encoded)
            file.calls.append(key)
        else:
            raise ValueError("the kind of an entry is unknown")

    def warn(self, path: Path, folder: str | None) -> None:
        """`folder` is an output folder of the job that this executor does not name."""
        outputs, warned = self.outputs, self.outputs.warned
        # Finding the advice takes time, so each folder is looked at once.
        if len(self.lost) >= MOST_WARNINGS or path.parent in self.lost:
            return
        self.lost.add(path.parent)
        if folder is None:
            advice = outputs.advice_to_write(path)
        else:
            advice = f"add {outputs.option('outputs', folder)}"
        if advice not in warned:
            warned.add(advice)
            text = f"a call wrote {outputs.shown(path)}, which does not come back: {advice}"
            warnings.warn_explicit(text, UserWarning, "manyhands", 0)

    def store(self, folder: Path, path: Path, file: File) -> None:
        if file.kind == "link":
            raise ValueError("links do not come back")
        if file.kind == "folder" and _windows.IS_WINDOWS:
            _windows.make_folder(folder, path)
            return
        if file.kind == "folder":
            os.close(open_folder(folder, path))
            return
        # Any number of tasks can append, unless one of them replaces the file.
        digest = b"" if file.kind == "append" else hashlib.sha256(file.content).digest()
        this = folder / path, digest
        other = self.written.setdefault(folded(str(this[0])), this)
        if other[0] != this[0]:
            shown = self.outputs.shown(other[0])
            raise ValueError(f"some systems take it for the same file as {shown}")
        if other != this:
            raise ValueError(CONFLICT)
        if _windows.IS_WINDOWS:
            place = _windows.make_folder(folder, path.parent) / path.name
            _windows.replace(place, file.content, is_appended=file.kind == "append")
            return
        parent = open_folder(folder, path.parent)
        try:
            replace(parent, path.name or ".", file)
        finally:
            os.close(parent)

    def explain(self, error: FileNotFoundError, key: bytes) -> None:
        """Adds what to do, if the call would have found the file on this machine."""
        outputs, advice = self.outputs, None
        if key in self.missing:
            use, spelled = self.missing[key]
            path = outputs.at_home(spelled)
            if use in ("write", "append") and os.path.isdir(path.parent):
                advice = outputs.advice_to_write(path)
            elif use == "read" and os.path.exists(path):
                advice = outputs.advice_to_read(spelled, path, path)
            elif use == "output" and os.path.exists(path):
                advice = (
                    "files in output folders are not sent; copy it elsewhere and add "
                    + outputs.option("files", printable(path.name))
                )
        if error.errno is not None:
            # The sandbox has other numbers.
            error.errno = errno.ENOENT
            error.strerror = (
                f"{error.strerror} on volunteers ({advice})"
                if advice
                else error.strerror
            )
            error.args = error.errno, error.strerror
        elif advice:
            error.args = (f"{error} ({advice})",)


def is_unchanged(path: Path, file: File) -> bool:
    try:
        is_as_long = file.kind == "write" and path.stat().st_size == len(file.content)
        return is_as_long and path.read_bytes() == file.content
    except OSError:
        return False


def folded(text: str) -> str:
    """Equal for names that macOS or Windows may take for the same."""
    visible = (one for one in text if unicodedata.category(one) != "Cf")
    return unicodedata.normalize("NFD", "".join(visible).casefold())


def is_safe(name: str) -> bool:
    """git would run commands that it finds in `.git`, which Windows also calls `git~1`."""
    if _windows.is_reserved(name):
        return False
    is_plain = name == printable(name) and not {*name} & {*"\\\t\n"}
    stem = folded(name).partition(":")[0].rstrip(". ")
    return is_plain and bool(folded(name).strip(". ")) and stem not in (".git", "git~1")


def open_folder(folder: Path, path: Path) -> int:
    """Creates what is missing. Each step starts at a descriptor, so no link is followed."""
    flags = os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW
    folder.mkdir(parents=True, exist_ok=True)
    parent = os.open(folder, flags)
    for name in path.parts:
        try:
            with contextlib.suppress(FileExistsError):
                os.mkdir(name, dir_fd=parent)
            inner = os.open(name, flags, dir_fd=parent)
        except NotADirectoryError:
            raise ValueError(f"{name} is a link or a file") from None
        finally:
            os.close(parent)
        parent = inner
    return parent


def replace(parent: int, name: str, file: File) -> None:
    """Renames a new file into place. So nobody sees half of it, and hard links keep theirs.

    A log grows in place, because the script may have it open, and copies take quadratic time.
    """
    try:
        found = os.stat(name, dir_fd=parent, follow_symlinks=False)
        mode, can_grow = (
            found.st_mode,
            found.st_nlink == 1 and not found.st_mode & 0o111,
        )
    except FileNotFoundError:
        mode, can_grow = None, True
    if mode is not None and not stat.S_ISREG(mode):
        raise ValueError("it is a link, a folder or a special file on this machine")

    def opener(path: str, flags: int) -> int:
        permissions = 0o666 & (mode or 0o666)
        return os.open(path, flags | os.O_NOFOLLOW, permissions, dir_fd=parent)

    if file.kind == "append" and can_grow:
        with open(name, "ab", opener=opener) as log:
            log.write(file.content)
        return
    temporary = f".manyhands-{uuid.uuid4().hex}"
    try:
        with open(temporary, "xb", opener=opener) as new:
            if file.kind == "append" and mode is not None:
                with open(name, "rb", opener=opener) as old:
                    shutil.copyfileobj(old, new)
            new.write(file.content)
        os.replace(temporary, name, src_dir_fd=parent, dst_dir_fd=parent)
    finally:
        with contextlib.suppress(FileNotFoundError):
            os.unlink(temporary, dir_fd=parent)
