//! Doubts of a scripted coordinator. Nodes 0 to 2 have signed each task of the test ledger's job.

use super::*;
use crate::scripted::results::{collection, take};
use crate::scripted::{Scripted, ScriptedAnswer, at_once};
use shared::api::doubts::CheckVote;
use shared::ledger::fixture::{job, node, outcome, votes};

fn check(task: u32, number: u8) -> CheckVote {
    let mut all = votes(&job(), task, 1, &[0; 5]).into_iter();
    all.find(|one| one.vote.seat == number).unwrap().vote.into()
}

fn item(task: u32, caught: u8, checkers: &[u8]) -> TaskReview {
    TaskReview {
        task,
        outcome: Some(outcome(0)),
        caught: (0..caught).map(|number| node(number).node_key()).collect(),
        disputed: false,
        checks: checkers.iter().map(|number| check(task, *number)).collect(),
        disproved: false,
        upheld: false,
    }
}

/// The server sends an empty page first, and its summary claims that nothing is in doubt.
fn review(items: Vec<TaskReview>, obstacle: Option<Obstacle>) -> Result<Review, CollectError> {
    let pages = [
        DoubtsPage {
            next_page_token: "0".into(),
            ..DoubtsPage::default()
        },
        DoubtsPage {
            items,
            doubts: Some(Doubts {
                obstacle,
                ..Doubts::default()
            }),
            ..DoubtsPage::default()
        },
    ];
    let client = at_once(Client::open(Scripted::new(
        pages.iter().map(ScriptedAnswer::json),
    )))
    .unwrap();
    let mut collection = collection();
    at_once(take(&mut collection, &[(0, 0, 5), (1, 0, 6), (2, 0, 7)]));
    at_once(Review::fetch(&client, &collection, None))
}

#[test]
fn a_result_needs_a_majority_of_distinct_keys_that_were_not_caught() {
    for (item, expected) in [
        (item(1, 1, &[]), [0, 0, 0]),
        (item(1, 2, &[]), [1, 0, 0]),
        (item(1, 2, &[2]), [1, 0, 0]),
        (item(1, 2, &[3]), [0, 0, 0]),
        (item(1, 3, &[]), [1, 1, 0]),
        (item(1, 3, &[3, 3]), [1, 0, 0]),
        (item(1, 3, &[3, 4]), [0, 0, 0]),
        (
            TaskReview {
                disputed: true,
                ..item(1, 0, &[])
            },
            [1, 0, 0],
        ),
        (
            TaskReview {
                outcome: None,
                ..item(1, 0, &[])
            },
            [0, 0, 1],
        ),
    ] {
        let found = review(vec![item.clone()], None).unwrap();
        let counts = [found.in_doubt, found.only_liars, found.void].map(|tasks| tasks.len());
        assert_eq!(counts, expected, "{item:?}");
    }
}

#[test]
fn a_check_that_was_signed_for_another_task_fails_verification() {
    let forged = TaskReview {
        checks: vec![check(0, 3)],
        ..item(1, 2, &[])
    };
    let error = review(vec![forged], None).unwrap_err().to_string();
    assert!(error.starts_with("task 1: rule signature"), "{error}");
}

#[test]
fn a_repair_is_worth_waiting_for_unless_it_is_impossible() {
    let with = |obstacle| review(vec![item(2, 3, &[])], Some(obstacle)).unwrap();
    assert!(with(Obstacle::InputsDeleted).repairable.is_empty());
    assert_eq!(with(Obstacle::NoVolunteers).repairable, [2].into());
}
