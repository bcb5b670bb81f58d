"""The types within values, as `_guest.values` encodes them, and what comparisons teach about them.

A value from volunteers is used only if it is built like values that have agreed with home. That
also shows which of their 32-bit integers stand for numpy's default, which has 64 bits at home.
"""

import binascii
import re
from collections import Counter, defaultdict
from collections.abc import Iterator
from typing import Any, NamedTuple

from .._guest.values import MAPPINGS
from .._results.decoding import Decoder

# A part is usual once so many compared pieces have had it.
USUAL = 2
# Shorter lists and dicts may be records, whose items each have their own type.
LONGEST_RECORD = 32
# The types of arrays on volunteers, with those that they may have at home.
WIDER = {"<i4": "<i8", "<u4": "<u8"}
# The start of a file of `numpy.save` (numpy.lib.format).
HEADER = re.compile(r"'descr': '?(.*?)'?, 'fortran_order': \w+, 'shape': \((.*?)\)")
# The number of parts that name a kind's class, and so are no values.
NAMING = {"record": 3, "object": 2, "enum": 2, "fields": 2, "pandas": 1}
# The parts of other kinds are not values of their own.
COLLECTIONS = ("list", "set", "frozenset")
RECORDS = ("tuple", "SimpleNamespace", "deque", "sparse", *NAMING)

Path = tuple[object, ...]


class Part(NamedTuple):
    # Where it is, with and without the indexes and keys of short lists and dicts.
    place: Path
    area: Path
    type: str
    # What makes it stand out among values of its type, such as being empty or NaN.
    trait: object
    data: Any


def parts_of(data: Any, place: Path = (), area: Path = ()) -> Iterator[Part]:
    """Raises one of the usual exceptions if the data is not well formed."""
    if not isinstance(data, list):
        is_number = type(data) in (int, float)
        trait = (
            (data > 0) - (data < 0) if type(data) is int else is_number or bool(data)
        )
        yield Part(place, area, type(data).__name__, trait, data)
        return
    kind, *items = data
    if kind in ("ndarray", "scalar"):
        dtype, shape = header_of(items[0])
        is_empty = "0" in shape.replace(",", " ").split()
        yield Part(place, area, f"{kind} {dtype}", is_empty, items[0])
        return
    names, items = items[: NAMING.get(kind, 0)], items[NAMING.get(kind, 0) :]
    # Modules differ between versions, and a spawned worker has another name for the script.
    name = kind if not names else names[-1 if kind == "pandas" else 1]
    yield Part(place, area, name, items[0] if kind == "float" else bool(items), data)
    is_short = len(items) <= LONGEST_RECORD
    for index, item in enumerate(items):
        if kind in MAPPINGS:
            step = item[0] if is_short and type(item[0]) in (str, int) else ...
            yield from parts_of(item[0], (*place, None), (*area, None))
            yield from parts_of(item[1], (*place, step), (*area, ...))
        elif kind in COLLECTIONS or (kind == "tuple" and not is_short):
            step = index if is_short and kind == "list" else ...
            yield from parts_of(item, (*place, step), (*area, ...))
        elif kind in RECORDS:
            yield from parts_of(item, (*place, index), (*area, index))


def header_of(encoded: str) -> tuple[str, str]:
    start = binascii.a2b_base64(encoded[:4000]).decode("latin-1")
    found = HEADER.search(start)
    if not found:
        raise ValueError("an array has no header that can be read")
    # The length of texts depends on the values.
    return re.sub(r"(?<=[US])\d+", "", found[1]), found[2]


def widened(name: str) -> str | None:
    kind, _, dtype = name.partition(" ")
    return f"{kind} {WIDER[dtype]}" if dtype in WIDER else None


class Shape:
    """The parts of the values of one piece."""

    def __init__(self, values: list[Any]) -> None:
        self.features: set[tuple[Path, str, object]] = set()
        self.types: defaultdict[Path, set[str]] = defaultdict(set)
        self.narrow: list[Part] = []
        for value in values:
            for part in parts_of(value):
                self.features.add((part.area, part.type, part.trait))
                self.types[part.place].add(part.type)
                if widened(part.type):
                    self.narrow.append(part)

    def other_type(self, home: "Shape") -> tuple[str, str] | None:
        """The first pair of types that differ by more than the width of the default integer."""
        for place, types in self.types.items():
            # The values have agreed, so only the fields of scipy's results can be missing.
            ours = home.types.get(place, types)
            if other := [one for one in types if not {one, widened(one)} & ours]:
                return min(ours - types or ours), min(other)
        return None


class Experience:
    """What the compared pieces of one function have shown."""

    def __init__(self) -> None:
        self.features: Counter[object] = Counter()
        # Whether the narrow integers in a place or an area have been wide at home.
        self.is_wide: defaultdict[object, set[bool]] = defaultdict(set)

    def learn(self, theirs: Shape, home: Shape) -> None:
        for part in theirs.narrow:
            ours = home.types.get(part.place, set())
            seen = {one != part.type for one in ours & {part.type, widened(part.type)}}
            self.is_wide["place", part.place] |= seen
            self.is_wide["area", part.area] |= seen

    def unusual(self, shape: Shape) -> set[Any]:
        return {one for one in shape.features if self.features[one] < USUAL}

    def to_widen(self, shape: Shape) -> set[int] | None:
        """The ids of the encoded arrays that are wide at home. None if that is not clear."""
        ids = set()
        for part in shape.narrow:
            seen = self.is_wide.get(("place", part.place))
            seen = seen or self.is_wide.get(("area", part.area), set())
            if len(seen) != 1:
                return None
            if True in seen:
                ids.add(id(part.data))
        return ids


class WideningDecoder(Decoder):
    def __init__(self, sent: dict[str, type], ids: set[int]) -> None:
        """`ids` come from `Experience.to_widen`."""
        super().__init__(sent)
        self.ids = ids

    def decode_array(self, encoded: str) -> Any:
        values = super().decode_array(encoded)
        return (
            values.astype(WIDER[values.dtype.str])
            if id(encoded) in self.ids
            else values
        )
