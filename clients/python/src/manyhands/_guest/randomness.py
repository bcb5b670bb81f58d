"""Prepares generators of random numbers for each call."""

from __future__ import annotations

import importlib
import sys
from _pickle import dumps
from hashlib import sha256

from . import obstacles, register_pickled_name, wrapping
from .state import generators, module_seeds
from .state import shared_generators as shared

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable
    from typing import Any

__name__ = register_pickled_name(__name__)

SHARED_SEED = (
    "several calls get the same generator with a seed, so they draw the same numbers: leave "
    "out its seed, or give each call a seed of its own"
)

# The classes whose method `seed` is watched, and the ids of what the present call has seeded.
watched: set[type] = set()
reseeded: set[int] = set()


def add_generator(generator: Any, parts: tuple[str, bool, Any]) -> None:
    """Pickles call this in place of `__setstate__`."""
    key, is_argument, state = parts
    if hasattr(generator, "getrandbits"):
        # Otherwise the program python 1.3.0 would take it for unseeded, and seed it.
        sys.modules["random"].Random.seed(generator, 0)
    generator.__setstate__(state)
    generators.append((generator, key, is_argument))


def without_seeding(work: Callable[[], None]) -> None:
    """An initializer that runs again must not give each call the numbers of its seed."""
    modules = filter(None, map(sys.modules.get, ["random", "numpy.random.mtrand"]))
    hidden = [vars(module).get("_inst") or module._rand for module in modules]
    states = [generator.__getstate__() for generator in hidden]
    work()
    for generator, state in zip(hidden, states):
        generator.__setstate__(state)


def is_shared_seed(key: str) -> bool:
    return key in shared and shared[key][1]


def number_of(*parts: object) -> int:
    return int.from_bytes(sha256(repr(parts).encode()).digest()[:16], "big")


def seed_again(generator: Any, seed: int) -> None:
    if hasattr(generator, "getrandbits"):
        generator.seed(seed)
    elif hasattr(generator, "set_state"):
        # The bit generator of a `RandomState` was unpickled, and so is seeded, before it.
        # This drops the normal deviate that it keeps for the next draw.
        generator.set_state(generator._bit_generator.state)
    else:
        generator.__setstate__(type(generator)(seed).__getstate__())


def begin(call: str) -> list[Any]:
    """Gives the call with this key its numbers. Returns the argument for `end`."""
    for name, seed in module_seeds.items():
        module = importlib.import_module(name)
        number = number_of(seed, module.random())
        words = [number >> shift & 0xFFFFFFFF for shift in (0, 32, 64, 96)]
        module.seed(number if name == "random" else words)
    states = [generator.__getstate__() for generator, _, _ in generators]
    for (generator, key, _), state in zip(generators, states):
        first, is_seeded = shared.get(key, (call, True))
        # The first call continues as at home. The others depend on the state, so that a seed
        # counts even if the client has not recognised it.
        if not is_seeded and call != first:
            seed_again(generator, number_of(dumps(state), call))
        elif is_shared_seed(key):
            watch_seeding(type(generator))
    reseeded.clear()
    return states


def watch_seeding(kind: type) -> None:
    def seed(real: Any, generator: Any, *args: Any, **kwargs: Any) -> Any:
        reseeded.update(
            map(id, [generator, getattr(generator, "_bit_generator", None)])
        )
        return real(generator, *args, **kwargs)

    owner = next((one for one in kind.__mro__ if "seed" in vars(one)), None)
    if owner and owner not in watched:
        watched.add(owner)
        wrapping.wrap(owner, "seed", seed)


def check_seeded(states: list[Any]) -> None:
    """A worker at home would continue where its last call has left such a generator."""
    for (generator, key, _), state in zip(generators, states):
        if is_shared_seed(key) and id(generator) not in reseeded:
            if dumps(generator.__getstate__()) != dumps(state):
                obstacles.note("generators", SHARED_SEED)


def end(states: list[Any]) -> None:
    """Takes back what the call has drawn, so that the next one does not depend on it."""
    for (generator, _, _), state in zip(generators, states):
        generator.__setstate__(state)
    states.clear()
    generators[:] = [one for one in generators if not one[2]]
