//! Reduces the verified outputs of the open job to its result.

use super::OpenJob;
use super::followed_job::FollowedJob;
use super::updates::{tell, tell_with};
use crate::submitter::api::Api;
use crate::submitter::chunks;
use crate::submitter::guest::Runner;
use crate::submitter::pieces::joined;
use crate::submitter::posted_files::PostedFiles;
use crate::submitter::reduce::SandboxReducer;
use crate::submitter::table::ResultRows;
use crate::submitter::zip::OutputFiles;
use shared::ids::Digest;
use shared::page::submit::{JobReader, PageError, ResultState};
use shared::submitter::job_results::incomplete;
use shared::submitter::output_tree::lay_out;
use std::cell::OnceCell;
use std::rc::Rc;
use std::sync::Arc;
use submitter::following::Polling;

pub(super) struct ResultBuilder<'a> {
    pub(super) api: &'a Rc<Api>,
    pub(super) polling: &'a Polling,
    pub(super) open: &'a OpenJob,
}

impl ResultBuilder<'_> {
    /// Reduces what has arrived. With `is_whole`, nothing more will come, and the page gets the
    /// result.
    pub(super) async fn fold(
        &self,
        known: &mut FollowedJob,
        is_whole: bool,
    ) -> Result<(), PageError> {
        if known.collection.is_sweep() {
            // The result is the table of the sweep, whatever the program writes.
            "text/tab-separated-values".clone_into(&mut known.media_type);
            known.columns.clear();
            (known.has_header, known.chart) = (true, None);
        } else if known.reduction.lacks_reducer() && known.collection.checked().good > 0 {
            if !self.may_reduce(known) {
                return Ok(());
            }
            self.get_ready(known).await?;
        }
        known.reduction.advance(&mut known.collection).await?;
        if !is_whole {
            return Ok(());
        }
        let without = incomplete(known.collection.tasks());
        if let Some(without) = &without
            && (!self.open.is_partial_wanted.get() || known.collection.checked().good == 0)
        {
            known.result = ResultState::Incomplete {
                missing: without.missing,
                first: without.first,
                why: without.why,
            };
            return Ok(());
        }
        self.offer_files(known);
        known.result = ResultState::Folding;
        tell(self.open, known);
        let pieces = known.reduction.finish(&mut known.collection, true).await?;
        let result = joined(known.reduction.joining(), &pieces)?;
        let bytes = chunks::len(&result);
        known.result = ResultState::Ready {
            bytes,
            sha256: Digest::of(&chunks::whole(&result, bytes).await?),
            missing: without.map_or(0, |without| without.missing),
        };
        let rows = ResultRows::new(result.clone(), known.has_header, known.chart);
        self.open.set_rows(rows);
        tell_with(self.open, known, &result);
        Ok(())
    }

    /// Lists the files of the zip.
    fn offer_files(&self, known: &mut FollowedJob) {
        let collection = &known.collection;
        let job = collection.job().job();
        if job.files {
            let files = lay_out(&collection.outputs(), job.task_count);
            known.output_files = files.len();
            let joining = known.reduction.joining();
            self.open
                .files
                .replace(Some(Rc::new(OutputFiles { files, joining })));
        }
    }

    /// Whether this reader gets everything that the reduce stage reads. The common file is an
    /// input, which not everybody gets who may read the outputs.
    fn may_reduce(&self, known: &FollowedJob) -> bool {
        let common = known.collection.job().job().common_sha256;
        common.is_none() || known.reader != JobReader::Anyone || self.polling.shows_result()
    }

    /// Fetches the module and the common file for the reduce stage.
    async fn get_ready(&self, known: &mut FollowedJob) -> Result<(), PageError> {
        let verified = Arc::clone(known.collection.job());
        let job = verified.job();
        let module = self.api.module_of(job.module_sha256).await?;
        let common = if job.files || job.common_sha256.is_none() {
            None
        } else {
            let max = self.api.status().limits.chunk_bytes;
            let blob = self.api.blob(verified.id(), job.common_sha256, max);
            Some(blob.await?.to_vec())
        };
        let mut runner = Runner::of_job(job, &module, common).await?;
        let mut posted = None;
        if job.files {
            let files =
                PostedFiles::open(Rc::clone(self.api), verified.id(), job.common_sha256).await?;
            runner.files = Some(files.common(&self.open.stop).await?);
            posted = Some(files);
        }
        known.reduction.set_reducer(SandboxReducer {
            runner,
            posted,
            with_all_files: OnceCell::new(),
            success: known.collection.success().clone(),
            stop: self.open.stop.clone(),
        });
        Ok(())
    }
}
