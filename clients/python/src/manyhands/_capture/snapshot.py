"""All that calls see beside their arguments, as it was at one moment."""

import copy
import sys
import types
from typing import Any

from .._errors import CannotTravel
from . import imports, sharing
from .changes import Change, Changes
from .pickling import Outdated, Pickles, SentGenerator, Store
from .seeds import module_seeds
from .usage import Usage

ADVICE = "pass it as an argument, or set it in initializer="


class Snapshot:
    def __init__(self, store: Store, analyses: dict[object, Changes]) -> None:
        """The snapshots of a job share both arguments."""
        self.pickles, self.analyses = Pickles(store), analyses
        # The pickled initializer, its arguments and the function of `map`.
        self.start = b""
        self.start_generators: list[SentGenerator] = []
        self.changes: Changes | None = None
        # The pickled changes of attributes, environment variables, and seeds by module.
        self.state: tuple[list[bytes], dict[str, str], dict[str, str]] = [], {}, {}
        self.warnings: dict[str, None] = {}
        # The number of loaded modules at the last analysis. A copy does not count again.
        self.module_count, self.is_copy = 0, False

    def copy(self) -> "Snapshot":
        """The same moment, for the calls of another job."""
        twin = copy.copy(self)
        twin.pickles, twin.warnings = copy.copy(self.pickles), dict(self.warnings)
        for name, table in vars(self.pickles).items():
            setattr(twin.pickles, name, copy.copy(table))
        twin.is_copy = True
        return twin

    def check(self, initializer: object) -> None:
        """Raises `Outdated` after a change. The next pickles compare their variables."""
        self.pickles.compared.clear()
        self.pickles.generators[:] = self.start_generators
        if self.changes:
            if not sharing.only_sets_lock(initializer):
                self.pickles.dumps(initializer, "the initializer")
            if self.state_by(self.changes) != self.state:
                raise Outdated

    def complete(self, initializer: object, initargs: object, mapped: object) -> None:
        """Adds what the calls that are pickled so far need."""
        pickles = self.pickles
        if not self.start:
            if sharing.only_sets_lock(initializer):
                initializer, initargs = None, ()
            first = len(pickles.generators)
            name = "the function or initargs" if initializer else "the function"
            # Modules in it come with the submodules that the first pass has found.
            for _ in range(2):
                start = pickles.dumps((initializer, initargs, mapped), name)
            self.start = pickles.kept(start)
            self.start_generators = pickles.generators[first:]
        # A changed attribute may be a function that reaches further ones.
        while (changes := self.analysis()) is not self.changes:
            attributes, environment, seeds = self.state_by(changes)
            self.state = list(map(pickles.kept, attributes)), environment, seeds
            self.changes = changes

    def parts(self) -> tuple[Any, ...]:
        """The arguments of `_guest.state.enter`."""
        return self.pickles.definitions, self.pickles.variables, *self.state, self.start

    def analysis(self) -> Changes:
        pickles = self.pickles
        needs = pickles.names, pickles.modules, pickles.code, pickles.uses
        if not self.is_copy:
            self.module_count = len(sys.modules)
        key = *map(frozenset, needs), self.module_count
        if key not in self.analyses:
            packages, own = imports.sort(pickles.modules, [])
            # scipy, pandas and the like draw numpy's random numbers.
            if not imports.STACK.isdisjoint(Usage(pickles, own).packages()):
                packages.append("numpy")
            self.analyses[key] = Changes(
                pickles.names, list(pickles.code), own, packages
            )
        return self.analyses[key]

    def state_by(
        self, changes: Changes
    ) -> tuple[list[bytes], dict[str, str], dict[str, str]]:
        attributes = []
        for change in [*changes.attributes(), *self.settings(changes)]:
            root = change.root
            place = root if isinstance(root, type) else root.__name__
            name = ".".join([root.__name__, *change.path])
            try:
                value = self.pickles.dumps(change.value, "it")
                parts = place, change.path, value, change.is_in_place
                attributes.append(self.pickles.dumps(parts, "it"))
            except CannotTravel as error:
                warning = (
                    f"volunteers see {name} as its source sets it, because {error}"
                )
                self.warnings[warning] = None
        environment, missing = changes.environment()
        for name in missing:
            warning = f"volunteers do not see the environment variable {name}: {ADVICE}"
            self.warnings[warning] = None
        return attributes, environment, module_seeds(with_numpy=changes.has_numpy)

    def settings(self, changes: Changes) -> list[Change]:
        """What the user's top level has set in modules that travel, as it is now."""
        found: dict[str, Change] = {}
        for first, *path in changes.settings:
            module = vars(sys.modules["__main__"]).get(first)
            if isinstance(module, types.ModuleType) and self.is_used(module):
                value: object = module
                for name in path:
                    value = getattr(value, name, None)
                if isinstance(value, (int, float, str)):
                    found[".".join([first, *path])] = Change(module, (*path,), value)
        return list(found.values())

    def is_used(self, module: types.ModuleType) -> bool:
        package = module.__name__.partition(".")[0]
        return any(one.partition(".")[0] == package for one in self.pickles.modules)
