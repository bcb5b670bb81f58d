//! Who may read a source.

use crate::store::names::named;
use crate::store::{Lease, Result, Store, ledger};
use server::query::{Columns as _, sql};
use shared::api::sources::{ReaderView, SourceAccess};
use shared::ids::{SubmitterKey, UnixMs};
use shared::source::Grant;

/// Result of [`Store::source_grant`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum GrantAdded {
    New,
    /// This number comes next.
    NotNext(u64),
    NoSource,
}

const LAST_GRANT: &str = "SELECT last_grant FROM sources WHERE name = $1 AND version > 0";
const NEXT_GRANT: &str = "UPDATE sources SET last_grant = $2 WHERE name = $1 AND version > 0 AND last_grant = $2 - 1 \
     RETURNING num";
const GRANT: &str =
    "INSERT INTO source_grants (source, reader_key, number, until_ms) VALUES ($1, $2, $3, $4)";
/// Deletes the Grants of a source that no longer count. While one is queued they stay: they count
/// again if the storage nodes refuse that one.
const FORGET_REPLACED: &str = named!(
    "DELETE FROM source_grants WHERE source = $1 \
     AND NOT EXISTS (SELECT 1 FROM ledger_queue q WHERE q.kind = {EntryKind::Grant} AND q.name = $2) \
     AND EXISTS (SELECT 1 FROM source_grants m WHERE m.source = $1 AND m.reader_key = source_grants.reader_key \
     AND m.number > source_grants.number)"
);
const COUNT_GRANTED: &str = "UPDATE sources SET granted_day = $2, \
     granted_keys = CASE WHEN granted_day = $2 THEN granted_keys + $3 ELSE $3 END \
     WHERE name = $1 AND (granted_day <> $2 OR granted_keys + $3 <= $4)";
/// The owner still wants to know who a reader is.
const KEEP_REQUEST: &str = "INSERT INTO granted_requests (source, reader_key, note, asked_at_ms) \
     SELECT source, reader_key, note, asked_at_ms FROM source_wishes WHERE source = $1 AND reader_key = $2 \
     ON CONFLICT (source, reader_key) DO UPDATE SET note = excluded.note, asked_at_ms = excluded.asked_at_ms";
const ANSWERED: &str = "DELETE FROM source_wishes WHERE source = $1 AND reader_key = $2";
/// Joins the Grant (`g`) that counts for a key to a source (`s`): the newest one.
macro_rules! join_grant {
    ($key:literal) => {
        concat!(
            " LEFT JOIN source_grants g ON g.source = s.num AND g.reader_key = ",
            $key,
            " AND g.number = (SELECT MAX(m.number) FROM source_grants m WHERE m.source = s.num AND m.reader_key = ",
            $key,
            ") "
        )
    };
}
/// Whether a key may read a source (`s`) at a time, unless that is taken down. The query must have
/// [`join_grant`] with the same key.
macro_rules! may_read {
    ($key:literal, $now:literal) => {
        concat!(
            "(s.everybody = 1 OR s.owner_key = ",
            $key,
            " OR (g.number IS NOT NULL AND (g.until_ms IS NULL OR g.until_ms > ",
            $now,
            ")))"
        )
    };
}
pub(in crate::store) use join_grant;
pub(in crate::store) use may_read;
const ACCESS: &str = concat!(
    "SELECT CASE WHEN s.first_kept <= s.version AND ",
    may_read!("$2", "$3"),
    " THEN 1 ELSE 0 END AS may_read, CASE WHEN s.everybody = 1 OR s.owner_key = $2 THEN 1 ELSE 0 END AS is_open, \
     g.until_ms, w.asked_at_ms FROM sources s",
    join_grant!("$2"),
    "LEFT JOIN source_wishes w ON w.source = s.num AND w.reader_key = $2 WHERE s.name = $1 AND s.version > 0"
);
const READERS: &str = "SELECT g.reader_key, g.until_ms FROM sources s JOIN source_grants g ON g.source = s.num \
     WHERE s.name = $1 AND (g.until_ms IS NULL OR g.until_ms > $2) AND g.number = \
     (SELECT MAX(m.number) FROM source_grants m WHERE m.source = s.num AND m.reader_key = g.reader_key) \
     ORDER BY g.reader_key";

impl Store {
    /// Records a Grant and queues it for the ledger. It counts at once. `signed` is the Grant with
    /// the owner's signature, which the caller has checked.
    pub async fn source_grant(
        &self,
        lease: &Lease,
        grant: &Grant,
        signed: &[u8],
    ) -> Result<GrantAdded> {
        let mut tx = self.tx("source_grant").await?;
        lease.check(&mut tx).await?;
        let name = grant.name.as_str();
        let next = sql!(NEXT_GRANT, name, grant.number);
        let Some(row) = next.fetch_optional(tx.conn()).await? else {
            let last = sql!(LAST_GRANT, name).fetch_optional(tx.conn()).await?;
            return match last {
                Some(row) => {
                    let last: u64 = row.number("last_grant")?;
                    Ok(GrantAdded::NotNext(last.saturating_add(1)))
                }
                None => Ok(GrantAdded::NoSource),
            };
        };
        let source = row.signed("num")?;
        let forget = sql!(FORGET_REPLACED, source, name);
        forget.execute(tx.conn()).await?;
        for key in &grant.keys {
            let add = sql!(GRANT, source, key, grant.number, grant.until_ms);
            add.execute(tx.conn()).await?;
            for sql in [KEEP_REQUEST, ANSWERED] {
                sql!(sql, source, key).execute(tx.conn()).await?;
            }
        }
        ledger::queue::add_grant(&mut tx, name, grant.number, signed).await?;
        self.commit_queued(tx).await?;
        // Wakes keys that asked, and ends the streams of those who may no longer read.
        self.source_changes.send_replace(());
        Ok(GrantAdded::New)
    }

    /// Counts the keys of a Grant with those that its source has named on this day (Unix time in
    /// days). Returns `false`, and counts nothing, if they would be more than `max`.
    pub async fn source_count_granted(&self, grant: &Grant, day: u64, max: u64) -> Result<bool> {
        let count = sql!(COUNT_GRANTED, grant.name, day, grant.keys.len(), max);
        Ok(count.execute(&self.writer).await?.rows_affected() == 1)
    }

    /// Number of the newest Grant of a source, and the keys that may read it now.
    pub async fn source_readers(&self, name: &str, now: UnixMs) -> Result<(u64, Vec<ReaderView>)> {
        let last = sql!(LAST_GRANT, name).fetch_optional(&self.reader).await?;
        let last = last.map_or(Ok(0), |row| row.number("last_grant"))?;
        let rows = sql!(READERS, name, now).fetch_all(&self.reader).await?;
        let readers = rows.iter().map(|row| {
            Ok(ReaderView {
                key: row.id("reader_key")?,
                until_ms: row.time_or_null("until_ms")?,
            })
        });
        Ok((last, readers.collect::<Result<_>>()?))
    }

    /// What a key may do with a source. `None` if there is no such source.
    pub async fn source_access(
        &self,
        name: &str,
        key: SubmitterKey,
        now: UnixMs,
    ) -> Result<Option<SourceAccess>> {
        let query = sql!(ACCESS, name, key, now);
        let Some(row) = query.fetch_optional(&self.reader).await? else {
            return Ok(None);
        };
        let (may_read, is_open) = (row.flag("may_read")?, row.flag("is_open")?);
        let until = row.time_or_null("until_ms")?;
        Ok(Some(SourceAccess {
            may_read,
            until_ms: until.filter(|_| may_read && !is_open),
            asked_at_ms: row.time_or_null("asked_at_ms")?,
        }))
    }
}
