//! Reads published sources, their versions, and the jobs over them.

use crate::store::column::containing;
use crate::store::job::JobStage;
use crate::store::names::named;
use crate::store::page::{Page, one_more};
use crate::store::{Result, Store, StoreError};
use server::query::{Columns as _, big, bind, sql};
use shared::api::sources::SourceJob;
use shared::ids::{Digest, SourceId, SubmitterKey, UnixMs};
use shared::source::{Source, read_source};
use sqlx::any::AnyRow;

/// A version on the ledger, with what decides who may read it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct VersionRecord {
    /// Key to which the name belongs.
    pub owner_key: SubmitterKey,
    /// Whether everybody may read the source.
    pub everybody: bool,
    /// Number of the newest version.
    pub newest: u64,
    /// First version that is still kept.
    pub first_kept: u64,
    /// Number of the newest Grant.
    pub last_grant: u64,
    pub id: SourceId,
    pub source: Source,
    /// `None` if the version takes the source down.
    pub leaves_sha256: Option<Digest>,
}

/// The reason with which the leader takes a source down for an owner who deletes it. It is on
/// released ledgers, so it never changes.
pub const DELETED_ON_REQUEST: &str = "deleted on request";

/// Whether an admin has taken the source of `owner` down with this version. The ledger alone tells,
/// so that holds in a rebuilt database too. Only the leader can sign for another key's name.
pub(super) fn is_admin_take_down(version: &Source, owner: SubmitterKey) -> bool {
    version.owner_key != owner && version.about != DELETED_ON_REQUEST
}

impl VersionRecord {
    /// Whether an admin has taken the source down with this version. No other may follow it.
    pub fn is_admin_take_down(&self) -> bool {
        is_admin_take_down(&self.source, self.owner_key)
    }

    /// Whether the chunks of this version can be read.
    pub const fn is_kept(&self) -> bool {
        self.source.version >= self.first_kept && self.leaves_sha256.is_some()
    }
}

/// A version on the ledger, with what everybody can see of it and its source.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SourceRecord {
    /// Key to which the name belongs.
    pub owner_key: SubmitterKey,
    /// Number of the newest version.
    pub newest: u64,
    /// First version that is still kept.
    pub first_kept: u64,
    /// Number of jobs over any version.
    pub jobs: u64,
    pub id: SourceId,
    pub source: Source,
    /// The version with its signature, encoded as in LEDGER.md.
    pub signed: Vec<u8>,
    /// `None` if the version takes the source down.
    pub leaves_sha256: Option<Digest>,
    /// What the version before lacked: the number of chunks, and their size.
    pub added: (u32, u64),
    pub published_at_ms: UnixMs,
    /// Ledger index of its Source.
    pub index: u64,
    /// Number of keys that have signed the same data.
    pub owners: u32,
}

impl SourceRecord {
    /// Whether the chunks of this version can be read.
    pub const fn is_kept(&self) -> bool {
        self.source.version >= self.first_kept && self.leaves_sha256.is_some()
    }
}

/// A job over a source. Its position in the list is `num`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SourceJobRecord {
    pub num: i64,
    pub job: SourceJob,
}

/// Names a version.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum WhichSource<'a> {
    /// The newest version of the source with this name.
    Newest(&'a str),
    Version(&'a str, u64),
    Id(SourceId),
}

macro_rules! select_versions {
    ($tail:literal) => {
        concat!(
            "SELECT s.owner_key, s.everybody, s.version AS newest, s.first_kept, s.last_grant, v.id, v.signed, \
             v.leaves_sha256 FROM source_versions v JOIN sources s ON s.num = v.source \
             WHERE v.state = {VersionState::Stored} AND ",
            $tail
        )
    };
}
const NEWEST: &str = named!(select_versions!("s.name = $1 AND v.version = s.version"));
const VERSION: &str = named!(select_versions!("s.name = $1 AND v.version = $2"));
const BY_ID: &str = named!(select_versions!("v.id = $1"));
/// With the numbers of jobs and owners. With CROSS JOIN, SQLite reads the sources first, in the
/// order of their names ("Manual Control of Query Plans" in its overview of the optimizer).
macro_rules! select_sources {
    ($tail:literal) => {
        concat!(
            "SELECT s.owner_key, s.version AS newest, s.first_kept, v.id, v.signed, v.leaves_sha256, \
             v.new_chunks, v.new_bytes, v.added_at_ms, v.idx, s.jobs, \
             (SELECT COUNT(*) FROM source_signers o WHERE o.root = v.root) AS owners \
             FROM sources s CROSS JOIN source_versions v \
             WHERE s.num = v.source AND v.state = {VersionState::Stored} AND ",
            $tail
        )
    };
}
const ANY: &str =
    named!("SELECT 1 AS yes FROM source_versions WHERE state = {VersionState::Stored} LIMIT 1");
const COUNTED: &str = named!(select_sources!("s.name = $2 AND v.id = $1"));
const PAGE: &str = named!(select_sources!(
    "v.version = s.version AND v.leaves_sha256 IS NOT NULL AND s.name > $1 \
     AND v.text LIKE $2 ESCAPE '!' ORDER BY s.name LIMIT $3"
));
const PAGE_OF: &str = named!(select_sources!(
    "v.version = s.version AND v.leaves_sha256 IS NOT NULL AND s.owner_key = $4 AND s.name > $1 \
     AND v.text LIKE $2 ESCAPE '!' ORDER BY s.name LIMIT $3"
));
const VERSIONS: &str = named!(select_sources!(
    "s.num = (SELECT num FROM sources WHERE name = $1) AND v.version < $2 ORDER BY v.version DESC LIMIT $3"
));
const SIGNERS: &str = "SELECT v.signed FROM source_signers o JOIN source_versions v ON v.num = o.newest \
     WHERE o.root = $1 AND o.signer_key <> $2 ORDER BY o.newest LIMIT $3";
const JOBS: &str = "SELECT j.num, j.id, j.submitter_key, j.program, j.state, j.created_at_ms, \
     (SELECT v.version FROM source_versions v WHERE v.id = j.source) AS version FROM jobs j \
     WHERE j.source_num = (SELECT num FROM sources WHERE name = $1) AND j.num < $2 ORDER BY j.num DESC LIMIT $3";

impl Store {
    /// Whether the ledger has any version of a source.
    pub async fn has_sources(&self) -> Result<bool> {
        let any = sqlx::query(ANY).fetch_optional(&self.reader).await?;
        Ok(any.is_some())
    }

    /// A version on the ledger, for its readers.
    pub async fn source_find(&self, which: WhichSource<'_>) -> Result<Option<VersionRecord>> {
        let query = match which {
            WhichSource::Newest(name) | WhichSource::Version(name, _) if name.contains('\0') => {
                return Ok(None);
            }
            WhichSource::Newest(name) => sql!(NEWEST, name),
            WhichSource::Version(name, version) => {
                sql!(VERSION, name, version)
            }
            WhichSource::Id(id) => sql!(BY_ID, id),
        };
        let row = query.fetch_optional(&self.reader).await?;
        row.as_ref().map(version).transpose()
    }

    /// A version on the ledger, to show it.
    pub async fn source_get(&self, which: WhichSource<'_>) -> Result<Option<SourceRecord>> {
        let Some(found) = self.source_find(which).await? else {
            return Ok(None);
        };
        let query = sql!(COUNTED, found.id, found.source.name);
        let row = query.fetch_optional(&self.reader).await?;
        row.as_ref().map(record).transpose()
    }

    /// Newest versions of the sources after `after` that are not taken down, by name. `search`
    /// looks in names, titles and descriptions.
    pub async fn sources_page(
        &self,
        search: &str,
        owner: Option<SubmitterKey>,
        after: Option<String>,
        limit: u32,
    ) -> Result<Page<SourceRecord, String>> {
        let mut query = sql!(
            if owner.is_some() { PAGE_OF } else { PAGE },
            after.unwrap_or_default(),
            containing(search),
            one_more(limit)
        );
        if let Some(owner) = owner {
            query = bind!(query, owner);
        }
        let rows = query.fetch_all(&self.reader).await?;
        let sources = rows.iter().map(record).collect::<Result<_>>()?;
        let cursor = |last: &SourceRecord| last.source.name.clone();
        Ok(Page::cut(sources, limit, cursor))
    }

    /// Versions of a source before the version `before`, newest first.
    pub async fn source_versions(
        &self,
        name: &str,
        before: Option<u64>,
        limit: u32,
    ) -> Result<Page<SourceRecord, u64>> {
        let query = sql!(
            VERSIONS,
            name,
            before.map_or(i64::MAX, big),
            one_more(limit)
        );
        let rows = query.fetch_all(&self.reader).await?;
        let versions = rows.iter().map(record).collect::<Result<_>>()?;
        Ok(Page::cut(versions, limit, |last| last.source.version))
    }

    /// Signed versions with the same data by other keys, one of each key.
    pub async fn source_signers(&self, of: &SourceRecord, limit: u32) -> Result<Vec<Vec<u8>>> {
        let query = sql!(SIGNERS, of.source.root, of.source.owner_key, limit);
        let rows = query.fetch_all(&self.reader).await?;
        rows.iter().map(|row| row.bytes("signed")).collect()
    }

    /// Jobs over a source that are on the ledger, newest first.
    pub async fn source_jobs(
        &self,
        name: &str,
        before: Option<i64>,
        limit: u32,
    ) -> Result<Page<SourceJobRecord, i64>> {
        let query = sql!(JOBS, name, before.unwrap_or(i64::MAX), one_more(limit));
        let rows = query.fetch_all(&self.reader).await?;
        let jobs = rows.iter().map(|row| {
            let stage = JobStage::of_word(&row.string("state")?);
            let stage = stage.ok_or(StoreError::Corrupt("jobs.state"))?;
            let job = SourceJob {
                job_id: row.id("id")?,
                submitter_key: row.id("submitter_key")?,
                version: row.number("version")?,
                program: row.string("program")?,
                state: stage.state(),
                created_at_ms: row.time("created_at_ms")?,
            };
            let num = row.signed("num")?;
            Ok(SourceJobRecord { num, job })
        });
        let jobs = jobs.collect::<Result<_>>()?;
        Ok(Page::cut(jobs, limit, |last: &SourceJobRecord| last.num))
    }
}

/// Reads a version that was checked when it was added.
fn source_of(signed: &[u8]) -> Result<Source> {
    read_source(signed).map_err(|_| StoreError::Corrupt("source_versions.signed"))
}

fn leaves_of(row: &AnyRow) -> Result<Option<Digest>> {
    let leaves = row.bytes_or_null("leaves_sha256")?;
    Ok(leaves.and_then(|bytes| Digest::from_slice(&bytes)))
}

fn version(row: &AnyRow) -> Result<VersionRecord> {
    Ok(VersionRecord {
        owner_key: row.id("owner_key")?,
        everybody: row.flag("everybody")?,
        newest: row.number("newest")?,
        first_kept: row.number("first_kept")?,
        last_grant: row.number("last_grant")?,
        id: row.id("id")?,
        source: source_of(&row.bytes("signed")?)?,
        leaves_sha256: leaves_of(row)?,
    })
}

fn record(row: &AnyRow) -> Result<SourceRecord> {
    let signed = row.bytes("signed")?;
    Ok(SourceRecord {
        owner_key: row.id("owner_key")?,
        newest: row.number("newest")?,
        first_kept: row.number("first_kept")?,
        jobs: row.number("jobs")?,
        id: row.id("id")?,
        source: source_of(&signed)?,
        signed,
        leaves_sha256: leaves_of(row)?,
        added: (row.number("new_chunks")?, row.number("new_bytes")?),
        published_at_ms: row.time("added_at_ms")?,
        index: row.number("idx")?,
        owners: row.number("owners")?,
    })
}
