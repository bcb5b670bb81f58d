"""Runs Python functions on the volunteers of a Manyhands server.

    with manyhands.Executor("http://127.0.0.1:8080") as pool:
        waits = list(pool.map(simulate, rates))

`Pool` takes the place of `multiprocessing.Pool`, and `python -m manyhands script.py` runs a
script without any change. The command `manyhands` signs each job and verifies each result.
The pool of `manyhands.multiprocessing` uses this machine's cores too.
All other names, such as `cpu_count`, are those of `multiprocessing`.
"""

import copy
import functools
import importlib
import os
import sys
from typing import TYPE_CHECKING, Any

from ._aliases import Aliases as _Aliases
from ._errors import (
    CannotTravel,
    Error,
    RemoteError,
    ResultDiffers,
    ServerUnavailable,
    VerificationFailed,
)

if TYPE_CHECKING:
    from ._executor import Executor
    from ._job import Job
    from ._local import local
    from ._pool import Pool

sys.meta_path.insert(0, _Aliases())
# Copied here, because the script may set variables before the rest of the client is imported.
_FIRST_ENVIRONMENT = dict(os.environ)

__all__ = [
    "CannotTravel",
    "Error",
    "Executor",
    "Job",
    "Pool",
    "RemoteError",
    "ResultDiffers",
    "ServerUnavailable",
    "VerificationFailed",
    "local",
]


def get_context(method: str | None = None) -> Any:
    """Like `multiprocessing.get_context`, but its `Pool` is that of this package."""
    context = copy.copy(__getattr__("get_context")(method))
    context.Pool = functools.partial(
        __getattr__("Pool")._in_context, copy.copy(context)
    )
    return context


def __dir__() -> list[str]:
    return sorted({*globals(), *__all__})


def __getattr__(name: str) -> Any:
    """Lets `import manyhands as mp` replace `import multiprocessing as mp`."""
    if name in __all__:
        # Imported on demand, so that a pool with only cheap maps starts quickly.
        return getattr(importlib.import_module(f"._{name.lower()}", __name__), name)
    standard = importlib.import_module("multiprocessing")
    if name.startswith("_") or not hasattr(standard, name):
        raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
    return getattr(standard, name)
