//! Which volunteers are answering for a job, and when it will be done at the recent rate.

use scheduler::NodeId;
use shared::api::jobs::{Activity, TaskCounts, WaitingReason};
use shared::ids::UnixMs;
use shared::volunteer::protocol::ALIVE_MS;
use std::collections::{HashMap, VecDeque};

/// A rate needs this many decided tasks, unless fewer are left.
const ESTIMATE_FROM_TASKS: u32 = 10;
/// No time left is estimated below this computing time, ms.
const ESTIMATE_FROM_MS: u64 = 3000;
/// The recent rate covers at least this much computing time, ms.
const WINDOW_MS: u64 = 20_000;
/// A volunteer that misses two heartbeats is not answering, ms.
const SILENT_MS: u64 = 2 * ALIVE_MS;
const MINUTE_MS: u64 = 60_000;

/// Measures a job since this process has started it.
#[derive(Debug)]
pub(super) struct Pace {
    /// `computed_ms` and the number of decided tasks at each recent change. Never empty.
    window: VecDeque<(u64, u32)>,
    /// Time in which volunteers computed the job, ms. A job may wait for them for hours.
    computed_ms: u64,
    /// Time since the last decision, without standstills, ms.
    quiet_ms: u64,
    noted_at_ms: UnixMs,
    heard_at: HashMap<NodeId, UnixMs>,
}

impl Pace {
    pub(super) fn new(decided_before: u32, now: UnixMs) -> Self {
        Self {
            window: [(0, decided_before)].into(),
            computed_ms: 0,
            quiet_ms: 0,
            noted_at_ms: now,
            heard_at: HashMap::new(),
        }
    }

    /// Counts a node until its first heartbeat is overdue. More seats are no sign of life.
    pub(super) fn note_seat(&mut self, node: NodeId) {
        self.heard_at.entry(node).or_insert(self.noted_at_ms);
    }

    /// Records a vote or a heartbeat.
    pub(super) fn note_answer(&mut self, node: NodeId) {
        self.heard_at.insert(node, self.noted_at_ms);
    }

    /// Counts the time and the decisions since the last call.
    pub(super) fn note(
        &mut self,
        now: UnixMs,
        tasks: TaskCounts,
        stands_still: bool,
        is_connected: impl Fn(&NodeId) -> bool,
    ) {
        self.heard_at
            .retain(|node, at| now.since(*at) <= SILENT_MS && is_connected(node));
        let passed_ms = now.since(std::mem::replace(&mut self.noted_at_ms, now));
        if !stands_still {
            self.quiet_ms += passed_ms;
            if !self.heard_at.is_empty() {
                self.computed_ms += passed_ms;
            }
        }
        let decided = tasks.accepted.saturating_add(tasks.failed);
        if self.window.back().is_some_and(|last| last.1 == decided) {
            return;
        }
        self.quiet_ms = 0;
        self.window.push_back((self.computed_ms, decided));
        // Long tasks end in bursts. A window of as many tasks as are running includes a whole gap.
        while let Some(&(ms, before)) = self.window.get(1)
            && self.computed_ms - ms >= WINDOW_MS
            && decided.saturating_sub(before) >= tasks.running.max(ESTIMATE_FROM_TASKS)
        {
            self.window.pop_front();
        }
    }

    pub(super) fn activity(&self, tasks: TaskCounts, waiting: Option<WaitingReason>) -> Activity {
        let left = tasks.waiting.saturating_add(tasks.running);
        if left == 0 || waiting.is_some_and(|reason| reason.is_standstill()) {
            return Activity::basic(waiting, None);
        }
        Activity {
            volunteers: self.heard_at.len().try_into().ok(),
            quiet_minutes: self.quiet_ms / MINUTE_MS,
            seconds_left: self.seconds_left(left),
            unconfirmed: 0,
            waiting,
        }
    }

    /// Lower and upper bound for so many tasks. `None` while too little is known, and once results
    /// have stopped coming.
    fn seconds_left(&self, left: u32) -> Option<[u64; 2]> {
        let ((from_ms, before), (to_ms, decided)) = (*self.window.front()?, *self.window.back()?);
        let done = decided.checked_sub(before)?;
        let has_stopped =
            self.heard_at.is_empty() || self.quiet_ms >= MINUTE_MS.max((to_ms - from_ms) * 3 / 2);
        if has_stopped
            || done < left.min(ESTIMATE_FROM_TASKS)
            || self.computed_ms < ESTIMATE_FROM_MS
        {
            return None;
        }
        let expected = u64::from(left).saturating_mul(to_ms - from_ms) / u64::from(done) / 1000;
        Some([expected * 3 / 4, expected * 3 / 2 + 1])
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    struct Job(Pace, TaskCounts);

    impl Job {
        /// Five more results were reused.
        fn new(waiting: u32, running: u32) -> Self {
            let tasks = TaskCounts {
                waiting,
                running,
                accepted: 5,
                ..TaskCounts::default()
            };
            Self(Pace::new(5, UnixMs(0)), tasks)
        }

        /// In each second, so many nodes answer and so many tasks are decided.
        fn run(&mut self, seconds: u32, nodes: u64, decided: u32) -> Activity {
            let Self(pace, tasks) = self;
            for _ in 0..seconds {
                for node in 0..nodes {
                    pace.note_answer(NodeId(node));
                }
                tasks.accepted += decided;
                tasks.waiting -= decided;
                pace.note(pace.noted_at_ms.plus(1000), *tasks, false, |_| true);
            }
            pace.activity(*tasks, None)
        }
    }

    #[test]
    fn hours_without_volunteers_do_not_make_the_rest_seem_longer() {
        let mut job = Job::new(60, 0);
        job.run(3600, 0, 0);
        job.run(10, 2, 1);
        job.0.note(UnixMs(7_200_000), job.1, true, |_| true);
        // 20 tasks in 20 seconds, and 40 are left.
        assert_eq!(job.run(10, 2, 1).seconds_left, Some([30, 61]));
    }

    #[test]
    fn nothing_is_estimated_from_a_few_tasks_or_a_moment() {
        assert_eq!(Job::new(100, 0).run(2, 2, 10).seconds_left, None);
        assert_eq!(Job::new(100, 0).run(9, 2, 1).seconds_left, None);
        assert!(Job::new(100, 0).run(10, 2, 1).seconds_left.is_some());
        assert!(Job::new(8, 0).run(4, 2, 1).seconds_left.is_some());
    }

    #[test]
    fn the_time_left_follows_the_recent_rate_when_volunteers_join() {
        let mut job = Job::new(1200, 0);
        assert_eq!(job.run(600, 2, 1).seconds_left, Some([450, 901]));
        assert_eq!(job.run(20, 20, 10).seconds_left, Some([30, 61]));
    }

    #[test]
    fn a_burst_of_long_tasks_is_not_taken_for_the_rate() {
        let mut job = Job::new(240, 60);
        for rounds_left in [4, 3, 2] {
            job.run(570, 30, 0);
            let expected = [rounds_left * 450, rounds_left * 900 + 1];
            assert_eq!(job.run(30, 30, 2).seconds_left, Some(expected));
        }
    }

    #[test]
    fn a_stuck_job_has_no_time_left_and_counts_only_volunteers_that_answer() {
        let mut job = Job::new(100, 3);
        assert_eq!(
            job.run(95, 3, 1).line(),
            "3 volunteers answering; 6 to 13 s left"
        );
        assert_eq!(
            job.run(31, 1, 0).line(),
            "1 volunteer answering; 6 to 13 s left"
        );
        assert_eq!(
            job.run(90, 1, 0).line(),
            "1 volunteer answering; no result for 2 minutes"
        );
        assert_eq!(
            job.run(120, 0, 0).line(),
            "no volunteer is answering; no result for 4 minutes"
        );
    }
}
