//! Completes a result with the outputs of a correction, which a reader of its own has checked.

use super::{Machine, Outputs, Reader};
use crate::collection::Host;
use crate::error::ClientError;
use shared::api::verdict::Verdict;
use shared::ids::Digest;
use shared::submitter::correction::{self, CorrectionError};
use shared::submitter::output_tree::StoredOutput;
use std::collections::BTreeMap;

#[derive(Debug, thiserror::Error)]
pub enum MergeError {
    #[error(transparent)]
    Mismatch(#[from] CorrectionError),
    #[error(transparent)]
    Client(#[from] ClientError),
}

impl<H: Host, M: Machine> Reader<H, M> {
    /// Gives each task without an output the correction's output for the same input, and returns
    /// these tasks. The verdict then covers both jobs. Call it after the last step.
    pub async fn merge_correction(
        &mut self,
        correction: &mut Outputs<'_, H>,
    ) -> Result<Vec<u32>, MergeError> {
        let (original, job) = (self.collection.job(), correction.collection().job());
        correction::check(job.job(), original.job())?;
        let outputs = correction.tasks().into_iter();
        let by_input: BTreeMap<Digest, StoredOutput<H::Piece>> = outputs
            .filter_map(|output| Some((job.input_sha256(output.task)?, output)))
            .collect();
        let missing = self.collection.missing().into_iter();
        let found: Vec<_> = missing
            .filter_map(|task| Some((task, by_input.get(&original.input_sha256(task)?)?)))
            .collect();

        let mut copies = Vec::with_capacity(found.len());
        for (task, output) in found {
            let (from, to) = (correction.host(), self.collection.host());
            let mut copy = StoredOutput {
                task,
                stdout: copy_piece(&output.stdout, from, to).await?,
                ..output.clone()
            };
            for (_, piece) in &mut copy.files {
                *piece = copy_piece(piece, from, to).await?;
            }
            copies.push(copy);
        }
        let tasks: Vec<u32> = copies.iter().map(|output| output.task).collect();
        if !tasks.is_empty() {
            self.collection.add_corrected(copies);
            let mut evidence = self.verdict.evidence.clone();
            evidence.add_correction(&correction.verdict().evidence);
            self.verdict = Verdict::of(evidence);
        }
        Ok(tasks)
    }

    /// Takes back [`allow_partial`](Self::allow_partial), once the corrections are merged.
    pub fn require_whole(&mut self) {
        self.options.is_partial = false;
        let mut evidence = self.verdict.evidence.clone();
        evidence.is_partial = false;
        self.verdict = Verdict::of(evidence);
    }
}

async fn copy_piece<H: Host>(
    piece: &H::Piece,
    from: &H,
    to: &mut H,
) -> Result<H::Piece, ClientError> {
    let bytes = from.load(piece).await?;
    to.store(&bytes, Digest::of(&bytes))
}
