//! Evidence against the leader: Evid entries, which need not be on the ledger.

use super::{Db, Tx};
use crate::error::Result;
use server::query::{Columns as _, sql};
use shared::ids::UnixMs;
use shared::ledger::entry::evidence::EvidenceKind;

const KEEP: &str = "INSERT INTO evidence (kind, place, found_at_ms, entry) VALUES (?, ?, ?, ?) \
     ON CONFLICT (kind, place) DO NOTHING";
const SOME: &str =
    "SELECT entry, found_at_ms FROM evidence ORDER BY found_at_ms, kind, place LIMIT ?";

impl Db {
    /// The oldest evidence: when it was found, and the Evid entry.
    pub(crate) async fn evidence(&self, limit: u32) -> Result<Vec<(UnixMs, Vec<u8>)>> {
        let rows = sql!(SOME, limit).fetch_all(&self.reader).await?;
        rows.iter()
            .map(|row| Ok((row.time("found_at_ms")?, row.bytes("entry")?)))
            .collect()
    }
}

impl Tx {
    /// Stores the Evid entry, unless there is one of this kind for this height or size. Returns
    /// whether it is new.
    pub(crate) async fn put_evidence(
        &mut self,
        kind: EvidenceKind,
        place: u64,
        now: UnixMs,
        entry: &[u8],
    ) -> Result<bool> {
        let keep = sql!(KEEP, kind as i64, place, now, entry);
        Ok(keep.execute(self.conn()).await?.rows_affected() == 1)
    }
}
