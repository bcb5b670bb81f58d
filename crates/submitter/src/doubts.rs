//! Asks the coordinator which collected results are in doubt, and appeals against wrong ones.

#[cfg(test)]
mod tests;

use crate::call::{Call, Caller};
use crate::client::Client;
use crate::collection::{CollectError, Collection, Host};
use crate::error::ClientError;
use crate::transport::Transport;
use shared::api::doubts::{Appeal, Doubts, DoubtsPage, MAX_APPEAL_TASKS, Obstacle, TaskReview};
use shared::api::problem::ProblemCode;
use shared::api::verdict::{Check, Evidence};
use shared::api::{MAX_PAGE_SIZE, routes};
use shared::ids::{JobId, NodeKey};
use shared::job::backing::Support;
use shared::job::verified_job::{VerifiedJob, VerifyError};
use shared::vote::outcome::Outcome;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

/// Pause after an empty page, while the server searches for a liar's votes.
const SEARCH_PAUSE: Duration = Duration::from_millis(50);
/// Time for all pages of one job. Protects against a server whose list never ends.
const LIST_TIME: Duration = Duration::from_mins(10);

/// What the coordinator has learnt about the results of a collection since they were certified.
/// Tasks have their numbers in the job itself, even if a subset job ran them.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Review {
    /// False for storage nodes, which report no doubts.
    pub(crate) is_known: bool,
    pub(crate) in_doubt: BTreeSet<u32>,
    /// Those of them that only caught or refuted volunteers have signed.
    pub(crate) only_liars: BTreeSet<u32>,
    /// Those of them for which the job's owner has computed another outcome.
    pub(crate) disproved: BTreeSet<u32>,
    /// Those of them that the server will repair.
    pub(crate) repairable: BTreeSet<u32>,
    /// The outcomes that the referee has confirmed by its own run.
    pub(crate) upheld: BTreeMap<u32, Outcome>,
    /// Tasks whose collected certificate is void. The job must be read again.
    pub(crate) void: BTreeSet<u32>,
    /// Volunteers who have signed a disproved result.
    pub(crate) suspects: BTreeSet<NodeKey>,
    /// Why results in doubt are not being repaired.
    pub(crate) obstacle: Option<Obstacle>,
    /// What the server does to find wrong results among the others.
    pub(crate) check: Option<Check>,
    /// Whether that search goes on, so that it is worth waiting for.
    pub(crate) is_searching: bool,
    /// The evidence of the server's own verdict.
    pub(crate) reported: Option<Evidence>,
}

impl Review {
    /// Asks about the results that the collection has now. `delivered` is the first page of the job
    /// itself, if a feed has brought it after these results.
    pub(crate) async fn fetch<T: Transport, H: Host>(
        client: &Client<T>,
        collection: &Collection<H>,
        mut delivered: Option<DoubtsPage>,
    ) -> Result<Self, CollectError> {
        let mut review = Self::default();
        for job in collection.jobs() {
            review
                .add_job(client, collection, job, delivered.take())
                .await?;
        }
        Ok(review)
    }

    async fn add_job<T: Transport, H: Host>(
        &mut self,
        client: &Client<T>,
        collection: &Collection<H>,
        job: &VerifiedJob,
        mut delivered: Option<DoubtsPage>,
    ) -> Result<(), CollectError> {
        let transport = client.transport();
        let end = transport.elapsed() + LIST_TIME;
        let (mut token, mut in_doubt) = (String::new(), BTreeSet::new());
        let last = loop {
            let page = match delivered.take() {
                Some(page) => Ok(page),
                None => client.doubts(job.id(), &token).await,
            };
            let page = match page {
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
                break page;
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
        self.suspects.extend(last.suspects);
        if job.id() == collection.job().id() {
            self.reported = last.verdict.map(|verdict| verdict.evidence);
        }
        self.check = self.check.or(Evidence::of_doubts(last.doubts).check);
        let summary = last.doubts.unwrap_or_default();
        self.is_searching |= summary.counting || (summary.round && summary.is_repairing());
        if !in_doubt.is_empty() {
            self.obstacle = if self.in_doubt.is_empty() {
                summary.obstacle
            } else {
                Obstacle::of_repairs([self.obstacle, summary.obstacle])
            };
        }
        if summary.obstacle.is_none_or(Obstacle::is_temporary) {
            self.repairable.extend(&in_doubt);
        }
        self.in_doubt.append(&mut in_doubt);
        Ok(())
    }

    /// Returns the task's number in the collection, if its result is in doubt because of this item.
    fn add_task<H: Host>(
        &mut self,
        collection: &Collection<H>,
        job: &VerifiedJob,
        item: &TaskReview,
    ) -> Result<Option<u32>, VerifyError> {
        // A page may also show a rerun by itself.
        let is_rerun = job.id() != collection.job().id();
        let task = match job.parent_tasks().get(item.task as usize) {
            Some(of_parent) if is_rerun => *of_parent,
            _ => item.task,
        };
        let Some(result) = collection.result_of(task) else {
            return Ok(None);
        };
        // A rerun does not help if its volunteers sign the same outcome again.
        let is_disproved = item.disproved && item.outcome == Some(result.backing.outcome);
        if is_disproved {
            self.disproved.insert(task);
        }
        if item.upheld
            && let Some(outcome) = item.outcome.filter(|_| result.job.id() == job.id())
        {
            self.upheld.insert(task, outcome);
        }
        if result.job.id() != job.id() {
            return Ok(is_disproved.then_some(task));
        }
        let support = result.backing.support(job, item);
        Ok(
            match support.map_err(|rule| VerifyError::Rule { task, rule })? {
                Support::Enough => is_disproved.then_some(task),
                Support::InDoubt => Some(task),
                Support::OnlyLiars => {
                    self.only_liars.insert(task);
                    Some(task)
                }
                Support::Replaced => {
                    self.void.insert(task);
                    None
                }
            },
        )
    }
}

/// Reports that the results of these tasks are wrong. Returns what keeps the referee from running
/// them.
pub(crate) async fn appeal<T: Transport, H: Host>(
    client: &Client<T>,
    collection: &Collection<H>,
    tasks: &BTreeSet<u32>,
) -> Result<Option<Obstacle>, ClientError> {
    let mut by_job = BTreeMap::<JobId, Vec<(u32, u64)>>::new();
    for result in tasks.iter().filter_map(|task| collection.result_of(*task)) {
        let of_job = by_job.entry(result.job.id()).or_default();
        of_job.push((result.task, result.index));
    }
    let mut obstacle = None;
    for (job, results) in by_job {
        for batch in results.chunks(MAX_APPEAL_TASKS) {
            let (tasks, indexes) = batch.iter().copied().unzip();
            obstacle = client.appeal(job, Appeal { tasks, indexes }).await?;
        }
    }
    Ok(obstacle)
}

impl<T: Transport> Client<T> {
    /// Returns what keeps the referee from running the tasks.
    pub(crate) async fn appeal(
        &self,
        job: JobId,
        appeal: Appeal,
    ) -> Result<Option<Obstacle>, ClientError> {
        let call = Call::of(Caller::Submitter, routes::appeal(job, &appeal));
        // Without indexes, the server's limit on appeals could keep the caller waiting for an hour.
        let doubts: Doubts = if appeal.indexes.is_empty() {
            self.sender().json_once(&call).await?
        } else {
            self.json(&call).await?
        };
        Ok(doubts.obstacle)
    }

    async fn doubts(&self, job: JobId, token: &str) -> Result<DoubtsPage, ClientError> {
        let token = (!token.is_empty()).then_some(token);
        let request = routes::doubts(job)
            .page_size(MAX_PAGE_SIZE)
            .page_token(token);
        self.request(Caller::Submitter, request).await
    }
}
