//! Handles the messages of the page that started the submitter worker.

use super::api::{Api, connect};
use super::chunks;
use super::draft::{self, Kind};
use super::duplicate::draft_of;
use super::follow::{OpenJob, follow};
use super::guest::{Runner, made_ready};
use super::key::{self, Key};
use super::listing;
use super::pinned::Pinned;
use super::port::Port;
use super::post::Posting;
use super::prepare::{InputCaches, Material, Prepared};
use super::program::ChosenProgram;
use super::program_line;
use super::proof::check_files;
use super::publish::publish;
use super::published_result::PublishedResult;
use super::rerun::rerun_tasks;
use super::split_cache::SplitCache;
use super::standing_job::{begin, renew};
use super::stop::Stop;
use super::trial::Trial;
use crate::keys::ProfileKey;
use crate::ledger::{answer, whole};
use crate::transport::FetchTransport;
use js_sys::Promise;
use shared::api::jobs::CancelJob;
use shared::api::public::ShareJob;
use shared::crypto::codec::Canonical as _;
use shared::guest::custom_sections::MAX_FILE_BYTES;
use shared::ids::{JobId, SubmitterKey};
use shared::job::{Cancel, Input};
use shared::page::ledger::{PinnedLedger, Question};
use shared::page::submit::{
    Draft, ErrorCode, FromSubmitter, LimitsDraft, ListingDraft, PageError, ProgramChoice,
    RequestKind, RowsQuery, SourceRequest, SourceRights, SourceUpdate, StandingJobEvent,
    StandingJobRequest, ToSubmitter, TryReport, VersionDraft,
};
use shared::program::is_ad_hoc_name;
use shared::program::manifest::MAX_MANIFEST_BYTES;
use shared::text::qr;
use std::cell::{Cell, RefCell};
use std::collections::BTreeSet;
use std::rc::Rc;
use wasm_bindgen_futures::{JsFuture, spawn_local};
use web_sys::Blob;

/// Pause before the first attempt to reconnect, ms. It doubles each time.
const FIRST_WAIT_MS: u32 = 2_000;
/// Longest pause between attempts to reconnect, ms.
const LONGEST_WAIT_MS: u32 = 15_000;

/// What the worker holds for its page: the key, the program, the draft and the open job.
#[derive(Debug)]
pub(super) struct Session {
    port: Port,
    pinned: Rc<Pinned>,
    key: RefCell<Key>,
    api: RefCell<Option<Rc<Api>>>,
    program: RefCell<Option<Rc<ChosenProgram>>>,
    /// Number of program choices so far. Only the newest counts, even if an older one loads later.
    choices: Cell<u32>,
    files: RefCell<Vec<Blob>>,
    common: RefCell<Option<Blob>>,
    caches: InputCaches,
    /// The last files to publish. Those of the job form stay in their own cache.
    to_publish: SplitCache,
    /// Number of the newest draft.
    newest: Cell<u32>,
    prepared: RefCell<Option<Rc<Prepared>>>,
    draft: RefCell<Draft>,
    /// Stops the trial run of the first task, or the reduction of published outputs.
    stop: RefCell<Stop>,
    open: RefCell<Option<Rc<OpenJob>>>,
    /// A job that was just posted, and why it does not show what everybody should see. Its page
    /// says so.
    not_shown: RefCell<Option<(JobId, PageError)>>,
    is_page_hidden: Rc<Cell<bool>>,
    /// Stops the verification of the whole ledger. `None` while none is running.
    verifying: RefCell<Option<Stop>>,
}

impl Session {
    pub(super) fn new(port: Port) -> Self {
        Self {
            pinned: Rc::new(Pinned::new(port.clone())),
            port,
            key: RefCell::default(),
            api: RefCell::default(),
            program: RefCell::default(),
            choices: Cell::new(0),
            files: RefCell::default(),
            common: RefCell::default(),
            caches: InputCaches::default(),
            to_publish: SplitCache::default(),
            newest: Cell::new(0),
            prepared: RefCell::default(),
            draft: RefCell::default(),
            stop: RefCell::default(),
            open: RefCell::default(),
            not_shown: RefCell::default(),
            is_page_hidden: Rc::default(),
            verifying: RefCell::default(),
        }
    }

    /// Handles a message. Work that has to wait runs as a separate task.
    pub(super) fn handle_message(self: &Rc<Self>, message: ToSubmitter, files: Vec<Blob>) {
        let session = Rc::clone(self);
        match message {
            ToSubmitter::StopRun => {
                self.stop.borrow().set();
                self.with_open(|open| open.stop.set());
            }
            ToSubmitter::CloseJob => self.close(),
            ToSubmitter::RetryNow => self.with_open(|open| open.notifier.notify()),
            ToSubmitter::FoldPartial => self.with_open(OpenJob::fold_partial),
            ToSubmitter::SaveProof => self.with_open(OpenJob::save_proof),
            ToSubmitter::Head { number, check } => self.pinned.handle_message(number, check),
            ToSubmitter::StopVerifying => self.stop_verifying(),
            ToSubmitter::ForgetSeed => {
                self.key.borrow_mut().forget_seed();
                self.tell_key();
            }
            ToSubmitter::Prepare { number, draft } => {
                self.newest.set(number);
                self.prepared.replace(None);
                spawn_local(async move { session.prepare(number, *draft).await });
            }
            ToSubmitter::OpenJob {
                number,
                job_id,
                link,
            } => self.open(number, job_id, link),
            ToSubmitter::Hidden { hidden } => {
                self.is_page_hidden.set(hidden);
                if !hidden {
                    self.with_open(|open| open.notifier.notify());
                }
            }
            other => spawn_local(async move {
                let what = request_kind(&other);
                let open = session.open.borrow().clone().filter(|_| is_about_job(what));
                if let Err(error) = session.perform(other, files).await
                    && !open.is_some_and(|open| open.is_closed())
                {
                    session.port.post(&FromSubmitter::Failed { what, error });
                }
            }),
        }
    }

    async fn perform(&self, message: ToSubmitter, files: Vec<Blob>) -> Result<(), PageError> {
        match message {
            ToSubmitter::LookAtKey => {
                self.load_key().await?;
                self.tell_key();
            }
            ToSubmitter::MakeKey => {
                self.make_key().await?;
                self.tell_key();
            }
            ToSubmitter::ImportKey { text } => {
                let key = key::import(&text).await?;
                self.use_key(key).await;
            }
            ToSubmitter::UseEarlierKey { key } => {
                let key = key::return_to(key).await?;
                self.use_key(key).await;
            }
            ToSubmitter::ExportKey => self.export_key()?,
            ToSubmitter::CheckPosting { code } => self.check_posting(code).await?,
            ToSubmitter::Programs => self.list_programs().await?,
            ToSubmitter::ChooseProgram { name } => self.choose_program(&name).await?,
            ToSubmitter::CheckModule => {
                self.check_module(&files).await?;
                draft::keep_files(Kind::Module, &files).await;
            }
            ToSubmitter::InputFiles => self.take_files(files).await,
            ToSubmitter::CommonFile => {
                draft::keep_files(Kind::Common, &files).await;
                self.common.replace(files.into_iter().next());
            }
            ToSubmitter::LoadDraft => self.load_draft().await?,
            ToSubmitter::TryFirst => self.try_first().await?,
            ToSubmitter::Submit => self.submit().await?,
            ToSubmitter::Jobs => {
                let (jobs, truncated) = self.api().await?.newest_jobs().await?;
                self.port.post(&FromSubmitter::Jobs { jobs, truncated });
            }
            ToSubmitter::Tasks {
                failed_only,
                page_token,
            } => self.list_tasks(failed_only, &page_token).await?,
            ToSubmitter::Task { task } => self.find_task(task).await?,
            ToSubmitter::Rows(query) => self.find_rows(&query).await?,
            ToSubmitter::Cancel => self.cancel().await?,
            ToSubmitter::Publish { title, listing } => self.show_job(&title, &listing).await?,
            ToSubmitter::Share { shared } => self.link_job(shared).await?,
            ToSubmitter::Rerun { limits } => self.rerun(&limits).await?,
            ToSubmitter::Duplicate => self.duplicate().await?,
            ToSubmitter::CheckBundle { number, policies } => {
                let check = check_files(&files, &policies).await;
                self.port.post(&FromSubmitter::Bundle { number, check });
            }
            ToSubmitter::Ledger {
                number,
                question,
                kept,
            } => self.answer(number, question, kept).await,
            ToSubmitter::VerifyLedger { kept } => self.verify_ledger(&kept).await,
            ToSubmitter::Source(request) => self.share(request, files).await?,
            ToSubmitter::StandingJob(request) => self.standing_job(request).await?,
            ToSubmitter::Qr { text } => self.draw_qr(text)?,
            // Handled before this function is called.
            ToSubmitter::StopRun
            | ToSubmitter::CloseJob
            | ToSubmitter::RetryNow
            | ToSubmitter::FoldPartial
            | ToSubmitter::SaveProof
            | ToSubmitter::Head { .. }
            | ToSubmitter::StopVerifying
            | ToSubmitter::ForgetSeed
            | ToSubmitter::Prepare { .. }
            | ToSubmitter::OpenJob { .. }
            | ToSubmitter::Hidden { .. } => {}
        }
        Ok(())
    }

    /// The client for the coordinator, made at first use.
    async fn api(&self) -> Result<Rc<Api>, PageError> {
        if let Some(api) = &*self.api.borrow() {
            return Ok(Rc::clone(api));
        }
        self.load_key().await?;
        let key = self.key.borrow().get().cloned();
        let api = Rc::new(connect(FetchTransport::new(key)).await?);
        // The user may have another key by now.
        let newest = self.key.borrow().get().map(|key| SubmitterKey(key.public));
        if api.submitter_key() == newest {
            self.api.replace(Some(Rc::clone(&api)));
        }
        Ok(api)
    }
}

/// Whether such a request is about the open job. Nobody waits for its answer once the page has left
/// the job.
const fn is_about_job(kind: RequestKind) -> bool {
    matches!(
        kind,
        RequestKind::Rows
            | RequestKind::Listing
            | RequestKind::Link
            | RequestKind::Tasks
            | RequestKind::Cancel
            | RequestKind::Duplicate
            | RequestKind::Rerun
    )
}

/// The request that an error is reported for.
const fn request_kind(message: &ToSubmitter) -> RequestKind {
    match message {
        ToSubmitter::LookAtKey
        | ToSubmitter::MakeKey
        | ToSubmitter::ImportKey { .. }
        | ToSubmitter::UseEarlierKey { .. }
        | ToSubmitter::ExportKey
        | ToSubmitter::ForgetSeed => RequestKind::Key,
        ToSubmitter::CheckPosting { .. } => RequestKind::Posting,
        ToSubmitter::Programs => RequestKind::Programs,
        ToSubmitter::ChooseProgram { .. }
        | ToSubmitter::CheckModule
        | ToSubmitter::LoadDraft
        | ToSubmitter::InputFiles
        | ToSubmitter::CommonFile => RequestKind::Program,
        ToSubmitter::TryFirst | ToSubmitter::StopRun | ToSubmitter::Prepare { .. } => {
            RequestKind::Try
        }
        ToSubmitter::Submit => RequestKind::Submit,
        ToSubmitter::Jobs => RequestKind::Jobs,
        ToSubmitter::Tasks { .. } | ToSubmitter::Task { .. } => RequestKind::Tasks,
        ToSubmitter::Cancel => RequestKind::Cancel,
        ToSubmitter::Duplicate => RequestKind::Duplicate,
        ToSubmitter::Rerun { .. } => RequestKind::Rerun,
        ToSubmitter::OpenJob { .. }
        | ToSubmitter::CloseJob
        | ToSubmitter::RetryNow
        | ToSubmitter::Hidden { .. }
        | ToSubmitter::FoldPartial
        | ToSubmitter::Head { .. } => RequestKind::Job,
        ToSubmitter::Rows(_) => RequestKind::Rows,
        ToSubmitter::Publish { .. } => RequestKind::Listing,
        ToSubmitter::Share { .. } => RequestKind::Link,
        ToSubmitter::Qr { .. } => RequestKind::Qr,
        ToSubmitter::SaveProof | ToSubmitter::CheckBundle { .. } => RequestKind::Proof,
        ToSubmitter::Ledger { .. }
        | ToSubmitter::VerifyLedger { .. }
        | ToSubmitter::StopVerifying => RequestKind::Ledger,
        ToSubmitter::Source(SourceRequest::Publish(_)) => RequestKind::Publish,
        ToSubmitter::Source(SourceRequest::GetChain { .. }) => RequestKind::Chain,
        ToSubmitter::Source(SourceRequest::Reduce { .. }) => RequestKind::Reduce,
        ToSubmitter::Source(_) => RequestKind::Source,
        ToSubmitter::StandingJob(StandingJobRequest::List) => RequestKind::StandingJobs,
        ToSubmitter::StandingJob(_) => RequestKind::StandingJob,
    }
}

/// The submitter's key: loaded, made, saved to a file, approved by the server.
impl Session {
    async fn load_key(&self) -> Result<(), PageError> {
        if !self.key.borrow().is_loaded() {
            let key = key::load().await?;
            let earlier = key::earlier(key.as_ref()).await;
            self.key.borrow_mut().set(key, earlier);
        }
        Ok(())
    }

    /// Makes a key unless there is one.
    async fn make_key(&self) -> Result<(), PageError> {
        self.load_key().await?;
        let has_key = self.key.borrow().get().is_some();
        if !has_key {
            let key = key::load_or_make().await?;
            self.use_key(key).await;
        }
        Ok(())
    }

    async fn use_key(&self, key: ProfileKey) {
        let is_other = {
            let before = self.key.borrow();
            before.get().map(|before| before.public) != Some(key.public)
        };
        // If it is the same key, keep the current object: it may still have the seed to save.
        if is_other {
            let earlier = key::earlier(Some(&key)).await;
            self.key.borrow_mut().set(Some(key), earlier);
            self.api.replace(None);
            key::tell_volunteer();
        }
        self.tell_key();
    }

    fn tell_key(&self) {
        let facts = self.key.borrow().facts();
        self.port.post(&FromSubmitter::Key(facts));
    }

    /// Tells the page whether the key may post here, after having it approved with a `code`.
    async fn check_posting(&self, code: Option<String>) -> Result<(), PageError> {
        let approved = match code {
            Some(code) => self.approve_key(code).await,
            None => Ok(()),
        };
        let may_post = self.api().await?.may_post().await?;
        self.port.post(&FromSubmitter::Posting { may_post });
        approved
    }

    async fn approve_key(&self, code: String) -> Result<(), PageError> {
        self.make_key().await?;
        self.api().await?.approve_own_key(code).await?;
        Ok(())
    }

    /// Gives the page the key file.
    fn export_key(&self) -> Result<(), PageError> {
        let text = self.key.borrow_mut().hand_out();
        let text = text
            .ok_or_else(|| PageError::new(ErrorCode::Key, "the key can no longer be read here"))?;
        self.port.post(&FromSubmitter::KeyFile { text });
        self.tell_key();
        Ok(())
    }
}

/// Requests of the submit page: programs, files, drafts, trial runs and submissions.
impl Session {
    async fn list_programs(&self) -> Result<(), PageError> {
        let views = self.api().await?.programs().await?;
        // Leave out ad-hoc uploads. Their owners reuse them by duplicating a job.
        let named = views.iter().filter(|view| !is_ad_hoc_name(&view.name));
        let lines = named.map(program_line::line).collect();
        self.port.post(&FromSubmitter::Programs(lines));
        Ok(())
    }

    async fn choose_program(&self, name: &str) -> Result<(), PageError> {
        let choice = self.new_choice();
        let view = self.api().await?.program(name).await?;
        self.use_program(choice, ChosenProgram::published(&view)?);
        Ok(())
    }

    /// Begins a new choice. Until its program is loaded, none is chosen.
    fn new_choice(&self) -> u32 {
        let choice = self.choices.get().wrapping_add(1);
        self.choices.set(choice);
        self.program.replace(None);
        choice
    }

    async fn check_module(&self, files: &[Blob]) -> Result<(), PageError> {
        let choice = self.new_choice();
        let Some(module) = files.first() else {
            return Err(PageError::new(ErrorCode::NoProgram, "no file is chosen"));
        };
        let bytes = chunks::whole(module, MAX_FILE_BYTES as u64).await?;
        let manifest = match files.get(1) {
            Some(file) => Some(chunks::whole(file, MAX_MANIFEST_BYTES as u64).await?),
            None => None,
        };
        let facts = draft::facts(module);
        let program = ChosenProgram::uploaded(&facts, bytes, manifest)?;
        self.use_program(choice, program);
        Ok(())
    }

    fn use_program(&self, choice: u32, program: ChosenProgram) {
        if self.choices.get() != choice {
            return; // another was chosen meanwhile
        }
        let facts = Box::new(program.facts());
        self.program.replace(Some(Rc::new(program)));
        self.port.post(&FromSubmitter::Program(facts));
    }

    async fn take_files(&self, mut files: Vec<Blob>) {
        chunks::sort_by_name(&mut files);
        draft::keep_files(Kind::Input, &files).await;
        self.files.replace(files);
    }

    async fn load_draft(&self) -> Result<(), PageError> {
        let Some(kept) = draft::load().await else {
            // The form is empty, so nothing of a posted job may stay behind it.
            draft::forget_files().await;
            self.files.take();
            self.common.take();
            self.prepared.take();
            self.new_choice();
            self.port.post(&FromSubmitter::NoDraft);
            return Ok(());
        };
        let files = draft::load_files(Kind::Input).await;
        let common = draft::load_files(Kind::Common).await.into_iter().next();
        self.port.post(&FromSubmitter::Draft {
            draft: Box::new(kept.clone()),
            files: files.iter().map(draft::facts).collect(),
            common: common.as_ref().map(draft::facts),
        });
        self.files.replace(files);
        self.common.replace(common);
        match kept.program {
            ProgramChoice::None => Ok(()),
            ProgramChoice::Published(name) => self.choose_program(&name).await,
            ProgramChoice::Upload { .. } => {
                let files = draft::load_files(Kind::Module).await;
                self.check_module(&files).await
            }
        }
    }

    async fn prepare(&self, number: u32, kept: Draft) {
        draft::keep(&kept).await;
        let on_progress = |done_bytes, total_bytes| {
            let is_wanted = self.newest.get() == number;
            if is_wanted {
                self.port.post(&FromSubmitter::Preparing {
                    number,
                    done_bytes,
                    total_bytes,
                });
            }
            is_wanted
        };
        let mut made = self.make_tasks(&kept, on_progress).await;
        let has_key = self.key.borrow().get().is_some();
        if self.newest.get() != number {
            return;
        }
        // Some published data is read only with a key.
        if !has_key && matches!(&made, Err(error) if error.code == ErrorCode::NoKey) {
            made = match self.make_key().await {
                Ok(()) => self.make_tasks(&kept, on_progress).await,
                Err(error) => Err(error),
            };
            if self.newest.get() != number {
                return;
            }
        }
        let message = match made {
            Ok(prepared) => {
                let split = Box::new(prepared.facts.clone());
                self.prepared.replace(Some(Rc::new(prepared)));
                self.draft.replace(kept);
                FromSubmitter::Prepared { number, split }
            }
            Err(error) => FromSubmitter::NotPrepared { number, error },
        };
        self.port.post(&message);
    }

    async fn make_tasks(
        &self,
        draft: &Draft,
        on_progress: impl Fn(u64, u64) -> bool,
    ) -> Result<Prepared, PageError> {
        let api = self.api().await?;
        let material = Material {
            program: self.program.borrow().clone(),
            files: self.files.borrow().clone(),
            common: self.common.borrow().clone(),
        };
        Prepared::make(&api, draft, material, &self.caches, on_progress).await
    }

    fn ready(&self) -> Result<Rc<Prepared>, PageError> {
        let prepared = self.prepared.borrow().clone();
        prepared.ok_or_else(|| PageError::new(ErrorCode::NoInput, "the draft is not ready"))
    }

    async fn try_first(&self) -> Result<(), PageError> {
        let prepared = self.ready()?;
        let draft = self.draft.borrow().clone();
        let stop = Stop::default();
        self.stop.replace(stop.clone());
        self.port.post(&FromSubmitter::Trying);
        let api = self.api().await?;
        let module = prepared.program.module(&api).await?;
        let (kit, program) = made_ready(&module).await?;
        let runner = Runner {
            kit,
            program,
            argv_mode: prepared.request.argv_mode,
            args: prepared.request.args.clone(),
            seed: prepared.request.seed,
            common: prepared.common.clone(),
        };
        let trial = Trial {
            prepared: &prepared,
            function: draft.own_function(),
            runner,
            stop,
        };
        let tried = trial.run().await?;
        let (task, task_ms) = &tried.task;
        let run = tried.run;
        let report = TryReport {
            pace: prepared.pace(api.status(), Some((task, *task_ms))),
            outcome: run.outcome,
            took_ms: tried.took_ms,
            memory_pages: run.memory_pages,
            stderr: run.stderr,
            function: tried.function,
        };
        self.port
            .post_with(&FromSubmitter::Tried(report), &run.output);
        Ok(())
    }

    /// Posts the prepared draft. Makes a key if there is none.
    async fn submit(&self) -> Result<(), PageError> {
        let prepared = self.ready()?;
        self.make_key().await?;
        let api = self.api().await?;
        let posting = Posting::sign(&api, &prepared).await?;
        let on_progress = |done_bytes, total_bytes| {
            self.port.post(&FromSubmitter::Submitting {
                done_bytes,
                total_bytes,
            });
        };
        let submitted = posting.record(&api).await?;
        // Before the upload, which may take long and can go on after a reload. The job counts even
        // if nobody else may see it.
        let shown = posting.show(&api).await;
        let job_id = posting.upload.id();
        let kept = self.draft.borrow().clone();
        draft::keep_for(job_id, &kept).await;
        draft::forget().await;
        posting.upload_missing(&api, submitted, on_progress).await?;
        // Typing during the upload has stored the draft again.
        draft::forget().await;
        self.not_shown
            .replace(shown.err().map(|error| (job_id, error)));
        self.port.post(&FromSubmitter::Submitted { job_id });
        Ok(())
    }
}

/// Requests of a job's page.
impl Session {
    /// Opens a job, with its link if the page was opened with one. `number` is that of the page's
    /// request.
    fn open(self: &Rc<Self>, number: u32, id: JobId, link: Option<String>) {
        self.close();
        self.port.post(&FromSubmitter::Opened { number });
        let not_shown = self.not_shown.borrow_mut().take_if(|(job, _)| *job == id);
        if let Some((_, error)) = not_shown {
            let what = RequestKind::Listing;
            self.port.post(&FromSubmitter::Failed { what, error });
        }
        let is_page_hidden = Rc::clone(&self.is_page_hidden);
        let open = Rc::new(OpenJob::new(id, link, is_page_hidden));
        self.open.replace(Some(Rc::clone(&open)));
        let session = Rc::clone(self);
        spawn_local(async move { session.follow(open).await });
    }

    async fn follow(&self, open: Rc<OpenJob>) {
        let mut wait_ms = FIRST_WAIT_MS;
        while !open.is_closed() {
            match self.reader(&open).await {
                Ok(api) => {
                    let (port, pinned) = (self.port.clone(), Rc::clone(&self.pinned));
                    return follow(api, port, pinned, open).await;
                }
                Err(_) if open.is_closed() => return,
                Err(error) => {
                    let what = RequestKind::Job;
                    let is_temporary = error.is_temporary();
                    self.port.post(&FromSubmitter::Failed { what, error });
                    if !is_temporary {
                        return;
                    }
                    open.notifier.wait(Some(wait_ms)).await;
                    wait_ms = wait_ms.saturating_mul(2).min(LONGEST_WAIT_MS);
                }
            }
        }
    }

    /// The client with the best rights that this browser has on the job.
    async fn reader(&self, open: &OpenJob) -> Result<Rc<Api>, PageError> {
        if let Some(link) = open.link.as_ref().filter(|link| is_link(link)) {
            let transport = FetchTransport::of_visitor(Some(link.clone()));
            let api = connect(transport).await?;
            let is_visitor = match api.job(open.id).await {
                Ok(view) => !self.has_key(view.submitter_key).await,
                Err(error) if error.is_temporary() => return Err(error.into()),
                // The link was taken back. Perhaps everybody may see the job.
                Err(_) => false,
            };
            if is_visitor {
                return Ok(Rc::new(api));
            }
        }
        let loaded = self.load_key().await;
        let is_submitter = self.key.borrow().get().is_some();
        if is_submitter {
            return self.api().await;
        }
        let api = connect(FetchTransport::of_visitor(None)).await?;
        if let Err(error) = loaded {
            // Nobody needs a key to see a public job.
            match api.progress(open.id).await {
                Ok(_) => {}
                Err(error) if error.is_temporary() => return Err(error.into()),
                Err(_) => return Err(error),
            }
        }
        Ok(Rc::new(api))
    }

    /// Whether this browser has the key of `submitter`.
    async fn has_key(&self, submitter: SubmitterKey) -> bool {
        // Without a readable key, the link still counts.
        let is_loaded = self.load_key().await.is_ok();
        let key = self.key.borrow();
        let is_own = |key: &ProfileKey| SubmitterKey(key.public) == submitter;
        is_loaded && key.get().is_some_and(is_own)
    }

    async fn list_tasks(&self, failed_only: bool, page_token: &str) -> Result<(), PageError> {
        let (open, api) = (self.open_job()?, self.api().await?);
        let page = api.tasks(open.id, failed_only, page_token).await?;
        let tasks = FromSubmitter::Tasks {
            tasks: page.items,
            next_page_token: page.next_page_token,
        };
        self.answer_about(&open, &tasks);
        Ok(())
    }

    async fn find_task(&self, task: u32) -> Result<(), PageError> {
        let (open, api) = (self.open_job()?, self.api().await?);
        let view = Box::new(api.task(open.id, task).await?);
        // Most tasks have no log. Show the task even if its log cannot be read.
        let log = api.task_log(open.id, task).await.ok();
        self.answer_about(&open, &FromSubmitter::Task { view, log });
        Ok(())
    }

    async fn find_rows(&self, query: &RowsQuery) -> Result<(), PageError> {
        let open = self.open_job()?;
        let rows = open
            .rows()
            .ok_or_else(|| PageError::new(ErrorCode::NotFound, "there is no result yet"))?;
        let page = Box::new(rows.page(query).await?);
        self.answer_about(&open, &FromSubmitter::Rows(page));
        Ok(())
    }

    async fn duplicate(&self) -> Result<(), PageError> {
        let (open, api) = (self.open_job()?, self.api().await?);
        let copy = draft_of(&api, open.id).await?;
        // Otherwise it would replace what the user types in the form meanwhile.
        if !open.is_closed() {
            draft::keep_copy(shared_id(&open), &copy).await;
            self.answer_about(&open, &FromSubmitter::Duplicated);
        }
        Ok(())
    }

    async fn cancel(&self) -> Result<(), PageError> {
        let (open, api) = (self.open_job()?, self.api().await?);
        let cancel = Cancel {
            job_id: open.id,
            time_ms: api.now(),
        };
        let cancel = api.sign(cancel.encode(api.chain())).await?;
        api.cancel(open.id, &CancelJob { cancel }).await?;
        open.changed(None);
        Ok(())
    }

    /// Runs the failed tasks of the open job again, as a new job. The page shows it at once.
    async fn rerun(&self, limits: &LimitsDraft) -> Result<(), PageError> {
        let (open, api) = (self.open_job()?, self.api().await?);
        let (job, failed) = open
            .verified()
            .ok_or_else(|| PageError::new(ErrorCode::NotFound, "the job is not verified yet"))?;
        rerun_tasks(&api, &job, &failed, limits).await?;
        open.changed(None);
        Ok(())
    }

    fn open_job(&self) -> Result<Rc<OpenJob>, PageError> {
        let open = self.open.borrow().clone();
        open.ok_or_else(|| PageError::new(ErrorCode::NotFound, "no job is open"))
    }

    /// Sends an answer about a job, unless the page has left it meanwhile.
    fn answer_about(&self, open: &OpenJob, answer: &FromSubmitter) {
        if !open.is_closed() {
            self.port.post(answer);
        }
    }

    fn with_open(&self, then: impl FnOnce(&OpenJob)) {
        if let Some(open) = &*self.open.borrow() {
            then(open);
        }
    }

    fn close(&self) {
        if let Some(open) = self.open.take() {
            open.close();
        }
    }
}

/// Whether a text from the page's address has the form of a link: `mhl_` and 32 hex digits. Others
/// are not sent.
fn is_link(text: &str) -> bool {
    let secret = text.strip_prefix("mhl_");
    secret.is_some_and(|secret| {
        secret.len() == 32 && secret.bytes().all(|byte| byte.is_ascii_hexdigit())
    })
}

/// Requests about what others see of the open job, and QR codes that lead them to it.
impl Session {
    /// Signs and posts what everybody may see of the open job.
    async fn show_job(&self, title: &str, draft: &ListingDraft) -> Result<(), PageError> {
        let (open, api) = (self.open_job()?, self.api().await?);
        let id = shared_id(&open);
        let listing = listing::sign(&api, id, title, draft).await?;
        let progress = api.set_listing(id, &listing).await?;
        self.answer_about(&open, &FromSubmitter::ListingRecorded);
        open.changed(Some(progress).filter(|progress| progress.job.job_id == open.id));
        Ok(())
    }

    /// Makes the link of the open job or takes it back, and tells the page. `None` only looks.
    async fn link_job(&self, shared: Option<bool>) -> Result<(), PageError> {
        let (open, api) = (self.open_job()?, self.api().await?);
        let id = shared_id(&open);
        let found = match shared {
            Some(shared) => api.share(id, &ShareJob { shared }).await?,
            None => api.link(id).await?,
        };
        self.answer_about(&open, &FromSubmitter::Link { link: found.link });
        Ok(())
    }

    fn draw_qr(&self, text: String) -> Result<(), PageError> {
        let (side, path) = qr::path(&text).ok_or_else(|| {
            PageError::new(ErrorCode::TooLarge, "the text is too long for a QR code")
        })?;
        self.port.post(&FromSubmitter::Qr { text, side, path });
        Ok(())
    }
}

/// The open job, or its parent if it runs tasks again: both have one listing and one link.
fn shared_id(open: &OpenJob) -> JobId {
    let verified = open.verified();
    match verified.map(|(job, _)| job.job().input) {
        Some(Input::Subset { parent }) => parent,
        _ => open.id,
    }
}

/// Requests of the pages of shared data.
impl Session {
    /// `files` are those to publish.
    async fn share(&self, request: SourceRequest, files: Vec<Blob>) -> Result<(), PageError> {
        let api = self.api().await?;
        let update = match request {
            SourceRequest::Look { name, is_own } => {
                let (access, requests) = if is_own {
                    (None, api.access_requests(&name).await?)
                } else {
                    (Some(api.source_access(&name).await?), Vec::new())
                };
                SourceUpdate::Rights(SourceRights {
                    name,
                    access,
                    requests,
                })
            }
            SourceRequest::Ask { name, note } => SourceUpdate::Rights(SourceRights {
                access: Some(api.ask_to_read(&name, note.trim()).await?),
                name,
                requests: Vec::new(),
            }),
            SourceRequest::Allow {
                name,
                reader,
                permission,
            } => {
                let until_ms = permission.until_ms(api.now());
                let reader = BTreeSet::from([reader]);
                api.let_in(&name, &reader, until_ms).await?;
                SourceUpdate::Decided
            }
            SourceRequest::TakeDown { name, reason } => {
                let (_, newest) = api.find_version(&name).await?;
                if !newest.source.takes_down() {
                    api.take_down_own_source(newest, reason.trim()).await?;
                }
                SourceUpdate::Decided
            }
            SourceRequest::Publish(draft) => self.publish(&api, &draft, files).await,
            SourceRequest::GetChain { name } => {
                let chain = api.source_chain(&name).await?;
                SourceUpdate::Chain { name, chain }
            }
            SourceRequest::Reduce { version } => return self.reduce(&api, version).await,
        };
        self.port.post(&FromSubmitter::Source(update));
        Ok(())
    }

    async fn publish(&self, api: &Api, draft: &VersionDraft, files: Vec<Blob>) -> SourceUpdate {
        let on_progress = |done_bytes, total_bytes| {
            self.port
                .post(&FromSubmitter::Source(SourceUpdate::Publishing {
                    name: draft.name.clone(),
                    done_bytes,
                    total_bytes,
                }));
        };
        let publishing = publish(api, draft, files, &self.to_publish, on_progress);
        let published = publishing.await;
        published.unwrap_or_else(|error| SourceUpdate::NotPublished {
            name: draft.name.clone(),
            error,
        })
    }

    /// Reduces a version that has the outputs of a job, and gives the page the result.
    async fn reduce(&self, api: &Api, version: String) -> Result<(), PageError> {
        let stop = Stop::default();
        self.stop.replace(stop.clone());
        let on_progress = |done_bytes, total_bytes| {
            self.port
                .post(&FromSubmitter::Source(SourceUpdate::Reducing {
                    version: version.clone(),
                    done_bytes,
                    total_bytes,
                }));
        };
        let published = PublishedResult::find(api, &self.pinned, &version).await?;
        let result = published.reduce(api, stop, on_progress).await?;
        let media_type = published.media_type().to_owned();
        let update = SourceUpdate::Reduced {
            version,
            media_type,
        };
        self.port.post_with(&FromSubmitter::Source(update), &result);
        Ok(())
    }
}

/// Requests about standing jobs.
impl Session {
    async fn standing_job(&self, request: StandingJobRequest) -> Result<(), PageError> {
        let api = self.api().await?;
        match request {
            StandingJobRequest::List => {
                let standing_jobs = StandingJobEvent::Listed(api.standing_jobs(None).await?);
                self.port.post(&FromSubmitter::StandingJob(standing_jobs));
                return Ok(());
            }
            StandingJobRequest::Begin(draft) => begin(&api, &draft).await?,
            StandingJobRequest::Renew {
                standing,
                bounds,
                upgrade,
            } => renew(&api, standing, bounds, upgrade).await?,
            StandingJobRequest::Cancel { standing } => {
                api.cancel_standing(standing).await?;
            }
        }
        self.port
            .post(&FromSubmitter::StandingJob(StandingJobEvent::Recorded));
        Ok(())
    }
}

/// Requests of the ledger pages.
impl Session {
    async fn answer(&self, number: u32, question: Question, kept: Option<Box<PinnedLedger>>) {
        let answer = Box::new(answer(question, kept.map(|kept| *kept)).await);
        self.port.post(&FromSubmitter::Ledger { number, answer });
    }

    /// Verifies the whole ledger, unless a verification is already running.
    async fn verify_ledger(&self, kept: &PinnedLedger) {
        if self.verifying.borrow().is_some() {
            return;
        }
        let stop = Stop::default();
        let stopped = Promise::new(&mut |resolve, _| stop.on_wake(resolve));
        self.verifying.replace(Some(stop));
        let tell = |state| self.port.post(&FromSubmitter::Whole(Box::new(state)));
        whole::verify(kept, JsFuture::from(stopped), tell).await;
        self.verifying.replace(None);
    }

    fn stop_verifying(&self) {
        if let Some(stop) = &*self.verifying.borrow() {
            stop.set();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::is_link;

    #[test]
    fn only_texts_of_the_right_form_are_sent_as_links() {
        assert!(is_link(&format!("mhl_{}", "0f".repeat(16))));
        for text in ["", "mhl_", "mh_0f", "task=7"] {
            assert!(!is_link(text), "{text}");
        }
        assert!(!is_link(&format!("mhl_{}\n", "0f".repeat(16))));
        assert!(!is_link(&format!("mhl_{}", "0g".repeat(16))));
    }
}
