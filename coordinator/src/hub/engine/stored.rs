//! Unsealed decisions: committed, but not yet in a stored block. Voters are told the index of their
//! certificate once it is stored, and new tasks are held back while too many decisions wait.

use super::{Engine, Outgoing};
use crate::hub::load::Purpose;
use crate::store::{Dropped, Stored};
use scheduler::{Effect, Event, NodeId};
use shared::api::events::JobEvent;
use shared::ids::{JobId, SeatNonce};
use shared::volunteer::protocol::Settlement;
use std::collections::{BTreeSet, HashMap};

/// Number of unsealed decisions at which no new task begins (LEDGER.md section 5). A higher limit
/// means that more work is lost with the coordinator's database.
const MAX_UNSEALED: i64 = 10_000;
/// Number of decisions behind a stalled commit at which no new task begins. With ten times as many
/// the engine would stop answering requests.
const MAX_STALLED: usize = super::MAX_UNCOMMITTED / 10;

/// Decided tasks that are committed but not yet stored.
pub(super) struct Unsealed {
    /// Their number. It can be below 0 for a moment, when a block is reported as stored before the
    /// commit of its entries is reported.
    count: i64,
    held: bool,
    /// Nodes that voted for the outcome. They are told the index of the certificate.
    voters: HashMap<(JobId, u32), Vec<(NodeId, SeatNonce)>>,
}

impl Unsealed {
    pub(super) fn new(count: u64) -> Self {
        Self {
            count: i64::try_from(count).unwrap_or(i64::MAX),
            held: false,
            voters: HashMap::new(),
        }
    }
}

impl Engine {
    /// Counts a committed decision as unsealed and remembers its voters, who are in the effects
    /// from index `from` on.
    pub(super) fn wait_for_quorum(&mut self, job: JobId, task: u32, from: usize) {
        let voters = self.effects.iter().skip(from);
        let voters = voters.filter_map(|effect| match effect {
            Effect::Settled {
                node,
                nonce,
                settlement: Settlement::Accepted { .. },
                ..
            } => Some((*node, *nonce)),
            _ => None,
        });
        let voters: Vec<_> = voters.collect();
        if !voters.is_empty() {
            self.unsealed.voters.insert((job, task), voters);
        }
        self.count_unsealed(1);
    }

    /// Updates the waiting reason of every running job when the storage quorum is lost or restored.
    pub(super) fn on_quorum_missing(&mut self, missing: bool) {
        if self.quorum_missing == missing {
            return;
        }
        self.quorum_missing = missing;
        self.tell_waiting_reasons();
    }

    /// Tells the readers of all jobs why these wait now.
    pub(super) fn tell_waiting_reasons(&mut self) {
        let jobs: Vec<JobId> = self.jobs.keys().copied().collect();
        for job in jobs {
            let reason = self.waiting(job);
            self.job_event(job, JobEvent::JobWaiting { reason });
        }
        // Jobs that do not run yet, or no longer run, have readers too.
        for watcher in self.watchers.values() {
            watcher.send_modify(|_| {});
        }
    }

    /// Handles a stored block.
    pub(super) fn on_stored(&mut self, stored: &Stored) {
        let mut touched: BTreeSet<JobId> = BTreeSet::new();
        for one in &stored.tasks {
            let voters = self.unsealed.voters.remove(&(one.job, one.task));
            let verdict = Settlement::Accepted {
                ledger_index: Some(one.index),
            };
            for (node, nonce) in voters.unwrap_or_default() {
                self.tell(node, Outgoing::Settled(nonce, verdict));
            }
            self.count_unsealed(-1);
            touched.insert(one.job);
        }
        for job in &stored.begun {
            self.load_job(*job);
            touched.insert(*job);
        }
        for job in &stored.ended {
            self.holds.forget(*job);
            if self.jobs.contains_key(job) {
                // A Void may have reopened it since.
                self.run_again(&[*job]);
            }
            self.repairs.outdate();
            touched.insert(*job);
        }
        touched.extend(&stored.reused);
        for job in touched {
            self.wake(job);
        }
        self.run_again(&stored.again);
    }

    /// Loads jobs from the store again, because some of their decisions no longer count.
    pub(super) fn run_again(&mut self, jobs: &[JobId]) {
        for job in jobs {
            self.run_again_with(*job, Purpose::Run);
        }
    }

    fn run_again_with(&mut self, job: JobId, purpose: Purpose) {
        self.drop_job(job);
        self.load_job_for(job, purpose);
        self.wake(job);
    }

    /// Handles an entry that the storage nodes refused and that was dropped from the store.
    pub(super) fn on_dropped(&mut self, dropped: Dropped) {
        match dropped {
            // The store knows which tasks are decided: load the job again.
            Dropped::Decision { job, task } => {
                self.forget_unsealed(job, task);
                self.run_again(&[job]);
            }
            // Tasks with a taken result were never counted as unsealed.
            Dropped::Taken { job } => self.run_again_with(job, Purpose::RunWithoutLookups),
            Dropped::Jobs(stopped) | Dropped::Program { stopped, .. } => {
                for job in stopped {
                    self.drop_job(job);
                    self.wake(job);
                }
            }
            Dropped::Entry(_) => {}
        }
    }

    /// Stops counting a decision that was removed before it was in a block.
    pub(super) fn forget_unsealed(&mut self, job: JobId, task: u32) {
        self.unsealed.voters.remove(&(job, task));
        self.count_unsealed(-1);
    }

    /// Changes the number of unsealed decisions. Holds new tasks back, or releases them, when the
    /// number crosses the limit, or decisions pile up during an outage.
    pub(super) fn count_unsealed(&mut self, change: i64) {
        let piles_up = self.batch.decisions() >= MAX_STALLED && self.is_commit_stalled();
        let unsealed = &mut self.unsealed;
        unsealed.count = unsealed.count.saturating_add(change);
        let held = unsealed.count >= MAX_UNSEALED || piles_up;
        if held != unsealed.held {
            unsealed.held = held;
            self.event(Event::Held(held));
        }
    }
}
