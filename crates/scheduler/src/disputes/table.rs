//! The disputes of one job, the keys that are involved in them, and the tasks that wait for those.

use super::Answer;
use crate::jobs::Task;
use shared::ids::NodeKey;
use shared::vote::cert::Dissent;
use shared::vote::outcome::Outcome;
use shared::vote::tally::majority;
use std::collections::{BTreeMap, BTreeSet, HashMap};

/// With this many disputes without a ruling, a job begins no tasks. Hardly any could be decided.
const BACKLOG: usize = 32;

#[derive(Debug, Default)]
pub(crate) struct Disputes {
    by_task: BTreeMap<u32, Dispute>,
    /// Number of disputes without a ruling.
    unruled: usize,
    /// The keys that have voted in those, each with these tasks.
    by_key: HashMap<NodeKey, BTreeSet<u32>>,
    /// Other tasks whose majority needs such a key.
    held: HashMap<NodeKey, BTreeSet<u32>>,
}

#[derive(Debug, Default)]
pub(super) struct Dispute {
    /// All known votes on the task, except those of caught liars.
    pub(super) votes: Vec<Dissent>,
    /// Attempt and outcome of the task's certificate.
    pub(super) sealed: Option<(u16, Outcome)>,
    /// Whether the referee must run the task even if no vote differs.
    pub(super) is_appeal: bool,
    pub(super) answer: Option<Answer>,
    /// Whether the certificate is being declared void.
    pub(super) is_void: bool,
}

impl Dispute {
    pub(super) fn outcomes(&self) -> impl Iterator<Item = Outcome> {
        let voted = self.votes.iter().map(|one| one.outcome);
        voted.chain(self.sealed.map(|(_, outcome)| outcome))
    }

    pub(super) fn has_dissent(&self) -> bool {
        let first = self.outcomes().next();
        self.outcomes().any(|outcome| Some(outcome) != first)
    }

    pub(super) fn has(&self, vote: &Dissent) -> bool {
        self.votes
            .iter()
            .any(|one| one.vote.nonce == vote.vote.nonce)
    }

    /// The keys that are in doubt until the ruling.
    fn disputed_keys(&self) -> Vec<NodeKey> {
        let votes = self.votes.iter().filter(|_| self.answer.is_none());
        votes.map(|one| one.vote.node_key).collect()
    }
}

impl Disputes {
    pub(super) fn get(&self, task: u32) -> Option<&Dispute> {
        self.by_task.get(&task)
    }

    pub(crate) fn awaits_ruling(&self, task: u32) -> bool {
        self.get(task)
            .is_some_and(|dispute| dispute.answer.is_none())
    }

    pub(crate) fn is_void(&self, task: u32) -> bool {
        self.get(task).is_some_and(|dispute| dispute.is_void)
    }

    pub(super) fn void_certificates(&self) -> usize {
        self.by_task
            .values()
            .filter(|dispute| dispute.is_void)
            .count()
    }

    pub(crate) const fn unruled(&self) -> usize {
        self.unruled
    }

    pub(crate) const fn is_backlogged(&self) -> bool {
        self.unruled >= BACKLOG
    }

    /// The disputes without a ruling in which a key has voted.
    pub(super) fn of_key(&self, key: &NodeKey) -> BTreeSet<u32> {
        self.by_key.get(key).cloned().unwrap_or_default()
    }

    /// A disputed key, if the outcome has no majority without such keys. An outcome that the referee
    /// has confirmed does not rest on its voters.
    pub(crate) fn needed_by(&self, task: &Task, outcome: Outcome) -> Option<NodeKey> {
        if self.by_key.is_empty() || task.answer.is_some() {
            return None;
        }
        let agreeing = task.counted_votes().filter(|vote| vote.outcome == outcome);
        let keys = agreeing.map(|vote| vote.holder.key);
        let (disputed, others): (Vec<_>, Vec<_>) =
            keys.partition(|key| self.by_key.contains_key(key));
        disputed
            .first()
            .copied()
            .filter(|_| others.len() < usize::from(majority(task.chosen)))
    }

    /// Holds a task back until a key is in no dispute.
    pub(crate) fn hold(&mut self, key: NodeKey, task: u32) {
        self.held.entry(key).or_default().insert(task);
    }

    /// Begins, changes or ends the dispute about a task. Returns the held tasks that may go on.
    pub(super) fn update(
        &mut self,
        task: u32,
        change: impl FnOnce(&mut Option<Dispute>),
    ) -> Vec<u32> {
        self.unruled -= usize::from(self.awaits_ruling(task));
        let mut dispute = self.by_task.remove(&task);
        let before = dispute
            .as_ref()
            .map(Dispute::disputed_keys)
            .unwrap_or_default();
        change(&mut dispute);
        let after = dispute
            .as_ref()
            .map(Dispute::disputed_keys)
            .unwrap_or_default();
        self.by_task.extend(dispute.map(|dispute| (task, dispute)));
        self.unruled += usize::from(self.awaits_ruling(task));
        for key in &after {
            self.by_key.entry(*key).or_default().insert(task);
        }
        let mut released = Vec::new();
        for key in before.iter().filter(|key| !after.contains(key)) {
            if let Some(tasks) = self.by_key.get_mut(key)
                && tasks.remove(&task)
                && tasks.is_empty()
            {
                self.by_key.remove(key);
                released.extend(self.held.remove(key).unwrap_or_default());
            }
        }
        released
    }
}
