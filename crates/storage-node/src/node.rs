//! A storage node: one directory, one database, and one state behind one lock.
//!
//! A node has no ledger until its first PREPARE. From then on it has a promised ballot (`prepare`),
//! committed blocks (`commit`), and at most one accepted block after them (`append`). Each change
//! is on disk before it is answered. If a change fails or is cancelled, the state is loaded from
//! the database again before its next use.
//!
//! A node whose database is lost, damaged or a copy is "wiped": it may have forgotten promises, so
//! it refuses to take part until it has recovered from the other nodes (`recover`).

mod append;
mod blobs;
mod bundle;
mod catch_up;
mod certificates;
mod clean;
mod commit;
mod damage;
mod deletion;
mod evidence;
mod jobs;
mod log;
mod node_entries;
mod prepare;
mod recover;
mod restored;
mod reuse;
mod scrub;
mod state;

use crate::approvals::Approvals;
use crate::checks::Checks;
use crate::db::{Db, Objects};
use crate::error::{Result, StorageError};
use crate::keys::{DATABASE, Keys};
use crate::link::Link;
use crate::quorum::Quorum;
use crate::rebuild::is_block;
use crate::wire::{AcceptedBlock, Delete, Deleted, Identity, LogEnd, Refusal, StoreOwnership};
use crate::{blob_owner, opening};
pub use blobs::BlobStream;
use blobs::Blobs;
use bundle::Bundles;
pub use bundle::{BundleRequest, BundleText};
use catch_up::CatchUp;
use certificates::Certificates;
pub use clean::CleanReport;
use clean::Cleanup;
use damage::Damage;
use evidence::EvidenceStore;
use futures_util::future::LocalBoxFuture;
use jobs::Jobs;
pub(super) use jobs::StoredJob;
use log::Log;
use platform::clock::{Clock, TrustedTime};
use platform::data_dir::DataDir;
use platform::entropy::random_bytes;
use recover::Recovery;
use restored::RestoreNotices;
pub use restored::{ballot_after_copy, distrust_copy, policy_of_copy};
use reuse::ReuseCheck;
use scrub::Scrub;
pub use scrub::ScrubReport;
use server::blob_store::{BlobStore, Location};
use server::compaction;
use server::database::Probe;
use server::slots::Slots;
use shared::ids::{AckKey, ChainId, Digest, LeaderKey};
pub(super) use state::State;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex as StdMutex, RwLock};
use std::time::Duration;
use tokio::sync::{Mutex, MutexGuard, Notify};

/// Meta entry that the write check changes.
const PROBE: &str = "probe";
/// Meta entry with the record of the trusted time.
const TIME: &str = "time";
const KEEP_DAYS: &str = "keep days";

#[derive(Debug, Clone)]
pub struct NodeSettings {
    /// The node's own directory. Made on first use and locked by one process.
    pub directory: PathBuf,
    /// Name in policies and cosignatures. It must never change.
    pub name: String,
    pub approvals: Approvals,
    /// Largest blob in bytes.
    pub max_blob_bytes: u64,
    /// Whether the operator has declared that the ledger continues from copies. Nodes whose
    /// databases are copies then recover from each other.
    pub goes_on_from_copies: bool,
    /// Where its large blobs are. By default in a folder beside its database.
    pub objects: Option<Arc<Objects>>,
}

/// Answers the leader's PREPARE, APPEND and COMMIT. Its parts work without the lock of the state.
#[derive(Debug)]
pub struct StorageNode {
    pub log: Arc<Log>,
    pub blobs: Arc<Blobs>,
    pub damage: Arc<Damage>,
    pub(crate) bundles: Bundles,
    pub(crate) certificates: Certificates,
    pub(crate) evidence: EvidenceStore,
    pub(crate) jobs: Jobs,
    pub(crate) notices: RestoreNotices,
    reuse: ReuseCheck,
    db: Db,
    store: BlobStore,
    keys: Keys,
    settings: NodeSettings,
    clock: Clock,
    /// Time by which outputs expire and unused blobs are deleted.
    time: TrustedTime,
    probe: Probe,
    checks: Arc<Checks>,
    /// Locked while the node promises, accepts or commits.
    state: Mutex<State>,
    /// Policy 0 that a leader has offered to the wiped node.
    offered: StdMutex<Option<Vec<u8>>>,
    was_offered: Notify,
    /// Height and header hash of the last block before the database was set aside, if known.
    last_block: Option<(u64, Digest)>,
    /// Keeps the directory locked while the node is open.
    data: Arc<DataDir>,
}

/// What can be read of the state without its lock.
#[derive(Debug, Clone, Default)]
pub(super) struct View {
    pub(super) chain: Option<ChainId>,
    pub(super) wiped: bool,
    /// The node counts as wiped because its database is a copy, which may lack promises.
    pub(super) is_copy: bool,
    pub(super) place: Option<LogEnd>,
    /// Keys that may lead: that of the policy in force, and that of an accepted policy.
    pub(super) leaders: Vec<LeaderKey>,
    /// Policy in force for the next block. Before block 0 this is Policy 0.
    pub(super) quorum: Option<Arc<Quorum>>,
}

impl View {
    pub(super) fn place(&self) -> LogEnd {
        self.place.unwrap_or(LogEnd {
            next_height: 0,
            size: 0,
        })
    }
}

impl StorageNode {
    /// Opens the node in its directory. Keys and database are made on first use. The nodes of one
    /// process share `checks`.
    pub fn open(
        settings: NodeSettings,
        clock: Clock,
        checks: Arc<Checks>,
    ) -> LocalBoxFuture<'static, anyhow::Result<Arc<Self>>> {
        Box::pin(async move {
            let data = Arc::new(DataDir::open(&settings.directory)?);
            Self::open_in(data, settings, clock, checks).await
        })
    }

    /// Reopens a node whose database is damaged. The old files are kept under another name, and the
    /// node recovers from its peers. Do not use `self` afterwards.
    pub fn reopen_node(&self) -> LocalBoxFuture<'_, anyhow::Result<Arc<Self>>> {
        Box::pin(async move {
            self.close().await;
            let (settings, clock) = (self.settings.clone(), self.clock.clone());
            Self::open_in(self.data.clone(), settings, clock, self.checks.clone()).await
        })
    }

    /// Opens the node in a directory that is already locked.
    pub(super) async fn open_in(
        data: Arc<DataDir>,
        settings: NodeSettings,
        clock: Clock,
        checks: Arc<Checks>,
    ) -> anyhow::Result<Arc<Self>> {
        let (mut db, keys, state) = opening::open(&data, &settings.name, clock.now()).await?;
        let objects = match &settings.objects {
            Some(objects) => objects.clone(),
            None => Arc::new(Objects::open(None, &default_blobs(data.path()))?),
        };
        let (store, key) = (objects.store().clone(), keys.ack.ack_key());
        let alone = |location: &Location| blob_owner::claimant(&data, key, state.is_copy, location);
        db.attach(objects, &settings.name, alone).await?;
        let last_block = opening::last_block(&data)?;
        let time = trusted_time(&db, &state, clock.clone()).await?;
        let damage = Arc::new(Damage::new(settings.name.clone(), data.clone()));
        let log = Arc::new(Log {
            db: db.clone(),
            damage: damage.clone(),
            view: RwLock::new(Arc::new(state.view())),
        });
        let blobs = Arc::new(Blobs {
            db: db.clone(),
            clock: clock.clone(),
            checks: checks.clone(),
            damage: damage.clone(),
            max_bytes: settings.max_blob_bytes,
            directory: data.path().to_owned(),
        });
        Ok(Arc::new(Self {
            bundles: Bundles {
                db: db.clone(),
                log: log.clone(),
                blobs: blobs.clone(),
                slots: Slots::new(bundle::MAX_AT_ONCE, bundle::MAX_OF_ADDRESS),
            },
            certificates: Certificates {
                db: db.clone(),
                log: log.clone(),
            },
            evidence: EvidenceStore {
                db: db.clone(),
                clock: clock.clone(),
            },
            jobs: Jobs {
                db: db.clone(),
                log: log.clone(),
            },
            notices: RestoreNotices {
                db: db.clone(),
                log: log.clone(),
            },
            reuse: ReuseCheck {
                db: db.clone(),
                log: log.clone(),
                blobs: blobs.clone(),
            },
            log,
            blobs,
            damage,
            db,
            store,
            keys,
            settings,
            clock,
            time,
            probe: Probe::default(),
            checks,
            state: Mutex::new(state),
            offered: StdMutex::default(),
            was_offered: Notify::new(),
            last_block,
            data,
        }))
    }

    /// Closes the database after running queries have finished.
    pub async fn close(&self) {
        self.db.close().await;
    }

    pub fn identity(&self) -> Identity {
        let view = self.view();
        Identity {
            name: self.settings.name.clone(),
            ack_key: self.keys.ack.ack_key(),
            vkey: self.keys.vkey.to_string(),
            chain: view.chain,
            wiped: view.wiped,
            place: view.place(),
        }
    }

    /// Name in policies.
    pub fn name(&self) -> &str {
        &self.settings.name
    }

    pub fn ack_key(&self) -> AckKey {
        self.keys.ack.ack_key()
    }

    /// Whether the operator has approved the policy.
    pub fn approved(&self, policy_sha256: Digest) -> bool {
        self.settings.approvals.has(policy_sha256)
    }

    pub(super) fn view(&self) -> Arc<View> {
        self.log.view()
    }

    pub(super) const fn db(&self) -> &Db {
        &self.db
    }

    pub(super) const fn keys(&self) -> &Keys {
        &self.keys
    }

    pub(super) const fn clock(&self) -> &Clock {
        &self.clock
    }

    /// Locks the state for a change. If the last change was interrupted, the state is loaded from
    /// the database again.
    async fn lock(&self) -> Result<Locked<'_>> {
        self.lock_as(Wiped::Refused).await
    }

    async fn lock_as(&self, wiped: Wiped) -> Result<Locked<'_>> {
        let mut state = self.state.lock().await;
        if state.is_stale() {
            *state = State::load(&self.db).await?;
        }
        if state.wiped && wiped == Wiped::Refused {
            return Err(Refusal::Wiped.into());
        }
        state.begin_change();
        Ok(Locked { node: self, state })
    }

    /// The accepted block in the form that a new leader gets.
    async fn accepted_block(&self, chain: ChainId) -> Result<Option<AcceptedBlock>> {
        let Some(row) = self.db.accepted().await? else {
            return Ok(None);
        };
        let mut entries = self.db.entries(row.height).await?;
        if !is_block(chain, &row, &entries) {
            return Err(StorageError::Damaged {
                what: format!("block {}", row.height),
            });
        }
        let header = entries.pop().unwrap_or_default();
        let leaf_lists = self.log.leaf_lists(chain, &entries).await?;
        Ok(Some(AcceptedBlock {
            ballot: row.ballot,
            header,
            entries,
            leaf_lists,
        }))
    }

    /// Checks that the database takes writes, without which the node acknowledges nothing. The
    /// error says why not. Each check writes another value, as SQLite does not write a row that
    /// stays the same.
    pub async fn check_writable(&self) -> Result<(), &'static str> {
        let value = random_bytes::<8>();
        self.probe.ask(self.db().keep_meta(PROBE, &value)).await
    }

    pub const fn blob_store(&self) -> &BlobStore {
        &self.store
    }

    pub(crate) async fn store_ownership(&self) -> Result<StoreOwnership> {
        Ok(self.store.ownership().await?.into())
    }

    pub fn directory(&self) -> &Path {
        self.data.path()
    }

    /// Moves the large blobs of earlier releases out of the database, and shrinks its file.
    pub async fn move_blobs(&self) -> Result<()> {
        let moved = self.db.move_blobs().await?;
        if moved > 0 {
            tracing::info!(
                storage.node = self.name(),
                moved,
                "blobs were moved to the blob store"
            );
        }
        Ok(compaction::shrink(&self.data.join(DATABASE)).await?)
    }

    /// Deletes blobs on request, and overwrites their bytes.
    pub async fn delete(&self, request: &Delete) -> Result<Deleted> {
        Cleanup { node: self }.delete_on_request(request).await
    }

    /// Days that outputs are kept, if the operator has `named` this many at the present start.
    pub async fn keep_days(&self, named: Option<u32>) -> Result<u32> {
        let before = self.db.meta(KEEP_DAYS).await?;
        let before = before.and_then(|days| String::from_utf8(days).ok());
        let (days, record) = server::retention::keep_days(named, before.as_deref());
        if let Some(record) = record {
            self.db.keep_meta(KEEP_DAYS, record.as_bytes()).await?;
        }
        Ok(days)
    }

    /// Saves the trusted time for the next start.
    pub async fn save_time(&self) -> Result<()> {
        let record = self.time.record();
        self.db().keep_meta(TIME, record.as_bytes()).await
    }

    pub async fn database_bytes(&self) -> Result<u64> {
        self.db().size_bytes().await
    }

    /// Takes missed blocks and the chunks of sources from the other nodes, and returns the new end
    /// of the log. Nodes that do not answer or send wrong blocks are logged and skipped.
    pub async fn catch_up(&self, others: &[Link]) -> Result<LogEnd> {
        CatchUp { node: self, others }.run().await
    }

    /// Recovers a wiped node that knows its ledger: it catches up and asks `others` what it may
    /// have forgotten. Returns whether the node takes part again. If too few of them answer, try
    /// again later.
    pub async fn recover(&self, others: &[Link]) -> Result<bool> {
        Recovery { node: self, others }.run().await
    }

    /// Compares every record with its hash and repairs damaged ones. Sleeps for `pause` after each
    /// record, so that other work is not delayed.
    pub async fn scrub(&self, others: &[Link], pause: Duration) -> Result<ScrubReport> {
        let node = self;
        Scrub {
            node,
            others,
            pause,
        }
        .all()
        .await
    }

    /// Like [`Self::scrub`], but takes only this many entries of the log. The next call continues
    /// with the entries before them, also after a restart.
    pub async fn scrub_portion(
        &self,
        others: &[Link],
        pause: Duration,
        entries: u64,
    ) -> Result<ScrubReport> {
        let node = self;
        let scrub = Scrub {
            node,
            others,
            pause,
        };
        scrub.next_portion(entries).await
    }

    /// Expires the outputs of jobs that ended more than `keep_days` ago, and deletes blobs that
    /// nothing names.
    pub async fn clean(&self, keep_days: u32) -> Result<CleanReport> {
        Cleanup { node: self }.run(keep_days).await
    }
}

/// Where a node in this directory keeps its large blobs, unless its operator names a place.
pub(super) fn default_blobs(directory: &Path) -> Location {
    Location::beside(&directory.join(DATABASE))
}

/// Whether a request is allowed on a wiped node.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Wiped {
    /// The node's answer would not count.
    Refused,
    /// The request is part of the recovery.
    Allowed,
}

/// The locked state. If it is dropped without [`Locked::done`], for example because the request was
/// cancelled, the state is loaded from the database before its next use.
struct Locked<'a> {
    node: &'a StorageNode,
    state: MutexGuard<'a, State>,
}

impl Locked<'_> {
    /// Ends the change: the state in memory matches the database again.
    fn done(mut self) {
        self.state.end_change();
        self.node.log.set_view(self.state.view());
    }
}

/// Restores the trusted time from its record or, without one, from the time of the last block.
async fn trusted_time(db: &Db, state: &State, clock: Clock) -> Result<TrustedTime> {
    let record = db.meta(TIME).await?;
    let record = record.and_then(|record| String::from_utf8(record).ok());
    let head = state.ledger.as_ref().and_then(|ledger| ledger.tip.head);
    let newest = head.map(|head| head.time_ms);
    Ok(TrustedTime::resume(clock, record.as_deref(), newest))
}
