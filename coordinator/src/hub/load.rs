//! Loads a recorded job from the store for the engine. Before that, its tasks take the results of
//! earlier jobs.

use super::HubContext;
use super::job_context::{JobContext, Source, Tasks};
use super::repair_work::{self, StoredDispute};
use super::reuse::Lookup;
use crate::store::{JobRecord, JobStage, NewJob, ReviewState, Store};
use anyhow::{Context as _, Result, bail, ensure};
use server::outage::Outage;
use shared::api::jobs::{Priority, ReuseView};
use shared::ids::{ChainId, JobId, UnixMs};
use shared::job::leaf::{Leaf, decode_subset_list};
use shared::job::{Input, Job, ReuseMode, SignedJob};
use std::collections::{HashMap, HashSet};
use std::sync::Arc;

/// A job as the store has it, and which of its tasks are decided.
#[derive(Debug)]
pub(super) struct LoadedJob {
    pub(super) context: Arc<JobContext>,
    pub(super) decided: Vec<u32>,
    pub(super) accepted: u32,
    pub(super) failed: u32,
    pub(super) created_at_ms: UnixMs,
    pub(super) deadline_ms: UnixMs,
    /// False if the deadline counts from the block of its Job, and that is not stored yet.
    pub(super) is_deadline_final: bool,
    pub(super) priority: Priority,
    /// Whether it is loaded only for disputes and checks. All its tasks then count as decided.
    pub(super) has_ended: bool,
    pub(super) disputes: Vec<StoredDispute>,
    /// The result of its lookup, if that is still to be recorded.
    pub(super) lookup: Option<ReuseView>,
}

/// Why a job is loaded.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Purpose {
    Run,
    /// The storage nodes have just refused results of earlier jobs, and the job would find them
    /// again. It computes what it lacks.
    RunWithoutLookups,
    /// It has ended, and has disputes or checks.
    Repair,
}

/// A job cannot be repaired until its owner uploads its inputs again.
#[derive(Debug, thiserror::Error)]
#[error("some of its inputs are not stored")]
pub(super) struct InputsGone;

/// Loads a running job. `None` if the job is unknown, has not begun or is ending, or if it has ended
/// and is not to be repaired.
pub(super) async fn load(
    hub: &HubContext,
    id: JobId,
    purpose: Purpose,
) -> Result<Option<LoadedJob>> {
    let store = &hub.store;
    let Some(mut record) = store.job_get(id).await? else {
        return Ok(None);
    };
    let has_ended = record.stage.state().has_ended();
    let may_load = if purpose == Purpose::Repair {
        let repair = store.repair_get(id, hub.time.now()).await?;
        has_ended && repair.is_some_and(|repair| repair.obstacle.is_none())
    } else {
        record.stage == JobStage::Running
    };
    if !may_load {
        return Ok(None);
    }
    // A rebuilt database lacks the inputs that the storage nodes have deleted.
    if has_ended && !store.job_has_all_inputs(id).await? {
        return Err(InputsGone.into());
    }

    let context = context(store, hub.config.chain, &record).await?;
    let mut lookup = None;
    if context.job.reuse == ReuseMode::Full && purpose == Purpose::Run {
        let is_first = record.reuse.is_none();
        match Lookup::new(hub, &context).take(is_first).await {
            Ok(unrecorded) => lookup = unrecorded,
            Err(error) if Outage::of(&error).is_some() => return Err(error.into()),
            Err(error) => {
                tracing::error!(job.id = %id, %error, "the results of earlier jobs cannot be looked up: the job computes everything that it lacks");
            }
        }
        // It may have ended meanwhile, and has other counts now.
        let Some(newer) = running(store, id).await? else {
            return Ok(None);
        };
        record = newer;
    }
    let decided = if has_ended {
        (0..record.job.task_count).collect()
    } else {
        store.decided_tasks(id).await?
    };
    let work = repair_work::read(hub, id, ReviewState::Disputed, &HashSet::new()).await?;
    let lasts_from_block = record.job.lasts_ms.filter(|_| record.index.is_none());
    let estimate = lasts_from_block.map_or_default(|ms| hub.time.now().plus(ms));
    let deadline_ms = record.job.deadline_ms.max(estimate);
    Ok(Some(LoadedJob {
        context: Arc::new(context),
        decided,
        has_ended,
        disputes: work.disputes,
        accepted: record.accepted,
        failed: record.failed,
        created_at_ms: record.job.created_at_ms,
        deadline_ms,
        is_deadline_final: lasts_from_block.is_none(),
        lookup,
        priority: record.job.priority,
    }))
}

/// A recorded job with its leaves, whether it runs or not.
pub(super) async fn context_of(hub: &HubContext, id: JobId) -> Result<JobContext> {
    let record = hub.store.job_get(id).await?;
    let record = record.context("the job is not recorded")?;
    context(&hub.store, hub.config.chain, &record).await
}

/// A job that is running.
async fn running(store: &Store, id: JobId) -> Result<Option<JobRecord>> {
    let record = store.job_get(id).await?;
    Ok(record.filter(|record| record.stage == JobStage::Running))
}

/// The signed job with its leaves.
async fn context(store: &Store, chain: ChainId, stored: &JobRecord) -> Result<JobContext> {
    let record = &stored.job;
    let signed = decode(chain, record)?;
    let tasks = match signed.job().input {
        _ if stored.blobs_deleted => Tasks::own(borrowed(store, chain, stored).await?),
        Input::Subset { parent } => {
            let parent = store.job_get(parent).await?;
            let parent = parent.context("the job whose tasks it runs again is not recorded")?;
            let source = source(store, &parent.job, decode(chain, &parent.job)?.job()).await?;
            let list = leaf_list(store, record, Leaf::SUBSET_LEN).await?;
            Tasks::of_parent(source, decode_subset_list(&list)?)
        }
        Input::Chunks | Input::Range(_) | Input::Source { .. } => {
            Tasks::own(source(store, record, signed.job()).await?)
        }
    };
    let (program, title) = (record.program.clone(), record.title.clone());
    let job = signed.job().clone();
    // Without its module the job is still taken up. Its tasks then fail, and say why.
    let module = store.blob_info(job.module_sha256).await?;
    let module_bytes = module.map_or(0, |module| module.len);
    let files = match job.file_list_sha256() {
        Some(sha256) => {
            let list = store.file_list(sha256).await?;
            Some(Arc::new(list.context("the file list is not in the store")?))
        }
        None => None,
    };
    Ok(JobContext::new(
        record.id,
        job,
        program,
        title,
        tasks,
        module_bytes,
        files,
    ))
}

fn decode(chain: ChainId, job: &NewJob) -> Result<SignedJob> {
    SignedJob::decode(chain, &job.signed).context("the recorded job does not decode")
}

/// Leaves of a job that is not a subset job.
async fn source(store: &Store, record: &NewJob, job: &Job) -> Result<Source> {
    match job.input {
        Input::Range(range) => Ok(Source::Range(range)),
        Input::Chunks | Input::Source { .. } => {
            let list = leaf_list(store, record, Leaf::CHUNK_LEN).await?;
            Ok(Source::Chunks(list))
        }
        Input::Subset { .. } => bail!("its tasks are those of another job"),
    }
}

/// The leaves of a job whose data is deleted, as far as jobs that have taken its results have them.
async fn borrowed(store: &Store, chain: ChainId, record: &JobRecord) -> Result<Source> {
    let mut leaves = HashMap::new();
    for id in store.takers(record.num).await? {
        let taker = store.job_get(id).await?;
        let taker = taker.context("a job that has taken its results is not recorded")?;
        let source = source(store, &taker.job, decode(chain, &taker.job)?.job()).await?;

        for (task, taking_task) in store.taken_tasks(record.num, id).await? {
            leaves.extend(source.leaf(taking_task).map(|leaf| (task, leaf)));
        }
    }
    Ok(Source::Borrowed(leaves))
}

/// The leaf list of a job with `each` bytes for each task.
async fn leaf_list(store: &Store, record: &NewJob, each: usize) -> Result<Vec<u8>> {
    let sha256 = record.leaves_sha256.context("it has no leaf list")?;
    let len = u64::from(record.task_count) * each as u64;
    let bytes = store.blob_bytes(sha256, len).await?;
    let bytes = bytes.context("the leaf list is not in the store")?;
    ensure!(
        bytes.len() as u64 == len,
        "the leaf list has {} bytes, the job's {} tasks need {len}",
        bytes.len(),
        record.task_count
    );
    Ok(bytes)
}
