//! A cell of a workbook as a cell of CSV.

use calamine::{DataRef, ExcelDateTime, ExcelDateTimeType, Style};
use submitter_core::input::{CellDoubt, needs_quotes};

/// Serial number of the day after 9999-12-31, in the 1900 and in the 1904 date system. Beyond it,
/// and below 0, `ExcelDateTime::to_ymd_hms_milli` returns the nearest day.
const END_1900: f64 = 2_958_466.0;
const END_1904: f64 = 2_957_004.0;
/// The Gregorian calendar repeats after 400 years of 146,097 days. These are five such periods.
const CYCLE_YEARS: u16 = 2_000;
const CYCLE_DAYS: f64 = 730_485.0;
const DAY_MS: f64 = 86_400_000.0;
/// 2^53. From here on, several integers give one `f64`, and calamine does not keep their digits.
const FIRST_INEXACT: f64 = 9_007_199_254_740_992.0;

/// The value with its quotes, if it needs any. With `keeps_text`, a text such as `1.10` does.
pub(super) fn text(
    value: &DataRef<'_>,
    is_1904: bool,
    keeps_text: bool,
) -> (String, Option<CellDoubt>) {
    let quoted = |text: &str| quoted(text, keeps_text);
    let text = match value {
        DataRef::Empty => String::new(),
        DataRef::Int(value) => value.to_string(),
        DataRef::Float(value) if value.abs() >= FIRST_INEXACT => {
            return (large_number(*value), Some(CellDoubt::Rounded));
        }
        DataRef::Float(value) => {
            let text = number(*value);
            let doubt = has_hidden_digits(*value, &text).then_some(CellDoubt::HiddenDigits);
            return (text, doubt);
        }
        DataRef::Bool(value) => value.to_string(),
        DataRef::SharedString(text) => quoted(text),
        DataRef::String(text) | DataRef::DateTimeIso(text) | DataRef::DurationIso(text) => {
            quoted(text)
        }
        DataRef::DateTime(value) => match date_or_time(value, is_1904) {
            Some(text) if text.contains('.') => return (text, Some(CellDoubt::HiddenMilliseconds)),
            Some(text) => text,
            None => return (number(value.as_f64()), Some(CellDoubt::NoDate)),
        },
        DataRef::Error(error) => quoted(&error.to_string()),
    };
    (text, None)
}

/// Whether a number with more than 15 digits has at most 8 after rounding to the 15 that Excel
/// shows. A number such as 1/3 is long in Excel too.
fn has_hidden_digits(value: f64, text: &str) -> bool {
    let digits = text
        .trim_start_matches(['-', '0', '.'])
        .bytes()
        .take_while(|byte| *byte != b'e');
    text.contains('.')
        && digits.filter(u8::is_ascii_digit).count() > 15
        && format!("{value:.14e}").contains("0000000e")
}

/// Whether a format is like `mm:ss.0`.
pub(super) fn shows_milliseconds(style: &Style) -> bool {
    let format = style.number_format.as_ref();
    format.is_some_and(|format| {
        ["s.0", "S.0", "s].0"]
            .iter()
            .any(|code| format.format_code.contains(code))
    })
}

/// The name of a cell, such as `B7`. Rows and columns count from 0.
pub(super) fn address((row, column): (u32, u32)) -> String {
    format!("{}{}", column_name(column), u64::from(row) + 1)
}

/// The letters of a column, which counts from 0.
pub(super) fn column_name(column: u32) -> String {
    let mut name = String::new();
    let mut rest = Some(column as usize);
    while let Some(column) = rest {
        name.insert(0, ('A'..='Z').nth(column % 26).unwrap_or('A'));
        rest = (column / 26).checked_sub(1);
    }
    name
}

/// The fewest digits that give the same number again.
fn number(value: f64) -> String {
    if value == 0.0 || (1e-7..1e21).contains(&value.abs()) {
        value.to_string()
    } else {
        format!("{value:e}")
    }
}

/// A number that was typed has at most 15 digits before its zeros. A program has written any other,
/// such as 2^64, and zeros in the place of its last digits would make it another integer.
fn large_number(value: f64) -> String {
    let text = number(value);
    if text.contains('e') || text.trim_matches(['-', '0']).len() <= 15 {
        return text;
    }
    format!("{value:.0}")
}

fn quoted(text: &str, keeps_text: bool) -> String {
    let has_separator = text.contains([',', ';', '\t', '"', '\r', '\n']);
    if has_separator || (keeps_text && !text.is_empty() && needs_quotes(text)) {
        format!("\"{}\"", text.replace('"', "\"\""))
    } else {
        text.to_owned()
    }
}

/// As in ISO 8601, but a duration is hours, minutes and seconds. `None` if there is no such date.
fn date_or_time(value: &ExcelDateTime, is_1904: bool) -> Option<String> {
    let (days, end) = (value.as_f64(), if is_1904 { END_1904 } else { END_1900 });
    if !(0.0..end).contains(&days.abs()) {
        return None;
    }
    if value.is_duration() || (0.0..1.0).contains(&days) {
        #[expect(clippy::cast_possible_truncation, reason = "the range is checked")]
        let ms = (days * DAY_MS).round() as i64;
        let sign = if ms < 0 { "-" } else { "" };
        return Some(format!("{sign}{}", clock(ms.unsigned_abs())));
    }

    // Excel has no earlier dates, but LibreOffice and openpyxl (`from_excel`) count on backwards.
    // A negative fraction is rather a difference of times.
    let (later_days, later_years) = if days <= -1.0 {
        (CYCLE_DAYS, CYCLE_YEARS)
    } else {
        (0.0, 0)
    };
    let later = ExcelDateTime::new(days + later_days, ExcelDateTimeType::DateTime, is_1904);
    let (year, month, day, hour, minute, second, milli) = later.to_ymd_hms_milli();
    let year = year.checked_sub(later_years).filter(|year| *year > 0)?;
    // The 1900 system has a 29 February that the calendar lacks.
    if later.as_f64() < 0.0 || (year, month, day) == (1900, 2, 29) {
        return None;
    }

    let date = format!("{year:04}-{month:02}-{day:02}");
    let seconds = (u64::from(hour) * 60 + u64::from(minute)) * 60 + u64::from(second);
    Some(match seconds * 1000 + u64::from(milli) {
        0 => date,
        ms => format!("{date}T{}", clock(ms)),
    })
}

fn clock(ms: u64) -> String {
    let (hours, minutes, seconds) = (ms / 3_600_000, ms / 60_000 % 60, ms / 1000 % 60);
    match ms % 1000 {
        0 => format!("{hours:02}:{minutes:02}:{seconds:02}"),
        rest => format!("{hours:02}:{minutes:02}:{seconds:02}.{rest:03}"),
    }
}
