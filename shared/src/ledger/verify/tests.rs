//! Verifies the whole test ledger from its bytes alone.

mod history;

use super::*;
use crate::crypto::Strict;
use crate::job::ReuseMode;
use crate::ledger::entry::ban::Ban;
use crate::ledger::entry::done::DoneReason;
use crate::ledger::entry::withdraw::Withdraw;
use crate::ledger::fixture::*;

fn good(task: u32) -> Vec<u8> {
    cert(&job(), task, &[0, 0, 1]).encode(chain())
}

fn done(accepted: u32, failed: u32) -> Vec<u8> {
    done_of(id_of(&job()), accepted, failed, DoneReason::Stopped).encode(chain())
}

/// Blocks 0 to 6 end at the log sizes 2, 5, 8, 10, 12, 16 and 18. The Cert of task 0 is entry 5, a
/// Policy entry 8, a Void entry 10.
fn book() -> TestLedger {
    let mut book = TestLedger::with_job();
    book.add(&[good(0), fail(&job(), 1).encode(chain())]);
    book.add(&[policy(1).encode(chain())]);
    let voided = cert(&job(), 0, &[0, 0, 1]);
    book.add(&[void(&voided, 5).encode(chain())]);
    let withdraw = Withdraw {
        name: prog().name,
        version: prog().version,
        reason: String::new(),
    };
    let ban = Ban {
        node_key: node(9).node_key(),
        banned: true,
        until_ms: None,
        evidence_index: None,
        reason: "lies".to_owned(),
    };
    book.add(&[
        good(0),
        withdraw.sign(chain(), &submitter()),
        ban.encode(chain()),
    ]);
    book.add(&[done(1, 1)]);
    book
}

const POLICY_ENDS: u64 = 10;

/// Gives the verifier all remaining entries, and each certificate that it needs.
fn read(verifier: &mut LedgerVerifier, book: &TestLedger) -> Result<(), LedgerFault> {
    let from = usize::try_from(verifier.next_index()).unwrap();
    for entry in book.log.get(from..).unwrap_or_default() {
        let mut step = verifier.push(entry.clone(), &Strict)?;
        if let Step::Earlier(indexes) = step {
            for index in indexes {
                verifier.earlier(book.record(index, verifier.size()))?;
            }
            step = verifier.resume(&Strict)?;
        }
        assert!(!matches!(step, Step::Earlier(_)));
        if verifier.awaits_certificate().is_some() {
            verifier.certify(&book.certified(verifier.size()))?;
        }
    }
    Ok(())
}

fn rule_of(book: &TestLedger) -> (u64, String) {
    let refused = read(&mut LedgerVerifier::new(chain()), book).unwrap_err();
    (refused.index, refused.rule.name())
}

#[test]
fn a_whole_ledger_keeps_every_rule() {
    let book = book();
    let mut verifier = LedgerVerifier::new(chain());
    read(&mut verifier, &book).unwrap();
    assert_eq!(
        (verifier.size(), verifier.root()),
        (18, book.facts.tip.tree.root())
    );
    let certified = verifier.certify(&book.certified(18)).unwrap();
    assert_eq!(certified.cosigned.len(), 2);
    assert_eq!(verifier.policy().unwrap().version, 1);
    assert_eq!((verifier.jobs(), verifier.tasks()), (1, 2));
    assert_eq!(verifier.head().unwrap().height, 6);
}

#[test]
fn a_kept_state_goes_on_as_if_it_had_never_been_away() {
    let book = book();
    let mut whole = LedgerVerifier::new(chain());
    read(&mut whole, &book).unwrap();
    whole.certify(&book.certified(18)).unwrap();
    for end in [2, 5, 8, 10, 12, 16] {
        let mut earlier = book.clone();
        earlier.log.truncate(end);
        let mut verifier = LedgerVerifier::new(chain());
        read(&mut verifier, &earlier).unwrap();
        assert!(verifier.state().is_none() || end == 10);
        verifier.certify(&book.certified(end as u64)).unwrap();
        let state = verifier.state().unwrap();
        let mut again = LedgerVerifier::restore(&state).unwrap();
        assert_eq!(again.state().unwrap(), state);
        read(&mut again, &book).unwrap();
        again.certify(&book.certified(18)).unwrap();
        assert_eq!(again.state(), whole.state());
    }
}

#[test]
fn jobs_count_as_ended_from_their_done_on_also_after_a_visit() {
    let book = book();
    let mut verifier = LedgerVerifier::new(chain());
    read(&mut verifier, &book).unwrap();
    verifier.certify(&book.certified(18)).unwrap();
    let ended = verifier.head().unwrap().time_ms;
    let again = LedgerVerifier::restore(&verifier.state().unwrap()).unwrap();
    for verifier in [verifier, again] {
        assert_eq!(verifier.jobs_ended_before(ended), 0);
        assert_eq!(verifier.jobs_ended_before(ended.plus(1)), 1);
    }
}

#[test]
fn who_is_interrupted_goes_on_behind_the_last_whole_block() {
    let book = book();
    let mut whole = LedgerVerifier::new(chain());
    read(&mut whole, &book).unwrap();
    whole.certify(&book.certified(18)).unwrap();
    for end in [3, 5, 7, 11, 17] {
        let mut earlier = book.clone();
        earlier.log.truncate(end);
        let mut verifier = LedgerVerifier::new(chain());
        read(&mut verifier, &earlier).unwrap();
        let mut again = LedgerVerifier::restore(&verifier.unfinished().unwrap()).unwrap();
        assert_eq!(again.next_index(), verifier.size());
        assert!(again.state().is_none(), "nothing certifies it yet");
        read(&mut again, &book).unwrap();
        again.certify(&book.certified(18)).unwrap();
        assert_eq!(again.state(), whole.state());
    }
    let mut verifier = LedgerVerifier::new(chain());
    for entry in book.log.iter().take(10) {
        let _ = verifier.push(entry.clone(), &Strict).unwrap();
    }
    assert!(
        verifier.unfinished().is_none(),
        "a new Policy without its certificate"
    );
}

#[test]
fn a_kept_state_knows_sources_and_their_readers() {
    let mut book = TestLedger::with_job();
    book.add(&[source_entry(&source(1)), grant_entry(&grant(1, None))]);
    let mut verifier = LedgerVerifier::new(chain());
    read(&mut verifier, &book).unwrap();
    verifier.certify(&book.certified(book.size())).unwrap();
    let mut again = LedgerVerifier::restore(&verifier.state().unwrap()).unwrap();
    book.add(&[job_entry(&job_over(&source(1))), source_entry(&source(2))]);
    read(&mut again, &book).unwrap();
}

#[test]
fn a_kept_state_knows_taken_results_and_standing_jobs() {
    let (lender, taker) = (sharing(10, ReuseMode::Fresh), sharing(11, ReuseMode::Full));
    let mut book = TestLedger::with_job();
    book.facts.knows_leaves = false;
    book.add(&[source_entry(&source(1)), grant_entry(&grant(1, None))]);
    book.add(&[
        standing_entry(&standing_job()),
        run_entry(&standing_job(), &source(1)),
    ]);
    book.add(&[job_entry(&lender), job_entry(&taker)]);
    let wrong = cert(&lender, 0, &[0, 0, 1]);
    let index = book.size();
    book.add(&[wrong.encode(chain())]);
    book.add(&[reuse_entry(&taker, &lender, 0, 0, 1)]);
    book.add(&[void(&wrong, index).encode(chain())]);
    // The job takes the second answer, too.
    book.add(&[wrong.encode(chain())]);
    book.add(&[reuse_entry(&taker, &lender, 0, 0, 1)]);

    let mut verifier = LedgerVerifier::new(chain());
    read(&mut verifier, &book).unwrap();
    verifier.certify(&book.certified(book.size())).unwrap();
    let state = verifier.state().unwrap();
    let again = LedgerVerifier::restore(&state).unwrap();
    assert_eq!(again.state(), Some(state));
    assert_eq!(again.facts.standing_jobs.len(), 1);
}

#[test]
fn a_state_of_an_earlier_version_is_read() {
    let book = book();
    let mut verifier = LedgerVerifier::new(chain());
    read(&mut verifier, &book).unwrap();
    verifier.certify(&book.certified(18)).unwrap();
    let state = verifier.state().unwrap();
    // Three empty maps about sources are at its end, three about results and standing jobs, and
    // three about private sums.
    for (format, missing) in [(2, [0; 9].as_slice()), (3, &[0; 6]), (4, &[0; 3])] {
        let mut older = state.strip_suffix(missing).unwrap().to_vec();
        older[0] = format;
        let again = LedgerVerifier::restore(&older).unwrap();
        assert_eq!(again.state().as_ref(), Some(&state));
    }
}

#[test]
fn a_damaged_state_is_refused() {
    let book = book();
    let mut verifier = LedgerVerifier::new(chain());
    read(&mut verifier, &book).unwrap();
    verifier.certify(&book.certified(18)).unwrap();
    let state = verifier.state().unwrap();
    for len in 0..state.len() {
        LedgerVerifier::restore(&state[..len]).unwrap_err();
    }
    LedgerVerifier::restore(&[&state[..], &[0]].concat()).unwrap_err();
    let mut other = state;
    other[0] = 1;
    assert!(matches!(
        LedgerVerifier::restore(&other),
        Err(StateError::Format)
    ));
}

#[test]
fn the_broken_rule_and_its_entry_are_named() {
    let changed = |at: usize, change: fn(&mut Vec<u8>)| {
        let mut book = book();
        change(&mut book.log[at]);
        rule_of(&book)
    };
    let flip = |entry: &mut Vec<u8>| *entry.last_mut().unwrap() ^= 1;
    assert_eq!(changed(3, flip), (3, "signature".to_owned()));
    assert_eq!(
        changed(5, |entry| entry[60] ^= 1),
        (7, "body_root".to_owned())
    );
    assert_eq!(
        changed(5, |entry| entry.push(0)),
        (5, "canonical".to_owned())
    );
    assert_eq!(changed(7, flip), (7, "signature".to_owned()));
    let mut swapped = book();
    swapped.log.swap(2, 3);
    assert_eq!(rule_of(&swapped), (4, "body_root".to_owned()));
    let mut without = book();
    without.log.drain(5..8);
    assert_eq!(rule_of(&without), (6, "height".to_owned()));
}

#[test]
fn each_rule_that_is_broken_is_found_and_named() {
    for broken in broken::all() {
        let book = broken.book();
        let last_block = book.size() - 1 - broken.entries.len() as u64;
        let (index, rule) = rule_of(&book);
        assert_eq!(rule, broken.rule, "{}", broken.how);
        assert!(index >= last_block, "{}: entry {index}", broken.how);
    }
}

#[test]
fn a_new_policy_counts_only_with_a_certificate_by_the_old_one() {
    let book = book();
    let mut verifier = LedgerVerifier::new(chain());
    let mut until = book.clone();
    until.log.truncate(10);
    for entry in &until.log {
        verifier.push(entry.clone(), &Strict).unwrap();
    }
    assert_eq!(verifier.awaits_certificate().unwrap().height, 3);
    assert_eq!(verifier.certifier().unwrap().version, 0);
    let refused = verifier
        .clone()
        .push(book.log[10].clone(), &Strict)
        .unwrap_err();
    assert_eq!(
        (refused.index, refused.rule.name()),
        (10, "certificate".into())
    );
    let refused = verifier
        .certify(&book.cosigned(POLICY_ENDS, &[3]))
        .unwrap_err();
    assert_eq!(refused.rule.name(), "certificate");
    verifier.certify(&book.certified(POLICY_ENDS)).unwrap();
    verifier.push(book.log[10].clone(), &Strict).unwrap();
}

#[test]
fn the_checkpoint_is_that_of_the_entries() {
    let book = book();
    let mut verifier = LedgerVerifier::new(chain());
    read(&mut verifier, &book).unwrap();
    let mut other = book.clone();
    other.log[2][20] ^= 1;
    let mut rule = |note: &Note| verifier.certify(note).unwrap_err().rule.name();
    assert_eq!(rule(&book.certified(16)), "checkpoint_size");
    assert_eq!(rule(&other.certified(18)), "checkpoint_root");
    assert_eq!(rule(&book.cosigned(18, &[])), "certificate");
}

#[test]
fn an_earlier_entry_that_a_void_names_is_proven() {
    let book = book();
    let mut verifier = LedgerVerifier::new(chain());
    let mut until = book.clone();
    until.log.truncate(10);
    read(&mut verifier, &until).unwrap();
    verifier.push(book.log[10].clone(), &Strict).unwrap();
    let step = verifier.push(book.log[11].clone(), &Strict).unwrap();
    assert!(matches!(step, Step::Earlier(indexes) if indexes == BTreeSet::from([5])));
    let mut forged = book.record(5, 10);
    forged.entry[70] ^= 1;
    let refused = verifier.clone().earlier(forged).unwrap_err();
    assert_eq!(refused.rule.name(), "inclusion");
    verifier.earlier(book.record(5, 10)).unwrap();
    assert!(matches!(verifier.resume(&Strict), Ok(Step::Block(_))));
}

#[test]
fn a_block_without_a_header_is_not_read_for_ever() {
    let mut verifier = LedgerVerifier::new(chain());
    let entry = policy(0).encode(chain());
    for _ in 0..MAX_BLOCK_ENTRIES {
        verifier.push(entry.clone(), &Strict).unwrap();
    }
    let refused = verifier.push(entry, &Strict).unwrap_err();
    assert_eq!(refused.rule.name(), "count");
}

#[test]
fn a_saved_state_knows_studies_questions_and_totals() {
    let mut book = TestLedger::with_job();
    book.add(&crate::ledger::fixture::sums::entries());
    let mut verifier = LedgerVerifier::new(chain());
    read(&mut verifier, &book).unwrap();
    let again = LedgerVerifier::restore(&verifier.unfinished().unwrap()).unwrap();
    assert_eq!(again.facts.sums, book.facts.sums);
}
