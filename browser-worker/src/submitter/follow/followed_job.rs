//! What is known and verified of the open job.

use super::OpenJob;
use super::corrections::Corrections;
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
use shared::api::status::ServerLimits;
use shared::ids::{Digest, UnixMs};
use shared::job::Input;
use shared::job::verified_job::VerifiedJob;
use shared::program::function::runs_functions;
use shared::program::manifest::Manifest;
use shared::program::notes::{ChartNotes, ColumnNames, Notes};
use shared::program::picture::PictureShape;
use std::collections::BTreeMap;
use std::rc::Rc;
use std::sync::Arc;
use submitter::collection::Collection;
use submitter::following::{FollowedJobs, Polling};
use submitter::reader::{Accept, LoadedJob, Options, OwnRuns, Reader, Setup, Wait};
use submitter::reduction::Reduction;
use submitter::transport::Transport as _;
use submitter_core::equal_runs::EqualRuns;
use submitter_core::folding::Piece as _;
use submitter_core::folding::joining::Joining;
use submitter_core::sample::{Recompute, order};

/// How much of the first output the page gets, bytes.
const FIRST_BYTES: u64 = 1 << 10;

/// State of the open job.
pub(super) struct FollowedJob {
    pub(super) reader: Reader<Outputs, ThisBrowser>,
    pub(super) rights: Rights,
    pub(super) corrections: Corrections,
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
        let rights = |job: &VerifiedJob| rights_of(api, polling, job);
        let (reader, loaded) = open_reader(api, open, view, open.own.runs.clone(), rights).await?;

        let job = &loaded.job;
        let manifest = Manifest::parse(&loaded.program.manifest)
            .map_err(|error| PageError::new(ErrorCode::Program, error.to_string()))?;
        let result = match job.job().input {
            Input::Subset { parent } => ResultState::PartOf { parent },
            Input::Chunks | Input::Range(_) | Input::Source { .. } => ResultState::Waiting,
        };
        let Notes {
            columns,
            has_header,
            chart,
            picture,
            translations,
            ..
        } = loaded.notes;
        let titles = translations.into_iter();
        let titles = titles.filter_map(|(language, texts)| Some((language, texts.title?)));
        let source = match job.job().input.source() {
            Some(id) => name_of(api, id).await,
            None => None,
        };
        let picture = picture.and_then(|notes| PictureShape::of(&notes, job.job()));
        let function = if runs_functions(&manifest) {
            function_of(api, job).await
        } else {
            None
        };
        let joining = Joining::of_job(job.job(), &manifest);
        Ok(Self {
            reader,
            rights: rights_of(api, polling, job),
            corrections: Corrections::default(),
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

/// Opens the job of the page, or one of its corrections.
pub(super) async fn open_reader(
    api: &Rc<Api>,
    open: &OpenJob,
    view: JobView,
    runs: OwnRuns<Piece>,
    rights: impl FnOnce(&VerifiedJob) -> Rights,
) -> Result<(Reader<Outputs, ThisBrowser>, LoadedJob), ResultError> {
    let set_up = async |loaded: &mut LoadedJob, view: &JobView| {
        setup_of(api, open, &rights(&loaded.job), &loaded.job, view, runs).await
    };
    Box::pin(Reader::open(api, view, set_up)).await
}

fn rights_of(api: &Api, polling: &Polling, job: &VerifiedJob) -> Rights {
    let submitter = job.job().submitter_key;
    let mut rights = Rights::of(api, submitter);
    match rights.check_listing(api, polling, job) {
        Ok(()) => rights,
        // The first step checks it again, and then shows the broken rule with the job.
        Err(_) => Rights::of(api, submitter),
    }
}

/// How this browser reads the job, with the sample that its poster has chosen.
async fn setup_of(
    api: &Rc<Api>,
    open: &OpenJob,
    rights: &Rights,
    verified: &Arc<VerifiedJob>,
    view: &JobView,
    runs: OwnRuns<Piece>,
) -> Result<Setup<Outputs, ThisBrowser>, ResultError> {
    let job = verified.job();
    // Visitors of a public page have not asked to compute. A rerun is sampled with its parent.
    let is_wanted = rights.reader != JobReader::Anyone && verified.parent_tasks().is_empty();
    // Storage nodes never lead, and keep no inputs.
    let has_inputs = api.status().leading || matches!(job.input, Input::Range(_));
    let choice = if is_wanted && has_inputs && rights.may_read_inputs(view, verified) {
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
    let machine = ThisBrowser::new(Rc::clone(api), Arc::clone(verified), files, sampled);
    let options = Options {
        // The page goes on asking, so it shows a repair without waiting for it.
        wait: Wait::ForJob,
        accept: Accept::Nothing,
        success: None,
        budget,
        secret: Some(secret),
        named_tasks: Vec::new(),
        computes_here: false,
        is_partial: false,
        may_appeal: rights.reader == JobReader::Owner,
        keeps_proof: false,
    };
    Ok(Setup {
        host: Outputs::default(),
        machine,
        runs,
        options,
    })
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
