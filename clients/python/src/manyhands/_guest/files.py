"""Gives files their paths from home, and records what calls write.

The record of a call is a list of entries, for `_results.delivery`. Each is one of:

    ["write" or "append", output folder, path in it, Base64]
    ["folder", "remove" or "link", output folder, path in it, ""]
    ["absent", output folder, path in it, ""]       what is written assumes there is no such file
    ["lost", "write" or "append", path, ""]         it was written outside the output folders
    ["missing", "read", "write", "append" or "output", path, ""]     for a FileNotFoundError
    ["missing", "search", path, pattern below it or ""]              see `lookups`
"""

from __future__ import annotations

import binascii
import os
import stat

from . import state, wire

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable

    # See `lookups.absent_endings`.
    Endings = Callable[[str], tuple[str, ...]]

# The names of the output folders, by their real paths in the task.
folders: dict[str, str] = {}
# The real paths of the files and folders that the user has sent, each with a final slash.
inputs: list[str] = []
# The folders that `module_paths` has made.
code_folders: set[str] = set()
# The working directory at the start of each task.
start = state.ROOT
# The real paths that may have changed since the last call, each as the call has spelled it.
touched: dict[str, str] = {}
# Paths that were created by appending. The user's machine may have their beginning.
appended: set[str] = set()
# The sources and destinations of renaming, since the last call.
moved: set[str] = set()
# The folders that may have been removed or renamed, since the last call.
removed: set[str] = set()
# For each file that has been sent: an offset, its size, and the hash of the bytes between them.
sent: dict[str, tuple[int, int, bytes]] = {}
# Files that have only been opened for appending. Hashing a whole log after each call would take
# quadratic time, and its last bytes are enough to notice a `truncate`.
logs: set[str] = set()
HASHED_LOG_BYTES = 1024
# A call that keeps more files open than this is unusual, and each number costs time.
MOST_DESCRIPTORS = 64


def arrange(
    links: dict[str, str],
    made: list[str],
    files: list[str],
    outputs: dict[str, str],
    working: str,
    orders: dict[bytes, bytes],
) -> None:
    """The arguments come from `_paths.Outputs.layout`."""
    global start
    for link, target in links.items():
        link, target = (os.path.join(state.ROOT, one) for one in (link, target))
        try:
            if link == "/out":  # The sandbox has made it, with empty folders in it.
                os.rename(link, "/tmp/.out")  # noqa: S108
            if link in code_folders:
                link_each_file(link, target)
            else:
                make_link(link, target)
        except OSError:
            pass  # The path is taken, usually by the file itself.
    for folder in made:
        try:
            os.makedirs(os.path.join(state.ROOT, folder), exist_ok=True)
        except (OSError, UnicodeError):
            pass  # The sandbox does not allow this name.
    for name, path in outputs.items():
        folders[os.path.realpath(os.path.join(state.ROOT, path))] = name
    inputs.extend(f"{os.path.realpath(name)}/" for name in files)
    os.chdir(os.path.join(state.ROOT, working))
    start = os.getcwd()
    if orders:
        from . import listings

        listings.install(orders)


def make_link(link: str, target: str) -> None:
    os.makedirs(parent := os.path.dirname(link), exist_ok=True)
    os.symlink(os.path.relpath(target, os.path.realpath(parent)), link)


def link_each_file(folder: str, target: str) -> None:
    """For an input folder whose place has the user's modules already."""
    for inner, _, names in list(os.walk(target)):
        for name in names:
            if not os.path.lexists(link := f"{folder}{inner[len(target) :]}/{name}"):
                make_link(link, f"{inner}/{name}")


def spelled(path: str) -> str:
    """The path for `_paths.Outputs.meanings`."""
    if os.path.isabs(path):
        # The parent of "/" is "/", so the call may have meant a folder above.
        return f"/..{path}" if start == "/" and state.may_climb else path
    if start == "/":  # Here `relpath` would drop a leading "..".
        return os.path.normpath(os.path.join(os.getcwd()[1:], path))
    return os.path.relpath(path, start)


def touch(given: object, flags: int, event: str) -> None:
    """Runs before the change, which may still fail."""
    if isinstance(given, (str, bytes, os.PathLike)) and (text := os.fsdecode(given)):
        path = os.path.realpath(text)
        touched[path] = spelled(text)
        if event == "os.rename":
            moved.add(path)
        if event in ("os.rename", "os.rmdir") and os.path.isdir(path):
            removed.add(path)
        if flags & os.O_TRUNC or event in ("os.rename", "os.remove"):
            appended.discard(path)
            sent.pop(path, None)
        elif flags & os.O_APPEND and not os.path.exists(path):
            appended.add(path)
            logs.add(path)
        if path in logs and not flags & os.O_APPEND:
            logs.remove(path)
            if path in sent and sent[path][0]:
                del sent[path]


def place_of(path: str) -> tuple[str, str] | None:
    for folder, name in folders.items():
        if f"{path}/".startswith(f"{folder}/"):
            return name, path[len(folder) + 1 :]
    return None


def kind_of(path: str) -> str:
    return "append" if path in appended else "write"


def entries_of(path: str, name: str, inner: str, endings: Endings) -> list[list[str]]:
    """Of a file that has only grown, just the end is sent."""
    if os.path.islink(path):
        return [["link", name, inner, ""]]
    if os.path.isdir(path):
        below = []
        for one in sorted(os.listdir(path)):
            sent.pop(f"{path}/{one}", None)
            below += entries_of(
                f"{path}/{one}", name, os.path.join(inner, one), endings
            )
        return below or [["folder", name, inner, ""]]
    if not os.path.exists(path):
        sent.pop(path, None)
        return [["remove", name, inner, ""]]
    offset, size, digest = sent.get(path, (0, 0, b""))
    with open(path, "rb") as file:
        file.seek(offset)
        has_grown = digest == wire.sha256(file.read(size - offset)).digest()
        file.seek(size if has_grown else 0)
        encoded = binascii.b2a_base64(file.read(), newline=False).decode()
        size = file.tell()
        offset = file.seek(max(0, size - HASHED_LOG_BYTES) if path in logs else 0)
        sent[path] = offset, size, wire.sha256(file.read()).digest()
    kind = "append" if has_grown else kind_of(path)
    appended.discard(path)
    absent = [["absent", name, inner + end, ""] for end in endings(path)]
    return [*absent, [kind, name, inner, encoded]]


def is_lost(path: str) -> bool:
    """Not so the files of `tempfile`, nor those directly in /tmp."""
    is_temporary = os.path.dirname(path) == "/tmp" or path.startswith("/tmp/tmp")  # noqa: S108
    return os.path.isfile(path) and (not is_temporary or path.startswith(f"{start}/"))


def is_left_behind(path: str) -> bool:
    """Devices keep nothing, and matplotlib makes itself a cache on import."""
    return (
        os.path.lexists(path)
        and not path.startswith("/dev/")
        and "matplotlib" not in path
    )


def open_inodes() -> set[int]:
    inodes = set()
    for descriptor in range(3, MOST_DESCRIPTORS):
        try:
            if stat.S_ISREG((found := os.fstat(descriptor)).st_mode):
                inodes.add(found.st_ino)
        except OSError:
            pass
    return inodes


def missing(error: FileNotFoundError) -> list[list[str]]:
    # `numpy.loadtxt` gives the name only in its message.
    given = error.filename or str(error).rpartition(" not found.")[0]
    if not given or not isinstance(given, (str, bytes, os.PathLike)):
        return []
    path = os.path.realpath(text := os.fsdecode(given))
    use = "output" if place_of(path) else kind_of(path) if path in touched else "read"
    return [["missing", use, spelled(text), ""]]


def end_call(entries: list[list[str]], endings: Endings) -> str:
    """Completes the record. Returns it as JSON after a tab, unless it is empty."""
    lost = {}
    # Files go with their folder, without an event of their own.
    if gone := tuple(f"{one}/" for one in removed if not os.path.lexists(one)):
        touched.update({path: path for path in sent if path.startswith(gone)})
    for path, given in touched.items():
        if place := place_of(path):
            # `makedirs` touches a folder whose files have been sent already.
            if path in moved or not os.path.isdir(path) or not os.listdir(path):
                entries += entries_of(path, *place, endings)
        elif is_lost(path):
            kind = kind_of(path)
            lost[os.path.dirname(path), kind] = ["lost", kind, given, ""]
        elif state.observed and is_left_behind(path):
            lost[path, "write"] = ["lost", "write", given, ""]
    # Later calls can write to a file that stays open, such as a log.
    files = [path for path in touched if path in sent and os.path.isfile(path)]
    inodes = open_inodes() if files else set()
    kept = {path: touched[path] for path in files if os.stat(path).st_ino in inodes}
    for table in (moved, removed, touched):
        table.clear()
    touched.update(kept)
    state.has_used_files = bool(kept)
    rows = (",".join(map(wire.to_json, one)) for one in [*entries, *lost.values()])
    return f"\t[[{'],['.join(rows)}]]" if entries or lost else ""
