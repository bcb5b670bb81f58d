//! Ranges with a step, such as `0.1..0.4:0.1`. They are computed with integers, so each value has
//! the digits that a user would type for it, and gives the same task.

/// Most digits before the point, and most digits after it.
const DIGITS: u32 = 18;
/// Numbers are counted in units of their last possible decimal.
const ONE: i128 = 10_i128.pow(DIGITS);

/// The numbers from `start` up or down to an end that is not included. There is at least one.
#[derive(Debug, Clone, Copy)]
pub(super) struct SteppedRange {
    start: i128,
    step: i128,
    pub(super) count: u128,
}

impl SteppedRange {
    /// Reads `START..END:STEP`.
    pub(super) fn parse(text: &str) -> Result<Self, String> {
        let numbers = || {
            let (start, rest) = text.split_once("..")?;
            let (end, step) = rest.split_once(':')?;
            Some((units(start)?, units(end)?, units(step)?))
        };
        let Some((start, end, step)) = numbers() else {
            return Err(format!(
                "a range is START..END with whole numbers, such as 1..100, or START..END:STEP, such as 0.1..0.4:0.1, with at most {DIGITS} digits before and after the point"
            ));
        };
        if step == 0 {
            return Err(format!("the step of {text} must not be 0"));
        }
        if (end - start).signum() != step.signum() {
            return Err(format!(
                "the range {text} is empty: STEP must lead from START towards END (END itself is not part of the range)"
            ));
        }
        let count = end.abs_diff(start).div_ceil(step.unsigned_abs());
        Ok(Self { start, step, count })
    }

    pub(super) fn values(self) -> impl Iterator<Item = String> {
        let numbers = std::iter::successors(Some(self.start), move |last| Some(last + self.step));
        (0..self.count).zip(numbers).map(|(_, at)| decimal(at))
    }
}

/// Reads a number such as `-2`, `0.25` or `1e-3`. `None` if it has too many digits.
fn units(text: &str) -> Option<i128> {
    let text = text.trim();
    let (mantissa, exponent) = text.split_once(['e', 'E']).unwrap_or((text, "0"));
    let (whole, fraction) = mantissa.split_once('.').unwrap_or((mantissa, ""));
    // Otherwise `1...5` would end at 0.5.
    if !whole.ends_with(|char: char| char.is_ascii_digit()) {
        return None;
    }
    let fraction = fraction.trim_end_matches('0');
    let digits: i128 = format!("{whole}{fraction}").parse().ok()?;
    let shift = DIGITS.checked_add_signed(exponent.parse().ok()?)?;
    let shift = shift.checked_sub(u32::try_from(fraction.len()).ok()?)?;
    let units = digits.checked_mul(10_i128.checked_pow(shift)?)?;
    (units.checked_abs()? < ONE * ONE).then_some(units)
}

/// Writes a number without trailing zeros.
fn decimal(units: i128) -> String {
    let sign = if units < 0 { "-" } else { "" };
    let (whole, fraction) = (units.abs() / ONE, units.abs() % ONE);
    let text = format!("{sign}{whole}.{fraction:0width$}", width = DIGITS as usize);
    text.trim_end_matches('0').trim_end_matches('.').to_owned()
}
