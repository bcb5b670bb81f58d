//! Input cache: fetches, compiles and caches what a run needs.

use super::cache::Cache;
use super::fetch::{FetchError, Fetcher};
use super::job_files::FileStore;
use super::run::compile;
use guest_runner::{CompiledProgram, Engine};
use shared::guest::files::JobFiles;
use shared::ids::Digest;
use shared::volunteer::protocol::{AssignedInput, Assignment, NodeLimits, UnableReason};
use std::sync::Arc;
use tokio_util::sync::CancellationToken;

/// Cache size, compiled programs.
const PROGRAMS: usize = 8;
/// Cache size for compiled programs, as bytes of their modules.
pub(super) const PROGRAM_BYTES: usize = 256 << 20;
/// Cache size, common files.
const COMMONS: usize = 2;
/// Largest module or input, even if the coordinator allows more, bytes.
const MAX_FETCH_BYTES: u64 = 256 << 20;

/// Everything that a run needs.
#[derive(Debug)]
pub(super) struct Prepared {
    pub(super) assignment: Arc<Assignment>,
    pub(super) program: CompiledProgram,
    pub(super) module_bytes: u64,
    pub(super) input: Vec<u8>,
    pub(super) common: Option<Arc<[u8]>>,
    pub(super) files: Option<JobFiles>,
}

/// Fetches, checks, compiles and caches modules and files.
#[derive(Debug)]
pub(super) struct InputCache {
    fetcher: Fetcher,
    engine: Engine,
    /// Each with the size of its module.
    programs: Cache<(CompiledProgram, usize)>,
    commons: Cache<Arc<[u8]>>,
    pub(super) files: FileStore,
    /// Largest module that the owner allows, bytes.
    module_bytes: u64,
}

/// Token and limits that the coordinator gave the node when it joined.
#[derive(Debug, Clone)]
pub(super) struct BlobAccess {
    pub(super) blob_token: Arc<str>,
    pub(super) limits: NodeLimits,
}

impl InputCache {
    pub(super) const fn new(
        fetcher: Fetcher,
        engine: Engine,
        files: FileStore,
        module_bytes: u64,
    ) -> Self {
        Self {
            fetcher,
            engine,
            programs: Cache::new(PROGRAMS),
            commons: Cache::new(COMMONS),
            files,
            module_bytes,
        }
    }

    /// Fetches everything that an assignment needs.
    pub(super) async fn prepare(
        self: &Arc<Self>,
        assignment: Arc<Assignment>,
        access: BlobAccess,
        cancel: CancellationToken,
    ) -> Result<Prepared, UnableReason> {
        let common = assignment.common_sha256;
        let common = async {
            if common.is_none() || assignment.files {
                return Ok(None);
            }
            let fetch = self.fetch_blob(common, &access);
            let fetch = async { fetch.await.map(Arc::from) };
            self.commons.get(common, fetch).await.map(Some)
        };
        let files = async {
            if !assignment.files {
                return Ok(None);
            }
            let list = assignment.common_sha256;
            self.files.get(list, &access.blob_token).await.map(Some)
        };
        let program = Arc::clone(self).program(assignment.module_sha256, access.clone(), cancel);
        let input = self.input(&assignment.input, &access);
        let (program, input, common, files) = tokio::try_join!(program, input, common, files)?;
        let (program, module_bytes) = program;
        Ok(Prepared {
            assignment,
            program,
            module_bytes: module_bytes as u64,
            input,
            common,
            files,
        })
    }

    /// Returns the size of the module too. Only `cancel` ends the download: if the caller's task is
    /// taken back, the next one needs the same module.
    pub(super) async fn program(
        self: Arc<Self>,
        sha256: Digest,
        access: BlobAccess,
        cancel: CancellationToken,
    ) -> Result<(CompiledProgram, usize), UnableReason> {
        let loading = tokio::spawn(async move {
            let load = Box::pin(self.load_program(sha256, &access));
            let result = cancel.run_until_cancelled(load).await;
            result.unwrap_or(Err(UnableReason::Stopped))
        });
        loading.await.unwrap_or(Err(UnableReason::Engine))
    }

    async fn load_program(
        &self,
        sha256: Digest,
        access: &BlobAccess,
    ) -> Result<(CompiledProgram, usize), UnableReason> {
        let make = async {
            let limit = access.limits.module_bytes.min(MAX_FETCH_BYTES);
            let bytes = self
                .fetcher
                .module(sha256, limit.min(self.module_bytes))
                .await;
            let bytes = bytes.map_err(|error| match error {
                FetchError::TooLong { .. } if self.module_bytes < limit => UnableReason::Capability,
                error => fetch_failed(&error),
            })?;
            let len = bytes.len();
            let _activity = self.fetcher.progress.begin_compilation();
            let compiled = compile(self.engine.clone(), bytes).await;
            compiled.map(|program| (program, len))
        };
        let program = self.programs.get(sha256, make).await?;
        self.programs.shrink_to(PROGRAM_BYTES, |(_, len)| *len);
        Ok(program)
    }

    async fn input(
        &self,
        input: &AssignedInput,
        access: &BlobAccess,
    ) -> Result<Vec<u8>, UnableReason> {
        match input {
            AssignedInput::Inline(bytes) => Ok(bytes.clone()),
            AssignedInput::Fetch { sha256, len } => {
                let bytes = self.fetch_blob(*sha256, access).await?;
                if bytes.len() as u64 == *len {
                    Ok(bytes)
                } else {
                    tracing::warn!(%sha256, len, found = bytes.len(), "an input has another length");
                    Err(UnableReason::Fetch)
                }
            }
        }
    }

    async fn fetch_blob(
        &self,
        sha256: Digest,
        access: &BlobAccess,
    ) -> Result<Vec<u8>, UnableReason> {
        let limit = access.limits.input_bytes.min(MAX_FETCH_BYTES);
        let fetched = self.fetcher.blob(sha256, &access.blob_token, limit).await;
        fetched.map_err(|error| fetch_failed(&error))
    }
}

pub(super) fn fetch_failed(error: &FetchError) -> UnableReason {
    if matches!(error, FetchError::OverLimit) {
        return UnableReason::Stopped;
    }
    tracing::warn!(%error, "cannot fetch what a task needs");
    UnableReason::Fetch
}
