//! Shows the chain around a source (`GET sources/{name}/chain`): the standing jobs that produce its
//! data, and those that read it or data derived from it.

use super::super::extract::Path;
use super::super::shares::Network;
use super::super::standing_jobs::view::view;
use super::super::{Api, ApiError};
use super::behind::Steps;
use super::reading::by_name;
use crate::store::{
    SourceRecord, StandingJobRecord, StandingJobStage, WhichSource, WhichStandingJobs,
};
use axum::Json;
use axum::extract::State;
use shared::api::behind::Behind;
use shared::api::chain::{ChainInput, ChainSource, ChainView, MAX_CHAIN_SOURCES};
use shared::api::problem::Problem;
use shared::ids::JobId;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;

/// Newest standing jobs that are looked at for each source, in each direction.
const STANDING_JOBS_OF_SOURCE: u32 = 100;
/// Maximum number of standing jobs of an answer. Each has its newest runs.
const MAX_STANDING_JOBS: usize = 500;

/// The standing jobs around a source, with the sources between them.
///
/// `cut` says that some are missing.
#[utoipa::path(get, path = "/api/v1/sources/{name}/chain", tag = "sources",
    params(("name" = String, Path, example = "logs", pattern = "^[a-z][a-z0-9-]{1,39}$")),
    responses((status = 200, body = ChainView), (status = 404, body = Problem)))]
pub(in super::super) async fn chain(
    State(api): State<Arc<Api>>,
    network: Network,
    Path(name): Path<String>,
) -> Result<Json<ChainView>, ApiError> {
    by_name(&api, &name).await?;
    // Everybody may ask, and much is looked up.
    let _turn = api.shares.turn(network).await?;
    let mut chain = Chain::default();
    for direction in [Direction::Origin, Direction::Use] {
        chain.follow(&api, &name, direction).await?;
    }
    let mut standing_jobs = Vec::with_capacity(chain.standing_jobs.len());
    for standing in chain.standing_jobs.into_values() {
        standing_jobs.push(view(&api, standing).await?);
    }
    let mut sources = Vec::with_capacity(chain.sources.len());
    let mut steps = Steps::default();
    for source in chain.sources.into_values() {
        let made_from = input_of(&api, source.source.made_by).await?;
        let behind = steps.behind(&api, &source).await?.into_iter().next();
        sources.push(chain_source(source, made_from, behind));
    }
    Ok(Json(ChainView {
        sources,
        standing_jobs,
        cut: chain.cut,
    }))
}

#[derive(Debug, Clone, Copy)]
enum Direction {
    /// To the sources from which the data comes.
    Origin,
    /// To the sources that are made of it.
    Use,
}

/// What was found so far.
#[derive(Debug, Default)]
struct Chain {
    /// Newest versions by name.
    sources: BTreeMap<String, SourceRecord>,
    /// By their number in the store.
    standing_jobs: BTreeMap<i64, StandingJobRecord>,
    cut: bool,
}

impl Chain {
    /// Adds what lies in one direction from a source.
    async fn follow(
        &mut self,
        api: &Api,
        name: &str,
        direction: Direction,
    ) -> Result<(), ApiError> {
        let mut seen = BTreeSet::from([name.to_owned()]);
        let mut waiting = VecDeque::from([name.to_owned()]);
        while let Some(name) = waiting.pop_front() {
            if !self.add_source(api, &name).await? {
                continue;
            }
            let which = match direction {
                Direction::Origin => WhichStandingJobs::Publishing(&name),
                Direction::Use => WhichStandingJobs::Reading(&name),
            };
            let page = api
                .store
                .standing_jobs_page(which, None, STANDING_JOBS_OF_SOURCE);
            let page = page.await?;
            self.cut |= page.next.is_some();
            for standing in page.items {
                if !is_shown(api, &standing).await? {
                    continue;
                }
                if self.standing_jobs.len() >= MAX_STANDING_JOBS {
                    self.cut = true;
                    break;
                }
                let next = match direction {
                    Direction::Origin => Some(&standing.posted.reads),
                    Direction::Use => standing.posted.publishes.as_ref(),
                };
                if let Some(next) = next
                    && seen.insert(next.clone())
                {
                    waiting.push_back(next.clone());
                }
                self.standing_jobs.insert(standing.num, standing);
            }
        }
        Ok(())
    }

    /// Adds the newest version of a source. Returns `false` if it has none yet, or if there are too
    /// many sources.
    async fn add_source(&mut self, api: &Api, name: &str) -> Result<bool, ApiError> {
        if self.sources.contains_key(name) {
            return Ok(true);
        }
        if self.sources.len() >= MAX_CHAIN_SOURCES {
            self.cut = true;
            return Ok(false);
        }
        let Some(newest) = api.store.source_get(WhichSource::Newest(name)).await? else {
            return Ok(false);
        };
        self.sources.insert(name.to_owned(), newest);
        Ok(true)
    }
}

/// Whether a standing job belongs to the chain: it is on the ledger and has not ended, or the
/// newest version of a source has its outputs.
async fn is_shown(api: &Api, standing: &StandingJobRecord) -> Result<bool, ApiError> {
    match standing.stage {
        StandingJobStage::Uploading => return Ok(false),
        StandingJobStage::Recording | StandingJobStage::Open | StandingJobStage::Closing => {
            return Ok(true);
        }
        StandingJobStage::Ended => {}
    }
    let (Some(name), Some(published)) = (&standing.posted.publishes, standing.published) else {
        return Ok(false);
    };
    let newest = api.store.source_find(WhichSource::Newest(name)).await?;
    Ok(newest.is_some_and(|newest| newest.source.version == published.version))
}

/// The version that a run has read. `None` for other jobs: only the runs of standing jobs are
/// shown to everybody.
async fn input_of(api: &Api, job: Option<JobId>) -> Result<Option<ChainInput>, ApiError> {
    let Some(job) = job else {
        return Ok(None);
    };
    let run = api.store.job_get(job).await?;
    let Some(id) = run.and_then(|run| run.standing.and(run.job.source)) else {
        return Ok(None);
    };
    let Some(read) = api.store.source_find(WhichSource::Id(id)).await? else {
        return Ok(None);
    };
    let (name, version) = (read.source.name, read.source.version);
    let newest = api.store.source_find(WhichSource::Newest(&name)).await?;
    Ok(Some(ChainInput {
        name,
        version,
        newest_version: newest.map_or(version, |newest| newest.source.version),
    }))
}

fn chain_source(
    record: SourceRecord,
    made_from: Option<ChainInput>,
    behind: Option<Behind>,
) -> ChainSource {
    ChainSource {
        name: record.source.name,
        owner_key: record.owner_key,
        version: record.source.version,
        chunk_count: record.source.chunk_count,
        new_chunks: record.added.0,
        published_at_ms: record.published_at_ms,
        made_by: record.source.made_by,
        made_from,
        behind,
    }
}
