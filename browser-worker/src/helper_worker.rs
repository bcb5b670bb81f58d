//! Helper workers, which answer messages of bytes. Their code is large, so it is loaded only when it
//! is needed, and it does not block other work.

use crate::fetch::{self, FetchError};
use crate::worker_files::address;
use futures_util::future::{Either, select};
use gloo_timers::future::TimeoutFuture;
use js_sys::{Array, Function, Promise, Uint8Array};
use std::cell::RefCell;
use std::collections::VecDeque;
use std::pin::pin;
use std::rc::Rc;
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::JsFuture;
use web_sys::{
    DedicatedWorkerGlobalScope, ErrorEvent, Event, MessageEvent, Worker, WorkerOptions, WorkerType,
};

/// Sent by a worker when it starts to listen. Messages posted to it earlier are lost.
const READY: &str = "ready";
/// Timeout for each 16 MiB of a message, ms. They take a few seconds.
const LONGEST_MS: u32 = 60_000;
/// Size limit for a helper's own script and module, bytes. They are far smaller.
const MAX_FILE_BYTES: u64 = 16 << 20;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum HelperError {
    /// The files of the worker did not arrive.
    NotLoaded,
    Failed,
}

/// Inside a helper: answers each message with what `answer` returns.
pub fn serve(answer: fn(Vec<u8>) -> JsValue) {
    let Ok(scope) = js_sys::global().dyn_into::<DedicatedWorkerGlobalScope>() else {
        return; // only a worker can be a helper
    };
    let port = scope.clone();
    let on_message = Closure::<dyn FnMut(_)>::new(move |event: MessageEvent| {
        let bytes = event.data().dyn_into::<Uint8Array>();
        // Posting text or bytes does not fail.
        let _ = port.post_message(&answer(
            bytes.map_or_else(|_| Vec::new(), |bytes| bytes.to_vec()),
        ));
    });
    scope.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
    on_message.forget(); // it lives as long as the worker
    // Posting text does not fail.
    let _ = scope.post_message(&READY.into());
}

/// Starts the helper with this name, and returns its answer to `bytes`.
pub async fn ask(name: &str, bytes: &[u8]) -> Result<JsValue, HelperError> {
    let address = |kind| address(name, kind).ok_or(HelperError::Failed);
    let script = address("script")?;
    let loaded = preload(&script, &address("module")?).await;
    loaded.map_err(|_| HelperError::NotLoaded)?;
    let helper = Helper::start(name, &script).map_err(|_| HelperError::Failed)?;
    let bytes = Uint8Array::from(bytes);
    let timeout = TimeoutFuture::new(LONGEST_MS * (1 + (bytes.length() >> 24)));
    match select(pin!(helper.ask(bytes)), timeout).await {
        Either::Left((answer, _)) => answer,
        Either::Right(_) => Err(HelperError::Failed),
    }
}

/// Fetches the files of a helper, which then gets them from the browser's cache. If its module
/// failed to load, the worker would not report it.
pub(crate) async fn preload(script: &str, module: &str) -> Result<(), FetchError> {
    fetch::file(script, MAX_FILE_BYTES).await?;
    fetch::file(module, MAX_FILE_BYTES).await.map(drop)
}

/// Callers that wait for an answer, in order, or how the worker has failed.
type Waiting = Rc<RefCell<Result<VecDeque<Function>, HelperError>>>;

/// A running helper. Dropping it ends the worker.
#[derive(Debug)]
pub(crate) struct Helper {
    worker: Worker,
    /// Resolves when the worker listens, or has failed.
    ready: Promise,
    waiting: Waiting,
    _on_message: Closure<dyn FnMut(MessageEvent)>,
    _on_error: Closure<dyn FnMut(Event)>,
}

impl Helper {
    pub(crate) fn start(name: &str, script: &str) -> Result<Self, JsValue> {
        let options = WorkerOptions::new();
        options.set_type(WorkerType::Module);
        options.set_name(name);
        let worker = Worker::new_with_options(script, &options)?;
        let mut listens = None;
        let ready = Promise::new(&mut |resolve: Function, _| listens = Some(resolve));
        let listens = listens.ok_or("a promise gives its resolver at once")?;
        let waiting = Waiting::new(RefCell::new(Ok(VecDeque::new())));
        // Resolving a promise does not fail.
        let resolve = |promise: &Function, value: &JsValue| {
            let _ = promise.call1(&JsValue::UNDEFINED, value);
        };
        let on_message = {
            let (listens, waiting) = (listens.clone(), Rc::clone(&waiting));
            Closure::<dyn FnMut(_)>::new(move |event: MessageEvent| {
                let data = event.data();
                if data == READY {
                    return resolve(&listens, &data);
                }
                let first = waiting
                    .borrow_mut()
                    .as_mut()
                    .ok()
                    .and_then(VecDeque::pop_front);
                if let Some(first) = first {
                    resolve(&first, &data);
                }
            })
        };
        let on_error = {
            let waiting = Rc::clone(&waiting);
            Closure::<dyn FnMut(_)>::new(move |event: Event| {
                event.prevent_default();
                // A script that fails sends an `ErrorEvent`. One that did not load sends an `Event`.
                let error = if event.has_type::<ErrorEvent>() {
                    HelperError::Failed
                } else {
                    HelperError::NotLoaded
                };
                let callers = waiting.replace(Err(error)).unwrap_or_default();
                for one in callers.into_iter().chain([listens.clone()]) {
                    resolve(&one, &JsValue::UNDEFINED);
                }
            })
        };
        worker.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
        worker.set_onerror(Some(on_error.as_ref().unchecked_ref()));
        Ok(Self {
            worker,
            ready,
            waiting,
            _on_message: on_message,
            _on_error: on_error,
        })
    }

    /// Moves the bytes to the worker, and returns its answer.
    pub(crate) async fn ask(&self, bytes: Uint8Array) -> Result<JsValue, HelperError> {
        // Neither promise is ever rejected.
        let _ = JsFuture::from(self.ready.clone()).await;
        let answer = match &mut *self.waiting.borrow_mut() {
            Ok(waiting) => Promise::new(&mut |resolve: Function, _| waiting.push_back(resolve)),
            Err(error) => return Err(*error),
        };
        let moved = Array::of1(&bytes.buffer());
        // Posting bytes does not fail.
        let _ = self.worker.post_message_with_transfer(&bytes, &moved);
        let answer = JsFuture::from(answer).await.unwrap_or_default();
        match *self.waiting.borrow() {
            Ok(_) => Ok(answer),
            Err(error) => Err(error),
        }
    }
}

impl Drop for Helper {
    fn drop(&mut self) {
        self.worker.set_onmessage(None);
        self.worker.set_onerror(None);
        self.worker.terminate();
    }
}
