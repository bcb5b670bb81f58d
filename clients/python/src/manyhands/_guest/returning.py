"""Finds what a value would lose on its way back, beyond its type, which the client compares."""

from __future__ import annotations

import sys

from . import state

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Iterable
    from typing import Any

ATOMS = {type(None), bool, int, float, complex, str, bytes}
MUTABLE = ("bytearray", "DataFrame", "deque", "ndarray", "Series")
# With these, a worker at home would not simply copy the attributes.
HOOKS = {"__getstate__", "__setstate__", "__reduce__", "__reduce_ex__"}


def loss_in(value: Any, seen: dict[int, object]) -> str | None:
    """`seen` has the mutable objects so far, by their ids."""
    kind = type(value)
    if kind in ATOMS or hasattr(kind, "_member_map_"):
        return None
    if kind.__name__ in ("datetime", "time"):
        is_fixed = type(value.tzinfo).__name__ in ("NoneType", "timezone")
        return None if is_fixed and not value.fold else "the time zone of a date"
    if getattr(value, "default_factory", None) is not None:
        return "the default of a defaultdict"
    is_own = is_users_class(kind)
    if is_own and any(
        HOOKS & vars(one).keys() for one in kind.__mro__ if is_users_class(one)
    ):
        # A frozen dataclass with slots gets two of them, which copy all fields (dataclasses.py).
        if not hasattr(kind, "__dataclass_fields__"):
            return f"a {kind.__name__}, whose class has its own way of pickling,"
    is_mutable = isinstance(value, (list, dict, set)) or kind.__name__ in MUTABLE
    if is_mutable or (is_own and not isinstance(value, tuple)):
        if id(value) in seen:
            return f"a {kind.__name__} that occurs twice in one result"
        seen[id(value)] = value
    parts = list(parts_of(value, is_own))
    if set(map(type, parts)) <= ATOMS:
        return None
    return next(filter(None, (loss_in(part, seen) for part in parts)), None)


def is_users_class(kind: type) -> bool:
    package = str(kind.__module__).partition(".")[0]
    return package == "__main__" or package in state.own_modules


def parts_of(value: Any, is_own: bool) -> Iterable[Any]:
    name = type(value).__name__
    if isinstance(value, dict):
        return [*value, *value.values()]
    if isinstance(value, (list, tuple, set, frozenset)) or name == "deque":
        return list(value)
    if is_own or name == "SimpleNamespace":
        from .fingerprints import attributes_of

        return attributes_of(value).values()
    if "pandas" in sys.modules and name in ("DataFrame", "Series"):
        columns = [one for _, one in value.items()] if value.ndim == 2 else [value]
        return [cell for one in columns if one.dtype == object for cell in one]
    return []
