//! A reader who gets the three results of the test ledger's job before their block.

use super::*;
use crate::client::Client;
use crate::job_proof::PinnedLog;
use crate::job_proof::tests::{bundle, finished, reader as pinned_log};
use crate::reader::{Accept, Ledger, Options, OwnRuns, Pace, Refusal, Server, Wait};
use crate::scripted::machine::TestMachine;
use crate::scripted::results::{Memory, collection, result, view};
use crate::scripted::{Scripted, ScriptedAnswer, at_once};
use shared::api::doubts::{DoubtsPage, TaskReview};
use shared::api::feed::{JobUpdate, Release};
use shared::api::jobs::{JobState, ResultsPage, TaskResult};
use shared::ledger::fixture::{TestLedger, outcome};
use submitter_core::sample::Recompute;

type TestReader = Reader<Memory, TestMachine>;

impl Ledger for TestLedger {
    async fn open(&self) -> Result<impl PinnedLog, LedgerError> {
        Ok(pinned_log(self))
    }
}

fn new_reader() -> TestReader {
    let options = Options {
        wait: Wait::ForRepair,
        accept: Accept::Nothing,
        success: None,
        budget: Recompute::Tasks(0).budget(0, false),
        secret: None,
        named_tasks: Vec::new(),
        computes_here: false,
        is_partial: false,
        may_appeal: true,
        keeps_proof: false,
    };
    let view = Some(view(JobState::Running, 0));
    let machine = TestMachine::default();
    Reader::new(collection(), view, machine, OwnRuns::default(), options).unwrap()
}

/// Takes a step with a server that gives these answers.
fn step(
    reader: &mut TestReader,
    release: Release,
    answers: impl IntoIterator<Item = ScriptedAnswer>,
) -> Result<Stage, Unconfirmed> {
    let client = at_once(Client::open(Scripted::new(answers))).unwrap();
    let server = Server {
        client: &client,
        ledger: &finished([0; 3]),
        pace: Pace::Stream(release),
    };
    at_once(reader.step(Some(&server), &mut |_| {})).map_err(|error| match error {
        ReadError::Unconfirmed(unconfirmed) => unconfirmed,
        other => panic!("{other:?}"),
    })
}

fn update(state: JobState, stored: u32, results: Vec<TaskResult>) -> JobUpdate {
    JobUpdate {
        results,
        doubts: Some(DoubtsPage::default()),
        ..JobUpdate::of(view(state, stored))
    }
}

fn unsealed() -> Vec<TaskResult> {
    (0..3).map(|task| result(task, None)).collect()
}

fn sealed() -> Vec<TaskResult> {
    let indexes = (0..3).zip(5..);
    indexes
        .map(|(task, index)| result(task, Some(index)))
        .collect()
}

fn page(results: Vec<TaskResult>) -> ScriptedAnswer {
    ScriptedAnswer::json(&ResultsPage {
        last_task: results.last().map(|last| last.task),
        more: false,
        results,
    })
}

fn released(reader: &TestReader) -> Vec<u32> {
    let outputs = reader.released().into_iter();
    outputs.map(|output| output.task).collect()
}

fn confirming_reader() -> TestReader {
    let mut reader = new_reader();
    reader.receive(update(JobState::Running, 0, unsealed()));
    let stage = step(&mut reader, Release::BeforeBlock, []);
    assert_eq!(stage, Ok(Stage::Confirming));
    reader
}

#[test]
fn outputs_are_released_before_their_block_and_are_a_result_only_with_it() {
    let mut reader = confirming_reader();
    assert_eq!(released(&reader), [0, 1, 2]);
    assert_eq!(reader.unconfirmed(), [0, 1, 2]);
    assert_eq!(reader.outputs().err(), Some(Refusal::Unchecked));
    assert_eq!(reader.outputs_so_far().err(), Some(Refusal::Unchecked));

    // The server's word that they are stored confirms nothing.
    reader.receive(update(JobState::Complete, 3, sealed()));
    let stage = step(&mut reader, Release::BeforeBlock, []);
    assert_eq!(stage, Ok(Stage::Collected));
    assert_eq!(reader.unconfirmed(), [0, 1, 2]);

    let book = finished([0; 3]);
    let bundles = [bundle(&book, &[0, 1]), bundle(&book, &[2])];
    let stage = step(&mut reader, Release::BeforeBlock, bundles);
    assert_eq!(stage, Ok(Stage::Settled));
    assert!(reader.unconfirmed().is_empty() && reader.outputs().is_ok());
}

#[test]
fn other_streams_take_nothing_before_its_block() {
    let mut reader = new_reader();
    reader.receive(update(JobState::Running, 0, unsealed()));
    let stage = step(&mut reader, Release::OnLedger, []);
    assert_eq!(stage, Ok(Stage::Collecting));
    assert!(released(&reader).is_empty() && reader.collection().open() == 3);
}

#[test]
fn an_output_in_doubt_is_not_released_early() {
    let mut update = update(JobState::Running, 0, unsealed());
    update.doubts.as_mut().unwrap().items.push(TaskReview {
        task: 1,
        outcome: Some(outcome(0)),
        caught: Vec::new(),
        disputed: true,
        disproved: false,
        upheld: false,
        checks: Vec::new(),
    });
    let mut reader = new_reader();
    reader.receive(update);

    let stage = step(&mut reader, Release::BeforeBlock, []);
    assert_eq!(stage, Ok(Stage::Collecting));
    assert_eq!(released(&reader), [0, 2]);
    assert_eq!(reader.unconfirmed(), [0, 2]);
}

#[test]
fn outputs_without_a_block_are_named_after_a_minute() {
    let mut reader = confirming_reader();
    reader.machine().clock.set(Duration::from_secs(59));
    let stage = step(&mut reader, Release::BeforeBlock, []);
    assert_eq!(stage, Ok(Stage::Confirming));
    assert_eq!(reader.pause(), Some(Duration::from_secs(1)));

    // The reader asks once more, and only task 0 has its block by then.
    reader.machine().clock.set(BLOCK_TIME);
    let results = vec![result(0, Some(5)), result(1, None), result(2, None)];
    let answers = [page(results), bundle(&finished([0; 3]), &[0, 1])];
    let expected = Unconfirmed {
        tasks: vec![1, 2],
        cause: UnconfirmedCause::NoBlock,
    };
    let stage = step(&mut reader, Release::BeforeBlock, answers);
    assert_eq!(stage, Err(expected));
}

#[test]
fn a_job_that_ends_without_the_outputs_that_were_released_differs() {
    let mut reader = confirming_reader();
    reader.receive(update(JobState::Stopped, 0, Vec::new()));
    let expected = Unconfirmed {
        tasks: vec![0, 1, 2],
        cause: UnconfirmedCause::Differs,
    };
    let stage = step(&mut reader, Release::BeforeBlock, [page(Vec::new())]);
    assert_eq!(stage, Err(expected));
    assert!(released(&reader).is_empty());
}
