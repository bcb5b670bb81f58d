//! PREPARE: the promise to accept nothing at a lower ballot. It is on disk before it is given.

use super::state::{Ledger, META_FIRST_POLICY};
use super::{StorageNode, Wiped};
use crate::db::read_policy;
use crate::error::Result;
use crate::quorum::Quorum;
use crate::wire::{Head, MAX_BALLOT, Prepare, PrepareAnswer, Refusal};
use shared::crypto::codec::Canonical as _;
use shared::ids::ChainId;
use shared::ledger::entry::policy::PolicyEntry;
use std::sync::PoisonError;

impl StorageNode {
    /// Promises the ballot if it is the highest so far. Returns what the node has committed and
    /// accepted.
    pub async fn prepare(&self, prepare: Prepare) -> Result<PrepareAnswer> {
        check_ballot(prepare.ballot)?;
        // A wiped node refuses below, but the offered policy tells it which ledger to recover.
        if self.view().wiped
            && let Some(policy) = &prepare.policy
            && self.first_policy(policy).is_ok()
        {
            self.note_offer(policy);
        }
        let mut locked = self.lock().await?;
        let state = &mut *locked.state;
        let new = match (&state.ledger, &prepare.policy) {
            (None, None) => return Err(Refusal::NoLedger.into()),
            (None, Some(policy)) => Some(self.first_policy(policy)?),
            (Some(ledger), Some(policy)) => {
                check_same(ledger, policy)?;
                None
            }
            (Some(_), None) => None,
        };
        let is_given = prepare.ballot > state.promised;
        if new.is_some() || is_given {
            let mut tx = self.db.tx("promise").await?;
            if let (Some(_), Some(policy)) = (&new, &prepare.policy) {
                tx.put_meta(META_FIRST_POLICY, policy).await?;
            }
            let promised = prepare.ballot.max(state.promised);
            tx.promise(promised).await?;
            tx.commit().await?;
            state.promised = promised;
        }
        if let Some((chain, quorum)) = new {
            state.ledger = Some(Ledger::new(chain, quorum));
        }
        let promised = state.promised;
        let chain = state.ledger()?.chain;
        let prepared = self.prepared(promised, chain).await?;
        locked.done();
        Ok(PrepareAnswer {
            is_given,
            ..prepared
        })
    }

    /// What the node has committed and accepted.
    async fn prepared(&self, promised: u64, chain: ChainId) -> Result<PrepareAnswer> {
        let committed = self.db.head().await?.map(|row| Head {
            height: row.height,
            size: row.size,
            header: row.header,
            proof: row.proof,
        });
        Ok(PrepareAnswer {
            promised,
            is_given: false,
            committed,
            accepted: self.accepted_block(chain).await?,
        })
    }

    /// Checks Policy 0 of a ledger that the node is asked to keep.
    fn first_policy(&self, bytes: &[u8]) -> Result<(ChainId, Quorum)> {
        let refused = |words: String| Refusal::PolicyRefused(words);
        let (chain, entry) =
            PolicyEntry::decode(bytes).map_err(|error| refused(error.to_string()))?;
        let policy = read_policy(bytes).ok_or_else(|| refused("it cannot be read".to_owned()))?;
        if entry.version != 0 {
            let version = entry.version;
            return Err(refused(format!("a ledger begins with version 0, not {version}")).into());
        }
        if !self.approved(policy.sha256) {
            return Err(Refusal::PolicyNotApproved(policy.sha256).into());
        }
        let quorum = Quorum::of(policy).map_err(refused)?;
        if ChainId::of_origin(quorum.text.origin()) != chain {
            let words = "its chain_id is not the hash of the log's name";
            return Err(refused(words.to_owned()).into());
        }
        // The node need not be a member of Policy 0: a later policy may add it.
        Ok((chain, quorum))
    }

    /// What the node has promised and accepted, for a wiped node that recovers. Unlike PREPARE,
    /// this promises nothing.
    pub async fn promised(&self) -> Result<PrepareAnswer> {
        // Copies answer each other if the operator has declared that the ledger continues from
        // them.
        let goes_on = self.settings.goes_on_from_copies && self.view().is_copy;
        let wiped = if goes_on {
            Wiped::Allowed
        } else {
            Wiped::Refused
        };
        let locked = self.lock_as(wiped).await?;
        let chain = locked.state.ledger()?.chain;
        let promised = locked.state.promised;
        let prepared = self.prepared(promised, chain).await?;
        locked.done();
        Ok(prepared)
    }

    /// Policy 0 that a leader has offered to the wiped node and that its operator has approved.
    pub(crate) fn offered_policy(&self) -> Option<Vec<u8>> {
        let offered = self.offered.lock().unwrap_or_else(PoisonError::into_inner);
        offered.clone()
    }

    fn note_offer(&self, policy: &[u8]) {
        let mut offered = self.offered.lock().unwrap_or_else(PoisonError::into_inner);
        *offered = Some(policy.to_vec());
        self.was_offered.notify_one();
    }

    /// Waits until a leader offers Policy 0 to the wiped node.
    pub(crate) async fn wait_for_policy_offer(&self) {
        self.was_offered.notified().await;
    }

    /// Gives a wiped node its ledger and members from Policy 0, which must be approved. Does
    /// nothing on a node that has a ledger.
    pub async fn begin_again(&self, policy_zero: &[u8]) -> Result<()> {
        let mut locked = self.lock_as(Wiped::Allowed).await?;
        if locked.state.ledger.is_none() {
            let (chain, quorum) = self.first_policy(policy_zero)?;
            let mut tx = self.db.tx("begin_again").await?;
            tx.put_meta(META_FIRST_POLICY, policy_zero).await?;
            tx.commit().await?;
            locked.state.ledger = Some(Ledger::new(chain, quorum));
        }
        locked.done();
        Ok(())
    }
}

pub(super) fn check_ballot(ballot: u64) -> Result<()> {
    if ballot > MAX_BALLOT {
        let words = format!("a ballot is at most {MAX_BALLOT}, not {ballot}");
        return Err(Refusal::Limit(words).into());
    }
    Ok(())
}

/// Checks that this is the Policy 0 under which the node began its ledger.
fn check_same(ledger: &Ledger, policy: &[u8]) -> Result<(), Refusal> {
    let known = &ledger.first.policy;
    if known.entry.encode(ledger.chain) == policy {
        return Ok(());
    }
    let words = format!(
        "the storage node began the ledger with chain_id {} under the policy {}",
        ledger.chain, known.sha256
    );
    Err(match PolicyEntry::decode(policy) {
        Ok((chain, _)) if chain != ledger.chain => Refusal::OtherLedger(ledger.chain),
        _ => Refusal::PolicyRefused(words),
    })
}
