//! Notices: which changes of jobs and standing jobs get one, and what it says. No I/O.

#[cfg(test)]
mod tests;

use crate::job::verdict;
use crate::print::plain;
use crate::project::dates::DateWarnings;
use serde::Serialize;
use shared::api::jobs::{Headline, JobView};
use shared::api::projects::ProjectView;
use shared::api::standing_jobs::{
    StandingJobProblem, StandingJobState, StandingJobStatus, StandingJobView,
};
use shared::api::verdict::Level;
use shared::ids::{JobId, StandingJobId, UnixMs};
use std::collections::{BTreeMap, BTreeSet};
use submitter_core::stall::is_stalled;

/// What has happened, as the coordinator reports it. The fields are the keys of `--json`, and name
/// the environment variables of `--run`. docs/notices.md lists them.
#[derive(Debug, Default, Serialize)]
pub(super) struct Notice {
    pub(super) event: &'static str,
    /// One line for people.
    pub(super) message: String,
    pub(super) job_id: Option<JobId>,
    /// The job of which this one reruns tasks.
    pub(super) parent_id: Option<JobId>,
    /// The standing job that this is about, or of which the job is a run.
    pub(super) standing_id: Option<StandingJobId>,
    pub(super) title: String,
    /// The project that this is about, or that the job belongs to.
    pub(super) project: Option<String>,
    pub(super) program: String,
    pub(super) task_count: Option<u32>,
    pub(super) failed_tasks: Option<u32>,
    pub(super) in_doubt: Option<u32>,
    /// The level of the server's verdict on the results so far.
    pub(super) verdict: Option<Level>,
    pub(super) reason: String,
}

/// Compares jobs with what was seen of them before, so that each change gets one notice.
#[derive(Debug)]
pub(super) struct NoticeTracker {
    /// Jobs that ended earlier get no notice. By the coordinator's clock.
    began_at: UnixMs,
    long_stall_ms: u64,
    open: BTreeMap<JobId, OpenJob>,
    /// Jobs that have ended at least once: when, and the verdict when they were last seen.
    /// A job runs again if one of its results is declared void.
    ended: BTreeMap<JobId, (Option<UnixMs>, Level)>,
    standing_jobs: BTreeMap<StandingJobId, StandingJobStatus>,
    dates: DateWarnings,
}

/// A job that has not ended. It is reset whenever a task finishes, so a job whose only volunteer
/// comes and goes without finishing anything gets one notice.
#[derive(Debug, Default)]
struct OpenJob {
    finished_tasks: u32,
    stalled_since_ms: Option<u64>,
    has_notice: bool,
}

impl NoticeTracker {
    pub(super) const fn new(began_at: UnixMs, long_stall_ms: u64) -> Self {
        Self {
            began_at,
            long_stall_ms,
            open: BTreeMap::new(),
            ended: BTreeMap::new(),
            standing_jobs: BTreeMap::new(),
            dates: DateWarnings::new(),
        }
    }

    /// The jobs that had not ended when they were last seen.
    pub(super) fn open_jobs(&self) -> impl Iterator<Item = JobId> {
        self.open.keys().copied()
    }

    /// Whether a job was posted since the start, and not seen yet.
    pub(super) fn is_new(&self, job: &JobView) -> bool {
        let is_seen = self.open.contains_key(&job.job_id) || self.ended.contains_key(&job.job_id);
        !is_seen && job.created_at_ms >= self.began_at
    }

    /// Takes the newest view of a job. `now_ms` is from a clock that does not jump.
    pub(super) fn update_job(&mut self, job: &JobView, now_ms: u64) -> Option<Notice> {
        let headline = headline(job);
        let level = job.verdict().level;
        let before = self.ended.get(&job.job_id).copied();
        let has_worsened = before.is_some_and(|(_, before)| level > before);
        if let Some(event) = end_event(headline) {
            let was_open = self.open.remove(&job.job_id).is_some();
            self.ended.insert(job.job_id, (job.ended_at_ms, level));
            let is_recent = job.ended_at_ms.is_none_or(|at| at >= self.began_at);
            // A correction may begin and end between two polls.
            let is_new_end = before.is_none_or(|(ended_at, _)| ended_at < job.ended_at_ms);
            if was_open || (is_new_end && is_recent) {
                return Some(Notice::of_job(event, job));
            }
            return has_worsened.then(|| Notice::of_job("doubt", job));
        }
        if let Some((ended_at, _)) = before.filter(|_| has_worsened) {
            // The job runs again, because a result that the user may have read is void.
            self.ended.insert(job.job_id, (ended_at, level));
            self.open.entry(job.job_id).or_default();
            return Some(Notice::of_job("doubt", job));
        }
        let finished_tasks = job.tasks.stored.saturating_add(job.tasks.failed);
        let open = self.open.entry(job.job_id).or_default();
        if open.finished_tasks != finished_tasks {
            *open = OpenJob {
                finished_tasks,
                ..OpenJob::default()
            };
        }
        if !is_stalled(headline, job.waiting, job.tasks) {
            open.stalled_since_ms = None;
            return None;
        }
        let since_ms = *open.stalled_since_ms.get_or_insert(now_ms);
        if open.has_notice || now_ms.saturating_sub(since_ms) < self.long_stall_ms {
            return None;
        }
        open.has_notice = true;
        Some(Notice::of_job("waiting", job))
    }

    /// Takes the newest view of a project. `now` is by the coordinator's clock.
    pub(super) fn update_project(&mut self, view: &ProjectView, now: UnixMs) -> Option<Notice> {
        let warning = self.dates.next(view, now)?;
        Some(Notice {
            event: warning.event,
            message: warning.message,
            title: plain(&view.project.title),
            project: Some(plain(&view.project.name)),
            ..Notice::default()
        })
    }

    /// Takes the newest view of a standing job. One that the user has named gets a notice even if
    /// it ended before the start.
    pub(super) fn update_standing(
        &mut self,
        standing: &StandingJobView,
        is_named: bool,
    ) -> Option<Notice> {
        let before = self
            .standing_jobs
            .insert(standing.standing_id, standing.status());
        if standing.state == StandingJobState::Ended {
            let is_due = match before {
                Some(before) => before.state != StandingJobState::Ended,
                None => is_named || standing.created_at_ms >= self.began_at,
            };
            return is_due.then(|| Notice::of_standing("ended", standing));
        }
        let problem = standing.problem.as_ref()?;
        // The run has a notice of its own.
        let is_of_run = matches!(
            problem,
            StandingJobProblem::Failed { .. } | StandingJobProblem::RunUnfinished
        );
        let is_known = before.is_some_and(|before| before.problem == standing.problem);
        (!is_of_run && !is_known).then(|| Notice::of_standing("blocked", standing))
    }
}

impl Notice {
    fn of_job(event: &'static str, job: &JobView) -> Self {
        let reason = match job.waiting {
            Some(waiting) if !job.state.has_ended() => waiting.to_string(),
            _ => job.reason.clone().unwrap_or_default(),
        };
        let name = match job.latest_title() {
            "" => &job.program,
            title => title,
        };
        let state = match (job.state.has_ended(), reason.as_str()) {
            (_, "") => headline(job).words(),
            (false, _) => reason.clone(),
            (true, _) => format!("{}, because {reason}", headline(job).words()),
        };
        // The result of a rerun is part of its parent's.
        let (verdict, whole) = (job.verdict(), job.parent.unwrap_or(job.job_id));
        let stands_still = job
            .waiting
            .is_some_and(|reason| reason.can_be_finished_here());
        let advice = if verdict.is_doubted() {
            format!(". {}", verdict::advice(whole, &verdict, &BTreeSet::new()))
        } else if stands_still && !job.state.has_ended() {
            format!(". {}", verdict::compute_here(whole))
        } else if job.tasks.stored > 0 && job.state.has_ended() {
            format!(". {}", verdict::status(&verdict))
        } else {
            String::new()
        };
        Self {
            event,
            message: plain(&format!(
                "Job {:.8} ({name}): {state}{advice}",
                job.job_id.to_string()
            )),
            job_id: Some(job.job_id),
            parent_id: job.parent,
            standing_id: job.standing,
            title: plain(job.latest_title()),
            project: job.project.as_deref().map(plain),
            program: plain(&job.program),
            task_count: Some(job.task_count),
            failed_tasks: Some(failed_tasks(job)),
            in_doubt: Some(job.doubts.map_or(0, |doubts| doubts.results)),
            verdict: Some(verdict.level),
            reason: plain(&reason),
        }
    }

    fn of_standing(event: &'static str, standing: &StandingJobView) -> Self {
        let end = standing.end.map(|end| end.words().to_owned());
        let problem = standing.problem.as_ref().map(ToString::to_string);
        let reasons: Vec<String> = end.into_iter().chain(problem).collect();
        let (id, reason) = (standing.standing_id.to_string(), reasons.join("; "));
        let (program, source) = (&standing.program, &standing.reads);
        Self {
            event,
            message: plain(&format!(
                "Standing job {id:.8} ({program} over {source}): {event}: {reason}"
            )),
            standing_id: Some(standing.standing_id),
            program: plain(program),
            reason: plain(&reason),
            ..Self::default()
        }
    }
}

/// Some programs answer with their exit code, as grep does. Those tasks have not failed.
const fn failed_tasks(job: &JobView) -> u32 {
    job.tasks.failed.saturating_sub(job.answers)
}

const fn headline(job: &JobView) -> Headline {
    Headline::of(job.state, failed_tasks(job), job.task_count).with_reason(job.waiting)
}

/// `None` if the job has not ended.
const fn end_event(headline: Headline) -> Option<&'static str> {
    match headline {
        Headline::Uploading | Headline::Running | Headline::Waiting | Headline::Paused => None,
        Headline::Done => Some("done"),
        Headline::SomeFailed { .. } | Headline::Failed => Some("failed"),
        Headline::Cancelled => Some("cancelled"),
        Headline::Expired => Some("expired"),
        Headline::Stopped => Some("stopped"),
    }
}
