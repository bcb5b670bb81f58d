//! Requests to delete data, and how far the coordinator and each storage node are with them.

mod holders;
mod purge;
pub(super) mod volunteer_caches;

use super::job::blobs::right_after;
use super::{Result, Store, StoreError};
pub use purge::Scope as DeletionScope;
use server::query::{Columns as _, sql};
use shared::api::deletions::Target;
use shared::ids::{AckKey, Digest, SubmitterKey, UnixMs};
use sqlx::any::AnyRow;
use std::collections::BTreeMap;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DeletionRecord {
    pub num: i64,
    pub target: Target,
    pub owner: SubmitterKey,
    pub asked_at_ms: UnixMs,
    /// Size of the ledger when the coordinator had deleted its rows.
    pub log_size: Option<u64>,
    /// Whether the coordinator's files have no trace left. `None` until it has done what it can.
    pub is_erased: Option<bool>,
}

/// What a storage node has answered.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct NodeDeletion {
    /// Number of blobs that it still needs.
    pub kept: u64,
    pub is_erased: bool,
}

macro_rules! select_deletions {
    ($tail:literal) => {
        concat!(
            "SELECT num, target, owner_key, asked_at_ms, log_size, erased FROM deletions d WHERE ",
            $tail
        )
    };
}
const GET: &str = select_deletions!("num = $1");
const OF_TARGET: &str = select_deletions!("target = $1");
const UNFINISHED: &str = select_deletions!("erased IS NULL ORDER BY num");
const DUE: &str = select_deletions!(
    "log_size IS NOT NULL AND NOT EXISTS (SELECT 1 FROM deletion_nodes n WHERE n.deletion = d.num \
     AND n.ack_key = $1 AND (n.at_ms > $2 OR d.asked_at_ms < $3)) ORDER BY num"
);
const ADD: &str = "INSERT INTO deletions (target, owner_key, asked_at_ms) VALUES ($1, $2, $3) \
     ON CONFLICT (target) DO UPDATE SET owner_key = excluded.owner_key, asked_at_ms = excluded.asked_at_ms, \
     log_size = NULL, erased = NULL RETURNING num";
/// The name of a source that was never published can get another owner.
const FORGET_OF_OTHER: &str = "DELETE FROM deleted_blobs \
     WHERE deletion IN (SELECT num FROM deletions WHERE target = $1 AND owner_key <> $2)";
const FORGET_NODES: &str = "DELETE FROM deletion_nodes WHERE deletion = $1";
const ERASED: &str = "UPDATE deletions SET erased = $2 WHERE num = $1 AND log_size IS NOT NULL";
const NODES: &str = "SELECT ack_key, kept, erased FROM deletion_nodes WHERE deletion = $1";
/// An answer about an earlier request for the same target does not count.
const NODE_DONE: &str = "INSERT INTO deletion_nodes (deletion, ack_key, kept, erased, at_ms) \
     SELECT num, $2, $3, $4, $5 FROM deletions WHERE num = $1 AND asked_at_ms = $6 AND log_size IS NOT NULL \
     ON CONFLICT (deletion, ack_key) DO UPDATE SET kept = excluded.kept, at_ms = excluded.at_ms";
const BLOBS: &str = "SELECT sha256 FROM deleted_blobs WHERE deletion = $1 AND sha256 >= $2 ORDER BY sha256 LIMIT $3";
/// Storage nodes may have had all of them for long.
const FORGET_BLOBS: &str = "DELETE FROM deleted_blobs WHERE (deletion, sha256) IN \
     (SELECT b.deletion, b.sha256 FROM deletions d JOIN deleted_blobs b ON b.deletion = d.num \
     WHERE d.asked_at_ms < $1 AND d.erased IS NOT NULL \
     AND (SELECT COUNT(*) FROM deletion_nodes n WHERE n.deletion = d.num) >= $2 LIMIT 8192)";

impl Store {
    /// Records a request. An earlier one for the same target begins again.
    pub async fn deletion_add(
        &self,
        target: &Target,
        owner: SubmitterKey,
        now: UnixMs,
    ) -> Result<i64> {
        let mut tx = self.tx("deletion_add").await?;
        let others = sql!(FORGET_OF_OTHER, json(target), owner);
        others.execute(tx.conn()).await?;
        let add = sql!(ADD, json(target), owner, now);
        let num = add.fetch_one(tx.conn()).await?.signed("num")?;
        sql!(FORGET_NODES, num).execute(tx.conn()).await?;
        tx.commit().await?;
        Ok(num)
    }

    pub async fn deletion_get(&self, num: i64) -> Result<Option<DeletionRecord>> {
        let row = sql!(GET, num).fetch_optional(&self.reader);
        row.await?.as_ref().map(record).transpose()
    }

    pub async fn deletion_of(&self, target: &Target) -> Result<Option<DeletionRecord>> {
        let query = sql!(OF_TARGET, json(target));
        let row = query.fetch_optional(&self.reader).await?;
        row.as_ref().map(record).transpose()
    }

    /// Those that the coordinator itself has not finished, oldest first.
    pub async fn deletions_unfinished(&self) -> Result<Vec<DeletionRecord>> {
        let rows = sqlx::query(UNFINISHED).fetch_all(&self.reader).await?;
        rows.iter().map(record).collect()
    }

    /// Those that a storage node has still to carry out. That includes those asked for since
    /// `repeated_since` that it last did before `done_before`, as it may come from a backup.
    pub async fn deletions_due(
        &self,
        node: AckKey,
        done_before: UnixMs,
        repeated_since: UnixMs,
    ) -> Result<Vec<DeletionRecord>> {
        let query = sql!(DUE, node, done_before, repeated_since);
        let rows = query.fetch_all(&self.reader);
        rows.await?.iter().map(record).collect()
    }

    pub async fn deletion_erased(&self, num: i64, is_erased: bool) -> Result<()> {
        sql!(ERASED, num, is_erased).execute(&self.writer).await?;
        Ok(())
    }

    /// The storage nodes that have carried out a deletion.
    pub async fn deletion_nodes(&self, num: i64) -> Result<BTreeMap<AckKey, NodeDeletion>> {
        let rows = sql!(NODES, num).fetch_all(&self.reader).await?;
        let answer = |row: &AnyRow| {
            let (kept, is_erased) = (row.number("kept")?, row.flag("erased")?);
            Ok((row.id("ack_key")?, NodeDeletion { kept, is_erased }))
        };
        rows.iter().map(answer).collect()
    }

    pub async fn deletion_node_done(
        &self,
        deletion: &DeletionRecord,
        node: AckKey,
        answer: NodeDeletion,
        now: UnixMs,
    ) -> Result<()> {
        let done = sql!(
            NODE_DONE,
            deletion.num,
            node,
            answer.kept,
            answer.is_erased,
            now,
            deletion.asked_at_ms
        );
        done.execute(&self.writer).await?;
        Ok(())
    }

    /// The first `limit` blobs of a deletion after `after`, kept or not, in byte order.
    pub async fn deletion_blobs(
        &self,
        num: i64,
        after: Option<Digest>,
        limit: u32,
    ) -> Result<Vec<Digest>> {
        let query = sql!(BLOBS, num, after.map_or_default(right_after), limit);
        let rows = query.fetch_all(&self.reader).await?;
        rows.iter().map(|row| row.digest("sha256")).collect()
    }

    /// Forgets the blobs of deletions from before this time that so many nodes have carried out.
    pub async fn forget_deleted_blobs(&self, asked_before: UnixMs, nodes: usize) -> Result<()> {
        let forget = || sql!(FORGET_BLOBS, asked_before, nodes);
        self.repeat(forget, 8192).await.map(drop)
    }
}

fn json(target: &Target) -> String {
    serde_json::to_string(target).expect("it has no map keys or floats")
}

fn record(row: &AnyRow) -> Result<DeletionRecord> {
    let target = row.json_or_null("target")?;
    Ok(DeletionRecord {
        num: row.signed("num")?,
        target: target.ok_or(StoreError::Corrupt("deletions.target"))?,
        owner: row.id("owner_key")?,
        asked_at_ms: row.time("asked_at_ms")?,
        log_size: row.number_or_null("log_size")?,
        is_erased: row.signed_or_null("erased")?.map(|erased| erased != 0),
    })
}
