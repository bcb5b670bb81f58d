//! Runs standing jobs while their submitters are away (docs/spec/SOURCES.md section 6).

pub(crate) mod engine;
pub(crate) mod events;
mod next_run;
mod publishing;
pub(crate) mod writer;

use crate::background;
use crate::store::{BlobInfo, JobRecord, JobStage, StandingJobRecord, Store, WhichSource};
use events::Notifier;
use server::problem::ApiError;
use shared::ids::{JobId, SourceId, SubmitterKey};
use shared::job::SignedJob;
use shared::job::leaf::Leaf;
use shared::source::Source;
use std::ops::Deref;

/// The parts of the coordinator that the engine uses: those of all background work, and two more.
pub(crate) struct Context<'a, I> {
    pub(crate) background: background::Context<'a>,
    pub(crate) events: &'a Notifier,
    pub(crate) admission: &'a I,
}

impl<'a, I> Deref for Context<'a, I> {
    type Target = background::Context<'a>;

    fn deref(&self) -> &Self::Target {
        &self.background
    }
}

/// Admits runs and versions by the same rules as those that a submitter posts.
pub(crate) trait Admission {
    /// Queues a standing job for the ledger if its common file is there.
    async fn begin_standing(&self, standing: &StandingJobRecord) -> Result<(), ApiError>;
    async fn may_read(&self, source: &str, key: SubmitterKey) -> Result<bool, ApiError>;
    /// Fails if the version is known to be wrong, unless the standing job accepts that.
    async fn check_input(
        &self,
        standing: &StandingJobRecord,
        version: Option<SourceId>,
    ) -> Result<(), ApiError>;
    /// Checks and records a run over this version.
    async fn record_run(
        &self,
        run: &SignedJob,
        of: &StandingJobRecord,
        version: SourceId,
    ) -> Result<(), ApiError>;
    /// Queues a recorded run for the ledger.
    async fn start_run(&self, run: JobId) -> Result<(), ApiError>;
    /// The chunks that a version made by this run must have.
    async fn outputs(&self, run: JobId) -> Result<Vec<Leaf>, ApiError>;
    /// Checks and records a version, which then waits for its chunks.
    async fn record_version(
        &self,
        source: &Source,
        entry: &[u8],
        chunks: &[Leaf],
    ) -> Result<(), ApiError>;
    /// Counts a stored blob as an upload of `owner`.
    async fn own_blob(&self, owner: SubmitterKey, blob: &BlobInfo) -> Result<(), ApiError>;
    /// Queues a recorded version for the ledger if its chunks are there.
    async fn begin_version(&self, version: SourceId) -> Result<(), ApiError>;
}

/// Whether the run is complete, and what was published for the standing job does not have its
/// outputs. They change when a result was wrong and its task is decided again.
pub(crate) fn is_unpublished(standing: &StandingJobRecord, run: &JobRecord) -> bool {
    let is_published = standing.published.is_some_and(|published| {
        (published.job, published.taken_back) == (run.job.id, run.taken_back)
    });
    run.stage == JobStage::Complete && standing.posted.publishes.is_some() && !is_published
}

/// Number of the version that a run reads.
pub(crate) async fn version_of(store: &Store, run: &JobRecord) -> Result<u64, ApiError> {
    let Some(id) = run.job.source else {
        return Ok(0);
    };
    let version = store.source_find(WhichSource::Id(id)).await?;
    Ok(version.map_or(0, |version| version.source.version))
}
