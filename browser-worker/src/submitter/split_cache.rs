//! Cache of the last split files. A draft changes more often than its input, which should not be
//! read and hashed again each time.

use super::chunks::{self, Chunks};
use super::files::{CutFiles, Files};
use super::prepare::{PREVIEW_TASKS, preview};
use super::trial_input::TrialInput;
use gloo_timers::future::TimeoutFuture;
use js_sys::Array;
use shared::api::status::ServerLimits;
use shared::ids::Digest;
use shared::job::leaf::Leaf;
use shared::job::split::SplitSpec;
use shared::page::submit::{Cause, ErrorCode, PageError, SplitFacts, TaskEstimate};
use std::cell::RefCell;
use web_sys::Blob;

/// Let other work run after reading this many bytes.
const YIELD_EVERY_BYTES: u64 = 8 << 20;

/// The last input, its split, and the tasks that it gave.
#[derive(Debug, Default)]
pub(super) struct SplitCache(RefCell<Option<(FilesOrText, SplitSpec, Cut)>>);

#[derive(Debug, Clone, PartialEq)]
pub(super) enum FilesOrText {
    Files(Vec<Blob>),
    Text(String),
}

/// The tasks, facts about them for the page, and the input of the first ones.
type Cut = (CutFiles, SplitFacts, TrialInput);

impl SplitCache {
    /// Splits an input, or returns the cached tasks of the same input and split. `on_progress` gets
    /// the bytes done and the total, and returns whether to continue.
    pub(super) async fn cut(
        &self,
        input: FilesOrText,
        split: SplitSpec,
        limits: &ServerLimits,
        on_progress: impl Fn(u64, u64) -> bool,
    ) -> Result<Cut, PageError> {
        if let Some((last, last_split, cut)) = &*self.0.borrow()
            && *last == input
            && *last_split == split
        {
            return Ok(cut.clone());
        }
        let blobs = match &input {
            FilesOrText::Files(blobs) => blobs.clone(),
            FilesOrText::Text(text) => {
                let blob = Blob::new_with_str_sequence(&Array::of1(&text.as_str().into()));
                let too_long = |_| PageError::new(ErrorCode::Browser, "the text is too long");
                vec![blob.map_err(too_long)?]
            }
        };
        let made = cut(blobs, split.clone(), limits, on_progress).await?;
        self.0.replace(Some((input, split, made.clone())));
        Ok(made)
    }
}

async fn cut(
    blobs: Vec<Blob>,
    split: SplitSpec,
    limits: &ServerLimits,
    on_progress: impl Fn(u64, u64) -> bool,
) -> Result<Cut, PageError> {
    if blobs.is_empty() {
        return Err(PageError::new(ErrorCode::NoInput, "no file is chosen"));
    }
    let total: u64 = blobs.iter().map(chunks::len).sum();
    let mut chunks = Chunks::new(blobs.clone(), &split, limits.chunk_bytes)?;
    let mut facts = SplitFacts {
        task_count: 0,
        total_bytes: 0,
        longest_bytes: 0,
        first: Vec::new(),
        split: split.to_string(),
        source: None,
        notes: Vec::new(),
        pace: TaskEstimate::default(),
    };
    let (mut leaves, mut first, mut second) = (Vec::new(), Vec::new(), None);
    let mut yield_at = YIELD_EVERY_BYTES;
    while let Some(chunk) = chunks.next()? {
        let len = chunk.len() as u64;
        leaves.push(Leaf::Chunk {
            sha256: Digest::of(&chunk),
            len,
        });
        if leaves.len() > limits.tasks as usize {
            let detail = format!("the input comes to more than {} tasks", limits.tasks);
            return Err(PageError::new(ErrorCode::Split, detail).caused_by(Cause::TooManyTasks));
        }
        facts.task_count = facts.task_count.saturating_add(1);
        facts.total_bytes = facts.total_bytes.saturating_add(len);
        facts.longest_bytes = facts.longest_bytes.max(len);
        if facts.first.len() < PREVIEW_TASKS {
            facts.first.push(preview(&chunk));
        }
        match leaves.len() {
            1 => first = chunk,
            2 => second = Some(chunk.into()),
            _ => {}
        }
        if chunks.bytes_read() >= yield_at {
            yield_at = chunks.bytes_read().saturating_add(YIELD_EVERY_BYTES);
            TimeoutFuture::new(0).await;
            if !on_progress(chunks.bytes_read(), total) {
                return Err(PageError::new(ErrorCode::Stopped, "another draft came"));
            }
        }
    }
    let places = std::mem::take(&mut chunks.places);
    facts.notes = chunks.notes();
    let files = Files {
        blobs,
        split,
        is_unchanged: false,
    };
    let leaves = leaves.into();
    let trial_input = TrialInput {
        first: first.into(),
        second,
        places,
    };
    Ok((CutFiles { files, leaves }, facts, trial_input))
}
