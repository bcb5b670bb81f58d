//! Event stream of a source (`GET sources/{name}/events`).
//!
//! An event only tells clients to read the source again. So a stream without `Last-Event-ID` has no
//! past events, and clients read the list of versions once it is open.

mod asking;

use super::super::auth::Caller;
use super::super::event_stream::{BATCH, encode, failure, keep_alive, last_event_id, take_slot};
use super::super::extract::Path;
use super::super::{Api, ApiError};
use super::reading::{DataReader, admit, by_name, check_not_taken_down, check_reader};
use crate::standing_jobs::events::RunEvents;
use crate::store::{SourceEventRecord, VersionRecord};
use asking::Asking;
use axum::extract::{ConnectInfo, State};
use axum::http::request::Parts;
use axum::response::sse::{Event, Sse};
use futures_util::stream::{self, Stream, StreamExt as _};
use server::rate::network;
use server::slots::Slot;
use shared::api::problem::Problem;
use shared::api::sources::SourceEvent;
use std::collections::VecDeque;
use std::net::SocketAddr;
use std::sync::Arc;
use tokio::sync::watch;

/// The events of a source, as server-sent events.
///
/// First comes a comment, which shows that the stream is open. Then come the events after
/// `Last-Event-ID`, and new ones as they happen. A `source.run` has no id and is not repeated. The
/// stream ends when the caller may not read the source any longer, or when it was taken down. A key
/// that has asked to read the source gets only `source.grant`, once its owner lets it in.
#[utoipa::path(get, path = "/api/v1/sources/{name}/events", tag = "sources",
    params(("name" = String, Path, example = "logs", pattern = "^[a-z][a-z0-9-]{1,39}$"),
        ("Last-Event-ID" = Option<u64>, Header, description = "The id of the last event seen.")),
    responses(
    (status = 200, content_type = "text/event-stream", body = SourceEvent),
    (status = 404, body = Problem), (status = 410, body = Problem), (status = 429, body = Problem),
    (status = 503, body = Problem),
))]
pub(in super::super) async fn events(
    State(api): State<Arc<Api>>,
    DataReader(caller): DataReader,
    Path(name): Path<String>,
    parts: Parts,
) -> Result<Sse<impl Stream<Item = Result<Event, axum::Error>>>, ApiError> {
    let last_seen = last_event_id(&parts.headers)?;
    let record = by_name(&api, &name).await?;
    let events = if let Some(key) = asking::key(&api, caller.as_ref(), &record).await? {
        // Anybody can make keys and ask with them.
        let slot = take_slot(&api, network_of(&parts))?;
        let asking = Asking::new(api, name, key, slot);
        stream::try_unfold(asking, Asking::next).left_stream()
    } else {
        let stream = SourceStream::begin(api, caller, &record, &parts, last_seen).await?;
        stream::try_unfold(stream, SourceStream::next).right_stream()
    };
    Ok(Sse::new(events).keep_alive(keep_alive()))
}

fn is_of_owner(caller: Option<&Caller>, record: &VersionRecord) -> bool {
    matches!(caller, Some(Caller::Key(signer)) if signer.key == record.owner_key)
}

/// Who has the slot of a stream: the caller, or the client's network if everybody may read the
/// source. Otherwise a stranger could take all slots, with many keys or with none.
fn holder(caller: Option<&Caller>, record: &VersionRecord, parts: &Parts) -> Option<String> {
    match caller {
        Some(caller) if !record.everybody => Some(caller.name()),
        _ => network_of(parts),
    }
}

fn network_of(parts: &Parts) -> Option<String> {
    let peer = parts.extensions.get::<ConnectInfo<SocketAddr>>();
    peer.map(|ConnectInfo(peer)| format!("network {}", network(peer.ip())))
}

/// One client's position in the events of a source.
struct SourceStream {
    api: Arc<Api>,
    caller: Option<Caller>,
    name: String,
    /// Whether the caller owns the source, and hears who asks to read it.
    is_for_owner: bool,
    /// Number of the last event that was read.
    seen: u64,
    queue: VecDeque<Event>,
    ended: bool,
    changes: watch::Receiver<()>,
    requests: watch::Receiver<()>,
    /// Runs of standing jobs over the source.
    runs: RunEvents,
    _slot: Slot<String>,
}

impl SourceStream {
    async fn begin(
        api: Arc<Api>,
        caller: Option<Caller>,
        record: &VersionRecord,
        parts: &Parts,
        last_seen: Option<u64>,
    ) -> Result<Self, ApiError> {
        admit(&api, caller.as_ref(), record).await?;
        let is_for_owner = is_of_owner(caller.as_ref(), record);
        if let Some(owner) = caller.as_ref().filter(|_| is_for_owner && record.everybody) {
            // Everybody may read the source, but only its owner hears of access requests.
            owner.read_once(&api)?;
        }
        let slot = take_slot(&api, holder(caller.as_ref(), record, parts))?;
        let changes = api.store.source_changes();
        let requests = api.store.request_changes();
        let runs = api.standing_events.follow(&record.source.name);
        let newest = api.store.source_last_event().await?;
        Ok(Self {
            caller,
            name: record.source.name.clone(),
            is_for_owner,
            // The numbers begin again after a lost database was rebuilt.
            seen: last_seen.map_or(newest, |seen| seen.min(newest)),
            queue: VecDeque::from([Event::default().comment("open")]),
            ended: false,
            changes,
            requests,
            runs,
            api,
            _slot: slot,
        })
    }

    async fn next(mut self) -> Result<Option<(Event, Self)>, axum::Error> {
        loop {
            if let Some(event) = self.queue.pop_front() {
                return Ok(Some((event, self)));
            }
            // Marked as seen before the store is read, so that changes in between wake us again.
            self.changes.borrow_and_update();
            self.read().await.map_err(|error| failure(&error))?;
            let is_quiet = self.queue.is_empty();
            if self.ended
                || is_quiet
                    && !self
                        .until_changed()
                        .await
                        .map_err(|error| failure(&error))?
            {
                return Ok(None);
            }
        }
    }

    /// Waits until there may be events, or queues that of a run. Returns `false` if the hub has
    /// stopped, or if the caller may not hear of the run.
    async fn until_changed(&mut self) -> Result<bool, ApiError> {
        tokio::select! {
            goes_on = until_changed(&self.api, &mut self.changes) => Ok(goes_on),
            asked = self.requests.changed(), if self.is_for_owner => Ok(asked.is_ok()),
            run = self.runs.next() => {
                self.queue.push_back(encode(run.name(), &run, None)?);
                self.may_hear().await
            }
        }
    }

    /// Queues the next events from the store. Ends the stream if the caller may not read the source
    /// any longer.
    async fn read(&mut self) -> Result<(), ApiError> {
        let is_down = check_not_taken_down(&by_name(&self.api, &self.name).await?).is_err();
        let store = &self.api.store;
        let next = store.source_events_after(&self.name, self.seen, self.is_for_owner, BATCH);
        let next = next.await?;
        // After the events, so that none of them is newer than the permission.
        if !self.may_hear().await? {
            self.ended = true;
            return Ok(());
        }
        self.seen = next.last;
        for SourceEventRecord { num, event } in &next.events {
            self.queue
                .push_back(encode(event.name(), event, Some(*num))?);
        }
        self.ended = is_down && self.queue.is_empty();
        Ok(())
    }

    async fn may_hear(&self) -> Result<bool, ApiError> {
        if let Some(caller) = &self.caller
            && caller.has_ended(&self.api).await?
        {
            return Ok(false);
        }
        let record = by_name(&self.api, &self.name).await?;
        // Nobody may read a source that was taken down. Its former readers still get the event that
        // says so.
        if check_not_taken_down(&record).is_err() {
            return Ok(true);
        }
        match check_reader(&self.api, self.caller.as_ref(), &record).await {
            Err(ApiError::Refused(_)) => Ok(false),
            checked => checked.map(|()| true),
        }
    }
}

/// Waits until there may be events. Returns `false` if the hub has stopped: a stream that stayed
/// open would hold up the coordinator's end. The client then connects again, with the id of its
/// last event.
async fn until_changed(api: &Api, changes: &mut watch::Receiver<()>) -> bool {
    tokio::select! {
        seen = changes.changed() => seen.is_ok(),
        () = api.hub.stopped() => false,
    }
}
