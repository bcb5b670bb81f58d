//! Verified outputs. Small ones are in this worker's memory, because a blob for each of 100,000
//! tasks would cost far more than its bytes. Large ones are blobs, which the browser keeps outside
//! this worker, on disk if there are many.

use super::chunks::{blob_of, len};
use crate::fetch::words;
use gloo_timers::future::TimeoutFuture;
use js_sys::{Array, Uint8Array};
use page_protocol::submit::{ErrorCode, PageError};
use shared::api::jobs::TaskResult;
use shared::ids::Digest;
use shared::job::verified_job::{Decision, VerifiedJob, VerifyError};
use std::borrow::Cow;
use std::rc::Rc;
use std::sync::Arc;
use submitter::collection::Host;
use submitter::error::ClientError;
use submitter_core::folding::Piece as FoldingPiece;
use submitter_core::folding::joining::{Joining, Part, is_open_text};
use wasm_bindgen::JsValue;
use wasm_bindgen_futures::JsFuture;
use web_sys::Blob;

/// Let other work run after checking this many certificates.
const YIELD_EVERY: usize = 32;
/// Longest output that stays in memory, bytes.
const SMALL_BYTES: usize = 4 << 10;
/// Maximum number of bytes of small outputs in memory. Further ones become blobs, too.
const MEMORY_BYTES: usize = 64 << 20;
/// Small outputs are joined until they have this length, bytes.
const RUN_BYTES: usize = 1 << 20;

/// Stores outputs.
#[derive(Debug, Default)]
pub(super) struct Outputs {
    /// Bytes of the small ones.
    in_memory: usize,
}

impl Host for Outputs {
    type Piece = Piece;

    fn store(&mut self, output: &[u8], _sha256: Digest) -> Result<Piece, ClientError> {
        let in_memory = self.in_memory.saturating_add(output.len());
        let is_small = output.len() <= SMALL_BYTES && in_memory <= MEMORY_BYTES;
        let content = if is_small {
            self.in_memory = in_memory;
            Content::Memory(output.into())
        } else {
            Content::Blob(blob_of(output)?)
        };
        Ok(Piece {
            content,
            is_open_text: is_open_text(output),
        })
    }

    async fn load(&self, piece: &Piece) -> Result<Vec<u8>, ClientError> {
        let arrays = read_joined(Joining::Bytes, std::slice::from_ref(piece)).await?;
        Ok(arrays.iter().flat_map(Uint8Array::to_vec).collect())
    }

    async fn check(
        job: &Arc<VerifiedJob>,
        results: Vec<TaskResult>,
    ) -> Result<Vec<(TaskResult, Decision)>, VerifyError> {
        let mut checked = Vec::with_capacity(results.len());
        for result in results {
            let decision = job.check(&result)?;
            checked.push((result, decision));
            if checked.len().is_multiple_of(YIELD_EVERY) {
                TimeoutFuture::new(0).await;
            }
        }
        Ok(checked)
    }
}

/// A verified output, or several of them reduced.
#[derive(Debug, Clone, PartialEq)]
pub(super) struct Piece {
    content: Content,
    /// Whether it is text without a final line feed.
    is_open_text: bool,
}

#[derive(Debug, Clone, PartialEq)]
enum Content {
    Memory(Rc<[u8]>),
    Blob(Blob),
}

impl FoldingPiece for Piece {
    fn len_bytes(&self) -> u64 {
        match &self.content {
            Content::Memory(bytes) => bytes.len() as u64,
            Content::Blob(blob) => len(blob),
        }
    }

    fn is_open_text(&self) -> bool {
        self.is_open_text
    }
}

impl Piece {
    /// The output as a blob, for the page.
    pub(super) fn to_blob(&self) -> Result<Blob, PageError> {
        match &self.content {
            Content::Memory(bytes) => blob_of(bytes),
            Content::Blob(blob) => Ok(blob.clone()),
        }
    }

    /// Stores the output of a guest.
    pub(super) fn of_array(bytes: &Uint8Array) -> Result<Self, PageError> {
        let made = Blob::new_with_u8_array_sequence(&Array::of1(bytes));
        let blob = made.map_err(|error| no_memory(&words(&error)))?;
        // Most outputs end with a line feed. Only others are copied into this worker's memory and
        // checked.
        let ends = bytes
            .length()
            .checked_sub(1)
            .map(|last| bytes.get_index(last));
        let is_open = ends.is_some_and(|last| last != b'\n');
        let is_open_text = is_open && is_open_text(&bytes.to_vec());
        Ok(Self {
            content: Content::Blob(blob),
            is_open_text,
        })
    }
}

/// Part of the joined outputs.
#[derive(Debug)]
enum Run<'a> {
    Bytes(Cow<'a, [u8]>),
    Blob(&'a Blob),
}

impl<'a> From<Part<'a, Piece>> for Run<'a> {
    fn from(part: Part<'a, Piece>) -> Self {
        match part {
            Part::Output(piece) => match &piece.content {
                Content::Memory(bytes) => Self::Bytes(Cow::Borrowed(&**bytes)),
                Content::Blob(blob) => Self::Blob(blob),
            },
            Part::LineFeed => Self::Bytes(Cow::Borrowed(b"\n")),
        }
    }
}

/// Joins pieces. Those in memory that follow each other become one run, so that the browser gets
/// few parts.
fn runs(joining: Joining, pieces: &[Piece]) -> impl Iterator<Item = Run<'_>> {
    let mut parts = joining.join(pieces).map(Run::from).peekable();
    std::iter::from_fn(move || {
        let mut run = match parts.next()? {
            Run::Bytes(bytes) => bytes.into_owned(),
            blob @ Run::Blob(_) => return Some(blob),
        };
        while run.len() < RUN_BYTES
            && let Some(Run::Bytes(more)) = parts.next_if(|part| matches!(part, Run::Bytes(_)))
        {
            run.extend_from_slice(&more);
        }
        Some(Run::Bytes(Cow::Owned(run)))
    })
}

/// Joins pieces into one blob.
pub(super) fn joined(joining: Joining, pieces: &[Piece]) -> Result<Blob, PageError> {
    let part = |run| match run {
        Run::Bytes(bytes) => JsValue::from(Uint8Array::from(&*bytes)),
        Run::Blob(blob) => JsValue::from(blob.clone()),
    };
    // A blob is made of both kinds (File API, "process blob parts").
    let parts: Array = runs(joining, pieces).map(part).collect();
    Blob::new_with_blob_sequence(&parts).map_err(|error| no_memory(&words(&error)))
}

/// Reads joined pieces, without copying blobs into this worker's own memory.
pub(super) async fn read_joined(
    joining: Joining,
    pieces: &[Piece],
) -> Result<Vec<Uint8Array>, PageError> {
    let mut arrays = Vec::new();
    for run in joined_runs(joining, pieces) {
        arrays.push(run.await?);
    }
    Ok(arrays)
}

/// Like [`read_joined`], one part at a time.
pub(super) fn joined_runs(
    joining: Joining,
    pieces: &[Piece],
) -> impl Iterator<Item = impl Future<Output = Result<Uint8Array, PageError>>> {
    runs(joining, pieces).map(|run| async move {
        Ok(match run {
            Run::Bytes(bytes) => Uint8Array::from(&*bytes),
            Run::Blob(blob) => {
                let buffer = JsFuture::from(blob.array_buffer()).await;
                let buffer = buffer.map_err(|error| no_memory(&words(&error)))?;
                Uint8Array::new(&buffer)
            }
        })
    })
}

fn no_memory(why: &str) -> PageError {
    PageError::new(ErrorCode::Browser, why)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn stored(outputs: &[&[u8]]) -> Vec<Piece> {
        let mut host = Outputs::default();
        let store = |output: &&[u8]| host.store(output, Digest::NONE).unwrap();
        outputs.iter().map(store).collect()
    }

    /// The runs of pieces that are all in memory.
    fn runs_of(joining: Joining, pieces: &[Piece]) -> Vec<Vec<u8>> {
        let bytes = |run| match run {
            Run::Bytes(bytes) => bytes.into_owned(),
            Run::Blob(_) => panic!("a small output is a blob"),
        };
        runs(joining, pieces).map(bytes).collect()
    }

    #[test]
    fn small_outputs_are_joined_in_memory_with_their_line_feeds() {
        let pieces = stored(&[b"a", b"", b"b\n", b"c"]);
        assert_eq!(runs_of(Joining::Lines, &pieces), [b"a\nb\nc"]);
        assert_eq!(runs_of(Joining::Bytes, &pieces), [b"ab\nc"]);
        assert!(runs_of(Joining::Lines, &[]).is_empty());
    }

    #[test]
    fn a_run_ends_before_it_takes_too_much_memory() {
        let output = [b'x'; SMALL_BYTES];
        let outputs = vec![&output[..]; RUN_BYTES / SMALL_BYTES + 1];
        let runs = runs_of(Joining::Bytes, &stored(&outputs));
        let lengths: Vec<usize> = runs.iter().map(Vec::len).collect();
        assert_eq!(lengths, [RUN_BYTES, SMALL_BYTES]);
    }

    #[test]
    fn pieces_are_equal_if_their_bytes_are() {
        let [one, same, other]: [Piece; 3] = stored(&[b"a", b"a", b"b"]).try_into().unwrap();
        assert_eq!(one, same);
        assert_ne!(one, other);
        assert_eq!(one.len_bytes(), 1);
    }
}
