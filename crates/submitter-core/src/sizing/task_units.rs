//! A task of the default size, of whose lines, rows or numbers a trial makes smaller tasks.

use shared::job::leaf::{RangeInput, range_line};
use shared::job::split::{SplitSpec, unit_bounds};
use std::ops::Range;

/// The input of a task, or a whole range. Its units are lines, rows or numbers.
#[derive(Debug, Clone)]
pub struct TaskUnits<'a> {
    /// Units of the job's input before it.
    pub(super) offset: u64,
    units: Units<'a>,
}

#[derive(Debug, Clone)]
enum Units<'a> {
    Data {
        chunk: &'a [u8],
        /// Where each unit begins, and where the last one ends. A header comes before them.
        bounds: Vec<usize>,
    },
    Numbers(RangeInput),
}

impl<'a> TaskUnits<'a> {
    /// A chunk without its label. Only those of `lines` and `csv` have several units.
    pub fn of_chunk(chunk: &'a [u8], split: &SplitSpec, offset: u64) -> Self {
        let bounds = unit_bounds(chunk, split);
        let units = Units::Data { chunk, bounds };
        Self { offset, units }
    }

    pub const fn of_range(range: RangeInput) -> Self {
        let units = Units::Numbers(range);
        Self { offset: 0, units }
    }

    /// Whether it has a unit whose position is a power of two.
    pub fn has_sample(&self) -> bool {
        self.contains((self.offset + 1).next_power_of_two())
    }

    /// Whether it has the unit at this position of the job's input, from 1.
    pub(super) fn contains(&self, position: u64) -> bool {
        match &self.units {
            Units::Data { .. } => position > self.offset && position - self.offset <= self.units(),
            Units::Numbers(range) => position <= range.end.abs_diff(range.start),
        }
    }

    /// Number of units of one task, at least 1.
    pub fn units(&self) -> u64 {
        match &self.units {
            Units::Data { bounds, .. } => bounds.len() as u64 - 1,
            Units::Numbers(range) => range.chunk.min(range.end.abs_diff(range.start)),
        }
    }

    /// Whether it has several units.
    pub fn is_divisible(&self) -> bool {
        self.units() > 1
    }

    /// The input of a task that has only these units.
    pub fn input(&self, units: Range<u64>) -> Vec<u8> {
        if let Units::Numbers(range) = &self.units {
            let number = |unit| range.start.saturating_add_unsigned(unit);
            return range_line(number(units.start), number(units.end)).into_bytes();
        }
        self.joined(&[units]).unwrap_or_default()
    }

    /// The input of a task with these parts in a row. `None` for a range, which has only one.
    pub(super) fn joined(&self, parts: &[Range<u64>]) -> Option<Vec<u8>> {
        let Units::Data { chunk, bounds } = &self.units else {
            return None;
        };
        let bound = |unit: u64| bounds.get(usize::try_from(unit).ok()?).copied();
        let mut input = chunk.get(..bound(0)?)?.to_vec();
        for part in parts {
            input.extend_from_slice(chunk.get(bound(part.start)?..bound(part.end)?)?);
        }
        Some(input)
    }

    pub(super) const fn is_range(&self) -> bool {
        matches!(self.units, Units::Numbers(_))
    }

    /// Whether it is data of at most so many bytes.
    pub(super) const fn is_within(&self, bytes: u64) -> bool {
        matches!(&self.units, Units::Data { chunk, .. } if chunk.len() as u64 <= bytes)
    }
}
