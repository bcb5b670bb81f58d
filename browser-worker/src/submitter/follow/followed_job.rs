//! What is known and verified of the open job.

use super::doubts::Reviewing;
use super::logs::Logs;
use super::prover::Proving;
use super::sample::Sample;
use crate::clock;
use crate::submitter::api::Api;
use crate::submitter::chunks;
use crate::submitter::listing;
use crate::submitter::pieces::{Outputs, Piece};
use crate::submitter::posted_files::common_file;
use crate::submitter::reduce::SandboxReducer;
use crate::submitter::result_error::ResultError;
use crate::submitter::version::name_of;
use page_protocol::submit::{ErrorCode, JobReader, OnLedger, PageError, ResultState};
use shared::api::jobs::JobView;
use shared::api::programs::ProgramView;
use shared::api::status::ServerLimits;
use shared::guest::exit_codes::{ExitCodes, SuccessCodes};
use shared::ids::{Digest, SubmitterKey, UnixMs};
use shared::job::{Input, Listing};
use shared::program::function::runs_functions;
use shared::program::manifest::Manifest;
use shared::program::notes::{ChartNotes, ColumnNames, Notes};
use shared::program::picture::PictureShape;
use shared::submitter::equal_runs::EqualRuns;
use shared::submitter::folding::Piece as _;
use shared::submitter::folding::joining::Joining;
use shared::submitter::job_results::TaskFate;
use shared::submitter::verified_job::{VerifiedJob, VerifyError};
use std::collections::BTreeMap;
use std::sync::Arc;
use submitter::collection::{Collection, Publication};
use submitter::following::{FollowedJobs, Polling};
use submitter::reduction::Reduction;

/// How much of the first output the page gets, bytes.
const FIRST_BYTES: u64 = 1 << 10;

/// State of the open job.
pub(super) struct FollowedJob {
    pub(super) jobs: FollowedJobs,
    pub(super) reader: JobReader,
    /// What the submitter shows to everybody, and the signed bytes of that.
    pub(super) listing: Option<Listing>,
    signed_listing: Option<Vec<u8>>,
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
    pub(super) collection: Collection<Outputs>,
    pub(super) proving: Proving,
    pub(super) reviewing: Reviewing,
    pub(super) sample: Option<Sample>,
    pub(super) reduction: Reduction<Piece, SandboxReducer>,
    pub(super) result: ResultState,
    /// Number of verified outputs when the job last stood still and a partial result was made.
    pub(super) good_at_standstill: u32,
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
    pub(super) async fn load(api: &Api, view: JobView) -> Result<Self, ResultError> {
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
        let reader = Self::reader(api, job.job().submitter_key);
        let function = if runs_functions(&manifest) {
            function_of(api, &job).await
        } else {
            None
        };
        let joining = Joining::of_job(job.job(), &manifest);
        let mut collection = Collection::on(Outputs::default(), Arc::new(job));
        collection.accept(success);
        if let Some(publication) = publication {
            collection.used_mut().set_publication(publication);
        }
        Ok(Self {
            jobs: FollowedJobs::new(view),
            reader,
            listing: None,
            signed_listing: None,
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
            collection,
            proving: Proving::default(),
            reviewing: Reviewing::default(),
            sample: None,
            reduction: Reduction::new(manifest.reduce, joining, None),
            good_at_standstill: 0,
            function,
            result,
            output_files: 0,
            has_written_files: false,
            equal_runs: None,
            logs: Logs::default(),
        })
    }

    /// With which rights this browser reads the job of `submitter`.
    fn reader(api: &Api, submitter: SubmitterKey) -> JobReader {
        if api.transport().has_link() {
            JobReader::Link
        } else if api.submitter_key() == Some(submitter) {
            JobReader::Owner
        } else {
            JobReader::Anyone
        }
    }

    /// Whether this reader gets everything that the tasks read.
    pub(super) fn may_read_inputs(&self) -> bool {
        let verified = self.collection.job();
        let has_list = !verified.lacks_list();
        let shown = self.listing.as_ref().map(|listing| listing.shown);
        let shown = shown.unwrap_or_default();
        (self.jobs.view.inputs_shared && has_list)
            || self.reader.may_read_inputs(verified.job(), has_list, shown)
    }

    /// Checks what the submitter shows to everybody, if that has changed.
    pub(super) fn check_listing(
        &mut self,
        api: &Api,
        polling: &Polling,
    ) -> Result<(), ResultError> {
        let progress = polling.progress();
        let signed = progress.and_then(|progress| progress.listing.as_ref());
        if signed == self.signed_listing.as_ref() {
            return Ok(());
        }
        self.listing = None;
        self.signed_listing = signed.cloned();
        let Some(signed) = signed else {
            return Ok(());
        };
        let verified = self.collection.job();
        let job = verified.job();
        let mut jobs = vec![verified.id()];
        if let Input::Subset { parent } = job.input {
            // A rerun has the listing of its parent.
            jobs.push(parent);
        }
        let listing = listing::read(api.chain(), job.submitter_key, &jobs, signed);
        self.listing = Some(listing.map_err(ResultError::Broken)?);
        Ok(())
    }

    /// Number of verified decisions in the job and its reruns.
    pub(super) fn decided(&self) -> u32 {
        let jobs = self.collection.jobs();
        jobs.map(|job| self.collection.decided(job.id())).sum()
    }

    /// Numbers for the page.
    pub(super) fn on_ledger(&self) -> OnLedger {
        let number = |count| u32::try_from(count).unwrap_or(u32::MAX);
        let used = self.collection.used();
        OnLedger {
            good: number(used.found_good()).min(self.collection.checked().good),
            open: number(used.open()),
            ..self.proving.on_ledger.clone()
        }
    }

    /// Reads the beginning of the first output, once. Tiles are shown as a picture instead.
    pub(super) async fn read_first_output(&mut self) -> Result<(), PageError> {
        let is_wanted = self.reader == JobReader::Owner && self.picture.is_none();
        if !is_wanted || !self.first_output.is_empty() {
            return Ok(());
        }
        let first = self.collection.tasks().iter().find_map(|fate| match fate {
            TaskFate::Ok(piece) if piece.len_bytes() > 0 => Some(piece.to_blob()),
            _ => None,
        });
        if let Some(blob) = first {
            self.first_output = chunks::slice(&blob?, 0, FIRST_BYTES).await?;
        }
        Ok(())
    }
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
