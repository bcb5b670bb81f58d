"""Holds the script's locks while files from volunteers are saved.

A worker may append a row in several writes under a lock, and nothing must come between them.
"""

import contextlib
from collections.abc import Iterator
from typing import Any

from .._capture.sharing import MANAGED
from .._guest import pieces
from .answers import PieceBatch, Unusable
from .variables import find

# Seconds to wait for a lock. A worker may take several in another order, which would deadlock.
WAIT_S = 2.0


def is_process_lock(thing: Any) -> bool:
    kind = type(thing)
    if not str(kind.__module__).startswith("multiprocess"):
        return False
    name = thing._token.typeid if kind.__name__ == "AcquirerProxy" else kind.__name__
    return name in MANAGED


def common_locks(batch: PieceBatch, modules: list[str]) -> list[Any]:
    """The locks that calls can reach other than through their arguments."""
    sent = [*batch.snapshots[0].pickles.values.values(), batch.settings.initargs]
    locks = [lock for value in sent for lock in find(value, is_process_lock)]
    return [*locks, *pieces.find_globals(modules, is_process_lock).values()]


@contextlib.contextmanager
def holding(common: list[Any], arguments: object) -> Iterator[None]:
    locks = [*common, *find(arguments, is_process_lock)]
    # Several proxies can stand for one lock of a manager.
    distinct = {repr(getattr(lock, "_token", id(lock))): lock for lock in locks}
    with contextlib.ExitStack() as stack:
        for lock in distinct.values():
            # The lock's manager may have been shut down.
            with contextlib.suppress(OSError, EOFError):
                if not lock.acquire(True, WAIT_S):
                    raise Unusable(
                        "their files cannot be saved while one of your locks is held: "
                        f"release locks within {WAIT_S:g} seconds"
                    )
                stack.callback(lock.release)
        yield
