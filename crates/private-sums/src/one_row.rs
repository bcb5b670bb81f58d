//! Sums and means where each contributor has exactly one row (SUMS.md section 2).
//!
//! The public number of reports is then the count, so a report has only the cells. Changing a row
//! moves each cell by at most its span, which gives a quarter of the noise of other sums.

use crate::decimal::{self, divide, estimate};
use crate::form::Units;
use crate::statistics::mean_text;
use crate::table::Cell;
use crate::vdaf::Bound;
use shared::sum::form::Column;
use shared::sum::{Figure, Statistic};

/// `Prio3SumVec` takes 2^bits − 1 as the sensitivity of a number, so each cell is scaled to fill its
/// bits. With so many more bits than the widest span has, the noise is at most 1/256 too large.
const EXTRA_BITS: u32 = 8;

#[derive(Debug, Clone)]
pub(crate) struct OneRow {
    pub(crate) columns: Vec<Column>,
    ranges: Vec<Units>,
    /// Most that a number of a report can be. It is 2^bits − 1.
    most: i128,
}

impl OneRow {
    /// `ranges` are those of the columns, which have no empty cells.
    pub(crate) fn new(columns: Vec<Column>, ranges: Vec<Units>) -> Self {
        let widest = ranges.iter().map(|range| range.span()).max().unwrap_or(1);
        let bits = widest.cast_unsigned().bit_width() + EXTRA_BITS;
        Self {
            columns,
            ranges,
            most: (1 << bits) - 1,
        }
    }

    pub(crate) const fn len(&self) -> usize {
        self.ranges.len()
    }

    pub(crate) const fn bound(&self) -> Bound {
        Bound::Each(self.most.unsigned_abs())
    }

    /// The numbers of a report. Without a row they are the middle of each range: the report counts
    /// as a row all the same, and no other value is as near to every possible mean.
    pub(crate) fn numbers(&self, row: Option<&[Cell]>) -> Vec<i128> {
        let numbers = self.ranges.iter().enumerate().map(|(at, range)| {
            let cell = row.and_then(|row| row.get(at).copied().flatten());
            let above = cell.map_or(range.span() / 2, |cell| i128::from(cell) - range.min);
            above * (self.most / range.span())
        });
        numbers.collect()
    }

    /// What the numbers of so many reports stand for. `noise` is their standard deviation, and
    /// `rows` the count for which the noise of a mean is stated.
    pub(crate) fn figures(
        &self,
        numbers: &[i128],
        reports: u32,
        noise: f64,
        rows: u32,
    ) -> Vec<Figure> {
        let count = Figure {
            group: None,
            statistic: Statistic::Count,
            column: String::new(),
            bin: None,
            value: reports.to_string(),
            noise: 0.0,
            max_shift: Some(0.0),
        };
        let mut figures = vec![count.clone()];
        for ((column, range), number) in self.columns.iter().zip(&self.ranges).zip(numbers) {
            let weight = self.most / range.span();
            let value = divide(*number, weight).saturating_add(range.min * i128::from(reports));
            let sum = Figure {
                statistic: Statistic::Sum,
                column: column.name.clone(),
                value: decimal::format(value, range.decimals),
                noise: noise / estimate(weight) * range.unit(),
                max_shift: Some(estimate(divide(self.most, weight)) * range.unit()),
                ..count.clone()
            };
            let mean = Figure {
                statistic: Statistic::Mean,
                value: match reports {
                    0 => String::new(),
                    _ => mean_text(value, reports.into(), *range, noise > 0.0),
                },
                noise: sum.noise / f64::from(rows.max(1)),
                max_shift: None,
                ..sum.clone()
            };
            figures.extend([sum, mean]);
        }
        figures
    }
}
