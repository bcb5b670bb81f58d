"""The constants and variables that the modules of a task share."""

from __future__ import annotations

import builtins
import os

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable
    from types import FrameType
    from typing import Any

# The folder with the job's files. On volunteers it is "/".
ROOT = os.getcwd()
# The audit events that change files, with the positions of their paths among the arguments.
# See "Audit events table" in Python's documentation.
WRITING = {
    **dict.fromkeys(["open", "os.mkdir", "os.remove", "os.rmdir"], (0,)),
    **dict.fromkeys(["os.truncate", "sqlite3.connect"], (0,)),
    **dict.fromkeys(["os.link", "os.symlink"], (1,)),
    "os.rename": (0, 1),
}
# In WASI, O_RDONLY is a bit, which O_RDWR includes.
WRITE_FLAGS = ~os.O_RDONLY & (os.O_WRONLY | os.O_RDWR)

# The index of the present snapshot, or None during its imports and initializer.
entered: int | None = None
# Each takes back one change that the present snapshot has made to a module.
undoing: list[Callable[[], object]] = []
# The functions and classes of `_capture.pickling.Pickles`, and what was built of each.
definitions: list[dict[str, Any]] = []
built: dict[int, Any] = {}
# Their global variables: pickled by module and name, and loaded by module.
variables: dict[tuple[str, str], bytes] = {}
scopes: dict[str, dict[str, Any]] = {}
# Variables that need a class whose statement is still running.
postponed: list[tuple[str, str]] = []
# The states of generators that several calls have got, by key. Each has the key of the
# first of these calls, and whether the state has come from a seed.
shared_generators: dict[str, tuple[str, bool]] = {}
# The unpickled generators, each with the key of its state and whether it is an argument.
generators: list[tuple[Any, str, bool]] = []
# The number of each generator in the value that is being encoded, by its id.
returned_generators: dict[int, int] = {}
# What follows from the user's `random.seed` and `numpy.random.seed`, by module.
module_seeds: dict[str, str] = {}
# The user's own modules and packages.
own_modules: list[str] = []
# The exception of the first snapshot's imports or initializer. Each of its calls reports it.
setup_error: Exception | None = None
# Modules that the user's machine lacks too. They get no stand-ins.
absent_modules: list[str] = []
# The record of `missed_modules`. It lasts, because a variable can carry what an import has found.
missed_modules: set[str] = set()
# What `from module import *` gives on the user's machine, by module.
public_names: dict[str, list[str]] = {}
# Projects use these names too. If a call works in "/", only the client can tell them apart.
AMBIGUOUS_FOLDERS = ("/bin/", "/dev/", "/etc/", "/lib/")
# Whether the user's code may derive a folder above the working directory from its path.
may_climb = False
# Whether the user's code asks an open file for its position or its size.
may_tell = False
# Whether the user's code handles exceptions, and so may handle a warning that was made one.
may_catch = False
# Set for the jobs of `_auto`, whose calls can run at home instead: a `scopes.Reach`, and the
# `settings` of a worker. Such tasks also report temporary files, deletions and every search.
observed: Any = None
# The topics of `obstacles` that the user has accepted.
accepted: tuple[str, ...] = ()
# By module: its package, the user's version, and the releases that have changed results.
versions: dict[str, tuple[str, str, list[tuple[int, ...]]]] = {}
# True for a check or a dry run, which has the user's own Python and packages.
is_at_home = False
# What `obstacles` has found in the imports and the initializer. It concerns each call.
setup_obstacle: Any = None
# What `pieces` has found out about the present call.
findings: dict[str, object] = {}
# Whether `files` has anything to look at after the present call.
has_used_files = False
# The real paths of output files that were created by appending, and so may be longer at home.
partial_files: set[str] = set()
# The program runs the top level of a job while it handles this unrelated exception.
outer_error: BaseException | None = None
real_import = builtins.__import__
real_stat = os.stat


class Unfinished(Exception):
    """A class is needed while its statement runs."""


def is_users(frame: FrameType) -> bool:
    module = str(frame.f_globals.get("__name__"))
    return module in scopes or module.partition(".")[0] in own_modules


def leave_snapshot() -> None:
    global entered
    entered = None
    while undoing:
        undoing.pop()()
    for table in (built, variables, scopes, postponed, generators, module_seeds):
        table.clear()
