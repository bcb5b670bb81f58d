//! Cuts the input of a draft into tasks.

use super::compiling::CompilingCache;
use super::script::ScriptCache;
use super::values::SurveyCache;
use crate::submitter::api::Api;
use crate::submitter::chunks::{no_header_row, too_many_tasks};
use crate::submitter::files::CutFiles;
use crate::submitter::labels::DraftLabels;
use crate::submitter::program::ChosenProgram;
use crate::submitter::split_cache::{FilesOrText, SplitCache};
use crate::submitter::version::{Version, VersionCache};
use page_protocol::submit::{
    Cause, Draft, ErrorCode, InputDraft, PageError, PreviewTask, SplitFacts, TaskEstimate,
};
use shared::job::Limits;
use shared::job::leaf::{Leaf, RangeInput, range_line};
use shared::job::split::{Counts, SplitSpec};
use shared::program::manifest::AcceptedSplits;
use shared::program::notes::check_range;
use std::num::NonZero;
use std::rc::Rc;
use submitter::input::{ChoiceError, choose_range, choose_split};
use submitter::trial::TrialInput;
use submitter_core::input::ReadOptions;
use submitter_core::sizing::RangeList;
use web_sys::Blob;

/// Characters of each task in a preview.
const PREVIEW_CHARS: usize = 240;

/// Tasks in a preview.
pub(in crate::submitter) const PREVIEW_TASKS: usize = 3;

/// An input that is split into tasks.
#[derive(Debug, Clone)]
pub(in crate::submitter) enum PreparedInput {
    Chunks(CutFiles),
    Range(RangeInput),
    Source(Version),
}

impl PreparedInput {
    /// How the data is cut, if there is some.
    pub(in crate::submitter) fn split(&self) -> Option<&SplitSpec> {
        match self {
            Self::Chunks(cut) if !cut.files.blobs.is_empty() => Some(&cut.files.split),
            Self::Source(version) => Some(&version.split),
            Self::Chunks(_) | Self::Range(_) => None,
        }
    }
}

/// The last inputs, which are not read again for each change of the draft.
#[derive(Debug, Default)]
pub(in crate::submitter) struct InputCaches {
    files: SplitCache,
    /// The same files, cut by a number of lines. Sizing needs both cuts.
    counted: SplitCache,
    versions: VersionCache,
    pub(super) survey: SurveyCache,
    pub(super) script: ScriptCache,
    pub(super) compiling: CompilingCache,
}

#[derive(Debug)]
pub(super) struct DraftInput<'a> {
    pub(super) draft: &'a Draft,
    pub(super) program: &'a ChosenProgram,
    /// Those of the program, with the default for this draft.
    pub(super) splits: AcceptedSplits,
    pub(super) files: Vec<Blob>,
    pub(super) labels: Option<DraftLabels>,
    pub(super) options: ReadOptions,
}

impl DraftInput<'_> {
    /// `on_progress` gets the bytes done and the total, and returns whether to continue.
    pub(super) async fn cut(
        self,
        api: &Api,
        caches: &InputCaches,
        on_progress: impl Fn(u64, u64) -> bool,
    ) -> Result<(PreparedInput, SplitFacts, Rc<TrialInput>), PageError> {
        let Self { draft, program, .. } = self;
        let (limits, splits) = (&api.status().limits, &self.splits);
        let (data, split) = match &draft.input {
            InputDraft::Range { start, end, chunk } => {
                check_header_row(draft, false)?;
                // Only sizing writes counts that change.
                let list = RangeList::of(&program.manifest, program.picture_notes().is_some());
                let counts = chunk
                    .parse::<Counts>()
                    .ok()
                    .filter(|_| list != RangeList::Never);
                let chunk = counts
                    .as_ref()
                    .map_or_else(|| chunk.clone(), |all| all.first().to_string());
                let range = range_of(start, end, &chunk, splits, limits.tasks)?;
                fits_args(range, program, draft)?;
                let mut first = TrialInput::of_range(range);
                first.range_list = list;
                let counts = counts.unwrap_or(range.chunk.into());
                if counts.chunks(range.end.abs_diff(range.start)) > u64::from(limits.tasks) {
                    return Err(too_many_tasks(limits.tasks));
                }
                let Some((text, split)) = counts.list_range(range) else {
                    return Ok((
                        PreparedInput::Range(range),
                        range_facts(range),
                        Rc::new(first),
                    ));
                };
                let text = FilesOrText::Text(text);
                let cutting = caches.counted.cut(
                    text,
                    split,
                    ReadOptions::default(),
                    None,
                    limits,
                    on_progress,
                );
                let (cut, facts, _) = cutting.await?;
                return Ok((PreparedInput::Chunks(cut), facts, Rc::new(first)));
            }
            InputDraft::Source { source } => {
                check_header_row(draft, false)?;
                let finding = caches
                    .versions
                    .find(api, source.trim(), &program.manifest.splits);
                let (version, facts, first) = finding.await?;
                return Ok((PreparedInput::Source(version), facts, first));
            }
            InputDraft::Files { split } => {
                (FilesOrText::Files(self.files), split_of(split, splits)?)
            }
            InputDraft::Text { text, .. } if text.is_empty() => {
                return Err(PageError::new(ErrorCode::NoInput, "there is no text yet"));
            }
            InputDraft::Text { text, split } => {
                (FilesOrText::Text(text.clone()), split_of(split, splits)?)
            }
            InputDraft::Parameters => {
                let runs_once = !draft.task_files.is_empty() && draft.own_function().is_none();
                if !draft.has_sweep() && !runs_once {
                    return Err(PageError::new(
                        ErrorCode::NoInput,
                        "there are no parameters yet",
                    ));
                }
                (FilesOrText::Neither, SplitSpec::Files)
            }
        };
        let cache = if split.count().is_some() {
            &caches.counted
        } else {
            &caches.files
        };
        check_header_row(draft, matches!(split, SplitSpec::Csv { .. }))?;
        let cutting = cache.cut(data, split, self.options, self.labels, limits, on_progress);
        let (cut, facts, first) = cutting.await?;
        Ok((PreparedInput::Chunks(cut), facts, first))
    }
}

/// A header row needs a table as input or as parameters.
fn check_header_row(draft: &Draft, is_input_table: bool) -> Result<(), PageError> {
    if draft.header_row.trim().is_empty() || is_input_table || draft.sweep_file.is_some() {
        return Ok(());
    }
    Err(no_header_row())
}

/// Parses the split that the user typed. An empty text means the default.
fn split_of(text: &str, splits: &AcceptedSplits) -> Result<SplitSpec, PageError> {
    let named = typed(text).map(str::parse::<SplitSpec>).transpose();
    let named = named.map_err(|error| wrong(error.to_string(), Cause::Split))?;
    choose_split(splits, named).map_err(|error| of_choice(&error))
}

fn range_of(
    start: &str,
    end: &str,
    chunk: &str,
    splits: &AcceptedSplits,
    max_tasks: u32,
) -> Result<RangeInput, PageError> {
    let (Some(start), Some(end)) = (typed(start), typed(end)) else {
        let detail = "say from which number to which";
        return Err(PageError::new(ErrorCode::NoInput, detail));
    };
    let range = format!("{start}..{end}").parse();
    let range = range.map_err(|error| wrong(error, Cause::Range))?;
    let chunk = typed(chunk).map(str::parse::<NonZero<u64>>).transpose();
    let chunk = chunk.map_err(|_| of_choice(&ChoiceError::NoChunk))?;
    choose_range(splits, range, chunk.map(NonZero::get), max_tasks)
        .map_err(|error| of_choice(&error))
}

/// The text of a field, unless it is empty.
fn typed(field: &str) -> Option<&str> {
    Some(field.trim()).filter(|text| !text.is_empty())
}

fn of_choice(error: &ChoiceError) -> PageError {
    let cause = match error {
        ChoiceError::NoSplit | ChoiceError::SplitRefused(_) => Cause::Split,
        ChoiceError::NoChunk | ChoiceError::RangeRefused => Cause::Range,
        ChoiceError::TooManyTasks { .. } => Cause::TooManyTasks,
    };
    wrong(error.to_string(), cause)
}

fn wrong(detail: String, cause: Cause) -> PageError {
    PageError::new(ErrorCode::Split, detail).caused_by(cause)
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

fn range_facts(range: RangeInput) -> SplitFacts {
    let task = |leaf| match leaf {
        Leaf::Range { start, end } => Some(preview(range_line(start, end).as_bytes())),
        Leaf::Chunk { .. } | Leaf::Subset { .. } => None,
    };
    SplitFacts {
        task_count: range.task_count().unwrap_or(0),
        first: range
            .leaves()
            .take(PREVIEW_TASKS)
            .filter_map(task)
            .collect(),
        ..empty_facts(format!("range:{}", range.chunk))
    }
}

/// Facts about an input with this split and no tasks yet.
pub(in crate::submitter) fn empty_facts(split: String) -> SplitFacts {
    SplitFacts {
        task_count: 0,
        total_bytes: 0,
        longest_bytes: 0,
        first: Vec::new(),
        first_rows: None,
        split,
        source: None,
        notes: Vec::new(),
        values: None,
        pace: TaskEstimate::default(),
        limits: Limits::default(),
        loads_code: false,
        not_compiled: None,
    }
}

pub(in crate::submitter) fn preview(chunk: &[u8]) -> PreviewTask {
    let beginning = chunk.get(..PREVIEW_CHARS * 4).unwrap_or(chunk);
    let text = String::from_utf8_lossy(beginning);
    PreviewTask {
        bytes: chunk.len() as u64,
        beginning: text.chars().take(PREVIEW_CHARS).collect(),
    }
}
