//! The first task of a job, of whose lines, rows or numbers a trial makes smaller tasks.

use crate::job::leaf::{RangeInput, range_line};
use crate::job::split::{SplitSpec, unit_bounds};
use std::ops::Range;

/// The input of a job's first task. Its units are lines, rows or numbers.
#[derive(Debug, Clone)]
pub struct FirstTask<'a>(Units<'a>);

#[derive(Debug, Clone)]
enum Units<'a> {
    Data {
        chunk: &'a [u8],
        /// Where each unit begins, and where the last one ends. A header comes before them.
        bounds: Vec<usize>,
        is_whole: bool,
    },
    Numbers(RangeInput),
}

impl<'a> FirstTask<'a> {
    /// A chunk without its label. Only those of `lines` and `csv` have several units.
    pub fn of_chunk(chunk: &'a [u8], split: &SplitSpec) -> Self {
        let bounds = unit_bounds(chunk, split);
        Self(Units::Data {
            chunk,
            bounds,
            is_whole: *split == SplitSpec::Files,
        })
    }

    /// An input that cannot be cut, such as a point of a sweep.
    pub fn whole(input: &'a [u8]) -> Self {
        Self::of_chunk(input, &SplitSpec::Files)
    }

    pub const fn of_range(range: RangeInput) -> Self {
        Self(Units::Numbers(range))
    }

    /// Number of units, at least 1.
    pub fn units(&self) -> u64 {
        match &self.0 {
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
        if let Units::Numbers(range) = &self.0 {
            let number = |unit| range.start.saturating_add_unsigned(unit);
            return range_line(number(units.start), number(units.end)).into_bytes();
        }
        self.joined(&[units]).unwrap_or_default()
    }

    /// The input of a task with these parts in a row. `None` for a range, which has only one.
    pub(super) fn joined(&self, parts: &[Range<u64>]) -> Option<Vec<u8>> {
        let Units::Data { chunk, bounds, .. } = &self.0 else {
            return None;
        };
        let bound = |unit: u64| bounds.get(usize::try_from(unit).ok()?).copied();
        let mut input = chunk.get(..bound(0)?)?.to_vec();
        for part in parts {
            input.extend_from_slice(chunk.get(bound(part.start)?..bound(part.end)?)?);
        }
        Some(input)
    }

    /// Whether it is a whole file or a point of a sweep.
    pub(super) const fn is_whole(&self) -> bool {
        matches!(self.0, Units::Data { is_whole: true, .. })
    }

    /// Whether it is data of at most so many bytes.
    pub(super) const fn is_within(&self, bytes: u64) -> bool {
        matches!(&self.0, Units::Data { chunk, .. } if chunk.len() as u64 <= bytes)
    }
}
