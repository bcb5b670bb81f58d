//! Stages of a job in the store, and the states that users see.

use shared::api::jobs::JobState;

/// Stage of a job. `Recording` and `Closing` last until the job's own ledger entry is stored.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum JobStage {
    /// The submitter has still to upload inputs.
    Uploading,
    /// It reads shared data, and its Job is queued for the ledger. No task is assigned yet.
    Recording,
    /// Tasks are assigned and decided. Its Job is queued or stored.
    Running,
    /// Its Done is queued for the ledger. No more tasks are decided.
    Closing,
    /// Every task is decided.
    Complete,
    /// Cancelled by the submitter.
    Cancelled,
    /// The deadline passed.
    Expired,
    /// Ended by the operator, or refused by the storage nodes.
    Stopped,
}

impl JobStage {
    pub(in crate::store) const ALL: [Self; 8] = [
        Self::Uploading,
        Self::Recording,
        Self::Running,
        Self::Closing,
        Self::Complete,
        Self::Cancelled,
        Self::Expired,
        Self::Stopped,
    ];

    /// The state that users see. A job that waits for the ledger counts as running.
    pub const fn state(self) -> JobState {
        match self {
            Self::Uploading => JobState::Uploading,
            Self::Recording | Self::Running | Self::Closing => JobState::Running,
            Self::Complete => JobState::Complete,
            Self::Cancelled => JobState::Cancelled,
            Self::Expired => JobState::Expired,
            Self::Stopped => JobState::Stopped,
        }
    }

    /// Whether the job cannot go on before its Job or Done has its storage quorum.
    pub const fn waits_for_quorum(self) -> bool {
        matches!(self, Self::Recording | Self::Closing)
    }

    /// The value in the database.
    pub(in crate::store) const fn word(self) -> &'static str {
        match self {
            Self::Uploading => "uploading",
            Self::Recording => "recording",
            Self::Running => "running",
            Self::Closing => "closing",
            Self::Complete => "complete",
            Self::Cancelled => "cancelled",
            Self::Expired => "expired",
            Self::Stopped => "stopped",
        }
    }

    pub(in crate::store) fn of_word(word: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|stage| stage.word() == word)
    }
}
