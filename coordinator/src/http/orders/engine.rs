//! Runs standing jobs while their submitters are away (docs/spec/SOURCES.md section 6).
//!
//! Each round does the next step of every standing job. A step is one transaction, or can be
//! repeated. So a coordinator that is killed goes on where it was.

mod next_run;
mod publishing;

use super::super::Api;
use super::super::error::ApiError;
use super::begin::begin;
use super::version_of;
use crate::store::{JobRecord, OrderRecord, OrderStage};
use next_run::{Next, begin_next, start};
use publishing::{Attempts, Published, publish};
use shared::api::orders::{OrderEnd, OrderProblem};
use shared::api::problem::ProblemCode;
use shared::api::sources::SourceEvent;
use shared::ids::{JobId, OrderId};
use shared::order::SignedOrder;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

/// Time between two rounds while a standing job has not ended: nothing tells the engine that a run
/// is complete.
const EVERY: Duration = Duration::from_secs(2);
/// The same while there is none.
const IDLE: Duration = Duration::from_mins(1);

/// Runs standing jobs, and publishes their outputs. Never returns. A failure is logged, and the
/// next round tries again.
pub async fn run(api: Arc<Api>) {
    let mut news = api.store.source_news();
    let mut engine = Engine {
        api,
        memory: BTreeMap::new(),
        going: BTreeMap::new(),
    };
    loop {
        // Marked as seen before the store is read, so that news in between wake the engine again.
        news.borrow_and_update();
        let pause = if engine.round().await { EVERY } else { IDLE };
        tokio::select! {
            // The store keeps the channel open.
            _ = news.changed() => {}
            () = engine.api.order_news.until_woken() => {}
            () = tokio::time::sleep(pause) => {}
        }
    }
}

struct Engine {
    api: Arc<Api>,
    /// What was tried for each standing job.
    memory: BTreeMap<OrderId, Memory>,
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

impl Engine {
    /// Does the next step of each standing job. Returns whether there may soon be more to do.
    async fn round(&mut self) -> bool {
        let open = match self.api.store.orders_open().await {
            Ok(open) => open,
            Err(error) => {
                tracing::error!(%error, "standing jobs cannot be read; trying again");
                return true;
            }
        };
        let ids: BTreeSet<OrderId> = open.iter().map(|order| order.order.id).collect();
        self.memory.retain(|id, _| ids.contains(id));
        for order in &open {
            let id = order.order.id;
            let mut memory = self.memory.remove(&id).unwrap_or_default();
            let stepped = self.step(order, &mut memory.attempts).await;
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

    /// Does the first of these steps that is due: put the Order on the ledger, wait for the present
    /// run, publish its outputs, end the standing job, begin the next run.
    async fn step(&mut self, order: &OrderRecord, attempts: &mut Attempts) -> Result<(), ApiError> {
        let api = self.api.clone();
        let id = order.order.id;
        let signed = SignedOrder::read(&order.order.signed).map_err(ApiError::internal)?;
        let bounds = signed.order();
        // A wrong clock must not end it.
        let is_late = api.hub.time().now() >= bounds.until_ms;
        match order.stage {
            OrderStage::Uploading if !is_late => {
                begin(&api, order).await?;
                return Ok(());
            }
            OrderStage::Uploading | OrderStage::Open => {}
            OrderStage::Recording | OrderStage::Closing | OrderStage::Ended => return Ok(()),
        }
        let (mut problem, mut is_pending) = (None, false);
        let runs = api.store.order_runs(id, 1).await?;
        if let Some(run) = runs.first() {
            if !run.stage.state().has_ended() {
                self.going.insert(run.job.id, order.order.reads.clone());
                return set_problem(&api, order, start(&api, run).await?).await;
            }
            match publish(&api, order, &signed, run, attempts).await? {
                Published::Settled => {}
                Published::Later => return Ok(()),
                Published::Pending(why) => (problem, is_pending) = (Some(why), true),
                Published::Failed(why) => problem = Some(why),
            }
        }
        // Publish first, then end: nothing is published for a standing job that has ended.
        let is_used_up = order.runs >= bounds.runs;
        if is_used_up || is_late {
            set_problem(&api, order, problem).await?;
            if is_pending {
                return Ok(());
            }
            let end = if is_used_up {
                OrderEnd::Runs
            } else {
                OrderEnd::Until
            };
            api.store.order_end(&api.lease, id, end, None).await?;
            return Ok(());
        }
        match begin_next(&api, order, &signed).await? {
            Next::Nothing => {}
            Next::Begun(run) => {
                problem = None;
                self.going.insert(run.job.id, order.order.reads.clone());
                tell(&api, &order.order.reads, &run).await?;
            }
            Next::Blocked(why) => problem = Some(why),
        }
        set_problem(&api, order, problem).await
    }

    /// Tells readers of sources about runs that have ended.
    async fn tell_ends(&mut self) -> Result<(), ApiError> {
        let ids: Vec<JobId> = self.going.keys().copied().collect();
        let runs = self.api.store.jobs_by_id(&ids).await?;
        let ended = runs.values().filter(|run| run.stage.state().has_ended());
        for run in ended {
            if let Some(source) = self.going.get(&run.job.id) {
                tell(&self.api, source, run).await?;
            }
            self.going.remove(&run.job.id);
        }
        Ok(())
    }
}

/// Tells readers of a source that this run over it has begun or ended.
async fn tell(api: &Api, source: &str, run: &JobRecord) -> Result<(), ApiError> {
    let event = SourceEvent::Run {
        job_id: run.job.id,
        version: version_of(api, run).await?,
        state: run.stage.state(),
    };
    api.order_news.tell(source, event);
    Ok(())
}

async fn set_problem(
    api: &Api,
    order: &OrderRecord,
    problem: Option<OrderProblem>,
) -> Result<(), ApiError> {
    if problem != order.problem {
        let id = order.order.id;
        let set = api.store.order_problem(&api.lease, id, problem.as_ref());
        set.await?;
    }
    Ok(())
}

/// The words of a refusal that its submitter can do something about. Other errors are passed on:
/// the next round tries again.
fn words(error: ApiError) -> Result<String, ApiError> {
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

fn note_failure(id: OrderId, stepped: Result<(), ApiError>, has_failed: &mut bool) {
    match stepped {
        Ok(()) => *has_failed = false,
        Err(ApiError::Refused(refusal)) => {
            tracing::debug!(order.id = %id, "the standing job {id} waits: {}", refusal.detail);
        }
        Err(ApiError::Internal(error)) => {
            if !*has_failed {
                tracing::error!(order.id = %id, %error, "the standing job {id} cannot go on; trying again");
            }
            *has_failed = true;
        }
    }
}
