"""Finds calls whose values depend on the simulated date.

The rule is that of the program: see programs/python/harness_clock.py.
"""

from __future__ import annotations

import sys

from . import clock, files, loading, state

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
uses: Any = state.real_import("harness_date_uses")
# By file and line: whether its reading of the date reaches only logs, durations and seeds.
harmless: dict[tuple[str, int], bool] = {}


def obstacle_of(
    readers: list[tuple[str, int]], repeat: Callable[[], object] | None
) -> Obstacle | None:
    """`readers` has the files and lines that have read the date.

    `repeat` makes the call again. Imports and initializers cannot be repeated.
    """
    for place in readers:
        if place not in harmless:
            harmless[place] = is_harmless(*place)
    doubtful = [place for place in readers if not harmless[place]]
    if not doubtful or (repeat and not differs(repeat, doubtful)):
        return None
    return "dates", REASON, 'File "{}", line {}'.format(*doubtful[0])


def is_harmless(file: str, line: int) -> bool:
    paths = [
        str(getattr(module, "__dict__", {}).get("__file__"))
        for name, module in list(sys.modules.items())
        if name.partition(".")[0] in state.own_modules
    ]
    try:
        sources = [loading.source_of(one) for one in paths if one.endswith(".py")]
        sources += [one["source"] for one in state.definitions]
        return bool(uses.is_harmless_line(loading.source_of(file), line, sources))
    except OSError:  # It comes from `eval`, or from a class that `dataclass` has made.
        return False


def differs(repeat: Callable[[], object], readers: list[tuple[str, int]]) -> bool:
    def compute() -> object:
        value = repeat()
        # Otherwise a cache has kept the date.
        return value if set(readers) <= set(clock.take_readers()) else None

    undo: Any = state.real_import("harness_undo")
    undo.output_folders[:] = files.folders
    return bool(rule.depends_on_date(compute, ""))
