//! Helper workers: each gets one message of bytes, answers it, and is ended. Their code is large, so
//! it is loaded only when it is needed, and it does not block other work.

use crate::fetch;
use crate::worker_files::address;
use gloo_timers::callback::Timeout;
use js_sys::{Array, Function, Promise, Uint8Array};
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::JsFuture;
use web_sys::{
    DedicatedWorkerGlobalScope, ErrorEvent, Event, MessageEvent, Worker, WorkerOptions, WorkerType,
};

/// Sent by a worker when it starts to listen. Messages posted to it earlier are lost.
pub const READY: &str = "ready";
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

/// Inside a helper or verifier: answers each message with what `answer` returns.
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
    // Fetch the files first. The worker then gets them from the browser's cache. If its module
    // failed to load, the worker would not report it.
    for file in [address("script")?, address("module")?] {
        let loaded = fetch::file(&file, MAX_FILE_BYTES).await;
        loaded.map_err(|_| HelperError::NotLoaded)?;
    }
    let answer = ask_worker(name, &address("script")?, bytes.into()).await;
    // A script that fails sends an `ErrorEvent`. One that did not load sends a plain `Event`.
    answer.map_err(|error| {
        if error.has_type::<Event>() && !error.has_type::<ErrorEvent>() {
            HelperError::NotLoaded
        } else {
            HelperError::Failed
        }
    })
}

async fn ask_worker(name: &str, script: &str, bytes: Uint8Array) -> Result<JsValue, JsValue> {
    let options = WorkerOptions::new();
    options.set_type(WorkerType::Module);
    options.set_name(name);
    let worker = Worker::new_with_options(script, &options)?;
    let timeout_ms = LONGEST_MS * (1 + (bytes.length() >> 24));
    let mut settle = None;
    let answered = Promise::new(&mut |resolve: Function, reject: Function| {
        settle = Some((resolve, reject));
    });
    let (resolve, reject) = settle.ok_or("a promise gives its resolvers at once")?;
    let on_message = {
        let worker = worker.clone();
        Closure::<dyn FnMut(_)>::new(move |event: MessageEvent| {
            let data = event.data();
            // Resolving a promise and posting bytes do not fail.
            let _ = if data == READY {
                let moved = Array::of1(&bytes.buffer());
                worker
                    .post_message_with_transfer(&bytes, &moved)
                    .map(|()| JsValue::UNDEFINED)
            } else {
                resolve.call1(&JsValue::UNDEFINED, &data)
            };
        })
    };
    let on_error = {
        let reject = reject.clone();
        Closure::<dyn FnMut(_)>::new(move |event: Event| {
            event.prevent_default();
            let _ = reject.call1(&JsValue::UNDEFINED, &event);
        })
    };
    let too_long = Timeout::new(timeout_ms, move || {
        let _ = reject.call0(&JsValue::UNDEFINED);
    });
    worker.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
    worker.set_onerror(Some(on_error.as_ref().unchecked_ref()));
    let answer = JsFuture::from(answered).await;
    worker.terminate();
    drop((too_long, on_message, on_error));
    answer
}
