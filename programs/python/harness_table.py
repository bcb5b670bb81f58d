"""Rows of a task of the split `csv`, and `number(text)`.

The rules are those of the crate `tables`, whose comments give the reasons.
"""

import harness
from harness import call, explain, fail, fail_in_line, shortened, warn
from harness_records import read_records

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
# Rows from which the separator and the kinds of columns are decided.
SAMPLE_ROWS = 100
OTHER_MARK = {".": ",", ",": "."}
DIGITS = "0123456789"
NAME_THE_MARK = 'name the decimal mark with number(text, ",") or number(text, ".")'
TWO_WAYS = f"can be read in two ways: {NAME_THE_MARK}"
NAME_ALL = "name every column, or put quotes around a cell that contains the separator"
CLOSED_LATER = (
    "a quote in this row is closed in a later row: "
    "remove that quote, or save the table as CSV if these lines are one cell"
)

# The full-width forms from the minus to the nine.
NARROW = {wide: wide - 0xFEE0 for wide in range(0xFF0D, 0xFF1A)}
# Rows of an earlier job on which the function is called again.
CHECKED_ROWS = 16

# The table of this task.
table: "Table | None" = None


class NumberError(ValueError):
    cell = ""


class Row(dict[str, object]):
    def __missing__(self, name: str) -> "NoReturn":
        known = ", ".join(self)[:300]
        warn(f'the table has no column "{name}"; it has: {known}')
        raise KeyError(name)

    def get(self, name: str, *default: "Any") -> "Any":
        """Only a default of the caller's own shows that the column may be missing."""
        try:
            return self[name]
        except KeyError:
            if not default:
                raise
            return default[0]


class Table:
    def __init__(
        self, lines: list[str], separator: str = "", may_be_exact: bool = True
    ) -> None:
        self.is_exact = may_be_exact and is_exact(harness.task_input)
        if self.is_exact:
            # `lines` lacks the CR of a CR LF in a cell.
            lines, separator = harness.task_input.removesuffix("\n").split("\n"), ","
        self.lines = lines
        self.separator = separator or self.find_separator()
        self.header_lines, header = next(read_records(lines, self.separator), (0, []))
        self.header = [cell.strip() for cell in header]
        counts: dict[str, int] = {}
        for place, cell in enumerate(self.header, 1):
            name = written = " ".join(cell.split()) or f"column {place}"
            while name in counts:
                counts[written] += 1
                name = f"{written} ({counts[written]})"
            counts[name] = 1
        self.names = list(counts)
        # Whether a row of empty quoted cells counts.
        self.keeps_empty = self.is_exact
        self.keeps_gaps = False
        # Whether it is read as a result file whose cells state their types.
        self.is_typed = False
        self.marks: dict[str | None, set[str]] = {}
        self.beside_lists: set[str] | None = None

    def sample(self, separator: str, count: int = SAMPLE_ROWS) -> list[list[str]]:
        """The header, and so many rows that are not empty."""
        rows: list[list[str]] = []
        for _, written in read_records(self.lines, separator):
            cells = list(map(str.strip, written))
            if not rows or any(cells):
                rows.append(cells)
            if len(rows) > count:
                break
        return rows or [[]]

    def columns(self) -> list[list[str]]:
        """The filled cells of each column in the first rows."""
        rows = self.sample(self.separator)[1:]
        places = range(len(self.names))
        return [[row[at] for row in rows if any(row[at : at + 1])] for at in places]

    def find_separator(self) -> str:
        def cuts_header(separator: str) -> bool:
            header = self.sample(separator, 0)[0]
            return len(header) > 1 + cuts_in_brackets(header)

        found = list(filter(cuts_header, "\t,;"))
        if len(found) > 1:
            return max(found, key=self.fit)
        return found[0] if found else NO_SEPARATOR

    def fit(self, separator: str) -> tuple[int, ...]:
        """How well a separator suits the table, as `Fit` in `separator.rs`."""
        header, *rows = sample = self.sample(separator)
        width = len(header)
        cells = (cell for row in sample for cell in row if set(cell) & set(',;\t"'))
        return (
            2 * sum(len(row) > 1 and not any(row[width:]) for row in rows) >= len(rows),
            not cuts_in_brackets(header),
            -sum(not is_number(cell) for cell in cells),
            sum(len(row) == width for row in rows),
            separator + " " not in self.lines[0],
            width,
        )

    def records(self) -> "Iterator[Record]":
        """The records that are not empty, each with a cell for each column."""
        reader, width = read_records(self.lines, self.separator), len(self.names)
        next(reader, None)
        line = self.header_lines + 1
        for end, written in reader:
            cells = written if self.is_exact else list(map(str.strip, written))
            text = "\n".join(self.lines[line - 1 : end])
            if end > line and self.separator == "\t" and not self.is_typed:
                ends = self.lines[line - 1], self.lines[end - 1]
                if all(one.count("\t") + 1 >= width for one in ends):
                    fail_in_line(line, text, CLOSED_LATER)
            if any(cells[width:]):
                problem = f"has {len(cells)} cells, and the header only {width}"
                fail_in_line(line, text, f"this row {problem}: {NAME_ALL}")
            is_typed_row = self.is_typed and len(cells) > 1
            if any(cells) or is_typed_row or (self.keeps_empty and '"' in text):
                yield line, text, cells + [""] * (width - len(cells))
            elif self.keeps_gaps and is_row_of_gaps(text):
                yield line, text[2:], [""] * width  # Its quotes make no empty string.
            line = end + 1

    def map(self, function: "Callable[..., object]", gets_all: bool) -> str:
        """The lines that `map_row` or `map_rows` makes of the table."""
        output = self.map_rows(function, gets_all)
        if self.is_exact and output:
            from itertools import islice

            from harness_text_check import check_cells

            first = islice(self.records(), CHECKED_ROWS)
            rows = [dict(zip(self.names, cells)) for _, _, cells in first]
            check_cells(function if gets_all else lambda all: map(function, all), rows)
        return output

    def map_rows(self, function: "Callable[..., object]", gets_all: bool) -> str:
        output, rows = [], []
        for line, text, cells in self.records():
            harness.line_number = line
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
                for cell in (cell for cell in marks if len(marks[cell]) > 1):
                    self.marks.setdefault(cell, set()).update(shown)
                self.marks[None] |= shown - {","} if has_lists(marks) else shown
        return self.marks.get(text, set())

    def is_beside_lists(self, text: str) -> bool:
        """Whether a column with this text has a list in its first rows."""
        if self.beside_lists is None:
            self.beside_lists = set()
            for at, column in enumerate(self.columns()):
                if has_lists({cell: marks_of(cell) for cell in column if "," in cell}):
                    self.beside_lists.update(row[at] for _, _, row in self.records())
        return text in self.beside_lists


def is_exact(text: str) -> bool:
    """Whether an earlier stage wrote this table, as `is_exact` in `record.rs`."""
    if not text.startswith('"') or '"\r\n"' not in text:
        return False
    ends = (part for part in text.split('"')[::2] if part not in ("", ","))
    return (next(ends, ""), next(ends, "")) == ("\r\n", "\n")


def is_row_of_gaps(text: str) -> bool:
    """As in `record.rs`, for a row whose cells are empty."""
    return text.startswith('""') and text != '""' and '"' not in text[2:]


def cuts_in_brackets(header: list[str]) -> int:
    """Number of cuts within names such as `rain (mm, total)`."""
    depth = cuts = 0
    for name in header:
        cuts += depth > 0
        depth += sum(map(name.count, "([")) - sum(map(name.count, ")]"))
    return 0 if depth else cuts


def has_lists(marks: dict[str, str]) -> bool:
    """Whether cells with these decimal marks have a list such as `8,4,2`."""
    if "," in marks.values() and any(
        mark == "." and "." not in cell for cell, mark in marks.items()
    ):
        return True
    texts = (cell.split(",") for cell in marks if not marks[cell])
    return any(all(is_plain(item.strip()) for item in items) for items in texts)


def is_plain(text: str) -> bool:
    return not text.strip(DIGITS + ".eE+-") and read(text, ".") is not None


def is_number(text: str) -> bool:
    marks = marks_of(text)
    return "." in marks or (marks == "," and has_mark(text))


def has_mark(text: str) -> bool:
    """`192.168.100.200` shows no decimal comma."""
    parts = text.split(".")
    if len(parts) == 4 and all("100" <= part <= "255" for part in parts[1:]):
        return "," in text
    return "." in text or "," in text or "\uff0e" in text


def marks_of(text: str) -> str:
    """The decimal marks with which a text is a number."""
    return "".join([mark for mark in ".," if read(text, mark) is not None])


def usual_form(text: str) -> str:
    """As `with_leading_minus` and `with_narrow_digits` in `number.rs`."""
    if text.endswith("-") and "0" <= text[-2:-1] <= "9" and has_mark(text):
        return "-" + text[:-1]
    if ord(text[:1] or " ") not in NARROW:
        return text

    narrow = text.translate(NARROW)
    digits = len(narrow) - len(narrow.lstrip(DIGITS))
    is_code = digits > 15 or (digits > 1 and narrow.startswith("0"))
    return text if is_code else narrow


def read(text: str, mark: str) -> float | None:
    text = usual_form(text)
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
    is_after_stage = table is not None and table.is_exact
    if (separator == "," and not is_after_stage) or not has_mark(text):
        return "."
    if table and "," in text and table.is_beside_lists(text):
        raise unreadable(text, TWO_WAYS)
    if len(marks := marks_of(text)) < 2:
        return marks or "."
    if table and len(shown := table.shown_marks(text)) == 1:
        return min(shown)
    shown = table.shown_marks(None) if table else set()
    usual = "," if separator == ";" else "."
    if is_after_stage:  # As `choose_after_stage` in `marks.rs`.
        mark = "," if "," in shown and "," in text else "."
        is_guess = mark == "." and ("," in shown or "," in text)
    else:
        mark = min(shown) if len(shown) == 1 else usual
        is_guess = len(shown) > 1 or (mark not in text and shown != {usual})
    if is_guess:
        raise unreadable(text, TWO_WAYS)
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
    problem = "is not a number"
    if not mark and marks_of(text):
        problem += f" with a decimal point: {NAME_THE_MARK}"
    raise unreadable(text, problem)


def unreadable(text: str, problem: str) -> NumberError:
    error = NumberError(f'"{shortened(text)}" {problem}')
    error.cell = text
    return error
