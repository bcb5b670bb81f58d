//! Rules of the versions up to 0.4.0, which only the replay of their event logs needs.
//!
//! These versions assigned a majority's seats together, paused outvoted nodes, and checked a sample
//! of the tasks with shadow seats. A replay compares every effect, so neither the order of effects
//! nor that of random draws may change here.

mod disputes;
mod refunds;
mod seats;
mod shadows;
mod share;
mod verdicts;

pub(super) use disputes::TieBreak;
pub(super) use seats::offer_shadows;
pub(super) use shadows::{Shadow, ShadowKind};
pub(super) use share::{JobSeats, RecentSeats, Seats, Share};

use super::event::Network;
use super::jobs::{JobPlan, Needs};
use super::{Scheduler, SchedulerConfig};
use disputes::{Disputes, TieBreaks};
use shadows::HeldBack;
use shared::ids::{DAY_MS, JobId, NodeKey, UnixMs};
use std::collections::HashMap;

/// A version whose event logs can be replayed. Version 0.1.0 had the rules of 0.2.0.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Release {
    V0_2,
    V0_3,
    V0_4,
}

impl Release {
    pub(super) fn scheduler(self, mut config: SchedulerConfig, seed: [u8; 32]) -> Scheduler {
        config.release = Some(self);
        Scheduler::new(config, seed)
    }
}

impl SchedulerConfig {
    pub(super) const fn is_released(&self) -> bool {
        self.release.is_some()
    }

    /// Whether every shadow seat comes after the votes.
    const fn only_late_shadows(&self) -> bool {
        matches!(self.release, Some(Release::V0_2))
    }

    /// Whether a task that timed out on all connected nodes waits for more.
    pub(super) const fn ignores_timeouts(&self) -> bool {
        matches!(self.release, Some(Release::V0_2 | Release::V0_3))
    }

    /// Whether downloads of up to 16 MiB get no time of their own, and the time of all downloads
    /// counts for a node's speed.
    pub(super) const fn waits_only_for_large_downloads(&self) -> bool {
        matches!(self.release, Some(Release::V0_2 | Release::V0_3))
    }
}

/// Networks of banned nodes, and until when their tasks get more shadow seats.
type Watched = HashMap<Network, UnixMs>;

/// Stays empty outside a replay.
#[derive(Debug, Default)]
pub(super) struct Released {
    pub(super) disputes: Disputes,
    held_back: HeldBack,
    pub(super) tie_breaks: TieBreaks,
    watched: Watched,
}

impl Scheduler {
    pub(super) fn released_job_added(&mut self, plan: &JobPlan, needs: Needs) {
        let disputes = &mut self.released.disputes;
        if needs.is_long() {
            disputes.add_long_job(plan.id);
        }
        if plan.policy.program().is_some() {
            disputes.add_policy_job(plan.id, plan.submitter_key);
        }
    }

    pub(super) fn released_job_ended(&mut self, id: JobId) {
        let question = self.released.disputes.drop_job(id, &mut self.reputations);
        self.effects.extend(question);
    }

    pub(super) fn released_tick(&mut self) {
        self.expire_held_back();
        self.expire_tie_breaks();
    }

    pub(super) fn ban_and_watch(&mut self, key: &NodeKey, network: Network) -> Option<UnixMs> {
        let until = self.ban(key)?;
        self.released.watched.insert(network, self.now.plus(DAY_MS));
        Some(until)
    }
}
