//! `GET jobs/{id}/proof`: the proof bundle of a job. Storage nodes give it to anyone, as its
//! entries are public. So results can be verified while the coordinator is away.

use super::super::error::StorageError;
use super::super::node::{BundleRequest, BundleText};
use super::{LedgerReads, ReadFrom, Without, forward};
use axum::Extension;
use axum::body::Body;
use axum::extract::{ConnectInfo, Path, Query, State};
use axum::http::header::{CACHE_CONTROL, CONTENT_TYPE};
use axum::response::{IntoResponse as _, Response};
use futures_util::TryStreamExt as _;
use futures_util::future::BoxFuture;
use serde::Deserialize;
use server::problem::ApiError;
use shared::api::problem::ProblemCode;
use shared::ids::{Digest, JobId};
use std::fmt::Write as _;
use std::net::{IpAddr, SocketAddr};
use std::time::Duration;

const MEDIA_TYPE: &str = "text/plain; charset=utf-8";
/// How long a reader may pause, all pauses together.
const MAX_PAUSE: Duration = Duration::from_mins(1);

/// Which tasks the bundle covers, and which policy the reader has pinned.
#[derive(Debug, Clone, Copy, Deserialize, utoipa::IntoParams)]
#[into_params(parameter_in = Query)]
pub struct BundleQuery {
    /// SHA-256 of the text of the policy that you have pinned. The bundle contains every policy
    /// after it. Omit it for Policy 0.
    policy: Option<Digest>,
    /// First task of the bundle. Omit it for task 0.
    first: Option<u32>,
    /// Number of tasks. Omit it for all from the first one on. A bundle without all tasks is
    /// partial.
    count: Option<u32>,
}

impl BundleQuery {
    pub fn of(self, job: JobId, reader: Option<IpAddr>) -> BundleRequest {
        BundleRequest {
            job,
            policy: self.policy,
            first: self.first.unwrap_or(0),
            count: self.count,
            reader,
        }
    }
}

impl LedgerReads {
    /// The proof bundle of a job. Its text is made while it is sent, which needs a few megabytes of
    /// memory for each million tasks.
    pub fn bundle<'a>(
        &'a self,
        request: &'a BundleRequest,
    ) -> BoxFuture<'a, Result<Response, ApiError>> {
        // Boxed, or the coordinator would compile the making of bundles again.
        Box::pin(self.find_bundle(request))
    }

    async fn find_bundle(&self, request: &BundleRequest) -> Result<Response, ApiError> {
        match self.read_from() {
            ReadFrom::Nodes(nodes) => {
                let mut without = Without::default();
                for node in &nodes {
                    let text = node.bundles.make(request).await.map_err(ApiError::from);
                    let missing = || ApiError::not_found("job under a certified checkpoint");
                    let text = text.and_then(|text| text.ok_or_else(missing));
                    if let Some(text) = without.unless_missing(node, text) {
                        return text.map(answer);
                    }
                }
                Err(without.error())
            }
            ReadFrom::Elsewhere(nodes) => forward::stream(&nodes, &target(request)).await,
        }
    }
}

fn answer(text: BundleText) -> Response {
    let pieces = text
        .into_pieces(MAX_PAUSE)
        .inspect_err(|error: &StorageError| {
            tracing::warn!(%error, "a bundle breaks off in the middle");
        });
    let headers = [(CONTENT_TYPE, MEDIA_TYPE), (CACHE_CONTROL, "no-store")];
    (headers, Body::from_stream(pieces)).into_response()
}

fn target(request: &BundleRequest) -> String {
    let mut target = format!("/api/v1/jobs/{}/proof?first={}", request.job, request.first);
    // Writing to a String does not fail.
    if let Some(policy) = request.policy {
        let _ = write!(target, "&policy={policy}");
    }
    if let Some(count) = request.count {
        let _ = write!(target, "&count={count}");
    }
    target
}

/// Route of a storage node that runs on its own.
pub(in super::super) async fn proof(
    State(reads): State<LedgerReads>,
    Path(job): Path<String>,
    Query(query): Query<BundleQuery>,
    reader: Option<Extension<ConnectInfo<SocketAddr>>>,
) -> Result<Response, ApiError> {
    let job = job.parse::<JobId>();
    let job = job.map_err(|_| {
        let detail = "a job's id is 64 hexadecimal digits";
        ApiError::new(ProblemCode::InvalidRequest, detail)
    })?;
    let reader = reader.map(|Extension(ConnectInfo(reader))| reader.ip());
    reads.bundle(&query.of(job, reader)).await
}
