//! Planned stops: a new scheduler continues every seat and vote, also of short tasks and checks.

use super::saved_rows::SavedRows;
use super::world::{
    JOB, World, accepted, finished, job, key, last_task, lie, newcomer, node, sealed, signature,
    truth,
};
use crate::draw::Draw;
use crate::{
    Check, Decision, Defences, Effect, Event, JobPlan, NodeFact, NodeId, NodeInfo, SchedulerConfig,
};
use shared::ids::SeatNonce;
use shared::vote::outcome::Outcome;
use std::collections::BTreeSet;

const CREDIT: NodeFact = NodeFact::Accepted { credit: 7 };

/// One job of short tasks, its nodes, and what the store has.
struct Deployment {
    world: World,
    config: SchedulerConfig,
    nodes: Vec<NodeInfo>,
    plan: JobPlan,
    saved: SavedRows,
}

impl Deployment {
    fn new(defences: Defences, nodes: Vec<NodeInfo>, plan: JobPlan) -> Self {
        let config = SchedulerConfig {
            defences,
            tail: true,
            ..SchedulerConfig::default()
        };
        let mut world = World::with(config.clone());
        world.join(nodes.clone(), 1);
        world.submit(plan.clone());
        Self {
            world,
            config,
            nodes,
            plan,
            saved: SavedRows::default(),
        }
    }

    fn save(&mut self) {
        self.saved.save(&mut self.world);
    }

    /// Stops in order, and starts ten minutes later. The nodes have not reported free slots yet.
    fn restart(&mut self) {
        self.world.scheduler.save_all();
        self.crash();
    }

    fn crash(&mut self) {
        let join = |world: &mut World| world.join(self.nodes.clone(), 0);
        self.saved
            .restart(&mut self.world, &self.config, 600_000, join);
        self.world.submit(self.plan.clone());
    }

    fn report_slots(&mut self) {
        for info in &self.nodes {
            self.world.slots(info.id, 1);
        }
    }

    /// Returns the votes of the new certificates.
    fn commit_decisions(&mut self) -> Vec<SeatNonce> {
        let mut votes = Vec::new();
        while !self.world.effects.is_empty() {
            for effect in self.world.take() {
                if let Effect::Decided(Decision::Accepted(cert)) = effect {
                    votes.extend(cert.agree.iter().map(|vote| vote.nonce));
                    self.world.commit(cert.task);
                    self.plan.undecided.remove(cert.task);
                    self.plan.accepted += 1;
                }
            }
        }
        votes
    }

    /// Returns the voter.
    fn vote_next(&mut self, outcome: Outcome) -> NodeId {
        let run = self.world.running[0];
        self.world.vote(run, outcome);
        run.0
    }
}

fn nodes(count: u64) -> Vec<NodeInfo> {
    (1..=count).map(node).collect()
}

fn newcomers(count: u64) -> Vec<NodeInfo> {
    (1..=count).map(newcomer).collect()
}

#[test]
fn every_vote_earns_its_credit_whenever_the_scheduler_stops() {
    for seed in 0..40 {
        let mut draw = Draw::new([seed; 32]);
        // With all defences, the tasks of a small job get shadow seats.
        let defences = [Defences::default(), Defences::FULL][draw.below(2)];
        let mut one = Deployment::new(defences, newcomers(5), job(4));
        let mut cast = BTreeSet::new();
        let mut certified = BTreeSet::new();
        while !one.world.running.is_empty() {
            let run = one.world.running[draw.below(one.world.running.len())];
            one.world.vote(run, truth());
            cast.insert(run.1.nonce);

            certified.extend(one.commit_decisions());
            if draw.below(2) == 0 {
                one.restart();
                certified.extend(one.commit_decisions());
            }
            one.report_slots();
        }

        assert_eq!(one.plan.accepted, 4, "seed {seed}");
        assert_eq!(cast, certified, "seed {seed}");
        one.save();
        assert!(one.saved.rows.is_empty(), "seed {seed}");
    }
}

#[test]
fn restored_votes_also_outlast_a_crash_and_are_deleted_with_their_job() {
    let mut one = Deployment::new(Defences::default(), nodes(2), job(1));
    let (voter, seat) = one.world.running[0];
    one.vote_next(truth());
    one.restart();
    one.crash();
    let waiting = one.world.scheduler.waiting_vote(&key(voter.0), seat.nonce);
    assert_eq!(waiting, Some(seat));

    one.save();
    one.world.tell(Event::JobEnded { job: JOB });
    one.save();
    assert!(one.saved.rows.is_empty());
}

#[test]
fn a_restored_run_is_not_replaced_before_its_node_has_returned() {
    let mut one = Deployment::new(Defences::default(), nodes(3), job(1));
    let runs = one.world.running.clone();
    one.restart();
    one.report_slots();
    one.world.later(20_000);
    assert_eq!(one.world.running, runs);

    let (node, seat) = runs[0];
    let running = vec![seat.nonce];
    one.world.tell(Event::Alive { node, running });
    one.world.later(1);
    assert_eq!(one.world.running.len(), 3, "now the run is late");
}

#[test]
fn a_majority_that_waits_for_a_shadow_seat_keeps_its_output_when_its_voters_have_left() {
    let mut one = Deployment::new(Defences::FULL, newcomers(3), job(1));
    let outcome = Outcome::ok(b"output", 7);
    let mut voters = Vec::new();
    for _ in 0..2 {
        let (node, seat) = one.world.running.remove(0);
        one.world.tell(Event::Voted {
            node,
            nonce: seat.nonce,
            outcome,
            signature: signature(),
            has_output: true,
        });
        voters.push(node);
    }
    assert!(one.world.decisions().is_empty());

    one.restart();
    for voter in voters {
        one.world.leave(voter.0);
    }
    one.vote_next(outcome);
    assert_eq!(accepted(&one.world.decisions()).agree.len(), 3);
}

#[test]
fn a_dispute_goes_on_and_its_honest_vote_counts() {
    let mut one = Deployment::new(Defences::FULL, newcomers(4), last_task());
    let honest = one.vote_next(truth());
    let liar = one.vote_next(lie(0));
    one.restart();
    one.report_slots();

    one.world.referee(Some(truth()));
    assert_eq!(one.world.liars(), [key(liar.0)]);
    one.world.work(|_, _| truth());
    one.world.commit(0);
    assert!(one.world.facts(honest.0).contains(&&CREDIT));
}

#[test]
fn a_check_keeps_its_vote_and_its_run_and_is_answered_once() {
    let mut one = Deployment::new(Defences::FULL, newcomers(2), finished(9));
    let request = || Event::Checks {
        job: JOB,
        checks: vec![Check {
            task: 0,
            sealed: sealed(truth(), &[]),
            missing: 2,
        }],
    };
    one.world.tell(request());
    one.vote_next(truth());
    one.restart();
    one.world.tell(request());
    assert_eq!(one.world.scheduler.open_checks(JOB), 1);

    one.vote_next(truth());
    let answers = one.world.effects.iter().filter_map(|effect| match effect {
        Effect::Checked(checked) => Some(checked.agree.len()),
        _ => None,
    });
    assert_eq!(answers.collect::<Vec<_>>(), [2]);
    for voter in [1, 2] {
        assert!(one.world.facts(voter).contains(&&CREDIT));
    }
    one.save();
    assert!(one.saved.rows.is_empty());
}

#[test]
fn only_the_voter_takes_a_vote_over_to_a_new_connection() {
    let mut one = Deployment::new(Defences::default(), nodes(2), job(1));
    let [(voter, seat), (other, _)] = one.world.running.clone().try_into().unwrap();
    one.vote_next(truth());
    one.world.leave(voter.0);
    let id = NodeId(11);
    let returned = NodeInfo {
        id,
        ..node(voter.0)
    };
    one.world.join([returned], 0);

    for node in [id, other] {
        one.world.tell(Event::VoterReturned {
            node,
            votes: vec![seat.nonce],
        });
    }
    one.vote_next(truth());
    one.world.commit(0);
    let told = one.world.settlements();
    let told = told.iter().find(|(_, nonce, _)| *nonce == seat.nonce);
    assert_eq!(told.unwrap().0, id);
}
