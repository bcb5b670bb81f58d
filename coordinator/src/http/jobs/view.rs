//! View of a recorded job for its submitter, from what the store and the hub know.

use super::super::{Api, ApiError, verdict};
use super::decode;
use crate::hub::JobLive;
use crate::store::{JobLinks, JobRecord, JobStage, ProgramRecord, SubsetRecord};
use shared::api::jobs::{Activity, JobReason, JobView, TaskCounts, WaitingReason};
use shared::ids::{DAY_MS, JobId, UnixMs};
use shared::job::Job;
use shared::ledger::entry::done::DoneReason;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Current progress of a job.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct TaskProgress {
    pub(super) tasks: TaskCounts,
    pub(super) activity: Activity,
}

/// Progress of a running job from the hub, of any other from its record.
pub(super) async fn task_progress(api: &Api, record: &JobRecord) -> Result<TaskProgress, ApiError> {
    if record.stage == JobStage::Running
        && let Some(live) = api.hub.job_live(record.job.id).await?
    {
        let JobLive { tasks, activity } = live;
        return Ok(TaskProgress {
            tasks: TaskCounts {
                accepted: tasks.accepted.saturating_sub(record.stored),
                stored: record.stored,
                ..tasks
            },
            activity,
        });
    }
    let waiting = match record.stage {
        JobStage::Uploading => {
            let missing = api.store.job_missing_total(record.job.id).await?;
            Some(WaitingReason::Inputs { missing })
        }
        stage => stage.waits_for_quorum().then(|| {
            if api.hub.is_blob_store_down() {
                WaitingReason::BLOB_STORE
            } else {
                WaitingReason::storage_quorum(api.hub.is_quorum_missing())
            }
        }),
    };
    Ok(TaskProgress {
        tasks: record.counts(),
        activity: Activity::basic(waiting, None),
    })
}

/// The complete view of a job.
pub(super) async fn view(api: &Api, record: JobRecord) -> Result<JobView, ApiError> {
    let id = record.job.id;
    let subsets = api.store.job_subsets(&[id]).await?.remove(&id);
    let status = program_status(api, &record.job.program).await?;
    let links = api.store.job_links(&[id]).await?.remove(&id);
    let related = (subsets.unwrap_or_default(), links.unwrap_or_default());
    view_with(api, record, related, status, true).await
}

/// The complete views of several jobs, in the same order. Programs and subset jobs are looked up
/// once for all of them.
pub(super) async fn views(api: &Api, records: Vec<JobRecord>) -> Result<Vec<JobView>, ApiError> {
    let ids: Vec<JobId> = records.iter().map(|record| record.job.id).collect();
    let mut subsets = api.store.job_subsets(&ids).await?;
    let mut links = api.store.job_links(&ids).await?;
    let mut programs: BTreeMap<String, ProgramStatus> = BTreeMap::new();
    let mut views = Vec::with_capacity(records.len());
    for record in records {
        let program = &record.job.program;
        let status = if let Some(known) = programs.get(program) {
            known.clone()
        } else {
            let status = program_status(api, program).await?;
            programs.insert(program.clone(), status.clone());
            status
        };
        let subsets = subsets.remove(&record.job.id).unwrap_or_default();
        let links = links.remove(&record.job.id).unwrap_or_default();
        views.push(view_with(api, record, (subsets, links), status, false).await?);
    }
    Ok(views)
}

async fn view_with(
    api: &Api,
    record: JobRecord,
    (subsets, links): (Vec<SubsetRecord>, JobLinks),
    program: ProgramStatus,
    is_awaited: bool,
) -> Result<JobView, ApiError> {
    let job = decode(&record)?;
    let progress = task_progress(api, &record).await?;
    let answers = api
        .store
        .job_answers(&record, program.own.as_deref())
        .await?;
    let policy_program = policy_program(api, &job).await?;
    let report = Box::pin(verdict::of_job(api, &record, is_awaited)).await?;
    let reason = reason(&record);
    let keep_ms = u64::from(api.config.limits.keep_days).saturating_mul(DAY_MS);
    let ended_at_ms = last_end(record.ended_at_ms, &subsets);
    let kept_until_ms = ended_at_ms.map(|ended| ended.max(record.kept_at_ms).plus(keep_ms));
    Ok(JobView {
        job_id: record.job.id,
        submitter_key: record.job.submitter_key,
        title: record.job.title,
        listing_title: links.listing_title,
        program: record.job.program,
        program_withdrawn: program.withdrawn(),
        program_newer: program.newer,
        args: job.arg_texts(),
        state: record.stage.state(),
        reason,
        waiting: progress.activity.waiting,
        tasks: progress.tasks,
        task_count: record.job.task_count,
        answers,
        trust: job.trust,
        policy: job.policy.to_string(),
        policy_program,
        priority: record.job.priority,
        limits: job.limits,
        votes: record.votes,
        dissent: record.dissent,
        created_at_ms: record.job.created_at_ms,
        ended_at_ms: record.ended_at_ms,
        deadline_ms: record.job.deadline_ms,
        kept_until_ms: record.deleted_at_ms.or(kept_until_ms),
        deleted_at_ms: record.deleted_at_ms,
        outputs_expired: record.blobs_deleted,
        inputs_shared: false,
        seconds_left: progress.activity.seconds_left,
        activity: record.ended_at_ms.is_none().then_some(progress.activity),
        standing: record.standing,
        doubts: report.doubts,
        verdict: Some(report.verdict),
        reuse: record.reuse,
        job: record.job.signed,
        leaves_sha256: record.job.leaves_sha256,
        parent: record.job.parent,
        subsets: subsets.into_iter().map(|subset| subset.id).collect(),
        project: links.project,
        corrects: links.corrects,
        corrections: links.corrections,
    })
}

/// The job's selection policy as `name@version`, if it is a program.
async fn policy_program(api: &Api, job: &Job) -> Result<Option<String>, ApiError> {
    let Some(policy) = job.policy.program() else {
        return Ok(None);
    };
    let (module, manifest) = (policy.module_sha256, policy.manifest_sha256);
    let record = api.store.program_by_hashes(module, manifest).await?;
    Ok(record.map(|record| format!("{}@{}", record.prog.name, record.prog.version)))
}

/// What submitters must know about a version of a program.
#[derive(Debug, Clone, Default)]
pub(super) struct ProgramStatus {
    /// Its publication, which says why it was withdrawn.
    own: Option<Arc<ProgramRecord>>,
    /// The highest version that takes jobs, if it is a higher one.
    pub(super) newer: Option<String>,
}

impl ProgramStatus {
    /// Why the version was withdrawn.
    pub(super) fn withdrawn(&self) -> Option<String> {
        self.own.as_ref()?.withdrawn.clone()
    }
}

pub(super) async fn program_status(api: &Api, program: &str) -> Result<ProgramStatus, ApiError> {
    let Some((name, version)) = program.split_once('@') else {
        return Ok(ProgramStatus::default());
    };
    let own = api.store.program_by_name(name, Some(version)).await?;
    let highest = api.store.program_highest_version(name).await?;
    let parsed = |version: &str| semver::Version::parse(version).ok();
    Ok(ProgramStatus {
        own: own.map(Arc::new),
        newer: highest.filter(|highest| parsed(highest) > parsed(version)),
    })
}

/// Why a job has ended, or does not go on while it is ending.
pub(super) fn reason(record: &JobRecord) -> Option<String> {
    if record.reason.is_some() {
        return record.reason.clone();
    }
    let ends_by = record.end_reason;
    let reason = match ends_by.filter(|_| record.stage == JobStage::Closing)? {
        DoneReason::Complete => return None,
        DoneReason::Cancelled => JobReason::Cancelling,
        DoneReason::Expired => JobReason::Expiring,
        DoneReason::Stopped => JobReason::Stopping,
    };
    Some(reason.words().to_owned())
}

/// When a job and all jobs that run its tasks again had ended; `None` while one of them has not.
/// Outputs are kept for some time after that.
fn last_end(ended: Option<UnixMs>, subsets: &[SubsetRecord]) -> Option<UnixMs> {
    let ends = subsets.iter().map(|subset| subset.ended_at_ms);
    ends.fold(ended, |last, end| Some(last?.max(end?)))
}
