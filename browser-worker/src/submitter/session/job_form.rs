//! Requests of the submit page: programs, files, drafts, trial runs and submissions.

use super::account::Account;
use super::job_page::JobPage;
use crate::submitter::chunks;
use crate::submitter::draft::{self, TabDraft};
use crate::submitter::follow::PostedJob;
use crate::submitter::picture_preview;
use crate::submitter::pinned::Pinned;
use crate::submitter::port::Port;
use crate::submitter::post::Posting;
use crate::submitter::prepare::{InputCaches, Material, Prepared};
use crate::submitter::program::ChosenProgram;
use crate::submitter::sizing::{SizingCache, may_cut, with_units};
use crate::submitter::stop::Stop;
use crate::submitter::task_files::ChosenFiles;
use crate::submitter::trial::try_draft;
use gloo_timers::future::TimeoutFuture;
use page_protocol::submit::{
    Draft, DraftId, ErrorCode, FromSubmitter, PageError, ProgramChoice, ProgramLine, TaskSizing,
};
use shared::api::jobs::EarlierResult;
use shared::api::programs::ProgramView;
use shared::guest::custom_sections::MAX_FILE_BYTES;
use shared::job::input::is_system_file;
use shared::program::is_ad_hoc_name;
use shared::program::manifest::{MAX_MANIFEST_BYTES, Manifest};
use shared::program::notes::{Notes, PythonSet};
use shared::program::python::trusted_sets;
use std::cell::{Cell, RefCell};
use std::rc::Rc;
use wasm_bindgen::JsValue;
use web_sys::Blob;

/// Time without a change of the draft after which its tasks are sized, ms.
const SIZING_PAUSE_MS: u32 = 1_000;

/// A version of the draft. The page counts from zero again whenever it opens the form.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct Version {
    /// Number of forms that the page has opened.
    form: u32,
    /// The page's number of the version.
    number: u32,
}

#[derive(Debug)]
pub(super) struct JobForm {
    pub(super) tab: TabDraft,
    port: Port,
    account: Rc<Account>,
    material: RefCell<Material>,
    /// Number of program choices so far. Only the newest counts, even if an older one loads later.
    choices: Cell<u32>,
    caches: InputCaches,
    newest: Cell<Version>,
    prepared: RefCell<Option<Rc<Prepared>>>,
    sizing: SizingCache,
    /// Stops the trial run.
    trying: RefCell<Stop>,
    /// Stops the preview of an earlier draft.
    previewing: RefCell<Stop>,
}

impl JobForm {
    pub(super) fn new(port: Port, account: Rc<Account>) -> Self {
        Self {
            tab: TabDraft::default(),
            port,
            account,
            material: RefCell::default(),
            choices: Cell::new(0),
            caches: InputCaches::default(),
            newest: Cell::default(),
            prepared: RefCell::default(),
            sizing: SizingCache::default(),
            trying: RefCell::default(),
            previewing: RefCell::default(),
        }
    }

    pub(super) async fn list_programs(&self) -> Result<(), PageError> {
        let views = self.account.api().await?.programs().await?;
        // Leave out ad-hoc uploads. Their owners reuse them by duplicating a job.
        let named = views.iter().filter(|view| !is_ad_hoc_name(&view.name));
        let sets = trusted_sets(views.clone(), None);
        let lines = named.map(|view| program_line(view, &sets)).collect();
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
        self.material.borrow_mut().program = None;
        choice
    }

    pub(super) async fn check_module(&self, files: &[Blob]) -> Result<(), PageError> {
        let choice = self.new_choice();
        self.material.borrow_mut().module = files.to_vec();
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
        self.material.borrow_mut().program = Some(Rc::new(program));
        self.port.post(&FromSubmitter::Program(facts));
    }

    pub(super) fn take_files(&self, files: Vec<Blob>) {
        self.set_input(files, Vec::new());
        self.material.borrow_mut().origin = None;
    }

    /// Takes the result of a job, followed by its other forms.
    pub(super) fn take_result(
        &self,
        earlier: &EarlierResult,
        mut files: Vec<Blob>,
    ) -> Result<(), PageError> {
        let tables = files.split_off(files.len().min(1));
        self.material.borrow_mut().set_origin(earlier)?;
        self.set_input(files, tables);
        Ok(())
    }

    fn set_input(&self, mut files: Vec<Blob>, tables: Vec<Blob>) {
        chunks::sort_by_name(&mut files);
        let mut material = self.material.borrow_mut();
        (material.files, material.tables) = (files, tables);
    }

    /// Replaces the input files by copies in UTF-8.
    pub(super) fn convert_input(&self, encoding: String) -> Result<(), PageError> {
        let files = self.material.borrow().files.clone();
        let stays = |file: &Blob| chunks::len(file) == 0 || is_system_file(&chunks::name(file));
        let converted = files.iter().map(|file| {
            if stays(file) {
                Ok(file.clone())
            } else {
                chunks::to_utf8(file, &encoding)
            }
        });
        let converted = converted.collect::<Result<Vec<_>, _>>()?;
        let files = converted.iter().map(draft::facts).collect();
        self.set_input(converted, Vec::new());
        self.port
            .post(&FromSubmitter::Converted { encoding, files });
        Ok(())
    }

    pub(super) async fn preview_picture(&self) -> Result<(), PageError> {
        let stop = Stop::default();
        self.previewing.replace(stop.clone()).set();
        let prepared = self.ready().await?;
        let api = self.account.api().await?;
        if let Some(picture) = picture_preview::draw(&api, &prepared, &stop).await? {
            self.port
                .post_with(&FromSubmitter::PicturePreview, &picture);
        } else {
            self.port.post(&FromSubmitter::PicturePreview);
        }
        Ok(())
    }

    pub(super) fn take_common(&self, files: &[Blob]) {
        self.material.borrow_mut().common = files.first().cloned();
    }

    pub(super) fn take_sweep_file(&self, files: &[Blob]) {
        self.material.borrow_mut().sweep_file = files.first().cloned();
    }

    /// Adds `files` to the earlier files and folders that are `kept`.
    pub(super) fn take_task_files(&self, kept: &[String], mut files: Vec<Blob>) {
        files.extend(self.material.borrow().task_files.below(kept));
        self.material.borrow_mut().task_files = ChosenFiles::new(files);
    }

    /// Begins a form with the draft of this tab. Nothing of the form before stays behind it.
    pub(super) async fn load_draft(&self, remembered: Option<DraftId>) -> Result<(), PageError> {
        let form = self.newest.get().form.wrapping_add(1);
        self.newest.set(Version { form, number: 0 });
        self.prepared.take();
        self.material.take();
        self.new_choice();
        let opened = self.tab.open(remembered).await;
        if self.newest.get().form != form {
            return Ok(()); // the page has opened the form again meanwhile
        }
        let Some(snapshot) = opened.snapshot else {
            self.port.post(&FromSubmitter::NoDraft { id: opened.id });
            return Ok(());
        };
        let material = Material::of(&snapshot.files);
        self.port.post(&FromSubmitter::Draft {
            id: opened.id,
            draft: Box::new(snapshot.draft.clone()),
            files: material.files.iter().map(draft::facts).collect(),
            common: material.common.as_ref().map(draft::facts),
            notice: opened.notice,
        });
        let module = material.module.clone();
        self.material.replace(material);
        match &snapshot.draft.program {
            ProgramChoice::None => Ok(()),
            ProgramChoice::Published(name) => self.choose_program(name).await,
            ProgramChoice::Upload { .. } => self.check_module(&module).await,
        }
    }

    /// Drops the tasks of earlier versions.
    pub(super) fn begin_version(&self, number: u32) -> Version {
        let form = self.newest.get().form;
        self.newest.set(Version { form, number });
        self.prepared.replace(None);
        self.newest.get()
    }

    pub(super) async fn prepare(&self, version: Version, kept: Draft) {
        let number = version.number;
        // Files that the user chooses from now on belong to a later version.
        let material = self.material.borrow().clone();
        self.tab.save(Some(material.snapshot(&kept))).await;
        let on_progress = |done_bytes, total_bytes| {
            let is_wanted = self.newest.get() == version;
            if is_wanted {
                self.port.post(&FromSubmitter::Preparing {
                    number,
                    done_bytes,
                    total_bytes,
                });
            }
            is_wanted
        };
        let mut made = self.make_tasks(&kept, &material, on_progress).await;
        let has_key = self.account.key().is_some();
        if self.newest.get() != version {
            return;
        }
        // Some published data is read only with a key.
        if !has_key && matches!(&made, Err(error) if error.code == ErrorCode::NoKey) {
            made = match self.account.make_key().await {
                Ok(()) => self.make_tasks(&kept, &material, on_progress).await,
                Err(error) => Err(error),
            };
            if self.newest.get() != version {
                return;
            }
        }
        let prepared = match made {
            Ok(prepared) => Rc::new(prepared),
            Err(error) => {
                self.sizing.stop();
                return self.tell(version, Err(error));
            }
        };
        if !self.sizing.keep_only(&prepared) {
            self.tell(version, Ok(Rc::clone(&prepared)));
            TimeoutFuture::new(SIZING_PAUSE_MS).await;
            let newest = self.prepared.borrow().clone();
            if !newest.is_some_and(|newest| Rc::ptr_eq(&newest, &prepared)) {
                return;
            }
        }
        if self
            .size(version, &prepared)
            .await
            .is_err_and(|error| error.is_temporary())
            && self.newest.get() == version
        {
            // The page stops waiting. Posting sizes the tasks again.
            let mut split = Box::new(prepared.facts.clone());
            split.pace.sizing = Some(TaskSizing::UNKNOWN);
            self.port.post(&FromSubmitter::Prepared { number, split });
        }
    }

    /// Keeps the tasks of this version and tells the page, unless there is a newer one.
    fn tell(&self, version: Version, made: Result<Rc<Prepared>, PageError>) {
        if self.newest.get() != version {
            return;
        }
        let number = version.number;
        self.prepared.replace(made.clone().ok());
        self.port.post(&match made {
            Ok(prepared) => FromSubmitter::Prepared {
                number,
                split: Box::new(prepared.facts.clone()),
            },
            Err(error) => FromSubmitter::NotPrepared { number, error },
        });
    }

    /// Measures the tasks, cuts heavy ones, and tells the page.
    async fn size(
        &self,
        version: Version,
        prepared: &Rc<Prepared>,
    ) -> Result<Rc<Prepared>, PageError> {
        let api = self.account.api().await?;
        let (sizing, counts) = self.sizing.size(&api, prepared).await?;
        let is_newest = || self.newest.get() == version;
        let made = match counts {
            Some(units) if is_newest() => {
                let draft = with_units(prepared, units);
                self.make_tasks(&draft, &prepared.material, |_, _| is_newest())
                    .await
            }
            Some(_) => Err(PageError::new(ErrorCode::Stopped, "another draft came")),
            None => Ok(Prepared::clone(prepared)),
        };
        let made = made.map(|mut sized| {
            // A copy of the job is sized anew.
            sized.draft.clone_from(&prepared.draft);
            sized.facts.pace.sizing = Some(sizing);
            sized.facts.pace = sized.pace(api.status(), None);
            Rc::new(sized)
        });
        self.tell(version, made.clone());
        made
    }

    async fn make_tasks(
        &self,
        draft: &Draft,
        material: &Material,
        on_progress: impl Fn(u64, u64) -> bool,
    ) -> Result<Prepared, PageError> {
        let api = self.account.api().await?;
        Prepared::make(&api, draft, material.clone(), &self.caches, on_progress).await
    }

    /// The tasks of the newest draft, once their size is known.
    async fn ready(&self) -> Result<Rc<Prepared>, PageError> {
        let prepared = self.prepared.borrow().clone();
        let prepared =
            prepared.ok_or_else(|| PageError::new(ErrorCode::NoInput, "the draft is not ready"))?;
        if prepared.facts.pace.sizing.is_none() && may_cut(&prepared) {
            return self.size(self.newest.get(), &prepared).await;
        }
        Ok(prepared)
    }

    pub(super) async fn try_first(&self, number: u32, is_bounded: bool) {
        let stop = Stop::default();
        self.trying.replace(stop.clone()).set();
        let trial = async {
            let prepared = self.ready().await?;
            let api = self.account.api().await?;
            try_draft(&api, &prepared, is_bounded, stop.clone()).await
        };
        let (report, attached) = match Box::pin(trial).await {
            _ if stop.is_set() => return,
            Ok((report, attached)) => (Ok(Box::new(report)), attached),
            Err(error) => (Err(error), JsValue::UNDEFINED),
        };
        self.port
            .post_with(&FromSubmitter::Tried { number, report }, &attached);
    }

    pub(super) fn stop_trial(&self) {
        self.trying.borrow().set();
    }

    /// Posts the prepared draft. Makes a key if there is none.
    pub(super) async fn submit(
        &self,
        job_page: &JobPage,
        pinned: &Pinned,
    ) -> Result<(), PageError> {
        let prepared = self.ready().await?;
        pinned.check_history().await?;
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
        let posted = prepared.material.snapshot(&prepared.draft);
        draft::posted::keep(job_id, &posted).await;
        self.tab.end(&posted).await;
        posting.upload_missing(&api, submitted, on_progress).await?;
        // A form that was opened again meanwhile has saved the draft again.
        self.tab.end(&posted).await;
        job_page.posted.replace(Some(PostedJob {
            id: job_id,
            files: posting.files,
        }));
        job_page.set_not_shown(shown.err().map(|error| (job_id, error)));
        self.prepared.take();
        self.sizing.stop();
        self.port.post(&FromSubmitter::Submitted { job_id });
        Ok(())
    }
}

/// The line of a program. Its notes only help to find it, so their signature is not checked.
fn program_line(view: &ProgramView, sets: &[(ProgramView, PythonSet)]) -> ProgramLine {
    let set = sets.iter().find(|(program, _)| program.prog == view.prog);
    let manifest = Manifest::parse(&view.manifest).ok();
    let summary = manifest.map_or_else(String::new, |manifest| manifest.summary);
    let notes = view.notes.as_ref();
    let notes = notes.and_then(|signed| Notes::parse(&signed.notes).ok());
    let translations = notes.unwrap_or_default().translations.into_iter();
    let titles = translations.map(|(language, texts)| {
        let title = texts.title.unwrap_or_else(|| view.name.clone());
        let summary = texts.summary.unwrap_or_else(|| summary.clone());
        (language, (title, summary))
    });
    ProgramLine {
        name: format!("{}@{}", view.name, view.version),
        titles: titles.collect(),
        python: set.map(|(_, set)| set.clone()),
        summary,
    }
}
