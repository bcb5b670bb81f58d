//! `--recompute`: compares a sample of the results with runs on this machine.

use crate::console::Console;
use crate::coordinator_args::Session;
use crate::failure::{BadResults, Exit, with_exit};
use crate::job::doubt;
use anyhow::Result;
use clap::Args;
use serde::Serialize;
use shared::submitter::sample::{Budget, Recompute, detectable};
use shared::submitter::time_taken::TimeTaken;
use shared::text::plural::{counted, counted_as};
use std::collections::BTreeSet;
use std::path::PathBuf;
use std::time::{Duration, Instant};
use submitter::doubts::{Review, appeal};
use submitter::error::ClientError;
use submitter::following::FollowedJobs;
use submitter::guest_reducer::SpooledCollection;
use submitter::kept_sample::KeptSample;
use submitter::recomputer::{RecomputeError, RecomputeSetup, Recomputer};
use terminal::progress::task_bar;

/// Hidden options of `job results`, for clients that post and read with separate commands.
#[derive(Debug, Clone, Default, Args)]
pub(in crate::job) struct ClientSampleArgs {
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
    recompute_task: Vec<u32>,
}

/// What a command knows about its sample before it reads the job.
#[derive(Debug, Default)]
pub(in crate::job) struct SamplePlan {
    is_poster: bool,
    pub(super) kept: Option<KeptSample>,
    pub(super) client: ClientSampleArgs,
}

#[derive(Debug)]
pub(super) struct Sample {
    recomputer: Recomputer,
    budget: Budget,
    named: Vec<u32>,
}

/// The field `recomputed` of a summary.
#[derive(Debug, Default, Serialize)]
pub(super) struct Recomputed {
    tasks: u32,
    /// Those of `--recompute-task` that have run.
    named: Vec<u32>,
    waited_ms: u64,
    problem: Option<String>,
    pub(super) message: String,
}

/// The field `time` of a summary.
#[derive(Debug, Serialize)]
pub(super) struct Time {
    #[serde(flatten)]
    taken: TimeTaken,
    pub(super) message: String,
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
pub(in crate::job) fn kept_or_say(
    kept: std::io::Result<KeptSample>,
    console: &Console,
) -> Option<KeptSample> {
    kept.inspect_err(|error| {
        console.say(&format!("The inputs to recompute were not kept ({error}). They are downloaded when the job ends."));
    }).ok()
}

impl SamplePlan {
    pub(in crate::job) fn of_poster(kept: Option<KeptSample>) -> Self {
        Self {
            is_poster: true,
            kept,
            ..Self::default()
        }
    }

    pub(in crate::job) fn of_reader(client: &ClientSampleArgs, console: &Console) -> Self {
        let file = client.sample.as_ref().map(std::fs::File::open);
        Self {
            is_poster: file.is_some(),
            kept: file.and_then(|file| kept_or_say(file.and_then(KeptSample::read), console)),
            client: client.clone(),
        }
    }

    pub(super) fn start(self, choice: Recompute, setup: RecomputeSetup) -> Sample {
        let own = choice.budget(setup.job.job().task_count, self.is_poster);
        let budget = self.client.recompute_budget.unwrap_or(own);
        Sample {
            recomputer: Recomputer::start(setup, budget.tasks),
            budget,
            named: self.client.recompute_task,
        }
    }
}

impl Sample {
    pub(super) const fn has_named_tasks(&self) -> bool {
        !self.named.is_empty()
    }

    /// Keeps the poster of a cancelled job from waiting, unless it has chosen a number of tasks.
    pub(super) fn cancel(&mut self) {
        if self.budget.first == Duration::MAX && !self.is_required() {
            (self.budget.first, self.budget.grace) = (Duration::ZERO, Duration::ZERO);
        }
    }

    fn is_required(&self) -> bool {
        self.budget.grace == Duration::MAX
    }

    /// Ends the doubt about the results that this machine has reproduced.
    pub(super) fn confirm(&self, collection: &SpooledCollection, review: &mut Review) {
        let equal = self.recomputer.compare(collection).equal;
        if equal.len() == collection.tasks().len() {
            review.rounds.clear();
        }
        for task in equal {
            review.confirm(task);
        }
    }

    /// Fails, and asks the referee, if a run so far differs from a result that is not `withheld`.
    pub(super) async fn check(
        &self,
        collection: &SpooledCollection,
        withheld: &BTreeSet<u32>,
        session: Option<&Session>,
    ) -> Result<()> {
        let mut wrong = self.recomputer.compare(collection).different;
        wrong.retain(|task| !withheld.contains(task));
        if wrong.is_empty() {
            return Ok(());
        }
        let results: Vec<_> = collection
            .results()
            .map(|(task, result)| (task, result.backing))
            .collect();
        let (job, tasks) = (collection.job().id(), doubt::affected(&results, &wrong));
        let next = match session {
            Some(session) => {
                let appealed = appeal(&session.client, collection, &wrong).await;
                doubt::after_appeal(job, &tasks, appealed)
            }
            None => "The referee cannot be asked offline.".to_owned(),
        };
        let message = format!(
            "{} from what this machine computes, in job {job}: task {}.\nAffected tasks, which depend on the same volunteers: {}\n{next}",
            counted_as(wrong.len(), "result differs", "results differ"),
            doubt::listed(&wrong),
            doubt::listed(&tasks),
        );
        Err(BadResults {
            cause: "difference",
            tasks,
            message,
        }
        .into())
    }

    /// Runs the rest of the sample, and [checks](Self::check) it. The collection must be final.
    pub(super) async fn finish(
        &mut self,
        collection: &SpooledCollection,
        withheld: &BTreeSet<u32>,
        (session, console): (Option<&Session>, &Console),
    ) -> Result<Recomputed> {
        let (began, bar) = (
            Instant::now(),
            task_bar(console, "recomputing", self.budget.tasks),
        );
        let finishing = self
            .recomputer
            .finish(collection, self.budget, || bar.inc(1));
        let (tasks, mut problem) = finishing.await;
        bar.finish_and_clear();
        let is_unmet = self.is_required() && problem.is_some();
        let mut named = Vec::new();
        for task in &self.named {
            match self.recomputer.run_task(collection, *task).await {
                Ok(()) => named.push(*task),
                Err(error) => problem = problem.or(Some(error)),
            }
        }
        self.check(collection, withheld, session).await?;
        let results = u32::try_from(collection.results().count())?;
        let problem = match problem {
            Some(RecomputeError::Client(error @ ClientError::WrongBytes { .. })) => {
                return Err(error.into());
            }
            // Withheld results end the command with an error that matters more.
            Some(problem) if is_unmet && !self.leaves_any(collection, withheld) => {
                let words = format!(
                    "--recompute: this machine stopped after {}: {problem}",
                    counted(tasks, "task")
                );
                return Err(with_exit(Exit::Failed, words));
            }
            None if tasks == 0 && self.budget.tasks.min(results) > 0 => {
                Some("time ran out; --recompute 1 waits".to_owned())
            }
            problem => problem.map(|problem| problem.to_string()),
        };
        Ok(Recomputed {
            tasks,
            named,
            waited_ms: began.elapsed().as_millis().try_into()?,
            message: sentence(results, tasks, problem.as_deref()),
            problem,
        })
    }

    /// `None` if the user wants no task to run on this machine.
    pub(super) fn sandbox(&self) -> Option<&Recomputer> {
        (self.budget.tasks > 0).then_some(&self.recomputer)
    }

    /// Compares the speed of the sample with the time that the jobs took.
    pub(super) fn time(
        &self,
        jobs: Option<&FollowedJobs>,
        collection: &SpooledCollection,
    ) -> Option<Time> {
        let cores = std::thread::available_parallelism().map_or(1, usize::from);
        let cores = cores.try_into().unwrap_or(u16::MAX);
        let taken = jobs?.time_taken(collection, &self.recomputer.timed_runs(), cores)?;
        let message = taken.line();
        Some(Time { taken, message })
    }

    /// Whether one of these results was not reproduced.
    fn leaves_any(&self, collection: &SpooledCollection, tasks: &BTreeSet<u32>) -> bool {
        let equal = self.recomputer.compare(collection).equal;
        tasks.iter().any(|task| equal.binary_search(task).is_err())
    }
}

fn sentence(results: u32, recomputed: u32, problem: Option<&str>) -> String {
    let why = problem.map_or_else(String::new, |problem| format!(" ({problem})"));
    let shows = match detectable(results, recomputed) {
        None => ", so you rely on the volunteers and the server".to_owned(),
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
