//! Hostile policies: what happens in a job with a policy program changes nothing outside it,
//! unless the referee confirms an error.

use super::world::{JOB, World, job, key, lie, node, program_job, truth};
use crate::{Defences, Effect, Event, JobPlan, NeededFiles, Needs, NodeFact, SchedulerConfig};
use shared::ids::{Digest, UnixMs};
use shared::selection::Weights;
use shared::volunteer::protocol::UnableReason;

fn defended(shadows: u16) -> World {
    World::with(SchedulerConfig {
        defences: Defences {
            shadows,
            audits: 0,
            ..Defences::FULL
        },
        tail: true,
        ..SchedulerConfig::default()
    })
}

fn everyone() -> Weights {
    Weights::from_fn(|_| 1)
}

/// Whether a reputation has changed since the effects were last taken.
fn has_judged(world: &mut World) -> bool {
    let is_judged = |effect: &Effect| matches!(effect, Effect::Reputation { .. });
    world.take().iter().any(is_judged)
}

fn wrong_votes(world: &World, node: u64) -> u32 {
    world.scheduler.reputation(&key(node)).unwrap().votes().1
}

/// The seat that a node holds gets a lie, and the other seats the truth.
fn dissent(world: &mut World, liar: u64) {
    let mut running = world.running.iter().copied();
    let at = running.find(|(node, _)| node.0 == liar).unwrap();
    world.vote(at, lie(0));
    world.work(|_, _| truth());
}

#[test]
fn votes_and_extra_seats_earn_credit_but_no_record() {
    for (plan, earns_record) in [(job(12), true), (program_job(12), false)] {
        let mut world = defended(1000);
        world.join((1..=4).map(node), 1);
        world.submit_weighted(plan, everyone());
        world.work(|_, _| truth());
        for task in 0..12 {
            world.commit(task);
        }
        assert!(world.scheduler.counters().check_runs > 0);
        let credit = NodeFact::Accepted { credit: 7 };
        assert!(world.facts(1).contains(&&credit));
        assert_eq!(world.scheduler.job_speed(JOB).is_some(), earns_record);
        assert_eq!(has_judged(&mut world), earns_record);
    }
}

#[test]
fn a_late_vote_earns_credit_but_no_record() {
    let mut world = defended(0);
    world.join((1..=3).map(node), 1);
    world.submit_weighted(program_job(1), everyone());
    let late = world.replace_late_run(truth());
    world.commit(0);
    world.send_vote(late, truth());
    assert_eq!(world.scheduler.counters().late_votes, 1);
    assert!(!has_judged(&mut world));
}

#[test]
fn a_lost_vote_costs_a_pause_and_a_ban_only_when_the_referee_confirms_the_error() {
    for truth in [None, Some(truth())] {
        let mut world = defended(0);
        world.join((1..=3).map(node), 1);
        world.submit_weighted(program_job(1), everyone());
        let liar = world.running[0].0.0;
        dissent(&mut world, liar);
        assert_eq!(wrong_votes(&world, liar), 0);
        world.referee(truth);
        world.commit(0);
        let is_confirmed = truth.is_some();
        assert_eq!(wrong_votes(&world, liar), u32::from(is_confirmed));
        assert_eq!(world.liars().contains(&key(liar)), is_confirmed);
        let is_shown = world.facts(liar).contains(&&NodeFact::Outvoted);
        assert_eq!(is_shown, is_confirmed);
    }
}

#[test]
fn nodes_that_accomplices_outvote_lose_nothing_and_get_no_other_penalty_back() {
    let mut world = defended(0);
    let mut penalised = node(1);
    penalised.reputation.wrong(UnixMs(0));
    world.join([penalised, node(2), node(3)], 1);
    let plan = JobPlan {
        trust: 5,
        ..program_job(1)
    };
    world.submit_weighted(plan, everyone());
    world.join([node(4), node(5)], 1);
    world.work(|node, _| if node.0 <= 2 { truth() } else { lie(0) });
    let state = |world: &World| {
        let pairs = world.scheduler.pairs().count();
        (wrong_votes(world, 1), wrong_votes(world, 2), pairs)
    };
    assert_eq!(state(&world), (1, 0, 0));
    world.referee(Some(truth()));
    assert_eq!(state(&world), (1, 0, 3));
    assert_eq!(world.liars(), [key(3), key(4), key(5)]);
}

#[test]
fn a_timeout_costs_no_quota_but_invalid_and_double_votes_cost_what_they_always_do() {
    let mut world = defended(0);
    world.join((1..=3).map(node), 1);
    world.submit_weighted(program_job(30), everyone());
    let [slow, invalid, double] = [0, 1, 2].map(|at| world.running[at]);
    world.tell(Event::Unable {
        node: slow.0,
        nonce: slow.1.nonce,
        reason: UnableReason::WallClock,
    });
    assert!(!has_judged(&mut world));
    let (node, nonce) = (invalid.0, invalid.1.nonce);
    world.tell(Event::InvalidVote { node, nonce });
    assert_eq!(wrong_votes(&world, node.0), 1);
    world.vote(double, truth());
    world.send_vote(double, lie(0));
    let reputation = world.scheduler.reputation(&key(double.0.0)).unwrap();
    assert!(reputation.is_banned(world.now));
}

#[test]
fn a_vote_under_a_policy_program_backs_no_claim_to_hold_files() {
    let list = Digest([7; 32]);
    let bytes = 1 << 20;
    let needs = Needs {
        files: Some(NeededFiles { list, bytes }),
        ..Needs::default()
    };
    for (plan, is_backed) in [(job(1), true), (program_job(1), false)] {
        let mut world = World::new();
        world.join_capable((1..=2).map(node), 1);
        world.submit_with(plan, needs);
        let weights = Some(everyone());
        world.tell(Event::PolicyRun { job: JOB, weights });
        world.work(|_, _| truth());
        world.commit(0);
        assert_eq!(world.decisions().len(), 1);
        let voters = &world.scheduler.roster.file_voters;
        assert_eq!(voters.contains(list, crate::index::NodeIndex(0)), is_backed);
    }
}
