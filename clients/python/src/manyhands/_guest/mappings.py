"""Notices a file that is both mapped into memory and open in another way.

On volunteers, a mapping is a copy, which is written back only when it is flushed or closed.
"""

from __future__ import annotations

import gc
import mmap
import os
import sys

from . import obstacles, state

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

APART = (
    "it uses a file both directly and through a mapping, which do not see each other's "
    "changes on volunteers: delete the mapping before you open the file again"
)

# The inodes of the files that have been mapped, each with whether a mapping can write to it.
mapped: dict[int, bool] = {}


def on_audit(event: str, args: tuple[Any, ...]) -> None:
    if event == "mmap.__new__" and args[0] != -1:
        inode = os.fstat(args[0]).st_ino
        can_write = args[2] in (mmap.ACCESS_DEFAULT, mmap.ACCESS_WRITE)
        mapped[inode] = can_write or mapped.get(inode, False)
        # Unlike `numpy.memmap`, such code has the open file too.
        if can_write and state.is_users(sys._getframe(1)):
            obstacles.note("system", APART)
    elif event == "open" and mapped and obstacles.watcher and is_stale(*args):
        obstacles.note("system", APART)


def is_stale(path: Any, _: object, flags: int) -> bool:
    # A task reports each call of `os.stat` for a missing file.
    try:
        inode = state.real_stat(path).st_ino
    except (OSError, ValueError):
        return False
    if inode not in mapped or not (mapped[inode] or flags & state.WRITE_FLAGS):
        return False
    found = (one for one in gc.get_referrers(mmap.mmap) if type(one) is mmap.mmap)
    return any(not one.closed for one in found)


def install() -> None:
    sys.addaudithook(on_audit)
