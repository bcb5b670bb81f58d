//! Test world: a scheduler, its effects so far, and short commands to drive it.

use crate::{
    CaseId, Contradicted, Decision, Defences, Effect, Event, JobPlan, Needs, Network, NodeFact,
    NodeId, NodeInfo, Refereed, Reputation, Scheduler, SchedulerConfig, Sealed, SeatRef, Source,
    TaskSet,
};
use shared::ids::{Digest, JobId, NodeKey, SeatNonce, Signature, SubmitterKey, UnixMs};
use shared::job::{Policy, PolicyProgram};
use shared::selection::Weights;
use shared::volunteer::protocol::{Capacity, Settlement};
use shared::vote::cert::{Dissent, SeatVote};
use shared::vote::outcome::Outcome;

pub(super) struct World {
    pub(super) scheduler: Scheduler,
    pub(super) now: UnixMs,
    /// Assignments without a vote that were not taken back.
    pub(super) running: Vec<(NodeId, SeatRef)>,
    /// All effects since the last [`World::take`].
    pub(super) effects: Vec<Effect>,
}

/// A trusted node with one slot and a network of its own. Override what matters to the test. Among
/// such nodes, the seats of a majority begin together.
pub(super) fn node(number: u64) -> NodeInfo {
    NodeInfo {
        id: NodeId(number),
        key: key(number),
        owners: Vec::new(),
        network: Network(number.to_be_bytes()),
        slots: 1,
        memory_pages: 1000,
        engines: 1,
        machine: 0,
        pools: Vec::new(),
        reputation: Reputation::trusted(),
    }
}

/// The same node without a reputation.
pub(super) fn newcomer(number: u64) -> NodeInfo {
    NodeInfo {
        reputation: Reputation::default(),
        ..node(number)
    }
}

/// The same node, proven by its votes instead of an admin's word.
pub(super) fn proven(number: u64) -> NodeInfo {
    let mut info = newcomer(number);
    for submitter in 0..10 {
        let source = Source::Submitter(&SubmitterKey([submitter; 32]));
        info.reputation.accepted(UnixMs(1), source, 3);
    }
    info
}

pub(super) fn key(number: u64) -> NodeKey {
    let mut bytes = [0; 32];
    bytes[..8].copy_from_slice(&number.to_be_bytes());
    NodeKey(bytes)
}

/// Job 1 of submitter 1 at trust 3. Override what matters to the test.
pub(super) fn job(task_count: u32) -> JobPlan {
    JobPlan {
        id: JobId([1; 32]),
        submitter_key: SubmitterKey([1; 32]),
        trust: 3,
        policy: Policy::Balanced,
        referee: false,
        module_sha256: Digest([0; 32]),
        memory_pages: 100,
        wall_ms: 1000,
        undecided: TaskSet::full(task_count),
        accepted: 0,
        failed: 0,
    }
}

/// The same job with a policy program.
pub(super) fn program_job(task_count: u32) -> JobPlan {
    let program = PolicyProgram {
        module_sha256: Digest([1; 32]),
        manifest_sha256: Digest([2; 32]),
    };
    JobPlan {
        policy: Policy::Program(program),
        ..job(task_count)
    }
}

/// A large job in which only task 0 is undecided.
pub(super) fn last_task() -> JobPlan {
    JobPlan {
        accepted: 99,
        ..job(1)
    }
}

/// A job whose tasks are all committed.
pub(super) fn finished(task_count: u32) -> JobPlan {
    let mut plan = job(task_count);
    while plan.undecided.pop_first().is_some() {
        plan.accepted += 1;
    }
    plan
}

pub(super) const JOB: JobId = JobId([1; 32]);

pub(super) fn truth() -> Outcome {
    Outcome::ok(&[], 7)
}

/// Lies with the same `kind` agree.
pub(super) fn lie(kind: u64) -> Outcome {
    Outcome::ok(&[], 1000 + kind)
}

pub(super) fn signature() -> Signature {
    Signature([9; 64])
}

/// A stored vote of a node.
pub(super) fn signed(number: u64, outcome: Outcome) -> Dissent {
    let byte = u8::try_from(number).unwrap();
    let vote = SeatVote {
        node_key: key(number),
        attempt: 1,
        seat: byte % 3,
        nonce: SeatNonce([byte; SeatNonce::LEN]),
        signature: signature(),
    };
    Dissent { vote, outcome }
}

pub(super) fn sealed(outcome: Outcome, signers: &[u64]) -> Sealed {
    let agree = signers.iter().map(|number| signed(*number, outcome).vote);
    Sealed {
        attempt: 1,
        outcome,
        agree: agree.collect(),
        signers: signers.iter().copied().map(key).collect(),
    }
}

impl World {
    pub(super) fn new() -> Self {
        Self::with(SchedulerConfig::default())
    }

    /// With reputations and a referee.
    pub(super) fn defended() -> Self {
        Self::with(SchedulerConfig {
            defences: Defences::FULL,
            ..SchedulerConfig::default()
        })
    }

    pub(super) fn with(config: SchedulerConfig) -> Self {
        Self::seeded(config, [5; 32])
    }

    pub(super) fn seeded(config: SchedulerConfig, seed: [u8; 32]) -> Self {
        Self {
            scheduler: Scheduler::new(config, seed),
            now: UnixMs(1_000_000),
            running: Vec::new(),
            effects: Vec::new(),
        }
    }

    pub(super) fn tell(&mut self, event: Event) {
        self.scheduler.on_event(self.now, event);
        let effects = self.scheduler.drain_effects().collect::<Vec<_>>();
        for effect in &effects {
            match effect {
                Effect::Assign { node, seat } => self.running.push((*node, *seat)),
                Effect::Cancel { node, nonce } => {
                    self.running
                        .retain(|(at, seat)| (at, seat.nonce) != (node, *nonce));
                }
                _ => {}
            }
        }
        self.effects.extend(effects);
    }

    /// Joins nodes that report this many free slots each.
    pub(super) fn join(&mut self, nodes: impl IntoIterator<Item = NodeInfo>, free: u16) {
        for info in nodes {
            let node = info.id;
            self.tell(Event::NodeJoined(info));
            self.tell(Event::Slots { node, free });
        }
    }

    pub(super) fn submit(&mut self, plan: JobPlan) {
        self.tell(Event::JobAdded(plan));
    }

    /// Adds a job, and the weights of its policy program. A job without one ignores them.
    pub(super) fn submit_weighted(&mut self, plan: JobPlan, weights: Weights) {
        let (job, weights) = (plan.id, Some(weights));
        self.submit(plan);
        self.tell(Event::PolicyRun { job, weights });
    }

    /// Joins nodes that take every task and report this many free slots each.
    pub(super) fn join_capable(&mut self, nodes: impl IntoIterator<Item = NodeInfo>, free: u16) {
        for info in nodes {
            let node = info.id;
            self.tell(Event::NodeJoined(info));
            self.capacity(node, Capacity::UNLIMITED, &[]);
            self.tell(Event::Slots { node, free });
        }
    }

    pub(super) fn capacity(&mut self, node: NodeId, capacity: Capacity, file_lists: &[Digest]) {
        let file_lists = file_lists.to_vec();
        self.tell(Event::Capacity {
            node,
            capacity,
            file_lists,
        });
    }

    pub(super) fn submit_with(&mut self, plan: JobPlan, needs: Needs) {
        let wall_ms = plan.wall_ms.max(needs.wall_ms);
        self.tell(Event::JobAddedWithNeeds(JobPlan { wall_ms, ..plan }, needs));
    }

    /// Lets time pass while all nodes renew their leases.
    pub(super) fn compute_for(&mut self, minutes: u64) {
        for _ in 0..minutes * 2 {
            for (node, seat) in self.running.clone() {
                let running = vec![seat.nonce];
                self.tell(Event::Alive { node, running });
            }
            self.later(30_000);
        }
    }

    pub(super) fn later(&mut self, ms: u64) {
        self.now = self.now.plus(ms);
        self.tell(Event::Tick);
    }

    pub(super) fn vote(&mut self, at: (NodeId, SeatRef), outcome: Outcome) {
        self.running.retain(|other| *other != at);
        self.send_vote(at, outcome);
    }

    /// The seat of a task of [`JOB`] that a node is running.
    #[track_caller]
    pub(super) fn seat(&self, number: u64, task: u32) -> (NodeId, SeatRef) {
        let mut running = self.running.iter();
        *running
            .find(|(node, seat)| (node.0, seat.job, seat.task) == (number, JOB, task))
            .unwrap()
    }

    #[track_caller]
    pub(super) fn vote_as(&mut self, number: u64, task: u32, outcome: Outcome) {
        self.vote(self.seat(number, task), outcome);
    }

    pub(super) fn send_vote(&mut self, (node, seat): (NodeId, SeatRef), outcome: Outcome) {
        self.tell(Event::Voted {
            node,
            nonce: seat.nonce,
            outcome,
            signature: signature(),
            has_output: outcome.output_len == 0,
        });
    }

    pub(super) fn leave(&mut self, node: u64) {
        let node = NodeId(node);
        self.running.retain(|(at, _)| *at != node);
        self.tell(Event::NodeLeft { node });
    }

    pub(super) fn slots(&mut self, node: NodeId, free: u16) {
        self.tell(Event::Slots { node, free });
    }

    /// Every node votes as `say` tells it and takes more work, until no task is running.
    pub(super) fn work(&mut self, say: impl Fn(NodeId, SeatRef) -> Outcome) {
        while let Some(at) = self.running.first().copied() {
            self.vote(at, say(at.0, at.1));
            self.slots(at.0, 1);
        }
    }

    /// Decides the only task of three trusted nodes, one of which is late. Returns its run.
    pub(super) fn replace_late_run(&mut self, outcome: Outcome) -> (NodeId, SeatRef) {
        let [first, late] = self.running[..] else {
            panic!("expected two runs, found {:?}", self.running)
        };
        self.vote(first, outcome);
        self.later(1_001);
        assert_eq!(self.running.len(), 2);
        self.vote(self.running[1], outcome);
        late
    }

    /// All effects since the last call.
    pub(super) fn take(&mut self) -> Vec<Effect> {
        std::mem::take(&mut self.effects)
    }

    pub(super) fn decisions(&self) -> Vec<&Decision> {
        let mut decisions = Vec::new();
        for effect in &self.effects {
            if let Effect::Decided(decision) = effect {
                decisions.push(decision);
            }
        }
        decisions
    }

    pub(super) fn commit(&mut self, task: u32) {
        self.tell(Event::Committed { job: JOB, task });
    }

    /// The last question to the referee, if any.
    pub(super) fn asked(&self) -> Option<(u32, CaseId)> {
        self.effects.iter().rev().find_map(|effect| match effect {
            Effect::Referee { task, case, .. } => Some((*task, *case)),
            _ => None,
        })
    }

    /// The referee answers the last question.
    pub(super) fn referee(&mut self, outcome: Option<Outcome>) {
        let (_, case) = self.asked().expect("the referee is asked");
        self.answer(case, outcome);
    }

    pub(super) fn answer(&mut self, case: CaseId, outcome: Option<Outcome>) {
        let nonce = SeatNonce([7; SeatNonce::LEN]);
        let signature = Signature([7; 64]);
        let result = outcome.map(|outcome| Refereed {
            nonce,
            outcome,
            signature,
        });
        self.tell(Event::Refereed { case, result });
    }

    /// Nodes that were banned for a lie.
    pub(super) fn liars(&self) -> Vec<NodeKey> {
        let lied = |effect: &Effect| match effect {
            Effect::Lied { key, .. } => Some(*key),
            _ => None,
        };
        let mut liars: Vec<NodeKey> = self.effects.iter().filter_map(lied).collect();
        liars.sort_unstable();
        liars
    }

    /// Nodes whose votes no longer count.
    pub(super) fn caught(&self) -> Vec<NodeKey> {
        let caught = |effect: &Effect| match effect {
            Effect::Caught { key, .. } => Some(*key),
            _ => None,
        };
        let mut keys: Vec<NodeKey> = self.effects.iter().filter_map(caught).collect();
        keys.sort_unstable();
        keys
    }

    /// The job of each question to the referee.
    pub(super) fn questions(&self) -> Vec<JobId> {
        let job = |effect: &Effect| match effect {
            Effect::Referee { job, .. } => Some(*job),
            _ => None,
        };
        self.effects.iter().filter_map(job).collect()
    }

    /// The votes that were to be stored with disputes.
    pub(super) fn disputed(&self) -> Vec<Dissent> {
        let votes = |effect: &Effect| match effect {
            Effect::Disputed { votes, .. } => votes.clone(),
            _ => Vec::new(),
        };
        self.effects.iter().flat_map(votes).collect()
    }

    pub(super) fn is_resolved(&self, task: u32) -> bool {
        self.effects.contains(&Effect::Resolved { job: JOB, task })
    }

    /// The first certificate that is to be declared void.
    pub(super) fn void(&self) -> Option<&Contradicted> {
        self.effects.iter().find_map(|effect| match effect {
            Effect::Void(void) => Some(&**void),
            _ => None,
        })
    }

    pub(super) fn facts(&self, node: u64) -> Vec<&NodeFact> {
        let mut facts = Vec::new();
        for effect in &self.effects {
            if let Effect::Record { key: whose, what } = effect
                && *whose == key(node)
            {
                facts.push(what);
            }
        }
        facts
    }

    pub(super) fn settlements(&self) -> Vec<(NodeId, SeatNonce, Settlement)> {
        let settled = |effect: &Effect| match effect {
            Effect::Settled {
                node,
                nonce,
                settlement,
                ..
            } => Some((*node, *nonce, *settlement)),
            _ => None,
        };
        self.effects.iter().filter_map(settled).collect()
    }
}

/// The only decision, which must have accepted an outcome.
pub(super) fn accepted(decisions: &[&Decision]) -> crate::Accepted {
    match decisions {
        [Decision::Accepted(accepted)] => accepted.clone(),
        other => panic!("expected one accepted task, found {other:?}"),
    }
}
