//! Tables of figures and their targets.

use std::fmt::{Display, Formatter, Result};

/// A row: a figure, its format and its target.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Row {
    name: &'static str,
    value: f64,
    unit: &'static str,
    target: Target,
}

#[derive(Debug, Clone, Copy)]
enum Target {
    None,
    AtMost(f64),
    AtLeast(f64),
}

/// A row without a target.
pub(crate) const fn row(name: &'static str, value: f64, unit: &'static str) -> Row {
    Row {
        name,
        value,
        unit,
        target: Target::None,
    }
}

impl Row {
    pub(crate) const fn at_most(mut self, most: f64) -> Self {
        self.target = Target::AtMost(most);
        self
    }

    pub(crate) const fn at_least(mut self, least: f64) -> Self {
        self.target = Target::AtLeast(least);
        self
    }
}

impl Display for Row {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        let Self {
            name, value, unit, ..
        } = self;
        write!(f, "  {name:<40}{value:>12.1} {unit:<6}")?;
        let verdict = |is_met: bool| if is_met { "met" } else { "missed" };
        match self.target {
            Target::None => Ok(()),
            Target::AtMost(most) => {
                write!(f, "   at most {most}: {}", verdict(*value <= most))
            }
            Target::AtLeast(least) => {
                write!(f, "   at least {least}: {}", verdict(*value >= least))
            }
        }
    }
}

/// Writes a line for each row.
pub(crate) fn write_rows(f: &mut Formatter<'_>, rows: &[Row]) -> Result {
    rows.iter().try_for_each(|row| writeln!(f, "{row}"))
}

#[cfg(test)]
mod tests {
    use super::row;

    #[test]
    fn a_figure_stands_beside_its_target() {
        let of = |value| row("an x", value, "µs");
        let shown = of(62.25).at_most(100.0).to_string();
        assert!(shown.ends_with("62.2 µs       at most 100: met"), "{shown}");
        let shown = of(100.5).at_most(100.0).to_string();
        assert!(shown.ends_with("missed"), "{shown}");
        let shown = of(100.5).at_least(100.0).to_string();
        assert!(shown.ends_with("at least 100: met"), "{shown}");
    }
}
