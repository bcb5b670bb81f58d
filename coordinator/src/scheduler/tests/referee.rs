//! Referee: which tasks the coordinator runs itself, and what follows from the result.

use super::world::{JOB, World, accepted, job, key, lie, node, truth};
use crate::scheduler::{
    Decision, Defences, Effect, Event, JobPlan, NodeId, NodeInfo, Reputation, SchedulerConfig,
    SeatRef,
};
use shared::api::jobs::WaitingReason;
use shared::ids::NodeKey;
use shared::vote::cert::Relaxed;
use shared::vote::fail::FailReason;
use shared::vote::outcome::Outcome;

fn with_referee(shadows: u16) -> World {
    let defences = Defences {
        reputation: true,
        shadows,
        audits: 0,
        referee: true,
    };
    World::with(SchedulerConfig {
        defences,
        ..SchedulerConfig::default()
    })
}

/// A task on which no two nodes agree, with 15 seats.
fn disputed(may_referee: bool) -> World {
    let mut world = with_referee(0);
    world.join((1..=20).map(node), 1);
    world.submit(JobPlan {
        referee: may_referee,
        ..job(1)
    });
    world.work(|node, _| lie(node.0));
    world
}

#[test]
fn a_task_without_majority_is_settled_by_the_referee_and_its_certificate_says_so() {
    let mut world = disputed(true);
    assert!(world.decisions().is_empty());
    let reason = WaitingReason::Referee { tasks: 1 };
    assert_eq!(world.scheduler.waiting_reason(JOB), Some(reason));
    let told = world.scheduler.task_view(JOB, 0).unwrap().seats[0].node_key;
    let number = (1..=20).find(|number| key(*number) == told).unwrap();
    world.referee(Some(lie(number)));
    let accepted = accepted(&world.decisions());
    assert_eq!((accepted.chosen, accepted.outcome), (15, lie(number)));
    assert!(accepted.relaxed.contains(Relaxed::REFEREE));
    assert!(accepted.referee.is_some());
    assert_eq!((accepted.agree.len(), accepted.dissent.len()), (1, 8));
    assert!(
        world.liars().is_empty(),
        "nobody is banned before the commit"
    );
    world.commit(0);
    assert_eq!(world.liars().len(), 8);
}

#[test]
fn nobody_is_banned_when_only_the_referee_says_so() {
    let mut world = disputed(true);
    world.referee(Some(truth()));
    assert_eq!(accepted(&world.decisions()).agree.len(), 0);
    world.commit(0);
    assert!(world.liars().is_empty());
}

#[test]
fn a_dispute_fails_visibly_where_the_job_allows_no_referee_or_it_cannot_run_the_task() {
    let forbidden = disputed(false);
    assert_eq!(forbidden.asked(), None);
    let mut unable = disputed(true);
    unable.referee(None);
    for world in [forbidden, unable] {
        let [Decision::Failed(failed)] = world.decisions()[..] else {
            panic!("{:?}", world.decisions());
        };
        assert_eq!(failed.reason, FailReason::NoMajority);
        assert_eq!(failed.votes.len(), 9);
    }
}

#[test]
fn a_dissent_costs_a_ban_only_after_the_referee_has_refuted_it() {
    let mut world = with_referee(0);
    world.join((1..=4).map(node), 1);
    world.submit(job(1));
    let liar = world.running[0];
    world.vote(liar, lie(0));
    world.work(|_, _| truth());
    world.commit(0);
    assert!(world.liars().is_empty());
    assert_eq!(world.scheduler.open_cases(JOB), 1);
    world.referee(Some(truth()));
    assert_eq!(world.liars(), [key(liar.0.0)]);
    assert_eq!(world.scheduler.open_cases(JOB), 0);
    let lie_shown = world.take().into_iter().find_map(|effect| match effect {
        Effect::Lied { lie, .. } => Some(lie),
        _ => None,
    });
    let shown = lie_shown.unwrap();
    assert_eq!((shown.seat, shown.outcome), (liar.1, lie(0)));
    assert_eq!(shown.truth.outcome, truth());
}

/// A task that two colluding liars have won against an honest node.
fn accepted_lie() -> (World, Vec<NodeKey>, NodeKey) {
    let mut world = with_referee(0);
    world.join((1..=3).map(node), 1);
    world.submit(job(1));
    let honest = world.running[0];
    world.vote(honest, truth());
    world.work(|_, _| lie(0));
    assert_eq!(accepted(&world.decisions()).outcome, lie(0));
    world.commit(0);
    let mut liars: Vec<NodeKey> = (1..=3).map(key).collect();
    liars.retain(|liar| *liar != key(honest.0.0));
    (world, liars, key(honest.0.0))
}

#[test]
fn an_accepted_lie_is_declared_void_and_its_task_is_decided_again_by_others() {
    let (mut world, liars, honest) = accepted_lie();
    world.referee(Some(truth()));
    assert_eq!(world.liars(), liars);
    let effects = world.take();
    let void = effects.iter().find_map(|effect| match effect {
        Effect::Void(void) => Some(void),
        _ => None,
    });
    let void = void.unwrap();
    assert_eq!((void.task, void.truth.outcome), (0, truth()));
    assert_eq!(void.votes.len(), 1);
    assert_eq!(void.votes[0].vote.node_key, honest);
    // The honest node gets back what its vote cost.
    let reputation = effects.iter().rev().find_map(|effect| match effect {
        Effect::Reputation { key, reputation } if *key == honest => Some(reputation),
        _ => None,
    });
    assert_eq!(reputation.unwrap().votes(), (0, 0));
    assert_eq!(world.scheduler.void_certificates(JOB), 1);
    world.tell(Event::Voided { job: JOB, task: 0 });
    assert_eq!(world.scheduler.void_certificates(JOB), 0);
    world.join((4..=6).map(node), 1);
    world.work(|_, _| truth());
    let again = accepted(&world.decisions());
    assert_eq!(again.outcome, truth());
    world.commit(0);
    let counts = world.scheduler.job_counts(JOB).unwrap();
    assert_eq!((counts.accepted, counts.failed), (1, 0));
}

/// Nodes 1 and 2 agree on a task, which is held back. Returns its shadow seat, which node 3 has.
fn held(world: &mut World, outcome: Outcome) -> (NodeId, SeatRef) {
    let busy = (1..=2).map(|number| NodeInfo {
        slots: 6,
        ..node(number)
    });
    world.join(busy, 6);
    world.submit(job(6));
    world.join([node(3)], 1);
    for at in world.running.clone() {
        if at.1.task == 0 {
            world.vote(at, outcome);
        }
    }
    let mut running = world.running.iter();
    *running.find(|(_, seat)| seat.is_shadow).unwrap()
}

#[test]
fn a_liar_on_a_shadow_seat_is_found_and_the_certificate_stands() {
    let mut world = with_referee(1000);
    let shadow = held(&mut world, truth());
    world.vote(shadow, lie(0));
    assert!(world.decisions().is_empty());
    world.referee(Some(truth()));
    assert_eq!(world.liars(), [key(3)]);
    assert_eq!(accepted(&world.decisions()).outcome, truth());
}

#[test]
fn a_lie_that_is_held_back_is_dropped_and_decided_again_without_the_liars() {
    let mut world = with_referee(1000);
    let shadow = held(&mut world, lie(0));
    world.vote(shadow, truth());
    world.referee(Some(truth()));
    assert_eq!(world.liars(), [key(1), key(2)]);
    assert!(world.decisions().is_empty());
    world.join((4..=6).map(node), 1);
    let task = shadow.1.task;
    while let Some(at) = world
        .running
        .iter()
        .find(|(_, seat)| seat.task == task)
        .copied()
    {
        assert!(at.0.0 > 3);
        world.vote(at, truth());
    }
    let decided = accepted(&world.decisions());
    assert_eq!((decided.outcome, decided.agree.len()), (truth(), 2));
    assert!(decided.dissent.is_empty());
}

#[test]
fn a_lie_that_the_referee_has_refuted_wins_no_later_vote_either() {
    let again = |world: &mut World, task: u32| {
        world.join((4..=9).map(node), 1);
        world.work(|node, _| if node.0 <= 5 { lie(0) } else { truth() });
        let decisions = world.decisions().into_iter();
        let decided =
            decisions.filter(|one| matches!(one, Decision::Accepted(one) if one.task == task));
        accepted(&decided.collect::<Vec<_>>()).outcome
    };
    let mut held_back = with_referee(1000);
    let shadow = held(&mut held_back, lie(0));
    held_back.vote(shadow, truth());
    held_back.referee(Some(truth()));
    assert_eq!(again(&mut held_back, shadow.1.task), truth());

    let (mut void, _, _) = accepted_lie();
    void.referee(Some(truth()));
    let _ = void.take();
    void.tell(Event::Voided { job: JOB, task: 0 });
    assert_eq!(again(&mut void, 0), truth());
}

#[test]
fn what_a_liar_won_before_it_was_found_is_looked_into() {
    let mut world = with_referee(0);
    let busy = |number| NodeInfo {
        slots: 9,
        ..node(number)
    };
    world.join((1..=2).map(busy), 9);
    world.submit(job(2));
    // Nodes 1 and 2 win task 0 with a lie that no vote contradicts.
    for at in world.running.clone() {
        if at.1.task == 0 {
            world.vote(at, lie(0));
        }
    }
    world.commit(0);
    assert_eq!(world.asked(), None);
    world.join([node(3)], 1);
    world.work(|node, _| if node.0 == 1 { lie(0) } else { truth() });
    world.commit(1);
    world.referee(Some(truth()));
    assert_eq!(world.liars(), [key(1)]);
    assert_eq!(world.asked().map(|(task, _)| task), Some(0));
    let is_void = |effect: &Effect| matches!(effect, Effect::Void(void) if void.task == 0);
    world.referee(Some(truth()));
    assert_eq!(
        world.liars(),
        [key(1)],
        "only the referee speaks against node 2"
    );
    assert!(world.take().iter().any(is_void));
}

/// Nodes 1 and 2 win task 0 with a lie that no vote contradicts. Then others outvote node 2 on task
/// 2, and after that node 1 on task 1.
fn losers_who_had_won() -> World {
    let mut world = with_referee(0);
    let busy = |number| NodeInfo {
        slots: 9,
        ..node(number)
    };
    world.join((1..=2).map(busy), 9);
    world.submit(job(3));
    for at in world.running.clone() {
        if at.1.task == 0 {
            world.vote(at, lie(0));
        }
    }
    world.commit(0);
    world.join((3..=6).map(node), 1);
    world.work(|node, seat| match (node.0, seat.task) {
        (1, 1) | (2, 2) => lie(0),
        _ => truth(),
    });
    world.commit(2);
    assert_eq!(world.asked().map(|(task, _)| task), Some(2));
    world.commit(1);
    world
}

#[test]
fn a_certificate_of_nodes_that_all_lost_a_vote_elsewhere_is_looked_into_before_their_dissents() {
    let mut world = losers_who_had_won();
    world.referee(None);
    assert_eq!(world.asked().map(|(task, _)| task), Some(0));
}

#[test]
fn whom_only_the_referee_refutes_is_banned_once_the_task_is_decided_again_as_it_said() {
    let mut world = losers_who_had_won();
    world.referee(None);
    world.referee(Some(truth()));
    assert!(world.liars().is_empty());
    world.tell(Event::Voided { job: JOB, task: 0 });
    world.work(|_, _| truth());
    world.commit(0);
    assert_eq!(world.liars(), [key(1), key(2)]);
}

#[test]
fn a_job_says_that_it_waits_for_the_referee_also_when_that_is_all_that_is_left() {
    let mut world = with_referee(0);
    world.join((1..=4).map(node), 1);
    world.submit(job(1));
    let liar = world.running[0];
    world.vote(liar, lie(0));
    world.work(|_, _| truth());
    world.commit(0);
    world.later(500);
    let reason = WaitingReason::Referee { tasks: 1 };
    assert_eq!(world.scheduler.waiting_reason(JOB), Some(reason));
    world.referee(Some(truth()));
    world.later(500);
    assert_eq!(world.scheduler.waiting_reason(JOB), None);

    // The last task is held back, and the vote of its shadow seat differs.
    let mut world = with_referee(1000);
    let shadow = held(&mut world, truth());
    world.vote(shadow, lie(0));
    world.slots(shadow.0, 1);
    world.work(|_, _| truth());
    for task in 1..6 {
        world.commit(task);
    }
    world.later(500);
    let reason = WaitingReason::Referee { tasks: 1 };
    assert_eq!(world.scheduler.waiting_reason(JOB), Some(reason));
}

#[test]
fn the_referee_is_asked_one_question_at_a_time_and_none_on_a_job_that_has_ended() {
    let mut world = with_referee(0);
    world.join(
        (1..=9).map(|number| NodeInfo {
            slots: 9,
            ..node(number)
        }),
        9,
    );
    world.submit(job(9));
    world.submit(JobPlan {
        id: shared::ids::JobId([2; 32]),
        ..job(9)
    });
    // Each node lies about one task.
    world.work(|node, seat| {
        if u64::from(seat.task) + 1 == node.0 {
            lie(0)
        } else {
            truth()
        }
    });
    for task in 0..9 {
        world.commit(task);
        let job = shared::ids::JobId([2; 32]);
        world.tell(Event::Committed { job, task });
    }
    let asked = |world: &mut World| {
        let effects = world.take();
        let asked = |effect: &&Effect| matches!(effect, Effect::Referee { .. });
        effects.iter().filter(asked).count()
    };
    assert_eq!(asked(&mut world), 1);
    world.tell(Event::JobEnded { job: JOB });
    assert_eq!(world.scheduler.open_cases(JOB), 0);
    assert!(asked(&mut world) <= 1);
}

#[test]
fn an_honest_newcomer_is_never_punished_for_what_the_referee_confirms() {
    let mut world = with_referee(1000);
    let reputation = Reputation::default();
    world.join(
        (1..=6).map(|number| NodeInfo {
            reputation: reputation.clone(),
            ..node(number)
        }),
        1,
    );
    world.submit(job(40));
    world.work(|_, _| truth());
    assert_eq!(world.asked(), None);
    assert_eq!(world.decisions().len(), 40);
}

#[test]
fn a_lie_that_the_referee_has_refuted_wins_no_majority_afterwards() {
    let mut world = with_referee(0);
    world.join((1..=20).map(node), 1);
    world.submit(JobPlan {
        trust: 15,
        referee: true,
        ..job(1)
    });
    let mut votes = Vec::new();
    while let Some(at) = world.running.first().copied() {
        let outcome = match votes.len() {
            0..7 => lie(0),
            7..14 => truth(),
            _ => lie(1),
        };
        votes.push(at);
        world.vote(at, outcome);
    }
    assert!(world.asked().is_some(), "nobody can win any more");
    // A double vote voids one vote while the referee runs the task. Another node gets the seat.
    world.send_vote(votes[14], lie(2));
    world.referee(Some(truth()));
    let last = world.running[0];
    world.vote(last, lie(0));
    assert!(world.decisions().is_empty());
    world.work(|_, _| truth());
    assert_eq!(accepted(&world.decisions()).outcome, truth());
    world.commit(0);
    let mut liars: Vec<NodeKey> = votes[..7].iter().map(|at| key(at.0.0)).collect();
    liars.push(key(last.0.0));
    liars.sort_unstable();
    assert_eq!(world.liars(), liars);
}
