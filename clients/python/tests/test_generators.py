"""Generators of random numbers as results."""

import random

import numpy as np
import pytest

import manyhands
from manyhands._guest.generators import BIT_GENERATORS
from manyhands._guest.values import encode_result
from test_travel import received


def draw(generator):
    """Leaves a normal deviate or half a word in the state."""
    if isinstance(generator, random.Random):
        return generator.gauss(0, 1)
    return generator.normal(), generator.bytes(4)


@pytest.mark.parametrize(
    "generator",
    [
        random.Random(1),
        np.random.RandomState(1),
        np.random.RandomState(np.random.PCG64(np.arange(3))),
        np.random.Generator(np.random.Philox(key=1)),
        *(np.random.Generator(vars(np.random)[name](1)) for name in BIT_GENERATORS),
    ],
)
def test_a_generator_continues_and_stays_shared(generator):
    for _ in range(2):
        draw(generator)
        back, (again,) = received({"value": encode_result([generator, [generator]])})
        assert back is again and type(back) is type(generator)
        assert [draw(back), draw(back)] == [draw(generator), draw(generator)]


def test_a_generator_spawns_the_same_children():
    generator = np.random.default_rng([np.int32(1), 1 << 100]).spawn(2)[1]
    generator.spawn(3)
    back = received({"value": encode_result(generator)})
    assert back.spawn(1)[0].random() == generator.spawn(1)[0].random()


SEED = np.random.SeedSequence(1)


def changed(name, **changes):
    return name, vars(np.random)[name](1).state | changes, SEED


@pytest.mark.parametrize(
    "parts",
    [
        changed("MT19937", state={"key": np.ones(624, "u4"), "pos": 625}),
        changed("MT19937", state={"key": np.ones(624, "u4"), "pos": -1}),
        changed("MT19937", state={"key": np.zeros(624, "u4"), "pos": 0}),
        changed("Philox", buffer_pos=-1),
        changed("PCG64", state={"state": 0, "inc": 0}),
        ("Random", (3, (1 << 32,) * 624 + (0,), None)),
        ("SeedSequence", SEED.state | {"pool_size": 257}),
        ("SeedSequence", SEED.state | {"entropy": [range(2000)]}),
        ("seed", 1),
        (),
    ],
)
def test_a_harmful_state_is_refused(parts):
    with pytest.raises((manyhands.Error, TypeError), match="format|so large a seed"):
        received({"value": ["generator", -1, *map(encode_result, parts)]})
