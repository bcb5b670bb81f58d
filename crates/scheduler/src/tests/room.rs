//! A room: jobs report a shortage of proven nodes, and temporary trust ends it.

use super::world::{JOB, World, job, key, newcomer, node, truth};
use crate::{Diversity, Event, JobPlan, NodeId, NodeInfo, Reputation, SchedulerConfig};
use shared::api::jobs::WaitingReason;
use shared::job::Policy;

/// Thirty nodes with one slot each, of which the first `proven` are trusted, and a large job.
fn room(proven: u64, policy: Policy) -> World {
    let mut world = World::with(SchedulerConfig::for_deployment(Diversity::Auto));
    world.join((0..proven).map(node).chain((proven..30).map(newcomer)), 1);
    world.submit(JobPlan {
        policy,
        ..job(1000)
    });
    world
}

/// Every node finishes its task and asks for another.
fn round(world: &mut World) -> Option<WaitingReason> {
    for at in world.running.clone() {
        world.vote(at, truth());
    }
    for node in (0..30).map(NodeId) {
        if world.running.iter().all(|(busy, _)| *busy != node) {
            world.slots(node, 1);
        }
    }
    world.later(2000);
    world.scheduler.waiting_reason(JOB)
}

fn trusted_for(world: &World, ms: u64) -> Reputation {
    let mut reputation = Reputation::default();
    reputation.trust_until(world.now.plus(ms));
    reputation
}

#[test]
fn a_job_is_slowed_by_two_proven_nodes_except_while_the_room_is_trusted() {
    let slowed = Some(WaitingReason::FEW_PROVEN);
    for policy in [Policy::Balanced, Policy::Proven] {
        let mut world = room(2, policy);
        assert_ne!(round(&mut world), slowed, "one sample is not enough");
        for _ in 0..5 {
            assert_eq!(round(&mut world), slowed);
        }
        for number in 2..30 {
            let (key, reputation) = (key(number), trusted_for(&world, 5000));
            world.tell(Event::SetReputation { key, reputation });
        }
        round(&mut world);
        assert_eq!((round(&mut world), world.running.len()), (None, 30));
        assert!((0..40).any(|_| round(&mut world) == slowed));
    }
}

#[test]
fn no_shortage_is_reported_if_hardly_any_or_nearly_all_nodes_are_proven() {
    for proven in [0, 1, 27, 30] {
        let mut world = room(proven, Policy::Balanced);
        for _ in 0..5 {
            assert_ne!(
                round(&mut world),
                Some(WaitingReason::FEW_PROVEN),
                "{proven}"
            );
        }
    }
}

#[test]
fn stored_trust_ends_on_time_unless_it_was_extended() {
    let mut world = World::defended();
    for number in 1..=2 {
        let reputation = trusted_for(&world, 1000);
        world.join(
            [NodeInfo {
                reputation,
                ..node(number)
            }],
            1,
        );
    }
    world.submit(JobPlan {
        policy: Policy::Proven,
        ..job(1)
    });
    let (key, reputation) = (key(2), trusted_for(&world, 2000));
    world.tell(Event::SetReputation { key, reputation });
    for (ms, seats) in [(999, 2), (1, 1), (1000, 0)] {
        world.later(ms);
        assert_eq!(world.running.len(), seats);
    }
}
