"""The files of a job of calls: its script, modules, data and input lines."""

import re
import shutil
from pathlib import Path
from typing import TYPE_CHECKING

from . import _guest, _windows
from ._capture import imports, large_arguments, package_plan, versions
from ._capture.usage import Usage
from ._errors import CannotTravel
from ._guest import wire
from ._paths import in_task
from ._results import console
from ._results.finished import CALLS

if TYPE_CHECKING:
    from ._batch import Batch

# The user's own modules may import this package.
PACKAGE = """CannotTravel = Error = RemoteError = VerificationFailed = Exception
ResultDiffers = ServerUnavailable = Exception
Executor = Job = Pool = local = object
def __getattr__(name):
    if name.startswith("_"):
        raise AttributeError(name)
    return getattr(__import__("multiprocessing"), name)
"""
MULTIPROCESSING = """import multiprocessing, sys
sys.modules[__name__] = multiprocessing
"""
SCRIPT = """import os, sys
from manyhands._guest import recording, state, task

sys.path += map(os.path.abspath, {folders!a})
state.absent_modules += {absent!a}
state.public_names.update({public!a})
recording.logging_settings = {logging!a}
state.own_modules += {own!a}
state.accepted = {accepted!a}
state.versions = {versions!a}
state.may_climb = {may_climb!a}
state.may_tell = {may_tell!a}
state.may_catch = {may_catch!a}
state.observed = {observed!a}
task.start({layout!a}, {places!a}, {has_all_modules!a})
map = task.run
"""
GUEST = Path(_guest.__file__).absolute().parent
# Folder of the packages that are copied from this machine.
COPIED = "manyhands-packages"
# The command takes a folder for a package only if it has a Python file at its top.
PLACEHOLDER = "__manyhands__.py"


class Code:
    """The modules and packages of a closed batch."""

    def __init__(self, batch: "Batch") -> None:
        given, needed = batch.settings.packages, needed_modules(batch)
        self.modules = {name for one in batch.snapshots for name in one.pickles.modules}
        packages, self.own = imports.sort(self.modules, given, needed)
        self.is_whole = needed is None
        # The user's Python files, by their names in the job.
        self.files = {
            file.relative_to(place.parent).as_posix(): file
            for place in self.own.values()
            for file in imports.sources_in(place, needed)
        }
        self.sources = [
            one.read_text("utf-8", "replace") for one in self.files.values()
        ]
        self.usages = [Usage(one.pickles, self.own) for one in batch.snapshots]
        # See `Usage.packages`.
        self.used = {
            name: place for one in self.usages for name, place in one.packages().items()
        }
        self.plan = package_plan.Plan(packages, given, self.used)

    def links(self) -> dict[str, Path]:
        whole = {place.name: place for place in self.own.values()}
        return whole if self.is_whole else self.files

    def places(self) -> dict[str, str]:
        """See `_guest.module_paths`. Other jobs need not tell volunteers where modules are."""
        moved = self.own if any("__file__" in one for one in self.sources) else {}
        return {
            name: in_task(place.parent.resolve() / place.name)
            for name, place in sorted(moved.items())
        }


def needed_modules(batch: "Batch") -> dict[str, Path] | None:
    """See `own_modules.needed`. None if whole packages are sent."""
    if batch.settings.sends_whole_packages:
        return None
    tables = (one.changes.needed or {} for one in batch.snapshots if one.changes)
    return {name: path for table in tables for name, path in table.items()}


def may_climb(sources: list[str]) -> bool:
    """Whether they both ask for the working directory and take the parent of a path."""
    lines = (line for source in sources for line in source.splitlines())
    text = "\n".join(line for line in lines if "__file__" not in line)
    asks = re.search(r"(cwd|abspath|absolute|realpath|resolve)\(", text)
    climbs = re.search(r"\.parent|dirname|path\.split\(|pardir|\.\.[/'\"]", text)
    return bool(asks and climbs)


def layout_of(batch: "Batch") -> large_arguments.Layout:
    stored = {}
    for snapshot in batch.snapshots:
        stored.update(snapshot.pickles.arguments)
    return large_arguments.Layout([line for line, _, _ in batch.calls], stored)


def write(batch: "Batch", folder: Path, guest: Path = GUEST) -> None:
    """Writes all files that a task sees, for a run on this machine.

    `guest` is the folder `_guest` or a copy of it.
    """
    write_for_command(batch, folder)
    link = folder / "manyhands" / "_guest"
    if _windows.IS_WINDOWS:
        _windows.copy(guest, link)
    else:
        link.symlink_to(guest)


def write_for_command(batch: "Batch", folder: Path) -> list[str]:
    """Writes the job's files, and returns the flags that name them. The command adds `_guest`."""
    settings, package = batch.settings, folder / "manyhands"
    code = Code(batch)
    own, plan = code.own, code.plan
    settings.outputs.check(own.values())
    (folder / CALLS).mkdir(parents=True)
    (package / "__init__.py").write_text(PACKAGE, newline="\n")
    (package / "multiprocessing.py").write_text(MULTIPROCESSING, newline="\n")
    # A pickle may be the first to need one of these modules.
    for module, name in _guest.PICKLED_NAMES.items():
        (package / f"{name}.py").write_text(f"from ._guest import {module}")
    (folder / wire.SETUP).write_bytes(batch.setup)
    for name, file in plan.copied.items():
        (folder / COPIED / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copyfile(file, folder / COPIED / name)
    copied = [COPIED] if plan.copied else []
    arguments = layout_of(batch)
    shared = arguments.write_shared(folder)
    links = {**code.links(), **settings.files}
    copies: dict[Path, Path] = {}
    for name, place in sorted(links.items()):
        link = folder / name
        if any(
            link.is_relative_to(copy)
            and (source / link.relative_to(copy)).resolve() == place.resolve()
            and link.exists()
            for copy, source in copies.items()
        ):
            continue
        if link.resolve() == place.resolve():
            continue  # It lies in a folder that is linked already.
        is_free = link.resolve().is_relative_to(folder.resolve()) and not link.exists()
        if not is_free or link.is_relative_to(package):
            raise CannotTravel(f"{place} cannot travel, because ./{name} is taken")
        link.parent.mkdir(parents=True, exist_ok=True)
        if _windows.IS_WINDOWS:
            _windows.copy(place, link)
            copies[link] = place
        else:
            link.symlink_to(place)
    for top in (folder / name for name, place in own.items() if place.is_dir()):
        if top.name not in links and not any(top.glob("*.py")):
            top.mkdir(exist_ok=True)
            (top / PLACEHOLDER).touch()
    # The command sends the user's modules that the script imports. It takes its snapshot of
    # the memory after importing those of packages.
    installed = set(map(imports.normalized, plan.requirements))
    imported = {
        name
        for one in code.usages
        for name in one.importable()
        if installed.intersection(imports.packages_of(name.partition(".")[0]))
    }
    header = "".join(f"if False: import {name}\n" for name in sorted({*own, *imported}))
    sources = list(code.sources)
    for snapshot in batch.snapshots:
        sources += [one["source"] for one in snapshot.pickles.definitions]
    own_versions = versions.describe(code.used, sources)
    # The tasks of `_auto` observe their calls, so nothing is guessed from the source.
    if batch.observed:
        sources = []
    script = SCRIPT.format(
        observed=batch.observed,
        own=sorted(own),
        places=code.places(),
        has_all_modules=code.is_whole,
        accepted=settings.accepted,
        versions=own_versions,
        may_climb=bool(batch.observed) or may_climb(sources),
        may_tell=any(".tell()" in one or "fstat(" in one for one in sources),
        may_catch=bool(batch.observed)
        or any(re.search(r"\bexcept\b|suppress\(", one) for one in sources),
        folders=copied,
        absent=imports.absent(code.modules),
        public=imports.public_names(code.files.values()),
        layout=settings.outputs.layout(own.values()),
        logging=console.logging_settings(),
    )
    (folder / "manyhands_job.py").write_text(header + script, "utf-8", newline="\n")
    with open(folder / CALLS / "all", "w", newline="\n") as calls:
        calls.writelines(arguments.input_line(line) for line, _, _ in batch.calls)
    return [
        "--function=manyhands_job.py",
        "--entry-point=map",
        "--preload=manyhands._guest.task",
        f"--preload-from={GUEST}",
        f"--input={CALLS}",
        *(
            f"--files={name}"
            for name in [wire.SETUP, *copied, *shared, *settings.files]
        ),
        # Installed packages are not the user's secrets, and some have keys for their tests.
        *(f"--include-secret={name}" for name in copied),
        *settings.secrets.flags_in_job(links),
        *(f"--with={requirement}" for requirement in plan.requirements),
        *([f"--requirements={settings.requirements}"] if settings.requirements else []),
        *settings.python_flags,
    ]
