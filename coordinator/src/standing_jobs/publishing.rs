//! Publishes the outputs of a run as the next version of a source (LEDGER.md section 2,
//! PublishedOutputs).

use super::engine::words;
use super::writer::{conflict, taken_down_by_admin};
use super::{Admission, Context, is_unpublished};
use crate::store::{
    BlobInfo, INLINE_BYTES, JobRecord, JobStage, PublishedRun, StandingJobRecord, StoreError,
    VersionRecord, WhichSource,
};
use server::problem::ApiError;
use shared::api::problem::ProblemCode;
use shared::api::standing_jobs::StandingJobProblem;
use shared::crypto::codec::Canonical as _;
use shared::ids::{DAY_MS, Digest, JobId, SourceId, SubmitterKey};
use shared::job::leaf::{Leaf, input_root};
use shared::source::bytes_of;
use shared::standing_job::{PublishedOutputs, SignedStandingJob};
use std::collections::BTreeMap;

/// Time between two attempts to publish the same outputs, ms. Each reads all of them.
const AGAIN_MS: u64 = 60_000;
/// Time after the end of a run for which its unpublished outputs keep the standing job from ending,
/// ms. Its submitter may have to act first.
const PENDING_MS: u64 = 7 * DAY_MS;
/// Outputs that are looked up at once.
const AT_ONCE: u32 = 1_000;

/// What became of the outputs of a run.
#[derive(Debug)]
pub(super) enum Published {
    /// They are published, or need not be.
    Settled,
    /// They are on their way to the ledger, or are being checked again.
    Later,
    /// They are not published, but the standing job may still publish something. It must not end.
    Pending(StandingJobProblem),
    Failed(StandingJobProblem),
}

/// What was tried for a standing job.
#[derive(Debug, Default)]
pub(super) struct Attempts {
    newest: RunAttempts,
    /// For the run that was published last, if newer ones have published nothing.
    earlier: RunAttempts,
}

/// What was tried for one run.
#[derive(Debug, Default)]
struct RunAttempts {
    /// The run, and how often one of its decisions had been taken back.
    of: Option<(JobId, u64)>,
    /// The version that is on its way to the ledger.
    sent: Option<SourceId>,
    /// A version that the storage nodes refused. It is not sent again.
    refused: Option<SourceId>,
    /// Why the last attempt failed, and when to try again by the steady clock, ms.
    failed: Option<(StandingJobProblem, u64)>,
}

/// Publishes the outputs of the newest run, which has ended. If it has none to publish, readers
/// still get those of an earlier run, so corrections of that run are published.
pub(super) async fn publish(
    cx: &Context<'_, impl Admission>,
    standing: &StandingJobRecord,
    signed: &SignedStandingJob,
    newest: &JobRecord,
    attempts: &mut Attempts,
) -> Result<Published, ApiError> {
    let problem = match publish_run(cx, standing, signed, newest, &mut attempts.newest).await? {
        Published::Failed(problem) => problem,
        other => return Ok(other),
    };
    let mut is_pending = is_retried(cx, newest, &problem);
    if let Some(last) = standing.published
        && last.job != newest.job.id
        && let Some(earlier) = cx.store.job_get(last.job).await?
    {
        if earlier.stage.state().has_ended() {
            match publish_run(cx, standing, signed, &earlier, &mut attempts.earlier).await? {
                Published::Settled => {}
                Published::Later => return Ok(Published::Later),
                Published::Pending(why) | Published::Failed(why) => {
                    is_pending |= is_retried(cx, &earlier, &why);
                }
            }
        } else {
            is_pending = true;
        }
    }
    Ok(if is_pending {
        Published::Pending(problem)
    } else {
        Published::Failed(problem)
    })
}

/// Whether the standing job waits for another attempt to publish the outputs of this run.
fn is_retried(
    cx: &Context<'_, impl Admission>,
    run: &JobRecord,
    problem: &StandingJobProblem,
) -> bool {
    let ended = run.ended_at_ms.unwrap_or(run.job.created_at_ms);
    matches!(problem, StandingJobProblem::NotPublished { .. })
        && cx.hub.time().now() < ended.plus(PENDING_MS)
}

/// Publishes the outputs of an ended run, unless that was done before.
async fn publish_run(
    cx: &Context<'_, impl Admission>,
    standing: &StandingJobRecord,
    signed: &SignedStandingJob,
    run: &JobRecord,
    attempts: &mut RunAttempts,
) -> Result<Published, ApiError> {
    if run.stage != JobStage::Complete {
        return Ok(Published::Failed(StandingJobProblem::RunUnfinished));
    }
    if !is_unpublished(standing, run) {
        return Ok(Published::Settled);
    }
    if run.failed > 0 {
        let tasks = run.failed;
        return Ok(Published::Failed(StandingJobProblem::Failed { tasks }));
    }
    let of = Some((run.job.id, run.taken_back));
    if attempts.of != of {
        *attempts = RunAttempts {
            of,
            ..RunAttempts::default()
        };
    }
    if let Some(sent) = attempts.sent {
        if let Some(version) = cx.store.source_find(WhichSource::Id(sent)).await? {
            settle(cx, standing, run, Some(&version), version.source.root).await?;
            return Ok(Published::Settled);
        }
        // A version that was refused is forgotten with the list of its chunks.
        if !cx.store.source_chunks(sent, None, 1).await?.is_empty() {
            return Ok(Published::Later);
        }
        attempts.sent = None;
        attempts.refused = Some(sent);
    }
    let now = cx.clock.steady_ms();
    if let Some((problem, again_at)) = &attempts.failed
        && now < *again_at
    {
        return Ok(Published::Failed(problem.clone()));
    }
    if let Some(doubts) = cx.hub.doubts(run, true).await? {
        let Some(obstacle) = doubts.obstacle else {
            return Ok(Published::Later);
        };
        let detail = format!("results of the run are in doubt, and {}", obstacle.words());
        return Ok(Published::Failed(StandingJobProblem::NotPublished {
            detail,
        }));
    }
    if let Err(error) = cx.admission.check_input(standing, run.job.source).await {
        let detail = words(error)?;
        return Ok(Published::Failed(StandingJobProblem::NotPublished {
            detail,
        }));
    }
    let outputs = cx.admission.outputs(run.job.id).await?;
    match attempt(cx, standing, signed, run, &outputs, attempts.refused).await {
        Ok(None) => Ok(Published::Settled),
        Ok(sent) => {
            attempts.sent = sent;
            Ok(Published::Later)
        }
        Err(error) => {
            let detail = words(error)?;
            let problem = StandingJobProblem::NotPublished { detail };
            attempts.failed = Some((problem.clone(), now.saturating_add(AGAIN_MS)));
            Ok(Published::Failed(problem))
        }
    }
}

/// Makes the next version of the outputs and queues it for the ledger. Returns its id; `None` if
/// there is nothing new to publish. Fails with what its submitter can do.
async fn attempt(
    cx: &Context<'_, impl Admission>,
    standing: &StandingJobRecord,
    signed: &SignedStandingJob,
    run: &JobRecord,
    outputs: &[Leaf],
    refused: Option<SourceId>,
) -> Result<Option<SourceId>, ApiError> {
    let name = standing.posted.publishes.as_deref().unwrap_or_default();
    let newest = cx.store.source_find(WhichSource::Newest(name)).await?;
    let newest = newest.as_ref();
    // There are at most as many as a version has chunks, so this takes milliseconds.
    let root = input_root(outputs.iter().copied());
    if let Some(newest) = newest
        && is_superseded(cx, standing, run, newest).await?
    {
        settle(cx, standing, run, None, root).await?;
        return Ok(None);
    }
    // Readers reduce a version with the function of the job that made it. So equal outputs of
    // another job may give another result.
    let is_newest = match newest {
        Some(newest) if newest.source.root == root => has_made(cx, standing, newest).await?,
        _ => false,
    };
    // The ledger has the same outputs of one run only once.
    let was_published = |last: PublishedRun| (last.job, last.root) == (run.job.id, root);
    if is_newest || standing.published.is_some_and(was_published) {
        settle(cx, standing, run, newest, root).await?;
        return Ok(None);
    }
    let invalid = |detail| ApiError::new(ProblemCode::SourceInvalid, detail);
    if newest.is_some_and(VersionRecord::is_admin_take_down) {
        return Err(invalid(taken_down_by_admin(name)));
    }
    if newest.is_some_and(|newest| newest.source.takes_down()) {
        let detail = format!("{name} was taken down: publish a version of it yourself first");
        return Err(invalid(detail));
    }
    // The version below names `newest` as the one before it, so none can come in between.
    if let Some(newest) = newest
        && let Some(detail) = conflict(cx.store, signed, newest).await?
    {
        return Err(invalid(detail));
    }
    let publication = PublishedOutputs {
        version: newest.map_or(1, |newest| newest.newest.saturating_add(1)),
        before: newest.map(|newest| newest.id),
        made_by: run.job.id,
        chunk_count: u32::try_from(outputs.len()).unwrap_or(u32::MAX),
        bytes: bytes_of(outputs),
        root,
        standing: signed.clone(),
    };
    let source = publication.source();
    let source = source.map_err(|error| invalid(error.to_string()))?;
    let id = source.id(cx.chain);
    if refused == Some(id) {
        let detail = format!("the storage nodes refused {}", source.label());
        return Err(invalid(detail));
    }
    let entry = publication.encode(cx.chain);
    cx.admission
        .record_version(&source, &entry, outputs)
        .await?;
    upload(cx, id, source.owner_key, outputs).await?;
    cx.admission.begin_version(id).await?;
    Ok(Some(id))
}

/// Whether the outputs of the run would replace newer data, such as that of the standing job which
/// has renewed this one.
async fn is_superseded(
    cx: &Context<'_, impl Admission>,
    standing: &StandingJobRecord,
    run: &JobRecord,
    newest: &VersionRecord,
) -> Result<bool, ApiError> {
    let made_by = newest.source.made_by;
    if made_by == Some(run.job.id) {
        return Ok(false);
    }
    // A correction replaces only the version that has the wrong outputs. Another run may have made
    // that version, if their outputs were equal.
    if let Some(last) = standing.published.filter(|last| last.job == run.job.id) {
        return Ok(last.version != newest.source.version);
    }
    let Some(made_by) = made_by else {
        return Ok(false);
    };
    let maker = cx.store.job_get(made_by).await?;
    Ok(maker.is_some_and(|maker| maker.standing.is_some() && maker.num > run.num))
}

/// Notes that this version has the outputs of the run; `None` if they are superseded.
async fn settle(
    cx: &Context<'_, impl Admission>,
    standing: &StandingJobRecord,
    run: &JobRecord,
    version: Option<&VersionRecord>,
    root: Digest,
) -> Result<(), ApiError> {
    let equal = version.filter(|version| version.source.root == root);
    if let Some(made_by) = equal.and_then(|version| version.source.made_by)
        && made_by != run.job.id
    {
        cx.store.outputs_confirm(made_by, root, run.job.id).await?;
    }
    let published = PublishedRun {
        job: run.job.id,
        version: version.map_or(0, |version| version.source.version),
        root,
        taken_back: run.taken_back,
    };
    let id = standing.posted.id;
    let noted = cx.store.standing_published(cx.lease, id, published);
    Ok(noted.await?)
}

/// Whether a run of this standing job has made the version.
async fn has_made(
    cx: &Context<'_, impl Admission>,
    standing: &StandingJobRecord,
    version: &VersionRecord,
) -> Result<bool, ApiError> {
    let Some(job) = version.source.made_by else {
        return Ok(false);
    };
    let job = cx.store.job_get(job).await?;
    Ok(job.is_some_and(|job| job.standing == Some(standing.posted.id)))
}

/// Makes those outputs uploads of the submitter that no earlier version has.
async fn upload(
    cx: &Context<'_, impl Admission>,
    id: SourceId,
    owner: SubmitterKey,
    outputs: &[Leaf],
) -> Result<(), ApiError> {
    let lengths = outputs.iter().filter_map(|output| match output {
        Leaf::Chunk { sha256, len } => Some((*sha256, *len)),
        Leaf::Range { .. } | Leaf::Subset { .. } => None,
    });
    let lengths: BTreeMap<Digest, u64> = lengths.collect();
    loop {
        let missing = cx.store.source_missing(id, AT_ONCE).await?.items;
        if missing.is_empty() {
            return Ok(());
        }
        for sha256 in missing {
            let len = lengths.get(&sha256).copied().unwrap_or_default();
            // Small outputs are deleted with the decisions on their tasks. Large ones are blobs
            // already.
            if len <= INLINE_BYTES as u64 {
                let output = cx.store.blob_bytes(sha256, len).await?;
                let output = output.ok_or(StoreError::BlobGone(sha256))?;
                cx.store.blob_put(&output, cx.clock.now()).await?;
            } else if cx.store.blob_is_lost(sha256).await? {
                return Err(StoreError::BlobLost(sha256).into());
            }
            cx.admission
                .own_blob(owner, &BlobInfo { sha256, len })
                .await?;
        }
    }
}
