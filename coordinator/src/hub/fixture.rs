//! Fixture: jobs over a range that share results, and a sealer without storage nodes.

use super::job_context::{JobContext, Source, Tasks};
use crate::store::fixture::{TestStore, job as new_job};
use crate::store::{
    Commit, Committed, CutEntry, Lease, NewBlock, NewDecision, NewJob, OutputPlace, QueuedFact,
    Store, StoreError, Stored,
};
use shared::crypto::codec::Canonical as _;
use shared::ids::{Digest, JobId};
use shared::job::leaf::{RangeInput, input_root};
use shared::job::{Input, Job, ReuseMode};
use shared::ledger::fixture::{self, BEGAN};
use shared::vote::cert::{Cert, Relaxed};
use shared::vote::outcome::Outcome;
use std::ops::Range;

/// A job with one task for each number from `first` on. `number` tells jobs apart.
pub(super) fn sharing(number: u8, first: i64, tasks: u32, reuse: ReuseMode) -> Job {
    let range = RangeInput {
        start: first,
        end: first + i64::from(tasks),
        chunk: 1,
    };
    Job {
        input: Input::Range(range),
        input_root: input_root(range.leaves()),
        task_count: tasks,
        ..fixture::sharing(number, reuse)
    }
}

pub(super) fn context(job: &Job) -> JobContext {
    let Input::Range(range) = job.input else {
        panic!("the fixture's jobs are over ranges");
    };
    let (program, title) = ("count@1.0.0".to_owned(), String::new());
    let tasks = Tasks::own(Source::Range(range));
    JobContext::new(
        fixture::id_of(job),
        job.clone(),
        program,
        title,
        tasks,
        0,
        None,
    )
}

/// Records a job and queues it for the ledger.
pub(super) async fn submit(world: &TestStore, job: &Job, title: &str) -> JobId {
    let new = NewJob {
        id: fixture::id_of(job),
        signed: fixture::job_entry(job),
        title: title.to_owned(),
        task_count: job.task_count,
        ..new_job(0)
    };
    world.store.job_add(&new, &[]).await.unwrap();
    let begun = world.store.job_begin(&world.lease, new.id, BEGAN).await;
    assert!(begun.unwrap().is_some());
    new.id
}

/// Commits certificates without votes for tasks of a job. All have the same output.
pub(super) async fn decide(world: &TestStore, job: &Job, tasks: Range<u32>) {
    decide_as(world, job, tasks, b"output").await;
}

/// Does the same with another output.
pub(super) async fn decide_as(world: &TestStore, job: &Job, tasks: Range<u32>, output: &[u8]) {
    let context = context(job);
    let decisions = tasks.map(|task| {
        let cert = Cert {
            job_id: context.id,
            task,
            attempt: 1,
            chosen: job.trust,
            relaxed: Relaxed::NONE,
            input_sha256: context.input_sha256(task).unwrap(),
            module_sha256: job.module_sha256,
            outcome: Outcome::ok(output, 5),
            agree: Vec::new(),
            dissent: Vec::new(),
            referee: None,
        };
        let bytes = cert.encode(fixture::chain());
        NewDecision::of_cert(&cert, bytes, OutputPlace::Here(output.to_vec()))
    });
    let commit = Commit {
        decisions: decisions.collect(),
        ..Commit::default()
    };
    let committing = world.store.commit_decisions(&world.lease, &commit, BEGAN);
    let is_first = |answer: &Committed| matches!(answer, Committed::First { .. });
    assert!(committing.await.unwrap().iter().all(is_first));
}

/// Stores everything in the ledger's queue, in one block. `None` if the queue is empty.
pub(super) async fn store_queue(store: &Store, lease: &Lease) -> Option<Stored> {
    loop {
        let queued = store.ledger_uncut(u32::MAX, u64::MAX).await.unwrap();
        if queued.is_empty() {
            return None;
        }
        let last = store.ledger_last_cut().await.unwrap();
        let (height, first_index) =
            last.map_or((0, 0), |last| (last.block.height + 1, last.block.size));
        let header = format!("header {height}").into_bytes();
        let block = NewBlock {
            height,
            epoch: lease.epoch,
            first_index,
            size: first_index + queued.len() as u64 + 1,
            header_hash: Digest::of(&header),
            header,
            at_ms: BEGAN,
            roots: Vec::new(),
        };
        let entries = queued.iter().map(|one| CutEntry {
            num: one.num,
            body: matches!(one.fact, QueuedFact::Done { .. }).then(|| b"done".to_vec()),
        });
        let entries: Vec<CutEntry> = entries.collect();
        match store.ledger_cut(lease, &block, &entries).await {
            Ok(()) => {}
            // An entry was taken back meanwhile.
            Err(StoreError::NotQueued) => continue,
            Err(error) => panic!("{error}"),
        }
        let indexes: Vec<(i64, u64)> = entries
            .iter()
            .map(|entry| entry.num)
            .zip(first_index..)
            .collect();
        let stored = store.ledger_stored(lease, height, &indexes, "certificate", BEGAN);
        return Some(stored.await.unwrap());
    }
}
