//! Policy programs: which nodes their weights admit and prefer.

use super::replay::replayed_effects;
use super::world::{JOB, World, job, key, lie, newcomer, node, program_job, truth};
use crate::{
    Decision, Defences, Diversity, Effect, Event, JobPlan, Network, NodeId, NodeInfo, Reputation,
    SchedulerConfig,
};
use shared::api::jobs::{PolicyWait, WaitingReason};
use shared::api::programs::PolicyReach;
use shared::ids::{SubmitterKey, UnixMs};
use shared::selection::{Engine, Facts, Speed, Weights};
use shared::vote::cert::Relaxed;
use shared::vote::outcome::Outcome;

fn browser(info: NodeInfo) -> NodeInfo {
    NodeInfo {
        engines: 0b100,
        ..info
    }
}

fn only(is_admitted: impl Fn(Facts) -> bool) -> Weights {
    Weights::from_fn(|facts| u16::from(is_admitted(facts)))
}

fn no_browsers() -> Weights {
    only(|facts| facts.engine != Engine::V8)
}

/// Number of connected nodes that have such facts.
fn count(world: &World, has: impl Fn(Facts) -> bool) -> u32 {
    let submitter = SubmitterKey([9; 32]);
    world.scheduler.policy_reach(&only(has), submitter).admitted
}

fn assert_waits(world: &World, eligible: u32, policy: PolicyWait) {
    let reason = WaitingReason::TooFewVolunteers {
        eligible,
        needed: 2,
        lacking: None,
        timed_out: false,
        policy: Some(policy),
        has_lone_votes: false,
    };
    assert_eq!(world.scheduler.waiting_reason(JOB), Some(reason));
}

#[test]
fn a_job_says_that_its_policy_is_starting_has_failed_or_excludes_volunteers() {
    let mut world = World::new();
    world.join([node(1), browser(node(2)), browser(node(3))], 1);
    world.submit(program_job(1));
    assert_waits(&world, 0, PolicyWait::Starting);
    let run = |weights| Event::PolicyRun { job: JOB, weights };
    world.tell(run(None));
    assert_waits(&world, 0, PolicyWait::Failed);
    world.tell(run(Some(no_browsers())));
    assert_waits(&world, 1, PolicyWait::Excludes { volunteers: 2 });
    world.tell(run(None));
    world.leave(3);
    assert_waits(&world, 1, PolicyWait::Excludes { volunteers: 1 });
    assert!(world.running.is_empty());
    world.join([node(4)], 1);
    assert_eq!(world.running.len(), 2);
}

#[test]
fn the_weight_0_excludes_from_lots_checks_and_late_seats_too() {
    let (mut check_runs, mut late_runs) = (0, 0);
    // Seats begin together among trusted nodes, and are drawn among newcomers.
    let kinds: [fn(u64) -> NodeInfo; 2] = [node, newcomer];
    for kind in kinds {
        let mut world = World::with(SchedulerConfig {
            defences: Defences {
                shadows: 300,
                audits: 300,
                ..Defences::default()
            },
            tail: true,
            ..SchedulerConfig::default()
        });
        world.join((1..=7).map(kind), 3);
        world.join((8..=30).map(kind).map(browser), 3);
        world.submit_weighted(program_job(30), no_browsers());
        for _ in 0..200 {
            assert!(world.running.iter().all(|(node, _)| node.0 <= 7));
            if let Some(at) = world.running.first().copied() {
                world.vote(at, if at.0 == NodeId(1) { lie(0) } else { truth() });
                world.slots(at.0, 3);
            }
            world.later(100);
        }
        assert!(world.decisions().len() > 20);
        check_runs += world.scheduler.counters().check_runs;
        late_runs += world.scheduler.counters().late_runs;
    }
    assert!(check_runs > 0 && late_runs > 0);
}

#[test]
fn weights_decide_among_free_nodes() {
    let weights = Weights::from_fn(|facts| if facts.engine == Engine::V8 { 1 } else { 9 });
    let native_seats = |seed: u8| {
        let mut world = World::seeded(SchedulerConfig::default(), [seed; 32]);
        world.join((1..=4).map(node), 1);
        world.join((5..=8).map(node).map(browser), 1);
        world.submit_weighted(program_job(1), weights.clone());
        world.running.iter().filter(|(node, _)| node.0 <= 4).count()
    };
    // 128 seats are drawn with weights of 36 to 4, then 27 to 4 or 36 to 3. This gives 114 with a
    // standard deviation of 4.
    let seats: usize = (0..64).map(native_seats).sum();
    assert!((100..=126).contains(&seats), "{seats}");
}

#[test]
fn no_weight_lifts_the_rules_on_owners_networks_and_newcomers() {
    let mut world = World::with(SchedulerConfig {
        diversity: Diversity::Strict,
        ..SchedulerConfig::default()
    });
    let own = NodeInfo {
        owners: vec![SubmitterKey([1; 32])],
        ..newcomer(9)
    };
    let neighbours = (3..=6_u64).map(|number| NodeInfo {
        network: Network((number % 3).to_be_bytes()),
        ..newcomer(number)
    });
    world.join([node(1), node(2), own].into_iter().chain(neighbours), 1);
    let weights = Weights::from_fn(|facts| if facts.proven { 1 } else { u16::MAX });
    world.submit_weighted(program_job(20), weights);
    world.work(|_, _| truth());
    assert_eq!(world.decisions().len(), 20);
    let is_regular = |decision: &Decision| match decision {
        Decision::Accepted(accepted) => accepted.relaxed == Relaxed::NONE,
        Decision::Failed(_) => false,
    };
    assert!(world.decisions().into_iter().all(is_regular));
    assert!(world.facts(9).is_empty());
}

#[test]
fn newcomers_that_answer_at_once_decide_few_tasks_under_a_policy_program() {
    let mut world = World::new();
    let slow = (1..=8).map(|number| NodeInfo {
        slots: 8,
        ..newcomer(number)
    });
    world.join(slow, 8);
    world.submit_weighted(program_job(200), only(|_| true));
    world.join([newcomer(9), newcomer(10)], 1);
    while let Some(at) = world.running.iter().copied().find(|(node, _)| node.0 > 8) {
        world.vote(at, lie(0));
        world.slots(at.0, 1);
    }
    assert!(world.decisions().len() < 20, "{}", world.decisions().len());
}

#[test]
fn a_few_admitted_nodes_among_thousands_are_found_at_once() {
    let mut world = World::new();
    world.join((1..=3000).map(node).map(browser), 1);
    world.join([node(3001), node(3002), newcomer(3003)], 1);
    let weights = only(|facts| facts.proven && facts.engine != Engine::V8);
    world.submit_weighted(program_job(5), weights);
    assert_eq!(world.running.len(), 2);
    let (key, reputation) = (key(3003), Reputation::trusted());
    world.tell(Event::SetReputation { key, reputation });
    assert_eq!(world.running.len(), 3);
}

#[test]
fn a_job_counts_its_nodes_again_when_their_proof_changes() {
    let mut world = World::new();
    world.join([node(1), newcomer(2), newcomer(3)], 1);
    world.submit_weighted(program_job(5), only(|facts| facts.proven));
    assert_waits(&world, 1, PolicyWait::Excludes { volunteers: 2 });
    let set = |reputation| Event::SetReputation {
        key: key(2),
        reputation,
    };
    world.tell(set(Reputation::trusted()));
    assert_eq!(world.running.len(), 2);
    world.tell(set(Reputation::default()));
    assert_waits(&world, 1, PolicyWait::Excludes { volunteers: 2 });
}

/// Nodes 1 and 2 run the only task of a job. Node 1 is ten times as fast.
fn race(world: &mut World, plan: JobPlan) {
    world.submit_weighted(plan, only(|_| true));
    let mut running = world.running.clone();
    running.sort_by_key(|(node, _)| *node);
    for (at, ms) in running.into_iter().zip([100, 900]) {
        world.later(ms);
        world.vote(at, Outcome::ok(&[], 1_000_000));
        world.slots(at.0, 1);
    }
    world.commit(0);
    world.tell(Event::JobEnded { job: JOB });
}

#[test]
fn record_and_speed_are_learnt_only_in_jobs_without_a_policy_program() {
    let mut world = World::with(SchedulerConfig {
        defences: Defences {
            reputation: true,
            ..Defences::default()
        },
        ..SchedulerConfig::default()
    });
    world.join([node(1), browser(node(2))], 1);
    let is_blank = |facts: Facts| facts.streak == 0 && facts.speed == Speed::Unknown;
    for _ in 0..20 {
        race(&mut world, program_job(1));
    }
    assert_eq!(count(&world, is_blank), 2);
    for _ in 0..20 {
        race(&mut world, job(1));
    }
    for expected in [(Engine::Wasmi, Speed::Fast), (Engine::V8, Speed::Slow)] {
        let has = |facts: Facts| facts.streak == 1 && (facts.engine, facts.speed) == expected;
        assert_eq!(count(&world, has), 1, "{expected:?}");
    }
}

#[test]
fn a_policy_sees_the_engine_and_memory_of_a_node() {
    for (engines, engine) in [
        (0b1, Engine::Wasmi),
        (0b10, Engine::Wasmtime),
        (0b11, Engine::Wasmtime),
        (0b100, Engine::V8),
        (0b1000, Engine::SpiderMonkey),
        (0b1_0000, Engine::JavaScriptCore),
        (0b101, Engine::Unknown),
        (u8::MAX, Engine::Unknown),
    ] {
        let mut world = World::new();
        let info = NodeInfo {
            engines,
            memory_pages: 9000,
            ..node(1)
        };
        world.join([info], 1);
        let has = |facts: Facts| facts.engine == engine && facts.memory_pages == 8192;
        assert_eq!(count(&world, has), 1, "{engine:?}");
    }
}

#[test]
fn the_reach_of_a_policy_leaves_out_own_and_resting_nodes() {
    let mut world = World::with(SchedulerConfig::for_deployment(Diversity::Auto));
    let submitter = SubmitterKey([1; 32]);
    let own = NodeInfo {
        owners: vec![submitter],
        ..node(1)
    };
    let mut resting = node(2);
    resting.reputation.wrong(world.now);
    world.join([own, resting, node(3), browser(node(4))], 1);
    let reach = world.scheduler.policy_reach(&no_browsers(), submitter);
    let PolicyReach {
        connected,
        admitted,
    } = reach;
    assert_eq!((connected, admitted), (2, 1));
}

#[test]
fn a_log_with_the_weights_of_a_policy_replays() {
    let mut events = vec![Event::JobAdded(program_job(5))];
    for info in [node(1), node(2), browser(node(3))] {
        let node = info.id;
        events.extend([Event::NodeJoined(info), Event::Slots { node, free: 1 }]);
    }
    let runs = [None, Some(no_browsers())];
    events.extend(runs.map(|weights| Event::PolicyRun { job: JOB, weights }));
    let effects = replayed_effects(SchedulerConfig::default(), UnixMs(1), events);
    let is_seat = |effect: &&Effect| matches!(effect, Effect::Assign { .. });
    assert_eq!(effects.iter().filter(is_seat).count(), 2);
}
