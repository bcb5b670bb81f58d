//! The types of columns, and the value that a cell has in each. `programs/python/harness_typed.py`
//! repeats these rules.

use crate::number::Mark;
use crate::row_kind::is_missing;
use std::borrow::Cow;

/// Marks for a missing number or boolean, besides the words of [`is_missing`].
const GAPS: [&str; 12] = [
    "", "NaN", "None", "<NA>", "\\N", "?", ".", "..", "-", "--", "–", "—",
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
}

/// The value of a cell.
#[derive(Debug, Clone, PartialEq)]
pub enum Value<'a> {
    Null,
    Text(&'a str),
    /// Decimal digits of any length, perhaps after a sign.
    Integer(Cow<'a, str>),
    Number(f64),
    Boolean(bool),
}

impl ColumnType {
    pub const ALL: [Self; 5] = [
        Self::Text,
        Self::Integer,
        Self::Number,
        Self::DecimalComma,
        Self::Boolean,
    ];

    /// Its name in options and messages.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Text => "text",
            Self::Integer => "integer",
            Self::Number => "number",
            Self::DecimalComma => "decimal-comma",
            Self::Boolean => "boolean",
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
        let value = match self {
            Self::Text if cell.is_empty() => None,
            Self::Text => Some(Value::Text(cell)),
            Self::Integer => integer(trimmed).map(Value::Integer),
            Self::Number => number(trimmed, Mark::Point).map(Value::Number),
            Self::DecimalComma => number(trimmed, Mark::Comma).map(Value::Number),
            Self::Boolean if is_among(trimmed, &TRUE) => Some(Value::Boolean(true)),
            Self::Boolean => is_among(trimmed, &FALSE).then_some(Value::Boolean(false)),
        };
        value.or_else(|| is_gap(trimmed).then_some(Value::Null))
    }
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
