//! Counts what happens during a simulation.

use super::kind::Kind;
use super::ledger::Fate;
use anyhow::{Context as _, Result, ensure};
use shared::ids::NodeKey;
use std::collections::{BTreeMap, BTreeSet};

#[derive(Debug, Default)]
pub(super) struct Course {
    /// Time of each decision, ms after the jobs were posted, and its result.
    pub(super) decisions: Vec<(u64, Fate)>,
    /// For each decision that accepted a lie, the nodes that agreed with it, also in checks.
    pub(super) liars: BTreeMap<usize, Vec<NodeKey>>,
    /// Banned volunteers, and the number of decisions before each ban.
    pub(super) banned: Vec<(usize, Kind)>,
    /// Honest volunteers that were paused.
    pub(super) paused: BTreeSet<NodeKey>,
    /// Runs of the referee.
    pub(super) refereed: u64,
    /// Runs that volunteers have begun.
    pub(super) runs: u64,
    /// Runs that ended with a vote, because they were neither cancelled nor lost. The second run
    /// of a late seat adds none: the seat's first vote cancels its other run.
    pub(super) votes: u32,
    /// Events that the scheduler has handled.
    pub(super) events: u64,
}

impl Course {
    pub(super) fn count(&self, fate: Fate) -> u32 {
        let decisions = self.decisions.iter();
        count(decisions.filter(|(_, other)| *other == fate))
    }

    /// A certificate is declared void.
    pub(super) fn voids(&mut self, decision: usize) -> Result<()> {
        let decision = self.decisions.get_mut(decision);
        let (_, fate) = decision.context("there is no such decision")?;
        ensure!(*fate == Fate::Wrong, "a right answer is declared void");
        *fate = Fate::Voided;
        Ok(())
    }

    /// Number of decisions, from number `first` on, that accepted a lie which was never found out.
    pub(super) fn wrong_from(&self, first: usize) -> u32 {
        let wrong = self.decisions.iter().skip(first);
        count(wrong.filter(|(_, fate)| *fate == Fate::Wrong))
    }

    pub(super) fn banned(&self, is_honest: bool) -> u32 {
        let banned = self.banned.iter();
        count(banned.filter(|(_, kind)| kind.is_honest() == is_honest))
    }

    /// Time of the last decision, seconds.
    pub(super) fn ended_s(&self) -> f64 {
        let last = self.decisions.last().map_or(0, |(at_ms, _)| at_ms / 1_000);
        f64::from(u32::try_from(last).unwrap_or(u32::MAX))
    }

    /// Runs for each of `tasks`.
    pub(super) fn runs_each(&self, tasks: u32) -> f64 {
        f64::from(u32::try_from(self.runs).unwrap_or(u32::MAX)) / f64::from(tasks)
    }
}

fn count<T>(items: impl Iterator<Item = T>) -> u32 {
    u32::try_from(items.count()).unwrap_or(u32::MAX)
}
