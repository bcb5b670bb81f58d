"""Values as JSON that keeps their types. Tasks encode results, and `_results.decoding` reads them.

None, booleans, small integers, finite floats and text are themselves. Any other value
is a list of its kind and its parts.
"""

from __future__ import annotations

import _json
import binascii
import io
import math
import sys

from .state import returned_generators

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable
    from typing import Any

SEQUENCES: dict[str, Any] = {
    kind.__name__: kind for kind in (list, tuple, set, frozenset)
}
MAPPINGS = ("dict", "defaultdict", "Counter", "OrderedDict")
TIMES = ("date", "datetime", "time")
# Python limits the digits of larger integers in decimal notation, but not in hex.
LARGEST_PLAIN = 1 << 64
PATHS = ("PosixPath", "PurePosixPath", "PureWindowsPath")


def to_json(data: object) -> str:
    """`json.dumps` without the import of `re`. The arguments are those of json/encoder.py."""
    make: Any = _json.make_encoder
    escape = _json.encode_basestring_ascii
    return "".join(
        make(None, None, escape, None, ":", ",", False, False, False)(data, 0)
    )


def encode_result(value: Any) -> Any:
    try:
        return encode(value)
    except RecursionError:
        problem = "a value that contains itself, or is nested too deeply,"
        raise TypeError(f"{problem} cannot travel back") from None
    finally:
        returned_generators.clear()


def encode(value: Any) -> Any:
    kind = type(value)
    module, name = str(kind.__module__), kind.__name__
    if value is None or kind is bool or kind is str:
        return value
    if kind is int:
        return value if abs(value) < LARGEST_PLAIN else ["int", hex(value)]
    if kind is float:
        return value if math.isfinite(value) else ["float", repr(value)]
    if SEQUENCES.get(name) is kind:
        return [name, *map(encode, value)]
    # The tuples of scipy.stats can have more attributes than items.
    is_bunch = module.startswith("scipy.stats") and hasattr(value, "__dict__")
    if isinstance(value, tuple) and hasattr(kind, "_fields") and not is_bunch:
        place = module, kind.__qualname__
        return ["record", *place, list(kind._fields), *map(encode, value)]
    if name in MAPPINGS and module in ("builtins", "collections"):
        return [name, *([encode(key), encode(item)] for key, item in value.items())]
    numpy = sys.modules.get("numpy")
    if numpy and (kind is numpy.ndarray or isinstance(value, numpy.generic)):
        return encode_numpy(numpy, value)
    if parts := ENCODERS.get(f"{module}.{name}"):
        return [name, *map(encode, parts(value))]
    if name in PATHS and module.partition(".")[0] == "pathlib":
        return [name, str(value)]
    if module == "random" or module.startswith("numpy.random."):
        from . import generators

        if encoded := generators.encode_generator(value, encode):
            return encoded
    from . import objects

    return objects.encode_object(value, encode)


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
    "types.SimpleNamespace": lambda value: [vars(value)],
    "array.array": lambda value: [value.typecode, value.tolist()],
    "collections.deque": lambda value: [list(value), value.maxlen],
    "decimal.Decimal": lambda value: [str(value)],
    "fractions.Fraction": lambda value: [value.numerator, value.denominator],
    "datetime.timedelta": lambda value: [value.days, value.seconds, value.microseconds],
    **{f"datetime.{name}": lambda value: [value.isoformat()] for name in TIMES},
}
