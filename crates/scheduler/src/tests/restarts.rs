//! Restarts: a new scheduler continues the long tasks that the last one has saved.

use super::replay::replayed_effects;
use super::revocation::{lab_job, member};
use super::saved_rows::SavedRows;
use super::world::{
    JOB, World, accepted, job, key, last_task, lie, newcomer, node, program_job, signature, truth,
};
use crate::draw::Draw;
use crate::timeouts::LAST_WAIT_MS;
use crate::{
    Decision, Defences, Effect, Event, JobPlan, Needs, Network, NodeFact, NodeId, NodeInfo,
    Reputation, SavedTask, SchedulerConfig,
};
use shared::api::jobs::Hold;
use shared::ids::SeatNonce;
use shared::selection::Weights;
use shared::volunteer::protocol::{LEASE_MS, RESUME_MS, Settlement, UnableReason};
use shared::vote::cert::Relaxed;
use shared::vote::outcome::Outcome;
use std::collections::BTreeSet;

const HOUR_MS: u64 = 3_600_000;
const ONE_HOUR: Needs = Needs {
    memory_pages: 0,
    module_bytes: 0,
    files: None,
    wall_ms: 3_600_000,
    is_private: false,
    project: None,
    loads_code: false,
    webassembly: false,
};

/// One job of long tasks, its nodes, and what the store has.
struct Deployment {
    world: World,
    config: SchedulerConfig,
    nodes: Vec<NodeInfo>,
    plan: JobPlan,
    saved: SavedRows,
}

impl Deployment {
    fn new(nodes: u64) -> Self {
        let nodes = (1..=nodes).map(node).collect();
        Self::with(Defences::default(), nodes, job(1))
    }

    fn with(defences: Defences, nodes: Vec<NodeInfo>, plan: JobPlan) -> Self {
        let config = SchedulerConfig {
            defences,
            ..SchedulerConfig::default()
        };
        let mut world = World::with(config.clone());
        world.join_capable(nodes.clone(), 1);
        world.submit_with(plan.clone(), ONE_HOUR);
        Self {
            world,
            config,
            nodes,
            plan,
            saved: SavedRows::default(),
        }
    }

    /// The job has a policy program, which has run.
    fn with_program(nodes: u64) -> Self {
        let nodes = (1..=nodes).map(node).collect();
        let mut one = Self::with(Defences::default(), nodes, program_job(1));
        one.run_policy();
        one
    }

    fn run_policy(&mut self) {
        let weights = Some(Weights::from_fn(|_| 1));
        self.world.tell(Event::PolicyRun { job: JOB, weights });
    }

    fn save(&mut self) {
        self.saved.save(&mut self.world);
    }

    /// Starts a new scheduler after an outage. Its nodes have not reported free slots yet.
    fn restart(&mut self, outage_ms: u64) {
        self.start_without_job(outage_ms);
        self.add_job();
    }

    fn start_without_job(&mut self, outage_ms: u64) {
        let join = |world: &mut World| world.join_capable(self.nodes.clone(), 0);
        self.saved
            .restart(&mut self.world, &self.config, outage_ms, join);
    }

    fn add_job(&mut self) {
        self.world.submit_with(self.plan.clone(), ONE_HOUR);
    }

    fn report_slots(&mut self) {
        for info in &self.nodes {
            self.world.slots(info.id, 1);
        }
    }

    fn vote_next(&mut self, outcome: Outcome) {
        self.world.vote(self.world.running[0], outcome);
    }

    fn nonces(&self) -> BTreeSet<SeatNonce> {
        let running = self.world.running.iter();
        running.map(|(_, seat)| seat.nonce).collect()
    }

    /// Nonces of the votes that agree with the only certificate.
    fn certified(&self) -> BTreeSet<SeatNonce> {
        let agree = accepted(&self.world.decisions()).agree;
        agree.iter().map(|vote| vote.nonce).collect()
    }
}

#[test]
fn a_seat_and_the_vote_of_a_node_that_has_left_count_after_two_restarts() {
    let defences = Defences {
        reputation: true,
        ..Defences::default()
    };
    let mut one = Deployment::with(defences, (1..=3).map(node).collect(), job(1));
    let (nonces, voter) = (one.nonces(), one.world.running[0].0);
    one.vote_next(truth());
    one.restart(HOUR_MS);
    one.restart(HOUR_MS);
    one.report_slots();
    one.world.leave(voter.0);
    assert_eq!(one.world.running.len(), 1, "no seat is assigned again");
    one.world.compute_for(10);
    one.vote_next(truth());
    assert_eq!(one.certified(), nonces);
    one.world.commit(0);
    let credit = NodeFact::Accepted { credit: 7 };
    assert_eq!(one.world.facts(voter.0), [&credit]);
    assert!(one.world.scheduler.reputation(&node(voter.0).key).is_some());
    one.save();
    assert!(one.saved.rows.is_empty());
}

#[test]
fn a_later_attempt_keeps_its_seats_and_the_votes_that_differed() {
    let mut one = Deployment::new(7);
    for kind in 0..3 {
        one.vote_next(lie(kind));
    }
    let nonces = one.nonces();
    let before = one.world.scheduler.task_view(JOB, 0).unwrap();
    assert_eq!((before.attempt, before.chosen), (2, 5));
    one.restart(0);
    assert_eq!(one.world.scheduler.task_view(JOB, 0).unwrap(), before);
    one.vote_next(lie(0));
    one.vote_next(lie(0));
    let certificate = accepted(&one.world.decisions());
    assert_eq!((certificate.attempt, certificate.dissent.len()), (2, 2));
    assert!(one.certified().is_superset(&nonces));
}

#[test]
fn the_old_nonce_of_a_seat_that_was_assigned_again_stays_void() {
    let mut one = Deployment::new(3);
    one.save();
    let old = one.world.running.remove(0);
    one.world.tell(Event::Unable {
        node: old.0,
        nonce: old.1.nonce,
        reason: UnableReason::Stopped,
    });
    let nonces = one.nonces();
    one.restart(0);
    one.world.send_vote(old, truth());
    let superseded = (old.0, old.1.nonce, Settlement::Superseded);
    assert_eq!(one.world.settlements(), [superseded]);
    one.world.work(|_, _| truth());
    assert_eq!(one.certified(), nonces);
}

#[test]
fn an_output_that_was_only_in_memory_is_requested_again() {
    let mut one = Deployment::new(2);
    let (seats, outcome) = (one.world.running.clone(), Outcome::ok(b"output", 7));
    let with_output = |at: usize| Event::Voted {
        node: seats[at].0,
        nonce: seats[at].1.nonce,
        outcome,
        signature: signature(),
        has_output: true,
    };
    one.world.tell(with_output(0));
    one.restart(0);
    one.world.send_vote(seats[1], outcome);
    let is_request = |effect: &Effect| matches!(effect, Effect::NeedOutput { .. });
    assert!(one.world.decisions().is_empty() && one.world.take().iter().any(is_request));
    one.world.tell(with_output(0));
    assert_eq!(accepted(&one.world.decisions()).outcome, outcome);
}

/// Restores a task that version 0.4.0 has saved: two running seats, then a copy of one of them.
fn upgraded() -> Deployment {
    let row = include_str!("saved-0.4.0.json");
    let mut one = Deployment::with(Defences::FULL, Vec::new(), last_task());
    one.nodes = (1..=5).map(newcomer).collect();
    one.saved.rows.insert(0, row.to_owned());
    let seats = serde_json::from_str::<SavedTask>(row).unwrap().seats;
    one.world.running = seats.iter().map(|held| (held.node, held.seat)).collect();
    one.restart(0);
    one.report_slots();
    one.world.compute_for(10);
    assert_eq!(one.world.running.len(), 3);
    one
}

#[test]
fn a_task_of_version_0_4_keeps_its_runs_and_the_first_vote_takes_a_shared_seat() {
    for turn in 0..3 {
        let mut one = upgraded();
        let nonces = one.nonces();
        one.world.running.rotate_left(turn);
        one.world.work(|_, _| truth());
        let certified = one.certified();
        assert!(certified.len() == 2 && certified.is_subset(&nonces));
    }
}

#[test]
fn a_saved_copy_of_a_seat_that_has_a_vote_can_still_dissent() {
    for has_copy_voted in [false, true] {
        let mut row: serde_json::Value =
            serde_json::from_str(include_str!("saved-0.4.0.json")).unwrap();
        let vote =
            |outcome| serde_json::json!({"Voted": {"outcome": outcome, "signature": signature()}});
        let seats = row["seats"].as_array_mut().unwrap();
        let copied = usize::try_from(seats[2]["seat"]["seat"].as_u64().unwrap()).unwrap();
        seats[copied]["state"] = vote(lie(0));
        if has_copy_voted {
            seats[2]["state"] = vote(truth());
        }
        let mut one = upgraded();
        let runs = one.world.running.clone();
        one.save();
        one.saved.rows.insert(0, row.to_string());
        one.restart(0);
        if !has_copy_voted {
            one.world.vote(runs[2], truth());
        }
        one.world.referee(Some(truth()));
        assert_eq!(one.world.liars(), [key(runs[copied].0.0)]);
    }
}

#[test]
fn a_first_seat_stays_alone_after_a_restart_and_the_next_is_drawn_after_its_vote() {
    let mut one = Deployment::with(Defences::FULL, (1..=3).map(newcomer).collect(), last_task());
    let first = one.nonces();
    one.restart(0);
    one.report_slots();
    assert_eq!((first.len(), &one.nonces()), (1, &first));
    one.restart(0);
    one.vote_next(truth());
    one.restart(0);
    one.report_slots();
    one.vote_next(truth());
    assert!(one.certified().is_superset(&first));
}

#[test]
fn a_certificate_says_which_rules_were_relaxed_when_its_seats_were_assigned() {
    let neighbour = |number| NodeInfo {
        network: Network([1; 8]),
        reputation: Reputation::default(),
        ..node(number)
    };
    let nodes = (1..=2).map(neighbour).collect();
    let mut one = Deployment::with(Defences::default(), nodes, job(1));
    one.vote_next(truth());
    one.nodes = (1..=2).map(node).collect();
    one.restart(0);
    one.world.work(|_, _| truth());
    let relaxed = accepted(&one.world.decisions()).relaxed;
    assert_eq!(relaxed, Relaxed::NETWORK.with(Relaxed::UNPROVEN));
}

#[test]
fn a_seat_gets_one_lease_after_an_outage_but_no_new_longest_hold() {
    let mut one = Deployment::new(2);
    one.restart(30 * HOUR_MS);
    one.world.compute_for((LEASE_MS + RESUME_MS) / 60_000 - 1);
    assert_eq!(one.world.running.len(), 2);
    one.world.compute_for(1);
    assert!(one.world.running.is_empty());
}

#[test]
fn a_run_is_timed_from_its_start_unless_its_vote_waited_for_the_coordinator() {
    let mut one = Deployment::new(2);
    let outcome = Outcome::ok(&[], 70 * 60_000 * 900);
    one.restart(HOUR_MS);
    one.vote_next(outcome);
    one.world.compute_for(10);
    one.vote_next(outcome);
    one.world.commit(0);
    assert_eq!(one.world.scheduler.job_speed(JOB), Some(900));
}

#[test]
fn the_seat_of_a_node_that_leaves_before_its_job_is_added_goes_to_another() {
    let mut one = Deployment::new(3);
    let (gone, _) = one.world.running[0];
    one.start_without_job(0);
    one.world.leave(gone.0);
    one.report_slots();
    one.add_job();
    assert_eq!(one.world.running.len(), 2);
    one.world.work(|_, _| truth());
    assert_eq!(one.certified().len(), 2);
}

#[test]
fn a_task_of_a_paused_job_goes_on() {
    let mut one = Deployment::new(2);
    let nonces = one.nonces();
    one.start_without_job(0);
    let hold = Some(Hold::Paused);
    one.world.tell(Event::JobHeld { job: JOB, hold });
    one.add_job();
    one.world.work(|_, _| truth());
    assert_eq!(one.certified(), nonces);
}

#[test]
fn seats_and_votes_under_a_policy_program_count_before_the_weights_are_back() {
    let mut one = Deployment::with_program(2);
    let nonces = one.nonces();
    one.vote_next(truth());
    one.restart(HOUR_MS);
    one.world.compute_for(10);
    one.vote_next(truth());
    assert_eq!(one.certified(), nonces);
}

#[test]
fn a_further_seat_of_a_restored_task_waits_for_the_weights() {
    let mut one = Deployment::with_program(3);
    one.restart(0);
    one.report_slots();
    one.vote_next(truth());
    one.vote_next(lie(0));
    one.world.later(1);
    assert!(one.world.running.is_empty());
    one.run_policy();
    one.vote_next(truth());
    assert_eq!(accepted(&one.world.decisions()).dissent.len(), 1);
}

#[test]
fn a_task_that_timed_out_does_not_fail_while_its_policy_program_runs_again() {
    let mut one = Deployment::with_program(4);
    one.restart(0);
    one.report_slots();
    for (node, seat) in std::mem::take(&mut one.world.running) {
        one.world.tell(Event::Unable {
            node,
            nonce: seat.nonce,
            reason: UnableReason::WallClock,
        });
    }
    one.world.later(1);
    one.world.later(LAST_WAIT_MS);
    assert!(one.world.decisions().is_empty());
    one.run_policy();
    one.world.work(|_, _| truth());
    assert_eq!(one.certified().len(), 2);
}

#[test]
fn saved_tasks_are_deleted_if_they_were_decided_or_their_job_ends() {
    let ends: [fn(&mut Deployment); 3] = [
        |one| one.world.tell(Event::JobEnded { job: JOB }),
        |one| {
            one.start_without_job(0);
            one.world.tell(Event::JobEnded { job: JOB });
        },
        |one| {
            one.plan.undecided.remove(0);
            one.restart(0);
        },
    ];
    for end in ends {
        let mut one = Deployment::new(2);
        one.save();
        assert_eq!(one.saved.rows.len(), 1);
        end(&mut one);
        one.save();
        assert!(one.saved.rows.is_empty());
        assert_eq!(one.world.scheduler.in_flight(NodeId(1)), 0);
    }
}

#[test]
fn the_saved_votes_of_a_decided_task_do_not_return_when_its_certificate_is_void() {
    let mut one = Deployment::new(2);
    let old = one.nonces();
    one.vote_next(lie(0));
    one.plan.undecided.remove(0);
    one.plan.accepted = 1;
    one.restart(0);
    let late = one.world.running.remove(0);
    one.world.tell(Event::Voided { job: JOB, task: 0 });
    one.report_slots();
    one.world.send_vote(late, lie(0));
    one.world.work(|_, _| truth());
    assert!(one.certified().is_disjoint(&old));
    assert!(accepted(&one.world.decisions()).dissent.is_empty());
}

#[test]
fn a_log_with_a_restore_in_several_events_gives_the_same_schedule_again() {
    let mut one = Deployment::with(Defences::default(), (1..=4).map(node).collect(), job(2));
    one.vote_next(truth());
    one.save();
    let mut events: Vec<Event> = one.nodes.into_iter().map(Event::NodeJoined).collect();
    events.extend(one.saved.rows.values().map(|row| Event::TasksSaved {
        job: JOB,
        tasks: vec![serde_json::from_str(row).unwrap()],
    }));
    events.push(Event::JobAddedWithNeeds(one.plan, ONE_HOUR));
    events.extend(one.world.running.iter().map(|(node, seat)| Event::Voted {
        node: *node,
        nonce: seat.nonce,
        outcome: truth(),
        signature: signature(),
        has_output: true,
    }));

    let effects = replayed_effects(one.config, one.world.now, events);
    let is_decision = |effect: &&Effect| matches!(effect, Effect::Decided(_));
    assert_eq!(effects.iter().filter(is_decision).count(), 2);
}

#[test]
fn short_tasks_are_not_saved_before_a_stop() {
    let mut world = World::new();
    world.join_capable((1..=2).map(node), 1);
    world.submit(job(3));
    world.vote(world.running[0], truth());
    world.tell(Event::JobEnded { job: JOB });
    assert!(world.scheduler.take_unsaved().is_empty());
}

#[test]
fn no_vote_is_lost_whenever_the_scheduler_restarts() {
    for seed in 0..20 {
        let mut draw = Draw::new([seed; 32]);
        let mut one = Deployment::with(Defences::default(), (1..=15).map(node).collect(), job(4));
        let (mut cast, mut counted) = (BTreeSet::new(), BTreeSet::new());
        while !one.world.running.is_empty() {
            if draw.below(3) == 0 {
                one.restart(0);
                one.report_slots();
            }
            let seat = one.world.running[draw.below(one.world.running.len())];
            // Two outcomes always end in a majority.
            one.world.vote(seat, lie(draw.below(2) as u64));
            cast.insert(seat.1.nonce);
            for effect in one.world.take() {
                if let Effect::Decided(Decision::Accepted(certificate)) = effect {
                    let dissent = certificate.dissent.iter().map(|other| &other.vote);
                    let votes = certificate.agree.iter().chain(dissent);
                    counted.extend(votes.map(|vote| vote.nonce));
                    one.plan.undecided.remove(certificate.task);
                    one.world.commit(certificate.task);
                }
            }
            one.report_slots();
        }
        one.save();
        assert!(
            one.plan.undecided.is_empty() && one.saved.rows.is_empty(),
            "seed {seed}"
        );
        assert_eq!(counted, cast, "seed {seed}");
    }
}

#[test]
fn the_seats_and_votes_of_former_members_of_a_group_are_not_restored() {
    let members = (1..=2).map(member).collect();
    let mut one = Deployment::with(Defences::default(), members, lab_job(1));
    let nonces = one.nonces();
    one.vote_next(truth());
    let restored = |one: &Deployment| {
        let is_known = |nonce: &&SeatNonce| one.world.scheduler.knows_assignment(**nonce);
        nonces.iter().filter(is_known).count()
    };
    one.restart(0);
    assert_eq!(restored(&one), 2);
    one.nodes = (1..=2).map(node).collect();
    one.restart(0);
    assert_eq!(restored(&one), 0);
}
