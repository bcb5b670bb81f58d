//! Requests to the submitter worker about private sums, and their state on the page.

use crate::components::error::ErrorBox;
use crate::polling::{TaskSlot, use_task};
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::submitter::{Submitter, use_submitter};
use crate::texts::Texts;
use page_protocol::requests::sums::StudyAddress;
use page_protocol::submit::{ErrorCode, PageError};
use page_protocol::sum::StudyPage;
use std::rc::Rc;
use yew::prelude::*;

/// The study that a page shows.
#[derive(Clone, PartialEq)]
pub(crate) struct ShownStudy {
    pub(crate) page: Rc<StudyPage>,
    /// The fragment of an invitation link.
    pub(crate) invitation: Option<String>,
    /// The browser's key.
    pub(crate) key: Option<shared::ids::SubmitterKey>,
    /// Has the page read the study again.
    pub(crate) refresh: Callback<()>,
}

impl ShownStudy {
    pub(super) fn address(&self) -> StudyAddress {
        StudyAddress {
            name: self.page.rules.name.clone(),
            invitation: self.invitation.clone(),
        }
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct StudyProps {
    pub(crate) study: ShownStudy,
}

enum RequestState<T> {
    Idle,
    Running,
    Answered(Result<T, PageError>),
}

/// The newest request of a component, with an answer of type `T`. Earlier ones are cancelled.
pub(super) struct Request<T> {
    submitter: Submitter,
    state: UseStateHandle<RequestState<T>>,
    task: TaskSlot,
}

impl<T> Clone for Request<T> {
    fn clone(&self) -> Self {
        Self {
            submitter: self.submitter.clone(),
            state: self.state.clone(),
            task: self.task.clone(),
        }
    }
}

#[hook]
pub(super) fn use_request<T>() -> Request<T>
where
    T: 'static,
{
    Request {
        submitter: use_submitter(),
        state: use_state(|| RequestState::Idle),
        task: use_task(),
    }
}

impl<T: 'static> Request<T> {
    pub(super) fn is_running(&self) -> bool {
        matches!(*self.state, RequestState::Running)
    }

    pub(super) fn answer(&self) -> Option<&T> {
        match &*self.state {
            RequestState::Answered(Ok(answer)) => Some(answer),
            _ => None,
        }
    }

    pub(super) fn clear(&self) {
        self.task.cancel();
        self.state.set(RequestState::Idle);
    }

    /// `on_done` is called unless it fails.
    pub(super) fn send(
        &self,
        request: &impl page_protocol::call::Request<Answer = T>,
        on_done: Callback<()>,
    ) {
        let call = self.submitter.call(request);
        self.run(async move |_| call.await, on_done);
    }

    pub(super) fn run(
        &self,
        work: impl AsyncFnOnce(Submitter) -> Result<T, PageError> + 'static,
        on_done: Callback<()>,
    ) {
        self.state.set(RequestState::Running);
        let submitter = self.submitter.clone();
        let setter = self.state.setter();
        self.task.start(async move {
            let answer = work(submitter).await;
            let is_done = answer.is_ok();
            setter.set(RequestState::Answered(answer));
            if is_done {
                on_done.emit(());
            }
        });
    }

    /// Says that it runs, or why it has failed.
    pub(super) fn status(&self, texts: &Texts) -> Html {
        html! {
            if self.is_running() {
                <p class="note soon" role="status">{ texts.say("study-working") }</p>
            } else if let RequestState::Answered(Err(error)) = &*self.state {
                <ErrorBox error={error.clone()} is_final=true />
                if error.code == ErrorCode::NotApproved {
                    <p><PageLink to={Route::Submit}>{ texts.say("study-get-approved") }</PageLink></p>
                }
            }
        }
    }
}
