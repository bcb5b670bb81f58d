"""Tells generators of random numbers that got a seed from those that did not.

Both travel with their state. But calls that share an unseeded one must draw different
numbers, so tasks seed it again (`_guest.randomness`).
"""

import ast
import random
import sys
from collections.abc import Iterator
from typing import Any

from . import source_code

# The Mersenne Twister, as in CPython's Modules/_randommodule.c: the words of its state,
# the distance of the words that a twist combines, and the twist's matrix.
WORDS, DISTANCE, MATRIX = 624, 397, 0x9908B0DF
TOP, ALL = 1 << 31, (1 << 32) - 1
# Twists that are undone in search of a seed. Each serves 312 floats and takes 0.3 ms.
MOST_TWISTS = 1000
# Words of a seed that are examined. A text as a seed has 16, and one for 4 characters.
EXAMINED = 64
# Seeds of numpy with more bits than this look like those of the operating system.
LARGEST_CHOSEN_BITS = 96

# The result of `seed_of` by some words of a state, so that a later search ends there.
known_seeds: dict[tuple[int, ...], str | None] = {}


def numpy_random() -> Any:
    return sys.modules.get("numpy.random")


def is_generator(thing: object) -> bool:
    """A `Generator` of numpy has all its state in its `BitGenerator`."""
    if isinstance(thing, random.Random):
        return type(thing).__reduce__ is random.Random.__reduce__
    numpy = numpy_random()
    return bool(numpy) and isinstance(thing, (numpy.BitGenerator, numpy.RandomState))


def place_of_hidden(thing: object) -> tuple[str, str] | None:
    """Its module and name, if it is behind `random.random` or `numpy.random.rand`."""
    for module, name in [("random", "_inst"), ("numpy.random.mtrand", "_rand")]:
        if thing is getattr(sys.modules.get(module), name, module):
            return module, name
    return None


def module_seeds(*, with_numpy: bool) -> dict[str, str]:
    """Texts that follow from `random.seed(…)` and `numpy.random.seed(…)`, by module."""
    seeds = {"random": seed_of(random.getstate())}
    if with_numpy and (numpy := numpy_random()):
        bits = numpy.mtrand._rand._bit_generator
        if isinstance(bits, numpy.MT19937) and bits._seed_seq is None:
            seeds["numpy.random"] = str(bits.state["state"]["key"][:4].tolist())
    return {module: seed for module, seed in seeds.items() if seed}


def is_seeded(generator: Any) -> bool:
    """False also where the state does not show it."""
    if isinstance(generator, random.Random):
        return seed_of(random.Random.getstate(generator)) is not None
    bits = getattr(generator, "_bit_generator", generator)
    # `RandomState(seed)` has no sequence.
    entropy = getattr(bits._seed_seq, "entropy", None)
    if not isinstance(entropy, int) or entropy.bit_length() <= LARGEST_CHOSEN_BITS:
        return True
    # `jumped` and `state` replace what the entropy has given. Drawing keeps `inc`.
    increment = bits.state["state"].get("inc")
    if increment and increment != type(bits)(bits._seed_seq).state["state"]["inc"]:
        return True
    # numpy's guide advises to write 128 random bits into the script.
    trees = (
        source_code.parse(source_code.text_of(file))
        for file in source_code.main_files()
    )
    nodes = (node for tree in trees for node in ast.walk(tree))
    return any(isinstance(one, ast.Constant) and one.value == entropy for one in nodes)


def seed_of(state: tuple[Any, ...]) -> str | None:
    """A text that depends only on the seed from which a state of `Random` has come."""
    words = list(state[1][:WORDS])
    latest, seed = tuple(words[1:5]), None
    for _ in range(MOST_TWISTS):
        if (mark := tuple(words[1:5])) in known_seeds:
            seed = known_seeds[mark]
            break
        # A short seed is repeated to fill the state. The system gives 624 words.
        key = set(key_of(words))
        if len(key) <= EXAMINED - 8:
            seed = str(sorted(key))
        # Seeding leaves this first word.
        if seed or words[0] == TOP:
            break
        untwist(words)
    known_seeds[latest] = seed
    return seed


def key_of(words: list[int]) -> Iterator[int]:
    """Undoes both loops of `init_by_array` for some words: the key, plus their places."""

    def mixed(word: int, factor: int) -> int:
        return (word ^ word >> 30) * factor & ALL

    base, before = 19650218, 0
    for index in range(1, EXAMINED + 4):
        base = (mixed(base, 1812433253) + index) & ALL
        word = ((words[index] + index) & ALL) ^ mixed(words[index - 1], 1566083941)
        # The loops pass the first words twice.
        if index >= 4:
            yield (word - (base ^ mixed(before, 1664525))) & ALL
        before = word


def untwist(words: list[int]) -> None:
    """Goes back to the state before the last 624 words were made."""

    def joined(index: int) -> int:
        """The top bit of this word and the other bits of the next, before the twist."""
        shifted = words[index] ^ words[(index + DISTANCE) % WORDS]
        return (shifted ^ MATRIX) << 1 | 1 if shifted & TOP else shifted << 1

    for index in reversed(range(WORDS)):
        words[index] = joined(index) & TOP | joined(index - 1) & (TOP - 1)
