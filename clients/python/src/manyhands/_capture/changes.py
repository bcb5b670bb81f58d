"""Finds what has changed in the user's modules, classes and environment variables.

Modules and classes travel as source, so tasks begin with the values that it gives. Sending
all attributes would replace what must differ in a task, such as a path beside `__file__`,
and would show volunteers data that no call uses. So an attribute travels if the calls can
reach it by its name, and if it differs from its literal or the user's code may write it.
"""

import ast
import enum
import os
import sys
import types
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from . import credentials, environment, identifiers, imports, source_code

# With these, code can reach any attribute.
REFLECTION = frozenset({"getattr", "globals", "vars", "__dict__"})
SCALARS = (type(None), bool, int, float, complex, str, bytes)


@dataclass(frozen=True)
class Change:
    """The present value of an attribute below a module, or below a class of the script."""

    root: Any
    path: tuple[str, ...]
    value: object
    # Whether it is still the object that the source has made, which others may refer to.
    is_in_place: bool = False

    def follows(self, cause: "Change", used: frozenset[str]) -> bool:
        """Whether its statement, which uses these names, may have seen the other change."""
        if cause.path[-1] not in used:
            return False
        return self.value is cause.value or isinstance(self.value, SCALARS)


@dataclass(frozen=True)
class Scope:
    """A module or a class, with its source."""

    owner: Any
    node: ast.AST
    # A task finds it below this module, or this class of the user's script.
    root: Any
    path: tuple[str, ...]

    @property
    def name(self) -> str:
        return ".".join([self.root.__name__, *self.path])

    def is_original(self, name: str, value: Any) -> bool:
        """Whether the value is what a `def` or `class` of this name has made here."""
        owner = self.owner
        if isinstance(owner, type):
            expected = owner.__module__, f"{owner.__qualname__}.{name}"
        else:
            expected = owner.__name__, name
        made = getattr(value, "__func__", value)
        found = getattr(made, "__module__", None), getattr(made, "__qualname__", None)
        return found == expected

    def with_classes(self) -> Iterator["Scope"]:
        # The members of an enumeration cannot be changed.
        if isinstance(self.owner, enum.EnumMeta):
            return
        yield self
        for name, statements in identifiers.bindings_of(self.node).items():
            kind = vars(self.owner).get(name)
            if isinstance(kind, type) and self.is_original(name, kind):
                nodes = ast.walk(statements[-1])
                classes = (one for one in nodes if isinstance(one, ast.ClassDef))
                if node := next((one for one in classes if one.name == name), None):
                    inner = Scope(kind, node, self.root, (*self.path, name))
                    yield from inner.with_classes()


def is_same(value: Any, literal: Any) -> bool:
    """`==` takes 1.0 for 1, and gives no boolean for arrays."""
    if type(value) is not type(literal):
        return False
    if isinstance(value, dict):
        return is_same([*value.items()], [*literal.items()])
    if isinstance(value, (list, tuple)):
        return len(value) == len(literal) and all(map(is_same, value, literal))
    return bool(value == literal)


def is_plain(value: Any) -> bool:
    if type(value) is dict:
        return is_plain([*value.items()])
    if type(value) in (list, tuple, set, frozenset):
        return all(map(is_plain, value))
    return isinstance(value, SCALARS)


def tree_of(file: str) -> ast.Module:
    return source_code.parse(source_code.text_of(file))


def loaded_sources(own: set[str]) -> Iterator[tuple[types.ModuleType, ast.Module]]:
    """The loaded modules of these packages, and the others beside the user's script."""
    beside = (
        os.path.join(os.path.abspath(sys.path[0]), ""),
        os.path.join(os.getcwd(), ""),
    )
    for name, module in sorted(sys.modules.copy().items()):
        package = name.partition(".")[0]
        # Reading an attribute of a lazy module would load it.
        if package not in imports.PRESENT and type(module) is types.ModuleType:
            file = vars(module).get("__file__") or ""
            is_beside = file.startswith(beside) and "-packages" not in file
            if file.endswith(".py") and (package in own or is_beside):
                yield module, tree_of(file)


def user_code() -> Iterator[ast.Module]:
    """The script or the notebook's cells, and the loaded modules that no installer has placed."""
    yield from map(tree_of, source_code.main_files())
    names = {name.partition(".")[0] for name in sys.modules.copy()}
    yield from (
        tree for _, tree in loaded_sources(set(filter(imports.own_place, names)))
    )


class Changes:
    """What can differ from its source, for calls that need certain code."""

    def __init__(
        self,
        names: Iterable[str],
        definitions: list[tuple[type | None, ast.AST]],
        own: dict[str, Path],
        packages: Iterable[str],
        needed: dict[str, Path] | None,
    ) -> None:
        """The calls mention `names`, and need definitions, `own` modules and `packages`.

        `needed` is the result of `own_modules.needed`, unless whole packages are sent.
        """
        self.own, self.names, self.needed = set(own), set(names), needed
        self.has_numpy = "numpy" in packages
        sources = list(loaded_sources(self.own))
        modules = [one for one in sources if self.is_own(one[0].__name__)]
        modules = [one for one in modules if not self.is_unsent(one[0])]
        code = [node for _, node in definitions]
        code += self.follow([tree for _, tree in modules])
        classes = [(kind, node) for kind, node in definitions if kind]
        roots = (Scope(root, node, root, ()) for root, node in [*modules, *classes])
        self.scopes = [scope for root in roots for scope in root.with_classes()]

        scripts = [tree_of(file) for file in source_code.main_files()]
        self.writes, self.assigned_by_scripts = identifiers.Writes(), set[str]()
        for tree in [*scripts, *(tree for _, tree in sources)]:
            self.add_writes(tree, is_script=tree in scripts)
        # The script can change a list or an object under any name, once it has it.
        sent = frozenset(code)
        self.used_here = {
            name for tree in scripts for name in identifiers.used_outside(tree, sent)
        }
        self.settings = list(source_code.settings())
        self.environment = environment.Variables(code, scripts)
        # As in `Pickles`, for the source of the modules that are sent.
        self.credentials = {
            name: f"{file.relative_to(place.parent).as_posix()}, line {line}"
            for place in own.values()
            for file in imports.sources_in(place, needed)
            for name, line in credentials.in_code(imports.tree_of(file))
        }

    def is_own(self, module: str) -> bool:
        return module == "__main__" or module.partition(".")[0] in self.own

    def is_unsent(self, thing: object) -> bool:
        """Whether it is a module that stays at home, while others of its package travel."""
        if self.needed is None or not isinstance(thing, types.ModuleType):
            return False
        return self.is_own(thing.__name__) and thing.__name__ not in self.needed

    def follow(self, modules: list[ast.Module]) -> list[ast.AST]:
        """Returns the statements that the known names lead to, and adds their names."""
        statements: dict[str, list[ast.stmt]] = {}
        for module in modules:
            for name, binding in identifiers.bindings_of(module).items():
                statements.setdefault(name, []).extend(binding)
        reached: dict[ast.AST, None] = {}
        waiting = list(self.names)
        for name in waiting:
            for statement in statements.get(name, []):
                reached[statement] = None
                waiting += identifiers.mentioned(statement) - self.names
                self.names |= identifiers.mentioned(statement)
        return list(reached)

    def add_writes(self, tree: ast.AST, *, is_script: bool) -> None:
        outside, inside = identifiers.writes_of(tree)
        if is_script:
            self.assigned_by_scripts |= outside.assigned | inside.assigned
        # What a module does to its own variables when it is imported, it does in tasks too.
        bindings = {} if is_script else identifiers.bindings_of(tree)
        imports = (ast.Import, ast.ImportFrom)
        own = {name for name in bindings if not isinstance(bindings[name][0], imports)}
        for kind, written in vars(self.writes).items():
            written |= getattr(inside, kind) | (getattr(outside, kind) - own)

    def attributes(self) -> list[Change]:
        """The attributes that have changed by now, or may have."""
        changed, others = [], []
        for scope in self.scopes:
            for name, written, value in self.reachable(scope):
                statements = identifiers.bindings_of(scope.node).get(written, [])
                is_bound_again = written in self.writes.assigned or self.is_opened(
                    scope
                )
                path = (*scope.path, name)
                change = Change(scope.root, path, value, not is_bound_again)
                if self.has_changed(scope, written, value, statements, is_bound_again):
                    changed.append(change)
                elif statements and written not in identifiers.paths_in(scope.node):
                    others.append((change, identifiers.mentioned(statements[-1])))
        for cause in changed:
            follows = [one.follows(cause, used) for one, used in others]
            changed += (one for (one, _), found in zip(others, follows) if found)
            others = [other for other, found in zip(others, follows) if not found]
        return changed

    def reachable(self, scope: Scope) -> Iterator[tuple[str, str, object]]:
        """Each attribute's name, its name in the source, and its value."""
        is_open = not REFLECTION.isdisjoint(self.names)
        # Python puts this before the names of a class that begin with two underscores.
        private = f"_{scope.owner.__name__}__"
        for name, value in list(vars(scope.owner).items()):
            written = name[len(private) - 2 :] if name.startswith(private) else name
            if (is_open or written in self.names) and not name.endswith("__"):
                yield name, written, value

    def has_changed(
        self,
        scope: Scope,
        name: str,
        value: Any,
        statements: list[ast.stmt],
        is_bound_again: bool,
    ) -> bool:
        writes, kind = self.writes, type(value)
        if isinstance(value, types.ModuleType):
            return name in self.assigned_by_scripts
        is_code = callable(value) or isinstance(value, classmethod)
        # Properties and slots are made of other statements than they seem.
        if scope.is_original(name, value) if is_code else hasattr(kind, "__get__"):
            return False
        only = statements[0] if len(statements) == 1 else None
        if isinstance(only, source_code.DEFS) and not only.decorator_list:
            return True
        literal = identifiers.literal_of(only) if only else identifiers.COMPUTED
        is_filled = name in identifiers.writes_of(scope.node)[0].mutated
        if literal is not identifiers.COMPUTED and not is_filled:
            return not is_same(value, literal)
        if is_bound_again:
            return True
        if not statements:
            is_imported = "*" in identifiers.bindings_of(scope.node)
            return not is_imported and not name.startswith("_") and is_plain(value)
        if isinstance(value, SCALARS):
            # A class of the script runs again with the present values of its variables.
            return isinstance(scope.root, type)
        if isinstance(value, type) or isinstance(only, (ast.Import, ast.ImportFrom)):
            return False
        is_object = self.is_own(str(kind.__module__))
        if name in writes.mutated or (is_object and name in writes.called):
            return True
        is_mutable = is_object or kind.__hash__ is None
        is_path = name in identifiers.paths_in(scope.node)
        return is_mutable and name in self.used_here and not is_path

    def is_opened(self, scope: Scope) -> bool:
        """Whether code sets its attributes by names that it computes."""
        opened, script = self.writes.opened, vars(sys.modules["__main__"])
        is_named = scope.name.rpartition(".")[2] in opened
        return is_named or any(script.get(name) is scope.owner for name in opened)
