//! Lengths of time in a fitting unit.

/// Largest number in one unit. Beyond it, the next unit is used.
const MAX_COUNT: u64 = 100;

/// The values are seconds.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Unit {
    Second = 1,
    Minute = 60,
    Hour = 3600,
}

impl Unit {
    const fn fitting(seconds: u64) -> Self {
        match seconds {
            0..=MAX_COUNT => Self::Second,
            _ if seconds <= MAX_COUNT * 60 => Self::Minute,
            _ => Self::Hour,
        }
    }

    pub const fn name(self) -> &'static str {
        match self {
            Self::Second => "s",
            Self::Minute => "minutes",
            Self::Hour => "hours",
        }
    }
}

/// Rounds a range of seconds outwards.
pub fn rounded_range([from, to]: [u64; 2]) -> ([u64; 2], Unit) {
    let unit = Unit::fitting(to);
    let from = from.min(to) / unit as u64;
    ([from, to.div_ceil(unit as u64).max(from + 1)], unit)
}

/// Rounds a time to at least 0.1. Numbers below ten keep one decimal.
pub fn rounded(ms: u64) -> (f64, Unit) {
    let unit = Unit::fitting(ms / 1000);
    let count = std::time::Duration::from_millis(ms / unit as u64).as_secs_f64();
    let steps = if count < 10.0 { 10.0 } else { 1.0 };
    ((count * steps).round().max(1.0) / steps, unit)
}

/// `0.4 s`, `2.5 minutes`, `12 hours`.
pub fn time_words(ms: u64) -> String {
    let (count, unit) = rounded(ms);
    format!("{count} {}", unit.name())
}
