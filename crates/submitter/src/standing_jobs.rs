//! Standing jobs: signs, reads and ends them, and finds out how their outputs were made
//! (docs/spec/SOURCES.md section 6).

mod renewal;
#[cfg(test)]
mod tests;

pub use renewal::{RenewError, Renewal};

use crate::call::{Call, Caller};
use crate::client::Client;
use crate::draft::UnsignedOptions;
use crate::error::ClientError;
use crate::sources::VerifiedSource;
use crate::transport::Transport;
use crate::upload::{SubmitError, upload_files};
use bytes::Bytes;
use shared::api::chain::ChainView;
use shared::api::jobs::CancelJob;
use shared::api::programs::ProgramView;
use shared::api::routes;
use shared::api::sources::SourceView;
use shared::api::standing_jobs::{
    PostStandingJob, StandingJobPosted, StandingJobState, StandingJobView,
};
use shared::crypto::codec::Canonical as _;
use shared::guest::files::FileList;
use shared::ids::{Digest, JobId, JobNonce, SourceId, StandingJobId, UnixMs};
use shared::job::split::SplitSpec;
use shared::job::{Cancel, Job, ReuseMode, SignedJob};
use shared::source::next_version::{Changes, next_version};
use shared::source::{MAX_TITLE_BYTES, Source};
use shared::standing_job::{PublishedAs, SignedStandingJob, StandingJob};
use std::collections::BTreeSet;
use submitter_core::job_request::{JobRequest, Tasks};

/// Limits of a standing job that its submitter signs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Bounds {
    /// Maximum number of runs.
    pub runs: u32,
    /// No run begins at this time or later.
    pub until_ms: UnixMs,
    /// Maximum number of tasks in a run.
    pub most_tasks: u32,
}

/// What the submitter has chosen for a job, to sign it again.
pub fn request_of(job: &Job) -> JobRequest {
    let job = job.clone();
    JobRequest {
        module_sha256: job.module_sha256,
        manifest_sha256: job.manifest_sha256,
        argv_mode: job.argv_mode,
        args: job.args,
        common_sha256: job.common_sha256,
        files: job.files,
        trust: job.trust,
        policy: job.policy,
        referee_allowed: job.referee_allowed,
        reuse: job.reuse,
        limits: job.limits,
        seed: job.seed,
        deadline_ms: job.deadline_ms,
    }
}

impl<T: Transport> Client<T> {
    /// Fails unless all storage nodes know standing jobs.
    pub fn check_standing_jobs(&self) -> Result<(), SubmitError> {
        match ReuseMode::on(&self.status().ledger_features, false) {
            ReuseMode::Never => Err(SubmitError::NoStandingJobs),
            ReuseMode::Fresh | ReuseMode::Full => Ok(()),
        }
    }

    /// The newest version of the source `name`, for the first run of a standing job.
    pub async fn version_to_run(&self, name: &str) -> Result<VerifiedSource, SubmitError> {
        let (view, newest) = self.find_version(name).await?;
        if view.version.kept && !newest.source.takes_down() {
            return Ok(newest);
        }
        Err(SubmitError::TakenDown(newest.source.name))
    }

    /// How a standing job publishes its outputs as the source `name` of this key. What `changes`
    /// does not say stays as it is. A new source gets the `job_title`, if that is short enough.
    pub async fn published_as(
        &self,
        name: &str,
        mut changes: Changes,
        job_title: &str,
    ) -> Result<PublishedAs, SubmitError> {
        let key = self.submitter_key().ok_or(SubmitError::NoKey)?;
        let earlier = self.own_source(name).await?.map(|(_, earlier)| earlier);
        if earlier.is_none() && job_title.len() <= MAX_TITLE_BYTES {
            changes.title.get_or_insert_with(|| job_title.to_owned());
        }
        let next = next_version(name, key, earlier.as_ref(), changes, &SplitSpec::Files);
        Ok(PublishedAs {
            name: next.name,
            reach: next.reach,
            title: next.title,
            about: next.about,
            keep: next.keep,
        })
    }

    /// The standing job of this key whose first run is over this version.
    pub fn standing_job_over(
        &self,
        request: &JobRequest,
        (id, version): (SourceId, &Source),
        bounds: Bounds,
        publishes: Option<PublishedAs>,
    ) -> Result<StandingJob, SubmitError> {
        let key = self.submitter_key().ok_or(SubmitError::NoKey)?;
        let drawn = JobNonce(self.transport().random_bytes()?);
        Ok(StandingJob {
            runs: bounds.runs,
            until_ms: bounds.until_ms,
            publishes,
            job: Job {
                task_count: bounds.most_tasks,
                input_root: Digest::NONE,
                deadline_ms: UnixMs(0),
                ..request.job(drawn, key, Tasks::Source(id, version))
            },
        })
    }

    /// Signs a standing job and begins it. Uploads the common file if it is missing.
    pub async fn post_standing(
        &self,
        standing: &StandingJob,
        options: UnsignedOptions,
        common: Option<&[u8]>,
    ) -> Result<StandingJobPosted, SubmitError> {
        let gone = |_| std::future::ready(Err(SubmitError::FilesGone));
        self.post_standing_with_files(standing, options, common, gone, drop)
            .await
    }

    /// Like [`Client::post_standing`]. If the job has files, `common` is their list, and missing
    /// chunks are uploaded as in [`JobUpload::upload_files`](crate::upload::JobUpload::upload_files).
    pub async fn post_standing_with_files<F>(
        &self,
        standing: &StandingJob,
        options: UnsignedOptions,
        common: Option<&[u8]>,
        read: impl Fn(usize) -> F,
        on_uploaded: impl Fn(u64),
    ) -> Result<StandingJobPosted, SubmitError>
    where
        F: Future<Output = Result<Vec<u8>, SubmitError>>,
    {
        self.check_standing_jobs()?;
        standing.check()?;
        let signed = self.sign(standing.encode(self.chain())).await?;
        let signed = signed.ok_or(SubmitError::NoKey)?;
        // Fails if it is too large.
        let id = SignedStandingJob::read(&signed)?.id();
        let request = PostStandingJob {
            standing: signed,
            title: options.title,
            priority: options.priority,
            accept_doubt: Some(options.accepts_doubt),
        };
        if let Some(list) = common.filter(|_| standing.job.files) {
            self.put_blob(Digest::of(list), Bytes::copy_from_slice(list))
                .await?;
        }
        let posted = self.begin_standing(id, &request).await?;
        let Some(missing) = posted.missing else {
            return Ok(posted);
        };
        if standing.job.files {
            let list = FileList::decode(common.ok_or(SubmitError::FilesGone)?)?;
            upload_files(self, &list, &posted.missing_chunks, read, on_uploaded).await?;
        } else {
            let common = common.filter(|bytes| Digest::of(bytes) == missing);
            let common = common.ok_or(SubmitError::CommonGone)?;
            self.put_blob(missing, Bytes::copy_from_slice(common))
                .await?;
        }
        let posted = self.begin_standing(id, &request).await?;
        match posted.missing {
            None => Ok(posted),
            Some(_) => Err(SubmitError::StillMissing(1)),
        }
    }

    /// Repeating this changes nothing.
    async fn begin_standing(
        &self,
        id: StandingJobId,
        request: &PostStandingJob,
    ) -> Result<StandingJobPosted, ClientError> {
        let request = routes::post_standing_job(request);
        let posted = self.request(Caller::Submitter, request).await?;
        if posted.standing_id == id {
            return Ok(posted);
        }
        let reason = format!("it calls standing job {id} {}", posted.standing_id);
        Err(self.not_understood(reason))
    }

    /// The standing jobs of this key, newest first.
    pub async fn standing_jobs(
        &self,
        state: Option<StandingJobState>,
    ) -> Result<Vec<StandingJobView>, ClientError> {
        let request = routes::standing_jobs().state(state.map(StandingJobState::as_str));
        self.list(Caller::Submitter, request).await
    }

    /// A standing job with its newest runs. Everybody may see it.
    pub async fn standing_job(&self, id: StandingJobId) -> Result<StandingJobView, ClientError> {
        let call = Call::of(Caller::Anyone, routes::standing_job(id));
        self.standing_job_from(id, &call).await
    }

    /// Ends a standing job, as its submitter or with an admin's token.
    pub async fn cancel_standing(&self, id: StandingJobId) -> Result<StandingJobView, SubmitError> {
        let request = Cancel {
            job_id: JobId(id.0),
            time_ms: self.now(),
        };
        let cancel = match self.transport().upload_owner() {
            // An admin who uses a token ends the standing jobs of others, without a signature.
            Some(_) => None,
            None => self.sign(request.encode(self.chain())).await?,
        };
        let request = routes::cancel_standing_job(id, &CancelJob { cancel });
        let call = Call::of(Caller::Submitter, request);
        Ok(self.standing_job_from(id, &call).await?)
    }

    async fn standing_job_from(
        &self,
        id: StandingJobId,
        call: &Call,
    ) -> Result<StandingJobView, ClientError> {
        let view: StandingJobView = self.json(call).await?;
        if view.standing_id == id {
            return Ok(view);
        }
        let reason = format!(
            "it returned standing job {} instead of {id}",
            view.standing_id
        );
        Err(self.not_understood(reason))
    }

    /// What the submitter has signed for a standing job. Fails if the coordinator gives another
    /// standing job.
    pub fn signed_standing(&self, view: &StandingJobView) -> Result<StandingJob, ClientError> {
        let id = view.standing_id;
        let signed = SignedStandingJob::decode(self.chain(), &view.standing).ok();
        match signed.filter(|signed| signed.id() == id) {
            Some(signed) => Ok(signed.standing_job().clone()),
            None => Err(ClientError::WrongBytes {
                sha256: Digest(id.0),
            }),
        }
    }

    /// The standing jobs around a source.
    pub async fn source_chain(&self, name: &str) -> Result<ChainView, ClientError> {
        self.request(Caller::Anyone, routes::source_chain(name))
            .await
    }

    /// The job of which a version has the outputs, after comparing its id with `made_by`. `None`
    /// without one.
    pub fn made_with(&self, view: &SourceView) -> Result<Option<Job>, ClientError> {
        let version = self.signed_source(&view.version.source)?;
        let (Some(entry), Some(id)) = (&view.made_with, version.made_by) else {
            return Ok(None);
        };
        let is_it = |signed: &SignedJob| {
            let (job, publication) = (signed.job(), version.publication());
            signed.id() == id
                && job.submitter_key == version.owner_key
                && publication.is_none_or(|publication| publication.standing.has_run(job))
        };
        let signed = SignedJob::decode(self.chain(), entry).ok();
        match signed.filter(is_it) {
            Some(signed) => Ok(Some(signed.job().clone())),
            None => Err(ClientError::WrongBytes {
                sha256: Digest(id.0),
            }),
        }
    }

    /// The program of the job with which versions of the source `name` were made. `None` if it was
    /// withdrawn and no standing job has it.
    pub async fn program_of_source(
        &self,
        name: &str,
        job: &Job,
    ) -> Result<Option<ProgramView>, ClientError> {
        let hashes = (job.module_sha256, job.manifest_sha256);
        let is_it =
            |program: &ProgramView| (program.module_sha256, program.manifest_sha256) == hashes;
        let chain = self.source_chain(name).await?;
        let makers = chain.standing_jobs.iter();
        let makers = makers.filter(|standing| standing.publishes.as_deref() == Some(name));
        let programs: BTreeSet<&str> = makers.map(|standing| standing.program.as_str()).collect();
        for program in programs {
            let program = self.program(program).await?;
            if is_it(&program) {
                return Ok(Some(program));
            }
        }
        Ok(self.programs().await?.into_iter().find(is_it))
    }
}
