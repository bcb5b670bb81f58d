//! The proof in the last update of a feed.

use super::super::super::{Api, ApiError};
use super::super::proof::log_size;
use crate::store::JobRecord;
use axum::body::{Bytes, to_bytes};
use shared::api::feed::FeedProof;
use shared::api::problem::ProblemCode;
use shared::ids::Digest;
use std::time::Duration;
use storage_node::BundleRequest;

/// The proof of a job with more tasks would not fit. A task with three votes takes less than 2 KiB.
const MAX_TASKS: u32 = 100;
const MAX_BUNDLE_BYTES: usize = 256 << 10;
/// A slow storage node must not hold back the news that the job has ended.
const TIMEOUT: Duration = Duration::from_millis(500);
/// Time until a storage node that lacks the last block's certificate is asked again. It then doubles.
const FIRST_PAUSE: Duration = Duration::from_millis(2);

/// The proof of a job that has ended. `None` if it is large or not available at once: the reader
/// then asks for it, and gets the reason too.
pub(super) async fn of_job(
    api: &Api,
    record: &JobRecord,
    policy: Digest,
    known_size: Option<u64>,
) -> Option<FeedProof> {
    // The bundle of a rerun is that of its parent.
    if record.job.task_count > MAX_TASKS || record.job.parent.is_some() {
        return None;
    }
    let done_index = record.done_index?;
    let request = BundleRequest {
        policy: Some(policy),
        ..BundleRequest::whole(record.job.id)
    };

    let reading = async {
        let mut pause = FIRST_PAUSE;
        let (bundle, size) = loop {
            match bundle(api, &request).await.ok()? {
                Some((bundle, size)) if size > done_index => break (bundle, size),
                _ => tokio::time::sleep(pause).await,
            }
            pause *= 2;
        };

        let parts = api.reads.growth_parts(known_size.unwrap_or(size), size);
        Some(FeedProof {
            parts: parts.await.unwrap_or_default(),
            bundle: String::from_utf8(bundle.into()).ok()?,
        })
    };
    tokio::time::timeout(TIMEOUT, reading).await.ok()?
}

/// The bundle with the size of its checkpoint. `None` if no checkpoint has the job yet.
async fn bundle(api: &Api, request: &BundleRequest) -> Result<Option<(Bytes, u64)>, ApiError> {
    let answer = match api.reads.bundle(request).await {
        Err(ApiError::Refused(refusal)) if refusal.code == ProblemCode::NotFound => {
            return Ok(None);
        }
        answer => answer?,
    };
    let bytes = to_bytes(answer.into_body(), MAX_BUNDLE_BYTES).await;
    let bytes = bytes.map_err(ApiError::internal)?;
    Ok(log_size(&bytes).map(|size| (bytes, size)))
}
