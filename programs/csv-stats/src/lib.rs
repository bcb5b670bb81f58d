//! Describes each column of a table: how many numbers, texts and empty cells it has, and the
//! minimum, maximum, sum and mean of its numbers.
//!
//! Map describes the columns of its part of a file, reduce adds up descriptions. Both write the
//! same lines, so reduce can read its own output (the program is associative). Columns of different
//! files belong together when their names are equal.

mod cells;
mod column;
mod decimal;

use cells::Cells;
use column::Column;
use guest::{Args, Problem, without_mark};
use std::collections::BTreeMap;
use tables::{EMPTY_CELL, Marks, RowDoubt, Table, is_amount};

const AMOUNT: &str = "amounts like (3.25), 3.25- or $12 count as texts, and are left out of the sum; write them like -3.25";

/// Describes the columns of a text whose first record is the header. The split `csv` repeats the
/// header of a file in each of its tasks.
///
/// # Errors
/// If quotes have joined rows of a table with tabs. An empty text is a table without columns.
pub fn map(_: &Args, input: &[u8]) -> Result<Vec<u8>, Problem> {
    check_quotes(without_mark(input))?;
    Ok(describe(input, |warning| eprintln!("csv-stats: {warning}")))
}

fn check_quotes(text: &[u8]) -> Result<(), String> {
    if !text.contains(&b'\t') || !text.contains(&b'"') {
        return Ok(());
    }
    let text = String::from_utf8_lossy(text);
    let table = Table::new(&text);
    table.records().try_for_each(|record| {
        let checked = table.check_quotes(&record);
        checked.map_err(|problem| format!("line {} of this task's input: {problem}", record.line))
    })
}

fn describe(input: &[u8], mut warn: impl FnMut(&str)) -> Vec<u8> {
    let text = without_mark(input);
    if text.is_empty() {
        return Vec::new();
    }
    // Checking a text is much faster than converting it.
    let text = str::from_utf8(text).map_or_else(|_| String::from_utf8_lossy(text), Into::into);
    let table = Table::new(&text);
    if let Some(warning) = table.header_warning() {
        warn(warning);
    }
    let mut columns = vec![Cells::default(); table.names.len()];
    // Each warning with the first line that causes it.
    let mut doubts = BTreeMap::new();
    let has_numbers = table.number_columns();
    // Line and column of the first empty cell among numbers. The result counts all of them.
    let mut first_empty = None;
    // For each column, the line of the first amount that is not read as a number.
    let mut amounts = BTreeMap::new();
    for record in table.records() {
        for (at, column) in columns.iter_mut().enumerate() {
            // An exact table keeps the spaces around a number.
            let cell = record.cell(at).trim_ascii();
            let is_among_numbers = has_numbers.get(at) == Some(&true);
            if is_amount(cell, is_among_numbers) {
                amounts.entry(at).or_insert(record.line);
            }
            column.add(cell, &table);
            if cell.is_empty() && first_empty.is_none() && is_among_numbers {
                first_empty = table.names.get(at).map(|name| (record.line, name));
            }
        }
        let doubt = if record.width() > columns.len() {
            Some("this row has more fields than the header; these are left out")
        } else {
            table.doubt(&record).map(RowDoubt::warning)
        };
        if let Some(doubt) = doubt {
            doubts.entry(doubt).or_insert(record.line);
        }
    }
    let empty = first_empty.map(|(line, name)| (format!("column {name}: {EMPTY_CELL}"), line));
    let doubts = doubts
        .into_iter()
        .map(|(doubt, line)| (doubt.to_owned(), line));
    let amounts = amounts.into_iter().filter_map(|(at, line)| {
        Some((format!("column {}: {AMOUNT}", table.names.get(at)?), line))
    });
    for (doubt, line) in doubts.chain(empty).chain(amounts) {
        // The submitter turns this into the line of the file.
        warn(&format!("line {line} of this task's input: {doubt}"));
    }
    let marks = Marks::of_columns(columns.iter().map(|cells| cells.shown));
    let described = table.names.iter().zip(columns).map(|(name, cells)| {
        let (column, doubt) = cells.finish(marks, &table);
        if let Some(doubt) = doubt {
            warn(&format!("{name}: {doubt}"));
        }
        (name, column)
    });
    column::lines(&described.collect::<Vec<_>>())
}

/// Adds up descriptions that map and reduce wrote. The columns stay in the order in which they
/// first occur.
///
/// # Errors
/// If the input is anything else.
pub fn reduce(_: &Args, input: &[u8]) -> Result<Vec<u8>, Problem> {
    let text = std::str::from_utf8(input).map_err(|_| "the input of reduce is not UTF-8")?;
    let mut columns: Vec<(&str, Column)> = Vec::new();
    let mut places = BTreeMap::new();
    for (line, number) in text.lines().zip(1_u64..) {
        if line == column::HEADER {
            continue;
        }
        let (name, part) = Column::read(line)
            .ok_or_else(|| format!("line {number} of the input of reduce describes no column"))?;
        let place = *places.entry(name).or_insert(columns.len());
        match columns.get_mut(place) {
            Some((_, column)) => column.merge(&part),
            None => columns.push((name, part)),
        }
    }
    Ok(column::lines(&columns))
}

#[cfg(test)]
mod tests;
