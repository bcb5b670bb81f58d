//! Recomputes a secret sample of a job's tasks in the sandbox, one task at a time.
//!
//! Until the outputs are fixed, it runs only tasks whose inputs are on this machine. It may download
//! the program and all files of the job, which says nothing about the sample.

mod runner;

pub use runner::{Origin, RecomputeError, RecomputeSetup};

use crate::guest_reducer::SpooledCollection;
use platform::entropy::random_bytes;
use runner::TaskRunner;
use shared::job::Job;
use shared::submitter::sample::{Budget, order};
use shared::submitter::time_taken::TimedRun;
use shared::vote::outcome::Outcome;
use std::sync::Arc;
use std::time::Instant;
use tokio::task::JoinHandle;
use tokio::time::timeout;

/// Dropping it stops its run.
#[derive(Debug)]
pub struct Recomputer {
    secret: [u8; 32],
    runner: Arc<TaskRunner>,
    /// Works through the sample while the job runs.
    background: JoinHandle<()>,
}

/// Tasks that have both a result and a run on this machine, in ascending order.
#[derive(Debug, Default)]
pub struct Comparison {
    pub equal: Vec<u32>,
    pub different: Vec<u32>,
}

impl Recomputer {
    /// Starts on the first `tasks` of the sample.
    pub fn start(setup: RecomputeSetup, tasks: u32) -> Self {
        let secret = setup
            .kept
            .as_ref()
            .map_or_else(random_bytes, |kept| kept.secret);
        let job = Arc::clone(&setup.job);
        let runner = Arc::new(TaskRunner::new(setup));
        let shared = Arc::clone(&runner);
        let background = tokio::spawn(async move {
            for task in order(secret, job.job().task_count).take(tasks as usize) {
                // `finish` tries again, and reports the error.
                if shared.run(&job, task, false).await.is_err() {
                    break;
                }
            }
        });
        Self {
            secret,
            runner,
            background,
        }
    }

    /// Continues within the budget. Returns how many tasks from the start of the sample are done,
    /// and why the next one is not, unless time has run out. `on_done` is called after each.
    ///
    /// This reveals the sample, so the outputs must be fixed. Another call draws a new one.
    pub async fn finish(
        &mut self,
        collection: &SpooledCollection,
        budget: Budget,
        on_done: impl Fn(),
    ) -> (u32, Option<RecomputeError>) {
        let (began, job) = (Instant::now(), collection.job());
        let (mut done, mut problem) = (0, None);
        let secret = std::mem::replace(&mut self.secret, random_bytes());
        for task in order(secret, job.job().task_count) {
            if done == budget.tasks {
                break;
            }
            let result = collection.result_of(task);
            if result.is_none_or(|result| result.job.id() != job.id()) {
                // Its run of this task is of no use, and may never end.
                self.background.abort();
            }
            let Some(result) = result else { continue };
            let left = budget.time(done).saturating_sub(began.elapsed());
            match timeout(left, self.runner.run(result.job, task, true)).await {
                Ok(Ok(())) => done += 1,
                ended => {
                    problem = ended.ok().and_then(Result::err);
                    break;
                }
            }
            on_done();
        }
        self.background.abort();
        (done, problem)
    }

    /// Recomputes a task that the user has chosen. It does not count towards the sample.
    pub async fn run_task(
        &self,
        collection: &SpooledCollection,
        task: u32,
    ) -> Result<(), RecomputeError> {
        let result = collection
            .result_of(task)
            .ok_or(RecomputeError::NoResult(task))?;
        self.runner.run(result.job, task, true).await
    }

    /// Runs a part of a task's input with the limits of `job`. `None` if the run has no outcome.
    pub async fn run_part(&self, job: &Job, task: u32, input: Vec<u8>) -> Option<Outcome> {
        let ended = Box::pin(self.runner.run_input(job, task, input)).await;
        Some(ended.ok()?.ok()?.0)
    }

    pub fn timed_runs(&self) -> Vec<TimedRun> {
        let runs = self.runner.outcomes().into_iter();
        runs.map(|(_, (_, timed))| timed).collect()
    }

    /// Compares the runs so far with the results that count.
    pub fn compare(&self, collection: &SpooledCollection) -> Comparison {
        let mut comparison = Comparison::default();
        for ((task, job), (outcome, _)) in self.runner.outcomes() {
            match collection
                .result_of(task)
                .filter(|result| result.job.id() == job)
            {
                Some(result) if result.backing.outcome == outcome => comparison.equal.push(task),
                Some(_) => comparison.different.push(task),
                None => {}
            }
        }
        comparison
    }
}

impl Drop for Recomputer {
    fn drop(&mut self) {
        self.background.abort();
    }
}
