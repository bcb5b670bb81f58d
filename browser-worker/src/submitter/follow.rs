//! Follows the open job: asks how far it is, and fetches and verifies its new results.
//!
//! The loop takes one step of the job's [`Reader`](submitter::reader::Reader), updates the page and
//! pauses, until the page closes the job. After a temporary error the page keeps what it shows,
//! marked as stale, and the pause doubles. Any other error ends the loop, and the page shows it.
//! `ending` finds out whether the job was deleted or withdrawn, so that the page must drop it.

mod corrections;
mod ending;
mod followed_job;
mod logs;
mod open_job;
mod own_feed;
mod page_ledger;
mod result_builder;
mod rights;
mod task_list;
mod this_browser;
mod updates;

pub(super) use ending::Loss;
pub(super) use open_job::{OpenJob, OwnWork, PostedJob};

use super::api::Api;
use super::chunks::blob_of;
use super::pinned::Pinned;
use super::result_error::ResultError;
use super::{disproofs, draft};
use crate::clock;
use crate::transport::FetchTransport;
use followed_job::FollowedJob;
use futures_channel::oneshot::Sender;
use futures_util::future::{Either, select};
use own_feed::OwnFeed;
use page_ledger::PageLedger;
use page_protocol::call::{Attachment, ByteProgress};
use page_protocol::requests::job::{JobEvent, Proof};
use page_protocol::submit::{ErrorCode, JobReader, PageError, ResultState};
use result_builder::ResultBuilder;
use shared::api::jobs::JobState;
use shared::api::public::JobProgress;
use shared::api::verdict::Level;
use shared::ids::UnixMs;
use shared::job::ReuseMode;
use std::pin::pin;
use std::rc::Rc;
use submitter::following::Polling;
use submitter::reader::{Accept, Pace, ReadError, Reader, Server, Stage};
use submitter::transport::Transport as _;
use updates::{send_parts, tell, tell_progress, tell_stale, with_own_results};

/// Pause while the ledger is too far behind for a proof bundle, ms.
const LEDGER_PAUSE_MS: u32 = 500;
/// Pause before the first retry while the coordinator does not answer, ms. It doubles each time.
const FIRST_SILENCE_MS: u32 = 2_000;
/// Longest pause between retries while the coordinator does not answer, ms.
const LONGEST_SILENCE_MS: u32 = 15_000;
/// How often a running job is read again to learn how many results were there already.
const MAX_REUSE_READS: u32 = 8;

/// Follows a job until the page closes it, or until this browser loses it.
pub(super) async fn follow(api: Rc<Api>, pinned: Rc<Pinned>, open: Rc<OpenJob>) -> Option<Loss> {
    let mut watcher = JobWatcher {
        // Storage nodes never lead.
        polling: Polling::new(open.id, api.status().leading),
        answered_at: UnixMs(0),
        feed: OwnFeed::new(&api),
        api: Rc::clone(&api),
        ledger: PageLedger::new(pinned),
        open: Rc::clone(&open),
        known: None,
        told: None,
        reuse_reads_left: MAX_REUSE_READS,
    };
    let mut silence_ms = FIRST_SILENCE_MS;
    while !open.is_closed() {
        match Box::pin(watcher.step()).await {
            Ok(()) => {
                silence_ms = FIRST_SILENCE_MS;
                Box::pin(watcher.idle()).await;
            }
            Err(ResultError::Page(error)) if error.is_temporary() => {
                tell_stale(&open, watcher.known.as_ref(), error, silence_ms);
                watcher.polling.set_lost();
                open.notifier.wait(Some(silence_ms)).await;
                silence_ms = silence_ms.saturating_mul(2).min(LONGEST_SILENCE_MS);
            }
            Err(error) => return Box::pin(watcher.end(error)).await,
        }
    }
    None
}

fn answer_rechecks(open: &OpenJob, questions: Vec<Sender<bool>>, still_holds: bool) {
    for question in questions {
        open.report(&JobEvent::Rechecked { still_holds });
        // Its handler waits until it has the answer.
        let _ = question.send(still_holds);
    }
}

struct JobWatcher<'a> {
    polling: Polling,
    feed: OwnFeed<'a>,
    /// When the coordinator last said how far the job is, by this machine's clock.
    answered_at: UnixMs,
    api: Rc<Api>,
    ledger: PageLedger,
    open: Rc<OpenJob>,
    known: Option<FollowedJob>,
    /// The progress that the page has.
    told: Option<JobProgress>,
    reuse_reads_left: u32,
}

impl JobWatcher<'_> {
    /// Polls, and answers the page's questions whether its result still holds.
    async fn step(&mut self) -> Result<(), ResultError> {
        let rechecks = self.open.rechecks.take();
        if !rechecks.is_empty() {
            self.polling.restart(None);
            if let Some(known) = &mut self.known {
                known.reader.ask_again();
                known.corrections.ask_again();
            }
        }
        let before = self.shown();
        let polled = Box::pin(self.poll()).await;
        if matches!(&polled, Err(ResultError::Page(error)) if !error.is_temporary()) {
            // The answer depends on the reason for the error, which `end` finds out.
            self.open.rechecks.borrow_mut().extend(rechecks);
            return polled;
        }
        // Without an answer from the server, the last verdict stands.
        let still_holds = match (before, self.shown(), &polled) {
            (_, Some((ResultState::Withheld, _)), _) | (_, _, Err(ResultError::Broken(_))) => false,
            (Some((result, level)), Some((new_result, new_level)), _) => {
                new_result == result && new_level <= level.max(Level::Agreed)
            }
            _ => false,
        };
        answer_rechecks(&self.open, rechecks, still_holds);
        polled
    }

    fn shown(&self) -> Option<(ResultState, Level)> {
        let known = self.known.as_ref()?;
        Some((known.result.clone(), known.reader.verdict().level))
    }

    /// Asks how far the job is, verifies and reduces new results, and updates the page.
    async fn poll(&mut self) -> Result<(), ResultError> {
        if let Some(mut known) = self.known.take() {
            // A difference must reach the page even if the server no longer answers.
            self.apply_choices(&mut known);
            known.reader.judge();
            self.builder().withhold_if_wrong(&mut known);
            known.reader.save_disproofs().await;
            self.known = Some(known);
        }
        self.ask().await?;
        let Some(mut known) = self.read().await? else {
            self.open.report(&JobEvent::OnlyProgress);
            return Ok(());
        };
        self.apply_choices(&mut known);
        tell(&self.open, &known);
        let done = self.update_results(&mut known).await;
        self.builder().withhold_if_wrong(&mut known);
        tell(&self.open, &known);
        self.known = Some(known);
        self.tell_progress(false);
        done
    }

    /// Passes the user's choices on to the reader.
    fn apply_choices(&self, known: &mut FollowedJob) {
        let (open, reader) = (&self.open, &mut known.reader);
        reader.compute_here(open.own.computes_here.get());
        if open.accepts_doubt.get() {
            reader.accept(Accept::Anything);
        }
        if open.is_partial_wanted.get() {
            reader.allow_partial();
        }
        if open.is_sample_skipped.take() {
            reader.skip_sample();
            known.corrections.readers().for_each(Reader::skip_sample);
        }
        if open.is_sample_continued.take() {
            reader.continue_sample();
        }
    }

    fn builder(&self) -> ResultBuilder<'_> {
        ResultBuilder {
            api: &self.api,
            polling: &self.polling,
            open: &self.open,
        }
    }

    fn server(&self) -> Server<'_, FetchTransport, PageLedger> {
        Server {
            client: &self.api,
            ledger: &self.ledger,
            pace: Pace::Page(self.polling.progress()),
        }
    }

    /// Waits until the next poll is due, the feed has an update, or the user asks for something. Runs
    /// go on meanwhile.
    async fn idle(&mut self) {
        let pause_ms = self.pause_ms();
        let Some(known) = &mut self.known else {
            return self.open.notifier.wait(pause_ms).await;
        };
        self.feed.adjust(&self.open, known, &self.ledger).await;
        let notified = self.open.notifier.wait(pause_ms);
        let news = async {
            match select(pin!(self.feed.next()), pin!(notified)).await {
                Either::Left((update, _)) => Some(update),
                Either::Right(_) => None,
            }
        };

        let busy = known
            .corrections
            .readers()
            .find(|reader| reader.pause().is_some());
        let news = match busy {
            Some(correction) if known.reader.pause().is_none() => correction.idle(news).await,
            _ => known.reader.idle(news).await,
        };
        let Some(mut update) = news.flatten() else {
            return;
        };

        let now = self.api.transport().elapsed();
        let is_new = match update.progress.take() {
            Some(progress) => self.polling.receive(now, progress, &update.job),
            None => false,
        };
        known.reader.receive(update);
        self.answered_at = clock::now();
        known.at_ms = self.answered_at;
        self.tell_progress(is_new);
    }

    /// Time until the next poll. `None` if nothing will change unless the user asks for it.
    fn pause_ms(&mut self) -> Option<u32> {
        if self.known.is_some() && self.open.is_proof_wanted() {
            return Some(LEDGER_PAUSE_MS);
        }
        let is_done = |known: &FollowedJob| {
            let reader = &known.reader;
            reader.stage() == Stage::Settled
                && known.jobs().has_ended()
                && !known.corrections.are_pending()
                && !reader.findings().may_change
                && reader.verdict().evidence.check.is_none()
        };
        let is_done = self.known.as_ref().is_none_or(is_done);
        let now = self.api.transport().elapsed();
        let pause = self.polling.pause(now, self.open.is_hidden(), is_done)?;
        Some(u32::try_from(pause.as_millis()).unwrap_or(u32::MAX))
    }

    async fn update_results(&self, known: &mut FollowedJob) -> Result<(), ResultError> {
        let job = known.reader.collection().job();
        known.rights.check_listing(&self.api, &self.polling, job)?;
        if known.jobs().view.state == JobState::Uploading {
            return Ok(self.resume_upload().await?);
        }
        self.advance(known).await?;
        Box::pin(self.follow_corrections(known)).await?;
        known.read_first_output().await?;
        self.save_proof(known).await?;
        // Storage nodes have no logs.
        if known.rights.reader == JobReader::Owner
            && self.polling.progress().is_some()
            && let Some(jobs) = known.reader.jobs()
        {
            known.logs.update(&self.api, self.open.id, jobs).await?;
        }
        Ok(self.builder().update(known).await?)
    }

    async fn follow_corrections(&self, known: &mut FollowedJob) -> Result<(), ResultError> {
        let context = corrections::Context {
            api: &self.api,
            ledger: &self.ledger,
            open: &self.open,
            polling: &self.polling,
        };
        if context.follow(known).await? {
            // A result that has become whole gets its sample before it is shown.
            self.advance(known).await?;
        }
        Ok(())
    }

    /// Takes a step of the reader. The page sees numbers and the picture grow meanwhile.
    async fn advance(&self, known: &mut FollowedJob) -> Result<(), ResultError> {
        let before = updates::update(&self.open, known);
        let (has_picture, parts) = (known.picture.is_some(), &mut known.parts_sent);
        let mut on_progress = |reader: &_| {
            if has_picture {
                send_parts(&self.open, reader, parts);
            }
            tell_progress(&self.open, &before, reader);
        };
        let server = self.server();
        let stepped = known.reader.step(Some(&server), &mut on_progress).await;
        if has_picture {
            send_parts(&self.open, &known.reader, &mut known.parts_sent);
        }
        match stepped {
            Ok(_) => Ok(()),
            Err(ReadError::Computing { error, .. }) => {
                self.open.own.computes_here.set(false);
                self.open.computing_error.replace(Some(error));
                // The reader goes on without computing.
                self.open.notifier.notify();
                Ok(())
            }
            Err(error) => Err(error.into()),
        }
    }

    /// Makes the proof file, if the page has asked for it and all entries were found.
    async fn save_proof(&self, known: &mut FollowedJob) -> Result<(), ResultError> {
        if !self.open.is_proof_wanted() {
            return Ok(());
        }
        let Some(bundle) = known.reader.whole_proof(&self.server()).await? else {
            return Ok(());
        };
        let proof = blob_of(bundle.to_string().as_bytes()).map(|file| Proof {
            bundle: Attachment(file),
            policy: self.ledger.policy_text().to_owned(),
        });
        if let Some(request) = self.open.proof_request.take() {
            // Its handler waits until it has the answer.
            let _ = request.send(proof);
        }
        Ok(())
    }

    /// Resumes an upload that was interrupted, for example by a reload.
    async fn resume_upload(&self) -> Result<(), PageError> {
        let Some(posting) = draft::upload::load(&self.api, self.open.id).await else {
            return Ok(());
        };
        let on_progress = |done, total| {
            self.open
                .report(&JobEvent::Uploading(ByteProgress { done, total }));
        };
        let submitted = posting.record(&self.api).await?;
        posting
            .upload_missing(&self.api, submitted, on_progress)
            .await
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
        self.tell_progress(is_new);
        Ok(())
    }

    /// Tells the page how far the job is, if the server's answer `is_new` or this browser has
    /// computed more.
    fn tell_progress(&mut self, is_new: bool) {
        let Some(mut progress) = self.polling.progress().cloned() else {
            return;
        };
        if let Some(known) = &self.known {
            progress = with_own_results(progress, &known.reader);
        }
        if is_new || self.told.as_ref() != Some(&progress) {
            self.told = Some(progress.clone());
            self.open.report(&JobEvent::Progress(Box::new(progress)));
        }
    }

    /// The job as it is now. `None` if only its progress may be seen.
    async fn read(&mut self) -> Result<Option<FollowedJob>, ResultError> {
        if !self.polling.is_outdated() && !self.expects_reuse() {
            let mut known = self.known.take();
            // The numbers of a feed are newer than those of the last poll.
            if let Some(known) = known.as_mut().filter(|_| !self.feed.is_open()) {
                let mut view = known.jobs().view.clone();
                self.polling.update(&mut view);
                known.reader.update(view);
                known.at_ms = self.answered_at;
            }
            return Ok(known);
        }
        let has_rights = self.api.submitter_key().is_some() || self.api.transport().has_link();
        let view = self.polling.read(&self.api, has_rights).await?;
        if view.is_none() {
            disproofs::forget_withdrawn(self.open.id).await;
        }
        let known = match (view, self.known.take()) {
            (Some(view), _) if view.deleted_at_ms.is_some() => {
                return Err(PageError::new(ErrorCode::Deleted, "").into());
            }
            (Some(view), Some(mut known)) => {
                known.reader.update(view);
                known.at_ms = clock::now();
                Some(known)
            }
            (Some(view), None) => {
                let loading = FollowedJob::load(&self.api, &self.open, &self.polling, view);
                Some(Box::pin(loading).await?)
            }
            (None, Some(_)) => {
                self.open.forget_result();
                self.open.report(&JobEvent::Withdrawn);
                self.tell_progress(true);
                None
            }
            (None, None) => None,
        };
        self.polling.set_read();
        Ok(known)
    }

    /// Whether the coordinator may know by now how many results were there already. It looks them
    /// up when the job begins, and the progress does not say when that is done. A feed does.
    fn expects_reuse(&mut self) -> bool {
        let is_open = |known: &FollowedJob| {
            let (view, job) = (&known.jobs().view, known.collection().job().job());
            let is_running = view.state == JobState::Running;
            is_running && view.reuse.is_none() && job.reuse == ReuseMode::Full
        };
        let is_open = !self.feed.is_open() && self.known.as_ref().is_some_and(is_open);
        let expects = is_open && self.reuse_reads_left > 0;
        self.reuse_reads_left -= u32::from(expects);
        expects
    }
}
