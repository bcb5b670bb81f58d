//! Waits for a job by its feed. While that is silent or refused, it reads the job every few seconds.

use super::{EVERY, SILENCE};
use crate::call::Caller;
use crate::client::Client;
use crate::error::ClientError;
use crate::events::stream::EventStream;
use crate::transport::Transport;
use futures_util::future::{Either, select};
use shared::api::feed::{JobUpdate, Release};
use shared::api::routes::{self, Events, Request};
use shared::ids::{Digest, JobId};
use std::pin::pin;
use std::time::Duration;

/// An update that may be older is not used, because its verdict may have changed since. It waits in
/// a buffer while this process is suspended or busy.
const MAX_AGE_MS: u64 = 2_000;

/// What a reader knows of the ledger. With it, the last update of a small job has the proof.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct KnownLog {
    /// The hash of the pinned policy's text.
    pub policy: Digest,
    /// Number of entries under the newest checkpoint that it has accepted.
    pub size: Option<u64>,
}

/// The updates of one job, for [`Reader::receive`](crate::reader::Reader::receive).
#[derive(Debug)]
pub struct Feed<'a, T: Transport> {
    client: &'a Client<T>,
    job: JobId,
    stream: EventStream<'a, T>,
    /// When the job is read, unless the stream has an update before.
    read_at: Duration,
}

impl<'a, T: Transport> Feed<'a, T> {
    pub fn new(client: &'a Client<T>, job: JobId, release: Release, log: Option<KnownLog>) -> Self {
        Self::of(client, job, request(job, release, log))
    }

    /// A feed whose updates also have the job's progress, for [`Polling`](super::Polling).
    pub fn with_progress(client: &'a Client<T>, job: JobId, log: Option<KnownLog>) -> Self {
        let request = request(job, Release::OnLedger, log).progress(true);
        Self::of(client, job, request)
    }

    fn of(client: &'a Client<T>, job: JobId, request: Request<Events<JobUpdate>>) -> Self {
        Self {
            client,
            job,
            stream: EventStream::new(client, Caller::Submitter, request),
            read_at: client.transport().elapsed() + EVERY,
        }
    }

    /// Waits for the next update. Retries for as long as the client's retry limit allows. Nothing
    /// is lost if the future is dropped.
    pub async fn next(&mut self) -> Result<JobUpdate, ClientError> {
        let transport = self.client.transport();
        let timeout = self.read_at.saturating_sub(transport.elapsed());
        let streamed = match select(pin!(self.streamed()), pin!(transport.wait(timeout))).await {
            Either::Left((streamed, _)) => streamed.ok(),
            Either::Right(_) => None,
        };
        if let Some(update) = streamed {
            self.read_at = transport.elapsed() + SILENCE;
            return Ok(update);
        }

        // Holders of a link get no feed, and storage nodes have none.
        let rest = self.read_at.saturating_sub(transport.elapsed());
        transport.wait(rest).await;
        let job = self.client.job(self.job).await?;
        self.read_at = transport.elapsed() + EVERY;
        Ok(JobUpdate::of(job))
    }

    /// Waits for a recent update on the stream. Updates that arrive together are merged.
    pub async fn streamed(&mut self) -> Result<JobUpdate, ClientError> {
        loop {
            let mut newest: Option<JobUpdate> = None;
            for event in self.stream.next().await? {
                let mut update = self.parse(&event.data)?;
                if let Some(earlier) = newest {
                    update.results.splice(..0, earlier.results);
                }
                newest = Some(update);
            }

            match newest {
                Some(update) if self.is_recent(&update) => return Ok(update),
                // A new stream begins with the first result again.
                Some(_) => self.stream.close(),
                None => {}
            }
        }
    }

    fn parse(&mut self, data: &str) -> Result<JobUpdate, ClientError> {
        match serde_json::from_str::<JobUpdate>(data) {
            Ok(update) if update.job.job_id == self.job => Ok(update),
            Ok(_) => Err(self.stream.refuse("an update of another job".to_owned())),
            Err(error) => Err(self.stream.refuse(format!("an update: {error}"))),
        }
    }

    /// Uses the wall clock, because the steady one stands still while the machine sleeps.
    fn is_recent(&self, update: &JobUpdate) -> bool {
        let made_at = self.stream.asked_at().plus(update.after_ms);
        self.client.now() <= made_at.plus(MAX_AGE_MS)
    }
}

fn request(job: JobId, release: Release, log: Option<KnownLog>) -> Request<Events<JobUpdate>> {
    routes::feed(job)
        .results(release.as_str())
        .policy(log.map(|log| log.policy))
        .known_size(log.and_then(|log| log.size))
}
