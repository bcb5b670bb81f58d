"""Notes the modules that a task looks for in vain, even if its code handles that.

The task does not know which modules the user has kept at home, so the client decides whether it
matters (`_capture.own_modules`). A name that ends with ".*" stands for a listing of a package.
"""

from __future__ import annotations

import os
import sys

from . import state

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

# The name of each of the user's modules, by its path in the task with a final slash.
packages: dict[str, str] = {}
# `task.start` replaces this function with one that reports the search.
exists = os.access


class Finder:
    """The last in `sys.meta_path`, so it is asked only for what no other has found."""

    def find_spec(self, name: str, *_: object) -> None:
        if name.partition(".")[0] not in sys.stdlib_module_names:
            state.missed_modules.add(name)


def watch(places: dict[str, str]) -> None:
    """`places` is the argument of `module_paths.move`."""
    sys.meta_path.append(Finder())
    for name in state.own_modules:
        for place in (name, places.get(name, name)):
            if os.path.isdir(folder := os.path.join(state.ROOT, place, "")):
                packages[folder] = name
    if packages:
        sys.addaudithook(observe)


def observe(event: str, args: tuple[Any, ...]) -> None:
    """For `pkgutil`, `glob`, and code that loads a module by its path."""
    if event not in ("open", "os.listdir", "os.scandir") or isinstance(args[0], int):
        return
    frame = sys._getframe().f_back
    is_import = frame and frame.f_code.co_filename.startswith("<frozen importlib")
    path = os.path.abspath(os.fsdecode(args[0] or "."))
    if event != "open" and not is_import:
        note(f"{path}/*")
    elif path.endswith(".py") and not exists(path, os.F_OK):
        note(path.removesuffix(".py").removesuffix("/__init__"))


def note(path: str) -> None:
    for folder, name in packages.items():
        if path.startswith(folder):
            state.missed_modules.add(f"{name}.{path[len(folder) :]}".replace("/", "."))
