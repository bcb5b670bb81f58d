//! The types of columns, and the value that a cell has in each. `programs/python/harness_typed.py`
//! repeats these rules.

use crate::date::{DateOrder, iso_date};
use crate::number::Mark;
use crate::record::Record;
use crate::row_kind::is_missing;
use crate::typed;
use std::borrow::Cow;

/// Marks for a missing number or boolean, besides the words of [`is_missing`].
const GAPS: [&str; 13] = [
    "", "NaN", "-NaN", "None", "<NA>", "\\N", "?", ".", "..", "-", "--", "–", "—",
];
const TRUE: [&str; 5] = ["true", "t", "yes", "y", "1"];
const FALSE: [&str; 5] = ["false", "f", "no", "n", "0"];

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum ColumnType {
    Text,
    Integer,
    /// Floating-point numbers with a decimal point.
    Number,
    /// The same with a decimal comma.
    DecimalComma,
    Boolean,
    /// Dates that have one reading. Their value is text in ISO 8601.
    Date,
    /// Also dates such as `31/01/2024`.
    DayFirst,
    /// Also dates such as `1/31/2024`.
    MonthFirst,
    /// Text as our own results write it: quotes keep white space and the empty string, and an
    /// apostrophe protects a formula. The submitter chooses it in the place of [`Self::Text`].
    ExactText,
    /// Text such as `31/01/2024`, which JavaScript's `Date` would read with the month first. The
    /// submitter chooses this too.
    DayFirstText,
    /// A column of a typed table, in which each cell states its own type.
    Any,
}

/// The value of a cell.
#[derive(Debug, Clone, PartialEq)]
pub enum Value<'a> {
    Null,
    Text(Cow<'a, str>),
    /// Decimal digits of any length, perhaps after a sign.
    Integer(Cow<'a, str>),
    Number(f64),
    Boolean(bool),
    /// Any value as JSON, usually a list, an object or bytes.
    Json(Cow<'a, str>),
}

impl ColumnType {
    /// The types that users can choose.
    pub const ALL: [Self; 8] = [
        Self::Text,
        Self::Integer,
        Self::Number,
        Self::DecimalComma,
        Self::Boolean,
        Self::Date,
        Self::DayFirst,
        Self::MonthFirst,
    ];

    /// Its name in options and messages.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Text | Self::ExactText | Self::DayFirstText => "text",
            Self::Integer => "integer",
            Self::Number => "number",
            Self::DecimalComma => "decimal-comma",
            Self::Boolean => "boolean",
            Self::Date => "date",
            Self::DayFirst => "day-first",
            Self::MonthFirst => "month-first",
            Self::Any => "any",
        }
    }

    #[must_use]
    pub fn named(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|known| known.name() == name)
    }

    /// `None` if the cell has no value of this type. In text, `NA` may be a country, so only an
    /// empty cell is missing there.
    #[must_use]
    pub fn read(self, cell: &str) -> Option<Value<'_>> {
        let trimmed = cell.trim();
        let date = |order| iso_date(trimmed, order).map(|text| Value::Text(text.into()));
        let value = match self {
            Self::Text | Self::ExactText | Self::DayFirstText if cell.is_empty() => None,
            Self::Text | Self::ExactText | Self::DayFirstText => Some(Value::Text(cell.into())),
            Self::Any => return typed::read_bare(trimmed),
            Self::Date => date(DateOrder::Unknown),
            Self::DayFirst => date(DateOrder::DayFirst),
            Self::MonthFirst => date(DateOrder::MonthFirst),
            Self::Integer => integer(trimmed).map(Value::Integer),
            Self::Number => number(trimmed, Mark::Point).map(Value::Number),
            Self::DecimalComma => number(trimmed, Mark::Comma).map(Value::Number),
            Self::Boolean if is_among(trimmed, &TRUE) => Some(Value::Boolean(true)),
            Self::Boolean => is_among(trimmed, &FALSE).then_some(Value::Boolean(false)),
        };
        value.or_else(|| is_gap(trimmed).then_some(Value::Null))
    }

    /// Like [`read`](Self::read), for the cell of a record in this column.
    #[must_use]
    pub fn read_in<'a>(self, record: &'a Record<'_>, column: usize) -> Option<Value<'a>> {
        let cell = record.cells.get(column);
        if self == Self::Any {
            return cell.map_or(Some(Value::Null), typed::read);
        }
        let Some(cell) = cell.filter(|_| self == Self::ExactText) else {
            return self.read(record.cell(column));
        };
        let mut text = cell.exact_text();
        if is_marked_formula(&text) {
            text.to_mut().remove(0);
        }
        if text.is_empty() && (!cell.is_quoted || record.is_row_of_gaps()) {
            return Some(Value::Null);
        }
        Some(Value::Text(text))
    }
}

/// Whether an apostrophe keeps a spreadsheet from running this text as a formula.
#[must_use]
pub fn is_marked_formula(text: &str) -> bool {
    let is_ignored = |char: char| char.is_whitespace() || char == '"';
    let start = text.trim_start_matches('\'').trim_start_matches(is_ignored);
    text.starts_with('\'') && start.starts_with(['=', '+', '-', '@'])
}

/// Whether a cell among numbers or booleans stands for a missing value.
#[must_use]
pub fn is_gap(cell: &str) -> bool {
    is_among(cell, &GAPS) || is_missing(cell)
}

fn integer(cell: &str) -> Option<Cow<'_, str>> {
    if cell.contains(['.', ',', 'e', 'E']) {
        return None;
    }
    Mark::Point.normalize(cell)
}

fn number(cell: &str, mark: Mark) -> Option<f64> {
    if let Some(plain) = mark.normalize(cell) {
        return plain.parse().ok().filter(|number: &f64| number.is_finite());
    }
    // Rust reads `inf` and `infinity` in any case, with a sign (`f64::from_str`).
    let is_word = !cell.contains(|char: char| char.is_ascii_digit());
    let infinity = cell.parse::<f64>().ok();
    infinity.filter(|number| is_word && number.is_infinite())
}

fn is_among(text: &str, words: &[&str]) -> bool {
    words.iter().any(|word| text.eq_ignore_ascii_case(word))
}
