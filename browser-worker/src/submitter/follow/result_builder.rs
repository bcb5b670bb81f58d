//! Reduces the verified outputs of the open job to its result.

use super::OpenJob;
use super::followed_job::FollowedJob;
use super::updates::{tell, tell_with};
use crate::submitter::api::{Api, cached_module};
use crate::submitter::chunks;
use crate::submitter::guest::Runner;
use crate::submitter::pieces::{Piece, joined};
use crate::submitter::posted_files::PostedFiles;
use crate::submitter::reduce::SandboxReducer;
use crate::submitter::table::ResultRows;
use crate::submitter::zip::OutputFiles;
use page_protocol::submit::{JobReader, PageError, ResultState};
use shared::ids::Digest;
use shared::job::sweep::TextParameters;
use shared::program::notes::column_names;
use shared::submitter::equal_runs::EqualRuns;
use shared::submitter::job_results::incomplete;
use shared::submitter::output_tree::{Destination, StoredOutput, label_text, lay_out};
use shared::submitter::rows::{Layout, Rows};
use std::cell::OnceCell;
use std::rc::Rc;
use std::sync::Arc;
use submitter::following::Polling;

const TABLE: &str = "text/tab-separated-values";

pub(super) struct ResultBuilder<'a> {
    pub(super) api: &'a Rc<Api>,
    pub(super) polling: &'a Polling,
    pub(super) open: &'a OpenJob,
}

impl ResultBuilder<'_> {
    /// Reduces what has arrived. With `is_whole`, nothing more will come, and the page gets the
    /// result. With `is_partial` it gets one even if outputs are missing.
    pub(super) async fn fold(
        &self,
        known: &mut FollowedJob,
        is_whole: bool,
        is_partial: bool,
    ) -> Result<(), PageError> {
        if known.collection.is_sweep() {
            describe_sweep(known);
        } else if known.reduction.lacks_reducer() && known.collection.checked().good > 0 {
            if !self.may_reduce(known) {
                return Ok(());
            }
            let reducer = self.reducer(known).await?;
            known.reduction.set_reducer(reducer);
        }
        known.reduction.advance(&mut known.collection).await?;
        if !is_whole {
            return Ok(());
        }
        let without = incomplete(known.collection.tasks());
        if let Some(without) = &without
            && (!is_partial || known.collection.checked().good == 0)
        {
            known.result = ResultState::Incomplete {
                missing: without.missing,
                first: without.first,
                why: without.why,
            };
            return Ok(());
        }
        let outputs = known.collection.outputs();
        self.offer_files(known, &outputs);
        known.result = ResultState::Folding;
        tell(self.open, known);
        let pieces = known.reduction.finish(&mut known.collection, true).await?;
        let missing = without.map_or(0, |without| without.missing);
        let sweep = known.collection.is_sweep().then_some(outputs);
        self.show(known, &pieces, sweep, (missing, 0)).await
    }

    /// Gives the page the result that consists of these pieces. `sweep` has the outputs of which
    /// they are the table.
    pub(super) async fn show(
        &self,
        known: &mut FollowedJob,
        pieces: &[Piece],
        sweep: Option<Vec<StoredOutput<Piece>>>,
        (missing, unvoted): (u32, u32),
    ) -> Result<(), PageError> {
        let result = joined(known.reduction.joining(), pieces)?;
        let bytes = chunks::len(&result);
        let whole = chunks::whole(&result, bytes).await?;
        let layout = match column_names(&known.columns, "en") {
            _ if sweep.is_some() => Layout::Sweep,
            _ if known.has_header => Layout::HeaderLine,
            [] => Layout::Unknown,
            names => Layout::Named(names.to_vec()),
        };
        let is_table = known.media_type == TABLE
            || (known.media_type == "text/plain" && Rows::is_table(&whole));
        known.result = ResultState::Ready {
            bytes,
            sha256: Digest::of(&whole),
            missing,
            unvoted,
            is_table,
        };
        let texts = TextParameters::of_job(known.collection.job().job());
        let rows = ResultRows::new(result.clone(), layout, known.chart, sweep, texts);
        self.open.set_rows(rows);
        tell_with(self.open, known, &result);
        Ok(())
    }

    /// Lists the files of the zip, and compares the runs of a sweep.
    pub(super) fn offer_files(&self, known: &mut FollowedJob, outputs: &[StoredOutput<Piece>]) {
        let job = known.collection.job().job();
        if job.files {
            let files = lay_out(outputs, job.task_count, Destination::Zip);
            known.equal_runs = EqualRuns::among(outputs, &job.args);
            known.output_files = files.len();
            known.has_written_files = outputs.iter().any(|output| !output.files.is_empty());
            let labels = outputs
                .iter()
                .map(|output| (output.task, label_text(&output.label)));
            self.open.labels.replace(labels.collect());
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

    /// Fetches the module and the common file.
    pub(super) async fn reducer(&self, known: &FollowedJob) -> Result<SandboxReducer, PageError> {
        let verified = Arc::clone(known.collection.job());
        let job = verified.job();
        let module = cached_module(self.api, job.module_sha256).await?;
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
        Ok(SandboxReducer {
            runner,
            posted,
            with_all_files: OnceCell::new(),
            success: known.collection.success().clone(),
            stop: self.open.stop.clone(),
        })
    }
}

/// The result of a sweep is its table, whatever the program writes.
pub(super) fn describe_sweep(known: &mut FollowedJob) {
    TABLE.clone_into(&mut known.media_type);
    known.columns.clear();
    (known.has_header, known.chart) = (true, None);
}
