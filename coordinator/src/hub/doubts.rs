//! The summary of a job's results in doubt, from the store and from what the engine knows about
//! their repair.

use super::Hub;
use super::repair_work::{is_round_due, obstacles};
use crate::store::JobRecord;
use server::problem::ApiError;
use shared::api::doubts::{Doubts, Obstacle};

/// Steps that a reader adds to an unfinished search, so that small jobs have exact numbers at once.
const SEARCH_STEPS: u32 = 4;

impl Hub {
    /// `None` if there is nothing to report. With `is_awaited`, these repairs go before others.
    pub async fn doubts(
        &self,
        record: &JobRecord,
        is_awaited: bool,
    ) -> Result<Option<Doubts>, ApiError> {
        if !self.store.may_have_doubts(record.job.id).await? {
            return Ok(None);
        }
        let doubts = Box::pin(self.count_doubts(record, is_awaited)).await?;
        Ok((doubts != Doubts::default()).then_some(doubts))
    }

    async fn count_doubts(&self, record: &JobRecord, is_awaited: bool) -> Result<Doubts, ApiError> {
        let (store, id, now) = (&self.store, record.job.id, self.time.now());
        let searched = store
            .search_votes(&self.lease, Some((id, u64::MAX)), SEARCH_STEPS)
            .await;
        // The job can still be shown while the database takes no writes.
        let searched = searched.inspect_err(
            |error| tracing::warn!(%error, "cannot search for the votes of caught keys"),
        );
        let mut doubts = Doubts {
            counting: !searched.unwrap_or(false),
            ..Doubts::default()
        };
        let counts = store.doubt_counts(id).await?;
        for group in &counts {
            doubts.results += group.results;
            doubts.only_liars += group.only_liars;
            doubts.disproved += group.disproved;
            doubts.repeated += group.repeated;
            doubts.contradicted += if group.state.is_contradicted() {
                group.results
            } else {
                group.disproved
            };
        }
        let mut repairs = obstacles(store, id, &counts, self.has_referee, now).await?;
        let is_decided = record.ended_at_ms.is_some() || record.counts().waiting == 0;
        doubts.round = store.repair_get(id, now).await?.is_some_and(|repair| {
            repair.obstacle.is_none()
                && (repair.is_in_round || (is_decided && is_round_due(&repair)))
        });
        if doubts.round && repairs.is_empty() {
            repairs.push((id, None));
        }
        let found = self.repair_obstacles(repairs, is_awaited).await?;
        doubts.obstacle = Obstacle::of_repairs(found);
        Ok(doubts)
    }
}
