//! Test ledger in memory: keys, a program, a job of three tasks over a range, and votes.

pub mod broken;
mod referee;
mod selection;
mod shown;
mod sources;
mod standing_jobs;
pub mod statements;
pub mod sums;

use super::bundle::{BundleFormat, BundleParts, Certification, Record};
use super::cut::Tip;
use super::entry::Entry;
use super::entry::ban::Ban;
use super::entry::done::{Done, DoneReason};
use super::entry::policy::{AckMember, PolicyEntry};
use super::entry::reuse::{Reuse, ReuseRange};
use super::facts::Facts;
use super::log::checkpoint::Checkpoint;
use super::log::cosignature::cosign;
use super::log::note::{Note, SignatureKind, VKey};
use super::log::policy_text::{QuorumPolicy, Witness};
use super::log::tiles::{FULL_WIDTH, RightEdge, TilePath, encode_bundle};
use super::rules::{self, Block, Refusal};
use crate::crypto::codec::Canonical as _;
use crate::crypto::merkle::{Plan, TreeHasher, leaf_hash, tree_hash};
use crate::crypto::{SecretKey, Strict};
use crate::guest::files::{FileChunk, FileEntry, FileList};
use crate::ids::{AckKey, ChainId, Digest, JobId, JobNonce, JobSeed, NodeKey, SeatNonce, UnixMs};
use crate::job::leaf::{RangeInput, input_root};
use crate::job::{ArgvMode, Input, Job, Limits, Policy, ReuseMode};
use crate::program::Prog;
use crate::vote::cert::{Cert, Relaxed};
use crate::vote::counted::{Decided, Dissent, SeatVote, chosen_seats};
use crate::vote::fail::{Fail, FailReason};
use crate::vote::outcome::Outcome;
pub use referee::{referee_says, refereed, void};
pub use selection::{policy_prog, policy_withdrawal, with_policy};
pub use shown::ShownLedger;
pub use sources::{chunks, grant, grant_entry, job_over, owner, source, source_entry, taken_down};
pub use standing_jobs::{
    outputs, publication, run, run_entry, signed_standing, standing_entry, standing_job,
};
use std::collections::BTreeMap;

pub const ORIGIN: &str = "test.example/ledger";
/// Time of block 0. Each further block is one second later.
pub const BEGAN: UnixMs = UnixMs(1_800_000_000_000);
/// Input of the job: tasks 0 to 2.
pub const RANGE: RangeInput = RangeInput {
    start: 0,
    end: 10,
    chunk: 4,
};

/// When storage nodes cosign, Unix seconds.
const COSIGNED_S: u64 = 1_800_000_100;

pub fn chain() -> ChainId {
    ChainId::of_origin(ORIGIN)
}

/// A key that depends only on its role and number.
pub fn key(role: u8, number: u8) -> SecretKey {
    let mut seed = [role; 32];
    seed[0] = number;
    SecretKey::from_seed(&seed)
}

/// Signs headers.
pub fn leader() -> SecretKey {
    key(1, 0)
}

/// Signs checkpoints.
pub fn log_key() -> SecretKey {
    key(2, 0)
}

/// Settles disputes.
pub fn referee() -> SecretKey {
    key(3, 0)
}

/// Submits jobs and publishes programs.
pub fn submitter() -> SecretKey {
    key(4, 0)
}

/// Votes on tasks.
pub fn node(number: u8) -> SecretKey {
    key(5, number)
}

/// Key with which storage node `s<number>` acknowledges blocks.
pub fn ack_key(number: u8) -> SecretKey {
    key(6, number)
}

/// Key with which storage node `s<number>` cosigns checkpoints.
pub fn cosign_key(number: u8) -> SecretKey {
    key(7, number)
}

/// A policy with three storage nodes, s1 to s3, and a quorum of two.
pub fn policy(version: u32) -> PolicyEntry {
    PolicyEntry {
        version,
        leader_key: leader().leader_key(),
        referee_key: Some(referee().node_key()),
        ack: (1..=3)
            .map(|number| AckMember {
                name: format!("s{number}"),
                ack_key: AckKey(ack_key(number).public_bytes()),
            })
            .collect(),
        text: quorum_policy().to_string(),
    }
}

/// The fixture's policy where all three storage nodes must cosign.
pub fn policy_of_three(version: u32) -> PolicyEntry {
    let old = quorum_policy();
    let text = QuorumPolicy::new(old.log().clone(), old.witnesses().to_vec(), "storage", 3);
    PolicyEntry {
        text: text.expect("three of three is a quorum").to_string(),
        ..policy(version)
    }
}

/// The tlog-policy text of [`policy`].
pub fn quorum_policy() -> QuorumPolicy {
    let log = VKey::new(ORIGIN, SignatureKind::Ed25519, log_key().public_bytes());
    let witnesses = (1..=3).map(|number| {
        let name = format!("s{number}");
        let key = cosign_key(number).public_bytes();
        let vkey = VKey::new(&format!("{ORIGIN}/{name}"), SignatureKind::Cosignature, key);
        Witness {
            name,
            vkey: vkey.expect("the name is a key name"),
            url: None,
        }
    });
    let log = log.expect("the origin is a key name");
    QuorumPolicy::new(log, witnesses.collect(), "storage", 2).expect("the policy is valid")
}

/// A program that was not rewritten, so its module may be any bytes.
pub fn prog() -> Prog {
    Prog {
        name: "count".to_owned(),
        version: "1.0.0".to_owned(),
        publisher_key: submitter().submitter_key(),
        original_sha256: Digest::of(b"original"),
        module_sha256: Digest::of(b"original"),
        manifest_sha256: Digest::of(b"manifest"),
        rewriter: 0,
    }
}

/// A job for [`prog`]: trust 3, three tasks, a referee allowed.
pub fn job() -> Job {
    Job {
        nonce: JobNonce([2; 16]),
        submitter_key: submitter().submitter_key(),
        module_sha256: prog().module_sha256,
        manifest_sha256: prog().manifest_sha256,
        argv_mode: ArgvMode::Staged,
        args: Vec::new(),
        common_sha256: Digest::NONE,
        files: false,
        input: Input::Range(RANGE),
        task_count: 3,
        input_root: input_root(RANGE.leaves()),
        trust: 3,
        policy: Policy::Balanced,
        referee_allowed: true,
        reuse: ReuseMode::Never,
        limits: Limits::default(),
        seed: JobSeed([4; 32]),
        deadline_ms: UnixMs(0),
    }
}

pub fn id_of(job: &Job) -> JobId {
    let signed = job.clone().sign(chain(), &submitter());
    signed.expect("the test's job is valid").id()
}

pub fn job_entry(job: &Job) -> Vec<u8> {
    let signed = job.clone().sign(chain(), &submitter());
    signed.expect("the test's job is valid").encode()
}

pub fn prog_entry(prog: &Prog) -> Vec<u8> {
    prog.sign(chain(), &submitter())
        .expect("the test's program is valid")
}

/// A successful outcome whose output is the byte `kind`.
pub fn outcome(kind: u8) -> Outcome {
    Outcome::ok(&[kind], 5)
}

/// `leaf` is the index of the task in [`RANGE`]. For a subset job it is the parent's task.
fn decided(job: &Job, task: u32, leaf: u32, attempt: u16) -> Decided {
    let leaf = RANGE.leaf(leaf);
    let input = leaf.and_then(|leaf| leaf.input_sha256());
    Decided {
        job_id: id_of(job),
        task,
        attempt,
        input_sha256: input.unwrap_or(Digest::NONE),
        module_sha256: job.module_sha256,
    }
}

/// Votes cast in attempt 1, sorted by node key: node `i` on seat `i` gave outcome `kinds[i]`.
pub fn votes(job: &Job, task: u32, attempt: u16, kinds: &[u8]) -> Vec<Dissent> {
    votes_on(&decided(job, task, task, attempt), kinds)
}

fn votes_on(decided: &Decided, kinds: &[u8]) -> Vec<Dissent> {
    let mut votes: Vec<Dissent> = (0..)
        .zip(kinds)
        .map(|(seat, kind)| {
            let signer = node(seat);
            let mut vote = SeatVote {
                node_key: signer.node_key(),
                attempt: 1,
                seat,
                nonce: SeatNonce([seat; 16]),
                signature: signer.sign(b""),
            };
            let outcome = outcome(*kind);
            vote.signature = signer.sign(&decided.vote(&vote, outcome).encode(chain()));
            Dissent { vote, outcome }
        })
        .collect();
    votes.sort_by_key(|one| one.vote.node_key);
    votes
}

/// A Cert for outcome 0 in attempt 1, for a task of the range job.
pub fn cert(job: &Job, task: u32, kinds: &[u8]) -> Cert {
    cert_of(job, task, task, kinds)
}

/// The same for `task` of a subset job, which repeats task `leaf` of the range job.
pub fn cert_of(job: &Job, task: u32, leaf: u32, kinds: &[u8]) -> Cert {
    let task_of = decided(job, task, leaf, 1);
    let (agree, dissent): (Vec<_>, Vec<_>) = votes_on(&task_of, kinds)
        .into_iter()
        .partition(|one| one.outcome == outcome(0));
    Cert {
        job_id: task_of.job_id,
        task,
        attempt: 1,
        chosen: chosen_seats(job.trust, 1).unwrap_or(0),
        relaxed: Relaxed::NONE,
        input_sha256: task_of.input_sha256,
        module_sha256: task_of.module_sha256,
        outcome: outcome(0),
        agree: agree.into_iter().map(|one| one.vote).collect(),
        dissent,
        referee: None,
    }
}

/// Adds votes for the outcome of a Cert: the key with seed `seeds[i]` signs the vote of seat `i`.
pub fn add_votes(cert: &mut Cert, chain: ChainId, seeds: &[u8]) {
    for (seat, seed) in (0..).zip(seeds) {
        let signer = SecretKey::from_seed(&[*seed; 32]);
        let mut vote = SeatVote {
            node_key: signer.node_key(),
            attempt: 1,
            seat,
            nonce: SeatNonce([seat; 16]),
            signature: signer.sign(b""),
        };
        vote.signature = signer.sign(&cert.vote(&vote, cert.outcome).encode(chain));
        cert.agree.push(vote);
    }
    cert.agree.sort_by_key(|vote| vote.node_key);
}

/// A Fail of a task of the range job: too many nodes were unable to run it.
pub fn fail(job: &Job, task: u32) -> Fail {
    let task_of = decided(job, task, task, 1);
    Fail {
        job_id: task_of.job_id,
        task,
        attempt: 1,
        reason: FailReason::Unable,
        input_sha256: task_of.input_sha256,
        module_sha256: task_of.module_sha256,
        votes: Vec::new(),
    }
}

/// The end of a job that its submitter has not cancelled.
pub fn done_of(job_id: JobId, accepted: u32, failed: u32, reason: DoneReason) -> Done {
    Done {
        job_id,
        accepted,
        failed,
        reason,
        cancel: Vec::new(),
    }
}

/// A small entry.
pub fn ban(number: u8) -> Vec<u8> {
    let ban = Ban {
        node_key: NodeKey([number; 32]),
        banned: true,
        until_ms: None,
        evidence_index: None,
        reason: "lies".to_owned(),
    };
    ban.encode(chain())
}

/// A ledger in memory that checks every block it adds.
#[derive(Debug, Clone)]
pub struct TestLedger {
    pub facts: Facts,
    /// Every entry in log order, headers included.
    pub log: Vec<Vec<u8>>,
}

impl TestLedger {
    /// A ledger with block 0, which holds Policy 0.
    pub fn new() -> Self {
        let mut book = Self {
            facts: Facts::new(chain(), true),
            log: Vec::new(),
        };
        book.add(&[policy(0).encode(chain())]);
        book
    }

    /// A ledger with block 0, and with [`prog`] and [`job`] in block 1.
    pub fn with_job() -> Self {
        let mut book = Self::new();
        book.add(&[prog_entry(&prog()), job_entry(&job())]);
        book
    }

    /// Time of the next block.
    pub fn now(&self) -> UnixMs {
        let head = self.facts.tip.head;
        head.map_or(BEGAN, |head| head.time_ms.plus(1000))
    }

    /// Hash of the Policy in force for the next block.
    pub fn policy_sha256(&self) -> Digest {
        let policy = self.facts.policy.as_ref();
        policy.map_or_else(policy_zero, |policy| policy.sha256)
    }

    /// Signed header of a next block with these entries.
    pub fn header(&self, entries: &[Vec<u8>]) -> Vec<u8> {
        let tip: &Tip = &self.facts.tip;
        let leader = leader();
        let cut = tip.cut(
            entries,
            self.policy_sha256(),
            leader.leader_key(),
            1,
            self.now(),
        );
        cut.header.sign(chain(), &leader)
    }

    /// Checks a next block without adding it.
    pub fn check(&self, header: &[u8], entries: &[Vec<u8>]) -> Result<(Facts, Block), Refusal> {
        let mut facts = self.facts.clone();
        let decoded = rules::decode(&facts, entries)?;
        for index in super::facts::indexes(&decoded) {
            let entry = usize::try_from(index).ok().and_then(|at| self.log.get(at));
            if let Some(entry) = entry {
                facts.earlier.insert(index, entry.clone());
            }
        }
        let block = rules::check_block(&mut facts, header, entries, decoded, &Strict)?;
        Ok((facts, block))
    }

    /// Adds a block if the rules allow it.
    pub fn try_add(&mut self, entries: &[Vec<u8>]) -> Result<Block, Refusal> {
        let header = self.header(entries);
        let (facts, block) = self.check(&header, entries)?;
        self.facts = facts;
        self.log.extend_from_slice(entries);
        self.log.push(header);
        Ok(block)
    }

    /// Adds a block that must be valid.
    pub fn add(&mut self, entries: &[Vec<u8>]) -> Block {
        self.try_add(entries).expect("the test's block is valid")
    }

    /// Name of the rule that refuses a block with these entries.
    #[must_use]
    pub fn refuses(&self, entries: &[Vec<u8>]) -> String {
        let refused = self.check(&self.header(entries), entries);
        refused.expect_err("the block is refused").rule.name()
    }

    pub fn entries(&self) -> Vec<Entry> {
        let decoded = self.log.iter().map(|bytes| Entry::decode(chain(), bytes));
        decoded.map(|entry| entry.expect("it was added")).collect()
    }

    /// Number of entries in the log.
    pub fn size(&self) -> u64 {
        self.log.len() as u64
    }

    fn first(&self, size: u64) -> &[Vec<u8>] {
        let size = usize::try_from(size).ok();
        size.and_then(|size| self.log.get(..size))
            .expect("the log has so many entries")
    }

    /// The checkpoint of the first `size` entries, signed by the log and these storage nodes.
    pub fn cosigned(&self, size: u64, storage_nodes: &[u8]) -> Note {
        let root = tree_hash(self.first(size));
        let origin = ORIGIN.to_owned();
        let checkpoint = Checkpoint { origin, size, root };
        let mut note = checkpoint
            .sign(&log_key())
            .expect("the origin is a key name");
        for &number in storage_nodes {
            let name = format!("{ORIGIN}/s{number}");
            let line = cosign(&name, &cosign_key(number), note.text(), COSIGNED_S);
            note.push(line.expect("the name is a key name"));
        }
        note
    }

    /// The same, cosigned by a quorum.
    pub fn certified(&self, size: u64) -> Note {
        self.cosigned(size, &[1, 3])
    }

    /// The entry at `index` with its audit path in the tree of `size` entries.
    pub fn record(&self, index: u64, size: u64) -> Record {
        let hashes: Vec<Digest> = self
            .first(size)
            .iter()
            .map(|entry| leaf_hash(entry))
            .collect();
        let plan = Plan::inclusion(index, size).expect("the entry is in the tree");
        let path = plan.build(|node| {
            let from = usize::try_from(node.index << node.level).ok()?;
            let leaves = hashes.get(from..from + (1 << node.level))?;
            let mut tree = TreeHasher::new();
            for leaf in leaves {
                tree.push_hash(*leaf);
            }
            Some(tree.root())
        });
        let at = usize::try_from(index).ok();
        let entry = at.and_then(|at| self.log.get(at)).cloned();
        Record {
            index,
            entry: entry.expect("the log has the entry"),
            path: path.expect("every node of the tree is there"),
        }
    }

    /// The entry at `index` with a certified checkpoint of `size` entries.
    pub fn certification(&self, index: u64, size: u64) -> Certification {
        Certification {
            record: self.record(index, size),
            checkpoint: self.certified(size),
        }
    }

    /// A bundle of the range job with these entries, all under the newest checkpoint.
    pub fn bundle(&self, indexes: &[u64]) -> BundleParts {
        let size = self.size();
        let records = indexes.iter().map(|index| self.record(*index, size));
        BundleParts {
            format: BundleFormat::V1,
            job_id: id_of(&job()),
            partial: false,
            changes: Vec::new(),
            head: self.certification(size.saturating_sub(1), size),
            leaves: BTreeMap::new(),
            records: records.collect(),
        }
    }

    /// Every file below `/api/v1/ledger` that readers of the log need, by path. `policy_ends` gives
    /// the height and the log's size for blocks with a Policy, whose certificates are included.
    pub fn files(&self, policy_ends: &[(u64, u64)]) -> BTreeMap<String, Vec<u8>> {
        let mut files = BTreeMap::new();
        let checkpoint = self.certified(self.size()).to_string();
        files.insert("checkpoint".to_owned(), checkpoint.into_bytes());
        let policy = self.facts.policy.as_ref();
        let text = policy.map_or_else(
            || quorum_policy().to_string(),
            |policy| policy.entry.text.clone(),
        );
        files.insert("policy".to_owned(), text.into_bytes());
        for (height, size) in policy_ends {
            let certificate = self.certified(*size).to_string();
            files.insert(format!("certificates/{height}"), certificate.into_bytes());
        }
        let leaves: Vec<Digest> = self.log.iter().map(|entry| leaf_hash(entry)).collect();
        for tile in RightEdge::new().append(&leaves) {
            files.insert(tile.path().to_string(), tile.to_bytes());
        }
        for (n, entries) in (0..).zip(self.log.chunks(usize::from(FULL_WIDTH))) {
            let width = u16::try_from(entries.len()).unwrap_or(FULL_WIDTH);
            let bundle = encode_bundle(entries).expect("entries are shorter than 64 KiB");
            files.insert(TilePath::Entries { n, width }.to_string(), bundle);
        }
        files
    }
}

impl Default for TestLedger {
    fn default() -> Self {
        Self::new()
    }
}

fn policy_zero() -> Digest {
    policy(0).sha256(chain())
}

/// An encoded list of these files, which are sorted. Each is a chunk of its own.
pub fn file_list(files: &[(&str, &[u8])]) -> Vec<u8> {
    let parts = files.iter().map(|(path, bytes)| {
        let len = u32::try_from(bytes.len()).expect("files of tests are small");
        let file = FileEntry {
            path: (*path).to_owned(),
            len: len.into(),
        };
        (
            file,
            FileChunk {
                sha256: Digest::of(bytes).0,
                len,
            },
        )
    });
    let (files, chunks) = parts.unzip();
    FileList::new(files, chunks, false)
        .expect("the files keep the rules")
        .encode()
}

/// The range job with shared results. `number` tells such jobs apart.
pub fn sharing(number: u8, reuse: ReuseMode) -> Job {
    Job {
        nonce: JobNonce([number; 16]),
        reuse,
        ..job()
    }
}

/// `taker` takes the results of `count` tasks of `lender`. The first ones are `task` and `of_task`.
pub fn reuse_entry(taker: &Job, lender: &Job, task: u32, of_task: u32, count: u32) -> Vec<u8> {
    let reuse = Reuse {
        job_id: id_of(taker),
        of_job: id_of(lender),
        ranges: vec![ReuseRange {
            task,
            of_task,
            count,
        }],
    };
    reuse.encode(chain())
}
