//! Reads queued entries: those in no block, and those of a block that is not stored yet.

use super::EntryKind;
use crate::store::job::JobEnd;
use crate::store::names::named;
use crate::store::numbers::Numbered as _;
use crate::store::{Result, Store, StoreError};
use server::query::{Batch, Columns as _, bind, sql};
use shared::ids::{Digest, JobId, SourceId, SubmitterKey};
use sqlx::Any;
use sqlx::any::{AnyArguments, AnyRow};
use std::sync::LazyLock;

pub(super) type Query<'a> = sqlx::query::Query<'a, Any, AnyArguments>;

/// A ledger entry that is not stored yet.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Queued {
    /// Its number in the queue. The entries of a block are in this order.
    pub num: i64,
    pub fact: QueuedFact,
    /// The encoded entry. Empty for a Done in no block, as its counts are known only when it is
    /// cut.
    pub body: Vec<u8>,
    /// Blobs that storage nodes must hold before they acknowledge the entry.
    pub blobs: Vec<NamedBlob>,
}

/// The fact that a queued entry records.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum QueuedFact {
    Job {
        job: JobId,
        /// The leaf list; `None` for a range.
        leaves_sha256: Option<Digest>,
    },
    Cert {
        job: JobId,
        task: u32,
    },
    Fail {
        job: JobId,
        task: u32,
    },
    /// The end of a job. The counts include all entries with a lower number.
    Done {
        job: JobId,
        end: JobEnd,
        /// Certs with status 0, and tasks that took a result. A taken result counts until the task
        /// is decided again.
        accepted: u32,
        /// Other Certs, and Fails.
        failed: u32,
    },
    Prog {
        name: String,
        version: String,
    },
    /// A version of a source.
    Source {
        id: SourceId,
        /// The list of its chunks; `None` if it has none.
        leaves_sha256: Option<Digest>,
    },
    /// Tasks of the job take results of an earlier one.
    Reuse {
        job: JobId,
    },
    /// Any other entry.
    Other(EntryKind),
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NamedBlob {
    pub sha256: Digest,
    /// Length in bytes, never 0.
    pub len: u64,
    /// Set for a small output or leaf list, which is sent with the block. Otherwise use [`Store::blob_read`].
    pub bytes: Option<Vec<u8>>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct UnsealedJob {
    pub id: JobId,
    pub submitter: SubmitterKey,
    /// Number of its certificates and failures that are not stored yet.
    pub decisions: u32,
}

/// Selects the sizes of entries, so that entries which do not fit into the block are never read. An
/// entry's bytes are in the table of its fact or, if it has none, in the queue.
///
/// Each task of a Reuse entry (kind 12) counts as 32 bytes more, because storage nodes check and
/// record it like a certificate. Otherwise one block could have millions of them.
macro_rules! select_sizes {
    ($columns:literal, $($which:tt)*) => {
        concat!(
            "SELECT q.num, ", $columns, "COALESCE(length(q.body), length(d.entry), length(j.signed), \
             length(p.signed), 0) \
             + COALESCE(d.output_len, 0) + CASE q.kind WHEN {EntryKind::Reuse} THEN q.task * 32 ELSE 0 END \
             + COALESCE((SELECT b.len FROM blobs b WHERE b.sha256 = j.leaves_sha256), 0) \
             + COALESCE((SELECT b.len FROM source_versions v JOIN blobs b ON b.sha256 = v.leaves_sha256 \
             WHERE v.num = q.source), 0) \
             + COALESCE((SELECT b.len FROM blobs b WHERE b.sha256 = p.original_sha256), 0) \
             + COALESCE((SELECT b.len FROM blobs b \
             WHERE b.sha256 = p.module_sha256 AND b.sha256 <> p.original_sha256), 0) \
             + COALESCE((SELECT b.len FROM blobs b WHERE b.sha256 = p.manifest_sha256), 0) AS bytes \
             FROM ledger_queue q \
             LEFT JOIN decisions d ON q.kind IN ({EntryKind::Cert}, {EntryKind::Fail}) AND d.job = q.job \
             AND d.task = q.task \
             LEFT JOIN jobs j ON q.kind = {EntryKind::Job} AND j.num = q.job \
             LEFT JOIN programs p ON q.kind = {EntryKind::Prog} AND p.name = q.name AND p.version = q.version ",
            $($which)*
        )
    };
}
pub(super) use select_sizes;
macro_rules! select_queued {
    ($($which:tt)*) => {
        concat!(
            "SELECT q.num, q.kind, q.task, j.id AS job, d.output_len, d.output_sha256, d.output, \
             CASE q.kind WHEN {EntryKind::Job} THEN j.signed WHEN {EntryKind::Cert} THEN d.entry \
             WHEN {EntryKind::Fail} THEN d.entry WHEN {EntryKind::Prog} THEN p.signed ELSE q.body END \
             AS entry FROM ledger_queue q \
             LEFT JOIN decisions d ON q.kind IN ({EntryKind::Cert}, {EntryKind::Fail}) AND d.job = q.job \
             AND d.task = q.task \
             LEFT JOIN jobs j ON j.num = q.job \
             LEFT JOIN programs p ON q.kind = {EntryKind::Prog} AND p.name = q.name AND p.version = q.version WHERE ",
            $($which)*,
            " ORDER BY q.num"
        )
    };
}
pub(super) use select_queued;
const SIZES: &str = named!(select_sizes!(
    "",
    "WHERE q.height IS NULL ORDER BY q.num LIMIT $1"
));
const UNCUT: &str = named!(select_queued!("q.height IS NULL AND q.num <= $1"));
const CUT: &str = named!(select_queued!("q.height = $1"));
static CHOSEN: LazyLock<Batch> = LazyLock::new(|| {
    let tail = named!(
        ") ",
        select_queued!("q.height IS NULL AND q.num IN (SELECT num FROM chosen)")
    );
    Batch::new("WITH chosen (num) AS (", 1, tail)
});
/// Columns that only some entries need. Nearly all entries are certificates, which need none.
const DETAILS: &str = named!(
    "SELECT q.name, q.version, j.leaves_sha256, j.accepted + (SELECT COUNT(*) FROM lost l \
     WHERE l.job = j.num AND NOT EXISTS (SELECT 1 FROM decisions d \
     WHERE d.job = l.job AND d.task = l.task)) AS accepted, \
     j.failed, j.end_reason, j.cancel, \
     p.original_sha256, p.module_sha256, p.manifest_sha256, v.id AS source_id, v.leaves_sha256 AS list_sha256 \
     FROM ledger_queue q LEFT JOIN jobs j ON j.num = q.job LEFT JOIN source_versions v ON v.num = q.source \
     LEFT JOIN programs p ON q.kind = {EntryKind::Prog} AND p.name = q.name AND p.version = q.version \
     WHERE q.num = $1"
);
const UNSEALED: &str = named!(
    "SELECT j.id, j.submitter_key, COUNT(*) AS total FROM ledger_queue q JOIN jobs j ON j.num = q.job \
     WHERE q.kind IN ({EntryKind::Cert}, {EntryKind::Fail}) GROUP BY j.id, j.submitter_key"
);

impl Store {
    /// The first entries that are in no block, in ledger order: at most `max_entries`, with at most
    /// `max_bytes` including the blobs that they name, but at least one.
    pub async fn ledger_uncut(&self, max_entries: u32, max_bytes: u64) -> Result<Vec<Queued>> {
        let sizes = sql!(SIZES, max_entries);
        let mut last = None;
        let mut total: u64 = 0;
        for row in sizes.fetch_all(&self.reader).await? {
            total = total.saturating_add(row.number("bytes")?);
            if total > max_bytes && last.is_some() {
                break;
            }
            last = Some(row.signed("num")?);
        }
        match last {
            Some(last) => self.queued(sql!(UNCUT, last)).await,
            None => Ok(Vec::new()),
        }
    }

    /// Entries of a block that is not stored yet, in ledger order and with the bytes that were cut.
    /// The header is not included.
    pub async fn ledger_block_entries(&self, height: u64) -> Result<Vec<Queued>> {
        self.queued(sql!(CUT, height)).await
    }

    /// Those entries with these ascending numbers that are still queued and in no block.
    pub async fn ledger_entries(&self, nums: &[i64]) -> Result<Vec<Queued>> {
        let mut entries = Vec::with_capacity(nums.len());
        for (sql, nums) in CHOSEN.cut(self.dialect, nums) {
            let mut query = sqlx::query(sql);
            for num in nums {
                query = bind!(query, num);
            }
            entries.extend(self.queued(query).await?);
        }
        Ok(entries)
    }

    /// The jobs with certificates or failures that are not stored yet.
    pub async fn ledger_unsealed(&self) -> Result<Vec<UnsealedJob>> {
        let rows = sqlx::query(UNSEALED).fetch_all(&self.reader).await?;
        let jobs = rows.iter().map(|row| {
            Ok(UnsealedJob {
                id: row.id("id")?,
                submitter: row.id("submitter_key")?,
                decisions: row.number("total")?,
            })
        });
        jobs.collect()
    }

    /// Reads the entries that a query made with [`select_queued`] finds.
    pub(super) async fn queued(&self, query: Query<'_>) -> Result<Vec<Queued>> {
        let rows = query.fetch_all(&self.reader).await?;
        let mut all = Vec::with_capacity(rows.len());
        for row in rows {
            let kind = EntryKind::from_column(row.signed("kind")?);
            all.push(
                match kind.ok_or(StoreError::Corrupt("ledger_queue.kind"))? {
                    EntryKind::Cert => {
                        let (job, task) = (row.id("job")?, row.number("task")?);
                        decided(&row, QueuedFact::Cert { job, task })?
                    }
                    EntryKind::Fail => {
                        let (job, task) = (row.id("job")?, row.number("task")?);
                        decided(&row, QueuedFact::Fail { job, task })?
                    }
                    EntryKind::Reuse => Queued {
                        num: row.signed("num")?,
                        fact: QueuedFact::Reuse {
                            job: row.id("job")?,
                        },
                        body: row.bytes("entry")?,
                        // The outputs are at the storage nodes already.
                        blobs: Vec::new(),
                    },
                    kind => match self.with_details(&row, kind).await? {
                        Some(queued) => queued,
                        None => continue,
                    },
                },
            );
        }
        Ok(all)
    }

    /// `None` if the entry has left the queue meanwhile, as a Done does with a void certificate.
    async fn with_details(&self, row: &AnyRow, kind: EntryKind) -> Result<Option<Queued>> {
        let num = row.signed("num")?;
        let Some(details) = sql!(DETAILS, num).fetch_optional(&self.reader).await? else {
            return Ok(None);
        };
        let (fact, named): (_, &[&str]) = match kind {
            EntryKind::Job => {
                let job = row.id("job")?;
                let leaves = details.bytes_or_null("leaves_sha256")?;
                let leaves_sha256 = leaves.and_then(|bytes| Digest::from_slice(&bytes));
                (QueuedFact::Job { job, leaves_sha256 }, &["leaves_sha256"])
            }
            EntryKind::Done => {
                let cancel = details.bytes_or_null("cancel")?;
                let done = QueuedFact::Done {
                    job: row.id("job")?,
                    end: JobEnd::from_columns(details.number("end_reason")?, cancel)?,
                    accepted: details.number("accepted")?,
                    failed: details.number("failed")?,
                };
                (done, &[])
            }
            EntryKind::Prog => {
                let (name, version) = (details.string("name")?, details.string("version")?);
                let blobs = &["original_sha256", "module_sha256", "manifest_sha256"];
                (QueuedFact::Prog { name, version }, blobs)
            }
            EntryKind::Source => {
                let id = details.id("source_id")?;
                let leaves = details.bytes_or_null("list_sha256")?;
                let leaves_sha256 = leaves.and_then(|bytes| Digest::from_slice(&bytes));
                (QueuedFact::Source { id, leaves_sha256 }, &["list_sha256"])
            }
            other => (QueuedFact::Other(other), &[]),
        };
        let body = match kind {
            EntryKind::Job | EntryKind::Prog => row.bytes("entry")?,
            _ => row.bytes_or_null("entry")?.unwrap_or_default(),
        };
        let mut blobs = self.named_blobs(&details, named).await?;
        // Storage nodes lack the leaf list of nearly every new job, and would have to ask for it.
        if let (EntryKind::Job, [list]) = (kind, &mut blobs[..]) {
            let small = self.blobs_small(&[list.sha256]).await?;
            list.bytes = small.into_iter().next().map(|(_, bytes)| bytes);
        }
        Ok(Some(Queued {
            num,
            fact,
            body,
            blobs,
        }))
    }

    /// The blobs whose hashes are in these columns, without duplicates.
    async fn named_blobs(
        &self,
        details: &AnyRow,
        named: &[&'static str],
    ) -> Result<Vec<NamedBlob>> {
        let mut blobs: Vec<NamedBlob> = Vec::new();
        for name in named {
            if details.bytes_or_null(name)?.is_none() {
                continue;
            }
            let sha256 = details.digest(name)?;
            if blobs.iter().any(|blob| blob.sha256 == sha256) {
                continue;
            }
            let info = self.blob_info(sha256).await?;
            let len = info.ok_or(StoreError::BlobGone(sha256))?.len;
            blobs.push(NamedBlob {
                sha256,
                len,
                bytes: None,
            });
        }
        Ok(blobs)
    }
}

/// The entry of a decision, with its output.
fn decided(row: &AnyRow, fact: QueuedFact) -> Result<Queued> {
    let len = row.number_or_null("output_len")?.filter(|len| *len > 0);
    let blob = len.map(|len| {
        Ok(NamedBlob {
            sha256: row.digest("output_sha256")?,
            len,
            bytes: row.bytes_or_null("output")?,
        })
    });
    Ok(Queued {
        num: row.signed("num")?,
        fact,
        body: row.bytes("entry")?,
        blobs: blob.into_iter().collect::<Result<_>>()?,
    })
}
