"""Reads the values that `_guest.values` has encoded. They come from strangers.

Decoding calls only the constructors in this file, `generators` and `science_decoding`. A result
can name a class of the user's own that is loaded already. Its instances are filled without
calling any of its methods.
"""

import array
import binascii
import collections
import datetime
import decimal
import enum
import fractions
import io
import math
import operator
import pathlib
import types
from collections.abc import Callable, Mapping
from typing import Any

from .._errors import UnknownClass
from .._guest import objects, science_inputs
from .._guest.values import MAPPINGS, SEQUENCES, TIMES
from . import classes, generators, science_decoding

CONSTRUCTORS: dict[str, Callable[..., object]] = {
    "int": lambda digits: int(digits, 16),
    "float": float,
    "bytes": binascii.a2b_base64,
    "bytearray": lambda data: bytearray(binascii.a2b_base64(data)),
    "complex": complex,
    "range": range,
    "generator": generators.build,
    # A range as items would take any amount of memory.
    "array": lambda code, items: array.array(code, list.copy(items)),
    "deque": lambda items, most: collections.deque(list.copy(items), most),
    "Decimal": decimal.Decimal,
    "Fraction": lambda *both: fractions.Fraction(*map(operator.index, both)),
    "timedelta": datetime.timedelta,
    **{name: getattr(datetime, name).fromisoformat for name in TIMES},
    "PosixPath": pathlib.Path,
    "PurePosixPath": pathlib.PurePosixPath,
    "PureWindowsPath": pathlib.PureWindowsPath,
    "SimpleNamespace": lambda items: types.SimpleNamespace(**dict.copy(items)),
}
# The constructors that only store the objects in their first argument.
CONTAINERS = {"deque": "list", "SimpleNamespace": "dict"}


class Decoder:
    def __init__(
        self, sent: Mapping[str, type], clean: Callable[[str], str] = str
    ) -> None:
        """`sent` is as for `classes.find`. All texts pass through `clean`."""
        self.sent, self.clean = sent, clean
        # Instances of the user's classes and of those of packages so far.
        self.instances = 0
        self.generators: dict[int, object] = {}

    def decode(self, data: Any, is_key: bool = False) -> Any:
        """Raises one of the usual exceptions if the data is not well formed."""
        if isinstance(data, dict):
            raise TypeError("values are never encoded as JSON objects")
        if not isinstance(data, list):
            return self.clean(data) if isinstance(data, str) else data
        kind, *parts = data
        if kind in SEQUENCES:
            is_key = is_key or kind in ("set", "frozenset")
            return SEQUENCES[kind]([self.decode(part, is_key) for part in parts])
        if kind in MAPPINGS:
            items = {
                self.decode(key, True): self.decode(item, is_key) for key, item in parts
            }
            is_special = kind in ("Counter", "OrderedDict")
            return getattr(collections, kind)(items) if is_special else items
        if kind == "namedtuple":  # Version 0.3.0 wrote this.
            return self.decode_record(["", *parts], is_key)
        if kind == "record":
            return self.decode_record(parts, is_key)
        if kind in ("enum", "object"):
            return self.decode_instance(kind == "enum", parts, is_key)
        if kind in ("ndarray", "scalar"):
            values = self.decode_array(*parts)
            return values if kind == "ndarray" else values[()]
        if kind in science_decoding.BUILDERS:
            return self.decode_science(kind, parts, is_key)
        if kind == "generator":
            number, *parts = parts
            if parts:
                self.generators[number] = self.construct(kind, parts, is_key)
            return self.generators[number]
        return self.construct(kind, parts, is_key)

    def decode_science(self, kind: str, parts: list[Any], is_key: bool) -> Any:
        """pandas hashes labels and categories. It only stores cells and `attrs`."""
        is_table = parts[0] in ("DataFrame", "Series")
        stored = 3 if is_table else len(parts) if kind == "fields" else 0
        args = [
            self.decode(part, is_key or index >= stored)
            for index, part in enumerate(parts)
        ]
        self.instances += 1
        return science_decoding.BUILDERS[kind](*args)

    def decode_array(self, encoded: str) -> Any:
        import numpy

        file = io.BytesIO(binascii.a2b_base64(encoded))
        values = numpy.lib.format.read_array(file, allow_pickle=False)  # type: ignore[no-untyped-call, unused-ignore]
        # Items without bytes cost the sender nothing, but printing them takes time.
        if values.size * items_in(values.dtype) > 8 * len(encoded):
            raise ValueError("the array has too many empty items")
        # `str` escapes the texts of all other arrays.
        if values.dtype.kind == "U" and not values.ndim:
            if (cleaned := self.clean(values.item())) != values.item():
                return numpy.array(cleaned)
        return values

    def construct(self, kind: str, parts: list[Any], is_key: bool) -> Any:
        is_container = kind in CONTAINERS and parts[0][0] == CONTAINERS[kind]
        args = [self.decode(parts.pop(0), is_key)] if is_container else []
        before = self.instances
        args += map(self.decode, parts)
        # A constructor would call methods such as `__float__`.
        if self.instances > before:
            raise TypeError(f"{kind} takes no objects")
        return CONSTRUCTORS[kind](*args)

    def own_class(self, module: str, name: str, is_key: bool) -> Any:
        kind = classes.find(module, name, self.sent)
        if kind is None or not classes.is_own(kind.__module__):
            return None
        if objects.defines(kind, "__del__"):
            return None
        if is_key and not has_standard_hash(kind):
            raise UnknownClass(
                f"a {kind.__name__} cannot travel back in a set or as a key, because its class "
                "defines __hash__ or __eq__: return a list, or use @dataclass(frozen=True)"
            )
        return kind

    def decode_record(self, parts: list[Any], is_key: bool) -> Any:
        module, name, fields, *encoded = parts
        items = [self.decode(one, is_key) for one in encoded]
        if type(fields) is not list or len(items) != len(fields):
            raise TypeError("a named tuple needs an item for each field")
        kind = self.own_class(module, name, is_key)
        bases = kind.__mro__ if kind and issubclass(kind, tuple) else ()
        if any(vars(base).get("_fields") == tuple(fields) for base in bases):
            self.instances += 1
        else:
            kind = science_inputs.record_class(name.rpartition(".")[2], tuple(fields))
        return tuple.__new__(kind, items)

    def decode_instance(self, is_enum: bool, parts: list[Any], is_key: bool) -> Any:
        module, name, encoded = parts
        kind, before = self.own_class(module, name, is_key), self.instances
        state = self.decode(encoded, is_key)
        is_plain, self.instances = self.instances == before, self.instances + 1
        if kind and is_enum and issubclass(kind, enum.Enum) and is_plain:
            return member_of(kind, state)
        if not kind or is_enum or not objects.is_simple(kind, classes.is_own):
            raise UnknownClass(
                f"a value of the type {name:.200} cannot travel back, because this program "
                f"has not defined or imported it as a simple class of {module:.200}"
            )
        instance, slots = object.__new__(kind), objects.slots_in(kind)
        for attribute, value in dict.items(state):
            if type(attribute) is not str:
                raise TypeError("the name of an attribute must be a text")
            if attribute in slots:
                slots[attribute].__set__(instance, value)
            else:
                object.__getattribute__(instance, "__dict__")[attribute] = value
        return instance


def items_in(dtype: Any) -> int:
    """How many items numpy prints for one element of this type."""
    fields = sum(items_in(dtype.base[name]) for name in dtype.base.names or ())
    return max(1, fields) * math.prod(max(1, int(length)) for length in dtype.shape)


def member_of(kind: Any, key: object) -> object:
    """`key` is the member's name, or for flags its number."""
    if not issubclass(kind, enum.Flag):
        return kind._member_map_[key]
    if type(key) is not int:
        raise TypeError("flags must be a number")
    if key in kind._value2member_map_:
        return kind._value2member_map_[key]
    if type(kind) is not enum.EnumMeta or not classes.is_inherited(
        kind, "_missing_", ("enum",)
    ):
        raise UnknownClass(
            f"a combination of {kind.__name__} cannot travel back: use its value"
        )
    # Python 3.10 takes quadratic time for bits that have no name.
    if key.bit_length() > max(
        64, *(one.bit_length() for one in kind._value2member_map_)
    ):
        raise ValueError("the flags have too many bits")
    return kind(key)


def has_standard_hash(kind: type) -> bool:
    """Whether hashing and comparing run only Python's code, or what `dataclass` has made."""
    for base in kind.__mro__:
        for name in ("__hash__", "__eq__"):
            method = vars(base).get(name)
            if method is not None and base.__module__ not in ("builtins", "enum"):
                code = getattr(method, "__code__", None)
                is_made = code and code.co_filename == "<string>"
                if not (is_made and "__dataclass_fields__" in vars(base)):
                    return False
    return True
