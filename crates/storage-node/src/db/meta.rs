//! Named values about the node itself.

use super::{Db, Tx};
use crate::error::{Result, StorageError};
use server::query::{Columns as _, sql};
use shared::ids::UnixMs;

const GET: &str = "SELECT value FROM meta WHERE name = ?";
const DELETE: &str = "DELETE FROM meta WHERE name = ?";
const PUT: &str = "INSERT INTO meta (name, value) VALUES (?, ?) \
     ON CONFLICT (name) DO UPDATE SET value = excluded.value";

const SIZE: &str =
    "SELECT page_count * page_size AS bytes FROM pragma_page_count(), pragma_page_size()";

/// Highest promised ballot. It is only ever raised.
const PROMISED: &str = "promised";
/// Time of the newest handover between copies of the coordinator. It is only ever raised.
const HANDOVER: &str = "handover";
/// Index of the first entry of the portion that was scrubbed last.
const SCRUBBED: &str = "scrubbed";

impl Db {
    pub(crate) async fn meta(&self, name: &'static str) -> Result<Option<Vec<u8>>> {
        let row = sql!(GET, name).fetch_optional(&self.reader).await?;
        row.map(|row| row.bytes("value")).transpose()
    }

    pub(crate) async fn size_bytes(&self) -> Result<u64> {
        let row = sqlx::query(SIZE).fetch_one(&self.reader).await?;
        row.number("bytes")
    }

    /// Highest promised ballot; 0 before the first promise.
    pub(crate) async fn promised(&self) -> Result<u64> {
        self.meta_number(PROMISED).await
    }

    /// Records a coordinator's handover, and returns the newest one that any has told of.
    pub(crate) async fn newest_handover(&self, told: UnixMs) -> Result<UnixMs> {
        let mut tx = self.tx(HANDOVER).await?;
        let known = UnixMs(self.meta_number(HANDOVER).await?);
        if told > known {
            tx.put_meta(HANDOVER, &told.0.to_be_bytes()).await?;
        }
        tx.commit().await?;
        Ok(known.max(told))
    }

    /// 0 if the next scrub begins at the head.
    pub(crate) async fn scrubbed_down_to(&self) -> Result<u64> {
        self.meta_number(SCRUBBED).await
    }

    pub(crate) async fn keep_scrubbed_down_to(&self, index: u64) -> Result<()> {
        self.keep_meta(SCRUBBED, &index.to_be_bytes()).await
    }

    async fn meta_number(&self, name: &'static str) -> Result<u64> {
        let bytes = self.meta(name).await?.unwrap_or_else(|| vec![0; 8]);
        let bytes = bytes.try_into().map_err(|_| StorageError::Corrupt(name))?;
        Ok(u64::from_be_bytes(bytes))
    }

    /// Sets a value in a transaction of its own.
    pub(crate) async fn keep_meta(&self, name: &'static str, value: &[u8]) -> Result<()> {
        let mut tx = self.tx(name).await?;
        tx.put_meta(name, value).await?;
        tx.commit().await
    }
}

impl Tx {
    pub(crate) async fn put_meta(&mut self, name: &'static str, value: &[u8]) -> Result<()> {
        sql!(PUT, name, value).execute(self.conn()).await?;
        Ok(())
    }

    pub(crate) async fn delete_meta(&mut self, name: &'static str) -> Result<()> {
        sql!(DELETE, name).execute(self.conn()).await?;
        Ok(())
    }

    /// Sets the promised ballot, which callers never lower.
    pub(crate) async fn promise(&mut self, ballot: u64) -> Result<()> {
        self.put_meta(PROMISED, &ballot.to_be_bytes()).await
    }
}
