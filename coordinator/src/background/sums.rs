//! The leader's side of private sums. Each question that has work takes one step at a time:
//!
//! - Open: waiting reports are verified with the helper in batches, and added to the aggregate.
//!   At its closing time, the question stops taking reports.
//! - Closing: the remaining reports are verified. Then the leader stores its share of the total,
//!   asks the helper for the other share, and queues the signed total for the ledger. With too few
//!   reports, the question ends without a total.
//!
//! Each step follows from the database, and the helper answers a repeated request as before. So a
//! step that fails, or that a restart interrupts, is simply repeated. A question fails permanently
//! if the helper refuses it or answers wrongly, or is still unavailable [`CLOSING_MS`] after the
//! closing time.

pub(crate) mod helpers;

use super::Context;
use crate::store::{Closing, QuestionRecord, StoreError};
use futures_util::StreamExt as _;
use futures_util::stream::FuturesUnordered;
use helpers::HelperError;
use private_sums::PrivateSum;
use private_sums::aggregator::{Aggregator, ShareError};
use private_sums::vdaf::LEADER;
use server::problem::ApiError;
use shared::api::problem::ProblemCode;
use shared::api::sums::QuestionState;
use shared::ids::{ChainId, Digest, QuestionId};
use shared::sum::{OpenQuestion, Signed, Study, Total};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::{Duration, Instant};
use storage_node::wire::{CLOSING_MS, MakeTotal, VerifyReports};
use storage_node::{LinkError, RemoteNode};
use tokio::task::{JoinError, spawn_blocking};
use tokio::time::sleep;

/// Reports in one request to the helper. Each may hold 270 KiB of memory.
const BATCH: u32 = 64;
/// Pause before a batch that is not full, so that reports share requests and commits.
const GATHER: Duration = Duration::from_millis(100);
/// Questions that are worked on at the same time. More than these take turns.
const AT_ONCE: usize = 32;
/// How often the closing times of open questions are looked at, and the pause after a failure.
const TICK: Duration = Duration::from_secs(1);

enum StepError {
    Helper(HelperError),
    Own(anyhow::Error),
}

impl From<LinkError> for StepError {
    fn from(error: LinkError) -> Self {
        Self::Helper(error.into())
    }
}

impl From<StoreError> for StepError {
    fn from(error: StoreError) -> Self {
        Self::Own(error.into())
    }
}

impl From<JoinError> for StepError {
    fn from(error: JoinError) -> Self {
        Self::Own(error.into())
    }
}

fn failure(words: impl std::fmt::Display) -> StepError {
    StepError::Helper(HelperError::Final(words.to_string()))
}

/// Decodes the study and the question of a record.
pub(crate) fn private_sum(
    chain: ChainId,
    record: &QuestionRecord,
) -> Result<PrivateSum, StoreError> {
    let study = Signed::<Study>::read(chain, &record.study_entry);
    let study = study.map_err(|_| StoreError::Corrupt("studies.entry"))?;
    let open = OpenQuestion::read(chain, &record.view.entry).ok();
    let sum = open.and_then(|open| PrivateSum::new(chain, study, open).ok());
    sum.ok_or(StoreError::Corrupt("questions.entry"))
}

/// Never returns.
pub(super) async fn work(cx: &Context<'_>) {
    let (mut running, mut steps) = (BTreeSet::new(), FuturesUnordered::new());
    let mut began: BTreeMap<QuestionId, Instant> = BTreeMap::new();
    let mut is_failing = false;
    loop {
        // The steps go on meanwhile: they may hold the connection that the query waits for.
        let mut listing = Box::pin(cx.store.questions_unfinished(cx.clock.now()));
        let unfinished = loop {
            tokio::select! {
                listed = &mut listing => break listed,
                Some(id) = steps.next() => {
                    running.remove(&id);
                    cx.sums_due.notify_one();
                }
            }
        };
        // An outage is logged once, not at every tick.
        if let (Err(error), false) = (&unfinished, is_failing) {
            tracing::error!(%error, "the questions of private sums cannot be read; trying again");
        }
        is_failing = unfinished.is_err();
        let is_idle = unfinished.as_ref().is_ok_and(Vec::is_empty);
        let due = unfinished
            .unwrap_or_default()
            .into_iter()
            .filter(|(_, is_due)| *is_due);
        let mut due: Vec<_> = due.map(|(id, _)| (began.get(&id).copied(), id)).collect();
        // The one that has waited longest comes first.
        due.sort_unstable();
        began.clear();
        for (mut at, id) in due {
            if running.len() < AT_ONCE && running.insert(id) {
                at = Some(Instant::now());
                steps.push(Box::pin(advance(cx, id)));
            }
            began.extend(at.map(|at| (id, at)));
        }
        tokio::select! {
            Some(id) = steps.next() => drop(running.remove(&id)),
            () = cx.sums_due.notified(), if steps.is_empty() => {}
            () = sleep(TICK), if !is_idle || !steps.is_empty() => {}
        }
    }
}

/// Takes one step for a question, and records what it waits for or why it has failed.
async fn advance(cx: &Context<'_>, id: QuestionId) -> QuestionId {
    if let Err(error) = try_advance(cx, id).await {
        tracing::warn!(question.id = %id, %error, "a private sum cannot continue; trying again");
        sleep(TICK).await;
    }
    id
}

async fn unfinished(
    cx: &Context<'_>,
    id: QuestionId,
) -> Result<Option<QuestionRecord>, StoreError> {
    let record = cx.store.question_get(id).await?;
    Ok(record.filter(|record| !record.view.state.has_ended()))
}

async fn try_advance(cx: &Context<'_>, id: QuestionId) -> anyhow::Result<()> {
    let Some(record) = unfinished(cx, id).await? else {
        return Ok(());
    };
    let sum = private_sum(cx.chain, &record)?;
    let is_overdue = cx.hub.time().now() >= sum.open.question.closes_ms.plus(CLOSING_MS);
    let end = |words| {
        cx.store
            .question_end(cx.lease, record.num, Some(words), cx.clock.now())
    };
    let waits_for = match step(cx, &record, sum).await {
        Ok(()) => None,
        // A question that is stopped during a step loses its rows.
        Err(StepError::Own(_)) if unfinished(cx, id).await?.is_none() => return Ok(()),
        Err(StepError::Own(error)) => return Err(error),
        Err(StepError::Helper(HelperError::Final(words))) => {
            return Ok(cx
                .store
                .question_end(cx.lease, record.num, Some(&words), cx.clock.now())
                .await?);
        }
        Err(StepError::Helper(HelperError::Temporary(words))) if is_overdue => {
            return Ok(end(words).await?);
        }
        Err(StepError::Helper(HelperError::Temporary(words))) => Some(words),
    };
    if waits_for != record.view.reason.as_deref() {
        cx.store.question_note(record.num, waits_for).await?;
    }
    if waits_for.is_some() {
        sleep(TICK).await;
    }
    Ok(())
}

async fn step(cx: &Context<'_>, record: &QuestionRecord, sum: PrivateSum) -> Result<(), StepError> {
    match record.view.state {
        QuestionState::Open if cx.clock.now() >= sum.open.question.closes_ms => {
            Ok(cx.store.question_close(record.num).await?)
        }
        _ if record.view.waiting > 0 => verify(cx, record, sum).await,
        QuestionState::Closing if record.view.total.is_none() => {
            match cx.store.total_closing(record.num).await? {
                Some(closing) => finish_total(cx, record, &sum, &closing).await,
                None => begin_total(cx, record, sum).await,
            }
        }
        _ => Ok(()),
    }
}

async fn helper(cx: &Context<'_>, sum: &PrivateSum) -> Result<Arc<RemoteNode>, StepError> {
    let missing = "the second aggregator is not a storage node of this ledger now";
    match helpers::find(cx.policy, sum.study.helper.key).await {
        Ok((_, node)) => Ok(node),
        Err(ApiError::Refused(refusal)) if refusal.code == ProblemCode::SumInvalid => {
            Err(StepError::Helper(HelperError::Temporary(missing)))
        }
        Err(ApiError::Refused(refusal)) => Err(StepError::Own(anyhow::anyhow!(refusal.detail))),
        Err(ApiError::Internal(error)) => Err(StepError::Own(error.into())),
    }
}

async fn aggregator(
    cx: &Context<'_>,
    record: &QuestionRecord,
    sum: PrivateSum,
) -> Result<Aggregator, StepError> {
    let secrets = cx.store.question_secrets(record.num).await?;
    Ok(Aggregator::new(
        sum,
        &secrets.ok_or(StoreError::Corrupt("aggregates"))?,
    ))
}

async fn verify(
    cx: &Context<'_>,
    record: &QuestionRecord,
    sum: PrivateSum,
) -> Result<(), StepError> {
    if record.view.waiting < BATCH {
        sleep(GATHER).await;
    }
    let close_from = (!sum.study.is_open).then_some(sum.study.min_contributors);
    let waiting = cx.store.reports_waiting(record.num, BATCH).await?;
    let reports = waiting
        .iter()
        .map(|(_, waiting)| waiting.for_helper.clone().into());
    let request = VerifyReports {
        question: record.view.id,
        reports: reports.collect(),
    };
    let verdicts = helper(cx, &sum).await?.verify_reports(&request).await?;
    if verdicts.len() != waiting.len() {
        return Err(failure("the second aggregator has left out reports"));
    }
    let aggregator = aggregator(cx, record, sum).await?;
    let aggregate = cx.store.question_aggregate(record.num).await?;
    let adding = spawn_blocking(move || {
        let (mut decided, mut counted) = (Vec::new(), Vec::new());
        for ((num, waiting), verdict) in waiting.iter().zip(verdicts) {
            let verified = verdict.and_then(|message| aggregator.finish(waiting, &message));
            decided.push((*num, verified.is_ok()));
            counted.extend(verified);
        }
        (decided, aggregator.add(&aggregate, &counted))
    });
    let (decided, aggregate) = adding.await?;
    let aggregate = aggregate.map_err(|_| StoreError::Corrupt("aggregates"))?;
    Ok(cx
        .store
        .reports_decide(cx.lease, record.num, &decided, &aggregate, close_from)
        .await?)
}

async fn begin_total(
    cx: &Context<'_>,
    record: &QuestionRecord,
    sum: PrivateSum,
) -> Result<(), StepError> {
    let aggregator = aggregator(cx, record, sum).await?;
    let aggregate = cx.store.question_aggregate(record.num).await?;
    let checksum = aggregate.checksum;
    match spawn_blocking(move || aggregator.total_share(LEADER, &aggregate)).await? {
        Ok(leader_share) => {
            cx.store
                .total_begin(
                    cx.lease,
                    record.num,
                    &Closing {
                        checksum,
                        leader_share,
                    },
                )
                .await?;
        }
        Err(ShareError::TooFew { .. }) => {
            cx.store
                .question_end(cx.lease, record.num, None, cx.clock.now())
                .await?;
        }
        Err(error) => return Err(failure(error)),
    }
    Ok(())
}

async fn finish_total(
    cx: &Context<'_>,
    record: &QuestionRecord,
    sum: &PrivateSum,
    closing: &Closing,
) -> Result<(), StepError> {
    let request = MakeTotal {
        question: record.view.id,
        reports: record.view.counted,
        checksum: closing.checksum,
        leader_share_sha256: Digest::of(&closing.leader_share),
    };
    let made = helper(cx, sum).await?.make_total(&request).await?;
    let expected = Total {
        question_id: request.question,
        reports: request.reports,
        checksum: request.checksum,
        leader_share_sha256: request.leader_share_sha256,
        helper_share_sha256: Digest::of(&made.share),
        helper_key: sum.study.helper.key,
    };
    let total = Signed::<Total>::decode(cx.chain, &made.total)
        .ok()
        .filter(|total| **total == expected);
    let total = total.ok_or_else(|| failure("the second aggregator has signed another total"))?;
    Ok(cx
        .store
        .total_add(cx.lease, &total, Some(&made.share))
        .await?)
}
