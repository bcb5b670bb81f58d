//! Gives the engine of standing jobs the checks that the handlers apply to jobs and versions.

use super::super::blobs::put::own;
use super::super::jobs::check::{CheckedLeaves, check_limits};
use super::super::jobs::recording::{Unsigned, record_signed};
use super::super::jobs::start_jobs;
use super::super::sources::publish;
use super::super::sources::reading::access;
use super::super::{Api, ApiError, verdict};
use super::begin;
use super::check::check_submitter;
use crate::standing_jobs::{Admission, Context, engine};
use crate::store::{BlobInfo, StandingJobRecord};
use shared::ids::{JobId, SourceId, SubmitterKey};
use shared::job::SignedJob;
use shared::job::leaf::{Leaf, encode_list};
use shared::source::Source;
use std::collections::BTreeMap;

/// Runs the engine of standing jobs. Never returns.
pub(in super::super) async fn run_standing_jobs(api: &Api) {
    let context = Context {
        background: api.background(),
        events: &api.standing_events,
        admission: api,
    };
    engine::run(&context).await;
}

impl Admission for Api {
    async fn begin_standing(&self, standing: &StandingJobRecord) -> Result<(), ApiError> {
        begin(self, standing).await.map(drop)
    }

    async fn may_read(&self, source: &str, key: SubmitterKey) -> Result<bool, ApiError> {
        Ok(access(self, source, key).await?.may_read)
    }

    async fn check_input(
        &self,
        standing: &StandingJobRecord,
        version: Option<SourceId>,
    ) -> Result<(), ApiError> {
        if !standing.posted.refuses_wrong_input {
            return Ok(());
        }
        let owner = standing.posted.submitter_key;
        Box::pin(verdict::check_input(self, owner, version, &[])).await
    }

    async fn record_run(
        &self,
        run: &SignedJob,
        of: &StandingJobRecord,
        version: SourceId,
    ) -> Result<(), ApiError> {
        check_submitter(self, run.job().submitter_key).await?;
        check_limits(run.job(), &self.config.limits)?;
        self.check_input(of, Some(version)).await?;
        let unsigned = Unsigned {
            title: of.posted.title.clone(),
            priority: Some(of.posted.priority),
            input_from: &[],
            corrects: None,
            max_failures: None,
            uploads: &BTreeMap::new(),
        };
        let leaves = CheckedLeaves::Source(version);
        record_signed(self, run, unsigned, &leaves, &[]).await
    }

    async fn start_run(&self, run: JobId) -> Result<(), ApiError> {
        start_jobs(self, &[run]).await
    }

    async fn outputs(&self, run: JobId) -> Result<Vec<Leaf>, ApiError> {
        publish::origin::outputs(self, run).await
    }

    async fn record_version(
        &self,
        source: &Source,
        entry: &[u8],
        chunks: &[Leaf],
    ) -> Result<(), ApiError> {
        publish::record(self, source, entry, encode_list(chunks)).await
    }

    async fn own_blob(&self, owner: SubmitterKey, blob: &BlobInfo) -> Result<(), ApiError> {
        own(self, owner, blob).await
    }

    async fn begin_version(&self, version: SourceId) -> Result<(), ApiError> {
        publish::begin(self, version).await.map(drop)
    }
}
