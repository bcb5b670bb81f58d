"""Runs the user's code once more, and takes back what it does to files."""

import gc
import io
import os
import re
import shutil
import sys
from _sha2 import sha256  # type: ignore[import-not-found]
from collections.abc import Callable
from typing import Any

import harness

TEMPORARY = "/tmp/"  # noqa: S108
# The paths of logs, whose contents are no result.
LOG = r"(?i)(?<![a-z])log(s|file)?(?![a-z])"
# The number of paths that each event changes. See "Audit events table" in Python's documentation.
CHANGES = {
    **dict.fromkeys(["open", "os.mkdir", "os.remove", "os.rmdir"], 1),
    **dict.fromkeys(["os.truncate", "shutil.rmtree", "sqlite3.connect"], 1),
    "os.rename": 2,
}

# The changed paths in their order, each with the place of its original, if it has one.
originals: dict[str, str | None] = {}
is_watching = False
# The client sets them. They have the user's own paths, which may be below /tmp.
output_folders: list[str] = []


def on_audit(event: str, args: tuple[Any, ...]) -> None:
    global is_watching
    if not is_watching or event not in CHANGES:
        return
    flags = args[2] if event == "open" else os.O_WRONLY
    if not flags & (os.O_WRONLY | os.O_RDWR):
        return

    is_watching = False
    try:
        for given in args[: CHANGES[event]]:
            if isinstance(given, (str, bytes, os.PathLike)):
                path = os.path.realpath(os.fsdecode(given))
                if not (event == "os.mkdir" and os.path.exists(path)):
                    set_aside(path, is_copied=not flags & (os.O_EXCL | os.O_TRUNC))
    finally:
        is_watching = True


def set_aside(path: str, *, is_copied: bool) -> None:
    """Files that are open follow the original."""
    if path in originals:
        return
    if not os.path.exists(path):
        originals[path] = None
        return

    place = f"{TEMPORARY}.original-{len(originals)}"
    try:
        os.rename(path, place)
    except OSError:  # It is a device, or a file of the job.
        return
    originals[path] = place
    if is_copied:
        (shutil.copytree if os.path.isdir(place) else shutil.copyfile)(place, path)


def restore() -> None:
    while originals:
        path, place = originals.popitem()
        if os.path.isdir(path):
            shutil.rmtree(path)
        elif os.path.exists(path):
            os.remove(path)
        if place:
            os.rename(place, path)


def is_result(path: object) -> bool:
    for folder in output_folders:
        if str(path).startswith(f"{folder}/"):
            return not re.search(LOG, str(path).removeprefix(os.path.dirname(folder)))
    return not (str(path).startswith(TEMPORARY) or re.search(LOG, str(path)))


def written() -> dict[str, bytes]:
    hashes = {}
    for path in filter(is_result, originals):
        if os.path.isfile(path):
            with open(path, "rb") as file:
                hashes[path] = sha256(file.read()).digest()
    return hashes


def open_files() -> dict[io.FileIO, int]:
    """Those that are open for writing, with their positions."""
    files = [one for one in gc.get_referrers(io.FileIO) if type(one) is io.FileIO]
    return {
        one: one.tell()
        for one in files
        if not one.closed and one.writable() and one.fileno() > 2 and one.seekable()
    }


def outcome_of(compute: Callable[[], object]) -> object:
    """Its value, and the hashes of the files that it writes. None if it fails.

    It also counts as failing if it writes results to a file that was open before.
    """
    global is_watching
    if not harness.has_files:
        return harness.muted(compute)

    harness.flush_files()
    positions = open_files()
    is_watching = True
    value = harness.muted(compute)
    is_watching = False
    harness.flush_files()

    hashes = written()
    restore()
    for file, position in positions.items():
        if not file.closed and file.tell() != position:
            file.truncate(file.seek(position))
            value = None if is_result(file.name) else value
    return None if value is None else (value, hashes)


sys.addaudithook(on_audit)
