"""Refuses a call that has looked for files that exist only on the user's machine.

The paths and patterns (`_guest.lookups`) come from strangers. So the work is bounded, no file is
opened, and only the user learns what was found.
"""

import fnmatch
import os
from collections.abc import Callable, Iterator
from pathlib import Path

from .. import _hints
from .._errors import Error, ResultDiffers
from .._guest.state import AMBIGUOUS_FOLDERS
from .._paths import Outputs, in_home_folder
from .console import printable

# For each job: the names that are compared with patterns.
MOST_NAMES = 200_000


class Searches:
    """Those of one job."""

    def __init__(self, outputs: Outputs, is_delivered: Callable[[Path], bool]) -> None:
        self.outputs, self.is_delivered = outputs, is_delivered
        # What each search would have found on this machine, with the folder of its start.
        self.found: dict[tuple[str, str], tuple[Path, Path] | None] = {}
        self.names_left = MOST_NAMES

    def check(self, spelled: str, pattern: str) -> None:
        """Without a pattern, the call has looked for the path itself."""
        if (spelled, pattern) not in self.found:
            self.found[spelled, pattern] = self.first_missed(spelled, pattern)
        if found := self.found[spelled, pattern]:
            raise self.refusal(spelled, pattern, *found)

    def first_missed(self, spelled: str, pattern: str) -> tuple[Path, Path] | None:
        outputs, parts = self.outputs, [part for part in pattern.split("/") if part]
        literal = os.path.normpath(spelled)
        is_system = f"{literal}/".startswith(AMBIGUOUS_FOLDERS)
        for start in outputs.meanings(spelled):
            if is_system and start == Path(literal) and outputs.starts_at_top():
                continue
            for path in self.matches(start, parts):
                if self.is_unsent(path) or self.is_out_of_reach(spelled, start, path):
                    return start, path
        return None

    def refusal(self, spelled: str, pattern: str, start: Path, path: Path) -> Error:
        outputs = self.outputs
        advice = self.advice(spelled, pattern, start, path)
        return ResultDiffers(
            f"a call looked for {outputs.shown(start / pattern)}, but volunteers do not "
            f"have {outputs.shown(path)}: {advice}. "
            + _hints.accepting("files", has_flags=outputs.has_flags)
        )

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
        if path == in_home_folder("~"):
            return False  # Nobody should be advised to send all of it.
        if self.is_output(real):
            return not real.is_dir() and not self.is_delivered(real)
        named = [*self.outputs.inputs, *self.outputs.folders.values()]
        has_named = any(one.is_relative_to(real) for one in named)
        return not self.is_input(real) and not has_named

    def is_out_of_reach(self, spelled: str, start: Path, path: Path) -> bool:
        """Whether the file was sent, but the call's path does not lead to it in a task."""
        is_above = all(self.outputs.is_above_top(spelled, one) for one in (start, path))
        is_astray = is_above or in_home_folder(spelled) is not None
        return is_astray and self.is_input(path.resolve())

    def is_input(self, real: Path) -> bool:
        return any(map(real.is_relative_to, self.outputs.inputs))

    def is_output(self, real: Path) -> bool:
        return any(map(real.is_relative_to, self.outputs.folders.values()))

    def advice(self, spelled: str, pattern: str, start: Path, path: Path) -> str:
        outputs = self.outputs
        if self.is_output(path.resolve()):
            return (
                "files in output folders are not sent, so look for it in your script, or "
                f"copy it elsewhere and add {outputs.option('files', printable(path.name))}"
            )
        kept = [outputs.base, *outputs.folders.values()]
        is_too_wide = any(one.is_relative_to(start) for one in kept)
        is_too_wide |= start == in_home_folder("~")
        advice = outputs.advice_to_read(spelled, start, path if is_too_wide else start)
        if not pattern and path.is_dir():
            shown = outputs.shown(path)
            advice += f", or {outputs.option('outputs', shown)} if calls write there"
        return advice
