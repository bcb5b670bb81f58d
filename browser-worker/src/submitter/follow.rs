//! Follows the open job: asks how far it is, and fetches and verifies its new results.
//!
//! The loop takes one step, updates the page and pauses, until the page closes the job. After a
//! temporary error the page keeps what it shows, marked as stale, and the pause doubles. If a
//! certificate was declared void, the job is read again from the start. Any other error ends
//! the loop, and the page shows it.

mod doubts;
mod followed_job;
mod local_run;
mod logs;
mod open_job;
mod prover;
mod result_builder;
mod sample;
mod task_list;
mod updates;

pub(super) use open_job::{OpenJob, PostedJob};

use super::api::Api;
use super::draft;
use super::pinned::Pinned;
use super::result_error::ResultError;
use crate::clock;
use followed_job::FollowedJob;
use page_protocol::submit::{ErrorCode, Fault, FromSubmitter, JobReader, PageError, ResultState};
use prover::Prover;
use result_builder::ResultBuilder;
use sample::Sample;
use shared::api::jobs::{JobState, JobView};
use shared::ids::UnixMs;
use shared::job::ReuseMode;
use shared::ledger::bundle::VOID_CERT_RULE;
use std::rc::Rc;
use std::time::Duration;
use submitter::following::{Fetch, Polling};
use submitter::transport::Transport as _;
use updates::{tell, tell_end, tell_stale};

/// Pause while the ledger is behind, or is asked for a proof bundle, ms.
const LEDGER_PAUSE_MS: u32 = 500;
/// Pause before the first retry while the coordinator does not answer, ms. It doubles each time.
const FIRST_SILENCE_MS: u32 = 2_000;
/// Longest pause between retries while the coordinator does not answer, ms.
const LONGEST_SILENCE_MS: u32 = 15_000;
/// How often a job that has ended, and is not being repaired, is read again for a void certificate.
const MAX_RESTARTS: u32 = 8;
/// How often a running job is read again to learn how many results were there already.
const MAX_REUSE_READS: u32 = 8;

/// Follows a job until the page closes it.
pub(super) async fn follow(api: Rc<Api>, pinned: Rc<Pinned>, open: Rc<OpenJob>) {
    let mut watcher = JobWatcher {
        // Storage nodes never lead.
        polling: Polling::new(open.id, api.status().leading),
        answered_at: UnixMs(0),
        api,
        pinned,
        open: Rc::clone(&open),
        known: None,
        reuse_reads_left: MAX_REUSE_READS,
        restart_at: Duration::ZERO,
    };
    let mut silence_ms = FIRST_SILENCE_MS;
    let mut restarts_left = MAX_RESTARTS;
    let mut restart_pause = Duration::from_millis(FIRST_SILENCE_MS.into());
    while !open.is_closed() {
        let pause_ms = match Box::pin(watcher.step()).await {
            Ok(()) => {
                silence_ms = FIRST_SILENCE_MS;
                watcher.pause_ms()
            }
            Err(ResultError::Page(error)) if error.is_temporary() => {
                tell_stale(&open, watcher.known.as_ref(), error, silence_ms);
                watcher.polling.set_lost();
                let pause_ms = silence_ms;
                silence_ms = silence_ms.saturating_mul(2).min(LONGEST_SILENCE_MS);
                Some(pause_ms)
            }
            // A certificate was declared void. Read the job again from the start, to get the new
            // decision.
            Err(ResultError::Broken(fault))
                if fault.rule == VOID_CERT_RULE && restarts_left > 0 =>
            {
                let known = watcher.known.take();
                restarts_left -= u32::from(known.is_none_or(|known| known.is_settled()));
                restart_pause = restart_pause.saturating_mul(2);
                watcher.restart_at = watcher
                    .api
                    .transport()
                    .elapsed()
                    .saturating_add(restart_pause);
                watcher.polling.restart(None);
                Some(FIRST_SILENCE_MS)
            }
            Err(error) => {
                let error = watcher.or_expired(error).await;
                tell_end(&open, watcher.known.as_ref(), error);
                return;
            }
        };
        open.notifier.wait(pause_ms).await;
    }
}

struct JobWatcher {
    polling: Polling,
    /// When the coordinator last said how far the job is, by this machine's clock.
    answered_at: UnixMs,
    api: Rc<Api>,
    pinned: Rc<Pinned>,
    open: Rc<OpenJob>,
    known: Option<FollowedJob>,
    reuse_reads_left: u32,
    /// During a repair, replaced results are not read again before this time. The pauses double,
    /// because each restart fetches the whole job.
    restart_at: Duration,
}

impl JobWatcher {
    /// One poll: asks how far the job is, verifies and reduces new results, and updates the page.
    async fn step(&mut self) -> Result<(), ResultError> {
        // A difference must reach the page even if the server no longer answers.
        if let Some(known) = &mut self.known {
            known.compare(&self.open);
        }
        self.ask().await?;
        let Some(mut known) = self.read().await? else {
            self.open.post(&FromSubmitter::OnlyProgress);
            return Ok(());
        };
        tell(&self.open, &known);
        let done = self.update_results(&mut known).await;
        tell(&self.open, &known);
        self.known = Some(known);
        done
    }

    /// If something of the job was not found because its outputs have expired, returns that as the
    /// reason.
    async fn or_expired(&self, error: ResultError) -> ResultError {
        match &error {
            ResultError::Page(error) if error.code == ErrorCode::NotFound => {}
            _ => return error,
        }
        match self.api.job(self.open.id).await {
            Ok(JobView {
                deleted_at_ms: Some(_),
                ..
            }) => PageError::new(ErrorCode::Deleted, "").into(),
            Ok(JobView {
                outputs_expired: true,
                kept_until_ms,
                ..
            }) => PageError::new(ErrorCode::Expired { kept_until_ms }, "").into(),
            _ => error,
        }
    }

    /// Time until the next poll. `None` if nothing will change unless the user asks for it.
    fn pause_ms(&mut self) -> Option<u32> {
        let known = self.known.as_ref();
        if known.is_some_and(|known| known.proving.is_behind() || self.open.is_proof_wanted.get()) {
            return Some(LEDGER_PAUSE_MS);
        }
        if let Some((_, pause)) = known.and_then(|known| known.sample.as_ref()?.pending.as_ref()) {
            return u32::try_from(pause.as_millis()).ok();
        }
        let is_done = |known: &FollowedJob| {
            known.is_settled()
                && !known.reviewing.doubt.has_round
                && known.collection.used().open() == 0
        };
        let is_done = known.is_none_or(is_done);
        let now = self.api.transport().elapsed();
        let pause = self.polling.pause(now, self.open.is_hidden(), is_done)?;
        Some(u32::try_from(pause.as_millis()).unwrap_or(u32::MAX))
    }

    async fn update_results(&self, known: &mut FollowedJob) -> Result<(), ResultError> {
        known.check_listing(&self.api, &self.polling)?;
        if known.jobs.view.state == JobState::Uploading {
            return Ok(self.resume_upload().await?);
        }
        let updating = known.jobs.update_subsets(&self.api, &mut known.collection);
        if updating.await? {
            let reruns = known.collection.jobs().skip(1).cloned();
            self.open.reruns.replace(reruns.collect());
            known.result = ResultState::Waiting;
        }
        self.fetch(known).await?;
        // Before the proofs, with which results begin to count as verified.
        self.review(known).await?;
        known.read_first_output().await?;
        let prover = Prover {
            api: &self.api,
            pinned: &self.pinned,
            open: &self.open,
        };
        prover.prove(known).await?;
        prover.save_proof(known).await?;
        // Storage nodes have no logs.
        if known.reader == JobReader::Owner && self.polling.progress().is_some() {
            let logs = &mut known.logs;
            logs.update(&self.api, self.open.id, &known.jobs).await?;
        }
        if self.open.is_fold_wanted.take() && matches!(known.result, ResultState::Failed(_)) {
            known.result = ResultState::Waiting;
        }
        Sample::update(&self.api, &self.open, known).await?;
        // The sample may have found a difference since the review above.
        self.review(known).await?;
        self.update_result(known).await
    }

    /// Finds the results in doubt. Fails if it is time to read replaced results again.
    async fn review(&self, known: &mut FollowedJob) -> Result<(), ResultError> {
        known.compare(&self.open);
        // Storage nodes know no progress, and do not know who was caught.
        if self.polling.progress().is_none() && !known.is_doubted() {
            return Ok(());
        }
        Box::pin(known.review(&self.api, &self.open)).await?;
        let is_due = known.is_settled() || self.api.transport().elapsed() >= self.restart_at;
        if known.reviewing.doubt.replaced > 0 && is_due {
            let fault = Fault::new(
                VOID_CERT_RULE,
                "the server sent a result that it calls void",
            );
            return Err(ResultError::Broken(fault));
        }
        Ok(())
    }

    /// Makes the result, or what there is of it.
    async fn update_result(&self, known: &mut FollowedJob) -> Result<(), ResultError> {
        let builder = ResultBuilder {
            api: &self.api,
            polling: &self.polling,
            open: &self.open,
        };
        if self.open.is_computing_wanted.take() {
            builder.compute_here(known).await;
        }
        // A result is final only when all of its entries were found on the ledger.
        let is_on_ledger = known.collection.used().open() == 0;
        let (has_ended, good) = (known.jobs.has_ended(), known.collection.checked().good);
        let waiting = self
            .polling
            .progress()
            .and_then(|progress| progress.waiting);
        let shows_standstill = is_on_ledger
            && !has_ended
            && known.picture.is_none()
            && good > known.good_at_standstill
            && waiting.is_some_and(|reason| reason.is_standstill());
        let is_outdated = match known.result {
            ResultState::Ready { unvoted: 1.., .. } => {
                has_ended && good == known.jobs.view.task_count
            }
            ResultState::Ready { .. } => {
                known.good_at_standstill > 0 && (has_ended || shows_standstill)
            }
            ResultState::Failed(_) | ResultState::PartOf { .. } => false,
            _ => true,
        };
        if !is_outdated {
            return Ok(());
        }
        if matches!(
            known.result,
            ResultState::Ready { .. } | ResultState::Recomputing { .. }
        ) {
            (known.result, known.good_at_standstill) = (ResultState::Waiting, 0);
        }
        if let Some((progress, _)) = known
            .sample
            .as_ref()
            .and_then(|sample| sample.pending.as_ref())
        {
            known.result = progress.clone();
            return Ok(());
        }
        let is_partial = shows_standstill || self.open.is_partial_wanted.get();
        let is_whole = is_on_ledger && (has_ended || is_partial);
        let folded = builder.fold(known, is_whole, is_partial).await;
        if matches!(&folded, Err(error) if error.is_temporary() || error.code == ErrorCode::Tampered)
        {
            return Ok(folded?);
        }
        known.good_at_standstill = if shows_standstill {
            good
        } else if has_ended {
            0
        } else {
            known.good_at_standstill
        };
        if let Err(error) = folded {
            // Nobody has asked for a partial result, and the program may need all outputs.
            known.result = if shows_standstill {
                ResultState::Waiting
            } else {
                ResultState::Failed(error)
            };
        }
        Ok(())
    }

    /// Resumes an upload that was interrupted, for example by a reload.
    async fn resume_upload(&self) -> Result<(), PageError> {
        let Some(posting) = draft::upload::load(&self.api, self.open.id).await else {
            return Ok(());
        };
        let on_progress = |done_bytes, total_bytes| {
            self.open.post(&FromSubmitter::Uploading {
                done_bytes,
                total_bytes,
            });
        };
        let submitted = posting.record(&self.api).await?;
        posting
            .upload_missing(&self.api, submitted, on_progress)
            .await
    }

    /// Fetches, verifies and counts new results, if there are enough.
    async fn fetch(&self, known: &mut FollowedJob) -> Result<(), ResultError> {
        let progress = self.polling.progress();
        let mut wanted = known.jobs.page_fetches(&known.collection, progress);
        let mut fetched = Ok(());
        for fetch in &mut wanted {
            fetched = self.fetch_one(known, fetch).await;
            if fetched.is_err() {
                break;
            }
        }
        if !wanted.is_empty() {
            known.collection.merge();
            tell(&self.open, known);
        }
        fetched
    }

    async fn fetch_one(
        &self,
        known: &mut FollowedJob,
        fetch: &mut Fetch,
    ) -> Result<(), ResultError> {
        while !self.open.is_closed() {
            let has_more = fetch.next_page(&self.api, &mut known.collection).await?;
            tell(&self.open, known);
            if !has_more {
                break;
            }
        }
        Ok(())
    }

    /// Asks how far the job is, unless that was asked just now, and tells the page.
    async fn ask(&mut self) -> Result<(), ResultError> {
        if self.open.is_changed.take() {
            self.polling.restart(self.open.progress.take());
        }
        let now = self.api.transport().elapsed();
        if !self.polling.is_due(now, self.open.is_hidden()) {
            return Ok(());
        }
        let is_new = self.polling.ask(&self.api).await?;
        self.answered_at = clock::now();
        if let Some(progress) = self.polling.progress()
            && is_new
        {
            let progress = Box::new(progress.clone());
            self.open.post(&FromSubmitter::Progress(progress));
        }
        Ok(())
    }

    /// The job as it is now. `None` if only its progress may be seen.
    async fn read(&mut self) -> Result<Option<FollowedJob>, ResultError> {
        if !self.polling.is_outdated() && !self.expects_reuse() {
            let mut known = self.known.take();
            if let Some(known) = &mut known {
                self.polling.update(&mut known.jobs.view);
                known.at_ms = self.answered_at;
            }
            return Ok(known);
        }
        let has_rights = self.api.submitter_key().is_some() || self.api.transport().has_link();
        let view = self.polling.read(&self.api, has_rights).await?;
        let known = match (view, self.known.take()) {
            (Some(view), Some(mut known)) => {
                known.jobs.update(view);
                known.at_ms = clock::now();
                Some(known)
            }
            (Some(view), None) => Some(FollowedJob::load(&self.api, view).await?),
            (None, _) => None,
        };
        self.polling.set_read();
        Ok(known)
    }

    /// Whether the coordinator may know by now how many results were there already. It looks them
    /// up when the job begins, and the progress does not say when that is done.
    fn expects_reuse(&mut self) -> bool {
        let is_open = |known: &FollowedJob| {
            let (view, job) = (&known.jobs.view, known.collection.job().job());
            let is_running = view.state == JobState::Running;
            is_running && view.reuse.is_none() && job.reuse == ReuseMode::Full
        };
        let is_open = self.known.as_ref().is_some_and(is_open);
        let expects = is_open && self.reuse_reads_left > 0;
        self.reuse_reads_left -= u32::from(expects);
        expects
    }
}
