//! Reasons for which a seat comes back without a vote, and what they say about node and task.

use crate::effect::NodeFact;
use crate::jobs::Task;
use shared::api::jobs::AttemptReason;
use shared::ids::UnixMs;
use shared::volunteer::protocol::UnableReason;

/// How long nodes may fail to fetch the program or input before that counts against the task.
const UNFETCHED_MS: u64 = 60_000;

/// The reason for which a seat comes back.
#[derive(Debug, Clone, Copy)]
pub(crate) enum ReturnReason {
    Left,
    /// The lease expired.
    Expired,
    Unable(UnableReason),
    Invalid,
}

impl ReturnReason {
    pub(crate) fn fact(self) -> NodeFact {
        match self {
            Self::Left => NodeFact::Returned,
            Self::Expired => NodeFact::Expired,
            Self::Unable(reason) => NodeFact::Unable(reason),
            Self::Invalid => NodeFact::Invalid,
        }
    }

    pub(crate) fn reason(self) -> AttemptReason {
        match self {
            Self::Unable(reason) => AttemptReason::Unable { reason },
            Self::Left | Self::Expired | Self::Invalid => AttemptReason::Returned,
        }
    }

    /// Whether the node may get the task again. A user who stops, a frozen page or a broken network
    /// says nothing about what the node can run.
    pub(crate) fn may_return(self) -> bool {
        match self {
            Self::Left | Self::Expired => true,
            Self::Invalid => false,
            Self::Unable(reason) => match reason {
                UnableReason::Stopped
                | UnableReason::Frozen
                | UnableReason::Fetch
                | UnableReason::OutputMissing => true,
                UnableReason::HostMemory
                | UnableReason::WallClock
                | UnableReason::Engine
                | UnableReason::Capability => false,
            },
        }
    }

    /// Whether the reason counts against the task. Failed fetches do so only after a while, because
    /// the coordinator may be unreachable for all nodes. That time begins again when the store
    /// fails.
    pub(crate) fn blames_task(
        self,
        now: UnixMs,
        store_failed_at: Option<UnixMs>,
        task: &mut Task,
    ) -> bool {
        let Self::Unable(reason) = self else {
            return false;
        };
        match reason {
            UnableReason::Stopped | UnableReason::Frozen => false,
            UnableReason::Fetch => {
                let since = *task.unfetched_since.get_or_insert(now);
                now.since(since.max(store_failed_at.unwrap_or(since))) >= UNFETCHED_MS
            }
            _ => true,
        }
    }
}
