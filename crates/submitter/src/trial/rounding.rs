//! Compares two results that may differ by rounding. A sum of fractions depends on the order in
//! which they are added, and so on where the data is cut, but only in its last digits.

/// Relative difference that counts as rounding. A million additions of positive 64-bit floats lose
/// at most a tenth of it.
const TOLERANCE: f64 = 1e-9;

/// Whether two texts differ in more than the last digits of their fractions.
pub(super) fn differs_beyond_rounding(one: &[u8], other: &[u8]) -> bool {
    parts(one).count() != parts(other).count()
        || parts(one)
            .zip(parts(other))
            .any(|(one, other)| one != other && !are_close(one, other))
}

/// What may be numbers, and the texts between them.
fn parts(text: &[u8]) -> impl Iterator<Item = &[u8]> {
    let is_numeric = |byte: u8| byte.is_ascii_digit() || b".+-e".contains(&byte);
    text.chunk_by(move |left, right| is_numeric(*left) == is_numeric(*right))
}

fn are_close(one: &[u8], other: &[u8]) -> bool {
    // Whole numbers, such as counts, are exact.
    let is_whole = |text: &[u8]| !text.contains(&b'.') && !text.contains(&b'e');
    if is_whole(one) && is_whole(other) {
        return false;
    }
    // Amounts that cancel out leave an error that is larger than their sum.
    number(one).zip(number(other)).is_some_and(|(one, other)| {
        (one - other).abs() <= TOLERANCE * one.abs().max(other.abs()).max(1.0)
    })
}

fn number(text: &[u8]) -> Option<f64> {
    let number: f64 = str::from_utf8(text).ok()?.parse().ok()?;
    number.is_finite().then_some(number)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_last_digits_of_fractions_may_differ() {
        for (one, other, differs) in [
            ("Köln: 685494.3699999992\n", "Köln: 685494.37\n", false),
            (r#"{"total":-3}"#, r#"{"total":-3.0000000000000004}"#, false),
            ("0\n", "5.551115123125783e-17\n", false),
            ("685494.37\n", "685494.38\n", true),
            ("20000000000\n", "20000000001\n", true),
            ("Ulm: 0.5\n", "Rom: 0.5\n", true),
            ("0.5\n", "0.5\n0.5\n", true),
            ("1e999\n", "0.5\n", true),
        ] {
            let found = differs_beyond_rounding(one.as_bytes(), other.as_bytes());
            assert_eq!(found, differs, "{one} {other}");
        }
    }
}
