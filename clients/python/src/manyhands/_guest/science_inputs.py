"""Rebuilds what `_capture.reducers` has taken apart, and earlier results."""

from __future__ import annotations

import collections
import functools
import sys

from . import loading, register_pickled_name

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

__name__ = register_pickled_name(__name__)


def sklearn() -> Any:
    return __import__("sklearn")


def construct(kind: Any, parameters: dict[str, Any], version: str) -> Any:
    """An object of scikit-learn. `version` is that of the user's machine."""
    try:
        return kind(**parameters)
    except TypeError as error:
        if version == sklearn().__version__:
            raise
        raise loading.OtherVersion(
            f"volunteers have scikit-learn {sklearn().__version__}, "
            f"and you have {version}: {error}"
        ) from None


def new_fitted(name: str, version: str, kind: Any) -> Any:
    """An empty instance. The pickle fills it with the private state of that version."""
    if version != (present := sklearn().__version__):
        raise loading.OtherVersion(
            f"{name} cannot travel from scikit-learn {version} to the volunteers' "
            f"{present}: fit it in the function, or install scikit-learn=={present}"
        )
    return kind.__new__(kind)


def call_configured(
    config: dict[str, Any], function: Any, /, *args: Any, **kwargs: Any
) -> Any:
    """Does what the wrapper of `sklearn.utils.parallel.delayed` does."""
    known = config.keys() & sklearn().get_config().keys()
    with sklearn().config_context(**{name: config[name] for name in known}):
        return function(*args, **kwargs)


def freeze(distribution: Any, args: tuple[Any, ...], kwargs: dict[str, Any]) -> Any:
    return distribution(*args, **kwargs)


def decorate(
    name: str, args: tuple[Any, ...], options: dict[str, Any], function: Any
) -> Any:
    """Applies a decorator of numba. On volunteers, it compiles nothing."""
    __import__("numba")
    return getattr(sys.modules["numba"], name)(*args, **options)(function)


def record(
    name: str,
    fields: tuple[str, ...],
    items: tuple[Any, ...],
    more: dict[str, Any] | None,
) -> Any:
    """A named tuple of a result. Those of scipy.stats can have `more` attributes than items."""
    result = tuple.__new__(record_class(name, fields, more is not None), items)
    if more:
        vars(result).update(more)
    return result


@functools.lru_cache(maxsize=256)
def record_class(name: str, fields: tuple[str, ...], is_bunch: bool = False) -> Any:
    """It refuses a name that is not an identifier."""
    make: Any = collections.namedtuple
    base = make(name, fields, rename=True)
    # Pickle cannot find this class by its name.
    base.__reduce__ = lambda self: (
        record,
        (name, fields, tuple(self), vars(self) if is_bunch else None),
    )
    if not is_bunch:
        return base
    members = {
        # By this, `encode` knows that it has further attributes.
        "__module__": "scipy.stats",
        "_asdict": lambda self: base._asdict(self) | vars(self),
    }
    return type(name, (base,), members)
