"""Decides how each installed package gets to volunteers.

The command installs pure packages, and links the native ones that calls use (`usage`). A native
package that they do not use becomes a stand-in (`_guest.stand_ins`). The Python files and data of a
package are copied from this machine if it works without its native code, or if it is pure but
requires a native package that the job does not get.
"""

import ast
import functools
import importlib.metadata
import re
from collections.abc import Iterable, Iterator
from pathlib import Path

from .. import _hints
from . import imports

# Native code, its sources, and what only tools read.
LEFT_OUT = re.compile(
    r"\.(so(\.\d+)*|pyd|dll|dylib|a|exe|c|cpp|h|hpp|pyx|pxd|pyi|pyc|pth)$|^\.\./"
    # Packages such as astropy import helper modules from their folder of tests.
    r"|^tests/|/tests/(?!.*\.py$)|/tests/(.*/)?test_[^/]*$"
    r"|\.dist-info/(?!METADATA$|entry_points\.txt$)"
)
# Each task compiles what it imports of a copied package. A native package with more files
# than this is far too large to have a fallback for all its code.
LARGEST_FALLBACK_BYTES = 16 << 20
# Their imports do not show that they need native code.
LOADED_BY_CTYPES = {"lightgbm", "xgboost"}


class Plan:
    def __init__(
        self, requirements: Iterable[str], given: Iterable[str], used: Iterable[str]
    ) -> None:
        """The user has named the requirements in `given`. Calls reach the packages in `used`."""
        named = {imports.normalized(one): one for one in given}
        needed = {*named, *used}
        # For `--with`, by name.
        installed = {imports.normalized(one) or one: one for one in requirements}
        installed.pop("numba", None)
        # These are imported inside functions of the user's modules.
        for name in sorted(needed - installed.keys() - {"", "numba"}):
            if name == "numpy" or (is_native(name) and not has_fallback(name)):
                installed[name] = imports.pinned(name)
        # The files of this machine, by their paths below the folder of packages.
        self.copied: dict[str, Path] = {}
        waiting = list(installed)
        for name in waiting:
            is_as_here = installed[name] == imports.pinned(
                installed[name].partition("==")[0]
            )
            if not is_as_here or "==" not in installed[name]:
                continue
            if is_native(name) and not has_fallback(name):
                if name in needed:
                    # The command takes the volunteers' version or a pure wheel, or refuses.
                    installed[name] = named.get(name, name)
                else:
                    del installed[name]
            elif needs_native_code(name, imports.STACK if name in needed else set()):
                self.copied |= files_of(name)
                del installed[name]
                for other in dependencies(name):
                    # Other native dependencies may be optional, so they stay stand-ins.
                    is_sent = other in imports.STACK or not is_native(other)
                    is_new = name in needed and is_sent and other not in needed
                    if is_new:
                        needed.add(other)
                    if other != "numba" and (other not in waiting or is_new):
                        installed.setdefault(other, imports.pinned(other))
                        waiting.append(other)
        self.requirements = sorted(installed.values())


@functools.cache
def distribution(name: str) -> importlib.metadata.Distribution | None:
    try:
        return importlib.metadata.distribution(name)
    except importlib.metadata.PackageNotFoundError:
        return None


@functools.cache
def is_native(name: str) -> bool:
    """By the tags of its wheel (PEP 425). numpy is sent whenever it is imported."""
    found = distribution(name)
    tags = re.findall(r"(?m)^Tag: *(\S+)", (found and found.read_text("WHEEL")) or "")
    is_pure = not tags or any(tag.endswith("-none-any") for tag in tags)
    # A system's package manager may leave out the file WHEEL.
    is_pure = is_pure and name not in imports.STACK
    return not is_pure and name != "numpy"


@functools.cache
def dependencies(name: str) -> list[str]:
    """Those that are installed here, without extras."""
    found = distribution(name)
    required = (found and found.requires) or []
    names = (
        imports.normalized(one)
        for one in required
        if not re.search(r";.*\bextra\b", one)
    )
    return [one for one in names if distribution(one)]


def needs_native_code(name: str, apart_from: set[str]) -> bool:
    names = [name]
    for one in names:
        others = (other for other in dependencies(one) if other not in apart_from)
        names += [other for other in others if other not in names]
    return any(map(is_native, names))


@functools.cache
def all_files(name: str) -> dict[str, Path]:
    found = distribution(name)
    return {
        file.as_posix(): Path(file.locate()) for file in (found and found.files) or []
    }


def files_of(name: str) -> dict[str, Path]:
    files = all_files(name).items()
    return {
        path: file
        for path, file in files
        if not LEFT_OUT.search(path) and file.is_file()
    }


def modules_of(name: str) -> dict[str, Path | None]:
    """The source of each module of a distribution, or None if it is native."""
    modules: dict[str, Path | None] = {}
    for path, file in all_files(name).items():
        module = path.partition(".")[0].replace("/", ".").removesuffix(".__init__")
        if path.endswith(".py") and module:
            modules[module] = file
        elif path.endswith((".so", ".pyd")):
            modules.setdefault(module, None)
    return modules


@functools.cache
def has_fallback(name: str) -> bool:
    """Whether its main package, and most modules in it, can be imported without native code."""
    if name in imports.STACK or name in LOADED_BY_CTYPES:
        return False
    modules = modules_of(name)
    roots = [one for one in modules if one.rpartition(".")[0] not in modules]
    depth = min((one.count(".") for one in roots), default=0)
    public = [
        one for one in roots if one.count(".") == depth and not one.startswith("_")
    ]
    # Beside its main package, a distribution may have small ones, such as `pylab`.
    main = max(
        public,
        key=lambda root: sum(one.startswith(root) for one in modules),
        default="",
    )
    # The native code may be that of a dependency: cvxpy imports scipy.
    for other in filter(is_native, dependencies(name)):
        modules = modules_of(other) | modules
    if not main or imports_native_code(main, modules):
        return False
    size_bytes = sum(file.stat().st_size for file in files_of(name).values())
    if size_bytes > LARGEST_FALLBACK_BYTES:
        return False
    # The package itself may be almost empty: `PIL` can be imported, but `PIL.Image` cannot.
    inner = [one for one in modules if one.rpartition(".")[0] == main and modules[one]]
    failing = sum(imports_native_code(one, modules) for one in inner)
    # One module may be there only to wrap the native code, as `yaml.cyaml` is.
    return failing <= max(1, len(inner) // 2)


def imports_native_code(root: str, modules: dict[str, Path | None]) -> bool:
    waiting = [root]
    for module in waiting:
        if (file := modules[module]) is None:
            return True
        package = module if file.name == "__init__.py" else module.rpartition(".")[0]
        for name in certain_imports_in(file, package):
            while name:
                if name in modules and name not in waiting:
                    waiting.append(name)
                name = name.rpartition(".")[0]
    return False


@functools.cache
def certain_imports_in(file: Path, package: str) -> list[str]:
    return list(certain_imports(imports.tree_of(file).body, package))


def certain_imports(statements: list[ast.stmt], package: str) -> Iterator[str]:
    """What may be a module among the imports without a condition or a fallback."""
    for node in statements:
        if isinstance(node, ast.Import):
            yield from (alias.name for alias in node.names)
        elif isinstance(node, ast.ImportFrom):
            base = package.rsplit(".", node.level - 1)[0] if node.level else ""
            module = ".".join(filter(None, [base, node.module]))
            yield from (f"{module}.{alias.name}" for alias in node.names)
        elif isinstance(node, ast.Try):
            if all(
                isinstance(handler.body[-1], ast.Raise) for handler in node.handlers
            ):
                yield from certain_imports(node.body, package)


def advice(module: str, *, has_flags: bool = False) -> str:
    """Why volunteers lack a module, or how to send it. A result has chosen its name."""
    package = module.partition(".")[0]
    if package == "numba":
        return "Volunteers have at most the decorators of numba."
    if package in imports.PRESENT:
        return "Volunteers have only a part of the standard library."
    names = (
        ["numpy"]
        if package == "numpy"
        else imports.installed_modules().get(package, [])
    )
    if not names:
        return ""
    name = imports.normalized(names[0])
    if module == package:
        return (
            f"To send it, pass {_hints.option('packages', name, has_flags=has_flags)}."
        )
    if is_native(name) and has_fallback(name):
        return f"Volunteers cannot run the native code of {name}."
    return ""


def explain_refusal(message: str, places: dict[str, str | None]) -> str:
    """Adds to the command's message the imports that need the packages which it names."""
    words = {imports.normalized(one) for one in re.findall(r"\w[\w.-]*\w", message)}
    refused = [name for name in places if is_native(name) and name in words]
    # The message may also list packages that do work.
    for name in [one for one in refused if one not in imports.STACK] or refused:
        message += f"\nThe calls use {name} ({places[name] or 'in an argument'})."
    return message
