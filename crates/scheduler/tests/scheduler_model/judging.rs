//! Fake store and referee: the reputations that the store keeps, and the referee's answers.

use crate::world::{World, bytes, truth};
use scheduler::{CaseId, Effect, Event, Network, NodeId, NodeInfo, Refereed, Reputation};
use shared::ids::{JobId, NodeKey, SeatNonce, Signature};
use std::collections::BTreeMap;

#[derive(Default)]
pub(crate) struct Judging {
    /// The stored reputation of each node.
    reputations: BTreeMap<NodeKey, Reputation>,
    /// The open questions to the referee, by whether the task is long.
    questions: BTreeMap<bool, (JobId, u32, CaseId)>,
    /// Certificates that are to be declared void.
    void: Vec<(JobId, u32)>,
}

/// A node that always tells the truth and that an admin trusts.
pub(crate) fn honest(number: u64) -> NodeInfo {
    NodeInfo {
        id: NodeId(number),
        key: NodeKey(bytes(number)),
        owners: Vec::new(),
        network: Network((1000 + number).to_be_bytes()),
        slots: 2,
        memory_pages: 1000,
        engines: 1,
        machine: 0,
        pools: vec!["lab".to_owned()],
        reputation: Reputation::trusted(),
    }
}

impl World {
    /// Gives a joining node its stored reputation, if there is one.
    pub(crate) fn known(&self, info: NodeInfo) -> NodeInfo {
        let stored = self.judging.reputations.get(&info.key).cloned();
        let reputation = stored.unwrap_or_else(|| info.reputation.clone());
        NodeInfo { reputation, ..info }
    }

    pub(crate) fn judged(&mut self, effect: &Effect) {
        match effect {
            Effect::Reputation { key, reputation } => {
                self.judging
                    .reputations
                    .insert(*key, (**reputation).clone());
                for node in self.nodes.values_mut().filter(|node| node.key == *key) {
                    node.reputation = (**reputation).clone();
                }
            }
            Effect::Referee {
                job, task, case, ..
            } => {
                let is_long = self.capacities.is_long(*job);
                let open = self.judging.questions.insert(is_long, (*job, *task, *case));
                assert!(open.is_none(), "two questions of one kind are out");
            }
            Effect::Void(void) => self.judging.void.push((void.job, void.task)),
            _ => {}
        }
    }

    /// Answers a question to the referee, and declares the certificates void that it refuted.
    pub(crate) fn answer(&mut self, can_run: bool) {
        if let Some((_, (job, task, case))) = self.judging.questions.pop_first() {
            let outcome = truth(job, task);
            let result = can_run.then_some(Refereed {
                nonce: SeatNonce([3; SeatNonce::LEN]),
                outcome,
                signature: Signature([3; 64]),
            });
            // A run for the job's clock is no ruling.
            if self.is_disputed((job, task)) {
                self.doubts.rulings.insert((job, task), can_run);
            }
            if can_run && self.is_disputed((job, task)) {
                self.reference.refereed(job, task, outcome);
            }
            self.tell(Event::Refereed { case, result });
        }
        for (job, task) in std::mem::take(&mut self.judging.void) {
            self.reference.voided(job, task);
            self.tell(Event::Voided { job, task });
        }
    }

    /// Drops open questions: those about a job that ended, or all of them after a crash.
    pub(crate) fn forget_questions(&mut self, of: Option<JobId>) {
        let is_meant = |job: JobId| of.is_none_or(|of| of == job);
        self.judging
            .questions
            .retain(|_, (job, ..)| !is_meant(*job));
        self.judging.void.retain(|(job, _)| !is_meant(*job));
    }

    pub(crate) fn has_questions(&self) -> bool {
        !self.judging.questions.is_empty() || !self.judging.void.is_empty()
    }
}
