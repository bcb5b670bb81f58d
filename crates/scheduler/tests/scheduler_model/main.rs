//! Model test of the scheduler: checks each step of a random run against a small reference. A run
//! has submits, joins, leaves, lies, late and double votes, missing outputs, disputes, checks and
//! crashes. A failing run prints its seed: add it to `KEPT`.

#![expect(
    clippy::unwrap_used,
    clippy::indexing_slicing,
    reason = "a model that finds something missing has found a fault"
)]

mod capacities;
mod chance;
mod doubts;
mod ends;
mod judging;
mod outages;
mod policies;
mod reference;
mod seen;
mod world;

use scheduler::{Diversity, Release};
use seen::EVERYTHING;
use shared::ids::Digest;
use std::collections::BTreeSet;
use world::World;

/// Seeds that have failed before.
const KEPT: &[u64] = &[449];
/// Number of further seeds in each run of the test.
const SEEDS: u64 = 100;
/// Hash of the schedules of the first seeds in version 0.2.0. If it changes, the event logs of that
/// version no longer replay.
const SCHEDULES: &str = "9c5326327bba5a518865af8d921a292cac323f6e610db303a3adf6708f15b819";

fn run(seed: u64, release: Option<Release>) -> World {
    println!("seed {seed}");
    play(World::new(seed, release))
}

fn play(mut world: World) -> World {
    if world.config.release.is_none() && world.chance.percent(30) {
        world.crowded_day();
    }
    if world.has_honest_nodes {
        for _ in 0..10 {
            world.join_random();
        }
    }
    for _ in 0..400 {
        world.step();
    }
    world.finish();
    world
}

fn run_few(seed: u64, release: Option<Release>) -> World {
    println!("seed {seed}");
    let mut world = World::of_few(seed, release);
    for _ in 0..200 {
        world.bad_day();
    }
    world.quiet_days();
    world
}

#[test]
fn whatever_happens_every_verdict_follows_from_the_votes_and_every_task_is_decided_in_the_end() {
    let mut seen = BTreeSet::new();
    for seed in KEPT.iter().copied().chain(0..SEEDS) {
        seen.extend(run(seed, None).seen);
    }
    assert_eq!(
        seen,
        BTreeSet::from(EVERYTHING),
        "the model no longer reaches everything"
    );
}

#[test]
fn whatever_jobs_need_and_nodes_offer_nobody_gets_a_seat_that_it_cannot_take() {
    let mut seen = BTreeSet::new();
    for seed in 0..SEEDS / 3 {
        println!("seed {seed}");
        let mut world = World::new(seed, None);
        world.capacities.are_used = true;
        seen.extend(play(world).seen);
    }
    for reached in ["released node", "files held", "long check", "lie"] {
        assert!(
            seen.contains(reached),
            "the model no longer reaches: {reached}"
        );
    }
}

#[test]
fn whatever_policy_programs_admit_the_rules_hold_and_only_the_referee_lets_them_judge_a_node() {
    let mut seen = BTreeSet::new();
    for seed in 0..SEEDS / 3 {
        println!("seed {seed}");
        let mut world = World::new(seed, None);
        world.policies.are_used = true;
        seen.extend(play(world).seen);
    }
    for reached in ["weighted seat", "weighted check", "weighted dissent"] {
        assert!(
            seen.contains(reached),
            "the model no longer reaches: {reached}"
        );
    }
}

#[test]
fn the_same_seeds_give_the_schedules_of_the_release() {
    let schedules = (0..20).flat_map(|seed| {
        [
            run(seed, Some(Release::V0_2)),
            run_few(seed, Some(Release::V0_2)),
        ]
    });
    let schedules: Vec<u8> = schedules.flat_map(|world| world.schedule()).collect();
    assert_eq!(Digest::of(&schedules).to_string(), SCHEDULES);
}

#[test]
fn a_job_ends_whatever_leaves_and_returns_while_a_majority_of_honest_volunteers_is_there() {
    for seed in 0..3 * SEEDS {
        run_few(seed, None);
    }
}

#[test]
fn all_ways_of_diversity_the_tail_and_the_defences_are_part_of_the_model() {
    let configs: Vec<_> = (0..SEEDS)
        .map(|seed| World::new(seed, None).config().clone())
        .collect();
    for diversity in [Diversity::Strict, Diversity::Auto, Diversity::Off] {
        assert!(configs.iter().any(|config| config.diversity == diversity));
    }
    assert!(configs.iter().any(|config| config.tail) && configs.iter().any(|config| !config.tail));
    for referee in [true, false] {
        let with_shadows = configs.iter().filter(|config| config.defences.shadows > 0);
        let mut with_reputation = with_shadows.filter(|config| config.defences.reputation);
        assert!(with_reputation.any(|config| config.defences.referee == referee));
    }
}
