//! Subset jobs, which run tasks of an earlier job again. Checks the rules of LEDGER.md section 2
//! that need the parent, and finds what the tasks read.

use super::super::sources::reading::readable_version;
use super::super::{Api, ApiError};
use super::check::invalid;
use super::decode;
use crate::store::JobRecord;
use shared::api::problem::ProblemCode;
use shared::crypto::codec::Reader;
use shared::ids::{Digest, JobId, SourceId};
use shared::job::Job;
use shared::job::leaf::Leaf;
use shared::job::subset::{self, MAX_SUBSETS, SubsetError};

/// What a subset job uses of its parent.
#[derive(Debug, Default)]
pub(super) struct ParentInputs {
    /// Blobs that the tasks read, in task order. Empty if the parent is a range.
    pub(super) chunks: Vec<Digest>,
    /// The parent's leaf list, which says what each task reads.
    pub(super) leaves_sha256: Option<Digest>,
    /// The version of a source that the tasks read.
    pub(super) source: Option<SourceId>,
}

/// Checks `job`, which runs `tasks` of `parent` again. The error names the first broken rule.
pub(super) async fn check_subset(
    api: &Api,
    job: &Job,
    parent: JobId,
    tasks: &[u32],
) -> Result<ParentInputs, ApiError> {
    let record = api.store.job_get(parent).await?;
    // The error is the same for another submitter's job and for one that does not exist.
    let record = record.filter(|record| record.job.submitter_key == job.submitter_key);
    let record = record.ok_or_else(|| {
        invalid(format!(
            "rule subset_parent: this key has no job {parent} here; a job can run tasks only of an earlier job of its own key"
        ))
    })?;
    subset::check(job, parent, &decode(&record)?, tasks).map_err(|rule| broken(&rule))?;
    check_recorded(&record)?;
    check_kept(&record)?;
    if let Some(source) = record.job.source {
        readable_version(api, source, job.submitter_key).await?;
    }
    check_count(api, parent).await?;
    chunks(api, &record, tasks).await
}

fn broken(rule: &SubsetError) -> ApiError {
    let detail = rule.to_string();
    match rule {
        SubsetError::Nested { .. } | SubsetError::Differs { .. } => invalid(detail),
        SubsetError::Order { .. } | SubsetError::Range { .. } | SubsetError::More { .. } => {
            ApiError::field(ProblemCode::LeavesMismatch, "/leaves", detail)
        }
    }
}

fn check_recorded(parent: &JobRecord) -> Result<(), ApiError> {
    if parent.is_recorded() {
        return Ok(());
    }
    Err(invalid(format!(
        "rule subset_parent: job {} is not on the ledger, because its inputs were never all there; upload them first, \
         or post the input as a new job",
        parent.job.id
    )))
}

fn check_kept(parent: &JobRecord) -> Result<(), ApiError> {
    if !parent.blobs_deleted {
        return Ok(());
    }
    let detail = format!(
        "the inputs of job {} were deleted some time after its end; post them again as a new job",
        parent.job.id
    );
    Err(ApiError::field(ProblemCode::JobEnded, "/job", detail))
}

async fn check_count(api: &Api, parent: JobId) -> Result<(), ApiError> {
    let subsets = api.store.job_subsets(&[parent]).await?;
    if subsets.get(&parent).map_or(0, Vec::len) < MAX_SUBSETS {
        return Ok(());
    }
    let detail = format!(
        "{MAX_SUBSETS} jobs run tasks of job {parent} again already, and no more are taken; post the input as a new job"
    );
    Err(ApiError::field(ProblemCode::NotOffered, "/job", detail))
}

async fn chunks(api: &Api, parent: &JobRecord, tasks: &[u32]) -> Result<ParentInputs, ApiError> {
    let Some(sha256) = parent.job.leaves_sha256 else {
        return Ok(ParentInputs::default());
    };
    let len = u64::from(parent.job.task_count).saturating_mul(Leaf::CHUNK_LEN as u64);
    let list = api.store.blob_bytes(sha256, len).await?;
    let list = list.ok_or_else(|| ApiError::internal(LeavesGone(parent.job.id)))?;
    // Storing the list again makes it young, so that it is not deleted before the new job refers to
    // it.
    api.store.blob_put(&list, api.clock.now()).await?;
    let mut chunks = Vec::with_capacity(tasks.len());
    for task in tasks {
        let at = usize::try_from(*task).unwrap_or(usize::MAX);
        let leaf = list.as_chunks::<{ Leaf::CHUNK_LEN }>().0.get(at);
        let leaf = leaf.ok_or_else(|| ApiError::internal(LeavesGone(parent.job.id)))?;
        let leaf = Leaf::decode_chunk(&mut Reader::new(leaf)).map_err(ApiError::internal)?;
        if let Leaf::Chunk { sha256, .. } = leaf {
            chunks.push(sha256);
        }
    }
    Ok(ParentInputs {
        chunks,
        leaves_sha256: Some(sha256),
        source: parent.job.source,
    })
}

/// The store has lost a leaf list that was stored with its job.
#[derive(Debug, thiserror::Error)]
#[error("the leaf list of job {0} is not in the store")]
struct LeavesGone(JobId);
