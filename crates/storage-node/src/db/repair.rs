//! Replaces damaged records. The damaged bytes are kept in quarantine, where the cause can be
//! investigated.

use super::numbers::named;
use super::{Db, Tx};
use crate::error::Result;
use server::query::{Columns as _, sql};
use shared::ids::{Digest, UnixMs};

const KEEP: &str = "INSERT INTO quarantine (what, found_at_ms, body) VALUES (?, ?, ?)";
const BODY: &str = "UPDATE block_bodies SET body = ? WHERE height = ?";
const BLOBS: &str = named!(
    "SELECT num, sha256 FROM blobs WHERE sha256 IS NOT NULL AND gone = {BlobState::Present} AND num > ? ORDER BY num LIMIT ?"
);

impl Db {
    /// Some blobs after the row `after`, in the order in which they came.
    pub(crate) async fn blobs_after(&self, after: i64, limit: u32) -> Result<Vec<(i64, Digest)>> {
        let rows = sql!(BLOBS, after, limit).fetch_all(&self.reader).await?;
        rows.iter()
            .map(|row| Ok((row.signed("num")?, row.digest("sha256")?)))
            .collect()
    }
}

impl Tx {
    /// Keeps damaged bytes for an investigation.
    pub(crate) async fn quarantine(&mut self, what: &str, bytes: &[u8], now: UnixMs) -> Result<()> {
        sql!(KEEP, what, now, bytes).execute(self.conn()).await?;
        Ok(())
    }

    pub(crate) async fn repair_body(&mut self, height: u64, body: &[u8]) -> Result<()> {
        sql!(BODY, body, height).execute(self.conn()).await?;
        Ok(())
    }
}
