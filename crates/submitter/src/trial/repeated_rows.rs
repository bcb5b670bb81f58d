//! Looks for a row that several tasks have, and for which each would draw the same random numbers.

use shared::job::split::{SplitSpec, unit_bounds};
use std::collections::HashMap;
use std::hash::{BuildHasher as _, BuildHasherDefault, DefaultHasher};

/// Characters of a row in a message.
const SHOWN_CHARS: usize = 80;

/// The rows of a job's tasks so far.
#[derive(Debug, PartialEq, Eq)]
pub struct RepeatedRows {
    split: SplitSpec,
    /// Whether the tasks will be cut again, so that any two rows may be in different ones.
    is_resized: bool,
    tasks: u32,
    /// Hashes of 64 bits are short, and hardly collide among the rows that a job can have.
    task_of_row: HashMap<u64, u32>,
    found: Option<String>,
}

impl RepeatedRows {
    pub(super) fn new(split: SplitSpec, is_resized: bool) -> Self {
        Self {
            split,
            is_resized,
            tasks: 0,
            task_of_row: HashMap::new(),
            found: None,
        }
    }

    /// Adds the data of the next task. Returns whether the search goes on.
    pub fn add(&mut self, data: &[u8]) -> bool {
        let task = self.tasks;
        self.tasks += 1;

        for bounds in unit_bounds(data, &self.split).windows(2) {
            let &[start, end] = bounds else { continue };
            let row = data.get(start..end).unwrap_or_default().trim_ascii();
            let hash = BuildHasherDefault::<DefaultHasher>::default().hash_one(row);
            let earlier = self.task_of_row.insert(hash, task);
            if !row.is_empty() && earlier.is_some_and(|one| one != task || self.is_resized) {
                let row = String::from_utf8_lossy(row);
                self.found = Some(row.chars().take(SHOWN_CHARS).collect());
                return false;
            }
        }
        true
    }

    /// The beginning of the first repeated row.
    pub fn found(self) -> Option<String> {
        self.found
    }
}
