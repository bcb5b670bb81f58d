"""What the client does differently on Windows: paths, names and links.

Other modules ask `IS_WINDOWS` each time, so that tests can run this code on any system.
"""

import ntpath
import os
import re
import shutil
import stat
import sys
import uuid
from pathlib import Path

IS_WINDOWS: bool = sys.platform == "win32"
# Names that Windows refuses or reads as something else: a drive, a stream, a device or a
# shorter name. See "Naming Files, Paths, and Namespaces" in the documentation of Win32.
RESERVED = re.compile(
    r'[<>:"|?*]|[. ]$|^(CON|PRN|AUX|NUL|CONIN\$|CONOUT\$|(COM|LPT)[1-9¹²³]) *(\.|$)',
    re.IGNORECASE,
)
# The bit of a reparse tag that marks symbolic links and junctions (`IsReparseTagNameSurrogate`).
NAME_SURROGATE = 0x20000000


def as_in_tasks(path: str | os.PathLike[str]) -> str:
    """The path with `/` between its names, and without a drive letter."""
    text = os.fspath(path)
    if not IS_WINDOWS:
        return text
    drive, rest = ntpath.splitdrive(text)
    return (rest if drive.endswith(":") else text).replace("\\", "/")


def is_reserved(name: str) -> bool:
    return IS_WINDOWS and bool(RESERVED.search(name))


def is_link(path: Path) -> bool:
    found = os.lstat(path)
    tag: int = getattr(found, "st_reparse_tag", 0)
    return stat.S_ISLNK(found.st_mode) or bool(tag & NAME_SURROGATE)


def copy(source: Path, target: Path) -> None:
    """In place of a symbolic link, which most users may not make on Windows."""
    if not source.is_dir():
        shutil.copyfile(source, target)
        return
    target.mkdir()
    for entry in source.iterdir():
        # The command leaves out the links in a folder too.
        if not is_link(entry):
            copy(entry, target / entry.name)


def make_folder(folder: Path, path: Path) -> Path:
    """Creates what is missing of `path` in `folder`, and follows no link there."""
    folder.mkdir(parents=True, exist_ok=True)
    for name in path.parts:
        folder /= name
        if os.path.lexists(folder) and (is_link(folder) or not folder.is_dir()):
            raise ValueError(f"{name} is a link or a file")
        folder.mkdir(exist_ok=True)
    return folder


def replace(path: Path, content: bytes | bytearray, *, is_appended: bool) -> None:
    """See `_results.delivery.replace`."""
    exists = os.path.lexists(path)
    if exists and (is_link(path) or not path.is_file()):
        raise ValueError("it is a link, a folder or a special file on this machine")
    if is_appended and (not exists or path.stat().st_nlink == 1):
        with open(path, "ab") as log:
            log.write(content)
        return
    temporary = path.parent / f".manyhands-{uuid.uuid4().hex}"
    try:
        with open(temporary, "xb") as new:
            if is_appended and exists:
                with open(path, "rb") as old:
                    shutil.copyfileobj(old, new)
            new.write(content)
        os.replace(temporary, path)
    finally:
        temporary.unlink(missing_ok=True)
