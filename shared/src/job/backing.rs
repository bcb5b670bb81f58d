//! Who has signed a result, and whether that is still enough when some of them are liars.

use crate::api::doubts::{CheckVote, TaskReview};
use crate::crypto::Strict;
use crate::ids::{Digest, JobId, NodeKey};
use crate::job::verified_job::VerifiedJob;
use crate::vote::cert::{BrokenRule, Cert, SeatVote};
use crate::vote::counted::Decided;
use crate::vote::outcome::Outcome;
use crate::vote::tally::majority;
use std::collections::BTreeSet;
use std::convert::Infallible;

/// What a reader keeps of a verified certificate.
#[derive(Debug, Clone)]
pub struct Backing {
    pub outcome: Outcome,
    pub signers: Box<[NodeKey]>,
    /// Votes that the outcome needs. 0 if the referee has signed it.
    needed: u8,
    /// The job, task and input that votes name. For a reused result, that is the earlier job.
    voted_on: (JobId, u32, Digest),
}

/// What a review means for a result.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Support {
    Enough,
    /// It is disputed, or has no majority without caught or refuted volunteers.
    InDoubt,
    /// Only caught or refuted volunteers have signed it.
    OnlyLiars,
    /// Its certificate is void.
    Replaced,
}

impl Backing {
    /// `cert` must be as it is on the ledger, with the task number of its own job.
    pub fn of(cert: &Cert) -> Self {
        Self {
            outcome: cert.outcome,
            signers: cert.agree.iter().map(|vote| vote.node_key).collect(),
            needed: if cert.referee.is_some() {
                0
            } else {
                majority(cert.chosen)
            },
            voted_on: (cert.job_id, cert.task, cert.input_sha256),
        }
    }

    /// Whether the certificate has no majority without these keys.
    pub fn depends_on(&self, keys: &BTreeSet<NodeKey>) -> bool {
        let others = self.signers.iter().filter(|key| !keys.contains(*key));
        others.count() < usize::from(self.needed)
    }

    /// Counts the votes for a result of `job` again. Votes from checks are verified if they are
    /// needed. Who was caught is the server's word.
    pub fn support(&self, job: &VerifiedJob, review: &TaskReview) -> Result<Support, BrokenRule> {
        let (job_id, task, input_sha256) = self.voted_on;
        self.count(review, |check| {
            let decided = Decided {
                job_id,
                task,
                attempt: check.attempt,
                input_sha256,
                module_sha256: job.job().module_sha256,
            };
            let vote = SeatVote::from(*check);
            let votes = std::iter::once((&vote, self.outcome));
            decided.check_signatures(job.signed().chain(), votes, &Strict)
        })
    }

    /// Like [`support`](Self::support), for the coordinator, which has verified the checks before.
    pub fn stored_support(&self, review: &TaskReview) -> Support {
        let Ok(support) = self.count(review, |_| Ok::<(), Infallible>(()));
        support
    }

    fn count<E>(
        &self,
        review: &TaskReview,
        verify: impl Fn(&CheckVote) -> Result<(), E>,
    ) -> Result<Support, E> {
        if review.outcome != Some(self.outcome) {
            return Ok(Support::Replaced);
        }
        let signers = self.signers.iter().copied();
        let mut keys: BTreeSet<_> = signers.filter(|key| !review.caught.contains(key)).collect();
        let needed = usize::from(self.needed);
        for check in &review.checks {
            if keys.len() < needed {
                verify(check)?;
                keys.insert(check.node_key);
            }
        }
        Ok(if keys.is_empty() && needed > 0 {
            Support::OnlyLiars
        } else if keys.len() < needed || review.disputed {
            Support::InDoubt
        } else {
            Support::Enough
        })
    }
}
