//! Capacity: who can take a job, what a waiting job says, and the preference for holders of files.

use super::world::{JOB, World, job, lie, node, truth};
use crate::{
    Effect, Event, JobPlan, NeededFiles, Needs, Network, NodeId, NodeInfo, Reputation,
    SchedulerConfig,
};
use shared::api::jobs::{Lacking, WaitingReason};
use shared::ids::{Digest, JobId};
use shared::volunteer::protocol::{Capacity, Pause, SHORT_WALL_MS};
use std::collections::BTreeSet;

const LIST: Digest = Digest([3; 32]);
const PHONE: Capacity = Capacity {
    module_bytes: 16 << 20,
    files_bytes: 8 << 20,
    wall_ms: SHORT_WALL_MS,
    ..Capacity::UNLIMITED
};

fn files(mib: u64) -> Needs {
    let files = Some(NeededFiles {
        list: LIST,
        bytes: mib << 20,
    });
    Needs {
        files,
        ..Needs::default()
    }
}

fn lacking(world: &World) -> Option<Lacking> {
    world.scheduler.waiting_reason(JOB)?.lacking()
}

#[test]
fn a_released_node_gets_only_what_its_version_runs() {
    let most = Needs {
        memory_pages: 16_384,
        module_bytes: 16 << 20,
        files: None,
        wall_ms: 120_000,
        is_private: false,
        project: None,
        loads_code: false,
        webassembly: false,
    };
    for (needs, seats) in [
        (most, 2),
        (files(0), 0),
        (
            Needs {
                memory_pages: 16_385,
                ..most
            },
            0,
        ),
        (
            Needs {
                module_bytes: (16 << 20) + 1,
                ..most
            },
            0,
        ),
        (
            Needs {
                wall_ms: 120_001,
                ..most
            },
            0,
        ),
    ] {
        let mut world = World::new();
        world.submit_with(job(1), needs);
        let large = |number| NodeInfo {
            memory_pages: 32_768,
            ..node(number)
        };
        world.join((1..=3).map(large), 1);
        assert_eq!(world.running.len(), seats, "{needs:?}");
        let outdated = Lacking {
            version: true,
            ..Lacking::default()
        };
        assert_eq!(lacking(&world), (seats == 0).then_some(outdated));
    }
}

#[test]
fn a_job_that_nobody_can_take_says_why_and_holds_up_no_other() {
    let mut world = World::new();
    world.join_capable((1..=2).map(node), 1);
    for number in 1..=2 {
        world.capacity(NodeId(number), PHONE, &[]);
    }
    let needs = Needs {
        memory_pages: 2048,
        module_bytes: (19 << 20) + 1,
        wall_ms: 600_000,
        ..files(48)
    };
    world.submit_with(job(1), needs);
    let lacking = Some(Lacking {
        version: false,
        memory_mib: Some(128),
        module_mib: Some(20),
        files_mib: Some(48),
        wall_seconds: Some(600),
        ..Lacking::default()
    });
    let reason = WaitingReason::TooFewVolunteers {
        eligible: 0,
        needed: 2,
        lacking,
        timed_out: false,
        policy: None,
        has_lone_votes: false,
    };
    assert_eq!(world.scheduler.waiting_reason(JOB), Some(reason));
    assert!(world.scheduler.jobs.are_idle(), "no search visits it");
    let id = JobId([2; 32]);
    world.submit_with(JobPlan { id, ..job(1) }, files(8));
    let jobs: Vec<_> = world.running.iter().map(|(_, seat)| seat.job).collect();
    assert_eq!(jobs, [id, id]);
}

#[test]
fn a_job_that_loads_code_waits_for_nodes_that_can_and_says_so() {
    let mut world = World::new();
    world.join_capable((1..=3).map(node), 1);
    for number in 1..=3 {
        world.capacity(NodeId(number), Capacity::UNLIMITED, &[]);
    }
    let needs = Needs {
        loads_code: true,
        ..Needs::default()
    };
    world.submit_with(job(1), needs);
    let expected = Lacking {
        loads_code: true,
        ..Lacking::default()
    };
    assert_eq!(lacking(&world), Some(expected));
    assert!(world.running.is_empty());

    let able = BTreeSet::from([NodeId(2), NodeId(3)]);
    for node in able.clone() {
        world.tell(Event::LoadsCode { node });
    }
    let asked: BTreeSet<NodeId> = world.running.iter().map(|(node, _)| *node).collect();
    assert_eq!(asked, able);
}

#[test]
fn a_node_is_not_called_outdated_before_it_could_say_what_it_takes() {
    let mut world = World::new();
    world.submit_with(job(1), files(1));
    world.join_capable([node(1)], 1);
    let blames = |effect: &Effect| matches!(effect, Effect::JobWaiting { reason: Some(why), .. } if why.lacking().is_some());
    assert!(!world.take().iter().any(blames));
}

#[test]
fn a_node_that_would_not_fetch_the_files_takes_the_job_once_it_holds_them() {
    let mut world = World::new();
    world.join_capable((1..=2).map(node), 1);
    world.capacity(NodeId(1), PHONE, &[]);
    world.submit_with(job(1), files(48));
    assert!(world.running.is_empty());
    world.capacity(NodeId(1), PHONE, &[LIST]);
    assert_eq!(world.running.len(), 2);
}

/// The others are proven and have networks of their own, so that no rule would relax for them.
#[test]
fn three_newcomers_of_one_network_among_thousands_that_cannot_take_a_job_decide_it_at_once() {
    let mut world = World::new();
    world.join((10..2000).map(node), 1);
    let at_home = |number| NodeInfo {
        network: Network([0; 8]),
        reputation: Reputation::default(),
        ..node(number)
    };
    world.join_capable((1..=3).map(at_home), 1);
    world.submit_with(job(1), files(48));
    let first = world.running[0].0;
    world.work(|node, _| if node == first { lie(0) } else { truth() });
    assert_eq!(world.decisions().len(), 1);
}

#[test]
fn the_last_takers_are_found_after_many_have_left() {
    let mut world = World::new();
    world.join((1000..3000).map(node), 1);
    world.join_capable((1..=300).map(node), 1);
    // Both jobs share one list of takers.
    let id = JobId([2; 32]);
    world.submit_with(JobPlan { id, ..job(0) }, files(48));
    for number in 1..=298 {
        world.leave(number);
    }
    world.submit_with(job(1), files(48));
    assert_eq!(world.running.len(), 2);
}

/// Runs a job of one task with the files. Returns the nodes of its two seats.
fn seats_of_a_task(world: &mut World) -> [NodeId; 2] {
    world.submit_with(job(1), files(48));
    let seats = [0, 1].map(|seat| world.running[seat].0);
    world.work(|_, _| truth());
    world.commit(0);
    world.tell(Event::JobEnded { job: JOB });
    seats
}

#[test]
fn holders_of_the_files_are_preferred_only_for_seats_that_are_no_majority() {
    let mut world = World::new();
    world.join_capable((1..=40).map(node), 1);
    let holders = seats_of_a_task(&mut world);
    for holder in holders {
        world.capacity(holder, Capacity::UNLIMITED, &[LIST]);
    }
    let mut deciding = BTreeSet::new();
    for _ in 0..40 {
        let [first, second] = seats_of_a_task(&mut world);
        assert!(holders.contains(&first));
        deciding.insert(second);
    }
    assert!(deciding.len() > 15, "{deciding:?}");
}

#[test]
fn a_claim_without_an_accepted_vote_changes_no_seat() {
    for seed in 0..10 {
        let seats = [0, 10].map(|claimants| {
            let mut world = World::seeded(SchedulerConfig::default(), [seed; 32]);
            world.join_capable((1..=40).map(node), 1);
            for number in 1..=claimants {
                world.capacity(NodeId(number), Capacity::UNLIMITED, &[LIST]);
            }
            seats_of_a_task(&mut world)
        });
        assert_eq!(seats[0], seats[1]);
    }
}

#[test]
fn a_seat_with_large_files_is_held_while_a_slow_link_fetches_them() {
    let mut world = World::new();
    world.join_capable((1..=2).map(node), 1);
    world.submit_with(job(1), files(100));
    let seats = world.running.clone();
    world.compute_for(14);
    assert_eq!(world.running, seats);
    world.compute_for(2);
    assert!(world.running.is_empty());
}

#[test]
fn a_short_task_is_held_while_its_module_is_fetched_and_compiled_but_not_for_ever() {
    for (mib, minutes) in [(12, 4), (140, 40)] {
        let mut world = World::new();
        world.join_capable((1..=2).map(node), 1);
        let needs = Needs {
            module_bytes: mib << 20,
            ..Needs::default()
        };
        world.submit_with(job(1), needs);
        let seats = world.running.clone();
        world.compute_for(minutes);
        assert_eq!((seats.len(), &world.running), (2, &seats));
        world.compute_for(1);
        assert!(seats.iter().all(|seat| !world.running.contains(seat)));
    }
}

#[test]
fn paused_nodes_are_not_enough_and_the_job_says_how_many_are_on_battery() {
    let mut world = World::new();
    world.join_capable((1..=3).map(node), 0);
    for (number, pause) in [
        (1, None),
        (2, Some(Pause::Other)),
        (3, Some(Pause::Battery)),
    ] {
        world.capacity(NodeId(number), Capacity { pause, ..PHONE }, &[]);
    }
    world.submit_with(job(1), Needs::default());
    let lacking = Some(Lacking {
        paused: 2,
        on_battery: 1,
        ..Lacking::default()
    });
    let reason = WaitingReason::TooFewVolunteers {
        eligible: 1,
        needed: 2,
        lacking,
        timed_out: false,
        policy: None,
        has_lone_votes: false,
    };
    assert_eq!(world.scheduler.waiting_reason(JOB), Some(reason));
    world.capacity(NodeId(3), PHONE, &[]);
    assert_eq!(
        world
            .scheduler
            .waiting_reason(JOB)
            .and_then(|reason| reason.missing_volunteers()),
        None
    );
}

#[test]
fn a_node_that_helps_only_public_jobs_gets_no_task_of_another() {
    for (is_private, seats) in [(false, 2), (true, 0)] {
        let mut world = World::new();
        world.join_capable((1..=2).map(node), 1);
        for number in 1..=2 {
            world.capacity(
                NodeId(number),
                Capacity {
                    only_public: true,
                    ..PHONE
                },
                &[],
            );
        }
        world.submit_with(
            job(1),
            Needs {
                is_private,
                ..Needs::default()
            },
        );
        assert_eq!(world.running.len(), seats);
        assert_eq!(
            lacking(&world).is_some_and(|lacking| lacking.only_public),
            is_private
        );
    }
}
