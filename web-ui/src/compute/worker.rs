//! Messages to and from the supervisor worker, as JSON.

use crate::worker::WorkerConnection;
use gloo_timers::callback::Timeout;
use page_protocol::volunteer::{FromSupervisor, ToSupervisor};
use std::cell::RefCell;
use wasm_bindgen::JsValue;

thread_local! {
    /// The file of the volunteer's key, if the browser cannot store it. It lasts as long as the page.
    static TEMPORARY_KEY: RefCell<Option<String>> = const { RefCell::new(None) };
}

pub(super) fn temporary_key() -> Option<String> {
    TEMPORARY_KEY.with_borrow(Clone::clone)
}

/// A running supervisor. Dropping it ends the worker and its tasks.
pub(super) struct Supervisor {
    worker: WorkerConnection,
    /// Ends this worker if it does not stop in time. Dropping it cancels the timer, so that it
    /// cannot end the next worker.
    pub(super) stop_limit: Option<Timeout>,
}

impl Supervisor {
    /// Starts the worker with a first message. `on_message` gets its messages, and `None` if it
    /// cannot be loaded. Returns `None` if that is known at once.
    pub(super) fn start(
        first: &ToSupervisor,
        on_message: Box<dyn Fn(Option<FromSupervisor>)>,
    ) -> Option<Self> {
        let on_message = move |message| match message {
            Some(FromSupervisor::TemporaryKey(file)) => TEMPORARY_KEY.set(file),
            other => on_message(other),
        };
        let worker = WorkerConnection::start("supervisor", read, is_ready, on_message)?;
        let supervisor = Self {
            worker,
            stop_limit: None,
        };
        supervisor.send(first);
        Some(supervisor)
    }

    pub(super) fn send(&self, message: &ToSupervisor) {
        if let Ok(text) = serde_json::to_string(message) {
            self.worker.send(text.into());
        }
    }
}

fn read(message: &JsValue) -> Option<FromSupervisor> {
    serde_json::from_str(&message.as_string()?).ok()
}

fn is_ready(message: &FromSupervisor) -> bool {
    *message == FromSupervisor::Ready
}
