"""Keeps large arguments apart from their calls, so that equal ones are sent only once.

`_guest.arguments` describes the format. Arguments are compared by their pickles. So a change
between two calls counts, and a call's key does not depend on the other calls of its job.
"""

import binascii
import collections
import functools
import hashlib
import types
from collections.abc import Callable, Iterable
from pathlib import Path
from typing import Any

from .._guest.arguments import FOLDER, HASH_BYTES, SHARED, split
from .._guest.values import text
from .._guest.wire import HAS_PARTS
from . import reducers

# Smaller calls stay whole, and smaller objects stay in their calls.
LARGE_CALL_BYTES, LARGE_PART_BYTES = 4 << 10, 1 << 10
# The search for parts opens containers with so many items, down to this depth. That reaches
# an attribute of an item of an argument in a batch of joblib.
MOST_ITEMS, DEPTH = 32, 8
# A call has one byte for the number of its parts.
MOST_PARTS = 255
# Every volunteer downloads all shared parts, and a job's files are limited (docs/files.md).
MOST_SHARED_BYTES, MOST_SHARED_FILES = 256 << 20, 1000
PICKLING_METHODS = ("__reduce_ex__", "__reduce__", "__getstate__")


def contents(thing: object) -> Iterable[object]:
    """What a small container holds. It must not return anything that a pickle leaves out."""
    kind: Any = type(thing)
    if isinstance(thing, types.MethodType):
        return [thing.__self__]
    if isinstance(thing, functools.partial):
        return [thing.func, thing.args, thing.keywords]
    if isinstance(thing, (type, types.FunctionType, types.ModuleType)):
        return []
    if reducers.packages_of(kind):
        return []
    for name in PICKLING_METHODS:
        if getattr(kind, name, None) is not getattr(object, name, None):
            return []
    items = (
        thing
        if isinstance(thing, (tuple, list, dict))
        else getattr(thing, "__dict__", ())
    )
    if len(items) > MOST_ITEMS:
        return []
    return items.values() if isinstance(items, dict) else items


def large_parts(call: object, size_of: Callable[[object], int]) -> list[object]:
    """The innermost large objects in a call.

    The largest come first, because a pickle can depend on those before it.
    """
    found: list[tuple[int, object]] = []
    is_large: dict[int, bool] = {}

    def search(thing: object, depth: int) -> bool:
        if id(thing) not in is_large:
            is_large[id(thing)] = False
            inner = [search(one, depth - 1) for one in contents(thing)] if depth else []
            if any(inner):
                is_large[id(thing)] = True
            elif (size := size_of(thing)) >= LARGE_PART_BYTES:
                is_large[id(thing)] = True
                found.append((size, thing))
        return is_large[id(thing)]

    search(call, DEPTH)
    found.sort(key=lambda one: -one[0])
    return [thing for _, thing in found[:MOST_PARTS]]


def store_parts(pickles: list[bytes], stored: dict[bytes, bytes]) -> bytes:
    """Moves all pickles but the last to `stored`, and returns the call."""
    *parts, last = pickles
    hashes = [hashlib.sha256(part).digest()[:HASH_BYTES] for part in parts]
    stored.update(zip(hashes, parts))
    return b"".join([HAS_PARTS, bytes([len(parts)]), *hashes, last])


def hashes_in(line: str) -> list[bytes]:
    call = binascii.a2b_base64(line.partition(" ")[2])
    return split(call)[0] if call.startswith(HAS_PARTS) else []


class Layout:
    """Which parts of a job's calls become files. The others stay in their input lines."""

    def __init__(self, lines: list[str], stored: dict[bytes, bytes]) -> None:
        self.stored = stored
        self.shared: set[bytes] = set()
        hashes = (one for line in lines if stored for one in hashes_in(line))
        size = 0
        for digest, uses in collections.Counter(hashes).most_common(MOST_SHARED_FILES):
            if uses > 1 and size + len(stored[digest]) <= MOST_SHARED_BYTES:
                size += len(stored[digest])
                self.shared.add(digest)

    def write_shared(self, folder: Path) -> list[str]:
        """Returns the paths for `--files`."""
        for digest in self.shared:
            (folder / FOLDER).mkdir(exist_ok=True)
            (folder / FOLDER / digest.hex()).write_bytes(self.stored[digest])
        return [FOLDER] if self.shared else []

    def input_line(self, line: str) -> str:
        hashes = hashes_in(line) if self.stored else []
        words = (
            SHARED if one in self.shared else text(self.stored[one]) for one in hashes
        )
        return " ".join([line, *words]) + "\n"
