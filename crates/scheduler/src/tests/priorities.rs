//! Priorities: which of a submitter's jobs gets the next seat.

use super::world::{World, job, node, truth};
use crate::{Event, JobPlan};
use shared::api::jobs::Priority::{self, High, Low, Normal};
use shared::ids::{JobId, SubmitterKey};

fn prioritise(world: &mut World, number: u8, priority: Priority) {
    let job = JobId([number; 32]);
    world.tell(Event::JobPrioritised { job, priority });
}

/// Adds jobs 1, 2 and so on, each with its submitter and priority. Each has five tasks.
fn submit(world: &mut World, jobs: &[(u8, Priority)]) {
    for (number, (submitter, priority)) in (1..=u8::MAX).zip(jobs) {
        world.submit(JobPlan {
            id: JobId([number; 32]),
            submitter_key: SubmitterKey([*submitter; 32]),
            ..job(5)
        });
        prioritise(world, number, *priority);
    }
}

/// Lets the oldest seat vote, so many times. Returns the numbers of their jobs.
fn work(world: &mut World, votes: usize) -> Vec<u8> {
    let vote = |_| {
        let (node, seat) = world.running[0];
        world.vote((node, seat), truth());
        world.slots(node, 1);
        seat.job.0[0]
    };
    (0..votes).map(vote).collect()
}

#[test]
fn jobs_that_waited_for_volunteers_run_in_the_order_of_their_priorities() {
    let mut world = World::new();
    submit(&mut world, &[(1, Low), (1, Normal), (1, High)]);
    world.join([node(1), node(2)], 1);
    assert_eq!(work(&mut world, 30), [[3; 10], [2; 10], [1; 10]].concat());
    assert_eq!(world.decisions().len(), 15);
}

#[test]
fn a_new_priority_takes_no_seat_back_and_counts_from_the_next_one() {
    let mut world = World::new();
    world.join([node(1), node(2)], 1);
    submit(&mut world, &[(1, Normal), (1, Low)]);
    prioritise(&mut world, 2, High);
    let order = work(&mut world, 20);
    assert_eq!(order, [&[1_u8; 2][..], &[2; 10], &[1; 8]].concat());
}

#[test]
fn after_a_hold_a_priority_moves_a_job_ahead_only_of_those_of_its_key() {
    let mut world = World::new();
    world.join([node(1), node(2)], 1);
    world.tell(Event::Held(true));
    submit(&mut world, &[(1, Low), (2, High), (1, Normal)]);
    let order = world.scheduler.jobs_by_priority();
    assert_eq!(order, [3, 2, 1].map(|number| JobId([number; 32])));
    world.tell(Event::Held(false));
    assert_eq!(work(&mut world, 2), [3, 3]);
}
