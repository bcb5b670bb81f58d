"""Encodes generators of random numbers in results, for `_results.generators`.

Each is ["generator", number, class, parts…], or only ["generator", number] if the result has had
it before. Objects that share a generator would otherwise go on to draw the same numbers.
"""

from __future__ import annotations

from .state import returned_generators

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable
    from typing import Any

BIT_GENERATORS = ("MT19937", "PCG64", "PCG64DXSM", "Philox", "SFC64")


def encode_generator(value: Any, encode: Callable[[Any], Any]) -> list[Any] | None:
    if id(value) in returned_generators:
        return ["generator", returned_generators[id(value)]]
    if not (parts := parts_of(value)):
        return None
    number = returned_generators[id(value)] = len(returned_generators)
    return ["generator", number, type(value).__name__, *map(encode, parts)]


def parts_of(value: Any) -> list[Any]:
    name = type(value).__name__
    if name == "Random":
        return [value.getstate()]
    if name == "Generator":
        return [value.bit_generator]
    if name == "RandomState":
        state = value.get_state(legacy=False)
        return [value._bit_generator, state["has_gauss"], state["gauss"]]
    if name == "SeedSequence":
        return [value.state]
    return [value.state, value._seed_seq] if name in BIT_GENERATORS else []
