//! Completes a result with the outputs of its corrections, each of which has a reader of its own.
//! Commands, exports and pages all merge them here, oldest first.

use super::sample::number;
use super::{Machine, Reader, Wait};
use crate::collection::Host;
use crate::error::ClientError;
use shared::api::jobs::JobView;
use shared::api::verdict::{Evidence, Verdict};
use shared::ids::{Digest, JobId};
use shared::job::correction::{self, CorrectionError};
use shared::job::results::TaskFate;
use std::collections::{BTreeMap, BTreeSet};
use submitter_core::output_tree::StoredOutput;

#[derive(Debug, thiserror::Error)]
pub enum MergeError {
    #[error("job {correction} is no correction of job {original}: {why}")]
    Mismatch {
        correction: JobId,
        original: JobId,
        why: CorrectionError,
    },
    #[error(transparent)]
    Client(#[from] ClientError),
}

/// What a correction means for the result of the original job.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Correction {
    pub job_id: JobId,
    /// Its program as `name@version`, as the server names it.
    pub program: String,
    /// The original job's tasks whose output it has computed.
    pub tasks: Vec<u32>,
    /// The original job's tasks that it runs, and that have no output from any job.
    pub lacking: Vec<u32>,
    pub verdict: Verdict,
    /// A hash of its outputs.
    pub outputs_root: Digest,
}

#[derive(Debug, Default)]
pub(super) struct Corrections {
    merged: Vec<Correction>,
    /// The evidence on the original job alone.
    own: Evidence,
}

impl Correction {
    /// Whether the original's result depends on it: for outputs, or for the lack of some.
    fn matters(&self) -> bool {
        !self.tasks.is_empty() || (!self.lacking.is_empty() && self.verdict.is_doubted())
    }

    /// Whether the result lacks outputs because results of this correction were declared void.
    pub const fn has_void(&self) -> bool {
        self.verdict.evidence.void > 0 && !self.lacking.is_empty()
    }
}

impl Corrections {
    pub(super) const fn own_evidence(&self) -> &Evidence {
        &self.own
    }
}

impl<H: Host, M: Machine> Reader<H, M> {
    /// The merged corrections on which the result depends, oldest first.
    pub fn corrections(&self) -> impl Iterator<Item = &Correction> {
        self.corrections.merged.iter().filter(|one| one.matters())
    }

    /// The correction that has computed the output of a task.
    pub fn correction_of(&self, task: u32) -> Option<&Correction> {
        self.corrections()
            .find(|one| one.tasks.binary_search(&task).is_ok())
    }

    /// `false` again after the reader has [restarted](super::Stage::Restarted).
    pub const fn has_merged_corrections(&self) -> bool {
        !self.corrections.merged.is_empty()
    }

    /// Whether the correction that a server describes with `view` may give outputs, or explain why
    /// it gives none.
    pub fn is_worth_reading(&self, view: &JobView) -> bool {
        let is_awaited = self.options.wait != Wait::No && !view.state.has_ended();
        let has_results = view.tasks.stored + view.tasks.failed > 0;
        !view.outputs_expired && (is_awaited || has_results || view.verdict().is_doubted())
    }

    /// Gives each task without an output the correction's output for the same input, if the
    /// correction's reader hands out its outputs. The verdict then covers both jobs.
    pub async fn merge_correction(
        &mut self,
        correction: &mut Self,
        program: String,
    ) -> Result<(), MergeError> {
        let outputs = correction.outputs().map(|outputs| outputs.tasks());
        let original = self.collection.job();
        let job = correction.collection.job();
        correction::check(job.job(), original.job()).map_err(|why| MergeError::Mismatch {
            correction: job.id(),
            original: original.id(),
            why,
        })?;

        let tasks = 0..job.job().task_count;
        let inputs: BTreeSet<Digest> = tasks.filter_map(|task| job.input_sha256(task)).collect();
        let by_input: BTreeMap<Digest, StoredOutput<H::Piece>> = outputs
            .into_iter()
            .flatten()
            .filter_map(|output| Some((job.input_sha256(output.task)?, output)))
            .collect();
        let missing = self.collection.missing().into_iter();
        let missing: Vec<(u32, Digest)> = missing
            .filter_map(|task| Some((task, original.input_sha256(task)?)))
            .collect();
        let mut merged = Correction {
            job_id: job.id(),
            program,
            tasks: Vec::new(),
            lacking: Vec::new(),
            verdict: correction.verdict.clone(),
            outputs_root: correction.outputs_root(),
        };

        let mut copies = Vec::new();
        for (task, input) in missing {
            if let Some(output) = by_input.get(&input) {
                let copying =
                    copy_output(output, correction.collection.host(), self.collection.host());
                copies.push(StoredOutput {
                    task,
                    ..copying.await?
                });
                merged.tasks.push(task);
            } else if inputs.contains(&input) {
                merged.lacking.push(task);
            }
        }

        self.collection.add_corrected(copies);
        self.corrections.merged.push(merged);
        self.rejudge_corrections();
        Ok(())
    }

    /// Takes back all merged corrections, because one of them has changed.
    pub fn forget_corrections(&mut self) {
        self.collection.forget_corrected();
        self.corrections.merged.clear();
        self.judge();
    }

    /// Takes back [`allow_partial`](Self::allow_partial), once the corrections are merged.
    pub fn require_whole(&mut self) {
        self.options.is_partial = false;
        self.corrections.own.is_partial = false;
        self.rejudge_corrections();
    }

    /// Sets the verdict from the evidence on the job itself, in which `results` counts the outputs
    /// of corrections too.
    pub(super) fn set_verdict(&mut self, mut own: Evidence) {
        let corrected = self.corrections.merged.iter().flat_map(|one| &one.tasks);
        let undecided = corrected.filter(|task| self.collection.outcome_of(**task).is_none());
        own.results = own.results.saturating_sub(number(undecided.count()));
        self.corrections.own = own;
        self.rejudge_corrections();
    }

    fn rejudge_corrections(&mut self) {
        let fates = self.collection.tasks();
        for correction in &mut self.corrections.merged {
            let has_output =
                |task: &u32| matches!(fates.get(*task as usize), Some(TaskFate::Ok(_)));
            correction.lacking.retain(|task| !has_output(task));
        }

        let mut evidence = self.corrections.own.clone();
        // A void result does no harm once another job has given its task an output.
        if self.has_merged_corrections() {
            evidence.void = evidence.void.min(self.collection.open());
        }
        for correction in self.corrections() {
            let mut added = correction.verdict.evidence.clone();
            added.void = added.void.min(number(correction.lacking.len()));
            evidence.add_correction(&added);
        }
        self.verdict = Verdict::of(evidence);
    }
}

async fn copy_output<H: Host>(
    output: &StoredOutput<H::Piece>,
    from: &H,
    to: &mut H,
) -> Result<StoredOutput<H::Piece>, ClientError> {
    let mut copy = output.clone();
    let files = copy.files.iter_mut().map(|(_, piece)| piece);
    for piece in std::iter::once(&mut copy.stdout).chain(files) {
        let bytes = from.load(piece).await?;
        *piece = to.store(&bytes, Digest::of(&bytes))?;
    }
    Ok(copy)
}
