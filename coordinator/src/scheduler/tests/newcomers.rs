//! Newcomers: while no node is proven, fast nodes must not decide more than others.

use super::world::{World, job, lie, node, truth};
use crate::scheduler::{
    Defences, Diversity, JobPlan, Network, NodeId, NodeInfo, Reputation, SchedulerConfig, SeatRef,
};
use shared::job::Policy;
use std::collections::BTreeSet;

fn newcomer(number: u64) -> NodeInfo {
    NodeInfo {
        reputation: Reputation::default(),
        ..node(number)
    }
}

/// The nodes that had a seat of the same task before.
fn others(assigned: &[(NodeId, SeatRef)], at: (NodeId, SeatRef)) -> BTreeSet<NodeId> {
    let same = assigned.iter().filter(|(_, seat)| seat.task == at.1.task);
    let before = same.take_while(|other| **other != at);
    before.map(|(node, _)| *node).collect()
}

/// One of 20 newcomers answers at once, again and again, and then does `after`. Beyond its share of
/// the seats it only gets those of tasks that no other node had. Returns the number of seats that
/// were assigned.
fn one_is_quick(world: &mut World, after: impl Fn(&mut World, NodeId)) -> usize {
    world.join((1..=20).map(newcomer), 1);
    world.submit(job(1000));
    let mut assigned = world.running.clone();
    let quick = NodeId(1);
    for answer in 0..40 {
        let Some(at) = world.running.iter().find(|(at, _)| *at == quick).copied() else {
            break;
        };
        world.vote(at, truth());
        after(world, quick);
        let next = world.running.iter().find(|(at, _)| *at == quick).copied();
        if let Some(next) = next {
            assigned.push(next);
            let others = others(&assigned, next);
            assert!(answer < 3 || others.is_empty(), "{answer}: {others:?}");
        }
    }
    assigned.len()
}

#[test]
fn a_newcomer_with_more_than_its_share_of_the_seats_completes_no_majority_of_newcomers() {
    let mut world = World::new();
    let assigned = one_is_quick(&mut world, |world, quick| world.slots(quick, 1));
    assert!(assigned > 30, "it goes on with tasks that others complete");
    world.work(|_, _| truth());
    assert_eq!(world.decisions().len(), 1000);
}

#[test]
fn a_few_newcomers_are_not_kept_from_anything() {
    let mut world = World::new();
    world.join((1..=3).map(newcomer), 1);
    world.submit(job(100));
    // Node 3 does nothing. The others finish everything else before it begins.
    while let Some(at) = world.running.iter().find(|(at, _)| at.0 < 3).copied() {
        world.vote(at, truth());
        world.slots(at.0, 1);
    }
    assert!(world.decisions().len() >= 99, "{}", world.decisions().len());
}

/// Newcomers 1 to 30 run one task each, and 31 to 40 are idle. The two voters of one task disagree.
fn contested(seed: u8) -> (World, u32) {
    let mut world = World::seeded(SchedulerConfig::default(), [seed; 32]);
    world.join((1..=30).map(newcomer), 1);
    world.submit(job(15));
    let task = world.running[0].1.task;
    world.join((31..=40).map(newcomer), 1);
    let voters = world.running.clone().into_iter();
    for at in voters.filter(|(_, seat)| seat.task == task) {
        world.later(100);
        world.vote(at, lie(at.0.0));
    }
    (world, task)
}

#[test]
fn who_decides_a_contested_task_is_not_who_has_nothing_to_do() {
    let assigned_at_once = (0..100).filter(|seed| {
        let (world, task) = contested(*seed);
        world.running.iter().any(|(_, seat)| seat.task == task)
    });
    // Ten of the 38 others are free: 26 of 100, with a standard deviation of 4.4.
    let count = assigned_at_once.count();
    assert!((10..=42).contains(&count), "{count}");
}

#[test]
fn a_contested_task_waits_for_the_node_that_was_drawn_and_not_for_ever() {
    let mut has_waited = false;
    for seed in 0..20 {
        let (mut world, task) = contested(seed);
        let is_assigned = |world: &World| world.running.iter().any(|(_, seat)| seat.task == task);
        has_waited |= !is_assigned(&world);
        let begun = world.now;
        while !is_assigned(&world) {
            world.later(500);
            assert!(world.now.since(begun) < 40_000, "seed {seed}");
        }
    }
    assert!(has_waited);
}

#[test]
fn where_nobody_is_limited_a_task_with_a_seat_taken_is_as_likely_as_any_other() {
    let config = SchedulerConfig {
        diversity: Diversity::Off,
        ..SchedulerConfig::default()
    };
    let meet = (0..200).filter(|seed| {
        let mut world = World::seeded(config.clone(), [*seed; 32]);
        world.join((1..=2).map(newcomer), 0);
        world.submit(JobPlan {
            policy: Policy::Random,
            ..job(100)
        });
        world.slots(NodeId(1), 1);
        world.slots(NodeId(2), 1);
        world.running[0].1.task == world.running[1].1.task
    });
    // Eight tasks wait for nodes: 25 of 200, with a standard deviation of 4.7.
    let count = meet.count();
    assert!((11..=39).contains(&count), "{count}");
}

#[test]
fn the_newcomers_of_one_network_hold_no_more_together_than_their_network_may() {
    let mut world = World::with(SchedulerConfig {
        network_window: 5,
        diversity: Diversity::Off,
        ..SchedulerConfig::default()
    });
    let network = Network([7; 8]);
    let crowd = (1..=10).map(|number| NodeInfo {
        network,
        ..newcomer(number)
    });
    let proven = NodeInfo {
        network,
        ..node(11)
    };
    world.join(crowd.chain([proven, newcomer(12)]), 3);
    world.submit(job(1000));
    let held = |world: &World, nodes: std::ops::RangeInclusive<u64>| {
        let running = world.running.iter();
        running.filter(|(at, _)| nodes.contains(&at.0)).count()
    };
    assert_eq!(held(&world, 1..=10), 5);
    assert_eq!((held(&world, 11..=11), held(&world, 12..=12)), (3, 3));
    let at = *world.running.iter().find(|(at, _)| at.0 <= 10).unwrap();
    world.vote(at, truth());
    assert_eq!(held(&world, 1..=10), 5);
    world.leave(at.0.0);
    world.later(500);
    assert_eq!(held(&world, 1..=10), 5, "others get what came free");
}

#[test]
fn a_deployment_opens_the_last_seats_early() {
    let mut world = World::with(SchedulerConfig::for_deployment(Diversity::Auto));
    world.join((1..=3).map(node), 1);
    world.submit(job(1));
    assert_eq!(world.running.len(), 2);
    world.later(500);
    assert_eq!(world.running.len(), 3);
}

#[test]
fn who_comes_back_has_the_same_share_as_before() {
    let defences = Defences {
        reputation: true,
        ..Defences::default()
    };
    let mut world = World::with(SchedulerConfig {
        defences,
        ..SchedulerConfig::default()
    });
    let assigned = one_is_quick(&mut world, |world, quick| {
        world.leave(quick.0);
        world.join([newcomer(quick.0)], 1);
    });
    assert!(assigned > 30);
}
