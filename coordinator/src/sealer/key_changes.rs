//! Replaces the leader's and the referee's key, by a policy that names new ones.
//!
//! The new keys are on the disk before they are proposed. Storage nodes refuse what the old keys
//! have signed once the policy is in force, so the running sealer never cuts it. The coordinator
//! stops serving first, and a sealer of its own stores those entries and then the policy.

use super::changing::{ChangeError, Members, StorageMembership};
use super::founding::{Change, LedgerPolicy};
use super::keys::{LedgerKeys, create_replacement};
use shared::api::health::MissingKey;
use shared::api::storage::{ReplaceKeys, StorageView};
use shared::crypto::key_file::KeyRole;
use shared::ids::Digest;
use std::sync::PoisonError;
use std::time::Duration;
use tokio::time::Instant;

/// Time after a failed replacement in which none begins, as each attempt interrupts the service.
const RETRY: Duration = Duration::from_mins(10);

impl StorageMembership {
    /// Creates new keys and proposes them.
    pub async fn replace_keys(&self, which: ReplaceKeys) -> Result<StorageView, ChangeError> {
        let _proposing = self.begin_proposal().await?;
        let create = |is_wanted: bool, role| {
            let created = is_wanted.then(|| create_replacement(&self.data, role));
            created.transpose().map_err(ChangeError::Data)
        };
        let change = Change::Keys {
            leader: create(which.leader, KeyRole::Leader)?.map(|key| key.leader_key()),
            referee: create(which.referee, KeyRole::Referee)?.map(|key| key.node_key()),
        };
        self.propose(change).await
    }

    /// The key files that the data directory lacks now. The referee's counts if it `is_refereeing`.
    pub async fn missing_keys(&self, is_refereeing: bool) -> Result<Vec<MissingKey>, ChangeError> {
        let policy = self.in_force().await?.policy;
        let former = policy.former_leaders(&self.store).await?;
        Ok(LedgerKeys::read(&self.data).missing(&policy, &former, is_refereeing))
    }

    /// SHA-256 of a proposal with new keys that must be stored before the coordinator serves. Fails
    /// if it is in a block already, and the leader's new key is not here.
    pub async fn due_key_change(&self) -> Result<Option<Digest>, ChangeError> {
        let Some(proposed) = LedgerPolicy::proposed(&self.store, self.reach.chain).await? else {
            return Ok(None);
        };
        if proposed.has_keys_of(&self.in_force().await?.policy) {
            return Ok(None);
        }
        if self.store.ledger_queued_policy().await?.is_some() {
            return self.approved_proposal().await;
        }
        LedgerKeys::read(&self.data).signing(&proposed)?;
        Ok(Some(proposed.sha256()))
    }

    /// Lets the coordinator serve for a while, because the storage nodes did not store the policy.
    pub fn postpone_key_change(&self) {
        let mut until = self
            .postponed_until
            .lock()
            .unwrap_or_else(PoisonError::into_inner);
        *until = Some(Instant::now() + RETRY);
    }

    /// Why an approved replacement of keys cannot begin now.
    pub(super) async fn key_change_obstacle(
        &self,
        in_force: &Members,
        proposed: &LedgerPolicy,
    ) -> Option<String> {
        // The files count, not what is in memory: the coordinator goes on with them afterwards.
        let keys = LedgerKeys::read(&self.data);
        if let Err(error) = keys.signing(&in_force.policy) {
            return Some(error.to_string());
        }
        let has_new_referee = proposed.referee_key() != in_force.policy.referee_key();
        let referee = keys.referee(proposed).err().filter(|_| has_new_referee);
        if let Some(fault) = keys.leader_of(proposed).err().or(referee) {
            return Some(format!(
                "{fault}: copy it from the coordinator that has created it, or withdraw the proposal"
            ));
        }
        let nodes = in_force.views().await;
        let working = nodes
            .iter()
            .filter(|node| !node.wiped && node.error.is_none());
        if working.count() < in_force.policy.threshold() {
            return Some("too few storage nodes work".to_owned());
        }
        let until = self
            .postponed_until
            .lock()
            .unwrap_or_else(PoisonError::into_inner);
        until.filter(|until| *until > Instant::now()).map(|_| {
            "the storage nodes did not store it in time; the next attempt is within ten minutes"
                .to_owned()
        })
    }
}
