//! Test fixture: a small ledger on storage nodes in a temporary folder. The test acts as leader.

use crate::wire::{
    Append, AppendAnswer, CommitProof, Committed, Heartbeat, LeafList, Prepare, PrepareAnswer,
};
use crate::{Approvals, NodeSettings, StorageNode, http};
use axum::Router;
use platform::clock::Clock;
use shared::crypto::SecretKey;
use shared::crypto::codec::Canonical as _;
use shared::crypto::merkle::leaf_hash;
use shared::ids::{ChainId, Digest, UnixMs};
use shared::job::{Input, Job};
use shared::ledger::ack::Ack;
use shared::ledger::cut::Tip;
use shared::ledger::entry::header::Header;
use shared::ledger::entry::policy::{AckMember, PolicyEntry};
use shared::ledger::fixture::{self, BEGAN, ORIGIN};
pub(super) use shared::ledger::fixture::{job, prog};
use shared::ledger::log::checkpoint::Checkpoint;
use shared::ledger::log::note::{SignatureKind, VKey};
use shared::ledger::log::policy_text::{QuorumPolicy, Witness};
use std::ops::RangeInclusive;
use std::sync::Arc;
use tempfile::TempDir;

/// A block that the leader has made.
#[derive(Debug, Clone)]
pub(super) struct Made {
    pub(super) header: Vec<u8>,
    pub(super) entries: Vec<Vec<u8>>,
    /// End of the log after this block.
    pub(super) tip: Tip,
}

/// Storage nodes and the leader's view of their ledger.
#[derive(Debug)]
pub(super) struct World {
    pub(super) folder: TempDir,
    pub(super) clock: Clock,
    pub(super) nodes: Vec<Arc<StorageNode>>,
    pub(super) policy: PolicyEntry,
    /// End of the committed log.
    pub(super) tip: Tip,
    pub(super) blobs: Vec<Vec<u8>>,
    pub(super) leaf_lists: Vec<LeafList>,
}

pub(super) fn settings(folder: &TempDir, number: usize) -> NodeSettings {
    NodeSettings {
        directory: folder.path().join(format!("s{number}")),
        name: format!("s{number}"),
        approvals: Approvals::Automatic,
        max_blob_bytes: 1 << 20,
        goes_on_from_copies: false,
        objects: None,
    }
}

pub(super) async fn open(settings: NodeSettings, clock: &Clock) -> Arc<StorageNode> {
    let opened = StorageNode::open(settings, clock.clone(), Arc::default());
    opened.await.expect("the node opens")
}

pub(super) fn chain() -> ChainId {
    fixture::chain()
}

/// Policy `version` of these nodes, with a quorum of more than half.
pub(super) fn policy_of(nodes: &[Arc<StorageNode>], version: u32) -> PolicyEntry {
    let log = VKey::new(
        ORIGIN,
        SignatureKind::Ed25519,
        fixture::log_key().public_bytes(),
    );
    let witnesses = nodes.iter().map(|node| Witness {
        name: node.name().to_owned(),
        vkey: node.identity().vkey.parse().unwrap(),
        url: None,
    });
    let threshold = nodes.len() / 2 + 1;
    let text = QuorumPolicy::new(log.unwrap(), witnesses.collect(), "storage", threshold);
    let ack = nodes.iter().map(|node| AckMember {
        name: node.name().to_owned(),
        ack_key: node.ack_key(),
    });
    PolicyEntry {
        version,
        leader_key: fixture::leader().leader_key(),
        referee_key: Some(fixture::referee().node_key()),
        ack: ack.collect(),
        text: text.unwrap().to_string(),
    }
}

impl World {
    /// New nodes without a ledger.
    pub(super) async fn new(count: usize) -> Self {
        Self::of(tempfile::tempdir().unwrap(), 1..=count).await
    }

    async fn of(folder: TempDir, numbers: RangeInclusive<usize>) -> Self {
        let clock = Clock::manual(BEGAN);
        let mut nodes = Vec::new();
        for number in numbers {
            nodes.push(open(settings(&folder, number), &clock).await);
        }
        Self {
            policy: policy_of(&nodes, 0),
            folder,
            clock,
            nodes,
            tip: Tip::default(),
            blobs: Vec::new(),
            leaf_lists: Vec::new(),
        }
    }

    /// Nodes with block 0, committed at ballot 1.
    pub(super) async fn begun(count: usize) -> Self {
        Self::new(count).await.begin().await
    }

    /// Like [`begun`](Self::begun), with one node: s3, the helper of the fixture's study.
    pub(super) async fn of_helper() -> Self {
        let folder = tempfile::tempdir().unwrap();
        crate::keys::begin_with(&settings(&folder, 3).directory, &fixture::ack_key(3)).await;
        Self::of(folder, 3..=3).await.begin().await
    }

    async fn begin(mut self) -> Self {
        self.prepare_all(1).await;
        let policy = self.policy.encode(chain());
        self.add(1, &[policy]).await;
        self
    }

    /// Adds a program in block 1.
    pub(super) async fn with_program(count: usize) -> Self {
        let mut world = Self::begun(count).await;
        world.blobs = vec![b"original".to_vec(), b"manifest".to_vec()];
        world.add(1, &[fixture::prog_entry(&prog())]).await;
        world
    }

    /// Adds a job of three tasks in block 2.
    pub(super) async fn with_job(count: usize) -> Self {
        let mut world = Self::with_program(count).await;
        world.add(1, &[fixture::job_entry(&job())]).await;
        world.blobs = vec![vec![0]];
        world
    }

    pub(super) fn first(&self) -> &StorageNode {
        &self.nodes[0]
    }

    pub(super) async fn prepare(&self, node: usize, ballot: u64) -> PrepareAnswer {
        let policy = Some(self.policy.encode(chain()));
        let prepare = Prepare { ballot, policy };
        self.nodes[node].prepare(prepare).await.unwrap()
    }

    pub(super) async fn prepare_all(&self, ballot: u64) {
        for node in 0..self.nodes.len() {
            assert_eq!(self.prepare(node, ballot).await.promised, ballot);
        }
    }

    /// Makes the next block from these entries in `epoch`.
    pub(super) fn make(&self, epoch: u64, entries: &[Vec<u8>]) -> Made {
        self.make_with(epoch, entries, |_| {})
    }

    /// Like [`make`](Self::make), with a change to the header before it is signed.
    pub(super) fn make_with(
        &self,
        epoch: u64,
        entries: &[Vec<u8>],
        change: impl FnOnce(&mut Header),
    ) -> Made {
        let leader = fixture::leader();
        let policy = self.policy.sha256(chain());
        let mut header = self
            .tip
            .cut(
                entries,
                policy,
                leader.leader_key(),
                epoch,
                self.clock.now(),
            )
            .header;
        change(&mut header);
        let signed = header.sign(chain(), &leader);
        let hashes = entries.iter().map(|entry| leaf_hash(entry));
        let tip = self.tip.after(chain(), &header, &signed, hashes);
        Made {
            header: signed,
            entries: entries.to_vec(),
            tip,
        }
    }

    pub(super) fn message(&self, ballot: u64, made: &Made) -> Append {
        Append {
            ballot,
            header: made.header.clone(),
            entries: made.entries.clone(),
            blobs: self.blobs.clone(),
            leaf_lists: self.leaf_lists.clone(),
            previous: None,
            committed: None,
            gone: Vec::new(),
        }
    }

    pub(super) async fn append(&self, node: usize, ballot: u64, made: &Made) -> AppendAnswer {
        let append = Arc::new(self.message(ballot, made));
        self.nodes[node].append(append).await.unwrap()
    }

    /// Appends the block to these nodes, which must acknowledge it, and returns their acks.
    pub(super) async fn acks(&self, nodes: &[usize], ballot: u64, made: &Made) -> Vec<Vec<u8>> {
        let mut acks = Vec::new();
        for node in nodes {
            match self.append(*node, ballot, made).await {
                AppendAnswer::Ack(ack) => acks.push(ack),
                other => panic!("s{} answers {other:?}", node + 1),
            }
        }
        acks
    }

    pub(super) async fn commit(&self, node: usize, proof: &CommitProof) -> Committed {
        self.nodes[node].commit(proof).await.unwrap()
    }

    /// Makes a block, appends it to all nodes and commits it.
    pub(super) async fn add(&mut self, ballot: u64, entries: &[Vec<u8>]) -> CommitProof {
        let all: Vec<usize> = (0..self.nodes.len()).collect();
        self.add_at(&all, ballot, entries).await
    }

    /// Commits a block on these nodes only and returns its proof.
    pub(super) async fn add_at(
        &mut self,
        nodes: &[usize],
        ballot: u64,
        entries: &[Vec<u8>],
    ) -> CommitProof {
        let made = self.make(ballot, entries);
        let acks = self.acks(nodes, ballot, &made).await;
        let proof = proof_of(&made, acks);
        for node in nodes {
            let committed = self.commit(*node, &proof).await;
            assert!(matches!(committed, Committed::Cosigned(_)), "{committed:?}");
        }
        self.go_on(&made);
        proof
    }

    /// The routes of the first node.
    pub(super) fn router(&self) -> Router {
        http::router(
            self.nodes[0].clone(),
            Router::new(),
            http::ServerSettings::default(),
        )
    }

    /// Takes this block as the end of the committed log.
    pub(super) fn go_on(&mut self, made: &Made) {
        self.tip = made.tip.clone();
        self.clock.advance(1000);
    }

    /// Closes a node and opens its files again, as after a crash.
    pub(super) async fn restart(&mut self, node: usize) {
        let settings = settings(&self.folder, node + 1);
        self.nodes[node].close().await;
        let others = std::mem::take(&mut self.nodes);
        let count = others.len();
        let mut kept = others.into_iter().enumerate();
        let mut nodes: Vec<Option<Arc<StorageNode>>> = Vec::new();
        for (at, open) in kept.by_ref() {
            nodes.push((at != node).then_some(open));
        }
        let again = open(settings, &self.clock).await;
        self.nodes = nodes
            .into_iter()
            .map(|open| open.unwrap_or_else(|| again.clone()))
            .collect();
        assert_eq!(self.nodes.len(), count);
    }
}

/// The proof that commits a block, with these acks.
pub(super) fn proof_of(made: &Made, acks: Vec<Vec<u8>>) -> CommitProof {
    let head = made.tip.head.unwrap();
    let checkpoint = Checkpoint {
        origin: ORIGIN.to_owned(),
        size: head.size,
        root: made.tip.tree.root(),
    };
    CommitProof {
        height: head.height,
        header_hash: head.header_hash,
        acks,
        log_note: checkpoint.sign(&fixture::log_key()).unwrap().to_string(),
    }
}

/// A job of the fixture's program over three chunks, and its leaf list.
pub(super) fn chunk_job() -> (Job, Vec<u8>) {
    let leaves =
        [b"one".as_slice(), b"two", b"three"].map(|chunk| shared::job::leaf::Leaf::Chunk {
            sha256: Digest::of(chunk),
            len: chunk.len() as u64,
        });
    let list = shared::job::leaf::encode_list(&leaves);
    let job = Job {
        input: Input::Chunks,
        input_root: shared::job::leaf::input_root(leaves),
        ..job()
    };
    (job, list)
}

/// Certificate of a task of the range job.
pub(super) fn cert(task: u32) -> Vec<u8> {
    fixture::cert(&job(), task, &[0, 0, 0]).encode(chain())
}

/// An ack that is signed with this key.
pub(super) fn ack_by(key: &SecretKey, ballot: u64, made: &Made) -> Vec<u8> {
    let head = made.tip.head.unwrap();
    let ack = Ack {
        ballot,
        height: head.height,
        header_hash: head.header_hash,
        ack_key: key.ack_key(),
    };
    ack.sign(chain(), key)
}

/// The time `ms` after the fixture's ledger began.
pub(super) fn later(ms: u64) -> UnixMs {
    BEGAN.plus(ms)
}

pub(super) fn heartbeat_of(certificate: String) -> Heartbeat {
    Heartbeat {
        certificate,
        policies: Vec::new(),
    }
}
