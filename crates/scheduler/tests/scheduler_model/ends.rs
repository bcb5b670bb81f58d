//! Crashes of the coordinator, and the honest end of every run.

use crate::judging::honest;
use crate::logging::Log;
use crate::world::{World, bytes, truth};
use scheduler::{Effect, Event, NodeId, NodeInfo, Scheduler};
use shared::volunteer::protocol::Capacity;

impl World {
    /// Kills the coordinator. Only committed data is left, and the nodes connect again.
    pub(crate) fn crash(&mut self) {
        let seed = bytes(self.chance.below(u64::MAX));
        self.scheduler = Scheduler::new(self.config.clone(), seed);
        self.log = Log::begin(&self.config, seed);
        let stored = Event::RefutationsStored(self.reference.refutations.clone());
        self.log.tell(&mut self.scheduler, self.now, stored);
        self.reference.forget_flight();
        self.uncommitted.clear();
        self.forget_questions(None);
        self.wanted_outputs.clear();
        self.policies.forget_runs();
        let nodes = std::mem::take(&mut self.nodes);
        for plan in self.reference.jobs.values() {
            let event = self.capacities.job_added(plan.clone());
            let effects = self.log.tell(&mut self.scheduler, self.now, event);
            assert!(
                !effects
                    .iter()
                    .any(|effect| matches!(effect, Effect::Assign { .. }))
            );
        }
        self.doubts.restart();
        self.review();
        for info in nodes.into_values() {
            let id = NodeId(self.number());
            self.join(NodeInfo { id, ..info });
        }
    }

    /// One job among so many nodes that late seats are replaced and tasks reach their last attempt.
    pub(crate) fn crowded_day(&mut self) {
        for _ in 0..18 {
            let number = self.number();
            self.join(honest(number));
            self.say_capacity(NodeId(number), Capacity::UNLIMITED, Vec::new());
        }
        self.submit();
        for _ in 0..30 {
            for _ in 0..8 {
                self.vote();
            }
            self.vote_after_cancel();
            self.deliver();
            self.commit();
            self.check_random();
            self.answer(true);
            self.review();
            self.now = self.now.plus(500);
            self.tell(Event::Tick);
        }
    }

    /// Replaces all nodes with honest ones that stay, and checks that every task is decided.
    pub(crate) fn finish(&mut self) {
        while let Some(node) = self.nodes.keys().next().copied() {
            self.leave(node);
        }
        self.join_honest_nodes();
        assert!(
            self.works(2000, |_| ()),
            "tasks are left undecided though enough honest nodes stay"
        );
    }

    /// Lets all nodes fall mute, and honest ones join them. Returns whether every task is decided
    /// within this time.
    pub(crate) fn finishes_beside_mute_nodes(&mut self, seconds: u32) -> bool {
        self.mute = self.nodes.keys().copied().collect();
        self.join_honest_nodes();
        self.works(seconds * 2, |_| ())
    }

    fn join_honest_nodes(&mut self) {
        self.run_policies(0);
        for _ in 0..24 {
            let number = self.number();
            self.join(honest(number));
            self.say_capacity(NodeId(number), Capacity::UNLIMITED, Vec::new());
        }
        if self.has_honest_nodes {
            // With one stranger among them, seats are drawn.
            let mut stranger = honest(self.number());
            stranger.reputation.set_trusted(false);
            self.join(stranger);
        }
    }

    /// All nodes work honestly, for at most this many half seconds. Returns whether every task is
    /// decided.
    pub(crate) fn works(&mut self, rounds: u32, check: impl Fn(&Self)) -> bool {
        for round in 0..rounds {
            while let Some((node, nonce)) = self.running() {
                let seat = self.reference.assignments[&nonce].seat;
                self.vote_with(node, nonce, truth(seat.job, seat.task));
            }
            for (_, job, task, sha256) in std::mem::take(&mut self.wanted_outputs) {
                self.reference
                    .outputs
                    .insert((job, task, self.by_digest[&sha256]));
                self.tell(Event::OutputArrived { job, task, sha256 });
            }
            for node in self.mute.clone() {
                if round % 10 != 0 {
                    break;
                }
                let running = self.reference.running(node);
                self.tell(Event::Alive { node, running });
                self.say_free(node, 10);
            }
            self.commit();
            self.answer(true);
            self.review();
            let is_done = self
                .reference
                .jobs
                .values()
                .all(|plan| plan.undecided.is_empty());
            if is_done && !self.has_questions() && !self.has_doubts() {
                let mut jobs = self.reference.jobs.keys();
                assert!(jobs.all(|job| self.scheduler.open_cases(*job) == 0));
                return true;
            }
            self.now = self.now.plus(500);
            self.tell(Event::Tick);
            check(self);
        }
        false
    }
}
