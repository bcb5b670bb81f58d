//! Finds the open job's results on the ledger while they arrive.

use super::OpenJob;
use super::followed_job::FollowedJob;
use super::updates::{send_parts, tell};
use crate::ledger::Routes;
use crate::submitter::api::Api;
use crate::submitter::chunks::blob_of;
use crate::submitter::pinned::Pinned;
use crate::submitter::result_error::ResultError;
use gloo_timers::future::TimeoutFuture;
use page_protocol::submit::{Fault, FromSubmitter, OnLedger, RequestKind};
use shared::ledger::bundle::VerifiedBundle;
use shared::ledger::log::note::Note;
use shared::ledger::log::policy_text::QuorumPolicy;
use std::ops::Range;
use std::rc::Rc;
use submitter::following::{MAX_PROOF_TASKS, ProofPlan};
use submitter::job_proof::{JobProof, PinnedLog, Proven};
use submitter::log::error::LedgerError;
use submitter::transport::Transport as _;

/// Progress of finding the results on the ledger.
#[derive(Debug, Default)]
pub(super) struct Proving {
    log: Option<Rc<PageLog>>,
    proof: JobProof,
    plan: ProofPlan,
    pub(super) on_ledger: OnLedger,
}

impl Proving {
    /// Whether it waits for a newer checkpoint.
    pub(super) const fn is_behind(&self) -> bool {
        self.proof.is_behind()
    }

    fn found_under(&mut self, verified: &VerifiedBundle) {
        let certified = &verified.checkpoint;
        let names = certified.cosigned.iter().map(|one| one.witness.clone());
        self.on_ledger.size = certified.checkpoint.size;
        self.on_ledger.cosigned = names.collect();
    }
}

pub(super) struct Prover<'a> {
    pub(super) api: &'a Api,
    pub(super) pinned: &'a Rc<Pinned>,
    pub(super) open: &'a OpenJob,
}

impl Prover<'_> {
    /// Looks for all entries that were not found yet. While the job runs, it does so only every few
    /// seconds.
    pub(super) async fn prove(&self, known: &mut FollowedJob) -> Result<(), ResultError> {
        loop {
            let (plan, now) = (&mut known.proving.plan, self.api.transport().elapsed());
            let Some(tasks) = plan.next_tasks(&known.jobs, &known.collection, now) else {
                return Ok(());
            };
            let Some((_, verified)) = self.find(known, Some(&tasks)).await? else {
                return Ok(());
            };
            send_parts(self.open, known, &tasks)?;
            known.proving.found_under(&verified);
            tell(self.open, known);
            if self.open.is_closed() {
                return Ok(());
            }
            TimeoutFuture::new(0).await;
        }
    }

    /// Finds the entries of these tasks, or of all. `None` if the newest checkpoint is too old.
    async fn find(
        &self,
        known: &mut FollowedJob,
        tasks: Option<&Range<u32>>,
    ) -> Result<Option<Proven>, ResultError> {
        let log = match &known.proving.log {
            Some(log) => Rc::clone(log),
            None => Rc::new(PageLog::open(self.pinned).await?),
        };
        known.proving.log = Some(Rc::clone(&log));
        let proof = &mut known.proving.proof;
        let finding = proof.find(self.api, &*log, &mut known.collection, tasks);
        Ok(finding.await?)
    }

    /// Makes the proof file, if the page has asked for it and all entries were found.
    pub(super) async fn save_proof(&self, known: &mut FollowedJob) -> Result<(), ResultError> {
        if !self.open.is_proof_wanted.get() || known.collection.used().open() > 0 {
            return Ok(());
        }
        let Some((bundle, _)) = self.find(known, None).await? else {
            return Ok(());
        };
        self.open.is_proof_wanted.set(false);
        match blob_of(bundle.to_string().as_bytes()) {
            Ok(file) => {
                let log = known.proving.log.as_ref();
                let policy = log.map_or_else(String::new, |log| log.text.clone());
                self.open.post_with(&FromSubmitter::Proof { policy }, &file);
            }
            Err(error) => {
                let what = RequestKind::Proof;
                self.open.post(&FromSubmitter::Failed { what, error });
            }
        }
        Ok(())
    }
}

/// The ledger of this server, as the pages have pinned it.
#[derive(Debug)]
struct PageLog {
    pinned: Rc<Pinned>,
    policy: QuorumPolicy,
    /// The text of the policy.
    text: String,
}

impl PageLog {
    async fn open(pinned: &Rc<Pinned>) -> Result<Self, ResultError> {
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
