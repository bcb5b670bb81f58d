//! Fixture: jobs that share results, and a ledger in memory that checks every entry of the queue.

use crate::store::fixture::{Database, NOW, job as new_job};
use coordinator::store::{
    Commit, Committed, CutEntry, JobAdded, JobRecord, NewBlock, NewDecision, NewJob, OutputPlace,
    Queued, QueuedFact, Stored,
};
use shared::crypto::codec::Canonical as _;
use shared::ids::{Digest, JobId};
use shared::job::leaf::{RangeInput, input_root};
use shared::job::{Input, Job, ReuseMode};
use shared::ledger::entry::done::Done;
use shared::ledger::entry::reuse::Taken;
use shared::ledger::fixture::{self, TestLedger};
use shared::vote::cert::{Cert, Relaxed};
use shared::vote::outcome::Outcome;

/// A job with one task for each number below `tasks`. `number` tells such jobs apart.
pub(crate) fn sharing(number: u8, tasks: u32, reuse: ReuseMode) -> Job {
    let range = RangeInput {
        start: 0,
        end: i64::from(tasks),
        chunk: 1,
    };
    Job {
        input: Input::Range(range),
        input_root: input_root(range.leaves()),
        task_count: tasks,
        ..fixture::sharing(number, reuse)
    }
}

/// The hash of a task's input.
pub(crate) fn input(job: &Job, task: u32) -> Digest {
    let Input::Range(range) = job.input else {
        panic!("the fixture's jobs are over ranges");
    };
    range.leaf(task).unwrap().input_sha256().unwrap()
}

/// A certificate without votes.
pub(crate) fn unsigned(job: &Job, task: u32, outcome: Outcome) -> Cert {
    Cert {
        job_id: fixture::id_of(job),
        task,
        attempt: 1,
        chosen: job.trust,
        relaxed: Relaxed::NONE,
        input_sha256: input(job, task),
        module_sha256: job.module_sha256,
        outcome,
        agree: Vec::new(),
        dissent: Vec::new(),
        referee: None,
    }
}

/// A certificate that storage nodes accept.
pub(crate) fn signed(job: &Job, task: u32, output: &[u8]) -> Cert {
    let mut cert = unsigned(job, task, Outcome::ok(output, 5));
    fixture::add_votes(&mut cert, fixture::chain(), &[1, 2]);
    cert
}

pub(crate) fn decision(cert: &Cert, output: OutputPlace) -> NewDecision {
    NewDecision::of_cert(cert, cert.encode(fixture::chain()), output)
}

impl Database {
    /// Records a job and queues it for the ledger.
    pub(crate) async fn submit(&self, job: &Job) -> JobId {
        let new = NewJob {
            id: fixture::id_of(job),
            signed: fixture::job_entry(job),
            ..new_job(job.submitter_key, "sharing", job.task_count)
        };
        assert_eq!(self.store.job_add(&new, &[]).await.unwrap(), JobAdded::New);
        let begun = self.store.job_begin(&self.lease().await, new.id, NOW).await;
        assert!(begun.unwrap().is_some());
        new.id
    }

    /// Commits decisions, which must be the first ones of their tasks.
    pub(crate) async fn decide(&self, decisions: Vec<NewDecision>) -> Vec<Committed> {
        let commit = Commit {
            decisions,
            ..Commit::default()
        };
        let lease = self.lease().await;
        let answers = self.store.commit_decisions(&lease, &commit, NOW).await;
        let answers = answers.unwrap();
        let is_first = |answer: &Committed| matches!(answer, Committed::First { .. });
        assert!(answers.iter().all(is_first), "{answers:?}");
        answers
    }

    /// Gives these tasks of a job the results of the same tasks of an earlier one.
    pub(crate) async fn take(
        &self,
        job: JobId,
        of_job: JobId,
        tasks: impl IntoIterator<Item = u32>,
    ) -> u32 {
        let taken = tasks.into_iter().map(|task| Taken {
            task,
            of_job,
            of_task: task,
        });
        let (lease, taken) = (self.lease().await, taken.collect::<Vec<_>>());
        let taking = self.store.results_take(&lease, job, &taken, NOW);
        taking.await.unwrap()
    }

    pub(crate) async fn record(&self, job: JobId) -> JobRecord {
        self.store.job_get(job).await.unwrap().unwrap()
    }
}

/// A ledger that has the program of the fixture's jobs.
pub(crate) struct Book(pub(crate) TestLedger);

impl Book {
    pub(crate) fn new() -> Self {
        let mut ledger = TestLedger::new();
        ledger.add(&[fixture::prog_entry(&fixture::prog())]);
        Self(ledger)
    }

    /// Puts the whole queue on the ledger, in one block. Its entries must keep every rule.
    pub(crate) async fn store_all(&mut self, db: &Database) -> Stored {
        let queued = db.store.ledger_uncut(u32::MAX, u64::MAX).await.unwrap();
        let entries: Vec<Vec<u8>> = queued.iter().map(bytes).collect();
        let first_index = self.0.log.len() as u64;
        self.0.add(&entries);
        let height = self.0.facts.tip.head.unwrap().height;
        let block = NewBlock {
            height,
            epoch: 1,
            first_index,
            size: self.0.log.len() as u64,
            header: b"header".to_vec(),
            header_hash: Digest::of(&height.to_be_bytes()),
            at_ms: NOW,
            roots: Vec::new(),
        };
        let cut = queued.iter().zip(entries).map(|(one, body)| CutEntry {
            num: one.num,
            body: matches!(one.fact, QueuedFact::Done { .. }).then_some(body),
        });
        let (lease, cut) = (db.lease().await, cut.collect::<Vec<_>>());
        db.store.ledger_cut(&lease, &block, &cut).await.unwrap();
        let indexes = cut.iter().map(|one| one.num).zip(first_index..);
        let indexes: Vec<(i64, u64)> = indexes.collect();
        let stored = db.store.ledger_stored(&lease, height, &indexes, "", NOW);
        stored.await.unwrap()
    }
}

/// The bytes of a queued entry. The leader makes those of a Done when it cuts a block.
fn bytes(queued: &Queued) -> Vec<u8> {
    let QueuedFact::Done {
        job,
        end,
        accepted,
        failed,
    } = &queued.fact
    else {
        return queued.body.clone();
    };
    let done = Done {
        job_id: *job,
        accepted: *accepted,
        failed: *failed,
        reason: end.reason(),
        cancel: end.cancel().to_vec(),
    };
    done.encode(fixture::chain())
}
