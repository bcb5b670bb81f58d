//! Referee: which tasks the coordinator runs itself, and what follows from the result.

use super::world::{JOB, World, accepted, job, key, lie, node, truth};
use crate::{Decision, Effect, JobPlan};
use shared::vote::cert::Relaxed;
use shared::vote::fail::FailReason;

/// A task on which no two nodes agree, with 15 seats. The referee has answered the first dissent.
fn disputed(may_referee: bool, can_run: bool) -> World {
    let mut world = World::defended();
    world.join((1..=20).map(node), 1);
    world.submit(JobPlan {
        referee: may_referee,
        ..job(1)
    });
    world.work(|node, _| lie(node.0));
    world.referee(can_run.then(truth));
    world.work(|node, _| lie(node.0));
    world
}

#[test]
fn a_task_without_majority_is_settled_by_the_referee_whose_word_alone_bans_nobody() {
    let mut world = disputed(true, true);
    assert!(
        world.decisions().is_empty(),
        "its vote must name the last attempt"
    );
    world.referee(Some(truth()));
    let accepted = accepted(&world.decisions());
    assert_eq!((accepted.chosen, accepted.outcome), (15, truth()));
    assert!(accepted.relaxed.contains(Relaxed::REFEREE) && accepted.referee.is_some());
    assert_eq!((accepted.agree.len(), accepted.dissent.len()), (0, 15));
    world.commit(0);
    assert!(world.liars().is_empty() && world.is_resolved(0));
}

#[test]
fn a_dispute_fails_visibly_where_the_job_allows_no_referee_or_it_cannot_run_the_task() {
    let mut unable = disputed(true, true);
    unable.referee(None);
    for world in [disputed(false, true), disputed(true, false), unable] {
        let [Decision::Failed(failed)] = world.decisions()[..] else {
            panic!("{:?}", world.decisions());
        };
        assert_eq!(failed.reason, FailReason::NoMajority);
        assert!(failed.votes.len() >= 9, "no outcome can reach 8 of 15");
    }
}

#[test]
fn a_dissent_costs_a_ban_only_after_the_referee_has_refuted_it() {
    let mut world = World::defended();
    world.join((1..=4).map(node), 1);
    world.submit(job(1));
    let liar = world.running[0];
    world.vote(liar, lie(0));
    world.work(|_, _| truth());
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

#[test]
fn a_lie_that_the_referee_has_refuted_wins_no_majority_afterwards() {
    let mut world = World::defended();
    world.join((1..=9).map(node), 1);
    world.submit(job(1));
    world.vote(world.running[0], lie(0));
    world.vote(world.running[0], lie(1));
    world.referee(Some(truth()));
    for _ in 0..3 {
        world.vote(world.running[0], lie(0));
    }
    assert!(world.decisions().is_empty() && world.liars().is_empty());
    world.work(|_, _| truth());
    assert_eq!(accepted(&world.decisions()).outcome, truth());
    assert_eq!((world.liars().len(), world.questions().len()), (5, 1));
}
