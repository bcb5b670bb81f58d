//! Decides who may read a blob (LEDGER.md section 3).
//!
//! Hashes are public, and anybody who may post can write any hash into a job, a version or a
//! program. So a right to read always begins with somebody who has sent the bytes: a key that has
//! uploaded them, or a volunteer that has delivered them as an output. Jobs and versions reach the
//! ledger, and so volunteers and storage nodes, only after these uploads.

use super::super::auth::{AuthHeader, Bearer, Caller, Viewer, verify};
use super::super::jobs::{Sight, audience, decode, seen_job, withheld};
use super::super::sources::reading::{DataReader, admit, find, is_readable};
use super::super::verdict::header::{self, VerdictHeader};
use super::super::{Api, ApiError, token};
use crate::store::{BlobInfo, INLINE_BYTES, JobRecord, VersionRecord};
use axum::extract::FromRequestParts as _;
use axum::http::request::Parts;
use axum::response::AppendHeaders;
use serde::Deserialize;
use shared::api::tokens::Scope;
use shared::guest::files::{COMMON_PATH, FileList};
use shared::ids::{Digest, JobId, SubmitterKey};
use std::sync::Arc;

/// The shared data or the job to which a blob belongs.
#[derive(Debug, Deserialize, utoipa::IntoParams)]
pub(in super::super) struct BlobOf {
    /// For a list of chunks or a chunk of a source, or the common file of the job that made the
    /// version: NAME, NAME@VERSION or a source_id. Then the readers of that source may read the
    /// blob, and nobody else.
    source: Option<String>,
    /// For the leaf list, an input, the common file, the file list, a chunk of files or an output
    /// of more than 64 KiB of this job. Then others than its submitter may read the blob too, if
    /// the job shows it to them.
    job: Option<JobId>,
}

/// By which right the sender of a request may read a blob.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Right {
    /// It may read the version or the job's result that the request names.
    Viewer,
    /// This key has uploaded the blob, or one of its jobs has produced it.
    Owner(SubmitterKey),
    /// It is a volunteer whose task reads the blob.
    Volunteer,
}

/// `None` if the sender of a request may not read the blob. The answer does not depend on whether
/// it is stored.
pub(super) async fn right_to_read(
    api: &Arc<Api>,
    parts: Parts,
    of: &BlobOf,
    sha256: Digest,
) -> Result<Option<Right>, ApiError> {
    let Some(source) = &of.source else {
        return right_as_own_or_shown(api, &parts, of.job, sha256).await;
    };
    let is_of_source = is_of_source(api, parts, source, sha256).await?;
    Ok(is_of_source.then_some(Right::Viewer))
}

/// The verdict on the version that a request names, or on the job whose output it asks for.
pub(super) async fn verdict_header(
    api: &Api,
    of: &BlobOf,
    blob: &BlobInfo,
    right: Right,
) -> Result<VerdictHeader, ApiError> {
    if let Some(source) = &of.source {
        return header::for_version(api, &find(api, source).await?).await;
    }
    if let Some(job) = of.job
        && blob.len > INLINE_BYTES as u64
        && api.store.job_has_large_output(job, blob.sha256).await?
        && let Some(record) = api.store.job_get(job).await?
        && [Right::Viewer, Right::Owner(record.job.submitter_key)].contains(&right)
    {
        return header::for_job(api, &record).await;
    }
    Ok(AppendHeaders(None))
}

/// Whether everybody may read the blob as the module of a program.
pub(in super::super) async fn is_public_module(
    api: &Api,
    sha256: Digest,
) -> Result<bool, ApiError> {
    Ok(api.store.module_is_known(sha256).await?)
}

/// Whether `key` may publish the blob as a module, after which everybody may read it.
pub(in super::super) async fn may_publish_module(
    api: &Api,
    key: SubmitterKey,
    sha256: Digest,
) -> Result<bool, ApiError> {
    Ok(api.store.blob_is_owned(key, sha256).await? || is_public_module(api, sha256).await?)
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

/// Whether a blob is the common file of the job that has made this version. Readers reduce the
/// outputs of a standing job with it, as its submitter has signed both. If the owner has published
/// the outputs of another job, only the owner may read the file.
async fn is_common_file(
    api: &Api,
    caller: Option<&Caller>,
    record: &VersionRecord,
    sha256: Digest,
) -> Result<bool, ApiError> {
    let Some(job) = record.source.made_by else {
        return Ok(false);
    };
    let Some(job) = api.store.job_get(job).await? else {
        return Ok(false);
    };
    let is_owner =
        matches!(caller, Some(Caller::Key(signer)) if signer.key == job.job.submitter_key);
    Ok((job.standing.is_some() || is_owner) && decode(&job)?.common_sha256 == sha256)
}

async fn right_as_own_or_shown(
    api: &Api,
    parts: &Parts,
    job: Option<JobId>,
    sha256: Digest,
) -> Result<Option<Right>, ApiError> {
    let as_viewer = async |viewer, job| {
        let is_shown = is_shown(api, &viewer, job, sha256).await?;
        Ok(is_shown.then_some(Right::Viewer))
    };
    if let Some(viewer) = Viewer::without_key(&parts.headers)?
        && let Some(job) = job
    {
        return as_viewer(viewer, job).await;
    }
    match AuthHeader::of(&parts.headers)? {
        AuthHeader::Signed(credentials) => {
            if let Some(token) = Bearer::proven(api, &credentials, parts).await? {
                token.require(Scope::JobsRead)?;
                return Ok(Some(Right::Viewer));
            }
            let signer = verify(api, &credentials, parts, Digest::of(&[])).await?;
            let may_read = api.store.blob_is_readable(signer.key, sha256).await?;
            if may_read {
                signer.read_once(api)?;
                return Ok(Some(Right::Owner(signer.key)));
            }
            match job {
                Some(job) => as_viewer(Viewer::Caller(Caller::Key(signer)), job).await,
                None => Ok(None),
            }
        }
        AuthHeader::Bearer(secret) if secret.starts_with(token::PREFIX) => {
            Bearer::check(api, &secret)
                .await?
                .require(Scope::JobsRead)?;
            Ok(Some(Right::Viewer))
        }
        AuthHeader::Bearer(blob_token) => {
            let may_read = api.hub.may_read(&blob_token, sha256);
            Ok(may_read.then_some(Right::Volunteer))
        }
    }
}

/// Whether the blob is the leaf list, an input, part of the files or a large output of the job, and
/// the job shows it to this viewer.
async fn is_shown(
    api: &Api,
    viewer: &Viewer,
    job: JobId,
    sha256: Digest,
) -> Result<bool, ApiError> {
    let record = seen_job(api, viewer, job, Sight::Result).await?;
    let sight = sight_for(api, &record, sha256).await?;
    if sight != Sight::Result {
        if !viewer.may_see(record.job.submitter_key)
            && !audience::is_shown(api, viewer, &record, sight).await?
        {
            // The hash of the common file is public. A chunk gets the answer of an unknown blob.
            let is_public = decode(&record)?.common_sha256 == sha256;
            return if is_public {
                Err(withheld(viewer))
            } else {
                Ok(false)
            };
        }
        return is_uploaded(api, &record, sha256).await;
    }
    let is_list = record.job.leaves_sha256 == Some(sha256);
    Ok(is_list && is_list_shown(api, viewer, &record).await?
        || api.store.job_has_large_output(job, sha256).await?
        || is_shared_input(api, viewer, &record, sha256).await?)
}

/// Whether a task reads the blob, and the submitter shares that with this viewer. The chunks of a
/// source are not the submitter's to share.
async fn is_shared_input(
    api: &Api,
    viewer: &Viewer,
    record: &JobRecord,
    sha256: Digest,
) -> Result<bool, ApiError> {
    Ok(record.job.source.is_none()
        && audience::is_shown(api, viewer, record, Sight::Inputs).await?
        && api.store.job_has_input(record.num, sha256).await?
        && is_uploaded(api, record, sha256).await?)
}

/// Whether the submitter has sent a blob that the job names. A job is recorded before anything is
/// uploaded. A rebuilt database does not know who has uploaded what, but it knows which jobs are on
/// the ledger.
async fn is_uploaded(api: &Api, record: &JobRecord, sha256: Digest) -> Result<bool, ApiError> {
    let submitter = record.job.submitter_key;
    Ok(record.index.is_some() || api.store.blob_is_owned(submitter, sha256).await?)
}

/// What a viewer must be allowed to see of a job to read this blob.
async fn sight_for(api: &Api, record: &JobRecord, sha256: Digest) -> Result<Sight, ApiError> {
    let job = decode(record)?;
    if job.common_sha256 == sha256 {
        return Ok(Sight::CommonFile);
    }
    // A task may print a file. Then the same blob is an output too.
    let is_chunk = job.files
        && api.store.job_has_common(record.num, sha256).await?
        && !api
            .store
            .job_has_large_output(record.job.id, sha256)
            .await?;
    if !is_chunk {
        return Ok(Sight::Result);
    }
    Ok(match api.store.file_list(job.common_sha256).await? {
        Some(list) if is_within_common_file(&list, sha256) => Sight::CommonFile,
        _ => Sight::Files,
    })
}

/// Whether a chunk has only bytes of the file `common`.
fn is_within_common_file(list: &FileList, sha256: Digest) -> bool {
    let files = || list.files().iter();
    let Some(common) = files().find(|file| file.path == COMMON_PATH) else {
        return false;
    };
    let before = files().take_while(|file| file.path != COMMON_PATH);
    let first: u64 = before.map(|file| file.len).sum();
    let mut end = 0;
    list.chunks().iter().any(|chunk| {
        let start = end;
        end += u64::from(chunk.len);
        chunk.sha256 == sha256.0 && start >= first && end <= first + common.len
    })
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
