//! Scheduler configuration: seat rules, time limits and defences.

use serde::{Deserialize, Serialize};
use shared::volunteer::protocol::LEASE_MS;

/// How strictly the rules on networks and newcomers apply (TRUST.md section 3).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
pub enum Diversity {
    /// Always. A task waits until other networks or proven nodes connect, and its job says so.
    Strict,
    /// The network rule is off while fewer than k networks are connected, the newcomer rule while
    /// fewer than k - m + 1 proven nodes are. Certificates say so.
    #[default]
    Auto,
    /// Never. Certificates say where a rule did not hold.
    Off,
}

/// Defences against lying nodes besides the vote (TRUST.md sections 4 and 5). All are off by
/// default. Switch one on only if the caller can carry out its effects.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Defences {
    /// Whether votes change a node's reputation, which sets its quota, rests and bans
    /// ([`super::Effect::Reputation`]).
    pub reputation: bool,
    /// How many of 1000 tasks get one more seat by lot.
    pub shadows: u16,
    /// Adds to `shadows`.
    pub audits: u16,
    /// Whether there is a referee ([`super::Effect::Referee`], [`super::Effect::Lied`],
    /// [`super::Effect::Void`]).
    pub referee: bool,
}

impl Defences {
    /// The defaults of `manyhands serve`.
    pub const FULL: Self = Self {
        reputation: true,
        shadows: 0,
        audits: 0,
        referee: true,
    };
}

/// What the referee may use at once. One long task and one other may always run.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct RefereeBudget {
    /// One for each task.
    pub cores: u16,
    /// A task counts with its memory limit and its module.
    pub memory_bytes: u64,
}

/// Settings of the scheduler. Times are in milliseconds.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SchedulerConfig {
    /// Assignments that a node may hold beyond its slots, to hide the round trip. More keep nodes
    /// busier on slow links but make the end of a job slower.
    pub window_prefetch: u16,
    /// Assignments that the newcomers of one network may hold together. A lower limit slows mass
    /// joiners, but also the honest machines of a school or company until they are proven.
    pub network_window: usize,
    /// Tasks of one job that may be open at once. Bounds memory, and how far fast nodes run ahead.
    pub max_open_tasks: usize,
    pub diversity: Diversity,
    /// How long a seat stays assigned without a heartbeat.
    pub lease_ms: u64,
    /// How long a node has to deliver an output that was requested.
    pub output_wait_ms: u64,
    /// How long after a cancel an agreeing vote still earns credit.
    pub late_credit_ms: u64,
    /// How far heartbeats can extend the first lease of a seat, as a multiple of the job's
    /// wall-clock limit. Without a limit, a node that sends heartbeats but never votes could block
    /// a task.
    pub hold_factor: u32,
    pub defences: Defences,
    pub referee: RefereeBudget,
    /// Number of connected proven nodes from which newcomers start with one task at a time. With
    /// fewer there is no one whose votes newcomers could outnumber, and the limit would only slow a
    /// new deployment (ADR 17).
    pub slow_start_from: usize,
    /// Whether late and queued seats are given out again at the end of a job (TRUST.md, The clock).
    /// Jobs then end sooner when a node is slow, but some tasks run more often than necessary.
    pub tail: bool,
}

/// Default of `slow_start_from` in a deployment: two proven nodes are a majority at trust 3.
const ENOUGH_PROVEN: usize = 2;

impl SchedulerConfig {
    /// Settings of `manyhands serve`: all defences, slow start for newcomers, and late seats
    /// given out again.
    pub fn for_deployment(diversity: Diversity) -> Self {
        Self {
            diversity,
            defences: Defences::FULL,
            slow_start_from: match diversity {
                Diversity::Strict => 0,
                Diversity::Auto | Diversity::Off => ENOUGH_PROVEN,
            },
            tail: true,
            ..Self::default()
        }
    }
}

impl Default for SchedulerConfig {
    fn default() -> Self {
        Self {
            window_prefetch: 2,
            network_window: usize::MAX,
            max_open_tasks: 16_384,
            diversity: Diversity::default(),
            lease_ms: LEASE_MS,
            output_wait_ms: 30_000,
            late_credit_ms: 10_000,
            hold_factor: shared::volunteer::MAX_WALL_FACTOR,
            defences: Defences::default(),
            referee: RefereeBudget {
                cores: 1,
                memory_bytes: u64::MAX,
            },
            slow_start_from: 0,
            tail: false,
        }
    }
}
