//! Hands over a version with its chunks, and waits until it is on the ledger.

use crate::coordinator_args::Session;
use crate::job::progress::UploadBars;
use crate::print::Printer;
use anyhow::Result;
use serde_json::json;
use shared::api::sources::SourceView;
use shared::job::leaf::Leaf;
use shared::source::Source;
use std::sync::Arc;
use std::time::Duration;
use submitter::input_chunks::{ChunkStream, read_chunks};
use submitter::input_files::InputFiles;
use submitter::source_data::{JobOutputs, JoinedFile};
use submitter::sources::SourceUpload;
use submitter::submission::Progress as _;

/// Retry an unreachable coordinator this long. Long enough to restart it.
pub(super) const RETRY_TIME: Duration = Duration::from_mins(10);

/// Where the chunks of a version come from.
#[derive(Debug)]
pub(super) enum ChunkOrigin {
    Files(Arc<InputFiles>),
    /// A local copy of another version.
    Copy(JoinedFile),
    Outputs(JobOutputs),
}

impl ChunkOrigin {
    fn read(&self) -> ChunkStream {
        match self {
            Self::Files(files) => read_chunks(files),
            Self::Copy(file) => file.read(),
            Self::Outputs(outputs) => outputs.read(),
        }
    }
}

/// Signs a version, uploads the chunks that the coordinator lacks, and waits until the version is
/// on the ledger.
pub(super) async fn publish(
    session: &Session,
    source: &Source,
    (chunks, origin): (Vec<Leaf>, &ChunkOrigin),
    bars: &UploadBars,
) -> Result<SourceView> {
    let client = &session.client;
    let name = source.label();
    let upload = SourceUpload::sign(client, source, chunks).await?;
    let published = upload.publish(client).await?;
    session.console.set(format!(
        "{name} is not published, because some of its chunks are missing. Run the same command again to continue."
    ));
    let read = || {
        bars.to_upload(source.bytes);
        Ok(origin.read())
    };
    let on_uploaded = |bytes| bars.uploaded(bytes);
    upload.upload(client, published, read, on_uploaded).await?;
    session.console.set(format!(
        "{name} is uploaded. It will be published without this program."
    ));
    Ok(client.until_published(upload.id(), Some(&upload)).await?)
}

/// Prints a version that is on the ledger. `added` is the number and size of its new chunks.
pub(super) fn show(print: Printer, view: &SourceView, added: (u32, u64)) -> Result<()> {
    let version = &view.version;
    let (new_chunks, new_bytes) = added;
    let summary = json!({
        "source": version.name,
        "source_id": version.source_id,
        "version": version.version,
        "chunk_count": version.chunk_count,
        "new_chunks": new_chunks,
        "new_bytes": new_bytes,
        "written_by": view.written_by,
    });
    print.show(&summary, || format!("{}@{}", version.name, version.version))
}
