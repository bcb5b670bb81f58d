"""Looks into objects by way of their pickles."""

import contextlib
import hashlib
import math
import pickle
import time
import types
from collections.abc import Callable
from typing import Any

from .._guest.scopes import is_generator

# Modules of locks and the like, which have no value to compare.
STATELESS = ("_thread", "threading", "_io", "multiprocess")
IMMUTABLE = {int, float, str, bytes, bool, type(None), types.FunctionType}


def find(thing: object, is_wanted: Callable[[Any], bool]) -> list[Any]:
    """Searches all that a pickle of it would contain."""
    found = []

    class Search(pickle.Pickler):
        def reducer_override(self, one: Any) -> Any:
            if is_wanted(one):
                found.append(one)
                return int, ()
            parts = None if one is int else parts_of(one)
            return NotImplemented if parts is None else (int, (), parts)

    # What cannot be pickled is reported when it is sent.
    with contextlib.suppress(Exception):
        sink = types.SimpleNamespace(write=id)
        Search(sink, 5, buffer_callback=lambda _: False).dump(thing)
    return found


def size_of(thing: object) -> int:
    """About the bytes of its pickle."""
    sizes = []
    sink = types.SimpleNamespace(
        write=lambda data: sizes.append(memoryview(data).nbytes)
    )
    with contextlib.suppress(Exception):
        Inspector(sink, 5).dump(thing)
    return sum(sizes)


def parts_of(thing: Any) -> Any:
    """What stands for code and locks, which `pickle` would only name or refuse."""
    if isinstance(thing, types.FunctionType):
        cells = [cell.cell_contents for cell in thing.__closure__ or ()]
        return thing.__code__, thing.__defaults__, cells
    if isinstance(thing, types.CodeType):
        return thing.co_code, thing.co_names, thing.co_consts
    if isinstance(thing, (type, types.ModuleType)):
        return thing.__name__
    if callable(thing) and "__wrapped__" in getattr(thing, "__dict__", ()):
        return [thing.__wrapped__]
    is_stateless = str(type(thing).__module__).startswith(STATELESS)
    return () if is_stateless or is_generator(thing) else None


class Inspector(pickle.Pickler):
    def reducer_override(self, thing: Any) -> Any:
        parts = None if thing is int else parts_of(thing)
        return NotImplemented if parts is None else (int, (), parts)


def common_state(
    function: Any, rows: Any, seconds: float = math.inf
) -> tuple[bytes, int] | None:
    """The hash and the size of the function and of the objects that several rows refer to.

    Returns None if finding them takes longer than `seconds`, or fails.
    """
    end, digest, size = time.perf_counter() + seconds, hashlib.sha256(), 0
    # Each object with the first row that has it, by its id.
    owners: dict[int, tuple[int, object]] = {}
    common: dict[int, object] = {}

    def check_time(_: object = None) -> None:
        if time.perf_counter() > end:
            raise TimeoutError

    def write(data: Any) -> None:
        nonlocal size
        check_time()
        digest.update(data := pickle.PickleBuffer(data).raw())
        size += len(data)

    class Finder(Inspector):
        row = 0

        def persistent_id(self, thing: Any) -> int | None:
            if type(thing) in IMMUTABLE:
                return 0
            if owners.setdefault(id(thing), (self.row, thing))[0] == self.row:
                return None
            common[id(thing)] = thing
            return 0

    try:
        finder = Finder(types.SimpleNamespace(write=check_time), 5)
        for finder.row, row in enumerate(rows):
            finder.dump(row)
        sink = types.SimpleNamespace(write=write)
        Inspector(sink, 5).dump((function, list(common.values())))
    except Exception:  # noqa: BLE001
        return None
    return digest.digest(), size
