//! Results of a job (`GET jobs/{id}/results?after=`): certificates and outputs, which the submitter
//! verifies and reduces.

use super::super::auth::Viewer;
use super::super::extract::{Path, Query};
use super::super::shares::{JSON, Network};
use super::super::{Api, ApiError, verdict};
use super::page_cache::{CachedPage, JobVersion};
use super::{Sight, decode, seen_job, take_turn};
use crate::store::{DecisionRecord, JobRecord};
use axum::Json;
use axum::body::Bytes;
use axum::extract::State;
use axum::response::{IntoResponse as _, Response};
use serde::Deserialize;
use shared::api::jobs::{ResultsPage, TaskResult};
use shared::api::problem::Problem;
use shared::api::verdict::Level;
use shared::api::{DEFAULT_PAGE_SIZE, MAX_PAGE_SIZE};
use shared::crypto::codec::Canonical as _;
use shared::ids::JobId;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Maximum size of the outputs in one page, bytes. Several copies of a page are in memory at once.
const MAX_INLINE_BYTES: u64 = 8 << 20;
/// Size of the earlier jobs in one page, bytes. Each result that was taken has its own copy. The
/// page ends once they reach it.
const MAX_JOB_BYTES: usize = 4 << 20;

/// Position and size of a page.
#[derive(Debug, Deserialize, utoipa::IntoParams)]
pub(in super::super) struct After {
    /// The last task of the previous page.
    after: Option<u32>,
    /// Number of results; 50 if absent. A page never has more than 1,000.
    page_size: Option<u32>,
}

/// Which page of a job's results is meant.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(in super::super) struct ResultsKey {
    after: Option<u32>,
    limit: u32,
}

/// Decided tasks after `after`, in task order.
///
/// Outputs are included as long as the page stays under 8 MiB, those of at most 64 KiB always. For
/// the job's submitter, holders of its link, and everybody if it shows its result or picture.
#[utoipa::path(get, path = "/api/v1/jobs/{id}/results", tag = "jobs", params(("id" = JobId, Path), After),
    responses((status = 200, body = ResultsPage,
        headers(("manyhands-verdict" = Level, description = "The level of the server's verdict on the job's result"))), (status = 404, body = Problem)))]
pub(in super::super) async fn results(
    State(api): State<Arc<Api>>,
    viewer: Viewer,
    network: Network,
    Path(id): Path<JobId>,
    Query(query): Query<After>,
) -> Result<Response, ApiError> {
    let record = seen_job(&api, &viewer, id, Sight::Result).await?;
    let limit = query.page_size.unwrap_or(DEFAULT_PAGE_SIZE);
    let key = ResultsKey {
        after: query.after,
        limit: limit.clamp(1, MAX_PAGE_SIZE),
    };
    let turn = take_turn(&api, &viewer, network, &record).await?;
    let verdict = verdict::header::for_job(&api, &record).await?;
    // Only visitors take turns.
    if turn.is_none() {
        return Ok((verdict, Json(read(&api, id, key).await?)).into_response());
    }
    let page = for_visitors(&api, &record, key).await?;
    Ok((verdict, api.shares.send(network, JSON, page)?).into_response())
}

/// The encoded page. One that is final is read once for all visitors.
async fn for_visitors(api: &Api, record: &JobRecord, key: ResultsKey) -> Result<Bytes, ApiError> {
    let now = api.clock.steady_ms();
    let place = api.results.place(JobVersion::of(record), key, now).await;
    if let Some(page) = place.get() {
        return Ok(page.bytes.clone());
    }

    let page = read(api, record.job.id, key).await?;
    let mut bytes = serde_json::to_vec(&page).map_err(ApiError::internal)?;
    // The cache counts only the length.
    bytes.shrink_to_fit();
    let bytes = Bytes::from(bytes);

    if is_final(&page, key.after, record.job.task_count) {
        let bytes = bytes.clone();
        place.keep(CachedPage { bytes, log_size: 0 });
    }
    Ok(bytes)
}

/// Whether only taking back a result can change the page: it has no gap, all of it is on the
/// ledger, and it is full or has the job's last task.
fn is_final(page: &ResultsPage, after: Option<u32>, task_count: u32) -> bool {
    let first = after.map_or(0, |after| after.saturating_add(1));
    let mut results = page.results.iter().zip(first..task_count);
    let is_stored = results.all(|(one, task)| one.task == task && one.index.is_some());
    is_stored && (page.more || page.last_task == task_count.checked_sub(1))
}

async fn read(api: &Api, id: JobId, key: ResultsKey) -> Result<ResultsPage, ApiError> {
    let page = api.store.decisions_after(id, key.after, key.limit, true);
    let page = page.await?;

    // The store limits small outputs to some 4 MiB in a page. Larger ones are blobs, and share the
    // rest.
    let small = page.items.iter().filter_map(|one| one.output.as_ref());
    let small: u64 = small.map(|output| output.len() as u64).sum();
    let mut room = MAX_INLINE_BYTES.saturating_sub(small);

    let earlier = earlier_jobs(api, &page.items).await?;
    let mut room_for_jobs = MAX_JOB_BYTES;
    let mut results = Vec::with_capacity(page.items.len());
    let mut is_full = false;
    for decision in page.items {
        if room_for_jobs == 0 {
            is_full = true;
            break;
        }
        let earlier_job = decision.of_job.and_then(|job| earlier.get(&job));
        room_for_jobs = room_for_jobs.saturating_sub(earlier_job.map_or(0, Vec::len));
        let earlier_job = earlier_job.cloned();
        results.push(result(api, decision, earlier_job, &mut room).await?);
    }

    Ok(ResultsPage {
        last_task: results.last().map(|last| last.task),
        more: page.next.is_some() || is_full,
        results,
    })
}

/// The jobs from which these results were taken, encoded without signatures.
pub(super) async fn earlier_jobs(
    api: &Api,
    decisions: &[DecisionRecord],
) -> Result<BTreeMap<JobId, Vec<u8>>, ApiError> {
    let ids: BTreeSet<JobId> = decisions.iter().filter_map(|one| one.of_job).collect();
    let ids: Vec<JobId> = ids.into_iter().collect();
    let records = api.store.jobs_by_id(&ids).await?;
    let jobs = records.into_iter().map(|(id, record)| {
        let job = decode(&record)?;
        Ok((id, job.encode(api.chain)))
    });
    jobs.collect()
}

/// An output that is a blob is included if it fits into `room`.
pub(super) async fn result(
    api: &Api,
    decision: DecisionRecord,
    earlier_job: Option<Vec<u8>>,
    room: &mut u64,
) -> Result<TaskResult, ApiError> {
    let output = match (decision.output, decision.outcome) {
        (None, Some(outcome)) if outcome.output_len <= *room => {
            let large = match api.store.blob_bytes(outcome.output_sha256, *room).await {
                // An output that is lost before its block is stored is computed again.
                Err(error) if error.is_nowhere() && decision.index.is_none() => None,
                read => read?,
            };
            *room = room.saturating_sub(large.as_ref().map_or(0, |bytes| bytes.len() as u64));
            large
        }
        (small, _) => small,
    };

    Ok(TaskResult {
        task: decision.task,
        entry: decision.entry,
        failed: decision.outcome.is_none(),
        index: decision.index,
        earlier_job,
        output,
    })
}
