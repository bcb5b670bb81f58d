//! Tasks that take longer than their limit on a majority of their seats.

use super::world::{JOB, World, accepted, job, node, truth};
use crate::timeouts::LAST_WAIT_MS;
use crate::{Decision, Diversity, Effect, Event, NodeId, SchedulerConfig};
use shared::api::jobs::Hold;
use shared::volunteer::protocol::{Capacity, Pause, UnableReason};
use shared::vote::fail::FailReason;

/// A job of one task, and this many nodes.
fn world(nodes: u64) -> World {
    let mut world = World::new();
    world.join_capable((1..=nodes).map(node), 1);
    world.submit(job(1));
    world
}

/// The node with the oldest seat gives it back, and is free again.
fn gives_up(world: &mut World, reason: UnableReason) {
    let (node, seat) = world.running.remove(0);
    let nonce = seat.nonce;
    world.tell(Event::Unable {
        node,
        nonce,
        reason,
    });
    world.slots(node, 1);
}

fn time_out(world: &mut World, seats: usize) {
    for _ in 0..seats {
        gives_up(world, UnableReason::WallClock);
    }
    world.later(1);
}

fn has_failed(world: &World) -> bool {
    matches!(world.decisions()[..], [Decision::Failed(failed)] if failed.reason == FailReason::Unable)
}

/// Whether the submitter heard of a timeout since the last call.
fn was_told(world: &mut World) -> bool {
    let is_timeout = |effect: &Effect| matches!(effect, Effect::JobWaiting { reason: Some(reason), .. } if reason.is_timeout());
    world.take().iter().any(is_timeout)
}

#[test]
fn a_task_that_timed_out_on_all_volunteers_is_reported_at_once_and_fails_soon() {
    for nodes in 2..=5 {
        let mut world = world(nodes);
        time_out(&mut world, usize::try_from(nodes).unwrap() - 1);
        assert!(!was_told(&mut world), "one of {nodes} is still trying");
        time_out(&mut world, 1);
        assert!(was_told(&mut world));
        world.later(LAST_WAIT_MS - 1);
        assert!(world.decisions().is_empty());
        world.later(1);
        assert!(has_failed(&world), "{nodes} nodes");
    }
}

#[test]
fn volunteers_that_join_during_the_last_wait_get_the_task() {
    let mut world = world(2);
    time_out(&mut world, 2);
    world.later(LAST_WAIT_MS - 1);
    world.join_capable((3..=4).map(node), 1);
    world.later(LAST_WAIT_MS);
    world.work(|_, _| truth());
    assert_eq!(accepted(&world.decisions()).agree.len(), 2);
}

#[test]
fn one_volunteer_cannot_fail_a_task_however_often_it_returns() {
    let mut world = world(2);
    let liar = world.running[0].0;
    time_out(&mut world, 1);
    world.work(|_, _| truth());
    let mut id = liar;
    for connection in 10..20 {
        world.leave(id.0);
        id = NodeId(connection);
        let mut again = node(liar.0);
        again.id = id;
        world.join_capable([again], 1);
        let seats = world.running.len();
        time_out(&mut world, seats);
        world.later(LAST_WAIT_MS);
    }
    assert!(world.decisions().is_empty() && !was_told(&mut world));
}

#[test]
fn seats_of_volunteers_that_pause_or_sleep_are_no_timeouts() {
    for reason in [UnableReason::Stopped, UnableReason::Frozen] {
        let mut world = world(2);
        let pausing = world.running[1].0;
        time_out(&mut world, 1);
        gives_up(&mut world, reason);
        world.slots(pausing, 0);
        world.later(1);
        world.later(LAST_WAIT_MS);
        assert!(world.decisions().is_empty() && !was_told(&mut world));
    }
}

#[test]
fn a_task_does_not_wait_for_paused_volunteers() {
    let mut world = world(2);
    // Older volunteers only report that they have no free slot.
    world.join([node(3), node(4)], 0);
    let paused = Capacity {
        pause: Some(Pause::Battery),
        ..Capacity::UNLIMITED
    };
    world.capacity(NodeId(4), paused, &[]);
    time_out(&mut world, 2);
    world.later(LAST_WAIT_MS);
    assert!(has_failed(&world));
}

#[test]
fn a_paused_job_keeps_its_task_for_the_volunteers_that_have_not_tried() {
    let mut world = world(3);
    let hold = |hold| Event::JobHeld { job: JOB, hold };
    world.slots(NodeId(3), 0);
    world.tell(hold(Some(Hold::Paused)));
    time_out(&mut world, 2);
    world.later(LAST_WAIT_MS);
    assert!(world.decisions().is_empty());
}

#[test]
fn a_job_whose_tasks_all_time_out_ends_without_ever_longer_pauses() {
    const TASKS: u32 = 100;
    for nodes in [2, 3, 5, 8] {
        let mut world = World::with(SchedulerConfig::for_deployment(Diversity::Auto));
        world.join_capable((1..=nodes).map(node), 1);
        world.submit(job(TASKS));
        let mut seconds = 0;
        while world.decisions().len() < TASKS as usize {
            // A verdict may cancel other seats.
            for _ in 0..world.running.len() {
                if !world.running.is_empty() {
                    gives_up(&mut world, UnableReason::WallClock);
                }
            }
            for number in 1..=nodes {
                world.slots(NodeId(number), 1);
            }
            world.later(1000);
            seconds += 1;
            assert!(
                seconds < 20 * TASKS,
                "{nodes} nodes: {} failed",
                world.decisions().len()
            );
        }
    }
}
