//! Referee: which tasks the coordinator runs itself, and what follows from the result.

use super::long_tasks::SIX_HOURS;
use super::world::{JOB, World, accepted, finished, job, key, lie, newcomer, node, sealed, truth};
use crate::{Decision, Defences, Effect, Event, JobPlan, RefereeBudget, Rounds, SchedulerConfig};
use shared::ids::JobId;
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

fn appeal(world: &mut World, job: JobId, tasks: std::ops::Range<u32>) {
    for task in tasks {
        world.tell(Event::Dispute {
            job,
            task,
            votes: Vec::new(),
            sealed: Some(sealed(truth(), &[1, 2])),
        });
    }
}

#[test]
fn the_referee_runs_as_many_tasks_as_its_cores_and_memory_allow_and_one_of_each_length() {
    let task_bytes = 100 << 16;
    for (cores, memory_bytes, at_once) in [(4, u64::MAX, 4), (4, 3 * task_bytes, 3), (4, 1, 1)] {
        let mut world = World::with(SchedulerConfig {
            defences: Defences::FULL,
            referee: RefereeBudget {
                cores,
                memory_bytes,
            },
            ..SchedulerConfig::default()
        });
        world.submit_with(finished(10), SIX_HOURS);
        appeal(&mut world, JOB, 0..10);
        assert_eq!(world.questions().len(), at_once);
        world.referee(Some(truth()));
        assert_eq!(world.questions().len(), at_once + 1);
        let id = JobId([2; 32]);
        world.take();
        world.submit(JobPlan { id, ..finished(10) });
        appeal(&mut world, id, 0..10);
        assert_eq!(world.questions(), [id]);
    }
}

#[test]
fn while_the_referee_is_behind_only_new_keys_wait() {
    let mut world = World::defended();
    world.join((3..=4).map(newcomer), 0);
    world.later(1);
    let mut plan = job(100);
    for task in 0..32 {
        plan.undecided.remove(task);
        plan.accepted += 1;
    }
    world.submit(plan);
    appeal(&mut world, JOB, 0..32);
    world.join([newcomer(5)], 1);
    world.slots(crate::NodeId(3), 1);
    let runners = |world: &World| world.running.iter().map(|at| at.0.0).collect::<Vec<_>>();
    assert_eq!(runners(&world), [3]);
    world.referee(Some(truth()));
    world.later(1);
    assert_eq!(runners(&world), [3, 5]);
}

#[test]
fn two_faulty_machines_cost_a_huge_job_only_a_sample_unless_that_finds_a_lie() {
    let rounds = |begun, has_voided| Rounds {
        caught: 2,
        begun,
        has_voided,
    };
    assert_eq!(rounds(1, false).one_in(1_000_000), 50);
    assert_eq!(rounds(1, false).one_in(20_000), 1);
    assert!(!rounds(1, false).is_due() && rounds(1, true).is_due());
    assert_eq!(rounds(2, false).one_in(1_000_000), 1);
}
