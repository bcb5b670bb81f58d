//! A cell of a result, with its type if the result states one, and what a spreadsheet makes of it.

use super::json;
use std::borrow::Cow;

/// Spreadsheets show so many digits of a number (Microsoft, "Excel specifications and limits").
const SHOWN_DIGITS: usize = 15;

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Cell<'a> {
    pub text: Cow<'a, str>,
    kind: Kind,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
enum Kind {
    /// Between tabs, numbers and texts look alike.
    #[default]
    Unknown,
    Text,
    Number,
    Boolean,
}

/// What a cell can be in a spreadsheet, whose numbers are doubles.
#[derive(Debug, Clone, Copy, PartialEq)]
pub enum SheetValue {
    Text,
    Boolean(bool),
    Number(f64),
    /// More than 15 digits before the point, all of which a double keeps, such as 2^60.
    LongNumber(f64),
    /// More than 15 digits before the point that must stay text, such as an id.
    LongDigits,
    /// Text that only looks like a number: `007`, `+49` or `2310009E13`.
    Code,
}

impl<'a> Cell<'a> {
    /// A cell of unknown type.
    pub fn plain(text: impl Into<Cow<'a, str>>) -> Self {
        Self {
            text: text.into(),
            kind: Kind::Unknown,
        }
    }

    /// A cell that is text, whatever it looks like.
    pub fn string(text: impl Into<Cow<'a, str>>) -> Self {
        Self {
            text: text.into(),
            kind: Kind::Text,
        }
    }

    /// The cell for a JSON value. `null` is empty, and arrays and objects are texts.
    pub fn json(value: &'a str) -> Self {
        let kind = match value {
            "true" | "false" => Kind::Boolean,
            _ if value == "null" || value.starts_with('"') => {
                return Self::string(json::text_of(value));
            }
            _ if value.starts_with(['[', '{']) => Kind::Text,
            _ => Kind::Number,
        };
        Self {
            text: value.into(),
            kind,
        }
    }

    pub fn into_owned(self) -> Cell<'static> {
        Cell {
            text: self.text.into_owned().into(),
            kind: self.kind,
        }
    }

    /// JSON from which [`decode`](Self::decode) gets text and type back. A cell of unknown type is
    /// an array of its text.
    pub fn encode(&self) -> String {
        let quoted = || json::string(&self.text);
        match self.kind {
            Kind::Unknown => format!("[{}]", quoted()),
            Kind::Text => quoted(),
            Kind::Number | Kind::Boolean => self.text.to_string(),
        }
    }

    pub fn decode(value: &'a str) -> Self {
        let inner = value.strip_prefix('[');
        match inner.and_then(|rest| rest.strip_suffix(']')) {
            Some(quoted) => Self::plain(json::text_of(quoted)),
            None => Self::json(value),
        }
    }

    /// Whether the result leaves it open if this is a number or a text.
    pub fn is_untyped(&self) -> bool {
        self.kind == Kind::Unknown
    }

    /// Whether the result says that this is a number or a boolean.
    pub const fn is_number_or_boolean(&self) -> bool {
        matches!(self.kind, Kind::Number | Kind::Boolean)
    }

    /// Its value as JSON. A cell of unknown type is read as functions read a sweep's parameters.
    pub fn to_json(&self) -> String {
        match self.kind {
            Kind::Number | Kind::Boolean => self.text.to_string(),
            Kind::Text => json::string(&self.text),
            Kind::Unknown => guessed_json(&self.text).unwrap_or_else(|| json::string(&self.text)),
        }
    }

    /// Its value, if it reads as a finite number. Words such as `inf` and `nan` are none.
    pub fn value(&self) -> Option<f64> {
        self.text
            .parse()
            .ok()
            .filter(|number: &f64| number.is_finite())
    }

    /// Only the decimals that exceed a double are rounded. Any other loss keeps the cell a text.
    pub fn sheet_value(&self) -> SheetValue {
        let number = match (self.kind, self.value()) {
            (Kind::Boolean, _) => return SheetValue::Boolean(self.text == "true"),
            (Kind::Text, _) | (_, None) => return SheetValue::Text,
            (Kind::Unknown | Kind::Number, Some(number)) => number,
        };
        let text = self.text.strip_prefix('-').unwrap_or(&self.text);
        let (whole, rest) = text.split_at(text.bytes().take_while(u8::is_ascii_digit).count());
        if self.is_untyped() && !is_usual(whole, rest) {
            return SheetValue::Code;
        }
        if whole.len() > SHOWN_DIGITS {
            let may_be_id = self.is_untyped() && rest.is_empty();
            return if may_be_id || !is_kept(text, number.abs()) {
                SheetValue::LongDigits
            } else {
                SheetValue::LongNumber(number)
            };
        }
        // Excel takes all below the smallest normal double for zero (the same page).
        let mut digits = text.bytes().take_while(|byte| !b"eE".contains(byte));
        if number.is_normal() || digits.all(|byte| b"0.".contains(&byte)) {
            SheetValue::Number(number)
        } else {
            SheetValue::Text
        }
    }
}

/// `None` for text, which includes `007`.
fn guessed_json(text: &str) -> Option<String> {
    if text.is_empty() {
        return Some("null".to_owned());
    }
    if text.eq_ignore_ascii_case("true") || text.eq_ignore_ascii_case("false") {
        return Some(text.to_ascii_lowercase());
    }
    let number = Cell::plain(text).value()?;
    let digits = text.trim_start_matches(['+', '-']);
    match digits.as_bytes() {
        [b'0', b'0'..=b'9', ..] => None,
        _ if json::is_value(text) => Some(text.to_owned()),
        // JSON has neither `+1` nor `.5`.
        bytes if bytes.iter().all(u8::is_ascii_digit) => Some(digits.to_owned()),
        _ => Some(format!("{number:?}")),
    }
}

/// Whether programs print a number so: `whole` are its first digits, and `rest` follows them.
fn is_usual(whole: &str, rest: &str) -> bool {
    let has_no_padding = whole == "0" || !(whole.is_empty() || whole.starts_with('0'));
    has_no_padding
        && matches!(
            rest.as_bytes(),
            [] | [b'.', b'0'..=b'9', ..] | [b'e' | b'E', b'+' | b'-', ..]
        )
}

/// Whether `text` is a double of at least 10^15 in its shortest form, as JavaScript prints it, or
/// with all its digits. Such a double has at most three decimals.
fn is_kept(text: &str, number: f64) -> bool {
    fn trimmed(text: &str) -> &str {
        if text.contains('.') {
            text.trim_end_matches('0').trim_end_matches('.')
        } else {
            text
        }
    }
    let forms = [number.to_string(), format!("{number:.3}")];
    !text.contains(['e', 'E']) && forms.iter().any(|form| trimmed(form) == trimmed(text))
}

#[cfg(test)]
mod tests {
    use super::SheetValue::{Boolean, Code, LongDigits, LongNumber, Number, Text};
    use super::*;

    #[test]
    fn a_cell_between_tabs_is_a_number_only_if_that_loses_nothing() {
        for (text, expected) in [
            ("0", Number(0.0)),
            ("-0.00e-05", Number(0.0)),
            ("-12", Number(-12.0)),
            ("3.166666666666666666", Number(19.0 / 6.0)),
            ("1e-07", Number(1e-7)),
            ("1.5E3", Number(1500.0)),
            ("999999999999999", Number(999_999_999_999_999.0)),
            ("-100000000000000000000.000000", LongNumber(-1e20)),
            ("1234567890123456", LongDigits),
            ("12345678901234567890.0", LongDigits),
            ("007", Code),
            ("+49", Code),
            ("2310009E13", Code),
            ("1.", Code),
            (".5", Code),
            ("1e-400", Text),
            ("1e-310", Text),
            ("1.0e999", Text),
            ("NaN", Text),
            ("=1+1", Text),
            ("true", Text),
            (" 1", Text),
            ("", Text),
        ] {
            assert_eq!(Cell::plain(text).sheet_value(), expected, "{text}");
        }
    }

    #[test]
    fn a_json_value_keeps_its_type_unless_that_loses_digits() {
        let power = LongNumber(1_152_921_504_606_846_976.0);
        for (value, expected) in [
            ("1e5", Number(1e5)),
            ("1152921504606847000", power),
            ("1152921504606846976", power),
            ("1152921504606846977", LongDigits),
            ("12345678901234567890.0", LongDigits),
            ("1e-400", Text),
            ("\"12\"", Text),
            ("[1]", Text),
            ("false", Boolean(false)),
        ] {
            assert_eq!(Cell::json(value).sheet_value(), expected, "{value}");
        }
    }

    #[test]
    fn an_encoded_cell_keeps_its_text_and_its_type() {
        let typed = ["1.50", "NaN", "true", "null", "\"1\"", "[\"a\"]"].map(Cell::json);
        for cell in typed.into_iter().chain(["1", "\"a\\n\n]"].map(Cell::plain)) {
            assert_eq!(Cell::decode(&cell.encode()), cell);
        }
    }
}
