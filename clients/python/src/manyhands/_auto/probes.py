"""Compares what a piece has returned at home and on volunteers."""

import contextlib
import json
from collections.abc import Iterator
from typing import Any

from .._check.differences import STRICT, Difference, brief, shown
from .._guest import fingerprints, objects, values
from .._results.answers import Call
from .._results.decoding import Decoder
from .placing import Piece
from .shapes import Shape
from .worker import Findings

ATOMS = (type(None), bool, int, float, str, bytes)


class Probe:
    """The run at home."""

    def __init__(
        self,
        piece: Piece,
        returned: list[Any],
        error: BaseException | None,
        findings: Findings,
    ) -> None:
        self.piece, self.findings = piece, findings
        self.raised = None if error is None else f"raises {brief(error)}"
        # Why the function must stay at home, whatever volunteers return.
        self.obstacle = findings.obstacle
        try:
            encoded = json.loads(values.to_json(values.encode_result(returned)))
            self.encoded = encoded[1:]
            self.shape = Shape(self.encoded)
            for lost in lost_types(returned, Decoder({}).decode(encoded)):
                raise TypeError(f"a value of the type {lost} cannot travel back")
        except Exception as problem:  # noqa: BLE001
            self.obstacle = str(problem)

    def difference(self, theirs: list[Any], shape: Shape) -> str | None:
        """`theirs` has an encoded value for each call."""
        for index, value in enumerate(theirs):
            if index == len(self.encoded):
                found = Difference("", str(self.raised), shown(value))
                return self.describe(index, found)
            if differing := STRICT.first_difference(self.encoded[index], value):
                return self.describe(index, differing)
        if types := shape.other_type(self.shape):
            both = (f"a value of the type {one}" for one in types)
            return self.describe(0, Difference("", *both))
        return None

    def describe(self, index: int, found: Difference) -> str:
        piece, name = self.piece, "a call"
        call = Call.of_row(piece.function, piece.rows[index], piece.kwargs)
        # An integer may have too many digits to print.
        with contextlib.suppress(ValueError):
            name = call.spelled(None)
        place = f", first at result{found.place}" if found.place else ""
        return (
            f"{name} gives different results{place}:\n"
            f"  this machine: {found.ours}\n  volunteers:   {found.theirs}\n"
        )


def lost_types(real: Any, copy: Any) -> Iterator[str]:
    """The classes that a value has, and its copy through the encoding has not."""
    kind = type(real)
    if kind is not type(copy):
        yield kind.__name__
    elif kind not in ATOMS:
        for pair in zip(parts(real), parts(copy)):
            yield from lost_types(*pair)


def parts(value: Any) -> list[Any]:
    if isinstance(value, dict):
        return [*value, *value.values()]
    if isinstance(value, (list, tuple)):
        return list(value)
    kind = type(value)
    if kind.__name__ == "SimpleNamespace" or objects.is_simple(
        kind, objects.is_own_module
    ):
        return [one for _, one in sorted(fingerprints.attributes_of(value).items())]
    return []
