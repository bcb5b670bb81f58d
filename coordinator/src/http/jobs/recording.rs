//! Records a signed job with the blobs that it uses: one that was posted, or a run of a standing
//! job. Checks the rules that need the database.

use super::super::blobs::put::lengths_of;
use super::super::ledger_features::require;
use super::super::quotas::{admit_job, check_chunks, lengths, reserve};
use super::super::sources::reading::{chunk_list, for_job};
use super::super::{Api, ApiError};
use super::check::{CheckedLeaves, invalid};
use super::correction::check_correction;
use super::files::check_files;
use super::manifest_check::{check_against_manifest, check_split};
use super::subset::{ParentInputs, check_subset};
use super::tell_hub;
use crate::store::{BlobRole, BlobUse, Enclosed, NewJob, ProgramRecord};
use shared::api::jobs::{CorrectedTasks, EarlierResult, Priority};
use shared::api::problem::ProblemCode;
use shared::ids::{Digest, JobId, SourceId, UnixMs};
use shared::job::leaf::{Leaf, decode_chunk_list};
use shared::job::{DEFAULT_DEADLINE_MS, Job, ReuseMode, SignedJob};
use shared::ledger::feature;
use shared::selection::PolicyManifest;
use std::collections::BTreeMap;
use std::num::NonZeroU32;

/// Maximum number of jobs of one key that have not ended.
const MAX_OPEN_JOBS: u64 = 1_000;

/// What a job is posted with, but does not sign.
#[derive(Debug)]
pub(in super::super) struct Unsigned<'a> {
    pub(in super::super) title: String,
    pub(in super::super) priority: Option<Priority>,
    pub(in super::super) input_from: &'a [EarlierResult],
    pub(in super::super) corrects: Option<&'a CorrectedTasks>,
    pub(in super::super) max_failures: Option<NonZeroU32>,
    /// Small blobs that the submitter uploads with the job.
    pub(in super::super) uploads: &'a BTreeMap<Digest, &'a [u8]>,
}

/// Records a job. A small one that lacks no input begins at once; any other is left uploading. `list`
/// has its leaves as they were posted.
pub(in super::super) async fn record_signed(
    api: &Api,
    signed: &SignedJob,
    unsigned: Unsigned<'_>,
    leaves: &CheckedLeaves,
    list: &[u8],
) -> Result<(), ApiError> {
    let job = signed.job();
    if job.reuse != ReuseMode::Never {
        require(api, feature::REUSE).await?;
    }
    let (parent, inherited) = match leaves {
        CheckedLeaves::Subset { parent, tasks } => {
            (Some(*parent), check_subset(api, job, *parent, tasks).await?)
        }
        CheckedLeaves::Source(source) => (None, check_source(api, job, *source).await?),
        CheckedLeaves::Chunks(_) | CheckedLeaves::Range => (None, ParentInputs::default()),
    };
    if let Some(corrected) = unsigned.corrects {
        check_correction(api, job, corrected).await?;
    }
    let program = offered_program(api, job).await?;
    check_policy(api, job).await?;
    let priority = match unsigned.priority {
        Some(chosen) => chosen,
        None => default_priority(api, parent).await?,
    };
    let inputs = match leaves {
        CheckedLeaves::Chunks(chunks) => chunks.as_slice(),
        CheckedLeaves::Range | CheckedLeaves::Subset { .. } | CheckedLeaves::Source(_) => &[],
    };
    let common = check_files(api, job, inputs, unsigned.uploads).await?;
    if api.store.jobs_open_of(job.submitter_key).await? >= MAX_OPEN_JOBS {
        let detail = format!(
            "this key has {MAX_OPEN_JOBS} jobs that have not ended; wait for some, or cancel them"
        );
        return Err(ApiError::later(ProblemCode::RateLimited, 60, detail));
    }
    let _posting = admit_job(api, job.submitter_key, job.task_count).await?;
    let uploads = lengths_of(unsigned.uploads);
    if matches!(leaves, CheckedLeaves::Chunks(_)) {
        let mut chunks = lengths(decode_chunk_list(list).map_err(ApiError::internal)?);
        chunks.insert(Digest::of(list), list.len() as u64);
        check_chunks(api, job.submitter_key, &chunks).await?;
    }
    let _reserved = if uploads.is_empty() {
        None
    } else {
        Some(reserve(api, job.submitter_key, &uploads).await?)
    };
    let now = api.clock.now();
    let leaves_sha256 = (!list.is_empty()).then(|| Digest::of(list));
    let blobs = blobs(common, leaves, &inherited, leaves_sha256);
    let has_deadline = job.deadline_ms != UnixMs(0);
    let new = NewJob {
        id: signed.id(),
        submitter_key: job.submitter_key,
        signed: signed.encode(),
        title: unsigned.title,
        program: format!("{}@{}", program.prog.name, program.prog.version),
        task_count: job.task_count,
        // A job over a source has the list of that version.
        leaves_sha256: leaves_sha256.or(inherited.leaves_sha256),
        parent,
        source: job.input.source().or(inherited.source),
        created_at_ms: now,
        deadline_ms: if has_deadline {
            job.deadline_ms
        } else {
            now.plus(DEFAULT_DEADLINE_MS)
        },
        lasts_ms: (!has_deadline).then_some(DEFAULT_DEADLINE_MS),
        priority,
    };
    api.store
        .stage_links_add(new.id, unsigned.input_from)
        .await?;
    if parent.is_some() {
        api.store.rerun_list_add(new.id, list).await?;
    }
    if let Some(corrected) = unsigned.corrects {
        api.store.correction_add(new.id, corrected).await?;
    }
    if let Some(max_failures) = unsigned.max_failures {
        api.store.failure_limit_add(new.id, max_failures).await?;
    }

    let enclosed = Enclosed {
        leaves: list,
        uploads: unsigned.uploads,
    };
    let trusted_now = api.hub.time().now();
    let posting = api
        .store
        .job_post(&api.lease, &new, &blobs, enclosed, trusted_now);
    if posting.await? {
        tell_hub(api, new.id).await;
    }
    Ok(())
}

/// A job that runs tasks of a `parent` again has its priority.
async fn default_priority(api: &Api, parent: Option<JobId>) -> Result<Priority, ApiError> {
    let Some(parent) = parent else {
        return Ok(Priority::Normal);
    };
    let record = api.store.job_get(parent).await?;
    Ok(record.map_or(Priority::Normal, |record| record.job.priority))
}

/// The program of a job. Fails unless it takes new jobs and the job fits its manifest.
pub(in super::super) async fn offered_program(
    api: &Api,
    job: &Job,
) -> Result<ProgramRecord, ApiError> {
    let program = offered(api, "program", job.module_sha256, job.manifest_sha256).await?;
    if PolicyManifest::is_policy(&program.manifest) {
        return Err(invalid(format!(
            "{}@{} is a selection policy, not a program for jobs",
            program.prog.name, program.prog.version
        )));
    }
    check_against_manifest(&program, job)?;
    Ok(program)
}

/// If the job's selection policy is a program, fails unless that is a policy that takes new jobs,
/// and all storage nodes know such jobs.
pub(in super::super) async fn check_policy(api: &Api, job: &Job) -> Result<(), ApiError> {
    let Some(policy) = job.policy.program() else {
        return Ok(());
    };
    let (module, manifest) = (policy.module_sha256, policy.manifest_sha256);
    let policy = offered(api, "selection policy", module, manifest).await?;
    if !PolicyManifest::is_policy(&policy.manifest) {
        return Err(invalid(format!(
            "{}@{} is a program for jobs, not a selection policy",
            policy.prog.name, policy.prog.version
        )));
    }
    require(api, feature::POLICIES).await
}

/// What is published with these hashes. Fails unless it takes new jobs. `what` is its role in the
/// job.
async fn offered(
    api: &Api,
    what: &str,
    module: Digest,
    manifest: Digest,
) -> Result<ProgramRecord, ApiError> {
    let program = api.store.program_by_hashes(module, manifest);
    let program = program.await?.ok_or_else(|| {
        let detail =
            format!("no {what} with module {module} and manifest {manifest} is published here");
        ApiError::field(ProblemCode::UnknownProgram, "/job", detail)
    })?;
    if let Some(rule) = &program.refused {
        let detail = format!(
            "{}@{} is not offered any more: the storage nodes refused it: {rule}",
            program.prog.name, program.prog.version
        );
        return Err(ApiError::field(ProblemCode::NotOffered, "/job", detail));
    }
    if let Some(reason) = &program.withdrawn {
        let detail = format!(
            "{}@{} was withdrawn and takes no new jobs: {reason}",
            program.prog.name, program.prog.version
        );
        return Err(ApiError::field(ProblemCode::NotOffered, "/job", detail));
    }
    Ok(program)
}

/// Checks that a job has the tasks of this version, and that its submitter may read it. Returns
/// what the tasks read.
async fn check_source(api: &Api, job: &Job, id: SourceId) -> Result<ParentInputs, ApiError> {
    let record = for_job(api, id, job.submitter_key).await?;
    let version = &record.source;
    if (job.task_count, job.input_root) != (version.chunk_count, version.root) {
        let detail = format!(
            "task_count and input_root are not those of {}@{}: its chunks are the tasks",
            version.name, version.version
        );
        return Err(ApiError::field(ProblemCode::JobInvalid, "/job", detail));
    }
    check_split(&offered_program(api, job).await?, job, version)?;
    let list = chunk_list(api, &record).await?;
    let chunks = decode_chunk_list(&list).map_err(ApiError::internal)?;
    Ok(ParentInputs {
        chunks: chunks.iter().filter_map(Leaf::input_sha256).collect(),
        leaves_sha256: record.leaves_sha256,
        source: Some(id),
    })
}

fn blobs(
    common: Vec<Digest>,
    own: &CheckedLeaves,
    inherited: &ParentInputs,
    leaves: Option<Digest>,
) -> Vec<BlobUse> {
    let blob = |role| move |sha256| BlobUse { sha256, role };
    let inputs = match own {
        CheckedLeaves::Chunks(chunks) => chunks.as_slice(),
        CheckedLeaves::Range | CheckedLeaves::Subset { .. } | CheckedLeaves::Source(_) => {
            &inherited.chunks
        }
    };
    let role = match inherited.source {
        Some(_) => BlobRole::OfSource,
        None => BlobRole::Input,
    };
    let inputs = inputs.iter().copied();
    inputs
        .map(blob(role))
        .chain(common.into_iter().map(blob(BlobRole::Common)))
        .chain(leaves.map(blob(BlobRole::Leaves)))
        .chain(inherited.leaves_sha256.map(blob(BlobRole::Leaves)))
        .collect()
}
