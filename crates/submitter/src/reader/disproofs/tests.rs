//! Readers of the test ledger's job on one machine. Volunteers have signed `outcome(0)` for task 0,
//! and the machine computes `outcome(1)`.

use super::*;
use crate::client::Client;
use crate::doubts::Review;
use crate::reader::{Accept, Options, OwnRuns, Wait};
use crate::scripted::machine::TestMachine;
use crate::scripted::results::{Memory, collection, take};
use crate::scripted::{Scripted, ScriptedAnswer, at_once};
use shared::api::doubts::Doubts;
use shared::api::problem::ProblemCode;
use shared::api::verdict::Reason;
use shared::ledger::fixture::{job, outcome};
use submitter_core::sample::Recompute;

type TestReader = Reader<Memory, TestMachine>;

/// The owner's reader, when task 0 has ended with this exit code and has this index on the ledger.
fn reader_of(machine: &TestMachine, code: u32, index: u64) -> TestReader {
    let mut collection = collection();
    at_once(take(&mut collection, &[(0, code, index)]));
    let options = Options {
        wait: Wait::No,
        accept: Accept::Nothing,
        success: None,
        budget: Recompute::Tasks(0).budget(0, false),
        secret: None,
        named_tasks: Vec::new(),
        computes_here: false,
        is_partial: true,
        may_appeal: true,
        keeps_proof: false,
    };
    let runs = OwnRuns::default();
    let mut reader = Reader::new(collection, None, machine.clone(), runs, options).unwrap();
    at_once(reader.recall_disproofs()).unwrap();
    reader.reviewing.review.is_known = true;
    reader
}

fn compute(reader: &TestReader, outcome: Outcome) {
    reader.runs.own.add(0, job().limits, outcome);
}

fn reason(reader: &mut TestReader) -> Option<Reason> {
    reader.judge();
    at_once(reader.save_disproofs());
    reader.verdict().reason
}

/// A machine whose run of task 0 has had this outcome, which differs.
fn machine_that_computed(computed: Outcome) -> TestMachine {
    let machine = TestMachine::default();
    let mut first = reader_of(&machine, 0, 5);
    compute(&first, computed);
    assert_eq!(reason(&mut first), Some(Reason::Differs));
    machine
}

#[test]
fn a_disproved_outcome_stays_wrong_under_a_new_index_and_after_its_replacement() {
    let machine = machine_that_computed(Outcome::exit(3, &[0], 5));
    for (code, index, expected) in [
        (0, 5, Some(Reason::Differs)),
        (0, 9, Some(Reason::Differs)),
        // Another lie, the right result, and then a restored backup.
        (4, 10, Some(Reason::Differs)),
        (3, 11, None),
        (0, 5, Some(Reason::Differs)),
    ] {
        let mut later = reader_of(&machine, code, index);
        assert_eq!(reason(&mut later), expected, "{code} at {index}");
    }
}

#[test]
fn only_a_ruling_on_the_present_outcome_clears_a_disproof() {
    let machine = machine_that_computed(outcome(1));
    let with_ruling = |upheld| {
        let mut reader = reader_of(&machine, 0, 5);
        reader.reviewing.review.upheld.insert(0, upheld);
        (reason(&mut reader), reader.overruled_tasks().len())
    };
    assert_eq!(with_ruling(outcome(2)), (Some(Reason::Differs), 0));
    assert_eq!(with_ruling(outcome(0)), (None, 1));
    assert_eq!(reason(&mut reader_of(&machine, 0, 5)), None);
}

#[test]
fn a_newer_run_on_this_machine_counts_instead_of_the_stored_one() {
    let machine = machine_that_computed(outcome(1));
    let mut second = reader_of(&machine, 0, 5);
    compute(&second, outcome(0));
    assert_eq!(reason(&mut second), None);
    assert_eq!(reason(&mut reader_of(&machine, 0, 5)), None);
}

#[test]
fn accepting_doubt_takes_an_earlier_difference_but_no_new_one() {
    let mut reader = reader_of(&machine_that_computed(outcome(1)), 0, 5);
    reader.accept(Accept::Doubt);
    assert_eq!(reason(&mut reader), Some(Reason::Differs));
    assert!(reader.is_accepted());

    compute(&reader, outcome(1));
    reader.judge();
    assert!(!reader.is_accepted());
}

#[test]
fn under_other_limits_a_disproof_says_only_what_it_can_know() {
    let limits = Limits::default();
    let more_fuel = Limits {
        fuel: limits.fuel + 1,
        ..limits
    };
    let little_fuel = Limits { fuel: 1, ..limits };
    let more_memory = Limits {
        memory_pages: limits.memory_pages + 1,
        ..limits
    };
    let out_of_fuel = Outcome {
        status: Status::OutOfFuel,
        ..outcome(0)
    };

    for (signed, rerun_limits, rerun_outcome, is_wrong) in [
        (outcome(0), more_fuel, outcome(1), false),
        (outcome(0), more_fuel, outcome(2), true),
        (outcome(0), more_memory, outcome(0), true),
        (outcome(0), more_memory, outcome(2), false),
        (out_of_fuel, limits, out_of_fuel, true),
        (out_of_fuel, little_fuel, out_of_fuel, false),
    ] {
        let disproof = Disproof {
            job: JobId([1; 32]),
            task: 0,
            input_sha256: Digest([2; 32]),
            limits,
            computed: outcome(1),
            signed,
        };
        let found = disproof.contradicts(rerun_limits, rerun_outcome);
        assert_eq!(found, is_wrong, "{rerun_limits:?} {rerun_outcome:?}");
    }
}

/// Whether the reader appeals after this review, if the server would give this answer.
fn appeals(reader: &mut TestReader, review: Review, answer: ScriptedAnswer) -> bool {
    let client = at_once(Client::open(Scripted::new([answer]))).unwrap();
    reader.reviewing.review = review;
    at_once(reader.repeat_appeal(&client));
    let asked = client.transport().asked.borrow();
    asked.iter().any(|request| request.ends_with("/appeals"))
}

#[test]
fn the_owner_appeals_again_whenever_the_server_has_no_record() {
    let machine = machine_that_computed(outcome(1));
    let taken = || ScriptedAnswer::json(&Doubts::default());
    let nothing = || Review {
        is_known: true,
        ..Review::default()
    };
    let recorded = || Review {
        disproved: [0].into(),
        ..nothing()
    };

    let mut reader = reader_of(&machine, 0, 5);
    let refused = ScriptedAnswer::refused(ProblemCode::Internal);
    assert!(appeals(&mut reader, nothing(), refused));
    assert!(!appeals(&mut reader, nothing(), taken()), "not at once");
    reader.ask_again();
    assert!(appeals(&mut reader, nothing(), taken()));
    assert!(!appeals(&mut reader, recorded(), taken()));
    assert!(appeals(&mut reader, nothing(), taken()), "it was lost");

    let mut visitor = reader_of(&machine, 0, 5);
    visitor.options.may_appeal = false;
    assert!(!appeals(&mut visitor, nothing(), taken()));
}
