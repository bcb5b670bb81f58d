//! The link from a job to an earlier job whose result is its input.

use crate::ids::{Digest, JobId};
use crate::job::leaf::{Leaf, input_root};
use crate::source::empty_chunk;
use crate::vote::outcome::Outcome;
use serde::{Deserialize, Serialize};

/// Maximum number of earlier results in the input of one job.
pub const MAX_EARLIER_RESULTS: usize = 1_000;

/// The result of an earlier job, as the submitter of a later job has read it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct EarlierResult {
    /// The earlier job. The submitter must be allowed to read its result.
    pub job_id: JobId,
    /// The root that its outputs would have as a version of a source: the non-empty ones in task
    /// order, without those of `own_tasks`. It shows whether they are corrected later.
    pub outputs_root: Digest,
    /// Tasks that the submitter has computed itself, as ascending ranges `[start, end)`. Doubt about
    /// them does not pass on to the later job.
    #[serde(default)]
    pub own_tasks: Vec<[u32; 2]>,
}

impl EarlierResult {
    /// `own_tasks` must ascend.
    pub fn new(job_id: JobId, outputs_root: Digest, own_tasks: impl Iterator<Item = u32>) -> Self {
        let mut ranges = Vec::<[u32; 2]>::new();
        for task in own_tasks {
            let next = task.saturating_add(1);
            match ranges.last_mut() {
                Some([_, end]) if *end == task => *end = next,
                _ => ranges.push([task, next]),
            }
        }
        Self {
            job_id,
            outputs_root,
            own_tasks: ranges,
        }
    }

    /// Whether the ranges are not empty, ascend, and end within a job of `task_count` tasks.
    pub fn has_valid_ranges(&self, task_count: u32) -> bool {
        let bounds = self.own_tasks.as_flattened();
        bounds.is_sorted_by(|one, next| one < next) && bounds.last() <= Some(&task_count)
    }

    pub fn is_own(&self, task: u32) -> bool {
        let ranges = &self.own_tasks;
        let next = ranges.partition_point(|[_, end]| *end <= task);
        ranges.get(next).is_some_and(|[start, _]| *start <= task)
    }
}

/// The root of a version that has the outputs of these outcomes as its chunks.
pub fn outputs_root(outcomes: impl Iterator<Item = Outcome>) -> Digest {
    let outputs = outcomes.filter(|outcome| outcome.output_len > 0);
    let mut chunks = outputs
        .map(|outcome| Leaf::Chunk {
            sha256: outcome.output_sha256,
            len: outcome.output_len,
        })
        .peekable();
    if chunks.peek().is_none() {
        return input_root([empty_chunk()]);
    }
    input_root(chunks)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn own_tasks_are_kept_as_ranges() {
        let own = [0, 1, 2, 5, 7, 8];
        let mut result = EarlierResult::new(JobId([1; 32]), Digest::NONE, own.into_iter());
        assert_eq!(result.own_tasks, [[0, 3], [5, 6], [7, 9]]);
        let found: Vec<u32> = (0..12).filter(|task| result.is_own(*task)).collect();
        assert_eq!(found, own);
        assert!(result.has_valid_ranges(9) && !result.has_valid_ranges(8));
        result.own_tasks.reverse();
        assert!(!result.has_valid_ranges(9));
    }
}
