"""Runs Python functions on the volunteers of a Manyhands server.

    with manyhands.Executor("http://127.0.0.1:8080") as pool:
        waits = list(pool.map(simulate, rates))

`Pool` takes the place of `multiprocessing.Pool`, and `python -m manyhands script.py` runs a
script without any change. The command `manyhands` signs each job and verifies each result.
All other names, such as `cpu_count`, are those of `multiprocessing`.
"""

import copy
import importlib
from typing import Any

from ._errors import CannotTravel, Error, RemoteError, VerificationFailed
from ._executor import Executor
from ._job import Job
from ._local import local
from ._pool import Pool

__all__ = [
    "CannotTravel",
    "Error",
    "Executor",
    "Job",
    "Pool",
    "RemoteError",
    "VerificationFailed",
    "local",
]


def get_context(method: str | None = None) -> Any:
    """Like `multiprocessing.get_context`, but its `Pool` is that of this package."""
    context = copy.copy(__getattr__("get_context")(method))
    context.Pool = Pool
    return context


def __getattr__(name: str) -> Any:
    """Lets `import manyhands as mp` replace `import multiprocessing as mp`."""
    standard = importlib.import_module("multiprocessing")
    if name.startswith("_") or not hasattr(standard, name):
        raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
    return getattr(standard, name)
