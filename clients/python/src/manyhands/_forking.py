"""Keeps the script from forking while one of our threads imports or starts something.

A worker would inherit a module's import lock, or the pipe of a command, and never release it.
"""

# Its own lock must be taken after ours. Handlers run in reverse order (`os.register_at_fork`).
import logging  # noqa: F401
import os
import threading

NO_FORK = threading.RLock()

if hasattr(os, "register_at_fork"):
    os.register_at_fork(
        before=NO_FORK.acquire,
        after_in_parent=NO_FORK.release,
        after_in_child=NO_FORK._at_fork_reinit,  # type: ignore[attr-defined]
    )
