//! Progress of a job (`GET jobs/{id}/progress`): one answer for all who may see it, made at most
//! once a second.

mod task_ends;

use super::super::auth::Viewer;
use super::super::extract::Path;
use super::super::nodes::without_banned;
use super::super::recent::Slot;
use super::super::shares::{JSON, Network};
use super::super::verdict::{self, Report};
use super::super::{Api, ApiError};
use super::audience::is_shown;
use super::files::may_reduce_with_files;
use super::program_notes::{notes_of, picture};
use super::view::{TaskProgress, reason, task_progress};
use super::{Sight, check_sight, seen_job, take_turn};
use crate::store::{JobRecord, JobStage, ListingRecord};
use axum::body::Bytes;
use axum::extract::State;
use axum::response::Response;
use shared::api::problem::Problem;
use shared::api::public::{JobProgress, MAX_SQUARES, PublicJob};
use shared::guest::exit_codes::ExitCodes;
use shared::ids::JobId;
use shared::job::duration::took_ms;
use shared::job::precedence::Rank;
use shared::job::{Listing, Shown};
use shared::program::notes::Notes;
use std::iter::once;
use std::sync::Arc;
use task_ends::TaskEnds;
pub(in super::super) use task_ends::rerun_tasks;
use tokio::sync::OwnedMutexGuard;

/// Memory for the progress of a job, bytes. There is a byte for each task beside it.
const ANSWER_BYTES: u64 = 64 * 1024;

/// A job whose progress somebody follows.
#[derive(Debug, Default)]
pub(in super::super) struct FollowedJob {
    task_ends: TaskEnds,
    /// Whether its reduce stage may read files besides the common one. Known once it was needed.
    reduces_with_files: Option<bool>,
    answer: Option<Arc<Answer>>,
}

/// The progress of a job, with all that is needed to send it without a query.
#[derive(Debug)]
struct Answer {
    record: JobRecord,
    progress: JobProgress,
    json: Bytes,
}

/// How far a job is, and who helps.
///
/// For its submitter, holders of its link, and everybody if it shows its progress. The answer is
/// the same for all, and up to a second old.
#[utoipa::path(get, path = "/api/v1/jobs/{id}/progress", tag = "jobs", params(("id" = JobId, Path)),
    responses((status = 200, body = JobProgress), (status = 404, body = Problem)))]
pub(in super::super) async fn progress(
    State(api): State<Arc<Api>>,
    viewer: Viewer,
    network: Network,
    Path(id): Path<JobId>,
) -> Result<Response, ApiError> {
    let recent = api.followed.recent(&id, api.clock.steady_ms());
    let recent = recent.and_then(|slot| slot.value.answer.clone());
    if let Some(answer) = recent {
        check_sight(&api, &viewer, &answer.record, Sight::Progress).await?;
        return api.shares.send(network, JSON, answer.json.clone());
    }
    let record = seen_job(&api, &viewer, id, Sight::Progress).await?;
    let _turn = take_turn(&api, &viewer, network, &record).await?;
    let (answer, _) = followed(&api, &record).await?;
    api.shares.send(network, JSON, answer.json.clone())
}

/// The progress of a job, at most a second old.
pub(in super::super) async fn current(
    api: &Api,
    record: &JobRecord,
) -> Result<JobProgress, ApiError> {
    let (answer, _) = followed(api, record).await?;
    Ok(answer.progress.clone())
}

/// The progress of a job, and its slot with the tasks from which that was made. Nobody can change
/// or forget them before the caller drops the slot.
async fn followed(
    api: &Api,
    record: &JobRecord,
) -> Result<(Arc<Answer>, OwnedMutexGuard<Slot<FollowedJob>>), ApiError> {
    let now = api.clock.steady_ms();
    let mut slot = slot_of(api, record).await;
    if slot.is_recent(now)
        && let Some(answer) = slot.value.answer.clone()
    {
        return Ok((answer, slot));
    }
    let progress = read(api, record, &mut slot.value).await?;
    let json = serde_json::to_vec(&progress).map_err(ApiError::internal)?;
    let answer = Arc::new(Answer {
        record: record.clone(),
        progress,
        json: json.into(),
    });
    slot.value.answer = Some(answer.clone());
    slot.set_made(now);
    Ok((answer, slot))
}

async fn slot_of(api: &Api, record: &JobRecord) -> OwnedMutexGuard<Slot<FollowedJob>> {
    let bytes = ANSWER_BYTES.saturating_add(record.job.task_count.into());
    let now = api.clock.steady_ms();
    api.followed.slot(record.job.id, bytes, now).await
}

/// The progress of a job after a change that must be visible at once.
pub(in super::super) async fn renewed(api: &Api, id: JobId) -> Result<JobProgress, ApiError> {
    let record = api.store.job_get(id).await?;
    let record = record.ok_or_else(|| ApiError::not_found("job"))?;
    slot_of(api, &record).await.outdate();
    current(api, &record).await
}

/// Tasks of a job that failed and have no result by a rerun either, ascending. At most a second
/// old.
pub(super) async fn failed_tasks(api: &Api, record: &JobRecord) -> Result<Vec<u32>, ApiError> {
    let (_, slot) = followed(api, record).await?;
    Ok(slot.value.task_ends.failed())
}

/// How each task of a job has ended, with the results of its `reruns`.
pub(in super::super) async fn ends_of(
    api: &Api,
    record: &JobRecord,
    reruns: &[JobRecord],
    answers: &ExitCodes,
) -> Result<Vec<Rank>, ApiError> {
    let mut slot = slot_of(api, record).await;
    let task_ends = &mut slot.value.task_ends;
    task_ends.update(api, record, reruns, answers).await?;
    Ok(task_ends.merged())
}

/// Jobs that run tasks of this one again, oldest first.
pub(in super::super) async fn reruns(
    api: &Api,
    record: &JobRecord,
) -> Result<Vec<JobRecord>, ApiError> {
    let subsets = api.store.job_subsets(&[record.job.id]).await?;
    let ids = subsets.into_values().flatten().map(|subset| subset.id);
    let ids: Vec<JobId> = ids.collect();
    let mut reruns: Vec<_> = api.store.jobs_by_id(&ids).await?.into_values().collect();
    reruns.sort_by_key(|rerun| rerun.num);
    Ok(reruns)
}

async fn read(
    api: &Api,
    record: &JobRecord,
    followed: &mut FollowedJob,
) -> Result<JobProgress, ApiError> {
    let has_private_files = has_private_files(api, record, followed).await?;
    let task_ends = &mut followed.task_ends;
    let notes = notes_of(api, record).await?;
    let reruns = reruns(api, record).await?;
    task_ends
        .update(api, record, &reruns, &notes.success_exit_codes)
        .await?;
    let jobs: Vec<&JobRecord> = once(record).chain(&reruns).collect();
    api.store.count_helpers(&api.lease, &jobs).await?;
    let helpers = api.store.helpers(record.job.id).await?;
    // A rerun has the listing of the job whose tasks it runs again.
    let shown_as = record.job.parent.unwrap_or(record.job.id);
    let listing = api.store.job_listing(shown_as).await?;
    let listing = listing.filter(|listing| !listing.hidden);
    let mut progress = task_progress(api, record).await?;
    progress.tasks = task_ends.correct(progress.tasks);
    let activity = match reruns.iter().find(|rerun| rerun.ended_at_ms.is_none()) {
        _ if record.ended_at_ms.is_none() => Some(progress.activity),
        Some(rerun) => Some(task_progress(api, rerun).await?.activity),
        None => None,
    };
    let unfinished = jobs.iter().find(|one| one.ended_at_ms.is_none());
    let took_ms = took_ms(
        jobs.iter()
            .map(|one| (one.job.created_at_ms, one.ended_at_ms)),
    );
    let report = Box::pin(verdict::of_job(api, record, true)).await?;
    let (squares, tasks_per_square) = task_ends.squares(&begun_tasks(api, record).await?);

    Ok(JobProgress {
        job: public_job(
            record,
            listing.as_ref(),
            &notes,
            &progress,
            helpers.total,
            report,
        )?,
        reason: reason(record),
        waiting: progress.activity.waiting,
        activity,
        took_ms,
        deadline_ms: unfinished.map(|one| one.job.deadline_ms),
        reruns: u32::try_from(reruns.len()).unwrap_or(u32::MAX),
        squares,
        tasks_per_square,
        helpers: without_banned(api, helpers.named).await?,
        project: listing.as_ref().and_then(|listing| listing.project.clone()),
        listing: listing.map(|listing| listing.signed),
        has_private_files,
    })
}

/// Whether everybody may see the result, but not the files that its reduce stage may read.
async fn has_private_files(
    api: &Api,
    record: &JobRecord,
    followed: &mut FollowedJob,
) -> Result<bool, ApiError> {
    let is_public = async |sight| is_shown(api, &Viewer::Anyone, record, sight).await;
    if !is_public(Sight::CommonFile).await? || is_public(Sight::Files).await? {
        return Ok(false);
    }
    if followed.reduces_with_files.is_none() {
        followed.reduces_with_files = may_reduce_with_files(api, record).await?;
    }
    Ok(followed.reduces_with_files == Some(true))
}

/// For each task of a running job, whether a volunteer has begun it. Empty if there are so many
/// tasks that no square shows it.
async fn begun_tasks(api: &Api, record: &JobRecord) -> Result<Vec<bool>, ApiError> {
    let count = record.job.task_count;
    if record.stage != JobStage::Running || count > MAX_SQUARES {
        return Ok(Vec::new());
    }
    Ok(api.hub.begun_tasks(record.job.id, count).await?)
}

/// A job as the public list shows it. Without a listing it has its own title.
pub(super) fn public_job(
    record: &JobRecord,
    listing: Option<&ListingRecord>,
    notes: &Notes,
    progress: &TaskProgress,
    helpers: u32,
    report: Report,
) -> Result<PublicJob, ApiError> {
    let (title, by, purpose, shown) = match listing.map(|record| &record.listing) {
        Some(Listing {
            title,
            by,
            purpose,
            shown,
            ..
        }) => (title.clone(), by.clone(), purpose.clone(), *shown),
        None => (
            record.job.title.clone(),
            String::new(),
            String::new(),
            Shown::Nothing,
        ),
    };
    Ok(PublicJob {
        job_id: record.job.id,
        number: record.index,
        title,
        by,
        purpose,
        program: record.job.program.clone(),
        shown,
        state: record.stage.state(),
        waiting: progress.activity.waiting,
        tasks: progress.tasks,
        task_count: record.job.task_count,
        helpers,
        seconds_left: progress.activity.seconds_left,
        created_at_ms: record.job.created_at_ms,
        ended_at_ms: record.ended_at_ms,
        doubts: report.doubts,
        verdict: Some(report.verdict.without_step()),
        picture: match shown {
            Shown::Nothing | Shown::Progress => None,
            Shown::Picture | Shown::Result => picture(record, notes)?,
        },
    })
}
