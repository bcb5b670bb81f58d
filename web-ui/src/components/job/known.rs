//! What a page knows of a job: the server's reports on its progress, and what this browser has
//! verified.

use page_protocol::submit::{JobReader, JobUpdate, ResultState};
use shared::api::jobs::{Activity, Headline, JobState, TaskCounts, WaitingReason};
use shared::api::public::JobProgress;
use shared::api::verdict::Verdict;
use shared::job::Shown;
use shared::pixels::Pixels;
use std::rc::Rc;
use submitter_core::time_taken::TimeTaken;
use yew::prelude::*;

/// Everything is missing until the first message of the worker.
#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct KnownJob {
    /// Missing if the reader may only see the progress.
    pub(crate) update: Option<Rc<JobUpdate>>,
    /// Missing at a storage node, which knows no progress.
    pub(crate) progress: Option<Rc<JobProgress>>,
    /// The picture that the job draws, as far as its parts are verified.
    pub(crate) picture: Option<Rc<Pixels>>,
    /// Whether the reader turned out to be somebody who may see only the progress.
    pub(crate) is_visit: bool,
}

impl KnownJob {
    /// The title, unless it is empty.
    pub(crate) fn title(&self) -> Option<&str> {
        let update = self.update.as_deref();
        let listing = update.and_then(|update| update.listing.as_ref());
        let titles = [
            listing.map(|listing| listing.title.as_str()),
            update.map(|update| update.view.title.as_str()),
            self.progress.as_ref().map(|known| known.job.title.as_str()),
        ];
        let latest = titles.into_iter().flatten().next();
        latest.filter(|title| !title.is_empty())
    }

    /// Who posted the job, and what it is for. If the signed job is known, these are only words
    /// that its submitter has signed too.
    pub(crate) fn by_and_purpose(&self) -> (&str, &str) {
        match (&self.update, &self.progress) {
            (Some(update), _) => {
                let listing = update.listing.as_ref();
                listing.map_or(("", ""), |listing| {
                    (listing.by.as_str(), listing.purpose.as_str())
                })
            }
            (None, Some(known)) => (known.job.by.as_str(), known.job.purpose.as_str()),
            (None, None) => ("", ""),
        }
    }

    /// Number of tasks in each state, and of all tasks.
    pub(crate) fn tasks(&self) -> Option<(TaskCounts, u32)> {
        if let Some(known) = &self.progress {
            return Some((known.job.tasks, known.job.task_count));
        }
        let update = self.update.as_ref()?;
        Some((update.tasks(), update.view.task_count))
    }

    /// The newest state. An update can say before the next progress that the job has ended.
    pub(crate) fn state(&self) -> Option<JobState> {
        let update = self.update.as_ref().map(|update| update.view.state);
        let progress = self.progress.as_ref().map(|known| known.job.state);
        let ended = update.filter(|state| state.has_ended());
        ended.or(progress).or(update)
    }

    pub(crate) fn has_ended(&self) -> bool {
        self.state().is_some_and(JobState::has_ended)
    }

    /// Whether the job has ended and its result is here. The page is then about the result.
    pub(crate) fn is_finished(&self) -> bool {
        let update = self.update.as_ref();
        self.has_ended()
            && update.is_some_and(|update| matches!(update.result, ResultState::Ready { .. }))
    }

    pub(crate) fn headline(&self) -> Option<Headline> {
        let (tasks, count) = self.tasks()?;
        let of_state = Headline::of(self.state()?, tasks.failed, count).with_reason(self.waiting());
        Some(self.activity().headline(of_state))
    }

    /// The verdict, if anything speaks against the result. That of the server counts until this
    /// browser has read the results.
    pub(crate) fn doubt(&self) -> Option<Verdict> {
        let verdict = match (&self.update, &self.progress) {
            (Some(update), _) if update.ledger.size > 0 => update.verdict.clone(),
            (_, Some(known)) => known.job.verdict(),
            (update, None) => update.as_ref()?.verdict.clone(),
        };
        verdict.is_doubted().then_some(verdict)
    }

    /// Why the job waits. `None` once it has ended.
    pub(crate) fn waiting(&self) -> Option<WaitingReason> {
        if self.has_ended() {
            return None;
        }
        match (&self.progress, &self.update) {
            (Some(known), _) => known.waiting,
            (None, Some(update)) => update.view.waiting,
            (None, None) => None,
        }
    }

    /// Whether tasks lack a result, and volunteers will not compute them for now.
    pub(super) fn stands_still(&self) -> bool {
        let Some(update) = &self.update else {
            return false;
        };
        match update.result {
            ResultState::Ready { missing: 0, .. } => false,
            // Another run of a program that has failed would fail too.
            ResultState::Incomplete { missing, .. } | ResultState::Ready { missing, .. }
                if self.has_ended() =>
            {
                missing > update.checked.not_good
            }
            _ => self
                .waiting()
                .is_some_and(|reason| reason.can_be_finished_here()),
        }
    }

    /// Where the time of the job, or of its rerun, goes.
    pub(super) fn activity(&self) -> Activity {
        match &self.progress {
            Some(known) if !self.has_ended() || known.reruns > 0 => known.activity(),
            _ => Activity::basic(self.waiting(), None),
        }
    }

    /// `None` until the job and its reruns have ended. The comparison follows with the sample.
    pub(super) fn time_taken(&self) -> Option<TimeTaken> {
        let update = self.update.as_deref();
        let compared = update.and_then(|update| update.recomputed.as_ref()?.time);
        compared.or_else(|| {
            Some(TimeTaken {
                took_ms: self.progress.as_ref()?.took_ms?,
                ..TimeTaken::default()
            })
        })
    }

    /// Whether this browser has the key that posted the job.
    pub(crate) fn is_own(&self) -> bool {
        let update = self.update.as_ref();
        update.is_some_and(|update| update.reader == JobReader::Owner)
    }

    /// Whether somebody else has posted the job. `false` until that is known.
    pub(crate) fn is_of_somebody_else(&self) -> bool {
        self.is_visit || (self.update.is_some() && !self.is_own())
    }

    /// Its number, with which the first page shows the job. `None` if it is not public.
    pub(crate) fn public_number(&self) -> Option<u64> {
        let job = self.progress.as_ref().map(|known| &known.job);
        let public = job.filter(|job| job.shown != Shown::Nothing);
        public.and_then(|job| job.number)
    }

    /// Whether the result is public, but not the files that visitors may need to build it.
    pub(crate) fn has_private_files(&self) -> bool {
        self.progress
            .as_ref()
            .is_some_and(|progress| progress.has_private_files)
    }

    /// Name of the job's project.
    pub(crate) fn project(&self) -> Option<&str> {
        self.progress.as_ref()?.project.as_deref()
    }

    /// Address at which others help. `site` is that of this site.
    pub(crate) fn invitation(&self, site: &str) -> String {
        match (self.project(), self.public_number()) {
            (Some(name), _) => format!("{site}/projects/{name}"),
            (None, Some(number)) => format!("{site}/?job={number}"),
            (None, None) => format!("{site}/"),
        }
    }

    /// Title for the tab, with the progress before it.
    pub(crate) fn tab_title(&self, title: &str) -> String {
        match (self.headline(), self.tasks()) {
            (
                Some(Headline::Running | Headline::Waiting | Headline::Paused),
                Some((tasks, count)),
            ) => {
                let percent = percent(decided(&tasks), count);
                format!("{percent}% · {title}")
            }
            (Some(Headline::Done), _) if self.doubt().is_none() => format!("✓ {title}"),
            _ => title.to_owned(),
        }
    }
}

/// Props of parts that also visitors see.
#[derive(Properties, PartialEq)]
pub(crate) struct KnownJobProps {
    pub(crate) job: KnownJob,
}

/// Props of parts that need the signed job.
#[derive(Properties, PartialEq)]
pub(crate) struct JobUpdateProps {
    pub(crate) update: Rc<JobUpdate>,
}

/// Number of tasks that are done or have failed.
pub(super) const fn decided(tasks: &TaskCounts) -> u32 {
    tasks.stored.saturating_add(tasks.failed)
}

/// Rounded down, so that only a whole job has 100.
fn percent(part: u32, whole: u32) -> u64 {
    u64::from(part) * 100 / u64::from(whole.max(1))
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::api::public::PublicJob;
    use shared::ids::{JobId, UnixMs};

    fn job(state: JobState, stored: u32, failed: u32) -> KnownJob {
        let tasks = TaskCounts {
            stored,
            failed,
            ..TaskCounts::default()
        };
        let job = PublicJob {
            doubts: None,
            waiting: None,
            job_id: JobId([7; 32]),
            number: Some(38_080),
            title: "A fractal".into(),
            by: "Class 8b".into(),
            purpose: "Maths".into(),
            program: "mandelbrot@1.0.0".into(),
            shown: Shown::Progress,
            state,
            tasks,
            task_count: 36,
            helpers: 0,
            seconds_left: Some([3, 6]),
            created_at_ms: UnixMs(1),
            ended_at_ms: None,
            picture: None,
            verdict: None,
        };
        let progress = JobProgress {
            project: None,
            job,
            reason: None,
            waiting: Some(WaitingReason::BUSY),
            reruns: 0,
            activity: Some(Activity::basic(Some(WaitingReason::BUSY), Some([3, 6]))),
            took_ms: None,
            deadline_ms: None,
            squares: String::new(),
            tasks_per_square: 1,
            helpers: Vec::new(),
            listing: None,
            has_private_files: false,
        };
        KnownJob {
            progress: Some(Rc::new(progress)),
            ..KnownJob::default()
        }
    }

    #[test]
    fn the_title_of_the_tab_has_the_progress_and_a_mark_only_when_all_is_done() {
        for (state, stored, failed, title) in [
            (JobState::Running, 0, 0, "0% · A fractal"),
            (JobState::Running, 34, 1, "97% · A fractal"),
            (JobState::Complete, 36, 0, "✓ A fractal"),
            (JobState::Complete, 35, 1, "A fractal"),
            (JobState::Cancelled, 3, 0, "A fractal"),
        ] {
            assert_eq!(job(state, stored, failed).tab_title("A fractal"), title);
        }
    }

    #[test]
    fn a_job_that_has_ended_waits_for_nothing() {
        let running = job(JobState::Running, 1, 0);
        assert_eq!(running.waiting(), Some(WaitingReason::BUSY));
        assert_eq!(running.activity().seconds_left, Some([3, 6]));
        let ended = job(JobState::Complete, 36, 0);
        assert_eq!(
            (ended.waiting(), ended.activity().seconds_left),
            (None, None)
        );
    }

    #[test]
    fn others_are_invited_to_a_public_job() {
        let site = "https://192.0.2.7:8080";
        let invited = job(JobState::Running, 1, 0).invitation(site);
        assert_eq!(invited, "https://192.0.2.7:8080/?job=38080");
        let unknown = KnownJob::default().invitation(site);
        assert_eq!(unknown, "https://192.0.2.7:8080/");
    }

    #[test]
    fn the_invitation_stays_while_all_volunteers_are_busy() {
        let texts = crate::texts::Texts::whole(crate::texts::Language::English);
        let address = crate::site::SiteAddress {
            url: "https://hands.example.org".into(),
            is_pending: false,
        };
        for (state, is_shown) in [(JobState::Running, true), (JobState::Complete, false)] {
            let shown = super::super::invitation::invitation(&texts, &job(state, 1, 0), &address);
            assert_eq!(shown != Html::default(), is_shown, "{state:?}");
        }
    }

    #[test]
    fn visitors_read_the_words_in_the_public_list() {
        let job = job(JobState::Running, 1, 0);
        assert_eq!(job.title(), Some("A fractal"));
        assert_eq!(job.by_and_purpose(), ("Class 8b", "Maths"));
        assert!(!job.is_own());
        assert!(!job.is_of_somebody_else(), "it may still be the reader's");
        let visited = KnownJob {
            is_visit: true,
            ..job
        };
        assert!(visited.is_of_somebody_else());
    }
}
