//! Follows a job and its subset jobs: what the coordinator last said about them, and which of their
//! results are worth fetching.
//!
//! There are two ways to learn of changes: a [`Feed`] brings them with the results of a small job,
//! and [`Polling`] asks for a short progress report, which suits pages with many visitors. Both give
//! a [`JobView`], and [`FollowedJobs`] keeps the newest one of each job. A failed read is returned
//! to the caller. Following changes nothing on the server, so the caller can try again at any time.

mod feed;
mod page_plan;
mod polling;
mod sections;
#[cfg(test)]
mod tests;

pub use feed::{Feed, KnownLog};
pub use page_plan::MAX_PROOF_TASKS;
pub(crate) use page_plan::ProofPlan;
pub use polling::Polling;
pub(crate) use sections::section_len;

use crate::client::Client;
use crate::collection::{CollectError, Collection, Host};
use crate::transport::Transport;
use shared::api::jobs::{JobReason, JobState, JobView};
use shared::ids::JobId;
use shared::job::duration::took_ms;
use std::time::Duration;
use submitter_core::time_taken::{TimeTaken, TimedRun, alone_ms};

/// Time between two questions about a job.
const EVERY: Duration = Duration::from_secs(2);
/// The same if there may be a change earlier.
const LEAST_PAUSE: Duration = Duration::from_millis(200);
/// Time from a feed's update until the next question. A working feed has one every two seconds.
const SILENCE: Duration = Duration::from_secs(3);

/// A job and its subset jobs, as the coordinator last described them.
#[derive(Debug, Clone)]
pub struct FollowedJobs {
    pub view: JobView,
    /// Subset jobs, which run tasks of this job again. Oldest first.
    subsets: Vec<JobView>,
}

impl FollowedJobs {
    pub const fn new(view: JobView) -> Self {
        let subsets = Vec::new();
        Self { view, subsets }
    }

    pub fn subsets(&self) -> &[JobView] {
        &self.subsets
    }

    pub(crate) fn all(&self) -> impl Iterator<Item = &JobView> {
        std::iter::once(&self.view).chain(&self.subsets)
    }

    /// Whether the job and its subset jobs have ended.
    pub fn has_ended(&self) -> bool {
        self.all().all(|view| view.state.has_ended())
    }

    pub(crate) fn is_cancelled(&self) -> bool {
        self.view.state == JobState::Cancelled
    }

    /// Whether the job or a subset job ends early, for example because it was cancelled.
    pub fn is_cut_short(&self) -> bool {
        self.all().any(|view| {
            let reason = view.reason.as_deref().and_then(JobReason::from_words);
            matches!(reason, Some(JobReason::Cancelling | JobReason::Stopping))
                || (view.state.has_ended() && view.state != JobState::Complete)
        })
    }

    /// How long they took, compared with the runs of this machine. `None` until all have ended.
    pub fn time_taken<H: Host>(
        &self,
        collection: &Collection<H>,
        sample: &[TimedRun],
        cores: u16,
    ) -> Option<TimeTaken> {
        let fuel = collection
            .results()
            .map(|(_, result)| result.backing.outcome.fuel);
        Some(TimeTaken {
            took_ms: took_ms(
                self.all()
                    .map(|view| (view.created_at_ms, view.ended_at_ms)),
            )?,
            reused: self.view.reuse.as_ref().map_or(0, |reuse| reuse.taken),
            alone_ms: alone_ms(sample, fuel, cores),
            cores,
        })
    }

    /// Whether the coordinator reports anything against the result.
    pub(crate) fn has_doubts(&self) -> bool {
        self.all().any(|view| view.doubts.is_some()) || self.view.verdict().is_doubted()
    }

    /// Takes a newer description of the job, or of a subset job.
    pub fn update(&mut self, view: JobView) {
        let mut all = std::iter::once(&mut self.view).chain(&mut self.subsets);
        match all.find(|known| known.job_id == view.job_id) {
            Some(known) => *known = view,
            None => self.subsets.push(view),
        }
    }

    /// Asks for the subset jobs that have not ended. New ones are verified and added to
    /// `collection`. Returns whether there are new ones.
    pub(crate) async fn update_subsets<T: Transport, H: Host>(
        &mut self,
        client: &Client<T>,
        collection: &mut Collection<H>,
    ) -> Result<bool, CollectError> {
        for view in &mut self.subsets {
            if !view.state.has_ended() {
                *view = client.job(view.job_id).await?;
            }
        }
        let before = self.subsets.len();
        let on_added = |view| self.subsets.push(view);
        let adding = collection.add_subsets_of(client, &self.view, on_added);
        adding.await?;
        Ok(self.subsets.len() > before)
    }

    /// Jobs with enough new results to fetch. Each fetch reads again from the first open task on.
    /// So while a job runs, results are fetched only when `enough` are new: it gets the number of
    /// tasks. When a job has ended or stands still, one result is enough.
    pub(crate) fn worth_fetching<H: Host>(
        &self,
        collection: &Collection<H>,
        enough: impl Fn(u32) -> u32,
    ) -> Vec<JobId> {
        let is_worth = |view: &&JobView| {
            let new = new_results(view, collection);
            let stands_still = view.waiting.is_some_and(|reason| reason.is_standstill());
            let is_last = view.state.has_ended() || stands_still;
            new >= enough(view.task_count) || (is_last && new > 0)
        };
        self.all()
            .filter(is_worth)
            .map(|view| view.job_id)
            .collect()
    }
}

/// Number of results of a job that the coordinator has on the ledger, and the collection has not.
fn new_results<H: Host>(view: &JobView, collection: &Collection<H>) -> u32 {
    let stored = view.tasks.stored.saturating_add(view.tasks.failed);
    stored.saturating_sub(collection.sealed(view.job_id))
}
