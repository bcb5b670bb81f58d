//! Disputes of one task: those that were kept, and certificates that no longer count.

use super::super::{Api, ApiError};
use super::tasks::seat;
use shared::api::disputes::Dispute;
use shared::crypto::codec::Canonical as _;
use shared::ids::{JobId, NodeKey, UnixMs};
use shared::vote::cert::Cert;
use std::collections::BTreeMap;

/// The disputes of a task, oldest first. `decided_at` is the time of the decision that counts, if
/// there is one.
pub(super) async fn disputes(
    api: &Api,
    job: JobId,
    task: u32,
    decided_at: Option<UnixMs>,
) -> Result<Vec<Dispute>, ApiError> {
    let mut disputes = api.store.disputes(job, task).await?;
    for (at, entry) in api.store.void_certificates(job, task).await? {
        if disputes.iter().all(|dispute| dispute.decided_at_ms != at) {
            let (_, cert) = Cert::decode(&entry).map_err(ApiError::internal)?;
            disputes.push(unanimous(at, &cert));
        }
    }
    disputes.sort_by_key(|dispute| dispute.decided_at_ms);
    let mut engines = BTreeMap::new();
    for dispute in &mut disputes {
        dispute.void = decided_at != Some(dispute.decided_at_ms);
        for vote in &mut dispute.votes {
            vote.engine = engine(api, &mut engines, vote.node_key).await?;
        }
    }
    Ok(disputes)
}

/// The dispute for a void certificate on which all votes agreed. Only the certificate itself is
/// known of it.
fn unanimous(decided_at_ms: UnixMs, cert: &Cert) -> Dispute {
    let votes = cert.votes();
    let votes = votes.map(|(vote, outcome)| seat(vote, outcome, Some(&cert.outcome)));
    Dispute {
        decided_at_ms,
        accepted: Some(cert.outcome),
        referee: None,
        void: true,
        votes: votes.collect(),
        outputs: Vec::new(),
    }
}

/// The engine that a node reports. `known` caches the answers.
async fn engine(
    api: &Api,
    known: &mut BTreeMap<NodeKey, String>,
    key: NodeKey,
) -> Result<String, ApiError> {
    if let Some(engine) = known.get(&key) {
        return Ok(engine.clone());
    }
    let node = api.store.node_get(key).await?;
    let engine = node.map_or_else(String::new, |node| node.engine);
    known.insert(key, engine.clone());
    Ok(engine)
}
