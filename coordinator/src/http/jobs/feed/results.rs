//! The results that a feed has not sent yet.

use super::super::super::{Api, ApiError};
use super::super::results::{earlier_jobs, result};
use crate::store::DecisionRecord;
use shared::api::MAX_PAGE_SIZE;
use shared::api::feed::Release;
use shared::api::jobs::TaskResult;
use shared::ids::JobId;
use shared::vote::outcome::Status;

/// Size of the results in one update, bytes. Clients read events of up to 1 MiB, in base64.
const MAX_BYTES: usize = 256 << 10;

/// A position in the decisions of a job. The ledger stores them in the order of their numbers.
#[derive(Debug)]
pub(super) struct NewResults {
    /// `None` if the feed has no results, or no further ones.
    release: Option<Release>,
    /// Number of the last decision that was sent with its index.
    stored_seq: u64,
    /// Number of the last decision that was sent before its block.
    early_seq: u64,
}

impl NewResults {
    pub(super) const fn new(release: Option<Release>) -> Self {
        Self {
            release,
            stored_seq: 0,
            early_seq: 0,
        }
    }

    /// Whether no result has been left out so far.
    pub(super) const fn are_complete(&self) -> bool {
        self.release.is_some()
    }

    /// Reads the results that are due. If they are too large, it returns none, now and later.
    pub(super) async fn read(
        &mut self,
        api: &Api,
        job: JobId,
    ) -> Result<Vec<TaskResult>, ApiError> {
        if self.release.is_none() {
            return Ok(Vec::new());
        }
        let results = self.read_if_small(api, job).await?;
        if results.is_none() {
            self.release = None;
        }
        Ok(results.unwrap_or_default())
    }

    async fn read_if_small(
        &mut self,
        api: &Api,
        job: JobId,
    ) -> Result<Option<Vec<TaskResult>>, ApiError> {
        let reading = api
            .store
            .decisions_since(job, self.stored_seq, MAX_PAGE_SIZE, MAX_BYTES);
        let Some(mut decisions) = reading.await? else {
            return Ok(None);
        };
        decisions.retain(|decision| self.advance(decision));
        if decisions.is_empty() {
            return Ok(Some(Vec::new()));
        }

        let earlier = earlier_jobs(api, &decisions).await?;
        let mut results = Vec::with_capacity(decisions.len());
        let mut bytes = 0;
        for decision in decisions {
            let earlier_job = decision.of_job.and_then(|job| earlier.get(&job)).cloned();
            let result = result(api, decision, earlier_job, &mut 0).await?;

            let optional = [&result.output, &result.earlier_job].into_iter().flatten();
            bytes += result.entry.len() + optional.map(Vec::len).sum::<usize>();
            if bytes > MAX_BYTES {
                return Ok(None);
            }
            results.push(result);
        }
        Ok(Some(results))
    }

    /// Moves past a decision if it is due, and returns whether it is.
    fn advance(&mut self, decision: &DecisionRecord) -> bool {
        if decision.index.is_some() {
            self.stored_seq = decision.seq;
            return true;
        }
        let is_due = self.release == Some(Release::BeforeBlock)
            && decision.seq > self.early_seq
            && decision
                .outcome
                .is_some_and(|outcome| outcome.status == Status::Ok);
        if is_due {
            self.early_seq = decision.seq;
        }
        is_due
    }
}
