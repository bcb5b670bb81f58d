//! Contradictions: two jobs have certificates with different outcomes for the same computation and
//! input. The referee runs the task once. Each certificate that it contradicts is void (TRUST.md
//! section 6).

use super::job_context::JobContext;
use super::repair_work::banned_among;
use super::void_certificate::{self, RETRY};
use super::{HubContext, load, referee_run};
use crate::store::{ContradictionRecord, StoreError, Voided};
use anyhow::{Context as _, Result, ensure};
use scheduler::{Contradicted, Refereed};
use shared::crypto::codec::Canonical as _;
use shared::ids::{JobId, NodeKey, SubmitterKey};
use shared::job::read_job;
use shared::ledger::entry::void::VoidReason;
use shared::vote::cert::Cert;
use shared::vote::outcome::Outcome;
use std::sync::Arc;

/// A certificate that the referee contradicts.
#[derive(Debug)]
pub(super) struct Refuted {
    /// Without the votes of keys that are banned already.
    pub(super) cert: Cert,
    /// The submitter of both jobs.
    pub(super) owner: SubmitterKey,
    pub(super) truth: Refereed,
    /// What followed for the certificate.
    pub(super) voided: Voided,
    /// The voters of the other certificate, if that has the referee's outcome.
    pub(super) backers: Vec<NodeKey>,
}

/// Has the referee run the task of a job's first contradiction, and declares void what it
/// contradicts. If it cannot run the task, both certificates stay in doubt. `context` is that of
/// the job, if it is loaded.
pub(super) async fn settle(
    hub: &HubContext,
    job: JobId,
    context: Option<Arc<JobContext>>,
) -> Vec<Refuted> {
    let mut refuted = Vec::new();
    loop {
        match try_settle(hub, job, context.clone(), &mut refuted).await {
            // The next leader examines it again.
            Ok(()) | Err(StoreError::Fenced) => return refuted,
            Err(error) => {
                tracing::error!(%error, "two certificates cannot be compared yet; trying again");
                tokio::time::sleep(RETRY).await;
            }
        }
    }
}

async fn try_settle(
    hub: &HubContext,
    job: JobId,
    context: Option<Arc<JobContext>>,
    refuted: &mut Vec<Refuted>,
) -> Result<(), StoreError> {
    let Some(record) = hub.store.contradiction_first(job).await? else {
        return Ok(());
    };
    let compared = server::outage::retry("compare two certificates", || {
        compare(hub, record, context.clone())
    })
    .await;
    match &compared {
        Ok(Some((truth, owner, [old, new]))) => {
            refuted.extend(refute(hub, old, new, *truth, *owner).await);
            refuted.extend(refute(hub, new, old, *truth, *owner).await);
        }
        Ok(None) => {}
        Err(error) => {
            let error = format!("{error:#}");
            tracing::warn!(job.id = %job, task.id = record.task, error, "the referee could not run a task: two certificates that contradict each other stay in doubt");
        }
    }
    hub.store
        .contradiction_end(&hub.lease, (job, record.task), compared.is_ok())
        .await
}

/// How the task really ends, its owner, and both certificates. `None` if there is nothing to compare.
async fn compare(
    hub: &HubContext,
    record: ContradictionRecord,
    context: Option<Arc<JobContext>>,
) -> Result<Option<(Outcome, SubmitterKey, [Cert; 2])>> {
    let ContradictionRecord { job, task, earlier } = record;
    let both = certificate(hub, earlier)
        .await?
        .zip(certificate(hub, (job, task)).await?);
    let Some((old, new)) = both.filter(|(old, new)| old.outcome != new.outcome) else {
        return Ok(None); // one of them is void by now
    };
    let context = match context {
        Some(context) => context,
        None => Arc::new(load::context_of(hub, job).await?),
    };
    // The store compares jobs by a short hash, for which a submitter can find two different ones.
    // Volunteers must not suffer from that.
    let other = hub.store.job_get(earlier.0).await?;
    let other = other.context("the earlier job is not recorded")?;
    if !context.job.computes_as(&read_job(&other.job.signed)?) {
        return Ok(None);
    }
    ensure!(hub.config.scheduler.defences.referee, "the referee is off");
    // The store compares only outcomes that keep within the limits of both jobs. So this run counts
    // for both.
    let (_, result) = referee_run::run(hub, &context, task).await?;
    Ok(Some((
        result.outcome,
        context.job.submitter_key,
        [old, new],
    )))
}

/// A task's own certificate, if it has one, without the votes of banned keys.
async fn certificate(hub: &HubContext, (job, task): (JobId, u32)) -> Result<Option<Cert>> {
    let decision = hub.store.decision_get(job, task).await?;
    let Some(own) = decision.filter(|one| one.of_job.is_none() && one.outcome.is_some()) else {
        return Ok(None);
    };
    let (_, mut cert) = Cert::decode(&own.entry)?;
    let voters = cert.agree.iter().map(|vote| vote.node_key).collect();
    let banned = banned_among(hub, voters).await?;
    cert.agree.retain(|vote| !banned.contains(&vote.node_key));
    Ok(Some(cert))
}

/// Declares `cert` void if its outcome is not `truth`.
async fn refute(
    hub: &HubContext,
    cert: &Cert,
    other: &Cert,
    truth: Outcome,
    owner: SubmitterKey,
) -> Option<Refuted> {
    if cert.outcome == truth {
        return None;
    }
    let contradicted = Contradicted {
        job: cert.job_id,
        task: cert.task,
        reason: VoidReason::Audit,
        votes: Vec::new(),
        truth: referee_run::sign_for(hub, cert, truth)?,
    };
    let voided = void_certificate::declare(hub, &contradicted).await?;
    let backers = other.agree.iter().filter(|_| other.outcome == truth);
    (voided != Voided::NotCounting).then(|| Refuted {
        cert: cert.clone(),
        owner,
        truth: contradicted.truth,
        voided,
        backers: backers.map(|vote| vote.node_key).collect(),
    })
}
