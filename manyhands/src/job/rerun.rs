//! `job submit --rerun`: runs tasks of an earlier job again. With the same program that is a rerun,
//! whose results count towards the job. With another program it is a correction, an ordinary job.

use super::listing::join_project;
use super::odds::odds;
use super::reading::SamplePlan;
use super::result::ResultCollector;
use super::submit::SubmitArgs;
use super::task_time::NO_TIME;
use crate::coordinator_args::Session;
use crate::failure::{Exit, usage, with_exit};
use crate::print::plain;
use crate::selection_policy::ChosenPolicy;
use crate::selection_policy::file::PolicyFile;
use crate::short_id::IdArg;
use anyhow::Result;
use clap::Args;
use serde_json::{Value, json};
use shared::api::jobs::JobView;
use shared::ids::{Digest, JobId};
use shared::job::Job;
use shared::job::correction;
use shared::text::plural::counted;
use submitter::following::FollowedJobs;
use submitter::reader::Wait;
use submitter::rerun::{RerunOptions, default_deadline, rerun};
use submitter_core::job_request::{self, TasksArg};

#[derive(Debug, Default, Args)]
#[command(next_help_heading = "Rerun")]
pub(super) struct RerunArgs {
    /// Run tasks of this job again, for example with other limits; the new results count towards
    /// that job. With --program, a corrected program runs them in a job of its own, which `job
    /// results --with-corrections` merges
    #[arg(
        long,
        value_name = "JOB",
        conflicts_with_all = ["function", "input", "header_row", "doubtful_rows", "split", "range", "chunk", "source", "common", "files", "keep_files", "sweep", "exclude", "include_secret", "hidden_cells", "named", "seed", "plain", "referee", "show", "project", "fresh", "no_compile"]
    )]
    rerun: Option<IdArg<JobId>>,
    /// Tasks to run again: failed, missing (all without an output, also in an expired or cancelled
    /// job), or numbers such as 0,4,7-9 [default: failed]
    #[arg(long, value_name = "TASKS", requires = "rerun")]
    tasks: Option<TasksArg>,
}

/// A rerun or correction that was just posted.
#[derive(Debug)]
pub(super) struct Posted {
    pub(super) id: JobId,
    /// What `--json` prints.
    pub(super) summary: Value,
}

impl RerunArgs {
    pub(super) const fn job(&self) -> Option<&IdArg<JobId>> {
        self.rerun.as_ref()
    }

    /// Posts a rerun. Returns it, and the collector of the results of both jobs.
    pub(super) async fn post<'a>(
        &self,
        session: &Session,
        job: JobId,
        args: &'a SubmitArgs,
        policy_file: Option<&PolicyFile>,
    ) -> Result<(ResultCollector<'a>, Posted)> {
        let view = own_job(session, job).await?;
        let sample = if args.wait {
            SamplePlan::of_poster(None)
        } else {
            SamplePlan::none()
        };
        let mut collecting =
            ResultCollector::begin(session, job, &args.output, sample, Wait::ForRepair).await?;
        if !matches!(self.tasks, Some(TasksArg::Listed(_))) {
            collecting.job.reader.fetch(&session.client).await?;
        }
        let tasks = self.choose_tasks(&collecting)?;
        let parent = collecting.job.collection().job();
        let otherwise = options(session, (parent.job(), &view), args, policy_file).await?;
        let posted = rerun(&session.client, parent, &tasks, otherwise).await?;
        let id = posted.id();
        session.console.set(format!(
            "Job {id} continues without this program; get the result later with: manyhands job results {job} --wait"
        ));
        session.console.status(&format!(
            "Job {id} runs {} of job {job} again",
            counted(tasks.len(), "task")
        ));
        if args.wait {
            // The reader finds the reruns in their order, this one among them.
            collecting.job.reader.update(session.client.job(job).await?);
        }
        let summary = json!({
            "job_id": id,
            "parent": job,
            "tasks": tasks,
            "task_count": tasks.len(),
        });
        Ok((collecting, Posted { id, summary }))
    }

    /// Posts a correction, which runs tasks of `job` with `program`.
    pub(super) async fn post_correction(
        &self,
        session: &Session,
        (job, program): (JobId, &str),
        args: &SubmitArgs,
        policy_file: Option<&PolicyFile>,
    ) -> Result<Posted> {
        let view = own_job(session, job).await?;
        for id in std::iter::once(&job).chain(&view.corrections) {
            if !session.client.job(*id).await?.state.has_ended() {
                return Err(still_running(*id));
            }
        }
        let output = args.output.for_correction();
        let mut collecting =
            ResultCollector::begin(session, job, &output, SamplePlan::none(), Wait::No).await?;
        let original = std::sync::Arc::clone(collecting.job.collection().job());
        let signed = original.job();
        correction::check(&correction::job(signed, &[], 0), signed)
            .map_err(|why| usage(format!("job {job} cannot be corrected: {why}")))?;
        Box::pin(collecting.read_with_corrections(session, SamplePlan::none)).await?;
        let tasks = self.choose_tasks(&collecting)?;
        let missing = collecting.job.collection().missing();
        if let Some(done) = tasks
            .iter()
            .find(|task| missing.binary_search(task).is_err())
        {
            return Err(usage(format!(
                "task {done} has an output, and a correction replaces none; to compute everything with {program}, post a new job"
            )));
        }
        let program = Box::pin(args.corrected_program(program, session, signed)).await?;
        let hashes = (program.module_sha256, Digest::of(&program.manifest));
        if hashes == (signed.module_sha256, signed.manifest_sha256) {
            return Err(usage(format!(
                "job {job} has run with this program; to run its tasks again unchanged, leave out --program"
            )));
        }
        let options = options(session, (signed, &view), args, policy_file).await?;
        let posting = submitter::correction::post(
            &session.client,
            (&original, &view),
            &tasks,
            &program,
            options,
        );
        let id = Box::pin(posting).await?.id();
        session.console.set(format!(
            "Job {id} continues without this program; get the result later with: manyhands job results {job} --with-corrections --wait"
        ));
        join_project(session, &view, id).await?;
        let name = format!("{}@{}", program.name, program.version);
        session.console.status(&format!(
            "Job {id} runs {} of job {job} with {}",
            counted(tasks.len(), "task"),
            plain(&name)
        ));
        let summary = json!({
            "job_id": id,
            "corrects": job,
            "program": name,
            "tasks": tasks,
            "task_count": tasks.len(),
        });
        Ok(Posted { id, summary })
    }

    /// The tasks of `--tasks`. Unless they are listed, `collecting` must have the job's results.
    fn choose_tasks(&self, collecting: &ResultCollector<'_>) -> Result<Vec<u32>> {
        let (collection, id) = (collecting.job.collection(), collecting.job.id());
        let has_ended = collecting
            .job
            .reader
            .jobs()
            .is_some_and(FollowedJobs::has_ended);
        let tasks = match &self.tasks {
            Some(TasksArg::Listed(tasks)) => tasks.clone(),
            Some(TasksArg::Missing) if !has_ended => return Err(still_running(id)),
            Some(TasksArg::Missing) => collection.missing(),
            Some(TasksArg::Failed) | None => collection.failed().to_vec(),
        };
        let count = collection.job().job().task_count;
        if let Some(beyond) = tasks.iter().find(|task| **task >= count) {
            let last = count.saturating_sub(1);
            return Err(usage(format!(
                "job {id} has no task {beyond}; its tasks are 0 to {last}"
            )));
        }
        if !tasks.is_empty() {
            return Ok(tasks);
        }
        let words = if self.tasks == Some(TasksArg::Missing) {
            format!("every task of job {id} has an output")
        } else if has_ended && collection.open() > 0 {
            let open = counted(collection.open(), "task");
            format!(
                "no task of job {id} has failed; to run the {open} that it has not finished: --tasks missing"
            )
        } else {
            format!("no task of job {id} has failed; name the tasks: --tasks 0,4,7-9")
        };
        Err(with_exit(Exit::Failed, words))
    }
}

async fn own_job(session: &Session, job: JobId) -> Result<JobView> {
    let view = session.client.job(job).await?;
    if session.client.submitter_key() == Some(view.submitter_key) {
        return Ok(view);
    }
    let words = format!("another key posted job {job}, and only that key can run its tasks again");
    Err(with_exit(Exit::Auth, words))
}

fn still_running(job: JobId) -> anyhow::Error {
    let words = format!(
        "job {job} or one of its reruns is still running, so it is not known which tasks are missing; wait for its end, or cancel it"
    );
    with_exit(Exit::Failed, words)
}

/// The settings of the new job: those of the command, or else those of the earlier job.
async fn options(
    session: &Session,
    (earlier, view): (&Job, &JobView),
    args: &SubmitArgs,
    policy_file: Option<&PolicyFile>,
) -> Result<RerunOptions> {
    let given = (args.policy.as_ref(), policy_file);
    let chosen = ChosenPolicy::find(session, given, &earlier.policy).await?;
    let now = session.client.status().server_time_ms;
    let title = match args.title.as_str() {
        "" => view.latest_title(),
        title => title,
    };
    let options = RerunOptions {
        limits: job_request::limits(earlier.limits, &args.limits),
        trust: args.trust.unwrap_or(earlier.trust),
        policy: chosen.policy.clone(),
        deadline_ms: args
            .deadline
            .map_or(default_deadline(view, now), |time| now.plus(time)),
        unsigned: args.unsigned_options(title),
    };
    session.console.detail(&odds(options.trust));
    chosen.tell_reach(session, options.trust).await?;
    // Measured speeds do not apply: these tasks may have exceeded their limits.
    session.console.detail(NO_TIME);
    Ok(options)
}
