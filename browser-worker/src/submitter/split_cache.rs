//! Cache of the last split files. A draft changes more often than its input, which should not be
//! read and hashed again each time.

use super::chunks::{self, of_reading, too_many_tasks};
use super::files::{CutFiles, Files};
use super::labels::{DraftLabels, sort_by_path};
use super::prepare::{PREVIEW_TASKS, empty_facts, preview};
use gloo_timers::future::TimeoutFuture;
use js_sys::Array;
use page_protocol::submit::{ErrorCode, PageError, PreviewTask, SplitFacts};
use shared::api::status::ServerLimits;
use shared::job::split::SplitSpec;
use std::cell::RefCell;
use std::rc::Rc;
use submitter::input::{TaskInput, leaf_of};
use submitter::trial::TrialInput;
use submitter_core::input::ReadOptions;
use submitter_core::output_tree::label_text;
use web_sys::Blob;

/// Let other work run after hashing this many bytes.
const YIELD_EVERY_BYTES: u64 = 8 << 20;

/// The last input, and the tasks that it gave.
#[derive(Debug, Default)]
pub(super) struct SplitCache(RefCell<Option<(FilesOrText, Cut)>>);

#[derive(Debug, Clone, PartialEq)]
pub(super) enum FilesOrText {
    Files(Vec<Blob>),
    Text(String),
    /// Tasks have only their labels.
    Neither,
}

/// The tasks, facts about them for the page, and the input of the first ones.
type Cut = (CutFiles, SplitFacts, Rc<TrialInput>);

impl SplitCache {
    /// Splits an input, or returns the cached tasks of the same input and split. `on_progress` gets
    /// the bytes done and the total, and returns whether to continue.
    pub(super) async fn cut(
        &self,
        input: FilesOrText,
        split: SplitSpec,
        options: ReadOptions,
        labels: Option<DraftLabels>,
        limits: &ServerLimits,
        on_progress: impl Fn(u64, u64) -> bool,
    ) -> Result<Cut, PageError> {
        if let Some((last, cut)) = &*self.0.borrow()
            && *last == input
            && cut.0.files.split == split
            && cut.0.files.options == options
            && cut.0.files.labels == labels
        {
            return Ok(cut.clone());
        }
        let mut blobs = match &input {
            FilesOrText::Neither => Vec::new(),
            FilesOrText::Files(blobs) if blobs.is_empty() => {
                return Err(PageError::new(ErrorCode::NoInput, "no file is chosen"));
            }
            FilesOrText::Files(blobs) => blobs.clone(),
            FilesOrText::Text(text) => {
                let blob = Blob::new_with_str_sequence(&Array::of1(&text.as_str().into()));
                let too_long = |_| PageError::new(ErrorCode::Browser, "the text is too long");
                vec![blob.map_err(too_long)?]
            }
        };
        if labels.is_some() {
            sort_by_path(&mut blobs)?;
        }
        let files = Files {
            blobs,
            split,
            options,
            is_unchanged: false,
            labels,
        };
        let made = cut(files, limits, on_progress).await?;
        self.0.replace(Some((input, made.clone())));
        Ok(made)
    }
}

async fn cut(
    files: Files,
    limits: &ServerLimits,
    on_progress: impl Fn(u64, u64) -> bool,
) -> Result<Cut, PageError> {
    let total: u64 = files.blobs.iter().map(chunks::len).sum();
    let mut inputs = files.tasks(limits.chunk_bytes)?;
    let mut facts = empty_facts(files.split.to_string());
    let (mut leaves, mut first) = (Vec::new(), None::<TrialInput>);
    let mut yield_at = YIELD_EVERY_BYTES;
    while let Some(task) = inputs.next().transpose().map_err(of_reading)? {
        let len = task.bytes.len() as u64;
        leaves.push(leaf_of(&task.bytes));
        if leaves.len() > limits.tasks as usize {
            return Err(too_many_tasks(limits.tasks));
        }
        facts.task_count = facts.task_count.saturating_add(1);
        facts.total_bytes = facts.total_bytes.saturating_add(len);
        facts.longest_bytes = facts.longest_bytes.max(len);
        if facts.first.len() < PREVIEW_TASKS {
            facts
                .first
                .push(preview_task(&task, !files.blobs.is_empty()));
        }
        match &mut first {
            Some(input) => input.add(&task),
            None => first = Some(TrialInput::of_first(files.split.clone(), task)),
        }
        if facts.total_bytes >= yield_at {
            yield_at = facts.total_bytes.saturating_add(YIELD_EVERY_BYTES);
            TimeoutFuture::new(0).await;
            if !on_progress(inputs.bytes_read(), total) {
                return Err(PageError::new(ErrorCode::Stopped, "another draft came"));
            }
        }
    }
    facts.notes = inputs.notes().list();
    let leaves = leaves.into();
    let first = first.expect("an input without tasks is an error");
    Ok((CutFiles { files, leaves }, facts, Rc::new(first)))
}

/// Shows a label in words, above the data if the job has some.
fn preview_task(task: &TaskInput, has_data: bool) -> PreviewTask {
    let mut shown = preview(&task.bytes);
    if let (Some(label), data) = task.parts() {
        shown.beginning = label_text(&label);
        if has_data {
            shown.beginning = format!("{}\n{}", shown.beginning, preview(data).beginning);
        }
    }
    shown
}
