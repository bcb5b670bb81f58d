//! Reputations of the nodes that are connected or left a short while ago.
//!
//! Votes change them even if the node left before the verdict. Each change is returned, to be
//! stored and applied to the connected node.

use super::bans::Bans;
use super::pairs::Pairs;
use super::record::{Reputation, Source};
use shared::ids::{NodeKey, UnixMs};
use std::cmp::Reverse;
use std::collections::{BTreeSet, BinaryHeap, HashMap, VecDeque};

/// How long a reputation is kept after its node left. By then the store has it.
const KEPT_MS: u64 = 60_000;

#[derive(Debug)]
pub(crate) struct Reputations {
    /// Whether votes change reputations.
    is_on: bool,
    /// Whether too few nodes are proven for newcomers to start slowly.
    is_young: bool,
    nodes: HashMap<NodeKey, KnownNode>,
    /// Nodes that left, by the time when to forget them.
    leaving: VecDeque<(UnixMs, NodeKey)>,
    /// Resting nodes, by the end of the rest.
    resting: BinaryHeap<Reverse<(UnixMs, NodeKey)>>,
    /// Nodes with temporary trust, by its end. It may have been changed since.
    trust_ends: BTreeSet<(UnixMs, NodeKey)>,
    pub(super) bans: Bans,
    pub(crate) pairs: Pairs,
}

#[derive(Debug)]
struct KnownNode {
    reputation: Reputation,
    /// Maximum number of assignments that it can hold; 1 after it left.
    window: u16,
    /// Counted votes that are not settled.
    unsettled: u32,
    /// When to forget it; `None` while it is connected.
    forget_at: Option<UnixMs>,
}

/// What the reputation of a node allows it now.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Rank {
    pub(crate) proven: bool,
    /// Whether an admin trusts it.
    pub(crate) trusted: bool,
    pub(crate) streak: u32,
    /// Maximum number of assignments that it may hold. 0 while it rests or is banned.
    pub(crate) quota: u16,
}

/// How a node behaved, as far as it matters to its reputation.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Conduct<'a> {
    /// Its vote agrees with what was committed.
    Right(Source<'a>),
    /// The right vote that follows took as long as this many more on short tasks.
    RanLong { votes: u8 },
    /// Its vote was wrong.
    Wrong,
    /// It lacked time or memory for a task.
    Unable,
}

/// A reputation that must be stored.
#[derive(Debug)]
#[must_use]
pub(crate) struct ChangedReputation {
    pub(crate) key: NodeKey,
    pub(crate) reputation: Box<Reputation>,
    /// What it allows the node now; `None` if the node has left.
    pub(crate) rank: Option<Rank>,
}

impl Reputations {
    pub(crate) fn new(is_on: bool) -> Self {
        Self {
            is_on,
            is_young: false,
            nodes: HashMap::new(),
            leaving: VecDeque::new(),
            resting: BinaryHeap::new(),
            trust_ends: BTreeSet::new(),
            bans: Bans::default(),
            pairs: Pairs::default(),
        }
    }

    /// Reputation of a node that is connected or left a short while ago.
    pub(crate) fn reputation(&self, key: &NodeKey) -> Option<&Reputation> {
        self.nodes.get(key).map(|node| &node.reputation)
    }

    /// Whether the node is banned, so that no certificate may count its votes.
    pub(crate) fn is_banned(&self, key: &NodeKey, now: UnixMs) -> bool {
        self.bans.until(key, now).is_some()
    }

    /// Whether the node is banned, and not only on an admin's word.
    pub(crate) fn is_caught(&self, key: &NodeKey, now: UnixMs) -> bool {
        self.is_banned(key, now) && self.bans.caught.contains(key)
    }

    pub(crate) fn set_caught(&mut self, key: NodeKey) {
        self.bans.caught.insert(key);
    }

    pub(crate) fn has_bans(&self) -> bool {
        !self.bans.is_empty()
    }

    /// Adds a node that joins. `stored` is its reputation in the store, which may be older than
    /// what is known here.
    pub(crate) fn join(
        &mut self,
        now: UnixMs,
        key: NodeKey,
        stored: Reputation,
        window: u16,
    ) -> Rank {
        let node = self.nodes.entry(key).or_insert_with(|| KnownNode {
            reputation: stored,
            window,
            unsettled: 0,
            forget_at: None,
        });
        (node.window, node.forget_at) = (window, None);
        if let Some(until) = self.bans.until(&key, now) {
            node.reputation.ban_until(until); // the ban may not be stored yet
        }
        let end = node.reputation.trusted_until(now);
        self.trust_ends.extend(end.map(|end| (end, key)));
        self.rank(now, &key).unwrap_or(Rank::NONE)
    }

    /// Keeps the reputation of a node that left, until it is stored and votes can no longer change
    /// it.
    pub(crate) fn leave(&mut self, now: UnixMs, key: NodeKey) {
        if !self.is_on {
            self.nodes.remove(&key);
        } else if let Some(node) = self.nodes.get_mut(&key) {
            let forget_at = now.plus(KEPT_MS);
            node.window = 1;
            node.forget_at = Some(forget_at);
            self.leaving.push_back((forget_at, key));
        }
    }

    /// What the reputation of a connected node allows it now; `None` if the node is not connected.
    /// The end of a rest is remembered for [`Reputations::next_rested`].
    pub(crate) fn rank(&mut self, now: UnixMs, key: &NodeKey) -> Option<Rank> {
        let node = self.nodes.get(key)?;
        if node.forget_at.is_some() {
            return None;
        }
        let (reputation, window) = (&node.reputation, node.window);
        let quota = if self.is_on {
            let rests_until = reputation.rests_until();
            if rests_until > now {
                self.resting.push(Reverse((rests_until, *key)));
            }
            let is_blameless = reputation.votes().1 == 0;
            match reputation.quota(now, window) {
                0 => 0,
                _ if self.is_young && is_blameless => window,
                quota => quota,
            }
        } else {
            u16::MAX
        };
        Some(Rank {
            proven: reputation.is_proven(now),
            trusted: reputation.is_trusted(now),
            streak: reputation.streak(now),
            quota,
        })
    }

    /// Changes the reputation of a node by what it did. `None` if nothing is known of the node.
    pub(crate) fn record(
        &mut self,
        now: UnixMs,
        key: &NodeKey,
        conduct: Conduct<'_>,
    ) -> Option<ChangedReputation> {
        self.change(now, key, |reputation, window| match conduct {
            Conduct::Right(source) => reputation.accepted(now, source, window),
            Conduct::RanLong { votes } => reputation.ran_long(votes),
            Conduct::Wrong => reputation.wrong(now),
            Conduct::Unable => reputation.unable(),
        })
    }

    fn change(
        &mut self,
        now: UnixMs,
        key: &NodeKey,
        change: impl FnOnce(&mut Reputation, u16),
    ) -> Option<ChangedReputation> {
        if !self.is_on {
            return None;
        }
        let node = self.nodes.get_mut(key)?;
        change(&mut node.reputation, node.window);
        let reputation = Box::new(node.reputation.clone());
        Some(ChangedReputation {
            key: *key,
            reputation,
            rank: self.rank(now, key),
        })
    }

    /// Bans a node whose own signature proves that it lied. Returns the end of the ban; `None` if
    /// the node is already banned or reputation is off.
    pub(crate) fn ban(
        &mut self,
        now: UnixMs,
        key: &NodeKey,
    ) -> Option<(UnixMs, Option<ChangedReputation>)> {
        if !self.is_on || self.is_banned(key, now) {
            return None;
        }
        let mut until = None;
        let changed = self.change(now, key, |reputation, _| until = Some(reputation.lied(now)));
        // Nothing is kept of a node that left long ago, so it gets the length of a first ban.
        let until = until.unwrap_or_else(|| Reputation::default().lied(now));
        self.bans.replace(*key, Some(until));
        Some((until, changed))
    }

    /// Replaces a reputation that an admin has changed.
    pub(crate) fn replace(&mut self, now: UnixMs, key: &NodeKey, reputation: Reputation) {
        let banned_until = reputation.is_banned(now).then(|| reputation.banned_until());
        self.bans.replace(*key, banned_until);
        if let Some(node) = self.nodes.get_mut(key) {
            let end = reputation.trusted_until(now);
            self.trust_ends.extend(end.map(|end| (end, *key)));
            node.reputation = reputation;
        }
    }

    /// Adds a counted vote that is not settled, or removes one.
    pub(crate) fn count_unsettled(&mut self, key: &NodeKey, is_new: bool) {
        if self.is_on
            && let Some(node) = self.nodes.get_mut(key)
        {
            node.unsettled = if is_new {
                node.unsettled.saturating_add(1)
            } else {
                node.unsettled.saturating_sub(1)
            };
        }
    }

    /// Sets whether newcomers may start at once. Returns whether that has changed, which changes
    /// the rank of every newcomer.
    pub(crate) const fn set_young(&mut self, is_young: bool) -> bool {
        is_young != std::mem::replace(&mut self.is_young, is_young)
    }

    /// The next node whose rest is over.
    pub(crate) fn next_rested(&mut self, now: UnixMs) -> Option<NodeKey> {
        let Reverse((until, key)) = self.resting.peek().copied()?;
        if until > now {
            return None;
        }
        self.resting.pop();
        Some(key)
    }

    /// The next node whose temporary trust may have ended.
    pub(crate) fn next_trust_end(&mut self, now: UnixMs) -> Option<NodeKey> {
        self.trust_ends.first().filter(|(end, _)| *end <= now)?;
        self.trust_ends.pop_first().map(|(_, key)| key)
    }

    /// Forgets nodes that left long ago and whose votes are settled.
    pub(crate) fn forget_departed(&mut self, now: UnixMs) {
        while let Some((until, key)) = self.leaving.front().copied()
            && until <= now
        {
            self.leaving.pop_front();
            let Some(node) = self.nodes.get_mut(&key) else {
                continue; // it left twice, and the first entry has removed it
            };
            if node.forget_at.is_none_or(|forget_at| forget_at > now) {
                continue; // it has returned
            }
            if node.unsettled > 0 {
                let forget_at = now.plus(KEPT_MS);
                node.forget_at = Some(forget_at);
                self.leaving.push_back((forget_at, key));
            } else {
                self.nodes.remove(&key);
            }
        }
    }
}

impl Rank {
    /// That of a node of which nothing is known.
    const NONE: Self = Self {
        proven: false,
        trusted: false,
        streak: 0,
        quota: 0,
    };
}
