//! Projects: which jobs a node gets that has chosen one, and who counts for a project's risk.

use super::world::{JOB, World, job, newcomer, node, truth};
use crate::{Effect, Event, JobPlan, NodeId, NodeInfo, ProjectId};
use shared::api::jobs::Priority;
use shared::api::nodes::ProjectRisk;
use shared::ids::JobId;

const OTHER: JobId = JobId([2; 32]);

fn choose(world: &mut World, number: u64, name: Option<&str>, helps_others: bool) {
    let (node, project) = (NodeId(number), name.map(ProjectId::of));
    world.tell(Event::ProjectChosen {
        node,
        project,
        helps_others,
    });
}

/// [`JOB`] is in the project `tides`, which the nodes 1 and 2 have chosen. [`OTHER`] is private.
fn tides(helps_others: bool) -> World {
    let mut world = World::new();
    world.submit(JobPlan {
        id: OTHER,
        ..job(30)
    });
    world.submit(job(30));
    world.tell(Event::JobPublished {
        job: JOB,
        project: Some(ProjectId::of("tides")),
        position: 0,
    });
    for number in [1, 2] {
        world.join([newcomer(number)], 0);
        choose(&mut world, number, Some("tides"), helps_others);
        world.slots(NodeId(number), 1);
    }
    world
}

/// Works until nothing is left. Returns the job of each seat of the nodes 1 and 2.
fn work(world: &mut World) -> Vec<JobId> {
    for _ in 0..3 {
        world.later(500);
        world.work(|_, _| truth());
    }
    let jobs = world.take().into_iter().filter_map(|effect| match effect {
        Effect::Assign { node, seat } if node.0 <= 2 => Some(seat.job),
        _ => None,
    });
    jobs.collect()
}

#[test]
fn a_node_takes_only_its_project_until_it_chooses_otherwise() {
    let mut world = tides(false);
    assert_eq!(work(&mut world), [JOB; 60]);
    let reason = world.scheduler.waiting_reason(OTHER).unwrap();
    assert!(reason.lacking().unwrap().other_project);
    choose(&mut world, 1, None, true);
    choose(&mut world, 2, Some("stars"), true);
    assert_eq!(work(&mut world), [OTHER; 60]);
}

#[test]
fn a_node_helps_others_only_while_its_project_has_no_work_and_is_not_drawn_before() {
    assert_eq!(work(&mut tides(true)), [[JOB; 60], [OTHER; 60]].concat());
    let mut world = tides(true);
    world.join([3, 4].map(newcomer), 1);
    assert!(!work(&mut world).contains(&OTHER));
}

#[test]
fn the_jobs_of_a_project_run_oldest_first_within_a_priority() {
    let mut world = World::new();
    let [oldest, middle, newest, urgent] = [4, 3, 5, 6].map(|id| JobId([id; 32]));
    for (id, position) in [(middle, 2), (newest, 3), (oldest, 1), (urgent, 4)] {
        world.submit(JobPlan { id, ..job(30) });
        world.tell(Event::JobPublished {
            job: id,
            project: Some(ProjectId::of("tides")),
            position,
        });
    }
    world.tell(Event::JobPrioritised {
        job: urgent,
        priority: Priority::High,
    });
    world.join([1, 2].map(newcomer), 1);
    let seats = work(&mut world);
    // A job may begin while the last votes of the one before are still missing.
    let middles: Vec<JobId> = seats.iter().copied().skip(30).step_by(60).collect();
    assert_eq!(middles, [urgent, oldest, middle, newest]);
    let of_newest = seats.iter().take(170).filter(|job| **job == newest);
    assert_eq!(of_newest.count(), 0);
}

#[test]
fn a_job_that_becomes_private_leaves_its_project() {
    let mut world = tides(false);
    world.tell(Event::JobListed {
        job: JOB,
        is_private: true,
    });
    world.take();
    assert!(work(&mut world).is_empty());
}

#[test]
fn the_risk_counts_those_who_take_the_project_or_have_left_a_vote() {
    let mut world = tides(false);
    world.leave(2);
    work(&mut world);
    world.leave(1);
    let neighbour = NodeInfo {
        network: node(1).network,
        ..newcomer(3)
    };
    world.join([neighbour, node(4), node(5), newcomer(6)], 0);
    choose(&mut world, 3, Some("tides"), true);
    choose(&mut world, 5, Some("stars"), false);
    let risk = world
        .scheduler
        .project_risk(ProjectId::of("tides"), job(1).submitter_key);
    let expected = ProjectRisk {
        volunteers: 4,
        chosen: 1,
        proven: 1,
        networks: 3,
        largest_network: 2,
    };
    assert_eq!((risk, risk.wrong(3)), (expected, Some(0.5)));
}
