//! Reads the parameters of a sweep from a CSV or TSV file, by the rules of all tables.

use super::{Axis, MAX_PARAMETERS, SweepError, check_value, number, read_name};
use crate::input::{
    ChunkPlace, ColumnReport, Doubt, InputCutter, InputNote, InputProblem, NewDecoder, ReadOptions,
    TableSurvey, TypeChoice,
};
use shared::job::MAX_TASKS;
use shared::job::split::SplitError;
use shared::program::function::TABLE_SPLIT;
use std::io::Read;
use tables::{ColumnType, Mark, Record, Table, Value};

/// Largest file of parameters, unpacked, bytes.
pub const MAX_PARAMETER_FILE_BYTES: usize = 64 << 20;

const NO_ROWS: &str = "it needs a row with the names of the parameters, and a row for each point";

/// A file from its header on.
struct FileText {
    bytes: Vec<u8>,
    place: ChunkPlace,
    notes: Vec<InputNote>,
}

impl Axis {
    /// Reads a table whose header names parameters. `file` is its name in messages. `choices` may
    /// also name the columns of other files.
    pub fn from_csv<'a>(
        file: &str,
        source: impl Read + 'a,
        legacy: Option<NewDecoder<'a>>,
        options: ReadOptions,
        choices: &[TypeChoice],
    ) -> Result<Self, SweepError> {
        let read = read_text(file, source, legacy, options)?;
        let Ok(text) = str::from_utf8(&read.bytes) else {
            let file = file.to_owned();
            return Err(SweepError::NotUtf8 { file, guess: None });
        };
        let table = Table::new(text);
        let names = read_names(&table).map_err(|problem| in_file(file, problem))?;
        check_rows(&table).map_err(|problem| in_file(file, problem))?;

        let reports = TableSurvey::of_parameters(&table, &read.place).parameter_reports(choices);
        let reports = reports.map_err(|error| SweepError::Types(Box::new(error)))?;
        let is_chosen = |name: &str| {
            let mut columns = choices.iter().map(|choice| choice.column.as_deref());
            columns.any(|column| column.is_none_or(|column| column == name))
        };

        let mut axis = Self {
            notes: read.notes,
            ..Self::default()
        };
        let records: Vec<_> = table.records().collect();
        let mut types = Vec::new();
        for (at, (name, report)) in names.into_iter().zip(reports).enumerate() {
            let Some(name) = name else { continue };
            let has_choice = is_chosen(&report.name);
            let has_numbers = records.iter().any(|row| number(row.cell(at)).is_some());
            types.push((at, report.column_type()));
            axis.add_column(name, report, has_choice, has_numbers);
        }

        for record in &records {
            let cells = types
                .iter()
                .map(|(at, column_type)| parameter(record.cell(*at), *column_type));
            axis.values.extend(cells);
        }
        Ok(axis)
    }

    fn add_column(
        &mut self,
        name: String,
        mut report: ColumnReport,
        has_choice: bool,
        has_numbers: bool,
    ) {
        match report.column_type() {
            Some(ColumnType::Text) if has_numbers || has_choice => self.texts.push(name.clone()),
            Some(ColumnType::Text) | None => {}
            Some(_) => self.typed.push(name.clone()),
        }
        if has_choice || report.decided.is_err() {
            report.name.clone_from(&name);
            self.reports.push(report);
        }
        self.names.push(name);
    }
}

/// A cell as tools and functions read it. A plain number keeps its digits, as in `0.50`, and a word
/// among numbers stays as it is.
fn parameter(cell: &str, column_type: Option<ColumnType>) -> String {
    let converted = match column_type {
        Some(ColumnType::Integer | ColumnType::Number) => Mark::Point.normalize(cell),
        Some(ColumnType::DecimalComma) => Mark::Comma.normalize(cell),
        Some(other) => match other.read(cell) {
            Some(Value::Text(text)) => Some(text),
            Some(Value::Boolean(value)) => Some(value.to_string().into()),
            _ => None,
        },
        None => None,
    };
    converted.map_or_else(|| cell.to_owned(), Into::into)
}

fn in_file(file: &str, problem: impl std::fmt::Display) -> SweepError {
    SweepError::File {
        file: file.to_owned(),
        problem: problem.to_string(),
    }
}

fn read_text<'a>(
    file: &str,
    source: impl Read + 'a,
    legacy: Option<NewDecoder<'a>>,
    options: ReadOptions,
) -> Result<FileText, SweepError> {
    let mut chunks = Vec::new();
    let read = || -> Result<InputCutter<'a>, InputProblem> {
        let split = TABLE_SPLIT.with_size(MAX_PARAMETER_FILE_BYTES as u64);
        let mut cutter = InputCutter::new(&split, MAX_PARAMETER_FILE_BYTES)?.with_options(options);
        if let Some(legacy) = legacy {
            cutter.convert_with(legacy);
        }
        cutter.open(file, source)?;
        while chunks.len() < 2 && cutter.read_on(|chunk| chunks.push(chunk))? {}
        Ok(cutter)
    };

    let too_large = || {
        in_file(
            file,
            format!("it has more than {} MiB", MAX_PARAMETER_FILE_BYTES >> 20),
        )
    };
    let mut cutter = read().map_err(|problem| match problem {
        InputProblem::Split(SplitError::TooLong { .. }) => too_large(),
        InputProblem::Doubtful(line) => match line.doubt {
            Doubt::NotUtf8(guess) => SweepError::NotUtf8 {
                file: file.to_owned(),
                guess,
            },
            _ => SweepError::Doubtful(line),
        },
        other => in_file(file, other),
    })?;

    let (Some(bytes), Some(place)) = (chunks.pop(), cutter.take_places().pop()) else {
        return Err(in_file(file, NO_ROWS));
    };
    if !chunks.is_empty() {
        return Err(too_large());
    }
    let notes = cutter.notes().list();
    Ok(FileText {
        bytes,
        place,
        notes,
    })
}

/// The parameter of each column. A column without a name has none.
fn read_names(table: &Table<'_>) -> Result<Vec<Option<String>>, String> {
    let mut names = Vec::new();
    for name in &table.header {
        let name = (!name.is_empty()).then(|| read_name(name)).transpose();
        names.push(name.map_err(|error| format!("its first row must have names, and {error}"))?);
    }
    match names.iter().flatten().count() {
        0 => Err(NO_ROWS.to_owned()),
        1..=MAX_PARAMETERS => Ok(names),
        _ => Err(SweepError::TooManyParameters.to_string()),
    }
}

fn check_rows(table: &Table<'_>) -> Result<(), String> {
    let mut count = 0;
    for record in table.records() {
        count += 1;
        if count > MAX_TASKS {
            return Err(SweepError::TooManyPoints.to_string());
        }
        check_row(table, &record)
            .map_err(|problem| format!("row {count} below the header: {problem}"))?;
    }
    if count == 0 {
        return Err(NO_ROWS.to_owned());
    }
    Ok(())
}

/// Refuses a row that cannot be a point.
fn check_row(table: &Table<'_>, record: &Record<'_>) -> Result<(), String> {
    table.check(record)?;
    for (place, (name, value)) in table.header.iter().zip(record.texts()).enumerate() {
        check_value(value)?;
        // pandas and R number the rows in a first column without a name.
        if place > 0 && name.is_empty() && !value.is_empty() {
            return Err("a value is in a column without a name: name the column, or choose the header row (--header-row)".to_owned());
        }
    }
    Ok(())
}
