//! What the rows below one header show about their columns.

use super::column::{ColumnSurvey, Decision, Quotes, TableStyle};
use super::stated::StatedTypes;
use super::{ColumnReport, Example, TypeChoice, TypeError};
use crate::input::ChunkPlace;
use tables::{
    Cell, ColumnType, NO_SEPARATOR, Reading, Record, Table, Value, is_amount, is_gap, is_json_cell,
    is_marked_formula, is_missing,
};

#[derive(Debug, Clone)]
pub(crate) struct TableSurvey {
    separator: u8,
    is_exact: bool,
    pub(super) names: Vec<String>,
    pub(super) columns: Vec<ColumnSurvey>,
}

impl TableSurvey {
    pub(super) fn new(table: &Table<'_>) -> Self {
        let mut column = ColumnSurvey::default();
        column.stated = table.is_typed().then(StatedTypes::default);
        Self {
            separator: table.body.separator,
            is_exact: table.is_exact(),
            names: table.names.clone(),
            columns: vec![column; table.names.len()],
        }
    }

    /// `is_damaged` says that the table was not UTF-8.
    pub(super) fn add(&mut self, table: &Table<'_>, place: &ChunkPlace, is_damaged: bool) {
        let is_sparing = table.quotes_sparingly();
        let has_one_column = self.names.len() == 1;
        for record in table.records() {
            self.add_stated_types(&record);
            let row_quotes = quotes_in_row(&record, is_sparing, has_one_column);
            for (at, column) in self.columns.iter_mut().enumerate() {
                let text = record.cell(at);
                let example = || Example::new(place, record.line as u64, text);
                let cell = record.cells.get(at);
                column.add(text, quotes_of(cell, row_quotes, is_sparing), example);

                // In a row without values, `""` is how a missing one is written.
                let may_be_exact = is_sparing && record.width() > 0;
                column.has_exact_text |= may_be_exact && cell.is_some_and(is_exact_text);
                if is_damaged && text.contains(char::REPLACEMENT_CHARACTER) {
                    column.first.not_utf8.get_or_insert_with(example);
                }
            }
        }
    }

    /// A cell that no result has shows that somebody else has written the table, or has edited it.
    /// Its columns then get their types like those of any table.
    fn add_stated_types(&mut self, record: &Record<'_>) {
        let mut columns = self.columns.iter_mut().enumerate();
        let is_as_written = columns.all(|(at, column)| {
            let Some(stated) = &mut column.stated else {
                return false;
            };
            let Some(value) = ColumnType::Any.read_in(record, at) else {
                return false;
            };
            stated.add(&value);
            if let Value::Text(text) = &value {
                column.has_exact_text |= text.is_empty() || text != record.cell(at);
            }
            true
        });
        if !is_as_written {
            for column in &mut self.columns {
                column.stated = None;
            }
        }
    }

    /// Surveys a file of parameters. Words such as `auto` may stand among their numbers, and quotes
    /// keep a list such as `"64,32"` in a file with commas.
    pub(crate) fn of_parameters(table: &Table<'_>, place: &ChunkPlace) -> Self {
        let mut survey = Self::new(table);
        let is_sparing = table.quotes_sparingly();
        let quotes_lists = matches!(survey.separator, b',' | NO_SEPARATOR);

        for record in table.records() {
            let row_quotes = quotes_in_row(&record, is_sparing, survey.names.len() == 1);
            for (at, column) in survey.columns.iter_mut().enumerate() {
                let text = record.cell(at);
                let quotes = match quotes_of(record.cells.get(at), row_quotes, is_sparing) {
                    Quotes::SayNothing if quotes_lists && text.contains(',') => Quotes::KeepText,
                    // A sweep passes a number as a number unless quotes clearly keep it.
                    Quotes::Unclear => Quotes::SayNothing,
                    quotes => quotes,
                };
                if !Self::is_word(text) {
                    column.add(text, quotes, || {
                        Example::new(place, record.line as u64, text)
                    });
                }
            }
        }
        survey
    }

    /// Whether a parameter is a word, which stays a string in a column of numbers.
    pub(crate) fn is_word(cell: &str) -> bool {
        cell.contains(char::is_alphabetic)
            && !(is_missing(cell) || Reading::of(cell).is_number() || is_amount(cell, false))
    }

    pub(super) fn decisions(&self) -> impl Iterator<Item = Decision> {
        let style = TableStyle::of(&self.columns, self.separator, self.is_exact);
        let columns = self.names.iter().zip(&self.columns);
        columns.map(move |(name, column)| column.decide(name, style))
    }

    /// A report for each column of a file of parameters.
    pub(crate) fn parameter_reports(
        &self,
        choices: &[TypeChoice],
    ) -> Result<Vec<ColumnReport>, TypeError> {
        let chosen = super::Chosen::of(choices)?;
        let columns = self.names.iter().zip(&self.columns).zip(self.decisions());
        let report = |((name, column), decision): ((&String, _), _)| {
            ColumnReport::of_parameter(name, (column, decision), chosen.for_column(name))
        };
        columns.map(report).collect()
    }
}

/// What the quotes in a row say. Some programs put them around every value.
fn quotes_in_row(record: &Record<'_>, is_sparing: bool, has_one_column: bool) -> Quotes {
    if !record.text.contains('"') {
        return Quotes::None;
    }
    let is_bare = |cell: &Cell<'_>| !cell.is_quoted && !is_gap(&cell.text);
    if record.cells.iter().any(is_bare) || (is_sparing && has_one_column) {
        Quotes::KeepText
    } else if is_sparing {
        Quotes::Unclear
    } else {
        Quotes::SayNothing
    }
}

fn quotes_of(cell: Option<&Cell<'_>>, in_row: Quotes, is_sparing: bool) -> Quotes {
    let Some(cell) = cell.filter(|cell| cell.is_quoted) else {
        return Quotes::None;
    };
    // Writers that quote all but numbers also quote `true` and `NA`.
    if cell.text.contains(',') || !(is_sparing || Reading::of(&cell.text).is_number()) {
        Quotes::SayNothing
    } else {
        in_row
    }
}

/// Whether a cell has a form that only [`ColumnType::ExactText`] reads back.
fn is_exact_text(cell: &Cell<'_>) -> bool {
    if !cell.is_quoted
        || is_json_cell(&cell.exact_text())
        || cell.text.contains([',', ';', '\t', '"', '\n'])
    {
        return is_marked_formula(&cell.text);
    }
    cell.text.is_empty() || cell.exact_text() != cell.text || is_marked_formula(&cell.text)
}
