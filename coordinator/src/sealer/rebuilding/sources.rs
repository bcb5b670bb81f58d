//! The storage nodes that a store is rebuilt from: those that the operator named, and those that
//! the ledger's policies name.

use platform::remote::address::Address;
use shared::ids::{AckKey, Digest};
use shared::ledger::entry::policy::PolicyEntry;
use shared::ledger::log::note::Note;
use shared::ledger::log::policy_text::QuorumPolicy;
use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};
use storage_node::wire::{CommitProof, Committed, CommittedBlock, ReadBlocks};
use storage_node::{Link, LinkError, RemoteAccess, VerifiedBlock};

#[derive(Debug)]
pub(super) struct Sources {
    reach: RemoteAccess,
    nodes: Vec<Link>,
    /// Storage nodes that did not answer or gave wrong data, and why. They are not asked for blobs.
    errors: Mutex<BTreeMap<String, String>>,
}

impl Sources {
    pub(super) const fn new(reach: RemoteAccess, nodes: Vec<Link>) -> Self {
        Self {
            reach,
            nodes,
            errors: Mutex::new(BTreeMap::new()),
        }
    }

    pub(super) fn get(&self, at: usize) -> Option<Link> {
        self.nodes.get(at).cloned()
    }

    /// Adds those storage nodes of a policy that have an address.
    pub(super) fn add_members(&mut self, policy: &PolicyEntry) {
        let Ok(text) = QuorumPolicy::parse(&policy.text) else {
            return;
        };
        for (member, witness) in policy.ack.iter().zip(text.witnesses()) {
            let address = witness.url.as_ref().and_then(|url| url.parse().ok());
            if let Some(address) = address.filter(|_| !self.has(member.ack_key)) {
                self.add(address, member.ack_key);
            }
        }
    }

    fn has(&self, key: AckKey) -> bool {
        self.nodes.iter().any(|node| node.ack_key() == Some(key))
    }

    fn add(&mut self, address: Address, key: AckKey) {
        match self.reach.node(address, Some(key)) {
            Ok(node) => self.nodes.push(Link::Remote(node)),
            Err(error) => tracing::error!(%error, "cannot reach a storage node"),
        }
    }

    /// Forgets all errors, so that every storage node is asked again.
    pub(super) fn ask_all_again(&self) {
        self.lock().clear();
    }

    /// The storage nodes that failed, and why.
    pub(super) fn errors(&self) -> String {
        let errors = self.lock();
        let words = errors.iter().map(|(node, why)| format!("{node}: {why}"));
        words.collect::<Vec<_>>().join("; ")
    }

    pub(super) fn has_errors(&self) -> bool {
        !self.lock().is_empty()
    }

    pub(super) fn note_error(&self, node: &Link, why: String) {
        tracing::warn!(
            storage.node = node.label(),
            why,
            "a storage node is of no help"
        );
        self.lock().insert(node.label().to_owned(), why);
    }

    fn lock(&self) -> std::sync::MutexGuard<'_, BTreeMap<String, String>> {
        self.errors.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn working(&self) -> impl Iterator<Item = &Link> {
        let nodes = self.nodes.iter();
        nodes.filter(|node| !self.lock().contains_key(node.label()))
    }

    /// Reads a node's committed blocks from the height `from` on.
    pub(super) async fn blocks(&self, node: &Link, from: u64) -> Vec<CommittedBlock> {
        match node.read_blocks(&ReadBlocks { from }).await {
            Ok(answer) => answer.blocks,
            Err(error) if error.is_forbidden() => {
                let advice = "if the leader's key was replaced, put the folder keys back from a backup that was made since";
                self.note_error(node, format!("{error}; {advice}"));
                Vec::new()
            }
            Err(error) => {
                self.note_error(node, error.to_string());
                Vec::new()
            }
        }
    }

    /// Reads a blob from the first storage node that has it.
    pub(super) async fn blob(&self, sha256: Digest) -> Option<Vec<u8>> {
        let good: Vec<Link> = self.working().cloned().collect();
        for node in good {
            match node.read_blob(sha256).await {
                Ok(Some(bytes)) if Digest::of(&bytes) == sha256 => return Some(bytes),
                Ok(_) => {}
                Err(error @ LinkError::Unreachable { .. }) => {
                    self.note_error(&node, error.to_string());
                }
                Err(error) => {
                    tracing::debug!(storage.node = node.label(), %error, "reading a blob");
                }
            }
        }
        None
    }

    /// The certified checkpoint of a block that holds a Policy: a storage node's copy, or one with
    /// new cosignatures.
    pub(super) async fn certificate(&self, block: &VerifiedBlock, proof: &CommitProof) -> String {
        let good: Vec<Link> = self.working().cloned().collect();
        let head = block.block.header.height;
        for node in &good {
            if let Ok(Some(text)) = node.certificate(head).await
                && Note::parse(text.as_bytes()).is_ok_and(|note| certifies(block, &note))
            {
                return text;
            }
        }
        let Ok(mut note) = Note::parse(proof.log_note.as_bytes()) else {
            return proof.log_note.clone();
        };
        for node in &good {
            let Ok(Committed::Cosigned(line)) = node.commit(proof).await else {
                continue;
            };
            let mut with = note.clone();
            if let Ok(line) = line.trim_end_matches('\n').parse() {
                with.push(line);
            }
            if block.certifier.cosigned(&with).is_ok() {
                note = with;
            }
        }
        if !certifies(block, &note) {
            tracing::warn!(
                block.height = head,
                "too few storage nodes certify a policy again"
            );
        }
        note.to_string()
    }
}

/// Whether `note` is the certified checkpoint of this block.
fn certifies(block: &VerifiedBlock, note: &Note) -> bool {
    let certified = block.certifier.certify(note);
    certified.is_ok_and(|certified| {
        let checkpoint = certified.checkpoint;
        checkpoint.size == block.tip.size() && checkpoint.root == block.block.root
    })
}
