//! Requests of the submit page: programs, files, drafts, trial runs and submissions.

use super::account::Account;
use super::job::JobPage;
use crate::submitter::calls::{Answer, Call, Router};
use crate::submitter::chunks;
use crate::submitter::draft::{self, TabDraft};
use crate::submitter::follow::PostedJob;
use crate::submitter::picture_preview;
use crate::submitter::pinned::Pinned;
use crate::submitter::post::Posting;
use crate::submitter::prepare::{InputCaches, Material, Prepared};
use crate::submitter::program::ChosenProgram;
use crate::submitter::secrets::{self, ClearedFiles};
use crate::submitter::sizing::{SizingCache, check_cut, may_cut, with_units};
use crate::submitter::task_files::ChosenFiles;
use crate::submitter::trial::try_draft;
use gloo_timers::future::TimeoutFuture;
use page_protocol::call::{Attachment, ByteProgress};
use page_protocol::requests::form::{
    ConvertInput, DiscardDraft, ListPrograms, LoadDraft, LoadProgram, LoadedDraft, Preparation,
    PrepareDraft, PreviewPicture, PurgeDraft, RunTrial, SaveDraft, SavedDraft, SubmitJob,
    UseCommonFile, UseInputFiles, UseModule, UseResult, UseSweepFile, UseTaskFiles,
};
use page_protocol::requests::secrets::DecideSecrets;
use page_protocol::submit::{
    Draft, ErrorCode, NotCompiled, PageError, ProgramChoice, ProgramLine, TaskSizing,
};
use shared::api::programs::ProgramView;
use shared::guest::custom_sections::MAX_FILE_BYTES;
use shared::program::is_ad_hoc_name;
use shared::program::manifest::{MAX_MANIFEST_BYTES, Manifest};
use shared::program::notes::{Notes, PythonSet};
use shared::program::python::trusted_sets;
use std::cell::RefCell;
use std::rc::Rc;
use web_sys::Blob;

/// Time without a change of the draft after which its tasks are sized, ms.
const SIZING_PAUSE_MS: u32 = 1_000;

pub(super) fn add_handlers(router: &mut Router, form: &Rc<JobForm>) {
    router.on(form, JobForm::list_programs);
    router.on_call(form, JobForm::load_draft);
    router.on(form, JobForm::save_draft);
    router.on(form, JobForm::discard_draft);
    router.on(form, JobForm::purge_draft);
    router.on_call(form, JobForm::load_program);
    router.on(form, JobForm::use_module);
    router.on(form, JobForm::use_input_files);
    router.on(form, JobForm::use_result);
    router.on(form, JobForm::use_common_file);
    router.on(form, JobForm::use_task_files);
    router.on(form, JobForm::use_sweep_file);
    router.on(form, JobForm::convert_input);
    router.on(form, JobForm::decide_secrets);
    router.on_call(form, JobForm::prepare);
    router.on_call(form, JobForm::preview_picture);
    router.on_call(form, JobForm::run_trial);
    router.on_call(form, JobForm::submit);
}

/// A version of the draft is known by the call that has sent it.
type Version = Call<PrepareDraft>;

#[derive(Debug)]
pub(super) struct JobForm {
    account: Rc<Account>,
    pinned: Rc<Pinned>,
    tab: Rc<TabDraft>,
    job_page: Rc<JobPage>,
    material: RefCell<Material>,
    cleared: ClearedFiles,
    caches: InputCaches,
    newest: RefCell<Option<Version>>,
    /// The tasks of the newest version, once they are made.
    prepared: RefCell<Option<Rc<Prepared>>>,
    sizing: SizingCache,
}

impl JobForm {
    pub(super) fn new(
        account: Rc<Account>,
        pinned: Rc<Pinned>,
        tab: Rc<TabDraft>,
        job_page: Rc<JobPage>,
    ) -> Self {
        Self {
            account,
            pinned,
            tab,
            job_page,
            material: RefCell::default(),
            cleared: ClearedFiles::default(),
            caches: InputCaches::default(),
            newest: RefCell::default(),
            prepared: RefCell::default(),
            sizing: SizingCache::default(),
        }
    }

    async fn list_programs(&self, _: ListPrograms) -> Answer<ListPrograms> {
        let views = self.account.api().await?.programs().await?;
        // Leave out ad-hoc uploads. Their owners reuse them by duplicating a job.
        let named = views.iter().filter(|view| !is_ad_hoc_name(&view.name));
        let sets = trusted_sets(views.clone(), None);
        Ok(named.map(|view| program_line(view, &sets)).collect())
    }

    /// Nothing of the form before stays behind the new one.
    async fn load_draft(&self, request: LoadDraft, call: Call<LoadDraft>) -> Answer<LoadDraft> {
        self.newest.take();
        self.prepared.take();
        self.material.take();
        let opened = self.tab.open(request.remembered).await;
        self.purge_draft(PurgeDraft).await?;
        // The page may have opened another form meanwhile.
        call.stop().check()?;
        let saved = self.tab.snapshot().map(|snapshot| {
            let material = Material::of(&snapshot.files);
            let saved = SavedDraft {
                draft: snapshot.draft.clone(),
                files: material.files.iter().map(draft::facts).collect(),
                common: material.common.as_ref().map(draft::facts),
                notice: opened.notice,
            };
            self.material.replace(material);
            saved
        });
        Ok(LoadedDraft {
            id: opened.id,
            saved,
        })
    }

    async fn save_draft(&self, SaveDraft(draft): SaveDraft) -> Answer<SaveDraft> {
        let snapshot = self.material.borrow().snapshot(&draft);
        self.tab.save(Some(snapshot)).await;
        Ok(())
    }

    async fn discard_draft(&self, _: DiscardDraft) -> Answer<DiscardDraft> {
        self.tab.save(None).await;
        Ok(())
    }

    /// Without an answer from the server, the draft stays as it is.
    async fn purge_draft(&self, _: PurgeDraft) -> Answer<PurgeDraft> {
        let mut is_purged = false;
        for job in self.tab.jobs().await {
            if let Ok(api) = self.account.api().await
                && draft::purge::is_deleted(&api, job).await
            {
                self.job_page.forget_deleted(job).await;
                is_purged = true;
            }
        }
        Ok(is_purged)
    }

    /// Until the program is loaded, none is chosen.
    async fn load_program(
        &self,
        LoadProgram(choice): LoadProgram,
        call: Call<LoadProgram>,
    ) -> Answer<LoadProgram> {
        self.material.borrow_mut().program = None;
        let program = match choice {
            ProgramChoice::Published(name) => {
                let view = self.account.api().await?.program(&name).await?;
                ChosenProgram::published(&view)?
            }
            ProgramChoice::Upload { .. } => {
                let files = self.material.borrow().module.clone();
                check_module(&files).await?
            }
            ProgramChoice::None => return Err(PageError::new(ErrorCode::NoProgram, "")),
        };
        // The user may have chosen another one meanwhile.
        call.stop().check()?;
        let facts = program.facts();
        self.material.borrow_mut().program = Some(Rc::new(program));
        Ok(facts)
    }

    async fn use_module(&self, UseModule(files): UseModule) -> Answer<UseModule> {
        self.material.borrow_mut().module = Attachment::blobs(files);
        Ok(())
    }

    async fn use_input_files(&self, UseInputFiles(files): UseInputFiles) -> Answer<UseInputFiles> {
        self.set_input(Attachment::blobs(files), Vec::new());
        self.material.borrow_mut().origin = None;
        Ok(())
    }

    async fn use_result(&self, request: UseResult) -> Answer<UseResult> {
        self.material.borrow_mut().set_origin(&request.earlier)?;
        self.set_input(
            vec![request.result.0],
            Attachment::blobs(request.other_forms),
        );
        Ok(())
    }

    fn set_input(&self, mut files: Vec<Blob>, tables: Vec<Blob>) {
        chunks::sort_by_name(&mut files);
        let mut material = self.material.borrow_mut();
        material.files = files;
        material.tables = tables;
    }

    async fn use_common_file(&self, UseCommonFile(file): UseCommonFile) -> Answer<UseCommonFile> {
        self.material.borrow_mut().common = file.map(|file| file.0);
        Ok(())
    }

    async fn use_task_files(&self, request: UseTaskFiles) -> Answer<UseTaskFiles> {
        let mut material = self.material.borrow_mut();
        let mut files = Attachment::blobs(request.added);
        files.extend(material.task_files.below(&request.kept));
        material.task_files = ChosenFiles::new(files);
        Ok(())
    }

    async fn use_sweep_file(&self, UseSweepFile(file): UseSweepFile) -> Answer<UseSweepFile> {
        self.material.borrow_mut().sweep_file = Some(file.0);
        Ok(())
    }

    async fn convert_input(&self, ConvertInput { encoding }: ConvertInput) -> Answer<ConvertInput> {
        let files = self.material.borrow().files.clone();
        let converted = files.iter().map(|file| chunks::to_utf8(file, &encoding));
        let converted = converted.collect::<Result<Vec<_>, _>>()?;
        let facts = converted.iter().map(draft::facts).collect();
        self.set_input(converted, Vec::new());
        Ok(facts)
    }

    async fn decide_secrets(&self, answer: DecideSecrets) -> Answer<DecideSecrets> {
        Ok(self
            .cleared
            .decide(&answer, &mut self.material.borrow_mut()))
    }

    /// The call stays open, because a later request may size its tasks.
    async fn prepare(
        &self,
        PrepareDraft(draft): PrepareDraft,
        version: Version,
    ) -> Answer<PrepareDraft> {
        self.newest.replace(Some(version.clone()));
        self.prepared.take();
        // Files that the user chooses from now on belong to a later version.
        let material = self.material.borrow().clone();
        self.tab.save(Some(material.snapshot(&draft))).await;
        let files = secrets::files_of(&draft, &material);
        let found = self.cleared.examine(&files).await;
        version.stop().check()?;
        let made = match found {
            Ok(found) if found.is_empty() => self.cut_input(&version, &draft, &material).await,
            Ok(found) => {
                self.sizing.stop();
                version.report(&Preparation::Secrets(found));
                return version.until_cancelled().await;
            }
            Err(error) => Err(error),
        };
        version.stop().check()?;
        match made {
            Ok(prepared) => self.size_when_idle(&version, Rc::new(prepared)).await,
            Err(error) => {
                self.sizing.stop();
                self.keep_tasks(&version, Err(error));
            }
        }
        version.until_cancelled().await
    }

    /// Makes a key if the input needs one: some published data is read only with a key.
    async fn cut_input(
        &self,
        version: &Version,
        draft: &Draft,
        material: &Material,
    ) -> Result<Prepared, PageError> {
        let on_progress = |done, total| {
            version.report(&Preparation::Reading(ByteProgress { done, total }));
            !version.is_cancelled()
        };
        match self.make_tasks(version, draft, material, on_progress).await {
            Err(error) if error.code == ErrorCode::NoKey && self.account.key().is_none() => {
                version.stop().check()?;
                self.account.make_key().await?;
                self.make_tasks(version, draft, material, on_progress).await
            }
            made => made,
        }
    }

    /// Sizing runs the program, so it waits until the user has paused, unless its result is known.
    async fn size_when_idle(&self, version: &Version, prepared: Rc<Prepared>) {
        if !self.sizing.keep_only(&prepared) {
            self.keep_tasks(version, Ok(Rc::clone(&prepared)));
            TimeoutFuture::new(SIZING_PAUSE_MS).await;
            let newest = self.prepared.borrow().clone();
            let is_unchanged = newest.is_some_and(|newest| Rc::ptr_eq(&newest, &prepared));
            if !is_unchanged || version.is_cancelled() {
                return;
            }
        }
        let sized = self.size(version, &prepared).await;
        if sized.is_err_and(|error| error.is_temporary()) {
            // The page stops waiting. Posting sizes the tasks again.
            let mut split = Box::new(prepared.facts.clone());
            split.pace.sizing = Some(TaskSizing::UNKNOWN);
            version.report(&Preparation::Ready(split));
        }
    }

    fn is_newest(&self, version: &Version) -> bool {
        self.newest.borrow().as_ref().map(Call::id) == Some(version.id())
    }

    /// Keeps the tasks of this version and tells the page, unless there is a newer one.
    fn keep_tasks(&self, version: &Version, made: Result<Rc<Prepared>, PageError>) {
        if !self.is_newest(version) {
            return;
        }
        self.prepared.replace(made.clone().ok());
        version.report(&match made {
            Ok(prepared) => Preparation::Ready(Box::new(prepared.facts.clone())),
            Err(error) => Preparation::Refused(error),
        });
    }

    /// Measures the tasks, cuts heavy ones, and tells the page.
    async fn size(
        &self,
        version: &Version,
        prepared: &Rc<Prepared>,
    ) -> Result<Rc<Prepared>, PageError> {
        let api = self.account.api().await?;
        let measured = self.sizing.size(&api, prepared).await?;
        let sizing = measured.sizing;
        let made = match measured.counts {
            Some(units) if self.is_newest(version) => {
                let draft = with_units(prepared, units);
                self.make_tasks(version, &draft, &prepared.material, |_, _| {
                    self.is_newest(version)
                })
                .await
            }
            Some(_) => Err(PageError::new(ErrorCode::Stopped, "another draft came")),
            None => Ok(Prepared::clone(prepared)),
        };
        let made = check_cut(prepared, sizing).and(made).map(|mut sized| {
            // A copy of the job is sized anew.
            sized.draft.clone_from(&prepared.draft);
            if measured.is_miscompiled {
                sized.stop_compiling(NotCompiled::OutputDiffers);
            }
            sized.facts.pace.sizing = Some(sizing);
            sized.facts.pace = sized.pace(api.status(), None);
            Rc::new(sized)
        });
        self.keep_tasks(version, made.clone());
        made
    }

    async fn make_tasks(
        &self,
        version: &Version,
        draft: &Draft,
        material: &Material,
        on_progress: impl Fn(u64, u64) -> bool,
    ) -> Result<Prepared, PageError> {
        let api = self.account.api().await?;
        Prepared::make(
            &api,
            draft,
            material.clone(),
            &self.caches,
            version.stop(),
            on_progress,
        )
        .await
    }

    /// The tasks of the newest draft, once their size is known.
    async fn ready(&self) -> Result<Rc<Prepared>, PageError> {
        let prepared = self.prepared.borrow().clone();
        let version = self.newest.borrow().clone();
        let Some((prepared, version)) = prepared.zip(version) else {
            return Err(PageError::new(ErrorCode::NoInput, "the draft is not ready"));
        };
        if prepared.facts.pace.sizing.is_none() && may_cut(&prepared) {
            return self.size(&version, &prepared).await;
        }
        Ok(prepared)
    }

    async fn preview_picture(
        &self,
        _: PreviewPicture,
        call: Call<PreviewPicture>,
    ) -> Answer<PreviewPicture> {
        let prepared = self.ready().await?;
        let api = self.account.api().await?;
        let picture = picture_preview::draw(&api, &prepared, call.stop()).await?;
        Ok(picture.map(Attachment))
    }

    async fn run_trial(&self, request: RunTrial, call: Call<RunTrial>) -> Answer<RunTrial> {
        let prepared = self.ready().await?;
        let api = self.account.api().await?;
        try_draft(&api, &prepared, request.is_bounded, call.stop().clone()).await
    }

    async fn submit(&self, _: SubmitJob, call: Call<SubmitJob>) -> Answer<SubmitJob> {
        let prepared = self.ready().await?;
        self.pinned.check_history().await?;
        self.account.make_key().await?;
        let api = self.account.api().await?;
        let posting = Posting::sign(&api, &prepared).await?;
        let submitted = posting.record(&api).await?;
        // Before the upload, which may take long and can go on after a reload. The job counts even
        // if nobody else may see it.
        let shown = posting.show(&api).await;
        let job_id = posting.upload.id();
        let posted = prepared.material.snapshot(&prepared.draft);
        draft::posted::keep(job_id, &posted).await;
        self.tab.end(&posted).await;
        posting
            .upload_missing(&api, submitted, call.byte_reporter())
            .await?;
        // A form that was opened again meanwhile has saved the draft again.
        self.tab.end(&posted).await;
        self.job_page.posted.replace(Some(PostedJob {
            id: job_id,
            files: posting.files,
        }));
        self.job_page
            .set_not_shown(shown.err().map(|error| (job_id, error)));
        self.prepared.take();
        self.sizing.stop();
        Ok(job_id)
    }
}

/// `files` are a module, and perhaps its manifest.
async fn check_module(files: &[Blob]) -> Result<ChosenProgram, PageError> {
    let Some(module) = files.first() else {
        return Err(PageError::new(ErrorCode::NoProgram, "no file is chosen"));
    };
    let bytes = chunks::whole(module, MAX_FILE_BYTES as u64).await?;
    let manifest = match files.get(1) {
        Some(file) => Some(chunks::whole(file, MAX_MANIFEST_BYTES as u64).await?),
        None => None,
    };
    ChosenProgram::uploaded(&draft::facts(module), bytes, manifest)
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
