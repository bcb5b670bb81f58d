"""Calls functions on values: `map_value` or `map_batch`, and `reduce_values`.

The rules for cells and schemas are those of `column_type.rs`, `schema.rs` and
`typed.rs` in the crate `tables`.
"""

import harness
from harness import call, explain, fail, fail_in_line, lines_of, shortened
from harness_codec import decode, decode_base64

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Iterator
    from typing import Any

    from harness_table import Table

    # The number and the text of a line, and its value.
    Item = tuple[int, str, object]

CHOOSE_TYPE = "choose its type with --column-type NAME=TYPE"
OTHER_HEADER = (
    "this table has other columns than those whose types were decided when the job was "
    "posted: post the job again"
)
TYPE_NAMES = {"i": "integer", "n": "number", "c": "decimal-comma", "b": "boolean"}
TYPE_NAMES |= {"D": "date", "d": "day-first", "m": "month-first", "v": "any"}
EXACT_TEXT = "s"
ANY = "v"
AMBIGUOUS = "a"
BYTES_CELL_START = "base64:"
# Marks for a missing number or boolean, in upper case.
GAPS = {"", "NA", "N/A", "#N/A", "NULL", "NAN", "NONE", "<NA>", "\\N", "?", ".", ".."}
GAPS |= {"-NAN", "-", "--", "\u2013", "\u2014"}
BOOLEANS = dict.fromkeys(("true", "t", "yes", "y", "1"), True)
BOOLEANS |= dict.fromkeys(("false", "f", "no", "n", "0"), False)
# The cells of a typed table that are neither digits nor strings.
WORDS: "dict[str, object]" = {"": None, "true": True, "false": False}
WORDS |= {word: float(word) for word in ("NaN", "Infinity", "-Infinity")}


class ColumnError(KeyError):
    def __str__(self) -> str:
        return str(self.args[0])


class Row(dict[str, object]):
    def __missing__(self, name: str) -> object:
        if (column := self.in_other_case(name)) is not None:
            return self[column]
        known = ", ".join(self)[:300]
        raise ColumnError(f'the table has no column "{name}"; it has: {known}')

    def get(self, name: str, *default: "Any") -> "Any":
        """Only a default of the caller's own shows that the column may be missing."""
        if default and name not in self and self.in_other_case(name) is None:
            return default[0]
        return self[name]

    def in_other_case(self, name: object) -> str | None:
        """The only column whose name differs just in its letter case."""
        wanted = str(name).lower()
        found = [key for key in self if isinstance(key, str) and key.lower() == wanted]
        return found[0] if len(found) == 1 else None


class Unreadable:
    """The cell of an ambiguous column. `GuardedRow` never returns it."""

    def __repr__(self) -> str:
        return "<ambiguous>"


UNREADABLE = Unreadable()


class GuardedRow(Row):
    """A row with an ambiguous column. Every way to read that column is an error."""

    def __getitem__(self, name: str) -> object:
        value = super().__getitem__(name)
        if value is UNREADABLE:
            raise ValueError(f'the column "{name}" is ambiguous: {CHOOSE_TYPE}')
        return value

    # With its own `__iter__`, a dictionary is copied by `__getitem__` (`dict_merge` in
    # CPython's dictobject.c). That covers `{**row}`, `dict(row)`, `copy()` and `|`.
    def __iter__(self) -> "Iterator[str]":
        return super().__iter__()

    def values(self) -> "Any":
        return dict(self).values()

    def items(self) -> "Any":
        return dict(self).items()

    def pop(self, name: str, *default: "Any") -> "Any":
        if name in self:
            self[name]
        return super().pop(name, *default)


class GuardedObject(GuardedRow):
    """An object of JSON Lines with an ambiguous field. Other objects may lack a field."""

    def get(self, name: str, *default: "Any") -> "Any":
        return super().get(name, *(default or (None,)))

    def in_other_case(self, name: object) -> None:
        """The keys of JSON are exact."""


def gap(cell: str) -> object:
    """None for a missing value. Any other cell does not fit its type."""
    if cell.strip().upper() in GAPS:
        return None
    raise ValueError(cell)


def read_text(cell: str) -> str | None:
    return cell or None


def read_integer(cell: str) -> object:
    if cell.isdigit() and cell.isascii():
        return int(cell)
    from harness_table import read

    value = None if "," in cell else read(cell.strip(), ".")
    return value if isinstance(value, int) else gap(cell)


def read_decimal(cell: str, mark: str) -> object:
    from harness_table import read

    value = read(cell.strip(), mark)
    if value is not None:
        return float(value)
    if cell.strip().lstrip("+-").lower() in ("inf", "infinity"):
        return float(cell)
    return gap(cell)


def read_number(cell: str) -> object:
    # `float` also takes `1_0`, `nan` and the digits of other scripts.
    if cell and not cell.strip("0123456789.-"):
        try:
            return float(cell)
        except ValueError:
            pass
    return read_decimal(cell, ".")


def read_boolean(cell: str) -> object:
    value = BOOLEANS.get(cell.strip().lower())
    return gap(cell) if value is None else value


def read_date(cell: str, order: str) -> object:
    from harness_dates import iso_date

    try:
        return iso_date(cell.strip(), order)
    except ValueError:
        return gap(cell)


def read_exact_text(cell: str) -> str:
    """Removes the apostrophe that keeps a spreadsheet from running a formula."""
    start = cell.lstrip("'").replace('"', " ").lstrip()
    return cell.removeprefix("'") if start.startswith(("=", "+", "-", "@")) else cell


def is_json_cell(text: str) -> bool:
    return len(text) > 2 and text[0] + text[-2:] in ("[] ", "{} ", '"" ')


def unescaped(text: str) -> str:
    """The string in a cell of a typed table."""
    if is_json_cell(text.lstrip("'")):
        return text.removeprefix("'")
    return read_exact_text(text)


def read_typed(text: str, is_quoted: bool) -> object:
    """A cell of a typed table. Raises ValueError if no result has such a cell."""
    if is_quoted:
        return decode(text) if is_json_cell(text) else unescaped(text)
    if text in WORDS:
        return WORDS[text]
    if text.startswith(BYTES_CELL_START) and len(text) % 4 == len(BYTES_CELL_START) % 4:
        try:
            return decode_base64(text.removeprefix(BYTES_CELL_START))
        except ValueError:
            pass  # It is a string that only begins like bytes.

    from harness_table import marks_of

    if not marks_of(text):
        if text.upper() in GAPS or text.lower() in ("true", "false"):
            raise ValueError(text)
        return unescaped(text)
    digits = text.removeprefix("-")
    if not "0" <= digits[:1] <= "9" or (digits[0] == "0" and digits[1:2].isdigit()):
        raise ValueError(text)
    return int(text) if digits.isdigit() else float(text)


def misfit(cell: str, letter: str) -> str:
    return (
        f'"{shortened(cell)}" does not fit the type {TYPE_NAMES[letter]}: {CHOOSE_TYPE}'
    )


READERS: "dict[str, Callable[[str], object]]" = {
    "t": read_text,
    "i": read_integer,
    "n": read_number,
    "c": lambda cell: read_decimal(cell, ","),
    "b": read_boolean,
    "D": lambda cell: read_date(cell, "D"),
    "d": lambda cell: read_date(cell, "d"),
    "m": lambda cell: read_date(cell, "m"),
    # Dates with the day first matter only to JavaScript.
    "f": read_text,
    EXACT_TEXT: lambda cell: read_exact_text(cell) or None,
    # `rows` reads such a cell again, because its quotes matter.
    ANY: lambda _: None,
    AMBIGUOUS: lambda _: UNREADABLE,
}


def expanded(runs: str) -> str:
    """`tnnn` for `t3n`."""
    letters, count = [], ""
    for char in runs:
        if char.isdigit():
            count += char
        else:
            letters.append(char * int(count or 1))
            count = ""
    return "".join(letters)


def find_typed_table(text: str, schemas: dict[str, str]) -> "tuple[Table, str] | None":
    """The schema of a typed table has the checksum of its header as it is written."""
    from zlib import crc32

    from harness_records import read_records, written_cells
    from harness_table import Table

    # Its strings keep their CR LF.
    lines = text.removesuffix("\n").split("\n")
    for letter, separator in (("c", ","), ("t", "\t")):
        end, cells = next(read_records(lines, separator), (0, []))
        header = "\n".join(lines[:end]).rstrip("\r")
        runs = schemas.get(f"{crc32(header.encode()):08x}:{letter}")
        if runs and len(cells) > 1:
            table = Table(lines, separator, may_be_exact=False)
            types = expanded(runs)
            names = written_cells(header, separator)[: len(types)]
            table.names = [unescaped(name) for name, _ in names]
            table.is_typed = True
            return table, types
    return None


def find_table(text: str) -> "tuple[Table, str]":
    """Reads the header of a task's input. Also returns a letter for each column's type."""
    from zlib import crc32

    from harness_table import NO_SEPARATOR, Table

    schemas = dict(schema.rsplit(":", 1) for schema in harness.args["values"].split())
    if '"' in text and (typed := find_typed_table(text, schemas)):
        return typed

    separators = {"c": ",", "s": ";", "t": "\t", "n": NO_SEPARATOR}
    lines = lines_of(text)
    for letter, separator in separators.items():
        if not any(key.endswith(letter) for key in schemas):
            continue
        table = Table(lines, separator, may_be_exact=separator == ",")
        checksum = crc32("\n".join(table.names).encode())
        types = expanded(schemas.get(f"{checksum:08x}:{letter}", ""))
        if len(types) == len(table.names):
            return table, types
    fail(OTHER_HEADER)


def rows(text: str) -> "Iterator[Item]":
    import harness_table
    from harness_records import written_cells

    table, types = find_table(text)
    harness_table.table = table
    table.keeps_empty |= len(types) == 1
    table.keeps_gaps = True
    columns = list(zip(table.names, [READERS[letter] for letter in types]))
    make_row = GuardedRow if AMBIGUOUS in types else Row
    has_exact_text = EXACT_TEXT in types
    for line, row_text, cells in table.records():
        harness.line_number = line
        row = make_row()
        for (name, read), cell in zip(columns, cells):
            try:
                row[name] = read(cell)
            except ValueError:
                problem = misfit(cell, types[len(row)])
                fail_in_line(line, row_text, f"column {name}: {problem}")
        if table.is_typed or (has_exact_text and '"' in row_text):
            written = written_cells(row_text, table.separator)
            for name, letter, (cell, is_quoted) in zip(table.names, types, written):
                if letter == EXACT_TEXT and is_quoted:
                    row[name] = read_exact_text(cell)
                elif letter == ANY:
                    try:
                        row[name] = read_typed(cell, is_quoted)
                    except ValueError:
                        problem = misfit(cell, ANY)
                        fail_in_line(line, row_text, f"column {name}: {problem}")
        yield line, row_text, row


def with_typed_fields(value: dict[str, object], fields: dict[str, str]) -> object:
    """Converts or guards the fields for which the submitter has decided a type."""
    from zlib import crc32

    for name, given in value.items():
        checksum = crc32(name.encode(errors="replace"))
        letter = fields.get(f"{checksum:08x}:n", "f")
        if letter == AMBIGUOUS:
            value[name] = UNREADABLE
        elif letter != "f" and isinstance(given, str):
            try:
                value[name] = READERS[letter](given)
            except ValueError:
                raise ValueError(f"field {name}: {misfit(given, letter)}") from None
    return GuardedObject(value) if UNREADABLE in value.values() else value


def line_reader(form: str) -> "Callable[[str], object]":
    """Reads a line as the arg `values` says. It raises ValueError with the whole problem."""
    kind, *schemas = form.split()
    fields = dict(schema.rsplit(":", 1) for schema in schemas)
    letter = next((key for key, name in TYPE_NAMES.items() if name == kind), "")

    def read_cell(line: str) -> object:
        try:
            return READERS[letter](line)
        except ValueError:
            raise ValueError(misfit(line, letter)) from None

    def read_json(line: str) -> object:
        try:
            value = decode(line)
        except ValueError as error:
            raise ValueError(f"it is not JSON: {error}") from None
        if fields and isinstance(value, dict):
            return with_typed_fields(value, fields)
        return value

    return read_cell if letter else read_json


def typed_lines(text: str) -> "Iterator[Item]":
    read = line_reader(harness.args["values"])
    for number, line in enumerate(lines_of(text), 1):
        if line.strip():
            try:
                value = read(line)
            except ValueError as error:
                fail_in_line(number, line, str(error))
            yield number, line, value


def map_values(function: "Callable[..., object]", text: str, gets_all: bool) -> str:
    """The lines of the values that the function makes of a task's input."""
    items: Iterable[Item]
    if harness.args.get("table") == "true":
        items = rows(text)
    elif harness.args["values"] != "text":
        items = typed_lines(text)
    else:
        items = [(number, line, line) for number, line in enumerate(lines_of(text), 1)]
    if gets_all:
        batch = [value for _, _, value in items]
        harness.line_number = 0
        return call(function, batch, text) if batch else ""
    output = []
    for number, line, value in items:
        harness.line_number = number
        try:
            output.append(call(function, value, line))
        except BaseException as error:  # noqa: BLE001
            fail_in_line(number, line, explain(error))
    harness.line_number = 0
    return "".join(output)


def reduce_values(function: "Callable[..., object]", text: str) -> str:
    lines = lines_of(text)
    # One call of the decoder is much faster than one for each line.
    return call(function, decode(f"[{','.join(lines)}]"), text)
