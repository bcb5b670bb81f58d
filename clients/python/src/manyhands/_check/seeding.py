"""Gives a call on the user's machine the random numbers that it gets on volunteers.

It follows harness_random.py and harness_numpy_random.py of the program python. Numbers that
are drawn before the call differ, and so do those of an unseeded numpy generator that is
created before it. The second run of the check finds such a call not to be repeatable.
"""

from __future__ import annotations

import hashlib
import os
import random
import sys
from importlib.machinery import ModuleSpec, PathFinder

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any


class Numbers:
    """Takes over the process's sources of random numbers."""

    def __init__(self, seed: str) -> None:
        """`seed` is the program's argument of that name."""
        self.job_seed = seed
        self.prefix, self.numpy_prefix, self.line = seed, "", ""
        self.unseeded: dict[int, random.Random] = {}
        self.seed_module = random.seed
        seed_generator = random.Random.seed

        def seed_module(a: Any = None, version: int = 2) -> None:
            self.seed_module(random.getrandbits(128) if a is None else a, version)
            if not self.line and a is not None:
                self.prefix += f" {a!r} "

        def seed_own(own: random.Random, a: Any = None, version: int = 2) -> None:
            seed_generator(own, random.getrandbits(128) if a is None else a, version)
            self.unseeded.pop(id(own), None)
            if not self.line and a is None:
                self.unseeded[id(own)] = own

        vars(os)["urandom"] = vars(random)["_urandom"] = random.randbytes
        random.seed = seed_module
        random.Random.seed = seed_own  # type: ignore[method-assign, assignment]
        sys.meta_path.insert(0, self)
        # `_guest.arguments` calls `begin` through this name.
        sys.modules["harness_random"] = self  # type: ignore[assignment]

    def begin(self, line: str) -> None:
        is_first, self.line = not self.line, line
        self.seed_module(self.prefix + line)
        for generator in list(self.unseeded.values()):
            generator.seed()
        if numpy := sys.modules.get("numpy.random"):
            if is_first:
                drawn = numpy.bytes(16)
                self.seed_numpy(numpy, self.job_seed)
                # A generator that the top level has not used gives no prefix.
                self.numpy_prefix = "" if drawn == numpy.bytes(16) else drawn.hex()
            self.seed_numpy(numpy, self.prefix + self.numpy_prefix + line)

    def seed_numpy(self, numpy: Any, text: str) -> None:
        numpy.seed(memoryview(hashlib.sha256(text.encode()).digest()).cast("I"))

    def find_spec(
        self, name: str, path: Any = None, target: object = None
    ) -> ModuleSpec | None:
        """Seeds `numpy.random` when it is imported, and takes back what the import draws."""
        spec = PathFinder.find_spec(name, path) if name == "numpy.random" else None
        if spec and spec.loader:
            execute = spec.loader.exec_module

            def execute_and_seed(module: Any) -> None:
                state = random.getstate()
                execute(module)
                random.setstate(state)
                self.seed_numpy(
                    module, self.prefix + self.line if self.line else self.job_seed
                )

            vars(spec.loader)["exec_module"] = execute_and_seed
        return spec
