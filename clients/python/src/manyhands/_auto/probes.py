"""Compares what a piece has returned at home and on volunteers."""

import contextlib
import json
from typing import Any

from .._check.differences import Difference, brief, first_difference, shown
from .._guest import values
from .._results.answers import Call
from .placing import Piece


class Probe:
    """The run at home."""

    def __init__(
        self,
        piece: Piece,
        returned: list[Any],
        error: BaseException | None,
        tape: dict[str, Any],
        effect: str | None,
    ) -> None:
        self.piece, self.tape = piece, tape
        self.raised = None if error is None else f"raises {brief(error)}"
        # Why the function must stay at home, whatever volunteers return.
        self.obstacle = effect
        try:
            text = values.to_json(values.encode_result(returned))
            self.encoded = json.loads(text)[1:]
        except Exception as problem:  # noqa: BLE001
            self.obstacle = str(problem)

    def difference(self, answer: bytes) -> str | None:
        """The answer has a value for each call."""
        for index, theirs in enumerate(json.loads(answer)["value"][1:]):
            if index == len(self.encoded):
                return self.describe(
                    index, Difference("", str(self.raised), shown(theirs))
                )
            if found := first_difference(self.encoded[index], theirs):
                return self.describe(index, found)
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
