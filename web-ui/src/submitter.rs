//! Connection of all pages to the submitter worker, which starts when a page first needs it.
//!
//! `worker` exchanges messages with it. `form` is the state of the submit page, and `function` is
//! about the user's own functions. `distributing` keeps this browser's node from taking tasks while
//! its owner waits for a job.

mod ask;
pub(crate) mod distributing;
pub(crate) mod draft_id;
pub(crate) mod form;
pub(crate) mod function;
pub(crate) mod output_preview;

use crate::browser;
use crate::ledger::{AlarmState, answer_head_check, use_alarm};
use crate::worker::WorkerConnection;
use js_sys::{Array, Uint8Array};
use page_protocol::submit::{ErrorCode, FromSubmitter, PageError, RequestKind, ToSubmitter};
use page_protocol::wire;
use std::cell::{Cell, RefCell};
use std::rc::{Rc, Weak};
use wasm_bindgen::{JsCast as _, JsValue};
use yew::html::ChildrenProps;
use yew::prelude::*;

/// Gets a message of the worker, and the file or bytes that came with it.
type Listener = dyn Fn(&FromSubmitter, &JsValue);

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
    worker: RefCell<Option<SubmitterWorker>>,
    listeners: RefCell<Vec<(u32, Rc<Listener>)>>,
    next: Cell<u32>,
}

/// A registered listener. Dropping this removes it.
pub(crate) struct Subscription {
    submitter: Weak<Inner>,
    number: u32,
}

impl Drop for Subscription {
    fn drop(&mut self) {
        if let Some(inner) = self.submitter.upgrade() {
            let mut listeners = inner.listeners.borrow_mut();
            listeners.retain(|(number, _)| *number != self.number);
        }
    }
}

impl Submitter {
    fn new(alarm: AlarmState) -> Self {
        Self(Rc::new(Inner {
            alarm,
            worker: RefCell::default(),
            listeners: RefCell::default(),
            next: Cell::default(),
        }))
    }

    /// Sends a message. Starts the worker if it does not run.
    pub(crate) fn send(&self, message: &ToSubmitter) {
        self.send_with_files(message, &[]);
    }

    /// A click handler that sends a message.
    pub(crate) fn on_click(&self, message: ToSubmitter) -> Callback<MouseEvent> {
        let submitter = self.clone();
        Callback::from(move |_| submitter.send(&message))
    }

    /// Starts the worker if it does not run. Once it is loaded, it also works offline.
    pub(crate) fn start(&self) {
        let mut worker = self.0.worker.borrow_mut();
        if worker.is_none() {
            let inner = Rc::downgrade(&self.0);
            *worker = SubmitterWorker::start(move |message, attached| {
                let Some(inner) = inner.upgrade() else {
                    return;
                };
                if let Some(FromSubmitter::Head {
                    number,
                    certificate,
                }) = message
                {
                    let alarm = inner.alarm.clone();
                    answer_head_check(Self(inner), alarm, number, certificate);
                } else {
                    handle_key(message.as_ref());
                    notify_listeners(&inner, message, attached);
                }
            });
        }
    }

    /// Sends a message with files.
    pub(crate) fn send_with_files(&self, message: &ToSubmitter, files: &[JsValue]) {
        self.start();
        if let Some(worker) = &*self.0.worker.borrow() {
            return worker.send(message, files);
        }
        let inner = Rc::clone(&self.0);
        // Report it later: the caller may not have subscribed yet.
        wasm_bindgen_futures::spawn_local(async move {
            notify_listeners(&inner, None, &JsValue::UNDEFINED);
        });
    }

    /// A number that no other question or listener has.
    pub(crate) fn next_number(&self) -> u32 {
        let number = self.0.next.get();
        self.0.next.set(number.wrapping_add(1));
        number
    }

    /// Calls `listener` with each message of the worker, until the subscription is dropped.
    pub(crate) fn subscribe(
        &self,
        listener: impl Fn(&FromSubmitter, &JsValue) + 'static,
    ) -> Subscription {
        let number = self.next_number();
        let listener: Rc<Listener> = Rc::new(listener);
        self.0.listeners.borrow_mut().push((number, listener));
        Subscription {
            submitter: Rc::downgrade(&self.0),
            number,
        }
    }
}

/// Passes a message to all listeners. `None` means that the worker cannot be started.
fn notify_listeners(inner: &Inner, message: Option<FromSubmitter>, attached: &JsValue) {
    let message = message.unwrap_or_else(|| FromSubmitter::Failed {
        what: RequestKind::Worker,
        error: PageError::new(ErrorCode::Browser, "the worker cannot be started"),
    });
    let listeners = inner.listeners.borrow().clone();
    for (_, listener) in listeners {
        listener(&message, attached);
    }
}

/// Key in localStorage.
const HAS_KEY: &str = "manyhands.has-submitter-key";

/// What is done once, however many components show the key.
fn handle_key(message: Option<&FromSubmitter>) {
    match message {
        Some(FromSubmitter::Key(Some(_))) => browser::save(HAS_KEY, "yes"),
        Some(FromSubmitter::KeyFile { text }) => browser::download("manyhands-submitter.key", text),
        _ => {}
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

/// Calls `listener` with each message of the worker while the component is shown. It is the
/// listener of the first drawing.
#[hook]
pub(crate) fn use_messages<F>(listener: F)
where
    F: Fn(&FromSubmitter, &JsValue) + 'static,
{
    let submitter = use_submitter();
    use_effect_with((), move |()| {
        let subscription = submitter.subscribe(listener);
        move || drop(subscription)
    });
}

/// Like [`use_messages`], for the errors of one kind of request.
#[hook]
pub(crate) fn use_failure<F>(kind: RequestKind, listener: F)
where
    F: Fn(PageError) + 'static,
{
    use_messages(move |message, _| match message {
        FromSubmitter::Failed { what, error } if *what == kind => listener(error.clone()),
        _ => {}
    });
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

/// A running submitter worker. Dropping it ends the worker.
struct SubmitterWorker(WorkerConnection);

/// A message, and what came beside it.
type Received = (FromSubmitter, JsValue);

impl SubmitterWorker {
    /// Starts the worker. `on_message` gets its messages with what came beside them, and `None` if
    /// it cannot be loaded. Returns `None` if that is known at once.
    fn start(on_message: impl Fn(Option<FromSubmitter>, &JsValue) + 'static) -> Option<Self> {
        let on_message = move |received: Option<Received>| match received {
            Some((message, attached)) => on_message(Some(message), &attached),
            None => on_message(None, &JsValue::UNDEFINED),
        };
        WorkerConnection::start("submitter", read, is_ready, on_message).map(Self)
    }

    fn send(&self, message: &ToSubmitter, files: &[JsValue]) {
        let message = wire::to_bytes(message);
        let parts = Array::of1(&Uint8Array::from(message.as_slice()));
        for file in files {
            parts.push(file);
        }
        self.0.send(parts.into());
    }
}

fn read(message: &JsValue) -> Option<Received> {
    let parts = message.dyn_ref::<Array>()?;
    let message = parts.get(0).dyn_into::<Uint8Array>().ok()?;
    let message = wire::from_bytes(&message.to_vec())?;
    Some((message, parts.get(1)))
}

fn is_ready((message, _): &Received) -> bool {
    *message == FromSubmitter::Ready
}
