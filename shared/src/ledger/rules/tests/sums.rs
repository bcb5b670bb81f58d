//! Private sums that keep the rules. `fixture/broken/sums.rs` has those that break them.

use crate::ledger::fixture::TestLedger;
use crate::ledger::fixture::sums::{entries, open_question, signed_study, study};
use crate::sum::{Epsilon, Study};

#[test]
fn a_study_its_question_and_the_total_may_share_a_block() {
    let mut book = TestLedger::with_job();
    book.add(&entries());
    assert!(book.facts.sums.questions[&open_question(&study(), 1).id()].has_total);
}

#[test]
fn the_budget_allows_its_last_question_and_no_more() {
    let study = Study {
        epsilon: Epsilon(500),
        budget: Epsilon(1000),
        ..study()
    };
    let mut book = TestLedger::with_job();
    book.add(&[signed_study(&study).bytes().to_vec()]);
    book.add(&[1, 2].map(|nonce| open_question(&study, nonce).encode()));
    assert_eq!(
        book.refuses(&[open_question(&study, 3).encode()]),
        "question_budget"
    );
}

#[test]
fn a_question_is_allowed_from_the_end_of_the_interval() {
    let study = Study {
        interval_s: 60,
        ..study()
    };
    let mut book = TestLedger::with_job();
    let first = book.add(&[
        signed_study(&study).bytes().to_vec(),
        open_question(&study, 1).encode(),
    ]);
    let fact = &book.facts.sums.studies[&signed_study(&study).id()];
    let after = |ms| {
        fact.check_question(
            &open_question(&study, 2).question,
            first.header.time_ms.plus(ms),
        )
    };
    assert!(after(59_999).is_err());
    assert_eq!(after(60_000), Ok(()));
}
