//! Fixture: a new ledger with a store, three storage nodes and a sealer.

use crate::sealer::{
    LedgerKeys, LedgerPolicy, NewMember, Parts, Report, Sealer, SealerConfig, SealerError,
    SealerExit, StorageMembership,
};
use crate::store::{
    Commit, Dropped, Lease, ProgramAdded, ProgramRecord, Store, StoreTarget, Stored,
};
use platform::clock::Clock;
use platform::data_dir::DataDir;
use shared::crypto::codec::Canonical as _;
use shared::ids::{Digest, SeatNonce};
use shared::ledger::entry::evidence::{Evidence, EvidenceKind};
use shared::ledger::fixture::{self, BEGAN, ORIGIN};
use shared::program::Prog;
use shared::vote::Vote;
use std::sync::Arc;
use std::time::Duration;
use storage_node::{Approvals, Link, Links, NodeSettings, RemoteAccess, StorageNode};
use tempfile::TempDir;
use tokio::sync::{mpsc, watch};
use tokio::task::JoinHandle;
use tokio_util::sync::CancellationToken;

/// Timeout of each step: far more than it needs, and less than a storage node may be silent.
pub(super) const TIMEOUT: Duration = Duration::from_secs(45);
/// Block timeout for entries that must not wait for others.
pub(super) const AT_ONCE: Duration = Duration::ZERO;
/// Block timeout for entries that must not be cut because of the time.
pub(super) const NEVER: Duration = Duration::from_hours(24);

pub(super) struct World {
    pub(super) clock: Clock,
    pub(super) store: Store,
    pub(super) lease: Lease,
    pub(super) nodes: Vec<Arc<StorageNode>>,
    approved: watch::Sender<Option<Digest>>,
    pub(super) folder: TempDir,
}

/// A running sealer, which stops when this is dropped.
pub(super) struct Sealing {
    reports: mpsc::Receiver<Report>,
    task: JoinHandle<Result<SealerExit, SealerError>>,
}

impl World {
    /// Starts three storage nodes and queues Policy 0.
    pub(super) async fn new() -> Self {
        let folder = tempfile::tempdir().unwrap();
        let clock = Clock::manual(BEGAN);
        let _data = DataDir::open(folder.path()).unwrap();
        let target = StoreTarget::Sqlite(folder.path().join("store.sqlite"));
        let store = Store::open(&target).await.unwrap();
        let lease = store.lease_take("leader", "test", BEGAN, 60_000).await;
        let lease = lease.unwrap().unwrap();
        let mut nodes = Vec::new();
        for name in ["s1", "s2", "s3"] {
            nodes.push(open_node(&folder, &clock, name).await);
        }
        let founders: Vec<_> = nodes.iter().map(|node| founder(node)).collect();
        let chain = fixture::chain();
        let keys = keys();
        let made = LedgerPolicy::make(&store, &lease, &keys, chain, ORIGIN, &founders);
        made.await.unwrap();
        Self {
            clock,
            store,
            lease,
            nodes,
            approved: watch::Sender::new(None),
            folder,
        }
    }

    pub(super) fn links(&self) -> Vec<Link> {
        self.nodes.iter().cloned().map(Link::Embedded).collect()
    }

    /// A membership that creates no storage nodes.
    pub(super) fn membership(&self, reach: RemoteAccess, links: Links) -> Arc<StorageMembership> {
        let (store, lease) = (self.store.clone(), self.lease.clone());
        let data = self.folder.path().to_owned();
        StorageMembership::new(store, lease, reach, links, data, mpsc::channel(1).0)
    }

    /// A sealer that uses these links, and the receiver of its reports.
    pub(super) async fn sealer(
        &self,
        block_timeout: Duration,
        links: Vec<Link>,
    ) -> (Sealer, mpsc::Receiver<Report>) {
        let chain = fixture::chain();
        let ledger_policy = LedgerPolicy::known(&self.store, chain)
            .await
            .unwrap()
            .unwrap();
        let (reports, heard) = mpsc::channel(64);
        let config = SealerConfig {
            chain,
            block_timeout,
            heartbeat: NEVER,
        };
        let parts = Parts {
            store: self.store.clone(),
            clock: self.clock.clone(),
            lease: self.lease.clone(),
            keys: keys(),
            reports,
            approved: self.approved.subscribe(),
            stop: CancellationToken::new(),
            pause: CancellationToken::new(),
        };
        let sealer = Sealer::new(config, parts, ledger_policy.with_links(links));
        (sealer.unwrap(), heard)
    }

    /// Starts a sealer and waits until it has stored the first block.
    pub(super) async fn seal(&self, block_timeout: Duration) -> Sealing {
        self.seal_with(block_timeout, self.links()).await
    }

    pub(super) async fn seal_with(&self, block_timeout: Duration, links: Vec<Link>) -> Sealing {
        let mut sealing = self.start(block_timeout, links).await;
        assert_eq!(sealing.stored().await, Stored::default());
        sealing
    }

    /// Starts a sealer without waiting for a block.
    pub(super) async fn start(&self, block_timeout: Duration, links: Vec<Link>) -> Sealing {
        let (sealer, reports) = self.sealer(block_timeout, links).await;
        let task = tokio::spawn(sealer.run());
        Sealing { reports, task }
    }

    /// Queues entries in one transaction.
    pub(super) async fn queue(&self, entries: Vec<Vec<u8>>) {
        let commit = Commit {
            evidence: entries,
            ..Commit::default()
        };
        let now = self.clock.now();
        let committed = self.store.commit_decisions(&self.lease, &commit, now);
        committed.await.unwrap();
    }

    /// Publishes a program with a module of at least `module_bytes` bytes.
    pub(super) async fn publish(&self, name: &str, module_bytes: usize) -> Prog {
        let module = name.as_bytes().repeat(module_bytes.div_ceil(name.len()));
        let now = self.clock.now();
        let module = self.store.blob_put(&module, now).await.unwrap();
        let manifest = b"{}".to_vec();
        let prog = Prog {
            name: name.to_owned(),
            original_sha256: module.sha256,
            module_sha256: module.sha256,
            manifest_sha256: Digest::of(&manifest),
            rewriter: 0,
            ..fixture::prog()
        };
        let record = ProgramRecord {
            signed: fixture::prog_entry(&prog),
            prog: prog.clone(),
            manifest,
            module_len: module.len,
            added_at_ms: now,
            index: None,
            refused: None,
            withdrawn: None,
            notes: None,
        };
        let added = self.store.program_add(&self.lease, &record).await.unwrap();
        assert!(matches!(added, ProgramAdded::New), "{added:?}");
        prog
    }

    /// The entries of all blocks without the headers. Reads them from the storage node that has
    /// most, as others may be behind.
    pub(super) async fn blocks(&self) -> Vec<Vec<Vec<u8>>> {
        let newest = |node: &&Arc<StorageNode>| node.identity().place.next_height;
        let node = self.nodes.iter().max_by_key(newest).unwrap();
        let mut all = Vec::new();
        loop {
            let next = node.log.blocks(all.len() as u64).await.unwrap().blocks;
            if next.is_empty() {
                return all;
            }
            all.extend(next.into_iter().map(|block| block.entries));
        }
    }
}

impl Sealing {
    pub(super) async fn report(&mut self) -> Report {
        let report = tokio::time::timeout(TIMEOUT, self.reports.recv());
        let report = report.await.expect("the sealer reports in time");
        report.expect("the sealer goes on")
    }

    /// Waits until the next block is stored.
    pub(super) async fn stored(&mut self) -> Stored {
        loop {
            match self.report().await {
                Report::Stored(stored) => return stored,
                Report::QuorumMissing(_) => {}
                Report::Dropped(dropped) => panic!("{dropped:?}"),
            }
        }
    }

    /// Waits until the next entry is refused.
    pub(super) async fn dropped(&mut self) -> Dropped {
        loop {
            match self.report().await {
                Report::Dropped(dropped) => return dropped,
                Report::QuorumMissing(_) => {}
                Report::Stored(stored) => panic!("{stored:?}"),
            }
        }
    }
}

impl Drop for Sealing {
    fn drop(&mut self) {
        self.task.abort();
    }
}

pub(super) fn keys() -> LedgerKeys {
    LedgerKeys {
        data: std::path::PathBuf::new(),
        leaders: vec![fixture::leader()],
        checkpoint: Some(fixture::log_key()),
        referees: vec![fixture::referee()],
    }
}

/// A storage node that approves every policy.
pub(super) async fn open_node(folder: &TempDir, clock: &Clock, name: &str) -> Arc<StorageNode> {
    let settings = NodeSettings {
        directory: folder.path().join(name),
        name: name.to_owned(),
        approvals: Approvals::Automatic,
        max_blob_bytes: storage_node::wire::MAX_BLOB_BYTES as u64,
        goes_on_from_copies: false,
        objects: None,
    };
    let node = StorageNode::open(settings, clock.clone(), Arc::default());
    node.await.unwrap()
}

pub(super) fn founder(node: &StorageNode) -> NewMember {
    NewMember {
        identity: node.identity(),
        url: None,
    }
}

/// Evidence against node number `liar`: an entry that depends on no other.
pub(super) fn evidence(liar: u8) -> Vec<u8> {
    let key = fixture::node(liar);
    let statement = |outcome| {
        let vote = Vote {
            job_id: fixture::id_of(&fixture::job()),
            task: 0,
            attempt: 1,
            seat: 0,
            nonce: SeatNonce([liar; 16]),
            input_sha256: Digest::of(b"input"),
            module_sha256: Digest::of(b"module"),
            outcome: fixture::outcome(outcome),
            node_key: key.node_key(),
        };
        let mut bytes = vote.encode(fixture::chain());
        let signature = key.sign(&bytes);
        bytes.extend_from_slice(&signature.0);
        bytes
    };
    let evidence = Evidence {
        kind: EvidenceKind::DoubleVote,
        first: statement(0),
        second: statement(1),
    };
    evidence.encode(fixture::chain())
}
