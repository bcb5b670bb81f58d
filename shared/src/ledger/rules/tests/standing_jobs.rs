//! Standing jobs, their runs, and what is published for them.

use super::*;
use crate::crypto::SecretKey;
use crate::ids::JobId;
use crate::job::{Cancel, Job};
use crate::ledger::entry::done::{Done, DoneReason};
use crate::standing_job::StandingJob;

/// A ledger whose reader cannot check inputs, with version 1 of the source and a standing job.
fn ordered(standing: &StandingJob) -> TestLedger {
    let mut book = TestLedger::with_job();
    book.facts.knows_leaves = false;
    book.add(&[source_entry(&source(1)), grant_entry(&grant(1, None))]);
    book.add(&[standing_entry(standing)]);
    book
}

/// Runs the standing job over a version, up to its end.
fn complete(book: &mut TestLedger, standing: &StandingJob, version: u64) -> Job {
    let run = run(standing, &source(version));
    book.add(&[run.encode(chain())]);
    let job = run.job().unwrap();
    let answers = (0..job.task_count).map(|task| cert(&job, task, &[0, 0, 1]).encode(chain()));
    let done = done_of(id_of(&job), job.task_count, 0, DoneReason::Complete);
    let entries: Vec<_> = answers.chain([done.encode(chain())]).collect();
    book.add(&entries);
    job
}

#[test]
fn each_run_is_published_once() {
    let standing = standing_job();
    let mut book = ordered(&standing);
    let first = complete(&mut book, &standing, 1);
    book.add(&[source_entry(&source(2))]);
    let second = complete(&mut book, &standing, 2);
    let published = publication(&standing, &first, None);
    let next = |job: &Job| publication(&standing, job, Some(&published)).encode(chain());
    book.add(&[published.encode(chain())]);
    assert_eq!(book.refuses(&[next(&first)]), "publ_run");
    book.add(&[next(&second)]);
    let counts = &book.facts.sources["counts"];
    assert_eq!(counts.owner_key, submitter().submitter_key());
    assert_eq!(counts.version, 2);
}

#[test]
fn its_submitter_ends_a_standing_job() {
    let standing = standing_job();
    let mut book = ordered(&standing);
    let id = signed_standing(&standing).id();
    let cancel = |key: &SecretKey| {
        let cancel = Cancel {
            job_id: JobId(id.0),
            time_ms: BEGAN,
        };
        let done = Done {
            job_id: JobId(id.0),
            accepted: 0,
            failed: 0,
            reason: DoneReason::Cancelled,
            cancel: cancel.sign(chain(), key),
        };
        done.encode(chain())
    };
    assert_eq!(book.refuses(&[cancel(&node(1))]), "done_cancel");
    book.add(&[cancel(&submitter())]);
    assert!(book.facts.standing_jobs[&id].done.is_some());
}
