"""Values as JSON that keeps their types. Tasks encode results, and the client decodes.

Results come from strangers. So decoding calls nothing but the constructors in this
file: no name in the data selects a module, a class or a function.

None, booleans, small integers, finite floats and text are themselves. Any other value
is a list of its kind and its parts.
"""

from __future__ import annotations

import binascii
import io
import math
import sys

TYPE_CHECKING = False
if TYPE_CHECKING:  # Each task would spend time on these imports.
    from collections.abc import Callable
    from typing import Any

SEQUENCES: dict[str, Any] = {
    kind.__name__: kind for kind in (list, tuple, set, frozenset)
}
MAPPINGS = ("dict", "defaultdict", "Counter", "OrderedDict")
TIMES = ("date", "datetime", "time")
# Python limits the digits of larger integers in decimal notation, but not in hex.
LARGEST_PLAIN = 1 << 64


def encode(value: Any) -> Any:
    kind = type(value)
    name = kind.__name__
    if value is None or kind is bool or kind is str:
        return value
    if kind is int:
        return value if abs(value) < LARGEST_PLAIN else ["int", hex(value)]
    if kind is float:
        return value if math.isfinite(value) else ["float", repr(value)]
    if SEQUENCES.get(name) is kind:
        return [name, *map(encode, value)]
    if isinstance(value, tuple) and hasattr(kind, "_fields"):
        return ["namedtuple", name, list(kind._fields), *map(encode, value)]
    if name in MAPPINGS and kind.__module__ in ("builtins", "collections"):
        return [name, *([encode(key), encode(item)] for key, item in value.items())]
    numpy = sys.modules.get("numpy")
    if numpy and (kind is numpy.ndarray or isinstance(value, numpy.generic)):
        return encode_numpy(numpy, value)
    if parts := ENCODERS.get(f"{kind.__module__}.{name}"):
        return [name, *map(encode, parts(value))]
    raise TypeError(
        f"a value of the type {name} cannot travel back: return numbers, text, bytes, "
        "tuples, lists, sets, dicts or arrays, such as str(value)"
    )


def encode_numpy(numpy: Any, value: Any) -> list[str]:
    # Processors differ in the layout of long double.
    if value.dtype.hasobject or value.dtype.char in "gG":
        raise TypeError(f"an array of {value.dtype} cannot travel back: use tolist()")
    file = io.BytesIO()
    numpy.save(file, value, allow_pickle=False)
    return [
        "ndarray" if type(value) is numpy.ndarray else "scalar",
        text(file.getvalue()),
    ]


def text(data: bytes) -> str:
    return binascii.b2a_base64(data, newline=False).decode()


ENCODERS: dict[str, Callable[[Any], list[Any]]] = {
    "builtins.bytes": lambda value: [text(value)],
    "builtins.bytearray": lambda value: [text(value)],
    "builtins.complex": lambda value: [value.real, value.imag],
    "builtins.range": lambda value: [value.start, value.stop, value.step],
    "array.array": lambda value: [value.typecode, value.tolist()],
    "collections.deque": lambda value: [list(value), value.maxlen],
    "decimal.Decimal": lambda value: [str(value)],
    "fractions.Fraction": lambda value: [value.numerator, value.denominator],
    "datetime.timedelta": lambda value: [value.days, value.seconds, value.microseconds],
    **{f"datetime.{name}": lambda value: [value.isoformat()] for name in TIMES},
}


def decode(data: Any) -> Any:
    """Raises one of the usual exceptions if the data is not well formed."""
    if isinstance(data, dict):
        raise TypeError("no value is encoded as an object")
    if not isinstance(data, list):
        return data
    import collections

    kind, *parts = data
    if kind in SEQUENCES:
        return SEQUENCES[kind](map(decode, parts))
    if kind in MAPPINGS:
        items = {decode(key): decode(item) for key, item in parts}
        is_special = kind in ("Counter", "OrderedDict")
        return getattr(collections, kind)(items) if is_special else items
    if kind == "namedtuple":
        # It refuses names that are no identifiers.
        made: Any = collections.namedtuple(parts[0], parts[1], rename=True)  # type: ignore[misc]
        return made(*map(decode, parts[2:]))
    if kind in ("ndarray", "scalar"):
        import numpy

        file = io.BytesIO(binascii.a2b_base64(*parts))
        array = numpy.lib.format.read_array(file, allow_pickle=False)  # type: ignore[no-untyped-call, unused-ignore]
        return array if kind == "ndarray" else array[()]
    return decode_other(kind, [decode(part) for part in parts])


def decode_other(kind: str, parts: list[Any]) -> Any:
    import array
    import collections
    import datetime
    import decimal
    import fractions
    import operator

    decoders: dict[str, Callable[..., object]] = {
        "int": lambda digits: int(digits, 16),
        "float": float,
        "bytes": binascii.a2b_base64,
        "bytearray": lambda data: bytearray(binascii.a2b_base64(data)),
        "complex": complex,
        "range": range,
        # A range as items would take any amount of memory.
        "array": lambda code, items: array.array(code, list.copy(items)),
        "deque": lambda items, most: collections.deque(list.copy(items), most),
        "Decimal": decimal.Decimal,
        "Fraction": lambda *both: fractions.Fraction(*map(operator.index, both)),
        "timedelta": datetime.timedelta,
        **{name: getattr(datetime, name).fromisoformat for name in TIMES},
    }
    return decoders[kind](*parts)
