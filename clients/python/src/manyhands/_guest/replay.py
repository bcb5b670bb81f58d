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
import time

from . import pieces, state

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable
    from typing import Any

    # Takes a source's name, a function that reads it, and the caller's frame if that matters.
    Reader = Callable[[str, Callable[[], Any], Any], Any]

# The clock and the process id count only in a line that makes a seed. Elsewhere, replaying them
# would hide a real difference.
SEEDING = r"(?i:seed)\w*\s*(\(|=[^=])|(rng|Random|RandomState|PCG64)\("
NUMPY = "numpy.random"


def record(own: list[str], stack: contextlib.ExitStack) -> dict[str, Any]:
    """The tape is complete once the stack is closed."""
    import linecache
    import re

    tape: dict[str, Any] = {}

    def read(source: str, real: Callable[[], Any], frame: Any) -> Any:
        value = real()
        line = frame and linecache.getline(frame.f_code.co_filename, frame.f_lineno)
        if not frame or re.search(SEEDING, line):
            tape.setdefault(key_of(source, frame), []).append(value)
        return value

    def keep_if_used(name: str, generator: Any, first: Any) -> None:
        if pickle.dumps(pieces.state_of(generator)) != pickle.dumps(first):
            tape[name] = first

    for name, generator in all_generators(own, "numpy" in sys.modules).items():
        stack.callback(keep_if_used, name, generator, pieces.state_of(generator))
    intercept(own, read, stack)
    return tape


def play(function: Any, rows: Any, kwargs: Any, tape: dict[str, Any]) -> list[Any]:
    def read(source: str, real: Callable[[], Any], frame: Any) -> Any:
        values = tape.get(key_of(source, frame))
        return values.pop(0) if values else real()

    has_numpy = any(name.startswith(NUMPY) for name in tape)
    with contextlib.ExitStack() as stack:
        for name, generator in all_generators(state.own_modules, has_numpy).items():
            if name in tape:
                # Otherwise the task would warn that calls share a seeded generator.
                stack.callback(pieces.set_state, generator, pieces.state_of(generator))
                pieces.set_state(generator, tape[name])
        intercept(state.own_modules, read, stack)
        return pieces.results(function, rows, kwargs)


def key_of(source: str, frame: Any) -> str:
    """Tasks have other line numbers, and `co_firstlineno` counts decorators only at home."""
    if not frame:
        return source
    code = frame.f_code
    last = max(line or 0 for _, _, line in code.co_lines())
    return f"{source} {code.co_name} {last - frame.f_lineno}"


def all_generators(own: list[str], has_numpy: bool) -> dict[str, Any]:
    found = {**pieces.generators(own), "random": vars(random)["_inst"]}
    if has_numpy:
        found[NUMPY] = importlib.import_module(NUMPY).mtrand._rand
    return found


def intercept(own: list[str], read: Reader, stack: contextlib.ExitStack) -> None:
    scopes = pieces.scopes(own).values()

    def replace(owner: Any, name: str, new: Any) -> None:
        real = getattr(owner, name)
        stack.callback(setattr, owner, name, real)
        setattr(owner, name, new)
        # As after `from time import time`.
        for scope in (one for one in scopes if one.get(name) is real):
            stack.callback(scope.__setitem__, name, real)
            scope[name] = new

    def watch(owner: Any, name: str, *, is_seed: bool = False) -> None:
        real, source = getattr(owner, name), f"{owner.__name__}.{name}"

        def watched(*args: Any) -> Any:
            return read(source, lambda: real(*args), not is_seed and sys._getframe(1))

        # Like a built-in function, it must not become a method in a class.
        replace(owner, name, staticmethod(watched))

    def or_entropy(seed: Any) -> Any:
        draw = random.SystemRandom().getrandbits
        return read("entropy", lambda: draw(128), None) if seed is None else seed

    def seed_own(self: Any, a: Any = None, version: int = 2) -> None:
        real_own(self, or_entropy(a), version)

    def seed_module(a: Any = None, version: int = 2) -> None:
        real_module(or_entropy(a), version)

    real_own, real_module = random.Random.seed, random.seed
    replace(random.Random, "seed", seed_own)
    # numba recognises this function by its identity.
    if "numba.core" not in sys.modules:
        replace(random, "seed", seed_module)
    for owner, name in [
        (time, "time"),
        (time, "time_ns"),
        (os, "getpid"),
        (os, "urandom"),
    ]:
        watch(owner, name)
    # `SeedSequence` takes its entropy from this name (numpy/random/bit_generator.pyx).
    if hasattr(bits := sys.modules.get(f"{NUMPY}.bit_generator"), "randbits"):
        watch(bits, "randbits", is_seed=True)
