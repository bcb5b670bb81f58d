//! Makes a table begin with its header, which is in the row that the user names or is guessed.

use super::notes::Remark;
use super::{InputProblem, json};
use shared::job::split::csv_header_len;
use std::num::NonZeroU32;
use tables::{SAMPLE_ROWS, Table};

/// Removes what stands above the header from `head`, the first piece of a file. Returns the number
/// of removed lines.
pub(super) fn move_to_start(
    head: &mut Vec<u8>,
    row: Option<NonZeroU32>,
    mut note: impl FnMut(Remark),
) -> Result<u64, InputProblem> {
    if head.is_empty() || (row.is_none() && tables::is_exact(&String::from_utf8_lossy(head))) {
        return Ok(0);
    }
    let above = match row {
        Some(row) => before_row(head, row)?,
        None => before_header(head),
    };
    if json::is_json(head) || json::is_json(head.split_at(above).1) {
        return Err(InputProblem::Json);
    }
    let lines = head.drain(..above).filter(|byte| *byte == b'\n').count();
    if above > 0 {
        note(Remark::RowsAboveHeader);
    }
    if add_cell_above_row_names(head) {
        note(Remark::RowNames);
    }
    if row.is_none() && has_unnamed_column(head) {
        note(Remark::UnnamedColumn);
    }
    if Table::new(&String::from_utf8_lossy(head)).may_have_more_columns() {
        note(Remark::OneColumn);
    }
    Ok(lines as u64)
}

/// Length of the rows above `row`.
fn before_row(head: &[u8], row: NonZeroU32) -> Result<usize, InputProblem> {
    let mut rest = head;
    for _ in (1..row.get()).take(head.len()) {
        rest = rest.split_at(csv_header_len(rest)).1;
    }
    if is_empty_row(rest.split_at(csv_header_len(rest)).0) {
        return Err(InputProblem::NoHeader(row));
    }
    Ok(head.len() - rest.len())
}

fn is_empty_row(row: &[u8]) -> bool {
    row.iter()
        .all(|byte| b",;".contains(byte) || byte.is_ascii_whitespace())
}

/// Whether data stands below an empty cell of the header, as it does below a title. pandas and R
/// leave the first cell empty on purpose.
fn has_unnamed_column(head: &[u8]) -> bool {
    let text = String::from_utf8_lossy(head);
    let table = Table::new(&text);
    table.records().take(SAMPLE_ROWS).any(|row| {
        let mut cells = table.header.iter().zip(row.texts()).skip(1);
        cells.any(|(name, cell)| name.is_empty() && !cell.is_empty())
    })
}

/// Gives the header an empty first cell if it has none above the names of the rows. Returns whether
/// it did so.
fn add_cell_above_row_names(head: &mut Vec<u8>) -> bool {
    let separator = tables::separator_before_header(&String::from_utf8_lossy(head));
    head.splice(..0, separator);
    separator.is_some()
}

/// Length of what stands above the header in a text that begins with `head`: empty rows, titles,
/// comments, and the line `sep=;` that tells Excel the separator.
fn before_header(head: &[u8]) -> usize {
    let mut len = 0;
    for line in head.split_inclusive(|byte| *byte == b'\n') {
        let row = line.trim_ascii_end();
        let is_separator_line = matches!(row, [b's' | b'S', b'e' | b'E', b'p' | b'P', b'=', _]);
        if !line.ends_with(b"\n") || !is_empty_row(row) && !is_separator_line {
            break;
        }
        len += line.len();
    }
    let (_, rest) = head.split_at(len);
    let titles = tables::lines_above_header(&String::from_utf8_lossy(rest));
    let titles = rest.split_inclusive(|byte| *byte == b'\n').take(titles);
    len + titles.map(<[u8]>::len).sum::<usize>()
}
