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
mod logging;
mod outages;
mod policies;
mod reference;
mod seen;
mod world;

use scheduler::Diversity;
use seen::EVERYTHING;
use std::collections::BTreeSet;
use world::World;

/// Seeds that have failed before, or that reach the rare case of a void certificate.
const KEPT: &[u64] = &[139, 141, 148, 380, 449];
/// Number of further seeds in each run of the test.
const SEEDS: u64 = 100;

fn run(seed: u64) -> World {
    println!("seed {seed}");
    play(World::new(seed))
}

fn play(mut world: World) -> World {
    wander(&mut world);
    world.finish();
    world
}

/// Brings a world into a random state.
fn wander(world: &mut World) {
    if world.chance.percent(30) {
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
}

fn run_few(seed: u64) {
    println!("seed {seed}");
    let mut world = World::of_few(seed);
    for _ in 0..200 {
        world.bad_day();
    }
    world.quiet_days();
}

#[test]
fn whatever_happens_every_verdict_follows_from_the_votes_and_every_task_is_decided_in_the_end() {
    let mut seen = BTreeSet::new();
    for seed in KEPT.iter().copied().chain(0..SEEDS) {
        seen.extend(run(seed).seen);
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
        let mut world = World::new(seed);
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
        let mut world = World::new(seed);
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
fn a_job_ends_whatever_leaves_and_returns_while_a_majority_of_honest_volunteers_is_there() {
    for seed in 0..3 * SEEDS {
        run_few(seed);
    }
}

/// Runs may have taken up to the limit of 10 s before, so the bound is 60 task lengths. It holds for
/// up to five jobs with their disputes and rounds, even if mute nodes outnumber the honest ones.
#[test]
fn from_any_state_every_job_ends_within_ten_minutes_once_honest_nodes_stay_beside_mute_ones() {
    for seed in 0..SEEDS / 4 {
        println!("seed {seed}");
        let mut world = World::configured(seed, |config| {
            config.hold_factor = u32::MAX; // only the clock can replace a mute node
            config.tail = true;
            config.defences.referee = true;
        });
        wander(&mut world);
        assert!(world.finishes_beside_mute_nodes(600));
    }
}

#[test]
fn all_ways_of_diversity_the_tail_and_the_defences_are_part_of_the_model() {
    let configs: Vec<_> = (0..SEEDS)
        .map(|seed| World::new(seed).config().clone())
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
