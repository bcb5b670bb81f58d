//! What a verified bundle proves.

use super::{BundleFault, BundlePlace};
use crate::ids::{Digest, JobId, NodeKey};
use crate::job::SignedJob;
use crate::job::verified_job::Decision;
use crate::ledger::entry::done::Done;
use crate::ledger::entry::header::Header;
use crate::ledger::entry::policy::PolicyEntry;
use crate::ledger::log::policy_text::CertifiedCheckpoint;
use crate::vote::outcome::Outcome;
use std::collections::{BTreeMap, BTreeSet};

/// What a bundle proves under the pinned policy. It cannot prove that nothing was left out, such as
/// a Void or a newer subset job. Only the ledger itself can.
#[derive(Debug, Clone)]
pub struct VerifiedBundle {
    /// The newest checkpoint and the witnesses that cosigned it.
    pub checkpoint: CertifiedCheckpoint,
    /// Header of the checkpoint's block.
    pub header: Header,
    /// Policy in force for that block.
    pub policy: PolicyEntry,
    /// The job, or for a subset job its parent.
    pub job_id: JobId,
    /// The job, its subset jobs, and earlier jobs whose results it took.
    pub jobs: BTreeMap<JobId, BundleJob>,
    /// What counts for each task of the job. Tasks without an outcome are missing.
    pub tasks: BTreeMap<u32, CountedTask>,
    /// Indexes of the Certs of earlier jobs whose results tasks have taken, by task. Void ones are
    /// missing.
    pub taken: BTreeMap<u32, u64>,
    /// Certs that Voids have revoked.
    pub voids: Vec<VoidedCert>,
    /// Whether a task has no outcome.
    pub partial: bool,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BundleJob {
    /// Index of the Job entry.
    pub index: u64,
    pub signed: SignedJob,
    /// Its Done with the index of that entry.
    pub done: Option<(u64, Done)>,
}

/// The decision that counts for a task.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CountedTask {
    /// The job that decided the task: the job itself, a subset job, or the earlier job from which
    /// the result was taken.
    pub job_id: JobId,
    /// Index of the Cert or Fail in the log.
    pub index: u64,
    /// Index of the Reuse entry with which the result was taken from an earlier job.
    pub reuse: Option<u64>,
    /// The Cert or Fail. Its task number is that of the deciding job.
    pub verdict: Decision,
    /// Whether the task's leaf was known, so that the input was checked.
    pub input_checked: bool,
}

/// A Cert that a Void has revoked.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct VoidedCert {
    /// Index of the Void.
    pub void_index: u64,
    /// Index of the Cert.
    pub cert_index: u64,
    pub job_id: JobId,
    /// Task number within that job.
    pub task: u32,
    pub input_sha256: Digest,
    pub outcome: Outcome,
}

impl CountedTask {
    /// Nodes whose votes made the decision: those that agree, or all of a Fail.
    pub fn signers(&self) -> Vec<NodeKey> {
        match &self.verdict {
            Decision::Accepted(cert) => cert.agree.iter().map(|vote| vote.node_key).collect(),
            Decision::Failed(fail) => fail.votes.iter().map(|one| one.vote.node_key).collect(),
        }
    }

    /// Names of the rules of LEDGER.md section 2 that were checked and hold.
    pub fn rules(&self) -> Vec<&'static str> {
        let mut rules = vec![
            "certificate",
            "inclusion",
            "job_known",
            "task_once",
            "after_done",
            "task",
            "module",
            "chosen",
            "seat",
            "key",
            "attempt",
            "weak_key",
            "signature",
        ];
        match &self.verdict {
            Decision::Accepted(cert) => {
                rules.extend(["fuel", "output", "dissent"]);
                let by_referee = cert.referee.is_some();
                rules.push(if by_referee { "referee" } else { "majority" });
            }
            Decision::Failed(_) => rules.push("reason"),
        }
        if self.reuse.is_some() {
            rules.extend(["same_equal", "same_result"]);
        }
        if self.input_checked {
            rules.push("input");
        }
        rules
    }
}

impl VerifiedBundle {
    /// The tasks for which volunteers have signed an outcome again that was declared void, with that
    /// outcome. The ledger does not say whether the referee has upheld it since.
    pub fn repeated_outcomes(&self) -> impl Iterator<Item = (u32, Outcome)> {
        let voids = self.voids.iter();
        let void: BTreeSet<_> = voids.map(|one| (one.input_sha256, one.outcome)).collect();
        self.tasks.iter().filter_map(move |(task, counted)| {
            let Decision::Accepted(cert) = &counted.verdict else {
                return None;
            };
            let is_void = void.contains(&(cert.input_sha256, cert.outcome));
            (is_void && cert.referee.is_none()).then_some((*task, cert.outcome))
        })
    }

    /// Checks that `output` is the one that counts for the task.
    pub fn check_output(&self, task: u32, output: &[u8]) -> Result<(), BundleFault> {
        let place = BundlePlace::Task(task);
        let counted = self.tasks.get(&task).map(|counted| &counted.verdict);
        let Some(Decision::Accepted(cert)) = counted else {
            return place.broken("output_task", "no Cert of the bundle counts for it");
        };
        let voted = cert.outcome;
        if output.len() as u64 != voted.output_len {
            let words = format!(
                "the output has {} bytes, the votes say {}",
                output.len(),
                voted.output_len
            );
            return place.broken("output_length", words);
        }
        let found = Digest::of(output);
        if found != voted.output_sha256 {
            let voted = voted.output_sha256;
            let words = format!("the output has SHA-256 {found}, the votes say {voted}");
            return place.broken("output_hash", words);
        }
        Ok(())
    }
}
