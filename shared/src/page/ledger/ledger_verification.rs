//! Progress messages while a browser verifies the whole ledger.

use super::{CheckError, Contribution};
use crate::ids::UnixMs;
use crate::page::submit::Fault;
use serde::{Deserialize, Serialize};

/// How far a browser has verified a ledger, from block 0 on.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct VerifiedRange {
    /// Height of the last verified block.
    pub height: u64,
    /// Number of entries up to that block.
    pub size: u64,
    /// When it was verified.
    pub at_ms: UnixMs,
}

/// Progress of a verification.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct VerificationProgress {
    /// The part in which every rule holds.
    pub verified: Option<VerifiedRange>,
    /// Number of entries in the log.
    pub size: u64,
    pub state: VerificationState,
    /// What was to be counted, once all of the log is verified.
    pub contribution: Option<Contribution>,
}

/// State of a verification.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum VerificationState {
    Running,
    /// It was stopped, or has reached the head.
    Ended,
    /// An entry breaks a rule.
    Broken {
        index: u64,
        fault: Fault,
    },
    /// It cannot continue.
    Failed(CheckError),
}
