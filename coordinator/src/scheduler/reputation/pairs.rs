//! Pairs of nodes that gave the same wrong answer, which may show that they collude.

use crate::scheduler::votes::CountedVote;
use shared::ids::NodeKey;
use shared::vote::outcome::Outcome;
use std::collections::BTreeMap;

/// Pairs that are counted at most.
const MAX_PAIRS: usize = 10_000;

#[derive(Debug, Default)]
pub(crate) struct Pairs(BTreeMap<(NodeKey, NodeKey), u32>);

impl Pairs {
    pub(super) fn iter(&self) -> impl Iterator<Item = (&NodeKey, &NodeKey, u32)> {
        let pairs = self.0.iter();
        pairs.map(|((one, other), count)| (one, other, *count))
    }

    /// Counts the pairs of nodes that gave the same answer, other than `right`.
    pub(crate) fn count<'a>(
        &mut self,
        counted_votes: impl Iterator<Item = &'a CountedVote>,
        right: &Outcome,
    ) {
        for pair in pairs_against(counted_votes, right) {
            if self.0.len() < MAX_PAIRS || self.0.contains_key(&pair) {
                *self.0.entry(pair).or_default() += 1;
            }
        }
    }

    /// Takes back what [`Pairs::count`] counted for an outcome that turned out to be wrong.
    pub(crate) fn uncount<'a>(
        &mut self,
        counted_votes: impl Iterator<Item = &'a CountedVote>,
        wrong: &Outcome,
    ) {
        for pair in pairs_against(counted_votes, wrong) {
            if let Some(count) = self.0.get_mut(&pair) {
                *count -= 1;
                if *count == 0 {
                    self.0.remove(&pair);
                }
            }
        }
    }
}

fn pairs_against<'a>(
    counted_votes: impl Iterator<Item = &'a CountedVote>,
    outcome: &Outcome,
) -> Vec<(NodeKey, NodeKey)> {
    let differ: Vec<&CountedVote> = counted_votes
        .filter(|one| one.outcome != *outcome)
        .collect();
    let mut pairs = Vec::new();
    for (at, one) in differ.iter().enumerate() {
        let others = differ.iter().skip(at + 1);
        let alike = others.filter(|other| other.outcome == one.outcome);
        pairs.extend(alike.map(|other| {
            let (one, other) = (one.holder.key, other.holder.key);
            (one.min(other), one.max(other))
        }));
    }
    pairs
}
