//! Event stream of a job (`GET jobs/{id}/events`), from `Last-Event-ID` on.
//!
//! The store has the events in order; the hub only wakes the stream. Events without an id describe
//! the current state.

use super::super::auth::{Caller, Reader};
use super::super::event_stream::{BATCH, encode, failure, keep_alive, last_event_id, take_slot};
use super::super::extract::Path;
use super::super::{Api, ApiError};
use super::own_job;
use super::view::{ProgramStatus, program_status, task_progress};
use axum::extract::State;
use axum::http::HeaderMap;
use axum::response::sse::{Event, Sse};
use futures_util::stream::{self, Stream};
use server::slots::Slot;
use shared::api::events::JobEvent;
use shared::api::jobs::WaitingReason;
use shared::api::problem::Problem;
use shared::ids::JobId;
use std::collections::VecDeque;
use std::sync::Arc;
use tokio::sync::watch;

/// The events of a job, as server-sent events.
///
/// First comes the job's current state, then the events after `Last-Event-ID` (all events without
/// it), then new events as they happen. The stream ends after the state in which the job ended.
#[utoipa::path(get, path = "/api/v1/jobs/{id}/events", tag = "jobs",
    params(("id" = JobId, Path), ("Last-Event-ID" = Option<u64>, Header, description = "The id of the last event seen.")),
    responses(
    (status = 200, content_type = "text/event-stream", body = JobEvent),
    (status = 404, body = Problem), (status = 429, body = Problem), (status = 503, body = Problem),
))]
pub(in super::super) async fn events(
    State(api): State<Arc<Api>>,
    Reader(caller): Reader,
    Path(id): Path<JobId>,
    headers: HeaderMap,
) -> Result<Sse<impl Stream<Item = Result<Event, axum::Error>>>, ApiError> {
    let seen = last_event_id(&headers)?.unwrap_or(0);
    own_job(&api, &caller, id).await?;
    let slot = take_slot(&api, Some(caller.name()))?;
    let changes = api.hub.subscribe(id).await?;
    let stream = JobStream::begin(api, caller, id, seen, changes, slot).await?;
    let events = stream::try_unfold(stream, JobStream::next);
    Ok(Sse::new(events).keep_alive(keep_alive()))
}

/// One client's position in the events of a job.
struct JobStream {
    api: Arc<Api>,
    caller: Caller,
    job: JobId,
    /// Number of the last event that was read.
    seen: u64,
    /// The waiting reason that the client was told last.
    last_reason: Option<WaitingReason>,
    /// What the client was told last about the job's program.
    program: ProgramStatus,
    queue: VecDeque<Event>,
    changes: watch::Receiver<u64>,
    programs: watch::Receiver<()>,
    /// Whether a program has changed since `program` was read.
    has_program_changed: bool,
    ended: bool,
    _slot: Slot<String>,
}

impl JobStream {
    async fn begin(
        api: Arc<Api>,
        caller: Caller,
        job: JobId,
        seen: u64,
        changes: watch::Receiver<u64>,
        slot: Slot<String>,
    ) -> Result<Self, ApiError> {
        let mut stream = Self {
            caller,
            job,
            seen,
            last_reason: None,
            program: ProgramStatus::default(),
            queue: VecDeque::new(),
            changes,
            // Subscribed before the program is read, so that no change in between is missed.
            programs: api.store.program_status(),
            has_program_changed: false,
            api,
            ended: false,
            _slot: slot,
        };
        stream.read_program().await?;
        stream.push_state().await?;
        Ok(stream)
    }

    async fn next(mut self) -> Result<Option<(Event, Self)>, axum::Error> {
        loop {
            if let Some(event) = self.queue.pop_front() {
                return Ok(Some((event, self)));
            }
            if self.ended {
                return Ok(None);
            }
            // Marked as seen before the store is read, so that a change in between wakes us again.
            self.changes.borrow_and_update();
            let read = self.read().await.map_err(|error| failure(&error))?;
            let is_over = self.caller.has_ended(&self.api).await;
            if is_over.map_err(|error| failure(&error))? {
                return Ok(None);
            }
            if read == 0 && !self.ended && !self.until_changed().await {
                return Ok(None);
            }
        }
    }

    /// Waits until the job or a program has changed. Returns `false` if the hub has stopped: the
    /// client reconnects with the id of its last event.
    async fn until_changed(&mut self) -> bool {
        tokio::select! {
            changed = self.changes.changed() => changed.is_ok(),
            changed = self.programs.changed() => {
                self.has_program_changed = true;
                changed.is_ok()
            }
        }
    }

    /// Queues the next events from the store. If there are none, queues a changed waiting reason or
    /// the end of the job.
    async fn read(&mut self) -> Result<usize, ApiError> {
        let record = self.api.store.job_get(self.job).await?;
        if let Some(record) = &record {
            self.api.store.ledger_note_reader(record);
        }
        let events = self.api.store.events_after(self.job, self.seen, BATCH);
        let events = events.await?;
        for event in &events {
            self.seen = event.seq;
            self.queue
                .push_back(encode(event.event.name(), &event.event, Some(event.seq))?);
        }
        if !events.is_empty() {
            return Ok(events.len());
        }
        let Some(record) = record else {
            self.ended = true;
            return Ok(0);
        };
        // The record was read before the events. So if it has ended, its last event has been read
        // too.
        if record.stage.state().has_ended() {
            self.ended = true;
            self.push_waiting(None)?;
            self.push_state().await?;
        } else {
            if std::mem::take(&mut self.has_program_changed) && self.read_program().await? {
                self.push_state().await?;
            }
            let waiting = task_progress(&self.api, &record).await?.activity.waiting;
            self.push_waiting(waiting)?;
        }
        Ok(self.queue.len())
    }

    /// Reads what has become of the job's program. Returns whether that has changed.
    async fn read_program(&mut self) -> Result<bool, ApiError> {
        let Some(record) = self.api.store.job_get(self.job).await? else {
            return Ok(false);
        };
        let program = program_status(&self.api, &record.job.program).await?;
        let facts = |program: &ProgramStatus| (program.withdrawn(), program.newer.clone());
        let is_new = facts(&program) != facts(&self.program);
        self.program = program;
        Ok(is_new)
    }

    async fn push_state(&mut self) -> Result<(), ApiError> {
        let record = self.api.store.job_get(self.job).await?;
        let record = record.ok_or_else(|| ApiError::not_found("job"))?;
        let progress = task_progress(&self.api, &record).await?;
        let state = JobEvent::JobState {
            state: record.stage.state(),
            tasks: progress.tasks,
            reason: record.reason,
            program_withdrawn: self.program.withdrawn(),
            program_newer: self.program.newer.clone(),
        };
        self.queue.push_back(encode(state.name(), &state, None)?);
        self.push_waiting(progress.activity.waiting)
    }

    fn push_waiting(&mut self, reason: Option<WaitingReason>) -> Result<(), ApiError> {
        if reason != self.last_reason {
            self.last_reason = reason;
            let waiting = JobEvent::JobWaiting { reason };
            self.queue
                .push_back(encode(waiting.name(), &waiting, None)?);
        }
        Ok(())
    }
}
