"""Stands in for `sys.argv`. The script's arguments are not sent, because they may have secrets."""

from __future__ import annotations

import sys

from . import obstacles, state

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

REASON = (
    "it reads sys.argv, which is not sent: read it in your script, and pass the values"
)
# The methods of a list that show its items or their number.
READERS = "__add__ __contains__ __eq__ __iter__ __len__ __repr__ copy count index pop"


class Arguments(list[str]):
    """Those of a script without any. Reading them is an obstacle if home has others."""

    has_more = False

    def __getitem__(self, at: Any) -> Any:
        wants_name = 0 in range(1)[at] if isinstance(at, slice) else at == 0
        # argparse and others need the script's name only for their messages.
        if wants_name and state.is_users(sys._getframe(1)):
            obstacles.note("variables", REASON)
        elif at != 0:
            self.note_reading()
        return super().__getitem__(at)

    def note_reading(self) -> None:
        if self.has_more:
            obstacles.note("variables", REASON)


def noting(name: str) -> Any:
    def method(self: Arguments, *args: Any) -> Any:
        self.note_reading()
        return getattr(list, name)(self, *args)

    return method


def install(has_arguments: bool) -> None:
    """Replaces the arguments of the program python."""
    for name in READERS.split():
        setattr(Arguments, name, noting(name))
    Arguments.has_more = has_arguments
    sys.argv = Arguments([""])
