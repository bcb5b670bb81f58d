//! Finds the Certs behind the results that a block takes from earlier jobs. A task keeps the Cert
//! that the earlier task has at the index of the Reuse entry, even if the same block later voids
//! that Cert and decides the earlier task again.

use shared::crypto::codec::Canonical as _;
use shared::ids::JobId;
use shared::ledger::entry::Entry;
use shared::ledger::entry::void::Void;
use shared::ledger::facts::Facts;
use shared::ledger::rules::Block;
use shared::vote::cert::Cert;
use std::collections::BTreeMap;

/// Finds these Certs.
pub(super) struct TakenCerts<'a> {
    facts: &'a Facts,
    /// Voids of the block by the task of their Cert: the index of the Void, then that of the Cert.
    voids: BTreeMap<(JobId, u32), Vec<(u64, u64)>>,
}

impl<'a> TakenCerts<'a> {
    /// `facts` are those after the block.
    pub(super) fn new(facts: &'a Facts, block: &Block) -> Self {
        let mut voids: BTreeMap<(JobId, u32), Vec<(u64, u64)>> = BTreeMap::new();
        for (index, entry) in (block.header.first_index..).zip(&block.entries) {
            if let Entry::Void(void) = entry
                && let Some(cert) = voided_cert(facts, block, void)
            {
                let of_task = voids.entry((cert.job_id, cert.task)).or_default();
                of_task.push((index, void.cert_index));
            }
        }
        Self { facts, voids }
    }

    /// Index of the Cert that the Reuse entry at index `reuse` takes from this task.
    pub(super) fn find(&self, of: (JobId, u32), reuse: u64) -> Option<u64> {
        let voids = self.voids.get(&of).into_iter().flatten();
        // The next Void of the task names the Cert that counts until then.
        let next = voids.copied().find(|(void, _)| *void > reuse);
        match next {
            Some((_, cert)) => Some(cert),
            None => self.facts.tasks.get(&of).map(|fact| fact.index),
        }
    }
}

/// The Cert that a Void of the block names. It may be in the same block.
pub(super) fn voided_cert(facts: &Facts, block: &Block, void: &Void) -> Option<Cert> {
    if let Some(place) = void.cert_index.checked_sub(block.header.first_index) {
        return match block.entries.get(usize::try_from(place).ok()?) {
            Some(Entry::Cert(cert)) => Some(cert.as_ref().clone()),
            _ => None,
        };
    }
    let bytes = facts.earlier.get(&void.cert_index)?;
    Cert::decode(bytes).ok().map(|(_, cert)| cert)
}
