"""Encodes results whose classes come from scientific packages."""

from __future__ import annotations

import sys
import types

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable
    from typing import Any

# What to do instead of returning an instance, by the package and the name of a base class.
ADVICE = {
    ("matplotlib", "Artist"): (
        "call savefig() with a path in a folder of outputs= (or of --outputs)"
    ),
    ("sklearn", "BaseEstimator"): (
        "return its scores, its predictions, or attributes such as coef_"
    ),
    ("scipy", "OdeSolution"): "pass t_eval= instead of dense_output=True",
}


def bases_of(kind: type) -> set[tuple[str, str]]:
    # In the class of Cython's functions, `__module__` can be a descriptor.
    return {
        (str(one.__module__).partition(".")[0], one.__name__) for one in kind.__mro__
    }


def is_sparse(kind: type) -> bool:
    return not bases_of(kind).isdisjoint([("scipy", "_spbase"), ("scipy", "spmatrix")])


def encode_known(value: Any, encode: Callable[[Any], Any]) -> list[Any] | None:
    def encode_fields(form: str | int, fields: dict[str, Any]) -> list[Any]:
        """A number as the form says how many of the fields are the items of a tuple."""
        return ["fields", kind.__module__, kind.__name__, form, encode(fields)]

    kind = type(value)
    bases, module = bases_of(kind), str(kind.__module__)
    for base in bases & ADVICE.keys():
        raise TypeError(
            f"a value of the type {kind.__name__} cannot travel back: {ADVICE[base]}"
        )
    if any(package == "pandas" for package, _ in bases):
        from . import frames

        return ["pandas", *map(encode, frames.describe(value, is_result=True))]
    if is_sparse(kind):
        from . import sparse

        parts = sparse.describe(value)
        # scipy chooses the type of the indices itself.
        if widths := sys.modules.get(f"{__package__}.array_widths"):
            for indices in parts[3:]:
                widths.remember(indices, is_wide=False)
        return ["sparse", *map(encode, parts)]
    if module.partition(".")[0] not in ("scipy", "sklearn"):
        return None
    if ("scipy", "OptimizeResult") in bases or ("sklearn", "Bunch") in bases:
        return encode_fields("dict", dict(value))
    if kind.__name__ == "LbfgsInvHessProduct":
        return encode_fields("object", {"sk": value.sk, "yk": value.yk})
    if module.startswith("scipy.stats") and hasattr(value, "__dict__"):
        public = {
            name: item
            for name, item in vars(value).items()
            if not name.startswith("_") and type(item) is not types.MethodType
        }
        # A "bunch" is a named tuple with further attributes (scipy/_lib/_bunch.py).
        if isinstance(value, tuple) and hasattr(kind, "_fields"):
            items = dict(zip(kind._fields, value))
            return encode_fields(len(items), items | public)
        if kind.__name__.endswith("Result"):
            return encode_fields("object", public)
    return None
