"""Instances of the user's own classes as results. Tasks and the client share these rules."""

from __future__ import annotations

import sys
import types

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable
    from typing import Any

# Bases that add no state and need no constructor.
EMPTY_BASES = ("builtins.object", "abc.ABC", "typing.Generic", "typing.Protocol")


def is_own_module(name: str) -> bool:
    """Whether it is the script, or a loaded module that is not installed as a package."""
    package = name.partition(".")[0]
    if package in sys.stdlib_module_names or package in ("numpy", "manyhands"):
        return False
    module = sys.modules.get(name)
    file = vars(module).get("__file__") if type(module) is types.ModuleType else None
    return name == "__main__" or (bool(file) and "-packages/" not in str(file))


def defines(kind: type, method: str) -> bool:
    return any(method in vars(base) for base in kind.__mro__)


def is_simple(kind: type, is_own: Callable[[str], bool]) -> bool:
    """Whether its attributes are all its state, and no code runs when an instance is freed."""
    bases = (
        one
        for one in kind.__mro__
        if f"{one.__module__}.{one.__name__}" not in EMPTY_BASES
    )
    is_all_own = is_own(kind.__module__) and all(
        is_own(one.__module__) for one in bases
    )
    return is_all_own and not defines(kind, "__del__")


def slots_in(kind: type) -> dict[str, Any]:
    members = (item for base in reversed(kind.__mro__) for item in vars(base).items())
    return {
        name: one for name, one in members if type(one) is types.MemberDescriptorType
    }


def encode_object(value: Any, encode: Callable[[Any], Any]) -> list[Any]:
    kind, enum = type(value), sys.modules.get("enum")
    place = str(kind.__module__), kind.__qualname__
    if place == ("manyhands._guest.stand_ins", "StandIn"):
        repr(value)  # It raises the error of its import.
    # The client does not have a class that a call has defined.
    if "<locals>" not in kind.__qualname__ and is_own_module(place[0]):
        if enum and isinstance(value, enum.Enum):
            is_flag = isinstance(value, enum.Flag)
            return ["enum", *place, encode(value._value_) if is_flag else value._name_]
        if is_simple(kind, is_own_module):
            state = dict(vars(value)) if kind.__dictoffset__ else {}
            for name, slot in slots_in(kind).items():
                try:
                    state[name] = slot.__get__(value)
                except AttributeError:
                    continue  # It is not set.
            return ["object", *place, encode(state)]
    from . import science_results

    if encoded := science_results.encode_known(value, encode):
        return encoded
    raise TypeError(
        f"a value of the type {kind.__name__} cannot travel back: return numbers, text, "
        "bytes, tuples, lists, sets, dicts, arrays, data frames or simple objects of your "
        "own classes"
    )
