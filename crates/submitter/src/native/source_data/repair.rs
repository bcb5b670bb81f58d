//! Replaces a file by the data of a version.

use super::{CutFile, fetch_chunks};
use crate::connection::ApiClient;
use crate::error::ClientError;
use crate::output_file::Output;
use crate::reader::AcceptedVersion;
use crate::upload::SubmitError;
use bytes::Bytes;
use futures_util::TryStreamExt as _;
use platform::links::{self, folder_of};
use platform::private_file;
use shared::job::leaf::Leaf;
use shared::source::assembly::Assembly;
use std::io::{self, Write};
use tokio::sync::mpsc;

/// Chunks that wait to be written.
const QUEUE: usize = 2;

/// Replaces a file by the data of a version, which was cut in the same way into `chunks`. Downloads
/// only those that the file lacks, and returns their size. `on_chunk` gets the length of each
/// chunk. The old file stays until the new one is whole.
pub async fn repair(
    client: &ApiClient,
    version: &AcceptedVersion,
    chunks: &[Leaf],
    file: &CutFile,
    on_chunk: impl Fn(u64),
) -> Result<u64, SubmitError> {
    let path = file.path.as_path();
    let failed = |error: io::Error| ClientError::file(path, error);
    // Without a place for the new file, writing it would destroy the old one.
    let beside = links::follow(path).and_then(|path| private_file::nameless(folder_of(&path)));
    drop(beside.map_err(failed)?);
    let (sender, receiver) = mpsc::channel(QUEUE);
    let (output, assembly) = (Output::File(path.to_owned()), file.assembly.clone());
    let writing = tokio::task::spawn_blocking(move || {
        output.write(|out| write_joined(out, assembly, receiver))
    });
    let mut new_bytes = 0;
    let sending = async {
        let fetching = fetch_chunks(client, version.id, chunks, |sha256| {
            file.chunks.read(sha256)
        });
        let mut fetching = std::pin::pin!(fetching);
        while let Some(chunk) = fetching.try_next().await? {
            let len = chunk.bytes.len() as u64;
            new_bytes += if chunk.is_new { len } else { 0 };
            if sender.send(Some(chunk.bytes)).await.is_err() {
                // The writer says why it has ended.
                return Ok(());
            }
            on_chunk(len);
        }
        let _ = sender.send(None).await;
        Ok::<_, ClientError>(())
    };
    let sent = sending.await;
    drop(sender);
    let written = writing.await.expect("writing a file does not panic");
    sent?;
    written.map_err(failed)?;
    Ok(new_bytes)
}

/// Joins chunks until `None` comes. Fails if the sender ends before that, so that the file is not
/// replaced.
fn write_joined(
    out: &mut dyn Write,
    mut assembly: Assembly,
    mut chunks: mpsc::Receiver<Option<Bytes>>,
) -> io::Result<()> {
    let mut joined = Vec::new();
    while let Some(next) = chunks.blocking_recv() {
        let Some(chunk) = next else { return Ok(()) };
        if !assembly.can_append(&chunk) {
            return Err(io::Error::other(
                "the version has files that cannot be joined into one: get it with manyhands source follow",
            ));
        }
        joined.clear();
        assembly.append(&chunk, &mut joined);
        out.write_all(&joined)?;
    }
    Err(io::ErrorKind::UnexpectedEof.into())
}
