"""Checks whether a `reduce(lines)` takes its lines for numbers.

It then gives another result on numbers than on their text. The rules are those of
`text_check.rs` in the program javascript.
"""

import io
import sys

import harness

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable
    from typing import Any

WARNING = (
    'reduce gets text, and gives another result on numbers: as text, "9" is more than '
    '"10", and "1" + "2" is "12". Use map_value and reduce_values instead'
)
SAMPLE_LINES = 2_000
# Lines of Python after which the check gives up. On numbers, a script may loop for ever.
CHECK_STEPS = 200_000
# These are exact on text, and rightly differ on floats.
EXACT_TYPES = ("Decimal", "Fraction")

steps_left = CHECK_STEPS


class TooLong(BaseException):
    pass


def count_step(*_: object) -> "Any":
    global steps_left
    steps_left -= 1
    if steps_left < 0:
        raise TooLong
    return count_step


def number_of(line: str) -> float | None:
    """The number that Python prints like this."""
    try:
        number = int(line) if line.lstrip("-").isdigit() else float(line)
    except ValueError:
        return None
    return number if str(number) == line else None


def result(reduce: "Callable[..., object]", given: "list[Any]") -> str | None:
    sys.settrace(count_step)
    try:
        return harness.call(reduce, given, "")
    except BaseException:  # noqa: BLE001
        return None
    finally:
        sys.settrace(None)


def warn_if_text_matters(reduce: "Callable[..., object]", text: str, code: str) -> None:
    """The result is complete by now, so nothing that these calls change affects it."""
    lines = harness.lines_of(text)
    lines = lines[:: len(lines) // SAMPLE_LINES + 1]
    numbers = [number_of(line) for line in lines]
    if not lines or None in numbers or any(name in code for name in EXACT_TYPES):
        return
    before = sys.stdout, sys.stderr, dict(harness.warnings), harness.has_time_passed
    sys.stdout = sys.stderr = io.StringIO()
    on_text = result(reduce, list(lines))
    on_numbers = result(reduce, numbers)
    # A `reduce` that changes the script's variables gives another result each time.
    is_repeatable = result(reduce, lines) == on_text
    sys.stdout, sys.stderr, harness.warnings, harness.has_time_passed = before
    if steps_left >= 0 and is_repeatable and on_numbers not in (None, on_text):
        harness.warn(WARNING)
