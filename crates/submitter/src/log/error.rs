//! Errors from reading and verifying a ledger.

use crate::error::{ClientError, MissingEvidence};
#[cfg(not(target_family = "wasm"))]
use platform::clock::in_words;
use shared::ledger::bundle::BundleFault;
use shared::ledger::log::checkpoint::CheckpointError;
use shared::ledger::log::policy_text::CertifyError;
#[cfg(not(target_family = "wasm"))]
use shared::ledger::log::restore_notice::Restoration;
use shared::ledger::rules::LedgerRule;
use shared::ledger::verify::{Contradiction, LedgerFault, TilesMismatch};
#[cfg(not(target_family = "wasm"))]
use std::path::PathBuf;

#[derive(Debug, thiserror::Error)]
pub enum LedgerError {
    /// The server or a local file could not be read, or [lacks evidence](MissingEvidence).
    #[error(transparent)]
    Client(#[from] ClientError),
    /// A path that every ledger has is missing.
    #[error("{at} has no {path}: is it a ledger?")]
    NoLedger {
        /// The server or folder.
        at: String,
        path: String,
    },
    /// No block or entry has this number or hash.
    #[error("{0}")]
    NotFound(String),
    /// What was read contradicts a signature, a hash or a rule.
    #[error("{words}")]
    Broken {
        rule: String,
        /// The message, which names the rule.
        words: String,
    },
    /// Two signed checkpoints contradict each other.
    #[cfg(not(target_family = "wasm"))]
    #[error(
        "{contradiction}. An honest ledger only grows: do not trust results that depend on this ledger. Both checkpoints, signed by the log, are kept in {evidence} as evidence"
    )]
    Contradiction {
        contradiction: Box<Contradiction>,
        /// Directory with both checkpoints.
        evidence: PathBuf,
    },
    /// Two checkpoints contradict each other, because the ledger was restored from a copy. The user
    /// may accept that.
    #[cfg(not(target_family = "wasm"))]
    #[error(
        "{contradiction}. Its operator declares that it was restored from a copy on {} UTC: {:?}. {lost} of the entries that you saw are \
         lost, as are all later entries; results that depend on them are no longer on this ledger. Both checkpoints, signed by the log, are \
         kept in {evidence} as evidence. If you believe the operator, accept the loss once: {accept_command}",
        in_words(.restoration.notice.time_ms), .restoration.notice.reason
    )]
    Restored {
        contradiction: Box<Contradiction>,
        /// The operator's notice.
        restoration: Box<Restoration>,
        /// Number of entries that are known to be lost.
        lost: u64,
        /// Directory with both checkpoints.
        evidence: PathBuf,
        /// The command line with which the user accepts the loss.
        accept_command: String,
    },
}

/// Why a head of the ledger is not accepted.
#[derive(Debug, thiserror::Error)]
pub enum HeadError {
    /// The server could not be read, or its answer breaks a rule.
    #[error(transparent)]
    Ledger(#[from] LedgerError),
    /// The server has another ledger than the kept one.
    #[error("rule origin: the ledger was {kept}, and now it is {found}")]
    OtherLedger { kept: String, found: String },
    /// The log has signed two checkpoints that contradict each other.
    #[error(transparent)]
    Contradiction(Box<Contradiction>),
    /// The log has only grown, but the policy in force does not certify the head.
    #[error("rule certificate: {0}")]
    Uncertified(CertifyError),
}

impl LedgerError {
    pub fn broken(rule: &str, words: impl std::fmt::Display) -> Self {
        Self::Broken {
            rule: rule.to_owned(),
            words: format!("rule {rule}: {words}"),
        }
    }

    pub const fn missing_evidence(&self) -> Option<&MissingEvidence> {
        match self {
            Self::Client(ClientError::Missing(evidence)) => Some(evidence),
            _ => None,
        }
    }

    /// Whether another server has shown that this one is only behind.
    pub const fn is_behind(&self) -> bool {
        matches!(
            self.missing_evidence(),
            Some(MissingEvidence::Behind { .. })
        )
    }
}

/// For callers that have nothing kept to compare with, or that need no evidence.
impl From<HeadError> for LedgerError {
    fn from(error: HeadError) -> Self {
        let words = error.to_string();
        let rule = match error {
            HeadError::Ledger(error) => return error,
            HeadError::OtherLedger { .. } => "origin",
            HeadError::Contradiction(found) => found.kind.name(),
            HeadError::Uncertified(_) => "certificate",
        };
        Self::Broken {
            rule: rule.to_owned(),
            words,
        }
    }
}

impl From<MissingEvidence> for LedgerError {
    fn from(evidence: MissingEvidence) -> Self {
        Self::Client(evidence.into())
    }
}

impl From<LedgerRule> for LedgerError {
    fn from(rule: LedgerRule) -> Self {
        Self::Broken {
            rule: rule.name(),
            words: rule.to_string(),
        }
    }
}

impl From<LedgerFault> for LedgerError {
    fn from(fault: LedgerFault) -> Self {
        Self::Broken {
            rule: fault.rule.name(),
            words: fault.to_string(),
        }
    }
}

impl From<BundleFault> for LedgerError {
    fn from(fault: BundleFault) -> Self {
        Self::Broken {
            rule: fault.rule.name(),
            words: fault.to_string(),
        }
    }
}

impl From<CheckpointError> for LedgerError {
    fn from(error: CheckpointError) -> Self {
        Self::broken("checkpoint", error)
    }
}

impl From<TilesMismatch> for LedgerError {
    fn from(error: TilesMismatch) -> Self {
        Self::Broken {
            rule: "tiles".to_owned(),
            words: error.to_string(),
        }
    }
}
