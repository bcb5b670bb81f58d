//! Disputes and checks of loaded jobs: stores what the scheduler reports, and feeds it what the
//! store has.
//!
//! A job has at most one poll of the store at a time. A poll begins after all earlier changes are
//! committed, and its answer is ignored for tasks that have changed since.

use super::{Engine, ToEngine};
use crate::hub::repair_work::{self, StoredDispute, Work};
use crate::store::{CaughtKey, RefutationChange, RefutedKey, ReviewChange};
use scheduler::{Checked, Event, Refutation};
use shared::api::doubts::Obstacle;
use shared::ids::{JobId, NodeKey};
use shared::vote::cert::Dissent;
use shared::vote::outcome::Outcome;
use std::collections::HashSet;
use std::sync::Arc;
use tokio::sync::oneshot;

/// Maximum number of unanswered checks of one job.
const MAX_CHECKS: usize = 8192;

/// What the scheduler has of one job's reviews, by task.
#[derive(Debug, Default)]
pub(super) struct Reviews {
    checks: HashSet<u32>,
    disputes: HashSet<u32>,
    /// Disputes with a vote or an appeal that the scheduler has not seen.
    unsent: HashSet<u32>,
    /// Certificates that are being declared void. Their disputes stay in the store until then.
    voiding: HashSet<u32>,
    /// Tasks that have changed since the last poll began.
    changed: HashSet<u32>,
    /// False if the store may have more than the last poll has read.
    is_current: bool,
    is_polling: bool,
    /// Jobs whose repairs the job waits for.
    pub(super) origins: Vec<JobId>,
}

impl Engine {
    /// Notes a change of a task. Returns the reviews of its job, if that is loaded.
    fn touch(&mut self, job: JobId, task: u32) -> Option<&mut Reviews> {
        let Some(running) = self.jobs.get_mut(&job) else {
            self.repairs.outdate();
            return None;
        };
        running.reviews.changed.insert(task);
        running.reviews.is_current = false;
        Some(&mut running.reviews)
    }

    pub(super) fn on_disputed(&mut self, job: JobId, task: u32, votes: Vec<Dissent>) {
        self.batch.review(job, task, ReviewChange::Disputed(votes));
        if let Some(reviews) = self.touch(job, task) {
            reviews.disputes.insert(task);
        }
    }

    /// Stores a late dissent or an appeal. The scheduler gets it back with the certificate.
    pub(super) fn open_dispute(&mut self, job: JobId, task: u32, votes: Vec<Dissent>) {
        self.batch.review(job, task, ReviewChange::Disputed(votes));
        if let Some(reviews) = self.touch(job, task) {
            reviews.unsent.insert(task);
        }
        self.poll_reviews(job);
    }

    pub(super) fn end_dispute(&mut self, job: JobId, task: u32, end: ReviewChange) {
        let stays = self.touch(job, task).is_some_and(|reviews| {
            reviews.disputes.remove(&task);
            reviews.unsent.contains(&task) || reviews.voiding.contains(&task)
        });
        if !stays {
            self.batch.review(job, task, end);
        }
    }

    /// Stores the referee's answer to a dispute. It may uphold the task's certificate.
    pub(super) fn note_ruling(&mut self, job: JobId, task: u32, outcome: Outcome) {
        let running = self.jobs.get(&job);
        if running.is_some_and(|running| running.reviews.disputes.contains(&task)) {
            self.batch
                .review(job, task, ReviewChange::Refereed(outcome));
        }
    }

    pub(super) fn on_checked(&mut self, checked: Checked) {
        let Checked {
            job,
            task,
            outcome,
            agree,
            is_beyond_nodes,
        } = checked;
        self.batch.review(
            job,
            task,
            ReviewChange::Checked {
                outcome,
                agree,
                is_beyond_nodes,
            },
        );
        if let Some(reviews) = self.touch(job, task) {
            reviews.checks.remove(&task);
        }
    }

    pub(super) fn begin_voiding(&mut self, job: JobId, task: u32) {
        if let Some(reviews) = self.touch(job, task) {
            reviews.voiding.insert(task);
        }
    }

    pub(super) fn end_voiding(&mut self, job: JobId, task: u32) {
        if let Some(reviews) = self.touch(job, task)
            && reviews.voiding.remove(&task)
            && !reviews.disputes.contains(&task)
        {
            self.end_dispute(job, task, ReviewChange::Resolved);
        }
    }

    pub(super) fn on_caught(&mut self, key: NodeKey, job: Option<JobId>) {
        self.batch.caught(CaughtKey { key, job });
        self.outdate_reviews();
    }

    pub(super) fn on_refuted(&mut self, refutation: Refutation) {
        let Refutation {
            key,
            owner,
            job,
            task,
        } = refutation;
        tracing::warn!(node.id = %key, job.id = %job, task.id = task, "the referee contradicts a volunteer, whose votes no longer count for this job's owner");
        let refuted = RefutedKey {
            key,
            owner,
            job,
            task,
        };
        self.batch.refutation(RefutationChange::Added(refuted));
        self.outdate_reviews();
    }

    pub(super) fn on_lifted(&mut self, refutation: Refutation) {
        let Refutation { key, owner, .. } = refutation;
        self.batch
            .refutation(RefutationChange::Lifted { key, owner });
        self.outdate_reviews();
    }

    /// Call this after a change that may concern any job.
    pub(super) fn outdate_reviews(&mut self) {
        self.repairs.outdate();
        for running in self.jobs.values_mut() {
            running.reviews.is_current = false;
        }
    }

    /// Polls for the jobs that have changed or may be done. An ended job may also have lost its
    /// data or its grant.
    pub(super) fn poll_due_reviews(&mut self) {
        let due = self
            .jobs
            .iter()
            .filter(|(id, job)| job.has_ended || !job.reviews.is_current || self.is_idle(**id));
        for id in due.map(|(id, _)| *id).collect::<Vec<_>>() {
            self.poll_reviews(id);
        }
    }

    /// Ready once the changes to reviews so far are in the store.
    pub(super) fn reviews_committed(&mut self) -> impl Future<Output = ()> + use<> {
        let (answer, answered) = oneshot::channel();
        if self.batch.has_reviews() || self.is_committing_reviews {
            self.batch.notify_when_committed(answer);
        }
        async {
            // Without a sender there is nothing to wait for.
            let _ = answered.await;
        }
    }

    /// Reads a job's next work. An idle job without any is finished.
    pub(super) fn poll_reviews(&mut self, id: JobId) {
        let is_idle = self.is_idle(id);
        let running = self.jobs.get_mut(&id);
        let Some(running) = running.filter(|job| !job.reviews.is_polling && !self.draining) else {
            return;
        };
        let reviews = &mut running.reviews;
        (reviews.is_polling, reviews.is_current) = (true, true);
        reviews.changed.clear();
        if is_idle {
            // A dispute that is still stored then has no case, and needs a new one.
            reviews.disputes.clear();
        }
        let open = reviews.checks.union(&reviews.disputes);
        let sent = open.filter(|task| !reviews.unsent.contains(task));
        let known: HashSet<u32> = sent.chain(&reviews.voiding).copied().collect();
        let (hub, context) = (self.hub.clone(), running.context.clone());
        let committed = self.reviews_committed();
        tokio::spawn(async move {
            committed.await;
            let work = repair_work::next(&hub, id, &known, is_idle).await;
            let work = work.unwrap_or_else(|error| {
                tracing::warn!(job.id = %id, %error, "the results in doubt cannot be read yet; trying again");
                Work { has_more: true, ..Work::default() }
            });
            let answer = move |engine: &mut Self| {
                // A job that was loaded again has its own polls.
                let running = engine.jobs.get(&id);
                if running.is_some_and(|job| Arc::ptr_eq(&job.context, &context)) {
                    engine.on_polled(id, work, is_idle);
                }
            };
            // If the engine has stopped, it no longer needs the answer.
            let _ = hub.engine.send(ToEngine::Request(Box::new(answer))).await;
        });
    }

    fn on_polled(&mut self, id: JobId, mut work: Work, was_idle: bool) {
        let has_ended = self.has_ended(id);
        if has_ended && work.is_forbidden {
            return self.drop_job(id);
        }
        work.origins.retain(|origin| {
            !has_ended
                && self
                    .repair_obstacle(*origin, true)
                    .is_none_or(Obstacle::is_temporary)
        });
        let Some(running) = self.jobs.get_mut(&id) else {
            return;
        };
        let reviews = &mut running.reviews;
        reviews.is_polling = false;
        reviews.is_current &= !work.has_more && work.disputes.is_empty() && work.checks.is_empty();
        reviews.origins = work.origins;
        let is_finished = was_idle && reviews.is_current && reviews.origins.is_empty();
        // The store has a decision a moment before the scheduler hears of its commit.
        let is_open = |task| self.scheduler.task_view(id, task).is_some();
        work.disputes.retain(|one| {
            !(reviews.changed.contains(&one.task) || (one.is_decided && is_open(one.task)))
        });
        let mut checks = work.checks;
        checks.retain(|check| {
            reviews.checks.len() < MAX_CHECKS
                && !reviews.changed.contains(&check.task)
                && !is_open(check.task)
                && reviews.checks.insert(check.task)
        });
        self.send_disputes(id, work.disputes);
        if !checks.is_empty() {
            self.event(Event::Checks { job: id, checks });
        }
        if is_finished && self.is_idle(id) {
            self.finish_job(id);
        } else if !was_idle {
            self.complete_if_done(id);
        }
    }

    pub(super) fn send_disputes(&mut self, job: JobId, disputes: Vec<StoredDispute>) {
        for StoredDispute {
            task,
            votes,
            sealed,
            is_decided,
        } in disputes
        {
            if let Some(reviews) = self.touch(job, task) {
                reviews.unsent.remove(&task);
                reviews.disputes.insert(task);
            }
            if votes.is_empty() && sealed.is_none() && (is_decided || self.has_ended(job)) {
                // There is neither a vote nor a certificate to judge.
                self.end_dispute(job, task, ReviewChange::Resolved);
            } else {
                self.event(Event::Dispute {
                    job,
                    task,
                    votes,
                    sealed,
                });
            }
        }
    }
}
