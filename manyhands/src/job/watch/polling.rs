//! Polls the coordinator for notices, prints them and runs the user's command.
//!
//! Each poll reads the present state instead of events, so nothing is lost in an outage of any
//! length, and one connection serves any number of jobs.

use super::command;
use super::notice::{Notice, NoticeTracker};
use crate::coordinator_args::Session;
use crate::failure::{Exit, exit_of, in_words, with_exit};
use crate::print::line;
use anyhow::Result;
use platform::clock::Clock;
use shared::api::jobs::{JobState, JobView};
use shared::api::problem::ProblemCode;
use shared::api::projects::ProjectView;
use shared::api::standing_jobs::StandingJobState;
use shared::ids::{JobId, StandingJobId, UnixMs};
use std::collections::BTreeMap;
use std::time::Duration;
use submitter::error::ClientError;
use tokio::time::{Instant, sleep};

const SHORTEST_PAUSE: Duration = Duration::from_secs(2);
const LONGEST_PAUSE: Duration = Duration::from_secs(15);
/// A pause is this many times as long as the poll before it, because long lists of jobs are
/// expensive for the coordinator.
const PAUSE_FACTOR: u32 = 10;
/// Time between two looks at the newest finished jobs, whose results may have come into doubt.
const REVIEW_EVERY: Duration = Duration::from_mins(1);

/// What the user wants notices about.
#[derive(Debug, Clone, Copy)]
pub(super) enum Watched {
    Job(JobId),
    /// A standing job and its runs.
    Standing(StandingJobId),
    /// All jobs and standing jobs that the caller may list.
    All,
}

/// What one poll has found.
struct Polled {
    notices: Vec<Notice>,
    /// Whether nothing is left to watch.
    is_last: bool,
}

pub(super) struct Poller<'a> {
    session: &'a Session,
    watched: Watched,
    tracker: NoticeTracker,
    review_at: Instant,
}

impl<'a> Poller<'a> {
    pub(super) fn new(session: &'a Session, watched: Watched, long_stall_ms: u64) -> Self {
        let began_at = match watched {
            // A short job may end before the user has typed this command.
            Watched::Job(_) => UnixMs(0),
            Watched::Standing(_) | Watched::All => session.client.status().server_time_ms,
        };
        Self {
            session,
            watched,
            tracker: NoticeTracker::new(began_at, long_stall_ms),
            review_at: Instant::now(),
        }
    }

    /// Polls until nothing is left to watch. Fails at the end if `command` has ever failed.
    pub(super) async fn run(&mut self, command: Option<&str>) -> Result<()> {
        let mut has_command_failed = false;
        loop {
            let (polled, took) = self.poll_until_answered().await?;
            for notice in &polled.notices {
                has_command_failed |= !self.deliver(notice, command).await?;
            }
            if polled.is_last {
                break;
            }
            sleep((took * PAUSE_FACTOR).clamp(SHORTEST_PAUSE, LONGEST_PAUSE)).await;
        }
        if has_command_failed {
            return Err(with_exit(Exit::Failed, "the command of --run failed"));
        }
        Ok(())
    }

    /// Prints a notice and runs the command. Returns whether that succeeded.
    async fn deliver(&self, notice: &Notice, command: Option<&str>) -> Result<bool> {
        let session = self.session;
        if session.print.is_json() {
            line(&serde_json::to_string(notice)?)?;
        } else {
            line(&notice.message)?;
        }
        let Some(command) = command else {
            return Ok(true);
        };
        let url = session.client.address().text();
        let ran = command::run(command, notice, &url).await;
        if let Err(error) = &ran {
            session.console.say(&format!("The command failed: {error}"));
        }
        Ok(ran.is_ok())
    }

    /// Returns the answer, and how long it took. Gives up only if the coordinator refuses the caller
    /// or does not know the job: during an outage, proxies and hotel networks answer anything.
    async fn poll_until_answered(&mut self) -> Result<(Polled, Duration)> {
        let mut last_error = String::new();
        loop {
            let began = Instant::now();
            let error = match Box::pin(self.poll()).await {
                Ok(polled) => return Ok((polled, began.elapsed())),
                Err(error) => error,
            };
            if is_final(&error) {
                return Err(error);
            }
            let words = in_words(&error);
            if words != last_error {
                self.session.console.say(&format!("{words} (trying again)"));
                last_error = words;
            }
            sleep(SHORTEST_PAUSE).await;
        }
    }

    /// All requests come before the first change of the tracker, so a failed poll loses no notice.
    async fn poll(&mut self) -> Result<Polled> {
        let client = &self.session.client;
        // Standing jobs first: if one has ended, all of its runs are among the jobs.
        let standing_jobs = match self.watched {
            Watched::Job(_) => Vec::new(),
            Watched::Standing(id) => vec![client.standing_job(id).await?],
            Watched::All => client.standing_jobs(None).await?,
        };
        let is_review = matches!(self.watched, Watched::All) && Instant::now() >= self.review_at;
        let projects = if is_review {
            self.own_projects().await?
        } else {
            Vec::new()
        };
        let jobs = match self.watched {
            Watched::Job(id) => vec![client.job(id).await?],
            Watched::Standing(_) | Watched::All => self.changing_jobs().await?,
        };
        let now_ms = Clock::System.steady_ms();
        let mut polled = Polled {
            notices: Vec::new(),
            is_last: !matches!(self.watched, Watched::All),
        };
        for job in &jobs {
            let notice = self.tracker.update_job(job, now_ms);
            if !matches!(self.watched, Watched::Standing(id) if job.standing != Some(id)) {
                polled.notices.extend(notice);
                polled.is_last &= job.state.has_ended();
            }
        }
        let is_named = matches!(self.watched, Watched::Standing(_));
        for standing in &standing_jobs {
            let notice = self.tracker.update_standing(standing, is_named);
            polled.notices.extend(notice);
            polled.is_last &= standing.state == StandingJobState::Ended;
        }
        for project in &projects {
            let notice = self.tracker.update_project(project, client.now());
            polled.notices.extend(notice);
        }
        Ok(polled)
    }

    async fn own_projects(&self) -> Result<Vec<ProjectView>> {
        let client = &self.session.client;
        let Some(key) = client.submitter_key() else {
            return Ok(Vec::new());
        };
        let mut views = Vec::new();
        for project in client.projects_of(key).await? {
            match client.project(&project.name).await {
                // It was deleted meanwhile.
                Err(error) if error.code() == Some(ProblemCode::NotFound) => {}
                view => views.push(view?),
            }
        }
        Ok(views)
    }

    /// The jobs that may have changed since the last poll, oldest first: those that have not ended,
    /// those that had not ended then, and new ones, which may have come and gone in between.
    async fn changing_jobs(&mut self) -> Result<Vec<JobView>> {
        let client = &self.session.client;
        // In this order, no job is seen before all older ones. The next poll stops at a seen one.
        let open = [JobState::Uploading, JobState::Running];
        let mut listed = client.jobs(&open).await?;
        if Instant::now() >= self.review_at {
            listed.extend(client.newest_jobs().await?.0);
            self.review_at = Instant::now() + REVIEW_EVERY;
        }
        listed.extend(client.jobs_while(|job| self.tracker.is_new(job)).await?);
        let by_id = listed.into_iter().map(|job| (job.job_id, job));
        let mut jobs: BTreeMap<JobId, JobView> = by_id.collect();
        let unlisted = self.tracker.open_jobs().filter(|id| !jobs.contains_key(id));
        let unlisted: Vec<JobId> = unlisted.collect();
        for id in unlisted {
            match client.job(id).await {
                // A coordinator that was restored from a backup may have lost it.
                Err(error) if error.code() == Some(ProblemCode::NotFound) => {}
                job => {
                    jobs.insert(id, job?);
                }
            }
        }
        let mut jobs: Vec<JobView> = jobs.into_values().collect();
        jobs.sort_by_key(|job| job.created_at_ms);
        Ok(jobs)
    }
}

/// Whether asking again is useless. A signature is also stale if this machine was suspended while
/// the request was on its way, or if a server that has just booted has not set its clock yet.
fn is_final(error: &anyhow::Error) -> bool {
    let code = error.downcast_ref().and_then(ClientError::code);
    let is_temporary = matches!(
        code,
        Some(ProblemCode::StaleSignature | ProblemCode::ReplayedRequest)
    );
    !is_temporary && matches!(exit_of(error), Exit::Auth | Exit::NotFound)
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::api::problem::Problem;

    #[test]
    fn a_refused_token_ends_the_watch_and_a_stale_signature_does_not() {
        for (code, expected) in [
            (ProblemCode::BadToken, true),
            (ProblemCode::NotFound, true),
            (ProblemCode::StaleSignature, false),
            (ProblemCode::Busy, false),
        ] {
            let refusal = ClientError::Refused(Box::new(Problem::new(code, "")));
            assert_eq!(is_final(&anyhow::Error::new(refusal)), expected, "{code:?}");
        }
    }
}
