//! What `known_ledgers.json` keeps of a ledger.

use serde::{Deserialize, Serialize};
use shared::ids::UnixMs;
use shared::ledger::log::pinned::{PinnedLedger, PinnedPolicy};
use shared::ledger::log::policy_text::QuorumPolicy;

/// A [`PinnedLedger`] in the form that the first release reads too. Newer policies are not stored:
/// they are found again from the pinned one on.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct StoredLedger {
    pub origin: String,
    /// Text of the policy that was pinned at the first visit.
    policy: String,
    /// The newest checkpoint that was kept, with its signatures.
    certificate: String,
    #[serde(default)]
    restored: u64,
}

impl StoredLedger {
    pub fn new(ledger: &PinnedLedger) -> Self {
        let checkpoint = ledger.checkpoint();
        Self {
            origin: checkpoint.map_or_else(String::new, |(_, checkpoint)| checkpoint.origin),
            policy: ledger.first_policy().to_owned(),
            certificate: ledger.certificate.clone(),
            restored: ledger.restored,
        }
    }

    pub fn pinned(&self) -> PinnedLedger {
        PinnedLedger {
            policies: vec![PinnedPolicy {
                text: self.policy.clone(),
                version: None,
                above: 0,
            }],
            certificate: self.certificate.clone(),
            at_ms: UnixMs(0),
            newest: None,
            restored: self.restored,
        }
    }

    /// Addresses of the storage nodes in the pinned policy. Embedded storage nodes have none.
    /// `None` if the policy is damaged.
    pub fn storage_nodes(&self) -> Option<Vec<String>> {
        let policy = QuorumPolicy::parse(&self.policy).ok()?;
        let witnesses = policy.witnesses().iter();
        Some(witnesses.filter_map(|one| one.url.clone()).collect())
    }
}
