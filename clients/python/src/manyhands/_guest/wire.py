"""The format of a task's input and output.

A line of the input is a counter and a pickled call (see also `arguments`). A line of
the output is the key of these two and, as JSON, {"value": …} or {"error": …}, with "output"
if the call has printed anything, and "initializer" if that has. "clock" names the function if it
has measured time, "missed" has the names of `missed_modules`, and "findings" those of `pieces`.
"obstacle" says why the value may be wrong (`obstacles`). With "variants", it counts only if one of
those values differs by more than rounding. A tab and the record of `files` may follow.
"""

import sys

# `json` would import `re`, which takes longer than all the rest of a small task.
from _json import encode_basestring_ascii

if sys.version_info >= (3, 12):
    from _sha2 import sha256 as sha256  # type: ignore[import-not-found, unused-ignore]
else:
    from hashlib import sha256 as sha256

# The job's file with all that calls see beside their arguments.
SETUP = "manyhands/setup.pickle"
# A call whose large arguments are stored apart starts with this byte. No pickle does.
HAS_PARTS = b"\0"


def key_of(line: str) -> str:
    key: str = sha256(line.encode()).hexdigest()[:32]
    return key


def release_of(version: str) -> tuple[int, ...]:
    """Its first two numbers."""
    numbers = "".join(one if one.isdigit() else " " for one in version).split()
    return tuple(map(int, numbers[:2]))


def to_json(value: object) -> str:
    """The JSON of `values.encode`, which the most common values do not need."""
    if type(value) is str:
        return encode_basestring_ascii(value)
    if value is None or type(value) is bool:
        return "null" if value is None else "true" if value else "false"
    if (type(value) is int or type(value) is float) and abs(value) < 1 << 64:
        return repr(value)
    from . import values

    return values.to_json(values.encode_result(value))
