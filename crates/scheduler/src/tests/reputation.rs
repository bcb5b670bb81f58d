//! Reputation: what a vote does to its node, and when.

use super::world::{JOB, World, job, key, lie, node, proven, truth};
use crate::{
    Decision, Defences, Effect, Event, JobPlan, NodeFact, NodeId, NodeInfo, Reputation,
    SchedulerConfig,
};
use shared::ids::SubmitterKey;
use shared::volunteer::protocol::UnableReason;

const MINUTE: u64 = 60 * 1000;

fn guarded() -> World {
    let defences = Defences {
        reputation: true,
        ..Defences::default()
    };
    World::with(SchedulerConfig {
        defences,
        ..SchedulerConfig::default()
    })
}

fn newcomer(number: u64) -> NodeInfo {
    NodeInfo {
        slots: 8,
        reputation: Reputation::default(),
        ..node(number)
    }
}

fn held(world: &World, node: u64) -> usize {
    let running = world.running.iter();
    running.filter(|(at, _)| at.0 == node).count()
}

/// The last reputation of a node that was to be stored.
fn written(world: &mut World, node: u64) -> Option<Reputation> {
    let of_node = |effect| match effect {
        Effect::Reputation {
            key: whose,
            reputation,
        } if whose == key(node) => Some(*reputation),
        _ => None,
    };
    world.take().into_iter().filter_map(of_node).next_back()
}

/// Every node votes once on all its tasks, and all decided tasks are committed.
fn round(world: &mut World, say: impl Fn(NodeId) -> shared::vote::outcome::Outcome) {
    for at in world.running.clone() {
        world.vote(at, say(at.0));
    }
    let decided: Vec<u32> = world
        .decisions()
        .iter()
        .map(|decision| match decision {
            Decision::Accepted(accepted) => accepted.task,
            Decision::Failed(failed) => failed.task,
        })
        .collect();
    for task in decided {
        world.commit(task);
    }
}

#[test]
fn a_newcomer_holds_one_task_until_ten_of_its_votes_were_accepted() {
    let mut world = guarded();
    world.join((1..=3).map(newcomer), 10);
    world.submit(job(1000));
    let mut accepted = [0; 4];
    while accepted.iter().all(|count| *count < 10) {
        for at in 1..=3_u64 {
            assert!(held(&world, at) <= 1);
        }
        world.take();
        round(&mut world, |_| truth());
        for at in 1..=3 {
            let is_accepted = |fact: &&&NodeFact| matches!(fact, NodeFact::Accepted { .. });
            accepted[usize::try_from(at).unwrap()] +=
                world.facts(at).iter().filter(is_accepted).count();
            world.slots(NodeId(at), 10);
        }
    }
    assert!((1..=3).any(|at| held(&world, at) == 2));
}

#[test]
fn newcomers_begin_slowly_only_where_there_are_proven_nodes() {
    let mut world = World::with(SchedulerConfig {
        defences: Defences {
            reputation: true,
            ..Defences::default()
        },
        slow_start_from: 2,
        ..SchedulerConfig::default()
    });
    world.join((1..=3).map(newcomer), 10);
    world.submit(job(1000));
    assert!((1..=3).all(|at| held(&world, at) == 10));
    world.join((4..=5).map(node), 1);
    for at in 1..=3 {
        let first = world.running.iter().find(|(node, _)| node.0 == at);
        let first = *first.unwrap();
        world.vote(first, truth());
        world.slots(NodeId(at), 1);
        assert_eq!(held(&world, at), 9, "it gets no further task");
    }
}

#[test]
fn a_node_rests_after_an_invalid_vote_and_then_begins_again_with_one_task() {
    let mut world = guarded();
    world.join((1..=4).map(proven), 1);
    world.submit(job(1000));
    let (node, seat) = world.running.remove(0);
    world.tell(Event::InvalidVote {
        node,
        nonce: seat.nonce,
    });
    world.slots(node, 3);
    let reputation = written(&mut world, node.0).unwrap();
    assert_eq!((reputation.streak(world.now), held(&world, node.0)), (0, 0));
    world.now = reputation.rests_until();
    world.tell(Event::Tick);
    world.submit(JobPlan {
        id: shared::ids::JobId([2; 32]),
        policy: shared::job::Policy::Fast,
        ..job(9)
    });
    assert_eq!(held(&world, node.0), 1);
}

#[test]
fn a_liar_that_leaves_before_the_verdict_and_comes_back_is_no_better_off() {
    let mut world = World::defended();
    world.join((1..=4).map(newcomer), 1);
    world.submit(job(1));
    let liar = world.running[0];
    world.vote(liar, lie(0));
    world.leave(liar.0.0);
    world.later(30 * MINUTE);
    world.work(|_, _| truth());
    world.referee(Some(truth()));
    let reputation = written(&mut world, liar.0.0).unwrap();
    assert!(reputation.is_banned(world.now));
    // The store may not have that reputation yet when the node returns.
    let id = NodeId(50);
    world.join(
        [NodeInfo {
            id,
            ..newcomer(liar.0.0)
        }],
        1,
    );
    world.submit(JobPlan {
        id: shared::ids::JobId([2; 32]),
        ..job(100)
    });
    assert_eq!(held(&world, 50), 0);
}

#[test]
fn nothing_is_written_of_a_vote_before_its_task_is_committed() {
    let mut world = guarded();
    world.join((1..=3).map(node), 1);
    world.submit(job(1));
    let first = world.running[0].0.0;
    world.work(|_, _| truth());
    assert_eq!(written(&mut world, first), None);
    world.commit(0);
    assert_eq!(written(&mut world, first).unwrap().votes(), (1, 0));
}

#[test]
fn leaving_or_stopping_costs_nothing_and_want_of_memory_does() {
    let mut world = guarded();
    world.join((1..=3).map(node), 1);
    world.submit(job(9));
    let (at, seat) = world.running.remove(0);
    let unable = |reason| Event::Unable {
        node: at,
        nonce: seat.nonce,
        reason,
    };
    world.tell(unable(UnableReason::Stopped));
    assert_eq!(written(&mut world, at.0), None);
    let other = world.running[0].0;
    world.leave(other.0);
    assert_eq!(written(&mut world, other.0), None);
    world.slots(at, 1);
    let (at, seat) = world.running.pop().unwrap();
    world.tell(Event::Unable {
        node: at,
        nonce: seat.nonce,
        reason: UnableReason::HostMemory,
    });
    assert!(written(&mut world, at.0).is_some());
}

#[test]
fn a_node_with_two_votes_on_one_nonce_is_banned_and_counts_in_no_later_certificate() {
    let mut world = guarded();
    world.join(
        (1..=5).map(|number| NodeInfo {
            slots: 3,
            ..node(number)
        }),
        3,
    );
    world.submit(job(6));
    let of_liar: Vec<_> = world
        .running
        .iter()
        .filter(|(at, _)| at.0 == 1)
        .copied()
        .collect();
    assert!(of_liar.len() > 1);
    for at in &of_liar {
        world.vote(*at, truth());
    }
    world.send_vote(of_liar[0], lie(0));
    let reputation = written(&mut world, 1).unwrap();
    assert!(reputation.is_banned(world.now));
    world.work(|_, _| truth());
    let decisions = world.decisions();
    assert_eq!(decisions.len(), 6);
    for decision in decisions {
        let Decision::Accepted(accepted) = decision else {
            panic!("{decision:?}");
        };
        assert!(accepted.agree.iter().all(|vote| vote.node_key != key(1)));
    }
    assert_eq!(held(&world, 1), 0);
}

#[test]
fn a_task_that_fails_lists_no_vote_of_a_banned_node() {
    let mut world = guarded();
    world.join((1..=9).map(node), 1);
    world.submit(job(1));
    let liar = world.running[0];
    world.vote(liar, truth());
    for unable in 1..=6 {
        if unable == 6 {
            world.send_vote(liar, lie(1)); // a second vote on one nonce
        }
        let (node, seat) = world.running.remove(0);
        world.tell(Event::Unable {
            node,
            nonce: seat.nonce,
            reason: UnableReason::WallClock,
        });
    }
    let decisions = world.decisions();
    let [Decision::Failed(failed)] = decisions[..] else {
        panic!("{decisions:?}");
    };
    assert!(failed.votes.is_empty(), "{failed:?}");
}

#[test]
fn an_admins_word_counts_at_once() {
    let mut world = guarded();
    world.join((1..=4).map(newcomer), 1);
    world.submit(JobPlan {
        policy: shared::job::Policy::Proven,
        ..job(1)
    });
    assert!(world.running.is_empty());
    for number in 1..=2 {
        let (key, reputation) = (key(number), Reputation::trusted());
        world.tell(Event::SetReputation { key, reputation });
    }
    let mut busy: Vec<u64> = world.running.iter().map(|(at, _)| at.0).collect();
    busy.sort_unstable();
    assert_eq!(busy, [1, 2]);
}

#[test]
fn nodes_that_give_the_same_wrong_answer_are_counted_as_a_pair() {
    let mut world = guarded();
    world.join((1..=9).map(node), 1);
    world.submit(JobPlan {
        trust: 15,
        submitter_key: SubmitterKey([3; 32]),
        ..job(1)
    });
    world.work(|node, _| match node.0 {
        1 | 2 => lie(0),
        3 => lie(1),
        _ => truth(),
    });
    world.join((10..=20).map(node), 1);
    world.work(|_, _| truth());
    world.commit(0);
    let pairs: Vec<_> = world.scheduler.pairs().collect();
    assert_eq!(pairs, [(&key(1), &key(2), 1)]);
    assert_eq!(world.scheduler.job_counts(JOB).unwrap().accepted, 1);
}
