//! Source and Grant entries, and jobs over sources.

use super::*;
use crate::ids::{JobNonce, SubmitterKey, UnixMs};
use crate::job::Job;
use crate::job::subset;
use crate::ledger::entry::done::DoneReason;
use crate::source::{Grant, KEEP_ALL, Reach, Source};

fn with_source() -> TestLedger {
    let mut book = TestLedger::with_job();
    book.add(&[source_entry(&source(1))]);
    book
}

fn over(source: &Source, nonce: u8) -> Vec<u8> {
    let job = Job {
        nonce: JobNonce([nonce; 16]),
        ..job_over(source)
    };
    job_entry(&job)
}

#[test]
fn readers_run_jobs_until_their_permission_ends() {
    let mut book = with_source();
    let until = book.now().plus(1500);
    book.add(&[grant_entry(&grant(1, Some(until))), over(&source(1), 1)]);
    book.add(&[over(&source(1), 2)]);
    assert_eq!(book.refuses(&[over(&source(1), 3)]), "job_reader");
    book.add(&[grant_entry(&grant(2, None)), over(&source(1), 3)]);
    book.add(&[grant_entry(&grant(3, Grant::TAKEN_BACK))]);
    assert_eq!(book.refuses(&[over(&source(1), 4)]), "job_reader");
}

#[test]
fn the_owner_and_with_open_data_everybody_runs_jobs() {
    let mut book = with_source();
    let own = Job {
        submitter_key: owner().submitter_key(),
        ..job_over(&source(1))
    };
    let own = own.sign(chain(), &owner()).unwrap().encode();
    let open = Source {
        reach: Reach::Everybody,
        ..source(2)
    };
    book.add(&[own, source_entry(&open), over(&source(1), 1)]);
    let closed = Source {
        before: Some(open.id(chain())),
        ..source(3)
    };
    book.add(&[source_entry(&closed)]);
    assert_eq!(
        book.refuses(&[over(&open, 2)]),
        "job_reader",
        "the newest version decides"
    );
}

#[test]
fn a_rerun_reads_a_version_that_is_not_kept_any_longer() {
    let mut book = with_source();
    let of = job_over(&source(1));
    let newest_only = Source {
        keep: 1,
        ..source(2)
    };
    book.add(&[grant_entry(&grant(1, None)), job_entry(&of)]);
    book.add(&[source_entry(&newest_only)]);
    assert_eq!(book.refuses(&[over(&source(1), 1)]), "job_source");
    let again = subset::again(&of, id_of(&of), &[2], of.limits, JobNonce([2; 16]));
    book.facts.subset_lists.insert(id_of(&again), vec![2]);
    book.add(&[job_entry(&again)]);
}

#[test]
fn dropped_versions_do_not_come_back() {
    let next = |before: &Source, keep| Source {
        before: Some(before.id(chain())),
        keep,
        ..source(before.version + 1)
    };
    let mut book = with_source();
    let second = next(&source(1), 1);
    let third = next(&second, KEEP_ALL);
    book.add(&[source_entry(&second), source_entry(&third)]);
    assert_eq!(book.facts.sources["logs"].first_kept, 2);
}

#[test]
fn the_leader_takes_data_down_and_its_owner_publishes_again() {
    let mut book = with_source();
    let down = Source {
        owner_key: SubmitterKey(leader().public_bytes()),
        ..taken_down(1)
    };
    book.add(&[down.sign(chain(), &leader()).unwrap()]);
    let key = owner().submitter_key();
    assert!(!book.facts.may_read("logs", key, UnixMs(0)));
    let again = Source {
        before: Some(down.id(chain())),
        ..source(3)
    };
    book.add(&[source_entry(&again)]);
    assert!(book.facts.may_read("logs", key, UnixMs(0)));
    assert_eq!(book.facts.sources["logs"].first_kept, 3);
}

#[test]
fn readers_publish_copies() {
    let copy = Source {
        name: "copy".to_owned(),
        owner_key: submitter().submitter_key(),
        copy_of: Some(source(1).id(chain())),
        ..source(1)
    };
    let copy = copy.sign(chain(), &submitter()).unwrap();
    with_source().add(&[grant_entry(&grant(1, None)), copy]);
}

#[test]
fn the_outputs_of_a_complete_job_are_published_as_made_by_it() {
    let mut book = TestLedger::with_job();
    let certs = (0..3).map(|task| cert(&job(), task, &[0, 0, 0]).encode(chain()));
    book.add(&certs.collect::<Vec<_>>());
    let made = Source {
        owner_key: submitter().submitter_key(),
        made_by: Some(id_of(&job())),
        ..source(1)
    };
    let made = made.sign(chain(), &submitter()).unwrap();
    assert_eq!(book.refuses(std::slice::from_ref(&made)), "source_made_by");
    let done = done_of(id_of(&job()), 3, 0, DoneReason::Complete);
    book.add(&[done.encode(chain()), made]);
}

#[test]
fn who_loads_the_facts_learns_which_sources_a_block_reads() {
    let version = source(1).id(chain());
    let key = submitter().submitter_key();
    let of = job_over(&source(1));
    let again = subset::again(&of, id_of(&of), &[0], of.limits, JobNonce([2; 16]));
    let mut facts = TestLedger::with_job().facts;
    for entries in [
        vec![job_entry(&of)],
        vec![job_entry(&of), job_entry(&again)],
    ] {
        let entries = crate::ledger::rules::decode(&facts, &entries).unwrap();
        let reads = facts.source_reads(&entries);
        assert_eq!(Vec::from_iter(reads.versions), [version]);
        assert!(reads.readers.is_empty());
    }
    let known = crate::ledger::facts::VersionFact::new(7, &source(1));
    facts.versions.insert(version, known);
    let job = crate::ledger::rules::decode(&facts, &[job_entry(&of)]).unwrap();
    let reads = facts.source_reads(&job);
    assert!(reads.versions.is_empty());
    assert_eq!(Vec::from_iter(reads.readers), [("logs".to_owned(), key)]);
}
