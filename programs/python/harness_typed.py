"""Calls functions on values: `map_value` or `map_batch`, and `reduce_values`.

The rules for cells and schemas are those of `column_type.rs` and `schema.rs` in the crate
`tables`.
"""

import harness
from harness import call, explain, fail, fail_in_line, lines_of, shortened
from harness_codec import decode

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Iterator
    from typing import Any, NoReturn

    from harness_table import Table

    # The number and the text of a line, and its value.
    Item = tuple[int, str, object]

CHOOSE_TYPE = "choose its type with --column-type NAME=TYPE"
OTHER_HEADER = (
    "this table has other columns than those whose types were decided when the job was "
    "posted: post the job again"
)
TYPE_NAMES = {"i": "integer", "n": "number", "c": "decimal-comma", "b": "boolean"}
AMBIGUOUS = "a"
# Marks for a missing number or boolean, in upper case.
GAPS = {"", "NA", "N/A", "#N/A", "NULL", "NAN", "NONE", "<NA>", "\\N", "?", ".", ".."}
GAPS |= {"-", "--", "\u2013", "\u2014"}
BOOLEANS = dict.fromkeys(("true", "t", "yes", "y", "1"), True)
BOOLEANS |= dict.fromkeys(("false", "f", "no", "n", "0"), False)


class ColumnError(KeyError):
    def __str__(self) -> str:
        return str(self.args[0])


class Row(dict[str, object]):
    def __missing__(self, name: str) -> "NoReturn":
        known = ", ".join(self)[:300]
        raise ColumnError(f'the table has no column "{name}"; it has: {known}')

    def get(self, name: str, *default: "Any") -> "Any":
        """Only a default of the caller's own shows that the column may be missing."""
        return default[0] if default and name not in self else self[name]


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


READERS: "dict[str, Callable[[str], object]]" = {
    "t": read_text,
    "i": read_integer,
    "n": read_number,
    "c": lambda cell: read_decimal(cell, ","),
    "b": read_boolean,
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


def find_table(text: str) -> "tuple[Table, str]":
    """Reads the header of a task's input. Also returns a letter for each column's type."""
    from zlib import crc32

    from harness_table import NO_SEPARATOR, Table

    schemas = dict(schema.rsplit(":", 1) for schema in harness.args["values"].split())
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

    table, types = find_table(text)
    harness_table.table = table
    table.keeps_empty |= len(types) == 1
    table.warn_of_header()
    columns = list(zip(table.names, [READERS[letter] for letter in types]))
    make_row = GuardedRow if AMBIGUOUS in types else Row
    for count, (line, row_text, cells) in enumerate(table.records()):
        harness.line_number = line
        table.warn_of_row(row_text, cells, count == 0)
        row = make_row()
        for (name, read), cell in zip(columns, cells):
            try:
                row[name] = read(cell)
            except ValueError:
                wanted = TYPE_NAMES[types[len(row)]]
                problem = f'"{shortened(cell)}" does not fit the type {wanted}'
                fail_in_line(line, row_text, f"column {name}: {problem}: {CHOOSE_TYPE}")
        yield line, row_text, row


def json_lines(text: str) -> "Iterator[Item]":
    for number, line in enumerate(lines_of(text), 1):
        if line.strip():
            try:
                value = decode(line)
            except ValueError as error:
                fail_in_line(number, line, f"it is not JSON: {error}")
            yield number, line, value


def map_values(function: "Callable[..., object]", text: str, gets_all: bool) -> str:
    """The lines of the values that the function makes of a task's input."""
    items: Iterable[Item]
    if harness.args.get("table") == "true":
        items = rows(text)
    elif harness.args["values"] == "json":
        items = json_lines(text)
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
