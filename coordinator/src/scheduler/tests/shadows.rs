//! Shadow seats: which tasks are run once more before the commit, and by which node.

use super::world::{JOB, World, accepted, job, key, lie, node, truth};
use crate::scheduler::{
    Defences, Effect, Event, JobPlan, Network, NodeFact, NodeId, NodeInfo, Reputation,
    SchedulerConfig, SeatRef, Source,
};
use shared::api::jobs::Priority;
use shared::ids::JobId;
use shared::job::Policy;
use shared::volunteer::protocol::Settlement;
use std::collections::{BTreeMap, BTreeSet};

fn with(defences: Defences) -> World {
    World::with(SchedulerConfig {
        defences,
        ..SchedulerConfig::default()
    })
}

/// Every task gets a shadow seat.
fn shadowed() -> World {
    with(Defences {
        shadows: 1000,
        ..Defences::default()
    })
}

fn shadows(world: &World) -> Vec<(NodeId, SeatRef)> {
    let running = world.running.iter().copied();
    running.filter(|(_, seat)| seat.is_shadow).collect()
}

/// The seats of the first task.
fn voters(world: &World) -> Vec<(NodeId, SeatRef)> {
    let running = world.running.iter().copied();
    running.filter(|(_, seat)| seat.task == 0).collect()
}

/// Two nodes agree on the first task, which is held back. Returns its shadow seat.
fn held(world: &mut World) -> (NodeId, SeatRef) {
    for voter in voters(world) {
        world.vote(voter, truth());
    }
    assert!(world.decisions().is_empty());
    shadows(world)[0]
}

/// Nodes 1 and 2 run all of six tasks. Node 3 is idle: it came too late for a copy of their seats.
fn six_tasks(mut world: World) -> World {
    let busy = (1..=2).map(|number| NodeInfo {
        slots: 6,
        ..node(number)
    });
    world.join(busy, 6);
    world.submit(job(6));
    world.join([node(3)], 1);
    world
}

#[test]
fn a_decided_task_is_held_back_until_one_more_node_agrees_which_no_certificate_counts() {
    let mut world = six_tasks(shadowed());
    let shadow = held(&mut world);
    world.vote(shadow, truth());
    let accepted = accepted(&world.decisions());
    assert_eq!((accepted.agree.len(), accepted.dissent.len()), (2, 0));
    let nonce = shadow.1.nonce;
    assert!(accepted.agree.iter().all(|vote| vote.nonce != nonce));
    world.take();
    world.commit(accepted.task);
    let settlement = Settlement::Accepted { ledger_index: None };
    assert!(world.settlements().contains(&(shadow.0, nonce, settlement)));
    assert_eq!(world.facts(shadow.0.0), [&NodeFact::Accepted { credit: 7 }]);
}

#[test]
fn its_node_is_told_a_seat_like_any_other() {
    let mut world = six_tasks(shadowed());
    let voters = voters(&world);
    let shadow = held(&mut world).1;
    let is_like = |voter: &(NodeId, SeatRef)| {
        (voter.1.seat, voter.1.attempt) == (shadow.seat, shadow.attempt)
    };
    assert!(voters.iter().any(is_like));
    assert!(voters.iter().all(|voter| voter.1.nonce != shadow.nonce));
}

#[test]
fn progress_shows_a_task_that_is_held_back_like_one_that_needs_votes() {
    let mut world = six_tasks(shadowed());
    let progress = |world: &World| {
        let scheduler = &world.scheduler;
        (scheduler.begun_tasks(JOB, 6), scheduler.job_counts(JOB))
    };
    let before = progress(&world);
    let shadow = held(&mut world);
    assert_eq!(progress(&world), before);
    world.vote(shadow, truth());
    assert_ne!(progress(&world), before, "now it is decided");
}

#[test]
fn the_last_five_tasks_of_a_job_are_not_held_back() {
    let mut world = shadowed();
    world.join((1..=4).map(node), 1);
    world.submit(job(5));
    world.work(|_, seat| {
        assert!(!seat.is_shadow);
        truth()
    });
    assert_eq!(world.decisions().len(), 5);
}

#[test]
fn a_task_that_no_other_node_could_run_is_not_held_back() {
    let mut world = six_tasks(shadowed());
    world.leave(3);
    for voter in voters(&world) {
        world.vote(voter, truth());
    }
    assert_eq!(accepted(&world.decisions()).agree.len(), 2);
}

/// All tasks of a job are decided at once, though 70 nodes are connected and every task would be
/// held back.
fn holds_nothing_up(defences: Defences, nodes: impl Fn(u64) -> NodeInfo, policy: Policy) {
    let mut world = with(defences);
    world.join((1..=70).map(nodes), 1);
    world.submit(JobPlan { policy, ..job(20) });
    world.work(|_, _| truth());
    assert_eq!(world.decisions().len(), 20);
}

#[test]
fn an_audit_for_which_no_node_is_proven_holds_nothing_up_in_a_large_network() {
    let audits = Defences {
        audits: 1000,
        ..Defences::default()
    };
    let newcomer = |number| NodeInfo {
        reputation: Reputation::default(),
        ..node(number)
    };
    holds_nothing_up(audits, newcomer, Policy::Balanced);
}

#[test]
fn a_private_group_whose_members_have_all_voted_holds_nothing_up_in_a_large_network() {
    let shadows = Defences {
        shadows: 1000,
        ..Defences::default()
    };
    let of_two = |number| NodeInfo {
        pools: if number <= 2 {
            vec!["lab".to_owned()]
        } else {
            Vec::new()
        },
        ..node(number)
    };
    holds_nothing_up(shadows, of_two, Policy::Pool("lab".to_owned()));
}

#[test]
fn a_node_that_dawdles_on_a_shadow_seat_holds_nobody_up() {
    let mut world = six_tasks(shadowed());
    let shadow = held(&mut world);
    world.later(29_999);
    assert!(world.decisions().is_empty());
    world.later(1);
    assert_eq!(accepted(&world.decisions()).agree.len(), 2);
    let (node, nonce) = (shadow.0, shadow.1.nonce);
    assert!(world.take().contains(&Effect::Cancel { node, nonce }));
}

#[test]
fn a_shadow_seat_that_comes_back_goes_to_another_node() {
    let mut world = six_tasks(shadowed());
    let shadow = held(&mut world);
    world.leave(shadow.0.0);
    assert!(shadows(&world).is_empty());
    world.join([node(9)], 1);
    let other = shadows(&world);
    assert_eq!((other.len(), other[0].0), (1, NodeId(9)));
    world.vote(other[0], truth());
    assert_eq!(world.decisions().len(), 1);
}

#[test]
fn an_audit_is_for_proven_nodes_of_other_networks() {
    let mut world = six_tasks(with(Defences {
        audits: 1000,
        ..Defences::default()
    }));
    world.leave(3);
    let network = Network(1_u64.to_be_bytes());
    let neighbour = NodeInfo { network, ..node(6) };
    let reputation = Reputation::default();
    let newcomer = NodeInfo {
        reputation,
        ..node(4)
    };
    world.join([node(5)], 0);
    for voter in voters(&world) {
        world.vote(voter, truth());
    }
    world.join([neighbour, newcomer], 1);
    assert!(shadows(&world).is_empty());
    world.slots(NodeId(5), 1);
    assert_eq!(shadows(&world)[0].0, NodeId(5));
}

#[test]
fn no_node_runs_a_task_twice_while_the_votes_agree() {
    let mut world = shadowed();
    world.join(
        (1..=5).map(|number| NodeInfo {
            slots: 4,
            ..node(number)
        }),
        4,
    );
    world.submit(job(60));
    let mut seen = BTreeSet::new();
    while let Some(at) = world.running.first().copied() {
        assert!(seen.insert((at.0, at.1.task)));
        world.vote(at, truth());
        world.slots(at.0, 4);
    }
    assert_eq!(world.decisions().len(), 60);
    assert!(world.scheduler.counters().shadow_runs > 50);
    assert_eq!(world.scheduler.job_counts(JOB).unwrap().voted, 60);
}

const ALWAYS: Defences = Defences {
    shadows: 1000,
    audits: 0,
    ..Defences::FULL
};

/// Three nodes run task 0 of six. Returns its two real seats and its shadow seat.
fn copied() -> (World, [(NodeId, SeatRef); 3]) {
    let mut world = World::with(SchedulerConfig {
        defences: ALWAYS,
        max_open_tasks: 1,
        ..SchedulerConfig::default()
    });
    world.join((1..=3).map(node), 1);
    world.submit(job(6));
    let seats: [_; 3] = world.running.clone().try_into().unwrap();
    let told = seats.map(|(_, seat)| (seat.seat, seat.is_shadow));
    assert_eq!(told, [(0, false), (1, false), (1, true)]);
    (world, seats)
}

#[test]
fn a_lie_on_the_copy_of_a_seat_is_found_whether_it_comes_before_the_votes_or_after_them() {
    for turn in 0..3 {
        let (mut world, mut seats) = copied();
        let liar = seats[2].0;
        seats.rotate_left(turn);
        for seat in seats {
            world.vote(seat, if seat.0 == liar { lie(0) } else { truth() });
        }
        assert!(world.decisions().is_empty());
        world.referee(Some(truth()));
        assert_eq!(world.liars(), [key(liar.0)]);
        assert_eq!(accepted(&world.decisions()).dissent, []);
    }
}

#[test]
fn among_three_nodes_the_one_that_ran_the_copy_breaks_the_tie() {
    let (mut world, [first, second, copy]) = copied();
    world.vote(first, truth());
    world.vote(second, lie(0));
    world.slots(copy.0, 1);
    world.later(1000);
    assert_eq!(world.running, [copy]);
    world.work(|_, _| truth());
    let accepted = accepted(&world.decisions());
    assert_eq!((accepted.agree.len(), accepted.dissent.len()), (2, 1));
    assert!(accepted.agree.iter().all(|vote| vote.nonce != copy.1.nonce));
}

#[test]
fn a_node_that_ran_the_copy_and_then_a_real_seat_is_checked_by_another() {
    let (mut world, [first, second, copy]) = copied();
    world.vote(first, lie(0));
    world.vote(copy, lie(0));
    world.leave(second.0.0);
    world.slots(copy.0, 1);
    world.join([node(9)], 1);
    assert_eq!(
        world.settlements(),
        [(copy.0, copy.1.nonce, Settlement::Superseded)]
    );
    world.work(|node, _| if node == copy.0 { lie(0) } else { truth() });
    world.referee(Some(truth()));
    assert_eq!(world.liars().len(), 2);
}

#[test]
fn the_copy_of_a_node_that_was_banned_since_checks_nothing() {
    let (mut world, [_, _, copy]) = copied();
    world.vote(copy, truth());
    world.send_vote(copy, lie(0));
    world.join([node(9)], 1);
    assert_eq!(held(&mut world).0, NodeId(9));
}

#[test]
fn a_tie_waits_for_the_node_with_the_copy_before_a_seat_rule_is_relaxed() {
    let (mut world, [first, second, copy]) = copied();
    let network = node(second.0.0).network;
    world.join([NodeInfo { network, ..node(9) }], 1);
    world.vote(first, truth());
    world.vote(second, lie(0));
    for _ in 0..5 {
        world.later(1000);
    }
    assert_eq!(world.running, [copy]);
}

#[test]
fn a_copy_that_comes_back_is_run_after_the_votes_and_then_counts_as_no_canary() {
    let submitter = job(6).submitter_key;
    for (comes_back, source) in [
        (false, Source::Canary),
        (true, Source::Submitter(&submitter)),
    ] {
        let (mut world, [_, _, (mut tested, _)]) = copied();
        if comes_back {
            world.leave(tested.0);
            world.join([node(9)], 1);
            tested = NodeId(9);
        }
        world.work(|_, _| truth());
        world.commit(0);
        let mut reputation = Reputation::trusted();
        reputation.accepted(world.now, source, 3);
        let key = key(tested.0);
        let effects = world.take();
        assert!(
            effects.contains(&Effect::Reputation {
                key,
                reputation: reputation.into()
            }),
            "{effects:?}"
        );
    }
}

/// Sorts the assignments of a long job by what their nodes can see: the seat's number, whether
/// progress showed the task before, and how far the task is behind the newest. Returns the share of
/// the shadow seats, in percent, that are in a class which consists mostly of shadow seats.
fn recognised_shadows(nodes: u64, proven: u64, only_late_shadows: bool) -> usize {
    let mut world = World::with(SchedulerConfig {
        defences: Defences {
            shadows: 50,
            ..Defences::default()
        },
        only_late_shadows,
        ..SchedulerConfig::default()
    });
    world.join((0..proven).map(node), 1);
    let newcomer = |number| NodeInfo {
        reputation: Reputation::default(),
        ..node(number)
    };
    world.join((proven..nodes).map(newcomer), 1);
    world.submit(job(1500));
    let mut classes = BTreeMap::<_, [usize; 2]>::new();
    let mut begun = BTreeSet::new();
    while let Some(next) = world.running.first().copied() {
        for effect in world.take() {
            if let Effect::Assign { node, seat } = effect {
                let newest: u32 = begun.last().copied().unwrap_or(0);
                let behind = newest.saturating_sub(seat.task).checked_ilog2();
                let seen = (
                    node.0 < proven,
                    seat.seat,
                    begun.contains(&seat.task),
                    behind,
                );
                classes.entry(seen).or_default()[usize::from(seat.is_shadow)] += 1;
            }
        }
        begun.extend(world.running.iter().map(|(_, seat)| seat.task));
        world.vote(next, truth());
        world.slots(next.0, 1);
        world.later(10);
    }
    let all: usize = classes.values().map(|[_, shadows]| shadows).sum();
    assert!(all > 50, "{classes:?}");
    let telling = classes.values().filter(|[real, shadows]| shadows > real);
    telling.map(|[_, shadows]| shadows).sum::<usize>() * 100 / all
}

#[test]
fn seat_task_and_progress_do_not_tell_a_node_that_it_has_a_shadow_seat() {
    let networks = [(3, 0), (30, 0), (30, 3), (30, 15), (30, 30)];
    let shares = |late| networks.map(|(nodes, proven)| recognised_shadows(nodes, proven, late));
    let (copies, late) = (shares(false), shares(true));
    println!("recognised: {copies:?} %, and {late:?} % if all come after the votes");
    assert!(copies.iter().all(|share| *share <= 3));
    assert!(late.iter().all(|share| *share >= 30));
}

#[test]
fn a_shadow_seat_does_not_wait_behind_a_job_of_a_higher_priority() {
    let mut world = shadowed();
    let busy = (1..=2).map(|number| NodeInfo {
        slots: 6,
        ..node(number)
    });
    world.join(busy, 6);
    world.submit(job(6));
    world.join([node(3)], 0);
    let (id, priority) = (JobId([2; 32]), Priority::High);
    world.submit(JobPlan { id, ..job(100) });
    world.tell(Event::JobPrioritised { job: id, priority });
    for voter in voters(&world) {
        world.vote(voter, truth());
    }
    assert!(world.decisions().is_empty() && shadows(&world).is_empty());
    world.slots(NodeId(3), 1);
    let (holder, seat) = shadows(&world)[0];
    assert_eq!((holder, seat.job, seat.task), (NodeId(3), JOB, 0));
}
