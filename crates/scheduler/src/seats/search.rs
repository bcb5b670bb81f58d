//! The search for a free node for one seat (TRUST.md, Who gets a seat).
//!
//! No policy leaves a node idle while there is a seat that it may take.

use super::eligible::{Rules, may_take, needs_proven};
use super::preference::{choose, is_weighted, new_kinds};
use crate::bounds::SAMPLE;
use crate::draw::Draw;
use crate::index::NodeIndex;
use crate::jobs::{Job, Seating, Task};
use crate::nodes::{Load, Node, Roster};
use shared::job::Policy;
use shared::vote::tally::majority;

const MINUTE_MS: u64 = 60_000;

/// What a search for the next seat of one task reads.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Search<'a> {
    pub(crate) roster: &'a Roster,
    pub(crate) rules: Rules,
    pub(crate) job: &'a Job,
    pub(crate) task: &'a Task,
}

/// Which of the admitted nodes a search considers.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Candidates {
    /// Those that have lost no seat of the task, and were not late with their last run in the job.
    Reliable,
    All,
}

/// Which free nodes a sample is taken from.
#[derive(Debug, Clone, Copy)]
pub(super) struct FreeNodes {
    pub(super) load: Load,
    /// Set this if the caller knows that no newcomer fits.
    pub(super) only_proven: bool,
}

impl FreeNodes {
    pub(super) const fn all(load: Load) -> Self {
        Self {
            load,
            only_proven: false,
        }
    }

    pub(super) const fn proven(load: Load) -> Self {
        Self {
            load,
            only_proven: true,
        }
    }
}

impl Search<'_> {
    /// Whether the node may have a seat of the task now.
    pub(crate) fn admits(self, at: NodeIndex) -> bool {
        let Self {
            rules, job, task, ..
        } = self;
        let node = self.roster.able(at);
        node.is_some_and(|node| rules.admit(node, job) && may_take(rules, node, job, task))
    }

    pub(crate) fn admits_among(self, at: NodeIndex, among: Candidates) -> bool {
        self.admits(at) && (among == Candidates::All || self.is_reliable(at))
    }

    fn is_reliable(self, at: NodeIndex) -> bool {
        let has_failed =
            |node: &Node| self.task.former.has(&node.key) || self.job.clock.was_late(node);
        !self.roster.get(at).is_some_and(has_failed)
    }

    /// Chooses a free node with one of these loads. Reliable ones come first.
    pub(crate) fn pick(self, draw: &mut Draw, loads: &[Load]) -> Option<NodeIndex> {
        let reliable = self.pick_reliable(draw, loads);
        let are_all_reliable = self.task.former.is_empty() && !self.job.clock.has_late_nodes();
        if reliable.is_some() || are_all_reliable {
            return reliable;
        }
        self.choose_free(draw, loads, |at| self.admits(at))
    }

    pub(crate) fn pick_reliable(self, draw: &mut Draw, loads: &[Load]) -> Option<NodeIndex> {
        let may = |at| self.admits_among(at, Candidates::Reliable);
        let preferred = self
            .find_holder(draw, loads)
            .or_else(|| self.find_stayer(draw, loads))
            .or_else(|| self.find_proven(draw, loads));
        preferred.or_else(|| self.choose_free(draw, loads, may))
    }

    /// Finds a free node that should get the seat instead of the one that is `asking` for work.
    pub(super) fn find_better(self, draw: &mut Draw, asking: NodeIndex) -> Option<NodeIndex> {
        let node = self.roster.get(asking)?;
        if !self.is_reliable(asking) {
            return self.pick_reliable(draw, &Load::ALL);
        }
        if !self.holds_files(asking) {
            let holder = self.find_holder(draw, &Load::ALL);
            if let Some(better) = holder.or_else(|| self.find_stayer(draw, &Load::ALL)) {
                return Some(better);
            }
        }
        if self.job.policy == Policy::Diverse {
            let own = new_kinds(node, self.task);
            let differs_more = |other: &Node| new_kinds(other, self.task) > own;
            let may = |at| self.roster.get(at).is_some_and(differs_more) && self.admits(at);
            return self.choose_free(draw, &Load::ALL, may);
        }
        if node.proven {
            return None;
        }
        self.find_proven(draw, &Load::ALL)
    }

    pub(crate) fn choose(self, draw: &mut Draw, able: &[NodeIndex]) -> Option<NodeIndex> {
        choose(self.roster, draw, self.job, Some(self.task), able)
    }

    /// Chooses by the job's policy among the least busy nodes for which `may` holds.
    fn choose_free(
        self,
        draw: &mut Draw,
        loads: &[Load],
        may: impl Fn(NodeIndex) -> bool,
    ) -> Option<NodeIndex> {
        let Self {
            roster,
            rules,
            job,
            task,
        } = self;
        let only_proven = (job.has_policy_program() || task.seating == Seating::First)
            && needs_proven(rules, job, task);
        loads.iter().find_map(|&load| {
            let able = sample(roster, draw, job, FreeNodes { load, only_proven }, &may);
            self.choose(draw, &able)
        })
    }

    /// Chooses a node with a free slot that holds the job's files. Such nodes are preferred only
    /// for seats that are no majority, and a claim counts only after an accepted vote with these
    /// files. Otherwise accomplices could meet in a task by naming its files (ADR 18).
    fn find_holder(self, draw: &mut Draw, loads: &[Load]) -> Option<NodeIndex> {
        let Self {
            roster, job, task, ..
        } = self;
        let list = job.needs.list_worth_holding()?;
        let is_minority = task.holders().count() + 1 < usize::from(majority(task.chosen));
        if !is_weighted(job) || !is_minority || task.is_contested() {
            return None;
        }
        let has_slot = |load: Load| load != Load::Ahead && loads.contains(&load);
        let is_ready = |node: &Node| node.load().is_some_and(has_slot);
        let may = |at: &NodeIndex| {
            roster.get(*at).is_some_and(is_ready)
                && self.holds_files(*at)
                && self.admits_among(*at, Candidates::Reliable)
        };
        let voters = roster.file_voters.of(list, roster.random_index(draw));
        let able: Vec<NodeIndex> = voters.take(SAMPLE).filter(may).collect();
        self.choose(draw, &able)
    }

    /// Whether the node has computed with the job's files, and says that it still holds them.
    fn holds_files(self, at: NodeIndex) -> bool {
        let (Some(list), Some(node)) = (self.job.needs.list_worth_holding(), self.roster.get(at))
        else {
            return false;
        };
        node.file_lists.contains(&list) && self.roster.file_voters.contains(list, at)
    }

    /// Chooses a node for a long task, among those with a free slot that have been connected
    /// longest. Whoever has stayed long is likely to stay on. Ages within a factor of two count as
    /// equal.
    fn find_stayer(self, draw: &mut Draw, loads: &[Load]) -> Option<NodeIndex> {
        let Self { roster, job, .. } = self;
        if !job.prefers_stayers {
            return None;
        }
        let may = |at| self.admits_among(at, Candidates::Reliable);
        let mut able = Vec::new();
        for &load in loads.iter().filter(|load| **load != Load::Ahead) {
            let free = FreeNodes {
                load,
                only_proven: false,
            };
            able.extend(sample(roster, draw, job, free, may));
        }
        let worth = |at: &NodeIndex| {
            let node = roster.get(*at)?;
            let age = (self.rules.now.since(node.joined_at) / MINUTE_MS).checked_ilog2();
            Some((
                node.proven && self.wants_proven(),
                age,
                node.in_flight.is_empty(),
            ))
        };
        let best = able.iter().map(worth).max()?;
        able.retain(|at| worth(at) == best);
        self.choose(draw, &able)
    }

    /// Whether the next seat is the last chance to have a proven node among the first voters.
    fn wants_proven(self) -> bool {
        self.job.policy == Policy::Balanced
            && self.task.to_assign() == 1
            && !self.task.holders().any(|holder| holder.proven)
    }

    /// Chooses a proven node, if the task wants one.
    fn find_proven(self, draw: &mut Draw, loads: &[Load]) -> Option<NodeIndex> {
        if !self.wants_proven() {
            return None;
        }
        let may = |at, _| self.admits_among(at, Candidates::Reliable);
        let free = self.roster.free();
        let mut loads = loads.iter().filter(|load| free.len(**load, true) > 0);
        loads.find_map(|load| free.sample(draw, *load, true, may).first().copied())
    }
}

/// Some of the job's free nodes for which `may` holds, in random order.
pub(super) fn sample(
    roster: &Roster,
    draw: &mut Draw,
    job: &Job,
    free: FreeNodes,
    may: impl Fn(NodeIndex) -> bool,
) -> Vec<NodeIndex> {
    let has_load = |node: &Node| node.load() == Some(free.load);
    let fits = |at: &NodeIndex| roster.get(*at).is_some_and(has_load) && may(*at);
    if let Some(takers) = roster.few_takers(job) {
        let mut able = takers.to_vec();
        able.retain(fits);
        let first = draw.below(able.len());
        able.rotate_left(first);
        return able;
    }
    let Policy::Pool(name) = &job.policy else {
        let only_proven = free.only_proven || job.policy == Policy::Proven;
        let weights = job.selection.as_ref().map(|selection| &selection.weights);
        let may = |at, class| {
            debug_assert_eq!(roster.get(at).map(|node| node.class), Some(class));
            weights.is_none_or(|weights| weights.of(class) > 0) && may(at)
        };
        return roster.free().sample(draw, free.load, only_proven, may);
    };
    let Some(members) = roster.pool(name) else {
        return Vec::new();
    };
    let from = roster.random_index(draw);
    let members = members.range(from..).chain(members.range(..from));
    members.take(SAMPLE).copied().filter(fits).collect()
}
