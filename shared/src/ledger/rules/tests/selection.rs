//! Jobs whose selection policy is a program.

use super::*;
use crate::ids::JobNonce;
use crate::job::subset;
use crate::job::{Job, ReuseMode};
use crate::ledger::entry::Entry;
use crate::ledger::facts;

fn with_careful() -> TestLedger {
    let mut book = TestLedger::with_job();
    book.facts.knows_leaves = false;
    book.add(&[prog_entry(&policy_prog("careful"))]);
    book
}

#[test]
fn a_job_goes_on_after_its_policy_is_withdrawn_and_a_rerun_needs_another() {
    let mut book = with_careful();
    let careful = with_policy("careful", job());
    book.add(&[job_entry(&careful), policy_withdrawal("careful")]);
    book.add(&[cert(&careful, 0, &[0, 0, 1]).encode(chain())]);
    let nonce = JobNonce([5; 16]);
    let rerun = subset::again(&careful, id_of(&careful), &[1], careful.limits, nonce);
    assert_eq!(book.refuses(&[job_entry(&rerun)]), "job_policy");
    let policy = job().policy;
    book.add(&[job_entry(&Job { policy, ..rerun })]);
}

#[test]
fn results_are_taken_under_the_same_policy() {
    let mut book = with_careful();
    let lender = with_policy("careful", sharing(10, ReuseMode::Fresh));
    let taker = with_policy("careful", sharing(11, ReuseMode::Full));
    book.add(&[job_entry(&lender), job_entry(&taker)]);
    book.add(&[cert(&lender, 0, &[0, 0, 1]).encode(chain())]);
    book.add(&[reuse_entry(&taker, &lender, 0, 0, 1)]);
}

#[test]
fn a_run_has_the_policy_of_its_standing_job_and_both_need_it_loaded() {
    let mut book = with_careful();
    let mut standing = standing_job();
    standing.job = with_policy("careful", standing.job);
    let job = run(&standing, &source(1)).job().unwrap();
    assert_eq!(job.policy, standing.job.policy);
    book.add(&[source_entry(&source(1)), grant_entry(&grant(1, None))]);
    let policy = policy_prog("careful");
    let hashes = (policy.module_sha256, policy.manifest_sha256);
    for bytes in [standing_entry(&standing), run_entry(&standing, &source(1))] {
        let entry = Entry::decode(chain(), &bytes).unwrap();
        let needs = facts::needs(&book.facts, &[entry]);
        assert!(needs.offered.contains(&hashes));
        book.add(&[bytes]);
    }
}
