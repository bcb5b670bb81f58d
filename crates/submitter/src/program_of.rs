//! The program of a job: its files are fetched and checked against the hashes that the submitter
//! signed.

use crate::client::Client;
use crate::error::ClientError;
use crate::reduction::ReduceError;
use crate::transport::Transport;
use bytes::Bytes;
use serde::{Deserialize, Serialize};
use shared::api::bytes64;
use shared::api::programs::{ProgramView, SignedNotes};
use shared::ids::{ChainId, Digest};
use shared::job::Job;
use shared::program::manifest::{Manifest, ManifestError};
use shared::program::notes::{Notes, NotesError};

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
pub(crate) const fn common_of(job: &Job) -> Digest {
    if job.files {
        Digest::NONE
    } else {
        job.common_sha256
    }
}

impl JobProgram {
    /// Fetches only the manifest and the notes. The module and the common file are left empty, so
    /// the program cannot reduce.
    pub(crate) async fn fetch_notes<T: Transport>(
        client: &Client<T>,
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

    pub(crate) fn without_files(view: ProgramView) -> Self {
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
}
