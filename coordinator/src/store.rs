//! The coordinator's database: SQLite in the data directory by default, or PostgreSQL.
//!
//! Each file covers one table or question. SQL is constant and runs on both databases. Functions
//! that take a [`Lease`] write nothing and fail with [`StoreError::Fenced`] once another
//! coordinator leads.

mod approved_key;
mod audience;
mod audit;
mod blob;
mod column;
mod commit;
mod commit_answer;
mod connection;
mod contradiction;
mod decision;
mod deletion;
mod device;
mod dispute;
mod doubt;
mod event;
mod figures;
mod files;
#[cfg(test)]
pub(crate) mod fixture;
mod gc;
mod hour;
mod invitation;
mod job;
mod lease;
mod ledger;
mod long_task;
mod meta;
mod names;
mod node;
mod nonce;
mod numbers;
mod page;
mod permission;
mod person;
mod pool;
mod posting_request;
mod program;
mod project;
mod retention;
mod reuse;
mod sample;
mod source;
mod standing_job;
mod stolen_key;
mod sum;
mod target;
mod team;
mod token;
mod usage;
mod write_turns;

pub use approved_key::ApprovedKeyRecord;
pub use audit::AuditRecord;
pub(crate) use blob::objects::{BESIDE as BLOBS_BESIDE, LOCATION as BLOBS_LOCATION};
pub use blob::repair::Replicas;
pub use blob::upload::{BlobError, BlobWriter};
pub use blob::{BlobInfo, Usage};
pub use commit::{
    Commit, Committed, Decided, NewDecision, NewEnd, NewEvent, OutputPlace, TaskLogRecord,
};
pub use connection::Timeouts;
use connection::{Conn, Pool};
pub use contradiction::ContradictionRecord;
pub use decision::{DecisionRecord, TaskEnd, TaskOutput};
pub use deletion::volunteer_caches::VOLUNTEERS_FOLDER;
pub use deletion::{DeletionRecord, DeletionScope, NodeDeletion};
pub use device::DeviceLinked;
pub use doubt::caught::CaughtKey;
pub use doubt::pardon::Pardoned;
pub use doubt::reading::DoubtCounts;
pub use doubt::refuted::{RefutationChange, RefutedKey};
pub use doubt::repair::RepairRecord;
pub use doubt::restoring::VoidVotes;
pub use doubt::{Review, ReviewChange, ReviewState};
pub use event::EventRecord;
pub use figures::StoreMetrics;
pub use gc::GcReport;
pub use invitation::InvitationUse;
pub use job::blobs::{BlobRole, BlobUse};
pub use job::ends::EndNote;
pub use job::failures::FailureLimit;
pub use job::helpers::Helpers;
pub use job::links::JobLinks;
pub use job::listing::{ListingRecord, ProjectPlace, PublicFilter};
pub use job::stage_links::StageLink;
pub use job::{Enclosed, JobAdded, JobClosed, JobEnd, JobRecord, JobStage, NewJob, SubsetRecord};
pub use lease::Lease;
pub use ledger::{
    BlockRecord, Contradicted, CutEntry, Dropped, EntryKind, InputsOf, NamedBlob, NewBlock,
    PolicyRecord, Queued, QueuedFact, StoppedJobs, Stored, StoredTask, UnsealedJob, Voided,
    Waiting, WaitingFact, WaitingJob,
};
pub use long_task::{LongTaskChanges, LongTaskRecord};
pub use node::{NodeDelta, NodeRow};
pub use page::Page;
pub use permission::{Permission, PermissionKind};
pub use person::PersonErased;
pub use program::{ProgramAdded, ProgramRecord};
pub use project::ProjectFilter;
pub use reuse::KeptResult;
pub use server::blob_store::INLINE_BYTES;
use server::blob_store::{BlobStore, BlobStoreError, Location};
use server::database;
use server::outage::Outage;
use server::query::Dialect;
use shared::ids::Digest;
pub use source::{
    CopyRecord, DELETED_ON_REQUEST, DifferentCopy, GrantAdded, NewVersion, SourceAdded,
    SourceEventBatch, SourceEventRecord, SourceJobRecord, SourceRecord, VersionRecord, WhichSource,
};
use sqlx::any::AnyConnectOptions;
use sqlx::{Any, AnyConnection, Connection as _};
pub use standing_job::{
    NewStandingJob, PublishedRun, StandingJobRecord, StandingJobStage, WhichStandingJobs,
};
use std::path::{Path, PathBuf};
use std::sync::atomic::AtomicU64;
use std::sync::{Arc, Mutex, OnceLock};
pub use sum::{Closing, QuestionRecord, ReportAdded, StudyRecord};
pub use target::StoreTarget;
pub use team::TeamJoined;
pub use token::{NewToken, TokenAdded, TokenRecord};
use tokio::sync::{Notify, RwLock, watch};
use tracing::Span;
pub use usage::BlobBytes;
use write_turns::WriteTurns;

/// Why the store failed. Results that a caller can act on are return values instead.
#[derive(Debug, thiserror::Error)]
pub enum StoreError {
    #[error("cannot open the database {target}: {reason}")]
    Open {
        /// Without its password.
        target: String,
        reason: String,
        #[source]
        outage: Option<Outage>,
    },
    /// The lease is another coordinator's now. Stop leading.
    #[error("another coordinator leads: this one no longer holds the lease")]
    Fenced,
    /// The blob is not stored, or was deleted while it was read.
    #[error("the blob {0} is no longer stored")]
    BlobGone(Digest),
    /// The coordinator's copy is damaged, and it is not known whether there is another one.
    #[error("the blob {0} is damaged, and a storage node that may have a copy does not answer")]
    BlobDamaged(Digest, #[source] Outage),
    #[error("the blob {0} is lost: neither the coordinator nor a storage node has an intact copy")]
    BlobLost(Digest),
    /// Garbage collection deleted a blob that was still being written.
    #[error(
        "a blob was deleted before it was complete: writing it took longer than an hour, or the clock was set; try again"
    )]
    UnfinishedBlobGone,
    #[error("{0}")]
    Blobs(#[from] BlobStoreError),
    #[error("an upload cannot be kept in a temporary file: {0}")]
    Spool(#[source] std::io::Error),
    #[error("the cache of a volunteer in the data directory cannot be cleaned: {0}")]
    VolunteerCache(#[source] std::io::Error),
    #[error(
        "the blobs of this database are in a blob store: start this coordinator with --blobs too"
    )]
    NoBlobStore,
    /// A change was asked for to a block that is stored already or was never cut.
    #[error("block {0} is stored already, or was never cut: another coordinator leads")]
    BlockStored(u64),
    #[error("block {0} is stored, but it was never cut here")]
    NotCut(u64),
    #[error("an entry of the block is no longer in the queue, or is in another block")]
    NotQueued,
    /// A stored value that this version cannot have written.
    #[error(
        "the stored value of {0} cannot be read: the database was changed from outside or is damaged"
    )]
    Corrupt(&'static str),
    /// The database failed, or was busy for more than 30 s.
    #[error("the database failed: {0}")]
    Database(#[from] sqlx::Error),
}

impl StoreError {
    /// Whether the coordinator's copy of a blob is missing or has wrong bytes.
    pub const fn is_damage(&self) -> bool {
        match self {
            Self::Blobs(error) => error.is_damage(),
            Self::BlobGone(_) | Self::BlobDamaged(..) | Self::BlobLost(_) => true,
            _ => false,
        }
    }

    /// Whether [`Store::blob_find`] has found no intact copy here or at the storage nodes that
    /// answer, although the blob store works.
    pub const fn is_nowhere(&self) -> bool {
        matches!(self, Self::BlobDamaged(..) | Self::BlobLost(_))
    }

    /// Whether PostgreSQL aborted this transaction to end a deadlock.
    fn is_deadlock(&self) -> bool {
        let Self::Database(sqlx::Error::Database(error)) = self else {
            return false;
        };
        error.code().as_deref() == Some("40P01")
    }
}

pub type Result<T, E = StoreError> = std::result::Result<T, E>;

/// Handle of the database; cheap to clone.
///
/// PostgreSQL cannot store NUL characters, so the store replaces them by U+FFFD on both databases.
/// No title or agent name can then make a transaction fail. Numbers above 2^63 - 1 are stored as
/// 2^63 - 1.
#[derive(Debug, Clone)]
pub struct Store {
    writer: Pool,
    reader: Pool,
    reserve: Arc<Reserve>,
    write_turns: Arc<WriteTurns>,
    dialect: Dialect,
    /// The file of SQLite.
    file: Option<Arc<Path>>,
    /// Has the large blobs. Without it, they are rows of the database.
    blobs: Option<BlobStore>,
    /// Tells this database from its copies. [`Store::claim_blob_store`] sets it.
    instance: Arc<OnceLock<String>>,
    /// The folder in which uploads wait until they are complete.
    spool: Arc<Path>,
    /// The folder of the coordinator's own volunteers.
    volunteers: Option<Arc<Path>>,
    /// Finds out whether the database takes writes.
    probe: Arc<database::Probe>,
    /// Uploads that were dropped unfinished. Their bytes are deleted when the next upload begins.
    abandoned: Arc<Mutex<Vec<blob::upload::UploadId>>>,
    /// Locked for reading while an output is written, so that a deletion can wait for it.
    output_writes: Arc<RwLock<()>>,
    repairs: Arc<blob::repair::Repairs>,
    /// Wakes the sealer when entries are queued.
    queue_grew: Arc<Notify>,
    readers: Arc<ledger::readers::Readers>,
    /// Wakes those who follow sources.
    source_changes: Arc<watch::Sender<()>>,
    /// Changes when somebody asks to read a source.
    request_changes: Arc<watch::Sender<()>>,
    /// Wakes those who follow jobs when a program was published or withdrawn.
    program_status: Arc<watch::Sender<()>>,
    /// Number of writes to the listings and links of jobs.
    audience_changes: Arc<AtomicU64>,
}

/// How a store is opened.
#[derive(Debug, Clone, Default)]
pub struct StoreOptions {
    pub timeouts: Timeouts,
    /// Where large blobs are. By default SQLite has them in a folder beside its file, and
    /// PostgreSQL in its tables, because coordinators that share it share no folder.
    pub blobs: Option<Location>,
    /// A folder for temporary files, if there is none of blobs. By default that of the system.
    pub spool: Option<PathBuf>,
    /// The folder of the coordinator's own volunteers, whose caches lose what is deleted.
    pub volunteers: Option<PathBuf>,
}

/// Connections that requests cannot take. SQLite has only one writer, which all use in turn.
#[derive(Debug)]
struct Reserve {
    /// For the lease alone, so that it is renewed however busy the leader is.
    lease: Pool,
    /// For [`Store::reserved`].
    writer: Pool,
    reader: Pool,
}

/// A named transaction, which is rolled back unless it is committed.
struct Tx {
    inner: sqlx::Transaction<'static, Any>,
    pool: Pool,
    dialect: Dialect,
    span: Span,
}

impl Tx {
    fn conn(&mut self) -> Conn<'_> {
        Conn {
            inner: &mut self.inner,
            limit: self.pool.limit(),
        }
    }

    /// An error means that nothing was written.
    async fn commit(self) -> Result<()> {
        let Self {
            inner,
            pool,
            dialect,
            span,
        } = self;
        match dialect {
            Dialect::Sqlite => inner.commit().await?,
            Dialect::Postgres => commit_answer::commit(inner, &pool).await?,
        }
        tracing::trace!(parent: &span, "committed");
        Ok(())
    }
}

/// Read connections to SQLite. One more is reserved, and one writes.
const SQLITE_READERS: u32 = 4;
/// Connections to PostgreSQL, for the reads and writes of requests.
const POSTGRES_CONNECTIONS: u32 = 13;
/// Connections to PostgreSQL for the committer and the sealer. With that of the lease there are 16
/// in all.
const POSTGRES_RESERVED: u32 = 2;
/// Connections to PostgreSQL that the large writes of one key may have.
const POSTGRES_PER_KEY: usize = 4;

impl Store {
    /// Opens the database and migrates its tables. Creates the file of SQLite if it does not exist.
    pub async fn open(target: &StoreTarget) -> Result<Self> {
        Self::open_with(target, StoreOptions::default()).await
    }

    /// As [`Store::open`], with other options.
    pub async fn open_with(target: &StoreTarget, options: StoreOptions) -> Result<Self> {
        sqlx::any::install_default_drivers();
        Self::connect(target, options)
            .await
            .map_err(|reason| StoreError::Open {
                target: target.to_string(),
                reason: target::explain(&reason),
                outage: Outage::of(reason.as_ref()),
            })
    }

    async fn connect(target: &StoreTarget, chosen: StoreOptions) -> Result<Self, anyhow::Error> {
        let timeouts = chosen.timeouts;
        let file: Option<Arc<Path>> = match target {
            StoreTarget::Sqlite(path) => {
                database::keep_private(path)?;
                Some(path.as_path().into())
            }
            StoreTarget::Postgres(_) => None,
        };
        let location = chosen.blobs.or(file.as_deref().map(Location::beside));
        let folder = location.as_ref().and_then(Location::folder);
        let spool = folder.map(Path::to_owned).or(chosen.spool);
        let options: AnyConnectOptions = target.url()?.as_str().parse()?;
        let dialect = target.dialect();
        let limit = match dialect {
            Dialect::Sqlite => None,
            Dialect::Postgres => Some(timeouts.statement),
        };
        // A pool would retry until its timeout. A single connection reports at once what is wrong.
        let first = async {
            let mut first = AnyConnection::connect_with(&options).await?;
            target::warn_without_tls(target, &mut first).await;
            if dialect == Dialect::Sqlite {
                for setting in target::SQLITE_WRITER {
                    sqlx::query(*setting).execute(&mut first).await?;
                }
            }
            first.close().await
        };
        connection::within(limit, first).await?;
        let (writer, reader, reserve) = match dialect {
            Dialect::Sqlite => {
                let writer = Pool::sqlite(options.clone(), 1, target::SQLITE_WRITER);
                target::SQLITE_MIGRATIONS
                    .run(writer.inner())
                    .await
                    .map_err(target::migrating)?;
                let readers = |count| Pool::sqlite(options.clone(), count, target::SQLITE_READER);
                let reserve = Reserve {
                    lease: writer.for_writing(),
                    writer: writer.for_writing(),
                    reader: readers(1),
                };
                (writer, readers(SQLITE_READERS), reserve)
            }
            Dialect::Postgres => {
                let pool_of = |count| Pool::postgres(options.clone(), count, timeouts);
                let pool = pool_of(POSTGRES_CONNECTIONS);
                target::POSTGRES_MIGRATIONS
                    .run(pool.inner())
                    .await
                    .map_err(target::migrating)?;
                let reserved = pool_of(POSTGRES_RESERVED);
                let reserve = Reserve {
                    lease: pool_of(1).for_writing(),
                    writer: reserved.for_writing(),
                    reader: reserved,
                };
                (pool.clone(), pool, reserve)
            }
        };
        let writes_per_key = match dialect {
            Dialect::Sqlite => 1,
            Dialect::Postgres => POSTGRES_PER_KEY,
        };
        Ok(Self {
            writer: writer.for_writing(),
            reader,
            reserve: Arc::new(reserve),
            write_turns: Arc::new(WriteTurns::new(writes_per_key)),
            dialect,
            file,
            blobs: location.as_ref().map(BlobStore::open).transpose()?,
            instance: Arc::default(),
            spool: spool.unwrap_or_else(std::env::temp_dir).into(),
            volunteers: chosen.volunteers.map(Arc::from),
            probe: Arc::default(),
            abandoned: Arc::default(),
            output_writes: Arc::default(),
            repairs: Arc::default(),
            queue_grew: Arc::default(),
            readers: Arc::default(),
            source_changes: Arc::default(),
            request_changes: Arc::default(),
            program_status: Arc::default(),
            audience_changes: Arc::default(),
        })
    }

    /// The same store on connections that requests cannot take. For the committer and the sealer.
    #[must_use]
    pub fn reserved(&self) -> Self {
        Self {
            writer: self.reserve.writer.clone(),
            reader: self.reserve.reader.clone(),
            ..self.clone()
        }
    }

    /// Waits for running statements and closes all connections.
    pub async fn close(&self) {
        self.reader.close().await;
        self.reserve.reader.close().await;
        self.reserve.lease.close().await;
        self.writer.close().await;
    }

    /// Begins a transaction. Its span has this `name`.
    ///
    /// On SQLite it takes the only writer at once, so no two transactions can both read first and
    /// then wait for each other.
    async fn tx(&self, name: &'static str) -> Result<Tx> {
        self.tx_on(&self.writer, name).await
    }

    async fn tx_on(&self, pool: &Pool, name: &'static str) -> Result<Tx> {
        let span = tracing::debug_span!("tx", tx.name = name);
        Ok(Tx {
            inner: pool.begin(self.dialect).await?,
            pool: pool.clone(),
            dialect: self.dialect,
            span,
        })
    }
}
