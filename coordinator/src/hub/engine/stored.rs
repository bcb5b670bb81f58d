//! Unsealed decisions: committed, but not yet in a stored block. Voters are told the index of their
//! certificate once it is stored, and new tasks are held back while too many decisions wait,
//! of one key or of all.

use super::{Engine, Outgoing};
use crate::hub::load::Purpose;
use crate::store::{Dropped, Stored, UnsealedJob};
use scheduler::{Effect, Event, NodeId};
use shared::api::events::JobEvent;
use shared::ids::{JobId, SeatNonce, SubmitterKey};
use shared::volunteer::protocol::Settlement;
use std::collections::{BTreeSet, HashMap};

/// Number of unsealed decisions at which no new task begins (LEDGER.md section 5). A higher limit
/// means that more work is lost with the coordinator's database.
const MAX_UNSEALED: i64 = 10_000;
/// The same for the decisions and tasks of one key: four full blocks. That keeps the sealer busy,
/// and leaves most of [`MAX_UNSEALED`] to other keys.
const MAX_UNSEALED_OF_KEY: i64 = 2000;
/// Number of decisions behind a stalled commit at which no new task begins. With ten times as many
/// the engine would stop answering requests.
const MAX_STALLED: usize = super::MAX_UNCOMMITTED / 10;

/// Decided tasks that are committed but not yet stored.
pub(super) struct Unsealed {
    jobs: HashMap<JobId, OfJob>,
    /// Whether the tasks of all keys are held back.
    held: bool,
    held_keys: BTreeSet<SubmitterKey>,
    /// Nodes that voted for the outcome. They are told the index of the certificate.
    voters: HashMap<(JobId, u32), Vec<(NodeId, SeatNonce)>>,
}

#[derive(Default)]
struct OfJob {
    /// It can be below 0 for a moment, when a block is reported as stored before the commit of its
    /// entries is reported.
    count: i64,
    /// `None` if the job had ended before these decisions were reported.
    submitter: Option<SubmitterKey>,
}

impl Unsealed {
    pub(super) fn new(jobs: &[UnsealedJob]) -> Self {
        let jobs = jobs.iter().map(|job| {
            let count = i64::from(job.decisions);
            let submitter = Some(job.submitter);
            (job.id, OfJob { count, submitter })
        });
        Self {
            jobs: jobs.collect(),
            held: false,
            held_keys: BTreeSet::new(),
            voters: HashMap::new(),
        }
    }

    fn total(&self) -> i64 {
        self.jobs.values().map(|job| job.count).sum()
    }

    fn keys_at_limit(&self) -> BTreeSet<SubmitterKey> {
        let mut counts: HashMap<SubmitterKey, i64> = HashMap::new();
        for job in self.jobs.values() {
            if let Some(key) = job.submitter {
                *counts.entry(key).or_default() += job.count;
            }
        }
        counts.retain(|_, count| *count >= MAX_UNSEALED_OF_KEY);
        counts.into_keys().collect()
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
        self.count_unsealed(job, 1);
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
            self.count_unsealed(one.job, -1);
            touched.insert(one.job);
        }
        self.hold_new_tasks();
        // Most of them run already.
        for job in &stored.begun {
            self.start_job(*job);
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
                for job in stopped.jobs {
                    self.stop_job(job);
                }
                for (job, task) in stopped.tasks {
                    self.forget_unsealed(job, task);
                }
            }
            Dropped::Entry(_) => {}
        }
    }

    /// Stops counting a decision that was removed before it was in a block.
    pub(super) fn forget_unsealed(&mut self, job: JobId, task: u32) {
        self.unsealed.voters.remove(&(job, task));
        self.count_unsealed(job, -1);
    }

    fn count_unsealed(&mut self, id: JobId, change: i64) {
        let job = self.unsealed.jobs.entry(id).or_default();
        job.count += change;
        if job.count == 0 {
            self.unsealed.jobs.remove(&id);
        } else if let Some(running) = self.jobs.get(&id) {
            job.submitter = Some(running.context.job.submitter_key);
        }
    }

    /// Holds new tasks back, or releases them, if the number of unsealed decisions has crossed a
    /// limit, or decisions pile up during an outage.
    pub(super) fn hold_new_tasks(&mut self) {
        let keys = self.unsealed.keys_at_limit();
        let before = std::mem::replace(&mut self.unsealed.held_keys, keys.clone());
        for key in keys.symmetric_difference(&before) {
            let (key, held) = (*key, keys.contains(key));
            self.event(Event::KeyHeld { key, held });
        }

        let piles_up = self.batch.decisions() >= MAX_STALLED && self.is_commit_stalled();
        let held = self.unsealed.total() >= MAX_UNSEALED || piles_up;
        if held != self.unsealed.held {
            self.unsealed.held = held;
            self.event(Event::Held(held));
        }
    }
}
