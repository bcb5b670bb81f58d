//! Reputation: how the votes of a node change what it may do (TRUST.md section 4).

mod bans;
mod pairs;
mod record;
mod table;
mod trust;

pub use record::{Reputation, Source};
pub(super) use table::{ChangedReputation, Conduct, Rank, Reputations};

use super::Scheduler;
use super::effect::Effect;
use crate::index::NodeIndex;
use shared::ids::{NodeKey, UnixMs};
use shared::job::Policy;

impl Scheduler {
    /// Pairs of nodes that gave the same wrong answer, and how often.
    pub fn pairs(&self) -> impl Iterator<Item = (&NodeKey, &NodeKey, u32)> {
        self.reputations.pairs.iter()
    }

    /// Reputation of a node that is connected or left a short while ago.
    pub fn reputation(&self, key: &NodeKey) -> Option<&Reputation> {
        self.reputations.reputation(key)
    }

    /// End of a ban since the scheduler started, even if the node left long ago.
    pub fn banned_until(&self, key: &NodeKey) -> Option<UnixMs> {
        self.reputations.bans.until(key, self.now)
    }

    /// Changes a node's reputation by what it did. Does nothing if the node left long ago.
    pub(super) fn judge(&mut self, key: &NodeKey, conduct: Conduct<'_>) {
        if let Some(changed) = self.reputations.record(self.now, key, conduct) {
            self.apply_reputation(changed);
        }
    }

    /// Rewards a vote that agrees with what was committed. A vote without a `source` earns no
    /// record, but the node's rank may have changed with time.
    pub(super) fn reward(&mut self, key: &NodeKey, source: Option<Source<'_>>) {
        if let Some(source) = source {
            self.judge(key, Conduct::Right(source));
        } else if self.config.defences.reputation
            && let Some(at) = self.roster.find_key(key)
        {
            self.update_rank(at);
        }
    }

    /// Bans a node whose own signature proves that it lied. Returns the end of the ban; `None` if
    /// the node is already banned or reputation is off.
    pub(super) fn ban(&mut self, key: &NodeKey) -> Option<UnixMs> {
        let (until, changed) = self.reputations.ban(self.now, key)?;
        if let Some(changed) = changed {
            self.apply_reputation(changed);
        }
        Some(until)
    }

    /// Has a changed reputation stored, and applies it if the node is connected.
    fn apply_reputation(&mut self, changed: ChangedReputation) {
        let ChangedReputation {
            key,
            reputation,
            rank,
        } = changed;
        self.effects.push(Effect::Reputation { key, reputation });
        if let Some(rank) = rank
            && let Some(at) = self.roster.find_key(&key)
        {
            self.ranks_changed |= self.roster.set_rank(at, rank);
        }
    }

    /// Replaces a reputation that an admin has changed.
    pub(super) fn replace_reputation(&mut self, key: &NodeKey, reputation: Reputation) {
        // The tally strikes the votes of a banned node, in all jobs.
        let is_unproven = !reputation.is_proven(self.now) && !reputation.is_banned(self.now);
        self.reputations.replace(self.now, key, reputation);
        self.tally_unconfirmed(key);
        if let Some(at) = self.roster.find_key(key) {
            self.update_rank(at);
            // Whether all nodes of a job are trusted decides how its seats begin.
            self.ranks_changed = true;
        }
        if is_unproven {
            self.revoke(key, |policy| *policy == Policy::Proven);
        }
    }

    /// Updates what a connected node may do. This can change with time alone.
    fn update_rank(&mut self, at: NodeIndex) {
        let key = self.roster.get(at).map(|node| node.key);
        if let Some(rank) = key.and_then(|key| self.reputations.rank(self.now, &key)) {
            self.ranks_changed |= self.roster.set_rank(at, rank);
        }
    }

    /// Ends temporary trust, gives work to nodes whose rest is over, and forgets nodes that left
    /// long ago.
    pub(super) fn expire_rests(&mut self) {
        while let Some(key) = self.reputations.next_trust_end(self.now) {
            if let Some(reputation) = self.reputation(&key).cloned() {
                self.replace_reputation(&key, reputation);
            }
        }
        while let Some(key) = self.reputations.next_rested(self.now) {
            if let Some(at) = self.roster.find_key(&key) {
                self.update_rank(at);
                self.fill_node(at);
            }
        }
        self.reputations.forget_departed(self.now);
    }

    /// Applies changes of which nodes are proven, or admitted by policy programs: slow start of
    /// newcomers, and the jobs' censuses.
    pub(super) fn apply_rank_changes(&mut self) {
        let is_young = self.roster.proven() < self.config.slow_start_from;
        if self.reputations.set_young(is_young) {
            for at in self.roster.indexes() {
                self.update_rank(at);
            }
        }
        let reclassified = self.roster.take_reclassified();
        if std::mem::take(&mut self.ranks_changed) || !reclassified.is_empty() {
            self.roster_changed();
        }
        // A random search would hardly find these nodes in a large network.
        for at in reclassified {
            if self.roster.get(at).is_some() {
                self.unstick_for(at);
                self.fill_node(at);
            }
        }
    }
}
