//! The clock of a job: the only rule on when a seat or node is too slow (TRUST.md, The clock).
//!
//! Votes set it. Liars answer at once, so it counts only after a run of the referee has shown that
//! honest nodes have had the time to vote too.

use crate::Scheduler;
use crate::index::TaskRef;
use crate::jobs::Job;
use crate::nodes::Node;
use rustc_hash::FxHashSet;
use shared::ids::UnixMs;

/// A seat is late after this many usual runs.
const LATE_AFTER_RUNS: u64 = 2;
/// No seat is late sooner, because very short runs say nothing about the network's delay.
pub(crate) const LEAST_PATIENCE_MS: u64 = 1_000;
/// Until a job has a vote, one of its seats is late after this time.
const FIRST_PATIENCE_MS: u64 = 5_000;
/// The clock starts when the job has run this many times as long as the referee needed for a task.
/// Machines up to that much slower have voted by then.
const START_AFTER_RUNS: u64 = 5;

#[derive(Debug, Default)]
pub(crate) struct Clock {
    /// When the job's first seat was assigned.
    began_at: Option<UnixMs>,
    sum_ms: u128,
    sum_of_squares: u128,
    /// How long the referee needed for a task.
    referee_ms: Option<u64>,
    /// When the votes first made a seat look late.
    first_doubt_at: Option<UnixMs>,
    /// The nodes whose last run was late, by [`Node::key_hash`].
    late_nodes: FxHashSet<u64>,
    /// When any node has last voted.
    voted_at: UnixMs,
    /// When a proven node has last voted.
    proven_voted_at: UnixMs,
    /// Whether that is too long ago, although one of them has a seat.
    are_proven_late: bool,
}

impl Clock {
    pub(crate) fn seat_assigned(&mut self, now: UnixMs) {
        self.began_at.get_or_insert(now);
    }

    pub(crate) fn referee_took(&mut self, ms: u64) {
        self.referee_ms.get_or_insert(ms);
    }

    /// Whether the referee is to run a task only to show how long that takes.
    pub(crate) const fn awaits_referee(&self) -> bool {
        self.first_doubt_at.is_some() && self.referee_ms.is_none()
    }

    pub(crate) fn note_late(&mut self, node: &Node) {
        self.late_nodes.insert(node.key_hash);
    }

    pub(crate) fn was_late(&self, node: &Node) -> bool {
        self.late_nodes.contains(&node.key_hash)
    }

    pub(crate) fn has_late_nodes(&self) -> bool {
        !self.late_nodes.is_empty()
    }

    pub(crate) const fn note_vote(&mut self, now: UnixMs, is_proven: bool) {
        self.voted_at = now;
        if is_proven {
            self.proven_voted_at = now;
            self.are_proven_late = false;
        }
    }

    pub(crate) const fn voted_at(&self) -> UnixMs {
        self.voted_at
    }

    pub(crate) const fn are_proven_late(&self) -> bool {
        self.are_proven_late
    }

    /// Mean length of a run; `None` before the first vote. Each run is weighted by its length, so
    /// that many instant answers hardly lower the mean.
    pub(crate) fn mean_ms(&self) -> Option<u64> {
        let mean_ms = self.sum_of_squares.checked_div(self.sum_ms)?;
        Some(u64::try_from(mean_ms).unwrap_or(u64::MAX))
    }

    /// How long a seat may wait or run; `None` before the first vote.
    fn patience_ms(&self) -> Option<u64> {
        let usual_ms = self.mean_ms()?.max(self.referee_ms.unwrap_or(0));
        Some(
            usual_ms
                .saturating_mul(LATE_AFTER_RUNS)
                .max(LEAST_PATIENCE_MS),
        )
    }
}

impl Job {
    /// Adds the vote of a node. `ran_ms` is `None` if its run was not timed.
    pub(crate) fn time_vote(&mut self, now: UnixMs, key_hash: u64, ran_ms: Option<u64>) {
        self.clock.late_nodes.remove(&key_hash);
        let Some(ran_ms) = ran_ms else { return };
        // One laptop that has slept through its run must not slow the clock for all others.
        let longest_ms = match self.clock.patience_ms() {
            Some(ms) if self.has_clock_started(now) => ms.saturating_mul(LATE_AFTER_RUNS),
            _ => u64::MAX,
        };
        let ms = u128::from(ran_ms.min(longest_ms).min(self.wall_ms.into()).max(1));
        self.clock.sum_ms += ms;
        self.clock.sum_of_squares += ms * ms;
    }

    /// Whether the votes so far can be believed about the length of a run.
    fn has_clock_started(&self, now: UnixMs) -> bool {
        let clock = &self.clock;
        if self.is_together {
            return true; // its nodes are trusted, or its owner has chosen speed
        }
        let has_passed = |since: Option<UnixMs>, ms: u64| {
            let ms = ms.saturating_add(self.needs.usual_download_ms());
            since.is_some_and(|since| now.since(since) >= ms)
        };
        let by_referee = |ms: u64| has_passed(clock.began_at, ms.saturating_mul(START_AFTER_RUNS));
        // The limit stands in for a referee that is off, busy or unable.
        clock.referee_ms.is_some_and(by_referee)
            || has_passed(clock.first_doubt_at, self.wall_ms.into())
    }

    /// Whether a node that last returned a seat at `moved_at` has taken too long for its next one.
    pub(crate) fn is_node_late(&self, now: UnixMs, moved_at: UnixMs) -> bool {
        let patience_ms = self.clock.patience_ms();
        patience_ms.is_some_and(|ms| now.since(moved_at) > ms) && self.has_clock_started(now)
    }
}

impl Scheduler {
    /// Notes if no proven node has voted for too long, while one has held a seat `since` that time.
    /// Mute proven nodes could otherwise keep all newcomers from beginning a task.
    pub(super) fn time_proven_nodes(&mut self, task_at: TaskRef, since: UnixMs) {
        let Some(job) = self.jobs.get(task_at.job) else {
            return;
        };
        let since = since.max(job.clock.proven_voted_at);
        let are_late = if job.clock.sum_ms == 0 {
            self.now.since(since) > job.wall_ms.into()
        } else {
            self.is_seat_late(task_at, since, 0)
        };
        if let Some(job) = self.jobs.get_mut(task_at.job) {
            job.clock.are_proven_late |= are_late;
        }
    }

    /// Whether a seat has waited or run for too long. It gets that time once more for each earlier
    /// run of it that is late, because the task may simply be long. If only the job's unconfirmed votes
    /// make the seat look late, the referee is asked to run the task.
    pub(super) fn is_seat_late(
        &mut self,
        task_at: TaskRef,
        since: UnixMs,
        late_runs: usize,
    ) -> bool {
        let Some(job) = self.jobs.get_mut(task_at.job) else {
            return false;
        };
        let taken_ms = self.now.since(since) / (late_runs as u64 + 1);
        let Some(patience_ms) = job.clock.patience_ms() else {
            // One more run shows whether the job's first nodes are mute or its tasks are long.
            if job.clock.has_late_nodes() {
                return taken_ms > FIRST_PATIENCE_MS.max(job.wall_ms.into());
            }
            return taken_ms > FIRST_PATIENCE_MS;
        };
        if taken_ms <= patience_ms {
            return false;
        }
        if job.has_clock_started(self.now) {
            return true;
        }
        if job.clock.first_doubt_at.is_none() {
            job.clock.first_doubt_at = Some(self.now);
            if job.clock.awaits_referee() && self.config.defences.referee {
                self.referee.add_first(job, task_at.number);
            }
        }
        false
    }
}
