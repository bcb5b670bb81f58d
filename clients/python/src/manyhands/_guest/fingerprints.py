"""Checksums of the variables that calls can reach, equal on volunteers and at home.

Versions of Python and numpy, the width of integers and the last digits of floats do not count.
Neither do things that are meant to change: caches, loggers, locks and random generators.
"""

from __future__ import annotations

import marshal
import sys
import types
from _pickle import Pickler
from binascii import crc32

from . import scopes

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Collection, Iterable, Iterator
    from typing import Any

    from .scopes import Reach

EXACT = {type(None), bool, int, str, bytes}
# Their objects have nothing to compare. The last three are those of this package.
STATELESS = (
    *("logging", "_thread", "threading", "multiprocess", "io", "_io", "typing", "tqdm"),
    *("manyhands._guest.locks", "manyhands._guest.recording"),
    "manyhands._guest.stand_ins",
)
# Their classes show their whole value as text.
SPELLED = ("datetime", "decimal", "fractions", "pathlib", "re", "zoneinfo")
NAMESPACES = ("Namespace", "SimpleNamespace")
# The last bits of an array's floats that do not count, by their size in bytes.
NOISY_BITS = {4: 8, 8: 22}


class Unobservable(Exception):
    """A variable could change without a trace."""


def take(reach: Reach, main: dict[str, Any]) -> dict[str, tuple[int, int]]:
    """The checksum of each variable, and one of its parts that only this process can compare."""
    found = {}
    for name, value in scopes.reachable(reach, main):
        if not is_module(value):
            found[name] = fingerprint(name, value, reach)
    return found


def fingerprint(name: str, value: object, reach: Reach) -> tuple[int, int]:
    walk = Walk(reach)
    try:
        return walk.checksum(value), walk.private
    except Exception as error:  # noqa: BLE001
        raise Unobservable(f"changes to {name} cannot be observed: {error}") from None


def is_module(value: object) -> bool:
    """Or what a task has in place of a module that it lacks."""
    kind = type(value)
    return issubclass(kind, types.ModuleType) or kind.__module__ == STATELESS[-1]


def is_stateless(value: object) -> bool:
    kind = type(value)
    is_buffer = kind.__name__ in ("StringIO", "BytesIO")
    module = str(kind.__module__)
    is_listed = module in STATELESS or module.startswith(
        ("logging.", "multiprocess", "tqdm.")
    )
    return (is_listed and not is_buffer) or scopes.is_generator(value)


def of_plain(*values: Any) -> int:
    """Version 2 of `marshal` has no references, which depend on the interpreter's state."""
    return crc32(marshal.dumps(values, 2))


class Walk:
    """Goes through one variable."""

    def __init__(self, reach: Reach) -> None:
        self.reach, self.private = reach, 0
        # Each object's checksum by its id, with the object itself to keep that id taken.
        self.known: dict[int, tuple[int, object]] = {}

    def checksum(self, value: Any) -> int:
        if type(value) in EXACT:
            return of_plain(value)
        if type(value) is float:
            return of_plain(0, f"{value:.9g}")
        if id(value) not in self.known:
            # This stands for it within itself.
            self.known[id(value)] = 0, value
            self.known[id(value)] = of_plain(*self.describe(value)), value
        return self.known[id(value)][0]

    def of_items(self, items: Iterable[Any]) -> int:
        items = tuple(items)
        kinds = set(map(type, items))
        if kinds <= EXACT:
            return of_plain(items)
        if kinds == {float}:
            return of_plain("%.9g " * len(items) % items)
        return of_plain(*map(self.checksum, items))

    def describe(self, value: Any) -> Iterator[object]:
        """Plain values that stand for this one."""
        kind = type(value)
        package = str(kind.__module__).partition(".")[0]
        if kind.__name__ == "lazy_import":  # PEP 810
            yield from self.describe(value.resolve())
        elif is_module(value) or is_stateless(value):
            return
        elif isinstance(value, type):
            yield value.__name__, self.of_class(value)
        elif callable(value) and not self.is_own(kind):
            yield from self.describe_callable(value)
        elif package == "numpy" and hasattr(value, "tobytes"):
            yield from self.describe_array(value)
        elif package in SPELLED or kind in (range, slice, bytearray):
            yield str(getattr(value, "pattern", value)).replace("\\", "/")
        elif kind is complex:
            yield self.of_items([value.real, value.imag])
        elif hasattr(kind, "_member_map_"):
            yield value._name_
        elif kind in (classmethod, property):
            yield self.checksum(getattr(value, "fget", None) or value.__func__)
        elif package == "pandas" and hasattr(value, "to_numpy"):
            yield from self.describe_table(value)
        else:
            yield from self.describe_object(value)

    def is_own(self, kind: type) -> bool:
        return scopes.is_own(str(kind.__module__), self.reach)

    def of_class(self, kind: type) -> int:
        if hasattr(kind, "_member_map_"):
            return self.checksum({one.name: one.value for one in kind})  # type: ignore[attr-defined]
        members = {
            name: member
            for base in reversed(kind.__mro__)
            if self.is_own(base)
            for name, member in vars(base).items()
            if scopes.is_reached(name, self.reach) and name != "_abc_impl"
        }
        return self.of_attributes(members)

    def of_attributes(self, attributes: dict[str, Any]) -> int:
        names = sorted(attributes)
        return of_plain(names, self.of_items(map(attributes.get, names)))

    def describe_callable(self, function: Any) -> Iterator[object]:
        """Packages wrap functions in other ways on volunteers, so wrappers do not count."""
        kind = type(function)
        if kind is types.FunctionType and scopes.is_own(
            function.__globals__.get("__name__", ""), self.reach
        ):
            cells = [cell.cell_contents for cell in function.__closure__ or ()]
            defaults = function.__defaults__, function.__kwdefaults__
            attributes = {
                name: one
                for name, one in vars(function).items()
                if not name.startswith("__")
            }
            yield function.__name__, self.checksum([cells, defaults, attributes])
        elif (wrapped := getattr(function, "__wrapped__", None)) is not None:
            yield from self.describe(wrapped)
        elif kind.__name__ == "partial":
            yield self.checksum([function.func, function.args, function.keywords])
        else:
            yield str(getattr(function, "__name__", ""))
            if (owner := getattr(function, "__self__", None)) is not None:
                yield from [] if is_module(owner) else [self.checksum(owner)]

    def describe_array(self, array: Any) -> Iterator[object]:
        numpy = sys.modules["numpy"]
        kind, size = array.dtype.kind, array.dtype.itemsize
        yield array.shape, kind
        if kind in "OVU" or hasattr(array, "mask"):
            yield self.checksum(array.tolist())
            return
        items = numpy.ascontiguousarray(array).reshape(-1)
        if kind in "iu" and size == 4:
            items = items.astype(f"{kind}8")
        elif kind in "mM":
            items = items.astype(f"{kind}8[us]")
        elif kind in "fc" and (size := size // (1 + (kind == "c"))) in NOISY_BITS:
            # Rounded, because cutting the bits off would tell 1.0 from the float before it.
            items = items.view(f"u{size}") + (1 << NOISY_BITS[size] - 1)
            items >>= NOISY_BITS[size]
        yield crc32(items.view("u1"))

    def describe_table(self, table: Any) -> Iterator[object]:
        if hasattr(table, "columns"):
            columns = [column for _, column in table.items()]
            yield self.of_items([table.index, table.columns, *columns])
        else:
            is_series = type(table).__name__ == "Series"
            yield self.of_items([table.to_numpy(), table.index if is_series else None])

    def describe_object(self, value: Any) -> Iterator[object]:
        kind = type(value)
        has_items = True
        if isinstance(value, dict):
            yield self.of_items(dict.keys(value)), self.of_items(dict.values(value))
        elif isinstance(value, (set, frozenset)):
            yield sorted(map(self.checksum, value))
        elif isinstance(value, (list, tuple)) or kind.__name__ in ("deque", "array"):
            yield isinstance(value, tuple), self.of_items(value)
        else:
            has_items = False
        if self.is_own(kind) or kind.__name__ in NAMESPACES:
            yield self.checksum(kind), self.of_attributes(attributes_of(value))
        elif not has_items:
            self.add_private(value)

    def add_private(self, value: object) -> None:
        """The insides of other packages' objects depend on their versions."""

        def write(data: Any) -> None:
            self.private = crc32(data, self.private)

        try:
            Inspector(types.SimpleNamespace(write=write), 4).dump(value)
        except Exception:
            if hasattr(value, "__next__"):
                raise


class Inspector(Pickler):
    def reducer_override(self, thing: Any) -> Any:
        is_code = isinstance(thing, (type, types.FunctionType, types.ModuleType))
        if thing is not int and (is_code or is_stateless(thing)):
            return int, ()
        return NotImplemented


def attributes_of(instance: Any) -> dict[str, Any]:
    """Without what `functools.cached_property` has stored."""
    found = dict(getattr(instance, "__dict__", {}))
    for base in type(instance).__mro__:
        for name, member in vars(base).items():
            if type(member).__name__ == "cached_property":
                found.pop(name, None)
            elif type(member) is types.MemberDescriptorType and base is not object:
                found[name] = getattr(instance, name, None)
    return {name: one for name, one in found.items() if not name.startswith("__")}


def first_changed(
    before: dict[str, Any], after: dict[str, Any], modules: Collection[str]
) -> str | None:
    """The variables of other than these `modules` have come with an import."""
    for name in sorted({*before, *after}):
        is_old = name in before or name.rpartition(".")[0] in modules
        if is_old and before.get(name) != after.get(name):
            return name
    return None
