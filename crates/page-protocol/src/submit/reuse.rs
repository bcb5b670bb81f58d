//! Who may read the inputs of a job, and what a run of one of its tasks finds.

use super::JobReader;
use serde::{Deserialize, Serialize};
use shared::ids::Digest;
use shared::job::{Input, Job, Shown};
use shared::vote::outcome::Outcome;

/// A task that has run in this browser.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct TaskRun {
    pub task: u32,
    pub here: Outcome,
    /// The outcome in the task's verified certificate. `None` if it has none.
    pub voted: Option<Outcome>,
    /// The beginning of what it printed here.
    pub printed: Vec<u8>,
}

impl JobReader {
    /// Whether this reader gets everything that the tasks of a job read, even if its submitter does
    /// not share the inputs (DESIGN.md section 6).
    /// `has_list`: whether it got the list of inputs, as only readers of shared data do.
    pub fn may_read_inputs(self, job: &Job, has_list: bool, shown: Shown) -> bool {
        let has_data = match job.input {
            Input::Range(_) => true,
            Input::Source { .. } => has_list,
            Input::Chunks | Input::Subset { .. } => false,
        };
        let has_files = job.common_sha256 == Digest::NONE || (shown == Shown::Result && !job.files);
        match self {
            Self::Owner => true,
            Self::Link => has_data,
            Self::Anyone => has_data && has_files,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::ledger::fixture;

    /// The answers for a link, for everybody who sees the picture, and for those who see the result.
    fn visitors(job: &Job, has_list: bool) -> [bool; 3] {
        assert!(JobReader::Owner.may_read_inputs(job, has_list, Shown::Nothing));
        [
            JobReader::Link.may_read_inputs(job, has_list, Shown::Nothing),
            JobReader::Anyone.may_read_inputs(job, has_list, Shown::Picture),
            JobReader::Anyone.may_read_inputs(job, has_list, Shown::Result),
        ]
    }

    #[test]
    fn visitors_are_offered_a_run_only_if_they_get_all_that_it_reads() {
        let mut job = fixture::job();
        assert_eq!(visitors(&job, true), [true; 3], "a range is in the job");
        job.common_sha256 = Digest::of(b"a function");
        assert_eq!(visitors(&job, true), [true, false, true]);
        job.files = true;
        assert_eq!(visitors(&job, true), [true, false, false]);
        job.input = Input::Chunks;
        assert_eq!(visitors(&job, true), [false; 3]);
        let over_data = fixture::job_over(&fixture::source(1));
        assert_eq!(visitors(&over_data, true), [true; 3]);
        assert_eq!(visitors(&over_data, false), [false; 3]);
    }
}
