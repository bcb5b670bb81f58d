//! Runs the open job's missing tasks in this browser, for a submitter who has no volunteers. Their
//! outputs stay here: nobody votes on them, and the coordinator never gets them.

use super::followed_job::FollowedJob;
use super::result_builder::{ResultBuilder, describe_sweep};
use super::updates::tell;
use crate::submitter::guest::Runner;
use crate::submitter::pieces::Piece;
use page_protocol::submit::{ErrorCode, FromSubmitter, PageError, RequestKind, ResultState};
use shared::job::Input;
use shared::job::leaf::{Leaf, decode_chunk_list, range_line};
use shared::job::sweep::{TableFormat, TextParameters};
use shared::submitter::output_tree::StoredOutput;
use shared::submitter::verified_job::VerifiedJob;
use std::collections::BTreeMap;
use std::sync::Arc;
use submitter::collection::store_output;
use submitter::reduction::sweep_table;

impl ResultBuilder<'_> {
    /// Gives the page a whole result, or says why there is none. The job itself goes on.
    pub(super) async fn compute_here(&self, known: &mut FollowedJob) {
        if let Err(error) = self.try_here(known).await {
            (known.result, known.good_at_standstill) = (ResultState::Waiting, 0);
            if error.code != ErrorCode::Stopped {
                let what = RequestKind::Try;
                self.open.post(&FromSubmitter::Failed { what, error });
            }
            // The reduce stage of the volunteers' outputs has the same flag.
            if !self.open.is_closed() {
                self.open.stop.clear();
            }
        }
    }

    async fn try_here(&self, known: &mut FollowedJob) -> Result<(), PageError> {
        let voted = known.collection.checked().good;
        if voted == known.jobs.view.task_count {
            return Ok(()); // the volunteers were faster
        }
        known.result = ResultState::Computing { done: voted };
        tell(self.open, known);
        let reducer = self.reducer(known).await?;
        let mut runner = reducer.runner.clone();
        if let Some(posted) = &reducer.posted {
            runner.files = Some(posted.all(&self.open.stop).await?);
        }
        let outputs = self.all_outputs(known, &runner).await?;
        let files = outputs.clone();
        known.result = ResultState::Folding;
        tell(self.open, known);
        let is_sweep = outputs
            .first()
            .is_some_and(|output| !output.label.parameters.is_empty());
        let pieces = if is_sweep {
            describe_sweep(known);
            let texts = TextParameters::of_job(known.collection.job().job());
            vec![sweep_table(known.collection.host(), outputs, texts, TableFormat::Tsv).await?]
        } else {
            if known.reduction.lacks_reducer() {
                known.reduction.set_reducer(reducer);
            }
            let pieces = outputs.into_iter().map(|output| output.stdout).collect();
            known
                .reduction
                .reduce_all(known.collection.host(), pieces)
                .await?
        };
        // Only beside the result, which says that nobody has voted.
        self.offer_files(known, &files);
        let unvoted = known.jobs.view.task_count.saturating_sub(voted);
        self.show(known, &pieces, is_sweep.then_some(files), (0, unvoted))
            .await
    }

    /// The output of every task: the verified one, or else that of a run here.
    async fn all_outputs(
        &self,
        known: &mut FollowedJob,
        runner: &Runner,
    ) -> Result<Vec<StoredOutput<Piece>>, PageError> {
        let verified = Arc::clone(known.collection.job());
        let job = verified.job();
        let outputs = known.collection.outputs().into_iter();
        let mut outputs: BTreeMap<u32, _> = outputs.map(|output| (output.task, output)).collect();
        for (task, leaf) in (0..).zip(leaves(&verified)?) {
            if outputs.contains_key(&task) {
                continue;
            }
            let input = match leaf {
                Leaf::Chunk { sha256, len } => {
                    self.api.blob(verified.id(), sha256, len).await?.to_vec()
                }
                Leaf::Range { start, end } => range_line(start, end).into_bytes(),
                Leaf::Subset { .. } => return Err(no_inputs()),
            };
            let run = runner
                .run_task(job, task, &input, &job.limits, &self.open.stop)
                .await?;
            if !known.collection.success().accept(&run.outcome) {
                let detail = format!("task {task}: {}\n{}", run.outcome.words(), run.stderr);
                return Err(PageError::new(ErrorCode::Guest, detail));
            }
            let (host, sha256) = (known.collection.host(), run.outcome.output_sha256);
            outputs.insert(
                task,
                store_output(host, job.files, task, &run.output.to_vec(), sha256)?,
            );
            let done = u32::try_from(outputs.len()).unwrap_or(u32::MAX);
            known.result = ResultState::Computing { done };
            tell(self.open, known);
        }
        Ok(outputs.into_values().collect())
    }
}

fn leaves(job: &VerifiedJob) -> Result<Vec<Leaf>, PageError> {
    match job.job().input {
        Input::Range(range) => Ok(range.leaves().collect()),
        Input::Chunks | Input::Source { .. } if !job.lacks_list() => {
            decode_chunk_list(&job.leaf_list()).map_err(|_| no_inputs())
        }
        _ => Err(no_inputs()),
    }
}

fn no_inputs() -> PageError {
    PageError::new(
        ErrorCode::NotFound,
        "the inputs of this job cannot be read here",
    )
}
