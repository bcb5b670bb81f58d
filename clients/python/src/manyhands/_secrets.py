"""What the user has said about likely secrets, and the refusals of the others.

The command has the rule for files, and `_capture.credentials` has the one for values.
"""

import functools
import os
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from pathlib import Path

from . import _hints
from ._command import Command, Failure
from ._errors import Error

CREDENTIALS = (
    "nothing was sent, because the server and its volunteers would see what looks like a "
    "credential: {found}. To leave it out, keep it out of the data and the modules that the "
    "function uses. To send it anyway, pass {option} to {receiver}."
)


@dataclass(frozen=True)
class Choices:
    """The options `include_secrets` and `exclude`."""

    # The items of `include_secrets`. Each may be the name of a value, or a path.
    names: frozenset[str] = frozenset()
    # Real paths.
    included: tuple[Path, ...] = ()
    excluded: tuple[Path, ...] = ()

    @staticmethod
    def of(included: Iterable[str], excluded: Iterable[str]) -> "Choices":
        names = frozenset(included)
        return Choices(
            names,
            tuple(Path(one).resolve() for one in sorted(names) if os.path.exists(one)),
            tuple(Path(one).resolve(strict=True) for one in excluded),
        )

    def excludes(self, file: Path) -> bool:
        return any(map(file.resolve().is_relative_to, self.excluded))

    def paths(self) -> list[tuple[str, Path]]:
        """Each with its flag. The command refuses a path that has been deleted since."""
        paths = [("--include-secret", one) for one in self.included]
        paths += [("--exclude", one) for one in self.excluded]
        return [(flag, path) for flag, path in paths if path.exists()]

    def flags(self) -> list[str]:
        """For a command that reads the user's files where they are."""
        return [f"{flag}={path}" for flag, path in self.paths()]

    def flags_in_job(self, places: Mapping[str, Path]) -> list[str]:
        """For a command in a job's folder, which has each of `places` under its name."""
        flags = []
        for flag, path in self.paths():
            for name, place in places.items():
                real = place.resolve()
                if path.is_relative_to(real):
                    flags.append(f"{flag}={Path(name, path.relative_to(real))}")
                elif real.is_relative_to(path):
                    flags.append(f"{flag}={name}")
        return flags


def refusal_of_values(found: Mapping[str, str], *, has_flags: bool) -> str:
    """`found` has the place of each name."""
    return CREDENTIALS.format(
        found=", ".join(f"{name} in {place}" for name, place in found.items()),
        option=_hints.option("include_secrets", *found, has_flags=has_flags),
        receiver=_hints.receiver(has_flags=has_flags),
    )


def refusal_of_files(
    paths: Iterable[str], choices: Choices, *, has_flags: bool
) -> str | None:
    """Why the command would refuse these files of a job. It contacts no server."""
    files = [f"--files={path}" for path in paths]
    if not files:
        return None
    try:
        args = ["job", "screen", "--json", *files, *choices.flags()]
        Command(args, has_flags=has_flags).answer()
    except Error as error:
        return str(error)
    return None


def respelled(refusal: Failure, places: Mapping[str, Path], *, has_flags: bool) -> str:
    """Writes the paths and options in a refusal of the command as the user has to give them.

    `places` is as for `Choices.flags_in_job`.
    """
    rename = functools.partial(users_path, places=places)
    remedies = refusal.get("remedies", ())
    message = _hints.respelled(
        refusal["message"], remedies, rename, has_flags=has_flags
    )

    # A list of files has an indented line for each, which begins with its path.
    lines = message.split("\n")
    for index, line in enumerate(lines):
        for name in places:
            if line.startswith((f"  {name} ", f"  {name}{os.sep}")):
                lines[index] = f"  {rename(name)}{line.removeprefix(f'  {name}')}"
    return "\n".join(lines)


def users_path(path: str, places: Mapping[str, Path]) -> str:
    """The path that leads from the working directory to a file in a job's folder."""
    for name, place in places.items():
        if Path(path).is_relative_to(name) and Path(name).resolve() != place.resolve():
            return str(place / Path(path).relative_to(name))
    return path
