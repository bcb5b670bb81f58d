"""Rebuilds the generators that `_guest.generators` has encoded. Their states come from strangers.

numpy's setters trust a state: a wrong position makes the next draw read outside an array
(`mt19937_next`, `philox_next`). A state that yields only zeros would make some draws loop forever.
"""

import random
from typing import Any

from .._errors import UnknownClass
from .._guest.generators import BIT_GENERATORS

# The largest values of a state's positions and flags.
LARGEST = {"pos": 624, "buffer_pos": 4, "has_uint32": 1}
# Of a `SeedSequence`, in words of 32 bits. Mixing takes time for the product of both.
MOST_SEED_WORDS, MOST_POOL_WORDS = 1024, 256


def build(name: str, first: Any, *more: Any) -> Any:
    if name == "Random":
        version, words, gauss = first
        require(type(words) is tuple and (gauss is None or type(gauss) is float))
        generator = random.Random(0)  # noqa: S311
        generator.setstate((version, words, gauss))
        require(any(generator.getstate()[1][1:-1]))
        return generator
    import numpy.random

    kind = vars(numpy.random)[name]
    if name == "SeedSequence":
        words = count_words([first["entropy"], first["spawn_key"]])
        if words > MOST_SEED_WORDS or first["pool_size"] > MOST_POOL_WORDS:
            raise UnknownClass("a generator with so large a seed cannot travel back")
        return kind(**first)
    if name in BIT_GENERATORS:
        return build_bits(numpy.random, kind, first, *more)
    require(name in ("Generator", "RandomState"))
    require(isinstance(first, numpy.random.BitGenerator))
    made = kind(first)
    if name == "RandomState":
        made.set_state(first.state | {"has_gauss": more[0], "gauss": more[1]})
    return made


def build_bits(package: Any, kind: Any, state: Any, sequence: object) -> Any:
    if sequence is not None:
        require(type(sequence) is package.SeedSequence)
        bits = kind(sequence)
    elif kind is package.MT19937:
        # Only this and a `Philox` with a key have no sequence.
        bits = package.RandomState(0)._bit_generator
    else:
        bits = kind(key=0)
    check_like(bits.state, state)
    require(kind is not package.MT19937 or state["state"]["key"][1:].any())
    require(state["state"].get("inc", 1) % 2)
    bits.state = state
    return bits


def check_like(model: Any, value: Any, name: str = "") -> None:
    require(type(value) is type(model))
    if isinstance(model, dict):
        for key, item in model.items():
            check_like(item, value[key], key)
    elif isinstance(model, int):
        require(0 <= value <= LARGEST.get(name, (1 << 128) - 1))
    elif not isinstance(model, str):
        require((value.shape, value.dtype) == (model.shape, model.dtype))


def count_words(seed: Any) -> int:
    """Counts roughly, and stops above the limit. A seed can be a nested sequence."""
    if isinstance(seed, str):
        return len(seed) + 1
    if not hasattr(seed, "__len__"):
        return int(seed.__index__()).bit_length() // 33 + 1
    count = 1
    for item in seed:
        if (count := count + count_words(item)) > MOST_SEED_WORDS:
            break
    return count


def require(condition: object) -> None:
    if not condition:
        raise ValueError("the state of a generator is not valid")
