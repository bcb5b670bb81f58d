//! Volunteer state machine, for native nodes and browsers: events in, effects out, without I/O.
//!
//! A shell reports sockets, fetches, guests and keys as [`Event`]s and carries out [`Effect`]s. It
//! calls [`Volunteer::take_effects`] after one or more events, and sends a Tick when
//! [`Volunteer::next_wake`] is due.
//!
//! The connection (`Link`) goes from `Off` through `Opening`, `Unchallenged`, `Proving` and
//! `Joining` to `Joined`. After a timeout, a bad frame or a closed socket it is `Waiting`, and the
//! wait doubles with each failure. Only a stop, a final refusal or a false ledger ends the
//! volunteer. Each assignment (`Stage`) goes from `Waiting` through `Preparing`, `Ready` and
//! `Running` to `Signing`, and its vote is kept until the coordinator settles it. A lost connection
//! drops the assignments, except for long and running tasks, which continue in case the connection
//! can be resumed. All state is in memory: after a crash the leases expire, and the coordinator
//! assigns the tasks again.

use crate::ids::{Digest, NodeKey, UnixMs};
use crate::vote::outcome::Outcome;
use protocol::{Capabilities, Capacity, IdleReason, ProjectChoice, Settlement};

pub mod account;
mod capacity;
mod connection;
mod event;
pub mod hours;
pub mod inquiry;
mod link;
pub mod name;
pub mod preload;
pub mod progress;
pub mod protocol;
mod queue;
pub mod refusal;
mod resume;
mod speed;
pub mod team;
#[cfg(test)]
mod tests;
mod votes;
mod work;

pub use event::{Effect, End, Event, Proof, Report, RunEnd, WorkMode};
pub use link::{FIRST_RETRY_MS, HANDSHAKE_MS, LAST_RETRY_MS, SILENCE_MS};
pub use queue::MAX_HELD;
pub use votes::{MAX_UNSETTLED, REMEMBERED_NONCES};

use link::{AfterClose, Backoff, Ledger, Link, ServerClock};
use queue::Queue;
use speed::Speed;
use votes::Votes;

/// Settings of a volunteer.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Settings {
    pub node_key: NodeKey,
    /// What the coordinator is told. `slots` is the number of guests that run at once.
    pub capabilities: Capabilities,
    /// Which tasks it takes, until [`Event::Capacity`].
    pub capacity: Capacity,
    /// How many times the job's wall-clock limit a guest may take here at least; 1 to
    /// [`MAX_WALL_FACTOR`]. It may take longer if the node turns out to be slower.
    pub least_wall_factor: u32,
    /// Name of the ledger that this address had before.
    pub known_origin: Option<String>,
}

/// Maximum number of times that a job's wall-clock limit is extended for a slow node (GUEST.md
/// section 4).
pub const MAX_WALL_FACTOR: u32 = 20;

#[derive(Debug)]
pub struct Volunteer {
    settings: Settings,
    link: Link,
    /// Whether the coordinator has sent [`protocol::ToNode::Projects`] on the newest socket.
    is_coordinator_recent: bool,
    project: Option<ProjectChoice>,
    /// Token of the newest connection that has joined.
    resumable: Option<String>,
    file_lists: Vec<Digest>,
    backoff: Backoff,
    ledger: Option<Ledger>,
    server_clock: ServerClock,
    queue: Queue,
    speed: Speed,
    votes: Votes,
    mode: WorkMode,
    last_event_at: UnixMs,
    is_on_battery: bool,
    record: Record,
    /// Activity that was last reported to the user.
    shown: Option<ReportedActivity>,
    effects: Vec<Effect>,
}

/// Activity of a volunteer, as far as its user sees it.
#[derive(Debug, PartialEq, Eq)]
enum ReportedActivity {
    /// Runs this program for the job with this title.
    Computing(String, String),
    /// Has no work, for this reason.
    Idle(IdleReason),
}

impl Volunteer {
    /// A volunteer that does nothing until [`Event::Start`].
    pub fn new(settings: Settings) -> Self {
        Self {
            queue: Queue::new(settings.capabilities.slots),
            speed: Speed::at_least(settings.least_wall_factor),
            settings,
            link: Link::Off,
            is_coordinator_recent: false,
            project: None,
            resumable: None,
            file_lists: Vec::new(),
            backoff: Backoff::default(),
            ledger: None,
            server_clock: ServerClock::default(),
            votes: Votes::default(),
            mode: WorkMode::Active,
            last_event_at: UnixMs(0),
            is_on_battery: false,
            record: Record::default(),
            shown: None,
            effects: Vec::new(),
        }
    }

    /// Counters of the work so far.
    pub fn record(&self) -> Record {
        Record {
            pending: self.votes.unsettled() as u64,
            ..self.record
        }
    }

    /// Whether a vote still needs this output. A shell that carries out [`Effect::Forget`] after
    /// later events must ask first.
    pub fn needs_output(&self, output: Digest) -> bool {
        self.votes.holds_output(output)
    }

    /// Whether no assignment is held. Votes may still be unsettled.
    pub fn holds_nothing(&self) -> bool {
        self.queue.is_empty()
    }

    /// Whether it has joined, and neither pauses nor finishes.
    pub fn is_active(&self) -> bool {
        matches!(self.link, Link::Joined(_)) && self.mode == WorkMode::Active
    }

    /// When the next [`Event::Tick`] is due.
    pub fn next_wake(&self) -> Option<UnixMs> {
        let renew = match &self.link {
            Link::Joined(joined) if !self.queue.is_empty() => Some(joined.renew_at()),
            _ => None,
        };
        let times = [self.link.deadline(), renew, self.queue.next_limit()];
        times.into_iter().flatten().min()
    }

    /// Handles an event. `now` is used only for deadlines and to measure how fast guests run.
    pub fn on_event(&mut self, now: UnixMs, event: Event) {
        self.count_suspension(now);
        match event {
            Event::Start => self.start(now),
            Event::Stop => self.stop(),
            Event::SetMode(mode) => self.set_mode(mode),
            Event::OnBattery(is_on_battery) => self.set_on_battery(is_on_battery),
            Event::Capacity(capacity) => self.set_capacity(capacity),
            Event::Project(project) => self.set_project(project),
            Event::FileLists(lists) => self.set_file_lists(lists),
            Event::Retry => self.retry(now),
            Event::Opened => self.opened(now),
            Event::Closed { why, jitter } => self.closed(now, why, jitter),
            Event::Received(message) => {
                self.heard(now);
                self.received(now, message);
            }
            Event::Garbled(error) => self.close(AfterClose::Retry {
                why: format!("the coordinator sent what cannot be read: {error}"),
                refused: None,
            }),
            Event::Pinged => self.heard(now),
            Event::Proved(proof) => self.proved(now, proof),
            Event::Prepared(nonce) => self.prepared(nonce),
            Event::Unprepared(nonce, reason) => self.unprepared(nonce, reason),
            Event::Delayed(nonce) => self.delayed(now, nonce),
            Event::Began(nonce) => self.began(now, nonce),
            Event::Preempted { ms } => self.queue.postpone(now, ms),
            Event::Ran(nonce, end) => self.ran(now, nonce, end),
            Event::Signed(nonce, signature) => self.signed(nonce, signature),
            Event::Tick => {} // the checks below run after every event
        }
        self.check_link(now);
        self.check_leases(now);
        self.fill_slots(now);
    }

    /// Returns the effects to carry out now, in order.
    #[must_use]
    pub fn take_effects(&mut self) -> Vec<Effect> {
        if matches!(self.link, Link::Joined(_)) {
            self.send_votes();
            self.send_capacity();
            self.send_slots();
        }
        std::mem::take(&mut self.effects)
    }

    fn report(&mut self, report: Report) {
        self.effects.push(Effect::Report(report));
    }
}

/// Counters of one session.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Record {
    /// Votes that agree with a certificate.
    pub accepted: u64,
    /// Votes among these whose certificate has its storage quorum.
    pub stored: u64,
    /// Votes that were outvoted or invalid.
    pub rejected: u64,
    /// Votes that came too late to count.
    pub superseded: u64,
    /// Votes that are not settled yet.
    pub pending: u64,
    /// Assignments that the node could not run.
    pub unable: u64,
    /// Assignments that the coordinator cancelled before there was a vote.
    pub cancelled: u64,
    /// Fuel of accepted votes.
    pub credit: u64,
}

impl Record {
    const fn settled(&mut self, outcome: &Outcome, verdict: Settlement) {
        match verdict {
            Settlement::Accepted { .. } => {
                self.accepted = self.accepted.saturating_add(1);
                self.credit = self.credit.saturating_add(outcome.fuel);
            }
            Settlement::Rejected(_) => self.rejected = self.rejected.saturating_add(1),
            Settlement::Superseded => self.superseded = self.superseded.saturating_add(1),
        }
    }

    /// Number of signed votes.
    pub const fn votes(&self) -> u64 {
        self.accepted
            .saturating_add(self.rejected)
            .saturating_add(self.superseded)
            .saturating_add(self.pending)
    }
}
