"""Reads the values that `_guest.science_results` has encoded. They come from strangers."""

import functools
import sys
import types
import zoneinfo
from collections.abc import Callable
from typing import Any

from .._errors import UnknownClass
from .._guest import science_inputs
from . import classes

# The classes of packages that are dicts whose items are attributes too, by module.
DICTS = {
    "scipy.optimize._optimize": "OptimizeResult",
    "scipy.optimize._zeros_py": "RootResults",
    "scipy.integrate._ivp.ivp": "OdeResult",
    "sklearn.utils._bunch": "Bunch",
}


class Fields(dict[str, Any]):
    """Takes the place of a class of `DICTS` that this program has not imported."""

    def __getattr__(self, name: str) -> Any:
        try:
            return self[name]
        except KeyError:
            raise AttributeError(name) from None


def require_imported(package: str) -> None:
    if package not in sys.modules:
        raise UnknownClass(
            f"a result has a value of {package}, which this program has not imported: "
            f"add `import {package}` at the top of your script"
        )


@functools.cache
def known_zones() -> set[str]:
    return zoneinfo.available_timezones()


def build_pandas(kind: str, *parts: Any) -> Any:
    require_imported("pandas")
    from .._guest import frames

    # pandas would take other texts for paths, and zoneinfo for modules of tzdata.
    if kind in frames.ZONED and type(zone := parts[-1]) is str:
        if zone != "UTC" and zone not in known_zones():
            raise UnknownClass(f"this machine does not know the time zone {zone:.200}")
    return frames.build(kind, *parts)


def build_sparse(*parts: Any) -> Any:
    require_imported("scipy")
    from .._guest import sparse

    return sparse.build(*parts)


def build_fields(module: str, name: str, form: object, fields: dict[str, Any]) -> Any:
    """Statistical results get no class of scipy, whose methods need private attributes."""
    if type(fields) is not dict or any(type(one) is not str for one in (name, *fields)):
        raise TypeError("fields must have names")
    # Python and its tools look for methods under such names.
    if any(one.startswith("_") for one in fields):
        raise ValueError("fields must be public")
    if form == "dict":
        found = DICTS.get(module) == name and classes.find(module, name, {})
        result = dict.__new__(found if found and issubclass(found, dict) else Fields)
        dict.update(result, fields)
        return result
    if type(form) is int:
        names = tuple(fields)[:form]
        items = tuple(map(fields.pop, names))
        return science_inputs.record(name, names, items, fields)
    if name == "LbfgsInvHessProduct":
        if product := classes.find("scipy.optimize", name, {}):
            return product(*map(checked_corrections, (fields["sk"], fields["yk"])))
    return types.SimpleNamespace(**fields)


def checked_corrections(values: Any) -> Any:
    """scipy computes a number for each row, even if the rows are empty."""
    is_array = type(values) is sys.modules["numpy"].ndarray
    if not is_array or values.dtype.kind != "f" or len(values) > values.size:
        raise TypeError("the corrections of L-BFGS must be rows of floats")
    return values


BUILDERS: dict[str, Callable[..., Any]] = {
    "fields": build_fields,
    "pandas": build_pandas,
    "sparse": build_sparse,
}
