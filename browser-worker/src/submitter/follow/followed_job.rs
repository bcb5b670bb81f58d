//! What is known and verified of the open job.

use super::OpenJob;
use super::logs::Logs;
use super::result_builder::Basis;
use super::rights::Rights;
use super::this_browser::ThisBrowser;
use crate::clock;
use crate::submitter::api::Api;
use crate::submitter::chunks;
use crate::submitter::draft;
use crate::submitter::pieces::{Outputs, Piece};
use crate::submitter::posted_files::common_file;
use crate::submitter::reduce::SandboxReducer;
use crate::submitter::result_error::ResultError;
use crate::submitter::version::name_of;
use page_protocol::submit::{ErrorCode, JobReader, PageError, ResultState};
use shared::api::jobs::{EarlierResult, JobView};
use shared::api::programs::ProgramView;
use shared::api::status::ServerLimits;
use shared::guest::exit_codes::{ExitCodes, SuccessCodes};
use shared::ids::{Digest, UnixMs};
use shared::job::Input;
use shared::program::function::runs_functions;
use shared::program::manifest::Manifest;
use shared::program::notes::{ChartNotes, ColumnNames, Notes};
use shared::program::picture::PictureShape;
use shared::submitter::equal_runs::EqualRuns;
use shared::submitter::folding::Piece as _;
use shared::submitter::folding::joining::Joining;
use shared::submitter::sample::{Recompute, order};
use shared::submitter::verified_job::{VerifiedJob, VerifyError};
use std::collections::BTreeMap;
use std::rc::Rc;
use std::sync::Arc;
use submitter::collection::{Collection, Publication};
use submitter::following::{FollowedJobs, Polling};
use submitter::reader::{Accept, Options, Reader, Wait};
use submitter::reduction::Reduction;
use submitter::transport::Transport as _;

/// How much of the first output the page gets, bytes.
const FIRST_BYTES: u64 = 1 << 10;

/// State of the open job.
pub(super) struct FollowedJob {
    pub(super) reader: Reader<Outputs, ThisBrowser>,
    pub(super) rights: Rights,
    /// The shared data that the tasks read, as `NAME@VERSION`.
    pub(super) source: Option<String>,
    pub(super) at_ms: UnixMs,
    pub(super) media_type: String,
    /// Title of the program by language.
    pub(super) program_titles: BTreeMap<String, String>,
    /// Names of the result's columns.
    pub(super) columns: ColumnNames,
    pub(super) has_header: bool,
    pub(super) chart: Option<ChartNotes>,
    /// The picture that the outputs are tiles of.
    pub(super) picture: Option<PictureShape>,
    /// Tasks whose rows the page has, with the hash of the output. A rerun may replace it.
    pub(super) parts_sent: BTreeMap<u32, Digest>,
    /// The coordinator's limits.
    pub(super) offered: ServerLimits,
    pub(super) reduction: Reduction<Piece, SandboxReducer>,
    pub(super) result: ResultState,
    /// The outputs of which the result was made, or could not be made.
    pub(super) basis: Option<Basis>,
    pub(super) as_input: Option<EarlierResult>,
    /// Number of files in the zip.
    pub(super) output_files: usize,
    pub(super) has_written_files: bool,
    pub(super) equal_runs: Option<EqualRuns>,
    pub(super) logs: Logs,
    /// The beginning of the first verified output that is not empty.
    pub(super) first_output: Vec<u8>,
    /// The beginning of its function, if it has one that this reader gets.
    pub(super) function: Option<String>,
}

impl FollowedJob {
    /// Loads a job. Checks its signature, its leaves and the hash of its program's manifest.
    pub(super) async fn load(
        api: &Rc<Api>,
        open: &OpenJob,
        polling: &Polling,
        view: JobView,
    ) -> Result<Self, ResultError> {
        let (chain, leaves) = (api.chain(), api.shown_leaves(&view).await?);
        let mut result = ResultState::Waiting;
        let job = match VerifiedJob::shown(chain, view.job_id, &view.job, leaves.as_deref()) {
            Err(VerifyError::Subset { parent }) => {
                let of = api.job(parent).await?;
                let of_leaves = api.shown_leaves(&of).await?;
                let of = VerifiedJob::shown(chain, parent, &of.job, of_leaves.as_deref())?;
                result = ResultState::PartOf { parent };
                of.subset(view.job_id, &view.job, &leaves.unwrap_or_default())?
            }
            met => met?,
        };
        let program = api.program(&view.program).await?;
        if Digest::of(&program.manifest) != job.job().manifest_sha256 {
            let detail = "rule manifest: the program's manifest is not the one that the job names";
            return Err(PageError::new(ErrorCode::Tampered, detail).into());
        }
        let manifest = Manifest::parse(&program.manifest)
            .map_err(|error| PageError::new(ErrorCode::Program, error.to_string()))?;
        // Without valid notes, only exit code 0 counts.
        let notes = program.notes.as_ref().and_then(|notes| {
            Notes::of_job(chain, job.job(), &manifest, &program.prog, notes).ok()
        });
        let Notes {
            success_exit_codes,
            columns,
            has_header,
            chart,
            picture,
            translations,
            ..
        } = notes.unwrap_or_default();
        let titles = translations.into_iter();
        let titles = titles.filter_map(|(language, texts)| Some((language, texts.title?)));
        let (success, publication) = success_codes(success_exit_codes, &program);
        let source = match job.job().input.source() {
            Some(id) => name_of(api, id).await,
            None => None,
        };
        let picture = picture.and_then(|notes| PictureShape::of(&notes, job.job()));
        let mut rights = Rights::of(api, job.job().submitter_key);
        if rights.check_listing(api, polling, &job).is_err() {
            // The first step checks it again, and then shows the broken rule with the job.
            rights = Rights::of(api, job.job().submitter_key);
        }
        let function = if runs_functions(&manifest) {
            function_of(api, &job).await
        } else {
            None
        };
        let joining = Joining::of_job(job.job(), &manifest);
        let mut collection = Collection::on(Outputs::default(), Arc::new(job));
        collection.accept(success);
        if let Some(publication) = publication {
            collection.set_publication(publication);
        }
        Ok(Self {
            reader: reader_of(api, open, &rights, collection, view).await?,
            rights,
            first_output: Vec::new(),
            source,
            at_ms: clock::now(),
            media_type: manifest.output.name().to_owned(),
            program_titles: titles.collect(),
            columns,
            has_header,
            chart,
            picture,
            parts_sent: BTreeMap::new(),
            offered: api.status().limits,
            reduction: Reduction::new(manifest.reduce, joining, None),
            basis: None,
            as_input: None,
            function,
            result,
            output_files: 0,
            has_written_files: false,
            equal_runs: None,
            logs: Logs::default(),
        })
    }

    pub(super) const fn collection(&self) -> &Collection<Outputs> {
        self.reader.collection()
    }

    /// The job and its reruns as the coordinator reports them.
    pub(super) const fn jobs(&self) -> &FollowedJobs {
        self.reader.jobs().expect("a page reads from a server")
    }

    /// Reads the beginning of the first output, once. Tiles are shown as a picture instead.
    pub(super) async fn read_first_output(&mut self) -> Result<(), PageError> {
        let is_wanted = self.rights.reader == JobReader::Owner && self.picture.is_none();
        if !is_wanted || !self.first_output.is_empty() {
            return Ok(());
        }
        let mut pieces = self
            .reader
            .released()
            .into_iter()
            .map(|output| output.stdout);
        if let Some(first) = pieces.find(|piece| piece.len_bytes() > 0) {
            self.first_output = chunks::slice(&first.to_blob()?, 0, FIRST_BYTES).await?;
        }
        Ok(())
    }
}

/// Begins to read the job, with the sample that its poster has chosen.
async fn reader_of(
    api: &Rc<Api>,
    open: &OpenJob,
    rights: &Rights,
    collection: Collection<Outputs>,
    view: JobView,
) -> Result<Reader<Outputs, ThisBrowser>, ResultError> {
    let verified = Arc::clone(collection.job());
    let job = verified.job();
    // Visitors of a public page have not asked to compute. A rerun is sampled with its parent.
    let is_wanted = rights.reader != JobReader::Anyone && verified.parent_tasks().is_empty();
    // Storage nodes never lead, and keep no inputs.
    let has_inputs = api.status().leading || matches!(job.input, Input::Range(_));
    let choice = if is_wanted && has_inputs && rights.may_read_inputs(&view, &verified) {
        let draft = draft::posted::draft(open.id).await;
        draft.and_then(|draft| draft.sample()).unwrap_or_default()
    } else {
        Recompute::Tasks(0)
    };
    let budget = choice.budget(job.task_count, open.posted.is_some());
    let secret = api.transport().random_bytes()?;
    let sampled = order(secret, job.task_count).take(budget.tasks as usize);
    let sampled = sampled.collect();
    let files = open.posted.as_ref().and_then(|posted| posted.files.clone());
    let machine = ThisBrowser::new(Rc::clone(api), verified, files, sampled);
    let options = Options {
        // The page goes on asking, so it shows a repair without waiting for it.
        wait: Wait::ForJob,
        accept: Accept::Nothing,
        budget,
        secret: Some(secret),
        named_tasks: Vec::new(),
        computes_here: false,
        is_partial: false,
        may_appeal: rights.reader == JobReader::Owner,
        keeps_proof: false,
    };
    let runs = open.own.runs.clone();
    Ok(Reader::new(collection, Some(view), machine, runs, options)?)
}

/// Exit codes that count as answers, and the publication that shows who may sign notes. It is
/// needed if the notes list such codes.
fn success_codes(listed: ExitCodes, program: &ProgramView) -> (SuccessCodes, Option<Publication>) {
    if listed.is_empty() {
        return (SuccessCodes::default(), None);
    }
    let publication = Publication {
        prog: program.prog.clone(),
        index: program.index,
    };
    (SuccessCodes::Listed(listed), Some(publication))
}

/// The beginning of the job's common file. Not every reader may have it.
async fn function_of(api: &Api, job: &VerifiedJob) -> Option<String> {
    const SHOWN_BYTES: usize = 32 * 1024;
    let mut bytes = common_file(api, job).await?;
    if bytes.len() > SHOWN_BYTES {
        bytes.truncate(SHOWN_BYTES);
        bytes.extend_from_slice("\n…".as_bytes());
    }
    Some(String::from_utf8_lossy(&bytes).into_owned())
}
