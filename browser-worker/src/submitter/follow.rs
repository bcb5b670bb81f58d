//! Follows the open job: asks how far it is, verifies and reduces new results, and updates the
//! page.

mod logs;
mod open_job;
mod page_log;

pub(super) use open_job::OpenJob;

use super::api::Api;
use super::chunks::{self, blob_of};
use super::draft;
use super::guest::Runner;
use super::listing;
use super::pieces::{Outputs, Piece, joined};
use super::pinned::Pinned;
use super::port::Port;
use super::reduce::SandboxReducer;
use super::result_error::ResultError;
use super::table::ResultRows;
use super::version::name_of;
use crate::clock;
use gloo_timers::future::TimeoutFuture;
use logs::Logs;
use page_log::PageLog;
use shared::api::jobs::{JobState, JobView};
use shared::api::programs::ProgramView;
use shared::api::status::ServerLimits;
use shared::guest::exit_codes::{ExitCodes, SuccessCodes};
use shared::ids::{Digest, SubmitterKey, UnixMs};
use shared::job::{Input, Listing, ReuseMode};
use shared::ledger::bundle::{VOID_CERT_RULE, VerifiedBundle};
use shared::page::submit::{
    Checked, ErrorCode, FromSubmitter, JobReader, JobUpdate, OnLedger, PageError, RequestKind,
    ResultState, SubsetUpdate,
};
use shared::program::manifest::Manifest;
use shared::program::notes::{ChartNotes, ColumnNames, Notes};
use shared::program::picture::PictureShape;
use shared::submitter::folding::Piece as _;
use shared::submitter::folding::joining::Joining;
use shared::submitter::job_results::{TaskFate, incomplete};
use shared::submitter::verified_job::{VerifiedJob, VerifyError};
use std::collections::BTreeSet;
use std::ops::Range;
use std::rc::Rc;
use std::sync::Arc;
use submitter::collection::{Collection, Publication};
use submitter::following::{Fetch, FollowedJobs, Polling, ProofPlan};
use submitter::job_proof::{JobProof, Proven};
use submitter::reduction::Reduction;
use submitter::transport::Transport as _;
use wasm_bindgen::JsValue;

/// Pause while the ledger is behind, or is asked for a proof bundle, ms.
const LEDGER_PAUSE_MS: u32 = 500;
/// Pause before the first retry while the coordinator does not answer, ms. It doubles each time.
const FIRST_SILENCE_MS: u32 = 2_000;
/// Longest pause between retries while the coordinator does not answer, ms.
const LONGEST_SILENCE_MS: u32 = 15_000;
/// How often a job is read again from the start because one of its certificates was declared void.
const MAX_RESTARTS: u32 = 8;
/// How often a running job is read again to learn how many results were there already.
const MAX_REUSE_READS: u32 = 8;
/// How much of the first output the page gets, bytes.
const FIRST_BYTES: u64 = 1 << 10;

/// State of the open job.
struct FollowedJob {
    jobs: FollowedJobs,
    reader: JobReader,
    /// What the submitter shows to everybody, and the signed bytes of that.
    listing: Option<Listing>,
    signed_listing: Option<Vec<u8>>,
    /// The shared data that the tasks read, as `NAME@VERSION`.
    source: Option<String>,
    at_ms: UnixMs,
    media_type: String,
    /// Names of the result's columns.
    columns: ColumnNames,
    has_header: bool,
    chart: Option<ChartNotes>,
    /// The picture that the outputs are tiles of.
    picture: Option<PictureShape>,
    /// Tasks whose rows the page has.
    parts_sent: BTreeSet<u32>,
    /// The coordinator's limits.
    offered: ServerLimits,
    collection: Collection<Outputs>,
    proving: Proving,
    reduction: Reduction<Piece, SandboxReducer>,
    result: ResultState,
    logs: Logs,
    /// The beginning of the first verified output that is not empty.
    first_output: Vec<u8>,
}

impl FollowedJob {
    /// Numbers for the page.
    fn on_ledger(&self) -> OnLedger {
        let number = |count| u32::try_from(count).unwrap_or(u32::MAX);
        let used = self.collection.used();
        OnLedger {
            good: number(used.found_good()).min(self.collection.checked().good),
            open: number(used.open()),
            ..self.proving.on_ledger.clone()
        }
    }

    /// Reads the beginning of the first output, once. Tiles are shown as a picture instead.
    async fn read_first_output(&mut self) -> Result<(), PageError> {
        let is_wanted = self.reader == JobReader::Owner && self.picture.is_none();
        if !is_wanted || !self.first_output.is_empty() {
            return Ok(());
        }
        let first = self.collection.tasks().iter().find_map(|fate| match fate {
            TaskFate::Ok(piece) if piece.len_bytes() > 0 => Some(piece.to_blob()),
            _ => None,
        });
        if let Some(blob) = first {
            self.first_output = chunks::slice(&blob?, 0, FIRST_BYTES).await?;
        }
        Ok(())
    }
}

/// Follows a job until the page closes it.
pub(super) async fn follow(api: Rc<Api>, port: Port, pinned: Rc<Pinned>, open: Rc<OpenJob>) {
    let mut follower = Follower {
        // Storage nodes never lead.
        polling: Polling::new(open.id, api.status().leading),
        answered_at: UnixMs(0),
        api,
        port,
        pinned,
        open: Rc::clone(&open),
        known: None,
        reuse_reads_left: MAX_REUSE_READS,
    };
    let mut silence_ms = FIRST_SILENCE_MS;
    let mut restarts_left = MAX_RESTARTS;
    while !open.is_closed() {
        let pause_ms = match follower.step().await {
            Ok(()) => {
                silence_ms = FIRST_SILENCE_MS;
                follower.pause_ms()
            }
            Err(ResultError::Page(error)) if error.is_temporary() => {
                follower.tell_stale(error, silence_ms);
                follower.polling.set_lost();
                let pause_ms = silence_ms;
                silence_ms = silence_ms.saturating_mul(2).min(LONGEST_SILENCE_MS);
                Some(pause_ms)
            }
            // A certificate was declared void. Read the job again from the start, to get the new
            // decision.
            Err(ResultError::Broken(fault))
                if fault.rule == VOID_CERT_RULE && restarts_left > 0 =>
            {
                restarts_left -= 1;
                follower.known = None;
                follower.polling.restart(None);
                Some(FIRST_SILENCE_MS)
            }
            Err(error) => {
                let error = follower.or_expired(error).await;
                follower.tell_end(error);
                return;
            }
        };
        open.notifier.wait(pause_ms).await;
    }
}

struct Follower {
    polling: Polling,
    /// When the coordinator last said how far the job is, by this machine's clock.
    answered_at: UnixMs,
    api: Rc<Api>,
    port: Port,
    pinned: Rc<Pinned>,
    open: Rc<OpenJob>,
    known: Option<FollowedJob>,
    reuse_reads_left: u32,
}

impl Follower {
    /// One poll: asks how far the job is, verifies and reduces new results, and updates the page.
    async fn step(&mut self) -> Result<(), ResultError> {
        self.ask().await?;
        let Some(mut known) = self.read().await? else {
            self.post(&FromSubmitter::OnlyProgress);
            return Ok(());
        };
        self.tell(&known);
        let done = self.update_results(&mut known).await;
        self.tell(&known);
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
        let is_done =
            |known: &FollowedJob| known.jobs.has_ended() && known.collection.used().open() == 0;
        let is_done = known.is_none_or(is_done);
        let now = self.api.transport().elapsed();
        let pause = self.polling.pause(now, self.open.is_hidden(), is_done)?;
        Some(u32::try_from(pause.as_millis()).unwrap_or(u32::MAX))
    }

    async fn update_results(&self, known: &mut FollowedJob) -> Result<(), ResultError> {
        self.check_listing(known)?;
        if known.jobs.view.state == JobState::Uploading {
            return Ok(self.resume_upload().await?);
        }
        let updating = known.jobs.update_subsets(&self.api, &mut known.collection);
        if updating.await? {
            known.result = ResultState::Waiting;
        }
        self.fetch(known).await?;
        known.read_first_output().await?;
        self.prove(known).await?;
        self.save_proof(known).await?;
        // Storage nodes have no logs.
        if known.reader == JobReader::Owner && self.polling.progress().is_some() {
            let logs = &mut known.logs;
            logs.update(&self.api, self.open.id, &known.jobs).await?;
        }
        if self.open.is_fold_wanted.take() && matches!(known.result, ResultState::Failed(_)) {
            known.result = ResultState::Waiting;
        }
        if matches!(
            known.result,
            ResultState::Failed(_) | ResultState::Ready { .. } | ResultState::PartOf { .. }
        ) {
            return Ok(());
        }
        // A result is final only when all of its entries were found on the ledger.
        let is_wanted = known.jobs.has_ended() || self.open.is_partial_wanted.get();
        let is_whole = is_wanted && known.collection.used().open() == 0;
        match self.fold(known, is_whole).await {
            Ok(()) => Ok(()),
            Err(error) if error.is_temporary() || error.code == ErrorCode::Tampered => {
                Err(error.into())
            }
            Err(error) => {
                known.result = ResultState::Failed(error);
                Ok(())
            }
        }
    }

    /// Resumes an upload that was interrupted, for example by a reload.
    async fn resume_upload(&self) -> Result<(), PageError> {
        let Some(posting) = draft::load_upload(&self.api, self.open.id).await else {
            return Ok(());
        };
        let on_progress = |done_bytes, total_bytes| {
            self.post(&FromSubmitter::Uploading {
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
            self.tell(known);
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
            self.tell(known);
            if !has_more {
                break;
            }
        }
        Ok(())
    }
}

/// Asks how far the open job is, and reads the job when it has changed.
impl Follower {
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
            self.post(&FromSubmitter::Progress(progress));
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
            (Some(view), None) => Some(self.load(view).await?),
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

    /// Checks what the submitter shows to everybody, if that has changed.
    fn check_listing(&self, known: &mut FollowedJob) -> Result<(), ResultError> {
        let progress = self.polling.progress();
        let signed = progress.and_then(|progress| progress.listing.as_ref());
        if signed == known.signed_listing.as_ref() {
            return Ok(());
        }
        known.listing = None;
        known.signed_listing = signed.cloned();
        let Some(signed) = signed else {
            return Ok(());
        };
        let verified = known.collection.job();
        let job = verified.job();
        let mut jobs = vec![verified.id()];
        if let Input::Subset { parent } = job.input {
            // A rerun has the listing of its parent.
            jobs.push(parent);
        }
        let listing = listing::read(self.api.chain(), job.submitter_key, &jobs, signed);
        known.listing = Some(listing.map_err(ResultError::Broken)?);
        Ok(())
    }
}

/// Loads and verifies a job and its subset jobs before any of their data is used.
impl Follower {
    /// Loads a job. Checks its signature, its leaves and the hash of its program's manifest.
    async fn load(&self, view: JobView) -> Result<FollowedJob, ResultError> {
        let (chain, leaves) = (self.api.chain(), self.api.shown_leaves(&view).await?);
        let mut result = ResultState::Waiting;
        let job = match VerifiedJob::shown(chain, view.job_id, &view.job, leaves.as_deref()) {
            Err(VerifyError::Subset { parent }) => {
                let of = self.api.job(parent).await?;
                let of_leaves = self.api.shown_leaves(&of).await?;
                let of = VerifiedJob::shown(chain, parent, &of.job, of_leaves.as_deref())?;
                result = ResultState::PartOf { parent };
                of.subset(view.job_id, &view.job, &leaves.unwrap_or_default())?
            }
            met => met?,
        };
        let program = self.api.program(&view.program).await?;
        if Digest::of(&program.manifest) != job.job().manifest_sha256 {
            let detail = "rule manifest: the program's manifest is not the one that the job names";
            return Err(PageError::new(ErrorCode::Tampered, detail).into());
        }
        let manifest = Manifest::parse(&program.manifest)
            .map_err(|error| PageError::new(ErrorCode::Program, error.to_string()))?;
        // Without valid notes, only exit code 0 counts.
        let notes = program.notes.as_ref().and_then(|notes| {
            Notes::of_job(chain, job.job(), &manifest, &program.prog, notes).ok()
        });
        let Notes {
            success_exit_codes,
            columns,
            has_header,
            chart,
            picture,
            ..
        } = notes.unwrap_or_default();
        let (success, publication) = success_codes(success_exit_codes, &program);
        let source = match job.job().input.source() {
            Some(id) => name_of(&self.api, id).await,
            None => None,
        };
        let picture = picture.and_then(|notes| PictureShape::of(&notes, job.job()));
        let reader = self.reader(job.job().submitter_key);
        let joining = Joining::of_job(job.job(), &manifest);
        let mut collection = Collection::on(Outputs::default(), Arc::new(job));
        collection.accept(success);
        if let Some(publication) = publication {
            collection.used_mut().set_publication(publication);
        }
        Ok(FollowedJob {
            jobs: FollowedJobs::new(view),
            reader,
            listing: None,
            signed_listing: None,
            first_output: Vec::new(),
            source,
            at_ms: clock::now(),
            media_type: manifest.output.name().to_owned(),
            columns,
            has_header,
            chart,
            picture,
            parts_sent: BTreeSet::new(),
            offered: self.api.status().limits,
            collection,
            proving: Proving::default(),
            reduction: Reduction::new(manifest.reduce, joining, None),
            result,
            logs: Logs::default(),
        })
    }

    /// With which rights this browser reads the job of `submitter`.
    fn reader(&self, submitter: SubmitterKey) -> JobReader {
        if self.api.transport().has_link() {
            JobReader::Link
        } else if self.api.submitter_key() == Some(submitter) {
            JobReader::Owner
        } else {
            JobReader::Anyone
        }
    }
}

/// Exit codes that count as answers, and the publication that shows who may sign notes. It is
/// needed if the notes list such codes.
fn success_codes(listed: ExitCodes, program: &ProgramView) -> (SuccessCodes, Option<Publication>) {
    if listed.is_empty() {
        return (SuccessCodes::default(), None);
    }
    let publication = Publication {
        prog: program.prog.clone(),
        index: program.index,
    };
    (SuccessCodes::Listed(listed), Some(publication))
}

/// Progress of finding the results on the ledger.
#[derive(Debug, Default)]
struct Proving {
    log: Option<Rc<PageLog>>,
    proof: JobProof,
    plan: ProofPlan,
    on_ledger: OnLedger,
}

impl Proving {
    /// Whether it waits for a newer checkpoint.
    const fn is_behind(&self) -> bool {
        self.proof.is_behind()
    }

    fn found_under(&mut self, verified: &VerifiedBundle) {
        let certified = &verified.checkpoint;
        let names = certified.cosigned.iter().map(|one| one.witness.clone());
        self.on_ledger.size = certified.checkpoint.size;
        self.on_ledger.cosigned = names.collect();
    }
}

/// Finds the job's results on the ledger while they arrive, and tells the page.
impl Follower {
    /// Looks for all entries that were not found yet. While the job runs, it does so only every few
    /// seconds.
    async fn prove(&self, known: &mut FollowedJob) -> Result<(), ResultError> {
        loop {
            let (plan, now) = (&mut known.proving.plan, self.api.transport().elapsed());
            let Some(tasks) = plan.next_tasks(&known.jobs, &known.collection, now) else {
                return Ok(());
            };
            let Some((_, verified)) = self.find(known, Some(&tasks)).await? else {
                return Ok(());
            };
            self.send_parts(known, &tasks)?;
            known.proving.found_under(&verified);
            self.tell(known);
            if self.open.is_closed() {
                return Ok(());
            }
            TimeoutFuture::new(0).await;
        }
    }

    /// Finds the entries of these tasks, or of all. `None` if the newest checkpoint is too old.
    async fn find(
        &self,
        known: &mut FollowedJob,
        tasks: Option<&Range<u32>>,
    ) -> Result<Option<Proven>, ResultError> {
        let log = match &known.proving.log {
            Some(log) => Rc::clone(log),
            None => Rc::new(PageLog::open(&self.pinned).await?),
        };
        known.proving.log = Some(Rc::clone(&log));
        let proof = &mut known.proving.proof;
        let finding = proof.find(&self.api, &*log, &mut known.collection, tasks);
        Ok(finding.await?)
    }

    /// Makes the proof file, if the page has asked for it and all entries were found.
    async fn save_proof(&self, known: &mut FollowedJob) -> Result<(), ResultError> {
        if !self.open.is_proof_wanted.get() || known.collection.used().open() > 0 {
            return Ok(());
        }
        let Some((bundle, _)) = self.find(known, None).await? else {
            return Ok(());
        };
        self.open.is_proof_wanted.set(false);
        match blob_of(bundle.to_string().as_bytes()) {
            Ok(file) => {
                let log = known.proving.log.as_ref();
                let policy = log.map_or_else(String::new, |log| log.text.clone());
                self.post_with(&FromSubmitter::Proof { policy }, &file);
            }
            Err(error) => {
                let what = RequestKind::Proof;
                self.post(&FromSubmitter::Failed { what, error });
            }
        }
        Ok(())
    }
}

/// Outputs that the page shows as soon as they are verified: tiles of a picture, or first lines.
impl Follower {
    /// Sends the outputs of these tasks, whose entries were found on the ledger.
    fn send_parts(&self, known: &mut FollowedJob, tasks: &Range<u32>) -> Result<(), PageError> {
        if known.picture.is_none() {
            return Ok(());
        }
        let fates = known.collection.tasks().iter().zip(0_u32..);
        for (fate, task) in fates.skip(tasks.start as usize).take(tasks.len()) {
            if let TaskFate::Ok(piece) = fate
                && !self.open.is_closed()
                && known.parts_sent.insert(task)
            {
                let blob = piece.to_blob()?;
                self.port.post_with(&FromSubmitter::Part { task }, &blob);
            }
        }
        Ok(())
    }
}

/// Reduces verified outputs to the result.
impl Follower {
    /// Reduces what has arrived. With `is_whole`, nothing more will come, and the page gets the
    /// result.
    async fn fold(&self, known: &mut FollowedJob, is_whole: bool) -> Result<(), PageError> {
        if known.reduction.lacks_reducer() && known.collection.checked().good > 0 {
            if !self.may_reduce(known) {
                return Ok(());
            }
            self.get_ready(known).await?;
        }
        known.reduction.advance(&mut known.collection).await?;
        if !is_whole {
            return Ok(());
        }
        let without = incomplete(known.collection.tasks());
        if let Some(without) = &without
            && (!self.open.is_partial_wanted.get() || known.collection.checked().good == 0)
        {
            known.result = ResultState::Incomplete {
                missing: without.missing,
                first: without.first,
                why: without.why,
            };
            return Ok(());
        }
        known.result = ResultState::Folding;
        self.tell(known);
        let pieces = known.reduction.finish(&mut known.collection, true).await?;
        let result = joined(known.reduction.joining(), &pieces)?;
        let bytes = chunks::len(&result);
        known.result = ResultState::Ready {
            bytes,
            sha256: Digest::of(&chunks::whole(&result, bytes).await?),
            missing: without.map_or(0, |without| without.missing),
        };
        let rows = ResultRows::new(result.clone(), known.has_header, known.chart);
        self.open.set_rows(rows);
        self.tell_with(known, &result);
        Ok(())
    }

    /// Whether this reader gets everything that the reduce stage reads. The common file is an
    /// input, which not everybody gets who may read the outputs.
    fn may_reduce(&self, known: &FollowedJob) -> bool {
        let common = known.collection.job().job().common_sha256;
        common.is_none() || known.reader != JobReader::Anyone || self.polling.shows_result()
    }

    /// Fetches the module and the common file for the reduce stage.
    async fn get_ready(&self, known: &mut FollowedJob) -> Result<(), PageError> {
        let verified = Arc::clone(known.collection.job());
        let job = verified.job();
        let module = self.api.module_of(job.module_sha256).await?;
        let common = if job.common_sha256.is_none() {
            None
        } else {
            let max = self.api.status().limits.chunk_bytes;
            let blob = self.api.blob(verified.id(), job.common_sha256, max);
            Some(blob.await?.to_vec())
        };
        known.reduction.set_reducer(SandboxReducer {
            runner: Runner::of_job(job, &module, common).await?,
            success: known.collection.success().clone(),
            stop: self.open.stop.clone(),
        });
        Ok(())
    }
}

/// Messages to the page about its open job.
impl Follower {
    fn tell(&self, known: &FollowedJob) {
        self.tell_with(known, &JsValue::UNDEFINED);
    }

    fn tell_with(&self, known: &FollowedJob, attached: &JsValue) {
        let job = Arc::clone(known.collection.job());
        self.open.set_verified(job, known.collection.failed());
        let update = update(known, None, found(known), known.result.clone());
        self.post_with(&update, attached);
    }

    /// Sends a message about the open job, unless the page has left it.
    fn post(&self, message: &FromSubmitter) {
        self.post_with(message, &JsValue::UNDEFINED);
    }

    fn post_with(&self, message: &FromSubmitter, attached: &JsValue) {
        if !self.open.is_closed() {
            self.port.post_with(message, attached);
        }
    }

    fn tell_stale(&self, error: PageError, pause_ms: u32) {
        let again_at = clock::now().plus(pause_ms.into());
        let message = match &self.known {
            Some(known) => {
                let stale = Some((error, again_at));
                update(known, stale, found(known), known.result.clone())
            }
            None => failed(error),
        };
        self.post(&message);
    }

    /// Reports why following the job has ended. After a broken rule, nothing of the job counts as
    /// verified.
    fn tell_end(&self, error: ResultError) {
        let fault = match error {
            ResultError::Broken(fault) => fault,
            ResultError::Page(error) => return self.post(&failed(error)),
        };
        self.post(&if let Some(known) = &self.known {
            let nothing = (Checked::default(), OnLedger::default());
            update(known, None, nothing, ResultState::Broken(fault))
        } else {
            let detail = format!("rule {}: {}", fault.rule, fault.words);
            failed(PageError::new(ErrorCode::Tampered, detail))
        });
    }
}

fn failed(error: PageError) -> FromSubmitter {
    FromSubmitter::Failed {
        what: RequestKind::Job,
        error,
    }
}

fn subset(view: &JobView) -> SubsetUpdate {
    SubsetUpdate {
        job_id: view.job_id,
        state: view.state,
        accepted: view.tasks.stored,
        task_count: view.task_count,
        limits: view.limits,
    }
}

/// Numbers of verified results, and of entries found on the ledger.
fn found(known: &FollowedJob) -> (Checked, OnLedger) {
    (known.collection.checked().clone(), known.on_ledger())
}

fn update(
    known: &FollowedJob,
    stale: Option<(PageError, UnixMs)>,
    (checked, ledger): (Checked, OnLedger),
    result: ResultState,
) -> FromSubmitter {
    FromSubmitter::Job(Box::new(JobUpdate {
        view: known.jobs.view.clone(),
        reader: known.reader,
        listing: known.listing.clone(),
        source: known.source.clone(),
        at_ms: known.at_ms,
        stale,
        media_type: known.media_type.clone(),
        columns: known.columns.clone(),
        has_header: known.has_header,
        chart: known.chart,
        picture: known.picture,
        success: known.collection.success().clone(),
        checked,
        ledger,
        result,
        lacking: known.collection.lacking(),
        offered: known.offered,
        subsets: known.jobs.subsets().iter().map(subset).collect(),
        warnings: known.logs.warnings.clone().unwrap_or_default(),
        failures: known.logs.failures.clone(),
        first_output: known.first_output.clone(),
    }))
}
