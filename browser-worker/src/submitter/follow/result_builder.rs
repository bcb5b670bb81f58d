//! Reduces the verified outputs of the open job to its result.

use super::OpenJob;
use super::followed_job::FollowedJob;
use super::this_browser::ThisBrowser;
use super::updates::{tell, tell_with};
use crate::submitter::api::{Api, cached_module};
use crate::submitter::chunks;
use crate::submitter::guest::Runner;
use crate::submitter::pieces::{Outputs, Piece, joined};
use crate::submitter::posted_files::PostedFiles;
use crate::submitter::reduce::SandboxReducer;
use crate::submitter::table::{ResultRows, in_format};
use crate::submitter::zip::OutputFiles;
use page_protocol::call::Attachment;
use page_protocol::submit::{ErrorCode, JobReader, PageError, ResultState};
use shared::ids::Digest;
use shared::program::function::has_values;
use shared::program::notes::column_names;
use std::cell::OnceCell;
use std::rc::Rc;
use std::sync::Arc;
use submitter::following::Polling;
use submitter::reader::Outputs as CheckedOutputs;
use submitter::reader::Reader;
use submitter::reader::{Accept, Refusal, Stage};
use submitter_core::equal_runs::EqualRuns;
use submitter_core::output_tree::{Destination, StoredOutput, label_text, lay_out};
use submitter_core::rows::{Layout, Rows};
use submitter_core::sweep::TextParameters;
use submitter_core::values::{ValueColumns, ValueFormat};

const TABLE: &str = "text/tab-separated-values";

/// The outputs of which a result was made.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Basis {
    /// A hash of the outputs of the job and of its corrections.
    root: Digest,
    good: u32,
    has_ended: bool,
}

impl Basis {
    fn of(known: &FollowedJob) -> Self {
        let corrections = known.reader.corrections().map(|one| one.outputs_root);
        let roots = corrections.chain([known.reader.outputs_root()]);
        Self {
            root: Digest::of(&roots.flat_map(|root| root.0).collect::<Vec<u8>>()),
            good: known.collection().checked().good,
            has_ended: known.jobs().has_ended(),
        }
    }
}

pub(super) struct ResultBuilder<'a> {
    pub(super) api: &'a Rc<Api>,
    pub(super) polling: &'a Polling,
    pub(super) open: &'a OpenJob,
}

impl ResultBuilder<'_> {
    /// Makes the result, or what there is of it, unless the page has it already.
    pub(super) async fn update(&self, known: &mut FollowedJob) -> Result<(), PageError> {
        known.as_input = None;
        if matches!(known.result, ResultState::PartOf { .. }) {
            return Ok(());
        }
        match known.reader.stage() {
            Stage::Computing { done } => self.replace(known, ResultState::Computing { done }),
            Stage::Recomputing { done, count } => {
                self.replace(known, ResultState::Recomputing { done, count });
            }
            _ if self.is_current(known) => {}
            _ => self.rebuild(known).await?,
        }
        // The link to a later stage names one job, so doubt about a correction would not follow it.
        if known.reader.stage() == Stage::Settled
            && known.reader.corrections().next().is_none()
            && matches!(known.result, ResultState::Ready { missing: 0, .. })
        {
            known.as_input = Some(known.reader.as_earlier_result());
        }
        Ok(())
    }

    /// Takes back a result that has come into doubt. This needs no answer from the server.
    pub(super) fn withhold_if_wrong(&self, known: &mut FollowedJob) {
        let reader = &known.reader;
        if known.basis.is_some() && !reader.options().accept.takes(reader.verdict()) {
            self.replace(known, ResultState::Withheld);
        }
    }

    /// Drops the result, and shows `state` instead.
    fn replace(&self, known: &mut FollowedJob, state: ResultState) {
        (known.result, known.basis, known.as_input) = (state, None, None);
        (known.output_files, known.has_written_files) = (0, false);
        known.equal_runs = None;
        self.open.forget_result();
    }

    /// Whether the result that was last made still stands.
    fn is_current(&self, known: &mut FollowedJob) -> bool {
        self.withhold_if_wrong(known);
        let is_asked_again = self.open.is_fold_wanted.take();
        let Some(basis) = known.basis.filter(|_| !is_asked_again) else {
            return false;
        };
        let is_so_far = matches!(known.result, ResultState::Ready { missing: 1.., .. })
            && !known.jobs().view.state.has_ended()
            && !basis.has_ended;
        if is_so_far && known.reader.stage() != Stage::Settled {
            // It stays while the job moves, until the next standstill.
            return basis.good == known.collection().checked().good || !self.is_due(known);
        }
        let now = Basis::of(known);
        // The end of the job changes nothing about a whole result.
        let is_whole = now.good == known.jobs().view.task_count;
        now == basis || (is_whole && (now.root, now.good) == (basis.root, basis.good))
    }

    /// Whether it is time for a result: nothing more will come, or not for now.
    fn is_due(&self, known: &FollowedJob) -> bool {
        let is_on_ledger = known.collection().used().open() == 0;
        let is_wanted = self.open.is_partial_wanted.get() || self.stands_still(known);
        known.reader.stage() == Stage::Settled
            || (is_on_ledger && is_wanted && !known.jobs().has_ended())
    }

    /// Whether the job stands still, so that the page shows its result so far. A picture shows
    /// that by itself.
    fn stands_still(&self, known: &FollowedJob) -> bool {
        let waiting = self
            .polling
            .progress()
            .and_then(|progress| progress.waiting);
        known.reader.stage() != Stage::Settled
            && known.picture.is_none()
            && known.collection().checked().good > 0
            && waiting.is_some_and(|reason| reason.is_standstill())
    }

    async fn rebuild(&self, known: &mut FollowedJob) -> Result<(), PageError> {
        if known.result != ResultState::Withheld {
            self.replace(known, ResultState::Waiting);
        }
        let error = match Box::pin(self.fold(known)).await {
            Ok(()) => return Ok(()),
            Err(error) if error.is_temporary() || error.code == ErrorCode::Tampered => {
                return Err(error);
            }
            Err(error) => error,
        };
        // Nobody has asked for a partial result, and the program may need all outputs.
        known.result = if self.stands_still(known) && !self.open.is_partial_wanted.get() {
            ResultState::Waiting
        } else {
            ResultState::Failed(error)
        };
        known.basis = Some(Basis::of(known));
        Ok(())
    }

    /// Reduces what has arrived. The page gets the result if that is due.
    async fn fold(&self, known: &mut FollowedJob) -> Result<(), PageError> {
        let good = known.collection().checked().good;
        if known.collection().is_sweep() {
            describe_sweep(known);
        } else if known.reduction.lacks_reducer() && good > 0 {
            if !self.may_reduce(known) {
                return Ok(());
            }
            let reducer = self.reducer(known).await?;
            known.reduction.set_reducer(reducer);
        }
        known.reader.fold(&mut known.reduction).await?;
        if !self.is_due(known) {
            known.result = ResultState::Waiting;
            return Ok(());
        }
        let is_partial = self.open.is_partial_wanted.get() || self.stands_still(known);
        let without = known.collection().incomplete();
        let missing = without.as_ref().map_or(0, |without| without.missing);
        if let Some(without) = without.filter(|_| !is_partial || good == 0) {
            known.result = ResultState::Incomplete {
                missing,
                first: without.first,
                why: without.why,
            };
            known.basis = Some(Basis::of(known));
            self.report_failure_here(known);
            return Ok(());
        }
        let tasks = match checked_outputs(&mut known.reader) {
            Ok(outputs) => outputs.tasks(),
            Err(refusal) => {
                known.result = match refusal {
                    Refusal::Wrong => ResultState::Withheld,
                    Refusal::Unchecked => ResultState::Waiting,
                };
                return Ok(());
            }
        };
        self.offer_files(known, &tasks);
        if known.reader.options().accept == Accept::Nothing
            && let Some(equal) = known.equal_runs.take_if(|equal| equal.is_doubt())
        {
            self.replace(known, ResultState::Withheld);
            known.equal_runs = Some(equal);
            return Ok(());
        }
        known.result = ResultState::Folding;
        tell(self.open, known);
        let Ok(mut outputs) = checked_outputs(&mut known.reader) else {
            return Ok(());
        };
        let pieces = outputs.reduce(&known.reduction, true).await?;
        known.basis = Some(Basis::of(known));
        let sweep = known.collection().is_sweep().then_some(tasks);
        self.show(known, &pieces, sweep, missing).await
    }

    /// Shows what the guest wrote, if it has failed in this browser.
    fn report_failure_here(&self, known: &FollowedJob) {
        if let Some((task, stderr)) = known.reader.failure_here()
            && let Some(outcome) = known.collection().outcome_of(task)
        {
            let detail = format!("task {task}: {}\n{stderr}", outcome.words());
            let error = PageError::new(ErrorCode::Guest, detail);
            self.open.computing_error.replace(Some(error));
        }
    }

    /// Gives the page the result that consists of these pieces. `sweep` has the outputs of which
    /// they are the table.
    async fn show(
        &self,
        known: &mut FollowedJob,
        pieces: &[Piece],
        sweep: Option<Vec<StoredOutput<Piece>>>,
        missing: u32,
    ) -> Result<(), PageError> {
        let result = joined(known.reduction.joining(), pieces)?;
        let exact = chunks::whole(&result, chunks::len(&result)).await?;
        let (job, is_sweep) = (known.collection().job().job(), sweep.is_some());
        let layout = match column_names(&known.columns, "en") {
            _ if has_values(&job.args) => Layout::FunctionValues { is_sweep },
            _ if is_sweep => Layout::Sweep,
            _ if known.has_header => Layout::HeaderLine,
            [] => Layout::Unknown,
            names => Layout::Named(names.to_vec()),
        };
        // Values are shown as the command line prints them.
        let (is_table, whole, shown) = if let Layout::FunctionValues { .. } = layout {
            let text = in_format(ValueFormat::usual(is_sweep), &exact)?;
            let shown = chunks::blob_of(&text)?;
            (
                ValueColumns::of(&String::from_utf8_lossy(&exact)).are_rows(),
                text,
                shown,
            )
        } else {
            let is_table = known.media_type == TABLE
                || (known.media_type == "text/plain" && Rows::is_table(&exact));
            (is_table, exact, result.clone())
        };
        let bytes = chunks::len(&shown);
        known.result = ResultState::Ready {
            bytes,
            sha256: Digest::of(&whole),
            missing,
            is_table,
        };
        let texts = TextParameters::of_job(known.collection().job().job());
        let rows = ResultRows::new(result, layout, known.chart, sweep, texts);
        self.open.set_rows(rows);
        tell_with(self.open, known, Some(Attachment(shown)));
        Ok(())
    }

    /// Lists the files of the zip, and compares the runs of a sweep.
    fn offer_files(&self, known: &mut FollowedJob, outputs: &[StoredOutput<Piece>]) {
        let job = known.collection().job().job();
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
        let common = known.collection().job().job().common_sha256;
        common.is_none() || known.rights.reader != JobReader::Anyone || self.polling.shows_result()
    }

    /// Fetches the module and the common file.
    async fn reducer(&self, known: &FollowedJob) -> Result<SandboxReducer, PageError> {
        let verified = Arc::clone(known.collection().job());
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
            success: known.collection().success().clone(),
            stop: self.open.stop.clone(),
        })
    }
}

/// The outputs of the whole job, or those so far of a job that goes on.
fn checked_outputs(
    reader: &mut Reader<Outputs, ThisBrowser>,
) -> Result<CheckedOutputs<'_, Outputs>, Refusal> {
    match reader.stage() {
        Stage::Settled => reader.outputs(),
        _ => reader.outputs_so_far(),
    }
}

/// The result of a sweep is its table, whatever the program writes.
fn describe_sweep(known: &mut FollowedJob) {
    TABLE.clone_into(&mut known.media_type);
    known.columns.clear();
    (known.has_header, known.chart) = (true, None);
}
