//! Decides what a function on values gets from its input: rows with typed columns, the values of
//! JSON Lines, or lines of text. The submitter reads all of the input for this, so the decision does
//! not depend on the split.

mod column;
mod fields;
mod kind;
mod report;
#[cfg(test)]
mod tests;

pub use kind::is_table;
pub use report::{Ambiguity, ColumnReport, Example, TypeError, ValueReport};

use super::{ChunkPlace, TextKind};
use column::{ColumnSurvey, Decision};
use fields::FieldSurvey;
use shared::job::split::SplitSpec;
use shared::text::json;
use std::collections::BTreeMap;
use std::str::FromStr;
use tables::{ColumnType, HeaderKey, Marks, Schema, Table};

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
    /// Whether the name of a file or the first line says that all lines are JSON. `None` before
    /// that line.
    expects_json: Option<bool>,
    first_not_json: Option<Example>,
    fields: FieldSurvey,
    /// The name of the first file, if it is split into lines although it is a table.
    table_as_lines: Option<String>,
    /// The place of the next chunk, for chunks that come without one.
    next_place: ChunkPlace,
}

/// All rows below one header.
#[derive(Debug, Clone)]
struct TableSurvey {
    separator: u8,
    names: Vec<String>,
    columns: Vec<ColumnSurvey>,
}

impl InputSurvey {
    /// For chunks of this split. Messages call them `name` if they have no place.
    pub fn new(split: &SplitSpec, name: &str) -> Self {
        Self {
            is_table: matches!(split, SplitSpec::Csv { .. }),
            headers: Vec::new(),
            tables: Vec::new(),
            expects_json: None,
            first_not_json: None,
            fields: FieldSurvey::default(),
            table_as_lines: None,
            next_place: ChunkPlace::start_of(name),
        }
    }

    /// Whether further chunks can change the decision.
    pub const fn wants_more(&self) -> bool {
        self.first_not_json.is_none() && self.headers.len() <= MAX_ARG_BYTES
    }

    pub fn add(&mut self, chunk: &[u8], place: Option<&ChunkPlace>) {
        let kind = if self.is_table {
            TextKind::Csv
        } else {
            TextKind::Lines
        };
        let place = place.map_or_else(|| self.next_place.pass(chunk, kind), Clone::clone);
        let text = String::from_utf8_lossy(chunk);
        let text = text.strip_prefix('\u{feff}').unwrap_or(&text);
        if self.is_table {
            self.add_rows(text, &place);
        } else if self.wants_more() {
            self.add_lines(text, &place);
        }
    }

    fn add_lines(&mut self, text: &str, place: &ChunkPlace) {
        let name = place.file.to_string();
        if self.expects_json.is_none() && is_table(std::slice::from_ref(&name), || text.into()) {
            self.table_as_lines = Some(name);
        }
        let lines = (1..).zip(text.lines());
        for (number, line) in lines.filter(|(_, line)| !line.trim().is_empty()) {
            let is_json = json::is_value(line);
            self.expects_json.get_or_insert_with(|| {
                kind::has_json_name(&place.file) || (is_json && line.trim_start().starts_with('{'))
            });
            if !is_json {
                self.first_not_json = Some(Example::new(place, number, line));
                return;
            }
            self.fields
                .add(line, |text| Example::new(place, number, text));
        }
    }

    fn add_rows(&mut self, text: &str, place: &ChunkPlace) {
        let (at, table) = HeaderKey::find(&self.headers, text).unwrap_or_else(|| {
            let table = Table::new(text).for_values();
            self.headers.push(HeaderKey::of(&table));
            self.tables.push(TableSurvey {
                separator: table.body.separator,
                names: table.names.clone(),
                columns: vec![ColumnSurvey::default(); table.names.len()],
            });
            (self.tables.len() - 1, table)
        });
        let Some(survey) = self.tables.get_mut(at) else {
            return;
        };
        for record in table.records() {
            for (at, column) in survey.columns.iter_mut().enumerate() {
                let cell = record.cell(at);
                column.add(cell, || Example::new(place, record.line as u64, cell));
            }
        }
    }

    pub fn decide(&self, choices: &[TypeChoice]) -> Result<ValueInput, TypeError> {
        let mut chosen = BTreeMap::new();
        for choice in choices {
            let column = choice.column.as_deref();
            if *chosen.entry(column).or_insert(choice.column_type) != choice.column_type {
                return Err(TypeError::ChosenTwice(column.unwrap_or("*").to_owned()));
            }
        }
        if self.is_table {
            self.decide_columns(&chosen)
        } else {
            self.decide_lines(&chosen)
        }
    }

    fn decide_lines(&self, chosen: &Chosen<'_>) -> Result<ValueInput, TypeError> {
        if !chosen.is_empty() && *chosen != Chosen::from([(None, ColumnType::Text)]) {
            return Err(TypeError::NoTable);
        }
        if let Some(name) = self.table_as_lines.as_ref().filter(|_| chosen.is_empty()) {
            return Err(TypeError::TableAsLines(name.clone()));
        }
        let (arg, report) = match (&self.first_not_json, self.expects_json) {
            _ if !chosen.is_empty() => ("text", ValueReport::Text(None)),
            (None, _) => ("json", ValueReport::Json(self.fields.doubtful())),
            (Some(line), Some(true)) => return Err(TypeError::NotJson(line.clone())),
            (Some(line), _) => ("text", ValueReport::Text(Some(line.clone()))),
        };
        let arg = arg.to_owned();
        Ok(ValueInput { arg, report })
    }

    fn decide_columns(&self, chosen: &Chosen<'_>) -> Result<ValueInput, TypeError> {
        let (names, columns) = self.columns_by_name();
        let mut chosen_names = chosen.keys().flatten();
        if let Some(unknown) = chosen_names.find(|name| !columns.contains_key(*name)) {
            return Err(TypeError::no_column(unknown, &names));
        }
        let mut decisions = BTreeMap::new();
        let mut reports = Vec::new();
        for name in names {
            let parts = columns.get(name).map_or(&[][..], Vec::as_slice);
            let choice = chosen.get(&Some(name)).or(chosen.get(&None)).copied();
            let report = ColumnReport::of(name, parts, choice)?;
            decisions.insert(name, (choice, report.column_type()));
            reports.push(report);
        }
        let schema = |(header, table): (&HeaderKey, &TableSurvey)| {
            let columns = table.names.iter().zip(table.decisions());
            let types = columns.map(|(name, own)| match decisions.get(name.as_str())? {
                (Some(choice), _) => Some(*choice),
                (None, common) => own.within((*common)?).into(),
            });
            let (header, types) = (*header, types.collect());
            Schema { header, types }.to_string()
        };
        let schemas: Vec<_> = self.headers.iter().zip(&self.tables).map(schema).collect();
        let arg = schemas.join(" ");
        if arg.len() > MAX_ARG_BYTES {
            return Err(TypeError::TooManyTypes);
        }
        let report = ValueReport::Table(reports);
        Ok(ValueInput { arg, report })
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

/// The user's types by the names of their columns.
type Chosen<'a> = BTreeMap<Option<&'a str>, ColumnType>;
/// A column of one table, and what its own cells say.
type ColumnPart<'a> = (&'a ColumnSurvey, Decision);

impl TableSurvey {
    fn decisions(&self) -> impl Iterator<Item = Decision> {
        let marks = Marks::of_columns(self.columns.iter().map(ColumnSurvey::marks_of_numbers));
        let columns = self.columns.iter();
        columns.map(move |column| column.decide(marks, self.separator))
    }
}
