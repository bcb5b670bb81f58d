"""The rules of `harness_random` for the generators of `numpy.random`.

Their classes are compiled and cannot be changed. So generators are looked up among all
objects: before the first call, and after a call that has kept one.
"""

import gc
import pickle
import sys
from _sha2 import sha256  # type: ignore[import-not-found]

import harness

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

# How far a generator's stream is searched, in steps. If the top level has drawn more
# numbers from it, it counts as seeded and causes a warning.
SEARCHED_DRAWS = (2, 1 << 12, 1 << 20)
# Searches for generators that calls have kept. Each takes time for every object there is.
MAX_SEARCHES = 16


def hashed(text: str) -> bytes:
    digest: bytes = sha256(text.encode(errors="replace")).digest()
    return digest


def is_in_own_stream(generator: "Any") -> bool:
    """Whether its state follows from its `seed_seq`, and was not set or `jumped`."""
    fresh, state = type(generator)(generator.seed_seq), generator.state
    first_state = fresh.state
    # Drawing does not change the increment of PCG64.
    if "inc" in state["state"]:
        return bool(state["state"]["inc"] == first_state["state"]["inc"])
    first, second = generator.random_raw(2)
    generator.state = state
    for size in SEARCHED_DRAWS:
        fresh.state = first_state
        drawn = fresh.random_raw(size)
        if ((drawn[:-1] == first) & (drawn[1:] == second)).any():
            return True
    return False


class Generators:
    """All generators of the package `numpy.random`."""

    def __init__(self, package: "Any") -> None:
        self.package = package
        # The entropy of each `SeedSequence` that the top level or the last call has made
        # without a seed.
        self.entropies: set[int] = set()
        self.searches = 0
        # What the top level has left in the generator of `numpy.random.rand`.
        self.prefix = ""
        # Each with a name that does not depend on the order of objects in memory.
        self.unseeded: list[tuple[Any, str]] = []
        # Each with its state before the first call.
        self.seeded: list[tuple[Any, bytes]] = []
        draw_entropy = package.bit_generator.randbits

        def record_entropy(bits: int) -> int:
            entropy: int = draw_entropy(bits)
            self.entropies.add(entropy)
            return entropy

        package.bit_generator.randbits = record_entropy

    def end_top_level(self, seed: str) -> None:
        """An unused generator gives no prefix, like one that a call imports later."""
        drawn = self.package.bytes(16)
        self.package.seed(memoryview(hashed(seed)).cast("I"))
        if drawn != self.package.bytes(16):
            self.prefix = drawn.hex()
        self.search()

    def add_kept(self) -> None:
        """Adds the unseeded generators that have outlived the last call."""
        # Cycles of garbage keep nothing. Most are young, and those are cheap to collect.
        for generation in (1, 2):
            if self.searches <= MAX_SEARCHES and self.has_kept():
                gc.collect(generation)
        if self.has_kept():
            self.searches += 1
            if self.searches <= MAX_SEARCHES:
                seeded = self.seeded.copy()
                self.search()
                self.seeded = seeded
            else:
                report = harness.warn if harness.is_for_client() else harness.fail
                report(
                    f"more than {MAX_SEARCHES} calls have kept a new generator of numpy, so "
                    "different lines may get the same numbers: make them outside the "
                    "function, or keep them in local variables"
                )
        self.entropies.clear()

    def has_kept(self) -> bool:
        if not self.entropies:
            return False
        # A `SeedSequence` refers to its entropy. Nothing else refers to the new object.
        self.entropies.add(int.from_bytes(b"\xff" * 17))
        return len(set(map(sys.getrefcount, self.entropies))) > 1

    def search(self) -> None:
        package = self.package
        kinds = package.SeedSequence, package.BitGenerator, package.RandomState
        objects = gc.get_objects()
        found = {kind for kind in set(map(type, objects)) if issubclass(kind, kinds)}
        for thing in [one for one in objects if type(one) in found]:
            if isinstance(thing, package.SeedSequence):
                self.add_sequence(thing)
            else:
                self.add_generator(thing)
        self.entropies.clear()

    def is_entropy(self, sequence: "Any") -> bool:
        entropy = getattr(sequence, "entropy", None)
        return isinstance(entropy, int) and entropy in self.entropies

    def add_sequence(self, sequence: "Any") -> None:
        if self.is_entropy(sequence) and not sequence.spawn_key:
            self.unseeded.append((sequence, str(sequence.entropy)))
        else:
            self.seeded.append((sequence, pickle.dumps(sequence.state)))

    def add_generator(self, generator: "Any") -> None:
        bits = getattr(generator, "_bit_generator", generator)
        if bits is self.package.get_bit_generator():
            return
        sequence = bits.seed_seq
        if self.is_entropy(sequence) and is_in_own_stream(bits):
            self.unseeded.append((generator, f"{sequence.entropy}{sequence.spawn_key}"))
        elif bits is generator:
            self.seeded.append((bits, pickle.dumps(bits.state)))

    def begin(self, prefix: str, text: str) -> None:
        """Begins the numbers that belong to this text."""
        text = prefix + self.prefix + text
        self.package.seed(memoryview(hashed(text)).cast("I"))
        for thing, name in self.unseeded:
            seed = int.from_bytes(hashed(f"{name} {text}")[:16])
            if isinstance(thing, self.package.SeedSequence):
                # It keeps its entropy, but spawns other children. They count in 32 bits.
                size, first = thing.pool_size, seed % (1 << 31)
                thing.__init__(thing.entropy, pool_size=size, n_children_spawned=first)
            elif isinstance(thing, self.package.RandomState):
                # This drops the normal deviate that it keeps for the next draw.
                thing.set_state(thing._bit_generator.state)
            else:
                thing.__setstate__(type(thing)(seed).__getstate__())

    def has_used_seeded(self) -> bool:
        used = [one for one, first in self.seeded if pickle.dumps(one.state) != first]
        # No hook tells of `RandomState.seed`, after which there is no `seed_seq`.
        lines = harness.source().splitlines() if used else []
        if any(line[:1].isspace() and ".seed(" in line for line in lines):
            used = [one for one in used if getattr(one, "seed_seq", one) is not None]
        return bool(used)
