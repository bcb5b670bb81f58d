"""A progress bar and notices, for terminals and notebooks."""

import importlib.util
import sys
from typing import Any

from tqdm import tqdm

# The command estimates the time left, so tqdm's own estimate is left out.
FORMAT = "{desc}: {n_fmt}/{total_fmt} tasks |{bar}|{postfix}"
# The columns that this needs besides the postfix.
BAR_COLUMNS = 36


def in_notebook() -> bool:
    return "ipykernel" in sys.modules


def is_wanted(progress: bool | None) -> bool:
    return (in_notebook() or sys.stderr.isatty()) if progress is None else progress


def bar(*, is_shown: bool) -> "tqdm[Any]":
    make: Any = tqdm
    if in_notebook() and importlib.util.find_spec("ipywidgets"):
        from tqdm import notebook

        make = notebook.tqdm
    made: tqdm[Any] = make(desc="manyhands", bar_format=FORMAT, disable=not is_shown)
    return made


def bar_of_calls() -> "tqdm[Any]":
    return tqdm(desc="manyhands", total=0, unit=" calls")


def fits(bar: "tqdm[Any]", postfix: str) -> bool:
    """A terminal's bar is cut at its width. That of a notebook may be "100%" wide."""
    columns = getattr(bar, "ncols", None)
    return not (isinstance(columns, int) and 0 < columns < len(postfix) + BAR_COLUMNS)


def say(notice: str) -> None:
    """Not a warning, because a filter could turn it into the job's failure."""
    tqdm.write(f"manyhands: {notice}", file=sys.stderr)
