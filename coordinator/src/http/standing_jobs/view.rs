//! View of a standing job with its newest runs, as everybody sees it.

use super::super::{Api, ApiError};
use crate::standing_jobs::writer::successor;
use crate::standing_jobs::{is_unpublished, version_of};
use crate::store::{JobRecord, StandingJobRecord, StandingJobStage};
use shared::api::standing_jobs::{
    MAX_SHOWN_RUNS, RunView, StandingJobProblem, StandingJobState, StandingJobStatus,
    StandingJobView,
};
use shared::ids::JobId;
use shared::standing_job::SignedStandingJob;
use std::collections::BTreeMap;

/// Newest versions among which the outputs of the shown runs are looked for. A run whose result was
/// corrected has several.
const VERSIONS: u32 = 50;

pub(in super::super) async fn view(
    api: &Api,
    record: StandingJobRecord,
) -> Result<StandingJobView, ApiError> {
    let signed = SignedStandingJob::read(&record.posted.signed).map_err(ApiError::internal)?;
    let limit = u32::try_from(MAX_SHOWN_RUNS).unwrap_or(u32::MAX);
    let runs = api.store.standing_runs(record.posted.id, limit).await?;
    let (mut state, mut problem) = (state(&record, runs.first()), record.problem.clone());
    if matches!(state, StandingJobState::Waiting | StandingJobState::Blocked)
        && let Some(newer) = successor(&api.store, &record).await?
    {
        let detail =
            format!("the newer standing job {newer} has taken over; cancel one of the two");
        // Released clients cannot read an answer with a new kind of problem.
        (state, problem) = (
            StandingJobState::Blocked,
            Some(StandingJobProblem::NotPublished { detail }),
        );
    }
    let published = published(api, record.posted.publishes.as_deref()).await?;
    let mut newest_runs = Vec::with_capacity(runs.len());
    for run in &runs {
        newest_runs.push(RunView {
            job_id: run.job.id,
            version: version_of(&api.store, run).await?,
            state: run.stage.state(),
            task_count: run.job.task_count,
            taken: run.reuse.as_ref().map_or(0, |reuse| reuse.taken),
            failed: run.failed,
            created_at_ms: run.job.created_at_ms,
            ended_at_ms: run.ended_at_ms,
            published: published.get(&run.job.id).copied(),
        });
    }
    let posted = record.posted;
    Ok(StandingJobView {
        standing_id: posted.id,
        submitter_key: posted.submitter_key,
        program: posted.program,
        reads: posted.reads,
        publishes: posted.publishes,
        state,
        problem,
        end: record.end,
        runs: record.runs,
        most_runs: signed.standing_job().runs,
        until_ms: signed.standing_job().until_ms,
        created_at_ms: posted.created_at_ms,
        priority: posted.priority,
        newest_runs,
        standing: posted.signed,
        refuses_wrong_input: posted.refuses_wrong_input,
    })
}

/// What the standing job does, without its runs.
pub(in super::super) async fn status(
    api: &Api,
    record: &StandingJobRecord,
) -> Result<StandingJobStatus, ApiError> {
    let runs = api.store.standing_runs(record.posted.id, 1).await?;
    Ok(StandingJobStatus {
        standing_id: record.posted.id,
        state: state(record, runs.first()),
        problem: record.problem.clone(),
        end: record.end,
    })
}

/// The versions of a source that jobs have made, by job. Of several the newest one counts.
async fn published(api: &Api, name: Option<&str>) -> Result<BTreeMap<JobId, u64>, ApiError> {
    let Some(name) = name else {
        return Ok(BTreeMap::new());
    };
    let newest = api.store.source_versions(name, None, VERSIONS).await?;
    let versions = newest.items.iter().rev();
    let made = versions.filter_map(|one| Some((one.source.made_by?, one.source.version)));
    Ok(made.collect())
}

/// What the standing job does. `newest` is its newest run.
fn state(standing: &StandingJobRecord, newest: Option<&JobRecord>) -> StandingJobState {
    match standing.stage {
        StandingJobStage::Uploading | StandingJobStage::Recording => {
            return StandingJobState::Recording;
        }
        StandingJobStage::Closing | StandingJobStage::Ended => return StandingJobState::Ended,
        StandingJobStage::Open => {}
    }
    let runs = newest.is_some_and(|run| !run.stage.state().has_ended());
    let publishes = newest.is_some_and(|run| is_unpublished(standing, run));
    if runs || (publishes && standing.problem.is_none()) {
        return StandingJobState::Running;
    }
    match &standing.problem {
        None
        | Some(
            StandingJobProblem::Failed { .. }
            | StandingJobProblem::RunUnfinished
            | StandingJobProblem::NoOutputs
            | StandingJobProblem::NotPublished { .. },
        ) => StandingJobState::Waiting,
        Some(
            StandingJobProblem::TooManyTasks { .. }
            | StandingJobProblem::ProgramWithdrawn
            | StandingJobProblem::NoVersion
            | StandingJobProblem::MayNotRead
            | StandingJobProblem::Submitter { .. }
            | StandingJobProblem::Unknown,
        ) => StandingJobState::Blocked,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::store::fixture::job;
    use crate::store::{JobStage, NewStandingJob, PublishedRun};
    use shared::api::jobs::Priority;
    use shared::ids::{Digest, StandingJobId};
    use shared::ledger::fixture::BEGAN;

    fn standing_job() -> StandingJobRecord {
        let run = job(1);
        StandingJobRecord {
            posted: NewStandingJob {
                id: StandingJobId([1; 32]),
                submitter_key: run.submitter_key,
                signed: Vec::new(),
                title: String::new(),
                program: run.program,
                reads: "logs".to_owned(),
                publishes: Some("counts".to_owned()),
                version: 0,
                created_at_ms: BEGAN,
                priority: Priority::Normal,
                refuses_wrong_input: false,
            },
            num: 1,
            stage: StandingJobStage::Open,
            runs: 1,
            last_version: 1,
            published: None,
            problem: None,
            end: None,
        }
    }

    fn run(stage: JobStage) -> JobRecord {
        JobRecord {
            deleted_at_ms: None,
            paused: None,
            job: job(1),
            num: 1,
            stage,
            reason: None,
            ended_at_ms: None,
            accepted: 1,
            stored: 1,
            failed: 0,
            votes: 2,
            dissent: 0,
            last_seq: 1,
            blobs_deleted: false,
            kept_at_ms: shared::ids::UnixMs(0),
            index: Some(1),
            done_index: None,
            end_reason: None,
            helpers_seq: 0,
            taken_back: 1,
            reuse: None,
            standing: Some(StandingJobId([1; 32])),
        }
    }

    #[test]
    fn a_standing_job_runs_until_the_outputs_are_published() {
        let complete = run(JobStage::Complete);
        let mut standing = standing_job();
        assert_eq!(state(&standing, None), StandingJobState::Waiting);
        let going = run(JobStage::Recording);
        assert_eq!(state(&standing, Some(&going)), StandingJobState::Running);
        assert_eq!(state(&standing, Some(&complete)), StandingJobState::Running);
        let published = |taken_back| PublishedRun {
            job: complete.job.id,
            version: 1,
            root: Digest::NONE,
            taken_back,
        };
        standing.published = Some(published(0));
        let corrected = state(&standing, Some(&complete));
        assert_eq!(
            corrected,
            StandingJobState::Running,
            "a result was corrected"
        );
        standing.published = Some(published(1));
        assert_eq!(state(&standing, Some(&complete)), StandingJobState::Waiting);
        let stopped = run(JobStage::Stopped);
        assert_eq!(state(&standing, Some(&stopped)), StandingJobState::Waiting);
    }

    #[test]
    fn only_what_keeps_the_next_run_from_beginning_blocks() {
        let mut standing = standing_job();
        let complete = run(JobStage::Complete);
        standing.problem = Some(StandingJobProblem::Failed { tasks: 1 });
        assert_eq!(state(&standing, Some(&complete)), StandingJobState::Waiting);
        standing.problem = Some(StandingJobProblem::NoVersion);
        assert_eq!(state(&standing, Some(&complete)), StandingJobState::Blocked);
        standing.stage = StandingJobStage::Ended;
        assert_eq!(state(&standing, Some(&complete)), StandingJobState::Ended);
    }
}
