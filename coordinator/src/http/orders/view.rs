//! View of a standing job with its newest runs, as everybody sees it.

use super::super::Api;
use super::super::error::ApiError;
use crate::standing_jobs::writer::successor;
use crate::standing_jobs::{is_unpublished, version_of};
use crate::store::{JobRecord, OrderRecord, OrderStage};
use shared::api::orders::{
    MAX_SHOWN_RUNS, OrderProblem, OrderState, OrderStatus, OrderView, RunView,
};
use shared::ids::JobId;
use shared::order::SignedOrder;
use std::collections::BTreeMap;

/// Newest versions among which the outputs of the shown runs are looked for. A run whose result was
/// corrected has several.
const VERSIONS: u32 = 50;

pub(in super::super) async fn view(api: &Api, record: OrderRecord) -> Result<OrderView, ApiError> {
    let signed = SignedOrder::read(&record.order.signed).map_err(ApiError::internal)?;
    let limit = u32::try_from(MAX_SHOWN_RUNS).unwrap_or(u32::MAX);
    let runs = api.store.order_runs(record.order.id, limit).await?;
    let (mut state, mut problem) = (state(&record, runs.first()), record.problem.clone());
    if matches!(state, OrderState::Waiting | OrderState::Blocked)
        && let Some(newer) = successor(&api.store, &record).await?
    {
        let detail =
            format!("the newer standing job {newer} has taken over; cancel one of the two");
        // Released clients cannot read an answer with a new kind of problem.
        (state, problem) = (
            OrderState::Blocked,
            Some(OrderProblem::NotPublished { detail }),
        );
    }
    let published = published(api, record.order.publishes.as_deref()).await?;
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
    let order = record.order;
    Ok(OrderView {
        order_id: order.id,
        submitter_key: order.submitter_key,
        program: order.program,
        reads: order.reads,
        publishes: order.publishes,
        state,
        problem,
        end: record.end,
        runs: record.runs,
        most_runs: signed.order().runs,
        until_ms: signed.order().until_ms,
        created_at_ms: order.created_at_ms,
        newest_runs,
        order: order.signed,
    })
}

/// What the standing job does, without its runs.
pub(in super::super) async fn status(
    api: &Api,
    record: &OrderRecord,
) -> Result<OrderStatus, ApiError> {
    let runs = api.store.order_runs(record.order.id, 1).await?;
    Ok(OrderStatus {
        order_id: record.order.id,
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
fn state(order: &OrderRecord, newest: Option<&JobRecord>) -> OrderState {
    match order.stage {
        OrderStage::Uploading | OrderStage::Recording => return OrderState::Recording,
        OrderStage::Closing | OrderStage::Ended => return OrderState::Ended,
        OrderStage::Open => {}
    }
    let runs = newest.is_some_and(|run| !run.stage.state().has_ended());
    let publishes = newest.is_some_and(|run| is_unpublished(order, run));
    if runs || (publishes && order.problem.is_none()) {
        return OrderState::Running;
    }
    match &order.problem {
        None
        | Some(
            OrderProblem::Failed { .. }
            | OrderProblem::RunUnfinished
            | OrderProblem::NoOutputs
            | OrderProblem::NotPublished { .. },
        ) => OrderState::Waiting,
        Some(
            OrderProblem::TooManyTasks { .. }
            | OrderProblem::ProgramWithdrawn
            | OrderProblem::NoVersion
            | OrderProblem::MayNotRead
            | OrderProblem::Submitter { .. },
        ) => OrderState::Blocked,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::store::fixture::job;
    use crate::store::{JobStage, NewOrder, PublishedRun};
    use shared::ids::{Digest, OrderId};
    use shared::ledger::fixture::BEGAN;

    fn order() -> OrderRecord {
        let run = job(1);
        OrderRecord {
            order: NewOrder {
                id: OrderId([1; 32]),
                submitter_key: run.submitter_key,
                signed: Vec::new(),
                title: String::new(),
                program: run.program,
                reads: "logs".to_owned(),
                publishes: Some("counts".to_owned()),
                version: 0,
                created_at_ms: BEGAN,
            },
            num: 1,
            stage: OrderStage::Open,
            runs: 1,
            last_version: 1,
            published: None,
            problem: None,
            end: None,
        }
    }

    fn run(stage: JobStage) -> JobRecord {
        JobRecord {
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
            index: Some(1),
            done_index: None,
            end_reason: None,
            helpers_seq: 0,
            taken_back: 1,
            reuse: None,
            order: Some(OrderId([1; 32])),
        }
    }

    #[test]
    fn a_standing_job_runs_until_the_outputs_are_published() {
        let complete = run(JobStage::Complete);
        let mut order = order();
        assert_eq!(state(&order, None), OrderState::Waiting);
        let going = run(JobStage::Recording);
        assert_eq!(state(&order, Some(&going)), OrderState::Running);
        assert_eq!(state(&order, Some(&complete)), OrderState::Running);
        let published = |taken_back| PublishedRun {
            job: complete.job.id,
            version: 1,
            root: Digest::NONE,
            taken_back,
        };
        order.published = Some(published(0));
        let corrected = state(&order, Some(&complete));
        assert_eq!(corrected, OrderState::Running, "a result was corrected");
        order.published = Some(published(1));
        assert_eq!(state(&order, Some(&complete)), OrderState::Waiting);
        let stopped = run(JobStage::Stopped);
        assert_eq!(state(&order, Some(&stopped)), OrderState::Waiting);
    }

    #[test]
    fn only_what_keeps_the_next_run_from_beginning_blocks() {
        let mut order = order();
        let complete = run(JobStage::Complete);
        order.problem = Some(OrderProblem::Failed { tasks: 1 });
        assert_eq!(state(&order, Some(&complete)), OrderState::Waiting);
        order.problem = Some(OrderProblem::NoVersion);
        assert_eq!(state(&order, Some(&complete)), OrderState::Blocked);
        order.stage = OrderStage::Ended;
        assert_eq!(state(&order, Some(&complete)), OrderState::Ended);
    }
}
