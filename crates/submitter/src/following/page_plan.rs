//! Which results and proofs an open page fetches, and when.

use super::sections::{ready, section_len};
use super::{FollowedJobs, new_results};
use crate::client::Client;
use crate::collection::{CollectError, Collection, Host};
use crate::routes::RESULTS_PAGE;
use crate::transport::Transport;
use shared::api::MAX_PAGE_SIZE;
use shared::api::public::JobProgress;
use shared::ids::JobId;
use std::ops::Range;
use std::time::Duration;

/// Maximum number of tasks in a proof of a job without sections. Verifying their signatures takes
/// some tenths of a second.
pub const MAX_PROOF_TASKS: u32 = 1024;
/// Time between two proofs while the job runs and less than a full one is open.
const PROOF_EVERY: Duration = Duration::from_secs(4);
/// A job without sections is fetched in about so many steps.
const STEPS: u32 = 64;
/// If slow tasks hold back the results of so many sections, the page fetches all that there is.
const MOST_SECTIONS_BEHIND: u32 = 3;

/// Results of one job that are to be fetched.
#[derive(Debug)]
pub(crate) struct Fetch {
    job: JobId,
    after: Option<u32>,
    /// The first task that is not wanted. `None` if all are.
    end: Option<u32>,
}

/// When the page last asked for a proof.
#[derive(Debug, Default)]
pub(crate) struct ProofPlan {
    asked_at: Option<Duration>,
}

impl FollowedJobs {
    /// What a page fetches now. `progress` is `None` at a storage node.
    pub(crate) fn page_fetches<H: Host>(
        &self,
        collection: &Collection<H>,
        progress: Option<&JobProgress>,
    ) -> Vec<Fetch> {
        // No more results come for now, so the last few must not wait for others.
        let waiting = progress.map_or(self.view.waiting, |progress| progress.waiting);
        if waiting.is_some_and(|reason| reason.is_standstill()) {
            return self.whole_fetches(collection, |_| 1);
        }
        let is_running_alone = !self.has_ended() && self.subsets.is_empty();
        let len = section_len(self.view.task_count).filter(|_| is_running_alone);
        let Some((len, progress)) = len.zip(progress) else {
            return self.whole_fetches(collection, |tasks| tasks / STEPS + 1);
        };
        let squares = (progress.squares.as_str(), progress.tasks_per_square);
        let new = new_results(&self.view, collection);
        let sections = ready(collection.tasks(), len, squares, new);
        if sections.is_empty() {
            return self.whole_fetches(collection, |_| len.saturating_mul(MOST_SECTIONS_BEHIND));
        }
        let fetch = |section: Range<u32>| Fetch {
            job: self.view.job_id,
            after: section.start.checked_sub(1),
            end: Some(section.end),
        };
        sections.into_iter().map(fetch).collect()
    }

    /// Fetches from the first open task on, for the jobs with `enough` new results.
    fn whole_fetches<H: Host>(
        &self,
        collection: &Collection<H>,
        enough: impl Fn(u32) -> u32,
    ) -> Vec<Fetch> {
        let jobs = self.worth_fetching(collection, enough).into_iter();
        let fetch = |job| Fetch {
            job,
            after: collection.asked_after(job),
            end: None,
        };
        jobs.map(fetch).collect()
    }
}

impl Fetch {
    /// Fetches, verifies and stores the next page. Returns whether there may be more. Call
    /// [`Collection::merge`] after the last page.
    pub(crate) async fn next_page<T: Transport, H: Host>(
        &mut self,
        client: &Client<T>,
        collection: &mut Collection<H>,
    ) -> Result<bool, CollectError> {
        let size = self.left().map(|left| left.min(MAX_PAGE_SIZE));
        let size = size.unwrap_or(RESULTS_PAGE);
        let fetching = collection.fetch_page(client, self.job, &mut self.after, size);
        let has_more = fetching.await?;
        Ok(has_more && self.left() != Some(0))
    }

    /// Number of tasks that are still wanted. `None` if all are.
    fn left(&self) -> Option<u32> {
        let next = self.after.map_or(0, |after| after.saturating_add(1));
        Some(self.end?.saturating_sub(next))
    }
}

impl ProofPlan {
    /// The tasks whose proof the page fetches now. `now` is a time of the transport's clock that
    /// does not jump.
    pub(crate) fn next_tasks<H: Host>(
        &mut self,
        jobs: &FollowedJobs,
        collection: &Collection<H>,
        now: Duration,
    ) -> Option<Range<u32>> {
        let section = section_len(jobs.view.task_count);
        let len = section.unwrap_or(MAX_PROOF_TASKS);
        let open = collection.used().next(len)?.start;
        let is_soon = |asked: Duration| now.saturating_sub(asked) < PROOF_EVERY;
        let is_little = collection.used().open() < len as usize;
        if !jobs.has_ended() && is_little && self.asked_at.is_some_and(is_soon) {
            return None;
        }
        self.asked_at = Some(now);
        let first = section.map_or(open, |len| open - open % len);
        Some(first..first.saturating_add(len))
    }
}
