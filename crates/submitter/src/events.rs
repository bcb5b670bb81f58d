//! Events of a job.

pub(crate) mod stream;
#[cfg(test)]
mod tests;

use crate::call::Caller;
use crate::client::Client;
use crate::error::ClientError;
use crate::transport::Transport;
use shared::api::events::JobEvent;
use shared::api::routes;
use shared::ids::JobId;
use stream::EventStream;

/// Reads the events of one job.
#[derive(Debug)]
pub struct JobEvents<'a, T: Transport> {
    stream: EventStream<'a, T>,
    has_ended: bool,
}

impl<'a, T: Transport> JobEvents<'a, T> {
    pub fn new(client: &'a Client<T>, job: JobId) -> Self {
        Self {
            stream: EventStream::new(client, Caller::Submitter, routes::job_events(job)),
            has_ended: false,
        }
    }

    /// Waits for events. The list is empty if the server only shows that the stream is open. The
    /// last event is the state in which the job ended; `None` comes after it. Fails if the
    /// coordinator does not answer for longer than the client's retry limit. Nothing is lost if the
    /// future is dropped.
    pub async fn next(&mut self) -> Result<Option<Vec<JobEvent>>, ClientError> {
        if self.has_ended {
            return Ok(None);
        }
        let mut events = Vec::new();
        for event in self.stream.next().await? {
            let data = self.stream.take(event);
            let event = serde_json::from_str(&data);
            let event = event.map_err(|error| self.stream.refuse(format!("an event: {error}")))?;
            if event == JobEvent::Unknown {
                continue;
            }
            self.has_ended = is_end(&event);
            events.push(event);
            if self.has_ended {
                // The stream of an ended job begins with its state and goes on with the past.
                // Proxies and browsers may join both into one piece.
                break;
            }
        }
        Ok(Some(events))
    }
}

fn is_end(event: &JobEvent) -> bool {
    matches!(event, JobEvent::JobState { state, .. } if state.has_ended())
}
