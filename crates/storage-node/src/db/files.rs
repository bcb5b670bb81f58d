//! File lists of jobs and standing jobs. Their chunks are kept as long as a common file.

use super::numbers::{FileListState, named};
use super::{Db, Tx};
use crate::error::Result;
use server::query::{Columns as _, sql};
use shared::guest::files::{FileList, MAX_LIST_BYTES};
use shared::ids::{Digest, UnixMs};
use std::collections::BTreeSet;

const LISTS: &str = named!(
    "SELECT common FROM jobs WHERE common IS NOT NULL AND files BETWEEN {FileListState::Incomplete} AND ?1 \
     AND expired_to < 4294967296 \
     UNION SELECT common FROM orders WHERE files BETWEEN {FileListState::Incomplete} AND ?1 AND done_idx IS NULL AND until_ms > ?2"
);
const PUT_COMPLETE: [&str; 2] = [
    named!(
        "UPDATE jobs SET files = {FileListState::Complete} WHERE common = ? AND files = {FileListState::Incomplete}"
    ),
    named!(
        "UPDATE orders SET files = {FileListState::Complete} WHERE common = ? AND files = {FileListState::Incomplete}"
    ),
];

impl Db {
    /// Those of [`Db::common_files`] that are file lists.
    pub(crate) async fn file_lists(&self, now: UnixMs) -> Result<Vec<Digest>> {
        self.file_lists_up_to(FileListState::Complete, now).await
    }

    /// Those of them of which this node may lack chunks.
    pub(crate) async fn incomplete_file_lists(&self, now: UnixMs) -> Result<Vec<Digest>> {
        self.file_lists_up_to(FileListState::Incomplete, now).await
    }

    async fn file_lists_up_to(&self, state: FileListState, now: UnixMs) -> Result<Vec<Digest>> {
        let rows = sql!(LISTS, state as i64, now)
            .fetch_all(&self.reader)
            .await?;
        rows.iter().map(|row| row.digest("common")).collect()
    }

    /// The chunks that a file list names. `None` if the list is not stored. A blob that is no file
    /// list names none.
    pub(crate) async fn file_chunks(&self, list: Digest) -> Result<Option<BTreeSet<Digest>>> {
        let list = match self.blob_len(list).await? {
            None => return Ok(None),
            Some(len) if len > MAX_LIST_BYTES as u64 => FileList::default(),
            Some(_) => FileList::decode(&self.blob_bytes(list).await?).unwrap_or_default(),
        };
        let chunks = list.chunks().iter().map(|chunk| Digest(chunk.sha256));
        Ok(Some(chunks.collect()))
    }
}

impl Tx {
    /// Records that all chunks of a file list are stored.
    pub(crate) async fn put_complete_file_list(&mut self, list: Digest) -> Result<()> {
        for sql in PUT_COMPLETE {
            sql!(sql, list).execute(self.conn()).await?;
        }
        Ok(())
    }
}
