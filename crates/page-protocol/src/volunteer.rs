//! Messages between a page and its supervisor worker, and between all tabs of a profile.
//!
//! A message is one JSON text. Tabs may have different versions, so messages that cannot be read
//! are dropped.

use serde::{Deserialize, Serialize};
use shared::ids::{Digest, JobId, NodeKey, UnixMs};
use shared::volunteer::progress::Progress;
use shared::volunteer::protocol::{ProjectChoice, RefuseReason, Settlement, UnableReason};

mod history;
mod identity;
mod reason;
mod session;
#[cfg(test)]
mod tests;

pub use history::History;
pub use identity::{Choice, IdentityError, IdentityRequest, KeyLoaded, Obstacle, VolunteerKey};
pub use reason::{PauseCause, Reason};
pub use session::{HelpedJob, Session};

/// Name of the BroadcastChannel for [`ChannelMessage`] messages.
pub const CHANNEL: &str = "manyhands-node";
/// Web Lock of the supervisor that computes. It makes sure that a profile is only one node.
pub const NODE_LOCK: &str = "manyhands-node";
/// Web Lock that every page with an unfinished job of its user holds, shared. Meanwhile the node
/// takes no tasks.
pub const DISTRIBUTING_LOCK: &str = "manyhands-distributing";
/// Maximum number of receipts in a [`Snapshot`].
pub const MAX_RECEIPTS: usize = 20;

/// Message from a page to its supervisor.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ToSupervisor {
    /// The user pressed Start. Nothing computes before this.
    Start(Start),
    /// Stop computing while this cause lasts.
    Pause(PauseCause),
    /// This cause is over.
    Resume(PauseCause),
    /// Finish the running tasks, take no more, then stop.
    Finish,
    /// Stop now.
    Stop,
    /// Become the node of this profile, even if another tab is the node now.
    TakeOver,
    /// Connect now, without waiting for the next try.
    RetryNow,
    /// Check again whether a page with an unfinished job is open.
    LookAtJobs,
    /// Carry out a request, which needs no Start. [`FromSupervisor::Answer`] follows.
    Identity {
        request: IdentityRequest,
        /// See [`Start::temporary_key`].
        temporary_key: Option<String>,
    },
    /// Help this project from now on. It may come before Start.
    Project(Option<ProjectChoice>),
    /// The user's data limit is reached when the traffic of this session has so many bytes.
    TrafficLimit(Option<u64>),
}

/// Settings that the user chose before pressing Start.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Start {
    /// Guests that run at once.
    pub slots: u16,
    /// Maximum memory of one task, pages of 64 KiB.
    pub memory_pages: u32,
    /// Whether to take large modules, large files and long tasks.
    #[serde(default)]
    pub large_tasks: bool,
    /// Whether to take only tasks of jobs in the public list.
    #[serde(default)]
    pub only_public: bool,
    /// The file of a key that the browser cannot store. It is used instead of a stored key.
    pub temporary_key: Option<String>,
    /// Pause causes that exist already.
    pub paused: Vec<PauseCause>,
}

/// Message from a supervisor to its page.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum FromSupervisor {
    /// The worker is ready. Earlier messages to it are lost.
    Ready,
    /// The current state.
    Snapshot(Box<Snapshot>),
    /// The file of the current key if the browser cannot store it, so that the page keeps it.
    TemporaryKey(Option<String>),
    /// The JSON of a `Result` with the answer to an [`IdentityRequest`], or an [`IdentityError`].
    /// It stays text so that only the pages that need an answer have the code to parse it.
    Answer(String),
    /// The worker has ended. This is its last message.
    Ended(Box<Snapshot>),
}

/// Message between all tabs of a profile.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ChannelMessage {
    /// A new page asks which tab computes.
    WhoComputes,
    /// State of the tab that computes.
    Snapshot(Box<Snapshot>),
    /// The browser has this volunteer's key now, or the key has another name, team or account.
    IdentityChanged(NodeKey),
    /// The user's command in another tab, for the tab that computes.
    TabCommand(TabCommand),
    /// Check again whether a page with an unfinished job is open.
    LookAtJobs,
    /// The profile has a new submitter key. The node must join again with its owners' keys, because
    /// it may not vote on their jobs.
    OwnerChanged,
}

/// Command to the supervisor from another tab.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum TabCommand {
    Pause,
    Resume,
    /// Finish the running tasks, then stop.
    Finish,
    /// Stop now.
    Stop,
}

/// Activity of the node.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Phase {
    /// Not started and not connected.
    Off,
    /// The worker prepares its key and its connection.
    Starting,
    /// Connected, without a task.
    Idle,
    /// Tasks are running.
    Computing,
    /// Takes no tasks, because a page with an unfinished job of its user is open.
    Distributing,
    /// Connected, but takes no tasks for the reason given.
    Paused,
    /// The last tasks are running.
    Finishing,
    /// Not connected. It will try again.
    Offline,
    /// Cannot compute here, for the reason given.
    Blocked,
}

/// Everything that a page shows about the node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Snapshot {
    /// Activity of the node.
    pub phase: Phase,
    /// Why nothing runs. Set whenever `running` is empty.
    pub reason: Option<Reason>,
    /// The download or compilation that is under way.
    #[serde(default)]
    pub progress: Option<Progress>,
    /// The programs that were preloaded, as `name@version`. Untrusted text.
    #[serde(default)]
    pub preloaded: Vec<String>,
    pub running: Vec<RunningTask>,
    pub counts: Counts,
    /// The newest settled votes, newest first; at most [`MAX_RECEIPTS`].
    pub receipts: Vec<Receipt>,
    /// The latest jobs for which results of the node were verified, the last one first.
    #[serde(default)]
    pub helped: Vec<HelpedJob>,
    /// Verified results in each of the last 30 minutes, the present one last. Empty before Start.
    #[serde(default)]
    pub per_minute: Vec<u32>,
    /// The last task that the node could not run.
    pub last_unable: Option<Unable>,
    /// Guests that run at once.
    pub slots: u16,
    /// Maximum memory of one task, pages of 64 KiB.
    pub memory_pages: u32,
    /// The node's public key.
    pub node_key: Option<NodeKey>,
    /// How the browser stores the key.
    pub key_storage: Option<KeyStorage>,
    /// Time that guests have run since Start, in all sandboxes together, microseconds.
    pub guest_us: u64,
    /// Bytes received since Start: frames, modules and inputs.
    pub bytes_in: u64,
    /// Bytes sent since Start.
    pub bytes_out: u64,
    /// Engine that runs the guests.
    pub engine: String,
    /// Name of the ledger that the node works for.
    pub origin: Option<String>,
    /// The coordinator's last message to the volunteer: plain text.
    pub notice: Option<String>,
    /// When Start was pressed.
    pub started_at_ms: Option<UnixMs>,
}

/// A running task.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RunningTask {
    /// The program as `name@version`. Untrusted text.
    pub program: String,
    /// Title of the job. Untrusted text.
    pub title: String,
    pub job_id: JobId,
    pub task: u32,
    pub module_sha256: Digest,
    /// When it started.
    pub since_ms: UnixMs,
}

/// Counters of votes and assignments since Start.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Counts {
    /// Votes that agree with a certificate.
    pub verified: u64,
    /// Fuel of these votes, which is the credit.
    pub credit: u64,
    /// Votes that are not settled yet.
    pub pending: u64,
    /// Votes that were outvoted or invalid.
    pub rejected: u64,
    /// Votes that came too late to count.
    pub superseded: u64,
    /// Assignments that the node could not run.
    pub unable: u64,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Receipt {
    pub job_id: JobId,
    pub task: u32,
    /// Title of the job. Untrusted text.
    #[serde(default)]
    pub title: String,
    /// The program as `name@version`. Untrusted text.
    pub program: String,
    pub verdict: Settlement,
    /// When it was settled.
    pub at_ms: UnixMs,
}

/// A task that the node could not run.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Unable {
    pub job_id: JobId,
    pub task: u32,
    pub reason: UnableReason,
    pub at_ms: UnixMs,
}

/// How a browser stores a key.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum KeyStorage {
    /// As a WebCrypto key that scripts cannot read.
    WebCrypto,
    /// As a seed, encrypted with a WebCrypto key that scripts cannot read.
    Wrapped,
    /// Not stored: the key is lost when the window closes.
    Memory,
}

impl Snapshot {
    /// State before Start.
    pub const fn off(reason: Reason) -> Self {
        Self {
            phase: Phase::Off,
            reason: Some(reason),
            progress: None,
            preloaded: Vec::new(),
            running: Vec::new(),
            counts: Counts {
                verified: 0,
                credit: 0,
                pending: 0,
                rejected: 0,
                superseded: 0,
                unable: 0,
            },
            receipts: Vec::new(),
            helped: Vec::new(),
            per_minute: Vec::new(),
            last_unable: None,
            slots: 0,
            memory_pages: 0,
            node_key: None,
            key_storage: None,
            guest_us: 0,
            bytes_in: 0,
            bytes_out: 0,
            engine: String::new(),
            origin: None,
            notice: None,
            started_at_ms: None,
        }
    }
}

impl Reason {
    /// The reason that the user sees after a final refusal.
    pub const fn of_refusal(reason: RefuseReason) -> Self {
        match reason {
            RefuseReason::Version => Self::Outdated,
            RefuseReason::Banned => Self::Banned,
            RefuseReason::InvalidVotes => Self::InvalidVotes,
            RefuseReason::TakenOver => Self::TakenOver,
            _ => Self::Refused,
        }
    }
}
