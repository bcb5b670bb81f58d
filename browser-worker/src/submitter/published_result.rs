//! Reduces the outputs that a job has published, for the readers of the source.
//!
//! The owner of a source has not signed what a standing job publishes in it. Such a version counts
//! only if it is on the ledger, as storage nodes compare it with the outputs of the run.

use super::api::{Api, cached_module};
use super::chunks;
use super::files::Progress;
use super::guest::Runner;
use super::pieces::{Outputs, Piece, joined};
use super::pinned::Pinned;
use super::reduce::SandboxReducer;
use super::result_error::ResultError;
use super::stop::Stop;
use super::table::in_format;
use crate::ledger::Routes;
use futures_util::{StreamExt as _, stream};
use page_protocol::submit::{ErrorCode, PageError};
use shared::api::programs::ProgramView;
use shared::api::sources::SourceView;
use shared::guest::exit_codes::SuccessCodes;
use shared::ids::Digest;
use shared::job::Job;
use shared::job::leaf::Leaf;
use shared::program::function::has_values;
use shared::program::manifest::Manifest;
use shared::program::notes::Notes;
use std::cell::OnceCell;
use std::pin::pin;
use submitter::collection::Host as _;
use submitter::error::ClientError;
use submitter::log::entry_check::{check_under, newest_with};
use submitter::reader::{Accept, AcceptedVersion};
use submitter::reduction::Reduction;
use submitter_core::folding::joining::Joining;
use submitter_core::values::ValueFormat;
use web_sys::Blob;

/// Parallel downloads.
const FETCHES_AT_ONCE: usize = 6;

/// A version that has the outputs of a job.
#[derive(Debug)]
pub(super) struct PublishedResult {
    view: SourceView,
    version: AcceptedVersion,
    job: Job,
    manifest: Manifest,
    /// Exit codes with which the reduce stage succeeds.
    success: SuccessCodes,
}

impl PublishedResult {
    /// Finds a version by `NAME@VERSION`, and the program of its job.
    pub(super) async fn find(api: &Api, pinned: &Pinned, wanted: &str) -> Result<Self, PageError> {
        let missing = |what: &str| PageError::new(ErrorCode::NotFound, what);
        let (view, version) = trusted_version(api, pinned, wanted).await?;
        let job = api.made_with(&view)?;
        let job = job.ok_or_else(|| missing("no job has made this version"))?;
        let program = api.program_of_source(&version.source.name, &job).await?;
        let program = program.ok_or_else(|| missing("the program was withdrawn"))?;
        if Digest::of(&program.manifest) != job.manifest_sha256 {
            let detail = "rule manifest: the program's manifest is not the one that the job names";
            return Err(PageError::new(ErrorCode::Tampered, detail));
        }
        let manifest = Manifest::parse(&program.manifest)
            .map_err(|error| PageError::new(ErrorCode::Program, error.to_string()))?;
        Ok(Self {
            success: success_codes(api, pinned, &program, (&job, &manifest)).await?,
            view,
            version,
            job,
            manifest,
        })
    }

    /// Media type of the result.
    pub(super) const fn media_type(&self) -> &'static str {
        self.manifest.output.name()
    }

    /// Downloads the outputs and reduces them. `on_progress` gets the bytes downloaded and the
    /// total.
    pub(super) async fn reduce(
        &self,
        api: &Api,
        stop: Stop,
        on_progress: impl Fn(u64, u64),
    ) -> Result<Blob, PageError> {
        let mut outputs = Outputs::default();
        let fetching = self.fetch(api, &mut outputs, &stop, on_progress);
        let pieces = fetching.await?;
        let joining = Joining::of_job(&self.job, &self.manifest);
        let mut reduction = Reduction::new(self.manifest.reduce, joining, None);
        if reduction.lacks_reducer() {
            reduction.set_reducer(self.reducer(api, stop).await?);
        }
        let pieces = reduction.reduce_all(&mut outputs, pieces).await?;
        let result = joined(joining, &pieces)?;
        if !has_values(&self.job.args) {
            return Ok(result);
        }
        let exact = chunks::whole(&result, chunks::len(&result)).await?;
        chunks::blob_of(&in_format(ValueFormat::Text, &exact)?)
    }

    async fn fetch(
        &self,
        api: &Api,
        outputs: &mut Outputs,
        stop: &Stop,
        on_progress: impl Fn(u64, u64),
    ) -> Result<Vec<Piece>, PageError> {
        let id = self.version.id;
        let chunks = api.source_chunks(&self.view.version).await?;
        let progress = Progress::new(self.version.source.bytes, on_progress);
        progress.begin();
        let mut pieces = Vec::with_capacity(chunks.len());
        let chunks = chunks.iter().filter_map(|leaf| match leaf {
            Leaf::Chunk { sha256, len } => Some((*sha256, *len)),
            Leaf::Range { .. } | Leaf::Subset { .. } => None,
        });
        let fetched = stream::iter(chunks).map(move |(sha256, len)| async move {
            let output = api.source_blob(id, sha256, len).await?;
            Ok::<_, ClientError>((sha256, output))
        });
        let mut fetched = pin!(fetched.buffered(FETCHES_AT_ONCE));
        while let Some(chunk) = fetched.next().await {
            stop.check()?;
            let (sha256, output) = chunk?;
            pieces.push(outputs.store(&output, sha256)?);
            progress.add(output.len() as u64);
        }
        Ok(pieces)
    }

    /// Prepares the reduce stage.
    async fn reducer(&self, api: &Api, stop: Stop) -> Result<SandboxReducer, PageError> {
        let module = cached_module(api, self.job.module_sha256).await?;
        let sha256 = self.job.common_sha256;
        let common = if sha256.is_none() {
            None
        } else {
            let max = api.status().limits.chunk_bytes;
            Some(api.source_blob(self.version.id, sha256, max).await?)
        };
        let common = common.map(|common| common.to_vec());
        Ok(SandboxReducer {
            runner: Runner::of_job(&self.job, &module, common).await?,
            success: self.success.clone(),
            stop,
            posted: None,
            with_all_files: OnceCell::new(),
        })
    }
}

/// Finds a version by `NAME@VERSION`. Its owner has signed it, or it is on the ledger. Fails if it
/// is known to be wrong.
pub(super) async fn trusted_version(
    api: &Api,
    pinned: &Pinned,
    wanted: &str,
) -> Result<(SourceView, AcceptedVersion), PageError> {
    let (view, version) = api.find_version(wanted).await?;
    let signed = &view.version.source;
    if api.signed_source(signed)?.publication().is_some() {
        check_on_ledger(pinned, signed, view.version.index).await?;
    }
    let accepting = api.accept_version(&version, Some(&view), Accept::Nothing);
    let version = accepting.await?;
    Ok((view, version))
}

/// The exit codes that the program's notes list. The publisher of the program signs the notes, and
/// the ledger shows who that is. Without valid notes, only exit code 0 counts.
async fn success_codes(
    api: &Api,
    pinned: &Pinned,
    program: &ProgramView,
    (job, manifest): (&Job, &Manifest),
) -> Result<SuccessCodes, PageError> {
    let read = |notes| Notes::of_job(api.chain(), job, manifest, &program.prog, notes).ok();
    let notes = program.notes.as_ref().and_then(read).unwrap_or_default();
    if !notes.success_exit_codes.is_empty() {
        check_on_ledger(pinned, &program.prog, program.index).await?;
    }
    Ok(SuccessCodes::Listed(notes.success_exit_codes))
}

/// Fails unless the ledger that the pages have pinned has this entry at `index`.
pub(super) async fn check_on_ledger(
    pinned: &Pinned,
    entry: &[u8],
    index: Option<u64>,
) -> Result<(), PageError> {
    let words = "an entry that this depends on is not on the ledger yet";
    let index = index.ok_or_else(|| PageError::new(ErrorCode::Unavailable, words))?;
    let checking = async {
        let (head, under) = newest_with(&Routes, index).await?;
        pinned.policies(Some(head.to_string())).await?;
        check_under(&Routes, &under, (entry, index)).await?;
        Ok(())
    };
    checking.await.map_err(ResultError::into_error)
}
