//! Voids a certificate that the referee contradicts, as soon as the store allows it.

use super::HubContext;
use crate::store::{self, StoreError, Voided};
use scheduler::Contradicted;
use shared::crypto::codec::Canonical as _;
use shared::ledger::entry::void::Void;
use shared::vote::cert::Cert;
use std::time::Duration;

/// Delay before the next attempt, while the certificate waits for its storage quorum or the
/// database fails.
pub(super) const RETRY: Duration = Duration::from_millis(200);

/// Voids a certificate, once that is possible. `None` when another coordinator leads.
pub(super) async fn declare(hub: &HubContext, contradicted: &Contradicted) -> Option<Voided> {
    loop {
        match try_void(hub, contradicted).await {
            Ok(Voided::OnItsWay) => {}
            Ok(voided) => return Some(voided),
            Err(StoreError::Fenced) => return None,
            Err(error) => {
                tracing::error!(%error, "a certificate cannot be declared void yet; trying again");
            }
        }
        tokio::time::sleep(RETRY).await;
    }
}

async fn try_void(hub: &HubContext, contradicted: &Contradicted) -> Result<Voided, StoreError> {
    let Contradicted {
        job,
        task,
        reason,
        votes,
        truth,
    } = contradicted;
    let decision = hub.store.decision_get(*job, *task).await?;
    let Some(decision) = decision else {
        return Ok(Voided::NotCounting);
    };
    let cert = Cert::decode(&decision.entry).ok();
    if cert.is_none_or(|(_, cert)| cert.outcome == truth.outcome) {
        return Ok(Voided::NotCounting);
    }
    let void = |cert_index| {
        let void = Void {
            cert_index,
            reason: *reason,
            votes: votes.clone(),
            referee: Some(*truth),
        };
        void.encode(hub.config.chain)
    };
    let certificate = store::Contradicted {
        job: *job,
        task: *task,
        cert: &decision.entry,
    };
    let now = hub.clock.now();
    hub.store
        .certificate_void(&hub.lease, certificate, void, now)
        .await
}
