"""Keeps the script from forking while one of our threads imports or starts something.

A worker would inherit a module's import lock, or the pipe of a command, and never release it.
"""

# Its own lock must be taken after ours. Handlers run in reverse order (`os.register_at_fork`).
import logging  # noqa: F401
import os
import threading
import weakref
from typing import IO, Any

NO_FORK = threading.RLock()
kept: "weakref.WeakSet[IO[Any]]" = weakref.WeakSet()


def keep_from_children(pipe: IO[Any]) -> None:
    """For a pipe whose reader must notice the end of this process. The caller holds `NO_FORK`."""
    kept.add(pipe)


def reset_in_child() -> None:
    NO_FORK._at_fork_reinit()  # type: ignore[attr-defined]
    for pipe in list(kept):
        pipe.close()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(
        before=NO_FORK.acquire,
        after_in_parent=NO_FORK.release,
        after_in_child=reset_in_child,
    )
