//! What a job's feed brings. The reader uses each part in place of a request, and checks it like an
//! answer.

use super::{Machine, Reader};
use crate::client::Client;
use crate::collection::{CollectError, Host};
use crate::transport::Transport;
use shared::api::doubts::DoubtsPage;
use shared::api::feed::{FeedProof, JobUpdate};
use shared::api::jobs::{JobWarnings, TaskResult};
use shared::ids::JobId;
use std::time::Duration;

/// Doubts and a proof say what held when they were made, so older ones are asked for again.
const MAX_AGE: Duration = Duration::from_secs(1);

#[derive(Debug, Default)]
pub(super) struct Delivered {
    /// Not verified yet, each with its job.
    results: Vec<(JobId, Vec<TaskResult>)>,
    doubts: Option<DoubtsPage>,
    proof: Option<FeedProof>,
    warnings: Option<JobWarnings>,
    received_at: Duration,
    /// The number of results in the collection once it had the delivered ones.
    covered: u32,
}

impl<H: Host, M: Machine> Reader<H, M> {
    /// Takes an update of the job or of one of its reruns. The next step checks it.
    pub fn receive(&mut self, update: JobUpdate) {
        let id = update.job.job_id;
        let mut results = std::mem::take(&mut self.delivered.results);
        results.push((id, update.results));
        self.delivered = Delivered {
            results,
            received_at: self.machine().elapsed(),
            ..Delivered::default()
        };

        if id == self.collection.job().id() {
            self.delivered.doubts = update.doubts;
            self.delivered.proof = update.proof;
            self.delivered.warnings = update.warnings;
        }
        self.update(update.job);
    }

    /// What the guests of the job itself wrote to stderr, if the feed has said so at the job's end.
    pub const fn warnings(&self) -> Option<&JobWarnings> {
        self.delivered.warnings.as_ref()
    }

    /// Verifies and stores the results that were delivered.
    pub(super) async fn take_delivered<T: Transport>(
        &mut self,
        client: &Client<T>,
    ) -> Result<(), CollectError> {
        for (id, results) in std::mem::take(&mut self.delivered.results) {
            if !results.is_empty() {
                let taking = self.collection.take_fetched(client, id, results);
                let taken = self.runs.beside(taking).await;
                // Also after an error, because some of them may have been taken.
                self.collection.merge();
                taken?;
            }
            self.delivered.covered = self.decided();
        }
        Ok(())
    }

    pub(super) fn take_delivered_doubts(&mut self) -> Option<DoubtsPage> {
        let is_current = self.is_delivery_current();
        let doubts = self.delivered.doubts.take();
        if is_current { doubts } else { None }
    }

    pub(super) fn take_delivered_proof(&mut self) -> Option<FeedProof> {
        let is_current = self.is_delivery_current();
        let proof = self.delivered.proof.take();
        if is_current { proof } else { None }
    }

    /// Whether the last update is recent, and no result or rerun has come in another way since.
    fn is_delivery_current(&self) -> bool {
        let now = self.machine().elapsed();
        now.saturating_sub(self.delivered.received_at) <= MAX_AGE
            && self.delivered.covered == self.decided()
            && self.collection.jobs().count() == 1
    }
}
