//! Seat rules: which node may have a seat of which task.

use super::world::{World, job, lie, node};
use crate::{Diversity, JobPlan, Network, NodeInfo, Reputation, SchedulerConfig};
use shared::ids::SubmitterKey;
use std::collections::{BTreeMap, BTreeSet};

fn strict() -> SchedulerConfig {
    SchedulerConfig {
        diversity: Diversity::Strict,
        ..SchedulerConfig::default()
    }
}

#[test]
fn a_node_of_the_submitter_gets_no_seat() {
    let mut world = World::new();
    let owners = vec![SubmitterKey([8; 32]), SubmitterKey([1; 32])];
    world.join([NodeInfo { owners, ..node(1) }, node(2), node(3)], 9);
    world.submit(job(20));
    assert!(!world.running.is_empty());
    assert!(world.running.iter().all(|(at, _)| at.0 != 1));
}

#[test]
fn a_node_with_too_little_memory_gets_no_seat() {
    let mut world = World::new();
    world.join(
        [
            NodeInfo {
                memory_pages: 99,
                ..node(1)
            },
            node(2),
            node(3),
        ],
        9,
    );
    world.submit(job(20));
    assert!(world.running.iter().all(|(at, _)| at.0 != 1));
}

#[test]
fn a_node_gets_one_seat_of_a_task_over_all_attempts() {
    let mut world = World::new();
    world.join(
        (1..=12).map(|number| NodeInfo {
            slots: 9,
            ..node(number)
        }),
        9,
    );
    world.submit(job(1));
    let mut voters = BTreeSet::new();
    while let Some(at) = world.running.first().copied() {
        assert!(voters.insert(at.0));
        world.vote(at, lie(at.0.0));
        world.slots(at.0, 9);
    }
    assert_eq!(voters.len(), 9);
}

#[test]
fn one_network_has_one_seat_of_a_task_while_enough_networks_are_connected() {
    for seed in 0..20 {
        let mut world = World::seeded(SchedulerConfig::default(), [seed; 32]);
        let network = |number| Network([u8::try_from(number % 3).unwrap(); 8]);
        let nodes = (1..=9).map(|number| NodeInfo {
            network: network(number),
            ..node(number)
        });
        world.join(nodes, 3);
        world.submit(job(30));
        let mut seats = BTreeMap::<u32, BTreeSet<u64>>::new();
        for (at, seat) in &world.running {
            assert!(
                seats.entry(seat.task).or_default().insert(at.0 % 3),
                "seed {seed}"
            );
        }
        assert!(world.running.len() > 9);
    }
}

#[test]
fn under_strict_one_network_alone_starts_nothing() {
    let mut world = World::with(strict());
    let network = node(1).network;
    world.join(
        (1..=5).map(|number| NodeInfo {
            network,
            ..node(number)
        }),
        1,
    );
    world.submit(job(3));
    assert!(world.running.is_empty());
    world.join([node(9)], 1);
    assert_eq!(
        world.running.len(),
        4,
        "three tasks wait for a second vote of node 9"
    );
}

#[test]
fn nodes_of_one_network_run_ahead_of_scarce_ones_but_not_without_end() {
    let mut world = World::with(strict());
    let network = node(1).network;
    let crowd = (1..=4).map(|number| NodeInfo {
        network,
        slots: 50,
        ..node(number)
    });
    world.join([node(9)], 0);
    world.join(crowd, 50);
    world.submit(job(1000));
    // Twice the ten tasks that the pool holds for five nodes.
    assert_eq!(world.running.len(), 20);
}

#[test]
fn under_off_networks_do_not_matter() {
    let mut world = World::with(SchedulerConfig {
        diversity: Diversity::Off,
        ..strict()
    });
    let network = Network([3; 8]);
    world.join(
        (1..=2).map(|number| NodeInfo {
            network,
            ..node(number)
        }),
        1,
    );
    world.join((3..=9).map(node), 0);
    world.submit(job(1));
    assert_eq!(world.running.len(), 2);
}

#[test]
fn newcomers_get_fewer_seats_of_a_task_than_a_majority() {
    for seed in 0..20 {
        let mut world = World::seeded(SchedulerConfig::default(), [seed; 32]);
        let nodes = (1..=12).map(|number| NodeInfo {
            reputation: if number <= 3 {
                Reputation::trusted()
            } else {
                Reputation::default()
            },
            ..node(number)
        });
        world.join(nodes, 3);
        world.submit(JobPlan {
            trust: 5,
            ..job(12)
        });
        let mut newcomers = BTreeMap::<u32, u32>::new();
        for (at, seat) in &world.running {
            *newcomers.entry(seat.task).or_default() += u32::from(at.0 > 3);
        }
        assert!(
            newcomers.values().all(|count| *count <= 2),
            "seed {seed}: {newcomers:?}"
        );
    }
}
