//! Long tasks: leases, prefetch, late seats, extra seats, quotas and the referee.

use super::world::{JOB, World, job, last_task, lie, node, truth};
use crate::{
    Defences, Diversity, Effect, JobPlan, Needs, NodeId, NodeInfo, Reputation, SchedulerConfig,
};
use shared::ids::JobId;
use shared::volunteer::protocol::{LEASE_MS, RESUME_MS};

pub(super) const SIX_HOURS: Needs = Needs {
    memory_pages: 0,
    module_bytes: 0,
    files: None,
    wall_ms: 6 * 3_600_000,
    is_private: false,
    project: None,
    loads_code: false,
    webassembly: false,
};
const OTHER: JobId = JobId([2; 32]);

fn with(defences: Defences) -> World {
    World::with(SchedulerConfig {
        defences,
        ..SchedulerConfig::default()
    })
}

fn newcomer(number: u64) -> NodeInfo {
    NodeInfo {
        reputation: Reputation::default(),
        ..node(number)
    }
}

#[test]
fn a_long_task_is_held_for_hours_and_through_some_minutes_of_silence() {
    let mut world = World::new();
    world.join_capable((1..=2).map(node), 1);
    world.submit_with(job(1), SIX_HOURS);
    let seats = world.running.clone();
    world.compute_for(7 * 60);
    world.later(RESUME_MS);
    assert_eq!(world.running, seats);
    world.later(LEASE_MS);
    assert!(world.running.is_empty());
}

#[test]
fn no_task_is_queued_behind_long_ones() {
    let mut world = World::new();
    world.join_capable((1..=2).map(node), 3);
    world.submit_with(job(10), SIX_HOURS);
    world.submit(JobPlan {
        id: OTHER,
        ..job(10)
    });
    assert_eq!(world.running.len(), 2);
    world.work(|_, _| truth());
    assert_eq!(world.decisions().len(), 20);
}

#[test]
fn no_seat_of_a_short_task_waits_for_a_node_that_is_booked_with_long_ones() {
    let mut world = World::new();
    world.join_capable((1..=10).map(newcomer), 1);
    world.submit_with(job(20), SIX_HOURS);
    assert_eq!(std::mem::take(&mut world.running).len(), 10);
    world.join((11..=12).map(newcomer), 1);
    world.submit(JobPlan {
        id: OTHER,
        ..job(50)
    });
    world.work(|_, _| truth());
    assert_eq!(world.decisions().len(), 50);
}

#[test]
fn the_clock_of_a_job_with_a_large_download_starts_later_by_its_time() {
    let mut world = World::with(SchedulerConfig::for_deployment(Diversity::Auto));
    world.join_capable((1..=3).map(newcomer), 1);
    // Twice 50 MiB take 42 s at 20 Mbit/s.
    world.submit_with(
        last_task(),
        Needs {
            module_bytes: 50 << 20,
            wall_ms: 120_000,
            ..SIX_HOURS
        },
    );
    world.vote(world.running[0], lie(0));
    world.later(1_001);
    world.referee(Some(truth()));
    world.later(40_000);
    assert_eq!(world.running.len(), 1);
    world.later(2_000);
    assert_eq!(world.running.len(), 2);
}

#[test]
fn voters_that_answer_at_once_do_not_escape_the_last_seat() {
    let mut world = World::defended();
    world.join_capable((1..=3).map(newcomer), 1);
    world.submit_with(job(1), SIX_HOURS);
    world.vote(world.running[0], lie(0));
    world.vote(world.running[0], lie(0));
    world.compute_for(60);
    world.vote(world.running[0], truth());
    assert!(world.decisions().is_empty() && world.asked().is_some());
}

#[test]
fn a_first_vote_that_comes_at_once_does_not_make_the_drawn_seat_late() {
    let mut world = World::with(SchedulerConfig {
        tail: true,
        ..SchedulerConfig::default()
    });
    world.join_capable((1..=3).map(newcomer), 1);
    world.submit_with(last_task(), SIX_HOURS);
    world.vote(world.running[0], lie(0));
    let drawn = world.running[0];
    world.compute_for(120);
    assert_eq!(world.running, [drawn]);
    assert!(world.decisions().is_empty());
}

#[test]
fn one_long_run_doubles_the_quota_of_a_newcomer() {
    for (minutes, quota) in [(1, 1), (20, 2)] {
        let mut world = with(Defences {
            reputation: true,
            ..Defences::default()
        });
        world.join_capable([newcomer(1), node(2)], 1);
        world.submit_with(job(1), SIX_HOURS);
        for _ in 0..2 {
            world.compute_for(minutes);
            world.vote(world.running[0], truth());
        }
        world.commit(0);
        assert_eq!(world.scheduler.quota(NodeId(1)), Some(quota));
    }
}

#[test]
fn the_referee_runs_one_long_task_and_one_other_at_a_time() {
    let mut world = with(Defences {
        referee: true,
        ..Defences::default()
    });
    for (id, needs, nodes) in [(JOB, SIX_HOURS, 0..30), (OTHER, Needs::default(), 30..60)] {
        world.join_capable(nodes.map(node), 1);
        world.submit_with(
            JobPlan {
                id,
                referee: true,
                ..job(2)
            },
            needs,
        );
        world.work(|node, _| lie(node.0));
        assert_eq!(world.scheduler.open_cases(id), 2);
    }
    let asked = world.take().into_iter().filter_map(|effect| match effect {
        Effect::Referee { job, .. } => Some(job),
        _ => None,
    });
    assert_eq!(asked.collect::<Vec<_>>(), [JOB, OTHER]);
}
