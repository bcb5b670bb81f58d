//! Replaces damaged records. The damaged bytes are kept in quarantine, where the cause can be
//! investigated.

use super::{Columns as _, Db, Tx, big};
use crate::error::Result;
use shared::ids::{Digest, UnixMs};

const KEEP: &str = "INSERT INTO quarantine (what, found_at_ms, body) VALUES (?, ?, ?)";
const BODY: &str = "UPDATE block_bodies SET body = ? WHERE height = ?";
const BLOBS: &str = "SELECT num, sha256 FROM blobs WHERE sha256 IS NOT NULL AND gone = 0 AND num > ? ORDER BY num LIMIT ?";

impl Db {
    /// Some blobs after the row `after`, in the order in which they came.
    pub(crate) async fn blobs_after(&self, after: i64, limit: u32) -> Result<Vec<(i64, Digest)>> {
        let query = sqlx::query(BLOBS).bind(after).bind(i64::from(limit));
        let rows = query.fetch_all(&self.reader).await?;
        rows.iter()
            .map(|row| Ok((row.signed("num")?, row.digest("sha256")?)))
            .collect()
    }
}

impl Tx {
    /// Keeps damaged bytes for an investigation.
    pub(crate) async fn quarantine(&mut self, what: &str, bytes: &[u8], now: UnixMs) -> Result<()> {
        let keep = sqlx::query(KEEP).bind(what).bind(big(now.0)).bind(bytes);
        keep.execute(self.conn()).await?;
        Ok(())
    }

    pub(crate) async fn repair_body(&mut self, height: u64, body: &[u8]) -> Result<()> {
        let repair = sqlx::query(BODY).bind(body).bind(big(height));
        repair.execute(self.conn()).await?;
        Ok(())
    }
}
