//! Uploads the chunks of a job's files.

use super::{SubmitError, UPLOADS_AT_ONCE};
use crate::client::Client;
use crate::transport::Transport;
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use shared::guest::files::FileList;
use shared::ids::Digest;
use std::collections::BTreeSet;

/// Reads and uploads the chunks of `list` that are `missing`, each once.
pub(crate) async fn upload_files<T: Transport, F>(
    client: &Client<T>,
    list: &FileList,
    missing: &[Digest],
    read: impl Fn(usize) -> F,
    on_uploaded: impl Fn(u64),
) -> Result<(), SubmitError>
where
    F: Future<Output = Result<Vec<u8>, SubmitError>>,
{
    let mut missing: BTreeSet<Digest> = missing.iter().copied().collect();
    let mut wanted = Vec::new();
    for (index, chunk) in list.chunks().iter().enumerate() {
        let (sha256, len) = (Digest(chunk.sha256), u64::from(chunk.len));
        if missing.remove(&sha256) {
            wanted.push((index, sha256, len));
        } else {
            on_uploaded(len);
        }
    }
    let (read, on_uploaded) = (&read, &on_uploaded);
    let uploads = stream::iter(wanted).map(|(index, sha256, len)| async move {
        let bytes = read(index).await?;
        if Digest::of(&bytes) != sha256 {
            return Err(SubmitError::FilesChanged);
        }
        client.put_blob(sha256, bytes.into()).await?;
        on_uploaded(len);
        Ok(())
    });
    uploads
        .buffer_unordered(UPLOADS_AT_ONCE)
        .try_collect()
        .await
}
