//! Reputations of nodes as the store keeps them: as JSON, so that older records can still be read.

use crate::store::{NodeRow, StoreError};
use scheduler::Reputation;
use shared::api::nodes::NodeReputation;
use shared::ids::UnixMs;
use shared::ledger::entry::ban::Ban;

/// Encodes a reputation for the store.
pub(super) fn write(reputation: &Reputation) -> String {
    serde_json::to_string(reputation).expect("a reputation has no type that cannot serialise")
}

/// The reputation of a recorded node; a new one if none is stored.
pub(super) fn read(node: &NodeRow) -> Result<Reputation, StoreError> {
    let kept = node.reputation.as_deref().map(serde_json::from_str);
    let kept = kept.transpose();
    let kept = kept.map_err(|_| StoreError::Corrupt("nodes.standing"))?;
    Ok(kept.unwrap_or_default())
}

/// The reputation to store for a node after a Ban entry, for a store that is rebuilt from the
/// ledger. `node` is `None` if the store knows nothing else about the node.
pub fn with_ban(node: Option<&NodeRow>, ban: &Ban) -> Result<String, StoreError> {
    let until = match (ban.banned, ban.until_ms) {
        (false, _) => UnixMs(0),
        (true, until) => until.unwrap_or(UnixMs(u64::MAX)),
    };
    let mut reputation = node.map(read).transpose()?.unwrap_or_default();
    reputation.ban_until(until);
    Ok(write(&reputation))
}

/// Whether a recorded node is proven, and its reputation as the API shows it.
pub fn node_reputation(node: &NodeRow, now: UnixMs) -> (bool, NodeReputation) {
    let reputation = read(node).unwrap_or_else(|error| {
        tracing::error!(%error, "a node is shown as new, because its record is damaged");
        Reputation::default()
    });
    let ahead = |time: UnixMs| (time > now).then_some(time);
    let (missing, needs_another_submitter) = reputation.missing(now);
    let view = NodeReputation {
        streak: reputation.streak(now),
        trusted: reputation.is_trusted(now),
        trusted_until_ms: reputation.trusted_until(now),
        rests_until_ms: ahead(reputation.rests_until()),
        banned_until_ms: ahead(reputation.banned_until()),
        ban_reason: node
            .ban_reason
            .clone()
            .filter(|_| reputation.is_banned(now)),
        refutations: node.refutations,
        refuted_in: node.refuted_in,
        unbanned_at_ms: node.unbanned_at_ms,
        missing,
        needs_another_submitter,
        proven_from_ms: reputation.proven_from(now).and_then(ahead),
        quota: None,
    };
    (reputation.is_proven(now), view)
}
