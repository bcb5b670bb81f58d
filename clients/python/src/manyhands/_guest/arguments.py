"""Loads a call whose large arguments are pickled apart from it.

Such a call is `wire.HAS_PARTS`, the number of its parts, their hashes, and the last pickle.
Its line continues with a word for each part: the part in base64, or `SHARED`.
"""

from __future__ import annotations

import binascii
import io
import os
import sys
from _pickle import Unpickler

from .state import ROOT

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

# Folder of the parts that several calls share. Their names are their hashes.
FOLDER = "manyhands/arguments"
SHARED = "-"
HASH_BYTES = 16


def split(call: bytes) -> tuple[list[bytes], bytes]:
    """The hashes of its parts, and its last pickle."""
    end = 2 + call[1] * HASH_BYTES
    return [call[at : at + HASH_BYTES] for at in range(2, end, HASH_BYTES)], call[end:]


def read_part(digest: bytes, word: str) -> bytes:
    if word != SHARED:
        return binascii.a2b_base64(word)
    with open(os.path.join(ROOT, FOLDER, digest.hex()), "rb") as file:
        return file.read()


def load(call: bytes, words: list[str], key: str) -> Any:
    """Each call unpickles its own copies, so it may change them."""
    # The program has seeded from the line, which depends on what other calls share.
    if seeding := sys.modules.get("harness_random"):
        seeding.begin(key)
    hashes, last = split(call)
    pickles = b"".join([*map(read_part, hashes, words), last])
    try:
        unpickler = Unpickler(io.BytesIO(pickles))
        return [unpickler.load() for _ in range(len(hashes) + 1)][-1]
    except ImportError:
        from . import stand_ins

    return stand_ins.load(pickles, len(hashes) + 1)
