"""Keeps the call of `call_process` out of the user's real output folders."""

import builtins
import errno
import io
import os
import pathlib
import sys
from collections.abc import Callable
from typing import Any

# The functions of `os` that are redirected, by how many of their arguments are paths.
FUNCTIONS = {
    1: "access chdir listdir lstat mkdir open remove rmdir scandir stat truncate unlink",
    2: "rename replace",
}


def redirect(
    outputs: dict[str, str], job: str, writing: dict[str, tuple[int, ...]]
) -> None:
    """`outputs` maps absolute paths to those in `job`, and `writing` is `_guest.state.WRITING`."""

    def moved(given: Any) -> Any:
        if isinstance(given, (str, bytes, os.PathLike)):
            path = os.path.abspath(os.fsdecode(given))
            for folder, inner in outputs.items():
                if f"{path}/".startswith(f"{folder}/"):
                    return os.path.join(job, inner) + path[len(folder) :]
        return given

    def wrapped(function: Callable[..., Any], count: int) -> Callable[..., Any]:
        return lambda *args, **kwargs: function(
            *map(moved, args[:count]), *args[count:], **kwargs
        )

    def refuse(event: str, args: tuple[Any, ...]) -> None:
        """For other ways to a file, such as `io.FileIO`."""
        for position in writing.get(event, ()):
            if moved(args[position]) is not args[position]:
                raise PermissionError(errno.EACCES, "this is a real output folder")

    builtins.open = io.open = wrapped(io.open, 1)
    # The pathlib of Python 3.10 keeps its own references.
    accessor = getattr(pathlib, "_normal_accessor", None)
    for count, names in FUNCTIONS.items():
        for name in names.split():
            setattr(os, name, wrapped(getattr(os, name), count))
            if accessor:
                setattr(
                    accessor, name, io.open if name == "open" else getattr(os, name)
                )
    sys.addaudithook(refuse)
