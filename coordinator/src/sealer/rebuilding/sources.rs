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
use storage_node::{Asking, Link, LinkError, RemoteAccess, VerifiedBlock};

#[derive(Debug)]
pub(super) struct Sources {
    reach: RemoteAccess,
    nodes: Vec<Link>,
    /// Storage nodes that did not answer or gave wrong data, and why. They are not asked for blobs.
    errors: Mutex<BTreeMap<String, String>>,
}

/// Committed blocks from one storage node.
pub(super) struct Page {
    pub(super) node: Link,
    pub(super) blocks: Vec<CommittedBlock>,
    /// Number of blocks that the node says it has.
    pub(super) total: u64,
}

impl Sources {
    pub(super) const fn new(reach: RemoteAccess, nodes: Vec<Link>) -> Self {
        Self {
            reach,
            nodes,
            errors: Mutex::new(BTreeMap::new()),
        }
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

    pub(super) fn working(&self) -> Vec<&Link> {
        let errors = self.lock();
        let nodes = self.nodes.iter();
        nodes
            .filter(|node| !errors.contains_key(node.label()))
            .collect()
    }

    /// Reads committed blocks from the height `from` on. `None` if no working node has any.
    pub(super) async fn blocks(&self, from: u64) -> Option<Page> {
        let mut asking = Asking::in_turn(self.working(), |node| async move {
            let total = node.identity().await?.place.next_height;
            let blocks = node.read_blocks(&ReadBlocks { from }).await?.blocks;
            Ok(Page {
                node: node.clone(),
                blocks,
                total,
            })
        });

        while let Some((node, answer)) = asking.next().await {
            match answer {
                Ok(page) if page.blocks.is_empty() => {}
                Ok(page) => return Some(page),
                Err(error) if error.is_forbidden() => {
                    let advice = "if the leader's key was replaced, put the folder keys back from a backup that was made since";
                    self.note_error(node, format!("{error}; {advice}"));
                }
                Err(error) => self.note_error(node, error.to_string()),
            }
        }
        None
    }

    /// Reads a blob from the first storage node that has it.
    pub(super) async fn blob(&self, sha256: Digest) -> Option<Vec<u8>> {
        let mut asking = Asking::in_turn(self.working(), |node| node.read_blob(sha256));
        while let Some((node, answer)) = asking.next().await {
            match answer {
                Ok(Some(bytes)) if Digest::of(&bytes) == sha256 => return Some(bytes),
                Ok(_) => {}
                Err(error @ LinkError::Unreachable { .. }) => {
                    self.note_error(node, error.to_string());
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
        let head = block.block.header.height;
        let mut asking = Asking::in_turn(self.working(), |node| node.certificate(head));
        while let Some((_, found)) = asking.next_ok().await {
            if let Some(text) = found
                && Note::parse(text.as_bytes()).is_ok_and(|note| certifies(block, &note))
            {
                return text;
            }
        }
        let Ok(mut note) = Note::parse(proof.log_note.as_bytes()) else {
            return proof.log_note.clone();
        };
        let mut asking = Asking::at_once(self.working(), |node| node.commit(proof));
        while let Some((_, answer)) = asking.next_ok().await {
            let Committed::Cosigned(line) = answer else {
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
