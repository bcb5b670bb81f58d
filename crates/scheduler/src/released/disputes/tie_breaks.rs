//! Tie-breaking seats: while few nodes are proven, a random node gets a contested task's next seat.
//!
//! The seat waits until that node has a free slot. Picking idle nodes would favour those that skip
//! the work (ADR 18).

use crate::draw::Draw;
use crate::event::NodeId;
use crate::jobs::{Job, Task};
use crate::nodes::Roster;
use crate::seats::{Rules, limits_newcomers, may_take};
use rustc_hash::FxHashMap;
use shared::ids::{JobId, UnixMs};
use std::cmp::Reverse;
use std::collections::BinaryHeap;

/// Random nodes that are tried until one may have the seat.
const TRIES: usize = 32;
/// Shortest time for which a seat waits for its node.
const LEAST_MS: u64 = 1_000;
/// A seat waits this many times as long as the longest run of the task so far.
const RUNS: u64 = 2;

/// The node that a seat waits for.
#[derive(Debug, Clone, Copy)]
pub(crate) struct TieBreak {
    pub(super) node: NodeId,
    pub(super) until: UnixMs,
}

/// Who gets the next seat of a task.
#[derive(Debug, Clone, Copy)]
pub(crate) enum TieBreaker {
    /// The node at this index, now.
    Free(usize),
    /// A busy node. The seat waits for it.
    Busy(TieBreak),
    /// The node for which the seat already waits.
    Chosen,
    /// Any node that may have it. The task is not contested, newcomers cannot decide it, or no
    /// random node was found.
    Anyone,
}

impl TieBreaker {
    pub(crate) fn choose(
        (roster, draw, rules): (&Roster, &mut Draw, Rules),
        (job, task): (&Job, &Task),
    ) -> Self {
        if !task.is_contested() || limits_newcomers(rules.diversity, job, task.chosen) {
            return Self::Anyone;
        }
        if task
            .tie_break
            .is_some_and(|chosen| chosen.until > rules.now)
        {
            return Self::Chosen;
        }
        let places = roster.candidates(job);
        let drawn = (0..TRIES).find_map(|_| {
            let at = roster.candidate(job, draw.below(places));
            let node = roster.able(at)?;
            let may = node.is_present()
                && rules.admit(node, job)
                && may_take(rules, node, job, task)
                && !task.former.has(&node.key);
            may.then_some((at, node))
        });
        match drawn {
            None => Self::Anyone,
            Some((at, node)) if node.free() > 0 => Self::Free(at),
            Some((_, node)) => {
                let longest = task.longest_run_ms();
                let wait = longest.unwrap_or(0).saturating_mul(RUNS).max(LEAST_MS);
                Self::Busy(TieBreak {
                    node: node.id,
                    until: rules.now.plus(wait),
                })
            }
        }
    }
}

/// Seats that wait for their nodes.
#[derive(Debug, Default)]
pub(crate) struct TieBreaks {
    /// By the end of the wait.
    ends: BinaryHeap<Reverse<(UnixMs, JobId, u32)>>,
    /// Tasks that may wait for a node, newest last: the job's index and the task's number. The wait
    /// may be over, so check the task.
    by_node: FxHashMap<NodeId, Vec<(usize, u32)>>,
}

impl TieBreaks {
    /// Lets a seat wait for its node.
    pub(crate) fn wait(&mut self, for_node: TieBreak, (job, job_at, task): (JobId, usize, u32)) {
        self.ends.push(Reverse((for_node.until, job, task)));
        let tasks = self.by_node.entry(for_node.node).or_default();
        tasks.push((job_at, task));
    }

    /// The next task that may wait for this node.
    pub(super) fn next_for(&mut self, node: NodeId) -> Option<(usize, u32)> {
        let tasks = self.by_node.get_mut(&node)?;
        let task = tasks.pop();
        if tasks.is_empty() {
            self.by_node.remove(&node);
        }
        task
    }

    /// The next task whose node did not take the seat in time, and the end of that wait.
    pub(super) fn next_expired(&mut self, now: UnixMs) -> Option<(UnixMs, JobId, u32)> {
        let Reverse((until, job, task)) = self.ends.peek().copied()?;
        if until > now {
            return None;
        }
        self.ends.pop();
        Some((until, job, task))
    }

    pub(crate) fn node_left(&mut self, node: NodeId) {
        self.by_node.remove(&node);
    }
}
