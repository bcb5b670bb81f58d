//! Finds the open job's results in doubt: those that the server reports, and those that differ
//! from a run in this browser. The owner's browser asks the referee about the latter.

use super::OpenJob;
use super::followed_job::FollowedJob;
use super::updates::tell;
use crate::submitter::api::Api;
use crate::submitter::result_error::ResultError;
use page_protocol::submit::{Doubt, JobReader};
use shared::api::doubts::MAX_APPEAL_TASKS;
use std::collections::BTreeSet;
use std::time::Duration;
use submitter::doubts::{Review, appeal};
use submitter::transport::Transport as _;

/// Shortest time between two reviews of the same results.
const REVIEW_EVERY: Duration = Duration::from_millis(1_500);
/// A review verifies all check votes. The next one waits this many times as long as that took.
const REST_FACTOR: u32 = 4;

#[derive(Debug, Default)]
pub(super) struct Reviewing {
    review: Review,
    /// Number of results at the last review, and whether the job had ended.
    reviewed: (u32, bool),
    due_at: Duration,
    /// Tasks about which the referee was asked.
    appealed: BTreeSet<u32>,
    pub(super) doubt: Doubt,
}

impl FollowedJob {
    /// Asks the referee about new differences, and the server about results in doubt.
    pub(super) async fn review(&mut self, api: &Api, open: &OpenJob) -> Result<(), ResultError> {
        let is_doubted = self.is_doubted();
        let results = (self.decided(), self.jobs.has_ended());
        let state = &mut self.reviewing;
        let differing = state.doubt.differing.iter().copied();
        let new: Vec<u32> = differing
            .filter(|task| !state.appealed.contains(task))
            .collect();
        let mut answer = None;
        if self.reader == JobReader::Owner && !new.is_empty() {
            let asked = appeal(api, &self.collection, &new).await;
            answer = Some(asked.map(drop).map_err(Into::into));
        }
        let began = api.transport().elapsed();
        let is_due = began >= state.due_at || results != state.reviewed || answer.is_some();
        if results.0 > 0 && (results.1 || is_doubted) && is_due {
            state.review = Review::fetch(api, &self.collection).await?;
            let now = api.transport().elapsed();
            state.due_at = now + REVIEW_EVERY.max(now.saturating_sub(began) * REST_FACTOR);
            state.reviewed = results;
        }
        // Only now: beside an older review, the appeal would look as if it had been rejected.
        if answer.is_some() {
            state.appealed.extend(new);
            state.doubt.appeal = answer;
        }
        self.compare(open);
        Ok(())
    }

    /// Compares the runs of this browser with the results, and tells the page what has changed.
    pub(super) fn compare(&mut self, open: &OpenJob) {
        let Reviewing { review, doubt, .. } = &mut self.reviewing;
        let (mut tasks, mut confirmed) = (BTreeSet::new(), 0);
        for (task, (limits, here)) in &*open.runs.borrow() {
            let result = self.collection.result_of(*task);
            match result.filter(|result| result.job.job().limits == *limits) {
                Some(result) if result.backing.outcome == *here => {
                    review.confirm(*task);
                    confirmed += 1;
                }
                Some(_) => {
                    tasks.insert(*task);
                }
                None => {}
            }
        }
        let differing = tasks.iter().copied().take(MAX_APPEAL_TASKS).collect();
        tasks.extend(review.in_doubt.iter().chain(&review.replaced));
        let count = |tasks: &BTreeSet<u32>| u32::try_from(tasks.len()).unwrap_or(u32::MAX);
        let found = Doubt {
            results: count(&tasks),
            only_liars: count(&review.only_liars),
            replaced: count(&review.replaced),
            differing,
            appeal: doubt.appeal.clone(),
            has_round: !review.rounds.is_empty() && confirmed < self.collection.tasks().len(),
            may_change: review.may_change || !review.replaced.is_empty(),
            obstacle: review.obstacle,
        };
        open.in_doubt.replace(tasks);
        if found != *doubt {
            *doubt = found;
            tell(open, self);
        }
    }

    pub(super) const fn is_doubted(&self) -> bool {
        let doubt = &self.reviewing.doubt;
        self.jobs.view.doubts.is_some() || doubt.is_open() || doubt.may_change
    }

    /// Whether the server will replace no more results.
    pub(super) fn is_settled(&self) -> bool {
        self.jobs.has_ended() && !self.reviewing.review.may_change
    }
}
