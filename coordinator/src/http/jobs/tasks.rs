//! Tasks of a job (`GET jobs/{id}/tasks` and `tasks/{task}`): decided ones from their ledger
//! entries, open ones from the hub. `GET tasks/{task}/log` has what their guests wrote to stderr.

use super::super::auth::Reader;
use super::super::extract::{Path, Query};
use super::super::verdict::{self, header::VerdictHeader};
use super::super::{Api, ApiError, cursor};
use super::{decode, own_job};
use crate::store::{DecisionRecord, JobRecord};
use axum::Json;
use axum::extract::State;
use serde::Deserialize;
use shared::api::disputes::Dispute;
use shared::api::jobs::{SeatView, TaskLog, TaskLogEntry, TaskState, TaskView};
use shared::api::problem::Problem;
use shared::api::verdict::Level;
use shared::api::{Page, PageQuery};
use shared::crypto::codec::Canonical as _;
use shared::ids::{JobId, NodeKey, UnixMs};
use shared::job::Job;
use shared::vote::cert::{Cert, SeatVote};
use shared::vote::fail::Fail;
use shared::vote::outcome::Outcome;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Filter by state.
#[derive(Debug, Deserialize, utoipa::IntoParams)]
pub(in super::super) struct TaskFilter {
    /// `failed`: only tasks without a good answer. If absent, all tasks.
    #[param(inline)]
    state: Option<OnlyFailed>,
}

#[derive(Debug, Clone, Copy, Deserialize, utoipa::ToSchema)]
#[serde(rename_all = "snake_case")]
enum OnlyFailed {
    Failed,
}

/// The tasks of a job, in order.
#[utoipa::path(get, path = "/api/v1/jobs/{id}/tasks", tag = "jobs", params(("id" = JobId, Path), PageQuery, TaskFilter),
    responses((status = 200, body = Page<TaskView>), (status = 404, body = Problem)))]
pub(in super::super) async fn tasks(
    State(api): State<Arc<Api>>,
    Reader(caller): Reader,
    Path(id): Path<JobId>,
    Query(query): Query<PageQuery>,
    Query(filter): Query<TaskFilter>,
) -> Result<Json<Page<TaskView>>, ApiError> {
    let record = own_job(&api, &caller, id).await?;
    let after = cursor::read(&query)?;
    let (items, next) = match filter.state {
        Some(OnlyFailed::Failed) => failed(&api, id, after, query.size()).await?,
        None => all(&api, &record, after, query.size()).await?,
    };
    Ok(Json(Page {
        items,
        next_page_token: next.as_ref().map_or_default(cursor::write),
    }))
}

/// One task.
#[utoipa::path(get, path = "/api/v1/jobs/{id}/tasks/{task}", tag = "jobs",
    params(("id" = JobId, Path), ("task" = u32, Path)),
    responses((status = 200, body = TaskView,
        headers(("manyhands-verdict" = Level, description = "The level of the server's verdict on the job's result"))), (status = 404, body = Problem)))]
pub(in super::super) async fn task(
    State(api): State<Arc<Api>>,
    Reader(caller): Reader,
    Path((id, task)): Path<(JobId, u32)>,
) -> Result<(VerdictHeader, Json<TaskView>), ApiError> {
    let record = own_job(&api, &caller, id).await?;
    if task >= record.job.task_count {
        return Err(ApiError::not_found("task"));
    }
    let decision = api.store.decision_get(id, task).await?;
    let mut view = match &decision {
        Some(decision) => decided(decision)?,
        None => open(&api, &decode(&record)?, id, task).await?,
    };
    let decided_at = decision.map(|decision| decision.decided_at_ms);
    view.disputes = disputes(&api, id, task, decided_at).await?;
    Ok((verdict::header::for_job(&api, &record).await?, Json(view)))
}

type Tasks = (Vec<TaskView>, Option<u32>);

async fn failed(api: &Api, id: JobId, after: Option<u32>, limit: u32) -> Result<Tasks, ApiError> {
    let page = api.store.failures_after(id, after, limit).await?;
    let views = page.items.iter().map(decided);
    Ok((views.collect::<Result<_, _>>()?, page.next))
}

async fn all(
    api: &Api,
    record: &JobRecord,
    after: Option<u32>,
    limit: u32,
) -> Result<Tasks, ApiError> {
    let id = record.job.id;
    let job = decode(record)?;
    let page = api.store.decisions_after(id, after, limit, false).await?;
    let decisions = page.items.into_iter().map(|one| (one.task, one));
    let decisions: BTreeMap<u32, DecisionRecord> = decisions.collect();
    let first = after.map_or(0, |after| after.saturating_add(1));
    let end = first.saturating_add(limit).min(record.job.task_count);
    let mut items = Vec::new();
    for task in first..end {
        items.push(match decisions.get(&task) {
            Some(decision) => decided(decision)?,
            None => open(api, &job, id, task).await?,
        });
    }
    let next = (end < record.job.task_count).then(|| end.saturating_sub(1));
    Ok((items, next))
}

/// An undecided task as the hub knows it. In a job that does not run, no seat is taken.
async fn open(api: &Api, job: &Job, id: JobId, task: u32) -> Result<TaskView, ApiError> {
    let live = api.hub.task_live(id, task).await?;
    Ok(live.unwrap_or(TaskView {
        task,
        state: TaskState::Waiting,
        attempt: 1,
        chosen: job.trust,
        outcome: None,
        relaxed: 0,
        seats: Vec::new(),
        running_since_ms: None,
        failure: None,
        disputes: Vec::new(),
    }))
}

fn decided(decision: &DecisionRecord) -> Result<TaskView, ApiError> {
    let (chosen, seats) = if decision.outcome.is_some() {
        let (_, cert) = Cert::decode(&decision.entry).map_err(ApiError::internal)?;
        let votes = cert.votes();
        let seats = votes.map(|(vote, outcome)| seat(vote, outcome, Some(&cert.outcome)));
        (cert.chosen, seats.collect())
    } else {
        let (_, fail) = Fail::decode(&decision.entry).map_err(ApiError::internal)?;
        let votes = fail.votes.iter();
        let seats: Vec<_> = votes
            .map(|one| seat(&one.vote, one.outcome, None))
            .collect();
        (u8::try_from(seats.len()).unwrap_or(u8::MAX), seats)
    };
    Ok(TaskView {
        task: decision.task,
        state: match decision.outcome {
            Some(_) if decision.index.is_some() => TaskState::Stored,
            Some(_) => TaskState::Accepted,
            None => TaskState::Failed,
        },
        attempt: decision.attempt,
        chosen,
        outcome: decision.outcome,
        relaxed: decision.relaxed,
        seats,
        running_since_ms: None,
        failure: decision.failure.clone(),
        disputes: Vec::new(),
    })
}

fn seat(vote: &SeatVote, outcome: Outcome, verdict: Option<&Outcome>) -> SeatView {
    SeatView {
        seat: vote.seat,
        attempt: vote.attempt,
        node_key: vote.node_key,
        voted: true,
        outcome: Some(outcome),
        agrees: verdict.map(|verdict| *verdict == outcome),
        is_test: false,
        engine: String::new(),
        ran_ms: None,
    }
}

/// What the guests of one task wrote to stderr.
///
/// There is one entry for each vote that came with text. The texts are not verified.
#[utoipa::path(get, path = "/api/v1/jobs/{id}/tasks/{task}/log", tag = "jobs",
    params(("id" = JobId, Path), ("task" = u32, Path)),
    responses((status = 200, body = TaskLog), (status = 404, body = Problem)))]
pub(in super::super) async fn log(
    State(api): State<Arc<Api>>,
    Reader(caller): Reader,
    Path((id, task)): Path<(JobId, u32)>,
) -> Result<Json<TaskLog>, ApiError> {
    let record = own_job(&api, &caller, id).await?;
    if task >= record.job.task_count {
        return Err(ApiError::not_found("task"));
    }
    let entries = api.store.task_logs(id, task).await?;
    let entries = entries.into_iter().map(|entry| TaskLogEntry {
        node_key: entry.node_key,
        attempt: entry.attempt,
        seat: entry.seat,
        outcome: entry.outcome,
        stderr: String::from_utf8_lossy(&entry.stderr).into_owned(),
    });
    let entries = entries.collect();
    Ok(Json(TaskLog { task, entries }))
}

/// The disputes of a task, oldest first. `decided_at` is the time of the decision that counts, if
/// there is one.
async fn disputes(
    api: &Api,
    job: JobId,
    task: u32,
    decided_at: Option<UnixMs>,
) -> Result<Vec<Dispute>, ApiError> {
    let mut disputes = api.store.disputes(job, task).await?;
    for (at, entry) in api.store.void_certificates(job, task).await? {
        if disputes.iter().all(|dispute| dispute.decided_at_ms != at) {
            let (_, cert) = Cert::decode(&entry).map_err(ApiError::internal)?;
            disputes.push(unanimous(at, &cert));
        }
    }
    disputes.sort_by_key(|dispute| dispute.decided_at_ms);
    let mut engines = BTreeMap::new();
    for dispute in &mut disputes {
        dispute.void = decided_at != Some(dispute.decided_at_ms);
        for vote in &mut dispute.votes {
            vote.engine = engine(api, &mut engines, vote.node_key).await?;
        }
    }
    Ok(disputes)
}

/// The dispute for a void certificate on which all votes agreed. Only the certificate itself is
/// known of it.
fn unanimous(decided_at_ms: UnixMs, cert: &Cert) -> Dispute {
    let votes = cert.votes();
    let votes = votes.map(|(vote, outcome)| seat(vote, outcome, Some(&cert.outcome)));
    Dispute {
        decided_at_ms,
        accepted: Some(cert.outcome),
        referee: None,
        void: true,
        votes: votes.collect(),
        outputs: Vec::new(),
    }
}

/// The engine that a node reports. `known` caches the answers.
async fn engine(
    api: &Api,
    known: &mut BTreeMap<NodeKey, String>,
    key: NodeKey,
) -> Result<String, ApiError> {
    if let Some(engine) = known.get(&key) {
        return Ok(engine.clone());
    }
    let node = api.store.node_get(key).await?;
    let engine = node.map_or_else(String::new, |node| node.engine);
    known.insert(key, engine.clone());
    Ok(engine)
}
