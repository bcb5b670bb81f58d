//! Detects that a job is slowed by too few proven nodes. Only its waiting reason depends on this.

use super::job::Job;
use crate::Scheduler;
use crate::bounds::SCANNED;
use crate::config::Diversity;
use crate::index::JobIndex;
use crate::nodes::{Node, Roster};
use crate::seats::{JobRule, job_rule, limits_newcomers};
use shared::ids::UnixMs;
use shared::job::Policy;

/// Time between two samples. Two in a row must agree, so that the reason does not flicker.
const SAMPLE_EVERY_MS: u64 = 2000;
/// Share of the slots, in percent, that must be idle for the shortage to be worth reporting.
const IDLE_PERCENT: usize = 20;

#[derive(Debug, Default)]
pub(crate) struct Shortage {
    next_sample: UnixMs,
    was_seen: bool,
    pub(super) is_reported: bool,
}

impl Scheduler {
    pub(super) fn sample_shortage(&mut self, at: JobIndex) {
        if let Some(job) = self.jobs.get_mut(at)
            && job.shortage.next_sample <= self.now
        {
            let is_seen = is_short(job, &self.roster, self.config.diversity);
            if is_seen == std::mem::replace(&mut job.shortage.was_seen, is_seen) {
                job.shortage.is_reported = is_seen;
            }
            job.shortage.next_sample = self.now.plus(SAMPLE_EVERY_MS);
        }
    }
}

/// Whether tasks wait for proven nodes while newcomers that could run them have idle slots.
fn is_short(job: &Job, roster: &Roster, diversity: Diversity) -> bool {
    let is_proven_only = job.policy == Policy::Proven;
    let waits = (is_proven_only && !job.pool().is_empty())
        || (job.pool().wants_proven() && limits_newcomers(diversity, job, job.trust));
    if !waits {
        return false;
    }
    let could_run = |node: &&Node| match job_rule(node, job) {
        JobRule::Unfit if is_proven_only => {
            node.memory_pages >= job.memory_pages && job.needs.are_met_by(node)
        }
        rule => rule == JobRule::May,
    };
    let places = (0..roster.candidates(job)).map(|nth| roster.candidate(job, nth));
    let nodes = places.filter_map(|at| roster.get(at)).take(SCANNED);
    let (mut slots, mut idle) = (0, 0);
    for node in nodes.filter(|node| node.is_present()).filter(could_run) {
        slots += usize::from(node.slots);
        if !node.proven {
            idle += usize::from(node.slots).saturating_sub(node.in_flight.len());
        }
    }
    idle * 100 > slots * IDLE_PERCENT
}
