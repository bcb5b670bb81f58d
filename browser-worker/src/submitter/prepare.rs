//! Turns a draft into tasks: checks all fields, then splits and hashes the input.

mod compiling;
mod host;
mod input;
mod script;
mod values;

pub(super) use input::{InputCaches, PREVIEW_TASKS, PreparedInput, empty_facts, preview};

use super::api::Api;
use super::chunks;
use super::draft::{DraftFiles, Kind, Snapshot};
use super::guest::Runner;
use super::labels::DraftLabels;
use super::listing;
use super::program::ChosenProgram;
use super::stop::Stop;
use super::task_files::{ChosenFiles, TaskFiles, refused};
use host::FormHost;
use page_protocol::submit::{
    Cause, Draft, ErrorCode, InputDraft, LimitsDraft, ListingDraft, PageError, SplitFacts,
    TaskEstimate,
};
use script::{Guest, lacks_input};
use shared::api::jobs::EarlierResult;
use shared::api::status::Status;
use shared::guest::wasi::allows_loading;
use shared::ids::{Digest, JobId, JobNonce, SubmitterKey, UnixMs};
use shared::job::split::SplitSpec;
use shared::job::{ArgvMode, Job, ReuseMode};
use shared::program::compiling::{Compile, allow_webassembly, can_compile};
use shared::program::function::{TABLE_SPLIT, runs_functions};
use shared::program::manifest::ArgError;
use shared::vote::outcome::{self, Outcome};
use std::rc::Rc;
use submitter::draft::{CompileChoice, DraftError, JobDraft};
use submitter::trial::TrialInput;
use submitter_core::compiling::{NotCompiled, may_use_webassembly, requested_mode};
use submitter_core::function::{EntryPoint, FunctionError, FunctionInput};
use submitter_core::input::{FirstRows, InputNotes, SHARED_FILE, TypeError, note_unchanged};
use submitter_core::job_request::{self, JobRequest, LimitArg, Tasks};
use submitter_core::sizing::TaskSize;
use submitter_core::time_estimate::{Cut, TrialRun, volunteer_ms};
use web_sys::Blob;

/// A draft that can be submitted.
#[derive(Debug, Clone)]
pub(super) struct Prepared {
    pub(super) draft: Draft,
    /// What the tasks were made from. The form may have other files by now.
    pub(super) material: Material,
    pub(super) program: Rc<ChosenProgram>,
    pub(super) request: JobRequest,
    pub(super) input: PreparedInput,
    /// `None` in a job with files, which has it among them.
    pub(super) common: Option<Vec<u8>>,
    pub(super) files: Option<TaskFiles>,
    pub(super) title: String,
    /// What everybody may see of the job.
    pub(super) listing: ListingDraft,
    pub(super) facts: SplitFacts,
    pub(super) trial_input: Rc<TrialInput>,
    pub(super) entry_point: EntryPoint,
}

/// Program and files of a draft.
#[derive(Debug, Clone, Default)]
pub(super) struct Material {
    pub(super) program: Option<Rc<ChosenProgram>>,
    pub(super) files: Vec<Blob>,
    /// If the files are the result of a job: what a program that reads a table gets instead, and
    /// what a function on values gets. An empty file stands for the result as it is.
    pub(super) tables: Vec<Blob>,
    /// The job whose result the files are: an [`EarlierResult`] as JSON. It is a file, so that it
    /// is stored and restored together with them.
    pub(super) origin: Option<Blob>,
    pub(super) common: Option<Blob>,
    pub(super) task_files: ChosenFiles,
    pub(super) sweep_file: Option<Blob>,
    /// The uploaded module, and its manifest if it is a file.
    pub(super) module: Vec<Blob>,
}

impl Material {
    /// Its program is not loaded yet.
    pub(super) fn of(files: &DraftFiles) -> Self {
        Self {
            program: None,
            files: files.get(Kind::Input).to_vec(),
            tables: files.get(Kind::InputTable).to_vec(),
            origin: files.get(Kind::InputOrigin).first().cloned(),
            common: files.get(Kind::Common).first().cloned(),
            task_files: ChosenFiles::new(files.get(Kind::Task).to_vec()),
            sweep_file: files.get(Kind::Sweep).first().cloned(),
            module: files.get(Kind::Module).to_vec(),
        }
    }

    pub(super) fn set_origin(&mut self, earlier: &EarlierResult) -> Result<(), PageError> {
        let json = serde_json::to_vec(earlier).map_err(|error| unreadable_origin(&error))?;
        self.origin = Some(chunks::blob_of(&json)?);
        Ok(())
    }

    pub(super) fn snapshot(&self, draft: &Draft) -> Snapshot {
        let mut files = DraftFiles::default();
        files.set(Kind::Input, self.files.clone());
        files.set(Kind::InputTable, self.tables.clone());
        files.set(Kind::InputOrigin, self.origin.iter().cloned().collect());
        files.set(Kind::Common, self.common.iter().cloned().collect());
        files.set(Kind::Task, self.task_files.all());
        files.set(Kind::Sweep, self.sweep_file.iter().cloned().collect());
        files.set(Kind::Module, self.module.clone());
        let draft = draft.clone();
        Snapshot { draft, files }
    }
}

fn unreadable_origin(error: &serde_json::Error) -> PageError {
    PageError::new(ErrorCode::InputChanged, error.to_string())
}

impl Prepared {
    /// The earlier results that the input was made from.
    pub(super) async fn input_from(&self) -> Result<Vec<EarlierResult>, PageError> {
        let (InputDraft::Files { .. }, Some(origin)) = (&self.draft.input, &self.material.origin)
        else {
            return Ok(Vec::new());
        };
        let json = chunks::whole(origin, chunks::len(origin)).await?;
        let earlier = serde_json::from_slice(&json).map_err(|error| unreadable_origin(&error))?;
        Ok(vec![earlier])
    }

    /// Checks the draft, then splits and hashes the input. `on_progress` gets the bytes done and
    /// the total, and returns whether to continue.
    pub(super) async fn make(
        api: &Api,
        draft: &Draft,
        material: Material,
        caches: &InputCaches,
        stop: &Stop,
        on_progress: impl Fn(u64, u64) -> bool,
    ) -> Result<Self, PageError> {
        let limits = api.status().limits;
        let program = material
            .program
            .clone()
            .ok_or_else(|| PageError::new(ErrorCode::NoProgram, "no program is chosen"))?;
        let common = read_common(draft, &material, limits.chunk_bytes).await?;
        let reuse = ReuseMode::on(&api.status().ledger_features, draft.fresh);
        let mut request = request_of(draft, &program, common.as_deref(), reuse)?;
        limits
            .check_limits(&request.limits)
            .map_err(|error| PageError::new(ErrorCode::Limits, error.to_string()))?;
        let manifest = &program.manifest;
        let sweep_file = material.sweep_file.clone();
        let labels = DraftLabels::of_draft(draft, sweep_file, manifest, &request.args)?;
        let sweep_notes = labels.iter().flat_map(|draft| draft.labels.notes());
        let sweep_notes: Vec<_> = sweep_notes.cloned().collect();
        let sweep_types = labels.as_ref().and_then(DraftLabels::report);
        let mut notes = InputNotes::default();
        if let Some(common) = &common {
            note_unchanged(SHARED_FILE, common, &mut notes);
        }
        let (common, files) = if request.files {
            program.check_takes_files().map_err(refused)?;
            let listed = material
                .task_files
                .list(draft, common.as_deref(), &limits)?;
            let files = listed.hash(labels.is_some(), &on_progress).await?;
            request.common_sha256 = Digest::of(&files.list.encode());
            (None, Some(files))
        } else {
            (common, None)
        };

        let stand_in = caches.script.stand_in();
        let mut job = JobDraft {
            manifest,
            args: request.args.clone(),
            entry_point: (runs_functions(manifest) && lacks_input(draft, &material.files))
                .then_some(stand_in),
            may_use_webassembly: may_use_webassembly(manifest, &draft.args),
            limits: request.limits,
            seed: request.seed,
            input: function_input(&draft.input),
            has_paths: labels.is_some(),
            options: values::input_options(draft)?,
        };
        let mut host = FormHost {
            api,
            draft,
            material: &material,
            guest: Guest {
                program: &program,
                request: &request,
                common: common.as_deref(),
                files: files.as_ref(),
            },
            stop,
            caches,
            labels,
            on_progress,
        };
        let job = match job.clone().prepare(&mut host).await {
            Err(DraftError::NotLoaded(_)) => {
                job.entry_point = Some(stand_in);
                // Otherwise the trial would blame a missing permission instead of the script's error.
                if job.may_use_webassembly {
                    allow_webassembly(&mut job.args);
                }
                job.prepare(&mut host).await
            }
            prepared => prepared,
        };
        let job = job.map_err(of_draft)?;
        request.args = job.args;
        let (input, mut facts, trial_input) = job.input;
        facts.values = job.values.map(|values| values.report).or(sweep_types);
        if matches!(input.split(), Some(SplitSpec::Csv { .. })) {
            facts.first_rows = Some(FirstRows::of(trial_input.first.parts().1));
        }

        let mut prepared = Self {
            draft: draft.clone(),
            material,
            program,
            request,
            input,
            common,
            files,
            title: draft.title.trim().to_owned(),
            listing: draft.listing.clone(),
            facts,
            trial_input,
            entry_point: job.needs.entry_point,
        };
        Box::pin(prepared.choose_compiling(api, caches)).await?;
        prepared.check(api.status())?;
        prepared.facts.notes.extend(notes.list());
        prepared.facts.notes.extend(sweep_notes);
        Ok(prepared)
    }

    /// Completes the args of a function in JavaScript.
    async fn choose_compiling(&mut self, api: &Api, caches: &InputCaches) -> Result<(), PageError> {
        let (draft, manifest) = (&self.draft, &self.program.manifest);
        if !can_compile(manifest) {
            return Ok(());
        }
        let requested = requested_mode(manifest, &draft.args, draft.refuses_compiling())
            .map_err(|error| PageError::new(ErrorCode::Args, error.to_string()))?;

        let choice = match requested {
            Some(mode) => CompileChoice::Mode(mode),
            None => caches.compiling.choose(api, draft, &self.request).await,
        };
        match choice {
            CompileChoice::Mode(mode) => self.request.args = mode.apply(&self.request.args),
            CompileChoice::Interpreted(why) => self.stop_compiling(why),
        }
        Ok(())
    }

    pub(super) fn stop_compiling(&mut self, why: NotCompiled) {
        self.request.args = Compile::Never.apply(&self.request.args);
        self.facts.not_compiled = Some(why);
    }

    /// Checks the job and its listing, and completes the facts.
    fn check(&mut self, status: &Status) -> Result<(), PageError> {
        // Check the rules for signed jobs early, with a placeholder for the key. There may be no
        // key yet.
        let job = self.job(SubmitterKey([1; 32]), JobNonce([0; 16]));
        job.check()
            .map_err(|error| PageError::new(ErrorCode::Job, error.to_string()))?;
        let draws = self.program.draws(&job);
        self.listing.shown = self.listing.shown.of_job(draws);
        let listing = listing::make(JobId([0; 32]), UnixMs(0), &self.title, &self.listing);
        // A missing title does not keep the user from testing the draft.
        if let Err(error) = listing
            && !error.is_missing()
        {
            return Err(error);
        }
        self.facts.pace = self.pace(status, None);
        self.facts.limits = job.limits;
        self.facts.loads_code = allows_loading(&job.args);
        Ok(())
    }

    /// The job to be signed.
    pub(super) fn job(&self, key: SubmitterKey, mut nonce: JobNonce) -> Job {
        if let PreparedInput::Chunks(cut) = &self.input
            && let Some(draft) = &cut.files.labels
            && let Some(sweep) = draft.labels.sweep()
        {
            nonce = sweep.nonce(nonce);
        }
        let tasks = match &self.input {
            PreparedInput::Chunks(cut) => Tasks::Chunks(&cut.leaves, &cut.files.split),
            PreparedInput::Range(range) => Tasks::Range(*range),
            PreparedInput::Source(version) => Tasks::Source(version.id, &version.source),
        };
        self.request.job(nonce, key, tasks)
    }

    /// Runs the program as in the job.
    pub(super) async fn runner(&self, api: &Api) -> Result<Runner, PageError> {
        let guest = Guest {
            program: &self.program,
            request: &self.request,
            common: self.common.as_deref(),
            files: self.files.as_ref(),
        };
        guest.runner(api).await
    }

    /// Estimates from the speed on volunteers. `tried` is the outcome of a trial run of the first
    /// task, and its time in ms.
    pub(super) fn pace(&self, status: &Status, tried: Option<(&Outcome, u64)>) -> TaskEstimate {
        let tasks = self.facts.task_count;
        let data = |split| Cut::Data {
            split,
            bytes: self.facts.total_bytes,
            most: status.limits.chunk_bytes,
        };
        let cut = match &self.input {
            PreparedInput::Range(range) => Cut::Range(*range),
            PreparedInput::Chunks(cut) => data(&cut.files.split),
            PreparedInput::Source(version) => data(&version.split),
        };
        let tried = tried.filter(|(outcome, _)| outcome.status == outcome::Status::Ok);
        let trial = tried.map(|(outcome, ms)| TrialRun {
            fuel: outcome.fuel,
            ms,
        });
        let size = (tasks, status.nodes.slots);
        let (task_ms, advice) = cut.estimate(size, self.program.speed, trial);
        let sizing = self.facts.pace.sizing;
        let measured = sizing.and_then(|sizing| sizing.fuel).map(|task| {
            let fuel = trial.map_or(task.fuel, |trial| trial.fuel);
            [volunteer_ms(fuel, self.program.speed); 2]
        });
        // The owner of shared data has chosen how it is cut.
        let is_changeable = !matches!(self.input, PreparedInput::Source(_))
            && sizing.is_none_or(|sizing| sizing.size == TaskSize::Default);
        TaskEstimate {
            task_ms: measured.or(task_ms),
            advice: advice.filter(|_| is_changeable),
            sizing,
        }
    }
}

const fn function_input(input: &InputDraft) -> FunctionInput {
    match input {
        InputDraft::Range { .. } => FunctionInput::Range,
        InputDraft::Parameters => FunctionInput::Sweep,
        _ => FunctionInput::Data,
    }
}

/// The user's function, or the common file.
async fn read_common(
    draft: &Draft,
    material: &Material,
    max_bytes: u64,
) -> Result<Option<Vec<u8>>, PageError> {
    match (draft.own_function(), &material.common) {
        (Some(function), _) if function.trim().is_empty() => {
            Err(PageError::new(ErrorCode::NoArg, "there is no function yet"))
        }
        (Some(function), _) => Ok(Some(function.as_bytes().to_vec())),
        (None, Some(blob)) => chunks::whole(blob, max_bytes).await.map(Some),
        (None, None) => Ok(None),
    }
}

fn request_of(
    draft: &Draft,
    program: &ChosenProgram,
    common: Option<&[u8]>,
    reuse: ReuseMode,
) -> Result<JobRequest, PageError> {
    let manifest = &program.manifest;
    let args = match manifest.argv_mode {
        ArgvMode::Plain => {
            let args = draft.tool_command().args().map_err(|error| PageError {
                arg: Some("command".to_owned()),
                ..PageError::new(ErrorCode::Args, error.to_string())
            })?;
            args.into_iter().map(String::into_bytes).collect()
        }
        ArgvMode::Staged => manifest
            .args_from_named(&draft.args)
            .map_err(|error| of_arg(&error))?,
    };
    let requested = limit_args(&draft.limits)?;
    if draft.sample().is_none() {
        return Err(of_limit(
            "recompute",
            "the sample size is neither a number nor all".to_owned(),
        ));
    }
    let seed = match draft.seed.trim() {
        "" => "0",
        seed => seed,
    };
    Ok(JobRequest {
        module_sha256: program.module_sha256,
        manifest_sha256: program.manifest_sha256,
        argv_mode: manifest.argv_mode,
        args,
        common_sha256: common.map_or(Digest::NONE, Digest::of),
        files: draft.has_files(),
        trust: draft.trust,
        policy: draft
            .chosen_policy()
            .map_err(|error| PageError::new(ErrorCode::Policy, error))?,
        referee_allowed: draft.referee,
        reuse,
        limits: job_request::limits(manifest.limits, &requested),
        seed: job_request::seed(seed).map_err(|error| of_limit("seed", error))?,
        deadline_ms: UnixMs(0),
    })
}

/// Error for an invalid argument, with its name.
pub(super) fn of_arg(error: &ArgError) -> PageError {
    let (code, arg) = match error {
        ArgError::Missing { name, .. } => (ErrorCode::NoArg, Some(name.clone())),
        ArgError::Value { name, .. } => (ErrorCode::Args, Some(name.clone())),
        ArgError::Unknown { .. } | ArgError::Twice { .. } => (ErrorCode::Args, None),
    };
    PageError {
        arg,
        ..PageError::new(code, error.to_string())
    }
}

fn of_draft(error: DraftError<PageError>) -> PageError {
    match error {
        DraftError::Host(error) => error,
        DraftError::NotLoaded(end) => PageError::new(ErrorCode::Guest, end.stderr),
        DraftError::Function(error) => of_function(&error),
        DraftError::Types(error) => values::of_types(error),
        DraftError::UnusedTypes => values::of_types(TypeError::NoTable),
    }
}

pub(super) fn of_function(error: &FunctionError) -> PageError {
    let (code, cause) = match error {
        FunctionError::NoTable(found) => {
            let (found, needed) = (found.to_string(), TABLE_SPLIT.to_string());
            (ErrorCode::Split, Some(Cause::OtherSplit { found, needed }))
        }
        FunctionError::TooOld { .. } => (ErrorCode::Job, Some(Cause::OldProgram)),
        FunctionError::OwnArg(_) => (ErrorCode::Job, None),
    };
    PageError::new(code, error.to_string()).caused_by(cause)
}

/// Parses the limits that the user typed.
pub(super) fn limit_args(limits: &LimitsDraft) -> Result<Vec<LimitArg>, PageError> {
    let args = limits.named().map(|(name, value)| {
        format!("{name}={value}")
            .parse::<LimitArg>()
            .map_err(|error| of_limit(name, error))
    });
    args.collect()
}

/// Error for an invalid limit or seed, with its name.
fn of_limit(name: &str, detail: String) -> PageError {
    PageError {
        arg: Some(name.to_owned()),
        ..PageError::new(ErrorCode::Limits, detail)
    }
}
