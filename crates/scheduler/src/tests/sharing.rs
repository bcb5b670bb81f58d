//! Submitters share the volunteers: the load of one key does not delay the jobs of another.

use super::world::{JOB, World, job, newcomer, node, truth};
use crate::{Event, JobPlan, NodeId};
use shared::ids::{JobId, SubmitterKey, UnixMs};
use std::collections::BTreeMap;

const STEP_MS: u64 = 50;
/// Seats that a node with one slot takes.
const WINDOW: usize = 3;

/// Three nodes with one slot each, which run their seats in order. Only the tasks of [`JOB`] take
/// time.
struct Busy {
    world: World,
    run_ms: u64,
    /// When each node began its oldest seat.
    began: BTreeMap<NodeId, UnixMs>,
}

impl Busy {
    fn new(seed: u8, run_ms: u64) -> Self {
        let mut world = World::seeded(crate::SchedulerConfig::default(), [seed; 32]);
        world.join((1..=3).map(newcomer), 3);
        world.submit(JobPlan {
            wall_ms: 60_000,
            ..job(10_000)
        });

        let began = BTreeMap::new();
        let mut busy = Self {
            world,
            run_ms,
            began,
        };
        busy.run_for(run_ms * (10 + u64::from(seed)));
        busy
    }

    fn run_for(&mut self, ms: u64) {
        for _ in 0..ms / STEP_MS {
            self.world.later(STEP_MS);
            for number in 1..=3 {
                self.finish_runs(NodeId(number));
            }
        }
    }

    fn finish_runs(&mut self, node: NodeId) {
        let world = &mut self.world;
        while let Some(at) = world.running.iter().copied().find(|at| at.0 == node) {
            let began = *self.began.entry(node).or_insert(world.now);
            if at.1.job == JOB && world.now.since(began) < self.run_ms {
                return;
            }

            self.began.remove(&node);
            world.vote(at, truth());
            let held = world.running.iter().filter(|at| at.0 == node).count();
            world.slots(node, u16::try_from(WINDOW - held).unwrap());
        }
    }

    /// How long another key's job of one task takes.
    fn tiny_job_ms(&mut self, number: u8) -> u64 {
        let id = JobId([number; 32]);
        let posted = self.world.now;
        self.world.submit(JobPlan {
            id,
            submitter_key: SubmitterKey([2; 32]),
            ..job(1)
        });

        while self.world.scheduler.job_counts(id).unwrap().voted == 0 {
            assert!(self.world.now.since(posted) < 100 * self.run_ms);
            self.run_for(STEP_MS);
        }
        self.world.tell(Event::JobEnded { job: id });
        self.world.now.since(posted)
    }
}

#[test]
fn a_tiny_job_waits_for_two_slow_runs_of_another_key_once_the_nodes_queues_are_empty() {
    const RUN_MS: u64 = 3000;

    for seed in 0..5 {
        let mut busy = Busy::new(seed, RUN_MS);
        let first_ms = busy.tiny_job_ms(2);
        assert!(first_ms <= 4 * RUN_MS + 2 * STEP_MS, "{first_ms} ms");

        for number in 3..8 {
            busy.run_for(RUN_MS + 350 * u64::from(number));
            let ms = busy.tiny_job_ms(number);
            assert!(ms <= 2 * RUN_MS + 2 * STEP_MS, "{ms} ms");
        }
    }
}

#[test]
fn a_tiny_job_passes_the_drawn_seats_of_another_key_whose_quick_runs_fill_the_nodes_queues() {
    const RUN_MS: u64 = 400;

    for seed in 0..5 {
        let mut busy = Busy::new(seed, RUN_MS);
        for number in 2..8 {
            busy.run_for(5 * RUN_MS);
            let ms = busy.tiny_job_ms(number);
            assert!(ms <= 2 * WINDOW as u64 * RUN_MS, "{ms} ms");
        }
    }
}

#[test]
fn a_key_that_is_held_opens_no_tasks_and_other_keys_go_on() {
    let mut world = World::new();
    world.join((1..=3).map(node), 3);
    let key = SubmitterKey([1; 32]);
    let runs = |world: &World, id| world.running.iter().any(|(_, seat)| seat.job == id);

    world.tell(Event::KeyHeld { key, held: true });
    world.submit(job(5));
    let other = JobId([2; 32]);
    world.submit(JobPlan {
        id: other,
        submitter_key: SubmitterKey([2; 32]),
        ..job(1)
    });
    assert_eq!((runs(&world, JOB), runs(&world, other)), (false, true));

    world.tell(Event::KeyHeld { key, held: false });
    assert!(runs(&world, JOB));
}
