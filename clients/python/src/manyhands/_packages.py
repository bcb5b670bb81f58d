"""Decides how each installed package gets to volunteers.

The command installs and compiles a package only if it and all that it requires are pure Python
or numpy. Of any other package, the Python files and data are copied from this machine, unless
it cannot be imported without its native code. Tasks then have a stand-in (`_stand_ins`).
"""

import ast
import functools
import importlib.metadata
import re
from collections.abc import Iterable, Iterator
from pathlib import Path

from . import _imports

# Native code, its sources, and what only tools read.
LEFT_OUT = re.compile(
    r"\.(so(\.\d+)*|pyd|dll|dylib|a|exe|c|cpp|h|hpp|pyx|pxd|pyi|pyc|pth)$|(^|/)tests/|^\.\./"
    r"|\.dist-info/(?!METADATA$|entry_points\.txt$)"
)
# Each task compiles what it imports of a copied package. A native package with more files
# than this is far too large to have a fallback for all its code.
LARGEST_FALLBACK_BYTES = 16 << 20


class Plan:
    def __init__(self, requirements: Iterable[str], given: Iterable[str]) -> None:
        """`given` are those of the requirements that the user has named."""
        named = set(map(_imports.normalized, given))
        # For `--with`, by name.
        installed = {_imports.normalized(one) or one: one for one in requirements}
        # The files of this machine, by their paths below the folder of packages.
        self.copied: dict[str, Path] = {}
        waiting = list(installed)
        for name in waiting:
            is_as_here = installed[name] == _imports.pinned(
                installed[name].partition("==")[0]
            )
            if (
                not is_as_here
                or "==" not in installed[name]
                or not needs_native_code(name)
            ):
                continue
            if not is_native(name) or has_fallback(name):
                self.copied |= files_of(name)
                for other in dependencies(name):
                    if other not in waiting:
                        installed[other] = _imports.pinned(other)
                        waiting.append(other)
            elif name in named:
                continue  # The command takes its pure wheel, or refuses the job.
            del installed[name]
        self.requirements = sorted(installed.values())


@functools.cache
def distribution(name: str) -> importlib.metadata.Distribution | None:
    try:
        return importlib.metadata.distribution(name)
    except importlib.metadata.PackageNotFoundError:
        return None


@functools.cache
def is_native(name: str) -> bool:
    """By the tags of its wheel (PEP 425). Volunteers have their own numpy."""
    found = distribution(name)
    tags = re.findall(r"(?m)^Tag: *(\S+)", (found and found.read_text("WHEEL")) or "")
    is_pure = not tags or any(tag.endswith("-none-any") for tag in tags)
    return not is_pure and name != "numpy"


@functools.cache
def dependencies(name: str) -> list[str]:
    """Those that are installed here, without extras."""
    found = distribution(name)
    required = (found and found.requires) or []
    names = (
        _imports.normalized(one)
        for one in required
        if not re.search(r";.*\bextra\b", one)
    )
    return [one for one in names if distribution(one)]


def needs_native_code(name: str) -> bool:
    names = [name]
    for one in names:
        names += [other for other in dependencies(one) if other not in names]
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
    return list(certain_imports(_imports.tree_of(file).body, package))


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


def advice(module: str) -> str:
    """Why volunteers lack a module, or how to send it. A result has chosen its name."""
    package = module.partition(".")[0]
    if package in _imports.PRESENT:
        return "Volunteers have only a part of the standard library."
    names = (
        ["numpy"]
        if package == "numpy"
        else _imports.installed_modules().get(package, [])
    )
    if not names:
        return ""
    name = _imports.normalized(names[0])
    if is_native(name) and (module != package or not has_fallback(name)):
        return f"Volunteers cannot run the native code of {name}."
    return f'To send it, pass packages=["{name}"].' if module == package else ""
