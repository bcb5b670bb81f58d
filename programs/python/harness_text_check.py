"""Checks whether a `reduce(lines)` takes its lines for the values that they spell.

It then gives another result on numbers, booleans, None or lists than on their text. The
rules are those of `text_check.js` in the program javascript.
"""

import sys

import harness

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable
    from typing import Any

PROBLEM = (
    "reduce gets text, and gives another result on the values that its lines spell: as "
    'text, "9" is more than "10", "1" + "2" is "12", "False" is true, and a list is a row '
    "of characters. Use map_value and reduce_values instead"
)
SAMPLE_LINES = 2_000
# Lines of Python after which the check gives up. On values, a script may loop for ever.
CHECK_STEPS = 300_000
# These are exact on text, and rightly differ on floats.
EXACT_TYPES = ("Decimal", "Fraction")
# A script that calls one of these tests a line for truth only to skip empty ones.
CONVERSIONS = ("int", "float", "loads", "eval", "literal_eval", "number")
WORDS = {"True": True, "False": False, "None": None}
WORDS |= {"true": True, "false": False, "null": None}
# Quotes and brackets are written differently for texts and for values.
PUNCTUATION = dict.fromkeys(map(ord, " \n\"'\\,:[]{}()"))

steps_left = CHECK_STEPS


class TooLong(BaseException):
    pass


class LikeLine:
    """A list or dictionary that is printed and searched as its line is."""

    line = ""

    def __str__(self) -> str:
        return self.line

    def __contains__(self, part: object) -> bool:
        return str(part) in self.line


class List(LikeLine, list[object]):
    pass


class Dict(LikeLine, dict[str, object]):
    def __len__(self) -> int:
        return len(self.line)


def count_step(*_: object) -> "Any":
    global steps_left
    steps_left -= 1
    if steps_left < 0:
        raise TooLong
    return count_step


def value_of(line: str) -> object:
    """Raises ValueError if the line is only text."""
    if line in WORDS:
        return WORDS[line]
    if line.startswith(("[", "{")):
        import json

        parsed = json.loads(line)
        container = List(parsed) if isinstance(parsed, list) else Dict(parsed)
        container.line = line
        return container

    number = int(line) if line.lstrip("-").isdigit() else float(line)
    if str(number) != line:
        raise ValueError(line)
    return number


def converts_lines(reduce: object) -> bool:
    from harness_entry import is_own, uses

    names = vars(sys.modules["function"])
    others = [one for name, one in names.items() if name not in harness.MAP_NAMES]
    functions = [reduce, *filter(is_own, others)]
    return any(uses(one, name) for one in functions for name in CONVERSIONS)


def outline(reduce: "Callable[..., object]", given: "list[Any]") -> str | None:
    """The result without what differs between any text and its value."""

    def compute() -> str:
        harness.repeats.clear()
        sys.settrace(count_step)
        return harness.call(reduce, given, "")

    result = harness.muted(compute)
    if result is None:
        return None
    words = str(result).lower().replace("none", "").replace("null", "")
    return words.translate(PUNCTUATION)


def text_matters(reduce: "Callable[..., object]", text: str, code: str) -> bool:
    """The result is complete by now, so nothing that these calls change affects it."""
    lines = harness.lines_of(text)
    lines = lines[:: len(lines) // SAMPLE_LINES + 1]
    if not lines or any(name in code for name in EXACT_TYPES):
        return False
    try:
        values = {line: value_of(line) for line in lines}
    except (ValueError, RecursionError):
        return False
    if converts_lines(reduce):
        lines = [line for line in lines if values[line]]

    on_values = outline(reduce, [values[line] for line in lines])
    if on_values is None:
        return False
    on_text = outline(reduce, list(lines))
    if on_text == on_values:
        return False

    # A comparison with a string fails on these lines as it does on values.
    on_other_text = outline(reduce, [f"{line} " for line in lines])
    fails_on_other_text = on_other_text is None and on_text is not None
    compares_texts = on_other_text == on_values or fails_on_other_text
    # A `reduce` that changes the script's variables gives another result each time.
    is_repeatable = outline(reduce, lines) == on_text
    return steps_left >= 0 and is_repeatable and not compares_texts


def checked_reduce(reduce: "Callable[..., object]", text: str, code: str) -> str:
    try:
        output = harness.call(reduce, harness.lines_of(text), text)
    except BaseException:
        if text_matters(reduce, text, code):
            harness.warn(PROBLEM)  # It explains the script's own error.
        raise

    watcher, harness.clock_watcher = harness.clock_watcher, None
    if text_matters(reduce, text, code):
        harness.fail(PROBLEM)
    harness.clock_watcher = watcher
    return output
