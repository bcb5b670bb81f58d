//! Checks the file list of a job or standing job, and the sizes of the uploads that it names.

use super::super::blobs::put::{max_input_bytes, too_large_for_a_job};
use super::super::ledger_features::require;
use super::super::{Api, ApiError};
use super::check::{invalid, not_offered};
use shared::ids::Digest;
use shared::job::{Input, Job};
use shared::ledger::feature;

/// Checks what the tasks read besides a source. `inputs` are the chunks that the job names. Returns
/// the blobs that all tasks can read.
pub(in super::super) async fn check_files(
    api: &Api,
    job: &Job,
    inputs: &[Digest],
) -> Result<Vec<Digest>, ApiError> {
    if job.needs_files_feature() {
        require(api, feature::FILES).await?;
    }
    let mut common = Vec::new();
    if job.files {
        common = checked_chunks(api, job).await?;
    }
    if !job.common_sha256.is_none() {
        common.push(job.common_sha256);
    }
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

async fn checked_chunks(api: &Api, job: &Job) -> Result<Vec<Digest>, ApiError> {
    let (key, sha256) = (job.submitter_key, job.common_sha256);
    // The answer is the same whether another key has uploaded the list or nobody has.
    if !api.store.blob_is_owned(key, sha256).await? {
        return Err(invalid(format!(
            "upload the file list first: PUT blobs/{sha256} with the key {key}"
        )));
    }
    let list = api.store.file_list(sha256).await?;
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
