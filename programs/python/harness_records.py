"""Cuts lines into records and cells, as `record.rs` and `quote.rs` in the crate `tables`."""

import _csv  # `csv` imports `re`, which takes as long as the start of Python.

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Iterator


def read_records(lines: list[str], separator: str) -> "Iterator[tuple[int, list[str]]]":
    """The cells of each record, after the number of its last line."""
    _csv.field_size_limit(2**31 - 1)
    end = 0
    while end < len(lines):
        start = end
        rest = (lines[at] + "\n" for at in range(start, len(lines)))
        reader = _csv.reader(
            rest, delimiter=separator, skipinitialspace=True, strict=True
        )
        try:
            for cells in reader:
                end = start + reader.line_num
                yield end, cells
        except _csv.Error:  # This record has a quote that is text, or a CR.
            end, cells = read_slowly(lines, end, separator)
            yield end, cells


def read_slowly(lines: list[str], at: int, separator: str) -> tuple[int, list[str]]:
    """Reads the record that begins at the line with this index."""
    cells, rest = [], lines[at]
    while True:
        rest = rest.lstrip(" ")
        if rest.startswith('"') and (found := enclosed(lines, at, rest, separator)):
            cell, at, rest = found
            _, has_more, rest = rest.partition(separator)
        else:
            cell, has_more, rest = rest.partition(separator)
        cells.append(cell)
        if not has_more:
            return at + 1, cells


def enclosed(
    lines: list[str], at: int, rest: str, separator: str
) -> tuple[str, int, str] | None:
    """The quoted cell that begins `rest`, the index of its last line, and what follows.

    None unless the quote is closed at the end of a cell.
    """
    parts, rest = [], rest[1:]
    while True:
        part, quote, rest = rest.partition('"')
        parts.append(part)
        if not quote:
            at += 1
            if at == len(lines):
                return None
            parts.append("\n")
            rest = lines[at]
        elif rest.startswith('"'):
            parts.append('"')
            rest = rest[1:]
        elif rest.partition(separator)[0].strip():
            return None
        else:
            return "".join(parts), at, rest


def written_cells(text: str, separator: str) -> list[tuple[str, bool]]:
    """The text of each cell of one record, and whether it has quotes."""
    cells = []
    has_more = separator
    while has_more:
        text = text.lstrip(" ")
        found = text.startswith('"') and enclosed([text], 0, text, separator)
        bare, has_more, text = (found[2] if found else text).partition(separator)
        cells.append((found[0], True) if found else (bare.strip(" \t\r"), False))
    return cells
