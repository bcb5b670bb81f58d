//! What the lines of an input are: JSON values, the cells of one column, or strings.

use super::column::{ColumnSurvey, Decision, Quotes, TableStyle};
use super::fields::FieldSurvey;
use super::{Ambiguity, Chosen, ColumnReport, Example, TypeError, ValueInput, ValueReport, kind};
use crate::input::ChunkPlace;
use shared::text::json;
use tables::{ColumnType, NO_SEPARATOR};

/// After so many lines of text, and fewer of numbers, the rest of the input is not read.
const ENOUGH_TEXTS: u64 = 1_000;

#[derive(Debug, Clone, Default)]
pub(super) struct LineSurvey {
    /// Whether the name of a file or the first line says that all lines are JSON. `None` before
    /// that line.
    expects_json: Option<bool>,
    first_not_json: Option<Example>,
    fields: FieldSurvey,
    /// The lines as the cells of a column, unless JSON is expected.
    cells: ColumnSurvey,
    /// Whether a line is a number as JSON writes it.
    has_plain_number: bool,
    /// The name of the first file, if it is split into lines although it is a table.
    table_as_lines: Option<String>,
}

impl LineSurvey {
    pub(super) fn wants_more(&self) -> bool {
        let texts = self.cells.texts;
        let is_text = texts >= ENOUGH_TEXTS && texts > self.cells.numbers.count;
        self.first_not_json.is_none() || !(is_text || self.expects_json == Some(true))
    }

    /// `is_damaged` says that the text was not UTF-8.
    pub(super) fn add(&mut self, text: &str, place: &ChunkPlace, is_damaged: bool) {
        let name = place.file.to_string();
        if place.has_lists {
            self.expects_json = Some(true);
        }
        if self.expects_json.is_none()
            && kind::is_table(std::slice::from_ref(&name), || text.into())
        {
            self.table_as_lines = Some(name);
        }

        let lines = (1..).zip(text.lines());
        for (number, line) in lines.filter(|(_, line)| !line.trim().is_empty()) {
            if !self.wants_more() {
                return;
            }
            let example = |text: &str| Example::new(place, number, text);
            if is_damaged && line.contains(char::REPLACEMENT_CHARACTER) {
                self.cells
                    .first
                    .not_utf8
                    .get_or_insert_with(|| example(line));
            }
            self.add_line(line, &place.file, example);
        }
    }

    fn add_line(&mut self, line: &str, file: &str, example: impl Fn(&str) -> Example) {
        let is_json = json::is_value(line);
        let expects_json = *self.expects_json.get_or_insert_with(|| {
            kind::has_json_name(file) || (is_json && line.trim_start().starts_with('{'))
        });
        if !is_json {
            self.first_not_json.get_or_insert_with(|| example(line));
        } else if self.first_not_json.is_none() {
            self.fields.add(line, &example);
        }

        if !expects_json {
            self.has_plain_number |= is_json
                && line
                    .trim_end()
                    .ends_with(|char: char| char.is_ascii_digit());
            self.cells.add(line, Quotes::None, || example(line));
        }
    }

    pub(super) fn decide(&self, chosen: &Chosen<'_>) -> Result<ValueInput, TypeError> {
        match (chosen.for_others(), chosen.names_column()) {
            (Some(ColumnType::Text), false) => return Ok(strings(None)),
            (Some(choice), false) if self.expects_json != Some(true) => {
                return self.cells_as(Decision::Blank, Some(choice));
            }
            (None, false) => {}
            (None, true) if self.expects_json == Some(true) => {}
            _ => return Err(TypeError::NoTable),
        }
        if let Some(name) = &self.table_as_lines {
            return Err(TypeError::TableAsLines(name.clone()));
        }

        let Some(line) = &self.first_not_json else {
            return self.json_values(chosen);
        };
        if self.expects_json == Some(true) {
            return Err(TypeError::NotJson(line.clone()));
        }

        let style = TableStyle::of(std::slice::from_ref(&self.cells), NO_SEPARATOR, false);
        let decision = match self.cells.decide("", style) {
            // `3,5` may also be a pair.
            Decision::Type(ColumnType::DecimalComma) => {
                Decision::Ambiguous(Ambiguity::MayBeList(line.clone()))
            }
            Decision::Type(ColumnType::Text) | Decision::Blank => {
                return Ok(strings(Some(line.clone())));
            }
            damaged @ Decision::Ambiguous(Ambiguity::NotUtf8(_)) => damaged,
            Decision::Ambiguous(_) if !self.has_plain_number => {
                return Ok(strings(Some(line.clone())));
            }
            decision => decision,
        };
        self.cells_as(decision, None)
    }

    fn json_values(&self, chosen: &Chosen<'_>) -> Result<ValueInput, TypeError> {
        if let Some(line) = &self.cells.first.not_utf8 {
            return self.cells_as(Decision::Ambiguous(Ambiguity::NotUtf8(line.clone())), None);
        }

        let (reports, schemas) = self.fields.decide(chosen)?;
        let words =
            std::iter::once("json".to_owned()).chain(schemas.iter().map(ToString::to_string));
        Ok(ValueInput {
            arg: words.collect::<Vec<_>>().join(" "),
            report: ValueReport::Json(reports),
        })
    }

    /// Every function reads its lines, so they cannot be ambiguous.
    fn cells_as(
        &self,
        decision: Decision,
        choice: Option<ColumnType>,
    ) -> Result<ValueInput, TypeError> {
        let report = ColumnReport::of("", &[(&self.cells, decision)], choice)?;
        match &report.decided {
            Ok(name) => Ok(ValueInput {
                arg: name.clone(),
                report: ValueReport::Lines(report),
            }),
            Err(_) => Err(TypeError::Ambiguous(report)),
        }
    }
}

fn strings(first_not_json: Option<Example>) -> ValueInput {
    ValueInput {
        arg: "text".to_owned(),
        report: ValueReport::Text(first_not_json),
    }
}
