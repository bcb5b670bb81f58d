//! Recomputes a secret random sample of the results.
//!
//! A download would tell the server which task was drawn. So until all results are in, only tasks
//! whose inputs are on this machine are run, and results that come later need a new sample.

use super::runs::Purpose;
use super::{Machine, PAUSE, Reader, Stage};
use crate::collection::Host;
use crate::error::ClientError;
use crate::following::FollowedJobs;
use serde::{Deserialize, Serialize};
use shared::ids::Digest;
use shared::job::Limits;
use std::collections::BTreeSet;
use std::time::Duration;
use submitter_core::sample::{Budget, order};
use submitter_core::time_taken::TimeTaken;

/// A sample that has ended.
#[derive(Debug)]
pub struct Recomputed<E> {
    /// Length of the completed prefix of the random order. Only a prefix is a fair sample.
    pub tasks: u32,
    /// Number of tasks that were drawn.
    pub drawn: u32,
    /// Those of the named tasks that have run.
    pub named: Vec<u32>,
    /// How long the result has waited for it.
    pub waited: Duration,
    /// Why the next task could not run here. `None` if it is complete, skipped or out of time.
    pub problem: Option<E>,
    /// Whether it is incomplete because its time was up.
    pub has_timed_out: bool,
}

/// What a sample had found to be right when its time ran out.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct UnfinishedSample {
    /// The hash of all results from which it was drawn. It says nothing about other results, because
    /// the server has seen which tasks it has.
    results: Digest,
    tasks: Vec<u32>,
}

#[derive(Debug)]
pub(super) struct Sample<E> {
    secret: [u8; 32],
    /// Set once all results were in.
    drawn: Option<Drawn>,
    time_left: Duration,
    is_skipped: bool,
    unfinished: Option<UnfinishedSample>,
    pub(super) ended: Option<Recomputed<E>>,
}

#[derive(Debug)]
struct Drawn {
    /// The results from which it was drawn: the number of restarts, and of results since then.
    results: (u32, usize),
    at: Duration,
    /// Tasks that an earlier reader has recomputed for this sample.
    earlier: Vec<u32>,
    /// Tasks with the limits under which volunteers ran them.
    tasks: Vec<(u32, Limits)>,
    named: Vec<(u32, Limits)>,
}

impl<E> Sample<E> {
    pub(super) const fn new(secret: [u8; 32]) -> Self {
        Self {
            secret,
            drawn: None,
            time_left: Duration::ZERO,
            is_skipped: false,
            unfinished: None,
            ended: None,
        }
    }

    pub(super) const fn time_left(&self) -> Duration {
        self.time_left
    }
}

impl<H: Host, M: Machine> Reader<H, M> {
    /// `None` until the sample has ended, and if the job is too incomplete for one.
    pub const fn recomputed(&self) -> Option<&Recomputed<M::Error>> {
        self.sample.ended.as_ref()
    }

    /// Ends the sample with the tasks that are done.
    pub const fn skip_sample(&mut self) {
        self.sample.is_skipped = true;
    }

    /// Goes on with a sample that has ended early, for as long as it takes.
    pub fn continue_sample(&mut self) {
        self.options.budget.grace = Duration::MAX;
        self.sample.is_skipped = false;
        if self.sample.ended.take().is_some()
            && let Some(drawn) = &self.sample.drawn
        {
            self.runs.plan(Purpose::Sample, drawn.tasks.iter().copied());
        }
    }

    /// What a later reader needs to continue the sample. `None` unless time has run out after at
    /// least one task.
    pub fn unfinished_sample(&self) -> Option<UnfinishedSample> {
        let ended = self.recomputed()?;
        if !ended.has_timed_out || ended.tasks == 0 || !self.findings.wrong.is_empty() {
            return None;
        }
        let drawn = self.sample.drawn.as_ref()?;
        let own = drawn.tasks.iter().map(|(task, _)| task);
        let tasks = drawn.earlier.iter().chain(own).take(ended.tasks as usize);
        Some(UnfinishedSample {
            results: self.results_sha256(),
            tasks: tasks.copied().collect(),
        })
    }

    /// Continues the sample of an earlier reader on this machine, unless the results have changed
    /// since. Call this before the first step.
    pub fn resume_sample(&mut self, unfinished: UnfinishedSample) {
        self.sample.unfinished = Some(unfinished);
    }

    /// How long the job took, compared with the runs of a machine with so many cores.
    pub fn time_taken(&self, cores: u16) -> Option<TimeTaken> {
        let timed = &self.runs.records().timed;
        self.jobs()?.time_taken(&self.collection, timed, cores)
    }

    /// Starts on the tasks whose inputs are here.
    pub(super) fn begin_sample(&mut self) {
        let job = self.collection.job().job();
        let tasks = order(self.sample.secret, job.task_count).map(|task| (task, job.limits));
        let count = self.options.budget.tasks as usize;
        self.runs.plan(Purpose::EarlySample, tasks.take(count));
    }

    /// Forgets a sample whose inputs the server has seen.
    pub(super) fn redraw_sample(&mut self) -> Result<(), ClientError> {
        if self.sample.drawn.is_some() {
            self.sample = Sample::new(self.machine().secret()?);
            self.begin_sample();
        }
        Ok(())
    }

    /// Forgets the sample if results have come since it was drawn.
    pub(super) fn redraw_sample_if_outdated(&mut self) -> Result<(), ClientError> {
        match &self.sample.drawn {
            Some(drawn) if drawn.results != self.sampled_results() => self.redraw_sample(),
            _ => Ok(()),
        }
    }

    /// Goes on with the sample. Returns `None` once it has ended. All results must be in.
    pub(super) fn recompute(&mut self) -> Result<Option<Stage>, ClientError> {
        self.redraw_sample_if_outdated()?;
        // No lie can explain undecided tasks, and the reader fails because of them.
        let is_unfinished = !self.options.is_partial && self.collection.open() > 0;
        if is_unfinished || self.sample.ended.is_some() {
            return Ok(None);
        }
        let drawn = self.sample.drawn.take().unwrap_or_else(|| self.draw());
        let has_run = |(task, limits): &&(u32, Limits)| self.runs.has_run(*task, *limits);
        let named = drawn.named.iter().filter(has_run).map(|(task, _)| *task);
        let named: Vec<u32> = named.collect();
        let done = number(drawn.earlier.len() + drawn.tasks.iter().take_while(has_run).count());
        let count = number(drawn.earlier.len() + drawn.tasks.len());
        let waited = self.machine().elapsed().saturating_sub(drawn.at);
        self.sample.time_left = if named.len() < drawn.named.len() {
            Duration::MAX
        } else if done < count || self.runs.interpreting.is_pending() {
            self.budget().time(done).saturating_sub(waited)
        } else {
            Duration::ZERO
        };
        self.sample.drawn = Some(drawn);
        let progress = Stage::Recomputing { done, count };
        let failure = self.runs.take_failure(Purpose::Sample);
        let problem = failure.map(|(_, error)| error);
        if !self.sample.time_left.is_zero() && problem.is_none() && !self.sample.is_skipped {
            return Ok(Some(progress));
        }
        self.runs.stop();
        self.sample.time_left = Duration::ZERO;
        self.sample.ended = Some(Recomputed {
            tasks: done,
            drawn: count,
            named,
            waited,
            has_timed_out: done < count && problem.is_none() && !self.sample.is_skipped,
            problem,
        });
        if waited > PAUSE && self.jobs.is_some() {
            // A signer may have been caught in the meantime.
            self.reviewing.outdate();
            return Ok(Some(progress));
        }
        Ok(None)
    }

    fn draw(&mut self) -> Drawn {
        let wanted = self.options.budget.tasks as usize;
        let mut earlier = match self.sample.unfinished.take() {
            Some(unfinished) if unfinished.results == self.results_sha256() => unfinished.tasks,
            _ => Vec::new(),
        };
        earlier.retain(|task| !self.runs.records().kept.contains_key(task));
        earlier.truncate(wanted);
        let done: BTreeSet<u32> = earlier.iter().copied().collect();

        let with_limits = |task| {
            let result = self.collection.result_of(task)?;
            Some((task, result.job.job().limits))
        };
        let task_count = self.collection.job().job().task_count;
        let tasks: Vec<_> = order(self.sample.secret, task_count)
            .filter(|task| !done.contains(task) && !self.runs.records().kept.contains_key(task))
            .filter_map(with_limits)
            .take(wanted - earlier.len())
            .collect();
        let named = self.options.named_tasks.iter().copied();
        let named: Vec<_> = named.filter_map(with_limits).collect();
        let plan = named.iter().chain(&tasks).copied();
        self.runs.plan(Purpose::Sample, plan);
        Drawn {
            results: self.sampled_results(),
            at: self.machine().elapsed(),
            earlier,
            tasks,
            named,
        }
    }

    fn results_sha256(&self) -> Digest {
        let mut sha256 = Digest(self.collection.job().id().0);
        for (task, result) in self.collection.results() {
            let mut bytes = [sha256.0.as_slice(), &task.to_be_bytes()].concat();
            result.backing.outcome.encode(&mut bytes);
            sha256 = Digest::of(&bytes);
        }
        sha256
    }

    /// Changes with each result that a sample could draw. Those of tasks that this machine has
    /// computed for the result are compared anyway.
    fn sampled_results(&self) -> (u32, usize) {
        let records = self.runs.records();
        let compared = records.kept.keys();
        let compared = compared.filter(|task| self.collection.result_of(**task).is_some());
        let decided = self.decided() as usize;
        (
            self.collecting.restarts(),
            decided.saturating_sub(compared.count()),
        )
    }

    /// The poster of a cancelled job does not wait for a task, unless it has chosen a number.
    fn budget(&self) -> Budget {
        let budget = self.options.budget;
        let jobs = self.jobs.as_ref();
        let is_cancelled = jobs.is_some_and(FollowedJobs::is_cancelled);
        if !is_cancelled || budget.first != Duration::MAX || budget.is_required() {
            return budget;
        }
        Budget {
            first: Duration::ZERO,
            grace: Duration::ZERO,
            ..budget
        }
    }
}

pub(super) fn number(count: usize) -> u32 {
    u32::try_from(count).unwrap_or(u32::MAX)
}
