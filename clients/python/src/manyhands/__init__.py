"""Runs Python functions on the volunteers of a Manyhands server.

    with manyhands.Executor("http://127.0.0.1:8080") as pool:
        waits = list(pool.map(simulate, rates))

`Pool` takes the place of `multiprocessing.Pool`, and `python -m manyhands script.py` runs a
script without any change. The command `manyhands` signs each job and verifies each result.
"""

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
