//! Exact decimal numbers, as tables write them.

use tables::Mark;

/// Decimals of what [`parse`] returns.
pub(crate) const EXACT: u8 = 18;

/// Reads a number such as `−1,200.5` or `3e-4` with this decimal mark, in units of 10^-18.
pub(crate) fn parse(text: &str, mark: char) -> Option<i128> {
    let mark = if mark == ',' {
        Mark::Comma
    } else {
        Mark::Point
    };
    let text = mark.normalize(text)?;
    let (is_negative, text) = (text.starts_with('-'), text.trim_start_matches(['-', '+']));
    let (digits, exponent) = match text.split_once(['e', 'E']) {
        Some((digits, exponent)) => (digits, exponent.parse::<i16>().ok()?),
        None => (text, 0),
    };
    let (whole, decimals) = digits.split_once('.').unwrap_or((digits, ""));
    // Digits that still count. Later ones are cut off.
    let mut places = i64::try_from(whole.len()).ok()? + i64::from(exponent) + i64::from(EXACT);
    let mut units = 0_i128;
    for digit in whole.chars().chain(decimals.chars()) {
        let digit = digit.to_digit(10)?;
        if places > 0 {
            units = units.saturating_mul(10).saturating_add(digit.into());
            places -= 1;
        }
    }
    // A number that is too large stays so, and is then out of every range.
    let units = units.saturating_mul(10_i128.saturating_pow(u32::try_from(places).unwrap_or(0)));
    Some(if is_negative { -units } else { units })
}

/// The quotient, with halves rounded away from zero. `divisor` is positive.
pub(crate) const fn divide(number: i128, divisor: i128) -> i128 {
    let rest = number % divisor;
    let is_half = rest.unsigned_abs() * 2 >= divisor.unsigned_abs();
    number / divisor + if is_half { rest.signum() } else { 0 }
}

/// Units of 10^-18 in one unit of a number with so many decimals.
pub(crate) const fn step(decimals: u8) -> i128 {
    10_i128.pow((EXACT - decimals) as u32)
}

/// Writes a number that is in units of its last decimal.
pub(crate) fn format(units: i128, decimals: u8) -> String {
    let (sign, one) = (
        if units < 0 { "-" } else { "" },
        10_u128.pow(decimals.into()),
    );
    let (whole, rest) = (units.unsigned_abs() / one, units.unsigned_abs() % one);
    match usize::from(decimals) {
        0 => format!("{sign}{whole}"),
        width => format!("{sign}{whole}.{rest:0width$}"),
    }
}

/// Like [`format`], without zeros at the end of the decimals.
pub(crate) fn format_short(units: i128, decimals: u8) -> String {
    let text = format(units, decimals);
    match decimals {
        0 => text,
        _ => text.trim_end_matches('0').trim_end_matches('.').to_owned(),
    }
}

#[expect(clippy::cast_precision_loss, reason = "it is for estimates")]
pub(crate) const fn estimate(number: i128) -> f64 {
    number as f64
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(text: &str, mark: char) -> Option<String> {
        parse(text, mark).map(|units| format_short(units, EXACT))
    }

    #[test]
    fn numbers_are_read_as_tables_write_them() {
        for (text, mark, value) in [
            ("−1,200.5", '.', "-1200.5"),
            ("1.200,5", ',', "1200.5"),
            ("1\u{a0}200", ',', "1200"),
            ("12,00,300", '.', "1200300"),
            ("3e-4", '.', "0.0003"),
            ("1,5E+3", ',', "1500"),
            (".5", '.', "0.5"),
            ("+7", '.', "7"),
            ("1e-400", '.', "0"),
        ] {
            assert_eq!(read(text, mark).as_deref(), Some(value), "{text}");
        }
        for text in [
            "", "-", ".", "3,5", "0,123", "1,2,3", "12 €", "NaN", "1e", "1.2.3", "--1", "1x200",
            "٣",
        ] {
            assert_eq!(read(text, '.'), None, "{text}");
        }
        assert_eq!(parse("1e400", '.'), Some(i128::MAX));
    }

    #[test]
    fn halves_are_rounded_away_from_zero() {
        assert_eq!(
            [-15, -14, 14, 15].map(|number| divide(number, 10)),
            [-2, -1, 1, 2]
        );
        assert_eq!(format(-5, 2), "-0.05");
    }
}
