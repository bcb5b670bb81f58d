//! Finds fields of JSON objects whose strings may be meant as numbers. JSON states its types, so they
//! are not changed, but `"1" + "2"` is `"12"`.

use super::Example;
use shared::text::cell::{Cell, SheetValue};
use shared::text::json;
use std::collections::BTreeMap;

/// Objects may have ever new keys, of which only the first are looked at.
const MAX_FIELDS: usize = 1_000;
const REPORTED_FIELDS: usize = 5;

#[derive(Debug, Clone, Default)]
pub(super) struct FieldSurvey(BTreeMap<String, Field>);

#[derive(Debug, Clone, Default)]
struct Field {
    numbers: u64,
    /// Strings that are no numbers. Identifiers such as `007` count, which are strings on purpose.
    words: u64,
    first_string: Option<Example>,
}

impl FieldSurvey {
    /// `example` makes one of a text in this line.
    pub(super) fn add(&mut self, line: &str, example: impl Fn(&str) -> Example) {
        for (name, value) in json::object_fields(line).unwrap_or_default() {
            if self.0.len() >= MAX_FIELDS && !self.0.contains_key(&name) {
                continue;
            }
            let field = self.0.entry(name).or_default();
            let Some(text) = value
                .strip_prefix('"')
                .and_then(|rest| rest.strip_suffix('"'))
            else {
                field.numbers += u64::from(Cell::plain(value).value().is_some());
                continue;
            };
            field.first_string.get_or_insert_with(|| example(text));
            let is_number = matches!(Cell::plain(text).sheet_value(), SheetValue::Number(_));
            field.words += u64::from(!is_number);
        }
    }

    /// The fields that have strings among numbers, or nothing but numbers in their strings.
    pub(super) fn doubtful(&self) -> Vec<(String, Example)> {
        let is_doubtful = |field: &Field| field.words == 0 || field.numbers >= field.words;
        let doubtful = self.0.iter().filter(|(_, field)| is_doubtful(field));
        doubtful
            .filter_map(|(name, field)| Some((name.clone(), field.first_string.clone()?)))
            .take(REPORTED_FIELDS)
            .collect()
    }
}
