//! Routes for submitters while the coordinator is away. They are the coordinator's, answered from
//! the ledger alone. Clients verify everything, as with a coordinator.

use super::super::node::StoredJob;
use super::StorageApi;
use axum::Json;
use axum::extract::{Path, Query, State};
use axum::http::Uri;
use axum::http::header::{AUTHORIZATION, CACHE_CONTROL, CONTENT_LENGTH, CONTENT_TYPE};
use axum::http::request::Parts;
use axum::response::{IntoResponse as _, Response};
use serde::Deserialize;
use server::problem::ApiError;
use shared::api::jobs::{JobState, JobView, Priority, ResultsPage, TaskCounts, TaskResult};
use shared::api::problem::ProblemCode;
use shared::api::programs::ProgramView;
use shared::api::status::{DayCounts, NodeCounts, ServerLimits, Status, Submitters};
use shared::crypto::codec::Canonical as _;
use shared::crypto::http_auth::Credentials;
use shared::guest::rewrite::REWRITER;
use shared::ids::{ChainId, DAY_MS, Digest, JobId};
use shared::job::{MAX_OUTPUT_BYTES, Policy};
use shared::ledger::entry::done::DoneReason;
use shared::ledger::feature;
use shared::program::Prog;
use shared::vote::cert::Cert;
use std::sync::Arc;

/// Outputs in one page, bytes. The first one of a page may be larger.
const MAX_INLINE_BYTES: u64 = 8 << 20;
/// Maximum number of results in one page.
const MAX_PAGE: u32 = 500;

/// The ledger's status, as a coordinator that does not lead would report it.
pub(super) async fn status(State(api): State<Arc<StorageApi>>) -> Result<Json<Status>, ApiError> {
    let view = api.node.view();
    let (Some(chain_id), Some(quorum)) = (view.chain, view.quorum.as_ref()) else {
        return Err(no_ledger());
    };
    Ok(Json(Status {
        version: env!("CARGO_PKG_VERSION").to_owned(),
        origin: quorum.text.origin().to_owned(),
        chain_id,
        leader_key: quorum.policy.entry.leader_key,
        server_time_ms: api.node.clock().now(),
        leading: false,
        submitters: Submitters::Approved,
        nodes: NodeCounts::default(),
        networks: 0,
        jobs_open: 0,
        tasks: TaskCounts::default(),
        limits: ServerLimits {
            chunk_bytes: MAX_OUTPUT_BYTES.into(),
            output_bytes: MAX_OUTPUT_BYTES,
            keep_days: api.settings.keep_days,
            ..ServerLimits::default()
        },
        waiting: Vec::new(),
        rewriter: REWRITER,
        ledger_features: feature::known(),
        addresses: Vec::new(),
        last_day: DayCounts::default(),
        own_volunteers: 0,
    }))
}

fn no_ledger() -> ApiError {
    ApiError::later(
        ProblemCode::Busy,
        5,
        "this storage node keeps no ledger yet",
    )
}

/// A job, for its submitter.
pub(super) async fn job(
    State(api): State<Arc<StorageApi>>,
    Path(id): Path<JobId>,
    parts: Parts,
) -> Result<Json<JobView>, ApiError> {
    let job = own_job(&api, id, &parts).await?;
    Ok(Json(view(id, job, api.settings.keep_days)))
}

fn view(id: JobId, stored: StoredJob, keep_days: u32) -> JobView {
    let job = stored.signed.job();
    let state = stored.done.as_ref().map(|(done, _)| match done.reason {
        DoneReason::Complete => JobState::Complete,
        DoneReason::Cancelled => JobState::Cancelled,
        DoneReason::Expired => JobState::Expired,
        DoneReason::Stopped => JobState::Stopped,
    });
    let decided = stored.accepted.saturating_add(stored.failed);
    JobView {
        job_id: id,
        submitter_key: job.submitter_key,
        title: String::new(),
        program: stored.program,
        program_withdrawn: None,
        program_newer: None,
        args: job.arg_texts(),
        state: state.unwrap_or(JobState::Running),
        reason: None,
        waiting: None,
        tasks: TaskCounts {
            waiting: job.task_count.saturating_sub(decided),
            stored: stored.accepted,
            failed: stored.failed,
            ..TaskCounts::default()
        },
        task_count: job.task_count,
        answers: 0,
        trust: job.trust,
        policy: job.policy.to_string(),
        policy_program: stored.policy_program,
        limits: job.limits,
        votes: 0,
        dissent: 0,
        created_at_ms: stored.recorded_at,
        ended_at_ms: stored.done.as_ref().map(|(_, ended)| *ended),
        deleted_at_ms: None,
        deadline_ms: stored.deadline_ms,
        kept_until_ms: stored
            .last_end
            .map(|ended| ended.plus(u64::from(keep_days).saturating_mul(DAY_MS))),
        outputs_expired: stored.expired,
        inputs_shared: false,
        priority: Priority::Normal,
        seconds_left: None,
        activity: None,
        leaves_sha256: stored.leaves_sha256,
        parent: stored.parent,
        subsets: stored.subsets,
        project: None,
        listing_title: None,
        corrects: None,
        corrections: Vec::new(),
        reuse: None,
        doubts: None,
        standing: stored.signed.run().map(|run| run.standing.id()),
        job: stored.signed.encode(),
        verdict: None,
    }
}

/// Where a page of results begins.
#[derive(Debug, Deserialize)]
pub(super) struct After {
    /// Last task of the previous page.
    after: Option<u32>,
}

/// Decided tasks with their outputs, for the job's submitter.
pub(super) async fn results(
    State(api): State<Arc<StorageApi>>,
    Path(id): Path<JobId>,
    Query(query): Query<After>,
    parts: Parts,
) -> Result<Json<ResultsPage>, ApiError> {
    own_job(&api, id, &parts).await?;
    let first = query.after.map_or(Some(0), |after| after.checked_add(1));
    let mut page = ResultsPage {
        results: Vec::new(),
        last_task: None,
        more: false,
    };
    let Some(first) = first else {
        return Ok(Json(page));
    };
    let (tasks, has_more) = api.node.jobs.tasks(id, first, MAX_PAGE).await?;
    page.more = has_more;
    let chain = api.node.view().chain.ok_or_else(no_ledger)?;
    let mut room = MAX_INLINE_BYTES;
    for task in tasks {
        let cert = Cert::decode(&task.entry).ok().map(|(_, cert)| cert);
        let earlier_job = task.earlier_job.map(|job| job.encode(chain));
        let output_len = cert.as_ref().map_or(0, |cert| cert.outcome.output_len);
        let job_len = earlier_job.as_ref().map_or(0, Vec::len) as u64;
        let len = output_len.saturating_add(job_len);
        if len > room && !page.results.is_empty() {
            page.more = true;
            break;
        }
        room = room.saturating_sub(len);
        let output = match &cert {
            Some(cert) => read(&api, cert.outcome.output_sha256).await?,
            None => None,
        };
        page.last_task = Some(task.task);
        page.results.push(TaskResult {
            task: task.task,
            entry: task.entry,
            failed: cert.is_none(),
            index: Some(task.index),
            earlier_job,
            output,
        });
    }
    Ok(Json(page))
}

/// The job for which a blob is read.
#[derive(Debug, Deserialize)]
pub(super) struct BlobQuery {
    job: Option<JobId>,
}

/// Leaf list, common file, file list or chunk of files of a job, for its submitter. Outputs come
/// with the results.
pub(super) async fn blob(
    State(api): State<Arc<StorageApi>>,
    Path(sha256): Path<Digest>,
    Query(of): Query<BlobQuery>,
    parts: Parts,
) -> Result<Response, ApiError> {
    let id = of.job.ok_or_else(|| {
        let detail = "say for which job: blobs/SHA256?job=ID";
        ApiError::new(ProblemCode::InvalidRequest, detail)
    })?;
    let job = own_job(&api, id, &parts).await?;
    let common = job.signed.job().common_sha256;
    let is_of_job = job.leaves_sha256 == Some(sha256)
        || common == sha256
        || (job.signed.job().files
            && api
                .node
                .db()
                .file_chunks(common)
                .await?
                .is_some_and(|chunks| chunks.contains(&sha256)));
    if !is_of_job {
        return Err(ApiError::not_found("blob"));
    }
    stream(&api, sha256, "private, max-age=3600, immutable").await
}

/// A program by `NAME@VERSION` or by the text of a job's policy, or its module by `SHA256.wasm`.
pub(super) async fn program(
    State(api): State<Arc<StorageApi>>,
    Path(program): Path<String>,
) -> Result<Response, ApiError> {
    let missing = || ApiError::not_found("program on the ledger");
    if let Some(sha256) = program.strip_suffix(".wasm") {
        let sha256: Digest = sha256.parse().map_err(|_| missing())?;
        if api
            .node
            .db()
            .find_module(sha256, u64::MAX, 1)
            .await?
            .is_empty()
        {
            return Err(missing());
        }
        return stream(&api, sha256, "public, max-age=31536000, immutable").await;
    }
    let program = if let Ok(Policy::Program(hashes)) = program.parse::<Policy>() {
        let (module, manifest) = (hashes.module_sha256, hashes.manifest_sha256);
        let named = api.node.db().program_of(module, manifest).await?;
        named.ok_or_else(missing)?
    } else {
        program
    };
    let (name, version) = program.split_once('@').ok_or_else(missing)?;
    let found = api.node.db().find_program(name, version).await?;
    let (index, withdrawn) = found.ok_or_else(missing)?;
    let (Some(chain), Some(entries)) =
        (api.node.view().chain, api.node.log.entries(index, 1).await?)
    else {
        return Err(missing());
    };
    let signed = entries.into_iter().next().unwrap_or_default();
    let (prog, _) = Prog::decode_signed(chain, &signed).map_err(ApiError::internal)?;
    let manifest = read(&api, prog.manifest_sha256).await?;
    let module_bytes = api.node.db().blob_len(prog.module_sha256).await?;
    let view = ProgramView {
        name: prog.name,
        version: prog.version,
        publisher_key: prog.publisher_key,
        original_sha256: prog.original_sha256,
        module_sha256: prog.module_sha256,
        module_bytes: module_bytes.unwrap_or(0),
        manifest_sha256: prog.manifest_sha256,
        rewriter: prog.rewriter,
        manifest: manifest.ok_or_else(missing)?,
        prog: signed,
        index: Some(index),
        created_at_ms: api.node.jobs.time_of(index).await?,
        withdrawn: withdrawn.then(|| "the ledger says why".to_owned()),
        speed: None,
        notes: None,
    };
    Ok(Json(view).into_response())
}

/// Answers for all routes that only a coordinator has.
pub(super) async fn elsewhere(uri: Uri) -> ApiError {
    let detail = format!(
        "{} is not served here: this is a storage node. It has the ledger, and gives a job and its results, by the \
         job's whole id, to the key that submitted it; everything else is asked of the coordinator",
        uri.path()
    );
    ApiError::new(ProblemCode::NotFound, detail)
}

async fn stream(api: &StorageApi, sha256: Digest, caching: &str) -> Result<Response, ApiError> {
    let len = api.node.db().blob_len(sha256).await?;
    let len = len.ok_or_else(|| ApiError::not_found("blob"))?;
    let headers = [
        (CONTENT_TYPE, "application/octet-stream".to_owned()),
        (CONTENT_LENGTH, len.to_string()),
        (CACHE_CONTROL, caching.to_owned()),
    ];
    let body = server::download::body(0..len, api.node.db().pieces_of(sha256)).await;
    let body = api.node.damage.report(body);
    let body = body.map_err(|error| read_error(api, sha256, error))?;
    Ok((headers, body).into_response())
}

async fn read(api: &StorageApi, sha256: Digest) -> Result<Option<Vec<u8>>, ApiError> {
    let bytes = api.node.blobs.read(sha256).await;
    bytes.map_err(|error| read_error(api, sha256, error))
}

/// The answer for a blob that cannot be read.
fn read_error(api: &StorageApi, sha256: Digest, error: impl Into<ApiError>) -> ApiError {
    if api.node.damage.is_lost(sha256) {
        return ApiError::lost(format!(
            "no storage node has an intact copy of the blob {sha256}"
        ));
    }
    error.into()
}

/// The job, if its submitter has signed the request.
async fn own_job(api: &StorageApi, id: JobId, parts: &Parts) -> Result<StoredJob, ApiError> {
    let chain = api.node.view().chain.ok_or_else(no_ledger)?;
    let credentials = signer(api, chain, parts)?;
    if api
        .node
        .db()
        .stolen_keys()
        .await?
        .contains(&credentials.key)
    {
        return Err(ApiError::stolen_key(credentials.key));
    }
    let job = api.node.jobs.get(id).await?;
    let job = job.filter(|job| job.signed.job().submitter_key == credentials.key);
    let job = job.ok_or_else(|| ApiError::not_found("job"))?;
    // Remember the nonce only now: anyone can make a key and sign, and strangers must not fill the
    // memory of submitters who have jobs.
    let now = api.node.clock().now();
    let nonces = &api.submitter_nonces;
    nonces.use_once(&credentials.key.0, credentials.nonce, now)?;
    Ok(job)
}

/// Checks the signature of a read.
fn signer(api: &StorageApi, chain: ChainId, parts: &Parts) -> Result<Credentials, ApiError> {
    let header = parts.headers.get(AUTHORIZATION).ok_or_else(|| {
        let detail =
            "a storage node gives jobs to the key that submitted them: sign the request with it";
        ApiError::new(ProblemCode::Unauthenticated, detail)
    })?;
    let credentials = Credentials::parse(header.to_str().unwrap_or_default())?;
    credentials.check_time(api.node.clock().now())?;
    let target = parts.uri.path_and_query();
    let target = target.map_or("/", |target| target.as_str());
    credentials.verify(chain, parts.method.as_str(), target, Digest::of(&[]))?;
    Ok(credentials)
}
