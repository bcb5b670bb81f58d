"""Finds calls whose values depend on the simulated date.

The rule is that of the program: see programs/python/harness_clock.py.
"""

from __future__ import annotations

import sys

from . import loading, recording, state

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable
    from typing import Any

    from .obstacles import Obstacle

REASON = (
    "it depends on the present date, which is simulated on volunteers: read the date in your "
    "script, and pass it as an argument"
)

rule: Any = state.real_import("harness_clock")
# Whether each of the user's files may do more with the date than log it or take a duration.
may_matter: dict[str, bool] = {}


def obstacle_of(
    readers: dict[str, int], repeat: Callable[[], object] | None, key: str
) -> Obstacle | None:
    """`readers` has the files that have read the date, each with a line.

    `repeat` makes the call with this key again. Imports and initializers cannot be repeated.
    """
    for file, line in readers.items():
        if file not in may_matter:
            may_matter[file] = rule.may_return_date(source_of(file))
        if may_matter[file]:
            is_dated = not repeat or differs(repeat, key)
            place = f'File "{file}", line {line}'
            return ("dates", REASON, place) if is_dated else None
    return None


def differs(repeat: Callable[[], object], key: str) -> bool:
    def compute() -> object:
        if seeding := sys.modules.get("harness_random"):
            seeding.begin(key)
        return repeat()

    recording.discard()
    try:
        return bool(rule.depends_on_date(compute, ""))
    finally:
        recording.pause()


def source_of(file: str) -> str:
    for index, definition in enumerate(state.definitions):
        if file == loading.file_name(index, definition["name"]):
            return str(definition["source"])
    if file.startswith(
        "<"
    ):  # It comes from `eval`, or from a class that `dataclass` has made.
        return ".today("
    with open(file, encoding="utf-8", errors="replace") as module:
        return module.read()
