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
use tables::{Mark, NumberStyle, Table};

/// Describes the columns of a text whose first record is the header. The split `csv` repeats the
/// header of a file in each of its tasks.
///
/// # Errors
/// If a cell may be in the wrong column. An empty text is a table without columns.
pub fn map(args: &Args, input: &[u8]) -> Result<Vec<u8>, Problem> {
    let mark = match args.text("decimal-mark") {
        Ok("point") => Some(Mark::Point),
        Ok("comma") => Some(Mark::Comma),
        _ => None,
    };
    let warn = |warning: &str| eprintln!("csv-stats: {warning}");
    Ok(describe(input, mark, warn)?)
}

fn describe(
    input: &[u8],
    mark: Option<Mark>,
    mut warn: impl FnMut(&str),
) -> Result<Vec<u8>, String> {
    let text = without_mark(input);
    if text.is_empty() {
        return Ok(Vec::new());
    }
    // Checking a text is much faster than converting it.
    let text = str::from_utf8(text).map_or_else(|_| String::from_utf8_lossy(text), Into::into);
    let table = Table::new(&text);
    let mut columns = vec![Cells::default(); table.names.len()];
    let has_numbers = table.number_columns();
    for record in table.records() {
        let checked = table.check(&record);
        checked.map_err(|problem| format!("{}{problem}", place(record.line)))?;
        for (at, (column, has_numbers)) in columns.iter_mut().zip(&has_numbers).enumerate() {
            // An exact table keeps the spaces around a number.
            column.add(record.cell(at).trim_ascii(), record.line, *has_numbers);
        }
    }

    let numbers = columns.iter().map(|cells| &cells.numbers);
    let style = NumberStyle::of(numbers, table.body.separator, table.is_exact());
    let described = table.names.iter().zip(columns).map(|(name, cells)| {
        let (column, doubt) = cells.finish(style, mark);
        if let Some((why, line)) = doubt {
            let place = line.map_or_default(place);
            warn(&format!("{place}column {name} gets no sum, because {why}"));
        }
        (name, column)
    });
    Ok(column::lines(&described.collect::<Vec<_>>()))
}

/// The submitter turns this into the line of the file.
fn place(line: usize) -> String {
    format!("line {line} of this task's input: ")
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
