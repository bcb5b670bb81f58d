//! Renews a standing job: signs it again with new bounds, and ends the old one.

use super::{Bounds, request_of};
use crate::client::Client;
use crate::draft::UnsignedOptions;
use crate::error::ClientError;
use crate::sources::{SplitRefused, VerifiedSource};
use crate::transport::Transport;
use crate::upload::SubmitError;
use bytes::Bytes;
use shared::api::problem::ProblemCode;
use shared::api::standing_jobs::{StandingJobPosted, StandingJobState, StandingJobView};
use shared::guest::files::MAX_LIST_BYTES;
use shared::ids::{Digest, StandingJobId};
use shared::job::{ArgvMode, Policy};
use shared::program::manifest::{ArgError, Manifest, ManifestError};
use shared::standing_job::{PublishedAs, StandingJob};
use submitter_core::function::{FunctionError, FunctionNeeds, check_version};
use submitter_core::job_request::JobRequest;

/// Why a standing job is not renewed. `program` is `name@version`.
#[derive(Debug, thiserror::Error)]
pub enum RenewError {
    #[error(transparent)]
    Submit(#[from] SubmitError),
    #[error("another key signed standing job {0}, and only that key can renew it")]
    OtherKey(StandingJobId),
    #[error("the program {program} cannot be used: {error}")]
    Manifest {
        program: String,
        error: ManifestError,
    },
    #[error(transparent)]
    Split(#[from] SplitRefused),
    #[error(transparent)]
    Function(#[from] FunctionError),
    #[error("{program} takes arguments in another way")]
    ArgvMode { program: String },
    #[error("{program}: {error}")]
    Args { program: String, error: ArgError },
    #[error(
        "the files of a standing job cannot be replaced: post a new one with all its files, and cancel this one"
    )]
    CommonInFiles,
    /// The new standing job has begun, but the old one could not be ended.
    #[error("standing job {new} has started, and {old} is still active too")]
    OldGoesOn {
        new: StandingJobId,
        old: StandingJobId,
        #[source]
        error: Box<SubmitError>,
    },
}

impl From<ClientError> for RenewError {
    fn from(error: ClientError) -> Self {
        Self::Submit(error.into())
    }
}

/// A standing job of this key, and what changes when it is signed again.
#[derive(Debug)]
pub struct Renewal {
    view: StandingJobView,
    /// What the submitter signed before.
    pub before: StandingJob,
    /// The newest version of the source that it reads.
    pub newest: VerifiedSource,
    /// The program of the new standing job, as `name@version`.
    pub program: String,
    /// The split of the version for which the old one was signed.
    first_split: String,
    request: JobRequest,
    /// The common file, if the submitter gives it.
    common: Option<Bytes>,
}

impl Renewal {
    /// Reads a standing job and the newest version of its source.
    pub async fn read<T: Transport>(
        client: &Client<T>,
        id: StandingJobId,
    ) -> Result<Self, RenewError> {
        client.check_standing_jobs()?;
        let view = client.standing_job(id).await?;
        let before = client.signed_standing(&view)?;
        if before.submitter_key() != client.submitter_key().ok_or(SubmitError::NoKey)? {
            return Err(RenewError::OtherKey(id));
        }
        // The signed standing job names the source. The coordinator could put any name into the
        // view.
        let first = before.first_version();
        let first = first.ok_or_else(|| client.not_understood(format!("{id} reads no source")))?;
        let (_, first) = client.find_version(&first.to_string()).await?;
        Ok(Self {
            newest: client.version_to_run(&first.source.name).await?,
            program: view.program.clone(),
            first_split: first.source.split,
            request: request_of(&before.job),
            common: None,
            view,
            before,
        })
    }

    /// Takes the newest version of the program, with the same arguments.
    pub async fn upgrade<T: Transport>(&mut self, client: &Client<T>) -> Result<(), RenewError> {
        // The standing job has only the hashes of the program. Its name comes from the coordinator.
        let named = client.program(&self.program).await?;
        let hashes = (named.module_sha256, Digest::of(&named.manifest));
        if hashes != (self.request.module_sha256, self.request.manifest_sha256) {
            let sha256 = self.request.module_sha256;
            return Err(ClientError::WrongBytes { sha256 }.into());
        }
        let name = self.program.split('@').next().unwrap_or_default();
        let newest = client.program(name).await?;
        let program = format!("{}@{}", newest.name, newest.version);
        let manifest = match Manifest::parse(&newest.manifest) {
            Ok(manifest) => manifest,
            Err(error) => return Err(RenewError::Manifest { program, error }),
        };
        check_version(&manifest)?;
        self.newest.check_split(&manifest)?;
        if manifest.argv_mode != self.request.argv_mode {
            return Err(RenewError::ArgvMode { program });
        }
        if manifest.argv_mode == ArgvMode::Staged {
            self.request.args = match manifest.args_from_named(&self.before.job.named_args()) {
                Ok(args) => args,
                Err(error) => return Err(RenewError::Args { program, error }),
            };
        }
        let split = self.newest.source.split.parse().ok();
        let (args, seed) = (&mut self.request.args, self.request.seed);
        FunctionNeeds::default().complete_args(&manifest, args, seed, split.as_ref())?;
        self.request.module_sha256 = newest.module_sha256;
        self.request.manifest_sha256 = Digest::of(&newest.manifest);
        self.program = program;
        Ok(())
    }

    /// Replaces the common file.
    pub fn set_common(&mut self, common: Bytes) {
        self.request.common_sha256 = Digest::of(&common);
        self.common = Some(common);
    }

    /// Replaces the selection policy.
    pub fn set_policy(&mut self, policy: Policy) {
        self.request.policy = policy;
    }

    /// Signs and begins the new standing job. Then ends the old one, so that it publishes nothing
    /// over its successor.
    pub async fn post<T: Transport>(
        &self,
        client: &Client<T>,
        bounds: Bounds,
    ) -> Result<(StandingJobPosted, StandingJob), RenewError> {
        if self.request.files && self.common.is_some() {
            return Err(RenewError::CommonInFiles);
        }
        if self.newest.source.split != self.first_split {
            let program = self.program.clone();
            let manifest = Manifest::parse(&client.program(&program).await?.manifest);
            let manifest = manifest.map_err(|error| RenewError::Manifest { program, error })?;
            self.newest.check_split(&manifest)?;
        }
        let publishes = self.published_as(client).await?;
        let version = (self.newest.id, &self.newest.source);
        let standing = client.standing_job_over(&self.request, version, bounds, publishes)?;
        // Only its runs have its title.
        let title = match self.view.newest_runs.first() {
            Some(run) => client.job(run.job_id).await?.title,
            None => String::new(),
        };
        let common = match &self.common {
            Some(common) => Some(common.clone()),
            None => self.common_of_newest_run(client).await,
        };
        let options = UnsignedOptions {
            title,
            priority: self.view.priority.unless_normal(),
            accepts_doubt: !self.view.refuses_wrong_input,
            ..UnsignedOptions::default()
        };
        let mut posted = client
            .post_standing(&standing, options, common.as_deref())
            .await?;
        let (new, old) = (posted.standing_id, self.view.standing_id);
        posted.replaces = posted.replaces.filter(|id| *id != old);
        if !self.view.is_revoked() {
            match client.cancel_standing(old).await {
                Ok(_) => {}
                Err(SubmitError::Client(error)) if error.code() == Some(ProblemCode::JobEnded) => {}
                Err(error) => {
                    let error = Box::new(error);
                    return Err(RenewError::OldGoesOn { new, old, error });
                }
            }
        }
        Ok((posted, standing))
    }

    /// As before, unless the owner has closed the source since, or keeps more of its versions.
    async fn published_as<T: Transport>(
        &self,
        client: &Client<T>,
    ) -> Result<Option<PublishedAs>, SubmitError> {
        let Some(before) = &self.before.publishes else {
            return Ok(None);
        };
        let own = client.own_source(&before.name).await?;
        Ok(Some(match own.and_then(|(_, earlier)| earlier.with_data) {
            Some(newest) => before.within(&newest),
            None => before.clone(),
        }))
    }

    /// The common file of a standing job that has ended. Until then the coordinator keeps the file
    /// itself. `None` if there is none, or if it is lost.
    async fn common_of_newest_run<T: Transport>(&self, client: &Client<T>) -> Option<Bytes> {
        let sha256 = self.request.common_sha256;
        if self.view.state != StandingJobState::Ended || sha256.is_none() {
            return None;
        }
        let run = self.view.newest_runs.first()?;
        let max = client
            .status()
            .limits
            .chunk_bytes
            .max(MAX_LIST_BYTES as u64);
        client.blob(run.job_id, sha256, max).await.ok()
    }
}
