"""Checks whether a function on text takes lines or cells for the values that they spell.

It then gives another result on numbers, booleans, None or lists than on their text. The
rules are those of `text_check.js` and `readings.js` in the program javascript.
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
PROBLEM_OF_CELLS = (
    "the function gets the cells as text, and gives another result on the values of the "
    'earlier job: as text, "9" is more than "10", "1" + "2" is "12", and "false" is true. '
    "Use map_value instead"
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


class Zero(int):
    """It is true, because a script may test a cell for truth only to skip empty ones."""

    def __bool__(self) -> bool:
        return True


def spelled(cell: str) -> object:
    """Its number or boolean, or else itself."""
    try:
        value = value_of(cell)
    except (ValueError, RecursionError):
        return cell
    if cell == "0":
        return Zero()
    return value if isinstance(value, (int, float)) else cell


def cells_matter(map_rows: "Callable[..., object]", rows: list[dict[str, str]]) -> bool:
    """Whether a function takes the cells of an earlier job's result for its values."""

    def outline_with(read: "Callable[[str], object]") -> str | None:
        given = [{name: read(cell) for name, cell in row.items()} for row in rows]
        return outline(map_rows, given)

    on_values = outline_with(spelled)
    if on_values is None:
        return False
    on_text = outline_with(str)
    if on_text is None or on_text == on_values:
        return False
    # A space changes the result of a script that means the text.
    spaced = outline_with(lambda cell: cell if spelled(cell) is cell else f"{cell} ")
    return steps_left >= 0 and spaced == on_text


def check_cells(map_rows: "Callable[..., object]", rows: list[dict[str, str]]) -> None:
    if any(name in harness.source() for name in EXACT_TYPES):
        return

    watcher, harness.clock_watcher = harness.clock_watcher, None
    if harness.has_files:
        from harness_undo import outcome_of

        found = outcome_of(lambda: cells_matter(map_rows, rows) or None)
    else:
        found = cells_matter(map_rows, rows)
    if found:
        harness.fail(PROBLEM_OF_CELLS)
    harness.clock_watcher = watcher
