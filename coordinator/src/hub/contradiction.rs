//! Contradictions: two jobs have certificates with different outcomes for the same computation and
//! input. The referee runs the task once. Each certificate that it contradicts is void (TRUST.md
//! section 6).

use super::job_context::JobContext;
use super::void_certificate::{self, RETRY};
use super::{HubContext, load, referee_run};
use crate::scheduler::Contradicted;
use crate::store::{ContradictionRecord, Store, StoreError, Voided};
use anyhow::{Context as _, Result};
use shared::crypto::codec::Canonical as _;
use shared::ids::{JobId, NodeKey};
use shared::job::read_job;
use shared::ledger::entry::void::VoidReason;
use shared::vote::cert::Cert;
use shared::vote::outcome::Outcome;
use std::sync::Arc;

/// A certificate that contradicts an earlier one.
#[derive(Debug)]
pub(super) struct Contradiction {
    pub(super) record: ContradictionRecord,
    /// Whether the selection policy of both jobs is a program.
    pub(super) has_policy_program: bool,
    /// The job of the new certificate. `None` if it does not run here.
    pub(super) job: Option<Arc<JobContext>>,
}

/// A certificate that the referee contradicts.
#[derive(Debug)]
pub(super) struct Refuted {
    pub(super) job: JobId,
    pub(super) task: u32,
    /// What followed for the certificate.
    pub(super) voided: Voided,
    /// Nodes that agreed with it.
    pub(super) voters: Vec<NodeKey>,
}

/// Has the referee run the task, and declares void what it contradicts. If the referee cannot run
/// the task, both certificates stand.
pub(super) async fn settle(hub: &HubContext, contradiction: &Contradiction) -> Vec<Refuted> {
    let ContradictionRecord { job, task, earlier } = contradiction.record;
    let truth = loop {
        match truth(hub, contradiction).await {
            Ok(truth) => break truth,
            Err(error) if is_of_database(&error) => {
                tracing::error!(%error, "two certificates cannot be compared yet; trying again");
                tokio::time::sleep(RETRY).await;
            }
            Err(error) => {
                let error = format!("{error:#}");
                tracing::warn!(job.id = %job, task.id = task, error, "the referee could not run a task: two certificates that contradict each other stand");
                break None;
            }
        }
    };
    let mut refuted = Vec::new();
    if let Some(truth) = truth {
        for certificate in [earlier, (job, task)] {
            refuted.extend(refute(hub, certificate, truth).await);
        }
    }
    forget(hub, job, task).await;
    refuted
}

fn is_of_database(error: &anyhow::Error) -> bool {
    matches!(
        error.downcast_ref::<StoreError>(),
        Some(StoreError::Database(_))
    )
}

/// How the task really ends. `None` if there is nothing to compare.
async fn truth(hub: &HubContext, contradiction: &Contradiction) -> Result<Option<Outcome>> {
    let ContradictionRecord { job, task, earlier } = contradiction.record;
    let context = match &contradiction.job {
        Some(context) => Arc::clone(context),
        None => Arc::new(load::context_of(hub, job).await?),
    };
    // The store compares jobs by a short hash, for which a submitter can find two different ones.
    // Volunteers must not suffer from that.
    let other = hub.store.job_get(earlier.0).await?;
    let other = other.context("the earlier job is not recorded")?;
    if !context.job.computes_as(&read_job(&other.job.signed)?) {
        return Ok(None);
    }
    let new = outcome(&hub.store, (job, task)).await?;
    let old = outcome(&hub.store, earlier).await?;
    if new.is_none() || old.is_none() || new == old {
        return Ok(None); // one of them is void by now
    }
    // The store compares only outcomes that keep within the limits of both jobs. So this run counts
    // for both.
    let (_, result) = referee_run::run(hub, &context, task).await?;
    Ok(Some(result.outcome))
}

/// The outcome in a task's own certificate, if it has one.
async fn outcome(store: &Store, (job, task): (JobId, u32)) -> Result<Option<Outcome>> {
    let decision = store.decision_get(job, task).await?;
    let own = decision.filter(|decision| decision.of_job.is_none());
    Ok(own.and_then(|decision| decision.outcome))
}

/// Declares the certificate of a task void if its outcome is not `truth`.
async fn refute(hub: &HubContext, (job, task): (JobId, u32), truth: Outcome) -> Option<Refuted> {
    let decision = loop {
        match hub.store.decision_get(job, task).await {
            Ok(decision) => break decision?,
            Err(error) => {
                tracing::error!(%error, "a certificate cannot be read yet; trying again");
                tokio::time::sleep(RETRY).await;
            }
        }
    };
    let (_, cert) = Cert::decode(&decision.entry).ok()?;
    if cert.outcome == truth {
        return None;
    }
    let contradicted = Contradicted {
        job,
        task,
        reason: VoidReason::Audit,
        votes: Vec::new(),
        truth: referee_run::sign_for(hub, &cert, truth)?,
    };
    let voided = void_certificate::declare(hub, &contradicted).await?;
    let voters = cert.agree.iter().map(|vote| vote.node_key);
    (voided != Voided::NotCounting).then(|| Refuted {
        job,
        task,
        voided,
        voters: voters.collect(),
    })
}

/// Forgets a contradiction that is settled.
async fn forget(hub: &HubContext, job: JobId, task: u32) {
    loop {
        let forgetting = hub.store.contradiction_settled(&hub.lease, job, task);
        match forgetting.await {
            // The next leader examines it again.
            Ok(()) | Err(StoreError::Fenced) => return,
            Err(error) => {
                tracing::error!(%error, "a contradiction cannot be forgotten yet; trying again");
                tokio::time::sleep(RETRY).await;
            }
        }
    }
}
