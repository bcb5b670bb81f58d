"""Tasks that have the numbers of a range, or a point of a sweep, instead of lines."""

import harness
from harness import BATCH_NAMES, call, explain, fail, lines_of

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable


def call_for(
    place: str, function: "Callable[..., object]", given: object, text: str
) -> str:
    try:
        return call(function, given, text)
    except BaseException as error:  # noqa: BLE001
        fail(f"for {place}: {explain(error)}")


def map_range(name: str, function: "Callable[..., object]", text: str) -> str:
    if "row" in name:
        fail("a range has no rows: write map(n), or use --sweep n=START..END")
    start, end = map(int, text.split())
    numbers = range(start, end)
    if name in BATCH_NAMES:
        return call(function, list(numbers), text)
    return "".join([call_for(f"the number {n}", function, n, str(n)) for n in numbers])


def parameter(text: str) -> object:
    """The rules are those of `parameter` in `prelude.js` of the program javascript."""
    if text.lower() in ("true", "false"):
        return text.lower() == "true"
    digits = text.lstrip("+-")
    is_padded = digits[:1] == "0" and digits[1:2].isdigit()
    if is_padded or text.strip("0123456789.eE+-"):
        return text
    try:
        value = int(text) if digits.isdigit() else float(text)
    except ValueError:
        return text
    return value if abs(value) < float("inf") else text


def map_point(name: str, function: "Callable[..., object]", text: str) -> str:
    from harness_table import Row, Table

    make_row: Callable[..., object] = Row
    if harness.write_values:
        import harness_typed

        make_row = harness_typed.Row
    table = Table(lines_of(text), ",", may_be_exact=False)
    (_, row_text, cells), *marked = table.records()
    # Quotes keep a text. Without what is between them, every comma ends a cell.
    outlines = '"'.join(row_text.split('"')[::2]).split(",")
    values = [
        cell if '"' in of else parameter(cell) for cell, of in zip(cells, outlines)
    ]
    # A second row says which values are missing or ambiguous.
    for at, mark in enumerate(marked[0][2] if marked else []):
        if mark == "missing":
            values[at] = None
        elif mark == "ambiguous":
            from harness_typed import UNREADABLE, GuardedRow

            values[at] = UNREADABLE
            make_row = GuardedRow
    row = make_row(zip(table.names, values))
    place = ", ".join(map("=".join, zip(table.names, cells)))
    return call_for(place, function, [row] if name in BATCH_NAMES else row, row_text)
