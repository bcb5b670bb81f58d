//! Ledger rules: whether a block is valid (LEDGER.md section 2), given what is known before it.

mod job;
mod node;
mod policy;
mod program;
mod reuse;
mod source;
mod standing_job;
mod sum;
mod task;
#[cfg(test)]
mod tests;

use super::cut::Tip;
pub use policy::check as check_policy;

use super::entry::Entry;
use super::entry::header::Header;
use super::facts::{Facts, Head, PolicyInForce};
use crate::crypto::Signatures;
use crate::crypto::merkle::{TreeHasher, leaf_hash};
use crate::ids::{Digest, LeaderKey, NodeKey, UnixMs};
use crate::job::SignedError;
use crate::job::subset::SubsetError;
use crate::vote::counted::BrokenRule;
pub use sum::{QuestionFact, StudyFact, SumFacts};

/// Maximum number of entries in a block, without its header.
pub const MAX_BLOCK_ENTRIES: usize = 500;

/// A broken rule. Its text begins with `rule` and the name of the rule.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum LedgerRule {
    /// The entry is not canonical, belongs to another ledger or has a bad signature.
    #[error("rule {}: {error}", signed_name(.error))]
    Form { error: SignedError },
    /// A rule that needs only the job and the task's leaf.
    #[error(transparent)]
    Counted(#[from] BrokenRule),
    /// A rule between a subset job and its parent.
    #[error(transparent)]
    Subset(#[from] SubsetError),
    /// A rule between entries.
    #[error("rule {name}: {words}")]
    Order { name: &'static str, words: String },
}

const fn signed_name(error: &SignedError) -> &'static str {
    match error {
        SignedError::Decode(_) => "canonical",
        SignedError::Chain { .. } => "chain_id",
        SignedError::WeakKey => "weak_key",
        SignedError::BadSignature => "signature",
    }
}

impl From<SignedError> for LedgerRule {
    fn from(error: SignedError) -> Self {
        Self::Form { error }
    }
}

impl LedgerRule {
    /// Name of the rule, as in its text.
    pub fn name(&self) -> String {
        let words = self.to_string();
        let name = words
            .strip_prefix("rule ")
            .and_then(|rest| rest.split_once(':'));
        name.map_or(words.clone(), |(name, _)| name.to_owned())
    }
}

/// Returns the `Err` of a rule between entries.
pub(super) fn broken<T>(name: &'static str, words: impl Into<String>) -> Result<T, LedgerRule> {
    let words = words.into();
    Err(LedgerRule::Order { name, words })
}

/// The refused entry of a block and the rule it breaks.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("entry {entry} of the block: {rule}")]
pub struct Refusal {
    /// Position in the block, from 0. The number of entries stands for the header or the whole
    /// block.
    pub entry: usize,
    pub rule: LedgerRule,
}

/// A valid block.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Block {
    pub header: Header,
    pub header_hash: Digest,
    /// Without the header.
    pub entries: Vec<Entry>,
    /// Leaf hashes of all entries, the header's last.
    pub leaf_hashes: Vec<Digest>,
    /// Root of the log including this block, as in its checkpoint.
    pub root: Digest,
}

/// What the rules for one entry can see.
struct At<'a, S> {
    facts: &'a mut Facts,
    /// Earlier entries of the same block.
    before: &'a [Entry],
    index: u64,
    first_index: u64,
    time_ms: UnixMs,
    leader_key: LeaderKey,
    referee_key: Option<NodeKey>,
    signatures: &'a S,
}

/// Index, time and keys that apply to an entry, for [`check_entry`].
#[derive(Debug, Clone, Copy)]
pub(super) struct EntryContext {
    pub(super) index: u64,
    /// Time of the entry's block.
    pub(super) time_ms: UnixMs,
    pub(super) leader_key: LeaderKey,
    pub(super) referee_key: Option<NodeKey>,
}

/// Checks one entry without the rest of its block, and adds it to `facts` if it is valid.
pub(super) fn check_entry(
    facts: &mut Facts,
    entry: &Entry,
    context: EntryContext,
    signatures: &impl Signatures,
) -> Result<(), LedgerRule> {
    let EntryContext {
        index,
        time_ms,
        leader_key,
        referee_key,
    } = context;
    let at = At {
        facts,
        before: &[],
        index,
        first_index: index,
        time_ms,
        leader_key,
        referee_key,
        signatures,
    };
    at.check(entry)
}

/// Decodes the entries of a block, without its header, for [`super::facts::needs`].
pub fn decode(facts: &Facts, entries: &[Vec<u8>]) -> Result<Vec<Entry>, Refusal> {
    let decoded = entries.iter().enumerate().map(|(entry, bytes)| {
        Entry::decode(facts.chain, bytes).map_err(|error| Refusal {
            entry,
            rule: error.into(),
        })
    });
    decoded.collect()
}

/// Checks the next block and adds it to `facts`. `entries` are without the header; `decoded` is
/// what [`decode`] made of them. Everything that [`super::facts::needs`] and
/// [`Facts::source_reads`] name must be loaded into `facts`. Discard `facts` after an error.
///
/// The caller checks what does not follow from the block's own bytes: the ballot, the clock, the
/// operator's approval of a Policy, and that blobs are stored.
pub fn check_block(
    facts: &mut Facts,
    header: &[u8],
    entries: &[Vec<u8>],
    decoded: Vec<Entry>,
    signatures: &impl Signatures,
) -> Result<Block, Refusal> {
    let last = entries.len();
    let of_header = |rule| Refusal { entry: last, rule };
    let header_hash_of = |header: &Header| header.hash(facts.chain);
    let signed = header;
    let header =
        Header::decode_signed(facts.chain, signed).map_err(|error| of_header(error.into()))?;
    let header_hash = header_hash_of(&header);
    let policy = policy::of_block(facts, &header, &decoded).map_err(of_header)?;
    check_header(facts, &header, &policy, last).map_err(of_header)?;

    let mut leaf_hashes: Vec<Digest> = entries.iter().map(|entry| leaf_hash(entry)).collect();
    let mut tree = facts.tip.tree.clone();
    let mut body = TreeHasher::new();
    for hash in &leaf_hashes {
        tree.push_hash(*hash);
        body.push_hash(*hash);
    }
    check_roots(&header, &body, &tree).map_err(of_header)?;

    for (at, entry) in decoded.iter().enumerate() {
        let index = header.first_index.saturating_add(at as u64);
        let rules = At {
            facts,
            before: decoded.get(..at).unwrap_or_default(),
            index,
            first_index: header.first_index,
            time_ms: header.time_ms,
            leader_key: header.leader_key,
            referee_key: policy.entry.referee_key,
            signatures,
        };
        rules
            .check(entry)
            .map_err(|rule| Refusal { entry: at, rule })?;
    }

    let header_leaf = leaf_hash(signed);
    leaf_hashes.push(header_leaf);
    tree.push_hash(header_leaf);
    let root = tree.root();
    facts.tip = Tip {
        head: Some(Head {
            height: header.height,
            size: header.size(),
            header_hash,
            time_ms: header.time_ms,
        }),
        tree,
    };
    facts.policy = Some(policy::after(facts.chain, policy, &decoded));
    Ok(Block {
        header,
        header_hash,
        entries: decoded,
        leaf_hashes,
        root,
    })
}

fn check_header(
    facts: &Facts,
    header: &Header,
    policy: &PolicyInForce,
    count: usize,
) -> Result<(), LedgerRule> {
    let (height, size, before, time) = facts.tip.head.map_or((0, 0, Digest::NONE, None), |head| {
        (
            head.height.saturating_add(1),
            head.size,
            head.header_hash,
            Some(head.time_ms),
        )
    });
    if header.height != height {
        return broken(
            "height",
            format!("block {height} comes next, not {}", header.height),
        );
    }
    if header.prev_header_hash != before {
        return broken(
            "prev_header_hash",
            format!(
                "the header before is {before}, not {}",
                header.prev_header_hash
            ),
        );
    }
    if header.first_index != size {
        return broken(
            "first_index",
            format!("entry {size} comes next, not {}", header.first_index),
        );
    }
    if count == 0 || count > MAX_BLOCK_ENTRIES || header.count as usize != count {
        let says = header.count;
        return broken(
            "count",
            format!(
                "the block has {count} entries and says {says}; 1 to {MAX_BLOCK_ENTRIES} are allowed"
            ),
        );
    }
    if time.is_some_and(|time| header.time_ms <= time) {
        return broken(
            "time_ms",
            format!("{} is not later than the block before", header.time_ms.0),
        );
    }
    if header.leader_key != policy.entry.leader_key {
        return broken(
            "leader_key",
            format!(
                "the policy's leader is {}, not {}",
                policy.entry.leader_key, header.leader_key
            ),
        );
    }
    if header.policy_sha256 != policy.sha256 {
        return broken(
            "policy_sha256",
            format!(
                "the policy in force is {}, not {}",
                policy.sha256, header.policy_sha256
            ),
        );
    }
    Ok(())
}

fn check_roots(header: &Header, body: &TreeHasher, log: &TreeHasher) -> Result<(), LedgerRule> {
    let (body, log) = (body.root(), log.root());
    if header.body_root != body {
        let words = format!("the entries have the root {body}, not {}", header.body_root);
        return broken("body_root", words);
    }
    if header.log_root != log {
        let words = format!("the log has the root {log}, not {}", header.log_root);
        return broken("log_root", words);
    }
    Ok(())
}

impl<S: Signatures> At<'_, S> {
    fn check(self, entry: &Entry) -> Result<(), LedgerRule> {
        match entry {
            Entry::Job(job) => self.job(job),
            Entry::Cert(cert) => self.cert(cert),
            Entry::Fail(fail) => self.fail(fail),
            Entry::Done(done) => self.done(done),
            Entry::Void(void) => self.void(void),
            Entry::Reuse(reuse) => self.reuse(reuse),
            Entry::StandingJob(standing) => self.standing_job(standing),
            Entry::Prog(prog) => self.prog(prog),
            Entry::Withdraw(withdraw) => self.withdraw(withdraw),
            Entry::Source(source) => self.source(source),
            Entry::Grant(grant) => self.grant(grant),
            Entry::Study(study) => self.study(study),
            Entry::Question(question) => self.question(question),
            Entry::Total(total) => self.total(total),
            Entry::Ban(ban) => self.ban(ban),
            Entry::Evidence(evidence) => self.evidence(evidence),
            // Checked together with the header, because it decides who may sign the header.
            Entry::Policy(_) => Ok(()),
            Entry::Header(_) => broken("header", "a header stands only at the end of its block"),
        }
    }
}
