"""`multiprocessing`, with a pool that uses both this machine's cores and volunteers.

    from manyhands.multiprocessing import Pool  # was: from multiprocessing import Pool

All other names and submodules are those of the standard library.
"""

import copy as _copy
import functools as _functools
import multiprocessing as _standard
from typing import Any as _Any

from .pool import Pool as Pool

__all__ = list(_standard.__all__)


def get_context(method: str | None = None) -> _Any:
    """Like `multiprocessing.get_context`, but its `Pool` is that of this module."""
    real = _standard.get_context(method)
    context: _Any = _copy.copy(real)
    context.Pool = _functools.partial(Pool, context=real)
    return context


def __getattr__(name: str) -> _Any:
    return getattr(_standard, name)


def __dir__() -> list[str]:
    return dir(_standard)
