//! Revocation: a node that an admin excludes from a job has no part in its undecided tasks.

use super::world::{JOB, World, accepted, job, key, lie, node, truth};
use crate::{Defences, Event, JobPlan, NodeInfo, Reputation, SchedulerConfig};
use shared::job::Policy;
use shared::vote::outcome::Outcome;

pub(super) fn member(number: u64) -> NodeInfo {
    NodeInfo {
        pools: vec!["lab".to_owned()],
        slots: 6,
        ..node(number)
    }
}

pub(super) fn lab_job(task_count: u32) -> JobPlan {
    JobPlan {
        policy: Policy::Pool("lab".to_owned()),
        ..job(task_count)
    }
}

fn removal(number: u64) -> Event {
    Event::Pools {
        key: key(number),
        pools: vec!["attic".to_owned()],
    }
}

/// Nodes 1 and 2 run all tasks. Node 3 is idle.
fn running(defences: Defences, plan: JobPlan) -> World {
    let mut world = World::with(SchedulerConfig {
        defences,
        ..SchedulerConfig::default()
    });
    world.join([member(1), member(2)], 6);
    world.submit(plan);
    world.join([member(3)], 6);
    world
}

fn vote(world: &mut World, numbers: &[u64], outcome: Outcome) {
    for number in numbers {
        world.vote_as(*number, 0, outcome);
    }
}

#[track_caller]
fn assert_decided_by(world: &World, numbers: [u64; 2]) {
    let agree = accepted(&world.decisions()).agree;
    let mut voters: Vec<_> = agree.iter().map(|vote| vote.node_key).collect();
    voters.sort_unstable();
    assert_eq!(voters, numbers.map(key));
}

#[test]
fn an_excluded_node_loses_its_seat_and_its_vote_even_if_it_has_left() {
    let proven = JobPlan {
        policy: Policy::Proven,
        ..job(1)
    };
    let untrust = Event::SetReputation {
        key: key(1),
        reputation: Reputation::default(),
    };
    for (plan, exclusion) in [(lab_job(1), removal(1)), (proven, untrust)] {
        for (has_voted, has_left) in [(false, false), (true, false), (true, true)] {
            let mut world = running(Defences::default(), plan.clone());
            let held = world.seat(1, 0);
            if has_voted {
                world.vote(held, truth());
            }
            if has_left {
                world.leave(1);
            }
            world.tell(exclusion.clone());
            assert!(world.running.iter().all(|(at, _)| at.0 != 1));
            world.send_vote(held, truth());
            vote(&mut world, &[2, 3], truth());
            assert_decided_by(&world, [2, 3]);
        }
    }
}

#[test]
fn a_removal_leaves_other_jobs_and_decided_tasks_alone() {
    let mut world = running(Defences::default(), job(1));
    world.tell(removal(1));
    vote(&mut world, &[1, 2], truth());
    assert_decided_by(&world, [1, 2]);

    let mut world = running(Defences::default(), lab_job(1));
    vote(&mut world, &[1, 2], truth());
    world.tell(removal(1));
    assert!(world.running.is_empty() && world.settlements().is_empty());
}

#[test]
fn a_majority_that_waits_for_its_output_loses_the_vote_of_a_removed_member() {
    let mut world = running(Defences::default(), lab_job(1));
    let outcome = Outcome::ok(b"large", 7);
    vote(&mut world, &[1, 2], outcome);
    world.tell(removal(1));
    world.tell(Event::OutputArrived {
        job: JOB,
        task: 0,
        sha256: outcome.output_sha256,
    });
    vote(&mut world, &[3], outcome);
    assert_decided_by(&world, [2, 3]);
}

/// Task 0 has a majority, and node 3 runs its extra seat.
fn held_back() -> World {
    let defences = Defences {
        shadows: 1000,
        referee: true,
        ..Defences::default()
    };
    let mut world = running(defences, lab_job(6));
    vote(&mut world, &[1, 2], truth());
    assert!(world.decisions().is_empty());
    world
}

#[test]
fn the_node_of_the_extra_seat_can_replace_a_removed_voter() {
    let mut world = held_back();
    world.tell(removal(1));
    vote(&mut world, &[3], truth());

    assert_decided_by(&world, [2, 3]);
}

#[test]
fn a_vote_is_also_revoked_while_the_referee_runs_the_task() {
    let mut world = held_back();
    vote(&mut world, &[3], lie(1));
    world.tell(removal(1));
    world.referee(Some(truth()));
    world.join([member(4)], 6);
    vote(&mut world, &[4], truth());
    assert_decided_by(&world, [2, 4]);
}

#[test]
fn a_node_that_is_removed_during_its_handshake_gets_no_seat() {
    let mut world = World::new();
    world.tell(removal(1));
    world.join((1..=3).map(member), 6);
    world.submit(lab_job(20));
    assert!(!world.running.is_empty());
    assert!(world.running.iter().all(|(at, _)| at.0 != 1));
}
