//! Typed tables: result files whose cells state their types, so that nothing in them is guessed
//! (docs/reference/tables.md, "Result files").
//!
//! Other programs must read them like any CSV or TSV file. So the only sign is in the quotes of the
//! header, which those programs ignore.

use crate::column_type::{Value, is_marked_formula};
use crate::doubts::needs_quotes;
use crate::record::{Cell, Record, Records};
use std::borrow::Cow;

/// How bytes begin in JSON (GUEST.md section 1, "Functions on values"). Writers of JSON never
/// escape a colon, so no string is written like this.
pub const BYTES_START: &str = r#""base64\u003a"#;
/// How bytes begin in a cell. A string with the same characters has quotes.
const BYTES_CELL_START: &str = "base64:";

/// The separator of a text that begins with the header of a typed table.
#[must_use]
pub fn typed_separator(text: &str) -> Option<u8> {
    b",\t".iter().copied().find(|separator| {
        let header = Records::new(text, *separator).next();
        header.is_some_and(|header| is_typed_header(&header))
    })
}

/// Whether a text begins with such a header, and a row that fits it. A title may have the same
/// quotes by chance.
#[must_use]
pub fn begins_typed_table(text: &str) -> bool {
    let Some(separator) = typed_separator(text) else {
        return false;
    };
    let mut records = Records::new(text, separator);
    let rows = records.next().zip(records.next());
    rows.is_some_and(|(header, row)| is_typed_row(&row, header.cells.len()))
}

/// Exactly one name has quotes that it does not need, while another has none. If the names do not
/// allow that, the header ends with an extra cell `""` instead.
pub(crate) fn is_typed_header(header: &Record<'_>) -> bool {
    let cells = header.cells.as_slice();
    if cells.len() < 2 || cells.iter().any(|cell| cell.is_padded) {
        return false;
    }
    let is_needless = |cell: &&Cell<'_>| cell.is_quoted && !needs_quotes(&cell.verbatim());
    let mut needless = cells.iter().filter(is_needless);
    let name = match (needless.next(), needless.next()) {
        (None, _) => return has_extra_cell(cells),
        (Some(name), None) => &*name.text,
        (Some(_), Some(_)) => return false,
    };

    // Some programs quote every name with a space or a sign. Others quote `ID`, which Excel would
    // take for the beginning of another format.
    let is_bare_like = |other: &Cell<'_>| {
        let is_shared = |char: char| char.is_alphanumeric() || other.text.contains(char);
        !other.is_quoted && other.text.contains(char::is_alphabetic) && name.chars().all(is_shared)
    };
    name != "ID" && cells.iter().any(is_bare_like)
}

fn has_extra_cell(header: &[Cell<'_>]) -> bool {
    let last = header.last();
    last.is_some_and(|cell| cell.is_quoted && cell.verbatim().is_empty())
}

/// The names of the columns, exactly as the function returned them.
pub(crate) fn names(header: &[Cell<'_>]) -> Vec<String> {
    let count = header.len() - usize::from(has_extra_cell(header));
    let name = |cell: &Cell<'_>| unescaped(cell.verbatim()).into_owned();
    header.iter().take(count).map(name).collect()
}

/// Whether a record is written as a typed table with so many columns writes its rows.
pub(crate) fn is_typed_row(record: &Record<'_>, columns: usize) -> bool {
    record.cells.len() == columns && record.cells.iter().all(|cell| read(cell).is_some())
}

/// `None` for a cell that no result has, such as `NA` or `007` without quotes.
pub(crate) fn read<'a>(cell: &'a Cell<'_>) -> Option<Value<'a>> {
    let text = cell.verbatim();
    if !cell.is_quoted {
        return read_bare(&cell.text);
    }
    Some(if is_json_cell(&text) {
        Value::Json(text)
    } else {
        Value::Text(unescaped(text))
    })
}

pub(crate) fn read_bare(cell: &str) -> Option<Value<'_>> {
    if let Some(json) = bytes_in_cell(cell) {
        return Some(Value::Json(json.into()));
    }
    let digits = cell.strip_prefix('-').unwrap_or(cell);
    let is_number = match digits.as_bytes() {
        [b'0', b'0'..=b'9', ..] => false,
        [b'0'..=b'9', ..] => cell.parse::<f64>().is_ok(),
        _ => digits == "Infinity" || cell == "NaN",
    };
    match cell {
        "" => Some(Value::Null),
        "true" | "false" => Some(Value::Boolean(cell == "true")),
        _ if digits.bytes().all(|byte| byte.is_ascii_digit()) && is_number => {
            Some(Value::Integer(cell.into()))
        }
        _ if is_number => cell.parse().ok().map(Value::Number),
        _ if needs_quotes(cell) => None,
        _ => Some(Value::Text(unescaped(cell.into()))),
    }
}

/// Whether a cell has a value as JSON. A space follows that value, which readers of JSON ignore,
/// and tells it from a string with the same characters.
#[must_use]
pub fn is_json_cell(text: &str) -> bool {
    matches!(
        text.as_bytes(),
        [b'[', .., b']', b' '] | [b'{', .., b'}', b' '] | [b'"', .., b'"', b' ']
    )
}

/// Whether a cell has bytes, in base64 with padding (RFC 4648, section 4).
#[must_use]
pub fn is_bytes_cell(text: &str) -> bool {
    let is_digit = |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'+' | b'/');
    text.strip_prefix(BYTES_CELL_START).is_some_and(|padded| {
        let digits = padded.trim_end_matches('=');
        padded.len() == digits.len().next_multiple_of(4)
            && digits.len() % 4 != 1
            && digits.bytes().all(is_digit)
    })
}

/// The bytes of such a cell as JSON.
#[must_use]
pub fn bytes_in_cell(text: &str) -> Option<String> {
    let digits = text.strip_prefix(BYTES_CELL_START)?;
    is_bytes_cell(text).then(|| format!("{BYTES_START}{digits}\""))
}

/// Whether a text begins with an apostrophe that is not part of its value.
fn is_escaped(text: &str) -> bool {
    text.starts_with('\'')
        && (is_marked_formula(text) || is_json_cell(text.trim_start_matches('\'')))
}

fn unescaped(mut text: Cow<'_, str>) -> Cow<'_, str> {
    if is_escaped(&text) {
        text.to_mut().remove(0);
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn headers_that_other_programs_write_are_not_typed() {
        for header in [
            "a,\"b\"",
            "\"a\"\tb\t\"2024\"",
            "first name,\"last name\"",
            "value,\"\"",
        ] {
            assert!(typed_separator(header).is_some(), "{header}");
        }
        for header in [
            "a,b",
            "\"a\"",
            "\"a\",\"b\"",
            "\"a\",\"b\",\"\"",
            "\"a\",\"b\",c",
            ",\"a\"",
            "\"a\",2024",
            "a, \"b\"",
            "a,\"b, c\"",
            "a,\"last name\"",
            "\"ID\",a",
            "a;\"b\"",
        ] {
            assert_eq!(typed_separator(header), None, "{header}");
        }
    }
}
