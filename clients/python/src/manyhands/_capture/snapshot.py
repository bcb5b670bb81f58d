"""All that calls see beside their arguments, as it was at one moment."""

import copy
import sys
import types
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from .. import _hints
from .._errors import CannotTravel
from .._guest import settings
from . import credentials, imports, machine, own_modules, sharing
from .changes import Change, Changes
from .environment import ANY_VARIABLE
from .pickling import Outdated, Pickles, SentGenerator, Store
from .seeds import module_seeds
from .usage import Usage

# The pickled changes of attributes, environment variables, seeds by module, and settings.
State = tuple[list[bytes], dict[str, str], dict[str, str], dict[str, Any]]


@dataclass(frozen=True)
class Rules:
    """What the user's options allow to travel."""

    # The names of `environment=`.
    environment: tuple[str, ...]
    sends_whole_packages: bool
    # Whether advice names the flags of `python -m manyhands`.
    has_flags: bool


class Snapshot:
    def __init__(
        self, store: Store, analyses: dict[object, Changes], rules: Rules
    ) -> None:
        """The snapshots of a job share all arguments."""
        self.pickles, self.analyses = Pickles(store, rules.environment), analyses
        self.rules = rules
        # The pickled initializer, its arguments and the function of `map`.
        self.start = b""
        self.start_generators: list[SentGenerator] = []
        self.changes: Changes | None = None
        self.state: State = [], {}, {}, {}
        # The values of the changed attributes, by their full names.
        self.attributes: dict[str, object] = {}
        # Why calls would see other variables on volunteers.
        self.differences: list[str] = []
        # The number of loaded modules at the last analysis. A copy does not count again.
        self.module_count, self.is_copy = 0, False

    def copy(self) -> "Snapshot":
        """The same moment, for the calls of another job."""
        twin = copy.copy(self)
        twin.pickles = copy.copy(self.pickles)
        for name, table in vars(self.pickles).items():
            setattr(twin.pickles, name, copy.copy(table))
        twin.is_copy = True
        return twin

    def checkpoint(self) -> Callable[[], None]:
        """Returns a function that takes back what is added from now on."""
        own, undo_pickles = dict(vars(self)), self.pickles.checkpoint()

        def undo() -> None:
            vars(self).update(own)
            undo_pickles()

        return undo

    def check(self, initializer: object) -> None:
        """Raises `Outdated` after a change. The next pickles compare their variables."""
        self.pickles.compared.clear()
        self.pickles.generators[:] = self.start_generators
        if self.changes:
            if not sharing.only_sets_lock(initializer):
                self.pickles.dumps(initializer, "the initializer")
            if self.state_by(self.changes) != self.state:
                raise Outdated

    def complete(
        self, initializer: object, initargs: tuple[Any, ...], mapped: object
    ) -> None:
        """Adds what the calls that are pickled so far need."""
        pickles = self.pickles
        if not self.start:
            if sharing.only_sets_lock(initializer):
                initializer, initargs = None, ()
            given = credentials.parameters(initializer, initargs)
            pickles.note_credentials(given, "initargs")
            first = len(pickles.generators)
            name = "the function or initargs" if initializer else "the function"
            # Modules in it come with the submodules that the first pass has found.
            for _ in range(2):
                start = pickles.dumps((initializer, initargs, mapped), name)
            self.start = pickles.kept(start)
            self.start_generators = pickles.generators[first:]
        # A changed attribute may be a function that reaches further ones.
        while (changes := self.analysis()) is not self.changes:
            attributes, environment, seeds, present = self.state_by(changes)
            self.state = [*map(pickles.kept, attributes)], environment, seeds, present
            self.changes = changes
            for name, place in changes.credentials.items():
                pickles.credentials.setdefault(name, place)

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
            is_whole = self.rules.sends_whole_packages
            needed = None if is_whole else own_modules.needed(pickles)
            packages, own = imports.sort(pickles.modules, [], needed)
            # scipy, pandas and the like draw numpy's random numbers.
            if not imports.STACK.isdisjoint(Usage(pickles, own).packages()):
                packages.append("numpy")
            self.analyses[key] = Changes(
                pickles.names, list(pickles.code), own, packages, needed
            )
        return self.analyses[key]

    def state_by(self, changes: Changes) -> State:
        attributes, self.attributes, self.differences = [], {}, []
        for change in [*changes.attributes(), *self.settings(changes)]:
            root = change.root
            place = root if isinstance(root, type) else root.__name__
            name = ".".join([root.__name__, *change.path])
            try:
                value = self.pickles.dumps(change.value, "it", place=name)
                parts = place, change.path, value, change.is_in_place
                attributes.append(self.pickles.dumps(parts, "it"))
                self.attributes[name] = change.value
                entry = change.path[-1], change.value
                self.pickles.note_credentials([entry], name.rpartition(".")[0])
            except CannotTravel as error:
                self.differences.append(
                    f"volunteers see {name} as its source sets it, because {error}"
                )
        environment, missing = changes.environment.sort(self.rules.environment)
        self.pickles.note_variables(environment, "the environment")
        self.differences += map(self.describe_missing, missing)
        if chosen := machine.own_locale():
            self.differences.append(f"volunteers do not have the locale {chosen}")
        for variable in machine.package_variables():
            self.differences.append(
                f"packages on volunteers do not see the environment variable {variable}"
            )
        seeds = module_seeds(with_numpy=changes.has_numpy)
        return attributes, environment, seeds, settings.present()

    def describe_missing(self, variable: str) -> str:
        name = "NAME" if variable == ANY_VARIABLE else variable
        option = _hints.option("environment", name, has_flags=self.rules.has_flags)
        if variable == ANY_VARIABLE:
            return (
                "volunteers do not see your environment variables, and the code does not "
                f"show which ones it reads: to send one that is no secret, pass {option}"
            )
        return (
            f"volunteers do not see the environment variable {name}: if it is no secret, "
            f"pass {option}"
        )

    def settings(self, changes: Changes) -> list[Change]:
        """What the user's top level has set in modules that travel, as it is now."""
        found: dict[str, Change] = {}
        for first, *path in changes.settings:
            module = vars(sys.modules["__main__"]).get(first)
            if isinstance(module, types.ModuleType) and self.is_used(module):
                value: object = module
                for name in path:
                    is_unsent = changes.is_unsent(value)
                    value = None if is_unsent else getattr(value, name, None)
                if isinstance(value, (int, float, str)):
                    found[".".join([first, *path])] = Change(module, (*path,), value)
        return list(found.values())

    def is_used(self, module: types.ModuleType) -> bool:
        package = module.__name__.partition(".")[0]
        return any(one.partition(".")[0] == package for one in self.pickles.modules)
