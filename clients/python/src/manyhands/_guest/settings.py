"""The settings of an interpreter that can change a call's value. Tasks take those of a worker."""

from __future__ import annotations

import sys
import types
import warnings

from .clock import is_users

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

DECIMAL, DIGITS = "the decimal context", "the limit on the digits of integers"
FLOAT_ERRORS, PRINTING = "numpy's handling of errors", "numpy's print options"
RECURSION, ASSERTIONS = "the recursion limit", "the option -O"
MAXSIZE = "sys.maxsize"
# It is true if a filter turns any warning into an exception, and "runtime" for numpy's too.
STRICT_WARNINGS = "the warning filters"
CONTEXT = ("prec", "rounding", "Emin", "Emax", "capitals", "clamp")
PRINT_OPTIONS = "precision threshold edgeitems linewidth suppress sign floatmode"
# Volunteers cannot go deeper. A call that tries to runs at home.
MOST_LEVELS = 1000


def present() -> dict[str, Any]:
    """Plain values by their descriptions. A module that is not loaded has none."""
    found: dict[str, Any] = {
        RECURSION: min(sys.getrecursionlimit(), MOST_LEVELS),
        ASSERTIONS: __debug__,
        MAXSIZE: sys.maxsize,
        STRICT_WARNINGS: strictness(),
    }
    if hasattr(sys, "get_int_max_str_digits"):
        found[DIGITS] = sys.get_int_max_str_digits()
    if decimal := sys.modules.get("decimal"):
        context = decimal.getcontext()
        traps = sorted(kind.__name__ for kind, is_on in context.traps.items() if is_on)
        found[DECIMAL] = {name: getattr(context, name) for name in CONTEXT}, traps
    if numpy := sys.modules.get("numpy"):
        options = numpy.get_printoptions()
        plain = {name: options[name] for name in PRINT_OPTIONS.split()}
        plain["threshold"] = min(plain["threshold"], 1 << 30)
        found[PRINTING] = plain, bool(options["formatter"] or options["legacy"])
        found[FLOAT_ERRORS] = numpy.geterr()
    return found


def strictness() -> bool | str:
    strict = [one[2] for one in warnings.filters if one[0] == "error"]
    has_runtime = any(issubclass(RuntimeWarning, category) for category in strict)
    return "runtime" if has_runtime else bool(strict)


def adopt(home: dict[str, Any]) -> None:
    """Takes over the result of `present` in another process, as far as that is possible."""
    own = present()
    other = {name: home[name] for name in own if home.get(name, own[name]) != own[name]}
    if RECURSION in other:
        sys.setrecursionlimit(other[RECURSION])
    if MAXSIZE in other:
        show_maxsize(other[MAXSIZE])
    if DIGITS in other:
        sys.set_int_max_str_digits(other[DIGITS])
    if DECIMAL in other:
        decimal, (attributes, traps) = sys.modules["decimal"], other[DECIMAL]
        signals = [getattr(decimal, name) for name in traps]
        decimal.setcontext(decimal.Context(**attributes, traps=signals))
    if PRINTING in other:
        sys.modules["numpy"].set_printoptions(**other[PRINTING][0])
    if FLOAT_ERRORS in other:
        sys.modules["numpy"].seterr(**other[FLOAT_ERRORS])
    if home.get(STRICT_WARNINGS):
        # Each warning is recorded then, and sends its call home.
        warnings.simplefilter("always")


def show_maxsize(home: int) -> None:
    """Scripts use it as a large number, whereas packages learn the width of pointers from it."""

    def maxsize(_: object) -> Any:
        return home if is_users(sys._getframe(1)) else vars(sys)["maxsize"]

    # See "Customizing module attribute access" in Python's data model.
    sys.__class__ = type("module", (types.ModuleType,), {"maxsize": property(maxsize)})
