//! Job and Done entries.

use super::*;
use crate::ids::{JobNonce, UnixMs};
use crate::job::subset;
use crate::job::{Cancel, DEFAULT_DEADLINE_MS, Job};
use crate::ledger::entry::done::{Done, DoneReason};

fn with(change: impl FnOnce(&mut Job)) -> Vec<u8> {
    let mut other = job();
    other.nonce = JobNonce([3; 16]);
    change(&mut other);
    job_entry(&other)
}

fn done(accepted: u32, failed: u32, reason: DoneReason) -> Done {
    done_of(id_of(&job()), accepted, failed, reason)
}

#[test]
fn a_job_is_recorded_before_its_deadline() {
    let book = TestLedger::with_job();
    let now = book.now();
    assert_eq!(
        book.refuses(&[with(|job| job.deadline_ms = now)]),
        "job_deadline"
    );
    let mut later = book.clone();
    later.add(&[with(|job| job.deadline_ms = now.plus(1))]);
    let fact = &book.facts.jobs[&id_of(&job())];
    let recorded = book.facts.tip.head.unwrap().time_ms;
    assert_eq!(fact.deadline_ms, recorded.plus(DEFAULT_DEADLINE_MS));
}

fn subset_of(parent: &Job, tasks: &[u32]) -> Job {
    let nonce = JobNonce([5; 16]);
    subset::again(parent, id_of(parent), tasks, parent.limits, nonce)
}

fn knowing(book: &TestLedger, subset: &Job, tasks: &[u32]) -> TestLedger {
    let mut book = book.clone();
    book.facts
        .subset_lists
        .insert(id_of(subset), tasks.to_vec());
    book
}

#[test]
fn who_has_the_lists_of_leaves_checks_those_of_subset_jobs() {
    let book = TestLedger::with_job();
    let entry = [job_entry(&subset_of(&job(), &[0, 2]))];
    assert_eq!(book.refuses(&entry), "input_root", "its list is not there");
    let with = |tasks: &[u32]| knowing(&book, &subset_of(&job(), &[0, 2]), tasks);
    assert_eq!(with(&[2, 0]).refuses(&entry), "subset_order");
    assert_eq!(with(&[2, 2]).refuses(&entry), "subset_order");
    assert_eq!(with(&[0, 3]).refuses(&entry), "subset_range");
    with(&[0, 2]).add(&entry);
}

#[test]
fn a_job_is_complete_when_every_task_is_decided() {
    let mut book = TestLedger::with_job();
    book.add(&[cert(&job(), 0, &[0, 0, 0]).encode(chain())]);
    book.add(&[cert(&job(), 1, &[0, 0, 1]).encode(chain())]);
    let last = fail(&job(), 2).encode(chain());
    let complete = |accepted, failed| done(accepted, failed, DoneReason::Complete).encode(chain());
    assert_eq!(book.refuses(&[last.clone(), complete(3, 0)]), "done_counts");
    book.add(&[last, complete(2, 1)]);
}

#[test]
fn the_submitter_cancels() {
    let cancel = Cancel {
        job_id: id_of(&job()),
        time_ms: UnixMs(5),
    };
    let mut done = done(0, 0, DoneReason::Cancelled);
    done.cancel = cancel.sign(chain(), &submitter());
    TestLedger::with_job().add(&[done.encode(chain())]);
}

#[test]
fn a_job_expires_at_its_deadline_and_not_before() {
    let mut book = TestLedger::with_job();
    let entry = with(|job| job.deadline_ms = BEGAN.plus(4000));
    book.add(std::slice::from_ref(&entry));
    let id = crate::job::SignedJob::decode(chain(), &entry).unwrap().id();
    let expired = Done {
        job_id: id,
        ..done(0, 0, DoneReason::Expired)
    };
    let expired = [expired.encode(chain())];
    assert_eq!(book.refuses(&expired), "done_expired");
    book.add(&[prog_entry(&crate::program::Prog {
        version: "1.1.0".to_owned(),
        ..prog()
    })]);
    book.add(&expired);
}
