//! What the node does, and why no guest runs: one phase and one reason, computed from the fields of
//! [`Status`].

use page_protocol::volunteer::{PauseCause, Phase, Reason};
use shared::ids::UnixMs;
use shared::volunteer::WorkMode;
use shared::volunteer::protocol::{IdleReason, RefuseReason};
use std::collections::BTreeSet;

/// How long a freeze is shown as the reason if no task has started since, ms.
const FROZEN_SHOWN_MS: u64 = 60_000;

/// How far the supervisor has started.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Stage {
    /// The user has not pressed Start.
    Asleep,
    /// Another tab is the node.
    OtherTab,
    /// The lock and the key are being loaded.
    Preparing,
    /// The state machine runs.
    Running,
}

/// Tasks that the node holds.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Load {
    Nothing,
    /// Only assignments that do not run yet.
    Held,
    /// At least one guest runs.
    Runs,
}

/// The connection, as the user sees it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Connection {
    Opening,
    Joined,
    Offline {
        retry_at_ms: UnixMs,
        refused: Option<RefuseReason>,
    },
}

/// State of the node as the pages show it.
#[derive(Debug)]
pub(super) struct Status {
    pub(super) stage: Stage,
    pub(super) connection: Connection,
    pub(super) idle: Option<IdleReason>,
    pub(super) paused: BTreeSet<PauseCause>,
    pub(super) distributing: bool,
    pub(super) finishing: bool,
    pub(super) load: Load,
    /// The last freeze of this worker by the browser: how long it took, in ms, and when it ended.
    pub(super) frozen: Option<(u64, UnixMs)>,
    /// Why the node has ended.
    pub(super) ended: Option<Reason>,
    pub(super) started_at: Option<UnixMs>,
    /// The newest notice of the coordinator.
    pub(super) notice: Option<String>,
}

impl Status {
    pub(super) const fn new() -> Self {
        Self {
            stage: Stage::Asleep,
            connection: Connection::Opening,
            idle: None,
            paused: BTreeSet::new(),
            distributing: false,
            finishing: false,
            load: Load::Nothing,
            frozen: None,
            ended: None,
            started_at: None,
            notice: None,
        }
    }

    /// How much work to accept: depends on pauses, on finishing, and on open jobs of this profile.
    pub(super) fn work_mode(&self) -> WorkMode {
        if !self.paused.is_empty() {
            WorkMode::Paused
        } else if self.finishing || self.distributing {
            WorkMode::Draining
        } else {
            WorkMode::Active
        }
    }

    /// Phase and reason at this time. There is a reason exactly if no guest runs.
    pub(super) fn shown(&self, now: UnixMs) -> (Phase, Option<Reason>) {
        if let Some(reason) = &self.ended {
            return (ended_phase(reason), Some(reason.clone()));
        }
        match self.stage {
            Stage::Asleep => return (Phase::Off, Some(Reason::NeverStarted)),
            Stage::OtherTab => return (Phase::Paused, Some(Reason::OtherTab)),
            Stage::Preparing => return (Phase::Starting, Some(Reason::Starting)),
            Stage::Running => {}
        }
        let (phase, reason) = self.running(now);
        (
            phase,
            if self.load == Load::Runs {
                None
            } else {
                Some(reason)
            },
        )
    }

    fn running(&self, now: UnixMs) -> (Phase, Reason) {
        if self.finishing {
            return (Phase::Finishing, Reason::Finishing);
        }
        if let Some(cause) = self.paused.first() {
            return (Phase::Paused, Reason::Paused(*cause));
        }
        if self.distributing {
            return (Phase::Distributing, Reason::Distributing);
        }
        if self.load == Load::Runs {
            return (Phase::Computing, Reason::Fetching);
        }
        match (self.connection, self.frozen) {
            (
                Connection::Offline {
                    retry_at_ms,
                    refused,
                },
                _,
            ) => (Phase::Offline, offline(retry_at_ms, refused)),
            (Connection::Opening, _) => (Phase::Starting, Reason::Starting),
            (Connection::Joined, _) if self.load == Load::Held => {
                (Phase::Computing, Reason::Fetching)
            }
            (Connection::Joined, Some((for_ms, at))) if now.since(at) < FROZEN_SHOWN_MS => {
                (Phase::Idle, Reason::Frozen { for_ms })
            }
            // Only the coordinator knows whether there is work. Until it says that there is none,
            // the next task is on its way.
            (Connection::Joined, _) => match self.idle {
                Some(reason) => (Phase::Idle, Reason::from(reason)),
                None => (Phase::Computing, Reason::Fetching),
            },
        }
    }
}

/// A coordinator that accepts no more volunteers is not shown as offline, because it answers.
const fn offline(retry_at_ms: UnixMs, refused: Option<RefuseReason>) -> Reason {
    match refused {
        Some(RefuseReason::Busy) => Reason::Full { retry_at_ms },
        Some(RefuseReason::CrowdedNetwork) => Reason::CrowdedNetwork { retry_at_ms },
        _ => Reason::Offline { retry_at_ms },
    }
}

/// Problems are shown as blocked, all other ends as switched off.
const fn ended_phase(reason: &Reason) -> Phase {
    match reason {
        Reason::ByExtension
        | Reason::Unsupported { .. }
        | Reason::InsecureContext
        | Reason::Banned
        | Reason::Outdated
        | Reason::KeyUnreadable
        | Reason::InvalidVotes
        | Reason::Refused
        | Reason::FalseLedger => Phase::Blocked,
        _ => Phase::Off,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn joined() -> Status {
        Status {
            stage: Stage::Running,
            connection: Connection::Joined,
            ..Status::new()
        }
    }

    #[test]
    fn there_is_a_reason_exactly_when_nothing_runs() {
        for bits in 0..32_u8 {
            let has = |bit: u8| bits & (1 << bit) != 0;
            let mut status = joined();
            status.load = match (has(0), has(1)) {
                (true, _) => Load::Runs,
                (false, true) => Load::Held,
                (false, false) => Load::Nothing,
            };
            status.finishing = has(2);
            status.distributing = has(3);
            if has(4) {
                status.paused.insert(PauseCause::Battery);
            }
            let (_, reason) = status.shown(UnixMs(5));
            assert_eq!(reason.is_none(), status.load == Load::Runs);
        }
    }

    #[test]
    fn the_users_own_choice_comes_before_the_network() {
        let mut status = joined();
        status.connection = Connection::Offline {
            retry_at_ms: UnixMs(9),
            refused: None,
        };
        assert_eq!(status.shown(UnixMs(1)).0, Phase::Offline);
        status.paused.insert(PauseCause::User);
        let (phase, reason) = status.shown(UnixMs(1));
        assert_eq!(phase, Phase::Paused);
        assert_eq!(reason.map(|reason| reason.code()), Some("paused.user"));
    }

    #[test]
    fn between_two_tasks_it_computes_until_the_coordinator_says_that_there_is_nothing() {
        let mut status = joined();
        assert_eq!(
            status.shown(UnixMs(1)),
            (Phase::Computing, Some(Reason::Fetching))
        );
        status.idle = Some(IdleReason::NoWork);
        assert_eq!(status.shown(UnixMs(1)), (Phase::Idle, Some(Reason::NoWork)));
    }

    #[test]
    fn a_freeze_is_the_reason_for_a_minute() {
        let mut status = joined();
        status.idle = Some(IdleReason::NoWork);
        status.frozen = Some((9_000, UnixMs(1_000)));
        let reason_at = |now| status.shown(UnixMs(now)).1;
        assert_eq!(reason_at(2_000), Some(Reason::Frozen { for_ms: 9_000 }));
        assert_eq!(reason_at(61_000), Some(Reason::NoWork));
    }
}
