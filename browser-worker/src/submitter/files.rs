//! Files of an upload. They are cut again while they are uploaded, so that they are never in memory
//! as a whole.

use super::chunks::Chunks;
use super::labels::Labels;
use futures_util::{Stream, stream};
use shared::job::leaf::Leaf;
use shared::job::split::SplitSpec;
use shared::page::submit::{Cause, ErrorCode, PageError};
use std::cell::Cell;
use std::rc::Rc;
use submitter::error::ClientError;
use submitter::upload::{Chunk, SubmitError};
use web_sys::Blob;

/// Progress is told after each of these parts of an upload.
const PROGRESS_PARTS: u64 = 256;

/// Files, and how they are cut.
#[derive(Debug, Clone)]
pub(super) struct Files {
    pub(super) blobs: Vec<Blob>,
    pub(super) split: SplitSpec,
    /// Whether the upload was started by a version that did not convert files.
    pub(super) is_unchanged: bool,
    /// Set in a job with files.
    pub(super) labels: Option<Labels>,
}

/// Reads the inputs of tasks: the chunks, with their labels if they have some.
pub(super) struct TaskInputs {
    /// `None` if tasks have only labels.
    pub(super) chunks: Option<Chunks>,
    labels: Option<Labels>,
    /// Further tasks for the last chunk.
    ready: Box<dyn Iterator<Item = Vec<u8>>>,
    limit: u64,
}

impl TaskInputs {
    /// An input has at most `limit` bytes.
    pub(super) fn open(files: &Files, limit: u64) -> Result<Self, PageError> {
        let mut inputs = Self {
            chunks: None,
            labels: files.labels.clone(),
            ready: Box::new(std::iter::empty()),
            limit,
        };
        if let Some(labels) = files.labels.as_ref().filter(|_| files.blobs.is_empty()) {
            inputs.ready = Box::new(labels.inputs(String::new(), Vec::new()));
        } else {
            let open = if files.is_unchanged {
                Chunks::unchanged
            } else {
                Chunks::new
            };
            inputs.chunks = Some(open(files.blobs.clone(), &files.split, limit)?);
        }
        Ok(inputs)
    }

    /// The next input, or `None` at the end.
    pub(super) fn next(&mut self) -> Result<Option<Vec<u8>>, PageError> {
        loop {
            if let Some(input) = self.ready.next() {
                let (found, most) = (input.len() as u64, self.limit);
                if found > most {
                    let error = PageError::new(ErrorCode::TooLarge, "an input with its label");
                    return Err(error.caused_by(Cause::LargeFile { found, most }));
                }
                return Ok(Some(input));
            }
            let Some(chunks) = &mut self.chunks else {
                return Ok(None);
            };
            match (chunks.next()?, &self.labels) {
                (Some(chunk), Some(labels)) => {
                    self.ready = Box::new(labels.inputs(chunks.path.clone(), chunk));
                }
                (chunk, _) => return Ok(chunk),
            }
        }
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
    let chunks = files
        .map(|files| TaskInputs::open(files, limit))
        .transpose();
    let mut chunks = chunks.map_err(ClientError::from)?;
    let read = std::iter::from_fn(move || chunks.as_mut()?.next().transpose());
    Ok(stream::iter(read.map(|chunk| {
        let chunk = chunk.map_err(ClientError::from)?;
        Ok(Chunk::new(chunk))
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
