"""Records the randomness that calls use at home, and gives volunteers the same.

This makes the values of a function without a seed comparable. A tape has the first states of
the generators that the calls have drawn from, and the seeds that they got from the system.
"""

from __future__ import annotations

import contextlib
import importlib
import os
import pickle
import random
import sys

from . import scopes, state

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable, Iterator
    from typing import Any

    # Takes a source's name and a function that reads it.
    Reader = Callable[[str, Callable[[], Any]], Any]

NUMPY = "numpy.random"


def record(own: list[str], stack: contextlib.ExitStack) -> dict[str, Any]:
    """The tape is complete once the stack is closed."""
    tape: dict[str, Any] = {}

    def read(source: str, real: Callable[[], Any]) -> Any:
        tape.setdefault(source, []).append(value := real())
        return value

    def keep_if_used(name: str, generator: Any, first: Any) -> None:
        if pickle.dumps(scopes.state_of(generator)) != pickle.dumps(first):
            tape[name] = first

    for name, generator in all_generators(own, "numpy" in sys.modules).items():
        stack.callback(keep_if_used, name, generator, scopes.state_of(generator))
    intercept(own, read, stack)
    return tape


@contextlib.contextmanager
def playing(tape: dict[str, Any]) -> Iterator[None]:
    def read(source: str, real: Callable[[], Any]) -> Any:
        values = tape.get(source)
        return values.pop(0) if values else real()

    has_numpy = any(name.startswith(NUMPY) for name in tape)
    with contextlib.ExitStack() as stack:
        for name, generator in all_generators(state.own_modules, has_numpy).items():
            if name in tape:
                # Otherwise the task would find that calls share a seeded generator.
                stack.callback(scopes.set_state, generator, scopes.state_of(generator))
                scopes.set_state(generator, tape[name])
        intercept(state.own_modules, read, stack)
        yield


def all_generators(own: list[str], has_numpy: bool) -> dict[str, Any]:
    found = {**scopes.generators(own), "random": vars(random)["_inst"]}
    if has_numpy:
        found[NUMPY] = importlib.import_module(NUMPY).mtrand._rand
    return found


def intercept(own: list[str], read: Reader, stack: contextlib.ExitStack) -> None:
    own_scopes = scopes.own_scopes(own).values()

    def replace(owner: Any, name: str, new: Any) -> None:
        real = getattr(owner, name)
        stack.callback(setattr, owner, name, real)
        setattr(owner, name, new)
        # As after `from os import urandom`.
        for scope in (one for one in own_scopes if one.get(name) is real):
            stack.callback(scope.__setitem__, name, real)
            scope[name] = new

    def watch(owner: Any, name: str) -> None:
        real, source = getattr(owner, name), f"{owner.__name__}.{name}"

        def watched(*args: Any) -> Any:
            return read(source, lambda: real(*args))

        # Like a built-in function, it must not become a method in a class.
        replace(owner, name, staticmethod(watched))

    def or_entropy(seed: Any) -> Any:
        draw = random.SystemRandom().getrandbits
        return read("entropy", lambda: draw(128)) if seed is None else seed

    def seed_own(self: Any, a: Any = None, version: int = 2) -> None:
        real_own(self, or_entropy(a), version)

    def seed_module(a: Any = None, version: int = 2) -> None:
        real_module(or_entropy(a), version)

    real_own, real_module = random.Random.seed, random.seed
    replace(random.Random, "seed", seed_own)
    # numba recognises this function by its identity.
    if "numba.core" not in sys.modules:
        replace(random, "seed", seed_module)
    watch(os, "urandom")
    # `SeedSequence` takes its entropy from this name (numpy/random/bit_generator.pyx).
    if hasattr(bits := sys.modules.get(f"{NUMPY}.bit_generator"), "randbits"):
        watch(bits, "randbits")
