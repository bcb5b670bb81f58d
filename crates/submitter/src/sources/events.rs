//! Events of a source.

use crate::client::Client;
use crate::error::ClientError;
use crate::events::stream::EventStream;
use crate::transport::Transport;
use shared::api::routes;
use shared::api::sources::SourceEvent;

/// Reads the events of one source.
#[derive(Debug)]
pub struct SourceEvents<'a, T: Transport> {
    stream: EventStream<'a, T>,
}

impl<'a, T: Transport> SourceEvents<'a, T> {
    pub fn new(client: &'a Client<T>, name: &str) -> Self {
        // Signed also if everybody may read the source: only its owner hears who asks to read it.
        Self {
            stream: EventStream::new(client, client.data_reader(), routes::source_events(name)),
        }
    }

    /// Waits for events. The list is empty if the server only shows that the stream is open: then
    /// look at the versions, because events from before may be lost. Fails if the coordinator does
    /// not answer for longer than the client's retry limit. Nothing is lost if the future is
    /// dropped.
    pub async fn next(&mut self) -> Result<Vec<SourceEvent>, ClientError> {
        let events = self.stream.next().await?.into_iter();
        let data = events.map(|event| self.stream.take(event));
        // Events that only a later version knows are skipped.
        Ok(data
            .filter_map(|data| serde_json::from_str(&data).ok())
            .filter(|event| *event != SourceEvent::Unknown)
            .collect())
    }
}
