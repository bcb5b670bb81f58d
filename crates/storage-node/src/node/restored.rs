//! Ledgers that continue from a copy: stores the operator's notices for readers, and prepares
//! copies of a storage node's database.

use super::log::Log;
use super::state::META_FIRST_POLICY;
use crate::db::{Db, read_policy};
use crate::error::{Result, StorageError};
use crate::keys::{META_WIPED, WIPED_AS_COPY};
use crate::wire::{self, MAX_BALLOT, Refusal};
use shared::ids::UnixMs;
use shared::ledger::entry::policy::PolicyEntry;
use shared::ledger::log::restore_notice::{MAX_NOTICES, RestoreNotice};
use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;

/// Meta entry with the notices.
const META_NOTICES: &str = "restore_notices";
/// More terms than there can be between making a copy and using it.
const TERMS_AHEAD: u64 = 1 << 32;

/// The notices that a node keeps for readers.
#[derive(Debug)]
pub(crate) struct RestoreNotices {
    pub(super) db: Db,
    pub(super) log: Arc<Log>,
}

impl RestoreNotices {
    /// Stores the notices that the log's key has signed, for readers.
    pub(crate) async fn keep(&self, signed: &[Vec<u8>]) -> Result<()> {
        let view = self.log.view();
        let quorum = view.quorum.as_ref().ok_or(Refusal::NoLedger)?;
        let log = quorum.text.log();
        let known = self.list().await?;
        let all = known.iter().chain(signed.iter().take(MAX_NOTICES));
        let by_epoch: BTreeMap<u64, &Vec<u8>> = all
            .filter_map(|bytes| {
                let notice = RestoreNotice::decode_signed(log, bytes).ok()?;
                Some((notice.epoch, bytes))
            })
            .collect();
        let newest = by_epoch.len().saturating_sub(MAX_NOTICES);
        let kept: Vec<&Vec<u8>> = by_epoch.into_values().skip(newest).collect();
        if kept.iter().copied().eq(&known) {
            return Ok(());
        }
        let mut tx = self.db.tx("restore_notices").await?;
        tx.put_meta(META_NOTICES, &wire::encode(&kept)).await?;
        tx.commit().await
    }

    /// The signed notices, oldest first.
    pub(crate) async fn list(&self) -> Result<Vec<Vec<u8>>> {
        let Some(kept) = self.db.meta(META_NOTICES).await? else {
            return Ok(Vec::new());
        };
        wire::decode(&kept).map_err(|_| StorageError::Corrupt(META_NOTICES))
    }
}

/// A ballot that no leader can have reached since the copy was made. `promised` is the highest one
/// in the copy. The result is the time, as a term lasts longer than a millisecond. It differs each
/// time the same copy is used, even if the clock is behind.
pub fn ballot_after_copy(promised: u64, now: UnixMs) -> u64 {
    let ballot = if now.0 > promised {
        now.0
    } else {
        let ahead = promised.saturating_add(TERMS_AHEAD);
        ahead.saturating_add(now.0 % TERMS_AHEAD)
    };
    ballot.min(MAX_BALLOT)
}

/// The policy in force in a copy of a storage node's database. `None` when the node keeps no ledger
/// yet.
pub async fn policy_of_copy(database: &Path) -> Result<Option<PolicyEntry>> {
    let db = Db::open(database).await?;
    let policy = async {
        let newest = db.policy().await?;
        let first = db.meta(META_FIRST_POLICY).await?;
        let first = first.and_then(|first| read_policy(&first));
        Ok(newest.or(first).map(|policy| policy.entry))
    };
    let policy = policy.await;
    db.close().await;
    policy
}

/// Marks a copied database, so that its node recovers from the others before it counts. It does not
/// know what it has promised since the copy was made.
pub async fn distrust_copy(database: &Path) -> Result<()> {
    let db = Db::open(database).await?;
    let marked = async {
        let mut tx = db.tx("distrust_copy").await?;
        tx.put_meta(META_WIPED, WIPED_AS_COPY).await?;
        // With older secrets, the node could give out a second total of a question.
        tx.forget_aggregations(shared::ids::UnixMs(u64::MAX))
            .await?;
        tx.commit().await
    };
    let marked = marked.await;
    db.close().await;
    marked
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_copy_goes_on_with_a_ballot_of_its_own_each_time() {
        let now = UnixMs(1_800_000_000_000);
        assert_eq!(ballot_after_copy(12, now), now.0);
        let later = now.plus(60_000);
        assert_eq!(ballot_after_copy(now.0 + 3, later), later.0);
        // A clock that was set back.
        let [first, second] = [UnixMs(5), UnixMs(6)].map(|now| ballot_after_copy(later.0, now));
        assert!(first > later.0 && second > later.0 && first != second);
        assert_eq!(ballot_after_copy(MAX_BALLOT, now), MAX_BALLOT);
    }
}
