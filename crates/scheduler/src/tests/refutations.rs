//! Refutations: keys that only the referee contradicts.

use super::world::{JOB, World, accepted, finished, job, key, lie, node, sealed, signed, truth};
use crate::{Check, Effect, Event, JobPlan, NodeId, Refutation};
use shared::ids::{JobId, NodeKey, SubmitterKey};

const OWNER: SubmitterKey = SubmitterKey([1; 32]);

fn refuted(world: &World) -> Vec<NodeKey> {
    let refuted = |effect: &Effect| match effect {
        Effect::Refuted(refutation) => Some(refutation.key),
        _ => None,
    };
    world.effects.iter().filter_map(refuted).collect()
}

fn second_job(owner: SubmitterKey) -> JobPlan {
    JobPlan {
        id: JobId([2; 32]),
        submitter_key: owner,
        ..job(1)
    }
}

/// Nodes 1 and 2 have signed a lie, and the referee has ruled on the owner's appeal.
fn appealed() -> World {
    let mut world = World::defended();
    world.join((1..=2).map(node), 1);
    world.submit(finished(2));
    world.tell(Event::Dispute {
        job: JOB,
        task: 0,
        votes: Vec::new(),
        sealed: Some(sealed(lie(0), &[1, 2])),
    });
    world.referee(Some(truth()));
    world.tell(Event::Voided { job: JOB, task: 0 });
    world
}

#[test]
fn a_refuted_key_is_neither_banned_nor_paused_and_works_only_for_other_owners() {
    let mut world = appealed();
    assert_eq!(refuted(&world), [key(1), key(2)]);
    assert!(world.liars().is_empty() && world.caught().is_empty());
    world.submit(second_job(OWNER));
    world.leave(1);
    world.join(
        [crate::NodeInfo {
            id: NodeId(11),
            ..node(1)
        }],
        1,
    );
    assert!(world.running.is_empty());
    let reason = world.scheduler.waiting_reason(JobId([2; 32])).unwrap();
    assert!(reason.lacking().unwrap().refuted);
    world.submit(JobPlan {
        id: JobId([3; 32]),
        ..second_job(SubmitterKey([2; 32]))
    });
    world.work(|_, _| truth());
    assert_eq!(accepted(&world.decisions()).job, JobId([3; 32]));
}

#[test]
fn votes_that_were_on_their_way_decide_nothing_after_the_refutation() {
    let mut world = World::defended();
    world.join((1..=2).map(node), 1);
    world.submit(job(1));
    world.vote_as(1, 0, lie(0));
    world.tell(Event::Refuted(Refutation {
        key: key(1),
        owner: OWNER,
        job: JobId([2; 32]),
        task: 0,
    }));
    world.vote_as(2, 0, lie(0));
    assert!(world.decisions().is_empty());
}

#[test]
fn one_volunteer_that_agrees_with_the_referee_turns_refutations_into_bans() {
    let mut world = appealed();
    world.join((3..=4).map(node), 1);
    world.vote_as(3, 0, truth());
    assert_eq!(world.liars(), [key(1), key(2)]);
    assert_eq!(world.caught(), [key(1), key(2)]);
}

#[test]
fn an_unban_lifts_a_refutation_for_good_and_ends_the_checks_that_it_caused() {
    let mut world = appealed();
    let check = Check {
        task: 1,
        sealed: sealed(lie(0), &[1, 2]),
        missing: 2,
    };
    world.tell(Event::Checks {
        job: JOB,
        checks: vec![check],
    });
    world.take();
    for number in 1..=2 {
        world.tell(Event::Unbanned { key: key(number) });
    }
    assert_eq!(world.scheduler.open_checks(JOB), 0);
    world.join([node(3)], 1);
    world.vote_as(3, 0, lie(0));
    assert_eq!(refuted(&world), [key(3)]);
    world.submit(second_job(OWNER));
    world.work(|_, _| truth());
    assert_eq!(accepted(&world.decisions()).job, JobId([2; 32]));
}

#[test]
fn a_stored_refutation_holds_until_the_referee_upholds_that_very_vote() {
    for (task, is_lifted) in [(0, true), (1, false)] {
        let refutation = Refutation {
            key: key(1),
            owner: OWNER,
            job: JOB,
            task: 0,
        };
        let mut world = World::defended();
        world.tell(Event::RefutationsStored(vec![refutation]));
        world.join((1..=2).map(node), 1);
        world.submit(job(2));
        assert!(world.running.is_empty());
        world.tell(Event::Dispute {
            job: JOB,
            task,
            votes: vec![signed(1, truth())],
            sealed: None,
        });
        world.referee(Some(truth()));
        assert_eq!(
            world.effects.contains(&Effect::Lifted(refutation)),
            is_lifted
        );
        assert_eq!(world.running.iter().any(|at| at.0 == NodeId(1)), is_lifted);
    }
}

#[test]
fn a_signer_never_checks_its_result_even_if_its_vote_no_longer_counts() {
    let mut world = World::defended();
    world.join((1..=2).map(node), 1);
    world.submit(finished(1));
    let mut sealed = sealed(lie(0), &[1, 2]);
    sealed.agree.clear();
    world.tell(Event::Checks {
        job: JOB,
        checks: vec![Check {
            task: 0,
            sealed,
            missing: 2,
        }],
    });
    world.later(1_000);
    assert!(world.running.is_empty());
    world.join([node(3)], 1);
    assert_eq!(world.running.len(), 1);
}

#[test]
fn a_key_stays_refuted_if_the_referee_upholds_only_one_of_two_votes() {
    let refutation = |task| Refutation {
        key: key(1),
        owner: OWNER,
        job: JOB,
        task,
    };
    let mut world = World::defended();
    world.tell(Event::RefutationsStored(vec![refutation(0)]));
    world.join([node(1)], 1);
    world.submit(job(2));
    for (task, outcome) in [(1, lie(0)), (0, truth())] {
        world.tell(Event::Dispute {
            job: JOB,
            task,
            votes: vec![signed(1, outcome)],
            sealed: None,
        });
        world.referee(Some(truth()));
    }
    assert!(world.effects.contains(&Effect::Refuted(refutation(1))));
    assert!(world.running.is_empty());
}

#[test]
fn an_unban_does_not_revive_a_vote_on_an_open_task() {
    let mut world = World::defended();
    world.join((1..=2).map(node), 1);
    world.submit(job(1));
    world.vote_as(1, 0, lie(0));
    let mut reputation = node(1).reputation;
    reputation.ban_until(world.now.plus(60_000));
    world.tell(Event::SetReputation {
        key: key(1),
        reputation: reputation.clone(),
    });
    reputation.unban();
    world.tell(Event::Unbanned { key: key(1) });
    world.tell(Event::SetReputation {
        key: key(1),
        reputation,
    });
    world.vote_as(2, 0, lie(0));
    assert!(world.decisions().is_empty());
}
