//! What pages learn from the ledger about a job and its proof bundle.

use super::PageError;
use serde::{Deserialize, Serialize};
use shared::ids::{JobId, UnixMs};
use shared::job::PolicyProgram;
use shared::job::verified_job::Decision;
use shared::ledger::bundle::VerifiedBundle;
use shared::ledger::entry::done::DoneReason;
use shared::ledger::rules::LedgerRule;
use std::collections::BTreeSet;

/// A broken rule, with details.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Fault {
    /// Name of the rule, as in refusals; empty when it has none.
    pub rule: String,
    /// Where and how it is broken, in the terms of the specification.
    pub words: String,
}

impl Fault {
    pub fn new(rule: &str, words: impl std::fmt::Display) -> Self {
        Self {
            rule: rule.to_owned(),
            words: words.to_string(),
        }
    }

    /// Reads a refusal, which has the form `PLACE: rule NAME: DETAILS` or `rule NAME: DETAILS`.
    pub fn read(refusal: &str) -> Self {
        let at = if refusal.starts_with("rule ") {
            Some(0)
        } else {
            refusal.find(": rule ").map(|at| at + 2)
        };
        let parts = at.and_then(|at| {
            let (place, rule) = refusal.split_at_checked(at)?;
            let (name, words) = rule.strip_prefix("rule ")?.split_once(": ")?;
            Some(Self::new(name, format!("{place}{words}")))
        });
        parts.unwrap_or_else(|| Self::new("", refusal))
    }
}

impl From<LedgerRule> for Fault {
    fn from(broken: LedgerRule) -> Self {
        Self::read(&broken.to_string())
    }
}

/// The page's answer about a head of the ledger.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum HeadCheck {
    /// The head continues the pinned ledger.
    Good {
        /// Texts of the policies, from the pinned one on.
        policies: Vec<String>,
    },
    /// The head breaks a rule. Nothing under it can be trusted.
    Broken(Fault),
    /// The head could not be checked.
    Unknown(PageError),
}

/// Results of the open job that were found on the ledger.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct OnLedger {
    /// Tasks with a good answer whose certificates are on the ledger, under the pinned policy.
    pub good: u32,
    /// Decided tasks that were not looked up yet.
    pub open: u32,
    /// Number of entries on the ledger at that time.
    pub size: u64,
    /// Storage nodes that cosigned this size.
    pub cosigned: Vec<String>,
}

/// Result of checking a bundle that the user dropped on the page.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum BundleCheck {
    /// This browser has pinned no policy, and no policy file came with the bundle.
    NothingPinned,
    /// Only a policy file came, and no bundle.
    OnlyPolicy,
    /// The file cannot be read.
    Unreadable,
    /// All steps hold.
    Verified(Box<BundleFacts>),
    /// One step does not hold. The steps before it do.
    Refused {
        /// Number of the step, from 0: the text, the certificates, the records, the rules.
        step: usize,
        /// Place in the bundle, in the terms of the specification.
        place: String,
        fault: Fault,
    },
}

/// What a bundle proves.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct BundleFacts {
    /// The job; for a subset job, its parent.
    pub job_id: JobId,
    pub task_count: u32,
    /// The policy programs that chose volunteers for the job or for its reruns.
    pub policy_programs: BTreeSet<PolicyProgram>,
    /// Number of tasks with an outcome.
    pub decided: usize,
    /// Number of these that failed without an accepted answer.
    pub failed: usize,
    /// Whether some task has no outcome.
    pub partial: bool,
    /// Why the job ended, if it has.
    pub ended: Option<DoneReason>,
    /// When its newest block was made.
    pub time_ms: UnixMs,
    /// Number of entries in the log at that time.
    pub size: u64,
    /// Storage nodes that cosigned this size.
    pub cosigned: Vec<String>,
    /// Whether their signatures count by the user's policy file, not by a policy that this browser
    /// has pinned.
    pub is_by_policy_file: bool,
    /// Void certificates: task, and index in the log.
    pub voids: Vec<(u32, u64)>,
}

impl From<&VerifiedBundle> for BundleFacts {
    fn from(verified: &VerifiedBundle) -> Self {
        let job = verified.jobs.get(&verified.job_id);
        let done = job.and_then(|job| job.done.as_ref());
        let tasks = verified.tasks.values();
        let is_failed = |verdict: &Decision| matches!(verdict, Decision::Failed(_));
        let cosigned = verified.checkpoint.cosigned.iter();
        let jobs = verified.jobs.values();
        let programs = jobs.filter_map(|one| one.signed.job().policy.program());
        Self {
            job_id: verified.job_id,
            policy_programs: programs.collect(),
            task_count: job.map_or(0, |job| job.signed.job().task_count),
            decided: verified.tasks.len(),
            failed: tasks.filter(|task| is_failed(&task.verdict)).count(),
            partial: verified.partial,
            ended: done.map(|(_, done)| done.reason),
            time_ms: verified.header.time_ms,
            size: verified.checkpoint.checkpoint.size,
            cosigned: cosigned.map(|one| one.witness.clone()).collect(),
            is_by_policy_file: false,
            voids: verified
                .voids
                .iter()
                .map(|void| (void.task, void.cert_index))
                .collect(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::Fault;

    #[test]
    fn the_name_of_a_rule_is_read_from_a_refusal() {
        for (refusal, rule, words) in [
            ("rule inclusion: it is away", "inclusion", "it is away"),
            (
                "task 3: rule output_hash: the output has SHA-256 12",
                "output_hash",
                "task 3: the output has SHA-256 12",
            ),
            ("something else", "", "something else"),
            ("the rule is good", "", "the rule is good"),
        ] {
            assert_eq!(Fault::read(refusal), Fault::new(rule, words), "{refusal}");
        }
    }
}
