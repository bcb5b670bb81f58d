//! `job watch`: prints one line for each event of a job, until the job ends.

use super::JobArgs;
use super::failures::{OwnFiles, tell_failures};
use super::program_notice::{notice_of_event, program_notice};
use super::reuse::reuse_words;
use crate::console::Console;
use crate::print::{line, plain};
use anyhow::Result;
use shared::api::events::JobEvent;
use shared::api::jobs::AttemptReason;
use shared::crypto::codec::Canonical as _;
use shared::text::plural::counted_as;
use shared::vote::cert::Cert;
use shared::vote::outcome::Status;
use std::time::Duration;
use submitter::events::JobEvents;

/// Retry an unreachable coordinator this long. Long enough to restart it.
const RETRY_TIME: Duration = Duration::from_mins(10);

impl JobArgs {
    pub(super) async fn watch(&self, console: &Console) -> Result<()> {
        let job = self.job.resolve(&self.coordinator, console).await?;
        let session = self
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
        let mut events = JobEvents::new(&session.client, job);
        while let Some(list) = events.next().await? {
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
        let ended = session.client.job(job).await?;
        if let Some(words) = reuse_words(&ended).filter(|_| reuse.is_none()) {
            console.say(&words);
        }
        if ended.tasks.failed > ended.answers {
            tell_failures(&session, job, &OwnFiles::default()).await;
        }
        Ok(())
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
    }
}
