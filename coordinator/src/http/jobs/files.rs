//! Checks the file list of a job or standing job, and the sizes of the uploads that it names.
//! Also finds out whether readers of a result may need these files.

use super::super::blobs::put::{max_input_bytes, too_large_for_a_job};
use super::super::ledger_features::require;
use super::super::{Api, ApiError};
use super::check::{invalid, not_offered};
use super::decode;
use crate::store::JobRecord;
use shared::api::problem::ProblemCode;
use shared::guest::files::{COMMON_PATH, FileList};
use shared::ids::Digest;
use shared::job::{Input, Job};
use shared::ledger::feature;
use shared::program::manifest::{Manifest, Reduce};
use std::collections::{BTreeMap, BTreeSet};

/// Checks what the tasks read besides a source. `inputs` are the chunks that the job names. Returns
/// the blobs that all tasks can read. `uploads` came with the job, which must name each of them.
pub(in super::super) async fn check_files(
    api: &Api,
    job: &Job,
    inputs: &[Digest],
    uploads: &BTreeMap<Digest, &[u8]>,
) -> Result<Vec<Digest>, ApiError> {
    if job.needs_files_feature() {
        require(api, feature::FILES).await?;
    }
    let mut common = Vec::new();
    if job.files {
        common = checked_chunks(api, job, uploads).await?;
    }
    if !job.common_sha256.is_none() {
        common.push(job.common_sha256);
    }
    check_named(uploads, common.iter().chain(inputs))?;

    // An upload that came before its job could have been a module, which may be larger.
    let large = api
        .store
        .blobs_larger_than(job.submitter_key, max_input_bytes(api))
        .await?;
    match common
        .iter()
        .chain(inputs)
        .find(|blob| large.contains(blob))
    {
        Some(blob) => Err(not_offered(too_large_for_a_job(api, *blob))),
        None => Ok(common),
    }
}

/// Whether a job has a reduce stage, and files besides the common one. Only a run would show whether
/// that stage reads them. `None` if the file list or the program is gone.
pub(super) async fn may_reduce_with_files(
    api: &Api,
    record: &JobRecord,
) -> Result<Option<bool>, ApiError> {
    let job = decode(record)?;
    if !job.files {
        return Ok(Some(false));
    }
    let list = api.store.file_list(job.common_sha256).await?;
    let (Some(list), Some(program)) = (list, api.store.job_program(record).await?) else {
        return Ok(None);
    };
    let manifest = Manifest::parse(&program.manifest).map_err(ApiError::internal)?;
    let has_others = list.files().iter().any(|file| file.path != COMMON_PATH);
    Ok(Some(has_others && manifest.reduce != Reduce::None))
}

/// Other uploads would get past the limit on blobs that nothing uses.
fn check_named<'a>(
    uploads: &BTreeMap<Digest, &[u8]>,
    named: impl Iterator<Item = &'a Digest>,
) -> Result<(), ApiError> {
    let mut unnamed: BTreeSet<&Digest> = uploads.keys().collect();
    for sha256 in named {
        unnamed.remove(sha256);
    }
    let Some(sha256) = unnamed.first() else {
        return Ok(());
    };
    let detail = format!("the blob {sha256} is neither an input nor a file of this job");
    Err(ApiError::field(ProblemCode::JobInvalid, "/blobs", detail))
}

async fn checked_chunks(
    api: &Api,
    job: &Job,
    uploads: &BTreeMap<Digest, &[u8]>,
) -> Result<Vec<Digest>, ApiError> {
    let (key, sha256) = (job.submitter_key, job.common_sha256);
    let list = if let Some(list) = uploads.get(&sha256) {
        FileList::decode(list).ok()
    } else if api.store.blob_is_owned(key, sha256).await? {
        api.store.file_list(sha256).await?
    } else {
        // The answer is the same whether another key has uploaded the list or nobody has.
        return Err(invalid(format!(
            "upload the file list first: PUT blobs/{sha256} with the key {key}"
        )));
    };
    let list = list.ok_or_else(|| invalid(format!("{sha256} is not a valid file list")))?;
    let fits = api.config.limits.check_files(list.bytes());
    fits.map_err(|over| not_offered(over.to_string()))?;
    if list.labelled_inputs() && matches!(job.input, Input::Range(_) | Input::Source { .. }) {
        return Err(invalid(
            "the file list says that inputs have labels: ranges and shared data have none",
        ));
    }
    Ok(list
        .chunks()
        .iter()
        .map(|chunk| Digest(chunk.sha256))
        .collect())
}
