//! The progress of a project, in which each task counts once.
//!
//! A batch is a job with its reruns and corrections. Batches with the same program, arguments and
//! inputs are one piece of work. Tasks that a batch shares with an earlier, smaller one are known
//! from the results that it has reused.

use super::super::jobs::program_notes::KnownNotes;
use super::super::jobs::progress::{ends_of, rerun_tasks};
use super::super::{Api, ApiError};
use crate::store::JobRecord;
use shared::api::jobs::JobState;
use shared::guest::exit_codes::ExitCodes;
use shared::ids::{Digest, JobId, JobSeed};
use shared::job::precedence::Rank;
use shared::job::{NotReused, read_job};
use std::collections::BTreeMap;
use std::iter::once;

/// Numbers of tasks.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct Totals {
    pub(super) all: u64,
    pub(super) done: u64,
    pub(super) failed: u64,
}

/// The numbers of a project's batches, so that only those that have changed are counted again.
#[derive(Debug, Default)]
pub(super) struct CountedBatches {
    /// The project's jobs at the last count, oldest first.
    jobs: Vec<JobId>,
    batches: BTreeMap<JobId, (Vec<Version>, Counted)>,
}

/// All that the numbers of a job depend on.
#[derive(Debug, PartialEq, Eq)]
struct Version {
    job: JobId,
    last_seq: u64,
    taken_back: u64,
    is_deleted: bool,
    answers: ExitCodes,
}

#[derive(Debug, Clone)]
struct Counted {
    work: Work,
    own: Totals,
    repeated: Repeated,
}

/// Numbers of the tasks that a batch has in common with earlier ones, by their state there when it
/// began.
#[derive(Debug, Clone, Copy, Default)]
struct Repeated {
    done: u64,
    failed: u64,
}

/// What a job computes, whatever its limits and trust level are.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Work {
    module: Digest,
    args: Vec<Vec<u8>>,
    common: Digest,
    seed: JobSeed,
    inputs: Digest,
}

/// A job with its reruns.
struct Family<'a> {
    job: &'a JobRecord,
    reruns: Vec<JobRecord>,
    /// Exit codes that are results.
    answers: ExitCodes,
}

struct Batch<'a> {
    original: Family<'a>,
    corrections: Vec<Family<'a>>,
}

impl CountedBatches {
    /// Counts the tasks of `jobs`, which are all jobs and reruns of the project, oldest first.
    pub(super) async fn count(
        &mut self,
        api: &Api,
        project: &str,
        jobs: &[JobRecord],
    ) -> Result<Totals, ApiError> {
        let ids: Vec<JobId> = jobs.iter().map(|record| record.job.id).collect();
        // Which tasks a batch repeats depends on the jobs before it.
        if !ids.starts_with(&self.jobs) {
            self.batches.clear();
        }
        self.jobs = ids;
        let mut counted = Vec::new();
        for batch in batches(api, jobs).await? {
            let (id, versions) = (batch.original.job.job.id, batch.versions());
            let numbers = match self.batches.remove(&id) {
                Some((known, numbers)) if known == versions => numbers,
                _ => batch.count(api, project).await?,
            };
            counted.push(numbers.clone());
            self.batches.insert(id, (versions, numbers));
        }
        Ok(add_up(counted))
    }
}

/// Adds up batches, which are given oldest first.
fn add_up(batches: Vec<Counted>) -> Totals {
    let mut pieces: BTreeMap<Work, (Totals, Repeated)> = BTreeMap::new();
    for batch in batches {
        // Only the first batch of a piece can repeat tasks of other pieces.
        let first = (batch.own, batch.repeated);
        let (best, _) = pieces.entry(batch.work).or_insert(first);
        let all = best.all.max(batch.own.all);
        if batch.own.done >= best.done {
            *best = batch.own;
        }
        best.all = all;
    }
    let mut sum = Totals::default();
    let (mut open, mut largest) = (0, 0);
    for (own, repeated) in pieces.into_values() {
        sum.all += own.all.saturating_sub(repeated.done + repeated.failed);
        sum.done += own.done.saturating_sub(repeated.done);
        open += own.all.saturating_sub(own.done + own.failed);
        largest = largest.max(own.all);
    }
    // A task that has failed in two batches may have got a result in either, or in both.
    let all = sum.all.max(largest);
    let done = sum.done.min(all);
    Totals {
        all,
        done,
        failed: (all - done).saturating_sub(open),
    }
}

/// Oldest first. A correction whose original is not in the project is a batch of its own.
async fn batches<'a>(api: &Api, jobs: &'a [JobRecord]) -> Result<Vec<Batch<'a>>, ApiError> {
    let mut reruns: BTreeMap<JobId, Vec<JobRecord>> = BTreeMap::new();
    for record in jobs {
        if let Some(parent) = record.job.parent {
            reruns.entry(parent).or_default().push(record.clone());
        }
    }
    let posted = || jobs.iter().filter(|record| record.job.parent.is_none());
    let ids: Vec<JobId> = posted().map(|record| record.job.id).collect();
    let links = api.store.job_links(&ids).await?;
    let mut programs = KnownNotes::default();
    let mut batches: Vec<Batch<'a>> = Vec::new();
    for job in posted() {
        let family = Family {
            job,
            reruns: reruns.remove(&job.job.id).unwrap_or_default(),
            answers: programs.of(api, job).await?.success_exit_codes.clone(),
        };
        let corrects = links.get(&job.job.id).and_then(|links| links.corrects);
        let is_original = |batch: &&mut Batch<'a>| Some(batch.original.job.job.id) == corrects;
        match corrects.and_then(|_| batches.iter_mut().find(is_original)) {
            Some(batch) => batch.corrections.push(family),
            None => batches.push(Batch {
                original: family,
                corrections: Vec::new(),
            }),
        }
    }
    Ok(batches)
}

impl Family<'_> {
    async fn ends(&self, api: &Api) -> Result<Vec<Rank>, ApiError> {
        ends_of(api, self.job, &self.reruns, &self.answers).await
    }
}

impl Batch<'_> {
    /// Its jobs, each with the exit codes that are results.
    fn jobs(&self) -> impl Iterator<Item = (&JobRecord, &ExitCodes)> {
        let families = once(&self.original).chain(&self.corrections);
        families.flat_map(|family| {
            let jobs = once(family.job).chain(&family.reruns);
            jobs.map(|job| (job, &family.answers))
        })
    }

    fn versions(&self) -> Vec<Version> {
        let versions = self.jobs().map(|(job, answers)| Version {
            job: job.job.id,
            last_seq: job.last_seq,
            taken_back: job.taken_back,
            is_deleted: job.deleted_at_ms.is_some(),
            answers: answers.clone(),
        });
        versions.collect()
    }

    async fn count(&self, api: &Api, project: &str) -> Result<Counted, ApiError> {
        let record = self.original.job;
        let job = read_job(&record.job.signed).map_err(ApiError::internal)?;
        let (done, failed) = self.done_and_failed(api).await?;
        let is_given_up = record.stage.state() == JobState::Cancelled
            && self.jobs().all(|(job, _)| job.ended_at_ms.is_some());
        let mut repeated = repeated(api, project, record).await?;
        let (all, failed) = if record.deleted_at_ms.is_some() {
            repeated.failed = repeated.failed.saturating_sub(failed);
            (done, 0)
        } else if is_given_up {
            (done + failed, failed)
        } else {
            (job.task_count.into(), failed)
        };
        Ok(Counted {
            work: Work {
                module: job.module_sha256,
                args: job.args,
                common: job.common_sha256,
                seed: job.seed,
                inputs: job.input_root,
            },
            own: Totals { all, done, failed },
            repeated,
        })
    }

    async fn done_and_failed(&self, api: &Api) -> Result<(u64, u64), ApiError> {
        let record = self.original.job;
        let may_have_answers = record.failed > 0 && !self.original.answers.is_empty();
        if !may_have_answers && self.jobs().count() == 1 {
            return Ok((record.stored.into(), record.failed.into()));
        }
        let mut ends = self.original.ends(api).await?;
        for correction in &self.corrections {
            let tasks = rerun_tasks(api, correction.job).await?;
            for (task, end) in tasks.into_iter().zip(correction.ends(api).await?) {
                if let Some(known) = ends.get_mut(task as usize) {
                    *known = end.max(*known);
                }
            }
        }
        let done = ends.iter().filter(|end| **end == Rank::Answered).count();
        let failed = ends.iter().filter(|end| **end == Rank::Failed).count();
        Ok((done as u64, failed as u64))
    }
}

/// The tasks that a job has in common with earlier jobs of the project.
async fn repeated(api: &Api, project: &str, record: &JobRecord) -> Result<Repeated, ApiError> {
    let Some(reuse) = record.reuse.as_ref().filter(|reuse| reuse.taken > 0) else {
        return Ok(Repeated::default());
    };
    let reused = u64::from(api.store.project_reused(project, record).await?);
    if reused == 0 {
        return Ok(Repeated::default());
    }
    let computed_again = |reason| {
        let found = reuse.computed.iter().find(|one| one.because == reason);
        found.map_or(0, |one| u64::from(one.tasks))
    };
    Ok(Repeated {
        done: reused + computed_again(NotReused::Audited),
        failed: computed_again(NotReused::Failed),
    })
}
