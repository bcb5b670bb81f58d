"""Finds the first difference between two values, in the form that `_guest.values.encode` gives.

One of them comes from strangers. No object of the user's classes is built, so none of
their methods runs.
"""

import cmath
import contextlib
import operator
import reprlib
from dataclasses import dataclass
from itertools import takewhile
from typing import Any

from .._errors import UnknownClass
from .._guest.values import MAPPINGS, encode_result
from .._results.decoding import Decoder

NUMBERS = ("int", "float", "complex")
ARRAYS = ("ndarray", "scalar")
SETS = ("set", "frozenset")
LONGEST_TEXT = 100
# The fields of scipy's results that tell how a solver has worked, which depends on its version.
SOLVER_FIELDS = ("message", "nfev", "nhev", "nit", "njev", "nlu", "hess_inv")


@dataclass(frozen=True)
class Difference:
    # Such as `[2]['total']`. It is empty for the whole value.
    place: str
    ours: str
    theirs: str


class PlainDecoder(Decoder):
    """Knows none of the user's classes."""

    def own_class(self, module: str, name: str, is_key: bool) -> None:
        return None


def decode(data: Any) -> Any:
    return PlainDecoder({}).decode(data)


@dataclass(frozen=True)
class Comparer:
    # The relative and the absolute tolerance. The second pair is for floats below 64 bits.
    tolerance: tuple[float, float]
    short_tolerance: tuple[float, float]
    # Whether the order of a mapping counts. That of strings never does, because it may come from
    # a set, whose order changes from run to run.
    keeps_order: bool = False

    def first_difference(
        self, ours: Any, theirs: Any, place: str = ""
    ) -> Difference | None:
        """Raises one of the usual exceptions if a value is not well formed."""
        if ours == theirs:
            return None
        kind, other_kind = kind_of(ours), kind_of(theirs)
        if kind == other_kind == "sparse":
            return self.in_sparse(decode(ours), decode(theirs), place)
        if kind == other_kind == "fields" and ours[2] == theirs[2]:
            return self.in_fields(dict(ours[4][1:]), dict(theirs[4][1:]), place)
        if kind == other_kind == "pandas":
            # With objects of the user's classes in it, its parts are compared below.
            with contextlib.suppress(UnknownClass):
                if {ours[1], theirs[1]} <= {"Index", "MultiIndex", "RangeIndex"}:
                    return self.in_columns(decode(ours), decode(theirs), place)
                if ours[1] == theirs[1] and ours[1] in ("DataFrame", "Series"):
                    return self.in_tables(decode(ours), decode(theirs), place)
        if kind in ARRAYS or other_kind in ARRAYS:
            if {kind, other_kind} <= {*ARRAYS, *NUMBERS, None}:
                return self.in_arrays(decode(ours), decode(theirs), place)
        elif is_number(ours) and is_number(theirs):
            if self.are_close(decode(ours), decode(theirs)):
                return None
        elif isinstance(ours, str) and isinstance(theirs, str):
            start = sum(takewhile(bool, map(operator.eq, ours, theirs)))
            if start > LONGEST_TEXT // 2:
                place, ours, theirs = f"{place}[{start}:]", ours[start:], theirs[start:]
        elif kind == other_kind == "object" and ours[:3] == theirs[:3]:
            return self.first_difference(ours[3], theirs[3], f"{place}.__dict__")
        elif kind is not None and kind == other_kind:
            if len(ours) != len(theirs):
                both = (
                    f"{shown(x)} ({len(parts_of(x))} items)" for x in (ours, theirs)
                )
                return Difference(place, *both)
            found = self.in_parts(ours, theirs, place)
            # The parts of other kinds have no place that Python could name.
            if not found or kind in ("list", "tuple", "record", *SETS, *MAPPINGS):
                return found
        return Difference(place, shown(ours), shown(theirs))

    def are_close(self, ours: Any, theirs: Any) -> bool:
        if isinstance(ours, int) and isinstance(theirs, int):
            return ours == theirs
        relative, absolute = self.tolerance
        try:
            if cmath.isnan(ours) and cmath.isnan(theirs):
                return True
            return cmath.isclose(ours, theirs, rel_tol=relative, abs_tol=absolute)
        except OverflowError:  # The integer is larger than any float.
            return False

    def in_parts(
        self, ours: list[Any], theirs: list[Any], place: str
    ) -> Difference | None:
        """Both have the same kind and length."""
        kind = ours[0]
        pairs = zip(parts_of(ours), parts_of(theirs))
        if self.keeps_order and kind in MAPPINGS:
            if not all(isinstance(key, str) for key, _ in ours[1:]):
                pairs = zip(ours[1:], theirs[1:])
        for index, (one, other) in enumerate(pairs):
            if one == other:
                continue
            if kind in SETS:
                found = self.first_difference(one, other) and Difference(
                    place, f"the item {shown(one)}", f"the item {shown(other)}"
                )
            elif kind not in MAPPINGS:
                found = self.first_difference(one, other, f"{place}[{index}]")
            elif self.first_difference(one[0], other[0]):
                keys = (f"the key {shown(key)}" for key, _ in (one, other))
                found = Difference(place, *keys)
            else:
                found = self.first_difference(
                    one[1], other[1], f"{place}[{shown(one[0])}]"
                )
            if found:
                return found
        return None

    def in_arrays(self, ours: Any, theirs: Any, place: str) -> Difference | None:
        import numpy

        ours, theirs = numpy.asarray(ours), numpy.asarray(theirs)
        types = ours.dtype, theirs.dtype
        kinds = {one.kind for one in types}
        if ours.shape != theirs.shape:
            return Difference(
                place, f"the shape {ours.shape}", f"the shape {theirs.shape}"
            )
        if ours.dtype.names != theirs.dtype.names:
            return Difference(place, *(cut(f"the type {one}") for one in types))
        if names := ours.dtype.names:
            fields = (
                self.in_arrays(ours[n], theirs[n], f"{place}[{n!r}]") for n in names
            )
            return next(filter(None, fields), None)
        if kinds <= set("biufc") and kinds & set("fc"):
            is_short = any(one.char in "efF" for one in types)
            tolerance = self.short_tolerance if is_short else self.tolerance
            with numpy.errstate(all="ignore"):
                same = numpy.isclose(theirs, ours, *tolerance, equal_nan=True)
        else:
            # NaT is not equal to itself.
            same = (ours == theirs) | ((ours != ours) & (theirs != theirs))
        if numpy.all(same):
            return None
        index = numpy.unravel_index(numpy.argmin(same), ours.shape)
        place += f"[{', '.join(map(str, index))}]" if index else ""
        return Difference(place, cut(str(ours[index])), cut(str(theirs[index])))

    def in_fields(
        self, ours: dict[str, Any], theirs: dict[str, Any], place: str
    ) -> Difference | None:
        """Versions of scipy differ in the fields that they have."""
        names = (one for one in ours if one in theirs and one not in SOLVER_FIELDS)
        found = (
            self.first_difference(ours[one], theirs[one], f"{place}.{one}")
            for one in names
        )
        return next(filter(None, found), None)

    def in_tables(self, ours: Any, theirs: Any, place: str) -> Difference | None:
        """Compares the labels and values of two data frames or series, but not their types."""
        if ours.shape != theirs.shape:
            return Difference(
                place, f"the shape {ours.shape}", f"the shape {theirs.shape}"
            )
        pairs = [(ours.index, theirs.index, f"{place}.index")]
        if ours.ndim == 1:
            pairs.append((ours, theirs, f"{place}.iloc"))
        else:
            pairs.append((ours.columns, theirs.columns, f"{place}.columns"))
            for (name, one), (_, other) in zip(ours.items(), theirs.items()):
                pairs.append((one, other, f"{place}[{brief(name)}].iloc"))
        return next(filter(None, (self.in_columns(*pair) for pair in pairs)), None)

    def in_columns(self, ours: Any, theirs: Any, place: str) -> Difference | None:
        """Each is a series or an index."""
        import numpy

        if len(ours) != len(theirs):
            return Difference(place, f"{len(ours)} items", f"{len(theirs)} items")
        if ours.equals(theirs):
            return None
        types = ours.dtype, theirs.dtype
        if all(isinstance(one, numpy.dtype) and one.kind in "biufc" for one in types):
            return self.in_arrays(ours, theirs, place)
        # Categories can repeat a large item, so this stops at the first difference.
        for index, (one, other) in enumerate(zip(ours, theirs)):
            both = encode_result(one), encode_result(other)
            if found := self.first_difference(*both, f"{place}[{index}]"):
                return found
        return None

    def in_sparse(self, ours: Any, theirs: Any, place: str) -> Difference | None:
        """Compares the elements that either has stored."""
        import numpy

        from .._guest.sparse import coordinates_of

        if ours.shape != theirs.shape:
            return Difference(
                place, f"the shape {ours.shape}", f"the shape {theirs.shape}"
            )
        both = ours.tocoo(), theirs.tocoo()
        stored = numpy.concatenate(
            [numpy.stack(coordinates_of(one), 1) for one in both]
        )
        cells, positions = numpy.unique(stored, axis=0, return_inverse=True)
        values = [numpy.zeros(len(cells), one.dtype) for one in both]
        for sums, one, at in zip(
            values, both, numpy.split(positions.ravel(), [both[0].nnz])
        ):
            numpy.add.at(sums, at, one.data)
        if found := self.in_arrays(values[0], values[1], ""):
            cell = cells[int(found.place.strip("[]"))]
            return Difference(f"{place}{cell.tolist()}", found.ours, found.theirs)
        return None


# For a check whose call cannot run at home instead, rounding near zero is no difference.
LENIENT = Comparer((1e-6, 1e-9), (1e-3, 1e-5))
STRICT = Comparer((1e-6, 0), (1e-3, 0), keeps_order=True)
first_difference = LENIENT.first_difference


def kind_of(data: Any) -> Any:
    return data[0] if isinstance(data, list) and data else None


def is_number(data: Any) -> bool:
    return isinstance(data, (int, float)) or kind_of(data) in NUMBERS


def parts_of(data: list[Any]) -> list[Any]:
    """Sorted, where Python's `==` ignores their order."""
    kind, *parts = data
    if kind in SETS:
        return sorted(parts, key=order)
    if kind in MAPPINGS and kind != "OrderedDict":
        return sorted(parts, key=lambda pair: order(pair[0]))
    return parts[3:] if kind == "record" else parts


def order(data: Any) -> tuple[int, Any]:
    """A key for sorting. It ignores the width of scalars, and order in sets and mappings."""
    if kind_of(data) == "scalar":
        data = decode(data).item()
    # Sorting these in `parts_of` first would double the time at each level.
    if kind_of(data) in SETS:
        return 3, sorted(map(order, data[1:]))
    if kind_of(data) in MAPPINGS:
        return 4, sorted((order(key), order(item)) for key, item in data[1:])
    if isinstance(data, list) and data:
        return 2, list(map(order, [data[0], *parts_of(data)]))
    # NaN is not equal to itself, but its text is.
    is_ordered = isinstance(data, (int, float)) and data == data
    return (0, data) if is_ordered else (1, str(data))


def shown(data: Any) -> str:
    """A short text. It may still contain control characters."""
    try:
        return brief(decode(data))
    except Exception:  # noqa: BLE001
        # It contains an object of the user's classes, or an integer with too many digits.
        return brief(data)


def brief(value: object) -> str:
    short = reprlib.Repr()
    short.maxstring = short.maxlong = short.maxother = LONGEST_TEXT
    return cut(short.repr(value))


def cut(text: str) -> str:
    return text if len(text) <= LONGEST_TEXT else text[:LONGEST_TEXT] + "…"
