//! Result files that have only lists (docs/reference/tables.md, "Result files"). They have no
//! header, so their first rows must show what they are, in a way that other programs ignore.
//!
//! The sign is a pattern of needless marks on the first cells: quotes around a word, or a space
//! before a number. Rows with too few such cells end with an extra, blank cell instead.

use shared::text::json;
use std::collections::BTreeSet;
use std::io::{self, BufRead, Read as _};
use tables::{
    Cell, ColumnType, Record, Records, SAMPLE_ROWS, Value, is_bytes_cell, may_label_other_row,
    needs_quotes,
};

/// Which cells are marked. This start of the Thue-Morse sequence has no period, so it does not
/// follow the rows or the columns of a table, as the quotes of other programs do.
const PATTERN: [bool; 8] = [true, false, false, true, false, true, true, false];
/// With fewer cells, the pattern could be a quoted header.
const FEWEST_CARRIERS: usize = 4;
/// The extra cell of the first row. That of the other rows is empty.
pub(super) const EXTRA_CELL: &str = "\"  \"";
/// The row of a list without items. Readers would skip an empty line.
pub(super) const EMPTY_LIST: &str = "\"\"";
/// The sign is in the first row, and in those that end within so many bytes.
const SIGN_BYTES: usize = 64 << 10;
/// More than a task can read. This ends a row whose quote is never closed.
const MAX_ROW_BYTES: usize = 32 << 20;

/// What the first rows say about a file of lists.
#[derive(Debug, Clone, Copy)]
pub(crate) struct ListFile {
    separator: u8,
    has_extra_cell: bool,
    /// Most items of these rows.
    width: usize,
}

/// The cells that the pattern counts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Carriers {
    /// They are tried first, because every reader of CSV removes their quotes.
    Words,
    WordsAndNumbers,
}

/// A cell that means the same with and without a mark.
struct Carrier<'a> {
    column: usize,
    text: &'a str,
    is_number: bool,
    is_marked: bool,
}

impl ListFile {
    /// Reads the first rows of a file into `head`. Returns `None` unless they have the sign.
    pub(crate) fn find(source: &mut impl BufRead, head: &mut Vec<u8>) -> io::Result<Option<Self>> {
        // The first cell of such a file has quotes if it is a word. JSON may be one huge line.
        if matches!(source.fill_buf()?, [b'[' | b'{', ..]) {
            return Ok(None);
        }

        let mut rows = Vec::new();
        while !is_past_sign(rows.len(), head.len()) {
            let row = read_row(source)?;
            head.extend_from_slice(&row);
            if row.is_empty() || (!rows.is_empty() && head.len() > SIGN_BYTES) {
                break;
            }
            rows.push(String::from_utf8_lossy(&row).into_owned());
        }

        if let Some(first) = rows.first_mut().filter(|row| row.starts_with('\u{feff}')) {
            first.remove(0);
        }
        Ok(Self::of_rows(&rows))
    }

    fn of_rows(rows: &[String]) -> Option<Self> {
        let records: Vec<_> = rows.iter().filter_map(|row| record_of(row)).collect();
        let has_extra_cell = has_extra_cell(&records);
        let has_sign = has_extra_cell || Carriers::ALL.iter().any(|of| of.have_pattern(&records));
        let cells = records.iter().map(|record| record.cells.len()).max()?;
        if !has_sign {
            return None;
        }

        Some(Self {
            separator: rows
                .iter()
                .find_map(|row| separator_of(row))
                .unwrap_or(b','),
            has_extra_cell,
            width: cells - usize::from(has_extra_cell),
        })
    }

    /// The header of a typed table with the names `column 1`, `column 2` and so on.
    pub(crate) fn header(self) -> String {
        let numbers = 1..=self.width.max(1);
        let mut names: Vec<String> = numbers.map(|at| format!("column {at}")).collect();
        if self.has_extra_cell {
            names.push("\"\"".to_owned());
        } else if let [_, .., last] = names.as_mut_slice() {
            *last = format!("\"{last}\"");
        }
        names.join(&char::from(self.separator).to_string()) + "\n"
    }

    /// The list in a row that is not blank, as JSON. `None` if no result has such a row.
    pub(crate) fn list_in(self, row: &str) -> Option<String> {
        let record = record_of(row).filter(|record| !record.has_open_quote)?;
        let mut len = record.cells.len();
        if self.has_extra_cell || record.text == EMPTY_LIST {
            len -= 1;
        }

        if record.width() > len {
            return None;
        }
        let items: Option<Vec<String>> = (0..len).map(|at| item_in(&record, at)).collect();
        Some(format!("[{}]", items?.join(",")))
    }
}

/// Whether the sign cannot be in the row that follows so many rows and bytes.
pub(super) const fn is_past_sign(rows: usize, bytes: usize) -> bool {
    rows >= SAMPLE_ROWS || bytes >= SIGN_BYTES
}

/// The first rows of a file with the pattern. `None` if they cannot show it. Their cells are as
/// they are written.
pub(super) fn with_pattern(rows: &[Vec<String>], separator: &str) -> Option<String> {
    Carriers::ALL.into_iter().find_map(|carriers| {
        let mut rows = rows.to_vec();
        let cells = rows.iter_mut().flatten();
        let cells = cells.filter(|cell| is_word(cell) || carriers.has_number(cell));
        for (cell, is_marked) in cells.zip(PATTERN) {
            if is_marked && is_word(cell) {
                *cell = format!("\"{cell}\"");
            } else if is_marked {
                cell.insert(0, ' ');
            }
        }

        let line = |row: &Vec<String>| match row.as_slice() {
            [] => format!("{EMPTY_LIST}\n"),
            cells => cells.join(separator) + "\n",
        };
        let head: String = rows.iter().map(line).collect();
        let found = ListFile::find(&mut head.as_bytes(), &mut Vec::new());
        let found = found.ok().flatten()?;
        // A blank string at the end of the first row may look like the extra cell.
        (!found.has_extra_cell).then_some(head)
    })
}

/// Whether quotes around a cell change nothing, and are not written for another reason.
pub(super) fn is_word(cell: &str) -> bool {
    !(needs_quotes(cell) || may_label_other_row(cell) || is_bytes_cell(cell))
}

/// Reads up to the next line feed outside quotes. The row is empty at the end of the file.
pub(crate) fn read_row(source: &mut impl BufRead) -> io::Result<Vec<u8>> {
    let mut source = source.take(MAX_ROW_BYTES as u64);
    let mut row = Vec::new();
    let mut is_in_quotes = false;
    loop {
        let len = source.read_until(b'\n', &mut row)?;
        for byte in row.iter().rev().take(len) {
            is_in_quotes ^= *byte == b'"';
        }
        if len == 0 || !is_in_quotes {
            return Ok(row);
        }
    }
}

impl Carriers {
    const ALL: [Self; 2] = [Self::Words, Self::WordsAndNumbers];

    fn has_number(self, cell: &str) -> bool {
        self == Self::WordsAndNumbers && cell.parse().is_ok_and(f64::is_finite)
    }

    fn carrier<'a>(self, column: usize, cell: &'a Cell<'_>) -> Option<Carrier<'a>> {
        let is_number = !cell.is_quoted && self.has_number(&cell.text);
        if !is_number && !is_word(&cell.exact_text()) {
            return None;
        }
        Some(Carrier {
            column,
            text: &cell.text,
            is_number,
            is_marked: cell.is_quoted || (is_number && cell.is_padded),
        })
    }

    fn have_pattern(self, records: &[Record<'_>]) -> bool {
        let cells = records.iter().flat_map(|row| row.cells.iter().enumerate());
        let carriers = cells.filter_map(|(column, cell)| self.carrier(column, cell));
        let expected = PATTERN.into_iter().chain(std::iter::repeat(false));

        let mut first = Vec::new();
        for (carrier, is_marked) in carriers.zip(expected) {
            if carrier.is_marked != is_marked {
                return false;
            }
            if first.len() < PATTERN.len() {
                first.push(carrier);
            }
        }
        first.len() >= FEWEST_CARRIERS && !may_be_by_chance(&first)
    }
}

/// Whether a habit of other programs explains which of these cells are marked.
fn may_be_by_chance(carriers: &[Carrier<'_>]) -> bool {
    let (marked, bare): (Vec<_>, Vec<_>) = carriers.iter().partition(|cell| cell.is_marked);
    let bare_columns: BTreeSet<usize> = bare.iter().map(|cell| cell.column).collect();
    let follows_columns = marked
        .iter()
        .all(|cell| !bare_columns.contains(&cell.column));

    // Some programs align short numbers, or quote each word that has a space or a sign.
    let is_like = |cell: &Carrier<'_>, other: &Carrier<'_>| {
        if cell.is_number {
            return other.is_number && cell.text.len() >= other.text.len();
        }
        let is_shared = |char: char| char.is_alphanumeric() || other.text.contains(char);
        !other.is_number && cell.text.chars().all(is_shared)
    };
    let has_bare_twin = |cell: &&Carrier<'_>| bare.iter().any(|other| is_like(cell, other));
    (follows_columns && carriers.len() < PATTERN.len()) || !marked.iter().any(has_bare_twin)
}

fn has_extra_cell(records: &[Record<'_>]) -> bool {
    let Some(first) = records.first() else {
        return false;
    };
    // Some programs quote every name, also a blank one.
    let is_marked = |cell: &Cell<'_>| cell.is_quoted && is_word(&cell.exact_text());
    let last = first.cells.last().map(Cell::exact_text);
    last.is_some_and(|last| last == EXTRA_CELL.trim_matches('"'))
        && !first.cells.iter().skip(1).any(is_marked)
        && records.iter().all(|row| row.width() < row.cells.len())
}

/// `None` for a row with one cell. Cells that contain a comma or a tab have quotes in both formats.
fn separator_of(row: &str) -> Option<u8> {
    let mut outside_quotes = row.split('"').step_by(2).flat_map(str::bytes);
    outside_quotes.find(|byte| matches!(byte, b',' | b'\t'))
}

fn record_of(row: &str) -> Option<Record<'_>> {
    Records::new(row, separator_of(row).unwrap_or(b',')).next()
}

fn item_in(record: &Record<'_>, column: usize) -> Option<String> {
    let item = match ColumnType::Any.read_in(record, column)? {
        Value::Null => return Some("null".to_owned()),
        Value::Text(text) => return Some(json::string(&text)),
        Value::Json(text) => text.trim().to_owned(),
        Value::Integer(_) | Value::Number(_) | Value::Boolean(_) => record.cell(column).to_owned(),
    };
    (json::is_value(&item) && !item.contains('\n')).then_some(item)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn is_list_file(text: &str) -> bool {
        let found = ListFile::find(&mut text.as_bytes(), &mut Vec::new());
        found.unwrap().is_some()
    }

    #[test]
    fn tables_that_other_programs_write_have_no_sign() {
        for text in ["\"a\",b\nc,\"d\"\n", " 1\t2\n3\t 4\n", "a,\"  \"\nb,\n"] {
            assert!(is_list_file(text), "{text}");
        }
        for text in [
            "",
            "a,b\nc,d\n",
            "\"a\",\"b\"\nc,d\n",
            "\"a\"\nb\nc\n",
            "\"id\",a,b\n\"x\",y,z\n",
            "\"first name\",age\nAnn,3\n\"New York\",4\n",
            "\"a\",b\nc,\"d\"\n\"e\",f\n",
            " 5\n12\n13\n 4\n11\n 3\n 2\n10\n",
            "\"a\",\"b\",\"  \"\n1,2,\n",
            "a,\"  \"\n1,2\n",
        ] {
            assert!(!is_list_file(text), "{text}");
        }
    }
}
