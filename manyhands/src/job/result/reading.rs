//! Reads a job from a coordinator until its results are final: waits for the job and for repairs,
//! and starts again if a certificate is declared void.

use super::reruns::AutoReruns;
use super::sample::Sample;
use super::stream::PAUSE_FACTOR;
use super::{OutputArgs, ResultCollector, TaskStream};
use crate::coordinator_args::Session;
use crate::failure::BadResults;
use crate::job::doubt::{self, RepairProgress};
use crate::job::progress::TaskBar;
use crate::job::proof;
use anyhow::Result;
use shared::api::doubts::{Doubts, Obstacle};
use shared::ledger::bundle::VOID_CERT_RULE;
use shared::submitter::job_results::TaskFate;
use shared::submitter::raising::is_automatic;
use shared::submitter::sample::Recompute;
use shared::submitter::verified_job::VerifiedJob;
use std::time::{Duration, Instant};
use submitter::collection::CollectError;
use submitter::doubts::Review;
use submitter::error::ClientError;
use submitter::following::{FollowedJobs, Waiting};
use submitter::ledger::error::LedgerError;
use tokio::time::sleep;

/// Times to read the results, if certificates among them are declared void in the meantime.
const TRIES: u32 = 3;
/// Shortest time between two questions about a repair.
const REPAIR_PAUSE: Duration = Duration::from_millis(500);

/// One command's reading of a job. It outlives collections that are read again.
#[derive(Debug)]
pub(in crate::job) struct Reading<'a> {
    pub(super) args: &'a OutputArgs,
    pub(super) sample: Sample,
    pub(in crate::job) stream: Option<TaskStream>,
    pub(in crate::job) reruns: AutoReruns,
    /// The command to repeat this, for error messages.
    pub(in crate::job) again: String,
}

/// New results that are worth a fetch while a job of `tasks` tasks runs.
fn enough_results(tasks: u32) -> u32 {
    (tasks / 16).max(8)
}

/// Whether the user needs no repair. With `--recompute all`, only one that is stuck is skipped.
fn skips_repair(args: &OutputArgs, obstacle: Option<Obstacle>) -> bool {
    args.accept_doubt || (args.recompute == Some(Recompute::All) && obstacle.is_some())
}

/// Whether the result uses a certificate that was declared void.
fn is_void(error: &anyhow::Error) -> bool {
    matches!(error.downcast_ref(), Some(LedgerError::Broken { rule, .. }) if rule == VOID_CERT_RULE)
}

impl ResultCollector {
    /// Collects the results, reviews their doubts, and compares them with the ledger and a sample.
    pub(in crate::job) async fn read(
        &mut self,
        session: &Session,
        reading: &mut Reading<'_>,
        waits: bool,
    ) -> Result<()> {
        reading.reruns.is_enabled = waits && self.is_owner(session);
        let (notice, mut tries) = (session.console.notice(), TRIES);
        loop {
            let error = match Box::pin(self.read_once(session, reading, waits)).await {
                Err(error) if is_void(&error) => error,
                Err(error) => {
                    Box::pin(self.wait_if_repairable(session, error, waits)).await?;
                    continue;
                }
                Ok(()) => return Ok(()),
            };
            // A repair can void any number of certificates, one after another.
            let is_repair = !self.review.replaced.is_empty() || self.review.may_change;
            if waits && is_repair {
                sleep(REPAIR_PAUSE).await;
            } else if tries == 1 {
                return Err(error);
            } else {
                tries -= 1;
            }
            notice("A certificate was declared void in the meantime: reading the results again.");
            let id = self.collection.job().id();
            let empty = Box::pin(Self::begin(session, id, reading.args)).await?;
            self.own_files = std::mem::replace(self, empty).own_files;
        }
    }

    /// Returns `error`, unless it is about an output that no program can have made and the job is
    /// being repaired. Without a repair, such an output is a reason to ask the referee.
    async fn wait_if_repairable(
        &self,
        session: &Session,
        error: anyhow::Error,
        waits: bool,
    ) -> Result<()> {
        let Some(&CollectError::Client(ClientError::BadOutput { task, .. })) = error.downcast_ref()
        else {
            return Err(error);
        };
        let (client, id) = (&session.client, self.collection.job().id());
        let is_coming =
            |doubts: &Doubts| waits && doubts.obstacle.is_none_or(Obstacle::is_temporary);
        let (mut progress, mut has_waited) = (RepairProgress::default(), false);
        while let Some(doubts) = client.job(id).await?.doubts.filter(is_coming) {
            progress.show(id, Some(doubts), &session.console);
            sleep(REPAIR_PAUSE).await;
            has_waited = true;
        }
        if has_waited {
            return Ok(());
        }
        // The error does not say whether the task is that of a rerun.
        if self.collection.jobs().count() > 1 {
            return Err(error);
        }
        let appealed = client
            .appeal(id, vec![task])
            .await
            .map(|doubts| doubts.obstacle);
        let message = format!("{error}.\n{}", doubt::after_appeal(id, &[task], appealed));
        Err(BadResults {
            cause: "difference",
            tasks: vec![task],
            message,
        }
        .into())
    }

    async fn read_once(
        &mut self,
        session: &Session,
        reading: &mut Reading<'_>,
        waits: bool,
    ) -> Result<()> {
        let args = reading.args;
        if waits {
            Box::pin(self.wait(session, reading)).await?;
        } else {
            self.fetch(session).await?;
        }
        self.settle_doubts(session, reading, waits).await?;
        let fails = self.fails(args);
        if !fails || (reading.stream.is_some() && !self.collection.used().is_empty()) {
            // A result that was streamed may have been declared void since.
            self.collection.used_mut().reopen();
            let save = args.proof.as_deref().filter(|_| !fails);
            let comparing = proof::compare(session, &mut self.collection, save, &reading.again);
            self.on_ledger = Some(Box::pin(comparing).await?);
            self.own_files.read.record_result(save);
        }
        let began = Instant::now();
        Box::pin(self.recompute(reading, (Some(session), &session.console))).await?;
        if began.elapsed() > REPAIR_PAUSE {
            // A signer may have been caught in the meantime.
            self.settle_doubts(session, reading, waits).await?;
        }
        Ok(())
    }

    async fn settle_doubts(
        &mut self,
        session: &Session,
        reading: &mut Reading<'_>,
        waits: bool,
    ) -> Result<()> {
        let args = reading.args;
        self.update_review(session, reading).await?;
        // Clients cancel a job to end its stream.
        let is_given_up =
            self.is_unfinished(args) || (reading.stream.is_some() && self.is_cancelled());
        if waits && !is_given_up {
            Box::pin(self.wait_for_repair(session, reading)).await?;
        }
        doubt::refuse_void(&self.review)
    }

    /// Collects results until the job and its reruns have ended.
    async fn wait(&mut self, session: &Session, reading: &mut Reading<'_>) -> Result<()> {
        let mut waited = 0;
        loop {
            let next = self.collection.jobs().nth(waited).cloned();
            if let Some(next) = next {
                Box::pin(self.wait_for(session, &next, reading)).await?;
                waited += 1;
            } else if self.was_reopened(session).await? {
                waited = 0;
            } else if Box::pin(self.rerun(session, &mut reading.reruns, true)).await? {
                // The last results of the job must not wait for the rerun.
                self.fetch_into(session, reading).await?;
            } else {
                return Ok(());
            }
        }
    }

    /// Whether a result is missing because it was declared void just after the job had ended.
    async fn was_reopened(&self, session: &Session) -> Result<bool> {
        let is_missing = self.collection.tasks().contains(&TaskFate::Open);
        let Some(view) = self.view().filter(|_| is_missing) else {
            return Ok(false);
        };
        let now = session.client.job(view.job_id).await?;
        Ok(!now.state.has_ended() || now.ended_at_ms != view.ended_at_ms)
    }

    /// Collects results until this job or rerun has ended. A stream gets them meanwhile, except for
    /// the last ones.
    async fn wait_for(
        &mut self,
        session: &Session,
        job: &VerifiedJob,
        reading: &mut Reading<'_>,
    ) -> Result<()> {
        let client = &session.client;
        let mut bar = TaskBar::new(&session.console, job.job().task_count);
        let mut waiting = Waiting::new(client, job.id());
        // An exported job has ended.
        while let Some(jobs) = &mut self.jobs {
            let view = waiting.next().await?;
            bar.show(&view);
            if is_automatic(job.job(), self.collection.job().job()) {
                Box::pin(reading.reruns.cancel_if_stuck(session, &view)).await;
            }
            // A job with all of its results keeps running while some are in doubt.
            let is_decided = view.tasks.stored.saturating_add(view.tasks.failed) == view.task_count;
            let skips = |doubts: Doubts| is_decided && skips_repair(reading.args, doubts.obstacle);
            let has_ended = view.state.has_ended() || view.doubts.is_some_and(skips);
            jobs.update(view);
            jobs.update_subsets(client, &mut self.collection).await?;
            if has_ended {
                bar.say("verifying");
                if jobs.has_ended() {
                    self.fetch(session).await?;
                } else {
                    // Results must not wait for a rerun of other tasks.
                    self.fetch_into(session, reading).await?;
                }
                bar.finish();
                break;
            }
            let is_due = reading.stream.as_ref().is_some_and(TaskStream::is_due);
            let enough = |tasks| if is_due { 1 } else { enough_results(tasks) };
            let worth_fetching = jobs.worth_fetching(&self.collection, enough);
            if !worth_fetching.is_empty() || (is_due && self.has_doubts()) {
                self.fetch_into(session, reading).await?;
                Box::pin(self.rerun(session, &mut reading.reruns, false)).await?;
            } else if is_due {
                let withheld = self.withheld(reading.args);
                reading
                    .sample
                    .check(&self.collection, &withheld, Some(session))
                    .await?;
            }
        }
        Ok(())
    }

    /// Void certificates do not end this wait, so that the job is not read again for each.
    async fn wait_for_repair(
        &mut self,
        session: &Session,
        reading: &mut Reading<'_>,
    ) -> Result<()> {
        let (mut progress, mut pause) = (RepairProgress::default(), REPAIR_PAUSE);
        if self.review.may_change && reading.stream.is_some() {
            // Other results must not wait for the repair.
            self.fetch_into(session, reading).await?;
        }
        while self.review.may_change && !skips_repair(reading.args, self.review.obstacle) {
            let doubts = Doubts {
                results: self.review.in_doubt.len().try_into()?,
                obstacle: self.review.obstacle,
                ..Doubts::default()
            };
            progress.show(self.collection.job().id(), Some(doubts), &session.console);
            sleep(pause).await;
            let began = Instant::now();
            self.update_review(session, reading).await?;
            pause = REPAIR_PAUSE.max(began.elapsed() * PAUSE_FACTOR);
        }
        Ok(())
    }

    /// Like [`fetch`](Self::fetch). With a stream, also finds the new results on the ledger and
    /// prints them.
    async fn fetch_into(&mut self, session: &Session, reading: &mut Reading<'_>) -> Result<()> {
        let began = Instant::now();
        self.fetch(session).await?;
        if reading.stream.is_none() {
            return Ok(());
        }
        if self.has_doubts() {
            self.update_review(session, reading).await?;
            doubt::refuse_void(&self.review)?;
        }
        if self.collection.used().open() > 0 {
            Box::pin(proof::compare(session, &mut self.collection, None, "")).await?;
        }
        if let Some(stream) = &mut reading.stream {
            stream.pause_after(began.elapsed());
        }
        Box::pin(self.print(reading, (Some(session), &session.console), false)).await
    }

    fn has_doubts(&self) -> bool {
        !self.review.in_doubt.is_empty() || self.jobs.as_ref().is_some_and(FollowedJobs::has_doubts)
    }

    async fn update_review(&mut self, session: &Session, reading: &Reading<'_>) -> Result<()> {
        self.review = Box::pin(Review::fetch(&session.client, &self.collection)).await?;
        reading.sample.confirm(&self.collection, &mut self.review);
        match &reading.stream {
            Some(stream) => stream.check_printed(&self.collection, &self.review),
            None => Ok(()),
        }
    }
}
