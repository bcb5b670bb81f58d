//! Connection of all pages to the submitter worker, which starts when a page first needs it.
//!
//! [`Submitter::call`] sends a request from `page_protocol::requests`, and `hooks` has the usual
//! ways to do that from a component. `form` is the state of the submit page, and `function` is about
//! the user's own functions. `distributing` keeps this browser's node from taking tasks while its
//! owner waits for a job.

mod calls;
pub(crate) mod distributing;
pub(crate) mod draft_id;
pub(crate) mod form;
pub(crate) mod function;
mod hooks;
pub(crate) mod output_preview;

pub(crate) use calls::Call;
pub(crate) use hooks::{
    Action, ActionState, Latest, use_action, use_answer, use_polled_answer, use_requests,
};

use crate::browser;
use crate::ledger::{AlarmState, answer_head_checks, use_alarm};
use crate::worker::WorkerConnection;
use calls::{Inboxes, not_understood};
use futures_util::StreamExt as _;
use page_protocol::call::{Body, CallId, Frame, FromWorker, Request, ToWorker};
use page_protocol::requests::account::WatchKey;
use page_protocol::submit::{ErrorCode, PageError};
use std::cell::{Cell, RefCell, RefMut};
use std::rc::Rc;
use wasm_bindgen_futures::spawn_local;
use yew::html::ChildrenProps;
use yew::prelude::*;

/// The submitter worker of this page. It ends with the page.
#[derive(Clone)]
pub(crate) struct Submitter(Rc<Inner>);

impl PartialEq for Submitter {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

struct Inner {
    /// Raised if the worker finds that the ledger was rewritten.
    alarm: AlarmState,
    worker: RefCell<Option<WorkerConnection>>,
    inboxes: RefCell<Inboxes>,
    /// Number of calls so far.
    calls: Cell<u32>,
}

impl Submitter {
    fn new(alarm: AlarmState) -> Self {
        Self(Rc::new(Inner {
            alarm,
            worker: RefCell::default(),
            inboxes: RefCell::default(),
            calls: Cell::default(),
        }))
    }

    /// Sends a request at once. Starts the worker if it does not run.
    pub(crate) fn call<R: Request>(&self, request: &R) -> Call<R> {
        let id = self.open(R::NAME, Body::encode(request));
        Call::new(self.clone(), id)
    }

    /// Sends a request whose end is of no interest, because other calls report its effects.
    pub(crate) fn send<R: Request<Answer = ()>>(&self, request: &R) {
        let id = self.open(R::NAME, Body::encode(request));
        self.inboxes().close(id);
    }

    /// A click handler that [sends](Self::send) a request.
    pub(crate) fn on_click<R: Request<Answer = ()>>(&self, request: R) -> Callback<MouseEvent> {
        let submitter = self.clone();
        Callback::from(move |_| submitter.send(&request))
    }

    /// Starts the worker if it does not run. Once it is loaded, it also works offline.
    pub(crate) fn start(&self) {
        if self.0.worker.borrow().is_some() {
            return;
        }
        let submitter = self.clone();
        let is_ready = |frame: &Frame<FromWorker>| frame.header == FromWorker::Ready;
        let on_frame = move |frame| match frame {
            Some(frame) => submitter.receive(frame),
            None => submitter.fail(),
        };
        let Some(worker) = WorkerConnection::start("submitter", Frame::from_js, is_ready, on_frame)
        else {
            return;
        };
        self.0.worker.replace(Some(worker));
        answer_head_checks(self, self.0.alarm.clone());
        spawn_local(note_key(self.call(&WatchKey)));
    }

    fn inboxes(&self) -> RefMut<'_, Inboxes> {
        self.0.inboxes.borrow_mut()
    }

    fn open(&self, name: &str, request: Body) -> CallId {
        self.start();
        let id = CallId(self.0.calls.get());
        self.0.calls.set(id.0.wrapping_add(1));
        self.inboxes().open(id);
        let name = name.to_owned();
        self.post(ToWorker::Call { id, name }, request);
        id
    }

    fn cancel(&self, id: CallId) {
        let is_running = self.inboxes().close(id);
        if is_running {
            self.post(ToWorker::Cancel(id), Body::default());
        }
    }

    fn post(&self, header: ToWorker, body: Body) {
        if let Some(worker) = &*self.0.worker.borrow() {
            return worker.send(Frame { header, body }.to_js());
        }
        self.fail();
    }

    fn receive(&self, Frame { header, body }: Frame<FromWorker>) {
        match header {
            FromWorker::Ready => {}
            FromWorker::Progress(id) => self.inboxes().add_progress(id, body),
            FromWorker::Answer(id) => self.inboxes().add_answer(id, Ok(body)),
            FromWorker::Error(id) => {
                let error = body.decode().unwrap_or_else(not_understood);
                self.inboxes().add_answer(id, Err(error));
            }
        }
    }

    /// The worker cannot be loaded. The server may be down, or may have only the files of a newer
    /// version. Every open call fails, and the next one tries to load the worker again.
    fn fail(&self) {
        self.0.worker.take();
        let error = PageError::new(ErrorCode::Browser, "the worker cannot be started");
        self.inboxes().fail_all(&error);
    }
}

/// Key in localStorage.
const HAS_KEY: &str = "manyhands.has-submitter-key";

async fn note_key(mut keys: Call<WatchKey>) {
    while let Some(key) = keys.next().await {
        if key.is_some() {
            browser::save(HAS_KEY, "yes");
        }
    }
}

/// Whether this browser has had a submitter's key. Does not start the worker, which is large.
pub(crate) fn may_have_key() -> bool {
    browser::saved(HAS_KEY).is_some()
}

#[hook]
pub(crate) fn use_submitter() -> Submitter {
    let submitter = use_context::<Submitter>();
    submitter.expect("every page is drawn inside SubmitterProvider")
}

/// Provides the submitter worker. Does not start it.
#[component]
pub(crate) fn SubmitterProvider(ChildrenProps { children }: &ChildrenProps) -> Html {
    let alarm = use_alarm();
    let submitter = use_memo((), |()| Submitter::new(alarm));
    html! {
        <ContextProvider<Submitter> context={(*submitter).clone()}>{ children.clone() }</ContextProvider<Submitter>>
    }
}
