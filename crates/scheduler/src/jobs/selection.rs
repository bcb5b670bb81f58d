//! Selection: the state of a job whose policy is a program (TRUST.md section 3).

use super::job::Job;
use shared::api::jobs::PolicyWait;
use shared::ids::SubmitterKey;
use shared::job::Policy;
use shared::selection::Weights;

#[derive(Debug)]
pub(crate) struct Selection {
    /// All 0 until the program has run.
    pub(crate) weights: Weights,
    pub(crate) top_weight: u16,
    /// Why there are no weights yet; `None` once there are.
    pub(super) wait: Option<PolicyWait>,
}

impl Selection {
    /// `None` for a built-in policy.
    pub(super) fn of(policy: &Policy) -> Option<Self> {
        policy.program().map(|_| Self {
            weights: Weights::from_fn(|_| 0),
            top_weight: 0,
            wait: Some(PolicyWait::Starting),
        })
    }
}

impl Job {
    /// Whether its submitter chooses the voters, who may then be accomplices. Their agreement
    /// proves nothing outside the job (TRUST.md section 4).
    pub(crate) const fn has_policy_program(&self) -> bool {
        self.selection.is_some()
    }

    /// The submitter for whom accepted votes count in a node's reputation; `None` if they do not
    /// count.
    pub(crate) fn source(&self) -> Option<SubmitterKey> {
        self.selection.is_none().then_some(self.submitter_key)
    }

    /// Whether its policy program has not given weights yet. Restored tasks run meanwhile.
    pub(crate) fn awaits_weights(&self) -> bool {
        let selection = self.selection.as_ref();
        selection.is_some_and(|selection| selection.wait.is_some())
    }

    /// How its policy program keeps volunteers from it, if it does.
    pub(super) fn policy_wait(&self) -> Option<PolicyWait> {
        let volunteers = u32::try_from(self.census.excluded).unwrap_or(u32::MAX);
        let excludes = (volunteers > 0).then_some(PolicyWait::Excludes { volunteers });
        self.selection.as_ref()?.wait.or(excludes)
    }
}
