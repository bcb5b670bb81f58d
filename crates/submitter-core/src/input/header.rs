//! Makes a table begin with its header, which is in the row that the user names or is guessed.

use super::doubt::DoubtfulLine;
use super::notes::Remark;
use super::options::ReadOptions;
use super::place::ChunkPlace;
use super::survey::Example;
use super::{InputProblem, json};
use shared::job::split::csv_header_len;
use tables::{HeaderDoubt, SAMPLE_ROWS, Table};

/// Removes what stands above the header from `head`, the first piece of a file, and tells `place`.
pub(super) fn move_to_start(
    head: &mut Vec<u8>,
    place: &mut ChunkPlace,
    options: ReadOptions,
    mut note: impl FnMut(Remark),
) -> Result<(), InputProblem> {
    let row = options.header_row;
    let is_our_own = |text: &str| tables::is_exact(text) || tables::begins_typed_table(text);
    if head.is_empty() || (row.is_none() && is_our_own(&String::from_utf8_lossy(head))) {
        return Ok(());
    }
    let above = match row {
        Some(0) => 0,
        Some(row) => before_row(head, row)?,
        None => before_header(head),
    };
    if json::is_json(head) || json::is_json(head.split_at(above).1) {
        return Err(InputProblem::Json);
    }
    if row == Some(0) {
        add_header(head);
        place.lines_added = 1;
        return Ok(());
    }

    place.lines_above = head.drain(..above).filter(|byte| *byte == b'\n').count() as u64;
    if above > 0 {
        note(Remark::RowsAboveHeader);
    }
    if add_cell_above_row_names(head) {
        note(Remark::RowNames);
    }
    if row.is_none() && !options.accepts_doubts {
        check_guess(&String::from_utf8_lossy(head), place)?;
    }
    Ok(())
}

fn check_guess(text: &str, place: &ChunkPlace) -> Result<(), DoubtfulLine> {
    let Some(doubt) = HeaderDoubt::of(&Table::new(text)) else {
        return Ok(());
    };
    let first_line = text.lines().next().unwrap_or_default();
    Err(DoubtfulLine {
        doubt: doubt.into(),
        place: Example::new(place, 1, &first_line.replace('\t', " ")),
    })
}

/// Names the columns `column 1`, `column 2` and so on.
fn add_header(head: &mut Vec<u8>) {
    let text = String::from_utf8_lossy(head);
    let table = Table::new(text.trim_start_matches(['\r', '\n']));
    let widths = table.records().take(SAMPLE_ROWS).map(|row| row.width());
    let width = widths.fold(table.names.len(), usize::max);

    let names: Vec<String> = (1..=width).map(|at| format!("column {at}")).collect();
    let header = names.join(&char::from(table.body.separator).to_string()) + "\n";
    head.splice(..0, header.into_bytes());
}

/// Length of the rows above `row`.
fn before_row(head: &[u8], row: u32) -> Result<usize, InputProblem> {
    let mut rest = head;
    for _ in (1..row).take(head.len()) {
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
