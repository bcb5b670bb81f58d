//! Checks one ledger entry step by step, up to the first step that fails.

use super::{check_error, fetch, head};
use page_protocol::ledger::{CheckError, EarlierHead, EntryStep, NotFetched, PinnedLedger};
use page_protocol::submit::Fault;
use shared::api::ledger::EntryView;
use shared::api::routes;
use shared::crypto::merkle::{leaf_hash, root_by_path};
use shared::ids::ChainId;
use shared::ledger::entry::Entry;
use shared::ledger::log::checkpoint::Checkpoint;
use shared::ledger::log::policy_text::QuorumPolicy;
use shared::ledger::log::proof::TlogProof;
use shared::ledger::rules::LedgerRule;
use submitter::log::policies::certifier;

#[derive(Debug)]
pub(super) struct EntryCheck {
    view: EntryView,
    kept: PinnedLedger,
    before: Option<EarlierHead>,
    proof: Option<TlogProof>,
    keeps: Option<PinnedLedger>,
}

impl EntryCheck {
    /// `view` is the fetched entry, `kept` is what the browser stored, and `before` is the head of
    /// the last visit.
    pub(super) const fn new(
        view: EntryView,
        kept: PinnedLedger,
        before: Option<EarlierHead>,
    ) -> Self {
        Self {
            view,
            kept,
            before,
            proof: None,
            keeps: None,
        }
    }

    /// Returns the steps that passed, and what is wrong with the next one.
    pub(super) async fn run(&mut self) -> (Vec<EntryStep>, Option<CheckError>) {
        let mut steps = Vec::new();
        while steps.len() < EntryStep::COUNT {
            let step = match steps.len() {
                0 => self.form(),
                1 => self.path().await,
                2 => self.log(),
                3 => self.quorum(),
                _ => self.growth().await,
            };
            match step {
                Ok(step) => steps.push(step),
                Err(error) => return (steps, Some(error)),
            }
        }
        (steps, None)
    }

    /// What the browser must store now, if a head was accepted.
    pub(super) fn keeps(self) -> Option<PinnedLedger> {
        self.keeps
    }

    fn form(&self) -> Result<EntryStep, CheckError> {
        let (_, checkpoint) = self.kept.checkpoint().ok_or_else(no_proof)?;
        let chain = ChainId::of_origin(&checkpoint.origin);
        let entry = Entry::decode(chain, &self.view.entry);
        entry.map_err(|error| Fault::from(LedgerRule::from(error)))?;
        Ok(EntryStep::Form)
    }

    async fn path(&mut self) -> Result<EntryStep, CheckError> {
        let index = self.view.index;
        // The server has shown the entry, so without a proof it only cannot prove it now.
        let text = fetch::text(routes::entry_proof(index)).await;
        let text = text.map_err(|_| NotFetched::Unreachable)?;
        let proof = TlogProof::parse(text.as_bytes());
        let proof = proof.map_err(|error| Fault::new("inclusion", error))?;
        let checkpoint = proof.checkpoint.text().parse::<Checkpoint>();
        let checkpoint = checkpoint.map_err(|error| Fault::new("certificate", error))?;
        if proof.index != index {
            let words = format!("the proof is of entry {}", proof.index);
            return Err(Fault::new("inclusion", words).into());
        }
        let leaf = leaf_hash(&self.view.entry);
        let root = root_by_path(leaf, index, checkpoint.size, &proof.path);
        let root = root.map_err(|error| Fault::new("inclusion", error))?;
        if root != checkpoint.root {
            let words = format!("the path leads to {root}, not to {}", checkpoint.root);
            return Err(Fault::new("inclusion", words).into());
        }
        let path = proof.path.clone();
        self.proof = Some(proof);
        Ok(EntryStep::Path {
            path,
            size: checkpoint.size,
        })
    }

    fn proof(&self) -> Result<(&TlogProof, QuorumPolicy), CheckError> {
        let proof = self.proof.as_ref().ok_or_else(no_proof)?;
        let checkpoint = proof.checkpoint.text().parse::<Checkpoint>();
        let checkpoint = checkpoint.map_err(|error| Fault::new("certificate", error))?;
        let policy = certifier(&self.kept, checkpoint.size).map_err(check_error)?;
        Ok((proof, policy))
    }

    fn log(&self) -> Result<EntryStep, CheckError> {
        let (proof, policy) = self.proof()?;
        let checkpoint = policy.checkpoint(&proof.checkpoint);
        checkpoint.map_err(|error| Fault::new("certificate", error))?;
        Ok(EntryStep::Log)
    }

    fn quorum(&self) -> Result<EntryStep, CheckError> {
        let (proof, policy) = self.proof()?;
        let certified = policy.certify(&proof.checkpoint);
        let certified = certified.map_err(|error| Fault::new("certificate", error))?;
        let names = certified.cosigned.into_iter().map(|one| one.witness);
        Ok(EntryStep::Quorum {
            names: names.collect(),
            threshold: policy.threshold(),
        })
    }

    /// The proof's checkpoint may be older than the stored head, if its storage node is behind. So
    /// the newest head must extend both.
    async fn growth(&mut self) -> Result<EntryStep, CheckError> {
        let proof = self.proof.as_ref().ok_or_else(no_proof)?;
        let certificate = proof.checkpoint.to_string();
        let (_, kept) = head::read_head(Some(self.kept.clone())).await?;
        let kept = head::compare(Some(kept), &certificate).await?;
        let size = kept.checkpoint().map_or(0, |(_, newest)| newest.size);
        self.keeps = Some(kept);
        Ok(EntryStep::Growth {
            size,
            before: self.before,
        })
    }
}

/// Error of a step that lacks the result of an earlier one.
fn no_proof() -> CheckError {
    Fault::new("inclusion", "there is no proof of it").into()
}
