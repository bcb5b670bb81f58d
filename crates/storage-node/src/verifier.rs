//! Verifies a ledger from its first block, for a leader that has lost its database. Blocks may come
//! from any storage node: acks of a quorum show that each was committed, and every rule that needs
//! no leaf lists is checked again.

use super::check::{self, Broken};
use super::error::StorageError;
use super::quorum::Quorum;
use super::wire::{Append, CommitProof, CommittedBlock};
use server::signatures::SignatureMemory;
use shared::crypto::codec::Canonical as _;
use shared::crypto::merkle::{TreeHasher, leaf_hash};
use shared::ids::{ChainId, Digest, JobId, LeaderKey};
use shared::ledger::cut::Tip;
use shared::ledger::entry::header::Header;
use shared::ledger::entry::policy::PolicyEntry;
use shared::ledger::entry::void::Void;
use shared::ledger::facts::{Facts, PolicyInForce};
use shared::ledger::log::note::VKey;
use shared::ledger::log::policy_text::QuorumPolicy;
use shared::ledger::rules::{self, Block};
use std::sync::Arc;

/// The ledger as far as it is verified.
#[derive(Debug)]
pub struct LedgerVerifier {
    chain: ChainId,
    leader_key: LeaderKey,
    log: VKey,
    /// `None` after a block that breaks a rule.
    facts: Option<Facts>,
    /// The policy in force; `None` before block 0.
    quorum: Option<Quorum>,
    signatures: Arc<SignatureMemory>,
}

/// The next block, which a quorum has committed. Its rules are not checked yet.
#[derive(Debug)]
pub struct Proven {
    append: Arc<Append>,
    tip: Tip,
    certifier: QuorumPolicy,
}

/// Position of a certificate that a Void takes back.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct VoidPlace {
    pub job: JobId,
    pub task: u32,
    /// Index of the certificate on the ledger.
    pub index: u64,
}

/// A block that keeps every rule.
#[derive(Debug)]
pub struct VerifiedBlock {
    pub block: Block,
    /// The encoded block with its commit proof.
    pub bytes: Arc<Append>,
    /// End of the log after this block.
    pub tip: Tip,
    /// Policy that certifies the block's checkpoint.
    pub certifier: QuorumPolicy,
}

/// Why the ledger cannot be followed further.
#[derive(Debug, thiserror::Error)]
pub enum VerifierError {
    /// A quorum of storage nodes has committed a block that breaks a rule.
    #[error(
        "the storage nodes have committed block {height}, whose entry {entry} is against {rule}"
    )]
    Broken {
        height: u64,
        /// Position in the block; the number of entries stands for the header.
        entry: u32,
        rule: String,
    },
    /// A worker thread panicked.
    #[error(transparent)]
    Storage(#[from] StorageError),
}

impl Proven {
    /// Entries without the header.
    pub fn entries(&self) -> &[Vec<u8>] {
        &self.append.entries
    }

    /// The block as received. Its leaf lists are not proven.
    pub fn bytes(&self) -> &Append {
        &self.append
    }
}

impl LedgerVerifier {
    /// Starts before block 0. `leader_key` has founded the ledger, and `log` is the key that signs
    /// its checkpoints.
    pub fn new(
        chain: ChainId,
        leader_key: LeaderKey,
        log: VKey,
        signatures: Arc<SignatureMemory>,
    ) -> Self {
        Self {
            chain,
            leader_key,
            log,
            facts: Some(Facts::new(chain, false)),
            quorum: None,
            signatures,
        }
    }

    pub fn next_height(&self) -> u64 {
        let head = self.facts.as_ref().and_then(|facts| facts.tip.head);
        head.map_or(0, |head| head.height.saturating_add(1))
    }

    /// Checks that this is the next block and that a quorum has committed it. The error says why
    /// not; another storage node may have the right block.
    pub fn prove(&self, block: CommittedBlock) -> Result<Proven, String> {
        let before = self
            .facts
            .as_ref()
            .ok_or("an earlier block breaks a rule")?;
        let before = &before.tip;
        let proof = block.proof.ok_or("nothing shows that it was committed")?;
        let header = Header::decode_signed(self.chain, &block.header)
            .map_err(|error| format!("rule header: {error}"))?;
        let follows = header.height == self.next_height()
            && header.first_index == before.size()
            && header.prev_header_hash == before.head.map_or(Digest::NONE, |head| head.header_hash);
        if !follows {
            let next = self.next_height();
            return Err(format!(
                "rule prev_header_hash: it is not the block {next} that comes next"
            ));
        }
        let founding = match &self.quorum {
            Some(_) => None,
            None => Some(self.founding(&block.entries)?),
        };
        let quorum = self.quorum.as_ref().or(founding.as_ref());
        let quorum = quorum.ok_or("there is no policy")?;
        self.check_proof(quorum, &header, &proof)?;
        let hashes: Vec<Digest> = block.entries.iter().map(|entry| leaf_hash(entry)).collect();
        let mut body = TreeHasher::new();
        for hash in &hashes {
            body.push_hash(*hash);
        }
        if body.root() != header.body_root {
            return Err("rule body_root: its entries are not those of its header".to_owned());
        }
        let tip = before.after(self.chain, &header, &block.header, hashes);
        quorum.check_note(&proof.log_note, header.size(), tip.tree.root())?;
        let append = Append {
            ballot: 0,
            header: block.header,
            entries: block.entries,
            blobs: Vec::new(),
            leaf_lists: block.leaf_lists,
            previous: None,
            committed: Some(proof),
            gone: Vec::new(),
        };
        Ok(Proven {
            append: Arc::new(append),
            tip,
            certifier: quorum.text.clone(),
        })
    }

    /// Reads Policy 0 from block 0. It must name this leader and the log's key, as only this leader
    /// can have founded the ledger.
    fn founding(&self, entries: &[Vec<u8>]) -> Result<Quorum, String> {
        let [entry] = entries else {
            return Err("rule policy_first: block 0 holds Policy 0 alone".to_owned());
        };
        let (chain, policy) = PolicyEntry::decode(entry).map_err(|error| error.to_string())?;
        if chain != self.chain || policy.leader_key != self.leader_key {
            return Err("it is the ledger of another leader key".to_owned());
        }
        let sha256 = policy.sha256(chain);
        let quorum = Quorum::of(PolicyInForce {
            entry: policy,
            sha256,
        })?;
        if quorum.text.log() != &self.log {
            return Err(
                "its checkpoints are signed by another key than keys/checkpoint.key".to_owned(),
            );
        }
        Ok(quorum)
    }

    fn check_proof(
        &self,
        quorum: &Quorum,
        header: &Header,
        proof: &CommitProof,
    ) -> Result<(), String> {
        if header.leader_key != quorum.policy.entry.leader_key {
            return Err("rule leader_key: the header is not the leader's".to_owned());
        }
        let is_of_block =
            proof.height == header.height && proof.header_hash == header.hash(self.chain);
        if !is_of_block {
            return Err("rule acks: they are for another block".to_owned());
        }
        quorum.check_acks(self.chain, proof)
    }

    /// Earlier certificates that the block declares void. Pass each to [`know`](Self::know) before
    /// [`take`](Self::take).
    pub fn declared_void(&self, proven: &Proven) -> Vec<VoidPlace> {
        let entries = proven.append.entries.iter();
        let voids = entries.filter_map(|entry| Void::decode(entry).ok());
        let facts = self.facts.as_ref();
        let place = |(_, void): (ChainId, Void)| {
            let index = void.cert_index;
            let (job, task) = facts?.tasks.decided_by(index)?;
            Some(VoidPlace { job, task, index })
        };
        voids.filter_map(place).collect()
    }

    /// Adds an earlier certificate, which a Void in the next block names by its index.
    pub fn know(&mut self, index: u64, cert: Vec<u8>) {
        if let Some(facts) = &mut self.facts {
            facts.earlier.insert(index, cert);
        }
    }

    /// Checks the block against the rules. After an error the verifier cannot be used again.
    pub async fn take(&mut self, proven: Proven) -> Result<VerifiedBlock, VerifierError> {
        let height = self.next_height();
        let broken = |Broken { entry, rule }| VerifierError::Broken {
            height,
            entry,
            rule,
        };
        let Proven {
            append,
            tip,
            certifier,
        } = proven;
        let lost = || broken(Broken::new(0, "an earlier block breaks a rule"));
        let mut facts = self.facts.take().ok_or_else(lost)?;
        let (chain, bytes, signatures) = (self.chain, append.clone(), self.signatures.clone());
        let checking = tokio::task::spawn_blocking(move || {
            let decoded = check::decode(chain, &bytes, &signatures)?;
            let (header, entries) = (&bytes.header, &bytes.entries);
            let block = rules::check_block(&mut facts, header, entries, decoded, &*signatures)?;
            Ok::<_, rules::Refusal>((facts, block))
        });
        let checked = checking.await.map_err(StorageError::from)?;
        let (mut facts, block) = checked.map_err(|refusal| broken(refusal.into()))?;
        facts.earlier.clear();
        if let Some(policy) = &facts.policy
            && self
                .quorum
                .as_ref()
                .is_none_or(|quorum| quorum.policy != *policy)
        {
            let quorum = Quorum::of(policy.clone());
            self.quorum = Some(quorum.map_err(|rule| broken(Broken::new(0, rule)))?);
        }
        self.facts = Some(facts);
        Ok(VerifiedBlock {
            block,
            bytes: append,
            tip,
            certifier,
        })
    }
}
