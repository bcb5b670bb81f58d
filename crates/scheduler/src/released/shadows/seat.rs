//! The shadow seat of a task: whether it gets one, and which nodes may run it.

use crate::bug;
use crate::config::{Defences, Diversity};
use crate::draw::Draw;
use crate::event::SeatRef;
use crate::jobs::{Job, SeatState, Task, Wants};
use crate::nodes::{Load, Node, Roster};
use crate::released::Watched;
use crate::seats::{LATE_AFTER_RUNS, Rules, keeps_networks_apart, limits_newcomers, sample};
use crate::votes::{CountedVote, Holder, SeatedVote};
use serde::{Deserialize, Serialize};
use shared::ids::{JobId, NodeKey, UnixMs};
use shared::job::Policy;
use std::collections::{BTreeSet, VecDeque};

/// Longest time for which a task is held back, unless its job is heavy.
const HELD_MS: u64 = 30_000;
/// Number of a job's last tasks, which are never held back.
const LAST_TASKS: u32 = 5;
/// Shadow seats examined for a node that asks for work.
const SHADOWS_TRIED: usize = 8;
/// Up to this many nodes, all are checked for one that can run the shadow seat.
const ALL_LOOKED_AT: usize = 64;
/// How much likelier a shadow seat is if a node of a voter's network was banned in the last day.
const WATCHED: usize = 4;

/// An extra run of a task, which no certificate counts.
#[derive(Debug)]
pub(crate) struct Shadow {
    pub(crate) kind: ShadowKind,
    /// Whether the task was held back for it. That happens once.
    pub(crate) has_held_task: bool,
    /// The node is told this attempt and seat, which belong to a real seat.
    pub(super) attempt: u16,
    pub(super) seat: u8,
    pub(crate) state: SeatState,
    /// Whether the referee has refuted its vote.
    pub(crate) is_lie: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum ShadowKind {
    /// Assigned with a real seat, to one of the nodes that could have had that seat.
    Copy(Wants),
    /// Assigned after the votes, because no node took a copy. Its node may guess what it is.
    Late,
    /// Assigned after the votes, to a proven node of another network.
    Audit,
}

impl Task {
    /// Whether this node holds the shadow seat or has voted on it. A vote on the copy of a seat is
    /// the exception: among three nodes, only that node can break a tie.
    pub(crate) fn is_shadowed_by(&self, key: &NodeKey) -> bool {
        self.shadow
            .as_ref()
            .is_some_and(|shadow| match &shadow.state {
                SeatState::Voted(counted) => shadow.has_held_task && counted.holder.key == *key,
                SeatState::Assigned(holder) => holder.key == *key,
                SeatState::Empty | SeatState::Wanted | SeatState::Drawn(_) => false,
            })
    }

    /// The vote of its shadow seat.
    pub(crate) fn shadow_vote(&self) -> Option<&CountedVote> {
        match &self.shadow.as_ref()?.state {
            SeatState::Voted(counted) => Some(counted),
            _ => None,
        }
    }

    /// The copy of a seat, as long as the task has not been held back for it.
    pub(crate) fn early_copy(&self) -> Option<&SeatState> {
        let shadow = self.shadow.as_ref()?;
        (!shadow.has_held_task).then_some(&shadow.state)
    }

    /// Removes the vote on that copy if `is_void` holds for its node. The task can then get another
    /// shadow seat.
    pub(crate) fn void_copy(&mut self, is_void: impl Fn(&NodeKey) -> bool) -> Option<CountedVote> {
        let vote = match self.early_copy()? {
            SeatState::Voted(vote) if is_void(&vote.holder.key) => *vote,
            _ => return None,
        };
        self.shadow = None;
        Some(vote)
    }

    /// The vote of the shadow seat, as its node signed it.
    pub(crate) fn shadow_cast(&self, job: JobId, task: u32) -> Option<SeatedVote> {
        let shadow = self.shadow.as_ref()?;
        let counted = *self.shadow_vote()?;
        let seat = SeatRef {
            nonce: counted.holder.nonce,
            job,
            task,
            attempt: shadow.attempt,
            seat: shadow.seat,
            is_shadow: true,
        };
        Some(SeatedVote { seat, counted })
    }
}

/// Tasks that are held back, by the end of the wait.
#[derive(Debug, Default)]
pub(crate) struct HeldBack(VecDeque<(UnixMs, JobId, u32)>);

impl HeldBack {
    pub(super) fn add(&mut self, until: UnixMs, job: JobId, task: u32) {
        let at = self.0.partition_point(|(other, ..)| *other <= until);
        self.0.insert(at, (until, job, task));
    }

    /// The next task whose time is over.
    pub(super) fn next_expired(&mut self, now: UnixMs) -> Option<(JobId, u32)> {
        let (until, job, task) = self.0.front().copied()?;
        if until > now {
            return None;
        }
        self.0.pop_front();
        Some((job, task))
    }
}

impl Shadow {
    pub(crate) const fn new(kind: ShadowKind, (attempt, seat): (u16, u8)) -> Self {
        Self {
            kind,
            has_held_task: false,
            attempt,
            seat,
            state: SeatState::Wanted,
            is_lie: false,
        }
    }

    pub(crate) const fn is_copy(&self) -> bool {
        matches!(self.kind, ShadowKind::Copy(_))
    }
}

impl Job {
    pub(super) fn may_hold_back(&self) -> bool {
        let counts = self.counts();
        counts.waiting + counts.running > LAST_TASKS
    }

    /// How long a task with a majority waits for its shadow seat. In a heavy job no node could
    /// check it in [`HELD_MS`].
    pub(super) fn longest_hold_back_ms(&self, number: u32) -> u64 {
        if !self.needs.is_heavy() {
            return HELD_MS;
        }
        // The time of its own voters is not enough, because liars would answer at once.
        let own = self.task(number).and_then(Task::longest_run_ms);
        let others = self.runs.longest_ms.unwrap_or(u64::from(self.wall_ms));
        let run_ms = others.max(own.unwrap_or(0));
        run_ms.saturating_mul(LATE_AFTER_RUNS).max(HELD_MS)
    }

    /// Decides at random whether a task without a shadow seat gets one, or an audit. The random
    /// number stays with the task, so a node cannot draw again by giving a seat back.
    pub(super) fn draw_shadow(
        &mut self,
        number: u32,
        now: UnixMs,
        defences: Defences,
        (roster, draw, watched): (&Roster, &mut Draw, &Watched),
    ) -> Option<ShadowKind> {
        let (audits, shadows) = (usize::from(defences.audits), usize::from(defences.shadows));
        if audits + shadows == 0 || !self.may_hold_back() {
            return None;
        }
        let mostly_unproven = match self.census.takers {
            Some(_) => self.census.proven * 2 < self.census.eligible,
            None => roster.proven() * 2 < roster.len(),
        };
        let task = self.task_mut(number).filter(|task| task.shadow.is_none())?;
        let drawn = *task.shadow_draw.get_or_insert_with(|| draw.below(1000));
        let is_watched = |holder: &Holder| {
            watched
                .get(&holder.network)
                .is_some_and(|until| *until > now)
        };
        let times = if task.holders().any(is_watched) {
            WATCHED
        } else {
            1
        };
        let times = if mostly_unproven { times * 2 } else { times };
        if drawn < audits {
            Some(ShadowKind::Audit)
        } else {
            (drawn < audits + shadows * times).then_some(ShadowKind::Late)
        }
    }

    /// Gives a task its shadow seat, unless no node could run that. Returns whether it did.
    pub(super) fn add_shadow(
        &mut self,
        number: u32,
        shadow: Shadow,
        roster: &Roster,
        diversity: Diversity,
    ) -> bool {
        let Some(task) = self.task_mut(number) else {
            return bug("a task gets a shadow seat that is not open");
        };
        task.shadow = Some(Box::new(shadow));
        let is_possible = could_be_shadowed(Rules::lasting(diversity), roster, self, number);
        if !is_possible && let Some(task) = self.task_mut(number) {
            task.shadow = None;
        }
        is_possible
    }

    /// Removes the copy of a seat if no node has taken it yet.
    pub(crate) fn withdraw_copy(&mut self, number: u32) {
        if let Some(task) = self.task_mut(number)
            && let Some(shadow) = &task.shadow
            && shadow.is_copy()
            && matches!(shadow.state, SeatState::Wanted)
        {
            task.shadow = None;
            self.shadows.retain(|other| *other != number);
        }
    }

    /// A free node for the shadow seat of a task.
    pub(super) fn find_for_shadow(
        &self,
        task: &Task,
        (roster, draw, rules): (&Roster, &mut Draw, Rules),
    ) -> Option<usize> {
        let may = |at: usize| {
            let node = roster.able(at);
            node.is_some_and(|node| may_shadow(rules, node, self, task))
        };
        Load::ALL.into_iter().find_map(|load| {
            let able = sample(roster, draw, self, load, may);
            able.get(draw.below(able.len())).copied()
        })
    }

    /// Finds a task whose shadow seat this node may have.
    pub(crate) fn find_shadow(&self, rules: Rules, node: &Node) -> Option<u32> {
        let mut tried = self.shadows.iter().take(SHADOWS_TRIED);
        let may = |number: &&u32| {
            let task = self.task(**number);
            task.is_some_and(|task| may_shadow(rules, node, self, task))
        };
        tried.find(may).copied()
    }
}

/// Whether there is a node for the shadow seat, now or later. Assumed without a check if each group
/// to which the node must belong is large.
fn could_be_shadowed(rules: Rules, roster: &Roster, job: &Job, number: u32) -> bool {
    let Some(task) = job.task(number) else {
        return bug("a task gets a shadow seat that is not open");
    };
    let may = |at: usize| {
        let node = roster.get(at).filter(|node| node.may_work());
        node.is_some_and(|node| may_shadow(rules, node, job, task))
    };
    if let Some(takers) = roster.few_takers(job) {
        return takers.iter().any(|at| may(*at));
    }
    let has_one =
        |group: &BTreeSet<usize>| group.len() > ALL_LOOKED_AT || group.iter().any(|at| may(*at));
    let is_audit = task
        .shadow
        .as_ref()
        .is_some_and(|shadow| shadow.kind == ShadowKind::Audit);
    if is_audit && job.has_policy_program() && job.census.proven == 0 {
        return false;
    }
    if (is_audit || job.policy == Policy::Proven) && !has_one(roster.proven_nodes()) {
        return false;
    }
    match &job.policy {
        Policy::Pool(name) => roster.pool(name).is_some_and(has_one),
        _ => roster.len() > ALL_LOOKED_AT || (0..roster.places()).any(may),
    }
}

/// Whether a node may have the shadow seat of a task.
fn may_shadow(rules: Rules, node: &Node, job: &Job, task: &Task) -> bool {
    let Some(shadow) = &task.shadow else {
        return false;
    };
    let is_apart = || {
        let mut others = task.holders();
        others.all(|other| other.network != node.network)
    };
    let is_audit = shadow.kind == ShadowKind::Audit;
    let is_excluded = if node.proven {
        // The task still has seats that only proven nodes may take.
        shadow.is_copy() && task.wanted().is_some()
    } else {
        is_audit
            || rules.exceeds_share(node, job)
            || (shadow.kind == ShadowKind::Copy(Wants::Proven)
                && limits_newcomers(rules.diversity, job, task.chosen))
    };
    let must_be_apart = is_audit || keeps_networks_apart(rules.diversity, job, task.chosen);
    matches!(shadow.state, SeatState::Wanted)
        && rules.admit(node, job)
        && !task.is_held_by(&node.key)
        && !task.former.has(&node.key)
        && !is_excluded
        && (!must_be_apart || is_apart())
}
