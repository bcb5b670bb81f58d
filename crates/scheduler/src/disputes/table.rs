//! The disputes of one job, the keys that are involved in them, and the tasks that wait for those.

use super::Answer;
use crate::jobs::Task;
use crate::nodes::Node;
use shared::ids::{NodeKey, SeatNonce, UnixMs};
use shared::vote::cert::Dissent;
use shared::vote::outcome::Outcome;
use shared::vote::tally::majority;
use std::collections::{BTreeMap, BTreeSet, HashMap};

/// With this many disputes without a ruling, the referee has fallen behind a job.
const BACKLOG: usize = 32;

#[derive(Debug, Default)]
pub(crate) struct Disputes {
    by_task: BTreeMap<u32, Dispute>,
    /// Number of disputes without a ruling.
    unruled: usize,
    /// Since when there are at least [`BACKLOG`] of them.
    backlog_since: Option<UnixMs>,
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
    /// The votes for which their keys were refuted. An admin may have lifted that since.
    pub(super) refuted: Vec<SeatNonce>,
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
        if self.answer.is_some() {
            return Vec::new();
        }
        self.votes.iter().map(|one| one.vote.node_key).collect()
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
        self.backlog_since.is_some()
    }

    /// Whether a key must wait because it has appeared since the referee fell behind. Otherwise a
    /// liar with ever new keys could make disputes faster than they are settled.
    pub(crate) fn holds_back(&self, node: &Node) -> bool {
        self.backlog_since
            .is_some_and(|since| !node.proven && node.known_since >= since)
    }

    /// The disputes without a ruling in which a key has voted.
    pub(super) fn of_key(&self, key: &NodeKey) -> BTreeSet<u32> {
        self.by_key.get(key).cloned().unwrap_or_default()
    }

    /// The tasks on which the referee has contradicted a vote of this key.
    pub(crate) fn ruled_against(&self, key: NodeKey) -> impl Iterator<Item = u32> {
        self.by_task.iter().filter_map(move |(task, dispute)| {
            let truth = dispute.answer?.truth.outcome;
            let mut votes = dispute.votes.iter();
            let is_wrong = votes.any(|one| one.vote.node_key == key && one.outcome != truth);
            is_wrong.then_some(*task)
        })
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
        if others.len() >= usize::from(majority(task.chosen)) {
            return None;
        }
        disputed.first().copied()
    }

    /// Holds a task back until a key is in no dispute.
    pub(crate) fn hold(&mut self, key: NodeKey, task: u32) {
        self.held.entry(key).or_default().insert(task);
    }

    /// Begins, changes or ends the dispute about a task. Returns the held tasks that may go on.
    pub(super) fn update(
        &mut self,
        now: UnixMs,
        task: u32,
        change: impl FnOnce(&mut Option<Dispute>),
    ) -> Vec<u32> {
        self.unruled -= usize::from(self.awaits_ruling(task));
        let mut dispute = self.by_task.remove(&task);
        let before = dispute.as_ref().map_or_default(Dispute::disputed_keys);
        change(&mut dispute);
        let after = dispute.as_ref().map_or_default(Dispute::disputed_keys);
        self.by_task.extend(dispute.map(|dispute| (task, dispute)));
        self.unruled += usize::from(self.awaits_ruling(task));
        if self.unruled < BACKLOG {
            self.backlog_since = None;
        } else {
            self.backlog_since.get_or_insert(now);
        }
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
