"""Chooses the files of the user's packages that calls need, for `where="auto"`.

Tasks report the modules that they miss (`_guest.missed_modules`), and such calls run at home. So
the choice may err towards too few.
"""

import ast
import functools
import sys
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path
from typing import TYPE_CHECKING

from . import identifiers, imports
from .usage import NEVER_TRUE

if TYPE_CHECKING:
    from .pickling import Pickles

# Functions that import a module by a computed name.
IMPORTERS = frozenset({"__import__", "import_module"})


def needed(pickles: "Pickles") -> dict[str, Path]:
    """The file of each module, or the folder of a namespace package, by its name."""
    # A large package has thousands of imports of the same few names.
    find = functools.cache(
        functools.partial(path_of, place_of=functools.cache(imports.own_place))
    )
    waiting = list(pickles.modules)
    for module in pickles.modules:
        waiting += pickles.read_below(module) if find(module) else []
    for index, source in enumerate(pickles.sources):
        waiting += imported_by(source.node, pickles.packages.get(index, ""))
    found: dict[str, Path] = {}
    computes_names = any(
        IMPORTERS & identifiers.mentioned(one.node) for one in pickles.sources
    )
    while waiting:
        name = waiting.pop()
        if name not in found and (path := find(name)):
            found[name], parent = path, name.rpartition(".")[0]
            waiting.append(parent)
            if path.is_file():
                tree = imports.tree_of(path)
                waiting += imported_by(tree, name if is_package(path) else parent)
                computes_names |= not IMPORTERS.isdisjoint(identifiers.mentioned(tree))
        if computes_names and not waiting:
            loaded = (one for one in list(sys.modules) if one.split(".")[0] in found)
            waiting += (one for one in loaded if one not in found and find(one))
    return dict(sorted(found.items()))


def is_package(path: Path) -> bool:
    return path.name == "__init__.py"


def path_of(
    module: str, place_of: Callable[[str], Path | None] = imports.own_place
) -> Path | None:
    """None unless it is one of the user's own modules. Nothing is imported."""
    package, *inner = parts = module.split(".")
    is_name = all(part and "/" not in part and "\\" not in part for part in parts)
    if not is_name or not (place := place_of(package)):
        return None
    if place.is_file():
        return None if inner else place
    path = place.joinpath(*inner)
    files = [path / "__init__.py", *([Path(f"{path}.py")] if inner else [])]
    if found := next(filter(Path.is_file, files), None):
        return found
    # A folder of data may have the name of a module.
    return path if path.is_dir() and any(path.rglob("*.py")) else None


def imported_by(root: ast.AST, package: str) -> Iterator[str]:
    """What may be a module among the imports of this code."""
    nodes = [root]
    for node in nodes:
        if isinstance(node, ast.If) and ast.unparse(node.test) in NEVER_TRUE:
            nodes += node.orelse
            continue
        nodes += ast.iter_child_nodes(node)
        if isinstance(node, ast.Import):
            yield from (alias.name for alias in node.names)
        elif isinstance(node, ast.ImportFrom):
            yield (module := absolute("." * node.level + (node.module or ""), package))
            names = [alias.name for alias in node.names]
            if names == ["*"]:
                names = getattr(sys.modules.get(module), "__dict__", {}).get(
                    "__all__", []
                )
            yield from (f"{module}.{name}" for name in names)
        elif isinstance(node, ast.Call) and node.args:
            is_import = IMPORTERS.intersection(identifiers.path_of(node.func)[:1])
            if is_import and isinstance(node.args[0], ast.Constant):
                yield absolute(str(node.args[0].value), package)


def absolute(name: str, package: str) -> str:
    level = len(name) - len(name.lstrip("."))
    base = package.rsplit(".", level - 1)[0] if level else ""
    return ".".join(filter(None, [base, name[level:]]))


def first_unsent(missed: str, sent: Mapping[str, Path]) -> str | None:
    """The first of the user's modules that a task has missed. Its list comes from strangers."""
    for name in missed.split():
        names = [name]
        if name.endswith(".*") and (path := sent.get(package := name[:-2])):
            folder = path if path.is_dir() else path.parent
            below = (one.name.removesuffix(".py") for one in sorted(folder.iterdir()))
            names = [f"{package}.{one}" for one in below if one != "__init__"]
        if found := [one for one in names if one not in sent and path_of(one)]:
            return found[0]
    return None
