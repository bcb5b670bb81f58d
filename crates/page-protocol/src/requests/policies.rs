//! Requests about selection policies that are programs.

use crate::call::request;
use crate::submit::{CheckedPolicy, PolicyFacts, PolicyLine, PolicySource};
use serde::{Deserialize, Serialize};
use shared::job::PolicyProgram;

/// Lists the newest version of each published policy.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListPolicies;
request!(ListPolicies -> Vec<PolicyLine>);

/// Loads a policy, and checks it against the hashes in `program`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ShowPolicy {
    /// `NAME@VERSION`, if it is known.
    pub name: Option<String>,
    pub program: PolicyProgram,
}
request!(ShowPolicy -> PolicyFacts);

/// Publishes a script, and counts the volunteers that the policy admits. Creates a key if there is
/// none.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CheckPolicy(pub PolicySource);
request!(CheckPolicy -> CheckedPolicy);
