"""Objects that connect threads or processes. Tasks get new locks, and the rest is refused."""

import mmap
import re
import sys
from typing import Any

from .._guest import locks

MODULES = re.compile(
    r"_thread|threading|_?queue|multiprocess(ing)?\."
    r"(connection|heap|managers|queues|shared_memory|sharedctypes|synchronize)"
)
MANAGED = {"Lock": locks.ManagedLock, "RLock": locks.ManagedRLock}


def reduce(thing: Any) -> Any:
    """Returns what `__reduce__` would for a lock, and None for what is not shared."""
    kind = type(thing)
    module, name = str(kind.__module__), kind.__name__
    # `RawValue` and `RawArray` are objects of ctypes (multiprocessing/sharedctypes.py).
    if type(kind).__module__ == "_ctypes" and hasattr(thing, "_wrapper"):
        module = "multiprocessing.sharedctypes"
    if not MODULES.fullmatch(module) or isinstance(thing, Exception):
        return None
    if module == "_thread" and name in ("lock", "RLock"):
        return locks.for_threads, (name == "RLock",)
    if name in ("Lock", "RLock"):
        return getattr(locks, name), ()
    if name == "AcquirerProxy" and thing._token.typeid in MANAGED:
        return MANAGED[thing._token.typeid], ()
    # Some of these can be pickled, but a copy on a volunteer would share nothing.
    raise TypeError(locks.NOT_SHARED.format(f"{module}.{name}"))


def is_shared_array(thing: Any) -> bool:
    """Whether other processes would see what a call writes to it."""
    array: Any = getattr(sys.modules.get("numpy"), "ndarray", ())
    if not (issubclass(type(thing), array) and thing.flags.writeable):
        return False
    while isinstance(thing, (array, memoryview)):
        thing = thing.obj if isinstance(thing, memoryview) else thing.base
    # `RawArray` has this attribute (multiprocessing/sharedctypes.py).
    return isinstance(thing, mmap.mmap) or hasattr(thing, "_wrapper")


def only_sets_lock(initializer: object) -> bool:
    """Whether it is `tqdm.set_lock`, for which a job need not install tqdm."""
    tqdm = sys.modules.get("tqdm.std")
    method = getattr(initializer, "__func__", None)
    return tqdm is not None and method is tqdm.tqdm.set_lock.__func__
