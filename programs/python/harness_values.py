"""Results that are neither text nor number. Each is written whole, or is an error."""

import sys

import harness

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Iterable
    from typing import Any

# Kinds of numpy's types that JSON has: booleans, integers, floats and texts.
PLAIN_KINDS = "biufUT"


async def collect(items: "Any") -> list[object]:
    return [item async for item in items]


def awaited(value: "Any") -> "Any":
    """The result of a coroutine, or the items of an asynchronous generator.

    Nothing happens outside the script, so there is nothing to wait for.
    """
    if hasattr(value, "__aiter__"):
        value = collect(value)
    if not hasattr(value, "__await__"):
        return value
    steps = value.__await__()
    try:
        while True:
            next(steps)
    except StopIteration as end:
        return awaited(end.value)


def is_mapping(value: object) -> bool:
    """Importing `collections.abc` would take time in each task."""
    return all(hasattr(type(value), name) for name in ("keys", "values", "items"))


def items_of(result: "Any") -> "Iterable[object]":
    """The values of a function's result that each become a line."""
    result = awaited(result)
    # An array without axes has `__iter__`, but refuses it.
    has_items = hasattr(result, "__iter__") and getattr(result, "shape", None) != ()
    is_one = not has_items or isinstance(result, (str, bytes)) or is_mapping(result)
    return [result] if is_one else iter(result)


def plain(value: "Any") -> object:
    """Replaces a value for which JSON has no form."""
    value = awaited(value)
    if value is None or isinstance(value, (str, int, float, dict, list, tuple)):
        return value
    if isinstance(value, bytes):
        try:
            return str(value, "utf-8")
        except UnicodeDecodeError:
            advice = "return their hex(), or write them to a file in out/"
            raise ValueError(
                f"the result has bytes that are not UTF-8: {advice}"
            ) from None
    numpy = sys.modules.get("numpy")
    if numpy and isinstance(value, (numpy.ndarray, numpy.generic, numpy.poly1d)):
        return plain_of_numpy(numpy, value)
    # What has a text of its own keeps it, such as a network of addresses.
    kind: Any = type(value)
    has_items = hasattr(kind, "__iter__") and kind.__str__ is object.__str__
    if has_items or is_mapping(value):
        return dict(value) if hasattr(value, "keys") else list(value)
    return text_of(value)


def plain_of_numpy(numpy: "Any", value: "Any") -> object:
    # The rows of a `matrix` are matrices again.
    is_array = isinstance(value, numpy.ndarray) and not isinstance(value, numpy.matrix)
    array = value if is_array else numpy.asarray(value)
    dtype = array.dtype
    # Python has no type for a long double. A masked element becomes None.
    if dtype.kind in PLAIN_KINDS and dtype.char != "g":
        return array.tolist()
    if array.ndim:
        return list(array)
    if dtype.names:
        return {name: array[name] for name in dtype.names}
    if getattr(array, "mask", False):
        return None
    if dtype.kind in "OSV":
        return plain(array.item())
    # Dates, durations and complex numbers have a complete text, as those of Python do.
    scalar = array[()]
    return (
        float(scalar) if dtype.char == "g" and float(scalar) == scalar else str(scalar)
    )


def has_address(text: str) -> bool:
    """Whether it has the default text of an object, such as `<map object at 0x1f>`."""
    return any(
        part.lstrip("0123456789abcdefABCDEF").startswith(">")
        for part in text.split(" at 0x")[1:]
    )


def text_of(value: object) -> str:
    """Fails if the text only says which object it is, or is cut."""
    kind: Any = type(value)
    if numpy := sys.modules.get("numpy"):
        # The text of a dataclass, for example, has those of its arrays.
        # Polynomials round to `precision` decimals even with "unique" (`format_float`
        # in numpy/polynomial/polyutils.py).
        options = {"threshold": sys.maxsize, "floatmode": "unique", "precision": 40}
        with numpy.printoptions(**options):
            text = str(value)
    else:
        text = str(value)
    # Classes in C put what is no value in angle brackets: `<re.Match object; …>`.
    is_in_c = type(kind.__repr__) is type(object.__repr__) and kind is not type
    is_label = is_in_c and kind.__str__ is object.__str__ and text.startswith("<")
    if is_label or has_address(text):
        raise TypeError(
            f"the result has a value of the type {kind.__name__}, which has no complete "
            "text: return numbers, texts, lists or dictionaries instead"
        )
    return text


def to_line(value: "Any") -> str:
    if not isinstance(value, (dict, list, tuple)):
        numpy = sys.modules.get("numpy")
        if numpy and isinstance(value, numpy.number):
            return f"{value!s}\n"  # The shortest text that gives it again in its type.
        if (arrays := sys.modules.get("numpy.ma")) and value is arrays.masked:
            return "null\n"  # Without a line, the elements after it would move.
        value = plain(value)
    if isinstance(value, (dict, list, tuple)):
        import json

        return json.dumps(value, ensure_ascii=False, default=plain) + "\n"
    return harness.to_line(value)
