//! Finds fields of JSON objects whose strings may be meant as numbers. JSON states its types, so they
//! are not changed unless the user asks, but `"1" + "2"` is `"12"`.

use super::column::{ColumnSurvey, Decision, Quotes, TableStyle};
use super::{Ambiguity, Chosen, ColumnReport, Example, TypeError};
use shared::text::cell::Cell;
use shared::text::json;
use std::collections::BTreeMap;
use tables::{ColumnType, HeaderKey, Schema};

/// Objects may have ever new keys, of which only the first are looked at.
const MAX_FIELDS: usize = 1_000;

#[derive(Debug, Clone, Default)]
pub(super) struct FieldSurvey(BTreeMap<String, Field>);

#[derive(Debug, Clone, Default)]
struct Field {
    numbers: u64,
    strings: ColumnSurvey,
    first_string: Option<Example>,
}

impl FieldSurvey {
    /// `example` makes one of a text in this line.
    pub(super) fn add(&mut self, line: &str, example: impl Fn(&str) -> Example) {
        for (name, value) in json::object_fields(line).unwrap_or_default() {
            let is_beyond_limit = self.0.len() >= MAX_FIELDS && !self.0.contains_key(&name);
            if is_beyond_limit || json::is_bytes(value) {
                continue;
            }

            let field = self.0.entry(name).or_default();
            let inside = value.strip_prefix('"');
            let Some(text) = inside.and_then(|rest| rest.strip_suffix('"')) else {
                field.numbers += u64::from(Cell::plain(value).value().is_some());
                continue;
            };
            field.first_string.get_or_insert_with(|| example(text));
            field.strings.add(text, Quotes::None, || example(text));
        }
    }

    /// Reports on the fields that are ambiguous or have a chosen type, and a schema for each field
    /// that programs must know about.
    pub(super) fn decide(
        &self,
        chosen: &Chosen<'_>,
    ) -> Result<(Vec<ColumnReport>, Vec<Schema>), TypeError> {
        chosen.check_names(&self.0.keys().map(String::as_str).collect::<Vec<_>>())?;
        let has_numbers = self.0.values().any(|field| field.numbers > 0);

        let mut reports = Vec::new();
        let mut schemas = Vec::new();
        for (name, field) in &self.0 {
            let choice = chosen.for_column(name);
            let doubt = field.doubt(name, has_numbers);
            let column_type = if choice.is_some() || doubt.is_some() {
                let decision = doubt.map_or(Decision::Blank, Decision::Ambiguous);
                let report = ColumnReport::of(name, &[(&field.strings, decision)], choice)?;
                let column_type = report.column_type();
                reports.push(report);
                column_type
            } else {
                Some(field.strings.text_type())
            };
            if column_type != Some(ColumnType::Text) {
                schemas.push(Schema {
                    header: HeaderKey::of_field(name),
                    types: vec![column_type],
                });
            }
        }
        Ok((reports, schemas))
    }
}

impl Field {
    /// `has_numbers` says whether any field of the input has one. Its writer then has a reason to
    /// make strings of other digits.
    fn doubt(&self, name: &str, has_numbers: bool) -> Option<Ambiguity> {
        let first = self.first_string.as_ref()?;
        let is_doubtful = if self.numbers > 0 {
            self.numbers >= self.strings.texts
        } else {
            !has_numbers && !name.to_lowercase().ends_with("id") && self.has_quantities(name)
        };
        is_doubtful.then(|| Ambiguity::MayBeText(first.clone()))
    }

    /// Whether its strings would be numbers in a table. Integers of one width are more likely codes.
    fn has_quantities(&self, name: &str) -> bool {
        let style = TableStyle::of(std::slice::from_ref(&self.strings), b',', false);
        match self.strings.decide(name, style) {
            Decision::Type(ColumnType::Integer) => !self.strings.digits.have_one_width(),
            Decision::Type(ColumnType::Number | ColumnType::DecimalComma)
            | Decision::Ambiguous(Ambiguity::TwoReadings(_)) => true,
            _ => false,
        }
    }
}
