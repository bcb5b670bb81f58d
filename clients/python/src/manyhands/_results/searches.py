"""Warns if a call has looked for files that exist only on the user's machine.

The paths and patterns (`_guest.lookups`) come from strangers. So the work is bounded, no file is
opened, and only the user learns what was found.
"""

import fnmatch
import os
import warnings
from collections.abc import Callable, Iterator
from pathlib import Path

from .._paths import Outputs
from .console import printable

# For each job: its warnings, and the names that are compared with patterns.
MOST_WARNINGS, MOST_NAMES = 10, 200_000


class Searches:
    """Those of one job."""

    def __init__(self, outputs: Outputs, is_delivered: Callable[[Path], bool]) -> None:
        self.outputs, self.is_delivered = outputs, is_delivered
        self.seen: set[tuple[str, str]] = set()
        self.warnings_left, self.names_left = MOST_WARNINGS, MOST_NAMES

    def check(self, spelled: str, pattern: str) -> None:
        """Without a pattern, the call has looked for the path itself."""
        if not self.warnings_left or (spelled, pattern) in self.seen:
            return
        self.seen.add((spelled, pattern))
        outputs, start = self.outputs, self.outputs.at_home(spelled)
        matches = self.matches(start, [part for part in pattern.split("/") if part])
        if not (path := next(filter(self.is_unsent, matches), None)):
            return
        # One warning covers the files of a folder.
        if (topic := f"search in {path.parent}") not in outputs.warned:
            outputs.warned.add(topic)
            self.warnings_left -= 1
            text = (
                f"a call looked for {outputs.shown(start / pattern)}, but volunteers do "
                f"not have {outputs.shown(path)}: {self.advice(start, path, pattern)}"
            )
            warnings.warn_explicit(text, UserWarning, "manyhands", 0)

    def matches(self, path: Path, parts: list[str]) -> Iterator[Path]:
        """Like `glob`, which cannot be stopped while it finds nothing."""
        if not parts:
            yield from filter(os.path.exists, [path])
            return
        part, *rest = parts
        if part == "**":
            yield from self.matches(path, rest or ["*"])
        try:
            names = sorted(os.listdir(path)) if self.names_left > 0 else []
        except OSError:
            return
        self.names_left -= 1 + len(names)
        for name in fnmatch.filter(names, part):
            # Code travels by being imported.
            is_code = name.endswith(".py") or name == "__pycache__"
            if not is_code and (part.startswith(".") or not name.startswith(".")):
                yield from self.matches(path / name, parts if part == "**" else rest)

    def is_unsent(self, path: Path) -> bool:
        real = path.resolve()
        if self.is_output(real):
            return not real.is_dir() and not self.is_delivered(real)
        is_input = any(map(real.is_relative_to, self.outputs.inputs))
        named = [*self.outputs.inputs, *self.outputs.folders.values()]
        return not is_input and not any(one.is_relative_to(real) for one in named)

    def is_output(self, real: Path) -> bool:
        return any(map(real.is_relative_to, self.outputs.folders.values()))

    def advice(self, start: Path, path: Path, pattern: str) -> str:
        outputs = self.outputs
        if self.is_output(path.resolve()):
            return (
                "files in output folders are not sent, so look for it in your script, or "
                f"copy it elsewhere and add {outputs.option('files', printable(path.name))}"
            )
        kept = [outputs.base, *outputs.folders.values()]
        is_too_wide = any(one.is_relative_to(start) for one in kept)
        shown = outputs.shown(path if is_too_wide else start)
        advice = f"add {outputs.option('files', shown)}"
        if not pattern and path.is_dir():
            advice += f", or {outputs.option('outputs', shown)} if calls write there"
        return advice
