"""Rows of a task of the split `csv`, and `number(text)`.

The rules are those of `table.rs` and `number.rs` in the program `javascript`.
"""

import _csv  # `csv` imports `re`, which takes as long as the start of Python.

import harness
from harness import call, explain, fail, fail_in_line, shortened, warn

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Iterator
    from typing import Any, NoReturn

    # Its first line, its text and its cells.
    Record = tuple[int, str, list[str]]

# Separator of a table with one column. No decoded text has this character.
NO_SEPARATOR = "\ud800"
# Thousands separators besides the point and the comma.
SEPARATORS = " \u00a0\u2009\u202f'\u2019"
# First cells of the rows in which spreadsheets add up a table.
TOTALS = {"total", "grand total", "sum", "summe", "gesamt", "合计", "总计"}
OTHER_MARK = {".": ",", ",": "."}
DIGITS = "0123456789"
NAME_THE_MARK = 'name the decimal mark with number(text, ",") or number(text, ".")'

# The table of this task.
table: "Table | None" = None


class NumberError(ValueError):
    cell = ""


class Row(dict[str, object]):
    def __missing__(self, name: str) -> "NoReturn":
        known = ", ".join(self)[:300]
        warn(f'the table has no column "{name}"; it has: {known}')
        raise KeyError(name)

    def get(self, name: str, default: "Any" = None) -> "Any":
        try:
            return self[name]
        except KeyError:
            return default


class Table:
    def __init__(self, lines: list[str]) -> None:
        _csv.field_size_limit(2**31 - 1)
        self.lines = lines
        self.separator = max(NO_SEPARATOR + ",;\t", key=self.width)
        reader = self.reader(self.separator)
        self.header = [cell.strip() for cell in next(reader)]
        self.header_lines: int = reader.line_num
        counts: dict[str, int] = {}
        for place, cell in enumerate(self.header, 1):
            name = written = " ".join(cell.split()) or f"column {place}"
            while name in counts:
                counts[written] += 1
                name = f"{written} ({counts[written]})"
            counts[name] = 1
        self.names = list(counts)
        self.marks: dict[str | None, set[str]] = {}
        if any(map(marks_of, self.names)):
            warn("the first row has a number, but is taken as the names of the columns")

    def reader(self, separator: str) -> "Any":
        # Only an open quote makes the added line part of a record.
        lines = (line + "\n" for line in [*self.lines, ""])
        return _csv.reader(lines, delimiter=separator, skipinitialspace=True)

    def width(self, separator: str) -> int:
        return len(next(self.reader(separator)))

    def records(self) -> "Iterator[Record]":
        """The records that are not empty, each with a cell for each column."""
        reader, width = self.reader(self.separator), len(self.names)
        next(reader)
        end = self.header_lines
        try:
            for written in reader:
                line, end = end + 1, reader.line_num
                cells = list(map(str.strip, written))
                text = "\n".join(self.lines[line - 1 : end])
                if cells and end > len(self.lines):
                    fail_in_line(line, text, "a quote in this row is never closed")
                if any(cells[width:]):
                    problem = (
                        f"this row has {len(cells)} cells, and the header only {width}:"
                        " put quotes around a cell that contains the separator"
                    )
                    fail_in_line(line, text, problem)
                if any(cells):
                    yield line, text, cells + [""] * (width - len(cells))
        except _csv.Error:
            fail_in_line(end + 1, self.lines[end], "a cell with a CR needs quotes")

    def map(self, function: "Callable[..., object]", gets_all: bool) -> str:
        """The lines that `map_row` or `map_rows` makes of the table."""
        output, rows = [], []
        for line, text, cells in self.records():
            harness.line_number = line
            if cells == self.header:
                warn("this row repeats the header")
            if cells[0].lower() in TOTALS:
                warn("this row may be a total, but counts like the others")
            row = Row(zip(self.names, cells))
            if gets_all:
                rows.append(row)
                continue
            try:
                output.append(call(function, row, text))
            except BaseException as error:  # noqa: BLE001
                self.fail_in_cell(error, [(line, text, cells)])
                fail_in_line(line, text, explain(error))
        harness.line_number = 0
        if not rows:
            return "".join(output)
        try:
            return call(function, rows, "\n".join(self.lines))
        except NumberError as error:
            self.fail_in_cell(error, self.records())
            fail(explain(error))

    def fail_in_cell(self, error: BaseException, records: "Iterable[Record]") -> None:
        """Fails with the place of the text that `number` could not read, if any."""
        if not isinstance(error, NumberError):
            return
        found = [
            (line, text, name)
            for line, text, cells in records
            for name, cell in zip(self.names, cells)
            if cell == error.cell
        ]
        if found:
            columns = shortened(" or ".join(sorted({name for _, _, name in found})))
            fail_in_line(*found[0][:2], f"column {columns}: {explain(error)}")

    def shown_marks(self, text: str | None) -> set[str]:
        """The decimal marks of the columns that have this text, or of all columns."""
        if not self.marks:
            self.marks[None] = set()
            for column in zip(*(cells for _, _, cells in self.records())):
                marks = {cell: marks_of(cell) for cell in filter(has_mark, set(column))}
                shown = {mark for mark in marks.values() if len(mark) == 1}
                for cell in [None, *(cell for cell in marks if len(marks[cell]) > 1)]:
                    self.marks.setdefault(cell, set()).update(shown)
        return self.marks.get(text, set())


def has_mark(text: str) -> bool:
    """`192.168.100.200` shows no decimal comma."""
    parts = text.split(".")
    if len(parts) == 4 and all("100" <= part <= "255" for part in parts[1:]):
        return "," in text
    return "." in text or "," in text


def marks_of(text: str) -> str:
    """The decimal marks with which a text is a number."""
    return "".join([mark for mark in ".," if read(text, mark) is not None])


def read(text: str, mark: str) -> float | None:
    sign = "-" if text.startswith(("-", "\u2212")) else "+"
    if text.startswith((sign, "\u2212")):
        text = text[1:]
    whole, point, decimals = text.partition(mark)
    separator = whole.lstrip(DIGITS)[:1]
    if separator and separator in OTHER_MARK[mark] + SEPARATORS:
        first, *middle, last = whole.split(separator)
        # India writes 12,00,300.
        size = 2 if separator == "," and middle and len(middle[0]) == 2 else 3
        whole = whole.replace(separator, "")
        fits = 0 < len(first) <= size and all(len(group) == size for group in middle)
        if not fits or first[0] == "0" or len(last) != 3 or whole.strip(DIGITS):
            return None
    if (whole + decimals).strip(DIGITS + "eE+-"):
        return None
    try:
        if not point and whole.isdigit():
            return int(sign + whole)
        value = float(sign + whole + (point and ".") + decimals)
    except ValueError:
        return None
    return value if abs(value) < float("inf") else None


def choose_mark(text: str) -> str:
    separator = table and table.separator
    if separator == "," or not has_mark(text):
        return "."
    if len(marks := marks_of(text)) < 2:
        return marks or "."
    if table and len(shown := table.shown_marks(text)) == 1:
        return min(shown)
    shown = table.shown_marks(None) if table else set()
    usual = "," if separator == ";" else "."
    mark = min(shown) if len(shown) == 1 else usual
    if len(shown) > 1 or (mark not in text and shown != {usual}):
        reading = f"1{OTHER_MARK[mark]}200 are read as 1200, and 1{mark}200 as 1.2"
        warn(f"numbers like {reading}: {NAME_THE_MARK}")
    return mark


def number(given: object, mark: str) -> float:
    if mark and mark not in OTHER_MARK:
        raise ValueError(NAME_THE_MARK)
    text = str(given).strip()
    if text.isascii() and text.isdigit():
        return int(text)
    value = read(text, (mark or choose_mark(text)) if isinstance(given, str) else ".")
    if value is not None:
        return value
    problem = f'"{shortened(text)}" is not a number'
    if not mark and marks_of(text):
        problem += f" with a decimal point: {NAME_THE_MARK}"
    error = NumberError(problem)
    error.cell = text
    raise error
