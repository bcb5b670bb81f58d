"""Lists the folders that the user has sent in the order that they have on the user's machine."""

from __future__ import annotations

import binascii
import os
import sys

from . import state, wrapping

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable, Iterator
    from typing import Any

HASH_BYTES = 4

# The result of `order_of` for each folder, by `name_hash` of its path among the job's files.
orders: dict[bytes, bytes] = {}


def name_hash(name: str | bytes) -> bytes:
    """Tasks are told no name, because the user may not have sent that file."""
    return binascii.crc32(os.fsencode(name)).to_bytes(HASH_BYTES, "little")


def order_of(names: list[str]) -> bytes:
    return b"".join(map(name_hash, names))


class Entries:
    """What `os.scandir` returns: an iterator that is also a context manager."""

    def __init__(self, entries: list[Any]) -> None:
        self.rest = iter(entries)

    def __iter__(self) -> Iterator[Any]:
        return self

    def __next__(self) -> Any:
        return next(self.rest)

    def __enter__(self) -> Iterator[Any]:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        self.rest = iter(())


def install(home_orders: dict[bytes, bytes]) -> None:
    orders.update(home_orders)
    real_listdir, real_scandir = os.listdir, os.scandir

    def listdir(path: Any = None) -> list[Any]:
        return sorted(real_listdir(path), key=ranking(path))

    def scandir(path: Any = None) -> Entries:
        rank = ranking(path)
        with real_scandir(path) as entries:
            return Entries(sorted(entries, key=lambda entry: rank(entry.name)))

    for module in (os, sys.modules[os.name]):
        wrapping.replace_os_function(module, "listdir", listdir)
        wrapping.replace_os_function(module, "scandir", scandir)


def ranking(folder: Any) -> Callable[[Any], int]:
    """Names that the user's machine does not have come last."""
    order = b""
    if not isinstance(folder, int):
        path = os.path.realpath(os.fsdecode(folder or "."))
        order = orders.get(name_hash(os.path.relpath(path, state.ROOT)), b"")

    starts = range(0, len(order), HASH_BYTES)
    ranks = {order[start : start + HASH_BYTES]: start for start in starts}
    return lambda name: ranks.get(name_hash(name), len(order))
