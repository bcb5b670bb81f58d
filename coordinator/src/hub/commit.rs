//! Committer: writes decisions to the store, many in one transaction, before anyone is told about
//! them (DESIGN.md section 8, rule 10).
//!
//! It retries a failed write until it succeeds or another coordinator leads. The end of a job is in a
//! later batch than its last decision, so a crash can leave a job open whose tasks are all decided.

use super::reputation_record;
use crate::store::{
    CaughtKey, Commit, Committed, JobEnd, Lease, NewDecision, NewEnd, NewEvent, NodeDelta,
    OutputPlace, RefutationChange, ReviewChange, Store, StoreError, TaskLogRecord,
};
use platform::clock::Clock;
use scheduler::Reputation;
use shared::api::events::JobEvent;
use shared::api::jobs::ReuseView;
use shared::api::nodes::NodeRecord;
use shared::ids::{JobId, NodeKey, UnixMs};
use shared::vote::cert::Cert;
use shared::vote::fail::Fail;
use std::collections::{BTreeSet, HashMap};
use std::time::Duration;
use tokio::sync::{mpsc, oneshot};

/// Delay before a failed database is tried again.
const RETRY: Duration = Duration::from_millis(500);

/// Changes that are committed together.
#[derive(Debug, Default)]
pub(super) struct Batch {
    commit: Commit,
    nodes: HashMap<NodeKey, NodeDelta>,
    /// New reputations of nodes.
    reputations: HashMap<NodeKey, Reputation>,
    /// Whether it has the last decision or the end of a job.
    finishes_job: bool,
    /// Bans of nodes that the scheduler no longer knows, with their ends.
    banned: Vec<(NodeKey, UnixMs)>,
    /// Notified once the batch is committed.
    waiting: Vec<oneshot::Sender<()>>,
}

/// Details of a decided task that its ledger entry does not have.
#[derive(Debug)]
pub(super) struct TaskDetails {
    /// What guests wrote to stderr.
    pub(super) logs: Vec<TaskLogRecord>,
    /// The dispute about the task, as JSON.
    pub(super) dispute: Option<String>,
}

/// How soon a batch should be committed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Haste {
    /// Nobody waits for it: it has statistics, events and saved seats.
    Bookkeeping,
    /// Somebody waits for it, and more of the same may follow.
    Awaited,
    /// A job can end once it is committed.
    Finishing,
}

/// Result of a committed batch.
#[derive(Debug)]
pub(super) struct CommitDone {
    pub(super) tasks: Vec<CommittedTask>,
    /// Jobs with new events.
    pub(super) touched: BTreeSet<JobId>,
}

/// Result of committing one decision.
#[derive(Debug)]
pub(super) struct CommittedTask {
    pub(super) job: JobId,
    pub(super) task: u32,
    pub(super) committed: Committed,
}

impl Batch {
    pub(super) fn is_empty(&self) -> bool {
        self.commit.decisions.is_empty()
            && self.commit.events.is_empty()
            && self.commit.evidence.is_empty()
            && self.commit.bans.is_empty()
            && self.commit.long_tasks.is_empty()
            && self.nodes.is_empty()
            && self.reputations.is_empty()
            && self.commit.lookups.is_empty()
            && self.commit.ends.is_empty()
            && self.waiting.is_empty()
            && !self.has_reviews()
    }

    /// `None` if it is empty.
    pub(super) fn haste(&self) -> Option<Haste> {
        if self.is_empty() {
            None
        } else if self.finishes_job {
            Some(Haste::Finishing)
        } else if self.decisions() > 0 || !self.waiting.is_empty() {
            Some(Haste::Awaited)
        } else {
            Some(Haste::Bookkeeping)
        }
    }

    /// Notes that it has the last decision of a job.
    pub(super) const fn finish_job(&mut self) {
        self.finishes_job = true;
    }

    /// Queues the result of a job's lookup.
    pub(super) fn lookup(&mut self, job: JobId, view: ReuseView) {
        self.commit.lookups.push((job, view));
    }

    /// Whether it changes which results are in doubt.
    pub(super) fn has_reviews(&self) -> bool {
        !self.commit.reviews.is_empty()
            || !self.commit.caught.is_empty()
            || !self.commit.refutations.is_empty()
    }

    pub(super) fn review(&mut self, job: JobId, task: u32, change: ReviewChange) {
        self.commit.reviews.push((job, task, change));
    }

    pub(super) fn caught(&mut self, caught: CaughtKey) {
        self.commit.caught.insert(caught);
    }

    pub(super) fn refutation(&mut self, change: RefutationChange) {
        self.commit.refutations.push(change);
    }

    /// Number of decisions in the batch.
    pub(super) fn decisions(&self) -> usize {
        self.commit.decisions.len()
    }

    /// Queues a certificate.
    pub(super) fn accepted(
        &mut self,
        cert: &Cert,
        bytes: Vec<u8>,
        output: Option<Vec<u8>>,
        kept: TaskDetails,
    ) {
        let output = match output {
            Some(output) => OutputPlace::Here(output),
            None if cert.outcome.output_len == 0 => OutputPlace::Here(Vec::new()),
            None => OutputPlace::Blob,
        };
        self.commit.decisions.push(NewDecision {
            logs: kept.logs,
            dispute: kept.dispute,
            ..NewDecision::of_cert(cert, bytes, output)
        });
    }

    /// Queues a failure.
    pub(super) fn failed(&mut self, fail: &Fail, bytes: Vec<u8>, kept: TaskDetails) {
        self.commit.decisions.push(NewDecision {
            logs: kept.logs,
            dispute: kept.dispute,
            ..NewDecision::of_fail(fail, bytes)
        });
    }

    /// Queues an event of a job.
    pub(super) fn event(&mut self, job_id: JobId, event: JobEvent) {
        self.commit.events.push(NewEvent { job_id, event });
    }

    /// Queues the saved seats of a long task, or with `None` their deletion.
    pub(super) fn long_task(&mut self, job: JobId, task: u32, body: Option<String>) {
        self.commit.long_tasks.insert((job, task), body);
    }

    /// Queues evidence against a node (LEDGER.md's Evid).
    pub(super) fn evidence(&mut self, bytes: Vec<u8>) {
        self.commit.evidence.push(bytes);
    }

    /// Queues a ban (LEDGER.md's Ban). It is recorded after all evidence of the batch.
    pub(super) fn ban(&mut self, bytes: Vec<u8>) {
        self.commit.bans.push(bytes);
    }

    /// Bans a node that the scheduler no longer knows. The ban is added to its reputation in the
    /// store.
    pub(super) fn ban_forgotten_node(&mut self, key: NodeKey, until: UnixMs) {
        self.banned.push((key, until));
    }

    /// Notifies `answer` once the batch is committed.
    pub(super) fn notify_when_committed(&mut self, answer: oneshot::Sender<()>) {
        self.waiting.push(answer);
    }

    /// Queues the end of a job. It is recorded after everything else in the batch.
    pub(super) fn job_ended(
        &mut self,
        job: JobId,
        end: JobEnd,
        reason: Option<String>,
        at: UnixMs,
    ) {
        self.finishes_job = true;
        self.commit.ends.push(NewEnd {
            job_id: job,
            end,
            reason,
            at,
        });
    }

    /// The pending changes to a node's record.
    pub(super) fn node(&mut self, key: NodeKey) -> &mut NodeDelta {
        self.nodes.entry(key).or_insert_with(|| NodeDelta {
            node_key: key,
            add: NodeRecord::default(),
            reputation: None,
            ban_reason: None,
        })
    }

    /// Queues a node's new reputation.
    pub(super) fn reputation(&mut self, key: NodeKey, reputation: Reputation) {
        self.reputations.insert(key, reputation);
    }

    fn into_parts(mut self) -> (Commit, Vec<oneshot::Sender<()>>) {
        for (key, reputation) in std::mem::take(&mut self.reputations) {
            self.node(key).reputation = Some(reputation_record::write(&reputation));
        }
        self.commit.nodes = self.nodes.into_values().collect();
        (self.commit, self.waiting)
    }

    /// Reads the reputations of nodes that the scheduler no longer knows, and adds their bans.
    async fn read_absent(&mut self, store: &Store) {
        for (key, until) in std::mem::take(&mut self.banned) {
            if self.reputations.contains_key(&key) {
                continue; // the scheduler knows it again, with its ban
            }
            let mut reputation = stored_reputation(store, key).await;
            reputation.ban_until(until);
            self.reputations.insert(key, reputation);
        }
    }
}

/// Reads the reputation of a node from the store. While the database fails it retries.
async fn stored_reputation(store: &Store, key: NodeKey) -> Reputation {
    loop {
        let node = store.node_get(key).await;
        match node.and_then(|node| node.as_ref().map(reputation_record::read).transpose()) {
            Ok(reputation) => return reputation.unwrap_or_default(),
            Err(StoreError::Corrupt(what)) => {
                tracing::error!(node.id = %key, what, "the record of a penalised node is damaged and is replaced by a new one");
                return Reputation::default();
            }
            Err(error) => {
                tracing::error!(%error, "a node's record cannot be read yet; trying again");
                tokio::time::sleep(RETRY).await;
            }
        }
    }
}

/// Task that commits batches, one after the other.
#[derive(Debug)]
pub(super) struct Committer {
    pub(super) store: Store,
    pub(super) clock: Clock,
    pub(super) lease: Lease,
}

impl Committer {
    /// Commits batches until the queue is closed.
    ///
    /// While the database fails it retries. Nothing is reported as committed meanwhile, and nothing
    /// is lost. It ends with [`StoreError::Fenced`] when another coordinator leads: this one must
    /// then stop.
    pub(super) async fn run(
        self,
        mut batches: mpsc::Receiver<Batch>,
        done: mpsc::Sender<CommitDone>,
    ) -> Result<(), StoreError> {
        while let Some(mut batch) = batches.recv().await {
            batch.read_absent(&self.store).await;
            let (commit, waiting) = batch.into_parts();
            let committed = self.commit(&commit).await?;
            for answer in waiting {
                // The caller may have stopped waiting.
                let _ = answer.send(());
            }
            let mut touched: BTreeSet<JobId> =
                commit.events.iter().map(|event| event.job_id).collect();
            touched.extend(commit.ends.iter().map(|end| end.job_id));
            let tasks: Vec<_> = commit
                .decisions
                .iter()
                .zip(committed)
                .map(committed_task)
                .collect();
            touched.extend(tasks.iter().map(|task| task.job));
            if done.send(CommitDone { tasks, touched }).await.is_err() {
                break;
            }
        }
        Ok(())
    }

    async fn commit(&self, commit: &Commit) -> Result<Vec<Committed>, StoreError> {
        loop {
            match self
                .store
                .commit_decisions(&self.lease, commit, self.clock.now())
                .await
            {
                Err(error) if !matches!(error, StoreError::Fenced) => {
                    tracing::error!(%error, "decisions cannot be committed yet; trying again");
                    tokio::time::sleep(RETRY).await;
                }
                answered => return answered,
            }
        }
    }
}

fn committed_task((decision, committed): (&NewDecision, Committed)) -> CommittedTask {
    CommittedTask {
        job: decision.job_id,
        task: decision.task,
        committed,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::store::StoreTarget;

    #[tokio::test]
    async fn the_ban_of_a_node_that_left_long_ago_is_written_to_its_record() {
        let scratch = tempfile::tempdir().unwrap();
        let path = scratch.path().join("absent");
        let target = StoreTarget::Sqlite(path.clone());
        let store = Store::open(&target).await.unwrap();
        let banned = NodeKey([7; 32]);
        let now = UnixMs(1_000);
        store
            .node_joined(banned, "wasmi", "test", now)
            .await
            .unwrap();
        let mut batch = Batch::default();
        batch.ban_forgotten_node(banned, UnixMs(5_000));

        batch.read_absent(&store).await;
        let (commit, ..) = batch.into_parts();
        let reputation = |key| -> Reputation {
            let node = commit.nodes.iter().find(|node| node.node_key == key);
            serde_json::from_str(node.unwrap().reputation.as_deref().unwrap()).unwrap()
        };
        let banned = reputation(banned);
        assert!(banned.is_banned(now) && !banned.is_banned(UnixMs(5_000)));
        store.close().await;
    }
}
