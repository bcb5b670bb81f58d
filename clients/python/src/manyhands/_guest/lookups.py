"""Notes the files that calls look for and cannot see.

A task does not know which files the user has. It only reports where it has looked, and the client
compares that with the disk (`_results.delivery`, `_results.searches`).
"""

from __future__ import annotations

import os
import sys

from . import files, obstacles, state

TYPE_CHECKING = False
if TYPE_CHECKING:
    from types import FrameType
    from typing import Any

# These modules look at paths on behalf of their callers.
PATH_MODULES = {"genericpath", "glob", "os", "pathlib", "posixpath", "shutil"}
# These functions examine a path, but write the same whether or not a file is there.
INDIFFERENT = {
    *"PIL.save os.makedirs pathlib.mkdir pathlib.resolve posixpath.realpath".split(),
    *"logging.shouldRollover pathlib.ensure_different_files shutil.copyfile".split(),
}
# These give the same answer for a plain file as for a missing one.
TYPE_TESTS = {
    *"genericpath.isdir genericpath.islink posixpath.islink".split(),
    *"pathlib.is_dir pathlib.is_symlink".split(),
}
# The steps of these are covered by an audit event for the whole operation.
COMPOUND = {"glob", "pathlib.glob", "pathlib.rglob", "shutil.rmtree"}
# Searches by these modules, and in these folders, are not for the user's data.
SYSTEM_MODULES = {*"importlib inspect linecache pkgutil tempfile tokenize".split()}
SYSTEM_FOLDERS = (
    *"/proc/ /sys/ /site-packages/ /manyhands-packages/".split(),
    *"/usr/bin/ /usr/lib/ /usr/local/ /usr/share/".split(),
)
# The user's `dbm` may keep a database under these endings (`dbm.whichdb`).
DBM_ENDINGS = (".dat", ".db", ".pag")
# Searches that one call reports, and their bytes for a task. They count as the task's output.
MOST_SEARCHES, TASK_BYTES = 64, 256 << 10
# More patterns with the same beginning are merged, so that matching stays fast.
MOST_PATTERNS = 64
STARTS_EMPTY = (
    'a file that is opened with "a" looks empty in each task, so a header that depends on '
    "tell() or fstat() is repeated: write it in your script"
)

# The next three have real paths in output folders. They last for the whole task, because a
# variable can carry what an earlier call has found.
# The files that were taken to be absent, each with the other endings that it may have at home.
sought: dict[str, tuple[str, ...]] = {}
# The patterns of listings, by the path up to their first wildcard.
listed: dict[str, set[str]] = {}
# The files and folders that were overwritten or deleted. The user's version no longer matters.
discarded: set[str] = set()

# The paths and patterns of the present call, and those of imports and the initializer.
searches: dict[tuple[str, str], None] = {}
setup_searches: dict[tuple[str, str], None] = {}
reported_bytes = 0


def callers_of(frame: FrameType | None) -> set[str]:
    """The packages and functions up to the first one outside `PATH_MODULES`."""
    names = set()
    while frame:
        package = str(frame.f_globals.get("__name__")).partition(".")[0]
        names |= {package, f"{package}.{frame.f_code.co_name}"}
        frame = frame.f_back if package in PATH_MODULES else None
    return names


def text_of(given: object) -> str:
    """Empty for a descriptor, and for a path that the operation itself will refuse."""
    text = os.fsdecode(given) if isinstance(given, (str, bytes, os.PathLike)) else ""
    return "" if "\0" in text else text


def observe(event: str, args: tuple[Any, ...], frame: FrameType) -> None:
    """Takes an audit event before its operation, or "stat" after a look at a path."""
    callers, text = callers_of(frame), text_of("." if args[0] is None else args[0])
    if event == "open":
        observe_open(text, args[2], callers)
    elif event == "sqlite3.connect":
        look(text := database_of(text), callers)
        files.touch(text, 0, event)
    elif event in state.WRITING:
        observe_change(event, text, args, callers)
    elif event == "shutil.rmtree":
        if state.observed:
            search(text, "**" if os.path.isdir(text) else "", callers)
        discard(text)
    elif event == "glob.glob/2":
        search(text_of(args[2]), text if args[1] else text.replace("**", "*"), callers)
    elif event.startswith("pathlib."):
        search(text, "**/" * event.endswith("rglob") + text_of(args[1]), callers)
    elif text and not callers & COMPOUND:
        if event != "stat":
            search(text, "*", callers)
        elif not callers & INDIFFERENT:
            look(text, callers)


def observe_open(text: str, flags: int, callers: set[str]) -> None:
    if "pathlib.touch" in callers:
        flags |= os.O_APPEND  # It keeps the contents, like appending nothing.
    is_write_only = flags & (os.O_WRONLY | os.O_RDWR) == os.O_WRONLY
    is_plain = flags & os.O_TRUNC or (flags & os.O_APPEND and is_write_only)
    if flags & os.O_EXCL or not is_plain:
        look(text, callers)
    if flags & os.O_TRUNC:
        discard(text)
    elif text and flags & os.O_APPEND and not os.path.exists(text):
        if files.place_of(path := os.path.realpath(text)):
            match_listings(path)
            state.partial_files.add(path)
            if state.may_tell:
                obstacles.note("files", STARTS_EMPTY)
    if flags & state.WRITE_FLAGS:
        files.touch(text, flags, "open")


def observe_change(
    event: str, text: str, args: tuple[Any, ...], callers: set[str]
) -> None:
    if event == "os.remove" and args[1] == -1:  # Otherwise it has a `dir_fd`.
        if state.observed:
            look(text, callers)
        discard(text)
    elif event == "os.truncate":
        look(text, callers)
    elif event == "os.rename" and os.path.isdir(text):
        # At home, the user's files would move to safety with their folder.
        search(text, "**", callers)
    elif event == "os.rename":
        look(text, callers)
        if os.path.exists(text):
            discard(text_of(args[1]))
    for position in state.WRITING[event]:
        files.touch(args[position], 0, event)


def database_of(name: str) -> str:
    """Its file, if it has one. See "Uniform Resource Identifiers" in SQLite's documentation."""
    if name.startswith("file:"):
        from urllib.parse import unquote, urlsplit

        parts = urlsplit(name)
        name = "" if "mode=memory" in parts.query else unquote(parts.path)
    return "" if name == ":memory:" else name


def look(text: str, callers: set[str]) -> None:
    if not text or is_discarded(path := os.path.realpath(text)):
        return
    if os.path.exists(path) and path not in state.partial_files:
        return
    if files.place_of(path):
        if callers & TYPE_TESTS:
            return
        sought[path] = DBM_ENDINGS if "dbm" in callers else sought.get(path, ())
    report(text, path, "", callers)


def search(folder: str, pattern: str, callers: set[str]) -> None:
    wildcards = [at for at, sign in enumerate(pattern) if sign in "*?["]
    if not wildcards:
        return look(os.path.join(folder, pattern), callers)
    first = wildcards[0]
    cut = pattern.rfind("/", 0, first) + 1
    folder = os.path.join(folder, pattern[:cut]) or "."
    if is_discarded(path := os.path.realpath(folder)):
        return
    if files.folders:
        patterns = listed.setdefault(os.path.join(path, pattern[cut:first]), set())
        patterns.add(pattern[first:] if len(patterns) < MOST_PATTERNS else "**")
    report(folder, path, pattern[cut:], callers)


def discard(text: str) -> None:
    if text and files.place_of(path := os.path.realpath(text)):
        match_listings(path)
        discarded.add(path)
        state.partial_files.discard(path)


def is_discarded(path: str) -> bool:
    while path and path not in discarded:
        path = path.rpartition("/")[0]
    return bool(path)


def match_listings(path: str) -> None:
    """Counts a file as sought if an earlier listing would have shown it."""
    if not listed or is_discarded(path):
        return
    from fnmatch import fnmatchcase

    for end in range(len(path) + 1):
        for pattern in listed.get(path[:end], ()):
            is_as_deep = "**" in pattern or pattern.count("/") == path.count("/", end)
            if is_as_deep and fnmatchcase(path[end:], pattern.replace("**/", "*")):
                sought.setdefault(path, ())


def absent_endings(path: str) -> tuple[str, ...]:
    """The user must not have this written file with any of these endings."""
    if path not in state.partial_files:
        match_listings(path)
    return ("", *sought[path]) if path in sought else ()


def report(text: str, path: str, pattern: str, callers: set[str]) -> None:
    # Packages look for their settings while they are imported.
    is_importing = getattr(sys.modules.get("harness_imports"), "importing", None)
    if is_importing or callers & SYSTEM_MODULES or "files" in state.accepted:
        return
    # The user may work in a folder such as /dev/shm or /usr/local/src.
    folders = SYSTEM_FOLDERS + (() if files.start == "/" else state.AMBIGUOUS_FOLDERS)
    system = (one for one in folders if not files.start.startswith(one))
    if not f"{path}/".startswith((*system, *files.inputs)):
        is_start = path == files.start and os.path.isabs(text)
        spelled = "." if is_start and not state.may_climb else files.spelled(text)
        table = setup_searches if state.entered is None else searches
        if len(table) < MOST_SEARCHES or state.observed:
            table[spelled, pattern] = None


def end_call(error: FileNotFoundError | None) -> str:
    """The call's record. It repeats the searches of the setup, as in `recording.end_call`."""
    global reported_bytes
    entries = []
    for path, pattern in {**setup_searches, **searches}:
        has_room = reported_bytes < TASK_BYTES or state.observed
        # A call that creates a missing folder has not looked for data.
        if has_room and (pattern or not os.path.isdir(path)):
            entries.append(["missing", "search", path, pattern])
            reported_bytes += len(ascii(entries[-1]))
    searches.clear()
    entries += files.missing(error) if error else []
    record = files.end_call(entries, absent_endings)
    state.has_used_files |= bool(setup_searches)
    return record
