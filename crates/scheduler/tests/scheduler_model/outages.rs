//! Outages of honest volunteers: routers restart, pages reload, users press Pause, laptops sleep.
//! Their jobs must end all the same.

use crate::judging::honest;
use crate::world::{World, bytes, truth};
use scheduler::{Diversity, Event, JobPlan, Network, NodeId, NodeInfo, Reputation, TaskSet};
use shared::api::jobs::WaitingReason;
use shared::ids::{Digest, JobId, SubmitterKey};
use shared::job::Policy;
use shared::volunteer::protocol::UnableReason;
use shared::vote::tally::majority;

/// Longer than any lease.
const SILENCE_MS: u64 = 70_000;

impl World {
    /// One job, and at most two volunteers more than a majority needs. All of them are honest.
    pub(crate) fn of_few(seed: u64) -> Self {
        let mut world = Self::new(seed);
        let trust = world.chance.pick(&[3, 3, 5, 7]).unwrap();
        let count = u64::from(majority(trust)) + world.chance.below(3);
        for _ in 0..count {
            let number = world.number();
            let mut info = honest(number);
            // Under `strict` the job would have to wait for other nodes.
            if world.config.diversity != Diversity::Strict {
                info.network = Network(world.chance.below(3).to_be_bytes());
                if world.chance.percent(50) {
                    info.reputation = Reputation::default();
                }
            }
            world.join(info);
        }
        let plan = JobPlan {
            id: JobId(bytes(world.number())),
            submitter_key: SubmitterKey(bytes(1)),
            trust,
            policy: Policy::Balanced,
            referee: false,
            module_sha256: Digest([0; 32]),
            memory_pages: 100,
            wall_ms: 10_000,
            undecided: TaskSet::full(u32::try_from(1 + world.chance.below(12)).unwrap()),
            accepted: 0,
            failed: 0,
        };
        world.reference.jobs.insert(plan.id, plan.clone());
        world.tell(Event::JobAdded(plan));
        world
    }

    /// One random event, often an outage.
    pub(crate) fn bad_day(&mut self) {
        match self.chance.below(100) {
            0..45 => self.vote_honestly(),
            45..55 => self.commit(),
            55..65 => self.deliver(),
            65..90 => self.inject_fault(),
            90..93 => {
                // No node sends a heartbeat for longer than a lease.
                self.now = self.now.plus(SILENCE_MS);
                self.tell(Event::Tick);
            }
            93 => self.crash(),
            _ => self.pass_time(),
        }
    }

    /// One volunteer, or all of them, give back what they hold without a vote, and stay or
    /// reconnect.
    pub(crate) fn inject_fault(&mut self) {
        let nodes: Vec<NodeId> = self.nodes.keys().copied().collect();
        let Some(one) = self.chance.pick(&nodes) else {
            return;
        };
        match self.chance.below(5) {
            0 => self.reconnect(&nodes),
            1 => self.reconnect(&[one]),
            2 => self.give_all_back(one, UnableReason::Stopped),
            3 => self.give_all_back(one, UnableReason::Frozen),
            _ => self.give_all_back(one, UnableReason::Fetch),
        }
    }

    fn reconnect(&mut self, nodes: &[NodeId]) {
        let gone: Vec<NodeInfo> = nodes.iter().map(|node| self.leave(*node)).collect();
        if self.chance.percent(50) {
            self.pass_time();
        }
        for info in gone {
            let id = NodeId(self.number());
            let key = info.key;
            self.join(NodeInfo { id, ..info });
            // Nodes keep their votes until these are settled.
            for nonce in self.reference.unsettled(&key) {
                let outcome = self.reference.assignments[&nonce].vote.unwrap();
                self.send(id, nonce, outcome);
            }
        }
    }

    fn give_all_back(&mut self, node: NodeId, reason: UnableReason) {
        self.now = self.now.plus(10);
        for nonce in self.reference.running(node) {
            self.give_up(node, nonce, reason);
        }
    }

    fn vote_honestly(&mut self) {
        if let Some((node, nonce)) = self.running() {
            let seat = self.reference.assignments[&nonce].seat;
            self.vote_with(node, nonce, truth(seat.job, seat.task));
        }
    }

    /// Checks the time after the outages: the same volunteers decide every task soon, and no job
    /// waits for others.
    pub(crate) fn quiet_days(&mut self) {
        let is_done = self.works(2000, |world| {
            for job in world.reference.jobs.keys() {
                let waiting = world.scheduler.waiting_reason(*job);
                let wants_others = !matches!(
                    waiting,
                    None | Some(
                        WaitingReason::AllBusy { held: None, .. }
                            | WaitingReason::OneMoreIfDisagree { .. }
                    )
                );
                assert!(!wants_others, "{waiting:?}, and enough are there");
            }
        });
        assert!(is_done, "tasks are left undecided though a majority stays");
    }
}
