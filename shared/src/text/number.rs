//! Numbers as people type them.

/// Reads a whole number, which may be written as 2e9.
pub fn whole_number(text: &str) -> Option<u64> {
    let (digits, exponent) = text.split_once('e').unwrap_or((text, "0"));
    let power = 10_u64.checked_pow(exponent.parse().ok()?)?;
    power.checked_mul(digits.parse().ok()?)
}
