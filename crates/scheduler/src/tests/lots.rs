//! Lots: a task gets one seat first, and its other seats are drawn among all nodes.

use super::revocation::{lab_job, member};
use super::world::{
    JOB, World, accepted, job, key, last_task, lie, newcomer, node, program_job, proven, truth,
};
use crate::{Defences, Diversity, Event, JobPlan, NodeId, NodeInfo, Reputation, SchedulerConfig};
use shared::ids::{JobId, SubmitterKey};
use shared::job::Policy;
use shared::selection::{Engine, Weights};
use shared::vote::cert::Relaxed;
use std::collections::BTreeSet;

const OTHER: JobId = JobId([2; 32]);

fn seeded(seed: u8) -> World {
    World::seeded(SchedulerConfig::default(), [seed; 32])
}

fn with_referee(seed: u8) -> World {
    let mut config = SchedulerConfig::default();
    config.defences.referee = true;
    World::seeded(config, [seed; 32])
}

fn deployment(seed: u8) -> World {
    World::seeded(SchedulerConfig::for_deployment(Diversity::Auto), [seed; 32])
}

/// Joins nodes that each run a task of another job, which then has no seat left to assign.
fn join_busy(world: &mut World, nodes: std::ops::RangeInclusive<u64>) {
    let seats = u32::try_from(nodes.clone().count()).unwrap();
    world.join(nodes.map(newcomer), 1);
    world.submit(JobPlan {
        id: OTHER,
        ..job(seats)
    });
}

/// The nodes that run a task of [`JOB`].
fn runners(world: &World) -> Vec<u64> {
    let seats = world.running.iter().filter(|(_, seat)| seat.job == JOB);
    seats.map(|(node, _)| node.0).collect()
}

/// Node 9 has voted on the only task. The lot has chosen node 1 or 2, which are busy.
fn waiting(seed: u8) -> World {
    let mut world = with_referee(seed);
    join_busy(&mut world, 1..=2);
    world.join([newcomer(9)], 1);
    world.submit(JobPlan {
        wall_ms: 30_000,
        ..last_task()
    });
    world.vote_as(9, 0, truth());
    assert!(runners(&world).is_empty());
    world
}

/// Has the referee time a task, which takes it no time, and lets the late seats be found.
fn start_clock(world: &mut World) {
    world.later(1_001);
    world.referee(Some(truth()));
    world.later(1);
}

/// For each of 100 seeds, the node that is drawn after node 1 has voted.
fn drawn(others: &[NodeInfo], plan: &JobPlan) -> Vec<u64> {
    let weights = Weights::from_fn(|facts| if facts.engine == Engine::V8 { 9 } else { 1 });
    let draw = |seed| {
        let mut world = seeded(seed);
        world.join([proven(1)], 1);
        world.join(others.to_vec(), 0);
        world.submit_weighted(
            JobPlan {
                accepted: 99,
                ..plan.clone()
            },
            weights.clone(),
        );
        for other in others {
            world.slots(other.id, 1);
        }
        world.vote_as(1, 0, truth());
        world.running[0].0.0
    };
    (0..100).map(draw).collect()
}

/// These nodes lie at once for as long as they get seats.
fn lie_at_once(world: &mut World, liars: u64) {
    while let Some(at) = world.running.iter().copied().find(|at| at.0.0 <= liars) {
        world.vote(at, lie(0));
        world.slots(at.0, 1);
    }
}

#[test]
fn the_rest_of_a_majority_is_drawn_only_after_the_first_vote() {
    for (trust, rest) in [(3, 1), (7, 3)] {
        let mut world = World::new();
        world.join((1..=9).map(proven), 1);
        world.submit(JobPlan {
            trust,
            ..last_task()
        });
        assert_eq!(world.running.len(), 1);
        world.vote(world.running[0], truth());
        assert_eq!(world.running.len(), rest);
        world.work(|_, _| truth());
        assert_eq!(accepted(&world.decisions()).agree.len(), rest + 1);
    }
}

#[test]
fn the_first_seat_waits_for_a_proven_node_and_newcomers_may_have_all_others() {
    let mut world = World::new();
    world.join((1..=2).map(proven), 0);
    world.join((3..=9).map(newcomer), 1);
    world.submit(job(1));
    world.later(500);
    assert!(world.running.is_empty());
    world.slots(NodeId(1), 1);
    assert_eq!(runners(&world), [1]);
    world.work(|_, _| truth());
    let accepted = accepted(&world.decisions());
    assert_eq!((accepted.agree.len(), accepted.relaxed), (3, Relaxed::NONE));
}

#[test]
fn a_record_does_not_weigh_in_the_lot() {
    let others = [proven(2), proven(3), newcomer(4), newcomer(5)];
    let count = drawn(&others, &job(1))
        .iter()
        .filter(|node| **node <= 3)
        .count();
    // 50 of 100, with a standard deviation of 5. By their streaks they would get 78.
    assert!((35..=65).contains(&count), "{count}");
}

#[test]
fn a_free_node_is_drawn_no_more_often_than_a_busy_one() {
    let is_assigned_at_once = |seed: &u8| {
        let mut world = seeded(*seed);
        join_busy(&mut world, 1..=6);
        world.join((7..=9).map(newcomer), 1);
        world.submit(last_task());
        world.vote_as(runners(&world)[0], 0, truth());
        !runners(&world).is_empty()
    };
    // Two of the eight others are free: 25 of 100, with a standard deviation of 4.3.
    let count = (0..100).filter(is_assigned_at_once).count();
    assert!((12..=38).contains(&count), "{count}");
}

#[test]
fn exclusions_and_the_network_rule_hold_in_the_lot() {
    let others = [
        proven(2),
        proven(3),
        newcomer(4),
        NodeInfo {
            network: node(1).network,
            ..proven(5)
        },
        NodeInfo {
            owners: vec![SubmitterKey([1; 32])],
            ..proven(6)
        },
        NodeInfo {
            memory_pages: 1,
            ..proven(7)
        },
    ];
    let drawn = drawn(
        &others,
        &JobPlan {
            policy: Policy::Proven,
            ..job(1)
        },
    );
    assert_eq!(BTreeSet::from_iter(drawn), [2, 3].into());
}

#[test]
fn diverse_and_the_weights_of_a_policy_program_hold_in_the_lot() {
    let others = [
        proven(2),
        NodeInfo {
            engines: 0b100,
            ..proven(3)
        },
    ];
    let browsers = |plan| {
        drawn(&others, &plan)
            .iter()
            .filter(|node| **node == 3)
            .count()
    };
    assert_eq!(
        browsers(JobPlan {
            policy: Policy::Diverse,
            ..job(1)
        }),
        100
    );
    // 90 of 100, with a standard deviation of 3.
    assert!((80..=98).contains(&browsers(program_job(1))));
}

#[test]
fn a_seat_waits_for_its_node_while_others_are_idle() {
    let mut world = waiting(0);
    world.join([newcomer(10)], 1);
    world.later(10_000);
    assert!(runners(&world).is_empty());
    world.slots(NodeId(1), 1);
    world.slots(NodeId(2), 1);
    assert!(matches!(runners(&world)[..], [1 | 2]));
}

#[test]
fn a_seat_is_drawn_again_when_its_node_leaves_or_is_late() {
    let ends: [fn(&mut World); 2] = [
        |world| {
            world.leave(1);
            world.leave(2);
        },
        start_clock,
    ];
    for end in ends {
        let mut world = waiting(0);
        world.join([newcomer(10)], 3);
        end(&mut world);
        assert_eq!(runners(&world), [10]);
    }
}

#[test]
fn a_late_seat_is_drawn_again_among_busy_nodes_too() {
    let is_assigned_at_once = |seed: &u8| {
        let mut world = waiting(*seed);
        world.later(1_001);
        world.referee(Some(truth()));
        world.join((3..=5).map(newcomer), 1);
        world.submit(JobPlan {
            id: JobId([3; 32]),
            ..job(3)
        });
        world.join([newcomer(10)], 1);
        world.later(1);
        runners(&world) == [10]
    };
    // One of four is free: 25 of 100, with a standard deviation of 4.3.
    let count = (0..100).filter(is_assigned_at_once).count();
    assert!((12..=38).contains(&count), "{count}");
}

#[test]
fn quick_nodes_begin_no_more_tasks_while_two_seats_for_each_slot_wait() {
    let mut world = World::new();
    world.join((1..=20).map(proven), 1);
    world.submit(job(200));
    lie_at_once(&mut world, 4);
    let counts = world.scheduler.job_counts(JOB).unwrap();
    assert_eq!(world.scheduler.jobs.by_id(JOB).unwrap().lots.waiting, 40);
    assert!(counts.waiting > 80 && counts.voted < 20, "{counts:?}");
    world.work(|_, _| truth());
    assert_eq!(world.decisions().len(), 200);
}

#[test]
fn quick_liars_do_not_finish_a_job_while_the_others_need_a_minute_for_their_first_tasks() {
    for nodes in [3, 10] {
        let mut world = deployment(0);
        world.join((1..=nodes).map(proven), 1);
        world.submit(JobPlan {
            wall_ms: 120_000,
            ..job(200)
        });
        for _ in 0..59 {
            lie_at_once(&mut world, 2);
            world.later(1000);
        }
        let decided = world.decisions().len();
        assert!(decided < 20, "{decided} among {nodes} nodes");
        world.work(|node, _| if node.0 <= 2 { lie(0) } else { truth() });
        assert!(world.asked().is_some());
    }
}

#[test]
fn quick_liars_do_not_have_every_run_of_the_only_honest_node_cancelled() {
    for (seed, tasks) in (0..).zip([1, 5, 19, 20, 20, 20, 22, 25, 30]) {
        let mut world = deployment(seed);
        world.join((1..=3).map(newcomer), 3);
        world.submit(JobPlan {
            wall_ms: 120_000,
            ..job(tasks)
        });
        for _ in 0..40 {
            lie_at_once(&mut world, 2);
            world.later(250);
            for number in 1..=3 {
                world.slots(NodeId(number), 3);
            }
        }
        world.work(|node, _| if node.0 <= 2 { lie(0) } else { truth() });
        assert!(world.asked().is_some(), "{tasks} tasks");
    }
}

#[test]
fn jobs_under_twenty_tasks_fill_all_seats_if_there_are_nodes_for_them() {
    for (tasks, nodes, votes) in [(19, 5, 3), (19, 2, 2), (20, 5, 2)] {
        let mut world = World::new();
        world.join((1..=nodes).map(newcomer), 1);
        world.submit(job(tasks));
        world.work(|_, _| truth());
        let counts: Vec<_> = world
            .decisions()
            .iter()
            .map(|one| accepted(&[one]).agree.len())
            .collect();
        assert_eq!(counts, vec![votes; tasks as usize]);
    }
}

#[test]
fn a_majority_waits_for_the_last_seat_of_a_small_job_until_it_is_late() {
    for is_in_time in [true, false] {
        let mut world = deployment(0);
        world.join((1..=3).map(newcomer), 1);
        world.submit(JobPlan {
            wall_ms: 30_000,
            ..job(1)
        });
        world.vote(world.running[0], lie(0));
        world.vote(world.running[0], lie(0));
        world.later(1_001);
        world.later(2_000);
        world.referee(Some(truth()));
        // The clock starts after five times the referee's 2 s.
        world.later(if is_in_time { 6_998 } else { 6_999 });
        world.work(|_, _| truth());
        assert_eq!(world.decisions().is_empty(), is_in_time);
    }
}

#[test]
fn seats_begin_together_only_under_fast_in_a_group_and_among_trusted_nodes() {
    let stranger = |number| NodeInfo {
        reputation: Reputation::default(),
        ..member(number)
    };
    for (nodes, plan, seats) in [
        (
            [1, 2, 3].map(stranger),
            JobPlan {
                policy: Policy::Fast,
                ..job(1)
            },
            2,
        ),
        ([1, 2, 3].map(stranger), lab_job(1), 2),
        ([1, 2, 3].map(node), job(1), 2),
        ([node(1), node(2), proven(3)], job(1), 1),
    ] {
        let mut world = World::new();
        world.join(nodes, 1);
        world.submit(plan);
        assert_eq!(world.running.len(), seats);
    }
}

#[test]
fn a_node_that_is_not_or_no_longer_trusted_gets_no_seat_beside_a_running_one() {
    for event in [
        Event::NodeJoined(proven(3)),
        Event::SetReputation {
            key: key(2),
            reputation: proven(2).reputation,
        },
    ] {
        let mut world = World::new();
        world.join([node(1)], 1);
        world.join([node(2)], 0);
        world.submit(last_task());
        world.tell(event);
        world.slots(NodeId(3), 1);
        world.slots(NodeId(2), 1);
        assert_eq!(runners(&world), [1]);
        world.work(|_, _| truth());
        assert_eq!(world.decisions().len(), 1);
    }
}

#[test]
fn shadows_and_audits_add_their_share_of_seats_and_default_to_none() {
    let more = |shadows, audits| Defences {
        shadows,
        audits,
        ..Defences::FULL
    };
    // 100 of 200, with a standard deviation of 7.
    for (defences, extra) in [
        (Defences::FULL, 0..=0),
        (more(250, 250), 79..=121),
        (more(1000, 0), 200..=200),
    ] {
        let mut world = World::with(SchedulerConfig {
            defences,
            ..SchedulerConfig::default()
        });
        world.join((1..=6).map(proven), 1);
        world.submit(job(200));
        world.work(|_, _| truth());
        let votes: usize = world
            .decisions()
            .iter()
            .map(|one| accepted(&[one]).agree.len())
            .sum();
        assert!(extra.contains(&(votes - 400)), "{votes}");
    }
}

#[test]
fn quick_liars_do_not_decide_a_small_job_while_the_others_are_deep_in_another() {
    let mut world = World::defended();
    join_busy(&mut world, 3..=5);
    world.later(20_000);
    world.submit(JobPlan {
        wall_ms: 120_000,
        ..job(3)
    });
    world.join((1..=2).map(proven), 1);
    for _ in 0..3 {
        lie_at_once(&mut world, 2);
        world.later(500);
    }
    assert_eq!(world.scheduler.job_counts(JOB).unwrap().running, 3);
}

#[test]
fn quick_liars_have_few_lies_sealed_on_a_large_server_before_the_others_have_answered() {
    let mut world = World::defended();
    world.join((1..=500).map(proven), 1);
    world.submit(JobPlan {
        wall_ms: 30_000,
        ..job(5000)
    });
    for _ in 0..5 {
        lie_at_once(&mut world, 100);
        world.later(1000);
    }
    // They win one lot for every four of the 1,000 seats that wait.
    let decided = world.decisions().len();
    assert!(decided < 50, "{decided}");
}

#[test]
fn a_result_waits_for_the_earlier_first_vote_of_a_signer_until_that_is_confirmed_or_late() {
    for is_confirmed in [true, false] {
        let mut world = with_referee(0);
        world.join(
            [NodeInfo {
                slots: 2,
                ..newcomer(1)
            }],
            2,
        );
        world.join(
            [NodeInfo {
                slots: 2,
                ..newcomer(2)
            }],
            0,
        );
        world.submit(JobPlan {
            accepted: 99,
            wall_ms: 30_000,
            ..job(2)
        });
        world.slots(NodeId(2), 2);
        world.vote_as(1, 0, truth());
        world.vote_as(1, 1, truth());
        world.vote_as(2, 1, truth());
        assert!(world.decisions().is_empty());
        if is_confirmed {
            world.vote_as(2, 0, truth());
        } else {
            world.later(1_001);
            start_clock(&mut world);
        }
        assert_eq!(world.decisions().len(), 1 + usize::from(is_confirmed));
    }
}
