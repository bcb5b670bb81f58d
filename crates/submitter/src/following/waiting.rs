//! Waits for a job by its events. Reads it when they show a change, and every two seconds anyway.

use super::{EVERY, LEAST_PAUSE};
use crate::client::Client;
use crate::error::ClientError;
use crate::events::JobEvents;
use crate::transport::Transport;
use futures_util::future::select;
use shared::api::jobs::JobView;
use shared::ids::JobId;
use std::pin::pin;
use std::time::Duration;

/// Reads one job again and again, and listens to its events while it waits.
#[derive(Debug)]
pub struct Waiting<'a, T: Transport> {
    client: &'a Client<T>,
    job: JobId,
    events: JobEvents<'a, T>,
    read_at: Option<Duration>,
}

impl<'a, T: Transport> Waiting<'a, T> {
    pub fn new(client: &'a Client<T>, job: JobId) -> Self {
        Self {
            client,
            job,
            events: JobEvents::new(client, job),
            read_at: None,
        }
    }

    /// Waits until there may be a change, then returns the job's state. Retries for as long as the
    /// client's retry limit allows.
    pub async fn next(&mut self) -> Result<JobView, ClientError> {
        let client = self.client;
        let transport = client.transport();
        if let Some(read_at) = self.read_at {
            self.until_changed(read_at + EVERY).await;
            // Read the events that follow at once, so that they do not pile up. None follows
            // the end of the job.
            let end = read_at + LEAST_PAUSE;
            while transport.elapsed() < end && !self.events.has_ended() {
                self.until_changed(end).await;
            }
        }
        let view = client.job(self.job).await?;
        self.read_at = Some(transport.elapsed());
        Ok(view)
    }

    /// Waits for the next events, at most until `end`.
    async fn until_changed(&mut self, end: Duration) {
        let client = self.client;
        let transport = client.transport();
        let left = end.saturating_sub(transport.elapsed());
        let timeout = pin!(transport.wait(left));
        let next_change = pin!(self.next_change());
        select(next_change, timeout).await;
    }

    async fn next_change(&mut self) {
        loop {
            match self.events.next().await {
                Ok(Some(events)) if events.is_empty() => {}
                Ok(Some(_)) => return,
                Ok(None) | Err(_) => return self.client.transport().wait(EVERY).await,
            }
        }
    }
}
