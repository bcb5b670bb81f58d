//! Newcomers: how many seats they hold, and how often they meet where seats begin together.

use super::world::{World, job, newcomer, node, truth};
use crate::{Diversity, JobPlan, Network, NodeId, NodeInfo, SchedulerConfig};
use shared::job::Policy;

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
            policy: Policy::Fast,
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
