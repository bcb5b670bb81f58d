//! Pairs of nodes that gave the same wrong answer, which may show that they collude.

use crate::votes::CountedVote;
use shared::ids::NodeKey;
use shared::vote::cert::Dissent;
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
        self.add(pairs_against(counted_votes, right));
    }

    /// Counts the pairs among votes that the referee has refuted.
    pub(crate) fn count_lies(&mut self, lies: &[Dissent]) {
        let lies: Vec<_> = lies
            .iter()
            .map(|lie| (lie.vote.node_key, lie.outcome))
            .collect();
        self.add(pairs_among(&lies));
    }

    fn add(&mut self, pairs: Vec<(NodeKey, NodeKey)>) {
        for pair in pairs {
            if self.0.len() < MAX_PAIRS || self.0.contains_key(&pair) {
                *self.0.entry(pair).or_default() += 1;
            }
        }
    }
}

fn pairs_against<'a>(
    counted_votes: impl Iterator<Item = &'a CountedVote>,
    outcome: &Outcome,
) -> Vec<(NodeKey, NodeKey)> {
    let differ = counted_votes.filter(|one| one.outcome != *outcome);
    let differ: Vec<_> = differ.map(|one| (one.holder.key, one.outcome)).collect();
    pairs_among(&differ)
}

fn pairs_among(votes: &[(NodeKey, Outcome)]) -> Vec<(NodeKey, NodeKey)> {
    let mut pairs = Vec::new();
    for (at, (one, outcome)) in votes.iter().enumerate() {
        let alike = votes
            .iter()
            .skip(at + 1)
            .filter(|(other, voted)| voted == outcome && other != one);
        pairs.extend(alike.map(|(other, _)| (*one.min(other), *one.max(other))));
    }
    pairs
}
