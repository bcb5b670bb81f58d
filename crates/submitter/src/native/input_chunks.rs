//! Chunks of an input, read on another thread: first to hash them, then again to upload them.

use crate::input::leaf_of;
use crate::input_files::{InputError, InputFiles};
use crate::submission::Progress;
use crate::upload::{Chunk, SubmitError};
use shared::job::leaf::Leaf;
use shared::job::split::SplitError;
use shared::source::empty_chunk;
use std::ops::ControlFlow;
use std::sync::Arc;
use submitter_core::input::InputProblem;
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;

/// Chunks in their order, as they are read.
pub type ChunkStream = ReceiverStream<Result<Chunk, SubmitError>>;

/// Cuts files and hashes the chunks.
pub async fn hash_leaves(
    files: Arc<InputFiles>,
    progress: Arc<dyn Progress>,
) -> Result<Vec<Leaf>, InputError> {
    let hashing = tokio::task::spawn_blocking(move || {
        let mut leaves = Vec::new();
        files.each_chunk(
            |bytes| progress.hashed(bytes),
            |chunk| {
                leaves.push(leaf_of(&chunk));
                ControlFlow::Continue(())
            },
        )?;
        Ok(leaves)
    });
    hashing.await.expect("hashing the input does not panic")
}

/// The chunks of a version. Unlike a job, a version may be empty.
pub fn or_empty(hashed: Result<Vec<Leaf>, InputError>) -> Result<Vec<Leaf>, InputError> {
    match hashed {
        Err(InputError::Unfit {
            problem: InputProblem::Split(SplitError::Empty { .. }),
            ..
        }) => Ok(vec![empty_chunk()]),
        hashed => hashed,
    }
}

/// Cuts files and returns the chunks.
pub fn read_chunks(files: &Arc<InputFiles>) -> ChunkStream {
    let files = Arc::clone(files);
    stream_of(move |on_chunk| {
        files.each_chunk(|_| {}, on_chunk)?;
        Ok(())
    })
}

/// Runs `read` on another thread, two chunks ahead of their reader. `read` gets the function that
/// takes a chunk, and must end when that breaks off.
pub(crate) fn stream_of<F>(read: F) -> ChunkStream
where
    F: FnOnce(&mut dyn FnMut(Vec<u8>) -> ControlFlow<()>) -> Result<(), SubmitError>
        + Send
        + 'static,
{
    let (sender, receiver) = mpsc::channel(2);
    tokio::task::spawn_blocking(move || {
        // The channel is closed if an upload has failed.
        let mut on_chunk = |chunk: Vec<u8>| match sender.blocking_send(Ok(Chunk::new(chunk))) {
            Ok(()) => ControlFlow::Continue(()),
            Err(_) => ControlFlow::Break(()),
        };
        if let Err(error) = read(&mut on_chunk) {
            let _ = sender.blocking_send(Err(error));
        }
    });
    ReceiverStream::new(receiver)
}
