//! Joined devices: they compute at the same time, but never the same task.

use super::world::{
    JOB, World, accepted, finished, job, key, last_task, newcomer, node, sealed, truth,
};
use crate::{Check, Diversity, Event, SchedulerConfig};

fn join_devices(world: &mut World) {
    world.tell(Event::DevicesJoined {
        keys: vec![key(1), key(2)],
    });
}

#[test]
fn joined_devices_count_as_one_volunteer_and_share_no_task_even_without_diversity() {
    for kind in [node, newcomer] {
        let mut world = World::with(SchedulerConfig::for_deployment(Diversity::Off));
        join_devices(&mut world);
        world.join([1, 2].map(kind), 1);
        world.submit(job(15));
        assert_eq!(
            world
                .scheduler
                .waiting_reason(JOB)
                .unwrap()
                .missing_volunteers(),
            Some(1)
        );
        world.join([kind(3)], 1);
        for _ in 0..3 {
            world.work(|_, _| truth());
            world.later(500);
        }
        let [first, second, third] = [1, 2, 3].map(|number| world.facts(number).len());
        assert!(first > 0 && second > 0);
        assert_eq!(
            (first + second, third, world.decisions().len()),
            (15, 15, 15)
        );
    }
}

#[test]
fn devices_that_are_joined_while_they_run_a_task_have_one_vote() {
    let mut world = World::new();
    world.join([1, 2].map(node), 1);
    world.submit(last_task());
    join_devices(&mut world);
    world.work(|_, _| truth());
    assert!(world.decisions().is_empty());
    world.join([node(3)], 1);
    world.work(|_, _| truth());
    assert_eq!(accepted(&world.decisions()).agree.len(), 2);
}

#[test]
fn a_device_neither_confirms_nor_checks_the_vote_of_one_that_has_left() {
    let mut lone = World::new();
    lone.submit(last_task());
    lone.tell(Event::JobPublished {
        position: 0,
        job: JOB,
        project: None,
    });
    lone.join([newcomer(1)], 1);
    lone.vote_as(1, 0, truth());
    lone.leave(1);
    let mut checking = World::new();
    checking.submit(finished(9));
    let checks = vec![Check {
        task: 0,
        sealed: sealed(truth(), &[1]),
        missing: 1,
    }];
    checking.tell(Event::Checks { job: JOB, checks });
    for mut world in [lone, checking] {
        join_devices(&mut world);
        world.join([newcomer(2)], 1);
        world.later(500);
        assert!(world.running.is_empty());
        world.join([newcomer(3)], 1);
        world.vote_as(3, 0, truth());
    }
}

#[test]
fn a_device_that_leaves_its_group_votes_with_one_of_the_others() {
    let mut world = World::new();
    for keys in [vec![key(1), key(2), key(3)], vec![key(3)]] {
        world.tell(Event::DevicesJoined { keys });
    }
    world.submit(last_task());
    world.join([1, 2].map(node), 1);
    assert!(world.running.is_empty());
    world.join([node(3)], 1);
    assert_eq!(world.running.len(), 2);
}
