//! Repairs of a contributor's data, for machines that must answer whatever their file has.
//!
//! A report that is missing because of one row would tell the collector about that row, and no
//! noise hides it. So under noise a machine changes or leaves out what breaks the rules.

use shared::sum::FileProblem;
use std::collections::BTreeSet;

/// Whether data that breaks the rules is repaired, and what has been so far.
#[derive(Debug, Default)]
pub(crate) struct Repairs {
    is_allowed: bool,
    /// The lines of the rows that were left out, and the problem of the first one found.
    left_out: BTreeSet<u64>,
    first_left_out: Option<FileProblem>,
    clamped: u64,
    first_clamped: Option<FileProblem>,
    /// Number of rows after the first `max_rows` good ones.
    surplus: usize,
}

impl Repairs {
    pub(crate) fn allowed() -> Self {
        Self {
            is_allowed: true,
            ..Self::default()
        }
    }

    pub(crate) const fn is_allowed(&self) -> bool {
        self.is_allowed
    }

    /// Records that the row in this line is left out. Without repairs the problem is an error.
    pub(crate) fn leave_out(&mut self, line: u64, problem: FileProblem) -> Result<(), FileProblem> {
        if !self.is_allowed {
            return Err(problem);
        }
        self.left_out.insert(line);
        self.first_left_out.get_or_insert(problem);
        Ok(())
    }

    /// Whether to keep a row, given the check of its shape. Only good rows count towards
    /// `max_rows`, so [`skips`](Self::skips) finds the surplus ones later.
    pub(crate) fn keeps(
        &mut self,
        line: u64,
        checked: Result<(), FileProblem>,
    ) -> Result<bool, FileProblem> {
        match checked {
            Ok(()) => Ok(true),
            Err(FileProblem::TooManyRows { .. }) if self.is_allowed => Ok(true),
            Err(problem) => self.leave_out(line, problem).map(|()| false),
        }
    }

    /// Whether a row was left out already, or is surplus after so many `good` ones.
    pub(crate) fn skips(&mut self, line: u64, good: usize, max_rows: u32) -> bool {
        if self.left_out.contains(&line) {
            return true;
        }
        let is_surplus = good >= max_rows as usize;
        self.surplus += usize::from(is_surplus);
        is_surplus
    }

    /// Like [`clamp`](Self::clamp), if the problem of a cell is that it is out of range.
    pub(crate) fn clamp_cell(&mut self, problem: FileProblem) -> Result<(), FileProblem> {
        match problem {
            FileProblem::OutOfRange { .. } => self.clamp(problem),
            _ => Err(problem),
        }
    }

    /// Records that a number is moved into its range. Without repairs the problem is an error.
    pub(crate) fn clamp(&mut self, problem: FileProblem) -> Result<(), FileProblem> {
        if !self.is_allowed {
            return Err(problem);
        }
        self.clamped += 1;
        self.first_clamped.get_or_insert(problem);
        Ok(())
    }

    /// One sentence for each kind of repair.
    pub(crate) fn warnings(&self) -> Vec<String> {
        let clamped = self.first_clamped.as_ref().map(|problem| {
            let count = self.clamped;
            format!("numbers moved into their range: {count} ({problem})")
        });
        let left_out = self.first_left_out.as_ref().map(|problem| {
            let count = self.left_out.len();
            format!("rows left out for breaking the rules: {count} ({problem})")
        });
        let surplus = (self.surplus > 0).then(|| {
            let count = self.surplus;
            format!("rows left out at the end, beyond max_rows: {count}")
        });
        [clamped, left_out, surplus].into_iter().flatten().collect()
    }
}
