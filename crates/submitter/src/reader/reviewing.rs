//! Decides when to ask the coordinator about doubts, and when to appeal.

use super::{Accept, Ledger, Machine, PAUSE, Pace, ReadError, Reader, Server, Wait};
use crate::client::Client;
use crate::collection::Host;
use crate::doubts::{Review, appeal};
use crate::error::ClientError;
use crate::following::FollowedJobs;
use crate::log::error::LedgerError;
use crate::transport::Transport;
use shared::api::doubts::Obstacle;
use shared::api::jobs::JobView;
use shared::api::verdict::Evidence;
use shared::ledger::bundle::VOID_CERT_RULE;
use std::collections::BTreeSet;
use std::time::Duration;

/// Shortest time between two reviews of the same results on a page, which has many visitors.
const PAGE_REVIEW_EVERY: Duration = Duration::from_millis(1_500);
/// A review verifies all check votes. The next one waits this many times as long as that took.
const REST_FACTOR: u32 = 4;
/// Time until a reader repeats an appeal that has failed.
const APPEAL_PAUSE: Duration = Duration::from_secs(30);

/// What keeps the referee from deciding an appeal, or why the server did not take the appeal.
pub type Appealed = Result<Option<Obstacle>, ClientError>;

#[derive(Debug, Default)]
pub(super) struct Reviewing {
    pub(super) review: Review,
    /// The number of results at the last review, and whether they were the last ones. `None` if
    /// there is news since.
    reviewed: Option<(u32, bool)>,
    due_at: Duration,
    /// Tasks whose difference was dealt with.
    known_differences: BTreeSet<u32>,
    /// The number of disproved results when the referee was last asked about those left over.
    repeated_at: usize,
    appealed: Option<Appealed>,
    /// Tasks of appeals that no review has shown as recorded yet.
    unconfirmed: BTreeSet<u32>,
    /// When the last appeal is repeated if it has failed.
    retry_at: Duration,
    /// Whether the review is older than the appeal.
    is_behind_appeal: bool,
}

impl Reviewing {
    pub(super) const fn outdate(&mut self) {
        self.reviewed = None;
    }

    /// Time until a review of the same results is due.
    pub(super) const fn rest(&self, now: Duration) -> Duration {
        self.due_at.saturating_sub(now)
    }
}

/// Whether the server says anything new about the results of a job, apart from their number.
pub(super) fn has_news(old: &JobView, new: &JobView) -> bool {
    let said = |view: &JobView| Evidence {
        results: 0,
        ..view.verdict().evidence
    };
    old.doubts != new.doubts || said(old) != said(new)
}

impl<H: Host, M: Machine> Reader<H, M> {
    /// Makes the next step ask the coordinator about doubts, and repeat an appeal that has failed.
    pub fn ask_again(&mut self) {
        drop(self.take_delivered_doubts());
        self.reviewing.retry_at = Duration::ZERO;
        self.reviewing.outdate();
    }

    /// The answer to the last appeal. `None` if this reader has made none.
    pub const fn appealed(&self) -> Option<&Appealed> {
        self.reviewing.appealed.as_ref()
    }

    /// Whether the referee has run the appealed tasks, and agrees with the volunteers.
    pub fn is_overruled(&self) -> bool {
        let differing = &self.findings.differing;
        !self.reviewing.is_behind_appeal
            && !differing.is_empty()
            && differing.iter().all(|task| self.is_upheld(*task))
    }

    /// Whether the referee has confirmed the task's present result. That the server reports nothing
    /// against a result is not enough, because it may have lost an appeal.
    pub(super) fn is_upheld(&self, task: u32) -> bool {
        let Reviewing { review, .. } = &self.reviewing;
        let result = self.collection.result_of(task);
        result.is_some_and(|result| review.upheld.get(&task) == Some(&result.backing.outcome))
            && !review.disproved.contains(&task)
    }

    /// Asks about doubts if that is due. Fails if it is time to read void results again.
    pub(super) async fn review<T: Transport, L: Ledger>(
        &mut self,
        server: &Server<'_, T, L>,
    ) -> Result<(), ReadError<M::Error>> {
        let results = (self.decided(), self.has_last_results());
        if self.is_review_due(server.pace, results) {
            let began = self.machine().elapsed();
            let delivered = self.take_delivered_doubts();
            let fetching = Review::fetch(server.client, &self.collection, delivered);
            self.reviewing.review = self.runs.beside(fetching).await?;
            let now = self.machine().elapsed();
            let least = match server.pace {
                Pace::Page(_) => PAGE_REVIEW_EVERY,
                Pace::Bulk | Pace::Stream(_) => PAUSE,
            };
            self.reviewing.due_at = now + least.max(now.saturating_sub(began) * REST_FACTOR);
            self.reviewing.reviewed = Some(results);
            self.reviewing.is_behind_appeal = false;
            self.judge();
        }
        match self.reviewing.review.void.first() {
            Some(task) if self.is_restart_due() => {
                let words = format!(
                    "the certificate of task {task} has just been declared void: try again"
                );
                Err(LedgerError::broken(VOID_CERT_RULE, words).into())
            }
            _ => Ok(()),
        }
    }

    fn is_review_due(&self, pace: Pace<'_>, results: (u32, bool)) -> bool {
        let (count, are_last) = results;
        let Reviewing {
            review, reviewed, ..
        } = &self.reviewing;
        let is_doubted = self.jobs.as_ref().is_some_and(FollowedJobs::has_doubts)
            || !review.in_doubt.is_empty()
            || !review.void.is_empty()
            || review.check.is_some()
            || self.reviewing.is_behind_appeal;
        match pace {
            // A storage node reports no progress, and does not know who was caught.
            Pace::Page(progress) if count == 0 || (progress.is_none() && !is_doubted) => false,
            _ if *reviewed != Some(results) => are_last || is_doubted || self.has_all_early(),
            _ => is_doubted && self.reviewing.rest(self.machine().elapsed()).is_zero(),
        }
    }

    /// Reports new differences to the server, and returns whether there were any.
    pub(super) async fn appeal<T: Transport, L: Ledger>(
        &mut self,
        server: Option<&Server<'_, T, L>>,
    ) -> bool {
        let mut new = self.compare().different;
        self.reviewing
            .known_differences
            .retain(|task| new.contains(task));
        new.retain(|task| !self.reviewing.known_differences.contains(task));
        // An appeal names the entry on the ledger, so it waits for the block.
        new.retain(|task| !self.collection.used().unsealed.contains(task));
        if self.holds_back_doubt() {
            // The repair that the reader waits for may replace them.
            new.retain(|task| !self.reviewing.review.repairable.contains(task));
        }
        self.reviewing.known_differences.extend(&new);
        let has_new = !new.is_empty();
        let Reviewing { review, .. } = &self.reviewing;
        // The referee gets only a few tasks at a time.
        let has_leftovers = review.obstacle == Some(Obstacle::AppealLimit)
            && review.disproved.len() != self.reviewing.repeated_at;
        if has_leftovers {
            new.extend(&review.disproved);
            self.reviewing.repeated_at = review.disproved.len();
        }
        if let Some(server) = server.filter(|_| self.options.may_appeal && !new.is_empty()) {
            self.send_appeal(server.client, new).await;
        }
        has_new
    }

    /// Appeals against earlier differences of which the server has no record. Returns whether there
    /// were any.
    pub(super) async fn repeat_appeal<T: Transport>(&mut self, client: &Client<T>) -> bool {
        if !self.options.may_appeal || !self.reviewing.review.is_known {
            return false;
        }
        let has_failed = matches!(self.appealed(), Some(Err(_)));
        if has_failed && self.machine().elapsed() >= self.reviewing.retry_at {
            self.reviewing.unconfirmed.clear();
        }
        let Reviewing {
            review,
            unconfirmed,
            ..
        } = &mut self.reviewing;
        unconfirmed.retain(|task| !review.disproved.contains(task));

        let comparison = self.compare();
        let Reviewing { review, .. } = &self.reviewing;
        let reported_before = &comparison.different & &self.reviewing.known_differences;
        let mut tasks = &reported_before | &comparison.recalled;
        tasks.retain(|task| {
            let is_known = review.disproved.contains(task)
                || review.void.contains(task)
                || self.is_upheld(*task);
            let awaits_repair = self.holds_back_doubt() && review.repairable.contains(task);
            let awaits_block = self.collection.used().unsealed.contains(task);
            !is_known
                && !awaits_repair
                && !awaits_block
                && !self.reviewing.unconfirmed.contains(task)
        });
        if tasks.is_empty() {
            return false;
        }

        self.send_appeal(client, tasks).await;
        true
    }

    async fn send_appeal<T: Transport>(&mut self, client: &Client<T>, tasks: BTreeSet<u32>) {
        // The command may be ended while it waits for the server.
        self.save_disproofs().await;
        let appealing = appeal(client, &self.collection, &tasks);
        let appealed = self.runs.beside(appealing).await;

        self.reviewing.appealed = Some(appealed);
        self.reviewing.unconfirmed.extend(tasks);
        self.reviewing.retry_at = self.machine().elapsed() + APPEAL_PAUSE;
        self.reviewing.is_behind_appeal = true;
        self.reviewing.outdate();
    }

    /// Whether the reader has appealed and must hear what came of it before it is done.
    pub(super) const fn is_behind_appeal(&self) -> bool {
        self.reviewing.is_behind_appeal
    }

    pub(super) fn waits_for_repair(&self) -> bool {
        let jobs = self.jobs.as_ref();
        // Clients cancel a job to end its stream.
        let is_given_up = (!self.options.is_partial && self.collection.open() > 0)
            || (self.collecting.is_streamed() && jobs.is_some_and(FollowedJobs::is_cancelled));
        self.findings.may_change
            && !is_given_up
            && !self.skips_repair(self.reviewing.review.obstacle)
    }

    /// Whether the reader needs no repair. One that settles every task itself waits only for a
    /// repair that makes progress.
    pub(super) fn skips_repair(&self, obstacle: Option<Obstacle>) -> bool {
        let (options, task_count) = (&self.options, self.collection.job().job().task_count);
        let recomputes_all = options.budget.is_required() && options.budget.tasks >= task_count;
        options.wait != Wait::ForRepair
            || options.accept != Accept::Nothing
            || (obstacle.is_some() && (recomputes_all || options.computes_here))
    }

    /// Whether results in doubt must wait, because the reader will see their repair.
    pub(super) fn holds_back_doubt(&self) -> bool {
        let waits = self.options.wait == Wait::ForRepair && self.options.accept == Accept::Nothing;
        waits
            && !self.is_computing
            && self.findings.may_change
            && (!self.is_collected() || self.waits_for_repair())
    }

    pub(super) fn has_server_verdict(&self) -> bool {
        let jobs = self.jobs.as_ref();
        jobs.is_some_and(|jobs| jobs.view.verdict.is_some())
    }

    /// The newest evidence from the server. Only it knows of inputs and of earlier repairs.
    pub(super) fn reported_evidence(&self) -> Evidence {
        let Reviewing {
            review, reviewed, ..
        } = &self.reviewing;
        let of_view = self
            .jobs
            .as_ref()
            .and_then(|jobs| jobs.view.verdict.as_ref());
        match (&review.reported, of_view) {
            (Some(evidence), _) if reviewed.is_some() => evidence.clone(),
            (_, Some(verdict)) => verdict.evidence.clone(),
            (evidence, None) => evidence.clone().unwrap_or_default(),
        }
    }

    /// What keeps the results in doubt and the void ones from being repaired.
    pub(super) fn obstacle(&self, reported: &Evidence, has_doubt: bool) -> Option<Obstacle> {
        let Reviewing { review, .. } = &self.reviewing;
        let is_final = reported.obstacle.is_some_and(|one| !one.is_temporary());
        match self.appealed() {
            Some(Ok(obstacle)) if self.is_behind_appeal() => *obstacle,
            // No check makes the result whole again.
            _ if reported.void > 0 && is_final => reported.obstacle,
            _ if has_doubt && !review.in_doubt.is_empty() => review.obstacle,
            _ => reported.obstacle,
        }
    }
}
