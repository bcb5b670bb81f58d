//! Backoff: when a node that lost a seat without voting may have another (TRUST.md section 2).
//!
//! Each pause is longer than the last, and other nodes come first. A node that leaves to get a
//! better task therefore sees no more tasks than one that computes (ADR 19).

use crate::bounds::{SAMPLE, SCANNED, SEARCHED};
use crate::jobs::Job;
use crate::nodes::Node;
use rustc_hash::FxHashMap;
use shared::ids::{DAY_MS, JobId, NodeKey, UnixMs};
use std::cmp::Reverse;
use std::collections::BinaryHeap;

/// Length of the first pause. Each further one is twice as long.
const FIRST_MS: u64 = 1_000;
/// Longest pause in a job, unless the job's wall-clock limit for a task is longer. Then that
/// applies.
pub(crate) const LONGEST_PAUSE_MS: u64 = 60_000;
/// Losses in one job that cost no pause there, because people reload pages and routers restart.
const FREE_LOSSES: u8 = 2;
/// A leaver is remembered at least this long.
const REMEMBERED_MS: u64 = 60 * 60 * 1000;

/// A pause of a node in a job: for one of its tasks, or for all (`None`).
type Pause = (NodeKey, JobId, Option<u32>);

/// Pauses by their end.
#[derive(Debug, Default)]
pub(crate) struct Pauses(BinaryHeap<Reverse<(UnixMs, Pause)>>);

/// A seat that came back without a vote.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Loss {
    pub(crate) key: NodeKey,
    pub(crate) key_hash: u64,
    /// When the seat was assigned.
    pub(crate) given_at: UnixMs,
    /// Whether the node may get the same task again.
    pub(crate) may_return: bool,
}

/// Nodes that had a seat of a task and no longer do.
#[derive(Debug, Default)]
pub(crate) struct Former(Vec<FormerHolder>);

#[derive(Debug)]
struct FormerHolder {
    key: NodeKey,
    losses: u8,
    /// When it may have a seat of the task again; `None` means never.
    again_at: Option<UnixMs>,
    /// Whether it is included in the task's count of unable nodes.
    was_unable: bool,
}

impl Former {
    fn find(&self, key: &NodeKey) -> Option<&FormerHolder> {
        self.0.iter().find(|former| former.key == *key)
    }

    fn entry(&mut self, key: &NodeKey) -> &mut FormerHolder {
        let at = self.0.iter().position(|former| former.key == *key);
        let at = at.unwrap_or_else(|| {
            if self.0.len() >= SCANNED {
                self.0.remove(0);
            }
            self.0.push(FormerHolder {
                key: *key,
                losses: 0,
                again_at: Some(UnixMs(0)),
                was_unable: false,
            });
            self.0.len() - 1
        });
        self.0.get_mut(at).expect("it was found or added")
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(crate) fn has(&self, key: &NodeKey) -> bool {
        self.find(key).is_some()
    }

    /// Whether the seats that the node had before allow it another one now.
    pub(crate) fn admits(&self, key: &NodeKey, now: UnixMs) -> bool {
        let former = self.find(key);
        former.is_none_or(|former| former.again_at.is_some_and(|again_at| again_at <= now))
    }

    /// End of the node's pause; `None` if it has none.
    fn pause(&self, key: &NodeKey, now: UnixMs) -> Option<UnixMs> {
        self.find(key)?.again_at.filter(|again_at| *again_at > now)
    }

    /// Excludes the node from the task for good.
    pub(crate) fn bar(&mut self, key: &NodeKey) {
        self.entry(key).again_at = None;
    }

    /// Marks the node as unable to run the task. Returns false if it was marked already.
    pub(crate) fn count_unable(&mut self, key: &NodeKey) -> bool {
        !std::mem::replace(&mut self.entry(key).was_unable, true)
    }

    /// Begins the node's next pause for this task and returns its end; `None` if it is excluded.
    fn record_loss(&mut self, key: &NodeKey, now: UnixMs, longest: u64) -> Option<UnixMs> {
        let former = self.entry(key);
        former.again_at?;
        let again_at = now.plus(pause(former.losses, longest));
        former.losses = former.losses.saturating_add(1);
        former.again_at = Some(again_at);
        former.again_at
    }
}

/// Nodes that lost seats of a job. Each vote takes one loss back.
#[derive(Debug, Default)]
pub(crate) struct Leavers {
    /// By [`Node::key_hash`].
    nodes: FxHashMap<u64, Leaver>,
    /// When the last pause in the whole job ends. After that no node needs to be looked up.
    again_at: UnixMs,
    /// The same for the pauses for single tasks.
    waits_until: UnixMs,
    /// Number of nodes at which old ones are forgotten next.
    most: usize,
}

#[derive(Debug, Default)]
struct Leaver {
    /// Number of losses, less one for each vote since.
    losses: u8,
    lost_at: UnixMs,
    /// It gets no seat of the job before this time.
    again_at: UnixMs,
    /// End of its longest pause for a single task of the job.
    waits_until: UnixMs,
}

impl Leavers {
    /// When the node may have seats of the job again; `None` if it has no pause in the job.
    pub(crate) fn pause(&self, node: &Node, now: UnixMs) -> Option<UnixMs> {
        let leaver = (self.again_at > now).then(|| self.nodes.get(&node.key_hash))??;
        (leaver.again_at > now).then_some(leaver.again_at)
    }

    /// Whether the node is in a pause for some task of the job.
    pub(crate) fn waits(&self, node: &Node, now: UnixMs) -> bool {
        let waits = |leaver: &Leaver| leaver.waits_until > now;
        self.waits_until > now && self.nodes.get(&node.key_hash).is_some_and(waits)
    }

    /// Takes back one loss, because the node voted on a task of the job.
    pub(crate) fn voted(&mut self, key_hash: u64) {
        if let Some(leaver) = self.nodes.get_mut(&key_hash) {
            leaver.losses = leaver.losses.saturating_sub(1);
        }
    }

    /// Counts a loss. `task` is the end of the node's pause for that task. Returns the end of its
    /// pause in the whole job, if it gets one.
    fn record_loss(
        &mut self,
        loss: Loss,
        now: UnixMs,
        longest: u64,
        task: Option<UnixMs>,
    ) -> Option<UnixMs> {
        self.forget_old(now);
        let leaver = self.nodes.entry(loss.key_hash).or_default();
        leaver.waits_until = leaver.waits_until.max(task.unwrap_or_default());
        self.waits_until = self.waits_until.max(leaver.waits_until);
        if loss.given_at < leaver.lost_at {
            return None; // held at the last loss: seats lost together count once
        }
        leaver.lost_at = now;
        leaver.losses = leaver.losses.saturating_add(1);
        let doublings = leaver.losses.checked_sub(FREE_LOSSES + 1)?;
        leaver.again_at = now.plus(pause(doublings, longest));
        self.again_at = self.again_at.max(leaver.again_at);
        Some(leaver.again_at)
    }

    /// Forgets old losses. Runs each time the number of nodes has doubled, so that it costs little.
    fn forget_old(&mut self, now: UnixMs) {
        if self.nodes.len() >= self.most.max(SEARCHED) {
            self.nodes.retain(|_, leaver| {
                leaver.again_at > now || leaver.lost_at.plus(REMEMBERED_MS) > now
            });
            self.most = self.nodes.len() * 2;
        }
    }
}

fn pause(doublings: u8, longest: u64) -> u64 {
    (FIRST_MS << doublings.min(32)).min(longest)
}

impl Pauses {
    /// Begins the pauses of a node that lost a seat of this task without a vote: one for the task
    /// and, after several losses, one for the whole job.
    pub(crate) fn begin(&mut self, now: UnixMs, job: &mut Job, number: u32, loss: Loss) {
        let longest = u64::from(job.wall_ms).max(LONGEST_PAUSE_MS);
        let mut of_task = None;
        if let Some(task) = job.task_mut(number) {
            if loss.may_return {
                of_task = task.former.record_loss(&loss.key, now, longest);
            } else {
                task.former.bar(&loss.key);
            }
        }
        let longest = if loss.may_return { longest } else { DAY_MS };
        let of_job = job.leavers.record_loss(loss, now, longest, of_task);
        let id = job.id;
        let of_task = of_task.map(|until| (until, Some(number)));
        let ends = of_task.into_iter().chain(of_job.map(|until| (until, None)));
        let ends = ends.map(|(until, task)| Reverse((until, (loss.key, id, task))));
        self.0.extend(ends);
    }

    /// Takes back one loss that was not the node's fault, and ends its pause in the job.
    pub(crate) fn forgive(&mut self, now: UnixMs, job: &mut Job, key: NodeKey, key_hash: u64) {
        let Some(leaver) = job.leavers.nodes.get_mut(&key_hash) else {
            return;
        };
        leaver.losses = leaver.losses.saturating_sub(1);
        if leaver.again_at > now {
            leaver.again_at = now;
            self.0.push(Reverse((now, (key, job.id, None))));
        }
    }

    /// The next pause that is over.
    pub(crate) fn next_ended(&mut self, now: UnixMs) -> Option<Pause> {
        let Reverse((until, pause)) = self.0.peek().copied()?;
        if until > now {
            return None;
        }
        self.0.pop();
        Some(pause)
    }
}

impl Job {
    /// When a pausing node may have a task of this job again; `None` if it has no pause.
    pub(crate) fn again_at(&self, node: &Node, now: UnixMs) -> Option<UnixMs> {
        self.leavers.pause(node, now).or_else(|| {
            if !self.leavers.waits(node, now) {
                return None;
            }
            let tasks = self.pool().first(SAMPLE);
            let tasks = tasks.filter_map(|number| self.task(number));
            tasks
                .filter_map(|task| task.former.pause(&node.key, now))
                .min()
        })
    }
}
