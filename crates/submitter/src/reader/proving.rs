//! Finds the collected results on the ledger.

use super::{Machine, Pace, Reader, Server};
use crate::collection::Host;
use crate::following::ProofPlan;
use crate::job_proof::{JobProof, PinnedLog, find_all, find_in_one};
use crate::log::error::LedgerError;
use crate::transport::Transport;
use shared::ledger::bundle::ProofBundle;
use shared::ledger::log::policy_text::CertifiedCheckpoint;
use std::time::Duration;

/// The ledger of a reader's server.
pub trait Ledger {
    /// Pins the ledger at the first visit. It is not called for a job without a result to prove.
    fn open(&self) -> impl Future<Output = Result<impl PinnedLog, LedgerError>>;
}

#[derive(Debug, Default)]
pub(super) struct Proving {
    proof: JobProof,
    plan: ProofPlan,
    /// The number of results when all of them were last found.
    proven: Option<u32>,
    checkpoint: Option<CertifiedCheckpoint>,
    pub(super) bundle: Option<ProofBundle>,
}

impl Proving {
    /// Whether it waits for a newer checkpoint.
    pub(super) const fn is_behind(&self) -> bool {
        self.proof.is_behind()
    }
}

impl<H: Host, M: Machine> Reader<H, M> {
    /// The checkpoint under which results were last found. `None` if none was looked up.
    pub const fn checkpoint(&self) -> Option<&CertifiedCheckpoint> {
        self.proving.checkpoint.as_ref()
    }

    /// One bundle that proves all results. It has no outputs. `None` while some results were not
    /// found, or the newest checkpoint is too old.
    pub async fn whole_proof<T: Transport, L: Ledger>(
        &mut self,
        server: &Server<'_, T, L>,
    ) -> Result<Option<ProofBundle>, LedgerError> {
        if self.collection.used().open() > 0 {
            return Ok(None);
        }
        let log = server.ledger.open().await?;
        let proof = &mut self.proving.proof;
        let finding = proof.find(server.client, &log, &mut self.collection, None);
        Ok(finding.await?.map(|(bundle, _)| bundle))
    }

    /// Looks for the results that were not found yet, so that they can be released. While a job
    /// runs, a page does so only every few seconds.
    pub(super) async fn prove_new<T: Transport, L: Ledger>(
        &mut self,
        server: &Server<'_, T, L>,
        on_progress: &mut impl FnMut(&Self),
    ) -> Result<(), LedgerError> {
        if self.collection.used().open() == 0 || !self.is_proof_due() {
            return Ok(());
        }
        let (client, log) = (server.client, server.ledger.open().await?);
        if !matches!(server.pace, Pace::Page(_)) {
            // The last results are found together with all others.
            if !self.is_about_to_prove_all() {
                let finding = find_all(client, &log, &mut self.collection, None);
                self.runs.beside(finding).await?;
            }
            return Ok(());
        }
        self.proving.proof.delivered = self.take_delivered_proof();
        while let Some(jobs) = &self.jobs {
            let now = self.runs.machine().elapsed();
            let Proving { plan, proof, .. } = &mut self.proving;
            let Some(tasks) = plan.next_tasks(jobs, &self.collection, now) else {
                break;
            };
            let finding = proof.find(client, &log, &mut self.collection, Some(&tasks));
            let Some((_, verified)) = self.runs.beside(finding).await? else {
                break;
            };
            self.proving.checkpoint = Some(verified.checkpoint);
            on_progress(self);
            self.machine().wait(Duration::ZERO).await;
        }
        self.proving.proof.delivered = None;
        Ok(())
    }

    /// Whether the reader waits for nothing but its own checks.
    fn is_about_to_prove_all(&self) -> bool {
        let has_blocks = self.collection.used().unsealed.is_empty();
        !self.is_computing && self.is_collected() && !self.waits_for_repair() && has_blocks
    }

    /// Looks for all results, once they are in. Returns whether it is done.
    pub(super) async fn prove_all<T: Transport, L: Ledger>(
        &mut self,
        server: &Server<'_, T, L>,
    ) -> Result<bool, LedgerError> {
        let used = self.collection.used();
        if let Pace::Page(_) = server.pace {
            return Ok(used.open() == 0);
        }
        if !used.unsealed.is_empty() {
            return Ok(false);
        }
        let fails = !self.options.is_partial && self.collection.incomplete().is_some();
        // Without a result, the ledger shows that the job itself is on it.
        let is_needed = if used.is_empty() {
            !fails && self.collection.computed_here().len() == 0
        } else {
            !fails || self.collecting.is_streamed()
        };
        let results = Some(self.decided());
        if !is_needed || self.proving.proven == results {
            return Ok(true);
        }
        // A result that was streamed may have been declared void since.
        self.collection.used_mut().reopen();
        let (client, log) = (server.client, server.ledger.open().await?);
        let delivered = self.take_delivered_proof();
        let checkpoint = if self.options.keeps_proof && !fails {
            let finding = find_in_one(client, &log, &mut self.collection, delivered);
            let (bundle, verified) = self.runs.beside(finding).await?;
            self.proving.bundle = Some(bundle);
            verified.checkpoint
        } else {
            let finding = find_all(client, &log, &mut self.collection, delivered);
            self.runs.beside(finding).await?
        };
        self.proving.checkpoint = Some(checkpoint);
        self.proving.proven = results;
        Ok(true)
    }
}
