//! The only way from a reader to the outputs of its job.

use super::{Accept, Machine, Reader, SavedFindings, Stage};
use crate::collection::{Collection, Host};
use crate::reduction::{ReduceError, Reducer, Reduction};
use shared::api::jobs::{EarlierResult, outputs_root};
use shared::api::verdict::{InputState, Verdict};
use shared::ids::Digest;
use shared::ledger::bundle::ProofBundle;
use std::collections::BTreeSet;
use submitter_core::output_tree::StoredOutput;

/// Why a reader hands out no outputs.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum Refusal {
    /// The reader's verdict says why.
    #[error("the result is in doubt, or known to be wrong")]
    Wrong,
    #[error("the result is not checked yet")]
    Unchecked,
}

/// Outputs that a reader has checked, and that its user accepts.
#[derive(Debug)]
pub struct Outputs<'a, H: Host> {
    collection: &'a mut Collection<H>,
    verdict: &'a Verdict,
    proof: Option<&'a ProofBundle>,
    findings: Option<SavedFindings>,
}

impl Accept {
    /// The choice of a command's user, with or without `--accept-doubt`.
    pub const fn of_flag(accepts_doubt: bool) -> Self {
        if accepts_doubt {
            Self::Doubt
        } else {
            Self::Nothing
        }
    }

    /// Whether a user with this choice gets a result with this verdict.
    pub fn takes(self, verdict: &Verdict) -> bool {
        match self {
            Self::Nothing => !verdict.may_be_wrong(),
            Self::Doubt => verdict.evidence.differing == 0,
            Self::Anything => true,
        }
    }
}

impl<H: Host, M: Machine> Reader<H, M> {
    /// The outputs of the whole job, once the reader has [settled](Stage::Settled).
    pub fn outputs(&mut self) -> Result<Outputs<'_, H>, Refusal> {
        // A failing read may have skipped the ledger. Reducing its outputs fails too.
        let is_settled = self.stage == Stage::Settled;
        self.checked_outputs(is_settled)
    }

    /// The outputs so far of a job that goes on, for a partial result. No sample is taken of them.
    pub fn outputs_so_far(&mut self) -> Result<Outputs<'_, H>, Refusal> {
        let is_on_ledger = self.collection.used().open() == 0;
        self.checked_outputs(is_on_ledger)
    }

    /// Whether the user gets the result as it is now.
    pub fn is_accepted(&self) -> bool {
        match self.options.accept {
            Accept::Doubt => self.findings.differing == self.findings.recalled,
            accept => accept.takes(&self.verdict),
        }
    }

    fn checked_outputs(&mut self, is_checked: bool) -> Result<Outputs<'_, H>, Refusal> {
        if !self.is_accepted() {
            return Err(Refusal::Wrong);
        }
        if !is_checked {
            return Err(Refusal::Unchecked);
        }
        Ok(Outputs {
            findings: self.saved_findings(),
            collection: &mut self.collection,
            verdict: &self.verdict,
            proof: self.proving.bundle.as_ref(),
        })
    }

    /// The tasks that a stream or a growing picture must not show, or not yet. `None` means all.
    pub fn withheld(&self) -> Option<BTreeSet<u32>> {
        if self.has_contradiction() {
            return None;
        }
        let mut withheld = self.collection.used().open_tasks();
        withheld.retain(|task| !self.may_release_early(*task));
        match self.options.accept {
            Accept::Nothing if self.verdict.evidence.input_state() != InputState::Sound => {
                return None;
            }
            Accept::Nothing if self.verdict.evidence.is_miscompiled => return None,
            Accept::Nothing => withheld.extend(&self.findings.in_doubt),
            Accept::Doubt => withheld.extend(&self.findings.differing - &self.findings.recalled),
            Accept::Anything => {}
        }
        // After a difference, the same volunteers' other results are no better.
        let has_lie = self.verdict.evidence.differing > 0 && !self.is_accepted();
        if has_lie || self.options.computes_here {
            withheld.extend(&self.findings.in_doubt);
        }
        withheld.retain(|task| !self.collection.is_computed_here(*task));
        Some(withheld)
    }

    /// The outputs of single tasks that are not [withheld](Self::withheld).
    pub fn released(&self) -> Vec<StoredOutput<H::Piece>> {
        let Some(withheld) = self.withheld() else {
            return Vec::new();
        };
        let mut outputs = self.collection.outputs();
        outputs.retain(|output| !withheld.contains(&output.task));
        outputs
    }

    /// Where the outputs are stored. It is of no use without their places.
    pub const fn host(&mut self) -> &mut H {
        self.collection.host()
    }

    /// Reduces groups of outputs ahead of time, if the program allows that. What they are reduced to
    /// stays inside `reduction`.
    pub async fn fold<R: Reducer<H>>(
        &mut self,
        reduction: &mut Reduction<H::Piece, R>,
    ) -> Result<(), ReduceError> {
        let folding = reduction.advance(&mut self.collection);
        self.runs.beside(folding).await
    }

    /// A hash of the outputs that count now.
    pub fn outputs_root(&self) -> Digest {
        self.root_without(&BTreeSet::new())
    }

    /// The link from a job whose input is this result.
    pub fn as_earlier_result(&self) -> EarlierResult {
        let records = self.runs.records();
        let review = &self.reviewing.review;
        // A few tasks of a sample would make the server look at every task for nothing.
        let evidence = &self.verdict.evidence;
        let is_all = evidence.recomputed + evidence.computed_here == evidence.results;
        let matters = |task: &u32| {
            let has_settled = review.in_doubt.contains(task) || !review.suspects.is_empty();
            is_all || has_settled || self.collection.is_computed_here(*task)
        };
        let run_here = records.outcomes.iter().filter(|(task, (_, outcome))| {
            self.collection.outcome_of(**task) == Some(*outcome)
                && !self.findings.in_doubt.contains(task)
        });
        let own: BTreeSet<u32> = run_here.map(|(task, _)| *task).filter(matters).collect();
        let root = self.root_without(&own);
        EarlierResult::new(self.collection.job().id(), root, own.into_iter())
    }

    fn root_without(&self, left_out: &BTreeSet<u32>) -> Digest {
        let tasks = 0..self.collection.job().job().task_count;
        let tasks = tasks.filter(|task| !left_out.contains(task));
        outputs_root(tasks.filter_map(|task| self.collection.outcome_of(task)))
    }

    /// Copies every result that is verified from now on to `recorder`.
    #[cfg(not(target_family = "wasm"))]
    pub(crate) fn copy_to(&mut self, recorder: Box<dyn crate::collection::Recorder>) {
        self.collection.copy_to(recorder);
    }
}

impl<H: Host> Outputs<'_, H> {
    pub const fn collection(&self) -> &Collection<H> {
        self.collection
    }

    pub const fn verdict(&self) -> &Verdict {
        self.verdict
    }

    /// What a copy of them must not forget.
    pub const fn findings(&self) -> Option<&SavedFindings> {
        self.findings.as_ref()
    }

    /// The bundle that proves them, if the reader was asked to keep it.
    pub const fn proof(&self) -> Option<&ProofBundle> {
        self.proof
    }

    /// The output of each task that has one, with its label and files.
    pub fn tasks(&self) -> Vec<StoredOutput<H::Piece>> {
        self.collection.outputs()
    }

    /// Where they are stored.
    pub const fn host(&mut self) -> &mut H {
        self.collection.host()
    }

    /// Reduces them to the pieces of the result. If a task has no output, this fails with
    /// [`ReduceError::Incomplete`], or leaves the task out if `partial` is set.
    pub async fn reduce<R: Reducer<H>>(
        &mut self,
        reduction: &Reduction<H::Piece, R>,
        partial: bool,
    ) -> Result<Vec<H::Piece>, ReduceError> {
        reduction.finish(self.collection, partial).await
    }
}
