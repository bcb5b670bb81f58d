//! The stream of a key that has asked to read a source: it says when the owner lets the key in.

use super::super::super::auth::Caller;
use super::super::super::event_stream::failure;
use super::super::super::{Api, ApiError};
use super::super::reading::{access, by_name};
use super::until_changed;
use crate::store::VersionRecord;
use axum::response::sse::Event;
use server::slots::Slot;
use shared::api::sources::SourceEvent;
use shared::ids::SubmitterKey;
use std::sync::Arc;
use tokio::sync::watch;

/// The caller's key, if it waits for the owner's permission.
pub(super) async fn key(
    api: &Api,
    caller: Option<&Caller>,
    record: &VersionRecord,
) -> Result<Option<SubmitterKey>, ApiError> {
    let Some(Caller::Key(signer)) = caller.filter(|_| record.is_kept()) else {
        return Ok(None);
    };
    let access = access(api, &record.source.name, signer.key).await?;
    let is_asking = !access.may_read && access.asked_at_ms.is_some();
    Ok(is_asking.then_some(signer.key))
}

pub(super) struct Asking {
    api: Arc<Api>,
    /// Name of the source.
    name: String,
    key: SubmitterKey,
    changes: watch::Receiver<()>,
    next: Next,
    _slot: Slot<String>,
}

/// What the stream sends next.
#[derive(Clone, Copy)]
enum Next {
    /// A comment, which shows that the stream is open.
    Open,
    Grant,
    End,
}

impl Asking {
    pub(super) fn new(api: Arc<Api>, name: String, key: SubmitterKey, slot: Slot<String>) -> Self {
        Self {
            changes: api.store.source_changes(),
            api,
            name,
            key,
            next: Next::Open,
            _slot: slot,
        }
    }

    pub(super) async fn next(mut self) -> Result<Option<(Event, Self)>, axum::Error> {
        let event = match self.next {
            Next::Open => {
                self.next = Next::Grant;
                Some(Event::default().comment("open"))
            }
            Next::Grant => {
                let grant = self.grant().await.map_err(|error| failure(&error))?;
                self.next = Next::End;
                grant
            }
            Next::End => None,
        };
        Ok(event.map(|event| (event, self)))
    }

    /// Waits until the key may read the source. `None` if it does not ask any longer, if the source
    /// was taken down, or if the hub has stopped.
    async fn grant(&mut self) -> Result<Option<Event>, ApiError> {
        loop {
            // Marked as seen before the store is read, so that changes in between wake us again.
            self.changes.borrow_and_update();
            let access = access(&self.api, &self.name, self.key).await?;
            if access.may_read {
                let until_ms = access.until_ms;
                let event = SourceEvent::Grant { until_ms };
                let sse = Event::default().event(event.name()).json_data(&event);
                return sse.map(Some).map_err(ApiError::internal);
            }
            let is_kept = by_name(&self.api, &self.name).await?.is_kept();
            let is_asking = is_kept && access.asked_at_ms.is_some();
            if !is_asking || !until_changed(&self.api, &mut self.changes).await {
                return Ok(None);
            }
        }
    }
}
