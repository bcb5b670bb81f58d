"""Finds the classes that results name, among those that are loaded already.

Nothing here imports a module or runs its code, as `getattr` on a module or a class could.
"""

import sys
import types
from collections.abc import Mapping
from typing import Any

from .._capture import imports
from .._guest import objects


def find(module: str, qualname: str, sent: Mapping[str, type]) -> type | None:
    """`sent` has the script's classes that the job was given, by their names."""
    first, *inner = qualname.split(".")
    loaded = sys.modules.get(module)
    # Even `vars` would load a lazy module, which has another type.
    found: Any = vars(loaded).get(first) if type(loaded) is types.ModuleType else None
    if module == "__main__":
        found = sent.get(first, found)
    for name in inner:
        found = vars(found).get(name) if issubclass(type(found), type) else None
    return found if issubclass(type(found), type) else None


def is_own(module: str) -> bool:
    """A package that was installed from a folder travels like the user's own modules."""
    package = module.partition(".")[0]
    if objects.is_own_module(module):
        return True
    if package in imports.PRESENT or package not in imports.installed_modules():
        return False
    return not imports.distributions_of(package)


def is_inherited(kind: type, method: str, modules: tuple[str, ...]) -> bool:
    """Whether only bases from these modules define the method."""
    return all(one.__module__ in modules for one in kind.__mro__ if method in vars(one))


def new_exception(kind: type[Exception], args: tuple[object, ...]) -> Exception:
    """Calls only the `__new__` of a built-in base. Raises `TypeError` if that is not enough."""
    if objects.defines(kind, "__del__"):
        raise TypeError(f"{kind.__name__} has a finalizer")
    base: Any = next(
        one
        for one in kind.__mro__
        if one.__module__ == "builtins" and issubclass(one, Exception)
    )
    error: Exception = base.__new__(kind, *args)
    return error
