"""The options of scientific packages, as plain values. Tasks take those of home.

Defaults differ between versions, so only what the user has changed is sent, where that is known.
"""

from __future__ import annotations

import sys

from . import obstacles

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable
    from typing import Any

# Takes the place of a value that is not plain, such as a function that formats numbers.
UNSENT = "<not sent>"
# These of matplotlib concern only the user's screen and disk.
LOCAL = (
    "animation.",
    "backend",
    "interactive",
    "keymap.",
    "savefig.directory",
    "webagg.",
)


def plain(value: Any) -> Any:
    kind = type(value)
    if value is None or kind in (bool, int, str):
        return value
    if isinstance(value, float) and value - value == 0:
        return float(value)
    if kind in (list, tuple):
        return kind(map(plain, value))
    # matplotlib reads these from text, as in its file of settings.
    if kind.__name__ == "Cycler":
        return repr(value)
    return value.value if kind.__name__ in ("CapStyle", "JoinStyle") else UNSENT


def stand_in(name: str) -> Callable[[object], str]:
    """For a function that formats values."""

    def format_value(value: object) -> str:
        obstacles.note("variables", f"volunteers do not have your {name}")
        return str(value)

    return format_value


def set_each(package: str, options: dict[str, Any], put: Any) -> None:
    for name, value in options.items():
        described = f"option {name} of {package}"
        try:
            put(name, stand_in(described) if value == UNSENT else value)
        except (ImportError, KeyError, TypeError, ValueError):
            obstacles.note("variables", f"volunteers cannot take your {described}")


def pandas_defaults() -> dict[str, Any]:
    """pandas has no public list of its options (pandas/_config/config.py)."""
    registered = sys.modules["pandas._config.config"]._registered_options
    return {name: option.defval for name, option in registered.items()}


def of_pandas(_: Any) -> dict[str, Any]:
    changed = {}
    for name, default in pandas_defaults().items():
        # `get_option` would warn of those that are deprecated.
        group, key = sys.modules["pandas._config.config"]._get_root(name)
        if group[key] != default:
            changed[name] = plain(group[key])
    return changed


def set_pandas(options: dict[str, Any], pandas: Any) -> None:
    defaults = pandas_defaults()
    earlier = {name: defaults[name] for name in of_pandas(pandas)}
    set_each("pandas", earlier | options, pandas.set_option)


def of_matplotlib(matplotlib: Any) -> dict[str, Any]:
    options, defaults = matplotlib.rcParams, matplotlib.rcParamsDefault
    return {
        name: plain(options[name])
        for name in defaults
        if not name.startswith(LOCAL) and options[name] != defaults[name]
    }


def set_matplotlib(options: dict[str, Any], matplotlib: Any) -> None:
    defaults = matplotlib.rcParamsDefault
    earlier = {name: defaults[name] for name in of_matplotlib(matplotlib)}
    set_each("matplotlib", earlier | options, matplotlib.rcParams.__setitem__)


def set_sklearn(options: dict[str, Any], sklearn: Any) -> None:
    """It has other options only in releases whose results differ anyway."""
    known = options.keys() & sklearn.get_config().keys()
    sklearn.set_config(**{name: options[name] for name in known})


def set_special(options: dict[str, Any], special: Any) -> None:
    known = options.keys() & special.geterr().keys()
    special.seterr(**{name: options[name] for name in known})


# By their descriptions: the module, and the functions that read and set its options.
OPTIONS: dict[str, tuple[str, Any, Any]] = {
    "matplotlib's rcParams": ("matplotlib", of_matplotlib, set_matplotlib),
    "pandas' options": ("pandas", of_pandas, set_pandas),
    "scikit-learn's configuration": (
        "sklearn",
        lambda it: it.get_config(),
        set_sklearn,
    ),
    "scipy's handling of errors": (
        "scipy.special",
        lambda it: it.geterr(),
        set_special,
    ),
}


def present() -> dict[str, Any]:
    found = {}
    for description, (name, read, _) in OPTIONS.items():
        if module := sys.modules.get(name):
            try:
                found[description] = read(module)
            except (AttributeError, KeyError):
                continue  # It is still being imported, or is a module of the user.
    return found
