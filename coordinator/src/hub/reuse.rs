//! Looks up results of earlier jobs when a job is loaded. Tasks that take one are not run
//! (LEDGER.md section 2, Reuse). Some are run all the same, to check the results (TRUST.md section
//! 6).

#[cfg(test)]
mod tests;

use super::HubContext;
use super::job_context::JobContext;
use super::repair_work::is_round_due;
use crate::store::{KeptResult, Lease, Result, Store, StoreError};
use shared::api::jobs::ReuseView;
use shared::ids::{DAY_MS, Digest, JobId, UnixMs};
use shared::job::{NotReused, read_job};
use shared::ledger::entry::reuse::{MAX_REUSE_TASKS, Taken};
use std::collections::{BTreeMap, BTreeSet};

/// Inputs that are looked up at once.
const INPUTS_AT_ONCE: usize = 4096;
/// Decisions that are read at once.
const DECISIONS_AT_ONCE: u32 = 4096;

/// A task with the result that it can take, or with the reason why it is computed.
type Found = (u32, Result<Taken, NotReused>);

/// The search for results that the tasks of one job can take.
#[derive(Debug)]
pub(super) struct Lookup<'a> {
    store: &'a Store,
    lease: &'a Lease,
    now: UnixMs,
    /// Results are not taken if all jobs that have them ended before this time: their outputs are
    /// deleted soon.
    kept_since: UnixMs,
    /// Determines which results are checked again.
    secret: [u8; 32],
    job: &'a JobContext,
    /// Why the job can take no result of another one, for those that it was compared with. `None`
    /// if it can.
    differences: BTreeMap<JobId, Option<NotReused>>,
}

impl<'a> Lookup<'a> {
    pub(super) fn new(hub: &'a HubContext, job: &'a JobContext) -> Self {
        Self {
            store: &hub.store,
            lease: &hub.lease,
            now: hub.clock.now(),
            kept_since: kept_since(hub.time.now(), hub.config.limits.keep_days),
            secret: hub.config.scheduler_seed,
            job,
            differences: without_itself(job),
        }
    }

    /// Gives tasks of the job the results of earlier jobs. The first time all tasks are looked up.
    /// Later only those are whose result has become void.
    ///
    /// If the first lookup takes nothing, the caller must record its result. That can wait for a
    /// commit, because a second such lookup does no harm.
    pub(super) async fn take(mut self, is_first: bool) -> Result<Option<ReuseView>> {
        let Some(computation) = self.job.job.computation() else {
            return Ok(None);
        };
        // No result of a job is taken until that is searched for the votes of caught keys.
        let of = Some((self.job.id, self.store.last_catch().await?));
        self.store.search_votes(self.lease, of, u32::MAX).await?;
        if !is_first {
            let lost = self.store.lost_tasks(self.job.id).await?;
            let found = self.find(computation, &lost).await?;
            self.take_found(&found).await?;
            return Ok(None);
        }
        let decided = self.store.decided_tasks(self.job.id).await?;
        // An interrupted lookup has taken results before.
        let before = decided.len();
        let mut decided = decided.into_iter().peekable();
        let tasks = 0..self.job.job.task_count;
        let undecided = tasks.filter(|task| decided.next_if_eq(task).is_none());
        let undecided: Vec<u32> = undecided.collect();
        let mut found = self.find(computation, &undecided).await?;
        self.choose_audits(&mut found, before);
        let has_all = self.take_found(&found).await?;
        let mut view = ReuseView::count(found.iter().map(|(_, found)| found.err()));
        if before > 0 || !has_all {
            view.taken = self.count_taken().await?;
        }
        if view.taken == 0 {
            return Ok(Some(view));
        }
        let id = self.job.id;
        self.store.job_set_reuse(self.lease, id, &view).await?;
        Ok(None)
    }

    /// For each task the result that it can take, or why there is none.
    async fn find(&mut self, computation: i64, tasks: &[u32]) -> Result<Vec<Found>> {
        let mut found = Vec::with_capacity(tasks.len());
        for tasks in tasks.chunks(INPUTS_AT_ONCE) {
            let inputs = tasks.iter().filter_map(|task| {
                let input = self.job.input_sha256(*task)?;
                Some((*task, input))
            });
            let inputs: Vec<(u32, Digest)> = inputs.collect();
            let distinct: BTreeSet<Digest> = inputs.iter().map(|(_, input)| *input).collect();
            let mut digests: Vec<Digest> = distinct.into_iter().collect();
            let kept = self
                .store
                .results_of(computation, &digests, self.kept_since);
            let kept = kept.await?.into_iter().map(|one| (one.input_sha256, one));
            let kept: BTreeMap<Digest, KeptResult> = kept.collect();
            digests.retain(|input| !kept.contains_key(input));
            let submitter = self.job.job.submitter_key;
            let others = self.store.jobs_with_inputs(submitter, &digests).await?;
            let jobs = kept.values().map(|one| one.job);
            self.compare(jobs.chain(others.values().copied()).collect())
                .await?;
            found.extend(inputs.iter().map(|(task, input)| {
                let result = self.result_for(*task, kept.get(input), others.get(input));
                (*task, result)
            }));
        }
        Ok(found)
    }

    /// Compares the job with others, once with each.
    async fn compare(&mut self, jobs: BTreeSet<JobId>) -> Result<()> {
        let is_new = |id: &JobId| !self.differences.contains_key(id);
        let new: Vec<JobId> = jobs.into_iter().filter(is_new).collect();
        for (id, record) in self.store.jobs_by_id(&new).await? {
            let earlier = read_job(&record.job.signed);
            let earlier = earlier.map_err(|_| StoreError::Corrupt("jobs.signed"))?;
            let mut difference = self.job.job.difference(&earlier);
            if difference.is_none()
                && let Some(repair) = self.store.repair_get(id, self.now).await?
                && (repair.is_in_round || is_round_due(&repair))
            {
                // Its liars may have accomplices who are not caught yet.
                difference = Some(NotReused::Audited);
            }
            self.differences.insert(id, difference);
        }
        Ok(())
    }

    /// `kept` is what is known of the task's computation. Without it, `other` is the newest job of
    /// the submitter that had the same input.
    fn result_for(
        &self,
        task: u32,
        kept: Option<&KeptResult>,
        other: Option<&JobId>,
    ) -> Result<Taken, NotReused> {
        let difference = |job: &JobId| {
            let known = self.differences.get(job).copied();
            known.unwrap_or(Some(NotReused::NotShared))
        };
        let Some(kept) = kept else {
            return Err(match other {
                Some(job) => difference(job).unwrap_or(NotReused::OutputDeleted),
                None => NotReused::NewInput,
            });
        };
        match kept.problem.or_else(|| difference(&kept.job)) {
            Some(why) => Err(why),
            None => Ok(Taken {
                task,
                of_job: kept.job,
                of_task: kept.task,
            }),
        }
    }

    /// Replaces some of the results that were found, so that their tasks are computed again.
    /// `before` results were taken earlier. The choice follows from the secret: volunteers cannot
    /// predict it, and two lookups at the same time choose the same tasks.
    fn choose_audits(&self, found: &mut [Found], before: usize) {
        let mut drawn: Vec<(Digest, usize)> = Vec::new();
        for (at, (task, result)) in found.iter().enumerate() {
            if result.is_ok() {
                let lot = [&self.secret[..], &self.job.id.0, &task.to_be_bytes()].concat();
                drawn.push((Digest::of(&lot), at));
            }
        }
        let count = |tasks: usize| u32::try_from(tasks).unwrap_or(u32::MAX);
        let computed = found.len() - drawn.len();
        let audits = audits(count(drawn.len() + before), count(computed));
        drawn.sort_unstable();
        for (_, at) in drawn.into_iter().take(audits as usize) {
            if let Some((_, result)) = found.get_mut(at) {
                *result = Err(NotReused::Audited);
            }
        }
    }

    /// Takes the results that were found. Returns whether all could be taken: some may have become
    /// void, or another lookup for the same job was faster.
    async fn take_found(&self, found: &[Found]) -> Result<bool> {
        let results = found.iter().filter_map(|(_, found)| found.ok());
        let results: Vec<Taken> = results.collect();
        let mut has_all = true;
        for some in results.chunks(MAX_REUSE_TASKS as usize) {
            let taking = self
                .store
                .results_take(self.lease, self.job.id, some, self.now);
            has_all &= taking.await? as usize == some.len();
        }
        Ok(has_all)
    }

    /// Number of results that the job has taken, also in a lookup that was interrupted.
    async fn count_taken(&self) -> Result<u32> {
        let (mut taken, mut after) = (0_usize, None);
        loop {
            let decisions =
                self.store
                    .decisions_after(self.job.id, after, DECISIONS_AT_ONCE, false);
            let page = decisions.await?;
            let of_others = page.items.iter().filter(|one| one.of_job.is_some());
            taken += of_others.count();
            after = page.next;
            if after.is_none() {
                return Ok(u32::try_from(taken).unwrap_or(u32::MAX));
            }
        }
    }
}

/// A job takes no results of itself, even if some of its inputs are equal.
fn without_itself(job: &JobContext) -> BTreeMap<JobId, Option<NotReused>> {
    BTreeMap::from([(job.id, Some(NotReused::NewInput))])
}

/// The earliest end of a job whose outputs are kept for at least another day. With a shorter
/// retention time, for at least half of it.
fn kept_since(now: UnixMs, keep_days: u32) -> UnixMs {
    let keep_ms = u64::from(keep_days).saturating_mul(DAY_MS);
    let margin_ms = DAY_MS.min(keep_ms / 2);
    UnixMs(now.0.saturating_sub(keep_ms)).plus(margin_ms)
}

/// Tasks that are computed although their results are there: 1 %, at least one, and at most one for
/// five new tasks.
const fn audits(taken: u32, computed: u32) -> u32 {
    if taken == 0 || computed == 0 {
        return 0;
    }
    let (share, most) = (taken / 100, computed / 5);
    let audits = if share < most { share } else { most };
    if audits == 0 { 1 } else { audits }
}
