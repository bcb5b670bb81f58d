//! Submits a job (`POST jobs`): records the signed job and answers which blobs are still missing. A
//! job can be submitted again to ask for them.

use super::super::auth::{Caller, Viewer};
use super::super::blobs::put::{begin_waiting, by_hash};
use super::super::posted::{Posted, PostedBody};
use super::super::signed_body::{SignedBody, Verified};
use super::super::{Api, ApiError, verdict};
use super::check::{Checked, check};
use super::recording::{Unsigned, record_signed};
use super::view::view;
use super::{Sight, audience, start_jobs};
use crate::store::JobStage;
use axum::Json;
use axum::extract::State;
use shared::api::blobs::Batch;
use shared::api::jobs::{EarlierResult, JobSubmitted, MAX_EARLIER_RESULTS, SubmitJob};
use shared::api::problem::{Problem, ProblemCode};
use shared::api::tokens::Scope;
use shared::ids::{Digest, JobId};
use std::sync::Arc;

/// Maximum number of missing blobs that an answer names. A file list has fewer chunks.
const MAX_MISSING: u32 = 10_000;

impl PostedBody for SubmitJob {
    type Received = SignedBody<Self>;
    const SCOPE: Scope = Scope::JobsWrite;
    /// A million leaves and the job in base64, a title, and some room.
    const MAX_BYTES: usize = 57 << 20;
    const IS_POSTING: bool = true;
}

/// Submits a job.
///
/// The answer has the job's id and the blobs that its key must still upload. The job runs once none
/// is missing. The file list of a job with files must be among `blobs`, or be uploaded before.
#[utoipa::path(post, path = "/api/v1/jobs", tag = "jobs", request_body = SubmitJob,
    responses(
    (status = 200, body = JobSubmitted), (status = 401, body = Problem), (status = 403, body = Problem),
    (status = 409, body = Problem), (status = 410, body = Problem), (status = 422, body = Problem),
    (status = 429, body = Problem),
))]
pub(in super::super) async fn submit(
    State(api): State<Arc<Api>>,
    Posted { caller, body }: Posted<SubmitJob>,
) -> Result<Json<JobSubmitted>, ApiError> {
    let verified = verify_on_blocking_thread(&api, caller.clone(), body).await?;
    let (body, checked) = verified.admit(&api).await?;

    let Checked { signed, leaves } = checked;
    let id = signed.id();
    let owner = signed.job().submitter_key;
    let is_new = api.store.job_get(id).await?.is_none();
    // Anybody with a token could send a signed job again, and must not add links to it then.
    let may_link = is_new || matches!(caller, Caller::Key(_));
    let gets_view = body.wants_view && caller.may_see(owner);
    if may_link {
        check_earlier_results(&api, caller, &body.input_from).await?;
    }
    if is_new && body.accept_doubt == Some(false) {
        let source = signed.job().input.source();
        Box::pin(verdict::check_input(&api, owner, source, &body.input_from)).await?;
    }
    let uploads = Batch::read(&body.blobs)
        .map_err(|reason| ApiError::field(ProblemCode::InvalidRequest, "/blobs", reason))?;
    if is_new {
        let uploads = by_hash(uploads);
        let unsigned = Unsigned {
            title: body.title,
            priority: body.priority,
            input_from: &body.input_from,
            corrects: body.corrects.as_ref(),
            max_failures: body.max_failures,
            uploads: &uploads,
        };
        record_signed(&api, &signed, unsigned, &leaves, &body.leaves).await?;
        let uploaded: Vec<Digest> = uploads.into_keys().collect();
        begin_waiting(&api, owner, &uploaded).await?;
    } else if may_link {
        api.store.stage_links_add(id, &body.input_from).await?;
    }

    let mut submitted = answer(&api, id).await?;
    if gets_view && let Some(record) = api.store.job_get(id).await? {
        submitted.view = Some(Box::new(view(&api, record).await?));
    }
    Ok(Json(submitted))
}

/// Runs the checks that need no database on a blocking thread, as they hash up to a million leaves.
async fn verify_on_blocking_thread(
    api: &Arc<Api>,
    caller: Caller,
    body: SignedBody<SubmitJob>,
) -> Result<Verified<SubmitJob, Checked>, ApiError> {
    let api = api.clone();
    let checking = tokio::task::spawn_blocking(move || {
        body.verify(|body| {
            let checked = check(api.chain, &api.config, body, api.clock.now())?;
            check_signer(&caller, &checked)?;
            Ok((checked.signed.job().submitter_key, checked))
        })
    });
    checking.await.map_err(ApiError::internal)?
}

fn check_signer(caller: &Caller, checked: &Checked) -> Result<(), ApiError> {
    let submitter = checked.signed.job().submitter_key;
    match caller {
        Caller::Key(signer) if signer.key != submitter => {
            let key = signer.key;
            let detail = format!("the job is signed by {submitter}, the request by {key}");
            Err(ApiError::field(ProblemCode::JobInvalid, "/job", detail))
        }
        _ => Ok(()),
    }
}

/// A link lets its maker follow the verdict on the earlier job, so the caller must be allowed to
/// read that job's result. The error does not tell whether the job exists.
async fn check_earlier_results(
    api: &Api,
    caller: Caller,
    results: &[EarlierResult],
) -> Result<(), ApiError> {
    let invalid = |detail| ApiError::field(ProblemCode::JobInvalid, "/input_from", detail);
    if results.len() > MAX_EARLIER_RESULTS {
        return Err(invalid(format!(
            "a job may read the results of at most {MAX_EARLIER_RESULTS} jobs"
        )));
    }

    let viewer = Viewer::Caller(caller);
    for result in results {
        let id = result.job_id;
        let unknown = || invalid(format!("there is no job {id} whose result you may read"));
        let record = api.store.job_get(id).await?.ok_or_else(unknown)?;
        if !viewer.may_see(record.job.submitter_key)
            && !audience::is_shown(api, &viewer, &record, Sight::Result).await?
        {
            return Err(unknown());
        }
        if !result.has_valid_ranges(record.job.task_count) {
            return Err(invalid(format!(
                "own_tasks must be separate, ascending ranges of the tasks of job {id}"
            )));
        }
    }
    Ok(())
}

async fn answer(api: &Api, job_id: JobId) -> Result<JobSubmitted, ApiError> {
    let record = api.store.job_get(job_id).await?;
    let mut submitted = JobSubmitted {
        job_id,
        missing: Vec::new(),
        missing_total: 0,
        view: None,
    };

    if record.is_none_or(|record| record.stage != JobStage::Uploading) {
        return Ok(submitted);
    }
    if api.store.job_has_all_inputs(job_id).await? {
        start_jobs(api, &[job_id]).await?;
        return Ok(submitted);
    }

    let missing = api.store.job_missing_inputs(job_id, None, MAX_MISSING);
    let missing = missing.await?;
    submitted.missing = missing.items;
    if missing.next.is_some() {
        // Clients upload all inputs if some are left out, but only the chunks of files that are named.
        let common = api.store.job_missing_common(job_id).await?;
        submitted.missing.retain(|blob| !common.contains(blob));
        submitted.missing.splice(..0, common);
        submitted.missing.truncate(MAX_MISSING as usize);
    }

    submitted.missing_total = api.store.job_missing_total(job_id).await?;
    Ok(submitted)
}
