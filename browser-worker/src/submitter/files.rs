//! Files of an upload. They are cut again while they are uploaded, so that they are never in memory
//! as a whole.

use super::chunks::{self, InputBlob, of_reading};
use super::labels::DraftLabels;
use futures_util::{Stream, stream};
use page_protocol::submit::PageError;
use shared::job::leaf::Leaf;
use shared::job::split::SplitSpec;
use std::cell::Cell;
use std::rc::Rc;
use submitter::error::ClientError;
use submitter::input::TaskReader;
use submitter::upload::{Chunk, SubmitError};
use submitter_core::input::ReadOptions;
use web_sys::Blob;

/// Progress is told after each of these parts of an upload.
const PROGRESS_PARTS: u64 = 256;

/// Files, and how they are cut.
#[derive(Debug, Clone)]
pub(super) struct Files {
    pub(super) blobs: Vec<Blob>,
    pub(super) split: SplitSpec,
    /// They also apply to the file of parameters in `labels`.
    pub(super) options: ReadOptions,
    /// Whether the upload was started by a version that did not convert files.
    pub(super) is_unchanged: bool,
    /// Set in a job with files.
    pub(super) labels: Option<DraftLabels>,
}

impl Files {
    /// Reads the inputs of their tasks, each of at most `limit` bytes.
    pub(super) fn tasks(&self, limit: u64) -> Result<TaskReader<InputBlob>, PageError> {
        let labels = self.labels.as_ref().map(|draft| draft.labels.clone());
        let reader = if labels.is_some() && self.blobs.is_empty() {
            TaskReader::without_files()
        } else if self.is_unchanged {
            chunks::read_unchanged(&self.blobs, &self.split, limit)?
        } else {
            let cutter = chunks::cutter(&self.split, limit)?.with_options(self.options);
            chunks::read(&self.blobs, cutter)
        };
        Ok(reader.with_labels(labels, limit))
    }
}

/// Files with the hashes of their chunks.
#[derive(Debug, Clone)]
pub(super) struct CutFiles {
    pub(super) files: Files,
    pub(super) leaves: Rc<[Leaf]>,
}

/// Reads files chunk by chunk. Without files there are no chunks. Chunks have at most `limit`
/// bytes.
pub(super) fn read_chunks(
    files: Option<&Files>,
    limit: u64,
) -> Result<impl Stream<Item = Result<Chunk, SubmitError>> + use<>, SubmitError> {
    let tasks = files.map(|files| files.tasks(limit)).transpose();
    let tasks = tasks.map_err(ClientError::from)?.into_iter().flatten();
    Ok(stream::iter(tasks.map(|task| {
        let task = task.map_err(of_reading).map_err(ClientError::from)?;
        Ok(Chunk::new(task.bytes))
    })))
}

/// Counts the bytes of an upload and tells them in steps.
pub(super) struct Progress<F> {
    total: u64,
    done: Cell<u64>,
    told: Cell<u64>,
    /// Gets the bytes done and the total.
    tell: F,
}

impl<F: Fn(u64, u64)> Progress<F> {
    pub(super) const fn new(total: u64, tell: F) -> Self {
        Self {
            total,
            done: Cell::new(0),
            told: Cell::new(0),
            tell,
        }
    }

    /// Begins a round, in which all chunks are read.
    pub(super) fn begin(&self) {
        self.done.set(0);
        self.told.set(0);
        (self.tell)(0, self.total);
    }

    /// Counts a chunk that is uploaded or needs no upload.
    pub(super) fn add(&self, len: u64) {
        let done = self.done.get().saturating_add(len);
        self.done.set(done);
        let since = done.saturating_sub(self.told.get());
        if done == self.total || since >= self.total / PROGRESS_PARTS {
            self.told.set(done);
            (self.tell)(done, self.total);
        }
    }

    /// Tells that nothing is left to upload.
    pub(super) fn end(&self) {
        (self.tell)(self.total, self.total);
    }
}

#[cfg(test)]
mod tests {
    use super::Progress;
    use std::cell::RefCell;

    #[test]
    fn progress_is_told_in_steps_and_at_the_end() {
        let told = RefCell::new(Vec::new());
        let progress = Progress::new(2560, |done, total| told.borrow_mut().push((done, total)));
        progress.begin();
        for len in [9, 1, 5, 2545] {
            progress.add(len);
        }
        progress.end();
        let expected: [(u64, u64); 4] = [(0, 2560), (10, 2560), (2560, 2560), (2560, 2560)];
        assert_eq!(*told.borrow(), expected);
    }
}
