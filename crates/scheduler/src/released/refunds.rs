//! Refunds: an outvoted node was penalised at once, and got that back if it turned out to be right.

use crate::reputation::pairs::{Pairs, pairs_against};
use crate::reputation::record::{PROVEN_SOURCES, Reputation};
use crate::votes::CountedVote;
use shared::vote::outcome::Outcome;

impl Reputation {
    /// Takes back the penalty of one wrong vote, because the certificate that contradicted it is
    /// void. Once all wrong votes are cleared, the node has everything back.
    pub fn cleared(&mut self) {
        if let Some(loss) = self.losses.pop() {
            self.streak = self.streak.saturating_add(loss.streak);
            self.quota = self.quota.max(loss.quota);
            for source in loss.sources {
                if self.sources.len() < PROVEN_SOURCES && !self.sources.contains(&source) {
                    self.sources.push(source);
                }
            }
            self.rests_until = loss.rests_until;
        }
        self.wrong_votes = self.wrong_votes.saturating_sub(1);
        self.rests = self.rests.saturating_sub(1);
    }
}

impl Pairs {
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
