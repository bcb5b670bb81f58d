//! Requests to the submitter worker about private sums, and their state on the page.

use crate::components::error::ErrorBox;
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::submitter::{Submitter, use_submitter};
use crate::texts::Texts;
use page_protocol::submit::{ErrorCode, PageError};
use page_protocol::sum::{StudyPage, StudyRequest, SumAnswer, SumRequest};
use std::cell::Cell;
use std::rc::Rc;
use wasm_bindgen::JsValue;
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

pub(crate) type Answered = Result<SumAnswer, PageError>;

pub(crate) async fn ask(
    submitter: &Submitter,
    request: &SumRequest,
    files: &[JsValue],
) -> Answered {
    submitter.ask_sum(request, files).await
}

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
    pub(super) fn request(&self, request: StudyRequest) -> SumRequest {
        SumRequest::OfStudy {
            name: self.page.rules.name.clone(),
            invitation: self.invitation.clone(),
            request,
        }
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct StudyProps {
    pub(crate) study: ShownStudy,
}

/// The newest request of a component. Answers to earlier ones are dropped.
#[derive(Clone)]
pub(crate) struct Request {
    submitter: Submitter,
    /// Whether it runs, and the last answer.
    state: UseStateHandle<(bool, Option<Rc<Answered>>)>,
    newest: Rc<Cell<u32>>,
}

#[hook]
pub(crate) fn use_request() -> Request {
    Request {
        submitter: use_submitter(),
        state: use_state(|| (false, None)),
        newest: use_memo((), |()| Cell::new(0)),
    }
}

impl Request {
    pub(super) fn is_running(&self) -> bool {
        self.state.0
    }

    pub(super) fn answer(&self) -> Option<&SumAnswer> {
        self.state.1.as_deref()?.as_ref().ok()
    }

    pub(super) fn clear(&self) {
        self.newest.set(self.newest.get().wrapping_add(1));
        self.state.set((false, None));
    }

    /// `on_done` is called unless it fails.
    pub(super) fn send(&self, request: SumRequest, on_done: Callback<()>) {
        self.run(
            async move |submitter| ask(&submitter, &request, &[]).await,
            on_done,
        );
    }

    pub(super) fn run(
        &self,
        work: impl AsyncFnOnce(Submitter) -> Answered + 'static,
        on_done: Callback<()>,
    ) {
        self.clear();
        self.state.set((true, None));
        let (this, number) = (self.clone(), self.newest.get());
        spawn_local(async move {
            let answered = work(this.submitter.clone()).await;
            if this.newest.get() == number {
                let is_done = answered.is_ok();
                this.state.set((false, Some(Rc::new(answered))));
                if is_done {
                    on_done.emit(());
                }
            }
        });
    }

    /// Says that it runs, or why it has failed.
    pub(super) fn status(&self, texts: &Texts) -> Html {
        let error = self
            .state
            .1
            .as_deref()
            .and_then(|answered| answered.as_ref().err());
        html! {
            if self.is_running() {
                <p class="note soon" role="status">{ texts.say("study-working") }</p>
            } else if let Some(error) = error {
                <ErrorBox error={error.clone()} is_final=true />
                if error.code == ErrorCode::NotApproved {
                    <p><PageLink to={Route::Submit}>{ texts.say("study-get-approved") }</PageLink></p>
                }
            }
        }
    }
}
