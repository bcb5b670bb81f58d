//! Selection policies that are programs, as pages show them.

use serde::{Deserialize, Serialize};
use shared::api::programs::PolicyReach;
use shared::job::PolicyProgram;

/// The policy program that a draft chooses.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum PolicySource {
    /// `NAME@VERSION`.
    Published(String),
    /// The user's own JavaScript. It is published when it is checked, or with the job.
    Script(String),
}

impl PolicySource {
    /// Whether the user has yet to choose the policy, or to write it.
    pub fn is_blank(&self) -> bool {
        let (Self::Published(text) | Self::Script(text)) = self;
        text.trim().is_empty()
    }
}

/// A published policy in a list.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PolicyLine {
    /// `NAME@VERSION`.
    pub name: String,
    /// Whom it prefers, in its author's words.
    pub summary: String,
    pub program: PolicyProgram,
}

/// What readers see of a policy.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PolicyFacts {
    /// `NAME@VERSION`.
    pub name: String,
    /// Whom it prefers, in its author's words. `None` if it came with a job.
    pub summary: Option<String>,
    /// `None` for a compiled module.
    pub script: Option<String>,
    /// Why it was withdrawn, if it was.
    pub withdrawn: Option<String>,
}

/// A policy that the coordinator has run without an error.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CheckedPolicy {
    /// `NAME@VERSION`.
    pub name: String,
    pub reach: PolicyReach,
}
