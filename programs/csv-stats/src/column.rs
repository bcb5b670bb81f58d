//! What is known of a column, and its line in the output.

use crate::decimal::Decimal;
use std::fmt::Display;

/// First line of each output.
pub(crate) const HEADER: &str = "column\tnumbers\ttexts\tempty\tminimum\tmaximum\tsum\tmean";

/// Description of a column, or of a part of one.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct Column {
    numbers: u64,
    /// Cells that are neither numbers nor empty.
    texts: u64,
    empty: u64,
    /// The smallest and the largest number. `None` if there is none, or if one cannot be read.
    range: Option<(Decimal, Decimal)>,
    sum: Decimal,
}

impl Column {
    pub(crate) fn add_empty(&mut self) {
        self.empty += 1;
    }

    pub(crate) fn add_text(&mut self) {
        self.texts += 1;
    }

    /// `None` is a number that cannot be read.
    pub(crate) fn add_number(&mut self, number: Option<Decimal>) {
        self.merge(&Self {
            numbers: 1,
            range: number.map(|number| (number, number)),
            sum: number.unwrap_or_default(),
            ..Self::default()
        });
    }

    /// Leaves minimum, maximum, sum and mean empty, also after other parts are added.
    pub(crate) fn drop_figures(&mut self) {
        self.range = None;
    }

    /// Adds another part of the same column.
    pub(crate) fn merge(&mut self, part: &Self) {
        self.range = match (self.range, part.range) {
            (Some((min, max)), Some((part_min, part_max))) => {
                Some((min.min(part_min), max.max(part_max)))
            }
            (range, None) if part.numbers == 0 => range,
            (None, range) if self.numbers == 0 => range,
            _ => None,
        };
        self.numbers = self.numbers.saturating_add(part.numbers);
        self.texts = self.texts.saturating_add(part.texts);
        self.empty = self.empty.saturating_add(part.empty);
        self.sum = self.sum.plus(part.sum);
    }

    /// Reads a line that [`lines`] wrote, with the column's name.
    pub(crate) fn read(line: &str) -> Option<(&str, Self)> {
        let fields: Vec<&str> = line.split('\t').collect();
        let &[name, numbers, texts, empty, min, max, sum, _] = fields.as_slice() else {
            return None;
        };
        let mut column = Self {
            numbers: numbers.parse().ok()?,
            texts: texts.parse().ok()?,
            empty: empty.parse().ok()?,
            ..Self::default()
        };
        if !sum.is_empty() && column.numbers > 0 {
            column.range = Some((Decimal::read(min)?, Decimal::read(max)?));
            column.sum = Decimal::read(sum)?;
        }
        Some((name, column))
    }

    fn line(&self, name: &impl Display) -> String {
        let Self {
            numbers,
            texts,
            empty,
            range,
            sum,
        } = self;
        let counts = format!("{name}\t{numbers}\t{texts}\t{empty}");
        match range {
            Some((min, max)) => {
                let mean = sum.divided_by(*numbers);
                format!("{counts}\t{min}\t{max}\t{sum}\t{mean}\n")
            }
            None => format!("{counts}\t\t\t\t\n"),
        }
    }
}

/// The output: a header, then a line for each column.
pub(crate) fn lines(columns: &[(impl Display, Column)]) -> Vec<u8> {
    let header = std::iter::once(format!("{HEADER}\n"));
    let lines = columns.iter().map(|(name, column)| column.line(name));
    header.chain(lines).collect::<String>().into_bytes()
}
