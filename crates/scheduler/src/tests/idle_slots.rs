//! Idle slots: queued seats that move, and slots that are kept for short jobs.

use super::long_tasks::SIX_HOURS;
use super::world::{JOB, World, job, last_task, lie, newcomer, node, truth};
use crate::{Diversity, JobPlan, NodeFact, NodeId, NodeInfo, SchedulerConfig, SeatRef};
use shared::ids::JobId;

const OTHER: JobId = JobId([2; 32]);

fn deployment(seed: u8) -> World {
    World::seeded(SchedulerConfig::for_deployment(Diversity::Auto), [seed; 32])
}

fn runners(world: &World, job: JobId) -> Vec<u64> {
    let seats = world.running.iter().filter(|(_, seat)| seat.job == job);
    let mut nodes: Vec<u64> = seats.map(|(node, _)| node.0).collect();
    nodes.sort_unstable();
    nodes
}

fn seats_of(world: &World, node: u64) -> Vec<(NodeId, SeatRef)> {
    let seats = world.running.iter().copied();
    seats.filter(|(one, _)| one.0 == node).collect()
}

#[test]
fn queued_seats_move_to_nodes_that_join_later_at_no_cost_to_their_nodes() {
    for (kind, tasks, ms) in [(node as fn(u64) -> NodeInfo, 3, 1), (newcomer, 6, 1_000)] {
        let mut world = deployment(1);
        world.join((1..=2).map(kind), 3);
        world.submit(job(tasks));
        let begun = world.running[..2].to_vec();
        world.join((3..=6).map(kind), 3);
        assert_eq!(runners(&world, JOB), [1, 1, 1, 2, 2, 2]);
        world.later(ms);
        assert_eq!(runners(&world, JOB), [1, 2, 3, 4, 5, 6]);
        assert_eq!(world.running[..2], begun);
        assert_eq!(world.facts(1), [&NodeFact::Assigned; 3]);
        world.work(|_, _| truth());
        assert_eq!(world.decisions().len(), tasks as usize);
    }
}

#[test]
fn a_late_node_keeps_its_queue() {
    for (quiet_ms, kept) in [(1_000, 1), (10_000, 3)] {
        let mut world = deployment(1);
        world.join((1..=2).map(node), 3);
        world.submit(job(3));
        world.later(1_000);
        world.vote(seats_of(&world, 2)[0], truth());
        let held = seats_of(&world, 1);
        world.join((3..=9).map(node), 3);
        world.later(quiet_ms);
        let running = held.iter().filter(|seat| world.running.contains(seat));
        assert_eq!(running.count(), kept);
    }
}

#[test]
fn queued_seats_do_not_move_to_a_quick_node_while_the_job_holds_it_back() {
    let mut world = deployment(1);
    world.join((1..=2).map(newcomer), 3);
    world.submit(job(100));
    world.later(900);
    let held = seats_of(&world, 1);
    while let Some(&seat) = seats_of(&world, 2).first() {
        world.vote(seat, lie(0));
        let free = 3 - u16::try_from(seats_of(&world, 2).len()).unwrap();
        world.slots(NodeId(2), free);
    }
    world.later(100);
    assert_eq!(seats_of(&world, 1), held);
    assert!(seats_of(&world, 2).is_empty());
}

#[test]
fn a_queued_seat_that_was_drawn_does_not_move() {
    let mut world = deployment(1);
    world.join((1..=2).map(newcomer), 3);
    world.submit(JobPlan {
        accepted: 99,
        ..job(2)
    });
    world.later(4_000);
    world.vote(world.running[0], truth());
    let seats = world.running.clone();
    assert_eq!(seats[0].0, seats[1].0);
    world.join([newcomer(3)], 3);
    world.later(2_000);
    assert_eq!(world.running[..2], seats);
}

#[test]
fn a_long_stay_wins_the_first_seat_of_a_long_task_but_no_lot() {
    let mut drawn = 0_u32;
    for seed in 0..100 {
        let mut world = deployment(seed);
        world.join_capable((1..=3).map(newcomer), 1);
        world.later(600_000);
        world.join_capable((4..=11).map(newcomer), 1);
        world.submit_with(last_task(), SIX_HOURS);
        assert!(world.running[0].0.0 <= 3);
        world.vote(world.running[0], truth());
        world.compute_for(1);
        drawn += u32::from(world.running[0].0.0 <= 3);
    }
    assert!(drawn.abs_diff(20) <= 10, "{drawn}");
}

#[test]
fn long_tasks_leave_slots_free_until_short_jobs_stop_coming() {
    for kind in [node, newcomer] {
        let mut world = deployment(1);
        world.join_capable(
            (1..=16).map(|number| NodeInfo {
                slots: 4,
                ..kind(number)
            }),
            6,
        );
        world.submit(JobPlan {
            id: OTHER,
            ..job(1)
        });
        while let Some(at) = world.running.first().copied() {
            world.vote(at, truth());
            world.slots(at.0, 6);
        }
        world.submit_with(job(1000), SIX_HOURS);
        for _ in 0..200 {
            assert_eq!(world.running.len(), 60);
            let at = world.running[0];
            world.vote(at, truth());
            world.slots(at.0, 6);
            world.later(500);
        }
        world.take();
        let id = JobId([3; 32]);
        world.submit(JobPlan { id, ..job(30) });
        while let Some(at) = world.running.iter().copied().find(|at| at.1.job == id) {
            world.vote(at, truth());
            world.slots(at.0, 6);
        }
        assert_eq!(world.decisions().len(), 30);
        world.compute_for(6);
        assert_eq!(world.running.len(), 64);
    }
}

#[test]
fn a_seat_that_was_drawn_for_a_reserved_slot_stays_there_and_comes_before_new_tasks() {
    let finish = |world: &mut World, job: JobId| {
        let at = world.running.iter().copied().find(|at| at.1.job == job)?;
        world.vote(at, truth());
        world.slots(at.0, 1);
        Some(())
    };
    let idle_with_lot = |world: &World| {
        let mut nodes = world.scheduler.roster.nodes();
        nodes.find_map(|node| {
            (node.in_flight.is_empty() && !node.lots.is_empty()).then_some(node.id.0)
        })
    };
    let mut world = deployment(1);
    world.join_capable((1..=8).map(newcomer), 1);
    world.submit(JobPlan {
        id: OTHER,
        ..job(1)
    });
    while finish(&mut world, OTHER).is_some() {}
    world.submit_with(job(1000), SIX_HOURS);
    while idle_with_lot(&world).is_none() {
        finish(&mut world, JOB).unwrap();
    }
    let drawn = idle_with_lot(&world).unwrap();
    world.later(1_000);
    let id = JobId([3; 32]);
    world.submit(JobPlan { id, ..job(30) });
    while finish(&mut world, id).is_some() {}
    world.later(1_000);
    assert_eq!(idle_with_lot(&world), Some(drawn));
    let is_served = (0..5).any(|_| {
        finish(&mut world, JOB).unwrap();
        runners(&world, JOB).contains(&drawn)
    });
    assert!(is_served);
}
