"""Random numbers of a script. Importing this takes all random bytes from `random`.

They depend on the job's seed, on a `random.seed` at the top of the script, and on the
text that a function is called with. CPython's own source of random bytes gives zeros.

They do not depend on when the library and packages are imported. So they are the same with
a snapshot, which has imported these before the job's seed is known.
"""

import os
import random
import sys
import time
from _sha2 import sha256  # type: ignore[import-not-found]
from _weakref import ref

import harness
import harness_imports

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable
    from typing import Any

    from harness_numpy_random import Generators

# 17 years from 2000, so that a deadline from the user's machine is still ahead.
CLOCK_SPAN_NS = 10**9 << 29
# The limit of Linux (proc_sys_kernel(5), `pid_max`).
PROCESS_IDS = 1 << 22

real_getpid = os.getpid
seed_module, restore_module = random.seed, random.setstate
seed_generator, restore_generator = random.Random.seed, random.Random.setstate
# What comes before the text in the seed of each call.
prefix = ""
is_top_level = True
# Generators that the top level has made without a seed, by id. Each call seeds them again.
unseeded: dict[int, random.Random] = {}
# Those that modules have made without a seed while they were imported, by module.
of_modules: dict[str, list[random.Random]] = {}
# Those that the present call has made without a seed. It may keep them, as in a cache.
kept: "dict[int, ref[random.Random]]" = {}
# The task's input, hashed once for each call that has kept a generator.
task_hash = ""
# Those with a seed or a restored state. They would repeat their numbers in each task.
seeded: dict[int, random.Random] = {}
first_states: dict[int, object] = {}
# Those of `numpy.random`, once it is imported.
numpy: "Generators | None" = None
# The text of the present call.
current_text = ""


def seed(a: "Any" = None, version: int = 2) -> None:
    global prefix
    seed_module(random.getrandbits(128) if a is None else a, version)
    if is_top_level and a is not None and not harness_imports.importing:
        prefix += f" {a!r} "


def setstate(state: "Any") -> None:
    global prefix
    restore_module(state)
    if is_top_level and not harness_imports.importing:
        prefix += f" {hash(state[1])} "


def register(generator: random.Random, has_seed: bool) -> None:
    """The last seed of the top level counts. A function that sets one needs no warning."""
    key = id(generator)
    seeded.pop(key, None)
    kept.pop(key, None)
    for generators in of_modules.values():
        generators[:] = [other for other in generators if other is not generator]
    if harness_imports.importing and not has_seed:
        of_modules.setdefault(harness_imports.importing[-1], []).append(generator)
    elif is_top_level:
        unseeded.pop(key, None)
        (seeded if has_seed else unseeded)[key] = generator
    elif not has_seed and key not in unseeded:
        kept[key] = ref(generator, lambda _: kept.pop(key, None))


def seed_own(self: random.Random, a: "Any" = None, version: int = 2) -> None:
    seed_generator(self, random.getrandbits(128) if a is None else a, version)
    register(self, a is not None)


def setstate_own(self: random.Random, state: "Any") -> None:
    """`pickle` and `copy` make a generator without a seed, and then call this."""
    restore_generator(self, state)
    register(self, True)


def present_seed() -> str:
    """The seed of the generators that belong to the library and to packages."""
    return harness.args.get("seed", "") if is_top_level else prefix + current_text


def number_for(purpose: str) -> int:
    """It follows from the present seed, and takes nothing from the script's generator."""
    text = f"{purpose} {present_seed()}".encode(errors="replace")
    return int.from_bytes(sha256(text).digest()[:12], "big")


def clock_offset_ns() -> int:
    return number_for("clock") % CLOCK_SPAN_NS


def getpid() -> int:
    """The library and packages keep one id, because they take a change for a fork."""
    if sys._getframe(1).f_code.co_filename.startswith(harness.LIBRARIES):
        return real_getpid()
    return 2 + number_for("process") % (PROCESS_IDS - 2)


def reseed_module(name: str) -> None:
    for number, generator in enumerate(of_modules.get(name, ())):
        seed_generator(generator, f"{name} {number} {present_seed()}")


def import_apart(name: str, execute: "Callable[[], None]") -> None:
    """Executes a module, which draws numbers of its own and leaves those of the script alone."""
    global numpy
    state = random.getstate()
    seed_module(name)
    try:
        execute()
    finally:
        restore_module(state)
    reseed_module(name)
    if name == "numpy.random":
        from harness_numpy_random import Generators

        numpy = Generators(sys.modules[name])
        numpy.begin(present_seed(), "")


def start() -> None:
    """Begins the numbers of the script's top level."""
    global prefix
    prefix = present_seed()
    seed_module(prefix)
    for name in of_modules:
        reseed_module(name)
    if numpy:
        numpy.begin(prefix, "")


def forget_generators() -> None:
    """Prepares for a script that is loaded again."""
    global is_top_level, task_hash
    is_top_level = True
    task_hash = ""
    for generators in (unseeded, seeded, kept):
        generators.clear()
    if numpy:
        numpy.prefix = ""
        numpy.unseeded.clear()


def reseed_kept() -> None:
    """Seeds the generators that have outlived their call from the task's whole input.

    Other tasks may have the line that made them too. Seeding them for each later line
    instead would take quadratic time if every call keeps one.
    """
    global task_hash
    task_hash = sha256((task_hash or harness.task_input).encode()).hexdigest()
    for reference in list(kept.values()):
        if (own := reference()) is not None:
            seed_generator(own, f"{own.getrandbits(128)} {task_hash}")
    kept.clear()


def begin(text: str) -> None:
    """Begins the numbers that belong to this text."""
    global is_top_level, current_text
    current_text = text
    if is_top_level:
        is_top_level = False
        first_states.update({key: own.getstate() for key, own in seeded.items()})
        if numpy:
            numpy.end_top_level(harness.args.get("seed", ""))
    seed_module(prefix + text)
    for generator in unseeded.values():
        seed_generator(generator, random.getrandbits(128))
    for name in of_modules:
        reseed_module(name)
    if kept:
        reseed_kept()
    if numpy:
        numpy.add_kept()
        numpy.begin(prefix, text)


def check_generators() -> None:
    if is_top_level or not (seeded or numpy):
        return
    # Each point of a sweep is a task. Only the trial knows whether another job has several.
    report = harness.fail if harness.args.get("input") == "sweep" else harness.warn
    if any(own.getstate() != first_states[key] for key, own in seeded.items()):
        report(
            "a Random(seed) outside the function gives each task the same numbers: "
            "use Random() or random.seed(seed)"
        )
    if numpy and numpy.has_used_seeded():
        report(
            "a generator of numpy with a seed outside the function gives each task the "
            "same numbers: leave out its seed, or make it in the function with a seed "
            "from the input"
        )


start()
harness_imports.run_import = import_apart
# `secrets` and `SystemRandom` use the copy that `random` has made of `os.urandom`.
vars(os)["urandom"] = vars(random)["_urandom"] = random.randbytes
# It is the same clock, but C's `clock` overflows after 36 minutes.
vars(time).update(process_time=time.monotonic, process_time_ns=time.monotonic_ns)
vars(os)["getpid"] = staticmethod(getpid)
random.seed, random.setstate = seed, setstate
random.Random.seed = seed_own  # type: ignore[method-assign]
random.Random.setstate = setstate_own  # type: ignore[method-assign]
