//! What users are told about the values that their function gets.

use super::ColumnPart;
use super::column::Decision;
use crate::input::ChunkPlace;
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
    /// The value of each line. Has the fields that may be meant as numbers, each with its first
    /// string.
    Json(Vec<(String, Example)>),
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
    /// A cell such as `64,32`, in a table with decimal points.
    MayBeList(Example),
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
}

impl TypeError {
    pub(super) fn no_column(name: &str, known: &[&str]) -> Self {
        Self::NoColumn {
            name: name.to_owned(),
            known: listed(known.iter().map(|name| plain(name)).collect()),
        }
    }
}

impl Example {
    pub(super) fn new(place: &ChunkPlace, line: u64, text: &str) -> Self {
        let mut shown: String = text.chars().take(SHOWN_CHARS).collect();
        if shown.len() < text.len() {
            shown.push('…');
        }
        Self {
            file: place.file.to_string(),
            line: place.line_in_file(line),
            text: plain(&shown),
        }
    }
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
        if let Some((wanted, cell)) = choice.and_then(|wanted| Some((wanted, misfit(wanted)?))) {
            return Err(TypeError::Misfit {
                name: name.to_owned(),
                wanted: wanted.name().to_owned(),
                cell: cell.clone(),
            });
        }
        let decided = choice.map_or_else(|| common_type(parts), Ok);
        let has_gaps = decided != Ok(ColumnType::Text);
        let missing = parts
            .iter()
            .map(|(survey, _)| survey.empty + if has_gaps { survey.gaps } else { 0 });
        let fitting = ColumnType::ALL
            .into_iter()
            .filter(|one| misfit(*one).is_none());
        Ok(Self {
            name: name.to_owned(),
            decided: decided.map(|decided| decided.name().to_owned()),
            missing: missing.sum(),
            fitting: fitting.map(|one| one.name().to_owned()).collect(),
        })
    }

    /// `None` if it is ambiguous.
    pub fn column_type(&self) -> Option<ColumnType> {
        ColumnType::named(self.decided.as_ref().ok()?)
    }

    fn words(&self) -> String {
        let (name, decided) = (plain(&self.name), self.decided.as_deref());
        match (decided, self.missing) {
            (Err(_), _) => format!("{name} (ambiguous)"),
            (Ok(decided), 0) => format!("{name} ({decided})"),
            (Ok(decided), missing) => format!("{name} ({decided}, {missing} missing)"),
        }
    }

    fn warning(&self) -> Option<String> {
        let why = match self.decided.as_ref().err()? {
            Ambiguity::Misfit(cell) => {
                format!("it looks like numbers or booleans, but {cell} cannot be read so")
            }
            Ambiguity::TwoReadings(cell) => format!(
                "{cell} has two readings: the type number has a decimal point, and decimal-comma a comma"
            ),
            Ambiguity::MayBeList(cell) => format!("{cell} may be a number or a list"),
            Ambiguity::DiffersBetweenFiles => "it has different types in different files".into(),
        };
        let (name, types) = (plain(&self.name), self.fitting.join(", "));
        let option = shared::text::shell::quoted(&format!("{name}=TYPE"));
        Some(format!(
            "Warning: the column {name} is ambiguous: {why}. To read it, correct the file, or add --column-type {option}. These types fit: {types}"
        ))
    }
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
    // A column of nothing but `NA` has missing values, and not these letters.
    let has_gaps = parts.iter().any(|(survey, _)| survey.gaps > 0);
    Ok(common.unwrap_or(if has_gaps { Number } else { ColumnType::Text }))
}

impl ValueReport {
    /// Notes for the command line, one per line.
    pub fn lines(&self) -> Vec<String> {
        let columns = match self {
            Self::Table(columns) => columns,
            Self::Json(fields) => {
                let warnings = fields.iter().map(|(name, cell)| {
                    format!(
                        "Warning: the field {} looks like numbers, but {cell} is a string, and reaches the function as one",
                        plain(name)
                    )
                });
                let first = "Input: each line is a JSON value".to_owned();
                return std::iter::once(first).chain(warnings).collect();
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
        let warnings = columns.iter().filter_map(ColumnReport::warning);
        let lines = std::iter::once(format!("Columns: {types}"));
        lines.chain(warnings.take(SHOWN_AMBIGUITIES)).collect()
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
