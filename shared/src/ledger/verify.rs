//! Ledger verification without trust in the leader or the storage nodes. It reads entry by entry,
//! from block 0 or from a saved state.
//!
//! It checks every certificate it is given and every rule except those that need leaf lists, which
//! are not public.
//!
//! Outputs are deleted some days after a job's end, so a missing output is no fault then.

mod history;
mod state;
#[cfg(test)]
mod tests;

use super::bundle::Record;
use super::entry::header::Header;
use super::entry::policy::PolicyEntry;
use super::entry::{Entry, MAX_ENTRY_BYTES};
use super::facts::{self, Facts, Head, PolicyInForce, SourceFact};
use super::log::note::Note;
use super::log::policy_text::{CertifiedCheckpoint, QuorumPolicy};
use super::rules::{self, Block, LedgerRule, MAX_BLOCK_ENTRIES, Refusal, broken};
use crate::crypto::Signatures;
use crate::crypto::codec::Canonical as _;
use crate::crypto::merkle::{leaf_hash, verify_inclusion};
use crate::ids::{ChainId, Digest, JobId, UnixMs};
use crate::job::Input;
pub use history::{
    CheckpointRelation, Contradiction, ContradictionKind, NewerCheckpoint, TilesMismatch,
    compare_checkpoints,
};
pub use state::StateError;
use std::collections::{BTreeMap, BTreeSet};

/// A broken rule and the entry that breaks it.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("entry {index}: {rule}")]
pub struct LedgerFault {
    /// Index of the entry. For a checkpoint, index of the last entry it covers.
    pub index: u64,
    pub rule: LedgerRule,
}

/// What the verifier needs after an entry.
#[derive(Debug)]
pub enum Step {
    /// The block is not complete yet.
    More,
    /// The block is complete, but its check reads these earlier entries. Give them with
    /// [`LedgerVerifier::earlier`], then call [`LedgerVerifier::resume`].
    Earlier(BTreeSet<u64>),
    /// The block is complete and valid.
    Block(Box<Block>),
}

/// Verifies a ledger from its entries and certificates.
#[derive(Debug, Clone)]
pub struct LedgerVerifier {
    facts: Facts,
    /// Entries of a block whose header has not come yet.
    pending: Vec<Vec<u8>>,
    /// The policy that certifies the newest block.
    certifier: Option<PolicyInForce>,
    /// Whether the newest block holds a new Policy, which counts only with a certificate by the
    /// previous one.
    awaits_certificate: bool,
    certificate: Option<Note>,
    ended: Ended,
}

impl LedgerVerifier {
    /// Starts with block 0 of ledger `chain`.
    pub fn new(chain: ChainId) -> Self {
        Self {
            facts: Facts::new(chain, false),
            pending: Vec::new(),
            certifier: None,
            awaits_certificate: false,
            certificate: None,
            ended: Ended::new(),
        }
    }

    pub const fn chain(&self) -> ChainId {
        self.facts.chain
    }

    /// The newest verified block.
    pub const fn head(&self) -> Option<Head> {
        self.facts.tip.head
    }

    /// Number of verified entries. Only complete blocks count.
    pub fn size(&self) -> u64 {
        self.facts.tip.size()
    }

    /// Root over the verified entries.
    pub fn root(&self) -> Digest {
        self.facts.tip.tree.root()
    }

    /// Index of the entry to give next.
    pub fn next_index(&self) -> u64 {
        self.size().saturating_add(self.pending.len() as u64)
    }

    /// Number of jobs.
    pub fn jobs(&self) -> usize {
        self.facts.jobs.len()
    }

    /// Number of tasks that were computed. Those that only took a result of an earlier job are
    /// left out.
    pub fn tasks(&self) -> usize {
        self.facts.tasks.count()
    }

    /// What the newest version of a source says.
    pub fn source(&self, name: &str) -> Option<&SourceFact> {
        self.facts.sources.get(name)
    }

    /// The policy of the next block.
    pub fn policy(&self) -> Option<&PolicyEntry> {
        self.facts.policy.as_ref().map(|policy| &policy.entry)
    }

    /// The policy that certifies the newest block.
    pub fn certifier(&self) -> Option<&PolicyEntry> {
        self.certifier.as_ref().map(|policy| &policy.entry)
    }

    pub const fn certificate(&self) -> Option<&Note> {
        self.certificate.as_ref()
    }

    /// The newest block if it holds a new Policy and has no certificate yet. Give the certificate
    /// with [`certify`](Self::certify) before the next entry.
    pub fn awaits_certificate(&self) -> Option<Head> {
        self.head().filter(|_| self.awaits_certificate)
    }

    /// Takes the next entry. Discard the verifier after an error.
    pub fn push(
        &mut self,
        entry: Vec<u8>,
        signatures: &impl Signatures,
    ) -> Result<Step, LedgerFault> {
        let index = self.next_index();
        if self.awaits_certificate {
            let words = "the block before has a new Policy and no certificate";
            return with_index(index, broken("certificate", words));
        }
        let is_header = entry.starts_with(Header::LABEL);
        if entry.len() > MAX_ENTRY_BYTES {
            let words = format!("{} bytes, at most 65,535 are allowed", entry.len());
            return with_index(index, broken("canonical", words));
        }
        if !is_header && self.pending.len() == MAX_BLOCK_ENTRIES {
            let words = format!("no header after {MAX_BLOCK_ENTRIES} entries");
            return with_index(index, broken("count", words));
        }
        self.pending.push(entry);
        if !is_header {
            return Ok(Step::More);
        }
        self.resume(signatures)
    }

    /// Takes an earlier entry that the verifier asked for, and checks that it is in the verified
    /// log.
    pub fn earlier(&mut self, record: Record) -> Result<(), LedgerFault> {
        let Record { index, entry, path } = record;
        let (size, root) = (self.size(), self.root());
        match verify_inclusion(leaf_hash(&entry), index, size, &path, root) {
            Ok(()) => {
                self.facts.earlier.insert(index, entry);
                Ok(())
            }
            Err(error) => with_index(index, broken("inclusion", error.to_string())),
        }
    }

    /// Checks a complete block once all earlier entries are there.
    pub fn resume(&mut self, signatures: &impl Signatures) -> Result<Step, LedgerFault> {
        let first = self.size();
        let refused = |refusal: Refusal| LedgerFault {
            index: first.saturating_add(refusal.entry as u64),
            rule: refusal.rule,
        };
        let Some((header, entries)) = self.pending.split_last() else {
            return Ok(Step::More);
        };
        let decoded = rules::decode(&self.facts, entries).map_err(refused)?;
        let mut missing = facts::indexes(&decoded);
        missing.retain(|index| *index < first && !self.facts.earlier.contains_key(index));
        if !missing.is_empty() {
            return Ok(Step::Earlier(missing));
        }
        let before = self.facts.policy.clone();
        let block = rules::check_block(&mut self.facts, header, entries, decoded, signatures)
            .map_err(refused)?;
        note(&mut self.ended, &block);
        self.pending.clear();
        self.facts.earlier.clear();
        self.awaits_certificate = before.is_some() && before != self.facts.policy;
        // Block 0 is certified by the Policy that it holds.
        self.certifier = before.or_else(|| self.facts.policy.clone());
        Ok(Step::Block(Box::new(block)))
    }

    /// Checks that a checkpoint covers exactly the verified entries and that the policy in force
    /// certifies it.
    pub fn certify(&mut self, note: &Note) -> Result<CertifiedCheckpoint, LedgerFault> {
        let size = self.size();
        let index = size.saturating_sub(1);
        let Some(policy) = &self.certifier else {
            return with_index(index, broken("certificate", "there is no block yet"));
        };
        let text = with_index(index, rules::check_policy(self.facts.chain, &policy.entry))?;
        let certified = match text.certify(note) {
            Ok(certified) => certified,
            Err(error) => return with_index(index, broken("certificate", error.to_string())),
        };
        let checkpoint = &certified.checkpoint;
        if checkpoint.size != size || !self.pending.is_empty() {
            let words = format!(
                "the checkpoint has {} entries, the newest block ends at {size}",
                checkpoint.size
            );
            return with_index(index, broken("checkpoint_size", words));
        }
        if checkpoint.root != self.root() {
            let (says, found) = (checkpoint.root, self.root());
            let words = format!("the checkpoint says {says}, the entries have the root {found}");
            return with_index(index, broken("checkpoint_root", words));
        }
        self.awaits_certificate = false;
        self.certificate = Some(note.clone());
        Ok(certified)
    }

    /// Text of the policy that certifies the newest block.
    pub fn certifier_text(&self) -> Option<QuorumPolicy> {
        QuorumPolicy::parse(&self.certifier()?.text).ok()
    }

    /// Number of jobs that ended before `time` together with all subset jobs that repeat their
    /// tasks, and all jobs that took their results. Outputs are kept as long as those of the last
    /// of these jobs.
    pub fn jobs_ended_before(&self, time: UnixMs) -> usize {
        let has_ended = |id: &JobId| self.ended.get(id).is_some_and(|at| *at < time);
        let jobs = self.facts.jobs.iter();
        let mut ended: BTreeMap<JobId, bool> =
            jobs.clone().map(|(id, _)| (*id, has_ended(id))).collect();
        let subsets = jobs.filter_map(|(id, fact)| match fact.job.input {
            Input::Subset { parent } => Some((*id, parent)),
            Input::Chunks | Input::Range(_) | Input::Source { .. } => None,
        });
        let ranges = self.facts.reused.iter();
        let ranges = ranges.map(|((id, _), range)| (*id, range.of_job));
        let tasks = self.facts.tasks.taken.iter();
        let tasks = tasks.map(|((id, _), (of, _))| (*id, *of));
        for (id, of) in subsets.chain(ranges).chain(tasks) {
            if !has_ended(&id)
                && let Some(of) = ended.get_mut(&of)
            {
                *of = false;
            }
        }
        ended.values().filter(|ended| **ended).count()
    }
}

fn with_index<T>(index: u64, checked: Result<T, LedgerRule>) -> Result<T, LedgerFault> {
    checked.map_err(|rule| LedgerFault { index, rule })
}

/// Time of the block that holds a job's Done.
type Ended = BTreeMap<JobId, UnixMs>;

/// Records the jobs that a block ends.
fn note(ended: &mut Ended, block: &Block) {
    let done = block.entries.iter().filter_map(|entry| match entry {
        Entry::Done(done) => Some((done.job_id, block.header.time_ms)),
        _ => None,
    });
    ended.extend(done);
}
