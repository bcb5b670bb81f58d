//! Feed of a job (`GET jobs/{id}/feed`): its state, results, doubts and proof on one stream, so that
//! the reader of a small job needs no other request. This file decides when an update is sent.

mod proof;
mod results;

use super::super::auth::{Caller, Reader};
use super::super::event_stream::{encode, failure, take_slot};
use super::super::extract::{Path, Query};
use super::super::{Api, ApiError};
use super::view::view;
use super::{doubts, own_job, progress, warnings};
use crate::store::JobRecord;
use axum::extract::State;
use axum::response::IntoResponse;
use axum::response::sse::{Event, Sse};
use futures_util::stream;
use results::NewResults;
use serde::Deserialize;
use server::slots::Slot;
use shared::api::PageQuery;
use shared::api::doubts::DoubtsPage;
use shared::api::feed::{JobUpdate, MAX_FEED_TASKS, Release};
use shared::api::problem::{Problem, ProblemCode};
use shared::ids::{Digest, JobId};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::watch;
use tokio::time::{Instant, timeout_at};

/// Longest time between two updates. Estimates and doubts change without waking the stream, and the
/// store must hear that often that the job has a reader.
const HEARTBEAT: Duration = Duration::from_secs(2);
/// A change waits at most this long after the previous update.
const LONGEST_REST: Duration = Duration::from_millis(200);
/// New results wait at most for this fraction of the stream's age. So those of a quick job come at
/// once, and those of a long one in batches.
const REST_DIVISOR: u32 = 8;
/// Tells nginx not to buffer the answer (`proxy_buffering` in the manual of `ngx_http_proxy_module`).
const UNBUFFERED: [(&str, &str); 1] = [("x-accel-buffering", "no")];

/// What the reader wants besides the state of the job.
#[derive(Debug, Clone, Copy, Deserialize, utoipa::IntoParams)]
#[into_params(parameter_in = Query)]
pub(in super::super) struct FeedQuery {
    /// When results are sent. If absent, none are.
    #[param(inline)]
    results: Option<Release>,
    /// SHA-256 of the text of the policy that you have pinned. If absent, no proof is sent.
    policy: Option<Digest>,
    /// Number of entries under the newest checkpoint that you know. It needs `policy`.
    known_size: Option<u64>,
    /// Whether each update also has the answer of `progress`.
    #[serde(default)]
    progress: bool,
}

/// The state, results and proof of a job, as server-sent events.
///
/// An update comes at once, after each change, and at least every two seconds. The stream ends after
/// the update in which the job has ended. A new stream begins with the first result again.
///
/// The feed is for small jobs, and leaves out what is large: all results of a job with more than
/// 2,000 tasks, all further ones once 256 KiB are due together, outputs of more than 64 KiB, and the
/// proof of more than 100 tasks. Get those from `results`, `blobs` and `proof`.
#[utoipa::path(get, path = "/api/v1/jobs/{id}/feed", tag = "jobs", params(("id" = JobId, Path), FeedQuery),
    responses(
    (status = 200, content_type = "text/event-stream", body = JobUpdate), (status = 400, body = Problem),
    (status = 404, body = Problem), (status = 429, body = Problem), (status = 503, body = Problem),
))]
pub(in super::super) async fn feed(
    State(api): State<Arc<Api>>,
    Reader(caller): Reader,
    Path(id): Path<JobId>,
    Query(query): Query<FeedQuery>,
) -> Result<impl IntoResponse, ApiError> {
    let opened_at = Instant::now();
    let record = own_job(&api, &caller, id).await?;
    if query.known_size.is_some() && query.policy.is_none() {
        let detail = "known_size is for the proof, which needs policy";
        return Err(ApiError::new(ProblemCode::InvalidRequest, detail));
    }

    let is_small = record.job.task_count <= MAX_FEED_TASKS;
    let feed = Feed {
        _slot: take_slot(&api, Some(caller.name()))?,
        changes: api.hub.subscribe(id).await?,
        results: NewResults::new(query.results.filter(|_| is_small)),
        api,
        caller,
        job: id,
        query,
        opened_at,
        last: None,
    };
    let events = stream::try_unfold(feed, async |mut feed| {
        let event = Box::pin(feed.next()).await;
        let event = event.map_err(|error| failure(&error))?;
        Ok::<_, axum::Error>(event.map(|event| (event, feed)))
    });
    Ok((UNBUFFERED, Sse::new(events)))
}

/// One reader's position in the feed of a job.
struct Feed {
    api: Arc<Api>,
    caller: Caller,
    job: JobId,
    query: FeedQuery,
    changes: watch::Receiver<u64>,
    results: NewResults,
    opened_at: Instant,
    /// When the last update was made, and what it said.
    last: Option<(Instant, Milestones)>,
    _slot: Slot<String>,
}

/// The part of a job's state that its reader waits for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Milestones {
    has_ended: bool,
    /// Number of tasks whose result this reader may hand out.
    results: u32,
}

impl Feed {
    /// Waits for the next update. `None` ends the stream.
    async fn next(&mut self) -> Result<Option<Event>, ApiError> {
        let Some((record, read_at)) = self.until_due().await? else {
            return Ok(None);
        };
        if self.caller.has_ended(&self.api).await? {
            return Ok(None);
        }

        let milestones = self.milestones(&record);
        let update = self.update(record, read_at).await?;
        self.last = Some((Instant::now(), milestones));
        encode("job.update", &update, None).map(Some)
    }

    /// Waits until an update is due. Returns the job, and when it was read. `None` after the job's
    /// end, and if the hub has stopped.
    async fn until_due(&mut self) -> Result<Option<(JobRecord, Instant)>, ApiError> {
        let Some((sent_at, sent)) = self.last else {
            return self.read_job().await;
        };
        if sent.has_ended {
            return Ok(None);
        }

        let mut due_at = sent_at + HEARTBEAT;
        loop {
            if let Ok(Err(_)) = timeout_at(due_at, self.changes.changed()).await {
                return Ok(None);
            }
            let Some((record, read_at)) = self.read_job().await? else {
                return Ok(None);
            };
            due_at = due_at.min(sent_at + self.rest(sent, &record));
            if read_at >= due_at {
                return Ok(Some((record, read_at)));
            }
        }
    }

    /// The least time between the update that was `sent` and one about `record`.
    fn rest(&self, sent: Milestones, record: &JobRecord) -> Duration {
        let now = self.milestones(record);
        let is_last = now.results == record.job.task_count;
        if now.has_ended || (now != sent && is_last && self.is_early()) {
            Duration::ZERO
        } else if now != sent {
            LONGEST_REST.min(self.opened_at.elapsed() / REST_DIVISOR)
        } else {
            LONGEST_REST
        }
    }

    async fn read_job(&mut self) -> Result<Option<(JobRecord, Instant)>, ApiError> {
        // Marked as seen before the store is read, so that a change in between wakes us again.
        self.changes.borrow_and_update();
        let read_at = Instant::now();
        let Some(record) = self.api.store.job_get(self.job).await? else {
            return Ok(None);
        };
        self.api.store.ledger_note_reader(&record);
        Ok(Some((record, read_at)))
    }

    fn is_early(&self) -> bool {
        self.query.results == Some(Release::BeforeBlock)
    }

    fn milestones(&self, record: &JobRecord) -> Milestones {
        let outputs = if self.is_early() {
            record.accepted
        } else {
            record.stored
        };
        Milestones {
            has_ended: record.stage.state().has_ended(),
            results: outputs.saturating_add(record.failed),
        }
    }

    /// The results are read after the record and before the verdict. So the reader has all results
    /// that the job counts, and the verdict covers them.
    async fn update(&mut self, record: JobRecord, read_at: Instant) -> Result<JobUpdate, ApiError> {
        let Milestones { has_ended, results } = self.milestones(&record);
        let has_all = has_ended || (self.is_early() && results == record.job.task_count);
        let results = self.results.read(&self.api, self.job).await?;

        // A reader who fetches results by itself must ask for doubts and the proof afterwards.
        let api = &*self.api;
        let is_fed = self.results.are_complete();
        let mut proof = None;
        if has_ended
            && is_fed
            && let Some(policy) = self.query.policy
        {
            proof = proof::of_job(api, &record, policy, self.query.known_size).await;
        }
        let mut doubts = None;
        if has_all && is_fed {
            doubts = only_page_of_doubts(api, &record).await?;
        }
        let mut warnings = None;
        if has_ended {
            warnings = Some(warnings::read(api, &record).await?);
        }

        let mut progress = None;
        if self.query.progress && has_ended {
            // No later update would replace an answer from before the end.
            progress = Some(progress::renewed(api, self.job).await?);
        } else if self.query.progress {
            progress = Some(progress::current(api, &record).await?);
        }

        let after = read_at.duration_since(self.opened_at);
        Ok(JobUpdate {
            after_ms: after.as_millis().try_into().unwrap_or(u64::MAX),
            job: view(api, record).await?,
            progress,
            results,
            doubts,
            warnings,
            proof,
        })
    }
}

/// `None` if the doubts need several pages.
async fn only_page_of_doubts(
    api: &Api,
    record: &JobRecord,
) -> Result<Option<DoubtsPage>, ApiError> {
    let page = doubts::read(api, record, &PageQuery::default(), true).await?;
    Ok(page.next_page_token.is_empty().then_some(page))
}
