"""Reads what `_task.run` has written. It comes from strangers."""

import builtins
import json
import reprlib
from dataclasses import dataclass
from typing import Any

from ._errors import Error, RemoteError, RemoteTraceback
from ._pickling import Pickles
from ._values import decode


@dataclass(frozen=True)
class Call:
    """A function of None is the one that `map` was given."""

    function: Any
    args: tuple[Any, ...]
    kwargs: dict[str, Any]

    @property
    def input(self) -> object:
        if self.kwargs:
            return self.args, self.kwargs
        return self.args[0] if len(self.args) == 1 else self.args


def by_key(output: bytes) -> dict[bytes, bytes]:
    pairs = (line.partition(b" ") for line in output.splitlines())
    return {key: answer for key, _, answer in pairs}


def printable(text: str) -> str:
    """Without the characters that control a terminal."""
    return "".join(c if c.isprintable() or c == "\n" else ascii(c)[1:-1] for c in text)


def value_of(answer: bytes, call: Call | None, pickles: Pickles) -> Any:
    """Returns what the function has returned, or raises what it has raised."""
    try:
        data = json.loads(answer)
        if "value" in data:
            return decode(data["value"])
        error = exception_of(data["error"], call, pickles)
    except ImportError as missing:
        raise Error(f"a result is an array: install {missing.name}") from missing
    except Exception as wrong:
        raise Error("a result is no value of a function of this client") from wrong
    raise error


def exception_of(
    data: dict[str, Any], call: Call | None, pickles: Pickles
) -> Exception:
    """Its class is one of Python's own or one that was sent. No `__init__` runs."""
    name, args = str(data["class"]), decode(data["args"])
    if not isinstance(args, tuple):
        raise TypeError("the arguments of an exception are a tuple")
    known = {f"builtins.{one}": kind for one, kind in vars(builtins).items()}
    kind = {**known, **pickles.exception_classes()}.get(name)
    args = tuple(printable(one) if isinstance(one, str) else one for one in args)
    error: Exception = RemoteError(f"{printable(name)}: {', '.join(map(str, args))}")
    if isinstance(kind, type) and issubclass(kind, Exception):
        try:
            is_own = kind.__module__ != "builtins"
            error = kind.__new__(kind, *args) if is_own else kind(*args)
        except (TypeError, ValueError):
            pass
    text = "\n" + printable(pickles.translate(str(data["traceback"])))
    if kind is MemoryError:
        text += 'Tasks get more memory with limits={"memory": "1GiB"}.\n'
    if call:
        error.input = call.input  # type: ignore[attr-defined]
        text += f"The input was: {reprlib.repr(call.input)}"
    error.__cause__ = RemoteTraceback(text)
    return error
