//! Where the data of a version comes from: another source that it copies, or the job that made it.

use super::super::super::jobs::decode;
use super::super::super::{Api, ApiError};
use super::super::reading::{check_key, check_not_taken_down};
use super::contents::invalid;
use crate::store::{JobStage, WhichSource};
use shared::api::MAX_PAGE_SIZE;
use shared::ids::{JobId, SourceId};
use shared::job::leaf::Leaf;
use shared::source::{Source, empty_chunk};

/// Checks what a version says about its origin. `chunks` are its own.
pub(super) async fn check(api: &Api, source: &Source, chunks: &[Leaf]) -> Result<(), ApiError> {
    if let Some(original) = source.copy_of {
        check_original(api, source, original).await?;
    }
    if let Some(job) = source.made_by {
        check_job(api, source, job).await?;
        if outputs(api, job).await? != chunks {
            return Err(invalid(format!(
                "the chunks are not the outputs of job {job}"
            )));
        }
    }
    Ok(())
}

/// Only readers of a source can publish copies of it.
async fn check_original(api: &Api, source: &Source, original: SourceId) -> Result<(), ApiError> {
    let record = api.store.source_find(WhichSource::Id(original)).await?;
    let record = record.ok_or_else(|| {
        invalid(format!(
            "copy_of is {original}: no data with this version is published here"
        ))
    })?;
    if record.source.name == source.name {
        return Err(invalid(
            "copy_of names a version of the same source: a copy has a name of its own",
        ));
    }
    check_not_taken_down(&record)?;
    check_key(api, source.owner_key, &record).await
}

async fn check_job(api: &Api, source: &Source, id: JobId) -> Result<(), ApiError> {
    let record = api.store.job_get(id).await?;
    let record = record.filter(|record| record.job.submitter_key == source.owner_key);
    let record = record.ok_or_else(|| {
        invalid(format!(
            "made_by is {id}: the data's owner has no such job here"
        ))
    })?;
    // Readers would need its files to reduce the outputs, and jobs cannot read archives of files.
    if decode(&record)?.files {
        return Err(invalid(format!(
            "made_by is {id}: the outputs of a job with files cannot be published as shared data; save its results, and publish those"
        )));
    }
    let is_complete = record.stage == JobStage::Complete
        && record.accepted == record.job.task_count
        && record.done_index.is_some();
    if is_complete {
        return Ok(());
    }
    Err(invalid(format!(
        "made_by is {id}: this job has not ended, or not every task of it has a good output"
    )))
}

/// The accepted outputs of a job as the chunks of a version: those that are not empty, in the order
/// of the tasks. If all are empty, so is the version.
pub(in super::super::super) async fn outputs(api: &Api, job: JobId) -> Result<Vec<Leaf>, ApiError> {
    let (mut chunks, mut after) = (Vec::new(), None);
    loop {
        let page = api.store.decisions_after(job, after, MAX_PAGE_SIZE, false);
        let page = page.await?;
        let outputs = page.items.iter().filter_map(|decision| decision.outcome);
        let outputs = outputs.filter(|output| output.output_len > 0);
        chunks.extend(outputs.map(|output| Leaf::Chunk {
            sha256: output.output_sha256,
            len: output.output_len,
        }));
        after = page.next;
        if after.is_none() {
            break;
        }
    }
    if chunks.is_empty() {
        chunks.push(empty_chunk());
    }
    Ok(chunks)
}
