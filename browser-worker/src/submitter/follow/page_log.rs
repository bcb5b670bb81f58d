//! The ledger of this server, as the pages have pinned it.

use crate::ledger::Routes;
use crate::submitter::pinned::Pinned;
use crate::submitter::result_error::ResultError;
use shared::ledger::log::note::Note;
use shared::ledger::log::policy_text::QuorumPolicy;
use shared::page::submit::Fault;
use std::rc::Rc;
use submitter::following::MAX_PROOF_TASKS;
use submitter::job_proof::PinnedLog;
use submitter::log::error::LedgerError;

#[derive(Debug)]
pub(super) struct PageLog {
    pinned: Rc<Pinned>,
    policy: QuorumPolicy,
    /// The text of the policy.
    pub(super) text: String,
}

impl PageLog {
    pub(super) async fn open(pinned: &Rc<Pinned>) -> Result<Self, ResultError> {
        let first = pinned.policies(None).await?.into_iter().next();
        let text = first.unwrap_or_default();
        let policy = QuorumPolicy::parse(&text);
        let policy = policy.map_err(|error| Fault::new("policy_text", error));
        Ok(Self {
            pinned: Rc::clone(pinned),
            policy: policy.map_err(ResultError::Broken)?,
            text,
        })
    }
}

impl PinnedLog for PageLog {
    type Paths = Routes;

    const PAGE: u32 = MAX_PROOF_TASKS;
    /// The command line can read larger ones.
    const MAX_BYTES: u64 = 256 << 20;

    fn paths(&self) -> &Routes {
        &Routes
    }

    fn policy(&self) -> (&QuorumPolicy, &str) {
        (&self.policy, &self.text)
    }

    async fn check_head(&self, head: &Note) -> Result<(), LedgerError> {
        self.pinned.policies(Some(head.to_string())).await?;
        Ok(())
    }

    async fn run<R: Send + 'static>(work: impl FnOnce() -> R + Send + 'static) -> R {
        work()
    }
}
