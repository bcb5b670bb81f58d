//! Computes the tasks that are missing, in doubt or wrong on the reader's own machine.

use super::runs::Purpose;
use super::sample::number;
use super::{Machine, ReadError, Reader, Stage, Wait};
use crate::collection::{Host, OwnResult, store_output};
use crate::error::ClientError;
use crate::following::FollowedJobs;
use shared::api::jobs::JobView;
use shared::job::results::TaskFate;

impl<H: Host, M: Machine> Reader<H, M> {
    /// Starts or stops computing. The results so far stay.
    pub fn compute_here(&mut self, is_wanted: bool) {
        self.options.computes_here = is_wanted;
        if !is_wanted {
            self.is_computing = false;
            self.runs.stop_computing();
        }
    }

    /// The first task whose guest has failed here, and what it wrote to stderr.
    pub fn failure_here(&self) -> Option<(u32, String)> {
        let failure = self.runs.records().first_failure.clone();
        failure.filter(|(task, _)| self.collection.is_computed_here(*task))
    }

    /// A reader who also waits for repairs leaves the work to volunteers while they make progress.
    pub(super) fn begin_computing_if_due(&mut self) {
        let stands_still = |view: &JobView| {
            let is_stuck = view
                .waiting
                .is_some_and(|reason| reason.can_be_finished_here());
            !view.state.has_ended() && (is_stuck || view.verdict().evidence.obstacle.is_some())
        };
        let mut views = self.jobs.iter().flat_map(FollowedJobs::all);
        if self.options.computes_here
            && (self.options.wait != Wait::ForRepair || views.any(stands_still))
        {
            self.is_computing = true;
        }
    }

    /// Stores the outputs that were computed since the last step.
    pub(super) fn store_runs(&mut self) -> Result<(), ClientError> {
        let has_files = self.collection.job().job().files;
        for (task, run) in std::mem::take(&mut self.runs.unstored) {
            let (outcome, mut output) = (run.outcome, None);
            if self.collection.success().accept(&outcome) {
                let (host, sha256) = (self.collection.host(), outcome.output_sha256);
                output = Some(store_output(host, has_files, task, &run.output, sha256)?);
            }
            let result = OwnResult { outcome, output };
            self.runs.own.keep(task, result, run.stderr);
        }
        Ok(())
    }

    /// Plans the next runs. Returns `None` once no task needs one.
    pub(super) fn compute(&mut self) -> Result<Option<Stage>, ReadError<M::Error>> {
        if !self.is_computing {
            return Ok(None);
        }
        // Runs may have ended during this step.
        self.store_runs()?;
        self.judge();
        let job = self.collection.job().job();
        let wanted: Vec<_> = {
            let records = self.runs.records();
            let fates = self.collection.tasks().iter().zip(0_u32..);
            let unsound = fates.filter(|(fate, task)| {
                !matches!(fate, TaskFate::Ok(_)) || self.findings.in_doubt.contains(task)
            });
            let wanted = unsound.filter(|(_, task)| !records.kept.contains_key(task));
            let with_limits = wanted.map(|(_, task)| {
                let result = self.collection.result_of(task);
                (task, result.map_or(job, |result| result.job.job()).limits)
            });
            with_limits.collect()
        };
        if wanted.is_empty() {
            self.runs.stop_computing();
            return Ok(None);
        }
        let done = job.task_count.saturating_sub(number(wanted.len()));
        if let Some((task, error)) = self.runs.take_failure(Purpose::Result) {
            self.compute_here(false);
            return Err(ReadError::Computing { task, error });
        }
        // The new plan would stop a sample halfway.
        self.redraw_sample()?;
        self.runs.plan(Purpose::Result, wanted.into_iter());
        Ok(Some(Stage::Computing { done }))
    }
}
