//! The clock: nodes that are frozen, mute, slow or too quick, in a world where runs take time.

use super::long_tasks::SIX_HOURS;
use super::world::{JOB, World, finished, job, key, lie, newcomer, node, proven, sealed, truth};
use crate::{
    CaseId, Check, Decision, Diversity, Effect, Event, JobPlan, Needs, NodeId, NodeInfo,
    SchedulerConfig,
};
use shared::ids::{SeatNonce, UnixMs};
use std::collections::HashMap;

const STEP_MS: u64 = 100;
const WINDOW: u16 = 3;
const WALL_LIMITS_MS: [u32; 3] = [30_000, 600_000, 36_000_000];

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Kind {
    /// It needs this many times as long as the referee.
    Honest(u64),
    /// It sends nothing.
    Frozen,
    /// It renews its leases and takes seats, but never votes.
    Mute,
    /// It lies at once.
    Quick,
}

const USUAL: Kind = Kind::Honest(1);

/// Nodes with one slot, a referee, and one job.
struct Room {
    world: World,
    kinds: Vec<Kind>,
    /// Time of each task on the referee.
    task_ms: fn(u32) -> u64,
    begun: HashMap<SeatNonce, UnixMs>,
    rulings: Vec<(UnixMs, CaseId)>,
    runs: u32,
    questions: u32,
    /// The nodes whose runs were cancelled.
    cancelled: Vec<NodeId>,
}

impl Room {
    fn new(seed: u8, kinds: &[Kind], task_ms: fn(u32) -> u64) -> Self {
        let config = SchedulerConfig::for_deployment(Diversity::Auto);
        Self::with(World::seeded(config, [seed; 32]), newcomer, kinds, task_ms)
    }

    fn with(
        mut world: World,
        info: fn(u64) -> NodeInfo,
        kinds: &[Kind],
        task_ms: fn(u32) -> u64,
    ) -> Self {
        world.join_capable((0..).take(kinds.len()).map(info), WINDOW);
        Self {
            world,
            kinds: kinds.to_vec(),
            task_ms,
            begun: HashMap::new(),
            rulings: Vec::new(),
            runs: 0,
            questions: 0,
            cancelled: Vec::new(),
        }
    }

    /// Returns the time until all tasks are decided, or ten minutes.
    fn run(&mut self, tasks: u32, wall_ms: u32) -> u64 {
        let began = self.world.now;
        let needs = Needs {
            wall_ms,
            ..Needs::default()
        };
        self.world.submit_with(
            JobPlan {
                wall_ms,
                ..job(tasks)
            },
            needs,
        );
        let is_done = |world: &World| world.scheduler.job_counts(JOB).unwrap().accepted == tasks;
        while !is_done(&self.world) && self.world.now.since(began) < 600_000 {
            for (number, kind) in (0..).zip(self.kinds.clone()) {
                self.step(NodeId(number), kind);
            }
            self.carry_out_effects();
            self.world.later(STEP_MS);
        }
        self.world.now.since(began)
    }

    fn step(&mut self, node: NodeId, kind: Kind) {
        let held = |world: &World| {
            world
                .running
                .iter()
                .filter(|at| at.0 == node)
                .copied()
                .collect::<Vec<_>>()
        };
        if let Some(&at) = held(&self.world).first() {
            let begun = *self.begun.entry(at.1.nonce).or_insert(self.world.now);
            let ran_ms = self.world.now.since(begun);
            match kind {
                Kind::Honest(pace) if ran_ms >= pace * (self.task_ms)(at.1.task) => {
                    self.world.vote(at, truth());
                }
                Kind::Quick => self.world.vote(at, lie(0)),
                _ => {}
            }
        }
        if kind != Kind::Frozen {
            let running: Vec<_> = held(&self.world).iter().map(|at| at.1.nonce).collect();
            let free = WINDOW - u16::try_from(running.len()).unwrap();
            self.world.tell(Event::Alive { node, running });
            self.world.slots(node, free);
        }
    }

    fn carry_out_effects(&mut self) {
        let now = self.world.now;
        for effect in self.world.take() {
            match effect {
                Effect::Assign { .. } => self.runs += 1,
                Effect::Cancel { node, .. } => self.cancelled.push(node),
                Effect::Referee { task, case, .. } => {
                    self.questions += 1;
                    self.rulings.push((now.plus((self.task_ms)(task)), case));
                }
                Effect::Decided(Decision::Accepted(accepted)) => {
                    self.world.commit(accepted.task);
                }
                Effect::Void(void) => self.world.tell(Event::Voided {
                    job: JOB,
                    task: void.task,
                }),
                _ => {}
            }
        }
        for (_, case) in self.rulings.extract_if(.., |(at, _)| *at <= now) {
            self.world.answer(case, Some(truth()));
        }
    }
}

#[test]
fn a_frozen_or_mute_node_among_four_delays_tiny_tasks_by_seconds_whatever_the_wall_limit() {
    for seed in 0..6 {
        for kind in [Kind::Frozen, Kind::Mute] {
            for wall_ms in WALL_LIMITS_MS {
                for tasks in [1, 10, 30] {
                    let ms =
                        Room::new(seed, &[kind, USUAL, USUAL, USUAL], |_| 100).run(tasks, wall_ms);
                    assert!(
                        ms <= 10_000,
                        "{ms} ms: seed {seed}, {kind:?}, {tasks} tasks, limit {wall_ms}"
                    );
                }
            }
        }
    }
}

#[test]
fn a_frozen_mute_or_slow_node_delays_longer_tasks_by_a_few_of_their_lengths() {
    for seed in 0..3 {
        for info in [newcomer, node] {
            let run = |kinds: &[Kind]| {
                let config = SchedulerConfig::for_deployment(Diversity::Auto);
                Room::with(World::seeded(config, [seed; 32]), info, kinds, |_| 5_000)
                    .run(30, 100_000)
            };
            let without = run(&[USUAL; 3]);
            for kind in [Kind::Frozen, Kind::Mute, Kind::Honest(19)] {
                let with = run(&[kind, USUAL, USUAL, USUAL]);
                assert!(
                    with <= without + 8 * 5_000,
                    "seed {seed}, {kind:?}: {with} ms against {without}"
                );
            }
        }
    }
}

#[test]
fn a_majority_suffices_if_nobody_can_take_the_late_third_seat_of_a_small_job() {
    for seed in 0..6 {
        let ms = Room::new(seed, &[Kind::Mute, USUAL, USUAL], |_| 100).run(1, 600_000);
        assert!(ms <= 10_000, "seed {seed}: {ms} ms");
    }
}

#[test]
fn quick_liars_cannot_make_the_only_honest_node_late() {
    for seed in 0..6 {
        for tasks in [10, 200] {
            let kinds = [Kind::Honest(4), Kind::Quick, Kind::Quick, Kind::Quick];
            let mut room = Room::new(seed, &kinds, |_| 5_000);
            room.run(tasks, 60_000);
            let is_banned = |number| room.world.scheduler.banned_until(&key(number)).is_some();
            assert!(
                (1..=3).any(is_banned),
                "seed {seed}, {tasks} tasks: its dissent came too late"
            );
        }
    }
}

#[test]
fn a_task_that_is_simply_long_keeps_its_first_run_and_gets_few_more() {
    for seed in 0..3 {
        let task_ms = |task| if task == 0 { 60_000 } else { 200 };
        let mut room = Room::new(seed, &[USUAL; 20], task_ms);
        let ms = room.run(20, 100_000);
        assert!(ms <= 2 * 60_000 + 5_000, "seed {seed}: {ms} ms");
        assert!(room.runs <= 2 * 20 + 12, "seed {seed}: {} runs", room.runs);
        assert_eq!(room.questions, 1);
    }
}

#[test]
fn a_job_of_long_tasks_has_only_one_run_more_before_its_first_vote() {
    let mut room = Room::new(1, &[USUAL; 45], |_| 20_000);
    room.run(20, 600_000);
    assert_eq!((room.runs, room.cancelled.len()), (2 * 20 + 1, 1));
}

#[test]
fn without_a_referee_the_clock_starts_after_the_wall_limit() {
    let mut config = SchedulerConfig::for_deployment(Diversity::Auto);
    config.defences.referee = false;
    let kinds = [Kind::Mute, USUAL, USUAL, USUAL];
    let ms = Room::with(World::with(config), newcomer, &kinds, |_| 100).run(10, 30_000);
    assert!((30_000..40_000).contains(&ms), "{ms} ms");
}

#[test]
fn a_late_run_and_its_replacement_never_confirm_each_other_and_both_are_saved() {
    for winner in [0, 1] {
        let mut world = World::with(SchedulerConfig::for_deployment(Diversity::Auto));
        world.join_capable((1..=2).map(newcomer), 1);
        world.submit_with(job(1), SIX_HOURS);
        world.later(5_001);
        let runs = world.running.clone();
        assert_eq!((runs.len(), runs[0].1.seat), (2, runs[1].1.seat));
        let saved = world.scheduler.take_unsaved().pop().unwrap().2.unwrap();
        assert_eq!(saved.seats.len(), 2);
        world.vote(runs[winner], lie(0));
        assert!(world.running.is_empty());
        world.send_vote(runs[1 - winner], lie(0));
        assert!(world.decisions().is_empty());
    }
}

#[test]
fn newcomers_begin_tasks_when_all_proven_nodes_are_mute() {
    for seed in 0..3 {
        let info = |number| match number {
            0 | 1 => proven(number),
            _ => newcomer(number),
        };
        let config = SchedulerConfig::for_deployment(Diversity::Auto);
        let kinds = [Kind::Mute, Kind::Mute, USUAL, USUAL, USUAL];
        let mut room = Room::with(World::seeded(config, [seed; 32]), info, &kinds, |_| 100);
        let ms = room.run(100, 30_000);
        assert!((30_000..60_000).contains(&ms), "seed {seed}: {ms} ms");
    }
}

/// Nodes 1 and 2 have signed all these tasks, and each needs one more vote.
fn checked(tasks: u32, missing: u8) -> World {
    let config = SchedulerConfig::for_deployment(Diversity::Auto);
    let mut world = World::with(config);
    world.join((1..=4).map(node), 1);
    world.submit(finished(tasks));
    let check = |task| Check {
        task,
        sealed: sealed(lie(0), &[1, 2]),
        missing,
    };
    let checks = (0..tasks).map(check).collect();
    world.tell(Event::Checks { job: JOB, checks });
    world
}

#[test]
fn a_round_does_not_wait_for_a_late_node_again_and_again() {
    let mut world = checked(500, 0);
    world.leave(4);
    for _ in 0..20 {
        world.later(1_000);
    }
    assert_eq!(world.scheduler.open_checks(JOB), 0);
}

#[test]
fn a_checker_that_was_outrun_still_contradicts_the_certificate() {
    let mut world = checked(1, 1);
    let late = world.running[0];
    world.later(5_001);
    world.vote(world.running[1], lie(0));
    world.send_vote(late, truth());
    let is_dissent = |effect: &Effect| matches!(effect, Effect::LateDissent { task: 0, .. });
    assert!(world.effects.iter().any(is_dissent));
}
