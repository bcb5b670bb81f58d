"""Writes a value in one line, with the attributes that its own `repr` may leave out."""

import functools
import itertools
import types
from collections.abc import Collection, Iterable
from typing import Any

from .._capture import imports

HIDDEN = "<hidden>"
# Limits for the items of a list, the keys or attributes of an object, the characters of any other
# value, and the depth.
MOST_ITEMS, MOST_KEYS, MOST_CHARACTERS, DEPTH = 10, 100, 200, 5
BRACKETS: dict[type, str] = {list: "[]", tuple: "()", set: "{}", frozenset: "{}"}


class Writer:
    def __init__(self, secrets: Collection[str]) -> None:
        """It hides these texts."""
        self.secrets = secrets

    def value(self, thing: Any, depth: int = DEPTH) -> str:
        kind = type(thing)
        if is_code(thing):
            return str(getattr(thing, "__qualname__", thing.__name__))
        if isinstance(thing, (types.MethodType, types.BuiltinMethodType)):
            return f"{self.value(thing.__self__, depth)}.{thing.__name__}"
        if isinstance(thing, functools.partial):
            given = self.arguments([thing.func, *thing.args], thing.keywords, depth - 1)
            return f"partial({given})"
        if isinstance(thing, dict):
            pairs = (
                f"{self.value(key, depth - 1)}: {self.value(one, depth - 1)}"
                for key, one in thing.items()
            )
            return "{" + joined(pairs, len(thing), MOST_KEYS if depth > 0 else 0) + "}"
        if kind in BRACKETS:
            items = (self.value(one, depth - 1) for one in thing)
            text = joined(items, len(thing), MOST_ITEMS if depth > 0 else 0)
            return text.join(BRACKETS[kind])
        if attributes := attributes_of(thing):
            text = self.arguments([], attributes, depth - 1) if depth > 0 else "…"
            return f"{kind.__name__}({text})"
        return self.plain(thing)

    def arguments(
        self, args: Iterable[object], kwargs: dict[str, Any], depth: int = DEPTH
    ) -> str:
        texts = [self.value(one, depth) for one in args]
        texts += (f"{key}={self.value(one, depth)}" for key, one in kwargs.items())
        return ", ".join(texts)

    def hide(self, text: str) -> str:
        """For text that was written before all secrets were known."""
        for secret in self.secrets:
            text = text.replace(repr(secret), HIDDEN)
        return text

    def plain(self, thing: object) -> str:
        raw = thing.decode("latin-1") if isinstance(thing, bytes) else thing
        if isinstance(raw, str) and any(secret in raw for secret in self.secrets):
            return HIDDEN
        try:
            text = " ".join(repr(thing).split())
        except Exception:  # noqa: BLE001
            return f"<{type(thing).__name__}>"
        if any(repr(secret)[1:-1] in text for secret in self.secrets):
            return HIDDEN if not isinstance(thing, (int, float)) else text
        return text if len(text) <= MOST_CHARACTERS else text[:MOST_CHARACTERS] + "…"


def is_code(thing: object) -> bool:
    """Whether it has no data. A built-in method, such as `TABLE.get`, has its object."""
    if isinstance(thing, types.BuiltinFunctionType):
        return isinstance(thing.__self__, (type, types.ModuleType, type(None)))
    return isinstance(thing, (type, types.FunctionType, types.ModuleType))


def joined(texts: Iterable[str], count: int, most: int) -> str:
    rest = [f"… {count - most:,} more"] if count > most else []
    return ", ".join([*itertools.islice(texts, most), *rest])


def attributes_of(thing: Any) -> dict[str, Any]:
    """Empty for the objects of scientific packages, whose `repr` says more."""
    kind = type(thing)
    if not imports.STACK.isdisjoint(imports.packages_of(kind.__module__.split(".")[0])):
        return {}
    if isinstance(thing, tuple):
        return dict(zip(getattr(kind, "_fields", ()), thing))
    return dict(getattr(thing, "__dict__", {}))
