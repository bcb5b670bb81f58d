//! Follows a job with the submitter worker while its page is open.

use super::drawing::Drawing;
use crate::browser;
use crate::components::job::known::KnownJob;
use crate::polling::{AttentionListener, Task};
use crate::submitter::form::KeyCard;
use crate::submitter::{Call, use_submitter};
use futures_util::StreamExt as _;
use page_protocol::call::ByteProgress;
use page_protocol::requests::job::{FollowJob, JobEvent, SetHidden};
use page_protocol::submit::{ErrorCode, PageError};
use shared::ids::JobId;
use shared::program::picture::PictureShape;
use std::cell::RefCell;
use std::rc::Rc;
use web_sys::Blob;
use yew::prelude::*;

/// What the worker has said of the open job.
#[derive(Debug, Clone, Default, PartialEq)]
pub(super) struct JobPageState {
    pub(super) job: KnownJob,
    pub(super) result: Option<Blob>,
    /// Why the page has nothing newer, or nothing at all.
    pub(super) error: Option<PageError>,
    /// Why the job was posted without what everybody should see of it.
    pub(super) listing_error: Option<PageError>,
    pub(super) uploading: Option<ByteProgress>,
    /// Whether the last download did not begin, because the result or its verdict had changed.
    pub(super) is_download_refused: bool,
    /// Whether the page had more than the progress of the job, and has had to drop that.
    pub(super) is_withdrawn: bool,
}

impl JobPageState {
    /// Returns whether the event has changed anything.
    fn apply(&mut self, event: JobEvent) -> bool {
        match event {
            JobEvent::Update { update, result } => {
                self.job.update = Some(Rc::new(*update));
                self.job.is_visit = false;
                if let Some(result) = result {
                    self.result = Some(result.0);
                }
                self.error = None;
                self.uploading = None;
                if std::mem::take(&mut self.is_withdrawn) {
                    self.is_download_refused = false;
                }
            }
            JobEvent::Progress(progress) => {
                self.job.progress = Some(Rc::new(*progress));
                self.clear_silence();
            }
            // It comes with each poll.
            JobEvent::OnlyProgress => {
                let was_visit = std::mem::replace(&mut self.job.is_visit, true);
                return self.clear_silence() || !was_visit;
            }
            JobEvent::Withdrawn => {
                *self = Self {
                    is_withdrawn: self.is_withdrawn || self.job.update.is_some(),
                    ..Self::default()
                };
            }
            // It is drawn first.
            JobEvent::Part(_) => return false,
            JobEvent::Uploading(progress) => self.uploading = Some(progress),
            JobEvent::NotListed(error) => self.listing_error = Some(error),
            JobEvent::Listed => self.listing_error = None,
            JobEvent::Rechecked { still_holds } => self.is_download_refused = !still_holds,
            JobEvent::Failed(error) => self.error = Some(error),
        }
        true
    }

    /// The server answers again. Returns whether the page has said that it does not.
    fn clear_silence(&mut self) -> bool {
        let error = self.error.take_if(|error| error.is_temporary());
        let update = self.job.update.as_mut();
        let stale = update.filter(|update| update.stale.is_some());
        let stale = stale.and_then(|update| Rc::make_mut(update).stale.take());
        error.is_some() || stale.is_some()
    }

    pub(super) fn has_error(&self, codes: &[ErrorCode]) -> bool {
        let error = self.error.as_ref();
        error.is_some_and(|error| codes.contains(&error.code))
    }

    /// Why the big screen stands still. Once it shows everything, a silent server does not matter,
    /// even if the worker still waits for something else, such as the program for the result.
    pub(super) fn stale(&self) -> Option<ErrorCode> {
        let update = self.job.update.as_ref();
        let stale = update.and_then(|update| update.stale.as_ref());
        let stale = stale.map(|(error, _)| error);
        let error = stale.or(self.error.as_ref())?;
        let is_harmless = error.is_temporary() && self.has_all_parts();
        (!is_harmless).then_some(error.code)
    }

    /// Whether the job has ended, and the page has all parts that its reader may see.
    fn has_all_parts(&self) -> bool {
        let (tasks, _) = self.job.tasks().unwrap_or_default();
        let has_parts = match &self.job.update {
            Some(update) => update.ledger.good >= tasks.stored,
            None => self.job.is_visit,
        };
        has_parts && self.job.has_ended()
    }

    /// Whether the reader may see nothing of the job. If a part of it is missing that was shown
    /// before, that has another reason.
    pub(super) fn is_of_others(&self) -> bool {
        let is_known = self.job.update.is_some() || self.job.progress.is_some();
        !is_known && self.has_error(&[ErrorCode::NotFound, ErrorCode::NoKey])
    }

    /// The picture that the job draws, if the reader may see its parts.
    fn shape(&self) -> Option<PictureShape> {
        self.job.update.as_ref()?.picture
    }
}

/// Follows the job while the page is open. Starts again when another key is loaded.
#[hook]
pub(super) fn use_job(id: JobId, card: &KeyCard, link: Option<String>) -> JobPageState {
    let submitter = use_submitter();
    let state = use_state(JobPageState::default);
    use_attention();
    {
        let setter = state.setter();
        // `None` until the worker has looked for a key. Otherwise it would open the job twice.
        let key = card
            .is_looked_up()
            .then(|| card.key.as_ref().map(|key| key.key));
        use_effect_with((id, key, link), move |(id, key, link)| {
            setter.set(JobPageState::default());
            let request = FollowJob {
                id: *id,
                link: link.clone(),
            };
            let following =
                key.map(|_| Task::spawn(Box::pin(follow(submitter.call(&request), setter))));
            move || drop(following)
        });
    }
    (*state).clone()
}

/// Shows the events of a job until this future is dropped.
async fn follow(mut events: Call<FollowJob>, setter: UseStateSetter<JobPageState>) {
    let latest = Rc::new(RefCell::new(JobPageState::default()));
    let drawing = {
        // Parts that are decoded after the page has left or lost the job must not be shown.
        let latest = Rc::downgrade(&latest);
        let setter = setter.clone();
        Drawing::new(move |pixels| {
            if let Some(latest) = latest.upgrade()
                && latest.borrow().job.update.is_some()
            {
                latest.borrow_mut().job.picture = Some(Rc::new(pixels));
                setter.set(latest.borrow().clone());
            }
        })
    };
    let show = |event| {
        let has_changed = latest.borrow_mut().apply(event);
        if has_changed {
            setter.set(latest.borrow().clone());
        }
    };
    while let Some(event) = events.next().await {
        if let JobEvent::Part(part) = event {
            drawing.add(part.0);
            continue;
        }
        show(event);
        let shape = latest.borrow().shape();
        if let Some(shape) = shape {
            drawing.set_shape(shape);
        }
    }
    let Err(error) = events.await;
    show(JobEvent::Failed(error));
}

/// Tells the worker whether anybody can see the page. While nobody can, it asks the server less
/// often, and it asks at once when the user returns.
#[hook]
fn use_attention() {
    let submitter = use_submitter();
    use_effect_with((), move |()| {
        let tell = move || {
            submitter.send(&SetHidden(browser::document().hidden()));
        };
        tell();
        let listener = AttentionListener::new(tell);
        move || drop(listener)
    });
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn progress(state: &str) -> JobEvent {
        let tasks = json!({
            "waiting": 0, "running": 0, "voted": 0, "accepted": 0, "stored": 3, "failed": 0,
        });
        let job = json!({
            "job_id": JobId([7; 32]), "title": "", "by": "", "purpose": "",
            "program": "mandelbrot@1.0.0", "shown": "progress", "state": state, "tasks": tasks,
            "task_count": 3, "helpers": 2, "created_at_ms": 1,
        });
        let progress = json!({
            "job": job, "reruns": 0, "squares": "+++", "tasks_per_square": 1, "helpers": [],
        });
        JobEvent::Progress(serde_json::from_value(progress).unwrap())
    }

    #[test]
    fn the_big_screen_reports_a_silent_server_until_it_answers_or_the_job_is_shown_whole() {
        let failed = |code| JobEvent::Failed(PageError::new(code, ""));
        let mut state = JobPageState::default();
        for (event, shown) in [
            (progress("running"), None),
            (JobEvent::OnlyProgress, None),
            (failed(ErrorCode::Unreachable), Some(ErrorCode::Unreachable)),
            (JobEvent::OnlyProgress, None),
            (failed(ErrorCode::Busy), Some(ErrorCode::Busy)),
            (progress("complete"), None),
            (failed(ErrorCode::Unreachable), None),
            (failed(ErrorCode::Deleted), Some(ErrorCode::Deleted)),
        ] {
            assert!(state.apply(event.clone()), "{event:?} changes the page");
            assert_eq!(state.stale(), shown, "{event:?}");
        }
        assert!(!state.apply(JobEvent::OnlyProgress));
    }
}
