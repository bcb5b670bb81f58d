//! The usual ways in which components call the submitter worker.

use super::{Submitter, use_submitter};
use crate::browser;
use crate::polling::{pause, spawn_effect, use_task};
use page_protocol::call::Request;
use page_protocol::submit::PageError;
use shared::ids::SubmitterKey;
use std::cell::Cell;
use std::pin::Pin;
use std::rc::Rc;
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

/// The last answer to a request that is repeated, and why a later one has failed.
#[derive(Debug, PartialEq)]
pub(crate) struct Latest<T> {
    pub(crate) answer: Option<Rc<T>>,
    pub(crate) error: Option<PageError>,
}

impl<T> Default for Latest<T> {
    fn default() -> Self {
        Self {
            answer: None,
            error: None,
        }
    }
}

impl<T> Clone for Latest<T> {
    fn clone(&self) -> Self {
        Self {
            answer: self.answer.clone(),
            error: self.error.clone(),
        }
    }
}

impl<T> Reducible for Latest<T> {
    /// The result of a call. `None` forgets everything.
    type Action = Option<Result<T, PageError>>;

    fn reduce(self: Rc<Self>, result: Self::Action) -> Rc<Self> {
        Rc::new(match result {
            None => Self::default(),
            Some(Ok(answer)) => Self {
                answer: Some(Rc::new(answer)),
                error: None,
            },
            Some(Err(error)) => Self {
                answer: self.answer.clone(),
                error: Some(error),
            },
        })
    }
}

/// The latest answer, and a callback that makes a request. That cancels the request before.
#[hook]
pub(crate) fn use_requests<R>() -> (Latest<R::Answer>, Callback<R>)
where
    R: Request,
{
    let submitter = use_submitter();
    let task = use_task();
    let latest = use_reducer(Latest::default);
    let dispatcher = latest.dispatcher();
    let ask = Callback::from(move |request: R| {
        let call = submitter.call(&request);
        let dispatcher = dispatcher.clone();
        task.start(async move { dispatcher.dispatch(Some(call.await)) });
    });
    ((*latest).clone(), ask)
}

/// Makes the request, if there is one, and again whenever it or `version` changes.
#[hook]
pub(crate) fn use_answer<R, V>(request: Option<R>, version: V) -> Latest<R::Answer>
where
    R: Request + Clone + PartialEq,
    V: PartialEq + 'static,
{
    let (latest, ask) = use_requests::<R>();
    use_effect_with((request, version), move |(request, _)| {
        if let Some(request) = request {
            ask.emit(request.clone());
        }
    });
    latest
}

/// Like [`use_answer`], for what belongs to a key. It also asks every `every_ms` while the page is
/// visible. Without a key it asks nothing, and another key forgets the answer.
#[hook]
pub(crate) fn use_polled_answer<R, V>(
    every_ms: u32,
    key: Option<SubmitterKey>,
    request: Option<R>,
    version: V,
) -> Latest<R::Answer>
where
    R: Request + Clone + PartialEq,
    V: PartialEq + 'static,
{
    let submitter = use_submitter();
    let latest = use_reducer(Latest::default);
    let dispatcher = latest.dispatcher();
    use_effect_with(key, move |_| dispatcher.dispatch(None));
    let dispatcher = latest.dispatcher();
    use_effect_with((key.zip(request), version), move |(wanted, _)| {
        let wanted = wanted.clone();
        spawn_effect(Box::pin(async move {
            let Some((_, request)) = wanted else {
                return;
            };
            loop {
                dispatcher.dispatch(Some(submitter.call(&request).await));
                pause(every_ms).await;
                while browser::document().hidden() {
                    pause(every_ms).await;
                }
            }
        }))
    });
    (*latest).clone()
}

#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) enum ActionState {
    #[default]
    Idle,
    Running,
    Done,
    Failed(PageError),
}

/// Something that the user has the worker do. It goes on if the component disappears meanwhile.
#[derive(Clone)]
pub(crate) struct Action {
    submitter: Submitter,
    state: UseStateHandle<ActionState>,
    /// Number of runs so far. The state is that of the newest.
    runs: Rc<Cell<u32>>,
}

#[hook]
pub(crate) fn use_action() -> Action {
    Action {
        submitter: use_submitter(),
        state: use_state(ActionState::default),
        runs: use_memo((), |()| Cell::new(0)),
    }
}

impl Action {
    pub(crate) fn state(&self) -> &ActionState {
        &self.state
    }

    pub(crate) fn is_running(&self) -> bool {
        *self.state == ActionState::Running
    }

    pub(crate) fn is_done(&self) -> bool {
        *self.state == ActionState::Done
    }

    pub(crate) fn error(&self) -> Option<PageError> {
        match &*self.state {
            ActionState::Failed(error) => Some(error.clone()),
            _ => None,
        }
    }

    pub(crate) fn run<R: Request>(&self, request: &R) {
        self.run_then(request, drop);
    }

    /// `on_answer` is called unless the request fails.
    pub(crate) fn run_then<R: Request>(
        &self,
        request: &R,
        on_answer: impl FnOnce(R::Answer) + 'static,
    ) {
        let call = self.submitter.call(request);
        self.track(Box::pin(async move { call.await.map(on_answer) }));
    }

    /// Not generic, so that its code is in the pages only once.
    fn track(&self, work: Pin<Box<dyn Future<Output = Result<(), PageError>>>>) {
        let run = self.runs.get() + 1;
        self.runs.set(run);
        self.state.set(ActionState::Running);
        let action = self.clone();
        spawn_local(async move {
            let result = work.await;
            if action.runs.get() == run {
                action
                    .state
                    .set(result.map_or_else(ActionState::Failed, |()| ActionState::Done));
            }
        });
    }

    /// A click handler that runs a request.
    pub(crate) fn on_click<R: Request>(&self, request: R) -> Callback<MouseEvent> {
        let action = self.clone();
        Callback::from(move |_| action.run(&request))
    }
}
