//! Decides what a function on values gets from its input: rows with typed columns, the values of
//! JSON Lines, or lines of text. The submitter reads all of the input for this, so the decision does
//! not depend on the split.

mod column;
mod digits;
mod fields;
mod kind;
mod lines;
mod report;
mod stated;
mod table;
#[cfg(test)]
mod tests;

pub(crate) use column::may_be_serial_date;
pub use kind::{is_table, may_be_table};
pub(super) use report::shown_cell;
pub use report::{Ambiguity, ColumnReport, Example, TypeError, ValueReport};
pub(crate) use table::TableSurvey;

use super::doubt::DoubtfulLine;
use super::rows::doubtful_rows;
use super::{ChunkPlace, TextKind};
use column::{ColumnSurvey, Decision};
use lines::LineSurvey;
use shared::job::split::SplitSpec;
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::str::FromStr;
use tables::{ColumnType, HeaderKey, RowCheck, Schema, Table};

/// `max_bytes` of the arg `values` in the programs' manifests.
const MAX_ARG_BYTES: usize = 4_000;

/// A type that the user has chosen.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TypeChoice {
    /// `None` for all columns without a choice of their own.
    pub column: Option<String>,
    pub column_type: ColumnType,
}

/// Reads `NAME=TYPE` or `TYPE`.
impl FromStr for TypeChoice {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let (column, name) = match text.rsplit_once('=') {
            Some((column, name)) => (Some(column.trim().to_owned()), name),
            None => (None, text),
        };
        let column_type = ColumnType::named(name.trim()).ok_or_else(|| {
            let known = ColumnType::ALL.map(ColumnType::name).join(", ");
            format!("write NAME=TYPE, with one of these types: {known}")
        })?;
        Ok(Self {
            column,
            column_type,
        })
    }
}

/// How a function on values gets its input.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ValueInput {
    /// Value of the arg `values`.
    pub arg: String,
    pub report: ValueReport,
}

/// What the chunks of an input have shown so far.
#[derive(Debug, Clone)]
pub struct InputSurvey {
    is_table: bool,
    /// One for each different header, in the order of `tables`.
    headers: Vec<HeaderKey>,
    tables: Vec<TableSurvey>,
    lines: LineSurvey,
    /// Found only in chunks that come without a place.
    doubtful_row: Option<DoubtfulLine>,
    /// The place of the next such chunk.
    next_place: ChunkPlace,
}

impl InputSurvey {
    /// For chunks of this split. Messages call them `name` if they have no place.
    pub fn new(split: &SplitSpec, name: &str) -> Self {
        Self {
            is_table: matches!(split, SplitSpec::Csv { .. }),
            headers: Vec::new(),
            tables: Vec::new(),
            lines: LineSurvey::default(),
            doubtful_row: None,
            next_place: ChunkPlace::start_of(name),
        }
    }

    /// Whether further chunks can change the decision.
    pub fn wants_more(&self) -> bool {
        self.lines.wants_more() && self.headers.len() <= MAX_ARG_BYTES
    }

    /// A chunk has a place if it is cut from the user's files, and none if it is shared data.
    pub fn add(&mut self, chunk: &[u8], place: Option<&ChunkPlace>) {
        let kind = if self.is_table {
            TextKind::Csv
        } else {
            TextKind::Lines
        };
        let is_shared = place.is_none();
        let place = place.map_or_else(|| self.next_place.pass(chunk, kind), Clone::clone);
        let text = String::from_utf8_lossy(chunk);
        let is_damaged = matches!(text, Cow::Owned(_));
        let text = text.strip_prefix('\u{feff}').unwrap_or(&text);
        if !self.is_table {
            return self.lines.add(text, &place, is_damaged);
        }

        let known = HeaderKey::find(&self.headers, text);
        let is_first = known.is_none();
        let (at, table) = known.unwrap_or_else(|| {
            let table = Table::new(text).for_values();
            self.headers.push(HeaderKey::of(&table));
            self.tables.push(TableSurvey::new(&table));
            (self.tables.len() - 1, table)
        });
        if let Some(survey) = self.tables.get_mut(at) {
            survey.add(&table, &place, is_damaged);
        }

        if is_shared && self.doubtful_row.is_none() && !table.is_exact() {
            let check = RowCheck::of(&table);
            let check = if is_first {
                check
            } else {
                check.below_first_rows()
            };
            let first = doubtful_rows(&check, text).next();
            self.doubtful_row = first.map(|(row, doubt)| DoubtfulLine::of_row(&place, &row, doubt));
        }
    }

    /// Counts the lines of the next chunks of shared data anew, because others were left out.
    pub fn continue_in(&mut self, name: &str) {
        self.next_place = ChunkPlace::start_of(name);
    }

    /// Fails if shared data has a row that may not be data. Its owner has kept that row, or has
    /// published it with an earlier release.
    pub fn check_rows(&self) -> Result<(), TypeError> {
        match &self.doubtful_row {
            Some(row) => Err(TypeError::SharedRow(row.clone())),
            None => Ok(()),
        }
    }

    pub fn decide(&self, choices: &[TypeChoice]) -> Result<ValueInput, TypeError> {
        let chosen = Chosen::of(choices)?;
        let input = if self.is_table {
            self.decide_columns(&chosen)?
        } else {
            self.lines.decide(&chosen)?
        };
        if input.arg.len() > MAX_ARG_BYTES {
            return Err(TypeError::TooManyTypes);
        }
        Ok(input)
    }

    fn decide_columns(&self, chosen: &Chosen<'_>) -> Result<ValueInput, TypeError> {
        let (names, columns) = self.columns_by_name();
        chosen.check_names(&names)?;
        let mut common_types = BTreeMap::new();
        let mut reports = Vec::new();
        for name in names {
            let parts = columns.get(name).map_or(&[][..], Vec::as_slice);
            let report = ColumnReport::of(name, parts, chosen.for_column(name))?;
            common_types.insert(name, report.column_type());
            reports.push(report);
        }

        let own_type = |name: &str, (survey, own): ColumnPart<'_>| {
            let common = (*common_types.get(name)?)?;
            Some(match (common, own, chosen.for_column(name)) {
                (ColumnType::Text, _, None) => survey.text_type(),
                (_, _, None) if survey.stated.is_some() => ColumnType::Any,
                (ColumnType::Text, _, Some(_)) if survey.has_exact_text => ColumnType::ExactText,
                // Each table keeps its own decimal mark.
                (
                    _,
                    Decision::Type(own @ (ColumnType::Number | ColumnType::DecimalComma)),
                    None,
                ) => own,
                _ => common,
            })
        };
        let schema = |(header, table): (&HeaderKey, &TableSurvey)| {
            let parts = table.columns.iter().zip(table.decisions());
            let columns = table.names.iter().zip(parts);
            let types = columns.map(|(name, part)| own_type(name, part)).collect();
            let header = *header;
            Schema { header, types }.to_string()
        };
        let schemas: Vec<_> = self.headers.iter().zip(&self.tables).map(schema).collect();
        Ok(ValueInput {
            arg: schemas.join(" "),
            report: ValueReport::Table(reports),
        })
    }

    /// The names of all columns in the order in which they come, and each column's part in every
    /// table that has it.
    fn columns_by_name(&self) -> (Vec<&str>, BTreeMap<&str, Vec<ColumnPart<'_>>>) {
        let (mut names, mut columns) = (Vec::new(), BTreeMap::<_, Vec<_>>::new());
        for table in &self.tables {
            let parts = table.columns.iter().zip(table.decisions());
            for (name, part) in table.names.iter().zip(parts) {
                let known = columns.entry(name.as_str()).or_default();
                if known.is_empty() {
                    names.push(name.as_str());
                }
                known.push(part);
            }
        }
        (names, columns)
    }
}

/// A column of one table, and what its own cells say.
type ColumnPart<'a> = (&'a ColumnSurvey, Decision);

/// The user's types by the names of their columns.
struct Chosen<'a>(BTreeMap<Option<&'a str>, ColumnType>);

impl<'a> Chosen<'a> {
    fn of(choices: &'a [TypeChoice]) -> Result<Self, TypeError> {
        let mut chosen = BTreeMap::new();
        for choice in choices {
            let column = choice.column.as_deref();
            if *chosen.entry(column).or_insert(choice.column_type) != choice.column_type {
                return Err(TypeError::ChosenTwice(column.unwrap_or("*").to_owned()));
            }
        }
        Ok(Self(chosen))
    }

    fn for_column(&self, name: &str) -> Option<ColumnType> {
        self.0.get(&Some(name)).copied().or(self.for_others())
    }

    /// The type of all columns without a choice of their own.
    fn for_others(&self) -> Option<ColumnType> {
        self.0.get(&None).copied()
    }

    fn names_column(&self) -> bool {
        self.0.keys().any(Option::is_some)
    }

    fn check_names(&self, known: &[&str]) -> Result<(), TypeError> {
        match self.0.keys().flatten().find(|name| !known.contains(name)) {
            Some(unknown) => Err(TypeError::no_column(unknown, known)),
            None => Ok(()),
        }
    }
}
