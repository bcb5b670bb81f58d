//! World of the model test: random events for a scheduler, one after another.

use crate::capacities::Capacities;
use crate::chance::Chance;
use crate::doubts::Doubts;
use crate::judging::Judging;
use crate::logging::Log;
use crate::policies::Policies;
use crate::reference::Reference;
use crate::seen::name;
use scheduler::{
    Decision, Defences, Diversity, Effect, Event, JobPlan, Network, NodeId, NodeInfo, Reputation,
    Scheduler, SchedulerConfig, SeatRef, TaskSet,
};
use shared::ids::{Digest, JobId, NodeKey, SeatNonce, Signature, SubmitterKey, UnixMs};
use shared::job::Policy;
use shared::volunteer::protocol::UnableReason;
use shared::vote::outcome::{Outcome, Status};
use std::collections::{BTreeMap, BTreeSet, HashMap};

pub(crate) struct World {
    pub(crate) chance: Chance,
    pub(crate) config: SchedulerConfig,
    pub(crate) scheduler: Scheduler,
    pub(crate) now: UnixMs,
    pub(crate) reference: Reference,
    pub(crate) judging: Judging,
    pub(crate) doubts: Doubts,
    /// Whether two nodes in three never lie. Otherwise all do now and then, and few stay unbanned.
    pub(crate) has_honest_nodes: bool,
    pub(crate) capacities: Capacities,
    pub(crate) policies: Policies,
    pub(crate) nodes: BTreeMap<NodeId, NodeInfo>,
    /// Free slots that each node reported, less its assignments since.
    pub(crate) told: BTreeMap<NodeId, u16>,
    /// Nodes that renew their leases and take seats, but never vote.
    pub(crate) mute: BTreeSet<NodeId>,
    last_number: u64,
    /// Cancelled seats, on which a vote may be on its way.
    cancelled: Vec<(NodeId, SeatNonce)>,
    pub(crate) wanted_outputs: Vec<(NodeId, JobId, u32, Digest)>,
    pub(crate) by_digest: HashMap<Digest, Outcome>,
    /// Tasks that are decided but not committed, and whether they count as failed.
    pub(crate) uncommitted: Vec<(JobId, u32, bool)>,
    pub(crate) log: Log,
    /// What the run has reached so far.
    pub(crate) seen: BTreeSet<&'static str>,
}

const UNABLE: [UnableReason; 6] = [
    UnableReason::HostMemory,
    UnableReason::WallClock,
    UnableReason::Stopped,
    UnableReason::Engine,
    UnableReason::Frozen,
    UnableReason::Fetch,
];

pub(crate) fn bytes(number: u64) -> [u8; 32] {
    let mut bytes = [0; 32];
    bytes[..8].copy_from_slice(&number.to_be_bytes());
    bytes
}

/// The true outcome of a task.
pub(crate) fn truth(job: JobId, task: u32) -> Outcome {
    Outcome::ok(&[&job.0[..8], &task.to_be_bytes()].concat(), 5)
}

/// Every fourth output is too large to be sent with the vote.
fn is_large(task: u32) -> bool {
    task.is_multiple_of(4)
}

impl World {
    pub(crate) fn new(seed: u64) -> Self {
        Self::configured(seed, |_| ())
    }

    /// The same world after `adjust` has changed its random settings.
    pub(crate) fn configured(seed: u64, adjust: impl Fn(&mut SchedulerConfig)) -> Self {
        let mut chance = Chance::new(seed);
        let diversity = [
            Diversity::Strict,
            Diversity::Auto,
            Diversity::Auto,
            Diversity::Off,
        ];
        let mut config = SchedulerConfig {
            diversity: chance.pick(&diversity).unwrap(),
            tail: chance.percent(30),
            defences: Defences {
                reputation: chance.percent(60),
                shadows: chance.pick(&[0, 100, 1000]).unwrap(),
                audits: chance.pick(&[0, 0, 500]).unwrap(),
                referee: chance.percent(60),
            },
            max_open_tasks: chance.pick(&[4, 20, 1000]).unwrap(),
            ..SchedulerConfig::default()
        };
        adjust(&mut config);
        let log = Log::begin(&config, bytes(seed));
        Self {
            scheduler: Scheduler::new(config.clone(), bytes(seed)),
            chance,
            config,
            now: UnixMs(1),
            reference: Reference::default(),
            judging: Judging::default(),
            doubts: Doubts::default(),
            has_honest_nodes: seed.is_multiple_of(2),
            capacities: Capacities::default(),
            policies: Policies::default(),
            nodes: BTreeMap::new(),
            told: BTreeMap::new(),
            mute: BTreeSet::new(),
            last_number: 0,
            cancelled: Vec::new(),
            wanted_outputs: Vec::new(),
            by_digest: HashMap::new(),
            uncommitted: Vec::new(),
            log,
            seen: BTreeSet::new(),
        }
    }

    pub(crate) fn config(&self) -> &SchedulerConfig {
        &self.config
    }

    pub(crate) fn tell(&mut self, event: Event) {
        let must_not_judge = self.must_not_judge(&event);
        let effects = self.log.tell(&mut self.scheduler, self.now, event);
        if must_not_judge {
            self.check_not_judged(&effects);
        }
        for effect in &effects {
            self.reference.check(&self.nodes, effect, self.now);
            self.judged(effect);
            self.store(effect);
            self.seen.extend(name(effect));
            match effect {
                Effect::Assign { node, seat } => {
                    self.check_capacity(*node, *seat);
                    self.check_weight(*node, *seat);
                    self.check_order(*node, *seat);
                    let mut runs = self.reference.of_task(seat.job, seat.task);
                    if runs.any(|run| {
                        run.is_running && run.seat.seat == seat.seat && run.seat != *seat
                    }) {
                        self.seen.insert("late seat");
                    }
                    drop(runs);
                    let told = self.told.get_mut(node).unwrap();
                    *told = told
                        .checked_sub(1)
                        .expect("a node was given more than it takes");
                    let window = self.nodes[node].slots + self.config.window_prefetch;
                    assert!(self.reference.outstanding(*node) <= usize::from(window));
                }
                Effect::Cancel { node, nonce } => self.cancelled.push((*node, *nonce)),
                Effect::NeedOutput {
                    node,
                    job,
                    task,
                    sha256,
                    ..
                } => {
                    self.wanted_outputs.push((*node, *job, *task, *sha256));
                }
                Effect::Decided(Decision::Accepted(accepted)) => {
                    let failed = accepted.outcome.status != Status::Ok;
                    self.uncommitted.push((accepted.job, accepted.task, failed));
                }
                Effect::Decided(Decision::Failed(failed)) => {
                    self.uncommitted.push((failed.job, failed.task, true));
                }
                _ => {}
            }
        }
        for node in self.nodes.keys() {
            let in_flight = self.scheduler.in_flight(*node) as usize;
            assert_eq!(
                in_flight,
                self.reference.outstanding(*node),
                "a window was lost"
            );
        }
        for (job, plan) in &self.reference.jobs {
            let checks = self.reference.checks.range((*job, 0)..=(*job, u32::MAX));
            assert_eq!(self.scheduler.open_checks(*job), checks.count());
            let counts = self.scheduler.job_counts(*job).unwrap();
            let sum = counts.waiting + counts.running + counts.voted + counts.accepted;
            assert_eq!(
                sum + counts.failed,
                plan.undecided.len() + plan.accepted + plan.failed
            );
        }
    }

    /// Checks that a stranger gets a further seat only after a vote, or beside late seats.
    fn check_order(&mut self, node: NodeId, seat: SeatRef) {
        if self.nodes[&node].reputation.is_trusted(self.now)
            || self.reference.assignments[&seat.nonce].is_check
            || matches!(
                self.reference.jobs[&seat.job].policy,
                Policy::Fast | Policy::Pool(_)
            )
        {
            return;
        }
        let seats = self.reference.of_task(seat.job, seat.task);
        let others: Vec<_> = seats.filter(|other| other.seat != seat).collect();
        // Seats that were drawn stay with their nodes if the vote is struck.
        if others.iter().any(|other| other.vote.is_some()) {
            self.seen.insert("seat by lot");
        } else {
            let are_late = others
                .iter()
                .all(|other| other.is_void || (self.config.tail && other.given_at < self.now));
            assert!(are_late, "seats began together among strangers");
        }
    }

    pub(crate) fn number(&mut self) -> u64 {
        self.last_number += 1;
        self.last_number
    }

    pub(crate) fn step(&mut self) {
        if self.policies.are_used && self.chance.percent(20) {
            self.run_policies(20);
        }
        match self.chance.below(100) {
            0..6 => {
                let can_run = self.chance.percent(80);
                self.answer(can_run);
            }
            6..12 => self.review(),
            12 => self.appeal(),
            16..20 => self.check_random(),
            20..30 => self.vote_after_cancel(),
            13..16 => {
                self.now = self.now.plus(1_500);
                self.tell(Event::Tick);
            }
            _ => {}
        }
        match self.chance.below(100) {
            0..5 => self.join_random(),
            5..7 => self.leave_random(),
            7 => self.inject_fault(),
            8..11 => self.submit(),
            11 => self.end_job(),
            12..70 => self.vote(),
            70..74 => self.vote_again_or_late(),
            74..77 => self.unable(),
            77 => self.invalid(),
            78..84 => self.deliver(),
            84..92 => self.commit(),
            92..95 => self.alive(),
            95..98 => self.slots(),
            98 if self.chance.percent(50) => {
                let can_run = self.chance.percent(90);
                self.answer(can_run);
            }
            98 => self.pass_time(),
            _ if self.chance.percent(30) => self.crash(),
            _ => self.pass_time(),
        }
    }

    pub(crate) fn join(&mut self, info: NodeInfo) {
        let info = self.known(info);
        let id = info.id;
        self.nodes.insert(id, info.clone());
        self.told.insert(id, 0);
        self.tell(Event::NodeJoined(info));
        self.draw_capacity(id);
        self.say_free(id, 10);
    }

    pub(crate) fn join_random(&mut self) {
        let number = self.number();
        let owner = SubmitterKey(bytes(self.chance.below(3)));
        let info = NodeInfo {
            id: NodeId(number),
            key: NodeKey(bytes(number)),
            owners: if self.chance.percent(20) {
                vec![owner]
            } else {
                Vec::new()
            },
            network: Network(self.chance.below(8).to_be_bytes()),
            slots: u16::try_from(1 + self.chance.below(3)).unwrap(),
            memory_pages: self.chance.pick(&[50, 100, 1000]).unwrap(),
            engines: 1 << self.chance.below(3),
            machine: u8::try_from(self.chance.below(3)).unwrap(),
            pools: if self.chance.percent(50) {
                vec!["lab".to_owned()]
            } else {
                Vec::new()
            },
            reputation: if self.chance.percent(60) {
                Reputation::trusted()
            } else {
                Reputation::default()
            },
        };
        self.join(info);
    }

    pub(crate) fn say_free(&mut self, node: NodeId, free: u16) {
        self.told.insert(node, free);
        self.tell(Event::Slots { node, free });
    }

    fn node(&mut self) -> Option<NodeId> {
        let nodes: Vec<NodeId> = self.nodes.keys().copied().collect();
        self.chance.pick(&nodes)
    }

    /// A random assignment that a connected node is running.
    pub(crate) fn running(&mut self) -> Option<(NodeId, SeatNonce)> {
        let busy: Vec<NodeId> = self
            .nodes
            .keys()
            .copied()
            .filter(|node| self.reference.outstanding(*node) > 0 && !self.mute.contains(node))
            .collect();
        let node = self.chance.pick(&busy)?;
        Some((node, self.chance.pick(&self.reference.running(node))?))
    }

    pub(crate) fn leave(&mut self, node: NodeId) -> NodeInfo {
        let info = self.nodes.remove(&node).unwrap();
        for nonce in self.reference.running(node) {
            self.reference.stop(nonce, true);
        }
        self.tell(Event::NodeLeft { node });
        info
    }

    fn leave_random(&mut self) {
        let Some(node) = self.node() else { return };
        let info = self.leave(node);
        if self.chance.percent(50) {
            let id = NodeId(self.number());
            self.join(NodeInfo { id, ..info });
        }
    }

    pub(crate) fn submit(&mut self) {
        if self.reference.jobs.len() >= 5 {
            return;
        }
        let policy = match self.chance.below(8) {
            0 => Policy::Random,
            1 => Policy::Fast,
            2 => Policy::Proven,
            3 => Policy::Diverse,
            4 => Policy::Pool("lab".to_owned()),
            _ => Policy::Balanced,
        };
        let policy = self.draw_policy(policy);
        let plan = JobPlan {
            id: JobId(bytes(self.number())),
            submitter_key: SubmitterKey(bytes(self.chance.below(3))),
            trust: self.chance.pick(&[3, 3, 3, 5, 7, 15]).unwrap(),
            policy,
            referee: self.chance.percent(50),
            module_sha256: Digest([0; 32]),
            memory_pages: 100,
            wall_ms: 10_000,
            undecided: TaskSet::full(u32::try_from(1 + self.chance.below(40)).unwrap()),
            accepted: 0,
            failed: 0,
        };
        self.reference.jobs.insert(plan.id, plan.clone());
        self.draw_needs(&plan);
        self.tell(self.capacities.job_added(plan));
    }

    fn end_job(&mut self) {
        let jobs: Vec<JobId> = self.reference.jobs.keys().copied().collect();
        let Some(job) = self.chance.pick(&jobs) else {
            return;
        };
        self.reference.jobs.remove(&job);
        self.uncommitted.retain(|(other, ..)| *other != job);
        self.forget_questions(Some(job));
        self.doubts.end_job(job);
        self.reference.checks.retain(|task| task.0 != job);
        self.tell(Event::JobEnded { job });
    }

    /// The truth, a lie that all liars share, or a lie of the node's own.
    fn outcome(&mut self, node: NodeId, nonce: SeatNonce) -> Outcome {
        let seat = self.reference.assignments[&nonce].seat;
        let truth = truth(seat.job, seat.task);
        let outcome = match self.chance.below(100) {
            _ if self.has_honest_nodes && !self.nodes[&node].key.0[7].is_multiple_of(3) => truth,
            0..50 if self.has_honest_nodes => Outcome { fuel: 666, ..truth },
            // A program that gives another answer each time.
            0..95 if seat.task % 8 == 5 => Outcome {
                fuel: self.chance.below(1 << 40),
                ..truth
            },
            0..80 => truth,
            80..92 => Outcome { fuel: 666, ..truth },
            92..98 => Outcome::failed(Status::Trap, node.0),
            _ => Outcome {
                fuel: self.chance.below(1 << 40),
                ..truth
            },
        };
        // Different fuel here means different bytes, so these outputs need a hash of their own.
        let sha256 = match outcome {
            outcome if outcome.output_len == 0 || outcome == truth => outcome.output_sha256,
            outcome => Digest::of(&outcome.fuel.to_be_bytes()),
        };
        Outcome {
            output_sha256: sha256,
            ..outcome
        }
    }

    pub(crate) fn send(&mut self, node: NodeId, nonce: SeatNonce, outcome: Outcome) {
        let task = self.reference.assignments[&nonce].seat.task;
        let job = self.reference.assignments[&nonce].seat.job;
        let has_output = outcome.output_len == 0 || !is_large(task);
        if has_output {
            self.reference.outputs.insert((job, task, outcome));
        }
        self.by_digest.insert(outcome.output_sha256, outcome);
        let key = self.nodes[&node].key;
        self.reference.signed.insert((nonce, key, outcome));
        if outcome != truth(job, task) {
            self.doubts.guilty.insert(key);
        }
        let signature = Signature([1; 64]);
        self.tell(Event::Voted {
            node,
            nonce,
            outcome,
            signature,
            has_output,
        });
    }

    pub(crate) fn vote_with(&mut self, node: NodeId, nonce: SeatNonce, outcome: Outcome) {
        self.reference.stop(nonce, false);
        self.reference.assignments.get_mut(&nonce).unwrap().vote = Some(outcome);
        self.send(node, nonce, outcome);
        self.check_dissent_is_stored(nonce);
        if self.nodes.contains_key(&node) {
            self.say_free(node, 10);
        }
    }

    pub(crate) fn vote(&mut self) {
        let Some((node, nonce)) = self.running() else {
            return;
        };
        if self.reference.assignments[&nonce].seat.task % 8 == 3 && self.chance.percent(80) {
            return self.give_up(node, nonce, UnableReason::WallClock); // too large for most nodes
        }
        let outcome = self.outcome(node, nonce);
        self.vote_with(node, nonce, outcome);
    }

    pub(crate) fn vote_after_cancel(&mut self) {
        if let Some((node, nonce)) = self.cancelled.pop()
            && self.nodes.contains_key(&node)
        {
            let outcome = self.outcome(node, nonce);
            self.send(node, nonce, outcome);
        }
    }

    /// Votes on a recent nonce that is not the node's to vote on, or no longer.
    fn vote_again_or_late(&mut self) {
        let nonces = self.reference.nonces.clone();
        let recent = nonces.len().saturating_sub(60);
        let (Some(nonce), Some(other)) = (self.chance.pick(&nonces[recent..]), self.node()) else {
            return;
        };
        let assignment = &self.reference.assignments[&nonce];
        let holder = self
            .nodes
            .values()
            .find(|node| node.key == assignment.to.key)
            .map(|node| node.id);
        let node = holder.filter(|_| !assignment.is_running).unwrap_or(other);
        if assignment.is_running && Some(node) == holder {
            return;
        }
        let same = assignment.vote;
        let outcome = match same {
            Some(outcome) if self.chance.percent(50) => outcome,
            _ => self.outcome(node, nonce),
        };
        self.send(node, nonce, outcome);
    }

    fn unable(&mut self) {
        let Some((node, nonce)) = self.running() else {
            return;
        };
        let reason = self.chance.pick(&UNABLE).unwrap();
        self.give_up(node, nonce, reason);
    }

    pub(crate) fn give_up(&mut self, node: NodeId, nonce: SeatNonce, reason: UnableReason) {
        self.reference.unable(nonce, reason);
        self.tell(Event::Unable {
            node,
            nonce,
            reason,
        });
        self.say_free(node, 10);
    }

    fn invalid(&mut self) {
        let Some((node, nonce)) = self.running() else {
            return;
        };
        self.reference.stop(nonce, true);
        self.doubts.guilty.insert(self.nodes[&node].key);
        self.tell(Event::InvalidVote { node, nonce });
    }

    pub(crate) fn deliver(&mut self) {
        let Some(wanted) = self.wanted_outputs.pop() else {
            return;
        };
        let (node, job, task, sha256) = wanted;
        if self.nodes.contains_key(&node) && self.chance.percent(80) {
            self.reference
                .outputs
                .insert((job, task, self.by_digest[&sha256]));
            self.tell(Event::OutputArrived { job, task, sha256 });
        }
    }

    pub(crate) fn commit(&mut self) {
        for (job, task, failed) in std::mem::take(&mut self.uncommitted) {
            self.reference.committed.insert((job, task));
            let plan = self.reference.jobs.get_mut(&job).unwrap();
            // The plan is what the store would return after a restart.
            plan.undecided.remove(task);
            *(if failed {
                &mut plan.failed
            } else {
                &mut plan.accepted
            }) += 1;
            self.tell(Event::Committed { job, task });
        }
    }

    fn alive(&mut self) {
        let Some(node) = self.node() else { return };
        let running = self.reference.running(node);
        self.tell(Event::Alive { node, running });
    }

    fn slots(&mut self) {
        let Some(node) = self.node() else { return };
        let free = u16::try_from(self.chance.below(5)).unwrap();
        self.draw_capacity(node);
        self.say_free(node, free);
    }

    pub(crate) fn pass_time(&mut self) {
        self.now = self.now.plus(self.chance.below(40_000));
        self.tell(Event::Tick);
    }
}
