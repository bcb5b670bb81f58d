//! Reads the parameters of a sweep from a CSV or TSV file, as people save it.

use super::parameter_column::{ParameterColumn, Style};
use super::{Axis, MAX_PARAMETERS, SweepError, check_value, read_name};
use crate::input::{
    InputCutter, InputNote, InputProblem, NewDecoder, Remark, RemarkedFiles, TableDoubt,
};
use shared::job::MAX_TASKS;
use shared::job::split::SplitError;
use shared::program::function::TABLE_SPLIT;
use shared::source::split::has_workbook_name;
use std::collections::BTreeMap;
use std::io::Read;
use std::num::NonZeroU32;
use tables::{Record, RowDoubt, Table};

/// Largest file of parameters, unpacked, bytes.
pub const MAX_PARAMETER_FILE_BYTES: usize = 64 << 20;

const NO_ROWS: &str = "it needs a row with the names of the parameters, and a row for each point";

/// A file from its header on.
struct FileText {
    bytes: Vec<u8>,
    lines_above: u64,
    notes: Vec<InputNote>,
}

/// Each doubt and its column, if it has one, with the first line that causes it.
type Doubts = BTreeMap<(Option<String>, TableDoubt), usize>;

impl Axis {
    /// Reads a table whose header names parameters. `file` is its name in messages. It is unpacked
    /// and decoded like an input with the split `csv`, and decimal commas become points.
    pub fn from_csv<'a>(
        file: &str,
        source: impl Read + 'a,
        legacy: Option<NewDecoder<'a>>,
    ) -> Result<Self, SweepError> {
        Self::from_csv_with_header(file, source, legacy, None)
    }

    /// Like [`from_csv`](Self::from_csv), with the row of the header if the user has named it.
    pub fn from_csv_with_header<'a>(
        file: &str,
        source: impl Read + 'a,
        legacy: Option<NewDecoder<'a>>,
        header_row: Option<NonZeroU32>,
    ) -> Result<Self, SweepError> {
        let in_file = |problem| SweepError::File {
            file: file.to_owned(),
            problem,
        };
        let read = read_text(file, source, legacy, header_row).map_err(in_file)?;
        let Ok(text) = str::from_utf8(&read.bytes) else {
            let mut remarks = read.notes.iter().flat_map(|note| &note.remarks);
            let guess = remarks.find_map(|(remark, _)| match remark {
                Remark::NotUtf8(guess) => *guess,
                _ => None,
            });
            let file = file.to_owned();
            return Err(SweepError::NotUtf8 { file, guess });
        };
        let (mut axis, doubts) = read_table(text, has_workbook_name(file)).map_err(in_file)?;
        axis.notes = read.notes;
        for ((column, doubt), line) in doubts {
            let place = RemarkedFiles {
                names: vec![file.to_owned()],
                more: 0,
                line: Some(read.lines_above + line as u64),
                column,
            };
            axis.notes
                .push(InputNote::warning(Remark::InTable(doubt), place));
        }
        Ok(axis)
    }
}

fn read_text<'a>(
    file: &str,
    source: impl Read + 'a,
    legacy: Option<NewDecoder<'a>>,
    header_row: Option<NonZeroU32>,
) -> Result<FileText, String> {
    let mut chunks = Vec::new();
    let read = || -> Result<InputCutter<'a>, InputProblem> {
        let split = TABLE_SPLIT.with_size(MAX_PARAMETER_FILE_BYTES as u64);
        let mut cutter = InputCutter::new(&split, MAX_PARAMETER_FILE_BYTES)?;
        if let Some(legacy) = legacy {
            cutter.convert_with(legacy);
        }
        cutter.set_header_row(header_row);
        cutter.open(file, source)?;
        while chunks.len() < 2 && cutter.read_on(|chunk| chunks.push(chunk))? {}
        Ok(cutter)
    };
    let too_large = || format!("it has more than {} MiB", MAX_PARAMETER_FILE_BYTES >> 20);
    let mut cutter = read().map_err(|problem| match problem {
        InputProblem::Split(SplitError::TooLong { .. }) => too_large(),
        other => other.to_string(),
    })?;
    let bytes = chunks.pop().ok_or(NO_ROWS)?;
    if !chunks.is_empty() {
        return Err(too_large());
    }
    let places = cutter.take_places();
    Ok(FileText {
        bytes,
        lines_above: places.first().map_or(0, |place| place.lines_above),
        notes: cutter.notes().list(),
    })
}

fn read_table(text: &str, is_workbook: bool) -> Result<(Axis, Doubts), String> {
    let table = Table::new(text);
    let mut columns = Vec::new();
    for (place, name) in table.header.iter().enumerate() {
        if !name.is_empty() {
            let name = read_name(name)
                .map_err(|error| format!("its first row must have names, and {error}"))?;
            columns.push(ParameterColumn::new(name, place));
        }
    }
    if columns.len() > MAX_PARAMETERS {
        return Err(SweepError::TooManyParameters.to_string());
    }
    let in_row = |at: usize, problem: &str| format!("row {} below the header: {problem}", at + 1);
    let (mut lines, mut doubts) = (Vec::new(), Doubts::new());
    for (at, record) in table.records().enumerate() {
        if at >= MAX_TASKS as usize {
            return Err(SweepError::TooManyPoints.to_string());
        }
        if let Some(doubt) = check_row(&table, &record).map_err(|problem| in_row(at, &problem))? {
            doubts.entry((None, doubt)).or_insert(record.line);
        }
        lines.push(record.line);
        for column in &mut columns {
            column.push(&record);
        }
    }
    if lines.is_empty() || columns.is_empty() {
        return Err(NO_ROWS.to_owned());
    }
    let style = Style::of(&mut columns, &table, text.starts_with('"'), is_workbook);
    let mut texts = Vec::new();
    for column in &mut columns {
        column
            .use_decimal_points(style)
            .map_err(|(at, problem)| in_row(at, &problem))?;
        if column.is_text(style) {
            texts.push(column.name.clone());
        }
        if let Some((doubt, at)) = column.doubt(style) {
            let line = lines.get(at).copied().unwrap_or_default();
            doubts.insert((Some(column.name.clone()), doubt), line);
        }
    }
    let row = |at| {
        columns
            .iter()
            .map(move |column| column.value(at).to_owned())
    };
    let axis = Axis {
        names: columns.iter().map(|column| column.name.clone()).collect(),
        values: (0..lines.len()).flat_map(row).collect(),
        texts,
        notes: Vec::new(),
    };
    Ok((axis, doubts))
}

/// Refuses a row that cannot be a point. Returns what is doubtful about any other.
fn check_row(table: &Table<'_>, record: &Record<'_>) -> Result<Option<TableDoubt>, String> {
    table.check(record)?;
    for (place, (name, value)) in table.header.iter().zip(record.texts()).enumerate() {
        check_value(value)?;
        // pandas and R number the rows in a first column without a name.
        if place > 0 && name.is_empty() && !value.is_empty() {
            return Err("a value is in a column without a name: name the column, or choose the header row (--header-row)".to_owned());
        }
    }
    let mut missing = table.header.iter().skip(record.cells.len());
    Ok(match table.doubt(record) {
        Some(RowDoubt::RepeatsHeader) => return Err("it repeats the header".to_owned()),
        Some(RowDoubt::Comment) => Some(TableDoubt::Comment),
        Some(RowDoubt::Total) => Some(TableDoubt::Total),
        Some(RowDoubt::Units) => Some(TableDoubt::Units),
        Some(RowDoubt::Quotes) => Some(TableDoubt::Quotes),
        None => missing
            .any(|name| !name.is_empty())
            .then_some(TableDoubt::ShortRow),
    })
}
