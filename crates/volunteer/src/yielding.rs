//! Yielding to the machine's owner: the owner's settings, and the reasons to pause.
//!
//! `watcher` looks at the machine, `load` measures what other programs use of the processor, and
//! `contention` decides what follows from that.

use serde::{Deserialize, Serialize};
use shared::volunteer::hours::Hours;

mod contention;
mod load;
mod watcher;

pub(crate) use watcher::{Findings, Watcher};

/// Flag of `manyhands guest` for the lowest priority. Volunteers on one machine recognise each
/// other's guests by it.
pub const LOWEST_PRIORITY_FLAG: &str = "--lowest-priority";

/// When a volunteer leaves the machine to its owner.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Yielding {
    /// Whether the engine runs guests at the lowest priority, so that they can starve.
    pub has_lowest_priority: bool,
    /// Hours at which it computes, in local time.
    pub hours: Option<Hours>,
    pub not_on_battery: bool,
    /// Whether it computes only while other programs leave the processor idle.
    pub only_idle: bool,
}

/// Why a volunteer takes no tasks.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum PauseReason {
    /// `volunteer pause`
    Request,
    Hours,
    Battery,
    /// Other programs use the processor, and the owner allows only idle time.
    Busy,
    /// Other programs left the tasks too little of the processor.
    Starved,
    /// Today's downloads have reached their limit. Only this reason lets running tasks finish.
    DownloadLimit,
}

impl PauseReason {
    /// One line for people.
    pub fn describe(reasons: &[Self]) -> String {
        let sentences: Vec<_> = reasons.iter().map(|reason| reason.sentence()).collect();
        format!("paused: {}", sentences.join("; "))
    }

    const fn sentence(self) -> &'static str {
        match self {
            Self::Request => "on request, until `manyhands volunteer resume`",
            Self::Hours => "it is outside the allowed hours (--hours)",
            Self::Battery => "this machine runs on battery (--not-on-battery)",
            Self::Busy => "waiting for the processor to be idle (--only-idle)",
            Self::Starved => "other programs need the processor",
            Self::DownloadLimit => "today's download limit is reached (--max-download)",
        }
    }
}
