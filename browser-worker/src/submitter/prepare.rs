//! Turns a draft into tasks: checks all fields, then splits and hashes the input.

use super::api::Api;
use super::chunks;
use super::files::CutFiles;
use super::listing;
use super::program::ChosenProgram;
use super::split_cache::{FilesOrText, SplitCache};
use super::trial_input::TrialInput;
use super::version::{Version, VersionCache};
use shared::api::status::{ServerLimits, Status};
use shared::ids::{Digest, JobId, JobNonce, SubmitterKey, UnixMs};
use shared::job::input::{InputNotes, SHARED_FILE, note_unchanged};
use shared::job::leaf::{Leaf, RangeInput, range_line};
use shared::job::split::SplitSpec;
use shared::job::{ArgvMode, Job, ReuseMode};
use shared::page::submit::{
    Cause, Draft, ErrorCode, InputDraft, LimitsDraft, ListingDraft, PageError, PreviewTask,
    SplitFacts, TaskEstimate,
};
use shared::program::function::{FunctionError, FunctionNeeds, TABLE_SPLIT};
use shared::program::manifest::{ArgError, DefaultSplit};
use shared::program::notes::check_range;
use shared::submitter::job_request::{self, JobRequest, LimitArg, Tasks};
use shared::submitter::time_estimate::{Cut, TrialRun};
use shared::vote::outcome::{self, Outcome};
use std::rc::Rc;
use web_sys::Blob;

/// Characters of each task in a preview.
const PREVIEW_CHARS: usize = 240;

/// Tasks in a preview.
pub(super) const PREVIEW_TASKS: usize = 3;

/// A draft that can be submitted.
#[derive(Debug)]
pub(super) struct Prepared {
    pub(super) program: Rc<ChosenProgram>,
    pub(super) request: JobRequest,
    pub(super) input: PreparedInput,
    pub(super) common: Option<Vec<u8>>,
    pub(super) title: String,
    /// What everybody may see of the job.
    pub(super) listing: ListingDraft,
    pub(super) facts: SplitFacts,
    pub(super) trial_input: TrialInput,
}

/// An input that is split into tasks.
#[derive(Debug, Clone)]
pub(super) enum PreparedInput {
    Chunks(CutFiles),
    Range(RangeInput),
    Source(Version),
}

/// The last inputs, which are not read again for each change of the draft.
#[derive(Debug, Default)]
pub(super) struct InputCaches {
    pub(super) files: SplitCache,
    pub(super) versions: VersionCache,
}

/// Program and files of a draft.
#[derive(Debug, Clone)]
pub(super) struct Material {
    pub(super) program: Option<Rc<ChosenProgram>>,
    pub(super) files: Vec<Blob>,
    pub(super) common: Option<Blob>,
}

impl Prepared {
    /// Checks the draft, then splits and hashes the input. `on_progress` gets the bytes done and
    /// the total, and returns whether to continue.
    pub(super) async fn make(
        api: &Api,
        draft: &Draft,
        material: Material,
        caches: &InputCaches,
        on_progress: impl Fn(u64, u64) -> bool,
    ) -> Result<Self, PageError> {
        let limits = api.status().limits;
        let program = material
            .program
            .ok_or_else(|| PageError::new(ErrorCode::NoProgram, "no program is chosen"))?;
        let common = match (draft.own_function(), &material.common) {
            (Some(function), _) if function.trim().is_empty() => {
                return Err(PageError::new(ErrorCode::NoArg, "there is no function yet"));
            }
            (Some(function), _) => Some(function.as_bytes().to_vec()),
            (None, Some(blob)) => Some(chunks::whole(blob, limits.chunk_bytes).await?),
            (None, None) => None,
        };
        let reuse = ReuseMode::on(&api.status().ledger_features, draft.fresh);
        let request = request_of(draft, &program, common.as_deref(), reuse)?;
        let needs = FunctionNeeds::of(&program.manifest, &request.args, common.as_deref());
        let (input, facts, trial_input) = match &draft.input {
            InputDraft::Range { start, end, chunk } => {
                let range = range_of(start, end, chunk, &program, &limits)?;
                fits_args(range, &program, draft)?;
                let (facts, first) = range_facts(range);
                (PreparedInput::Range(range), facts, first)
            }
            InputDraft::Files { split } => {
                let split = split_of(split, &program, needs)?;
                let files = FilesOrText::Files(material.files);
                let cutting = caches.files.cut(files, split, &limits, on_progress);
                let (cut, facts, first) = cutting.await?;
                (PreparedInput::Chunks(cut), facts, first)
            }
            InputDraft::Text { text, .. } if text.is_empty() => {
                return Err(PageError::new(ErrorCode::NoInput, "there is no text yet"));
            }
            InputDraft::Text { text, split } => {
                let split = split_of(split, &program, needs)?;
                let text = FilesOrText::Text(text.clone());
                let cutting = caches.files.cut(text, split, &limits, on_progress);
                let (cut, facts, first) = cutting.await?;
                (PreparedInput::Chunks(cut), facts, first)
            }
            InputDraft::Source { source } => {
                let accepted = &program.manifest.splits;
                let finding = caches.versions.find(api, source.trim(), accepted);
                let (version, facts, first) = finding.await?;
                (PreparedInput::Source(version), facts, first)
            }
        };
        let mut prepared = Self {
            program,
            request,
            input,
            common,
            title: draft.title.trim().to_owned(),
            listing: draft.listing.clone(),
            facts,
            trial_input,
        };
        prepared.complete_args(needs)?;
        // Check the rules for signed jobs early, with a placeholder for the key. There may be no
        // key yet.
        let job = prepared.job(SubmitterKey([1; 32]), JobNonce([0; 16]));
        job.check()
            .map_err(|error| PageError::new(ErrorCode::Job, error.to_string()))?;
        let draws = prepared.program.draws(&job);
        prepared.listing.shown = prepared.listing.shown.of_job(draws);
        let listing = listing::make(
            JobId([0; 32]),
            UnixMs(0),
            &prepared.title,
            &prepared.listing,
        );
        // A missing title does not keep the user from testing the draft.
        if let Err(error) = listing
            && !error.is_missing()
        {
            return Err(error);
        }
        prepared.facts.pace = prepared.pace(api.status(), None);
        if let Some(common) = &prepared.common {
            let mut notes = InputNotes::default();
            note_unchanged(SHARED_FILE, common, &mut notes);
            prepared.facts.notes.extend(notes.list());
        }
        Ok(prepared)
    }

    /// Tells the program of a function about the seed and the split.
    fn complete_args(&mut self, needs: FunctionNeeds) -> Result<(), PageError> {
        let split = self.facts.split.parse().ok();
        let (args, seed) = (&mut self.request.args, self.request.seed);
        let completed = needs.complete_args(&self.program.manifest, args, seed, split.as_ref());
        completed.map_err(|error| match &error {
            FunctionError::NoTable(found) => {
                let cause = Cause::OtherSplit {
                    found: found.to_string(),
                    needed: TABLE_SPLIT.to_string(),
                };
                PageError::new(ErrorCode::Split, error.to_string()).caused_by(cause)
            }
            FunctionError::TooOld { .. } => {
                PageError::new(ErrorCode::Job, error.to_string()).caused_by(Cause::OldProgram)
            }
            FunctionError::OwnArg(_) => PageError::new(ErrorCode::Job, error.to_string()),
        })
    }

    /// The job to be signed.
    pub(super) fn job(&self, key: SubmitterKey, nonce: JobNonce) -> Job {
        let tasks = match &self.input {
            PreparedInput::Chunks(cut) => Tasks::Chunks(&cut.leaves, &cut.files.split),
            PreparedInput::Range(range) => Tasks::Range(*range),
            PreparedInput::Source(version) => Tasks::Source(version.id, &version.source),
        };
        self.request.job(nonce, key, tasks)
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
        // The owner of shared data has chosen how it is cut.
        let is_changeable = !matches!(self.input, PreparedInput::Source(_));
        TaskEstimate {
            task_ms,
            advice: advice.filter(|_| is_changeable),
        }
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
            let lines = draft.plain_args.lines();
            lines.map(|line| line.as_bytes().to_vec()).collect()
        }
        ArgvMode::Staged => manifest
            .args_from_named(&draft.args)
            .map_err(|error| of_arg(&error))?,
    };
    let requested = limit_args(&draft.limits)?;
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
        files: false,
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

/// Parses the split that the user typed. An empty text means the program's default.
fn split_of(
    text: &str,
    program: &ChosenProgram,
    needs: FunctionNeeds,
) -> Result<SplitSpec, PageError> {
    let wrong = |detail: String| PageError::new(ErrorCode::Split, detail).caused_by(Cause::Split);
    let split = match (text.trim(), needs.default_split(&program.manifest)) {
        ("", DefaultSplit::Data(split)) => split,
        ("", DefaultSplit::Range { .. }) => {
            return Err(wrong("say how the input is cut".into()));
        }
        (text, _) => text
            .parse::<SplitSpec>()
            .map_err(|error| wrong(error.to_string()))?,
    };
    if program.manifest.splits.takes(&split) {
        return Ok(split);
    }
    Err(wrong(format!(
        "the program does not take the split {split}"
    )))
}

fn range_of(
    start: &str,
    end: &str,
    chunk: &str,
    program: &ChosenProgram,
    limits: &ServerLimits,
) -> Result<RangeInput, PageError> {
    let wrong = |detail: String| PageError::new(ErrorCode::Split, detail).caused_by(Cause::Range);
    if !program.manifest.splits.takes_range() {
        return Err(wrong("the program does not take a range".into()));
    }
    if start.trim().is_empty() || end.trim().is_empty() {
        let detail = "say from which number to which";
        return Err(PageError::new(ErrorCode::NoInput, detail));
    }
    let range = format!("{}..{}", start.trim(), end.trim());
    let range: job_request::RangeArg = range.parse().map_err(wrong)?;
    let chunk = match (chunk.trim(), &program.manifest.splits.default) {
        ("", DefaultSplit::Range { chunk }) => *chunk,
        (text, _) => text
            .parse()
            .ok()
            .filter(|chunk| *chunk > 0)
            .ok_or_else(|| wrong("say how many numbers a task gets".into()))?,
    };
    let range = RangeInput {
        start: range.start,
        end: range.end,
        chunk,
    };
    match range.task_count() {
        Some(count) if count <= limits.tasks => Ok(range),
        _ => {
            let detail = format!(
                "it comes to more than {} tasks: give each more numbers",
                limits.tasks
            );
            Err(PageError::new(ErrorCode::Split, detail).caused_by(Cause::TooManyTasks))
        }
    }
}

/// Refuses a range that is larger than the program's arguments allow. Some of its tasks would fail.
fn fits_args(range: RangeInput, program: &ChosenProgram, draft: &Draft) -> Result<(), PageError> {
    let facts = program.facts();
    let whole = facts.whole_range_end(&draft.args);
    check_range(&facts.range_end, whole, range).map_err(|detail| {
        let cause = whole.map(|end| Cause::LongRange { end });
        PageError::new(ErrorCode::Split, detail).caused_by(cause)
    })
}

fn range_facts(range: RangeInput) -> (SplitFacts, TrialInput) {
    let line = |leaf| match leaf {
        Leaf::Range { start, end } => range_line(start, end),
        Leaf::Chunk { .. } | Leaf::Subset { .. } => String::new(),
    };
    let lines: Vec<String> = range.leaves().take(PREVIEW_TASKS).map(line).collect();
    let first = lines.first().map_or(&[][..], |line| line.as_bytes());
    let first = TrialInput::of_first(first);
    let tasks = lines.into_iter().map(|line| preview(line.as_bytes()));
    let facts = SplitFacts {
        task_count: range.task_count().unwrap_or(0),
        total_bytes: 0,
        longest_bytes: 0,
        first: tasks.collect(),
        split: format!("range:{}", range.chunk),
        source: None,
        notes: Vec::new(),
        pace: TaskEstimate::default(),
    };
    (facts, first)
}

pub(super) fn preview(chunk: &[u8]) -> PreviewTask {
    let beginning = chunk.get(..PREVIEW_CHARS * 4).unwrap_or(chunk);
    let text = String::from_utf8_lossy(beginning);
    PreviewTask {
        bytes: chunk.len() as u64,
        beginning: text.chars().take(PREVIEW_CHARS).collect(),
    }
}
