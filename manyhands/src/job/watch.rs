//! `job watch`: prints one line for each event of a job, or only notices, until the job ends.

mod command;
mod notice;
mod polling;

use super::failures::{OwnFiles, tell_failures};
use super::program_notice::{notice_of_event, program_notice};
use super::reuse::reuse_words;
use super::verdict;
use crate::console::Console;
use crate::coordinator_args::{CoordinatorArgs, SHORT_RETRY_TIME};
use crate::failure::{Exit, with_exit};
use crate::print::{line, plain};
use crate::short_id::{IdArg, ListedId as _};
use anyhow::Result;
use clap::Args;
use polling::{Poller, Watched};
use shared::api::events::JobEvent;
use shared::api::jobs::AttemptReason;
use shared::api::problem::ProblemCode;
use shared::crypto::codec::Canonical as _;
use shared::ids::{JobId, StandingJobId};
use shared::text::plural::counted_as;
use shared::vote::cert::Cert;
use shared::vote::outcome::Status;
use std::collections::BTreeSet;
use std::time::Duration;
use submitter::connection::HttpTransport;
use submitter::events::JobEvents;
use submitter_core::job_request;
use submitter_core::stall::LONG_STALL_MS;

/// Retry an unreachable coordinator this long. Long enough to restart it.
const RETRY_TIME: Duration = Duration::from_mins(10);

pub(super) const EXAMPLES: &str = "Examples:\n  \
    manyhands job watch JOB\n  \
    manyhands job watch JOB --json\n  \
    manyhands job watch JOB --run 'notify-send \"$MANYHANDS_MESSAGE\"'\n  \
    manyhands job watch --all --waiting-after 1h --run ./notify.sh\n  \
    manyhands job watch --standing ID --run ./notify.sh";

#[derive(Debug, Args)]
pub(crate) struct WatchArgs {
    /// ID of the job
    #[arg(required_unless_present_any = ["all", "standing"])]
    job: Option<IdArg<JobId>>,
    /// Print only notices: the job has ended, or has waited long. Each option in this section
    /// implies this
    #[arg(long, help_heading = "Notices")]
    notices: bool,
    /// Shell command to run for each notice. It gets the facts in MANYHANDS_EVENT,
    /// MANYHANDS_MESSAGE, MANYHANDS_JOB_ID and other environment variables; see /docs/notices.md on
    /// your server
    #[arg(long, help_heading = "Notices", value_name = "COMMAND")]
    run: Option<String>,
    /// Watch all your jobs and standing jobs, including those that you post later
    #[arg(long, help_heading = "Notices", conflicts_with_all = ["job", "standing"])]
    all: bool,
    /// Watch this standing job and its runs
    #[arg(
        long,
        help_heading = "Notices",
        value_name = "ID",
        conflicts_with = "job"
    )]
    standing: Option<IdArg<StandingJobId>>,
    /// How long a job must wait before it gets a notice; for example 30min, 6h, or 0 for at once
    /// [default: 10min]
    #[arg(long, help_heading = "Notices", value_name = "TIME", value_parser = waiting_ms)]
    waiting_after: Option<u64>,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

fn waiting_ms(text: &str) -> Result<u64, String> {
    match text {
        "0" => Ok(0),
        _ => job_request::duration_ms(text),
    }
}

impl WatchArgs {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        let coordinator = &self.coordinator;
        let watched = match (&self.job, &self.standing) {
            (Some(job), _) => Watched::Job(job.resolve(coordinator, console).await?),
            (None, Some(id)) => Watched::Standing(id.resolve(coordinator, console).await?),
            (None, None) => Watched::All,
        };
        let wants_notices = self.notices || self.run.is_some() || self.waiting_after.is_some();
        match watched {
            Watched::Job(job) if !wants_notices => self.print_events(job, console).await,
            _ => self.give_notices(watched, console).await,
        }
    }

    async fn give_notices(&self, watched: Watched, console: &Console) -> Result<()> {
        let mut session = self
            .coordinator
            .connect_with_retries(RETRY_TIME, console)
            .await?;
        // Everybody may read a standing job, but only its submitter can list its runs as jobs.
        if let Watched::Standing(id) = watched
            && !StandingJobId::all(&session.client).await?.contains(&id)
        {
            let words = format!("you have no standing job {id}; see: manyhands standing list");
            return Err(with_exit(Exit::NotFound, words));
        }
        // From here on, the poller retries without a limit.
        session.retry_for(SHORT_RETRY_TIME);
        console.set("Jobs continue without this program, but you get no more notices.");
        console.say(&match watched {
            Watched::Job(id) => format!("Watching job {id}"),
            Watched::Standing(id) => format!("Watching standing job {id} and its runs"),
            Watched::All => "Watching all your jobs and standing jobs".to_owned(),
        });
        let long_stall_ms = self.waiting_after.unwrap_or(u64::from(LONG_STALL_MS));
        let mut poller = Poller::new(&session, watched, long_stall_ms);
        poller.run(self.run.as_deref()).await
    }

    async fn print_events(&self, job: JobId, console: &Console) -> Result<()> {
        let mut session = self
            .coordinator
            .connect_with_retries(RETRY_TIME, console)
            .await?;
        console.set(format!("Job {job} continues without this program."));
        // An unknown job must fail immediately. The event stream would retry for minutes.
        let view = session.client.job(job).await?;
        let mut told = program_notice(&view);
        if let Some(notice) = &told {
            console.say(notice);
        }
        let reuse = reuse_words(&view);
        if let Some(words) = &reuse {
            console.say(words);
        }
        session.retry_for(SHORT_RETRY_TIME);
        let mut events = JobEvents::new(&session.client, job);
        while let Some(list) = next_events(&mut events, console).await? {
            for event in list {
                let notice = notice_of_event(&view.program, &event);
                if let Some(words) = notice.as_ref().filter(|_| notice != told) {
                    console.say(words);
                    told.clone_from(&notice);
                }
                if session.print.is_json() {
                    line(&serde_json::to_string(&event)?)?;
                } else {
                    line(&words(&event))?;
                }
            }
        }
        drop(events);
        session.retry_for(RETRY_TIME);
        let ended = session.client.job(job).await?;
        if let Some(words) = reuse_words(&ended).filter(|_| reuse.is_none()) {
            console.say(&words);
        }
        let verdict = ended.verdict();
        if verdict.is_doubted() {
            let words = verdict::advice(job, &verdict, &BTreeSet::new());
            console.say(&format!("Warning: {words}"));
        } else if verdict.evidence.replaced > 0 {
            console.say(&verdict::status(&verdict));
        }
        if ended.tasks.failed > ended.answers {
            tell_failures(&session, job, &OwnFiles::default()).await;
        }
        Ok(())
    }
}

/// Waits through an outage of any length, and reports it.
async fn next_events(
    events: &mut JobEvents<'_, HttpTransport>,
    console: &Console,
) -> Result<Option<Vec<JobEvent>>> {
    let notice = console.notice();
    loop {
        match events.next().await {
            Err(error)
                if error.is_temporary() || error.code() == Some(ProblemCode::StaleSignature) =>
            {
                notice(&format!("{error} (trying again)"));
            }
            next => return Ok(next?),
        }
    }
}

fn words(event: &JobEvent) -> String {
    match event {
        JobEvent::JobState {
            state,
            tasks,
            reason,
            ..
        } => {
            let mut text = format!(
                "{}: {} stored, {} accepted, {} running, {} waiting, {} failed",
                state.as_str(),
                tasks.stored,
                tasks.accepted,
                tasks.running.saturating_add(tasks.voted),
                tasks.waiting,
                tasks.failed
            );
            if let Some(reason) = reason {
                text.push_str(" - ");
                text.push_str(&plain(reason));
            }
            text
        }
        JobEvent::JobWaiting {
            reason: Some(reason),
        } => reason.to_string(),
        JobEvent::JobWaiting { reason: None } => "continues".to_owned(),
        JobEvent::TaskAttempt {
            task,
            attempt,
            reason,
        } => {
            let why = match reason {
                AttemptReason::NoMajority => {
                    "no majority is possible, two more volunteers run it".to_owned()
                }
                AttemptReason::VotesDiffer => {
                    "the first votes differ, more volunteers run it".to_owned()
                }
                AttemptReason::Unable { reason } => {
                    format!("a volunteer could not run it: {reason}")
                }
                AttemptReason::Returned => {
                    "a volunteer disconnected or stopped responding".to_owned()
                }
                AttemptReason::Refused => {
                    "the storage nodes refused its certificate: it runs again".to_owned()
                }
                AttemptReason::Void => {
                    "the referee contradicts its certificate, which is now void: it runs again"
                        .to_owned()
                }
                AttemptReason::Unknown => "its volunteers have changed".to_owned(),
            };
            format!("task {task}, attempt {attempt}: {why}")
        }
        JobEvent::TaskAccepted { task, cert } => match Cert::decode(cert) {
            Ok((_, cert)) if cert.outcome.status != Status::Ok => {
                format!("task {task}: accepted, it {}", cert.outcome.words())
            }
            _ => format!("task {task}: accepted"),
        },
        JobEvent::TaskReused { tasks } => {
            let results = counted_as(*tasks, "result was", "results were");
            format!("{results} there already")
        }
        JobEvent::TaskStored { tasks } => match tasks.as_slice() {
            [task] => format!("task {task}: stored"),
            [first, .., last] => {
                format!("{} tasks from {first} to {last}: stored", tasks.len())
            }
            [] => "nothing stored".to_owned(),
        },
        JobEvent::TaskDissent { task, nodes } => {
            let nodes: Vec<_> = nodes.iter().map(ToString::to_string).collect();
            format!("task {task}: outvoted {}", nodes.join(", "))
        }
        JobEvent::TaskFailed { task, reason } => format!("task {task}: failed, {}", plain(reason)),
        JobEvent::Unknown => "an event that this version does not know".to_owned(),
    }
}
