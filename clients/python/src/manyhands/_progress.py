"""A progress bar for terminals and notebooks."""

import importlib.util
import sys
from typing import Any

from tqdm import tqdm


def in_notebook() -> bool:
    return "ipykernel" in sys.modules


def is_wanted(progress: bool | None) -> bool:
    return (in_notebook() or sys.stderr.isatty()) if progress is None else progress


def bar(*, is_shown: bool) -> "tqdm[Any]":
    make: Any = tqdm
    if in_notebook() and importlib.util.find_spec("ipywidgets"):
        from tqdm import notebook

        make = notebook.tqdm
    made: tqdm[Any] = make(desc="manyhands", unit="task", disable=not is_shown)
    return made
