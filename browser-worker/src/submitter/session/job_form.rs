//! Requests of the submit page: programs, files, drafts, trial runs and submissions.

use super::account::Account;
use super::job_page::JobPage;
use crate::submitter::chunks;
use crate::submitter::draft::{self, Kind};
use crate::submitter::guest::{Runner, made_ready};
use crate::submitter::port::Port;
use crate::submitter::post::Posting;
use crate::submitter::prepare::{InputCaches, Material, Prepared};
use crate::submitter::program::ChosenProgram;
use crate::submitter::program_line;
use crate::submitter::stop::Stop;
use crate::submitter::trial::Trial;
use shared::guest::custom_sections::MAX_FILE_BYTES;
use shared::page::submit::{Draft, ErrorCode, FromSubmitter, PageError, ProgramChoice, TryReport};
use shared::program::is_ad_hoc_name;
use shared::program::manifest::MAX_MANIFEST_BYTES;
use std::cell::{Cell, RefCell};
use std::rc::Rc;
use web_sys::Blob;

#[derive(Debug)]
pub(super) struct JobForm {
    port: Port,
    account: Rc<Account>,
    program: RefCell<Option<Rc<ChosenProgram>>>,
    /// Number of program choices so far. Only the newest counts, even if an older one loads later.
    choices: Cell<u32>,
    files: RefCell<Vec<Blob>>,
    common: RefCell<Option<Blob>>,
    caches: InputCaches,
    /// Number of the newest draft.
    newest: Cell<u32>,
    prepared: RefCell<Option<Rc<Prepared>>>,
    draft: RefCell<Draft>,
}

impl JobForm {
    pub(super) fn new(port: Port, account: Rc<Account>) -> Self {
        Self {
            port,
            account,
            program: RefCell::default(),
            choices: Cell::new(0),
            files: RefCell::default(),
            common: RefCell::default(),
            caches: InputCaches::default(),
            newest: Cell::new(0),
            prepared: RefCell::default(),
            draft: RefCell::default(),
        }
    }

    pub(super) async fn list_programs(&self) -> Result<(), PageError> {
        let views = self.account.api().await?.programs().await?;
        // Leave out ad-hoc uploads. Their owners reuse them by duplicating a job.
        let named = views.iter().filter(|view| !is_ad_hoc_name(&view.name));
        let lines = named.map(program_line::line).collect();
        self.port.post(&FromSubmitter::Programs(lines));
        Ok(())
    }

    pub(super) async fn choose_program(&self, name: &str) -> Result<(), PageError> {
        let choice = self.new_choice();
        let view = self.account.api().await?.program(name).await?;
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

    pub(super) async fn check_module(&self, files: &[Blob]) -> Result<(), PageError> {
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

    pub(super) async fn take_files(&self, mut files: Vec<Blob>) {
        chunks::sort_by_name(&mut files);
        draft::keep_files(Kind::Input, &files).await;
        self.files.replace(files);
    }

    pub(super) async fn take_common(&self, files: Vec<Blob>) {
        draft::keep_files(Kind::Common, &files).await;
        self.common.replace(files.into_iter().next());
    }

    pub(super) async fn load_draft(&self) -> Result<(), PageError> {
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

    /// Drops the tasks of earlier drafts.
    pub(super) fn begin_draft(&self, number: u32) {
        self.newest.set(number);
        self.prepared.replace(None);
    }

    pub(super) async fn prepare(&self, number: u32, kept: Draft) {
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
        let has_key = self.account.key().is_some();
        if self.newest.get() != number {
            return;
        }
        // Some published data is read only with a key.
        if !has_key && matches!(&made, Err(error) if error.code == ErrorCode::NoKey) {
            made = match self.account.make_key().await {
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
        let api = self.account.api().await?;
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

    pub(super) async fn try_first(&self, running: &RefCell<Stop>) -> Result<(), PageError> {
        let prepared = self.ready()?;
        let draft = self.draft.borrow().clone();
        let stop = Stop::default();
        running.replace(stop.clone());
        self.port.post(&FromSubmitter::Trying);
        let api = self.account.api().await?;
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
    pub(super) async fn submit(&self, job_page: &JobPage) -> Result<(), PageError> {
        let prepared = self.ready()?;
        self.account.make_key().await?;
        let api = self.account.api().await?;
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
        job_page.set_not_shown(shown.err().map(|error| (job_id, error)));
        self.port.post(&FromSubmitter::Submitted { job_id });
        Ok(())
    }
}
