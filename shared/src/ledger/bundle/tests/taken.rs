//! Bundles of a job that took all results from an earlier one.

use super::*;
use crate::job::ReuseMode;

fn lender() -> Job {
    sharing(10, ReuseMode::Fresh)
}

fn taker() -> Job {
    sharing(11, ReuseMode::Full)
}

/// The earlier job is entry 5 with its Certs at 8 to 10. The other job is entry 6, its Reuse entry
/// 12 and its Done 14.
fn finished() -> TestLedger {
    let mut book = TestLedger::with_job();
    book.add(&[job_entry(&lender()), job_entry(&taker())]);
    book.add(&[0, 1, 2].map(|task| cert(&lender(), task, &[0, 0, 1]).encode(chain())));
    book.add(&[reuse_entry(&taker(), &lender(), 0, 0, 3)]);
    let done = done_of(id_of(&taker()), 3, 0, DoneReason::Complete);
    book.add(&[done.encode(chain())]);
    book
}

const FINISHED: [u64; 8] = [0, 5, 6, 8, 9, 10, 12, 14];

fn parts(book: &TestLedger, indexes: &[u64]) -> BundleParts {
    BundleParts {
        format: BundleFormat::V2,
        job_id: id_of(&taker()),
        ..book.bundle(indexes)
    }
}

#[test]
fn taken_results_are_proven_by_the_certificates_of_the_earlier_job() {
    let verified = verified(parts(&finished(), &FINISHED));
    let counted = &verified.tasks[&1];
    assert_eq!((counted.index, counted.reuse), (9, Some(12)));
    assert_eq!(counted.job_id, id_of(&lender()));
    assert!(counted.input_checked);
    for rule in ["same_equal", "same_result", "majority", "input"] {
        assert!(counted.rules().contains(&rule), "{rule}");
    }
}

#[test]
fn the_first_version_has_no_taken_results() {
    let parts = BundleParts {
        format: BundleFormat::V1,
        ..parts(&finished(), &FINISHED)
    };
    assert_eq!(refused(parts), "bundle_record");
}

#[test]
fn a_task_without_the_earlier_certificate_has_no_outcome() {
    let without = [0, 5, 6, 8, 10, 12, 14];
    let all = parts(&finished(), &without);
    assert_eq!(refused(all.clone()), "bundle_partial");
    let some = verified(BundleParts {
        partial: true,
        ..all
    });
    assert_eq!(some.tasks.keys().copied().collect::<Vec<_>>(), [0, 2]);
}

#[test]
fn only_the_result_that_a_task_took_may_be_used_for_it() {
    let text = bundle(parts(&finished(), &FINISHED));
    let verified = text.verify(&quorum_policy(), &BTreeMap::new()).unwrap();
    let check = |task, of_task| {
        let mut used = UsedEntries::default();
        let reused = cert(&lender(), of_task, &[0, 0, 1]).encode(chain());
        used.note_taken(task, &reused, 12);
        used.check(&(0..3), &text, &verified)
    };
    check(1, 1).unwrap();
    assert_eq!(check(1, 2).unwrap_err().rule.name(), "bundle_used");
}

#[test]
fn a_taken_result_is_void_with_its_certificate() {
    let mut book = finished();
    let wrong = cert(&lender(), 0, &[0, 0, 1]);
    // The Void is entry 16, the new Cert entry 18.
    book.add(&[void(&wrong, 8).encode(chain())]);
    let own = cert(&taker(), 0, &[0, 0, 1]).encode(chain());
    book.add(std::slice::from_ref(&own));

    let mut indexes = FINISHED.to_vec();
    indexes.push(16);
    let open = verified(BundleParts {
        partial: true,
        ..parts(&book, &indexes)
    });
    assert!(!open.tasks.contains_key(&0));

    indexes.push(18);
    let text = bundle(parts(&book, &indexes));
    let verified = text.verify(&quorum_policy(), &BTreeMap::new()).unwrap();
    let counted = &verified.tasks[&0];
    assert_eq!((counted.index, counted.reuse), (18, None));
    let check = |entry: &[u8], index| {
        let mut used = UsedEntries::default();
        used.note(0, entry, index);
        used.check(&(0..3), &text, &verified)
    };
    check(&own, 18).unwrap();
    let refused = check(&wrong.encode(chain()), 12).unwrap_err();
    assert_eq!(refused.rule.name(), VOID_CERT_RULE);

    // Without the Void, the task seems to be decided twice.
    indexes.retain(|index| *index != 16);
    assert_eq!(super::refused(parts(&book, &indexes)), "task_once");
}
