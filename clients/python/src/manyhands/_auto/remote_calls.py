"""Remembers which values have come from volunteers, in case a comparison fails later.

All pools of the process share this, because scripts often create one for each round.
"""

import threading
import weakref
from collections import defaultdict

from .placing import Piece

# The positions of a piece's calls, and the piece for as long as its map has not returned.
Record = tuple[range, "weakref.ref[Piece]"]


class RemoteCalls:
    def __init__(self) -> None:
        self.lock = threading.Lock()
        # Both are by the `Profile.key` of a function.
        self.differing: set[object] = set()
        self.delivered: defaultdict[object, list[Record]] = defaultdict(list)

    def admit(self, piece: Piece) -> bool:
        """Whether the volunteers' values of this piece may still be delivered."""
        key = piece.profile.key
        with self.lock:
            if key in self.differing:
                return False
            self.delivered[key].append((piece.positions, weakref.ref(piece)))
            return True

    def discredit(self, key: object) -> list[Record]:
        """Admits no more values of the function, and returns those that were delivered."""
        with self.lock:
            self.differing.add(key)
            return self.delivered.pop(key, [])
