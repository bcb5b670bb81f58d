//! A stream of server-sent events. If it breaks, it is opened again after its last event.

use crate::call::{Call, Caller};
use crate::client::Client;
use crate::error::ClientError;
use crate::transport::{Answer as _, Transport};
use shared::api::routes::{Events, Request};
use shared::ids::UnixMs;
use std::time::Duration;
use submitter_core::event_stream::{EventParser, StreamEvent};

/// Pause before a stream is opened again after it broke or was refused.
const PAUSE: Duration = Duration::from_secs(1);

/// Reads the events of one route.
pub(crate) struct EventStream<'a, T: Transport> {
    client: &'a Client<T>,
    call: Call,
    stream: Option<(T::Answer, EventParser)>,
    last_id: String,
    /// Since when the coordinator has not answered, or when that was last returned as an error.
    silent_since: Duration,
    /// The stream is not opened earlier.
    open_at: Duration,
    /// When the request for the present stream was made.
    asked_at: UnixMs,
}

impl<T: Transport> std::fmt::Debug for EventStream<'_, T> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let mut fields = f.debug_struct("EventStream");
        fields
            .field("target", &self.call.target)
            .finish_non_exhaustive()
    }
}

impl<'a, T: Transport> EventStream<'a, T> {
    pub(crate) fn new<E>(
        client: &'a Client<T>,
        caller: Caller,
        request: Request<Events<E>>,
    ) -> Self {
        Self {
            client,
            call: Call::of(caller, request),
            stream: None,
            last_id: String::new(),
            silent_since: client.transport().elapsed(),
            open_at: Duration::ZERO,
            asked_at: UnixMs(0),
        }
    }

    pub(crate) const fn asked_at(&self) -> UnixMs {
        self.asked_at
    }

    /// Waits for the next events. The list is empty if the server only shows that the stream is
    /// open. Fails if the coordinator does not answer for longer than the client's retry limit. The
    /// next call then tries for as long again. Nothing is lost if the future is dropped.
    pub(crate) async fn next(&mut self) -> Result<Vec<StreamEvent>, ClientError> {
        loop {
            let Some((answer, parser)) = &mut self.stream else {
                self.open().await?;
                continue;
            };
            // Any error of the stream ends it here.
            let Ok(Some(bytes)) = answer.chunk().await else {
                self.close();
                self.silent_since = self.client.transport().elapsed();
                continue;
            };
            let parsed = parser.push(&bytes);
            return parsed.map_err(|error| self.refuse(error.to_string()));
        }
    }

    /// Returns an event's data. A new stream goes on after this event.
    pub(crate) fn take(&mut self, event: StreamEvent) -> String {
        // Events that describe the current state have no id.
        if !event.id.is_empty() {
            self.last_id = event.id;
        }
        event.data
    }

    /// Closes the stream, which has sent something else than events.
    pub(crate) fn refuse(&mut self, reason: String) -> ClientError {
        self.close();
        self.client.not_understood(reason)
    }

    /// Callers may drop a future while it waits, so the end of the pause is kept as a time.
    pub(crate) fn close(&mut self) {
        self.stream = None;
        self.open_at = self.client.transport().elapsed() + PAUSE;
    }

    async fn open(&mut self) -> Result<(), ClientError> {
        let client = self.client;
        let transport = client.transport();
        let pause = self.open_at.saturating_sub(transport.elapsed());
        if !pause.is_zero() {
            transport.wait(pause).await;
        }
        let mut headers = vec![("accept", "text/event-stream".to_owned())];
        if !self.last_id.is_empty() {
            headers.push(("last-event-id", self.last_id.clone()));
        }
        self.asked_at = transport.now();
        match client.stream(&self.call, &headers).await {
            Ok(answer) => self.stream = Some((answer, EventParser::default())),
            Err(error) => {
                self.close();
                let now = transport.elapsed();
                let silent = now.saturating_sub(self.silent_since);
                if !error.is_temporary() || silent > transport.retry_limit().time {
                    self.silent_since = now;
                    return Err(error);
                }
            }
        }
        Ok(())
    }
}
