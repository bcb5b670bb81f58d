"""Finds the modules that calls use, as opposed to those that their files only import.

A native package costs each volunteer a large download, so a job gets it only if a call can reach
it by names. The search errs towards too few: a missed package becomes a stand-in, whose error
says how to send it.
"""

import ast
import functools
import sys
from collections.abc import Iterator
from pathlib import Path

from . import identifiers, imports, source_code
from .pickling import Owner, Pickles, Target

# Packages call these methods of the user's objects, so the user's code need not mention them.
CALLED_BY_PACKAGES = (
    "decision_function fit fit_transform predict predict_proba score split transform"
).split()
# The conditions of blocks that never run in a task.
NEVER_TRUE = ("__name__ == '__main__'", "TYPE_CHECKING", "typing.TYPE_CHECKING")
# Stand-ins work in these fields of a node.
ANNOTATIONS = ("annotation", "returns")

# The name of one of the user's modules, or the index of a definition in `Pickles`.
Scope = str | int
Import = ast.Import | ast.ImportFrom


class Usage:
    def __init__(self, pickles: Pickles, own: dict[str, Path]) -> None:
        self.pickles, self.own = pickles, own
        # The modules of packages, each with the place of its import if that is known.
        self.modules: dict[str, str | None] = {}
        self.targets: dict[Owner, list[Target]] = {}
        for owner, target in pickles.uses:
            self.targets.setdefault(owner, []).append(target)
        self.seen: set[object] = set()
        self.attributes: set[str] = set()
        # Methods and module variables, deferred until the code uses an attribute with their name.
        self.waiting: dict[str, list[functools.partial[None]]] = {}
        self.steps = [functools.partial(self.follow, None)]
        for name in CALLED_BY_PACKAGES:
            self.read_attribute(name)
        while self.steps:
            self.steps.pop()()

    def is_new(self, *key: object) -> bool:
        is_new = key not in self.seen
        self.seen.add(key)
        return is_new

    def follow(self, owner: Owner) -> None:
        """Takes what has been pickled for a variable, a definition, or the calls themselves."""
        if not self.is_new("owner", owner):
            return
        if isinstance(owner, int):
            self.walk(owner, self.pickles.sources[owner].node)
        for target in self.targets.get(owner, []):
            if isinstance(target, int):
                self.steps.append(functools.partial(self.follow, target))
            elif target[0]:
                self.use(*target, None)
            else:
                self.read_attribute(target[1])

    def read_attribute(self, name: str) -> None:
        self.attributes.add(name)
        self.steps += self.waiting.pop(name, [])

    def once_read(self, name: str, step: "functools.partial[None]") -> None:
        is_read = name in self.attributes or name.startswith("__")
        (self.steps if is_read else self.waiting.setdefault(name, [])).append(step)

    def use(self, module: str, name: str, place: str | None) -> None:
        """Takes a name in a module. Without a name, calls have the module itself."""
        if module.partition(".")[0] not in self.own:
            for one in [module, f"{module}.{name}"] if name else [module]:
                self.modules[one] = self.modules.get(one) or place
        elif name:
            self.steps.append(functools.partial(self.read_variable, module, name))
            if self.file_of(f"{module}.{name}"):
                self.use(f"{module}.{name}", "", place)
        elif self.is_new("module", module):
            for one in bindings_in(self.tree_of(module)):
                self.once_read(one, functools.partial(self.read_variable, module, one))
            if (file := self.file_of(module)) and file.name == "__init__.py":
                for inner in sorted(file.parent.iterdir()):
                    step = functools.partial(self.use, module, inner.stem, place)
                    self.once_read(inner.stem, step)

    def file_of(self, module: str) -> Path | None:
        package, *inner = module.split(".")
        return imports.file_below(self.own[package], inner)

    def tree_of(self, module: str) -> ast.Module:
        file = self.file_of(module)
        return (
            imports.tree_of(file) if file and file.is_file() else source_code.parse("")
        )

    def read_variable(self, scope: Scope, name: str) -> None:
        if isinstance(scope, int):
            self.follow(name)
        elif self.is_new("variable", scope, name):
            bindings = bindings_in(self.tree_of(scope))
            for node in bindings.get(name, []):
                if isinstance(node, Import):
                    self.take_import(scope, node, name)
                else:
                    self.walk(scope, node)
            for node in [] if name in bindings else bindings.get("*", []):
                if isinstance(node, ast.ImportFrom):
                    module = self.source_of(scope, node)
                    if name in getattr(sys.modules.get(module), "__dict__", ()):
                        self.use(module, name, self.place_of(scope, node))

    def walk(self, scope: Scope, root: ast.AST) -> None:
        if not self.is_new("node", scope, root):
            return
        nodes = [(root, frozenset[str]())]
        for node, local in nodes:
            if isinstance(node, ast.Name) and node.id not in local:
                self.steps.append(functools.partial(self.read_variable, scope, node.id))
            elif isinstance(node, ast.Attribute):
                self.read_attribute(node.attr)
            elif isinstance(node, ast.Call) and identifiers.path_of(node.func) == [
                "getattr"
            ]:
                for one in node.args[1:2]:
                    self.read_attribute(str(getattr(one, "value", "")))
            elif isinstance(node, Import):
                self.take_import(scope, node, None)
            for child in children_of(node):
                if isinstance(node, ast.ClassDef) and isinstance(
                    child, source_code.DEFS
                ):
                    self.once_read(
                        child.name, functools.partial(self.walk, scope, child)
                    )
                elif isinstance(node, source_code.DEFS) and isinstance(child, ast.stmt):
                    nodes.append((child, local | variables_of(node)))
                else:
                    nodes.append((child, local))

    def take_import(self, scope: Scope, node: Import, bound: str | None) -> None:
        """Takes the part of the statement that binds this name, or all of it."""
        place = self.place_of(scope, node)
        for alias in node.names:
            if bound not in (None, name_of(alias)):
                continue
            if isinstance(node, ast.ImportFrom):
                self.use(self.source_of(scope, node), alias.name, place)
            else:
                self.use(alias.name, "", place)
                self.use(alias.name.partition(".")[0], "", place)

    def source_of(self, scope: Scope, node: ast.ImportFrom) -> str:
        if not node.level:
            return node.module or ""
        if isinstance(scope, int):
            scope, is_package = self.pickles.packages.get(scope, ""), True
        else:
            file = self.file_of(scope)
            is_package = file is not None and file.name == "__init__.py"
        base = scope.rsplit(".", node.level - is_package)[0]
        return f"{base}.{node.module}" if node.module else base

    def place_of(self, scope: Scope, node: ast.stmt) -> str:
        file = (
            self.pickles.sources[scope].file
            if isinstance(scope, int)
            else self.file_of(scope)
        )
        return f'File "{file}", line {node.lineno}'

    def packages(self) -> dict[str, str | None]:
        """By the name of each installed package, the place of an import that needs it."""
        found: dict[str, str | None] = {}
        for module, place in self.modules.items():
            root = module.partition(".")[0]
            for name in imports.packages_of(root):
                found[name] = (
                    found.get(name) or place or source_code.place_of_import(root)
                )
        return found

    def importable(self) -> list[str]:
        """The public modules among `modules`, with those below them that are read."""
        found: dict[str, None] = {}
        waiting = sorted(self.modules)
        for module in waiting:
            package, *inner = module.partition("._")[0].split(".")
            if not imports.packages_of(package):
                continue
            name, place = ".".join([package, *inner]), imports.place_of(package)
            if name not in found and place and imports.file_below(place, inner):
                found[name] = None
                # The `stats` in `scipy.stats.norm` does not mean `scipy.stats.stats`.
                read = sorted(self.attributes.difference(inner))
                below = (f"{name}.{one}" for one in read)
                waiting += filter(sys.modules.__contains__, below)
        return sorted(found)


def name_of(alias: ast.alias) -> str:
    return alias.asname or alias.name.partition(".")[0]


@functools.lru_cache(maxsize=4096)
def variables_of(function: ast.FunctionDef | ast.AsyncFunctionDef) -> frozenset[str]:
    """Its arguments and local variables."""
    arguments = (one.arg for one in ast.walk(function.args) if isinstance(one, ast.arg))
    shared = (one for one in ast.walk(function) if isinstance(one, ast.Global))
    local = frozenset([*arguments, *identifiers.bindings_of(function)])
    return local.difference(*(one.names for one in shared))


def children_of(node: ast.AST) -> Iterator[ast.AST]:
    """Those that a task runs and needs. An import with a fallback is not needed."""
    is_skipped = isinstance(node, ast.If) and ast.unparse(node.test) in NEVER_TRUE
    handlers = node.handlers if isinstance(node, ast.Try) else []
    managers = node.items if isinstance(node, ast.With) else []
    has_fallback = any(map(is_fallback, handlers)) or any(
        "suppress" in identifiers.mentioned(one) for one in managers
    )
    for field, value in ast.iter_fields(node):
        if field not in ANNOTATIONS and not (is_skipped and field == "body"):
            for child in value if isinstance(value, list) else [value]:
                is_optional = (
                    has_fallback and field == "body" and isinstance(child, Import)
                )
                if isinstance(child, ast.AST) and not is_optional:
                    yield child


def is_fallback(handler: ast.ExceptHandler) -> bool:
    caught = identifiers.mentioned(handler.type) if handler.type else {"Exception"}
    is_caught = caught & {"Exception", "ImportError", "ModuleNotFoundError"}
    return bool(is_caught) and not isinstance(handler.body[-1], ast.Raise)


@functools.lru_cache(maxsize=1024)
def bindings_in(module: ast.Module) -> dict[str, list[ast.AST]]:
    """The statements of its top level that bind or fill each name."""
    found: dict[str, list[ast.AST]] = {}
    nodes = list(children_of(module))
    for node in nodes:
        if isinstance(node, (ast.If, ast.Try, ast.ExceptHandler)):
            nodes += children_of(node)
        elif isinstance(node, ast.stmt):
            bound = identifiers.bindings_of(ast.Module([node], [])).keys()
            for name in bound | identifiers.writes_of(node)[0].mutated:
                found.setdefault(name, []).append(node)
    return found
