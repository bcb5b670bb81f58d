//! The input of a function on values: reads the options for its columns, and surveys it.

use super::PreparedInput;
use crate::submitter::api::Api;
use crate::submitter::chunks::{self, InputBlob, of_reading};
use crate::submitter::files::Files;
use crate::submitter::labels::type_choices;
use crate::submitter::version::Version;
use gloo_timers::future::TimeoutFuture;
use page_protocol::submit::{Cause, Draft, ErrorCode, InputDraft, PageError};
use shared::ids::SourceId;
use std::cell::RefCell;
use std::sync::Arc;
use submitter::draft::{InputOptions, InputPlan};
use submitter::input::{Beginning, survey_source, survey_split};
use submitter_core::input::{InputSurvey, PASTED_TEXT, ReadOptions, TypeError};
use web_sys::Blob;

/// Let other work run after reading this many bytes.
const YIELD_EVERY_BYTES: u64 = 4 << 20;

/// The last survey. It does not depend on the function, the size of tasks or the chosen types.
#[derive(Debug, Default)]
pub(in crate::submitter) struct SurveyCache(RefCell<Option<(Surveyed, Arc<InputSurvey>)>>);

#[derive(Debug, PartialEq)]
enum Surveyed {
    /// With the kind of their split.
    Files(Vec<Blob>, &'static str, ReadOptions),
    Source(SourceId),
}

pub(super) fn input_options(draft: &Draft) -> Result<InputOptions, PageError> {
    // The file of a sweep has been read with them.
    let column_types = match draft.sweep_file {
        Some(_) => Vec::new(),
        None => type_choices(&draft.column_types)?,
    };
    let reading = chunks::read_options(&draft.header_row, draft.doubtful_rows, &draft.encoding)?;
    Ok(InputOptions {
        column_types,
        reading,
    })
}

/// `files` are the draft's.
pub(super) fn prefers_table(plan: &InputPlan, draft: &Draft, files: &[Blob]) -> bool {
    match &draft.input {
        InputDraft::Text { text, .. } => plan.prefers_table(&[], || Beginning::of_text(text)),
        InputDraft::Files { .. } => {
            let names: Vec<String> = files.iter().map(chunks::name).collect();
            let head = || Beginning::of_files(files.iter().cloned().map(InputBlob).collect());
            plan.prefers_table(&names, head)
        }
        _ => false,
    }
}

impl SurveyCache {
    pub(super) async fn survey(
        &self,
        api: &Api,
        input: &PreparedInput,
        on_progress: impl Fn(u64, u64) -> bool,
    ) -> Result<Arc<InputSurvey>, PageError> {
        let wanted = match input {
            PreparedInput::Chunks(cut) => {
                let files = &cut.files;
                Surveyed::Files(files.blobs.clone(), files.split.kind(), files.options)
            }
            PreparedInput::Source(version) => Surveyed::Source(version.id),
            PreparedInput::Range(_) => return Err(of_types(TypeError::NoTable)),
        };
        if let Some((last, survey)) = &*self.0.borrow()
            && *last == wanted
        {
            return Ok(Arc::clone(survey));
        }
        let survey = match input {
            PreparedInput::Chunks(cut) => of_files(api, &cut.files, on_progress).await?,
            PreparedInput::Source(version) => of_source(api, version, on_progress).await?,
            PreparedInput::Range(_) => None,
        };
        let stopped = || PageError::new(ErrorCode::Stopped, "another draft came");
        let survey = Arc::new(survey.ok_or_else(stopped)?);
        self.0.replace(Some((wanted, Arc::clone(&survey))));
        Ok(survey)
    }
}

/// `None` if `on_progress` has stopped it.
async fn of_files(
    api: &Api,
    files: &Files,
    on_progress: impl Fn(u64, u64) -> bool,
) -> Result<Option<InputSurvey>, PageError> {
    let (split, limit) = survey_split(&files.split, api.status().limits.chunk_bytes);
    let mut survey = InputSurvey::new(&split, PASTED_TEXT);
    let files = Files {
        split,
        labels: None,
        ..files.clone()
    };
    let total = files.blobs.iter().map(chunks::len).sum();
    let mut tasks = files.tasks(limit)?;
    let mut unyielded = 0;
    while survey.wants_more()
        && let Some(task) = tasks.next().transpose().map_err(of_reading)?
    {
        survey.add(&task.bytes, task.place.as_ref());
        unyielded += task.bytes.len() as u64;
        if unyielded >= YIELD_EVERY_BYTES {
            unyielded = 0;
            TimeoutFuture::new(0).await;
            if !on_progress(tasks.bytes_read(), total) {
                return Ok(None);
            }
        }
    }
    Ok(Some(survey))
}

async fn of_source(
    api: &Api,
    version: &Version,
    on_progress: impl Fn(u64, u64) -> bool,
) -> Result<Option<InputSurvey>, PageError> {
    let mut survey = InputSurvey::new(&version.split, &version.source.label());
    let mut done = 0;
    let on_chunk = |bytes| {
        done += bytes;
        on_progress(done, version.source.bytes)
    };
    let is_complete = survey_source(api, version.id, &mut survey, on_chunk).await?;
    Ok(is_complete.then_some(survey))
}

pub(super) fn of_types(error: TypeError) -> PageError {
    PageError::new(ErrorCode::Split, error.to_string()).caused_by(Cause::Types(Box::new(error)))
}
