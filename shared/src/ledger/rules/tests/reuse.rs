//! Reuse entries: results that jobs take from earlier jobs.

use super::*;
use crate::ids::JobId;
use crate::job::{Job, ReuseMode};
use crate::ledger::entry::done::DoneReason;

/// A job that has computed all of its tasks, and one that takes them. The Cert of task 0 is entry
/// 8.
fn reused() -> (TestLedger, Job, Job) {
    let (lender, taker) = (sharing(10, ReuseMode::Fresh), sharing(11, ReuseMode::Full));
    let mut book = TestLedger::with_job();
    book.add(&[job_entry(&lender), job_entry(&taker)]);
    let good = |task| cert(&lender, task, &[0, 0, 1]).encode(chain());
    book.add(&[good(0), good(1), good(2)]);
    (book, lender, taker)
}

fn accepted(book: &TestLedger, job: &Job) -> u32 {
    book.facts.jobs[&id_of(job)].accepted
}

fn done(job: &Job, accepted: u32) -> Vec<u8> {
    done_of(id_of(job), accepted, 0, DoneReason::Complete).encode(chain())
}

#[test]
fn a_job_is_complete_with_results_that_were_there() {
    let (mut book, lender, taker) = reused();
    book.add(&[reuse_entry(&taker, &lender, 0, 0, 3)]);
    assert_eq!(accepted(&book, &taker), 3);
    assert_eq!(book.facts.tasks.count(), 3, "the three of the earlier job");
    book.add(&[done(&taker, 3)]);
}

#[test]
fn a_void_lets_every_job_decide_its_task_again() {
    let (mut book, lender, taker) = reused();
    let second = sharing(12, ReuseMode::Full);
    book.add(&[job_entry(&second)]);
    book.add(&[
        reuse_entry(&taker, &lender, 0, 0, 3),
        reuse_entry(&second, &lender, 0, 0, 3),
    ]);
    book.add(&[done(&taker, 3), done(&second, 3)]);
    let own = |job: &Job, task| cert(job, task, &[0, 0, 1]).encode(chain());
    assert_eq!(book.refuses(&[own(&taker, 0)]), "task_once");
    let wrong = cert(&lender, 0, &[0, 0, 1]);
    book.add(&[void(&wrong, 8).encode(chain())]);
    assert_eq!(book.refuses(&[own(&taker, 1)]), "task_once");

    // One job computes the task, and the other takes that result.
    book.add(&[own(&taker, 0)]);
    assert_eq!(accepted(&book, &taker), 3, "it counts once");
    assert_eq!(book.refuses(&[own(&taker, 0)]), "task_once");
    book.add(&[reuse_entry(&second, &taker, 0, 0, 1)]);
    assert_eq!(accepted(&book, &second), 3);
    assert_eq!(book.refuses(&[own(&second, 0)]), "task_once");

    // The earlier job decides its task again, which changes nothing for the others.
    book.add(&[own(&lender, 0)]);
    assert_eq!(book.refuses(&[own(&second, 0)]), "task_once");

    // A taken result that was decided again can become void once more.
    let index = book.log.iter().position(|entry| *entry == own(&taker, 0));
    let wrong = cert(&taker, 0, &[0, 0, 1]);
    book.add(&[void(&wrong, index.unwrap() as u64).encode(chain())]);
    assert_eq!(accepted(&book, &taker), 2);
    book.add(&[fail(&second, 0).encode(chain())]);
    let fact = &book.facts.jobs[&id_of(&second)];
    assert_eq!((fact.accepted, fact.failed), (2, 1));
}

#[test]
fn a_check_asks_for_the_certificates_behind_taken_results() {
    let (mut book, lender, taker) = reused();
    book.add(&[reuse_entry(&taker, &lender, 0, 0, 3)]);
    let block = [cert(&taker, 1, &[0, 0, 1]).encode(chain())];
    let decoded = crate::ledger::rules::decode(&book.facts, &block).unwrap();
    let needs = crate::ledger::facts::needs(&book.facts, &decoded);
    assert!(book.facts.missing_lenders(&needs).is_empty());
    let mut facts = book.facts.clone();
    let lender: JobId = *facts.tasks.jobs.keys().next().unwrap();
    facts.tasks = crate::ledger::facts::TaskFacts::default();
    let missing = facts.missing_lenders(&needs);
    assert_eq!(missing.into_iter().collect::<Vec<_>>(), [(lender, 1)]);
}
