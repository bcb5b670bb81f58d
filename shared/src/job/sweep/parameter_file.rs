//! Reads the parameters of a sweep from a CSV or TSV file, as people save it.

use super::{Axis, MAX_PARAMETERS, SweepError, check_value, number, read_name};
use crate::job::MAX_TASKS;
use crate::job::input::{InputCutter, InputProblem};
use crate::job::split::SplitError;
use crate::program::function::TABLE_SPLIT;
use crate::text::csv::{records, separator_of};
use std::io::Read;

/// Largest file of parameters, unpacked, bytes.
pub const MAX_PARAMETER_FILE_BYTES: usize = 64 << 20;

const NO_ROWS: &str = "it needs a row with the names of the parameters, and a row for each point";

impl Axis {
    /// Reads a table whose header names parameters. `file` is its name in errors. It is unpacked
    /// and decoded like an input with the split `csv`, and decimal commas become points.
    pub fn from_csv(file: &str, source: impl Read) -> Result<Self, SweepError> {
        let axis = read_text(file, source).and_then(|text| read_table(&text));
        axis.map_err(|problem| SweepError::File {
            file: file.to_owned(),
            problem,
        })
    }
}

/// The table from its header on.
fn read_text(file: &str, source: impl Read) -> Result<String, String> {
    let mut chunks = Vec::new();
    let read = || -> Result<(), InputProblem> {
        let split = TABLE_SPLIT.with_size(MAX_PARAMETER_FILE_BYTES as u64);
        let mut cutter = InputCutter::new(&split, MAX_PARAMETER_FILE_BYTES)?;
        cutter.open(file, source)?;
        while chunks.len() < 2 && cutter.read_on(|chunk| chunks.push(chunk))? {}
        Ok(())
    };
    let too_large = || format!("it has more than {} MiB", MAX_PARAMETER_FILE_BYTES >> 20);
    read().map_err(|problem| match problem {
        InputProblem::Split(SplitError::TooLong { .. }) => too_large(),
        other => other.to_string(),
    })?;
    let text = chunks.pop().ok_or(NO_ROWS)?;
    if !chunks.is_empty() {
        return Err(too_large());
    }
    String::from_utf8(text).map_err(|_| "it is not UTF-8: save it as CSV in UTF-8".to_owned())
}

fn read_table(text: &str) -> Result<Axis, String> {
    let separator = separator_of(text);
    let mut rows =
        records(text, separator).filter(|(cells, _)| cells.iter().any(|cell| !cell.is_empty()));
    let (header, _) = rows.next().ok_or(NO_ROWS)?;
    let filled = || {
        header
            .iter()
            .enumerate()
            .filter(|(_, name)| !name.is_empty())
    };
    let columns: Vec<usize> = filled().map(|(column, _)| column).collect();
    let names: Result<Vec<_>, _> = filled().map(|(_, name)| read_name(name)).collect();
    let names = names.map_err(|error| format!("its first row must have names, and {error}"))?;
    if names.len() > MAX_PARAMETERS {
        return Err(SweepError::TooManyParameters.to_string());
    }
    let mut values = Vec::new();
    for ((mut cells, is_quoted), row) in rows.zip(1_u32..) {
        let in_row = |problem: &str| format!("row {row} below the header: {problem}");
        if row > MAX_TASKS {
            return Err(SweepError::TooManyPoints.to_string());
        }
        if cells == header {
            return Err(in_row("it repeats the header"));
        }
        for column in &columns {
            let value = cells
                .get_mut(*column)
                .map(std::mem::take)
                .unwrap_or_default();
            check_value(&value).map_err(|problem| in_row(&problem))?;
            // In a single column, quotes show that the comma is the file's separator.
            let is_literal = separator == b',' || (is_quoted && header.len() == 1);
            values.push((value, is_literal));
        }
        // pandas and R number the rows in a first column without a name.
        if cells.iter().skip(1).any(|cell| !cell.is_empty()) {
            return Err(in_row(
                "a value is in a column without a name: name the column, or put quotes around a \
                 value that contains the separator",
            ));
        }
    }
    if values.is_empty() {
        return Err(NO_ROWS.to_owned());
    }
    let others = values.iter_mut().filter(|(_, is_literal)| !is_literal);
    use_decimal_points(others.map(|(value, _)| value).collect(), separator)?;
    let values = values.into_iter().map(|(value, _)| value).collect();
    Ok(Axis { names, values })
}

/// Makes `0.5` of `0,5`. Refuses a number such as `1.200` unless it has the table's decimal mark.
fn use_decimal_points(values: Vec<&mut String>, separator: u8) -> Result<(), String> {
    let has_mark = |value: &str, mark: char| {
        value.contains(mark) && number(&value.replace(mark, ".")).is_some()
    };
    let shows = |mark| {
        values
            .iter()
            .any(|value| has_mark(value, mark) && !may_be_thousands(value))
    };
    // Spreadsheets separate cells by semicolons where the comma is the decimal mark.
    let has_commas = shows(',') || (separator == b';' && !shows('.'));
    let thousands_mark = if has_commas { '.' } else { ',' };
    for value in values {
        if has_mark(value, thousands_mark) && may_be_thousands(value) {
            let whole = value.replace(thousands_mark, "");
            return Err(format!(
                "{value} can be read in two ways: write {whole} or {value}0"
            ));
        }
        if has_mark(value, ',') {
            *value = value.replace(',', ".");
        }
    }
    Ok(())
}

fn may_be_thousands(value: &str) -> bool {
    let parts = value.trim_start_matches('-').split_once(['.', ',']);
    parts.is_some_and(|(first, last)| {
        let is_group = last.len() == 3 && last.bytes().all(|byte| byte.is_ascii_digit());
        is_group && (1..=3).contains(&first.len()) && !first.starts_with('0')
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quoted_cells_of_a_single_column_keep_their_commas() {
        let values = |text: &str| read_table(text).unwrap().values;
        assert_eq!(
            values("a\r\n\"64,32\"\r\n\"256,128\""),
            ["64,32", "256,128"]
        );
        assert_eq!(values("\"a\"\n0,5\n"), ["0.5"]);
        assert_eq!(values("a;b\n\"0,5\";1\n"), ["0.5", "1"]);
    }
}
