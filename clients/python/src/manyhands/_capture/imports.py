"""Sorts the modules that a job uses: the standard library, packages, the user's own."""

import ast
import functools
import importlib.metadata
import importlib.util
import re
import sys
import sysconfig
from collections.abc import Iterable, Mapping
from pathlib import Path

from . import source_code

# Tasks have these without being told. `__mp_main__` is multiprocessing's name for `__main__`.
# Their `numba` has only decorators, which compile nothing.
PRESENT = {*sys.stdlib_module_names, "__main__", "__mp_main__", "manyhands", "numba"}
# Native packages that volunteers are known to have, each in one version. The command knows more.
STACK = {"matplotlib", "numpy", "pandas", "pillow", "scikit-learn", "scipy"}


def normalized(requirement: str) -> str:
    """The name of its package (PEP 503)."""
    return re.sub(r"[-_.]+", "-", re.split(r"[^\w.-]", requirement)[0]).lower()


def pinned(requirement: str) -> str:
    """A bare name gets the version that is installed here, so that results are equal.

    Volunteers have only one numpy.
    """
    if requirement == "numpy" or not re.fullmatch(r"\w[\w.-]*", requirement):
        return requirement
    try:
        return f"{requirement}=={importlib.metadata.version(requirement)}"
    except importlib.metadata.PackageNotFoundError:
        return requirement


@functools.cache
def installed_modules() -> Mapping[str, list[str]]:
    """The distributions of each module at the top level. Finding them reads many files."""
    found = dict(importlib.metadata.packages_distributions())
    if sys.version_info < (3, 11):
        # It finds only those with a file top_level.txt, which numpy and scipy lack.
        for one in importlib.metadata.distributions():
            if not one.read_text("top_level.txt"):
                tops = {file.parts[0].removesuffix(".py") for file in one.files or []}
                for module in filter(str.isidentifier, tops):
                    found.setdefault(module, []).append(one.name)
    return found


@functools.cache
def distributions_of(module: str) -> list[str]:
    """Those that have the module and come from an index (PEP 610)."""
    if module not in installed_modules():
        installed_modules.cache_clear()  # A notebook may have installed it since.
    names = installed_modules().get(module, [])
    installed = list(map(importlib.metadata.distribution, dict.fromkeys(names)))
    # conda builds its packages from folders.
    return [
        one.name
        for one in installed
        if normalized(one.name) in STACK or not one.read_text("direct_url.json")
    ]


def packages_of(module: str) -> list[str]:
    """The normalized `distributions_of` a module that tasks do not have anyway."""
    is_package = module and module not in PRESENT
    return list(map(normalized, distributions_of(module))) if is_package else []


def place_of(module: str) -> Path | None:
    """The file or folder of a module at the top level."""
    try:
        spec = importlib.util.find_spec(module)
    except ValueError:  # It was made in memory.
        return None
    # The origin of a module that is built into Python is not a path.
    origin = spec.origin if spec and spec.has_location else None
    places = spec and [*(spec.submodule_search_locations or []), origin]
    return Path(places[0]) if places and places[0] else None


def sort(
    modules: Iterable[str],
    given: Iterable[str],
    needed: Mapping[str, Path] | None = None,
) -> tuple[list[str], dict[str, Path]]:
    """The requirements, with those that are `given`, and the user's own modules.

    With the result of `own_modules.needed`, the other files of the user's do not count.
    """
    packages = {normalized(one) or one: pinned(one) for one in given}
    own: dict[str, Path] = {}
    # Each with whether it is certain to be imported.
    waiting = [(module, True) for module in sorted({*modules, *(needed or ())})]
    seen = set()
    for module, is_certain in waiting:
        name = module.partition(".")[0]
        if name in PRESENT or name in own or (name, is_certain) in seen:
            continue
        seen.add((name, is_certain))
        place = place_of(name)
        if place and (found := distributions_at(place, name)):
            for one in found if is_certain else []:
                packages.setdefault(normalized(one), pinned(one))
        elif place and is_own(place) and (needed is None or name in needed):
            own[name] = place
            for file in sources_in(place, needed):
                at_top, anywhere = imports_in(file.read_bytes())
                is_loaded = file == place or module_of(file, place) in sys.modules
                waiting += [(one, is_loaded) for one in at_top]
                waiting += [(one, False) for one in anywhere]
    return sorted(packages.values()), own


def distributions_at(place: Path, module: str) -> list[str]:
    is_installed = {"site-packages", "dist-packages"} & set(place.parts)
    return distributions_of(module) if is_installed else []


def own_place(module: str) -> Path | None:
    """The `place_of` a module that is the user's own."""
    place = None if module in PRESENT else place_of(module)
    is_found = place and not distributions_at(place, module) and is_own(place)
    return place if is_found else None


def is_own(place: Path) -> bool:
    """Python's package `test` is not in `sys.stdlib_module_names`, says its documentation."""
    is_standard = place.parent == Path(sysconfig.get_path("stdlib"))
    return not is_standard and (place.is_dir() or place.suffix == ".py")


@functools.lru_cache(maxsize=4096)
def imports_in(source: bytes) -> tuple[list[str], list[str]]:
    """Those at the top level, and all. Each job asks several times."""
    tree = source_code.parse(source.decode("utf-8-sig", "replace"))
    return list(source_code.imported(tree.body)), list(
        source_code.imported(ast.walk(tree))
    )


def module_of(file: Path, package: Path) -> str:
    parts = file.relative_to(package.parent).with_suffix("").parts
    return ".".join(parts).removesuffix(".__init__")


def file_below(place: Path, names: list[str]) -> Path | None:
    """The source of a module below one at the top level, or the folder of a namespace."""
    path = place.joinpath(*names)
    files = [path / "__init__.py", path.with_suffix(".py")]
    found = next((file for file in files if file.is_file()), None)
    return found or (path if path.is_dir() else None)


def sources_in(place: Path, needed: Mapping[str, Path] | None = None) -> list[Path]:
    if needed is not None:
        files = (path for path in needed.values() if path.is_relative_to(place))
        return sorted(filter(Path.is_file, files))
    return sorted(place.rglob("*.py")) if place.is_dir() else [place]


def tree_of(file: Path) -> ast.Module:
    return source_code.parse(file.read_bytes().decode("utf-8-sig", "replace"))


def absent(modules: Iterable[str]) -> list[str]:
    """The packages of these modules that this machine cannot import either."""
    names = {module.partition(".")[0] for module in modules} - PRESENT
    return sorted(name for name in names - sys.modules.keys() if not place_of(name))


def public_names(files: Iterable[Path]) -> dict[str, list[str]]:
    """What each `from module import *` in the user's own modules has given, by module."""
    found = {}
    for file in files:
        for node in tree_of(file).body:
            if isinstance(node, ast.ImportFrom) and node.names[0].name == "*":
                if not node.level and (module := sys.modules.get(node.module or "")):
                    public = [name for name in vars(module) if not name.startswith("_")]
                    found[module.__name__] = sorted(vars(module).get("__all__", public))
    return found
