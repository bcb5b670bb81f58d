//! Queued entries that can never be stored, because a blob that they need is lost.

use super::Dropped;
use super::refused::Cause;
use crate::store::names::named;
use crate::store::{Lease, Result, Store};
use server::query::{Columns as _, sql};
use shared::ids::{Digest, UnixMs};

/// A Cert needs its output, a Job its inputs, a Prog its modules and manifest, and a Source its
/// chunks with their list. Storage nodes read a job's leaf list, and that of its parent, to check
/// the Job and each Cert, Fail and Reuse entry.
const NEEDING: &str = named!(
    "SELECT q.num FROM ledger_queue q LEFT JOIN jobs j ON j.num = q.job WHERE \
     (q.kind = {EntryKind::Cert} AND EXISTS (SELECT 1 FROM decisions d \
     WHERE d.job = q.job AND d.task = q.task AND d.output_sha256 = $1)) \
     OR (q.kind = {EntryKind::Job} AND EXISTS (SELECT 1 FROM job_blobs b WHERE b.job = q.job AND b.sha256 = $1)) \
     OR (q.kind IN ({EntryKind::Job}, {EntryKind::Cert}, {EntryKind::Fail}, {EntryKind::Reuse}) \
     AND (j.leaves_sha256 = $1 \
     OR EXISTS (SELECT 1 FROM jobs o WHERE o.id = j.parent AND o.leaves_sha256 = $1))) \
     OR (q.kind = {EntryKind::Prog} AND EXISTS (SELECT 1 FROM programs p \
     WHERE p.name = q.name AND p.version = q.version \
     AND (p.original_sha256 = $1 OR p.module_sha256 = $1 OR p.manifest_sha256 = $1))) \
     OR (q.kind = {EntryKind::Source} AND EXISTS (SELECT 1 FROM source_versions v \
     WHERE v.num = q.source AND (v.leaves_sha256 = $1 \
     OR EXISTS (SELECT 1 FROM source_chunks c WHERE c.source = v.source AND c.sha256 = $1 AND c.waiting = 1)))) \
     ORDER BY q.num"
);

impl Store {
    /// Queue numbers of the entries that need this blob.
    pub async fn ledger_needing(&self, sha256: Digest) -> Result<Vec<i64>> {
        let rows = sql!(NEEDING, sha256).fetch_all(&self.reader).await?;
        rows.iter().map(|row| row.signed("num")).collect()
    }

    /// Records that the blob `sha256` is lost, and drops the entry `num`, which needs it. The
    /// effects are those of [`Store::ledger_drop`].
    pub async fn ledger_drop_lost(
        &self,
        lease: &Lease,
        num: i64,
        sha256: Digest,
        now: UnixMs,
    ) -> Result<Option<Dropped>> {
        self.record_loss(sha256, None).await?;
        self.drop_entry(lease, num, Cause::Lost, now).await
    }
}
