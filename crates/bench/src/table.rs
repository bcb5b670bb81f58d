//! Tables of figures.

use std::fmt::{Display, Formatter, Result};

/// A figure with its name and unit.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Row {
    name: &'static str,
    value: f64,
    unit: &'static str,
}

pub(crate) const fn row(name: &'static str, value: f64, unit: &'static str) -> Row {
    Row { name, value, unit }
}

impl Display for Row {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        let Self { name, value, unit } = self;
        write!(f, "  {name:<40}{value:>12.1} {unit}")
    }
}

/// Writes a line for each row.
pub(crate) fn write_rows(f: &mut Formatter<'_>, rows: &[Row]) -> Result {
    rows.iter().try_for_each(|row| writeln!(f, "{row}"))
}
