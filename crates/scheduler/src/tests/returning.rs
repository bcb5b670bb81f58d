//! Backoff: when a node that lost a seat gets one again.

use super::world::{JOB, World, job, node, truth};
use crate::{
    Decision, Diversity, Effect, Event, JobPlan, Network, NodeId, NodeInfo, Reputation,
    SchedulerConfig, SeatRef,
};
use shared::api::jobs::WaitingReason;
use shared::ids::{JobId, UnixMs};
use shared::volunteer::protocol::{IdleReason, UnableReason};
use shared::vote::outcome::Outcome;

impl World {
    /// Node `number` returns over connection `id`.
    fn returns(&mut self, number: u64, id: u64) {
        let id = NodeId(id);
        self.join([NodeInfo { id, ..node(number) }], 1);
    }

    fn held(&self, id: u64) -> Vec<SeatRef> {
        let running = self.running.iter().filter(|(at, _)| at.0 == id);
        running.map(|(_, seat)| *seat).collect()
    }

    fn unable(&mut self, (node, seat): (NodeId, SeatRef), reason: UnableReason) {
        self.running.retain(|at| *at != (node, seat));
        let nonce = seat.nonce;
        self.tell(Event::Unable {
            node,
            nonce,
            reason,
        });
    }

    /// Time until this connection gets a seat, in steps of 100 ms; `None` after an hour.
    fn until_held(&mut self, id: u64) -> Option<u64> {
        let from = self.now;
        while self.held(id).is_empty() {
            if self.now.since(from) > 3_600_000 {
                return None;
            }
            self.later(100);
        }
        Some(self.now.since(from))
    }
}

#[test]
fn a_node_that_left_gets_its_task_again_after_a_pause_each_time_twice_as_long() {
    let mut world = World::new();
    world.join([node(1), node(2)], 1);
    world.submit(job(1));
    let mut pauses = Vec::new();
    let mut connection = 1;
    for next in 11..20 {
        world.leave(connection);
        world.returns(1, next);
        pauses.push(world.until_held(next).unwrap());
        connection = next;
    }
    let seconds = [1, 2, 4, 8, 16, 32, 60, 60, 60];
    assert_eq!(pauses, seconds.map(|seconds| seconds * 1000));
    // The other node was silent for longer than its lease.
    world.slots(NodeId(2), 1);
    world.later(100);
    world.work(|_, _| truth());
    assert_eq!(world.decisions().len(), 1);
}

#[test]
fn a_task_goes_to_a_node_that_never_had_it_before_it_goes_to_one_that_lost_it() {
    for seed in 0..20 {
        let mut world = World::seeded(SchedulerConfig::default(), [seed; 32]);
        world.join((1..=3).map(node), 1);
        world.submit(job(1));
        let [first, second] = [0, 1].map(|at| world.running[at].0.0);
        world.leave(first);
        let third = 6 - first - second;
        assert_eq!(world.held(third).len(), 1, "at once");
        world.returns(first, 11);
        world.later(5_000);
        world.join([node(4)], 1);
        world.leave(third);
        assert_eq!((world.held(11).len(), world.held(4).len()), (0, 1));
        world.leave(4);
        assert_eq!(world.held(11).len(), 1, "nobody else is left");
    }
}

#[test]
fn only_a_node_that_could_not_run_a_task_never_gets_it_again() {
    for (reason, may_return) in [
        (UnableReason::Stopped, true),
        (UnableReason::Frozen, true),
        (UnableReason::Fetch, true),
        (UnableReason::HostMemory, false),
        (UnableReason::WallClock, false),
        (UnableReason::Engine, false),
        (UnableReason::Capability, false),
    ] {
        let mut world = World::new();
        world.join([node(1), node(2)], 1);
        world.submit(job(1));
        let at = world.running[0];
        world.unable(at, reason);
        world.slots(at.0, 1);
        assert!(world.held(at.0.0).is_empty());
        assert_eq!(world.until_held(at.0.0).is_some(), may_return, "{reason:?}");
    }
}

#[test]
fn two_reloads_cost_no_pause_in_a_job_and_further_ones_a_growing_one() {
    let mut world = World::new();
    world.join((1..=4).map(node), 1);
    world.submit(job(1000));
    let mut connection = 1;
    let mut pauses = Vec::new();
    for next in 11..17 {
        world.later(10);
        world.leave(connection);
        world.returns(1, next);
        pauses.push(world.until_held(next).unwrap());
        connection = next;
    }
    assert_eq!(pauses, [0, 0, 1000, 2000, 4000, 8000]);
    // Each vote takes one loss back.
    for _ in 0..6 {
        let seat = world.held(connection)[0];
        world.vote((NodeId(connection), seat), truth());
        world.slots(NodeId(connection), 1);
    }
    world.leave(connection);
    world.returns(1, 20);
    assert_eq!(world.until_held(20), Some(0));
}

#[test]
fn leaving_or_pausing_with_many_seats_is_losing_one() {
    let mut world = World::new();
    let four = |number| NodeInfo {
        slots: 4,
        ..node(number)
    };
    world.join((1..=4).map(four), 4);
    world.submit(job(1000));
    world.later(10);
    world.leave(1);
    world.join(
        [NodeInfo {
            id: NodeId(11),
            ..four(1)
        }],
        4,
    );
    assert_eq!(world.held(11).len(), 4);
    world.later(10);
    for seat in world.held(11) {
        world.unable((NodeId(11), seat), UnableReason::Stopped);
    }
    world.slots(NodeId(11), 0);
    world.later(10);
    world.slots(NodeId(11), 4);
    assert_eq!(world.held(11).len(), 4, "the second time");
}

#[test]
fn a_node_in_a_pause_gets_tasks_of_other_jobs_and_is_told_how_long_the_pause_is() {
    let mut world = World::new();
    world.join((1..=4).map(node), 1);
    world.submit(job(1000));
    for (before, next) in [(1, 11), (11, 12), (12, 13)] {
        world.later(10);
        world.leave(before);
        world.take();
        world.returns(1, next);
    }
    let until_ms = world.now.plus(1000);
    let reason = IdleReason::Backoff { until_ms };
    let node = NodeId(13);
    assert!(world.take().contains(&Effect::Idle { node, reason }));
    world.submit(JobPlan {
        id: JobId([2; 32]),
        ..job(5)
    });
    assert_eq!(world.held(13)[0].job, JobId([2; 32]));
}

#[test]
fn a_node_that_rests_after_an_invalid_vote_is_told_until_when() {
    let mut world = World::with(SchedulerConfig::for_deployment(Diversity::Auto));
    world.join((1..=3).map(node), 1);
    world.submit(job(1));
    let (liar, seat) = world.running[0];
    world.tell(Event::InvalidVote {
        node: liar,
        nonce: seat.nonce,
    });
    world.take();
    world.slots(liar, 1);
    let told = world.take().into_iter().find_map(|effect| match effect {
        Effect::Idle { node, reason } if node == liar => Some(reason),
        _ => None,
    });
    let until_ms = world.now.plus(600_000);
    assert_eq!(told, Some(IdleReason::Backoff { until_ms }));
}

#[test]
fn a_task_waits_for_its_output_while_all_voters_are_away_for_a_moment() {
    let mut world = World::new();
    world.join([node(1), node(2)], 1);
    world.submit(job(1));
    let large = Outcome::ok(&vec![1; 100_000], 7);
    let voters = world.running.clone();
    for voter in &voters {
        world.vote(*voter, large);
    }
    world.leave(1);
    world.leave(2);
    world.later(5_000);
    for (at, seat) in voters {
        let id = NodeId(at.0 + 10);
        world.returns(at.0, id.0);
        world.send_vote((id, seat), large);
    }
    let sha256 = large.output_sha256;
    world.tell(Event::OutputArrived {
        job: JOB,
        task: 0,
        sha256,
    });
    let decisions = world.decisions();
    assert!(
        matches!(decisions[..], [Decision::Accepted(_)]),
        "{decisions:?}"
    );
}

#[test]
fn however_often_all_volunteers_lose_their_connections_the_job_ends() {
    let mut world = World::new();
    let network = Network([7; 8]);
    let behind_one_router = |number, id| NodeInfo {
        id: NodeId(id),
        network,
        reputation: Reputation::default(),
        ..node(number)
    };
    world.join((1..=3).map(|number| behind_one_router(number, number)), 3);
    world.submit(job(9));
    for round in 1..=10 {
        for number in 1..=3 {
            world.leave(number + (round - 1) * 10);
        }
        world.later(5_000);
        world.join(
            (1..=3).map(|number| behind_one_router(number, number + round * 10)),
            3,
        );
        let too_few = matches!(
            world.scheduler.waiting_reason(JOB),
            Some(WaitingReason::TooFewVolunteers { .. } | WaitingReason::TooFewNetworks { .. })
        );
        assert!(!too_few, "enough are there");
    }
    for _ in 0..200 {
        world.work(|_, _| truth());
        world.later(500);
    }
    assert_eq!(world.decisions().len(), 9);
}

/// Three networks are connected. Under `auto` the task may therefore have one node of each, and two
/// of them cannot run it.
#[test]
fn under_auto_a_task_that_only_the_seat_rules_keep_from_everybody_is_freed_from_them() {
    for diversity in [Diversity::Auto, Diversity::Strict] {
        let mut world = World::with(SchedulerConfig {
            diversity,
            ..SchedulerConfig::default()
        });
        let network = node(1).network;
        let neighbour = NodeInfo { network, ..node(4) };
        world.join([node(1), node(2), node(3), neighbour], 1);
        world.submit(job(1));
        for _ in 0..4 {
            let unable = world.running.iter().find(|(at, _)| matches!(at.0, 2 | 3));
            if let Some(at) = unable.copied() {
                world.unable(at, UnableReason::Engine);
            }
        }
        world.later(500);
        world.later(500);
        let expected = if diversity == Diversity::Auto { 2 } else { 1 };
        assert_eq!(world.running.len(), expected, "{diversity:?}");
    }
}

#[test]
fn a_task_that_nobody_can_fetch_fails_after_a_while_and_not_in_one_bad_moment() {
    let mut world = World::new();
    world.join((1..=20).map(node), 1);
    world.submit(job(1));
    let begun = world.now;
    while world.decisions().is_empty() {
        while let Some(at) = world.running.first().copied() {
            world.unable(at, UnableReason::Fetch);
        }
        for number in 1..=20 {
            world.slots(NodeId(number), 1);
        }
        world.later(500);
        assert!(world.now < UnixMs(begun.0 + 3_600_000));
    }
    assert!(world.now.since(begun) >= 60_000);
}

#[test]
fn inputs_and_outputs_that_do_not_arrive_fail_no_task_while_the_store_fails() {
    let large = Outcome::ok(&vec![1; 100_000], 7);
    for has_input in [false, true] {
        let mut world = World::new();
        world.join((1..=20).map(node), 1);
        world.submit(job(1));
        for store_fails in [true, false] {
            for _ in 0..600 {
                if store_fails {
                    world.tell(Event::StoreFailed);
                }
                while let Some(at) = world.running.first().copied() {
                    if has_input {
                        world.vote(at, large);
                    } else {
                        world.unable(at, UnableReason::Fetch);
                    }
                }
                for number in 1..=20 {
                    world.slots(NodeId(number), 1);
                }
                world.later(1_000);
            }
            assert_eq!(world.decisions().is_empty(), store_fails, "{has_input}");
        }
    }
}
