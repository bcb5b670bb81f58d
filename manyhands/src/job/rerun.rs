//! `job submit --rerun`: runs tasks of an earlier job again, with other limits.

use super::odds::odds;
use super::reading::SamplePlan;
use super::result::ResultCollector;
use super::submit::SubmitArgs;
use super::task_time::NO_TIME;
use crate::coordinator_args::Session;
use crate::failure::{Exit, usage, with_exit};
use crate::selection_policy::ChosenPolicy;
use crate::selection_policy::file::PolicyFile;
use crate::short_id::IdArg;
use anyhow::Result;
use clap::Args;
use serde_json::json;
use shared::ids::JobId;
use shared::submitter::job_request::{self, TasksArg};
use shared::submitter::verified_job::VerifiedJob;
use shared::text::plural::counted;
use std::sync::Arc;
use submitter::reader::Wait;
use submitter::rerun::{RerunOptions, rerun};

#[derive(Debug, Default, Args)]
#[command(next_help_heading = "Rerun")]
pub(super) struct RerunArgs {
    /// Rerun tasks of this job with different limits; the new results count towards the original
    /// job
    #[arg(
        long,
        value_name = "JOB",
        conflicts_with_all = ["program", "function", "manifest", "input", "header_row", "split", "range", "chunk", "source", "common", "files", "sweep", "named", "seed", "plain", "referee", "deadline", "show", "project", "fresh"]
    )]
    rerun: Option<IdArg<JobId>>,
    /// Tasks to run again: failed, or numbers such as 0,4,7-9 [default: failed]
    #[arg(long, value_name = "TASKS", requires = "rerun")]
    tasks: Option<TasksArg>,
}

impl RerunArgs {
    pub(super) const fn job(&self) -> Option<&IdArg<JobId>> {
        self.rerun.as_ref()
    }

    /// Posts the new job. Returns it, and the collector of the results of both jobs.
    pub(super) async fn post<'a>(
        &self,
        session: &Session,
        job: JobId,
        args: &'a SubmitArgs,
        policy_file: Option<&PolicyFile>,
    ) -> Result<(ResultCollector<'a>, Arc<VerifiedJob>)> {
        let sample = if args.wait {
            SamplePlan::of_poster(None)
        } else {
            SamplePlan::none()
        };
        let mut collecting =
            ResultCollector::begin(session, job, &args.output, sample, Wait::ForRepair).await?;
        let tasks = match &self.tasks {
            Some(TasksArg::Listed(tasks)) => tasks.clone(),
            Some(TasksArg::Failed) | None => failed(&mut collecting, session).await?,
        };
        let parent = collecting.job.collection().job();
        let signed = parent.job();
        if let Some(beyond) = tasks.iter().find(|task| **task >= signed.task_count) {
            let last = signed.task_count.saturating_sub(1);
            return Err(usage(format!(
                "job {job} has no task {beyond}; its tasks are 0 to {last}"
            )));
        }
        let title = match (args.title.as_str(), collecting.job.view()) {
            ("", Some(view)) => view.title.clone(),
            (title, _) => title.to_owned(),
        };
        let given = (args.policy.as_ref(), policy_file);
        let chosen = ChosenPolicy::find(session, given, &signed.policy).await?;
        let otherwise = RerunOptions {
            limits: job_request::limits(signed.limits, &args.limits),
            trust: args.trust.unwrap_or(signed.trust),
            policy: chosen.policy.clone(),
            title,
            priority: args.priority.map(Into::into),
        };
        session.console.say(&odds(otherwise.trust));
        chosen.tell_reach(session, otherwise.trust).await?;
        // Measured speeds do not apply: these tasks may have exceeded their limits.
        session.console.say(NO_TIME);
        let posted = rerun(&session.client, parent, &tasks, otherwise).await?;
        let id = posted.id();
        session.console.set(format!(
            "Job {id} continues without this program; get the result later with: manyhands job results {job} --wait"
        ));
        session.console.say(&format!(
            "Job {id} runs {} of job {job} again",
            counted(tasks.len(), "task")
        ));
        if args.wait {
            // The reader finds the reruns in their order, this one among them.
            collecting.job.reader.update(session.client.job(job).await?);
        }
        Ok((collecting, posted))
    }
}

/// The decided tasks without an output, as verified on this machine.
async fn failed(collecting: &mut ResultCollector<'_>, session: &Session) -> Result<Vec<u32>> {
    collecting.job.reader.fetch(&session.client).await?;
    let failed = collecting.job.collection().failed().to_vec();
    if failed.is_empty() {
        let id = collecting.job.id();
        return Err(with_exit(
            Exit::Failed,
            format!("no task of job {id} has failed; name the tasks: --tasks 0,4,7-9"),
        ));
    }
    Ok(failed)
}

/// The JSON summary of a posted rerun.
pub(super) fn summary(job: &VerifiedJob, parent: JobId) -> serde_json::Value {
    json!({
        "job_id": job.id(),
        "parent": parent,
        "tasks": job.parent_tasks(),
        "task_count": job.job().task_count,
    })
}
