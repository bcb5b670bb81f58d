//! Follows a job with the submitter worker while its page is open.

use super::drawing::Drawing;
use crate::browser;
use crate::components::job::known::KnownJob;
use crate::polling::AttentionListener;
use crate::submitter::form::KeyCard;
use crate::submitter::{Submitter, Subscription, use_submitter};
use page_protocol::submit::{ErrorCode, FromSubmitter, PageError, RequestKind, ToSubmitter};
use shared::ids::JobId;
use shared::program::picture::PictureShape;
use std::cell::{Cell, RefCell};
use std::rc::Rc;
use wasm_bindgen::prelude::*;
use web_sys::Blob;
use yew::prelude::*;

/// What the worker has said of the open job.
#[derive(Debug, Clone, Default, PartialEq)]
pub(super) struct JobPageState {
    pub(super) job: KnownJob,
    pub(super) result: Option<Blob>,
    /// Why the page has nothing newer, or nothing at all.
    pub(super) error: Option<PageError>,
    /// Why the last action failed.
    pub(super) act_error: Option<PageError>,
    /// Progress of an upload: bytes sent, and all bytes.
    pub(super) uploading: Option<(u64, u64)>,
    pub(super) is_duplicated: bool,
}

impl JobPageState {
    /// Takes a message of the worker. Returns whether it changed anything.
    fn apply(&mut self, message: &FromSubmitter, result: Option<Blob>) -> bool {
        match message {
            FromSubmitter::Job(update) => {
                self.job.update = Some(Rc::new((**update).clone()));
                self.job.is_visit = false;
                self.result = result.or_else(|| self.result.take());
                self.error = None;
                self.uploading = None;
            }
            FromSubmitter::Progress(progress) => {
                self.job.progress = Some(Rc::new((**progress).clone()));
                self.clear_silence();
            }
            // It comes with each poll.
            FromSubmitter::OnlyProgress => {
                let was_visit = std::mem::replace(&mut self.job.is_visit, true);
                return self.clear_silence() || !was_visit;
            }
            FromSubmitter::Uploading {
                done_bytes,
                total_bytes,
            } => self.uploading = Some((*done_bytes, *total_bytes)),
            FromSubmitter::Duplicated => self.is_duplicated = true,
            FromSubmitter::ListingRecorded => self.act_error = None,
            FromSubmitter::Failed { what, error } => match what {
                RequestKind::Job | RequestKind::Worker => self.error = Some(error.clone()),
                RequestKind::Cancel | RequestKind::Duplicate => {
                    self.act_error = Some(error.clone());
                }
                // The job was just posted, without what everybody shall see. Later the form for
                // that says it.
                RequestKind::Listing if self.job.update.is_none() => {
                    self.act_error = Some(error.clone());
                }
                _ => return false,
            },
            _ => return false,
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

/// The page that shows the newest state.
struct Shown {
    latest: RefCell<JobPageState>,
    setter: UseStateSetter<JobPageState>,
    /// Whether the page still shows this job.
    is_open: Cell<bool>,
}

impl Shown {
    /// Draws the page again if `change` returns that it changed anything.
    fn update(&self, change: impl FnOnce(&mut JobPageState) -> bool) {
        let has_changed = change(&mut self.latest.borrow_mut());
        if has_changed && self.is_open.get() {
            self.setter.set(self.latest.borrow().clone());
        }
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
            let open = key.map(|_| OpenPage::new(submitter, setter, *id, link.clone()));
            move || drop(open)
        });
    }
    (*state).clone()
}

/// A page that follows its job. Dropping this ends that.
struct OpenPage {
    submitter: Submitter,
    shown: Rc<Shown>,
    _subscription: Subscription,
}

impl OpenPage {
    fn new(
        submitter: Submitter,
        setter: UseStateSetter<JobPageState>,
        job_id: JobId,
        link: Option<String>,
    ) -> Self {
        let shown = Rc::new(Shown {
            latest: RefCell::default(),
            setter,
            is_open: Cell::new(true),
        });
        let number = submitter.next_number();
        let subscription = submitter.subscribe(listener(number, Rc::clone(&shown)));
        submitter.send(&ToSubmitter::OpenJob {
            number,
            job_id,
            link,
        });
        Self {
            submitter,
            shown,
            _subscription: subscription,
        }
    }
}

impl Drop for OpenPage {
    fn drop(&mut self) {
        self.shown.is_open.set(false);
        self.submitter.send(&ToSubmitter::CloseJob);
    }
}

/// Takes the worker's messages about the job that is opened with this number.
fn listener(number: u32, shown: Rc<Shown>) -> impl Fn(&FromSubmitter, &JsValue) + 'static {
    let drawing = {
        let shown = Rc::clone(&shown);
        Drawing::new(move |pixels| {
            shown.update(|state| {
                state.job.picture = Some(Rc::new(pixels));
                true
            });
        })
    };
    let opening = Opening {
        number,
        is_done: Cell::new(false),
    };
    move |message: &FromSubmitter, attached: &JsValue| {
        if !opening.lets_in(message) {
            return;
        }
        let file = attached.dyn_ref::<Blob>().cloned();
        if let FromSubmitter::Part { .. } = message {
            if let Some(part) = file {
                drawing.add(part);
            }
            return;
        }
        shown.update(|state| state.apply(message, file));
        let shape = shown.latest.borrow().shape();
        if let Some(shape) = shape {
            drawing.set_shape(shape);
        }
    }
}

/// Tells messages about the job of this page from those about the job that was open before. Some of
/// them are still on their way when a page opens.
struct Opening {
    number: u32,
    is_done: Cell<bool>,
}

impl Opening {
    /// Whether a message is for this page.
    fn lets_in(&self, message: &FromSubmitter) -> bool {
        match message {
            FromSubmitter::Opened { number } => {
                self.is_done.set(*number == self.number);
                false
            }
            FromSubmitter::Failed {
                what: RequestKind::Worker,
                ..
            } => true,
            _ => self.is_done.get(),
        }
    }
}

/// Tells the worker whether anybody can see the page. While nobody can, it asks the server less
/// often, and it asks at once when the user returns.
#[hook]
fn use_attention() {
    let submitter = use_submitter();
    use_effect_with((), move |()| {
        let tell = move || {
            let hidden = browser::document().hidden();
            submitter.send(&ToSubmitter::Hidden { hidden });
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

    fn progress(state: &str) -> FromSubmitter {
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
        FromSubmitter::Progress(serde_json::from_value(progress).unwrap())
    }

    #[test]
    fn the_big_screen_reports_a_silent_server_until_it_answers_or_the_job_is_shown_whole() {
        let failed = |code| FromSubmitter::Failed {
            what: RequestKind::Job,
            error: PageError::new(code, ""),
        };
        let mut state = JobPageState::default();
        for (message, shown) in [
            (progress("running"), None),
            (FromSubmitter::OnlyProgress, None),
            (failed(ErrorCode::Unreachable), Some(ErrorCode::Unreachable)),
            (FromSubmitter::OnlyProgress, None),
            (failed(ErrorCode::Busy), Some(ErrorCode::Busy)),
            (progress("complete"), None),
            (failed(ErrorCode::Unreachable), None),
            (failed(ErrorCode::Deleted), Some(ErrorCode::Deleted)),
        ] {
            assert!(state.apply(&message, None), "{message:?} changes the page");
            assert_eq!(state.stale(), shown, "{message:?}");
        }
        assert!(!state.apply(&FromSubmitter::OnlyProgress, None));
    }

    #[test]
    fn a_page_ignores_what_the_worker_said_of_the_job_before() {
        let opening = Opening {
            number: 7,
            is_done: Cell::new(false),
        };
        let part = FromSubmitter::Part { task: 1 };
        let failed = |what| FromSubmitter::Failed {
            what,
            error: PageError::new(ErrorCode::Browser, ""),
        };
        assert!(!opening.lets_in(&part) && !opening.lets_in(&failed(RequestKind::Job)));
        assert!(
            opening.lets_in(&failed(RequestKind::Worker)),
            "no job opens"
        );
        opening.lets_in(&FromSubmitter::Opened { number: 6 });
        assert!(!opening.lets_in(&part), "the page was opened twice");
        opening.lets_in(&FromSubmitter::Opened { number: 7 });
        assert!(opening.lets_in(&part));
    }
}
