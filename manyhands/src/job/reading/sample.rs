//! `--recompute`: what a command knows about its sample beforehand, and says about it afterwards.

use super::JobReader;
use crate::console::Console;
use crate::failure::{Exit, of_client, with_exit};
use crate::pool::context::known_chunks;
use anyhow::Result;
use clap::Args;
use serde::Serialize;
use shared::api::verdict::Evidence;
use shared::text::plural::counted;
use std::path::PathBuf;
use std::time::Duration;
use submitter::error::ClientError;
use submitter::kept_sample::KeptSample;
use submitter::this_machine::RunError;
use submitter_core::sample::{Budget, Recompute, detectable};

const TIMED_OUT: &str = "time ran out";

/// Hidden options of `job results`, for clients that post and read with separate commands.
#[derive(Debug, Clone, Default, Args)]
pub(crate) struct ClientSampleArgs {
    /// File from `job submit --keep-sample`. Use it only once, because reading can reveal the sample
    #[arg(long, hide = true, value_name = "FILE")]
    sample: Option<PathBuf>,
    /// This job's share of a budget: tasks, time once the results are in, and 1 to finish one task
    #[arg(long, hide = true, value_name = "TASKS,MS,0|1", value_parser = budget, conflicts_with = "recompute")]
    recompute_budget: Option<Budget>,
    /// Commands that name the same file take turns to recompute
    #[arg(long, hide = true, value_name = "FILE")]
    pub(super) recompute_lock: Option<PathBuf>,
    /// Also recompute these tasks
    #[arg(long, hide = true, value_name = "TASKS", value_delimiter = ',')]
    pub(super) recompute_task: Vec<u32>,
}

/// What a command knows about its sample before it reads the job.
#[derive(Debug, Default)]
pub(crate) struct SamplePlan {
    is_poster: bool,
    pub(super) kept: Option<KeptSample>,
    pub(super) client: ClientSampleArgs,
}

/// The field `recomputed` of a summary.
#[derive(Debug, Default, Serialize)]
pub(crate) struct SampleReport {
    tasks: u32,
    /// The size of the whole sample.
    drawn: u32,
    /// Whether time ran out before all of it was recomputed.
    timed_out: bool,
    /// Those of `--recompute-task` that have run.
    named: Vec<u32>,
    waited_ms: u64,
    problem: Option<String>,
    message: String,
}

fn budget(text: &str) -> Result<Budget> {
    let parts: Vec<&str> = text.split(',').collect();
    let [tasks, ms, first @ ("0" | "1")] = *parts.as_slice() else {
        anyhow::bail!("give three numbers, such as 5,2000,1");
    };
    Ok(Budget {
        tasks: tasks.parse()?,
        grace: Duration::from_millis(ms.parse()?),
        first: if first == "1" {
            Duration::MAX
        } else {
            Duration::ZERO
        },
    })
}

/// A sample also works without kept inputs, so an error is only reported.
pub(crate) fn kept_or_say(
    kept: std::io::Result<KeptSample>,
    console: &Console,
) -> Option<KeptSample> {
    kept.inspect_err(|error| {
        console.say(&format!("The inputs to recompute were not kept ({error}). They are downloaded when the job ends."));
    }).ok()
}

impl SamplePlan {
    /// For a command that only looks at which tasks have failed.
    pub(crate) fn none() -> Self {
        let mut plan = Self::default();
        plan.client.recompute_budget = Some(Recompute::Tasks(0).budget(0, false));
        plan
    }

    pub(crate) fn of_poster(kept: Option<KeptSample>) -> Self {
        Self {
            is_poster: true,
            kept,
            ..Self::default()
        }
    }

    pub(crate) fn of_reader(client: &ClientSampleArgs, console: &Console) -> Self {
        let file = client.sample.as_ref().map(std::fs::File::open);
        let read = |file| KeptSample::read(file, known_chunks());
        Self {
            is_poster: file.is_some(),
            kept: file.and_then(|file| kept_or_say(file.and_then(read), console)),
            client: client.clone(),
        }
    }

    pub(super) fn budget(&self, choice: Recompute, task_count: u32) -> Budget {
        let own = choice.budget(task_count, self.is_poster);
        self.client.recompute_budget.unwrap_or(own)
    }
}

impl SampleReport {
    /// Fails if the user has asked for a number of tasks, and this machine could not run them.
    pub(super) fn of(reader: &JobReader) -> Result<Self> {
        let Some(sample) = reader.recomputed() else {
            return Ok(Self::default());
        };
        let options = reader.options();
        let mut named = options.named_tasks.iter();
        let problem = match &sample.problem {
            Some(RunError::Client(ClientError::WrongBytes { sha256 })) => {
                return Err(ClientError::WrongBytes { sha256: *sha256 }.into());
            }
            Some(problem) if options.budget.is_required() && sample.tasks < sample.drawn => {
                let words = format!(
                    "--recompute: this machine stopped after {}: {problem}",
                    counted(sample.tasks, "task")
                );
                return Err(with_exit(exit_of_run(problem), words));
            }
            Some(problem) => Some(problem.to_string()),
            None if sample.tasks == 0 && sample.has_timed_out => Some(TIMED_OUT.to_owned()),
            None => named
                .find(|task| !sample.named.contains(task))
                .map(|task| format!("task {task} has no result")),
        };

        let why = problem
            .as_deref()
            .or(sample.has_timed_out.then_some(TIMED_OUT));
        let mut message = sentence(&reader.verdict().evidence, sample.tasks, why);
        if sample.has_timed_out {
            let drawn = sample.drawn;
            message = format!(
                "{message} To continue the sample, read the job again with --recompute {drawn}."
            );
        }
        Ok(Self {
            tasks: sample.tasks,
            drawn: sample.drawn,
            timed_out: sample.has_timed_out,
            named: sample.named.clone(),
            waited_ms: sample.waited.as_millis().try_into()?,
            message,
            problem,
        })
    }

    /// The verdict already says so if the user wanted no sample.
    pub(crate) fn tell(&self, console: &Console) {
        if self.problem.is_some() {
            console.say(&self.message);
        } else if self.timed_out {
            console.status(&self.message);
        } else if self.tasks > 0 {
            console.detail(&self.message);
        }
    }
}

/// A task's input is evidence: if it cannot be had, the check neither passes nor fails.
fn exit_of_run(error: &RunError) -> Exit {
    match error {
        RunError::NoInput => Exit::Unreachable,
        RunError::Client(error) => of_client(error),
        RunError::Engine(_) | RunError::Unable(_) => Exit::Failed,
    }
}

fn sentence(evidence: &Evidence, recomputed: u32, problem: Option<&str>) -> String {
    let results = evidence.results.saturating_sub(evidence.computed_here);
    let why = problem.map_or_else(String::new, |problem| format!(" ({problem})"));
    let shows = match detectable(results, recomputed) {
        None => ", so you rely on the volunteers and the server".to_owned(),
        Some(_) if recomputed == results && evidence.input.is_some() => {
            " and found no difference. That says nothing about its input, which other jobs have computed"
                .to_owned()
        }
        Some(_) if recomputed == results => {
            " and found no difference, so you need not trust the volunteers or the server"
                .to_owned()
        }
        Some(wrong) => format!(
            ", chosen at random, and found no difference. If {wrong} or more were wrong, it would notice at least 19 times in 20"
        ),
    };
    format!(
        "This machine recomputed {recomputed} of {}{why}{shows}.",
        counted(results, "task")
    )
}
