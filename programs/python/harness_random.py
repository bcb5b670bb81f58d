"""Random numbers of a script. Importing this takes all random bytes from `random`.

They depend on the job's seed, on a `random.seed` at the top of the script, and on the
text that a function is called with. CPython's own source of random bytes gives zeros.
"""

import os
import random
from _sha2 import sha256  # type: ignore[import-not-found]

import harness

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

seed_module = random.seed
seed_generator = random.Random.seed
# What comes before the text in the seed of each call.
prefix = harness.args.get("seed", "")
is_top_level = True
# Generators that the top level has made without a seed. Each call seeds them again.
unseeded: list[random.Random] = []
# Those with a seed. They would repeat their numbers in each task.
seeded: list[random.Random] = []
first_states: list[object] = []
# numpy's module of `numpy.random.rand`, once it is imported.
numpy: "Any" = None
# What the top level has left in its generator, and the text of the present call.
numpy_prefix = current_text = ""


def seed(a: "Any" = None, version: int = 2) -> None:
    global prefix
    seed_module(random.getrandbits(128) if a is None else a, version)
    if is_top_level and a is not None:
        prefix += f" {a!r} "


def seed_own(self: random.Random, a: "Any" = None, version: int = 2) -> None:
    seed_generator(self, random.getrandbits(128) if a is None else a, version)
    if is_top_level:
        (unseeded if a is None else seeded).append(self)
    elif self in seeded:
        seeded.clear()


def add_numpy(module: "Any", state: "Any") -> None:
    """Importing it has drawn from `random`, which had this state before."""
    global numpy
    numpy = module
    random.setstate(state)
    seed_numpy()


def seed_numpy() -> None:
    text = prefix + numpy_prefix + current_text
    numpy.seed(memoryview(sha256(text.encode(errors="replace")).digest()).cast("I"))


def begin(text: str) -> None:
    """Begins the numbers that belong to this text."""
    global is_top_level, numpy_prefix, current_text
    current_text = text
    if is_top_level:
        is_top_level = False
        numpy_prefix = numpy.bytes(16).hex() if numpy else ""
        unseeded[:] = [generator for generator in unseeded if generator not in seeded]
        first_states.extend(generator.getstate() for generator in seeded)
    seed_module(prefix + text)
    for generator in unseeded:
        seed_generator(generator, random.getrandbits(128))
    if numpy:
        seed_numpy()


def check_generators() -> None:
    if any(own.getstate() != first for own, first in zip(seeded, first_states)):
        harness.warn(
            "a Random(seed) outside the function gives each task the same numbers: "
            "use Random() or random.seed(seed)"
        )


if prefix:
    seed_module(prefix)
# `secrets` and `SystemRandom` use the copy that `random` has made of `os.urandom`.
vars(os)["urandom"] = vars(random)["_urandom"] = random.randbytes
random.seed = seed
random.Random.seed = seed_own  # type: ignore[method-assign]
