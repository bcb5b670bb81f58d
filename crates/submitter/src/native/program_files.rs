//! Downloads the module and the common file of a job's program, and prepares its reduce stage.

use crate::connection::ApiClient;
use crate::error::ClientError;
use crate::guest_reducer::{GuestReducer, SpooledReduction};
use crate::program_of::{JobProgram, ProgramError, common_of};
use crate::reduction::{ReduceError, Reduction};
use crate::sources::VerifiedSource;
use guest_runner::{Engine, GuestError};
use shared::guest::exit_codes::SuccessCodes;
use shared::ids::JobId;
use shared::job::Job;
use shared::program::manifest::{Manifest, Reduce};
use std::path::PathBuf;
use std::sync::Arc;
use submitter_core::folding::joining::Joining;

impl JobProgram {
    /// Fetches the module and the common file of the job `id`, and checks their hashes. `cache` is
    /// the directory that keeps modules.
    pub async fn fetch_files(
        &mut self,
        client: &ApiClient,
        id: JobId,
        job: &Job,
        cache: Option<PathBuf>,
    ) -> Result<(), ClientError> {
        if self.common.is_none() && !common_of(job).is_none() {
            let max = client.status().limits.chunk_bytes;
            self.common = Some(client.blob(id, job.common_sha256, max).await?);
        }
        self.module = client.cached_module(job.module_sha256, cache).await?;
        self.check(job)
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

        let mut program = Self::without_files(view);
        if !job.common_sha256.is_none() {
            let max = client.status().limits.chunk_bytes;
            let reading = client.source_blob(version.id, job.common_sha256, max);
            program.common = Some(reading.await?);
        }

        program.module = client.cached_module(job.module_sha256, cache).await?;
        program.check(job)?;
        Ok(Some(program))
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
