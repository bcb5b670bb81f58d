//! Reads a blob (`GET` and `HEAD blobs/{sha256}`), for those whom LEDGER.md section 3 allows it.
//! The headers keep browsers from interpreting the bytes.

use super::super::Api;
use super::super::auth::{AuthHeader, Bearer, Caller, Viewer, verify};
use super::super::error::ApiError;
use super::super::extract::{Path, Query};
use super::super::jobs::{Sight, decode, seen_job};
use super::super::sources::reading::{DataReader, admit, find, is_common_file, is_readable};
use super::super::token;
use crate::store::JobRecord;
use axum::body::Body;
use axum::extract::{FromRequestParts as _, State};
use axum::http::header::{
    CACHE_CONTROL, CONTENT_DISPOSITION, CONTENT_LENGTH, CONTENT_SECURITY_POLICY, CONTENT_TYPE, ETAG,
};
use axum::http::request::Parts;
use axum::response::IntoResponse;
use serde::Deserialize;
use shared::api::problem::Problem;
use shared::api::tokens::Scope;
use shared::ids::{Digest, JobId};
use std::sync::Arc;

const SANDBOX: &str = "sandbox; default-src 'none'";
/// `private` and only an hour: the bytes of a hash never change, but who may read them does.
const CACHING: &str = "private, max-age=3600, immutable";

/// The shared data or the job to which a blob belongs.
#[derive(Debug, Deserialize, utoipa::IntoParams)]
pub(in super::super) struct BlobOf {
    /// For a list of chunks or a chunk of a source, or the common file of the job that made the
    /// version: NAME, NAME@VERSION or a source_id. Then the readers of that source may read the
    /// blob, and nobody else.
    source: Option<String>,
    /// For the leaf list, the common file or an output of more than 64 KiB of this job. Then others
    /// than its submitter may read the blob too, if the job shows it to them.
    job: Option<JobId>,
}

/// The bytes of a blob.
///
/// For the key that uploaded it or whose job produced it, for a token with `jobs:read`, and for a
/// volunteer with an assignment that reads it. Others cannot even learn whether it exists. Data
/// and results that everybody may read need no credentials.
#[utoipa::path(get, path = "/api/v1/blobs/{sha256}", tag = "blobs", params(("sha256" = Digest, Path), BlobOf),
    security((), ("signature" = []), ("token" = ["jobs:read"]), ("blob_token" = []), ("link" = [])), responses(
    (status = 200, content_type = "application/octet-stream", body = [u8]),
    (status = 401, body = Problem), (status = 404, body = Problem), (status = 410, body = Problem),
))]
pub(in super::super) async fn get(
    State(api): State<Arc<Api>>,
    Path(sha256): Path<Digest>,
    Query(of): Query<BlobOf>,
    parts: Parts,
) -> Result<impl IntoResponse, ApiError> {
    let may_read = match &of.source {
        Some(source) => is_of_source(&api, parts, source, sha256).await?,
        None => may_read(&api, &parts, of.job, sha256).await?,
    };
    let info = if may_read {
        api.store.blob_info(sha256).await?
    } else {
        None
    };
    let info = info.ok_or_else(|| ApiError::not_found("blob"))?;
    let headers = [
        (CONTENT_TYPE, "application/octet-stream".to_owned()),
        (CONTENT_LENGTH, info.len.to_string()),
        (CONTENT_DISPOSITION, "attachment".to_owned()),
        (CONTENT_SECURITY_POLICY, SANDBOX.to_owned()),
        (CACHE_CONTROL, CACHING.to_owned()),
        (ETAG, format!("\"{sha256}\"")),
    ];
    Ok((headers, Body::from_stream(api.store.blob_read(sha256))))
}

/// Whether the blob belongs to a source. Fails if the caller may not read that source.
async fn is_of_source(
    api: &Arc<Api>,
    mut parts: Parts,
    source: &str,
    sha256: Digest,
) -> Result<bool, ApiError> {
    let DataReader(caller) = DataReader::from_request_parts(&mut parts, api).await?;
    let record = find(api, source).await?;
    admit(api, caller.as_ref(), &record).await?;
    let name = &record.source.name;
    Ok(record.leaves_sha256 == Some(sha256)
        || api.store.source_has_chunk(name, sha256).await?
        || is_common_file(api, caller.as_ref(), &record, sha256).await?)
}

async fn may_read(
    api: &Api,
    parts: &Parts,
    job: Option<JobId>,
    sha256: Digest,
) -> Result<bool, ApiError> {
    if let Some(viewer) = Viewer::without_key(&parts.headers)?
        && let Some(job) = job
    {
        return is_shown(api, &viewer, job, sha256).await;
    }
    match AuthHeader::of(&parts.headers)? {
        AuthHeader::Signed(credentials) => {
            if let Some(token) = Bearer::proven(api, &credentials, parts).await? {
                return token.require(Scope::JobsRead).map(|()| true);
            }
            let signer = verify(api, &credentials, parts, Digest::of(&[]))?;
            let may_read = api.store.blob_is_readable(signer.key, sha256).await?;
            if may_read {
                signer.read_once(api)?;
                return Ok(true);
            }
            match job {
                Some(job) => is_shown(api, &Viewer::Caller(Caller::Key(signer)), job, sha256).await,
                None => Ok(false),
            }
        }
        AuthHeader::Bearer(secret) if secret.starts_with(token::PREFIX) => {
            Bearer::check(api, &secret)
                .await?
                .require(Scope::JobsRead)?;
            Ok(true)
        }
        AuthHeader::Bearer(blob_token) => Ok(api.hub.may_read(&blob_token, sha256)),
    }
}

/// Whether the blob is the leaf list, the common file or a large output of the job, and the job
/// shows it to this viewer. Inputs are shown to nobody.
async fn is_shown(
    api: &Api,
    viewer: &Viewer,
    job: JobId,
    sha256: Digest,
) -> Result<bool, ApiError> {
    let sight = match api.store.job_get(job).await? {
        Some(record) if decode(&record)?.common_sha256 == sha256 => Sight::CommonFile,
        _ => Sight::Result,
    };
    let record = seen_job(api, viewer, job, sight).await?;
    if sight == Sight::CommonFile {
        return Ok(true);
    }
    let is_list = record.job.leaves_sha256 == Some(sha256);
    Ok(is_list && is_list_shown(api, viewer, &record).await?
        || api.store.job_has_large_output(job, sha256).await?)
}

/// Whether the viewer may have the leaf list of a job. That of a job over a source is the source's
/// list of chunks, which only its readers get.
async fn is_list_shown(api: &Api, viewer: &Viewer, record: &JobRecord) -> Result<bool, ApiError> {
    let Some(source) = record.job.source else {
        return Ok(true);
    };
    // The leaf list of a rerun has only task numbers, and no hashes of chunks.
    if record.job.parent.is_some() {
        return Ok(true);
    }
    let caller = match viewer {
        Viewer::Caller(caller) => Some(caller),
        Viewer::Link(_) | Viewer::Anyone => None,
    };
    is_readable(api, source, caller).await
}
