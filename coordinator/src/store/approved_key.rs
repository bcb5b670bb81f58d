//! Approved submitter keys. With `--submitters approved` only these may submit. Otherwise they may
//! submit from other machines too.
//!
//! A revoked key keeps its row for the sake of the note. Both times are then 0, so every query that
//! leaves out expired approvals leaves it out too.

use super::column::text;
use super::page::{Page, one_more};
use super::{Result, Store};
use server::query::{Columns as _, sql};
use shared::ids::{SubmitterKey, UnixMs};
use sqlx::any::AnyRow;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ApprovedKeyRecord {
    pub key: SubmitterKey,
    /// The owner, in the admin's words.
    pub note: String,
    /// 0 if the key is not approved.
    pub approved_at_ms: UnixMs,
    pub expires_at_ms: Option<UnixMs>,
}

impl ApprovedKeyRecord {
    /// The record of a key that was never approved.
    pub const fn none(key: SubmitterKey) -> Self {
        Self {
            key,
            note: String::new(),
            approved_at_ms: UnixMs(0),
            expires_at_ms: None,
        }
    }

    pub fn is_valid(&self, now: UnixMs) -> bool {
        self.approved_at_ms.0 > 0 && self.expires_at_ms.is_none_or(|end| now < end)
    }
}

const DELETE_EXPIRED: &str =
    "DELETE FROM approved_keys WHERE submitter_key = $1 AND expires_at_ms <= $2";
const APPROVE: &str = "INSERT INTO approved_keys (submitter_key, note, approved_at_ms, expires_at_ms) \
     VALUES ($1, $2, $3, $4) ON CONFLICT (submitter_key) DO UPDATE SET note = excluded.note, \
     expires_at_ms = excluded.expires_at_ms";
const GET: &str = "SELECT submitter_key, note, approved_at_ms, expires_at_ms FROM approved_keys \
     WHERE submitter_key = $1";
const PAGE: &str = "SELECT submitter_key, note, approved_at_ms, expires_at_ms FROM approved_keys \
     WHERE submitter_key > $1 AND (expires_at_ms IS NULL OR expires_at_ms > $3) \
     ORDER BY submitter_key LIMIT $2";
const NOTED: &str = "SELECT submitter_key, note, approved_at_ms, expires_at_ms FROM approved_keys \
     WHERE submitter_key > $1 AND note <> '' ORDER BY submitter_key LIMIT $2";
pub(super) const REVOKE: &str = "UPDATE approved_keys SET approved_at_ms = 0, expires_at_ms = 0 \
     WHERE submitter_key = $1 AND approved_at_ms > 0";

impl Store {
    /// Approves a key. Approving it again replaces the note and the expiry time.
    pub async fn key_approve(
        &self,
        key: SubmitterKey,
        note: &str,
        now: UnixMs,
        expires_at_ms: Option<UnixMs>,
    ) -> Result<()> {
        sql!(DELETE_EXPIRED, key, now).execute(&self.writer).await?;
        let approve = sql!(APPROVE, key, text(note), now, expires_at_ms);
        approve.execute(&self.writer).await?;
        self.posting_request_end(key).await?;
        Ok(())
    }

    pub async fn key_is_approved(&self, key: SubmitterKey, now: UnixMs) -> Result<bool> {
        let approval = self.key_approval(key).await?;
        Ok(approval.is_some_and(|approval| approval.is_valid(now)))
    }

    /// The approval of a key, even if it has expired or is revoked.
    pub async fn key_approval(&self, key: SubmitterKey) -> Result<Option<ApprovedKeyRecord>> {
        let row = sql!(GET, key).fetch_optional(&self.reader).await?;
        row.as_ref().map(record).transpose()
    }

    /// Keys that are approved now, in byte order.
    pub async fn keys_page(
        &self,
        after: Option<SubmitterKey>,
        limit: u32,
        now: UnixMs,
    ) -> Result<Page<ApprovedKeyRecord, SubmitterKey>> {
        let query = sql!(PAGE, start(after), one_more(limit), now);
        page(&query.fetch_all(&self.reader).await?, limit)
    }

    /// Keys that have a note, approved or not, in byte order.
    pub async fn noted_keys_page(
        &self,
        after: Option<SubmitterKey>,
        limit: u32,
    ) -> Result<Page<ApprovedKeyRecord, SubmitterKey>> {
        let query = sql!(NOTED, start(after), one_more(limit));
        page(&query.fetch_all(&self.reader).await?, limit)
    }

    /// Revokes an approval, also one that has expired. Returns `false` if there is none.
    pub async fn key_revoke(&self, key: SubmitterKey) -> Result<bool> {
        let revoke = sql!(REVOKE, key);
        Ok(revoke.execute(&self.writer).await?.rows_affected() == 1)
    }
}

fn start(after: Option<SubmitterKey>) -> Vec<u8> {
    after.map_or_else(Vec::new, |key| key.0.to_vec())
}

fn page(rows: &[AnyRow], limit: u32) -> Result<Page<ApprovedKeyRecord, SubmitterKey>> {
    let keys = rows.iter().map(record).collect::<Result<_>>()?;
    Ok(Page::cut(keys, limit, |last: &ApprovedKeyRecord| last.key))
}

fn record(row: &AnyRow) -> Result<ApprovedKeyRecord> {
    Ok(ApprovedKeyRecord {
        key: row.id("submitter_key")?,
        note: row.string("note")?,
        approved_at_ms: row.time("approved_at_ms")?,
        expires_at_ms: row.time_or_null("expires_at_ms")?.filter(|end| end.0 > 0),
    })
}
