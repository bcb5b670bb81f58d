//! The referee's rulings that are on the ledger. Each Void refutes the signers of its certificate,
//! unless they were caught or unbanned afterwards.
//!
//! Blocks that the store has already count too: it may have been rebuilt by a version that did not
//! restore refutations.

use super::{RebuildError, Rebuilding};
use crate::store::VoidVotes;
use shared::crypto::codec::Canonical as _;
use shared::ids::NodeKey;
use shared::ledger::entry::Entry;
use shared::vote::cert::{Cert, Dissent};
use std::collections::HashMap;
use storage_node::{VerifiedBlock, VoidPlace};

/// All numbers are indexes of ledger entries.
#[derive(Debug, Default)]
pub(super) struct Rulings {
    /// Each certificate that the referee has contradicted, with its Void.
    voids: Vec<(VoidPlace, u64)>,
    /// The newest ban for lying of each key.
    caught: HashMap<NodeKey, u64>,
    /// The newest unban of each key.
    unbanned: HashMap<NodeKey, u64>,
}

impl Rulings {
    /// Adds the next block. `places` are those of the certificates that it declares void.
    pub(super) fn note(&mut self, verified: &VerifiedBlock, places: &[VoidPlace]) {
        let block = &verified.block;
        for (index, entry) in (block.header.first_index..).zip(&block.entries) {
            match entry {
                Entry::Void(void) if void.referee.is_some() => {
                    let place = places.iter().find(|place| place.index == void.cert_index);
                    self.voids.extend(place.map(|place| (*place, index)));
                }
                Entry::Ban(ban) if !ban.banned => {
                    self.unbanned.insert(ban.node_key, index);
                }
                Entry::Ban(ban) if ban.is_for_lying() => {
                    self.caught.insert(ban.node_key, index);
                }
                _ => {}
            }
        }
    }

    /// Whether a Void still refutes a key that has signed its certificate.
    fn refutes(&self, key: &NodeKey, cert_index: u64, void_index: u64) -> bool {
        let is_caught = self.caught.get(key).is_some_and(|ban| *ban > cert_index);
        let is_unbanned = self.unbanned.get(key).is_some_and(|end| *end > void_index);
        !is_caught && !is_unbanned
    }
}

impl Rebuilding {
    /// Restores the refutations that follow from the blocks so far, and lists them in the log.
    pub async fn restore_refutations(&mut self) -> Result<(), RebuildError> {
        let mut voids = Vec::new();
        for (VoidPlace { job, task, index }, void_index) in &self.rulings.voids {
            let entry = self.store.certificate_at(*job, *task, *index).await?;
            let Some(Ok((_, cert))) = entry.as_deref().map(Cert::decode) else {
                continue;
            };

            let mut votes = Vec::new();
            for vote in cert.agree {
                if self.rulings.refutes(&vote.node_key, *index, *void_index) {
                    let outcome = cert.outcome;
                    votes.push(Dissent { vote, outcome });
                }
            }
            if !votes.is_empty() {
                voids.push(VoidVotes {
                    job: *job,
                    index: *index,
                    votes,
                });
            }
        }

        let now = self.clock.now();
        let restoring = self.store.refutations_restore(&self.lease, &voids, now);
        for one in restoring.await? {
            self.rebuilt.refutations += 1;
            tracing::warn!(node.id = %one.key, job.id = %one.job, task.id = one.task, "restored a refutation: the referee has contradicted this volunteer, whose votes do not count for this job's owner");
        }
        Ok(())
    }
}
