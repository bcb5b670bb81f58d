//! The `count=` of a split, which may change along the input: `64,8@128,1@512`.

use super::spec::{SplitSpec, parse_number};
use crate::job::leaf::{RangeInput, range_line};
use std::fmt;
use std::str::FromStr;

/// Most lines or rows of a chunk. Positions count those of all files, without headers.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct Counts {
    first: u64,
    /// Ascending positions, each with the count after it. A chunk ends at each of them.
    changes: Vec<(u64, u64)>,
}

impl Counts {
    pub const fn first(&self) -> u64 {
        self.first
    }

    /// Sets the count after so many units. Positions must ascend.
    pub fn set_after(&mut self, position: u64, count: u64) {
        if count != self.changes.last().map_or(self.first, |(_, last)| *last) {
            self.changes.push((position, count));
        }
    }

    /// Number of chunks of so many units, if nothing else ends a chunk.
    pub fn chunks(&self, mut units: u64) -> u64 {
        let mut chunks = 0;
        for (position, count) in self.changes.iter().rev() {
            chunks += units.saturating_sub(*position).div_ceil(*count);
            units = units.min(*position);
        }
        chunks + units.div_ceil(self.first)
    }

    /// The inputs of a range's tasks as a text, and the split that makes a chunk of each. These have
    /// the bytes of a signed range's tasks, so both share results. `None` if the count never changes.
    pub fn list_range(&self, range: RangeInput) -> Option<(String, SplitSpec)> {
        self.changes.first()?;
        let (mut text, mut start, mut count) = (String::new(), range.start, self.first);
        for (position, next) in self.changes.iter().copied().chain([(u64::MAX, 1)]) {
            let last = range.start.saturating_add_unsigned(position).min(range.end);
            while start < last {
                let end = start.saturating_add_unsigned(count).min(last);
                text.push_str(&range_line(start, end));
                start = end;
            }
            count = next;
        }
        Some((text, "lines:1KiB:count=1".parse().ok()?))
    }

    /// Whether a chunk of so many `units` is full, if its last one is at `position`, from 1.
    pub(super) fn is_full(&self, units: u64, position: u64) -> bool {
        let Err(next) = self.changes.binary_search_by_key(&position, |(at, _)| *at) else {
            return true;
        };
        let change = next.checked_sub(1).and_then(|last| self.changes.get(last));
        units == change.map_or(self.first, |(_, count)| *count)
    }
}

impl From<u64> for Counts {
    fn from(first: u64) -> Self {
        let changes = Vec::new();
        Self { first, changes }
    }
}

impl FromStr for Counts {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let count = |text: &str| match parse_number(text)? {
            0 => Err("the count must be at least 1".to_owned()),
            count => Ok(count),
        };
        let mut parts = text.split(',');
        let mut counts = Self::from(count(parts.next().unwrap_or_default())?);
        for part in parts {
            let (size, position) = part.split_once('@').ok_or("a later count is N@POSITION")?;
            let position = parse_number(position)?;
            if position <= counts.changes.last().map_or(0, |(last, _)| *last) {
                return Err("the positions after @ must ascend from 1".to_owned());
            }
            counts.changes.push((position, count(size)?));
        }
        Ok(counts)
    }
}

impl fmt::Display for Counts {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.first)?;
        let mut changes = self.changes.iter();
        changes.try_for_each(|(position, count)| write!(f, ",{count}@{position}"))
    }
}

#[cfg(test)]
mod tests {
    use crate::job::split::{SplitSpec, Splitter};

    #[test]
    fn a_count_changes_at_positions_that_span_files_and_leave_out_headers() {
        let text = "csv:1KiB:count=2,1@3,3@5";
        let split: SplitSpec = text.parse().unwrap();
        assert_eq!(split.to_string(), text);
        let (mut splitter, mut chunks) = (Splitter::new(&split, 1024).unwrap(), Vec::new());
        let mut keep = |chunk| chunks.push(String::from_utf8(chunk).unwrap().replace('\n', ""));
        for file in ["a\n1\n2\n3\n4\n", "b\n5\n6\n7\n8\n9"] {
            splitter.push(file.as_bytes(), &mut keep).unwrap();
            splitter.end_file(&mut keep).unwrap();
        }
        assert_eq!(chunks, ["a12", "a3", "a4", "b5", "b678", "b9"]);
        assert_eq!(split.counts().unwrap().chunks(9), 6);
    }

    #[test]
    fn malformed_changes_are_refused() {
        for counts in ["1,000", "2,", "2@4", "2,0@4", "2,1@0", "2,1@4,2@4"] {
            let text = format!("lines:count={counts}");
            assert!(text.parse::<SplitSpec>().is_err(), "{text}");
        }
    }
}
