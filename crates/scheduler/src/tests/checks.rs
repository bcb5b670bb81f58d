//! Checks: further votes on committed tasks, and rounds of them.

use super::revocation::{lab_job, member};
use super::world::{JOB, World, accepted, finished, key, lie, newcomer, node, sealed, truth};
use crate::{Check, Checked, Effect, Event, JobPlan, NodeFact, NodeId, NodeInfo, Rounds};
use shared::api::jobs::{Hold, WaitingReason};
use shared::ids::NodeKey;
use shared::volunteer::protocol::UnableReason;
use shared::vote::outcome::Outcome;

/// Asks for the votes that a task lacks with these signers.
fn check(world: &mut World, task: u32, outcome: Outcome, signers: &[u64]) {
    let missing = 2 - u8::try_from(signers.len()).unwrap();
    let checks = vec![Check {
        task,
        sealed: sealed(outcome, signers),
        missing,
    }];
    world.tell(Event::Checks { job: JOB, checks });
}

/// Task 0 of a finished job is being checked.
fn checking(nodes: u64, outcome: Outcome, signers: &[u64]) -> World {
    let mut world = World::defended();
    world.join((1..=nodes).map(newcomer), 1);
    world.submit(finished(9));
    check(&mut world, 0, outcome, signers);
    world
}

/// The answer to the only check.
fn checked(world: &World) -> &Checked {
    assert_eq!(world.scheduler.open_checks(JOB), 0);
    let answers = world.effects.iter().filter_map(|effect| match effect {
        Effect::Checked(checked) => Some(&**checked),
        _ => None,
    });
    let [answer] = answers.collect::<Vec<_>>().try_into().unwrap();
    answer
}

fn backers(world: &World) -> Vec<NodeKey> {
    checked(world)
        .agree
        .iter()
        .map(|vote| vote.node_key)
        .collect()
}

#[test]
fn other_nodes_replace_the_missing_votes_and_earn_credit_without_a_new_decision() {
    for (signers, new) in [(&[1][..], vec![key(2)]), (&[], vec![key(1), key(2)])] {
        let mut world = checking(2, truth(), signers);
        let counts = world.scheduler.job_counts(JOB).unwrap();
        assert_eq!((counts.accepted, counts.running, counts.waiting), (9, 0, 0));
        assert!(world.scheduler.task_view(JOB, 0).is_none());
        assert!(!world.scheduler.awaits_output(world.running[0].1.nonce));
        world.work(|_, _| truth());
        assert_eq!(backers(&world), new);
        assert!(world.facts(2).contains(&&NodeFact::Accepted { credit: 7 }));
        assert!(world.decisions().is_empty() && world.asked().is_none());
    }
}

#[test]
fn a_check_that_differs_overturns_a_lie_and_convicts_its_other_signer() {
    let mut world = checking(3, lie(0), &[1]);
    world.work(|_, _| truth());
    assert_eq!(
        (world.disputed().len(), world.scheduler.open_checks(JOB)),
        (1, 1)
    );
    world.referee(Some(truth()));
    assert_eq!(world.liars(), [key(1)]);
    assert!(world.void().is_some() && backers(&world).is_empty());
    world.tell(Event::Voided { job: JOB, task: 0 });
    world.work(|_, _| truth());
    assert_eq!(accepted(&world.decisions()).outcome, truth());
}

#[test]
fn a_liar_on_a_check_is_banned_and_replaced() {
    let mut world = checking(2, truth(), &[1]);
    world.vote_as(2, 0, lie(0));
    world.referee(Some(truth()));
    world.join([newcomer(3)], 1);
    world.vote_as(3, 0, truth());
    assert_eq!(
        (world.liars(), backers(&world)),
        (vec![key(2)], vec![key(3)])
    );
    assert!(world.void().is_none() && world.is_resolved(0));
}

#[test]
fn a_result_that_no_volunteer_backs_does_not_let_the_referee_ban_a_dissenter() {
    let mut world = checking(1, lie(0), &[]);
    world.vote_as(1, 0, truth());
    world.referee(Some(lie(0)));
    assert!(world.liars().is_empty() && world.is_resolved(0));
    world.join((2..=3).map(newcomer), 1);
    world.work(|_, _| lie(0));
    assert_eq!(backers(&world), [key(2), key(3)]);
}

#[test]
fn a_check_that_differs_leaves_the_result_in_doubt_without_a_ruling() {
    for mut world in [World::new(), World::defended()] {
        world.join((1..=3).map(newcomer), 1);
        world.submit(finished(9));
        check(&mut world, 0, lie(0), &[1]);
        world.work(|_, _| truth());
        if world.scheduler.config.defences.referee {
            world.referee(None);
        }
        assert!(
            world
                .effects
                .contains(&Effect::Unresolved { job: JOB, task: 0 })
        );
        assert_eq!(world.disputed().len(), 1);
        assert!(!world.is_resolved(0) && backers(&world).is_empty() && world.liars().is_empty());
    }
}

#[test]
fn a_check_waits_for_a_member_of_the_group_and_for_the_end_of_a_pause() {
    let mut world = World::new();
    world.join([member(1), node(2), node(3)], 1);
    world.submit(JobPlan {
        accepted: 9,
        ..lab_job(0)
    });
    check(&mut world, 0, truth(), &[1]);
    world.later(500);
    assert!(matches!(
        world.scheduler.waiting_reason(JOB),
        Some(WaitingReason::PoolOnly { .. })
    ));
    let hold = |hold| Event::JobHeld { job: JOB, hold };
    world.tell(hold(Some(Hold::Paused)));
    world.join([member(4)], 1);
    assert!(world.running.is_empty());
    world.tell(hold(None));
    world.work(|_, _| truth());
    assert_eq!(backers(&world), [key(4)]);
}

#[test]
fn no_neighbour_of_a_signer_checks_its_result() {
    let mut world = World::new();
    let network = node(1).network;
    world.join((1..=3).map(newcomer), 1);
    world.join(
        (4..=30).map(|number| NodeInfo {
            network,
            ..newcomer(number)
        }),
        1,
    );
    world.submit(finished(9));
    check(&mut world, 0, truth(), &[1, 2]);
    world.work(|_, _| truth());
    assert_eq!(backers(&world), [key(3)]);
}

#[test]
fn a_check_of_a_round_is_skipped_if_only_the_signers_are_there_but_not_if_nobody_is() {
    let mut world = checking(0, truth(), &[1, 2]);
    world.later(500);
    assert_eq!(world.scheduler.open_checks(JOB), 1);
    world.join((1..=2).map(newcomer), 1);
    assert!(backers(&world).is_empty());
}

#[test]
fn missing_votes_come_before_the_checks_of_a_round() {
    let mut world = World::new();
    world.join((1..=3).map(newcomer), 0);
    world.submit(finished(9));
    check(&mut world, 0, truth(), &[1, 2]);
    check(&mut world, 1, truth(), &[1]);
    world.slots(NodeId(3), 1);
    assert_eq!(world.running[0].1.task, 1);
}

#[test]
fn a_check_that_too_many_nodes_cannot_run_ends_without_failing_its_task() {
    let mut world = checking(9, truth(), &[1]);
    while let Some((node, seat)) = world.running.pop() {
        world.tell(Event::Unable {
            node,
            nonce: seat.nonce,
            reason: UnableReason::HostMemory,
        });
    }
    assert!(checked(&world).is_beyond_nodes && world.decisions().is_empty());
}

#[test]
fn a_void_from_elsewhere_ends_a_check_and_opens_the_task_once() {
    for nodes in [0, 2] {
        let mut world = checking(nodes, lie(0), &[1]);
        world.tell(Event::Voided { job: JOB, task: 0 });
        world.tell(Event::Voided { job: JOB, task: 0 });
        assert!(backers(&world).is_empty());
        let counts = world.scheduler.job_counts(JOB).unwrap();
        assert_eq!((counts.accepted, counts.waiting + counts.running), (8, 1));
    }
}

#[test]
fn rounds_begin_with_the_second_caught_key_and_end_when_one_finds_nothing() {
    for (caught, begun, has_voided, is_due) in [
        (1, 0, true, false),
        (2, 0, false, true),
        (2, 1, true, true),
        (5, 1, false, false),
        (5, 2, false, true),
        (5, 3, false, false),
        (5, 3, true, true),
    ] {
        let rounds = Rounds {
            caught,
            begun,
            has_voided,
        };
        assert_eq!(rounds.is_due(), is_due, "{rounds:?}");
    }
}

#[test]
fn a_check_of_a_round_waits_for_a_stuck_node_until_that_leaves() {
    let mut world = checking(3, truth(), &[1, 2]);
    world.later(20_000);
    check(&mut world, 1, truth(), &[1, 2]);
    assert_eq!(world.scheduler.open_checks(JOB), 2);
    world.leave(3);
    world.later(500);
    assert_eq!(world.scheduler.open_checks(JOB), 0);
}
