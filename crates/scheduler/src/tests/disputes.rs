//! Disputes: every dissent reaches the referee, and nothing that it puts in question is decided
//! before the ruling.

use super::world::{
    JOB, World, accepted, finished, job, key, last_task, lie, newcomer, node, sealed, signed, truth,
};
use crate::{
    Defences, Diversity, Effect, Event, JobPlan, NodeId, NodeInfo, Reputation, SchedulerConfig,
};
use shared::api::jobs::WaitingReason;
use shared::ids::{JobId, SubmitterKey, UnixMs};
use shared::vote::cert::Dissent;
use shared::vote::outcome::Outcome;

/// Nodes 1 and 2 run all tasks, and differ on task 0.
fn differing(tasks: u32) -> World {
    let mut world = World::defended();
    world.join(
        (1..=2).map(|number| NodeInfo {
            slots: 9,
            ..node(number)
        }),
        9,
    );
    world.submit(job(tasks));
    world.vote_as(1, 0, lie(0));
    world.vote_as(2, 0, truth());
    world
}

/// A new scheduler hears of a dispute about a result that nodes 1 and 2 have signed.
fn contradicted(outcome: Outcome, votes: Vec<Dissent>) -> World {
    let mut world = World::defended();
    world.join((1..=4).map(newcomer), 1);
    world.submit(finished(1));
    let sealed = Some(sealed(outcome, &[1, 2]));
    world.tell(Event::Dispute {
        job: JOB,
        task: 0,
        votes,
        sealed,
    });
    world
}

fn is_blameless(world: &World, number: u64) -> bool {
    let reputation = world.scheduler.reputation(&key(number)).unwrap();
    reputation.votes().1 == 0 && reputation.quota(world.now, 1) > 0
}

#[test]
fn one_honest_vote_stops_a_majority_of_liars_and_a_majority_must_still_sign() {
    let mut world = World::defended();
    world.join((1..=3).map(newcomer), 1);
    world.submit(job(1));
    world.work(|node, _| if node.0 == 3 { truth() } else { lie(0) });
    assert_eq!(world.disputed().len(), 3);
    assert!(world.decisions().is_empty() && world.liars().is_empty());
    world.later(500);
    assert_eq!(
        world.scheduler.waiting_reason(JOB),
        Some(WaitingReason::Referee { tasks: 1 })
    );
    world.referee(Some(truth()));
    assert_eq!(world.liars(), [key(1), key(2)]);
    assert_eq!(world.caught(), world.liars());
    assert!(world.decisions().is_empty() && !world.is_resolved(0));
    world.join([newcomer(4)], 1);
    world.vote_as(4, 0, truth());
    let accepted = accepted(&world.decisions());
    assert_eq!(
        (
            accepted.outcome,
            accepted.agree.len(),
            accepted.dissent.len()
        ),
        (truth(), 2, 0)
    );
    assert_eq!(world.scheduler.disputed_votes(JOB, 0).unwrap().0.len(), 4);
    assert!(world.is_resolved(0) && is_blameless(&world, 3));
}

#[test]
fn a_majority_that_needs_a_disputed_key_waits_for_the_ruling() {
    for (ruling, decided) in [(None, 1), (Some(truth()), 0)] {
        let mut world = differing(2);
        world.work(|_, _| truth());
        assert!(world.decisions().is_empty());
        world.referee(ruling);
        assert_eq!(
            world.decisions().len(),
            decided,
            "a caught key's vote does not count"
        );
        world.join([node(3)], 1);
        world.work(|_, _| truth());
        assert_eq!(world.decisions().len(), 2);
    }
}

#[test]
fn a_majority_of_other_keys_does_not_wait() {
    let mut world = differing(2);
    world.leave(1);
    world.leave(2);
    world.join((3..=4).map(node), 1);
    world.work(|_, _| truth());
    assert_eq!(accepted(&world.decisions()).task, 1);
}

#[test]
fn one_ruling_ends_all_disputes_in_which_only_that_liar_differs() {
    let mut world = differing(5);
    world.work(|node, _| if node.0 == 1 { lie(0) } else { truth() });
    assert_eq!(world.scheduler.open_cases(JOB), 5);
    world.referee(Some(truth()));
    assert_eq!(
        (world.scheduler.open_cases(JOB), world.questions().len()),
        (0, 1)
    );
    assert!((1..5).all(|task| world.is_resolved(task)));
}

#[test]
fn a_job_goes_on_while_the_referee_is_behind_and_no_dissent_is_dropped() {
    let mut world = World::defended();
    world.join((1..=3).map(newcomer), 1);
    world.later(1);
    world.submit(job(100));
    let say = |node: NodeId, _| lie(node.0);
    world.work(say);
    world.later(500);
    assert_eq!(
        world.scheduler.waiting_reason(JOB),
        Some(WaitingReason::Referee { tasks: 100 })
    );
    assert_eq!(world.scheduler.jobs_behind_referee(), 1);
    for _ in 0..200 {
        world.referee(None);
        world.later(500);
        world.work(say);
    }
    assert_eq!(
        (
            world.questions().len(),
            world.scheduler.jobs_behind_referee()
        ),
        (100, 0)
    );
}

#[test]
fn submitters_take_turns_at_the_referee_and_an_ended_job_frees_it() {
    let mut world = World::defended();
    for (number, submitter) in [(1, 1), (2, 1), (3, 2)] {
        let id = JobId([number; 32]);
        world.submit(JobPlan {
            id,
            submitter_key: SubmitterKey([submitter; 32]),
            ..finished(2)
        });
        for task in 0..2 {
            let sealed = Some(sealed(truth(), &[1, 2]));
            world.tell(Event::Dispute {
                job: id,
                task,
                votes: Vec::new(),
                sealed,
            });
        }
    }
    assert_eq!(world.questions(), [JOB]);
    world.tell(Event::JobEnded { job: JOB });
    for _ in 0..4 {
        world.referee(Some(truth()));
    }
    assert_eq!(
        world.questions(),
        [1, 3, 2, 3, 2].map(|number| JobId([number; 32]))
    );
}

#[test]
fn without_a_ruling_the_majority_decides_and_being_outvoted_costs_nothing() {
    for referee in [false, true] {
        let defences = Defences {
            referee,
            ..Defences::FULL
        };
        let mut world = World::with(SchedulerConfig {
            defences,
            ..SchedulerConfig::default()
        });
        world.join((1..=3).map(newcomer), 1);
        world.submit(job(1));
        world.work(|node, _| if node.0 == 3 { truth() } else { lie(0) });
        if referee {
            world.referee(None);
        }
        assert_eq!(accepted(&world.decisions()).dissent.len(), 1);
        world.commit(0);
        assert!(is_blameless(&world, 3));
    }
}

#[test]
fn a_late_dissent_is_reported_before_and_after_the_commit_and_the_end_of_the_job() {
    let events = [
        Event::Committed { job: JOB, task: 0 },
        Event::JobEnded { job: JOB },
    ];
    for passed in 0..=2 {
        let mut world = World::with(SchedulerConfig::for_deployment(Diversity::Auto));
        world.join((1..=3).map(node), 1);
        world.submit(job(1));
        let slow = world.replace_late_run(lie(0));
        world.later(600_000);
        for event in &events[..passed] {
            world.tell(event.clone());
        }
        world.send_vote(slow, truth());
        world.send_vote(slow, truth());
        let late = world.effects.iter().filter_map(|effect| match effect {
            Effect::LateDissent { vote, .. } => Some((vote.vote.nonce, vote.outcome)),
            _ => None,
        });
        assert_eq!(late.collect::<Vec<_>>(), [(slow.1.nonce, truth())]);
    }
}

#[test]
fn the_dissent_of_a_cancelled_first_seat_stops_the_task() {
    let mut world = World::with(SchedulerConfig::for_deployment(Diversity::Auto));
    world.join((1..=3).map(newcomer), 1);
    world.submit(last_task());
    world.later(6_000);
    let [slow, quick] = world.running.clone().try_into().unwrap();
    world.vote(quick, lie(0));
    world.send_vote(slow, truth());
    world.leave(slow.0.0);
    world.work(|_, _| lie(0));
    assert!(world.decisions().is_empty());
    world.referee(Some(truth()));
    assert_eq!(world.liars().len(), 2);
}

#[test]
fn a_stored_dispute_still_stops_its_task_and_convicts_after_a_restart() {
    let votes = differing(1).disputed();
    let mut world = World::seeded(SchedulerConfig::for_deployment(Diversity::Auto), [6; 32]);
    world.submit(job(1));
    world.tell(Event::Dispute {
        job: JOB,
        task: 0,
        votes,
        sealed: None,
    });
    world.join((3..=4).map(newcomer), 1);
    world.work(|_, _| lie(0));
    world.referee(Some(truth()));
    assert_eq!(world.liars(), [1, 3, 4].map(key));
    assert!(world.decisions().is_empty());
}

#[test]
fn a_sealed_lie_is_declared_void_and_decided_again_by_others() {
    let dissent = signed(3, truth());
    let mut world = contradicted(lie(0), vec![dissent]);
    world.referee(Some(truth()));
    assert_eq!(world.liars(), [key(1), key(2)]);
    assert_eq!(world.void().unwrap().votes, [dissent]);
    assert_eq!(world.scheduler.void_certificates(JOB), 1);
    world.tell(Event::Voided { job: JOB, task: 0 });
    assert_eq!(world.scheduler.void_certificates(JOB), 0);
    world.work(|_, _| truth());
    assert_eq!(accepted(&world.decisions()).outcome, truth());
    world.commit(0);
    assert_eq!(world.scheduler.job_counts(JOB).unwrap().accepted, 1);
    assert!(world.is_resolved(0));
}

#[test]
fn a_result_that_the_referee_confirms_stands() {
    for (votes, liars) in [(vec![], vec![]), (vec![signed(3, lie(0))], vec![key(3)])] {
        let mut world = contradicted(truth(), votes);
        world.referee(Some(truth()));
        assert_eq!(world.liars(), liars);
        assert!(world.is_resolved(0) && world.void().is_none());
    }
}

#[test]
fn after_an_appeal_the_signers_are_banned_only_once_a_volunteer_agrees_with_the_referee() {
    let mut world = contradicted(lie(0), Vec::new());
    world.referee(Some(truth()));
    assert!(world.void().is_some() && is_blameless(&world, 1));
    assert_eq!(
        world.disputed().len(),
        2,
        "their votes outlive the certificate"
    );
    world.tell(Event::Voided { job: JOB, task: 0 });
    world.vote(world.running[0], truth());
    assert_eq!(world.liars(), [key(1), key(2)]);
}

#[test]
fn a_faulty_referee_alone_bans_nobody_and_decides_nothing() {
    let mut world = differing(1);
    world.referee(Some(lie(9)));
    world.join((3..=6).map(node), 1);
    world.work(|_, _| truth());
    assert!(world.decisions().is_empty() && world.caught().is_empty());
    assert!((1..=6).all(|number| is_blameless(&world, number)));
}

#[test]
fn a_double_vote_catches_a_key_and_an_admins_ban_neither_does_nor_ends_its_dispute() {
    let mut world = differing(2);
    let mut reputation = Reputation::default();
    reputation.ban_until(UnixMs(u64::MAX));
    world.tell(Event::SetReputation {
        key: key(2),
        reputation,
    });
    assert!(world.caught().is_empty());
    assert_eq!(world.scheduler.open_cases(JOB), 1);
    let at = world.seat(1, 1);
    world.vote(at, truth());
    world.send_vote(at, lie(0));
    assert_eq!(world.caught(), [key(1)]);
}
