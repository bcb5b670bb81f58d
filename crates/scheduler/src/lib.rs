//! Scheduler: decides which node gets which seat of a task, and tallies the votes (TRUST.md).
//!
//! A state machine without sockets, clock or database: events in, effects out. Work in flight is
//! kept only here, except what a restart needs (`saved`). Decisions are stored before any node is
//! told.
//!
//! The files follow the road of a task. A node gets its first seat (`seats`) and votes (`votes`).
//! The other seats are drawn (`lots`), late ones are given out again (`clock`, `late_seats`), the
//! votes are tallied (`tally`), and votes that differ go to
//! the referee (`disputes`). After the verdict (`verdicts`) and its commit the voters are told
//! (`settling`), which changes what they may do next (`reputation`). A committed task can get
//! further votes later (`checks`). The parts in the folders own their state and return what
//! follows. Only the head file of each folder applies it to the [`Scheduler`].
//!
//! Maps by our own nonces and numbers use `FxHashMap`, which is fast. Outsiders choose the keys of
//! nodes, submitters and jobs: these stay in the standard maps, which resist chosen collisions.

mod bounds;
mod checks;
mod clock;
mod config;
mod devices;
mod disputes;
mod draw;

mod effect;
mod event;
mod index;
mod jobs;
mod late_seats;
mod lone_votes;
mod lots;
mod nodes;
mod projects;
mod recording;
mod refutations;
mod reputation;
mod reserve;
mod revocation;
mod saved;
mod seal_order;
mod seats;
mod settling;
mod tally;
#[cfg(test)]
mod tests;
mod timeouts;

mod verdicts;
mod view;
mod votes;

pub use checks::Rounds;
pub use config::{Defences, Diversity, RefereeBudget, SchedulerConfig};
pub use effect::{
    Accepted, Checked, Contradicted, Decision, DoubleVote, Effect, Failed, Lie, NodeFact,
};
pub use event::{CaseId, Check, Event, Network, NodeId, NodeInfo, Refereed, Sealed, SeatRef};
pub use jobs::{JobPlan, NeededFiles, Needs, TaskSet};
pub use projects::ProjectId;
pub use recording::{Recorder, Replay};
pub use refutations::Refutation;
pub use reputation::{Reputation, Source};
pub use saved::{SavedSeat, SavedTask};
pub use view::Counters;

use bounds::{FEW, PER_EVENT};
use devices::Devices;
use disputes::RefereeQueue;
use draw::Draw;
use index::{JobIndex, NodeIndex, TaskRef};
use jobs::{Jobs, Recounts};
use nodes::Roster;
use refutations::Refutations;
use reputation::Reputations;
use reserve::Reserve;
use saved::Unscheduled;
use seats::{Assignments, Pauses, ReturnReason};
use shared::api::jobs::Hold;
use shared::ids::{JobId, NodeKey, SubmitterKey, UnixMs};
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::panic::Location;
use verdicts::OutputRequests;
use votes::Vote;

/// The same seed and events always give the same effects.
#[derive(Debug)]
pub struct Scheduler {
    config: SchedulerConfig,
    /// Time of the current event.
    now: UnixMs,
    /// Effects that the caller has not taken yet.
    effects: Vec<Effect>,
    draw: Draw,
    roster: Roster,
    /// The private groups of each node whose groups have changed since the start. A node that is
    /// joining at that moment still arrives with its former groups.
    regrouped: HashMap<NodeKey, Vec<String>>,
    devices: Devices,
    /// By the index of each node that has chosen a project and also helps others.
    preferred_projects: BTreeMap<NodeIndex, ProjectId>,
    /// Whether a node's rank, rest or joined devices have changed in the current event.
    ranks_changed: bool,
    jobs: Jobs,
    recounts: Recounts,
    assignments: Assignments,
    pauses: Pauses,
    outputs: OutputRequests,
    referee: RefereeQueue,
    /// Tasks to tally at the end of the current event. One ban can affect thousands, and each tally
    /// can lead to another ban.
    to_tally: BTreeSet<TaskRef>,
    /// Jobs that begin no tasks until fewer of their seats wait for busy nodes.
    throttled: BTreeSet<JobIndex>,
    reserve: Reserve,
    refutations: Refutations,
    reputations: Reputations,
    unscheduled: Unscheduled,
    counters: Counters,
    /// While true, no new task starts: too many decided ones wait for the storage quorum.
    held: bool,
    /// Submitters for whose jobs the same holds.
    held_keys: BTreeSet<SubmitterKey>,
    /// The hold of the job that is added next.
    next_hold: Option<(JobId, Hold)>,
    /// Time of the last [`Event::StoreFailed`].
    store_failed_at: Option<UnixMs>,
    /// Seats that the current event may still assign to nodes that did not ask for work. Bounds the
    /// time that one event takes.
    may_assign: usize,
}

impl Scheduler {
    /// Keep `seed` secret: it determines every random choice and every nonce.
    pub fn new(config: SchedulerConfig, seed: [u8; 32]) -> Self {
        Self {
            now: UnixMs(0),
            effects: Vec::new(),
            draw: Draw::new(seed),
            roster: Roster::new(config.network_window),
            regrouped: HashMap::new(),
            devices: Devices::default(),
            preferred_projects: BTreeMap::new(),
            ranks_changed: false,
            jobs: Jobs::default(),
            recounts: Recounts::default(),
            assignments: Assignments::default(),
            pauses: Pauses::default(),
            outputs: OutputRequests::default(),
            referee: RefereeQueue::default(),
            to_tally: BTreeSet::new(),

            throttled: BTreeSet::new(),
            reserve: Reserve::default(),
            refutations: Refutations::default(),
            reputations: Reputations::new(config.defences.reputation),
            unscheduled: Unscheduled::default(),
            counters: Counters::default(),
            held: false,
            held_keys: BTreeSet::new(),
            next_hold: None,
            store_failed_at: None,
            may_assign: 0,
            config,
        }
    }

    /// Handles an event. `now` must never go back.
    pub fn on_event(&mut self, now: UnixMs, event: Event) {
        self.now = now;
        self.may_assign = PER_EVENT;
        match event {
            Event::JobAdded(plan) => self.job_added(plan, Needs::default()),
            Event::JobAddedWithNeeds(plan, needs) => self.job_added(plan, needs),
            Event::Capacity {
                node,
                capacity,
                file_lists,
            } => self.capacity_reported(node, capacity, file_lists),
            Event::LoadsCode { node } => self.loading_reported(node),
            Event::JobEnded { job } => self.job_ended(job),
            Event::NodeJoined(info) => self.node_joined(info),
            Event::NodeLeft { node } => self.node_left(node),
            Event::Slots { node, free } => self.slots_reported(node, free),
            Event::Alive { node, running } => self.renew(node, &running),
            Event::Voted {
                node,
                nonce,
                outcome,
                signature,
                has_output,
            } => {
                let vote = Vote {
                    outcome,
                    signature,
                    has_output: has_output || outcome.output_len == 0,
                    ran_ms: None,
                };
                self.voted(node, nonce, vote);
                // The node may have reported the free slot before this vote. Its window was still
                // full then, so try again.
                if let Some(at) = self.roster.find(node) {
                    self.fill_node(at);
                }
            }
            Event::InvalidVote { node, nonce } => self.invalid_vote(node, nonce),
            Event::Unable {
                node,
                nonce,
                reason,
            } => {
                if self.is_assigned_to(nonce, node) {
                    self.take_back(nonce, ReturnReason::Unable(reason));
                }
            }
            Event::OutputArrived { job, task, sha256 } => {
                self.output_arrived(job, task, sha256);
            }
            Event::Committed { job, task } => self.committed(job, task),
            Event::Checks { job, checks } => self.add_checks(job, checks),
            Event::Dispute {
                job,
                task,
                votes,
                sealed,
            } => self.restore_dispute(job, task, votes, sealed.as_ref()),
            Event::Lied { key, lie } => self.convict(key, lie),
            Event::Refereed { case, result } => self.refereed(case, result),
            Event::Voided { job, task } => self.voided(job, task),
            Event::SetReputation { key, reputation } => self.replace_reputation(&key, reputation),
            Event::Pools { key, pools } => self.regroup(&key, pools),
            Event::Held(held) => self.set_held(held),
            Event::KeyHeld { key, held } => self.hold_key(key, held),
            Event::JobHeld { job, hold } => self.hold_job(job, hold),
            Event::JobListed { job, is_private } => self.list_job(job, is_private),
            Event::JobPublished {
                job,
                project,
                position,
            } => self.publish_job(job, project, position),
            Event::ProjectChosen {
                node,
                project,
                helps_others,
            } => self.choose_project(node, project, helps_others),
            Event::DevicesJoined { keys } => self.devices_joined(&keys),
            Event::VoterReturned { node, votes } => self.voter_returned(node, &votes),
            Event::JobPrioritised { job, priority } => self.jobs.set_priority(job, priority),
            Event::PolicyRun { job, weights } => self.policy_run(job, weights),
            Event::StoreFailed => self.store_failed_at = Some(now),
            Event::Tick => self.tick(),
            Event::TasksSaved { job, tasks } => self.restore_later(job, tasks),
            Event::Refuted(refutation) => self.refute(refutation),
            Event::RefutationsStored(stored) => self.restore_refutations(stored),
            Event::Unbanned { key } => self.unbanned(&key),
        }
        self.follow_up();
    }

    /// Handles what an event has changed for other tasks and jobs.
    fn follow_up(&mut self) {
        loop {
            self.apply_rank_changes();
            if self.throttled.len() <= FEW {
                self.resume_throttled();
            }
            if self.to_tally.is_empty() {
                return self.call_referee();
            }
            while let Some(task_at) = self.to_tally.pop_first() {
                self.tally_votes(task_at);
            }
        }
    }

    /// Returns the effects to carry out now, in order.
    pub fn drain_effects(&mut self) -> std::vec::Drain<'_, Effect> {
        self.effects.drain(..)
    }

    fn tick(&mut self) {
        self.update_reserve();
        self.expire_leases();
        self.expire_outputs();

        self.end_pauses();
        self.assignments.forget_cancelled(self.now);
        self.expire_rests();
        self.review_lone_votes();
        self.apply_preferences(..);
        self.check_jobs();
        self.replace_late_seats();
        self.expire_seal_order();
        self.resume_throttled();
    }

    /// Adds a fact to the record of a node.
    fn record(&mut self, key: NodeKey, what: NodeFact) {
        self.effects.push(Effect::Record { key, what });
    }
}

/// Reports a bug. Panics in tests. In production it logs an error and returns a default value,
/// because one task that never ends is better than a coordinator that stops.
#[track_caller]
pub fn bug<T: Default>(what: &str) -> T {
    debug_assert!(false, "bug: {what}");
    tracing::error!(at = %Location::caller(), "bug: {what}");
    T::default()
}

/// The first eight bytes of a key or hash, where they are enough to tell it from others.
fn key_prefix(bytes: &[u8; 32]) -> u64 {
    let first = bytes.first_chunk();
    first.map_or(0, |first| u64::from_be_bytes(*first))
}
