"""Finds out how wide a 32-bit array would be on the user's machine.

It would have 64 bits, unless the code or its data uses int32 (programs/python/harness_int32.py).
From then on, this module remembers the arrays whose width follows from how they were made.
"""

from __future__ import annotations

import sys
from weakref import WeakValueDictionary

from . import obstacles, state, wrapping

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

AMBIGUOUS = (
    "it uses int32, so volunteers cannot tell whether an integer that it returns or saves should "
    "have 32 or 64 bits: convert it with int(), astype(np.int64) or astype(np.int32)"
)
# Functions of numpy and methods of arrays. Without a type, the second group gives the default.
TAKING_TYPE = "array asarray astype empty frombuffer fromfile full ones zeros".split()
GIVING_DEFAULT = (
    "arange argmax argmin argsort bincount count_nonzero cumprod cumsum flatnonzero prod "
    "searchsorted sum"
).split()
# Functions that give int32 on every machine, by their modules. The first is behind `dt.year`.
GIVING_INT32 = {
    "pandas._libs.tslibs.fields": "get_date_field",
    "scipy.ndimage": "label",
}

numpy: Any = sys.modules["numpy"]
narrow: Any = sys.modules["harness_int32"]
# The arrays by their ids, for each answer to whether they would have 64 bits.
known: dict[bool, WeakValueDictionary[int, Any]] = {
    is_wide: WeakValueDictionary() for is_wide in (False, True)
}
is_watching = False
# The number of the user's functions and classes at the last search for int32.
searched = 0


def install() -> None:
    for module in GIVING_INT32:
        wrapping.when_loaded(module, watch_package)
    if state.entered is not None:
        watch_if_ambiguous()


def watch_package(module: Any) -> None:
    wrapping.wrap(module, GIVING_INT32[module.__name__], give_int32)


def give_int32(real: Any, *args: Any, **options: Any) -> Any:
    result = real(*args, **options)
    array = result[0] if isinstance(result, tuple) else result
    if isinstance(array, numpy.ndarray):
        narrow.note_loaded(array.dtype)
        remember(array, is_wide=False)
        watch_if_ambiguous()
    return result


def watch_if_ambiguous() -> None:
    """`auto` learns the widths of results from compared calls instead."""
    global is_watching, searched
    if searched != len(state.built):
        searched = len(state.built)
        # The program would see the functions of a script only while they run.
        definitions = list(state.built.values())
        narrow.has_loaded |= "int32" in narrow.names_in_variables(definitions)
    if is_watching or state.observed or narrow.is_default("l", False):
        return

    is_watching = True
    for owner in (numpy, numpy.ndarray):
        for name in vars(owner).keys() & {*TAKING_TYPE, *GIVING_DEFAULT}:
            wrapping.wrap_for_user(owner, name, make)
        wrapping.wrap_for_user(owner, "copy", copy)


def is_narrow(value: Any) -> bool:
    is_numpy = isinstance(value, (numpy.ndarray, numpy.generic))
    return is_numpy and value.dtype.char in "il"


def make(real: Any, *args: Any, **options: Any) -> Any:
    result = real(*args, **options)
    if not is_narrow(result) or options.get("out") is not None:
        return result

    types = [
        one
        for one in (*args[1:], options.get("dtype"))
        if isinstance(one, (numpy.dtype, type)) or narrow.names_in_value(one)
    ]
    names_int = any(one is int for one in types)
    if names_int or (not types and real.__name__ in GIVING_DEFAULT):
        if isinstance(result, numpy.generic):
            return numpy.int64(result)
        remember(result, is_wide=True)
    elif any(map(narrow.names_in_value, types)):
        # `np.intp` and `np.int32` can be the same object.
        if narrow.DEFAULT_NAMES.isdisjoint(wrapping.caller(1).f_code.co_names):
            remember(result, is_wide=False)
    return result


def copy(real: Any, array: Any, *args: Any, **options: Any) -> Any:
    result = real(array, *args, **options)
    if is_narrow(array) and (is_wide := remembered(array)) is not None:
        remember(result, is_wide=is_wide)
    return result


def remember(array: Any, *, is_wide: bool) -> None:
    if isinstance(array, numpy.ndarray):
        known[not is_wide].pop(id(array), None)
        known[is_wide][id(array)] = array


def remembered(array: Any) -> bool | None:
    """Whether it, or the array that it is a view of, is known to have 64 bits."""
    for one in (array, array.base):
        for is_wide, arrays in known.items():
            if id(one) in arrays:
                return is_wide
    return None


def is_default(array: Any) -> bool:
    """Whether it has 32 bits here, and surely 64 on the user's machine."""
    if array.dtype.char not in "il":
        return False
    is_wide = remembered(array) if isinstance(array, numpy.ndarray) else None
    return narrow.is_default(array.dtype.char, False) if is_wide is None else is_wide


def check(array: Any) -> bool:
    """Like `is_default`, where the width becomes a part of the call's result."""
    is_wide = is_default(array)
    is_unknown = is_narrow(array) and not is_wide and remembered(array) is None
    if is_unknown and not state.observed:
        obstacles.note("integers", AMBIGUOUS)
    return is_wide
