"""Describes the exception of a call."""

from __future__ import annotations

import json
import linecache
import os
import sys
import traceback
import types

from . import loading, state
from .values import encode_result

# Characters of one attribute of an exception. The output of a task is limited.
LARGEST_ATTRIBUTE = 1 << 16
# Frames of the import machinery and of this package.
HIDDEN_FRAMES = (
    '  File "<frozen importlib.',
    f'  File "{__file__.rpartition("_guest")[0]}',
)
# The attributes of built-in exceptions. Those of others follow from their arguments.
BUILT_IN_SLOTS: dict[type, dict[str, type]] = {
    OSError: {"errno": int, "strerror": str, "filename": object, "filename2": object},
    ImportError: {"name": str, "path": str},
    NameError: {"name": str},
    AttributeError: {"name": str},
    StopIteration: {"value": object},
    SyntaxError: {
        **dict.fromkeys(["msg", "filename", "text"], str),
        **dict.fromkeys(["lineno", "offset", "end_lineno", "end_offset"], int),
    },
}


def slots_of(kind: type) -> dict[str, type]:
    """The attributes of its exceptions that are not in `__dict__`, with their types."""
    slots: dict[str, type] = {}
    for base in kind.__mro__:
        if base.__module__ == "builtins":
            slots |= BUILT_IN_SLOTS.get(base, {})
        else:
            for name, member in vars(base).items():
                if isinstance(member, types.MemberDescriptorType):
                    slots[name] = object
    return slots


def encode_attributes(error: BaseException) -> tuple[dict[str, object], list[str]]:
    """Those that can travel back, and the names of the others."""
    slots = {name: getattr(error, name, None) for name in slots_of(type(error))}
    encoded, lost = {}, []
    for name, value in {**slots, **vars(error)}.items():
        try:
            data = encode_result(value)
        except TypeError:
            lost.append(name)
            continue
        if len(json.dumps(data)) > LARGEST_ATTRIBUTE:
            lost.append(name)
        else:
            encoded[name] = data
    return encoded, lost


def message_of(error: BaseException) -> str:
    try:
        return str(error)
    except Exception:  # noqa: BLE001
        return "its method __str__ has failed"


def drop_outer_context(error: BaseException) -> None:
    chain, seen = [error], {id(error)}
    for one in chain:
        if one.__context__ is state.outer_error:
            object.__setattr__(one, "__context__", None)
        for earlier in (one.__cause__, one.__context__):
            if earlier is not None and id(earlier) not in seen:
                seen.add(id(earlier))
                chain.append(earlier)


def exit_if_out_of_memory(error: BaseException) -> None:
    """Ends the task after a failed allocation, because only a failed task is run again."""
    if not isinstance(error, MemoryError) or sys.platform not in ("emscripten", "wasi"):
        return
    from opcode import opname

    trace = error.__traceback__
    while trace and trace.tb_next:
        trace = trace.tb_next
    step = trace and opname[trace.tb_frame.f_code.co_code[trace.tb_lasti]]
    # More memory helps neither a `raise` statement nor deeply nested source code.
    if step == "RAISE_VARARGS" or message_of(error).startswith("Parser stack"):
        return
    try:
        os.write(2, str(describe(error)["traceback"]).encode(errors="replace"))
        # The sandbox must have refused memory, but Python refuses absurd sizes by itself.
        bytearray(sys.maxsize - 100)
    finally:
        os._exit(1)


def describe(error: BaseException) -> dict[str, object]:
    for index, definition in enumerate(state.definitions):
        file, source = (
            loading.file_name(index, definition["name"]),
            definition["source"],
        )
        linecache.cache[file] = (len(source), None, source.splitlines(True), file)
    trace = error.__traceback__ and error.__traceback__.tb_next
    try:
        args = encode_result(error.args)
    except TypeError:
        args = ["tuple", message_of(error)]
    attributes, lost = encode_attributes(error)
    drop_outer_context(error)
    lines = traceback.format_exception(type(error), error, trace)
    lines = [line for line in lines if not line.startswith(HIDDEN_FRAMES)]
    lines += [f"Its attribute {name} cannot travel back.\n" for name in lost]
    return {
        "class": f"{type(error).__module__}.{type(error).__name__}",
        "qualname": type(error).__qualname__,
        "message": message_of(error)[:LARGEST_ATTRIBUTE],
        "args": args,
        "attributes": attributes,
        "traceback": "".join(lines),
        **({"setup": True} if error is state.setup_error else {}),
    }
