"""Repeats the changes that `_capture.changes` has found."""

from __future__ import annotations

import importlib
import types

from .loading import load_variable
from .state import undoing

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any


def apply(root: Any, path: tuple[str, ...], pickled: bytes, is_in_place: bool) -> None:
    """Sets an attribute below a class, or below the module of this name."""
    *outer, name = path
    try:
        owner = importlib.import_module(root) if isinstance(root, str) else root
        for step in outer:
            if not hasattr(owner, step):
                importlib.import_module(f"{owner.__name__}.{step}")
            owner = getattr(owner, step)
    except ImportError:
        return  # No call can use it either.
    value = load_variable(name, pickled)
    is_own = name in getattr(owner, "__dict__", {})
    old = vars(owner)[name] if is_own else getattr(owner, name, None)
    kind = type(value)
    is_in_place = is_in_place and is_own and type(old) is kind
    if is_in_place and isinstance(value, (dict, list, set)):
        fill(old, value)
    elif is_in_place and has_only_attributes(value):
        fill(vars(old), vars(value))
    else:
        setattr(owner, name, value)
        if is_own or name not in getattr(owner, "__dict__", {}):
            undoing.append(lambda: setattr(owner, name, old))
        else:
            undoing.append(lambda: delattr(owner, name))


def has_only_attributes(value: object) -> bool:
    kind: Any = type(value)
    is_simple = kind is types.SimpleNamespace or kind.__new__ is object.__new__
    return is_simple and hasattr(value, "__dict__") and not hasattr(kind, "__slots__")


def fill(container: Any, items: Any) -> None:
    """Replaces the items of a list, a set or a mapping, until the next snapshot."""

    def replace(new: Any) -> None:
        container.clear()
        (container.extend if isinstance(container, list) else container.update)(new)

    old = dict(container) if hasattr(container, "keys") else list(container)
    undoing.append(lambda: replace(old))
    replace(items)
