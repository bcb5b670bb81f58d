//! Numbers and times in the format of the browser's locale, by its `Intl`.

use super::{Language, Texts};
use js_sys::Intl::NumberFormat;
use js_sys::{Array, Date, Number, Object, Reflect};
use shared::ids::UnixMs;
use wasm_bindgen::JsValue;

/// Maximum number of digits before the point with which a float is exact.
const EXACT_DIGITS: usize = 15;

/// A number inside a message. In unit tests there is no browser.
pub(super) fn in_message(language: Language, value: f64) -> String {
    if cfg!(target_family = "wasm") {
        written(language, value)
    } else {
        value.to_string()
    }
}

#[expect(
    clippy::cast_precision_loss,
    reason = "`Intl` takes floats, and counts and times are exact in 53 bits"
)]
pub(super) fn as_float(number: impl Into<i128>) -> f64 {
    number.into() as f64
}

fn written(language: Language, value: f64) -> String {
    Number::from(value)
        .to_locale_string(&language.locale())
        .into()
}

/// Sign, whole part and fraction of a decimal number. `None` for other texts, such as `007`, `1e6`
/// and long ids.
fn decimal(text: &str) -> Option<(&str, f64, Option<&str>)> {
    let (sign, digits) = match text.strip_prefix('-') {
        Some(digits) => ("-", digits),
        None => ("", text),
    };
    let (whole, fraction) = match digits.split_once('.') {
        Some((whole, fraction)) => (whole, Some(fraction)),
        None => (digits, None),
    };
    let has_digits =
        |part: &str| !part.is_empty() && part.bytes().all(|byte| byte.is_ascii_digit());
    let is_usual = has_digits(whole)
        && fraction.is_none_or(has_digits)
        && whole.len() <= EXACT_DIGITS
        && (whole == "0" || !whole.starts_with('0'));
    // Not as a float: the code that parses floats has 12 kB.
    let whole: u64 = whole.parse().ok().filter(|_| is_usual)?;
    Some((sign, as_float(whole), fraction))
}

impl Texts {
    /// A number outside a text.
    pub(crate) fn number(&self, value: impl Into<f64>) -> String {
        written(self.language(), value.into())
    }

    /// A measured value, with four significant digits or all of its whole part.
    pub(crate) fn significant(&self, value: f64) -> String {
        let options = Object::new();
        let (name, digits) = if value.abs() < 1000.0 {
            ("maximumSignificantDigits", 4)
        } else {
            ("maximumFractionDigits", 0)
        };
        // Cannot fail for a new object.
        let _ = Reflect::set(&options, &name.into(), &digits.into());
        let format =
            NumberFormat::new(&Array::of1(&self.language().locale().into()), &options).format();
        let written = format.call1(&JsValue::UNDEFINED, &value.into());
        written
            .ok()
            .and_then(|text| text.as_string())
            .unwrap_or_default()
    }

    /// A number that comes as text, such as a cell of a table, with all of its digits. Other texts
    /// stay as they are.
    pub(crate) fn number_text(&self, text: &str) -> String {
        // In unit tests there is no browser.
        let number = decimal(text).filter(|_| cfg!(target_family = "wasm"));
        let Some((sign, whole, fraction)) = number else {
            return text.to_owned();
        };
        let whole = self.number(whole);
        let Some(fraction) = fraction else {
            return format!("{sign}{whole}");
        };
        let half = self.number(0.5);
        let point = half.trim_matches(|char: char| char.is_ascii_digit());
        format!("{sign}{whole}{point}{fraction}")
    }

    /// Date and time, in the time zone of the browser.
    pub(crate) fn time(&self, at: UnixMs) -> String {
        let options = Object::new();
        for (name, value) in [("dateStyle", "medium"), ("timeStyle", "short")] {
            // Cannot fail for a new object.
            let _ = Reflect::set(&options, &name.into(), &value.into());
        }
        // Later times give "Invalid Date" (ECMA-262, "Time Values and Time Range").
        let date = Date::new(&JsValue::from_f64(as_float(at.0).min(8.64e15)));
        date.to_locale_string(&self.language().locale(), &options)
            .into()
    }
}

#[cfg(test)]
mod tests {
    use super::decimal;

    #[test]
    fn a_decimal_number_keeps_its_digits_and_ids_are_no_numbers() {
        assert_eq!(decimal("4264"), Some(("", 4264.0, None)));
        assert_eq!(decimal("-1200.50"), Some(("-", 1200.0, Some("50"))));
        assert_eq!(decimal("0.001"), Some(("", 0.0, Some("001"))));
        for text in [
            "",
            "-",
            "007",
            "1e6",
            "1.",
            ".5",
            "+1",
            "1,200",
            "1234567890123456",
        ] {
            assert_eq!(decimal(text), None, "{text}");
        }
    }
}
