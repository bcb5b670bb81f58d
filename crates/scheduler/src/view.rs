//! Read-only views of the scheduler for the pages. All of them are cheap.

use super::Scheduler;
use super::event::NodeId;
use super::jobs::{Needs, Phase, Seat, SeatState, Task};
use super::votes::SeatedVote;
use crate::bounds::SCANNED;
use shared::api::jobs::{Priority, SeatView, TaskCounts, TaskState, TaskView, WaitingReason};
use shared::api::nodes::Supply;
use shared::api::programs::PolicyReach;
use shared::ids::{JobId, NodeKey, SeatNonce, SubmitterKey};
use shared::selection::Weights;
use shared::volunteer::protocol::Pause;
use shared::vote::cert::Relaxed;
use shared::vote::outcome::Outcome;

/// Counts for metrics and tests. No decision depends on them.
#[derive(Debug, Clone, Copy, Default)]
pub struct Counters {
    /// Runs that were late at the end of a job, so that their seats were given out again.
    pub late_runs: u64,
    /// Votes that came after the verdict and earned credit.
    pub late_votes: u64,
    /// Seats beyond those of a majority: checks of committed tasks, and extra seats by lot.
    pub check_runs: u64,
}

impl Scheduler {
    /// Number of tasks in each state; `None` for a job that is not scheduled here.
    pub fn job_counts(&self, job: JobId) -> Option<TaskCounts> {
        Some(self.jobs.by_id(job)?.counts())
    }

    /// For each of a job's first `count` tasks, whether a node runs it or has voted on it. Empty
    /// for a job that is not scheduled here.
    pub fn begun_tasks(&self, job: JobId, count: u32) -> Vec<bool> {
        let job = self.jobs.by_id(job);
        let begun = job.map(|job| (0..count).map(|task| job.has_begun(task)).collect());
        begun.unwrap_or_default()
    }

    /// `None` for a job that is not scheduled here.
    pub fn priority(&self, job: JobId) -> Option<Priority> {
        Some(self.jobs.by_id(job)?.priority)
    }

    /// All jobs, in the order in which to release them from a hold.
    pub fn jobs_by_priority(&self) -> Vec<JobId> {
        let order = self.jobs.by_priority(self.jobs.indexes()).into_iter();
        order.filter_map(|at| Some(self.jobs.get(at)?.id)).collect()
    }

    /// The reason for which a job waits or is slow; `None` if there is none.
    pub fn waiting_reason(&self, job: JobId) -> Option<WaitingReason> {
        self.jobs.by_id(job)?.waiting
    }

    /// Mean speed of the job's accepted runs without slow starts, in fuel per millisecond; `None`
    /// before the first such run. Also `None` under a policy program, whose nodes say nothing about
    /// other jobs of the same program.
    pub fn job_speed(&self, job: JobId) -> Option<u64> {
        let job = self.jobs.by_id(job)?;
        job.runs.speed().filter(|_| !job.has_policy_program())
    }

    /// An open task; `None` if it has not started or is committed. Outcomes are hidden until the
    /// verdict.
    pub fn task_view(&self, job: JobId, task: u32) -> Option<TaskView> {
        let open = self
            .jobs
            .by_id(job)?
            .task(task)
            .filter(|open| open.check.is_none())?;
        let (state, outcome) = match &open.phase {
            Phase::Decided(verdict) => (TaskState::Voted, *verdict),
            _ if open.is_running() => (TaskState::Running, None),
            _ => (TaskState::Waiting, None),
        };
        let relaxed = outcome.map_or(Relaxed::NONE, |outcome| open.relaxed(&outcome));
        let leases = open
            .runs()
            .filter_map(|holder| self.assignments.lease(holder.nonce));
        Some(TaskView {
            task,
            state,
            attempt: open.attempt,
            chosen: open.chosen,
            outcome,
            relaxed: relaxed.bits(),
            seats: seats(open),
            running_since_ms: leases.map(|lease| lease.given_at).min(),
            failure: None,
            disputes: Vec::new(),
        })
    }

    /// All votes on a task that was just decided, and the referee's result; `None` if all agree.
    pub fn disputed_votes(
        &self,
        job: JobId,
        task: u32,
    ) -> Option<(Vec<SeatView>, Option<Outcome>)> {
        let open = self.jobs.by_id(job)?.task(task)?;
        let referee = open.answer().map(|answer| answer.truth.outcome);
        let has_failed = matches!(open.phase, Phase::Decided(None));
        let uncounted = open.struck.iter();
        let outcomes = open
            .counted_votes()
            .chain(uncounted.clone().map(|cast| &cast.counted));
        let mut outcomes = outcomes.map(|counted| counted.outcome).chain(referee);
        let first = outcomes.next()?;
        if !has_failed && outcomes.all(|outcome| outcome == first) {
            return None;
        }
        let casts = open.casts(job, task).into_iter().chain(uncounted.copied());
        let verdict = match open.phase {
            Phase::Decided(verdict) => verdict,
            _ => None,
        };
        let votes = casts.map(|SeatedVote { seat, counted }| SeatView {
            seat: seat.seat,
            attempt: seat.attempt,
            node_key: counted.holder.key,
            voted: true,
            outcome: Some(counted.outcome),
            agrees: verdict.map(|verdict| verdict == counted.outcome),
            is_test: false,
            engine: String::new(),
            ran_ms: counted.ran_ms,
        });
        Some((votes.collect(), referee))
    }

    /// The job of an assignment, if this node holds it and has not voted yet.
    pub fn job_of_seat(&self, node: NodeId, nonce: SeatNonce) -> Option<JobId> {
        let (assignment, key) = (self.assignments.get(nonce)?, self.roster.by_id(node)?.key);
        let is_held = assignment.key == key && self.assignments.lease(nonce).is_some();
        is_held.then_some(assignment.seat.job)
    }

    /// Number of assignments that a node holds.
    pub fn in_flight(&self, node: NodeId) -> u32 {
        let held = self
            .roster
            .by_id(node)
            .map_or(0, |node| node.in_flight.len());
        u32::try_from(held).unwrap_or(u32::MAX)
    }

    /// Number of assignments that its reputation allows a node to hold, if that is less than its
    /// window.
    pub fn quota(&self, node: NodeId) -> Option<u16> {
        self.roster.by_id(node)?.quota()
    }

    /// Why a node takes no tasks, if it is paused.
    pub fn pause(&self, node: NodeId) -> Option<Pause> {
        self.roster.by_id(node)?.capacity?.pause
    }

    /// Whether a scheduled job is missing from the public list.
    pub fn is_private(&self, job: JobId) -> bool {
        self.jobs.by_id(job).is_some_and(|job| job.needs.is_private)
    }

    /// Which of the first few nodes could take a job with these needs.
    pub fn supply(&self, needs: &Needs, without: Option<NodeKey>) -> Supply {
        let nodes = self.roster.nodes();
        let nodes = nodes
            .take(SCANNED)
            .filter(|node| node.has_reported && node.may_work() && Some(node.key) != without);
        let able = nodes.clone().filter(|node| needs.are_met_by(node));
        Supply {
            able: u32::try_from(able.clone().count()).unwrap_or(u32::MAX),
            slots: able.map(|node| u32::from(node.slots)).sum(),
            lacking: needs.lacking(nodes),
        }
    }

    /// How many of the nodes that may work for a submitter have a weight above 0.
    pub fn policy_reach(&self, weights: &Weights, submitter: SubmitterKey) -> PolicyReach {
        let nodes = self.roster.nodes();
        let nodes = nodes.filter(|node| node.may_work() && !node.owners.contains(&submitter));
        let (mut connected, mut admitted) = (0, 0);
        for node in nodes {
            connected += 1;
            admitted += u32::from(weights.of(node.class) > 0);
        }
        PolicyReach {
            connected,
            admitted,
        }
    }

    /// What has happened since the scheduler started.
    pub const fn counters(&self) -> Counters {
        self.counters
    }

    /// Number of different networks among the connected nodes.
    pub fn networks(&self) -> u32 {
        u32::try_from(self.roster.networks()).unwrap_or(u32::MAX)
    }

    /// Number of connected nodes.
    pub fn nodes(&self) -> u32 {
        u32::try_from(self.roster.len()).unwrap_or(u32::MAX)
    }
}

/// Seats that are held or have voted.
fn seats(task: &Task) -> Vec<SeatView> {
    let (is_decided, verdict) = match task.phase {
        Phase::Decided(verdict) => (true, verdict),
        _ => (false, None),
    };
    let view = |(number, seat): (usize, &Seat)| {
        let (holder, vote) = match &seat.state {
            SeatState::Voted(counted) => (&counted.holder, Some(counted.outcome)),
            _ => (seat.runs().last()?, None),
        };
        Some(SeatView {
            seat: u8::try_from(number).ok()?,
            attempt: seat.attempt,
            node_key: holder.key,
            voted: vote.is_some(),
            outcome: vote.filter(|_| is_decided),
            agrees: verdict.and_then(|outcome| Some(vote? == outcome)),
            is_test: false,
            engine: String::new(),
            ran_ms: None,
        })
    };
    task.seats.iter().enumerate().filter_map(view).collect()
}
