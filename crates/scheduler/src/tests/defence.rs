//! All defences together: they keep lies out and leave honest nodes alone.

use super::world::{JOB, job, key, lie, node, signature, truth};
use crate::{
    Decision, Defences, Diversity, Effect, Event, Network as NodeNetwork, NodeId, NodeInfo,
    Refereed, Reputation, Scheduler, SchedulerConfig, SeatRef,
};
use shared::ids::{NodeKey, SeatNonce, UnixMs};
use shared::vote::outcome::Outcome;
use std::collections::{BTreeMap, BTreeSet, VecDeque};

/// Nodes that work until all tasks are decided. Liars always lie, and all of them agree.
struct Network {
    scheduler: Scheduler,
    now: UnixMs,
    effects: VecDeque<Effect>,
    running: VecDeque<(NodeId, SeatRef)>,
    /// Accepted outcomes by task, with the number of the certificate. A later certificate replaces
    /// a void one.
    accepted: BTreeMap<u32, (usize, Outcome)>,
    certificates: usize,
    banned: BTreeSet<NodeKey>,
}

const TASKS: u32 = 3000;

/// Every tenth of the 200 newcomers lies.
fn is_colluder(number: u64) -> bool {
    number.is_multiple_of(10)
}

fn newcomer(number: u64) -> NodeInfo {
    NodeInfo {
        slots: 2,
        reputation: Reputation::default(),
        ..node(number)
    }
}

impl Network {
    fn tell(&mut self, event: Event) {
        self.scheduler.on_event(self.now, event);
        self.effects.extend(self.scheduler.drain_effects());
    }

    fn apply_effects(&mut self) {
        while let Some(effect) = self.effects.pop_front() {
            match effect {
                Effect::Assign { node, seat } => self.running.push_back((node, seat)),
                Effect::Decided(Decision::Accepted(accepted)) => {
                    let (job, task) = (accepted.job, accepted.task);
                    self.certificates += 1;
                    let certificate = (self.certificates, accepted.outcome);
                    self.accepted.insert(task, certificate);
                    self.tell(Event::Committed { job, task });
                }
                Effect::Referee { case, .. } => {
                    let result = Some(Refereed {
                        nonce: SeatNonce([0; SeatNonce::LEN]),
                        outcome: truth(),
                        signature: signature(),
                    });
                    self.tell(Event::Refereed { case, result });
                }
                Effect::Void(void) => {
                    let (job, task) = (void.job, void.task);
                    self.tell(Event::Voided { job, task });
                }
                Effect::Lied { key, .. } => {
                    self.banned.insert(key);
                }
                _ => {}
            }
        }
    }

    fn with_colluders(seed: u8, defences: Defences) -> Self {
        let config = SchedulerConfig {
            defences,
            ..SchedulerConfig::default()
        };
        Self::run(seed, config, (1..=200).map(newcomer), is_colluder)
    }

    fn run(
        seed: u8,
        config: SchedulerConfig,
        nodes: impl Iterator<Item = NodeInfo>,
        is_liar: fn(u64) -> bool,
    ) -> Self {
        let mut network = Self {
            scheduler: Scheduler::new(config, [seed; 32]),
            now: UnixMs(1_000_000),
            effects: VecDeque::new(),
            running: VecDeque::new(),
            accepted: BTreeMap::new(),
            certificates: 0,
            banned: BTreeSet::new(),
        };
        for info in nodes {
            let node = info.id;
            network.tell(Event::NodeJoined(info));
            network.tell(Event::Slots { node, free: 4 });
        }
        network.tell(Event::JobAdded(job(TASKS)));
        network.apply_effects();
        for step in 0.. {
            if let Some((node, seat)) = network.running.pop_front() {
                let outcome = if is_liar(node.0) { lie(0) } else { truth() };
                network.tell(Event::Voted {
                    node,
                    nonce: seat.nonce,
                    outcome,
                    signature: signature(),
                    has_output: true,
                });
                network.tell(Event::Slots { node, free: 4 });
            } else if network.scheduler.job_counts(JOB).unwrap().accepted == TASKS {
                break;
            }
            network.now = network.now.plus(10);
            if step % 50 == 0 {
                network.tell(Event::Tick);
            }
            network.apply_effects();
            assert!(step < 100_000, "tasks are left undecided");
        }
        network
    }

    /// Number of accepted lies that were not declared void, after the first 1,000 certificates.
    fn late_lies(&self) -> usize {
        let late = self.accepted.values().filter(|(order, _)| *order > 1000);
        late.filter(|(_, outcome)| *outcome != truth()).count()
    }
}

#[test]
fn liars_are_found_and_banned_within_the_first_tasks_and_no_honest_node_is() {
    for seed in 0..2 {
        let network = Network::with_colluders(seed, Defences::FULL);
        assert_eq!(network.late_lies(), 0, "seed {seed}");
        let liars: BTreeSet<NodeKey> = (1..=200)
            .filter(|node| is_colluder(*node))
            .map(key)
            .collect();
        assert_eq!(network.banned, liars, "seed {seed}");
    }
}

#[test]
fn without_the_defences_as_many_lies_are_accepted_as_chance_has_it() {
    let lies: usize = (0..3)
        .map(|seed| Network::with_colluders(seed, Defences::default()).late_lies())
        .sum();
    // 2.8 % of 6,000 are 168, with a standard deviation of 13.
    assert!((115..=221).contains(&lies), "{lies}");
}

#[test]
fn mass_joiners_from_few_networks_never_win_a_task_under_strict() {
    for defences in [Defences::FULL, Defences::default()] {
        let config = SchedulerConfig {
            diversity: Diversity::Strict,
            defences,
            ..SchedulerConfig::default()
        };
        // 50 proven nodes, 50 honest newcomers, and 100 that have just joined from 5 networks.
        let honest = (1..=50).map(node).chain((51..=100).map(newcomer));
        let joiners = (101..=200).map(|number| NodeInfo {
            network: NodeNetwork([u8::try_from(number % 5).unwrap(); 8]),
            ..newcomer(number)
        });
        let network = Network::run(1, config, honest.chain(joiners), |number| number > 100);
        let mut outcomes = network.accepted.values().map(|(_, outcome)| *outcome);
        assert!(outcomes.all(|outcome| outcome == truth()));
        let is_honest = |key: &NodeKey| (1..=100).map(super::world::key).any(|other| other == *key);
        assert!(!network.banned.iter().any(is_honest));
    }
}
