"""The settings of an interpreter that can change a call's value. Tasks take those of home."""

from __future__ import annotations

import builtins
import sys
import warnings
from _functools import partial, reduce  # type: ignore[import-not-found]
from _operator import add

from . import package_options, script_arguments, state, wrapping

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

DECIMAL, DIGITS = "the decimal context", "the limit on the digits of integers"
FLOAT_ERRORS, PRINTING = "numpy's handling of errors", "numpy's print options"
RECURSION, ASSERTIONS = "the recursion limit", "the option -O"
FIELD_LIMIT, WEEKDAY = "csv.field_size_limit", "calendar.firstweekday"
# It is true if a filter turns any warning into an exception, and "runtime" for numpy's too.
STRICT_WARNINGS = "the warning filters"
CONTEXT = ("prec", "rounding", "Emin", "Emax", "capitals", "clamp")
PRINT_OPTIONS = (
    "edgeitems floatmode infstr legacy linewidth nanstr precision sign suppress threshold"
).split()
# Volunteers cannot go deeper. A call that tries to runs at home.
MOST_LEVELS = 1000
# The largest `long` of C on volunteers.
LARGEST_LIMIT = (1 << 31) - 1


def present() -> dict[str, Any]:
    """Plain values by their descriptions. A module that is not loaded has none."""
    found: dict[str, Any] = {
        RECURSION: min(sys.getrecursionlimit(), MOST_LEVELS),
        ASSERTIONS: __debug__,
        STRICT_WARNINGS: strictness(),
    }
    if hasattr(sys, "get_int_max_str_digits"):
        found[DIGITS] = sys.get_int_max_str_digits()
    if decimal := sys.modules.get("decimal"):
        context = decimal.getcontext()
        traps = sorted(kind.__name__ for kind, is_on in context.traps.items() if is_on)
        found[DECIMAL] = {name: getattr(context, name) for name in CONTEXT}, traps
    # A module of the user may have one of these names.
    if limit := getattr(sys.modules.get("csv"), "field_size_limit", None):
        found[FIELD_LIMIT] = min(limit(), LARGEST_LIMIT)
    if weekday := getattr(sys.modules.get("calendar"), "firstweekday", None):
        found[WEEKDAY] = weekday()
    if numpy := sys.modules.get("numpy"):
        options = numpy.get_printoptions()
        plain = {name: options[name] for name in PRINT_OPTIONS}
        plain["threshold"] = min(plain["threshold"], 1 << 30)
        found[PRINTING] = plain, sorted(options["formatter"] or ())
        found[FLOAT_ERRORS] = numpy.geterr()
    return found | package_options.present()


def strictness() -> bool | str:
    strict = [one[2] for one in warnings.filters if one[0] == "error"]
    has_runtime = any(issubclass(RuntimeWarning, category) for category in strict)
    return "runtime" if has_runtime else bool(strict)


def adopt(home: dict[str, Any]) -> None:
    """Takes over the result of `present` in another process. Modules get theirs on import."""
    if RECURSION in home:
        sys.setrecursionlimit(home[RECURSION])
    if DIGITS in home:
        sys.set_int_max_str_digits(home[DIGITS])
    for name, (module, apply) in OF_MODULES.items():
        if name in home:
            wrapping.when_loaded(module, partial(apply, home[name]), topic=name)


def set_context(saved: Any, decimal: Any) -> None:
    attributes, traps = saved
    signals = [getattr(decimal, name) for name in traps]
    decimal.setcontext(decimal.Context(**attributes, traps=signals))


def set_printing(saved: Any, numpy: Any) -> None:
    options, formatted = saved
    stand_in = package_options.stand_in("formatter of np.set_printoptions")
    numpy.set_printoptions(
        **options, formatter=dict.fromkeys(formatted, stand_in) or None
    )


# The module of each of its settings, and the function that gives it the value.
OF_MODULES: dict[str, tuple[str, Any]] = {
    DECIMAL: ("decimal", set_context),
    FIELD_LIMIT: ("csv", lambda limit, csv: csv.field_size_limit(limit)),
    WEEKDAY: ("calendar", lambda day, calendar: calendar.setfirstweekday(day)),
    PRINTING: ("numpy", set_printing),
    FLOAT_ERRORS: ("numpy", lambda modes, numpy: numpy.seterr(**modes)),
    **{name: (one[0], one[2]) for name, one in package_options.OPTIONS.items()},
}


def adopt_machine(
    maxsize: int, python: tuple[int, int], zone: Any, has_arguments: bool
) -> None:
    """Takes the result of `_capture.machine.describe`, before any of the user's code runs."""
    script_arguments.install(has_arguments)
    if maxsize != sys.maxsize:
        show_maxsize(maxsize)
    if python < (3, 12) <= sys.version_info:
        wrapping.wrap(builtins, "sum", plain_sum)
    if python < (3, 11) <= sys.version_info:
        wrapping.when_loaded("enum", use_old_enum_texts)
    if zone:
        from . import local_time

        local_time.install(*zone)


def plain_sum(real: Any, items: Any, /, start: Any = 0) -> Any:
    """Since Python 3.12, `sum` corrects its rounding. It still checks the start here."""
    return reduce(add, items, real((), start))


def use_old_enum_texts(enum: Any) -> None:
    """Before Python 3.11, `str` gave the name of an `IntEnum`, and `format` a mixin's value."""
    as_name = enum.Enum.__str__

    def format_member(member: Any, spec: str) -> str:
        kind = type(member)
        is_mixed = kind._member_type_ is not object and kind.__str__ is as_name
        return format(member._value_ if is_mixed else str(member), spec)

    enum.IntEnum.__str__ = as_name
    enum.Enum.__format__ = enum.IntEnum.__format__ = format_member


def show_maxsize(home: int) -> None:
    """Scripts use it as a large number, whereas packages learn the width of pointers from it."""
    own = vars(sys).pop("maxsize")

    def find(name: str) -> Any:
        if name != "maxsize":
            raise AttributeError(f"module 'sys' has no attribute {name!r}")
        return home if state.is_users(sys._getframe(1)) else own

    vars(sys)["__getattr__"] = find  # PEP 562

    def limit_fields(real: Any, *limit: int) -> Any:
        return real(*(min(one, LARGEST_LIMIT) for one in limit))

    wrapping.when_loaded(
        "csv", lambda csv: wrapping.wrap(csv, "field_size_limit", limit_fields)
    )
