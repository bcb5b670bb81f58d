//! Proof bundle of a job (`GET jobs/{id}/proof`): proves offline which of its outcomes count.

use super::super::auth::Viewer;
use super::super::extract::{Path, Query};
use super::super::shares::Network;
use super::super::verdict;
use super::super::{Api, ApiError};
use super::page_cache::{CachedPage, JobVersion};
use super::{Sight, seen_job};
use crate::store::JobRecord;
use axum::Extension;
use axum::body::{Bytes, to_bytes};
use axum::extract::{ConnectInfo, State};
use axum::http::header::CACHE_CONTROL;
use axum::response::{IntoResponse as _, Response};
use serde::Deserialize;
use shared::api::jobs::MAX_SHARED_BUNDLE_TASKS;
use shared::api::problem::Problem;
use shared::api::verdict::Level;
use shared::ids::{Digest, JobId};
use shared::ledger::bundle::ProofBundle;
use shared::ledger::log::checkpoint::Checkpoint;
use std::net::SocketAddr;
use std::sync::Arc;
use storage_node::BundleRequest;
use storage_node::reads::BundleQuery;

const MEDIA_TYPE: &str = "text/plain; charset=utf-8";
/// Largest bundle that is cached, bytes. A task with three votes takes less than 2 KiB.
const MAX_CACHED_BYTES: usize = 8 << 20;

/// Whether an older checkpoint will do.
#[derive(Debug, Deserialize, utoipa::IntoParams)]
#[into_params(parameter_in = Query)]
pub(in super::super) struct MinSize {
    /// Number of ledger entries that you need: the highest index of your results, plus one. With a
    /// `count` of at most 2,000, you may then get a bundle that is up to a minute old. Its
    /// checkpoint has fewer entries only if the bundle is less than a second old.
    min_size: Option<u64>,
}

/// Which bundle of a job is meant.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(in super::super) struct BundleKey {
    policy: Option<Digest>,
    first: u32,
    count: u32,
}

/// The proof bundle of a job, under the newest certified checkpoint unless `min_size` is given.
///
/// It is a `manyhands/bundle@v2` if the job shares its results, otherwise a `manyhands/bundle@v1`.
/// For a subset job it is the bundle of its parent. If the job is over chunks, its leaf list is not
/// included: readers add the list that they have. For the job's submitter, holders of its link, and
/// everybody if it shows its result or picture.
#[utoipa::path(get, path = "/api/v1/jobs/{id}/proof", tag = "jobs", params(("id" = JobId, Path), BundleQuery, MinSize),
    responses(
    (status = 200, content_type = "text/plain", body = String,
        headers(("manyhands-verdict" = Level, description = "The level of the server's verdict on the job's result"))), (status = 400, body = Problem),
    (status = 404, body = Problem), (status = 503, body = Problem),
))]
pub(in super::super) async fn proof(
    State(api): State<Arc<Api>>,
    viewer: Viewer,
    network: Network,
    Path(id): Path<JobId>,
    Query(query): Query<BundleQuery>,
    Query(MinSize { min_size }): Query<MinSize>,
    reader: Option<Extension<ConnectInfo<SocketAddr>>>,
) -> Result<Response, ApiError> {
    let record = seen_job(&api, &viewer, id, Sight::Result).await?;
    let reader = reader.map(|Extension(ConnectInfo(reader))| reader.ip());
    let request = query.of(id, reader);
    let verdict = verdict::header::for_job(&api, &record).await?;
    if let Some(min_size) = min_size
        && !viewer.may_see(record.job.submitter_key)
        && let Some(bundle) = for_visitors(&api, &record, &request, min_size).await?
    {
        let answer = api.shares.send(network, MEDIA_TYPE, bundle)?;
        return Ok(([(CACHE_CONTROL, "no-store")], verdict, answer).into_response());
    }
    Ok((verdict, api.reads.bundle(&request).await?).into_response())
}

/// A bundle that is made once for all visitors. `None` if it is too large for that, or broke off.
async fn for_visitors(
    api: &Api,
    record: &JobRecord,
    request: &BundleRequest,
    min_size: u64,
) -> Result<Option<Bytes>, ApiError> {
    let Some(count) = request
        .count
        .filter(|count| *count <= MAX_SHARED_BUNDLE_TASKS)
    else {
        return Ok(None);
    };
    let key = BundleKey {
        policy: request.policy,
        first: request.first,
        count,
    };
    let now = api.clock.steady_ms();
    let place = api.bundles.place(JobVersion::of(record), key, now).await;
    // While the storage nodes are behind, one new bundle a second is enough.
    if let Some(page) = place.get()
        && (page.log_size >= min_size || place.is_recent())
    {
        return Ok(Some(page.bytes.clone()));
    }
    let body = api.reads.bundle(request).await?.into_body();
    let Ok(bytes) = to_bytes(body, MAX_CACHED_BYTES).await else {
        return Ok(None);
    };
    if let Some(log_size) = log_size(&bytes) {
        let bytes = bytes.clone();
        place.keep(CachedPage { bytes, log_size });
    }
    Ok(Some(bytes))
}

/// Number of entries under the checkpoint of a bundle. `None` if the bundle is malformed.
pub(super) fn log_size(bundle: &[u8]) -> Option<u64> {
    let bundle = ProofBundle::parse(bundle).ok()?;
    let checkpoint: Checkpoint = bundle.checkpoint_text().parse().ok()?;
    Some(checkpoint.size)
}
