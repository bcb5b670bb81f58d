//! The program of a job: its files are fetched and checked against the hashes that the submitter
//! signed.

use crate::connection::ApiClient;
use crate::error::ClientError;
use crate::guest_reducer::{GuestReducer, SpooledReduction};
use crate::reduction::{ReduceError, Reduction};
use crate::sources::VerifiedSource;
use bytes::Bytes;
use guest_runner::{Engine, GuestError};
use serde::{Deserialize, Serialize};
use shared::api::bytes64;
use shared::api::programs::{ProgramView, SignedNotes};
use shared::guest::exit_codes::SuccessCodes;
use shared::ids::{ChainId, Digest, JobId};
use shared::job::Job;
use shared::program::manifest::{Manifest, ManifestError, Reduce};
use shared::program::notes::{Notes, NotesError};
use shared::submitter::folding::joining::Joining;
use std::path::PathBuf;
use std::sync::Arc;

/// Files of a job's program.
#[derive(Debug, Clone)]
pub struct JobProgram {
    /// The exact bytes of the manifest.
    pub manifest: Bytes,
    /// The module that runs.
    pub module: Bytes,
    /// The common file, if the job has one. In a job with files it is among them instead.
    pub common: Option<Bytes>,
    /// The publisher's notes.
    pub notes: Option<JobNotes>,
}

/// Notes of a job's program, not verified yet.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct JobNotes {
    /// The signed Prog entry, which names the publisher.
    #[serde(with = "bytes64")]
    pub prog: Vec<u8>,
    /// Index of the Prog entry on the ledger.
    pub index: Option<u64>,
    /// The notes and their signed statement.
    pub signed: SignedNotes,
}

#[derive(Debug, thiserror::Error)]
pub enum ProgramError {
    #[error(transparent)]
    Client(#[from] ClientError),
    /// The manifest is invalid although its hash is right.
    #[error("the program's manifest is not valid: {0}")]
    Manifest(#[from] ManifestError),
    #[error(transparent)]
    Reduce(#[from] ReduceError),
    /// The notes are not the publisher's.
    #[error(transparent)]
    Notes(#[from] NotesError),
}

/// Hash of [`JobProgram::common`].
const fn common_of(job: &Job) -> Digest {
    if job.files {
        Digest::NONE
    } else {
        job.common_sha256
    }
}

impl JobProgram {
    /// Fetches the program `name` (`NAME@VERSION`) of a job and checks its hashes. `cache` is the
    /// directory that keeps large modules.
    pub async fn fetch(
        client: &ApiClient,
        name: &str,
        id: JobId,
        job: &Job,
        cache: Option<PathBuf>,
    ) -> Result<Self, ClientError> {
        let view = client.program(name).await?;
        let common = if common_of(job).is_none() {
            None
        } else {
            let max = client.status().limits.chunk_bytes;
            Some(client.blob(id, job.common_sha256, max).await?)
        };
        Self::with_module(client, view, common, job, cache).await
    }

    /// Fetches only the manifest and the notes. The module and the common file are left empty, so
    /// the program cannot reduce.
    pub async fn fetch_notes(
        client: &ApiClient,
        name: &str,
        job: &Job,
    ) -> Result<Self, ClientError> {
        let program = Self::without_files(client.program(name).await?);
        let sha256 = job.manifest_sha256;
        if Digest::of(&program.manifest) != sha256 {
            return Err(ClientError::WrongBytes { sha256 });
        }
        Ok(program)
    }

    /// Fetches the program of the job that made a version, as a reader of the source. `None` if the
    /// program was withdrawn.
    pub async fn of_source(
        client: &ApiClient,
        version: &VerifiedSource,
        job: &Job,
        cache: Option<PathBuf>,
    ) -> Result<Option<Self>, ClientError> {
        let name = &version.source.name;
        let Some(view) = client.program_of_source(name, job).await? else {
            return Ok(None);
        };
        let common = if job.common_sha256.is_none() {
            None
        } else {
            let max = client.status().limits.chunk_bytes;
            let reading = client.source_blob(version.id, job.common_sha256, max);
            Some(reading.await?)
        };
        let program = Self::with_module(client, view, common, job, cache).await?;
        Ok(Some(program))
    }

    async fn with_module(
        client: &ApiClient,
        view: ProgramView,
        common: Option<Bytes>,
        job: &Job,
        cache: Option<PathBuf>,
    ) -> Result<Self, ClientError> {
        let module = client.cached_module(job.module_sha256, cache).await?;
        let program = Self {
            module,
            common,
            ..Self::without_files(view)
        };
        program.check(job)?;
        Ok(program)
    }

    fn without_files(view: ProgramView) -> Self {
        let notes = view.notes.map(|signed| JobNotes {
            prog: view.prog,
            index: view.index,
            signed,
        });
        Self {
            manifest: view.manifest.into(),
            module: Bytes::new(),
            common: None,
            notes,
        }
    }

    /// Checks all files against the hashes in the job.
    pub fn check(&self, job: &Job) -> Result<(), ClientError> {
        let common = self
            .common
            .as_ref()
            .map_or(Digest::NONE, |common| Digest::of(common));
        let pairs = [
            (Digest::of(&self.manifest), job.manifest_sha256),
            (Digest::of(&self.module), job.module_sha256),
            (common, common_of(job)),
        ];
        match pairs.into_iter().find(|(found, named)| found != named) {
            Some((_, sha256)) => Err(ClientError::WrongBytes { sha256 }),
            None => Ok(()),
        }
    }

    /// The verified notes. Without any, those of a program that has none.
    pub fn read_notes(&self, chain: ChainId, job: &Job) -> Result<Notes, ProgramError> {
        match &self.notes {
            Some(notes) => {
                let manifest = Manifest::parse(&self.manifest)?;
                let JobNotes { prog, signed, .. } = notes;
                Ok(Notes::of_job(chain, job, &manifest, prog, signed)?)
            }
            None => Ok(Notes::default()),
        }
    }

    /// Prepares the reduce stage of `job`. `engine` makes what will run it, if there is one.
    pub fn reduction(
        &self,
        job: &Job,
        success: SuccessCodes,
        engine: impl FnOnce() -> Result<Engine, GuestError>,
    ) -> Result<SpooledReduction, ProgramError> {
        let manifest = Manifest::parse(&self.manifest)?;
        let reducer = match manifest.reduce {
            Reduce::None => None,
            Reduce::Final | Reduce::Associative => {
                let common = self
                    .common
                    .as_ref()
                    .map(|common| Arc::from(common.as_ref()));
                let engine = engine().map_err(ReduceError::from)?;
                let reducer = GuestReducer::new(job.clone(), &self.module, common, success, engine);
                Some(reducer.map_err(ReduceError::from)?)
            }
        };
        let joining = Joining::of_job(job, &manifest);
        Ok(Reduction::new(manifest.reduce, joining, reducer))
    }
}
