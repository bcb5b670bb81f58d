//! Groups the jobs of a project into batches: each job with its reruns and corrections. No I/O.

use super::folder::{JobVersion, Record};
use crate::print::time;
use shared::api::jobs::JobView;
use shared::api::verdict::Verdict;
use shared::ids::JobId;
use std::collections::BTreeMap;

#[derive(Debug)]
pub(super) struct Batch<'a> {
    pub(super) job: &'a JobView,
    /// The job itself, its corrections, and the reruns of both.
    jobs: Vec<&'a JobView>,
}

/// The batches among `jobs`, oldest first. `jobs` are given newest first. A correction whose
/// original is not among them is a batch of its own.
pub(super) fn batches(jobs: &[JobView]) -> Vec<Batch<'_>> {
    let by_id: BTreeMap<JobId, &JobView> = jobs.iter().map(|job| (job.job_id, job)).collect();
    let found = |ids: &[JobId]| -> Vec<&JobView> {
        ids.iter().filter_map(|id| by_id.get(id).copied()).collect()
    };
    let is_first = |job: &&JobView| {
        job.parent.is_none() && !job.corrects.is_some_and(|id| by_id.contains_key(&id))
    };
    let batches = jobs.iter().rev().filter(is_first).map(|job| {
        let mut jobs = vec![job];
        // A correction that was deleted by itself is no part of the result any more.
        let counts = |correction: &&JobView| job.outputs_expired || !correction.outputs_expired;
        jobs.extend(found(&job.corrections).into_iter().filter(counts));
        let reruns: Vec<&JobView> = jobs.iter().flat_map(|job| found(&job.subsets)).collect();
        jobs.extend(reruns);
        Batch { job, jobs }
    });
    batches.collect()
}

impl Batch<'_> {
    /// The name of its subfolder, such as `2027-03-01-0930-3f9a61c2`.
    pub(super) fn name(&self) -> String {
        let posted = time(self.job.created_at_ms)
            .replace(' ', "-")
            .replace(':', "");
        format!("{posted}-{:.8}", self.job.job_id.to_string())
    }

    pub(super) fn has_ended(&self) -> bool {
        self.jobs.iter().all(|job| job.state.has_ended())
    }

    pub(super) fn has_outputs(&self) -> bool {
        self.versions().iter().any(|job| job.outputs > 0)
    }

    /// The worst of the server's verdicts on its jobs, and the job that has it.
    pub(super) fn verdict(&self) -> (JobId, Verdict) {
        // A verdict covers a job's reruns.
        let posted = self.jobs.iter().filter(|job| job.parent.is_none());
        let worst = posted.rev().max_by_key(|job| job.verdict().level);
        let worst = worst.unwrap_or(&self.job);
        (worst.job_id, worst.verdict())
    }

    pub(super) fn versions(&self) -> Vec<JobVersion> {
        let versions = self.jobs.iter().map(|job| JobVersion {
            job_id: job.job_id,
            ended_at_ms: job.ended_at_ms,
            outputs: job.tasks.stored.saturating_add(job.answers),
            replaced: job.verdict().evidence.replaced,
        });
        versions.collect()
    }

    /// Whether a copy with this record is still current. One that was fetched while in doubt is
    /// renewed once the doubt is gone.
    pub(super) fn matches(&self, record: &Record) -> bool {
        record.jobs == self.versions() && (!record.was_in_doubt || self.verdict().1.is_doubted())
    }
}
