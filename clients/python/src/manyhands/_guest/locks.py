"""The locks of `multiprocessing` and `multiprocess` for a task, which has only one process."""

from __future__ import annotations

import _thread
import sys
import types

NOT_SHARED = (
    "volunteers share no queues, events or values, such as this {}: "
    "pass arguments and return values instead"
)


class Lock:
    """Its arguments differ from those of `threading.Lock`."""

    def __init__(self, *, ctx: object = None) -> None:
        self.lock = for_threads(isinstance(self, RLock))
        self.depth = 0

    def acquire(self, block: bool = True, timeout: float | None = None) -> bool:
        seconds = max(timeout, 0) if block and timeout is not None else -1
        is_acquired = self.lock.acquire(block, seconds)
        self.depth += is_acquired
        return is_acquired

    def release(self) -> None:
        if not self.depth:
            # The documentation of `multiprocessing` names these two classes.
            kind = AssertionError if isinstance(self, RLock) else ValueError
            raise kind("the lock is not held")
        self.depth -= 1
        self.lock.release()

    def locked(self) -> bool:
        return self.depth > 0

    def __enter__(self) -> bool:
        return self.acquire()

    def __exit__(self, *_: object) -> None:
        self.release()


class RLock(Lock):
    pass


class ManagedLock(Lock):
    """A manager's proxy has yet another signature (`AcquirerProxy` in managers.py)."""

    def acquire(self, blocking: bool = True, timeout: float | None = None) -> bool:
        return super().acquire(blocking, timeout)


class ManagedRLock(ManagedLock, RLock):
    pass


def for_threads(is_reentrant: bool) -> _thread.LockType | _thread.RLock:
    return _thread.RLock() if is_reentrant else _thread.allocate_lock()


def module_with(name: str, caller: types.FrameType) -> object:
    """Answers the import with which a method such as `Lock` starts (multiprocessing/context.py)."""
    if caller.f_globals.get("__name__", "").endswith(".sharedctypes"):
        name = "Value or Array"
    if name not in ("Lock", "RLock"):
        # Packages take this class of error to mean that they must do without processes.
        raise ImportError(NOT_SHARED.format(name))
    return sys.modules[__name__]
