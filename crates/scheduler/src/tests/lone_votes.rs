//! Lone votes: visitors of a public job who are not connected at the same time.

use super::world::{JOB, World, accepted, job, key, last_task, lie, newcomer, node, truth};
use crate::draw::Draw;
use crate::lone_votes::TASKS_PER_JOB;
use crate::{
    Decision, Diversity, Effect, Event, JobPlan, Network, NodeFact, NodeId, NodeInfo,
    SchedulerConfig,
};
use shared::ids::JobId;
use shared::vote::cert::Relaxed;
use shared::vote::outcome::Outcome;

fn publish(world: &mut World, plan: JobPlan) {
    let job = plan.id;
    world.submit(plan);
    world.tell(Event::JobPublished {
        job,
        project: None,
        position: 0,
    });
}

fn public(plan: JobPlan) -> World {
    let mut world = World::defended();
    publish(&mut world, plan);
    world
}

fn visitor(number: u64, network: u8) -> NodeInfo {
    NodeInfo {
        network: Network([network; 8]),
        ..newcomer(number)
    }
}

/// These nodes connect together, run all that they get, and leave.
fn visit(world: &mut World, nodes: &[NodeInfo], outcome: Outcome) {
    world.join(nodes.to_vec(), 1);
    for _ in 0..3 {
        world.work(|_, _| outcome);
        world.later(500);
    }
    for node in nodes {
        world.leave(node.id.0);
    }
}

fn unconfirmed(world: &World) -> usize {
    world.scheduler.unconfirmed_tasks(JOB) as usize
}

#[test]
fn visitors_who_never_overlap_complete_a_public_job_but_begin_no_private_one() {
    for (trust, kind) in [
        (3, newcomer as fn(u64) -> NodeInfo),
        (5, newcomer),
        (3, node),
    ] {
        let mut world = public(JobPlan { trust, ..job(100) });
        world.submit(JobPlan {
            id: JobId([2; 32]),
            ..job(5)
        });
        for number in 1..=trust / 2 {
            visit(&mut world, &[kind(number.into())], truth());
            assert_eq!((unconfirmed(&world), world.decisions().len()), (100, 0));
        }
        assert_eq!(world.facts(1).len(), 100);
        world.later(86_400_000);
        visit(&mut world, &[kind(9)], truth());
        assert_eq!((unconfirmed(&world), world.decisions().len()), (0, 100));
        world.commit(0);
        assert!(world.facts(1).contains(&&NodeFact::Accepted { credit: 7 }));
    }
}

#[test]
fn a_new_key_in_the_same_network_confirms_nothing_unless_diversity_is_off() {
    for (diversity, decided) in [
        (Diversity::Auto, 0),
        (Diversity::Strict, 0),
        (Diversity::Off, 1),
    ] {
        let mut world = World::with(SchedulerConfig::for_deployment(diversity));
        publish(&mut world, last_task());
        for number in 1..=4 {
            let network = Network([1; 8]);
            visit(
                &mut world,
                &[NodeInfo {
                    network,
                    ..node(number)
                }],
                lie(0),
            );
        }
        assert_eq!(
            (world.decisions().len(), unconfirmed(&world)),
            (decided, 1 - decided)
        );
    }
}

#[test]
fn nodes_of_one_network_that_are_together_need_a_majority_of_their_own() {
    let mut world = public(last_task());
    visit(&mut world, &[visitor(1, 1)], truth());
    visit(&mut world, &[visitor(2, 1), visitor(3, 1)], truth());
    assert_eq!(accepted(&world.decisions()).agree.len(), 3);
}

#[test]
fn a_lone_voter_that_is_there_belongs_to_that_majority() {
    let mut world = public(last_task());
    visit(&mut world, &[visitor(1, 1)], truth());
    world.join([visitor(2, 1)], 1);
    world.join([visitor(3, 1)], 0);
    world.later(500);
    world.vote_as(2, 0, truth());
    world.leave(3);
    assert!(world.decisions().is_empty());
    visit(
        &mut world,
        &[NodeInfo {
            id: NodeId(11),
            ..visitor(1, 1)
        }],
        truth(),
    );
    assert_eq!(accepted(&world.decisions()).agree.len(), 2);
}

#[test]
fn one_honest_visitor_ends_all_lone_votes_of_a_liar() {
    let mut world = public(job(30));
    visit(&mut world, &[visitor(1, 1)], lie(0));
    world.join([visitor(2, 2)], 1);
    world.vote(world.running[0], truth());
    world.referee(Some(truth()));
    assert_eq!((world.liars(), unconfirmed(&world)), (vec![key(1)], 1));
    world.leave(2);
    visit(&mut world, &[visitor(3, 2)], truth());
    assert_eq!((world.decisions().len(), unconfirmed(&world)), (0, 30));
}

#[test]
fn lone_votes_are_bounded_for_each_job_for_all_jobs_and_by_their_outputs() {
    let mut world = public(job(2000));
    visit(&mut world, &[visitor(1, 1)], truth());
    assert_eq!(unconfirmed(&world), TASKS_PER_JOB);
    for number in 2..=10 {
        publish(
            &mut world,
            JobPlan {
                id: JobId([number; 32]),
                ..job(2000)
            },
        );
    }
    visit(&mut world, &[visitor(2, 1)], truth());
    let all = |world: &World| {
        world
            .scheduler
            .unconfirmed_votes(&[key(1), key(2), key(3)])
            .len()
    };
    assert_eq!(all(&world), 8 * TASKS_PER_JOB);
    world.tell(Event::JobEnded { job: JOB });
    visit(&mut world, &[visitor(3, 1)], truth());
    assert_eq!(all(&world), 8 * TASKS_PER_JOB);

    let mut world = public(job(100));
    visit(
        &mut world,
        &[visitor(1, 1)],
        Outcome {
            output_len: 8 << 20,
            ..truth()
        },
    );
    assert_eq!(unconfirmed(&world), 4);
}

#[test]
fn lone_votes_and_their_rule_outlast_a_restart_and_are_deleted_in_the_end() {
    let mut before = public(job(2));
    visit(&mut before, &[visitor(1, 1)], truth());
    let saved = before.scheduler.take_unsaved().into_iter();
    let tasks = saved.map(|(.., task)| task.unwrap()).collect();
    visit(&mut before, &[visitor(2, 1)], truth());
    assert!(before.scheduler.take_unsaved().is_empty());

    // The job is not published again yet.
    let mut world = World::seeded(SchedulerConfig::default(), [6; 32]);
    world.tell(Event::TasksSaved { job: JOB, tasks });
    world.submit(job(2));
    assert_eq!(world.scheduler.take_unsaved().len(), 2);
    visit(&mut world, &[visitor(2, 1)], truth());
    assert_eq!(unconfirmed(&world), 2);
    world.join(
        [
            NodeInfo {
                id: NodeId(11),
                ..visitor(1, 1)
            },
            visitor(3, 2),
        ],
        1,
    );
    let votes = world.scheduler.unconfirmed_votes(&[visitor(1, 1).key]);
    let node = NodeId(11);
    world.tell(Event::VoterReturned { node, votes });
    world.vote(world.running[0], truth());
    world.commit(accepted(&world.decisions()).task);
    assert_eq!(world.settlements()[0].0, NodeId(11));
    world.tell(Event::JobEnded { job: JOB });
    let mut deleted = world.scheduler.take_unsaved();
    deleted.sort_by_key(|(_, number, _)| *number);
    assert_eq!(deleted, [(JOB, 0, None), (JOB, 1, None)]);
}

#[test]
fn random_visits_lose_no_task_and_only_a_group_relaxes_the_network_rule() {
    for seed in 0..120 {
        let mut draw = Draw::new([seed; 32]);
        let mut world = World::seeded(SchedulerConfig::for_deployment(Diversity::Auto), [seed; 32]);
        let (trust, most) = (3 + seed % 2 * 2, usize::from(1 + seed % 3));
        publish(
            &mut world,
            JobPlan {
                trust,
                ..job(10 + u32::from(seed % 20))
            },
        );
        let mut here = Vec::new();
        for number in 1..300 {
            match draw.below(8) {
                0 if !here.is_empty() => world.leave(here.remove(draw.below(here.len()))),
                1 | 2 if here.len() < most => {
                    world.join([visitor(number, [1, 1, 1, 2, 3][draw.below(5)])], 2);
                    here.push(number);
                }
                3.. if !world.running.is_empty() => {
                    let seat = world.running[draw.below(world.running.len())];
                    world.vote(seat, truth());
                    world.slots(seat.0, 1);
                }
                _ => world.later(500),
            }
        }
        for effect in world.take() {
            if let Effect::Decided(Decision::Accepted(one)) = effect {
                let was_group = most > usize::from(trust / 2);
                assert!(
                    was_group || one.relaxed != one.relaxed.with(Relaxed::NETWORK),
                    "{seed}"
                );
            }
        }
        for number in here {
            world.leave(number);
        }
        let class: Vec<_> = (0..=trust / 2)
            .map(|nth| visitor(1000 + u64::from(nth), 1))
            .collect();
        visit(&mut world, &class, truth());
        let left = world.scheduler.job_counts(JOB).unwrap();
        assert_eq!(left.waiting + left.running, 0, "{seed}");
    }
}
