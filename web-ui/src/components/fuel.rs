//! Fuel, which counts WebAssembly instructions, in readable numbers.

use crate::texts::{Language, Texts};

/// About so many instructions: three digits.
pub(crate) fn instructions(texts: &Texts, fuel: u64) -> String {
    match scaled(texts, fuel) {
        ("large", count) => texts.say_with("common-fuel-large", [("count", count.into())]),
        ("medium", count) => texts.say_with("common-fuel-medium", [("count", count.into())]),
        (_, count) => texts.say_with("common-fuel-small", [("count", count.into())]),
    }
}

/// The largest unit of the language that fits, as a variant of a text, and the amount in it.
fn scaled(texts: &Texts, fuel: u64) -> (&'static str, f64) {
    // Chinese numbers have names for every four digits: 万 is 10^4, 亿 is 10^8.
    let (large, medium) = match texts.language() {
        Language::English => (1e9, 1e6),
        Language::Chinese => (1e8, 1e4),
    };
    #[expect(clippy::cast_precision_loss, reason = "shown with a few digits")]
    let count = rounded(fuel) as f64;
    if count >= large {
        ("large", count / large)
    } else if count >= medium {
        ("medium", count / medium)
    } else {
        ("small", count)
    }
}

/// All digits, for what volunteers have signed: two results can differ in the last one.
pub(crate) fn exact_instructions(texts: &Texts, fuel: u64) -> String {
    #[expect(
        clippy::cast_precision_loss,
        reason = "no run lasts for 2^53 instructions"
    )]
    let count = fuel as f64;
    texts.say_with("common-fuel-small", [("count", count.into())])
}

/// The number with three digits and zeros.
fn rounded(value: u64) -> u64 {
    let digits = value.checked_ilog10().unwrap_or_default();
    let unit = 10_u64.pow(digits.saturating_sub(2));
    value.saturating_add(unit / 2) / unit * unit
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_amount_keeps_its_first_three_digits() {
        for (value, shown) in [
            (0, 0),
            (999, 999),
            (1_234, 1_230),
            (17_695_000_000, 17_700_000_000),
            (9_996, 10_000),
        ] {
            assert_eq!(rounded(value), shown);
        }
        assert!(rounded(u64::MAX) > u64::MAX / 10 * 9);
    }
}
