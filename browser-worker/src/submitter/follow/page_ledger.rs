//! The ledger of this server, as the pages have pinned it.

use crate::ledger::Routes;
use crate::submitter::pinned::Pinned;
use shared::api::feed::LedgerPart;
use shared::ids::Digest;
use shared::ledger::log::note::Note;
use shared::ledger::log::policy_text::QuorumPolicy;
use std::cell::OnceCell;
use std::rc::Rc;
use submitter::following::{KnownLog, MAX_PROOF_TASKS};
use submitter::job_proof::PinnedLog;
use submitter::log::error::LedgerError;
use submitter::reader::Ledger;

#[derive(Debug)]
pub(super) struct PageLedger {
    pinned: Rc<Pinned>,
    /// The quorum policy and its text, once the page was asked for them.
    policy: OnceCell<(QuorumPolicy, String)>,
}

impl PageLedger {
    pub(super) const fn new(pinned: Rc<Pinned>) -> Self {
        Self {
            pinned,
            policy: OnceCell::new(),
        }
    }

    /// Empty until the ledger was opened.
    pub(super) fn policy_text(&self) -> &str {
        self.policy.get().map_or("", |(_, text)| text)
    }

    /// What a feed needs to bring the proof. `None` if the ledger cannot be opened now; the reader
    /// then finds out why.
    pub(super) async fn known_log(&self) -> Option<KnownLog> {
        self.open().await.ok()?;
        Some(KnownLog {
            policy: Digest::of(self.policy_text().as_bytes()),
            size: None,
        })
    }

    async fn read_policy(&self) -> Result<(QuorumPolicy, String), LedgerError> {
        let first = self.pinned.policies(None).await?.into_iter().next();
        let text = first.unwrap_or_default();
        match QuorumPolicy::parse(&text) {
            Ok(policy) => Ok((policy, text)),
            Err(error) => Err(LedgerError::broken("policy_text", error.to_string())),
        }
    }
}

impl Ledger for PageLedger {
    async fn open(&self) -> Result<impl PinnedLog, LedgerError> {
        let (policy, text) = if let Some(known) = self.policy.get() {
            known
        } else {
            let read = self.read_policy().await?;
            self.policy.get_or_init(|| read)
        };
        Ok(PageLog {
            pinned: &self.pinned,
            policy,
            text,
        })
    }
}

struct PageLog<'a> {
    pinned: &'a Pinned,
    policy: &'a QuorumPolicy,
    text: &'a str,
}

impl PinnedLog for PageLog<'_> {
    type Paths = Routes;

    const PAGE: u32 = MAX_PROOF_TASKS;
    /// The command line can read larger ones.
    const MAX_BYTES: u64 = 256 << 20;

    fn paths(&self) -> &Routes {
        &Routes
    }

    fn policy(&self) -> (&QuorumPolicy, &str) {
        (self.policy, self.text)
    }

    /// The page reads tiles itself, through the browser's cache.
    async fn check_head(&self, head: &Note, _: Vec<LedgerPart>) -> Result<(), LedgerError> {
        self.pinned.policies(Some(head.to_string())).await?;
        Ok(())
    }

    async fn run<R: Send + 'static>(work: impl FnOnce() -> R + Send + 'static) -> R {
        work()
    }
}
