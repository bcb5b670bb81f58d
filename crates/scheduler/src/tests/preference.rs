//! Selection policies: which node is preferred for a seat.

use super::world::{JOB, World, job, key, node, truth};
use crate::{Event, JobPlan, Network, NodeId, NodeInfo, Reputation, SchedulerConfig, Source};
use shared::api::jobs::WaitingReason;
use shared::ids::{JobId, SubmitterKey, UnixMs};
use shared::job::Policy;
use shared::vote::outcome::Outcome;

/// A node with a streak. Each of its votes was for another submitter.
fn with_streak(number: u64, streak: u8) -> NodeInfo {
    let mut reputation = Reputation::default();
    for submitter in 0..streak {
        let submitter = SubmitterKey([submitter; 32]);
        reputation.accepted(UnixMs(1_000_000), Source::Submitter(&submitter), 9);
    }
    NodeInfo {
        reputation,
        ..node(number)
    }
}

fn newcomer(number: u64) -> NodeInfo {
    with_streak(number, 0)
}

/// The nodes that hold the seats of the only task, for each of 256 seeds.
fn drawn(nodes: &[NodeInfo], policy: &Policy) -> Vec<Vec<u64>> {
    let run = |seed: u8| {
        let mut world = World::seeded(SchedulerConfig::default(), [seed; 32]);
        world.join(nodes.iter().cloned(), 1);
        world.submit(JobPlan {
            policy: policy.clone(),
            ..job(1)
        });
        world.running.iter().map(|(at, _)| at.0).collect()
    };
    (0..=u8::MAX).map(run).collect()
}

#[test]
fn balanced_prefers_a_long_streak_as_its_weight_says_and_random_does_not() {
    // A streak of 6 weighs log2(8) = 3, no streak weighs 1. No node is proven.
    let nodes: Vec<NodeInfo> = (1..=8)
        .map(|number| with_streak(number, if number <= 4 { 6 } else { 0 }))
        .collect();
    let share = |policy: Policy| {
        let drawn = drawn(&nodes, &policy);
        drawn.iter().flatten().filter(|node| **node <= 4).count()
    };
    // Of 256 first seats, 9 in 10 are drawn with weights of 12 to 4, and 1 in 10 uniformly. This
    // gives 186 with a standard deviation of 7.
    let balanced = share(Policy::Balanced);
    assert!((162..=210).contains(&balanced), "{balanced}");
    let random = share(Policy::Random);
    assert!((100..=156).contains(&random), "{random}");
}

#[test]
fn under_balanced_a_free_proven_node_is_always_among_the_first_voters() {
    let nodes: Vec<NodeInfo> = (2..=12).map(newcomer).chain([node(1)]).collect();
    let with_proven = |policy: Policy| {
        let drawn = drawn(&nodes, &policy);
        drawn.iter().filter(|seats| seats.contains(&1)).count()
    };
    assert_eq!(with_proven(Policy::Balanced), 256);
    assert!(with_proven(Policy::Random) < 90);
}

#[test]
fn proven_runs_on_proven_nodes_only_and_says_that_it_waits_for_them() {
    let mut world = World::new();
    world.join((2..=9).map(newcomer).chain([node(1)]), 1);
    world.submit(JobPlan {
        policy: Policy::Proven,
        ..job(3)
    });
    let reason = WaitingReason::ProvenOnly {
        proven: 1,
        needed: 2,
        lacking: None,
    };
    assert_eq!(world.scheduler.waiting_reason(JOB), Some(reason));
    assert!(world.running.is_empty());
    world.join([node(10)], 1);
    world.work(|_, _| truth());
    let decided = world.decisions().len();
    assert_eq!(decided, 3);
    assert_ne!(world.scheduler.waiting_reason(JOB), Some(reason));
}

#[test]
fn a_pool_job_runs_on_members_only_and_says_that_it_waits_for_them() {
    let member = |number, pool: &str| NodeInfo {
        pools: vec!["others".to_owned(), pool.to_owned()],
        ..node(number)
    };
    let mut world = World::new();
    world.join((1..=5).map(node), 1);
    world.join([member(6, "lab"), member(7, "labs")], 1);
    world.submit(JobPlan {
        policy: Policy::Pool("lab".to_owned()),
        ..job(3)
    });
    let reason = WaitingReason::PoolOnly {
        members: 1,
        needed: 2,
        lacking: None,
    };
    assert_eq!(world.scheduler.waiting_reason(JOB), Some(reason));
    assert!(world.running.is_empty());
    world.join([member(8, "lab")], 1);
    for number in 1..=7 {
        world.slots(NodeId(number), 1);
    }
    assert!(!world.running.is_empty());
    assert!(world.running.iter().all(|(at, _)| [6, 8].contains(&at.0)));
    world.leave(6);
    world.join([member(9, "lab")], 1);
    world.work(|_, _| truth());
    assert_eq!(world.decisions().len(), 3);
}

#[test]
fn a_connected_node_that_becomes_a_member_gets_tasks_of_the_pool_at_once() {
    let mut world = World::new();
    world.join((1..=3).map(node), 1);
    world.submit(JobPlan {
        policy: Policy::Pool("lab".to_owned()),
        ..job(3)
    });
    let regroup = |number, pools: &[&str]| Event::Pools {
        key: key(number),
        pools: pools.iter().map(ToString::to_string).collect(),
    };
    for member in [1, 2, 3] {
        world.tell(regroup(member, &["lab"]));
    }
    world.tell(regroup(3, &[]));
    world.running.retain(|(at, _)| at.0 != 3);
    world.slots(NodeId(3), 1);
    assert!(world.running.iter().any(|(at, _)| at.0 == 1));
    assert!(world.running.iter().all(|(at, _)| at.0 != 3));
}

#[test]
fn fast_prefers_the_nodes_that_ran_this_program_fastest() {
    for seed in 0..20 {
        let mut world = World::seeded(SchedulerConfig::default(), [seed; 32]);
        world.join((1..=6).map(node), 1);
        world.submit(job(60));
        // Node 1 takes 10 ms for each task, node 2 takes 20 ms, and so on.
        for round in 1..=60 {
            world.now = world.now.plus(10);
            for (at, seat) in world.running.clone() {
                if round % at.0 == 0 {
                    world.vote((at, seat), Outcome::ok(&[], 1_000_000));
                    world.slots(at, 1);
                }
            }
            for task in 0..60 {
                world.commit(task);
            }
        }
        while let Some(at) = world.running.first().copied() {
            world.now = world.now.plus(60);
            world.vote(at, Outcome::ok(&[], 1_000_000));
        }
        for at in 1..=6 {
            world.slots(NodeId(at), 1);
        }
        world.submit(JobPlan {
            id: JobId([2; 32]),
            policy: Policy::Fast,
            ..job(1)
        });
        let mut drawn: Vec<u64> = world.running.iter().map(|(at, _)| at.0).collect();
        drawn.sort_unstable();
        assert_eq!(drawn, [1, 2], "seed {seed}");
    }
}

#[test]
fn diverse_prefers_other_networks_then_other_engines_then_other_machines() {
    let kind = |number: u64, network: u8, engines: u8, machine: u8| NodeInfo {
        network: Network([network; 8]),
        engines,
        machine,
        ..node(number)
    };
    // Node 1 is always one of the first two voters, because it alone differs in what matters most.
    let worlds = [
        [kind(1, 2, 1, 0), kind(2, 1, 1, 0), kind(3, 1, 2, 1)],
        [kind(1, 1, 2, 0), kind(2, 1, 1, 0), kind(3, 1, 1, 1)],
        [kind(1, 1, 1, 2), kind(2, 1, 1, 1), kind(3, 1, 1, 1)],
        // Node 2 shares an engine with node 3, though it has one more.
        [kind(1, 1, 4, 1), kind(2, 1, 3, 1), kind(3, 1, 1, 1)],
    ];
    for nodes in worlds {
        let drawn = drawn(&nodes, &Policy::Diverse);
        assert!(drawn.iter().all(|seats| seats.contains(&1)), "{nodes:?}");
    }
}

#[test]
fn no_policy_lets_a_node_idle_while_there_is_a_seat_for_it() {
    for policy in [Policy::Balanced, Policy::Fast, Policy::Diverse] {
        let mut world = World::new();
        world.join((1..=5).map(newcomer), 1);
        world.submit(JobPlan {
            policy,
            ..job(1000)
        });
        for _ in 0..500 {
            assert_eq!(world.running.len(), 5);
            let at = world.running[0];
            world.vote(at, truth());
            world.slots(at.0, 1);
        }
    }
}
