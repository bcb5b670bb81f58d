//! Polls the public jobs that the home page shows, while it is visible.
//!
//! Each round reads the running jobs and the progress of the job that is drawn. Every third round
//! also reads the status and the finished jobs. A failed request leaves its part of the feed as it
//! was. A job that is no longer public is removed, and the next round chooses another.

use super::PublicPicture;
use crate::api::{self, NotRead};
use crate::browser;
use crate::polling::pause;
use crate::polling::spawn_effect;
use shared::api::jobs::JobState;
use shared::api::public::{JobProgress, PublicJob};
use shared::api::routes;
use shared::api::status::Status;
use shared::ids::JobId;
use std::cell::RefCell;
use std::rc::Rc;
use yew::prelude::*;

/// Time between two requests, ms.
const REFRESH_MS: u32 = 5_000;
/// What changes slowly is asked for every third time: a school may have hundreds of pages behind
/// one address.
const SLOW_EVERY: u32 = 3;
/// Number of finished jobs that the page has room for.
const FINISHED: u32 = 7;

/// What the server says about its public jobs.
#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct PublicFeed {
    /// Running ones, newest first. `None` until the server has answered.
    pub(crate) running: Option<Rc<Vec<PublicJob>>>,
    /// Jobs with a result, the one that was finished last first. Only asked for while none is
    /// running.
    pub(crate) finished: Rc<Vec<PublicJob>>,
    /// The job that the page draws.
    pub(crate) shown: Option<ShownJob>,
    pub(crate) status: Option<Rc<Status>>,
}

#[derive(Debug, Clone, PartialEq)]
pub(crate) struct ShownJob {
    pub(crate) progress: Rc<JobProgress>,
    /// Its picture, if it draws one.
    pub(crate) picture: Option<Rc<PublicPicture>>,
}

/// Feed of the public jobs. `number` is that of the job to draw; without one, or if that job is not
/// public, the newest job with a picture is drawn, or else one that was finished. `computing` are
/// the jobs whose tasks run in this browser. After its end, the job with the number gives way to a
/// public one of those.
#[hook]
pub(crate) fn use_public_feed(number: Option<u64>, computing: Vec<JobId>) -> PublicFeed {
    let feed = use_state_eq(PublicFeed::default);
    let latest = use_mut_ref(Vec::new);
    *latest.borrow_mut() = computing;
    {
        let setter = feed.setter();
        use_effect_with(number, move |number| {
            let poller = FeedPoller {
                number: *number,
                polls: 0,
                feed: PublicFeed::default(),
            };
            spawn_effect(Box::pin(poller.run(latest, setter)))
        });
    }
    (*feed).clone()
}

struct FeedPoller {
    /// The job that the user came for. `None` once it is not public, or this browser has moved on.
    number: Option<u64>,
    /// How often the server was asked.
    polls: u32,
    feed: PublicFeed,
}

impl FeedPoller {
    async fn run(mut self, computing: Rc<RefCell<Vec<JobId>>>, feed: UseStateSetter<PublicFeed>) {
        let mut is_first = true;
        loop {
            // Load once even if the page is opened in the background.
            if is_first || !browser::document().hidden() {
                is_first = false;
                let computing = computing.borrow().clone();
                self.poll(&computing).await;
                feed.set(self.feed.clone());
            }
            pause(REFRESH_MS).await;
        }
    }

    /// Asks the server. Without an answer, the feed stays as it is.
    async fn poll(&mut self, computing: &[JobId]) {
        if let Ok(running) = api::json(&routes::public_jobs().state("running")).await {
            self.feed.running = Some(Rc::new(running.items));
        }
        if self.polls.is_multiple_of(SLOW_EVERY) {
            self.poll_history().await;
        }
        self.polls = self.polls.wrapping_add(1);
        if let Some(id) = self.choose(computing).await {
            self.show(id).await;
        }
    }

    /// Asks what has happened before.
    async fn poll_history(&mut self) {
        let running = self.feed.running.as_deref();
        let finished = routes::public_jobs().state("complete").page_size(FINISHED);
        if running.is_some_and(|running| !running.is_empty()) {
            self.feed.finished = Rc::default();
        } else if let Ok(complete) = api::json(&finished).await {
            self.feed.finished = Rc::new(last_first(complete.items));
        }
        if let Some(status) = api::status().await {
            self.feed.status = Some(Rc::new(status));
        }
    }

    /// The job to draw from now on.
    async fn choose(&mut self, computing: &[JobId]) -> Option<JobId> {
        let current = self
            .feed
            .shown
            .as_ref()
            .map(|shown| shown.progress.job.job_id);
        if let (Some(shown), Some(running)) = (&self.feed.shown, &self.feed.running)
            && has_moved_on(shown.progress.job.state, running, computing)
        {
            self.number = None;
        }
        if let Some(number) = self.number {
            if current.is_some() {
                return current;
            }
            let found = api::json(&routes::public_jobs().number(number))
                .await
                .ok()?;
            if let Some(job) = found.items.first() {
                return Some(job.job_id);
            }
            self.number = None;
        }
        let running = self.feed.running.as_deref()?;
        // Read a job that has just left the list once more, so that its volunteers see its end.
        if let Some(ShownJob { progress, .. }) = &self.feed.shown
            && !progress.job.state.has_ended()
            && running.iter().all(|job| Some(job.job_id) != current)
        {
            return current;
        }
        let running = most_interesting(running, computing, current);
        // A job that has ended stays until there is another one.
        let shown = running.or(current);
        shown.or_else(|| best_finished(&self.feed.finished))
    }

    async fn show(&mut self, id: JobId) {
        let progress = match api::json(&routes::progress(id)).await {
            Ok(progress) => progress,
            Err(NotRead::Unreachable) => return,
            // Its submitter shows it no longer.
            Err(NotRead::NotFound) => {
                self.feed.shown = None;
                return;
            }
        };
        let before = self.feed.shown.take();
        let known = before.filter(|shown| shown.progress.job.job_id == id);
        let known = known.and_then(|shown| shown.picture);
        let picture = match progress.job.picture {
            Some(_) => PublicPicture::newest(id, known).await,
            None => None,
        };
        self.feed.shown = Some(ShownJob {
            progress: Rc::new(progress),
            picture,
        });
    }
}

/// Whether the job that is drawn has ended, and this browser computes another public one. A class
/// that has joined by a QR code then sees its next picture without scanning again.
fn has_moved_on(shown: JobState, running: &[PublicJob], computing: &[JobId]) -> bool {
    shown.has_ended() && running.iter().any(|job| computing.contains(&job.job_id))
}

/// The job that is worth looking at: one with a picture, if possible one for which this browser
/// computes, if possible the current one, else the newest.
fn most_interesting(
    running: &[PublicJob],
    computing: &[JobId],
    current: Option<JobId>,
) -> Option<JobId> {
    let best = running.iter().min_by_key(|job| {
        let draws = job.picture.is_some();
        let is_own = computing.contains(&job.job_id);
        (!draws, !is_own, current != Some(job.job_id))
    });
    best.map(|job| job.job_id)
}

/// Jobs that have a result, in the order of their ends, the last one first.
fn last_first(complete: Vec<PublicJob>) -> Vec<PublicJob> {
    // There are only a few, and `sort` would add kilobytes to the first download.
    let mut sorted: Vec<PublicJob> = Vec::new();
    for job in complete.into_iter().filter(|job| job.tasks.stored > 0) {
        let place = sorted.partition_point(|other| other.ended_at_ms >= job.ended_at_ms);
        sorted.insert(place, job);
    }
    sorted
}

/// Of the finished jobs the first one with a picture, else the first one.
fn best_finished(finished: &[PublicJob]) -> Option<JobId> {
    let best = finished.iter().min_by_key(|job| job.picture.is_none());
    best.map(|job| job.job_id)
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::api::jobs::TaskCounts;
    use shared::ids::UnixMs;
    use shared::job::Shown;
    use shared::program::picture::PictureShape;

    fn job(id: u8, height: Option<u32>) -> PublicJob {
        PublicJob {
            doubts: None,
            waiting: None,
            job_id: JobId([id; 32]),
            shown: Shown::Picture,
            number: None,
            title: "Draw".to_owned(),
            by: String::new(),
            purpose: String::new(),
            program: "mandelbrot@1.0.0".to_owned(),
            state: JobState::Running,
            tasks: TaskCounts::default(),
            task_count: 4,
            helpers: 0,
            seconds_left: None,
            created_at_ms: UnixMs(0),
            ended_at_ms: None,
            picture: height.map(|height| PictureShape {
                width: 100,
                height,
                columns: 1,
                rows: height,
                tiles_per_task: 1,
            }),
            verdict: None,
        }
    }

    #[test]
    fn the_newest_picture_is_shown_until_it_ends_or_this_browser_computes_another() {
        let all = [
            job(1, None),
            job(2, None),
            job(3, Some(60)),
            job(4, Some(60)),
        ];
        let id = |id: u8| JobId([id; 32]);
        for (running, computing, current, expected) in [
            (&all[..], &[][..], None, Some(id(3))),
            (&all[..], &[][..], Some(id(4)), Some(id(4))),
            (&all[..], &[id(4)][..], Some(id(3)), Some(id(4))),
            (&all[..], &[id(1)][..], Some(id(3)), Some(id(3))),
            (&all[..2], &[][..], None, Some(id(1))),
            (&[][..], &[][..], None, None),
        ] {
            assert_eq!(most_interesting(running, computing, current), expected);
        }
    }

    #[test]
    fn a_linked_job_gives_way_only_after_its_end_and_to_a_public_job_that_runs_here() {
        let running = [job(1, Some(60))];
        let (public, private) = (JobId([1; 32]), JobId([2; 32]));
        assert!(has_moved_on(JobState::Complete, &running, &[public]));
        assert!(!has_moved_on(JobState::Running, &running, &[public]));
        assert!(!has_moved_on(JobState::Complete, &running, &[private]));
        assert!(!has_moved_on(JobState::Complete, &running, &[]));
    }

    #[test]
    fn of_finished_jobs_the_last_one_with_a_picture_is_shown() {
        let complete = |id: u8, height, ended: u64, stored| PublicJob {
            ended_at_ms: Some(UnixMs(ended)),
            tasks: TaskCounts {
                stored,
                ..TaskCounts::default()
            },
            ..job(id, height)
        };
        let finished = last_first(vec![
            complete(1, Some(60), 10, 4),
            complete(2, None, 30, 4),
            complete(3, Some(60), 20, 4),
            // All its tasks failed.
            complete(4, Some(60), 40, 0),
        ]);
        let ids: Vec<_> = finished.iter().map(|job| job.job_id.0[0]).collect();
        assert_eq!(ids, [2, 3, 1]);
        assert_eq!(best_finished(&finished), Some(JobId([3; 32])));
        assert_eq!(best_finished(&finished[..1]), Some(JobId([2; 32])));
        assert_eq!(best_finished(&[]), None);
    }
}
