"""The files and output folders that the user has named, and their paths in tasks.

Tasks have the job's files under their names, and links to them under the user's absolute paths.
Output folders are under their absolute paths.
"""

import copy
import os
import posixpath
import re
import sys
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any

from . import _hints
from ._guest.listings import name_hash, order_of
from ._results.console import printable
from ._windows import as_in_tasks

PathLike = str | os.PathLike[str]
NO_HOME = "calls have no home folder, so build the path in your script"
# Large folders that the command leaves out.
NEVER_SENT = (".git", "__pycache__")


def in_task(path: PathLike) -> str:
    return as_in_tasks(path).lstrip("/")


def in_home_folder(spelled: str) -> Path | None:
    """Tasks have no home folder, so `expanduser` and `expandvars` leave its symbol in a path."""
    found = re.search(r"(?:^|/)(?:~([\w.-]*)|\$HOME|\$\{HOME})(/.*|$)", spelled)
    if found and os.path.isabs(home := os.path.expanduser(f"~{found[1] or ''}")):
        return Path(os.path.normpath(home + found[2]))
    return None


def script() -> list[Path]:
    file = getattr(sys.modules["__main__"], "__file__", None)
    return [Path(file).absolute()] if file else []


class Outputs:
    def __init__(
        self,
        folders: Iterable[PathLike] = (),
        files: Mapping[str, str] | None = None,
        needed: Iterable[PathLike] = (),
    ) -> None:
        """`files` has the user's paths by their names in tasks. `needed` are other inputs."""
        # The user's relative names start in `base`, and those of calls in `working`.
        self.base = self.working = Path.cwd()
        # A link that the user names is followed now. No other link ever is.
        self.folders = {os.path.normpath(one): Path(one).resolve() for one in folders}
        self.files = dict(files or {})
        self.inputs = [Path(one).resolve() for one in self.files.values()]
        self.needed = [Path(one).resolve() for one in needed]
        # Whether advice names the flags of `python -m manyhands`.
        self.has_flags = False
        self.warned: set[str] = set()
        self.check([])

    def in_working_directory(self) -> "Outputs":
        """The same files and folders, for calls that run in the present working directory."""
        moved = copy.copy(self)
        moved.working = Path.cwd()
        return moved

    def check(self, modules: Iterable[Path]) -> None:
        """Refuses folders in which strangers could change what this program reads."""
        for name, folder in self.folders.items():
            if problem := self.problem(folder, modules):
                raise ValueError(
                    f"{name} cannot be an output folder, because {problem}: "
                    "name a folder that has only results"
                )

    def problem(self, folder: Path, modules: Iterable[Path] = ()) -> str | None:
        if folder.exists() and not folder.is_dir():
            return "it is a file"
        paths = [*script(), *modules, *self.inputs, *self.needed, self.base]
        for path in [*paths, *map(Path, sys.path)]:
            places = path.resolve(), path.parent.resolve() / path.name
            if any(place.is_relative_to(folder) for place in places):
                return f"it contains {path.absolute()}"
        for module in list(sys.modules.values()):
            file = vars(module).get("__file__") if type(module) is type(sys) else None
            if isinstance(file, str) and file.startswith(f"{folder}{os.sep}"):
                return f"it contains {file}"
        inputs = (one for one in self.inputs if folder.is_relative_to(one))
        return next((f"it is inside the input {one}" for one in inputs), None)

    def spellings(self, given: str) -> list[str]:
        """The absolute paths by which a script may reach a named file or folder."""
        path = self.base / given
        return [os.path.normpath(path), str(path.resolve())]

    def aliases(self) -> dict[str, str]:
        """The path of each output folder in a task, by its absolute paths here."""
        return {
            path: in_task(folder)
            for name, folder in self.folders.items()
            for path in self.spellings(name)
        }

    def layout(self, modules: Iterable[Path]) -> tuple[Any, ...] | None:
        """The arguments of `_guest.files.arrange`, if any file or folder is named."""
        targets = self.aliases()
        for name, given in self.files.items():
            targets |= dict.fromkeys(self.spellings(given), name)
        if not targets:
            return None
        links = {in_task(path): target for path, target in targets.items()}
        # Tasks have the user's modules at the top, unless `_guest.module_paths` moves them.
        for parent in {module.parent for module in modules}:
            for path, target in targets.items():
                if Path(path).is_relative_to(parent):
                    links.setdefault(in_task(os.path.relpath(path, parent)), target)
        working = "" if self.starts_at_top() else in_task(self.working)
        for name, given in self.files.items():
            if self.keeps_name(name, given):
                links.setdefault(posixpath.join(working, name), name)
        made = [working, *(in_task(file.parent) for file in script())]
        for folder in self.folders.values():
            made.append(in_task(folder))
            made += sorted(
                in_task(one) for one, inner, _ in os.walk(folder) if not inner
            )
        links = {link: one for link, one in sorted(links.items()) if link != one}
        outputs = {name: in_task(folder) for name, folder in self.folders.items()}
        return links, made, sorted(self.files), outputs, working, self.orders()

    def orders(self) -> dict[bytes, bytes]:
        """See `_guest.listings`. Volunteers list any other folder by name."""
        orders = {}
        for name, folder in zip(self.files, self.inputs, strict=True):
            for path, inner, _ in os.walk(folder):
                inner[:] = (one for one in inner if one not in NEVER_SENT)
                names = os.listdir(path)
                if names != sorted(names):
                    place = Path(name, os.path.relpath(path, folder)).as_posix()
                    orders[name_hash(place)] = order_of(names)
        return orders

    def starts_at_top(self) -> bool:
        """Whether calls work in "/", where the job's files have their names."""
        is_elsewhere = any(
            not os.path.isabs(given) and name != as_in_tasks(os.path.normpath(given))
            for name, given in self.files.items()
        )
        return not self.folders and not is_elsewhere and self.working == self.base

    def keeps_name(self, name: str, given: str) -> bool:
        """Whether the working directory of calls gets a link to a file that lies elsewhere."""
        if self.working == self.base:
            # As with `--files`, "../data" is also found as "data".
            is_above = given.startswith("..") and name not in self.folders
            return is_above and name != in_task(self.spellings(given)[0])
        # In version 0.3.0, "data" is still found after `os.chdir`. The link must not hide
        # another file, or appear among the inputs or outputs.
        named = [*self.inputs, *self.folders.values()]
        is_taken = os.path.lexists(self.working / name)
        is_inside = any(map(self.working.is_relative_to, named))
        return not (os.path.isabs(given) or is_taken or is_inside)

    def meanings(self, spelled: str) -> list[Path]:
        """What a call may have meant by a path (`_guest.files.spelled`), likeliest first."""
        if path := in_home_folder(spelled):
            return [path]
        path = Path(os.path.normpath(self.working / spelled))
        if not spelled.startswith("/"):
            return [path]
        # It may come from the `__file__` of a module, or from `os.getcwd()`.
        bases = [*(file.parent for file in script()), self.working]
        if spelled.startswith("/../"):
            if path == path.parent:
                # Every folder has files, so a listing further up would be a poor guess.
                return [self.working.parent, self.working, self.working.parent.parent]
            bases += self.working.parents
        places = [base / path.relative_to(path.anchor) for base in bases]
        is_real = os.path.exists(os.path.join(*path.parts[:2]))
        return list(dict.fromkeys([path, *places] if is_real else places))

    def at_home(self, spelled: str) -> Path:
        places = self.meanings(spelled)
        return next(filter(os.path.exists, places), places[0])

    def is_above_top(self, spelled: str, path: Path) -> bool:
        """Whether the call has tried to leave "/". Naming a relative path makes that work."""
        is_outside = not path.is_relative_to(self.working)
        is_derived = path != Path(os.path.normpath(spelled))
        climbs = spelled.startswith(("..", "/../")) and path.drive == self.base.drive
        return climbs and is_outside and is_derived and self.starts_at_top()

    def shown(self, path: Path) -> str:
        is_inside = path.is_relative_to(self.base)
        return printable(str(path.relative_to(self.base) if is_inside else path))

    def option(self, name: str, path: str) -> str:
        return _hints.option(name, path, has_flags=self.has_flags)

    def advice_to_read(self, spelled: str, start: Path, path: Path) -> str:
        """`start` is the meaning of `spelled`, and `path` is what to send from there."""
        name = self.shown(path)
        if self.is_above_top(spelled, start):
            name = printable(os.path.relpath(path, self.base))
        advice = f"add {self.option('files', name)}"
        return f"{NO_HOME}, and {advice}" if in_home_folder(spelled) else advice

    def advice_to_write(self, path: Path) -> str:
        """Names the highest folder that is allowed, so that one option covers similar files."""
        parents = [one for one in path.parents if one.is_relative_to(self.base)]
        for folder in parents[::-1] or [path.parent]:
            if not self.problem(folder.resolve()):
                return f"add {self.option('outputs', self.shown(folder))}"
        example = self.option("outputs", "results")
        return f"write into a separate folder and name it, as in {example}"
