"""Lists all that a job would give to the server and its volunteers."""

import os
import time
import types
from collections.abc import Iterator
from pathlib import Path
from typing import TYPE_CHECKING, Any

from .. import _job_files, _secrets, _windows
from .._capture import credentials, machine
from .._capture.environment import TASK_ENVIRONMENT
from .._capture.snapshot import Snapshot
from .._report import say
from .._results.answers import Call
from .._results.console import logging_settings, printable
from .values import HIDDEN, Writer, is_code

if TYPE_CHECKING:
    from .._batch import Batch

# The command leaves these out of a folder, with some rarer names that are listed all the same.
VERSION_CONTROL = (".git", ".hg", ".svn")


class Listing:
    """That of one batch. Values are written down when they are pickled, before they can change."""

    def __init__(self) -> None:
        self.inputs: list[str] = []
        self.variables: dict[str, None] = {}
        self.functions: dict[str, None] = {}
        # What has been written down, as the id of a snapshot and a name or an index.
        self.seen: set[object] = set()

    def add_call(self, call: Call, mapped: Any, snapshot: Snapshot) -> None:
        writer = Writer(snapshot.pickles.secrets)
        for one in call.separated(mapped):
            name = writer.value(one.function)
            self.functions[getattr(one.unwrapped(None).function, "__name__", name)] = (
                None
            )
            self.inputs.append(f"{name}({writer.arguments(one.args, one.kwargs)})")

    def add_variables(self, snapshot: Snapshot) -> None:
        pickles, found = snapshot.pickles, list[tuple[str, object]]()
        for key, value in pickles.values.items():
            is_data = not is_code(value) and value is not TASK_ENVIRONMENT
            if is_data and key[1] != "__name__" and self.is_new(snapshot, key):
                found.append((".".join(key).removeprefix("__main__."), value))
        for function, index in pickles.known.values():
            if isinstance(function, types.FunctionType) and self.is_new(
                snapshot, index
            ):
                found += (
                    (f"{name} (of {function.__name__})", value)
                    for name, value in own_variables(function)
                )
        if self.is_new(snapshot, snapshot.changes):
            found += snapshot.attributes.items()
        writer = Writer(pickles.secrets)
        for name, value in found:
            self.variables[f"{name} = {writer.value(value)}"] = None

    def is_new(self, snapshot: Snapshot, key: object) -> bool:
        is_new = (id(snapshot), key) not in self.seen
        self.seen.add((id(snapshot), key))
        return is_new

    def show(self, batch: "Batch") -> None:
        """The batch must be closed."""
        code, settings = _job_files.Code(batch), batch.settings
        all_pickles = [snapshot.pickles for snapshot in batch.snapshots]
        writer = Writer({one for pickles in all_pickles for one in pickles.secrets})
        initializer = []
        if settings.initializer:
            given = writer.arguments(settings.initargs, {})
            initializer.append(f"{writer.value(settings.initializer)}({given})")
        sections = {
            "inputs": list(map(writer.hide, self.inputs)),
            "initializer": initializer,
            "source code": {
                f"{definition['name']}, from {source.file}": None
                for pickles in all_pickles
                for definition, source in zip(pickles.definitions, pickles.sources)
            },
            "variables": list(map(writer.hide, self.variables)),
            "environment variables": {
                f"{name} = {HIDDEN if value in writer.secrets else repr(value)}": None
                for snapshot in batch.snapshots
                for name, value in snapshot.state[1].items()
            },
            "files": [
                f"{name} ({file.stat().st_size:,} bytes)"
                for name, file in sorted(files_of(code, settings.files).items())
                if not settings.secrets.excludes(file)
            ],
            "packages": packages_of(code, settings.requirements),
            "paths": paths_of(code, batch),
            "time zone": [", ".join(time.tzname)] if machine.describe()[2] else [],
            "levels of loggers": [
                f"{name} = {level}"
                for name, level in logging_settings()[0].items()
                if name
            ],
            "possible credentials": {
                f"{name} in {place}": None
                for pickles in all_pickles
                for name, place in pickles.likely_credentials().items()
            },
            "errors that would stop this job": refusals_of(batch),
        }
        lines = [f"dry run: a job of {', '.join(self.functions)} would send"]
        for title, items in sections.items():
            if items or title in ("variables", "environment variables", "files"):
                lines.append(f"  {title}: {len(items) or 'none'}")
                lines += (f"    {item}" for item in items)
        say(printable("\n".join(lines)))


def refusals_of(batch: "Batch") -> list[str]:
    settings = batch.settings
    paths = map(str, settings.files.values())
    has_flags = settings.outputs.has_flags
    refusals = [
        *map(batch.refusal_of, batch.snapshots),
        *map(batch.difference_in, batch.snapshots),
        _secrets.refusal_of_files(paths, settings.secrets, has_flags=has_flags),
    ]
    return [one.replace("\n", "\n    ") for one in dict.fromkeys(refusals) if one]


def own_variables(function: types.FunctionType) -> Iterator[tuple[str, object]]:
    cells = (cell.cell_contents for cell in function.__closure__ or ())
    yield from zip(function.__code__.co_freevars, cells)
    yield from credentials.defaults(function)
    yield from (function.__kwdefaults__ or {}).items()
    yield from vars(function).items()


def files_of(code: _job_files.Code, named: dict[str, Path]) -> dict[str, Path]:
    """The user's modules and files, by their names in the job."""
    files = dict(code.files)
    for name, place in named.items():
        if not place.is_dir():
            files[name] = place
        for folder, inner, names in os.walk(place):
            inner[:] = [one for one in inner if one not in VERSION_CONTROL]
            for file in (Path(folder, one) for one in names):
                if not _windows.is_link(file):
                    files[f"{name}/{file.relative_to(place).as_posix()}"] = file
    return files


def packages_of(code: _job_files.Code, requirements: Path | None) -> list[str]:
    copied = sorted({name.partition("/")[0] for name in code.plan.copied})
    return [
        *code.plan.requirements,
        *([f"those of {requirements}"] if requirements else []),
        *(f"{name}, copied from this machine" for name in copied),
    ]


def paths_of(code: _job_files.Code, batch: "Batch") -> list[str]:
    """The names of this machine's folders that tasks are told."""
    paths = set(code.places().values())
    if layout := batch.settings.outputs.layout(code.own.values()):
        paths.update(layout[0], layout[1])
    return sorted(f"/{path}" for path in paths if path)
