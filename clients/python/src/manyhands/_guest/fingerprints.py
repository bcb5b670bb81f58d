"""Checksums of the variables that calls can reach, equal on volunteers and at home.

Versions of Python and numpy, the width of integers and the last digits of floats do not count.
Neither do things that are meant to change: caches, loggers, locks and random generators.
"""

from __future__ import annotations

import marshal
import sys
import types
from _pickle import Pickler
from array import array
from binascii import crc32
from itertools import chain, compress, repeat

from . import scopes

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable, Collection, Iterable
    from typing import Any

    from .scopes import Reach

# A walk handles the values of each of these groups at once. Other types are the last group.
GROUPS: dict[type, int] = {
    **dict.fromkeys([type(None), bool, int, str, bytes], 0),
    **{float: 1, tuple: 2, list: 3, dict: 4},
}
OBJECTS = 5
# Their objects have nothing to compare. The last three are those of this package.
STATELESS = (
    *("logging", "_thread", "threading", "multiprocess", "io", "_io", "typing", "tqdm"),
    *("manyhands._guest.locks", "manyhands._guest.recording"),
    "manyhands._guest.stand_ins",
)
# Their classes show their whole value as text.
SPELLED = ("datetime", "decimal", "fractions", "pathlib", "re", "zoneinfo")
NAMESPACES = ("Namespace", "SimpleNamespace")
# The last bits of floats that do not count, by their size in bytes.
NOISY_BITS = {4: 8, 8: 22}

# The slots and the cached properties of each class so far.
layouts: dict[type, tuple[list[str], set[str]]] = {}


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
    try:
        return Walk(reach).run(value)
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


def rounded(floats: bytes) -> bytes:
    """Doubles without their noisy bits. One long integer does the work for all of them."""
    ones = int.from_bytes((1).to_bytes(8, "little") * (len(floats) // 8), "little")
    # Cutting the bits off without rounding would tell 1.0 from the float before it.
    number = int.from_bytes(floats, "little") + (ones << NOISY_BITS[8] - 1)
    number &= ones * ((1 << 64) - (1 << NOISY_BITS[8]))
    return number.to_bytes(len(floats), "little")


class Walk:
    """Goes through one variable, level by level.

    So long chains of objects need no stack, and large tables need few steps of the interpreter.
    """

    def __init__(self, reach: Reach) -> None:
        self.reach, self.checksum, self.private = reach, 0, 0
        # The next level, and the values whose order or form depends on the process.
        self.next: list[Any] = []
        self.hidden: list[Any] = []
        # The number of each mutable object by its id, and the objects, to keep those ids taken.
        self.numbers: dict[int, int] = {}
        self.seen: list[object] = []
        self.adders: dict[type, Callable[[Any], None]] = {}

    def run(self, value: object) -> tuple[int, int]:
        self.add_levels([value])
        shared = self.checksum
        while self.hidden:
            level, self.hidden = self.hidden, []
            self.add_levels(level)
        return shared, self.checksum << 32 | self.private

    def add(self, *plain: Any) -> None:
        """Version 2 of `marshal` has no references, which depend on the interpreter's state."""
        self.checksum = crc32(marshal.dumps(plain, 2), self.checksum)

    def add_private(self, data: Any) -> None:
        self.private = crc32(data, self.private)

    def add_levels(self, level: list[Any]) -> None:
        adders = self.add, self.add_floats, self.add_tuples, self.add_lists
        adders_by_group = *adders, self.add_dicts, self.add_objects
        while level:
            self.next = []
            self.add(
                groups := bytes(map(GROUPS.get, map(type, level), repeat(OBJECTS)))
            )
            for group, add in enumerate(adders_by_group):
                if group in groups:
                    is_member = groups.translate(
                        bytes(group) + b"\1" + bytes(255 - group)
                    )
                    add(list(compress(level, is_member)))
            level = self.next

    def unseen(self, things: list[Any]) -> list[Any]:
        """The others count by their numbers."""
        numbers = self.numbers
        new = {id(one): one for one in things if id(one) not in numbers}
        numbers.update(zip(new, range(len(numbers), len(numbers) + len(new))))
        self.seen += new.values()
        self.add(list(map(numbers.get, map(id, things))))
        return list(new.values())

    def add_floats(self, floats: Iterable[float]) -> None:
        self.add_private(data := array("d", floats).tobytes())
        self.add(rounded(data))

    def add_tuples(self, rows: list[Any]) -> None:
        self.add(list(map(len, rows)))
        self.next += chain.from_iterable(rows)

    def add_lists(self, lists: list[Any]) -> None:
        self.add_tuples(self.unseen(lists))

    def add_dicts(self, dicts: list[Any]) -> None:
        self.add_tuples(dicts := self.unseen(dicts))
        self.next += chain.from_iterable(map(dict.values, dicts))

    def add_objects(self, things: list[Any]) -> None:
        adders = self.adders
        for kind, one in dict(zip(map(type, things), things)).items():
            if kind not in adders:
                adders[kind] = self.adder_for(one)
        has_state = [adders[type(one)] != self.add_nothing for one in things]
        self.add(has_state)
        for thing in self.unseen(list(compress(things, has_state))):
            adders[type(thing)](thing)

    def adder_for(self, value: Any) -> Callable[[Any], None]:
        """It depends only on the value's type."""
        kind = type(value)
        package = str(kind.__module__).partition(".")[0]
        if kind.__name__ == "lazy_import":  # PEP 810
            return lambda one: self.next.append(one.resolve())
        if is_module(value) or is_stateless(value):
            return self.add_nothing
        if isinstance(value, type):
            return self.add_class
        if callable(value) and not self.is_own(kind):
            return self.add_callable
        if package == "numpy" and hasattr(value, "tobytes"):
            return self.add_array
        if kind.__name__ == "Pattern":
            return lambda one: self.add(one.pattern, one.flags)
        if package in SPELLED or kind in (range, slice, bytearray):
            return lambda one: self.add(str(one).replace("\\", "/"))
        if kind is complex:
            return lambda one: self.add_floats([one.real, one.imag])
        if hasattr(kind, "_member_map_"):
            return lambda one: self.add(one._name_)
        if kind in (classmethod, property):
            return lambda one: self.next.append(
                getattr(one, "fget", None) or one.__func__
            )
        if package == "pandas" and hasattr(value, "to_numpy"):
            return self.add_table
        return self.add_instance

    def is_own(self, kind: type) -> bool:
        return scopes.is_own(str(kind.__module__), self.reach)

    def add_nothing(self, _: object) -> None:
        pass

    def add_class(self, kind: Any) -> None:
        self.add(kind.__name__)
        if hasattr(kind, "_member_map_"):
            return self.add_attributes({one.name: one.value for one in kind})
        members = {
            name: member
            for base in reversed(kind.__mro__)
            if self.is_own(base)
            for name, member in vars(base).items()
            if scopes.is_reached(name, self.reach) and name != "_abc_impl"
        }
        return self.add_attributes(members)

    def add_attributes(self, attributes: dict[str, Any]) -> None:
        self.add(names := sorted(attributes))
        self.next += map(attributes.get, names)

    def add_callable(self, function: Any) -> None:
        """Packages wrap functions in other ways on volunteers, so wrappers do not count."""
        kind = type(function)
        if kind is types.FunctionType and scopes.is_own(
            function.__globals__.get("__name__", ""), self.reach
        ):
            self.add(function.__name__)
            cells = [cell.cell_contents for cell in function.__closure__ or ()]
            self.next += cells, function.__defaults__, function.__kwdefaults__
            self.add_attributes(attributes_of(function))
        elif (wrapped := getattr(function, "__wrapped__", None)) is not None:
            self.adder_for(wrapped)(wrapped)
        elif kind.__name__ == "partial":
            self.next += function.func, function.args, function.keywords
        else:
            self.add(str(getattr(function, "__name__", "")))
            if (owner := getattr(function, "__self__", None)) is None:
                self.add_foreign(function)
            elif not is_module(owner):
                self.next.append(owner)

    def add_array(self, values: Any) -> None:
        numpy = sys.modules["numpy"]
        kind, size = values.dtype.kind, values.dtype.itemsize
        self.add(values.shape, kind)
        if kind in "OVU" or hasattr(values, "mask"):
            self.next.append(values.tolist())
            return
        items = numpy.ascontiguousarray(values).reshape(-1)
        if kind in "iu" and size == 4:
            items = items.astype(f"{kind}8")
        elif kind in "mM":
            items = items.astype(f"{kind}8[us]")
        elif kind in "fc" and (size := size // (1 + (kind == "c"))) in NOISY_BITS:
            self.add_private(items.view("u1"))
            # As in `rounded`.
            items = items.view(f"u{size}") + (1 << NOISY_BITS[size] - 1)
            items >>= NOISY_BITS[size]
        self.add(crc32(items.view("u1")))

    def add_table(self, table: Any) -> None:
        if hasattr(table, "columns"):
            columns = [column for _, column in table.items()]
            self.next.append((table.index, table.columns, *columns))
        else:
            is_series = type(table).__name__ == "Series"
            self.next.append((table.to_numpy(), table.index if is_series else None))

    def add_instance(self, value: Any) -> None:
        kind = type(value)
        has_items = True
        if isinstance(value, dict):
            self.next.append((*dict.keys(value), *dict.values(value)))
        elif isinstance(value, (set, frozenset)):
            self.add_set(value)
        elif isinstance(value, (list, tuple)) or kind.__name__ in ("deque", "array"):
            self.next.append(tuple(value))
        else:
            has_items = False
        if self.is_own(kind) or kind.__name__ in NAMESPACES:
            self.next.append(kind)
            self.add_attributes(attributes_of(value))
        elif not has_items:
            self.add_foreign(value)

    def add_set(self, items: Any) -> None:
        """Only values and flat tuples have a text by which they can be sorted."""
        parts = chain.from_iterable(
            one if type(one) is tuple else [one] for one in items
        )
        if {*map(type, parts)} <= GROUPS.keys() - {tuple}:
            self.add(sorted(map(repr, items)))
        else:
            self.add(len(items))
            self.hidden += items

    def add_foreign(self, value: object) -> None:
        """The insides of other packages' objects depend on their versions."""
        try:
            Inspector(types.SimpleNamespace(write=self.add_private), 4).dump(value)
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
    kind = type(instance)
    if kind not in layouts:
        members = [one for base in kind.__mro__[:-1] for one in vars(base).items()]
        layouts[kind] = (
            [name for name, one in members if type(one) is types.MemberDescriptorType],
            {name for name, one in members if type(one).__name__ == "cached_property"},
        )
    slots, cached = layouts[kind]
    found = {name: getattr(instance, name, None) for name in slots}
    found.update(getattr(instance, "__dict__", {}))
    return {
        name: one
        for name, one in found.items()
        if name not in cached and not name.startswith("__")
    }


def first_changed(
    before: dict[str, Any], after: dict[str, Any], modules: Collection[str]
) -> str | None:
    """The variables of other than these `modules` have come with an import."""
    for name in sorted({*before, *after}):
        is_old = name in before or name.rpartition(".")[0] in modules
        if is_old and before.get(name) != after.get(name):
            return name
    return None
