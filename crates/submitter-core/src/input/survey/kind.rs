//! Tells tables from other text, by the name of a file or else by its beginning.

use super::super::json::is_json;
use shared::text::json::is_value;
use tables::{NO_SEPARATOR, SAMPLE_ROWS, Table};

const TABLE_ENDINGS: [&str; 5] = ["csv", "tsv", "tab", "xlsx", "xlsm"];
const JSON_ENDINGS: [&str; 3] = ["jsonl", "ndjson", "json"];
const PACKED_ENDINGS: [&str; 4] = ["gz", "zst", "xz", "bz2"];

/// Whether files with these names are tables. `head` returns whole lines from the beginning of the
/// first one, and is called only if no name tells.
pub fn is_table(names: &[String], head: impl FnOnce() -> Vec<u8>) -> bool {
    if names.iter().any(|name| has_table_name(name)) {
        return true;
    }
    !names.iter().any(|name| has_json_name(name)) && looks_like_table(&head())
}

/// Like [`is_table`], for a user who has named a column. That may also be a field of JSON objects.
pub fn may_be_table(names: &[String], head: impl FnOnce() -> Vec<u8>) -> bool {
    if names.iter().any(|name| has_table_name(name)) {
        return true;
    }
    let is_other = |head: Vec<u8>| head.is_empty() || is_json(&head);
    !(names.iter().any(|name| has_json_name(name)) || is_other(head()))
}

fn has_table_name(name: &str) -> bool {
    TABLE_ENDINGS.contains(&ending(name).as_str())
}

pub(super) fn has_json_name(name: &str) -> bool {
    JSON_ENDINGS.contains(&ending(name).as_str())
}

/// In lower case, and without that of a compressed file.
fn ending(name: &str) -> String {
    let name = name.to_ascii_lowercase();
    let mut endings = name
        .split('.')
        .skip(1)
        .collect::<Vec<_>>()
        .into_iter()
        .rev();
    let ending = endings.find(|ending| !PACKED_ENDINGS.contains(ending));
    ending.unwrap_or_default().to_owned()
}

/// Whether a header of several words stands above rows of the same width.
fn looks_like_table(head: &[u8]) -> bool {
    let text = String::from_utf8_lossy(head);
    if tables::is_exact(&text) {
        return true;
    }
    let titles = text
        .split_inclusive('\n')
        .take(tables::lines_above_header(&text));
    let (_, text) = text.split_at(titles.map(str::len).sum());
    let table = Table::new(text);
    let separator = table.body.separator;
    if separator == NO_SEPARATOR || is_json(head) || has_only_json(head) {
        return false;
    }
    let rows: Vec<_> = table.records().take(SAMPLE_ROWS).collect();
    let whole_rows = rows
        .iter()
        .filter(|row| row.cells.len() == table.names.len());
    let first_line = text.lines().next().unwrap_or_default();
    // Prose has a space after its commas.
    let is_prose = first_line.contains(&format!("{} ", char::from(separator)))
        && !table.number_columns().contains(&true);
    tables::begins_with_header(text) && !is_prose && 10 * whole_rows.count() > 9 * rows.len()
}

/// The values of an earlier job may be lists among other values.
fn has_only_json(head: &[u8]) -> bool {
    String::from_utf8_lossy(head).lines().all(is_value)
}
