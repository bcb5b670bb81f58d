//! Reasons why nothing is computed, each with its code and data.

use serde::{Deserialize, Serialize};
use shared::ids::UnixMs;
use shared::volunteer::protocol::IdleReason;

/// Why a supervisor pauses.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum PauseCause {
    /// The user pressed Pause.
    User,
    /// The machine runs on battery.
    Battery,
    /// The machine is busy or hot.
    Pressure,
    /// It is outside the hours that the user allows.
    Hours,
    /// The user's data limit is reached.
    DataCap,
    /// The page is hidden on a phone or tablet.
    HiddenMobile,
}

/// Why nothing is computed.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Reason {
    /// Start was never pressed here.
    NeverStarted,
    /// The user stopped it.
    StoppedByUser,
    /// It is connecting for the first time.
    Starting,
    Paused(PauseCause),
    /// Another tab of this profile is the node.
    OtherTab,
    /// The coordinator has no work for this node.
    NoWork,
    /// The only open jobs are the user's own.
    OwnJobs,
    /// The open tasks need votes from other nodes.
    SeatRules,
    /// The coordinator gives no work before this time.
    Backoff {
        until_ms: UnixMs,
    },
    /// The coordinator is stopping.
    Draining,
    /// The next task's program or input is being fetched.
    Fetching,
    /// The last tasks are running, or their votes are being sent.
    Finishing,
    /// A page with the user's own unfinished job is open.
    Distributing,
    /// The browser froze the page.
    Frozen {
        /// For how long, ms.
        for_ms: u64,
    },
    /// Not connected.
    Offline {
        /// When the next try is.
        retry_at_ms: UnixMs,
    },
    /// The coordinator accepts no more volunteers.
    Full {
        /// When the next try is.
        retry_at_ms: UnixMs,
    },
    /// The coordinator accepts no more volunteers from this network.
    CrowdedNetwork {
        /// When the next try is.
        retry_at_ms: UnixMs,
    },
    /// A file of the program or the socket was blocked before it reached the coordinator, for
    /// example by a browser extension.
    ByExtension,
    /// The browser lacks a required feature.
    Unsupported {
        /// Name of the feature.
        feature: String,
    },
    /// The browser's storage does not return the stored key, or does not say whether there is one.
    KeyUnreadable,
    /// The page came neither by https nor from this machine.
    InsecureContext,
    /// The key is banned.
    Banned,
    /// The page is of another release than the coordinator.
    Outdated,
    /// Another program uses the same key.
    TakenOver,
    /// The coordinator found three invalid votes.
    InvalidVotes,
    /// The coordinator does not accept the key.
    Refused,
    /// The coordinator's ledger id does not belong to the ledger's name.
    FalseLedger,
}

impl Reason {
    /// Code of the reason, which is also the key of its text on the page.
    pub const fn code(&self) -> &'static str {
        match self {
            Self::NeverStarted => "off.never_started",
            Self::StoppedByUser => "off.user",
            Self::Starting => "starting",
            Self::Paused(PauseCause::User) => "paused.user",
            Self::Paused(PauseCause::Battery) => "paused.battery",
            Self::Paused(PauseCause::Pressure) => "paused.pressure",
            Self::Paused(PauseCause::Hours) => "paused.hours",
            Self::Paused(PauseCause::DataCap) => "paused.data_cap",
            Self::Paused(PauseCause::HiddenMobile) => "paused.hidden_mobile",
            Self::OtherTab => "paused.other_tab",
            Self::NoWork => "waiting.no_work",
            Self::OwnJobs => "waiting.own_jobs",
            Self::SeatRules => "waiting.seat_rules",
            Self::Backoff { .. } => "waiting.backoff",
            Self::Draining => "draining",
            Self::Fetching => "waiting.fetching",
            Self::Finishing => "finishing",
            Self::Distributing => "distributing",
            Self::Frozen { .. } => "frozen.by_browser",
            Self::Offline { .. } => "offline.reconnecting",
            Self::Full { .. } => "offline.full",
            Self::CrowdedNetwork { .. } => "offline.crowded_network",
            Self::ByExtension => "blocked.by_extension",
            Self::Unsupported { .. } => "blocked.unsupported",
            Self::KeyUnreadable => "blocked.key_unreadable",
            Self::InsecureContext => "blocked.insecure_context",
            Self::Banned => "banned",
            Self::Outdated => "outdated.reload",
            Self::TakenOver => "off.taken_over",
            Self::InvalidVotes => "off.invalid_votes",
            Self::Refused => "off.refused",
            Self::FalseLedger => "off.false_ledger",
        }
    }
}

impl From<IdleReason> for Reason {
    fn from(reason: IdleReason) -> Self {
        match reason {
            IdleReason::NoWork => Self::NoWork,
            IdleReason::OwnJobs => Self::OwnJobs,
            IdleReason::SeatRules => Self::SeatRules,
            IdleReason::Backoff { until_ms } => Self::Backoff { until_ms },
            IdleReason::Draining => Self::Draining,
        }
    }
}
