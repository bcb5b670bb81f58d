//! What users are told about the values that their function gets.

use super::ColumnPart;
use super::column::Decision;
use crate::input::{ChunkPlace, DoubtfulLine};
use serde::{Deserialize, Serialize};
use shared::text::plain::plain;
use std::fmt;
use tables::ColumnType;

/// Characters of a cell or a line in messages.
const SHOWN_CHARS: usize = 40;
/// Columns that the command line lists.
const SHOWN_COLUMNS: usize = 30;
/// Ambiguous columns that it explains.
const SHOWN_AMBIGUITIES: usize = 5;

/// What a function on values is called with.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ValueReport {
    /// Each line as a string. Has the first line that is not JSON, unless the user chose text.
    Text(Option<Example>),
    /// The value of each line. Has the fields that are ambiguous or have a chosen type.
    Json(Vec<ColumnReport>),
    /// Each line as the cell of this column, which has no name.
    Lines(ColumnReport),
    /// Each row as an object with these columns.
    Table(Vec<ColumnReport>),
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ColumnReport {
    pub name: String,
    /// The name of its type, or why it has none.
    pub decided: Result<String, Ambiguity>,
    /// Cells that become null.
    pub missing: u64,
    /// Names of the types that all its cells fit.
    pub fitting: Vec<String>,
}

/// Why the cells of a column do not decide its type.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Ambiguity {
    /// Most cells look like numbers or booleans, but this one cannot be read so.
    Misfit(Example),
    /// A number such as `1.200`, and nothing shows the decimal mark.
    TwoReadings(Example),
    /// A cell such as `64,32` in a table with decimal points, or `640 480`.
    MayBeList(Example),
    /// A cell such as `007` beside `12`, `"4"` beside `3`, or `1E2`.
    MayBeText(Example),
    /// A number such as `45717`, in a column that is named like a date.
    MayBeDate(Example),
    /// A cell such as `NA` or `-`, which may be missing or a text.
    MayBeMissing(Example),
    NotUtf8(Example),
    /// Tables with different headers give it different types.
    DiffersBetweenFiles,
}

/// A cell or a line of the input.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Example {
    pub file: String,
    pub line: u64,
    /// Its beginning, as plain text.
    pub text: String,
}

/// Why the input cannot be read as values.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum TypeError {
    #[error(
        "{0} is not JSON, and JSON Lines has one whole value in each line; to get each line as a string, add --column-type text"
    )]
    NotJson(Example),
    #[error(
        "--column-type is for a table, and the input is read as lines; if it is a table, add --split csv:1MiB"
    )]
    NoTable,
    #[error(
        "{0} is a table, and its split would give the function its lines: for rows, submit or publish it with --split csv:1MiB; for lines, add --column-type text"
    )]
    TableAsLines(String),
    #[error("--column-type: the table has no column {name:?}; it has: {known}")]
    NoColumn { name: String, known: String },
    #[error("--column-type: the column {0:?} is given two types")]
    ChosenTwice(String),
    #[error("--column-type: the column {name:?} cannot have the type {wanted}, because of {cell}")]
    Misfit {
        name: String,
        wanted: String,
        cell: Example,
    },
    #[error(
        "the tables have too many different headers or changes of type for one job: post them in several jobs, or give all columns one type with --column-type text"
    )]
    TooManyTypes,
    #[error(
        "--column-type: nothing shows whether the day or the month comes first in {cell}: choose the type day-first or month-first"
    )]
    DateOrder { name: String, cell: Example },
    /// Lines, or a parameter that a tool gets.
    #[error("{}", .0.advice())]
    Ambiguous(ColumnReport),
    #[error(
        "{} {}. If such rows are data, add --doubtful-rows keep. Otherwise publish the data again with --doubtful-rows skip",
        .0.place, .0.doubt.words()
    )]
    SharedRow(DoubtfulLine),
}

impl TypeError {
    pub(crate) fn no_column(name: &str, known: &[&str]) -> Self {
        Self::NoColumn {
            name: name.to_owned(),
            known: listed(known.iter().map(|name| plain(name)).collect()),
        }
    }
}

impl Example {
    pub(crate) fn new(place: &ChunkPlace, line: u64, text: &str) -> Self {
        Self {
            file: place.file.to_string(),
            line: place.line_in_file(line),
            text: shown_cell(text),
        }
    }
}

/// The beginning of a cell or a line, as plain text.
pub(crate) fn shown_cell(text: &str) -> String {
    let mut shown: String = text.chars().take(SHOWN_CHARS).collect();
    if shown.len() < text.len() {
        shown.push('…');
    }
    plain(&shown)
}

impl fmt::Display for Example {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "\"{}\" in line {} of {}",
            self.text, self.line, self.file
        )
    }
}

impl ColumnReport {
    /// Combines the parts that the column has in each table. Fails if `choice` does not fit them.
    pub(super) fn of(
        name: &str,
        parts: &[ColumnPart<'_>],
        choice: Option<ColumnType>,
    ) -> Result<Self, TypeError> {
        let misfit = |wanted| parts.iter().find_map(|(survey, _)| survey.misfit(wanted));
        let decided = match choice {
            Some(wanted) => Ok(fitted(name, wanted, misfit)?),
            None => common_type(parts),
        };
        let has_gaps = decided != Ok(ColumnType::Text);
        let missing = parts.iter().map(|(survey, _)| match &survey.stated {
            Some(stated) if choice.is_none() => stated.nulls,
            _ if has_gaps => survey.empty + survey.gaps,
            _ => survey.empty,
        });

        let needs_order = misfit(ColumnType::Date).is_some();
        let is_offered = |one: &ColumnType| {
            let is_order = matches!(one, ColumnType::DayFirst | ColumnType::MonthFirst);
            misfit(*one).is_none() && (needs_order || !is_order)
        };
        let fitting = ColumnType::ALL.into_iter().filter(is_offered);
        Ok(Self {
            name: name.to_owned(),
            decided: decided.map(|decided| decided.name().to_owned()),
            missing: missing.sum(),
            fitting: fitting.map(|one| one.name().to_owned()).collect(),
        })
    }

    /// The same for a column of parameters. `256,128` is more likely a list there, and nothing
    /// checks what a function does with a missing value.
    pub(super) fn of_parameter(
        name: &str,
        (survey, decision): ColumnPart<'_>,
        choice: Option<ColumnType>,
    ) -> Result<Self, TypeError> {
        let decision = match (decision, &survey.first.open_comma, &survey.first.missing) {
            (Decision::Blank, _, _) => Decision::Type(ColumnType::Text),
            (Decision::Type(ColumnType::Number), Some(cell), _) => {
                Decision::Ambiguous(Ambiguity::MayBeList(cell.clone()))
            }
            (Decision::Type(own), _, Some(cell)) if own != ColumnType::Text => {
                Decision::Ambiguous(Ambiguity::MayBeMissing(cell.clone()))
            }
            (decision, _, _) => decision,
        };
        Self::of(name, &[(survey, decision)], choice)
    }

    /// `None` if it is ambiguous.
    pub fn column_type(&self) -> Option<ColumnType> {
        // Users cannot choose the type `any`, so `named` does not know it.
        let name = self.decided.as_ref().ok()?;
        Some(ColumnType::named(name).unwrap_or(ColumnType::Any))
    }

    fn words(&self) -> String {
        let (name, decided) = (plain(&self.name), self.decided.as_deref());
        match (decided, self.missing) {
            (Err(_), _) => format!("{name} (ambiguous)"),
            (Ok(decided), 0) => format!("{name} ({decided})"),
            (Ok(decided), missing) => format!("{name} ({decided}, {missing} missing)"),
        }
    }

    /// Why it is ambiguous, and what to do.
    fn advice(&self) -> String {
        let why = self.decided.as_ref().err().map(Ambiguity::words);
        let (why, types) = (why.unwrap_or_default(), self.fitting.join(", "));
        if self.name.is_empty() {
            return format!(
                "the lines are ambiguous: {why}. Correct the file, or add --column-type TYPE. These types fit: {types}"
            );
        }
        let name = plain(&self.name);
        let option = shared::text::shell::quoted(&format!("{name}=TYPE"));
        format!(
            "the column {name} is ambiguous: {why}. To read it, correct the file, or add --column-type {option}. These types fit: {types}"
        )
    }

    /// A line for each of the first ambiguous columns.
    pub fn warnings(columns: &[Self]) -> impl Iterator<Item = String> {
        let ambiguous = columns.iter().filter(|column| column.decided.is_err());
        let shown = ambiguous.take(SHOWN_AMBIGUITIES);
        shown.map(|column| format!("Warning: {}", column.advice()))
    }
}

impl Ambiguity {
    fn words(&self) -> String {
        match self {
            Self::Misfit(cell) => {
                format!("it looks like numbers or booleans, but {cell} cannot be read so")
            }
            Self::TwoReadings(cell) => format!(
                "{cell} has two readings: the type number has a decimal point, and decimal-comma a comma"
            ),
            Self::MayBeList(cell) => format!("{cell} may be a number or a list"),
            Self::MayBeText(cell) => format!("{cell} may be meant as a number or as text"),
            Self::MayBeDate(cell) => format!("{cell} may be a number or a spreadsheet's date"),
            Self::MayBeMissing(cell) => format!("{cell} may be text or a missing value"),
            Self::NotUtf8(cell) => format!("{cell} is not UTF-8, which --encoding converts"),
            Self::DiffersBetweenFiles => "it has different types in different files".into(),
        }
    }
}

/// The chosen type, if all cells fit it. For a date, that is the order which the cells show.
fn fitted<'a>(
    name: &str,
    wanted: ColumnType,
    misfit: impl Fn(ColumnType) -> Option<&'a Example>,
) -> Result<ColumnType, TypeError> {
    let name = name.to_owned();
    let Some(cell) = misfit(wanted).cloned() else {
        return Ok(wanted);
    };
    let orders = (misfit(ColumnType::DayFirst), misfit(ColumnType::MonthFirst));
    let cell = match orders {
        _ if wanted != ColumnType::Date => cell,
        (None, Some(_)) => return Ok(ColumnType::DayFirst),
        (Some(_), None) => return Ok(ColumnType::MonthFirst),
        (None, None) => return Err(TypeError::DateOrder { name, cell }),
        // The order that fits for longer is the intended one.
        (Some(one), Some(other)) => std::cmp::max_by_key(one, other, |cell| cell.line).clone(),
    };
    let wanted = wanted.name().to_owned();
    Err(TypeError::Misfit { name, wanted, cell })
}

/// The one type that a column has in all tables.
fn common_type(parts: &[ColumnPart<'_>]) -> Result<ColumnType, Ambiguity> {
    use ColumnType::{DecimalComma, Integer, Number};
    let mut common = None;
    for (_, decision) in parts {
        common = Some(match (decision, common) {
            (Decision::Blank, _) => continue,
            (Decision::Ambiguous(why), _) => return Err(why.clone()),
            (Decision::Type(own), None)
            | (Decision::Type(own @ (Number | DecimalComma)), Some(Integer)) => *own,
            (Decision::Type(own), Some(other)) if *own == other => other,
            (
                Decision::Type(Integer | Number | DecimalComma),
                Some(other @ (Number | DecimalComma)),
            ) => other,
            _ => return Err(Ambiguity::DiffersBetweenFiles),
        });
    }
    if let Some(common) = common {
        return Ok(common);
    }

    let mut surveys = parts.iter().map(|(survey, _)| survey);
    match surveys
        .clone()
        .find_map(|survey| survey.first.name_or_gap.as_ref())
    {
        Some(cell) => Err(Ambiguity::MayBeMissing(cell.clone())),
        None if surveys.any(|survey| survey.gaps > 0) => Ok(Number),
        None => Ok(ColumnType::Text),
    }
}

impl ValueReport {
    /// Notes for the command line, one per line.
    pub fn lines(&self) -> Vec<String> {
        let columns = match self {
            Self::Table(columns) => columns,
            Self::Json(fields) => {
                let first = "Input: each line is a JSON value".to_owned();
                return std::iter::once(first)
                    .chain(ColumnReport::warnings(fields))
                    .collect();
            }
            Self::Lines(column) => {
                return vec![format!("Input: each line is a value{}", column.words())];
            }
            // A later line may be a mistake among numbers.
            Self::Text(Some(line)) if line.line > 1 => {
                return vec![format!(
                    "Input: each line is a string, because {line} is not JSON"
                )];
            }
            Self::Text(_) => return vec!["Input: each line is a string".to_owned()],
        };
        let types = listed(columns.iter().map(ColumnReport::words).collect());
        let lines = std::iter::once(format!("Columns: {types}"));
        lines.chain(ColumnReport::warnings(columns)).collect()
    }
}

fn listed(mut items: Vec<String>) -> String {
    let more = items.len().saturating_sub(SHOWN_COLUMNS);
    items.truncate(SHOWN_COLUMNS);
    match more {
        0 => items.join(", "),
        more => format!("{} and {more} more", items.join(", ")),
    }
}
