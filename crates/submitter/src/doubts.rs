//! Finds out which collected results are in doubt, and appeals against wrong ones.

#[cfg(test)]
mod tests;

use crate::call::{Call, Caller};
use crate::client::Client;
use crate::collection::{CollectError, Collection, Host};
use crate::error::ClientError;
use crate::transport::Transport;
use form_urlencoded::byte_serialize;
use shared::api::doubts::{Appeal, Doubts, DoubtsPage, MAX_APPEAL_TASKS, Obstacle, TaskReview};
use shared::api::problem::ProblemCode;
use shared::api::routes;
use shared::ids::JobId;
use shared::submitter::backing::Support;
use shared::submitter::verified_job::{VerifiedJob, VerifyError};
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

/// Pause after an empty page, while the server searches for a liar's votes.
const SEARCH_PAUSE: Duration = Duration::from_millis(50);
/// Time for all pages of one job. Protects against a server whose list never ends.
const LIST_TIME: Duration = Duration::from_mins(10);

/// What has become known about the results of a collection since they were certified. Tasks have
/// their numbers in the job itself, even if a subset job ran them.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Review {
    /// False for storage nodes and older coordinators, which report no doubts.
    pub is_known: bool,
    pub in_doubt: BTreeSet<u32>,
    /// Those of them that only caught liars have signed.
    pub only_liars: BTreeSet<u32>,
    /// Tasks whose collected certificate is void. The job must be read again.
    pub replaced: BTreeSet<u32>,
    /// Why results in doubt are not being repaired.
    pub obstacle: Option<Obstacle>,
    /// Whether it is worth waiting for a repair or for further checks.
    pub may_change: bool,
    /// Jobs whose results are all being checked again, because several liars were caught in them.
    pub rounds: BTreeSet<JobId>,
    /// Tasks in doubt that the server will repair.
    repairable: BTreeSet<u32>,
    /// Whether the server is looking for wrong results among the others.
    is_searching: bool,
}

impl Review {
    /// Asks about the results that the collection has now.
    pub async fn fetch<T: Transport, H: Host>(
        client: &Client<T>,
        collection: &Collection<H>,
    ) -> Result<Self, CollectError> {
        let mut review = Self::default();
        for job in collection.jobs() {
            review.add_job(client, collection, job).await?;
        }
        review.may_change = review.is_searching || !review.repairable.is_empty();
        Ok(review)
    }

    /// Ends the doubt about a task that this machine has recomputed with the same outcome.
    pub fn confirm(&mut self, task: u32) {
        self.in_doubt.remove(&task);
        self.only_liars.remove(&task);
        self.repairable.remove(&task);
        self.may_change = self.is_searching || !self.repairable.is_empty();
    }

    async fn add_job<T: Transport, H: Host>(
        &mut self,
        client: &Client<T>,
        collection: &Collection<H>,
        job: &VerifiedJob,
    ) -> Result<(), CollectError> {
        let transport = client.transport();
        let end = transport.elapsed() + LIST_TIME;
        let (mut token, mut in_doubt) = (String::new(), BTreeSet::new());
        let summary = loop {
            let page = match client.doubts(job.id(), &token).await {
                Err(error) if !self.is_known && error.code() == Some(ProblemCode::NotFound) => {
                    return Ok(());
                }
                page => page?,
            };
            self.is_known = true;
            for item in &page.items {
                in_doubt.extend(self.add_task(collection, job, item)?);
            }
            if page.next_page_token.is_empty() {
                break page.doubts.unwrap_or_default();
            }
            if transport.elapsed() > end {
                return Err(client
                    .not_understood("its list of doubts does not end")
                    .into());
            }
            if page.items.is_empty() {
                transport.wait(SEARCH_PAUSE).await;
            }
            token = page.next_page_token;
        };
        self.rounds.extend(summary.round.then(|| job.id()));
        self.is_searching |= summary.counting || (summary.round && summary.is_repairing());
        if !in_doubt.is_empty() {
            self.obstacle = self.obstacle.or(summary.obstacle);
        }
        if summary.obstacle.is_none_or(Obstacle::is_temporary) {
            self.repairable.extend(&in_doubt);
        }
        self.in_doubt.append(&mut in_doubt);
        Ok(())
    }

    /// Returns the task's number in the collection, if its result counts and is in doubt.
    fn add_task<H: Host>(
        &mut self,
        collection: &Collection<H>,
        job: &VerifiedJob,
        item: &TaskReview,
    ) -> Result<Option<u32>, VerifyError> {
        let task = *job
            .parent_tasks()
            .get(item.task as usize)
            .unwrap_or(&item.task);
        let result = collection.result_of(task);
        let Some(result) = result.filter(|result| result.job.id() == job.id()) else {
            return Ok(None);
        };
        let support = result.backing.support(job, item);
        Ok(
            match support.map_err(|rule| VerifyError::Rule { task, rule })? {
                Support::Enough => None,
                Support::InDoubt => Some(task),
                Support::OnlyLiars => {
                    self.only_liars.insert(task);
                    Some(task)
                }
                Support::Replaced => {
                    self.replaced.insert(task);
                    None
                }
            },
        )
    }
}

/// Asks the referee to run the first of these tasks, and returns what keeps it from doing so. A few
/// are enough, because all results of a caught liar are checked.
pub async fn appeal<T: Transport, H: Host>(
    client: &Client<T>,
    collection: &Collection<H>,
    tasks: &[u32],
) -> Result<Option<Obstacle>, ClientError> {
    let mut by_job = BTreeMap::<JobId, Vec<u32>>::new();
    let results = tasks.iter().filter_map(|task| collection.result_of(*task));
    for result in results.take(MAX_APPEAL_TASKS) {
        by_job.entry(result.job.id()).or_default().push(result.task);
    }
    let mut obstacle = None;
    for (job, tasks) in by_job {
        obstacle = obstacle.or(client.appeal(job, tasks).await?.obstacle);
    }
    Ok(obstacle)
}

impl<T: Transport> Client<T> {
    /// Asks the referee to run tasks of the submitter's job. Does not wait for the rate limit.
    pub async fn appeal(&self, job: JobId, tasks: Vec<u32>) -> Result<Doubts, ClientError> {
        let call = Call::of(Caller::Submitter, routes::appeal(job, &Appeal { tasks }));
        self.sender().json_once(&call).await
    }

    async fn doubts(&self, job: JobId, token: &str) -> Result<DoubtsPage, ClientError> {
        let mut path = format!("jobs/{job}/doubts?page_size=1000");
        if !token.is_empty() {
            path.push_str("&page_token=");
            path.extend(byte_serialize(token.as_bytes()));
        }
        self.json(&Call::get(Caller::Submitter, &path)).await
    }
}
