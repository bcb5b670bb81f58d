"""Writes values as lines and reads them back (GUEST.md section 1, "Functions on values")."""

import sys
from _json import encode_basestring  # `json` imports `re`, which is slow.

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

# As in JavaScript, whose stack is smaller.
MAX_DEPTH = 50
NOT_FINITE = {"nan": "NaN", "inf": "Infinity", "-inf": "-Infinity"}
# How bytes begin. Writers of JSON never escape a colon, so no string begins like this.
BYTES_START = '"base64\\u003a'
ADVICE = {
    "ndarray": "array.tolist()",
    "Series": "series.to_dict()",
    "DataFrame": 'frame.to_dict("records")',
    "set": "sorted(values)",
    "memoryview": "view.tobytes()",
    "BytesIO": "file.getvalue()",
    "date": "date.isoformat()",
    "datetime": "time.isoformat()",
    "Timestamp": "time.isoformat()",
    "Decimal": "float(number) or str(number)",
    "Fraction": "float(number) or str(number)",
    "complex": "[number.real, number.imag]",
}


class UnsendableError(TypeError):
    """Each container adds its index or key to `path` while this is raised."""

    path = ""

    def __str__(self) -> str:
        return f"result{self.path[:200]} {self.args[0]}"


def encode_other(value: "Any") -> str:
    if isinstance(value, (bytes, bytearray)):
        from binascii import b2a_base64

        return f'{BYTES_START}{b2a_base64(value, newline=False).decode()}"'
    numpy = sys.modules.get("numpy")
    if numpy and isinstance(value, (numpy.integer, numpy.floating, numpy.bool_)):
        # A long double stays what it is, and a duration is an integer too.
        item = None if isinstance(value, numpy.timedelta64) else value.item()
        if isinstance(item, (int, float)):
            return encode(item, 0)
    name = type(value).__name__
    usual = "list(values)" if hasattr(value, "__iter__") else "dictionaries and lists"
    advice = ADVICE.get(name, usual)
    raise UnsendableError(
        f"has the type {name}, which cannot be sent: return {advice} instead"
    )


def encode(value: "Any", depth: int) -> str:
    if isinstance(value, str):
        return encode_basestring(value)
    if isinstance(value, float):
        text = float.__repr__(value)
        return NOT_FINITE.get(text, text)
    if isinstance(value, int):
        if isinstance(value, bool):
            return "true" if value else "false"
        return int.__repr__(value)
    if value is None:
        return "null"
    if not isinstance(value, (dict, list, tuple)):
        return encode_other(value)
    if depth >= MAX_DEPTH:
        raise ValueError(
            f"the result contains itself, or is nested more than {MAX_DEPTH} levels deep"
        )
    is_dict = isinstance(value, dict)
    items: Any = value.items() if isinstance(value, dict) else enumerate(value)
    parts = []
    for key, item in items:
        if is_dict and not isinstance(key, str):
            advice = "use str(key), or return a list of pairs"
            raise UnsendableError(f"has the key {key!r}, which is no string: {advice}")
        try:
            text = encode(item, depth + 1)
        except UnsendableError as error:
            error.path = f"[{key!r}]{error.path}"
            raise
        parts.append(f"{encode_basestring(key)}:{text}" if is_dict else text)
    return "{" + ",".join(parts) + "}" if is_dict else "[" + ",".join(parts) + "]"


def text_of(result: "Any", returns_list: bool, end: str) -> str:
    """A line ends each value of a list or a generator. `end` ends a single value."""
    if hasattr(result, "__await__") or hasattr(result, "__aiter__"):
        from harness_values import awaited

        returns_list |= hasattr(result, "__aiter__")
        result = awaited(result)
    is_list = returns_list and isinstance(result, (list, tuple))
    if is_list or hasattr(result, "__next__"):
        return "".join([encode(item, 0) + "\n" for item in result])
    return encode(result, 0) + end


def decode_base64(digits: str) -> bytes:
    from binascii import a2b_base64

    return a2b_base64(digits, strict_mode=True)


def decode_marked(text: str) -> object:
    """Reads a text that may have bytes, or JavaScript's `5n` for a small BigInt."""
    import json
    import re

    # `json` has no hook for strings, so bytes take the place of a NaN until it asks.
    waiting: list[object] = []

    def replace(found: "re.Match[str]") -> str:
        piece = found[0]
        if piece.startswith(BYTES_START):
            waiting.append(decode_base64(piece[len(BYTES_START) : -1]))
        elif piece == "NaN":
            waiting.append(float(piece))
        else:
            return "" if piece == "n" else piece
        return "NaN"

    plain = re.sub(r'"[^"\\]*(?:\\.[^"\\]*)*"|NaN|(?<=\d)n', replace, text)
    waiting.reverse()
    return json.loads(
        plain,
        parse_constant=lambda word: waiting.pop() if word == "NaN" else float(word),
    )


def decode(text: str) -> object:
    import json

    if BYTES_START in text:
        return decode_marked(text)
    try:
        return json.loads(text)
    except json.JSONDecodeError:
        return decode_marked(text)
