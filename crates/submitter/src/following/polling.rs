//! Polls a job: asks how far it is, and reads it when it has changed.
//!
//! Every open page does this, and all get the same short answer. The job itself is read again only
//! when that answer says that it has changed. While a feed brings both, nothing is asked.

#[cfg(test)]
mod tests;

use super::{EVERY, LEAST_PAUSE, SILENCE};
use crate::client::Client;
use crate::error::ClientError;
use crate::transport::Transport;
use shared::api::doubts::Doubts;
use shared::api::jobs::{JobState, JobView};
use shared::api::problem::ProblemCode;
use shared::api::public::JobProgress;
use shared::api::verdict::Verdict;
use shared::ids::JobId;
use shared::job::Shown;
use std::time::Duration;
use submitter_core::page_error::ErrorCode;

/// Time between two questions while nobody looks.
const HIDDEN_EVERY: Duration = Duration::from_secs(10);
/// Time between two questions about a finished job, whose result may still turn out to be wrong.
const FINISHED_EVERY: Duration = Duration::from_mins(1);
/// The coordinator may repeat an answer for a second. After this time it is a newer one.
const KEPT: Duration = Duration::from_millis(1_500);

/// What the coordinator last said about a job, and when to ask again. Times are those of the
/// transport's clock that does not jump.
#[derive(Debug)]
pub struct Polling {
    job: JobId,
    /// The last answer. `None` before the first one, and at a storage node.
    progress: Option<JobProgress>,
    /// An answer that came when the user changed the job. It stands for the next question.
    given: Option<JobProgress>,
    /// Whether this server says how far jobs are. Storage nodes do not.
    is_available: bool,
    asked_at: Option<Duration>,
    /// Whether the last answer came with a feed, which will also bring the next one.
    is_fed: bool,
    /// Whether the last question has no answer. The page says so, until the next answer.
    is_lost: bool,
    /// Since when nothing is left to fetch.
    done_since: Option<Duration>,
    /// What the answer said when the job was last read.
    read: Option<Version>,
}

/// The job is read again if one of these changes.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Version {
    state: JobState,
    reruns: u32,
    doubts: Option<Doubts>,
    verdict: Option<Verdict>,
    listing: Option<Vec<u8>>,
}

impl Version {
    fn of(progress: &JobProgress) -> Self {
        Self {
            state: progress.job.state,
            reruns: progress.reruns,
            doubts: progress.job.doubts,
            // The evidence also counts the results, which come without a change of the job.
            verdict: progress.job.verdict.clone().map(|mut verdict| {
                verdict.evidence.results = 0;
                verdict
            }),
            listing: progress.listing.clone(),
        }
    }
}

impl Polling {
    /// `is_available`: whether the server probably says how far jobs are.
    pub const fn new(job: JobId, is_available: bool) -> Self {
        Self {
            job,
            progress: None,
            given: None,
            is_available,
            asked_at: None,
            is_fed: false,
            is_lost: false,
            done_since: None,
            read: None,
        }
    }

    pub const fn progress(&self) -> Option<&JobProgress> {
        self.progress.as_ref()
    }

    /// Called when a server did not answer. Another one may answer now.
    pub const fn set_lost(&mut self) {
        self.is_available = true;
        self.is_lost = true;
    }

    /// Called when the user has changed the job: asks and reads again. `progress` is the
    /// coordinator's answer to the change, if it says how far the job is.
    pub fn restart(&mut self, progress: Option<JobProgress>) {
        self.given = progress;
        self.asked_at = None;
        self.done_since = None;
        self.read = None;
    }

    /// Whether it is time for the next question.
    pub fn is_due(&self, now: Duration, is_hidden: bool) -> bool {
        self.rest(now, is_hidden).is_zero()
    }

    /// Time until the next question.
    fn rest(&self, now: Duration, is_hidden: bool) -> Duration {
        let every = if is_hidden {
            HIDDEN_EVERY
        } else if self.is_fed {
            SILENCE
        } else {
            EVERY
        };
        let asked = self.asked_at.map(|asked| now.saturating_sub(asked));
        asked.map_or(Duration::ZERO, |since| every.saturating_sub(since))
    }

    /// Asks how far the job is. Returns whether the page must hear of the answer: if it says
    /// anything new, or is the first after a silence.
    pub async fn ask<T: Transport>(&mut self, client: &Client<T>) -> Result<bool, ClientError> {
        let now = client.transport().elapsed();
        let answer = match self.given.take() {
            None if self.is_available => match client.progress(self.job).await {
                // Reading the job says whether it is hidden, or the server has no progress.
                Err(error) if is_withheld(&error) => None,
                answer => Some(answer?),
            },
            given => given,
        };
        Ok(self.take(now, answer))
    }

    /// Takes the progress from a feed's update, whose description of the job is `view`. Returns the
    /// same as [`Self::ask`].
    pub fn receive(&mut self, now: Duration, progress: JobProgress, view: &JobView) -> bool {
        let is_same_state = progress.job.state == view.state;
        let is_new = self.take(now, Some(progress));
        self.is_fed = !view.state.has_ended();
        if is_same_state {
            self.set_read();
        }
        is_new
    }

    /// Takes the answer to a question from the time `asked`.
    fn take(&mut self, asked: Duration, progress: Option<JobProgress>) -> bool {
        self.asked_at = Some(asked);
        self.is_fed = false;
        self.is_available = progress.is_some();
        let is_first = std::mem::take(&mut self.is_lost);
        let is_new = progress.is_some() && (is_first || progress != self.progress);
        self.progress = progress;
        is_new
    }

    /// Whether the job must be read again.
    pub fn is_outdated(&self) -> bool {
        let version = self.progress.as_ref().map(Version::of);
        version.is_none() || version != self.read
    }

    /// Reads the job. `None` if only its progress may be seen. `has_rights` says whether the client
    /// has a key or a link.
    pub async fn read<T: Transport>(
        &self,
        client: &Client<T>,
        has_rights: bool,
    ) -> Result<Option<JobView>, ClientError> {
        let has_progress = self.progress.is_some();
        if has_progress && !has_rights && !self.shows_outputs() {
            return Ok(None);
        }
        match client.job(self.job).await {
            Err(error) if has_progress && is_withheld(&error) => Ok(None),
            view => view.map(Some),
        }
    }

    /// Called when the job was read and verified, or may not be read.
    pub fn set_read(&mut self) {
        self.read = self.progress.as_ref().map(Version::of);
    }

    /// Whether everybody may read the outputs. A picture is made of them.
    fn shows_outputs(&self) -> bool {
        let progress = self.progress.as_ref();
        progress.is_some_and(|progress| match progress.job.shown {
            Shown::Nothing | Shown::Progress => false,
            Shown::Picture | Shown::Result => true,
        })
    }

    /// Whether everybody may read the final result.
    pub fn shows_result(&self) -> bool {
        let progress = self.progress.as_ref();
        progress.is_some_and(|progress| progress.job.shown == Shown::Result)
    }

    /// Writes the newer numbers into an earlier description of the job.
    pub fn update(&self, view: &mut JobView) {
        if let Some(JobProgress { job, waiting, .. }) = &self.progress {
            view.tasks = job.tasks;
            // These tasks count as stored here, not as failed.
            view.answers = 0;
            view.waiting = *waiting;
            view.seconds_left = job.seconds_left;
        }
    }

    /// Pause before the next step. `is_done`: whether nothing is left to fetch. `None` if the
    /// next step waits for the user: the job is finished, and nobody looks at the page.
    pub fn pause(&mut self, now: Duration, is_hidden: bool, is_done: bool) -> Option<Duration> {
        let has_ended = |progress: &JobProgress| progress.job.state.has_ended();
        let has_ended = self.progress.as_ref().is_none_or(has_ended);
        if is_done && has_ended {
            let newer_from = *self.done_since.get_or_insert(now) + KEPT;
            let is_last = self.asked_at.is_some_and(|asked| asked >= newer_from);
            // A storage node never learns that a result is wrong.
            if self.progress.is_none() || (is_last && is_hidden) {
                return None;
            }
            if is_last {
                let since = now.saturating_sub(self.asked_at.unwrap_or(now));
                return Some(FINISHED_EVERY.saturating_sub(since).max(LEAST_PAUSE));
            }
        } else {
            self.done_since = None;
        }
        Some(self.rest(now, is_hidden).max(LEAST_PAUSE))
    }
}

/// Whether the server says that there is no such thing, or asks who wants to know.
fn is_withheld(error: &ClientError) -> bool {
    match error {
        ClientError::Browser(error) => {
            matches!(error.code, ErrorCode::NotFound | ErrorCode::NoKey)
        }
        error => error.code() == Some(ProblemCode::NotFound),
    }
}
