//! Reserve: while short jobs are being posted, long tasks leave a slot free on some nodes. While
//! small jobs and those of other submitters meet, slow tasks do not queue on nodes (TRUST.md section 2).

use super::Scheduler;
use super::jobs::Job;
use crate::index::{JobIndex, NodeIndex};
use shared::ids::{SubmitterKey, UnixMs};

/// How long slots stay reserved after a short job has had work.
const KEPT_MS: u64 = 5 * 60_000;
/// One node in this many keeps a slot.
const ONE_IN: usize = 4;
/// Nodes that a task needs at the lowest trust level.
const LEAST_NODES: usize = 3;

#[derive(Debug, Default)]
pub(super) struct Reserve {
    until: UnixMs,
    /// Whose short job has had work last, and whether that job is small.
    last_work: Option<(SubmitterKey, bool)>,
    /// Until then the volunteers count as shared between submitters.
    pub(super) shared_until: UnixMs,
    /// Nodes that may be booked with long tasks; `None` if all may.
    pub(super) most_booked: Option<usize>,
    /// The free node with the oldest drawn seat of a long task. It is booked before any other.
    pub(super) next: Option<NodeIndex>,
}

impl Scheduler {
    /// Begins or prolongs the reserve if this job is short and can use it.
    pub(super) fn note_short_work(&mut self, job_at: JobIndex) {
        let is_short = |job: &Job| !job.needs.is_long() && job.census.may_start && job.has_work();
        let Some(job) = self.jobs.get(job_at).filter(|job| is_short(job)) else {
            return;
        };

        let reserve = &mut self.reserve;
        reserve.until = self.now.plus(KEPT_MS);
        // Large jobs gain nothing from short queues, and would pay a round trip for each task.
        let before = reserve.last_work.replace((job.submitter_key, job.is_small));
        if let Some((key, was_small)) = before
            && key != job.submitter_key
            && (was_small || job.is_small)
        {
            reserve.shared_until = reserve.until;
        }
    }

    pub(super) fn update_reserve(&mut self) {
        let is_long = |job: &Job| job.needs.is_long();
        let is_needed = self.now < self.reserve.until && self.jobs.iter().any(is_long);
        self.reserve.most_booked = is_needed.then(|| {
            let nodes = self.roster.nodes();
            let present = nodes.filter(|node| node.is_present());
            let (nodes, slots) = present.fold((0_usize, 0), |(nodes, slots), node| {
                (nodes + 1, slots + usize::from(node.usable_slots()))
            });
            // At least one node may be booked, in case no other takes a long job.
            let kept = (nodes / ONE_IN).max(LEAST_NODES).min(slots / 2);
            nodes.saturating_sub(kept).max(1)
        });
        let waiting_since = |at: NodeIndex| {
            let node = self.roster.get(at).filter(|node| node.free() > 0)?;
            let lot = node
                .lots
                .iter()
                .find(|lot| self.jobs.get(lot.task_at.job).is_some_and(is_long))?;
            Some((lot.drawn_at, at))
        };
        let next = is_needed.then(|| self.roster.indexes().filter_map(waiting_since).min());
        self.reserve.next = next.flatten().map(|(_, at)| at);
    }
}
