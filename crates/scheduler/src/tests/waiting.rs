//! Waiting reasons: what is reported when a job does not go on or a node has no work.

use super::world::{JOB, World, job, key, lie, node, truth};
use crate::{
    Diversity, Effect, Event, JobPlan, NodeId, NodeInfo, Reputation, SchedulerConfig, TaskSet,
};
use shared::api::jobs::{Hold, WaitingReason};
use shared::ids::{JobId, SubmitterKey};
use shared::volunteer::protocol::{IdleReason, UnableReason};

fn said(world: &mut World) -> Vec<Option<WaitingReason>> {
    let said = |effect| match effect {
        Effect::JobWaiting { reason, .. } => Some(reason),
        _ => None,
    };
    world.take().into_iter().filter_map(said).collect()
}

fn idle(world: &mut World) -> Vec<(NodeId, IdleReason)> {
    let idle = |effect| match effect {
        Effect::Idle { node, reason } => Some((node, reason)),
        _ => None,
    };
    world.take().into_iter().filter_map(idle).collect()
}

#[test]
fn a_job_says_how_many_volunteers_it_waits_for_and_starts_with_a_majority() {
    let mut world = World::new();
    world.submit(JobPlan { trust: 5, ..job(2) });
    let too_few = |eligible| {
        let needed = 3;
        Some(WaitingReason::TooFewVolunteers {
            eligible,
            needed,
            lacking: None,
            timed_out: false,
            policy: None,
            has_lone_votes: false,
        })
    };
    assert_eq!(said(&mut world), [too_few(0)]);
    world.join([node(1)], 1);
    assert_eq!(said(&mut world), [too_few(1)]);
    world.join([node(2)], 1);
    assert_eq!(said(&mut world), [too_few(2)]);
    assert!(world.running.is_empty());
    world.join([node(3)], 1);
    let one_more = Some(WaitingReason::OneMoreIfDisagree {
        eligible: 3,
        trust: 5,
    });
    assert_eq!(said(&mut world), [one_more]);
    assert!(!world.running.is_empty());
    world.join([node(4), node(5)], 1);
    assert_eq!(said(&mut world).last(), Some(&None));
}

#[test]
fn only_nodes_that_may_vote_on_the_job_are_counted() {
    let mut world = World::new();
    let own = NodeInfo {
        owners: vec![SubmitterKey([1; 32])],
        ..node(1)
    };
    let small = NodeInfo {
        memory_pages: 1,
        ..node(2)
    };
    world.join([own, small, node(3)], 1);
    world.submit(job(2));
    let reason = WaitingReason::TooFewVolunteers {
        eligible: 1,
        needed: 2,
        lacking: None,
        timed_out: false,
        policy: None,
        has_lone_votes: false,
    };
    assert_eq!(world.scheduler.waiting_reason(JOB), Some(reason));
    assert!(world.running.is_empty());
}

#[test]
fn under_strict_votes_that_differ_wait_for_a_proven_node_where_newcomers_would_decide() {
    let mut world = World::with(SchedulerConfig {
        diversity: Diversity::Strict,
        ..SchedulerConfig::default()
    });
    let newcomers = (2..=3).map(|number| NodeInfo {
        reputation: Reputation::default(),
        ..node(number)
    });
    world.join([node(1)].into_iter().chain(newcomers), 1);
    world.submit(job(1));
    world.work(|node, _| lie(node.0));
    world.later(500);
    let reason = WaitingReason::TooFewProven {
        proven: 1,
        needed: 2,
    };
    assert_eq!(world.scheduler.waiting_reason(JOB), Some(reason));
}

#[test]
fn a_job_waits_again_when_volunteers_leave() {
    let mut world = World::new();
    world.join((1..=3).map(node), 1);
    world.submit(job(9));
    assert_eq!(world.scheduler.waiting_reason(JOB), None);
    world.leave(1);
    world.leave(2);
    let reason = WaitingReason::TooFewVolunteers {
        eligible: 1,
        needed: 2,
        lacking: None,
        timed_out: false,
        policy: None,
        has_lone_votes: false,
    };
    assert_eq!(world.scheduler.waiting_reason(JOB), Some(reason));
}

#[test]
fn under_strict_a_job_says_that_it_waits_for_networks_or_proven_nodes() {
    let config = SchedulerConfig {
        diversity: Diversity::Strict,
        ..SchedulerConfig::default()
    };
    let mut world = World::with(config.clone());
    let network = node(1).network;
    world.join(
        (1..=4).map(|number| NodeInfo {
            network,
            ..node(number)
        }),
        1,
    );
    world.submit(job(2));
    let reason = WaitingReason::TooFewNetworks {
        networks: 1,
        needed: 2,
        has_lone_votes: false,
    };
    assert_eq!(world.scheduler.waiting_reason(JOB), Some(reason));

    let mut world = World::with(config);
    world.join(
        (1..=4).map(|number| NodeInfo {
            reputation: Reputation::default(),
            ..node(number)
        }),
        1,
    );
    world.submit(job(2));
    let reason = WaitingReason::TooFewProven {
        proven: 0,
        needed: 1,
    };
    assert_eq!(world.scheduler.waiting_reason(JOB), Some(reason));
    assert!(world.running.is_empty());
}

#[test]
fn a_job_says_that_all_volunteers_are_busy_with_others() {
    let mut world = World::new();
    world.join((1..=3).map(node), 1);
    world.submit(job(9));
    let other = JobId([2; 32]);
    world.submit(JobPlan {
        id: other,
        ..job(9)
    });
    assert_eq!(
        world.scheduler.waiting_reason(other),
        Some(WaitingReason::BUSY)
    );
    for _ in 0..2 {
        let at = world.running[0];
        world.vote(at, truth());
        world.slots(at.0, 1);
    }
    assert_eq!(world.scheduler.waiting_reason(other), None);
}

#[test]
fn a_job_whose_votes_differ_says_when_no_volunteer_is_left_to_settle_it() {
    let mut world = World::new();
    world.join((1..=2).map(node), 1);
    world.submit(job(1));
    world.work(|node, _| lie(node.0));
    world.later(500);
    let reason = WaitingReason::TooFewVolunteers {
        eligible: 2,
        needed: 3,
        lacking: None,
        timed_out: false,
        policy: None,
        has_lone_votes: false,
    };
    assert_eq!(world.scheduler.waiting_reason(JOB), Some(reason));
    world.join([node(3)], 1);
    assert_eq!(world.running.len(), 1);
    assert_eq!(world.scheduler.waiting_reason(JOB), None);
}

#[test]
fn tasks_that_no_connected_node_can_take_do_not_keep_others_from_starting() {
    let mut world = World::new();
    world.join((1..=2).map(node), 1);
    world.submit(job(400));
    let mut votes = 0;
    // Every task is disputed and waits for a third node, but all of them start.
    for _ in 0..400 {
        while let Some(at) = world.running.first().copied() {
            world.vote(at, lie(at.0.0));
            world.slots(at.0, 1);
            votes += 1;
        }
        world.later(500);
    }
    assert_eq!(votes, 800);
    world.join(
        [NodeInfo {
            slots: 100,
            ..node(3)
        }],
        100,
    );
    while let Some(at) = world.running.first().copied() {
        world.vote(at, lie(1));
        world.slots(at.0, 100);
    }
    world.later(500);
    assert_eq!(world.scheduler.job_counts(JOB).unwrap().voted, 400);
}

#[test]
fn a_node_without_work_is_told_why_and_only_when_that_changes() {
    let mut world = World::new();
    world.join([node(1)], 1);
    assert_eq!(idle(&mut world), [(NodeId(1), IdleReason::NoWork)]);
    world.slots(NodeId(1), 2);
    assert!(idle(&mut world).is_empty());

    let mut world = World::new();
    world.submit(job(1));
    let own = NodeInfo {
        owners: vec![SubmitterKey([1; 32])],
        ..node(1)
    };
    world.join([own], 1);
    assert_eq!(idle(&mut world), [(NodeId(1), IdleReason::OwnJobs)]);
}

#[test]
fn a_node_is_told_when_only_the_seat_rules_keep_it_from_work() {
    let mut world = World::new();
    world.join((1..=2).map(node), 1);
    world.submit(job(1));
    world.take();
    world.work(|node, _| lie(node.0));
    let told = idle(&mut world);
    assert!(
        told.contains(&(NodeId(1), IdleReason::SeatRules)),
        "{told:?}"
    );
}

#[test]
fn no_late_seat_is_given_out_again_unless_the_tail_is_on() {
    for (tail, runs) in [(false, 2), (true, 3)] {
        let mut world = World::with(SchedulerConfig {
            tail,
            ..SchedulerConfig::default()
        });
        world.join((1..=6).map(node), 1);
        world.submit(JobPlan {
            wall_ms: 30_000,
            ..job(1)
        });
        world.later(5_001);
        assert_eq!(world.running.len(), runs);
        assert_eq!(world.scheduler.counters().late_runs, runs as u64 - 2);
    }
}

#[test]
fn after_a_restart_only_undecided_tasks_are_assigned() {
    let mut undecided = TaskSet::full(5);
    undecided.remove(0);
    undecided.remove(3);
    let mut world = World::new();
    world.join(
        (1..=6).map(|number| NodeInfo {
            slots: 9,
            ..node(number)
        }),
        9,
    );
    world.submit(JobPlan {
        undecided,
        accepted: 1,
        failed: 1,
        ..job(5)
    });
    let mut tasks: Vec<u32> = world.running.iter().map(|(_, seat)| seat.task).collect();
    tasks.sort_unstable();
    assert_eq!(tasks, [1, 1, 2, 2, 4, 4]);
    let counts = world.scheduler.job_counts(JOB).unwrap();
    assert_eq!((counts.accepted, counts.failed, counts.running), (1, 1, 3));
}

#[test]
fn a_task_has_begun_from_its_first_node_on() {
    let mut world = World::new();
    world.join([node(1), node(2), node(3)], 1);
    assert!(world.scheduler.begun_tasks(JOB, 9).is_empty());
    world.submit(job(9));
    let runs = |task| world.running.iter().any(|(_, seat)| seat.task == task);
    let running: Vec<bool> = (0..9).map(runs).collect();
    assert!(running.contains(&true) && running.contains(&false));
    assert_eq!(world.scheduler.begun_tasks(JOB, 9), running);
    world.work(|_, _| truth());
    assert_eq!(world.scheduler.begun_tasks(JOB, 9), [true; 9]);
    world.commit(0);
    assert_eq!(world.scheduler.begun_tasks(JOB, 9), [true; 9]);
}

#[test]
fn while_too_much_waits_for_the_storage_quorum_no_new_task_is_begun() {
    let mut world = World::new();
    world.join([node(1), node(2), node(3)], 1);
    world.tell(Event::Held(true));
    world.submit(job(2));
    let quorum = Some(WaitingReason::storage_quorum(true));
    assert_eq!(said(&mut world), [quorum]);
    world.later(1000);
    assert!(world.running.is_empty());
    world.tell(Event::Held(false));
    assert_eq!(said(&mut world), [None]);
    assert!(!world.running.is_empty());
    world.tell(Event::Held(true));
    let begun = world.running.clone();
    world.work(|_, _| truth());
    assert!(!begun.is_empty());
    assert_eq!(
        world.decisions().len(),
        2,
        "tasks that are begun are decided"
    );
}

#[test]
fn a_task_that_only_a_proven_node_may_take_goes_on_when_a_connected_one_is_proven() {
    let mut world = World::with(SchedulerConfig {
        diversity: Diversity::Strict,
        ..SchedulerConfig::default()
    });
    let newcomer = |number| NodeInfo {
        reputation: Reputation::default(),
        ..node(number)
    };
    world.join([newcomer(1), newcomer(2), node(3)], 1);
    world.submit(job(1));
    let is_proven = |at: &&(NodeId, _)| at.0 == NodeId(3);
    let (node, seat) = *world.running.iter().find(is_proven).unwrap();
    let (nonce, reason) = (seat.nonce, UnableReason::Stopped);
    world.tell(Event::Unable {
        node,
        nonce,
        reason,
    });
    world.running.retain(|at| at.0 != node);

    world.later(1000);
    assert!(
        world.running.is_empty(),
        "no newcomer may have the first seat"
    );

    world.tell(Event::SetReputation {
        key: key(1),
        reputation: Reputation::trusted(),
    });
    world.later(1000);
    assert_eq!(world.running.len(), 1);
    world.work(|_, _| truth());
    assert_eq!(world.decisions().len(), 1);
}

#[test]
fn a_held_job_finishes_what_has_begun_and_begins_the_rest_when_it_is_let_go() {
    let mut world = World::new();
    world.join([node(1), node(2), node(3)], 1);
    world.submit(job(20));
    let begun: std::collections::BTreeSet<u32> =
        world.running.iter().map(|(_, seat)| seat.task).collect();
    let held = Some(Hold::Paused);
    world.tell(Event::JobHeld {
        job: JOB,
        hold: held,
    });
    world.work(|_, _| truth());
    assert_eq!(world.decisions().len(), begun.len());
    let reason = Some(WaitingReason::all_busy(held));
    assert_eq!(said(&mut world).last(), Some(&reason));
    world.tell(Event::JobHeld {
        job: JOB,
        hold: None,
    });
    world.work(|_, _| truth());
    assert_eq!(world.decisions().len(), 20 - begun.len());
}
