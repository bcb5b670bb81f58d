//! What a job is waiting for.

use super::{Hold, Lacking, PolicyWait};
use crate::text::plural::counted;
use serde::{Deserialize, Serialize};

/// Why a job is waiting, or is not running faster.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(tag = "code", rename_all = "snake_case")]
pub enum WaitingReason {
    /// Some inputs are not uploaded yet.
    Inputs {
        /// Number of missing inputs.
        missing: u64,
    },
    /// Fewer eligible volunteers than a majority are connected, so no task can start.
    TooFewVolunteers {
        /// Connected volunteers that may take this job's tasks.
        eligible: u32,
        /// Volunteers needed to start a task: the majority.
        needed: u32,
        /// What keeps other connected volunteers from taking it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        lacking: Option<Lacking>,
        /// Whether a task has passed its wall-clock limit on a majority of its seats, and no
        /// volunteer is left to try it. It fails in ten seconds unless another one joins.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        timed_out: bool,
        /// Set if the job's policy program keeps volunteers from taking it. Released clients could
        /// not read a reason of its own.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        #[serde(deserialize_with = "crate::api::unknown::policy_wait")]
        policy: Option<PolicyWait>,
        /// Whether some tasks have votes that volunteers can confirm later, one at a time.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        has_lone_votes: bool,
    },
    /// Tasks run, but one more volunteer is needed if the first votes differ.
    OneMoreIfDisagree {
        /// Connected volunteers that may take this job's tasks.
        eligible: u32,
        /// The trust level.
        trust: u32,
    },
    /// Too few different networks are connected (`--diversity strict`).
    TooFewNetworks {
        /// Connected networks.
        networks: u32,
        /// Networks needed to start a task.
        needed: u32,
        /// Whether some tasks have votes that volunteers can confirm later, one at a time.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        has_lone_votes: bool,
    },
    /// Too few proven volunteers are connected (`--diversity strict`).
    TooFewProven {
        /// Connected proven volunteers.
        proven: u32,
        /// Proven volunteers needed to start a task.
        needed: u32,
    },
    /// The job's policy is `proven`, and too few proven volunteers are connected.
    ProvenOnly {
        /// Connected proven volunteers that may take this job's tasks.
        proven: u32,
        /// Proven volunteers needed to start a task.
        needed: u32,
        /// What keeps other connected volunteers from taking it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        lacking: Option<Lacking>,
    },
    /// The job's policy is `pool`, and too few members of its group are connected.
    PoolOnly {
        /// Connected members that may take this job's tasks.
        members: u32,
        /// Members needed to start a task.
        needed: u32,
        /// What keeps other connected volunteers from taking it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        lacking: Option<Lacking>,
    },
    /// No eligible volunteer is free. Each is busy, or lost the open tasks without a vote and must
    /// wait before it gets them again. With `held`, the job itself begins no tasks.
    AllBusy {
        /// Why the job is held back. Releases up to 0.2.0 could not read a reason of its own.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        held: Option<Hold>,
        /// Set if the job runs slowly because each task needs one of a few proven volunteers, while
        /// other volunteers are idle. Released clients could not read a reason of its own.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        few_proven: bool,
    },
    /// Volunteers disagree on some tasks, and the coordinator runs these itself.
    Referee {
        /// Number of these tasks.
        tasks: u32,
    },
    /// The job's own ledger entry, or too many certificates, wait for the storage quorum.
    StorageQuorum {
        /// Whether this takes longer than it should because too few storage nodes answer.
        #[serde(default = "late_when_omitted")]
        late: bool,
        /// Set if the cause is not the storage nodes, but an outage of the blob store. Releases up
        /// to 0.3.0 could not read a reason of its own.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        blob_store: bool,
    },
    /// The coordinator is stopping.
    Draining,
    /// A reason that this version does not know.
    #[serde(other)]
    Unknown,
}

/// Coordinators that omit `late` do not tell the two cases apart.
const fn late_when_omitted() -> bool {
    true
}

impl WaitingReason {
    /// The job waits for the end of an outage of the blob store.
    pub const BLOB_STORE: Self = Self::StorageQuorum {
        late: true,
        blob_store: true,
    };

    /// The job waits for a free volunteer.
    pub const BUSY: Self = Self::all_busy(None);

    /// The job runs, but is slowed by too few proven volunteers.
    pub const FEW_PROVEN: Self = Self::AllBusy {
        held: None,
        few_proven: true,
    };

    /// The job is held back, or else waits for a free volunteer.
    pub const fn all_busy(held: Option<Hold>) -> Self {
        let few_proven = false;
        Self::AllBusy { held, few_proven }
    }

    /// Whether the job would run, or run faster, if an admin trusted the connected volunteers.
    pub const fn lacks_proven(&self) -> bool {
        matches!(
            *self,
            Self::FEW_PROVEN | Self::TooFewProven { .. } | Self::ProvenOnly { .. }
        )
    }

    /// The job waits for the storage nodes.
    pub const fn storage_quorum(late: bool) -> Self {
        let blob_store = false;
        Self::StorageQuorum { late, blob_store }
    }

    /// What keeps connected volunteers from taking the job, if it waits because of that.
    pub const fn lacking(&self) -> Option<Lacking> {
        match self {
            Self::TooFewVolunteers { lacking, .. }
            | Self::ProvenOnly { lacking, .. }
            | Self::PoolOnly { lacking, .. } => *lacking,
            _ => None,
        }
    }

    /// How the job's policy program keeps volunteers from taking it, if it does.
    pub const fn policy(&self) -> Option<PolicyWait> {
        match self {
            Self::TooFewVolunteers { policy, .. } => *policy,
            _ => None,
        }
    }

    /// Whether a task is about to fail because it takes longer than its limit.
    pub const fn is_timeout(&self) -> bool {
        matches!(
            self,
            Self::TooFewVolunteers {
                timed_out: true,
                ..
            }
        )
    }

    /// How many more suitable volunteers it takes to end a standstill; `None` if they would not.
    pub const fn missing_volunteers(&self) -> Option<u32> {
        match *self {
            Self::TooFewVolunteers {
                eligible: there,
                needed,
                timed_out: false,
                policy: None | Some(PolicyWait::Excludes { .. }),
                ..
            }
            | Self::TooFewNetworks {
                networks: there,
                needed,
                ..
            }
            | Self::TooFewProven {
                proven: there,
                needed,
            }
            | Self::ProvenOnly {
                proven: there,
                needed,
                ..
            }
            | Self::PoolOnly {
                members: there,
                needed,
                ..
            } => Some(needed.saturating_sub(there)),
            _ => None,
        }
    }

    /// Whether the job stands still, although its owner's machine could get the inputs and compute
    /// the rest.
    pub const fn can_be_finished_here(&self) -> bool {
        self.is_standstill() && !matches!(self, Self::Inputs { .. })
    }

    /// Whether no task can be finished until this changes. Nobody can say then when the job will
    /// be done.
    pub const fn is_standstill(&self) -> bool {
        match self {
            Self::TooFewVolunteers {
                timed_out, policy, ..
            } => !*timed_out && !matches!(policy, Some(PolicyWait::Starting)),
            Self::Inputs { .. }
            | Self::TooFewNetworks { .. }
            | Self::TooFewProven { .. }
            | Self::ProvenOnly { .. }
            | Self::PoolOnly { .. }
            | Self::StorageQuorum { late: true, .. }
            | Self::AllBusy { held: Some(_), .. }
            | Self::Draining => true,
            Self::OneMoreIfDisagree { .. }
            | Self::AllBusy { held: None, .. }
            | Self::Referee { .. }
            | Self::StorageQuorum { late: false, .. }
            | Self::Unknown => false,
        }
    }
}

impl std::fmt::Display for WaitingReason {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Inputs { missing } => write!(
                f,
                "waiting for {} to be uploaded",
                counted(*missing, "input")
            ),
            Self::TooFewVolunteers { timed_out: true, .. } => f.write_str(
                "a task took longer than its time limit (wall), and no volunteer is left to try it. It fails unless another one joins now",
            ),
            Self::TooFewVolunteers {
                policy: Some(wait @ (PolicyWait::Starting | PolicyWait::Failed)),
                ..
            } => return write!(f, "{wait}"),
            Self::TooFewVolunteers { has_lone_votes: true, .. }
            | Self::TooFewNetworks { has_lone_votes: true, .. } => f.write_str(
                "waiting for volunteers from other networks, who can confirm its results now or later",
            ),
            Self::TooFewVolunteers {
                eligible, needed, ..
            } => write!(
                f,
                "waiting for volunteers: {eligible} connected that may take this job, {needed} are needed"
            ),
            Self::OneMoreIfDisagree { eligible, trust } => write!(
                f,
                "{eligible} of {trust} volunteers are there: one more is needed if the first ones disagree"
            ),
            Self::TooFewNetworks { networks, needed, .. } => write!(
                f,
                "waiting for volunteers on other networks: {networks} connected, {needed} are needed (--diversity strict)"
            ),
            Self::TooFewProven { proven, needed } => write!(
                f,
                "waiting for proven volunteers: {proven} connected, {needed} are needed (--diversity strict)"
            ),
            Self::ProvenOnly { proven, needed, .. } => write!(
                f,
                "waiting for proven volunteers, which alone may run this job (--policy proven): {proven} connected, {needed} are needed"
            ),
            Self::PoolOnly {
                members, needed, ..
            } => write!(
                f,
                "waiting for members of its group, which alone may run this job (--policy pool): {members} connected, {needed} are needed"
            ),
            Self::Referee { tasks } => write!(
                f,
                "volunteers disagree on {}, which the coordinator runs itself to find out who is right",
                counted(*tasks, "task")
            ),
            Self::AllBusy { held: Some(hold), .. } => hold.fmt(f),
            &Self::FEW_PROVEN => f.write_str("slowed by too few proven volunteers, while others are idle"),
            &Self::BUSY => f.write_str("waiting for a free volunteer"),
            Self::StorageQuorum {
                blob_store: true, ..
            } => f.write_str("waiting for the blob store"),
            Self::StorageQuorum { late: false, .. } => f.write_str("being recorded"),
            Self::StorageQuorum { late: true, .. } => f.write_str("waiting for storage quorum"),
            Self::Draining => {
                f.write_str("the coordinator is stopping; the job continues when it is back")
            }
            Self::Unknown => f.write_str("waiting for a reason that this version does not know"),
        }?;
        if let Some(wait) = self.policy() {
            write!(f, "; {wait}")?;
        }
        if self.lacks_proven() {
            f.write_str("; an operator who knows the volunteers can run `manyhands node trust-room --hours 3`")?;
        }
        match self.lacking() {
            Some(lacking) => write!(f, "; {lacking}"),
            None => Ok(()),
        }
    }
}
