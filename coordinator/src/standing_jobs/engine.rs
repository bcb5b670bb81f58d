//! The loop over all standing jobs that have not ended.
//!
//! Each round does the next step of every standing job. A step is one transaction, or can be
//! repeated. So a coordinator that is killed goes on where it was.
//!
//! A standing job passes through the stages of [`StandingJobStage`]. While it is open, it waits for
//! its current run, publishes the outputs, and then begins the next run or ends. A failed step is
//! tried again in the next round, and the other standing jobs continue.

use super::next_run::{Next, begin_next, start};
use super::publishing::{Attempts, Published, publish};
use super::{Admission, Context, version_of};
use crate::store::{JobRecord, StandingJobRecord, StandingJobStage};
use server::problem::ApiError;
use shared::api::problem::ProblemCode;
use shared::api::sources::SourceEvent;
use shared::api::standing_jobs::{StandingJobEnd, StandingJobProblem};
use shared::ids::{JobId, StandingJobId};
use shared::standing_job::SignedStandingJob;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

/// Time between two rounds while a standing job has not ended: nothing tells the engine that a run
/// is complete.
const EVERY: Duration = Duration::from_secs(2);
/// The same while there is none.
const IDLE: Duration = Duration::from_mins(1);

/// Runs standing jobs, and publishes their outputs. Never returns. A failure is logged, and the
/// next round tries again.
pub(crate) async fn run(cx: &Context<'_, impl Admission>) {
    let mut changes = cx.store.source_changes();
    let mut engine = Engine {
        cx,
        memory: BTreeMap::new(),
        going: BTreeMap::new(),
    };
    loop {
        // Marked as seen before the store is read, so that a later change wakes the engine.
        changes.borrow_and_update();
        let pause = if engine.round().await { EVERY } else { IDLE };
        tokio::select! {
            // The store keeps the channel open.
            _ = changes.changed() => {}
            () = cx.events.until_woken() => {}
            () = tokio::time::sleep(pause) => {}
        }
    }
}

struct Engine<'a, I> {
    cx: &'a Context<'a, I>,
    /// What was tried for each standing job.
    memory: BTreeMap<StandingJobId, Memory>,
    /// Runs that have not ended, and the names of the sources that they read.
    going: BTreeMap<JobId, String>,
}

/// What need not outlive this process.
#[derive(Debug, Default)]
struct Memory {
    attempts: Attempts,
    /// Whether its last step failed. Only the first of several failures is logged.
    has_failed: bool,
}

impl<I: Admission> Engine<'_, I> {
    /// Does the next step of each standing job. Returns whether there may soon be more to do.
    async fn round(&mut self) -> bool {
        let open = match self.cx.store.standing_jobs_open().await {
            Ok(open) => open,
            Err(error) => {
                tracing::error!(%error, "standing jobs cannot be read; trying again");
                return true;
            }
        };
        let ids: BTreeSet<StandingJobId> = open.iter().map(|standing| standing.posted.id).collect();
        self.memory.retain(|id, _| ids.contains(id));
        for standing in &open {
            let id = standing.posted.id;
            let mut memory = self.memory.remove(&id).unwrap_or_default();
            let stepped = self.step(standing, &mut memory.attempts).await;
            note_failure(id, stepped, &mut memory.has_failed);
            self.memory.insert(id, memory);
        }
        if let Err(error) = self.tell_ends().await {
            tracing::warn!(
                ?error,
                "readers do not hear that a run has ended; trying again"
            );
        }
        !open.is_empty() || !self.going.is_empty()
    }

    /// Does the first of these steps that is due: put the standing job on the ledger, wait for the
    /// present run, publish its outputs, end the standing job, begin the next run.
    async fn step(
        &mut self,
        standing: &StandingJobRecord,
        attempts: &mut Attempts,
    ) -> Result<(), ApiError> {
        let cx = self.cx;
        let id = standing.posted.id;
        let signed =
            SignedStandingJob::read(&standing.posted.signed).map_err(ApiError::internal)?;
        let bounds = signed.standing_job();
        // A wrong clock must not end it.
        let is_late = cx.hub.time().now() >= bounds.until_ms;
        match standing.stage {
            StandingJobStage::Uploading if !is_late => {
                cx.admission.begin_standing(standing).await?;
                return Ok(());
            }
            StandingJobStage::Uploading | StandingJobStage::Open => {}
            StandingJobStage::Recording | StandingJobStage::Closing | StandingJobStage::Ended => {
                return Ok(());
            }
        }
        let (mut problem, mut is_pending) = (None, false);
        let runs = cx.store.standing_runs(id, 1).await?;
        if let Some(run) = runs.first() {
            if !run.stage.state().has_ended() {
                self.going.insert(run.job.id, standing.posted.reads.clone());
                return set_problem(cx, standing, start(cx, run).await?).await;
            }
            match publish(cx, standing, &signed, run, attempts).await? {
                Published::Settled => {}
                Published::Later => return Ok(()),
                Published::Pending(why) => (problem, is_pending) = (Some(why), true),
                Published::Failed(why) => problem = Some(why),
            }
        }
        // Publish first, then end: nothing is published for a standing job that has ended.
        let is_used_up = standing.runs >= bounds.runs;
        if is_used_up || is_late {
            set_problem(cx, standing, problem).await?;
            if is_pending {
                return Ok(());
            }
            let end = if is_used_up {
                StandingJobEnd::Runs
            } else {
                StandingJobEnd::Until
            };
            cx.store.standing_end(cx.lease, id, end, None).await?;
            return Ok(());
        }
        match begin_next(cx, standing, &signed).await? {
            Next::Nothing => {}
            Next::Begun(run) => {
                problem = None;
                self.going.insert(run.job.id, standing.posted.reads.clone());
                tell(cx, &standing.posted.reads, &run).await?;
            }
            Next::Blocked(why) => problem = Some(why),
        }
        set_problem(cx, standing, problem).await
    }

    /// Tells readers of sources about runs that have ended.
    async fn tell_ends(&mut self) -> Result<(), ApiError> {
        let ids: Vec<JobId> = self.going.keys().copied().collect();
        let runs = self.cx.store.jobs_by_id(&ids).await?;
        let ended = runs.values().filter(|run| run.stage.state().has_ended());
        for run in ended {
            if let Some(source) = self.going.get(&run.job.id) {
                tell(self.cx, source, run).await?;
            }
            self.going.remove(&run.job.id);
        }
        Ok(())
    }
}

/// Tells readers of a source that this run over it has begun or ended.
async fn tell(
    cx: &Context<'_, impl Admission>,
    source: &str,
    run: &JobRecord,
) -> Result<(), ApiError> {
    let event = SourceEvent::Run {
        job_id: run.job.id,
        version: version_of(cx.store, run).await?,
        state: run.stage.state(),
    };
    cx.events.tell(source, event);
    Ok(())
}

async fn set_problem(
    cx: &Context<'_, impl Admission>,
    standing: &StandingJobRecord,
    problem: Option<StandingJobProblem>,
) -> Result<(), ApiError> {
    if problem != standing.problem {
        let id = standing.posted.id;
        let set = cx.store.standing_problem(cx.lease, id, problem.as_ref());
        set.await?;
    }
    Ok(())
}

/// The words of a refusal that its submitter can do something about. Other errors are passed on:
/// the next round tries again.
pub(super) fn words(error: ApiError) -> Result<String, ApiError> {
    let is_temporary = |code| {
        matches!(
            code,
            ProblemCode::Busy
                | ProblemCode::NotLeader
                | ProblemCode::Draining
                // The owner has just published another version.
                | ProblemCode::VersionTaken
        )
    };
    match error {
        ApiError::Refused(refusal) if !is_temporary(refusal.code) => Ok(refusal.detail),
        error => Err(error),
    }
}

fn note_failure(id: StandingJobId, stepped: Result<(), ApiError>, has_failed: &mut bool) {
    match stepped {
        Ok(()) => *has_failed = false,
        Err(ApiError::Refused(refusal)) => {
            tracing::debug!(order.id = %id, "the standing job {id} waits: {}", refusal.detail);
        }
        Err(ApiError::Internal(error)) => {
            if !*has_failed {
                tracing::error!(order.id = %id, %error, "the standing job {id} cannot continue; trying again");
            }
            *has_failed = true;
        }
    }
}
