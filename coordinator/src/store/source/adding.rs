//! Adds versions, which then wait for their chunks, and queues those that are complete.

use super::forgetting::abandon;
use super::reading::is_admin_take_down;
use crate::store::column::text;
use crate::store::names::named;
use crate::store::numbers::{VersionState, variant};
use crate::store::{Lease, Result, Store, Tx, ledger};
use server::query::{Batch, Columns as _, bind, sql};
use shared::ids::{Digest, SourceId, SubmitterKey, UnixMs};
use shared::job::leaf::Leaf;
use shared::source::{Reach, Source, read_source};
use std::collections::BTreeMap;
use std::sync::LazyLock;

/// A version to publish.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NewVersion<'a> {
    pub id: SourceId,
    pub source: &'a Source,
    /// The version with its signature, encoded as in LEDGER.md.
    pub signed: &'a [u8],
    pub chunks: &'a [Leaf],
    /// The list of the chunks, which is stored already. `None` if the version has none.
    pub leaves_sha256: Option<Digest>,
    /// What the version before lacks: the number of chunks, and their size.
    pub added: (u32, u64),
    /// Whether the leader signs it, to take down somebody else's source.
    pub is_by_leader: bool,
}

/// Result of [`Store::source_add`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SourceAdded {
    /// It waits for its chunks.
    New,
    /// The same version was added before. It may be on the ledger.
    Existing,
    /// The name belongs to this other key.
    NameTaken(SubmitterKey),
    /// An admin has taken the source down.
    TakenDown,
    /// This version comes next, behind that one.
    NotNext {
        version: u64,
        before: Option<SourceId>,
    },
    /// Another version is on its way to the ledger.
    Busy,
    /// With this version the owner's sources would have so many bytes.
    NoRoom { bytes: u64 },
    /// An earlier version has this chunk with another length, which is `len`.
    WrongLength { sha256: Digest, len: u64 },
}

/// Also locks a source that is there already.
const CLAIM: &str = "INSERT INTO sources (name, owner_key, version, everybody, first_kept, last_grant) \
     VALUES ($1, $2, 0, 0, 1, 0) ON CONFLICT (name) DO UPDATE SET version = sources.version \
     RETURNING num, owner_key, version";
const VERSION: &str =
    "SELECT num, id, state, signed FROM source_versions WHERE source = $1 AND version = $2";
const ADD: &str = named!(
    "INSERT INTO source_versions (source, version, id, signed, signer_key, root, everybody, first_kept, \
     leaves_sha256, copy_of, new_chunks, new_bytes, text, added_at_ms, state) \
     VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14, {VersionState::Waiting})"
);
/// Leaves out chunks of earlier versions if the new version gives them another length.
static ADD_CHUNKS: LazyLock<Batch> = LazyLock::new(|| {
    add_chunks(
        "ON CONFLICT (source, sha256) DO UPDATE SET waiting = 1 WHERE source_chunks.len = excluded.len",
    )
});
static ADD_UNCHECKED_CHUNKS: LazyLock<Batch> =
    LazyLock::new(|| add_chunks("ON CONFLICT (source, sha256) DO UPDATE SET waiting = 1"));
const OTHER_LENGTH: &str =
    "SELECT len FROM source_chunks WHERE source = $1 AND sha256 = $2 AND len <> $3";
/// Takes uploads that came before the version out of the owner's quota.
const REFER: &str = named!(
    "UPDATE blob_owners SET referenced = {Reference::Source} WHERE owner = $1 AND referenced = {Reference::None} \
     AND EXISTS (SELECT 1 FROM source_chunks c WHERE c.source = $2 AND c.sha256 = blob_owners.sha256 \
     AND c.len = blob_owners.len AND c.waiting = 1)"
);
const USED: &str = "SELECT CAST(COALESCE(SUM(c.len), 0) AS BIGINT) AS bytes FROM source_chunks c \
     JOIN sources s ON s.num = c.source WHERE s.owner_key = $1";
const BEGIN: &str = named!(
    "UPDATE source_versions SET state = {VersionState::Queued}, waits_for = NULL \
     WHERE id = $1 AND state = {VersionState::Waiting} \
     RETURNING num, signed"
);

impl Store {
    /// Adds the next version of a source. It replaces one of the same number that still waits for
    /// chunks. Call [`Store::source_is_complete`] next. `room` is how many bytes the sources of one
    /// key may have. `None` is for a version that is on the ledger already: its room, the lengths
    /// of its chunks and an earlier take-down are not checked.
    pub async fn source_add(
        &self,
        lease: &Lease,
        new: &NewVersion<'_>,
        room: Option<u64>,
        now: UnixMs,
    ) -> Result<SourceAdded> {
        let source = new.source;
        let mut tx = self.tx("source_add").await?;
        lease.check(&mut tx).await?;
        let claim = sql!(CLAIM, source.name, source.owner_key);
        let claimed = claim.fetch_one(tx.conn()).await?;
        let (num, newest) = (claimed.signed("num")?, claimed.signed("version")?);
        let owner: SubmitterKey = claimed.id("owner_key")?;
        if owner != source.owner_key && !new.is_by_leader {
            return Ok(SourceAdded::NameTaken(owner));
        }
        let same = sql!(VERSION, num, source.version);
        let same = same.fetch_optional(tx.conn()).await?;
        if let Some(same) = same {
            if same.id::<SourceId>("id")? == new.id {
                return Ok(SourceAdded::Existing);
            }
            match variant(&same, "state")? {
                VersionState::Waiting => abandon(&mut tx, num).await?,
                VersionState::Queued => return Ok(SourceAdded::Busy),
                VersionState::Stored => {}
            }
        }
        let before = sql!(VERSION, num, newest).fetch_optional(tx.conn()).await?;
        if let Some(before) = before.as_ref().filter(|_| room.is_some())
            && read_source(&before.bytes("signed")?).is_ok_and(|it| is_admin_take_down(&it, owner))
        {
            return Ok(SourceAdded::TakenDown);
        }
        let before: Option<SourceId> = before.map(|row| row.id("id")).transpose()?;
        let version = newest.unsigned_abs().saturating_add(1);
        if (source.version, source.before) != (version, before) {
            return Ok(SourceAdded::NotNext { version, before });
        }
        add_version(&mut tx, num, new, now).await?;
        let mut chunks = BTreeMap::new();
        for leaf in new.chunks {
            if let Leaf::Chunk { sha256, len } = leaf {
                chunks.insert(*sha256, *len);
            }
        }
        let chunks: Vec<(Digest, u64)> = chunks.into_iter().collect();
        let adding: &'static Batch = if room.is_some() {
            &ADD_CHUNKS
        } else {
            &ADD_UNCHECKED_CHUNKS
        };
        for (sql, rows) in adding.cut(tx.dialect, &chunks) {
            let mut query = sqlx::query(sql);
            for (sha256, len) in rows {
                query = bind!(query, num, sha256, len);
            }
            let added = query.execute(tx.conn()).await?.rows_affected();
            if added < rows.len() as u64
                && let Some((sha256, len)) = other_length(&mut tx, num, rows).await?
            {
                return Ok(SourceAdded::WrongLength { sha256, len });
            }
        }
        sql!(REFER, owner, num).execute(tx.conn()).await?;
        let used = sql!(USED, owner);
        let bytes: u64 = used.fetch_one(tx.conn()).await?.number("bytes")?;
        if room.is_some_and(|room| bytes > room) && !new.chunks.is_empty() {
            return Ok(SourceAdded::NoRoom { bytes });
        }
        tx.commit().await?;
        Ok(SourceAdded::New)
    }

    /// Queues the Source of a version whose chunks are all there. Returns whether it waited until
    /// now.
    pub async fn source_begin(&self, lease: &Lease, id: SourceId) -> Result<bool> {
        let mut tx = self.tx("source_begin").await?;
        lease.check(&mut tx).await?;
        let begin = sql!(BEGIN, id);
        let Some(row) = begin.fetch_optional(tx.conn()).await? else {
            return Ok(false);
        };
        let signed = row.bytes("signed")?;
        ledger::queue::add_source(&mut tx, row.signed("num")?, &signed).await?;
        self.commit_queued(tx).await?;
        Ok(true)
    }
}

fn add_chunks(known: &str) -> Batch {
    Batch::new("INSERT INTO source_chunks (source, sha256, len)", 3, known)
}

/// The first of `chunks` that the source `num` has with another length, and that length.
async fn other_length(
    tx: &mut Tx,
    num: i64,
    chunks: &[(Digest, u64)],
) -> Result<Option<(Digest, u64)>> {
    for (sha256, len) in chunks {
        let other = sql!(OTHER_LENGTH, num, sha256, len);
        if let Some(other) = other.fetch_optional(tx.conn()).await? {
            return Ok(Some((*sha256, other.number("len")?)));
        }
    }
    Ok(None)
}

async fn add_version(tx: &mut Tx, num: i64, new: &NewVersion<'_>, now: UnixMs) -> Result<()> {
    let source = new.source;
    let words = format!("{} {} {}", source.name, source.title, source.about).to_lowercase();
    let add = sql!(
        ADD,
        num,
        source.version,
        new.id,
        new.signed,
        source.owner_key,
        source.root,
        source.reach == Reach::Everybody,
        source.first_kept(),
        new.leaves_sha256,
        source.copy_of,
        new.added.0,
        new.added.1,
        text(&words),
        now
    );
    add.execute(tx.conn()).await?;
    Ok(())
}
