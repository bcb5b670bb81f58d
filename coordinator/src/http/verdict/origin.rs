//! Finds the jobs whose outputs a version has.

use super::super::jobs::decode;
use super::super::{Api, ApiError};
use super::results::JobResults;
use crate::store::{JobRecord, StandingJobRecord};
use shared::api::jobs::EarlierResult;
use shared::source::Source;
use shared::standing_job::SignedStandingJob;

/// The jobs behind a version.
#[derive(Debug)]
pub(in super::super) struct Origin {
    /// The job that made it. Readers reduce it with that job's function.
    maker: Option<JobRecord>,
    /// The newest job with these outputs: a later run publishes nothing if its outputs are equal.
    /// For data that the owner has published over the outputs of a run, that run.
    pub(in super::super) latest: Option<JobRecord>,
    /// The standing job that has the present function.
    pub(in super::super) standing: Option<StandingJobRecord>,
}

impl Origin {
    pub(in super::super) async fn of(api: &Api, version: &Source) -> Result<Self, ApiError> {
        let store = &api.store;
        let maker = match version.made_by {
            Some(job) => store.job_get(job).await?,
            None => None,
        };
        let made_for = match maker.as_ref().and_then(|maker| maker.standing) {
            Some(standing) => store.standing_get(standing).await?,
            None => None,
        };
        // The owner may have published the outputs of a run under another name.
        let made_for = made_for.filter(|one| one.posted.publishes.as_ref() == Some(&version.name));
        let writer = store.standing_writing(&version.name, version.owner_key, None);
        let writer = writer.await?.filter(|writer| {
            writer.end.is_none() || made_for.as_ref().is_some_and(|old| old.num < writer.num)
        });
        let published = [&writer, &made_for].map(|standing| standing.as_ref()?.published);
        let published = published
            .into_iter()
            .flatten()
            .find(|run| maker.is_none() || run.version == version.version);
        let latest = match (published, &maker) {
            (Some(run), _) => Some(run.job),
            (None, Some(maker)) if maker.standing.is_some() => {
                store.confirming_run(maker.job.id, version.root).await?
            }
            (None, _) => None,
        };
        let latest = match latest {
            Some(job) if Some(job) != version.made_by => store.job_get(job).await?,
            _ => maker.clone(),
        };
        Ok(Self {
            maker,
            latest,
            standing: writer.or(made_for),
        })
    }

    pub(in super::super) fn has_other_function(&self) -> Result<bool, ApiError> {
        let (Some(maker), Some(standing)) = (&self.maker, &self.standing) else {
            return Ok(false);
        };
        let standing =
            SignedStandingJob::read(&standing.posted.signed).map_err(ApiError::internal)?;
        let (old, new) = (decode(maker)?, &standing.standing_job().job);
        Ok(old.module_sha256 != new.module_sha256
            || old.manifest_sha256 != new.manifest_sha256
            || old.args != new.args
            || old.common_sha256 != new.common_sha256
            || old.seed != new.seed)
    }

    /// Whether a result in the version is void, or was decided again with another output.
    pub(in super::super) async fn has_wrong_output(
        &self,
        api: &Api,
        version: &Source,
    ) -> Result<bool, ApiError> {
        let (Some(job), Some(used)) = (&self.latest, self.outputs_in(version)) else {
            return Ok(false);
        };
        let results = Box::pin(JobResults::read(api, job, false)).await?;
        Box::pin(results.differ_from(api, &used)).await
    }

    /// `None` unless the version has the outputs of a job.
    pub(super) fn outputs_in(&self, version: &Source) -> Option<EarlierResult> {
        self.maker.as_ref()?;
        Some(EarlierResult {
            job_id: self.latest.as_ref()?.job.id,
            outputs_root: version.root,
            own_tasks: Vec::new(),
        })
    }
}
