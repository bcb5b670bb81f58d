//! Runs a checker worker for one module and returns its result.

use crate::checker::READY;
use crate::fetch;
use crate::program::ProgramError;
use crate::worker_files::address;
use gloo_timers::callback::Timeout;
use js_sys::{Array, Function, Promise, Uint8Array};
use shared::guest::rewrite::RunnableModule;
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::JsFuture;
use web_sys::{ErrorEvent, Event, MessageEvent, Worker, WorkerOptions, WorkerType};

/// Timeout for each 16 MiB of a module, ms. They take a few seconds.
const LONGEST_MS: u32 = 60_000;
/// Size limit for the checker's own script and module, bytes. They are far smaller.
const MAX_FILE_BYTES: u64 = 16 << 20;

/// Checks a rewritten module. [`ProgramError::Refused`] means that it may not be a program. Other
/// errors mean that the check itself failed.
pub async fn check(module: &[u8]) -> Result<RunnableModule, ProgramError> {
    let address = |kind| address("checker", kind).ok_or(ProgramError::Checker);
    // Fetch the files first. The worker then gets them from the browser's cache. If its module
    // failed to load, the worker would not report it.
    for file in [address("script")?, address("module")?] {
        let loaded = fetch::file(&file, MAX_FILE_BYTES).await;
        loaded.map_err(|_| ProgramError::NotLoaded)?;
    }
    let answer = ask_worker(&address("script")?, module).await;
    // A script that fails sends an `ErrorEvent`. One that did not load sends a plain `Event`.
    let is_silent = |error: &JsValue| error.has_type::<Event>() && !error.has_type::<ErrorEvent>();
    let answer = answer.map_err(|error| {
        if is_silent(&error) {
            ProgramError::NotLoaded
        } else {
            ProgramError::Checker
        }
    })?;
    let text = answer.as_string().unwrap_or_default();
    let checked: Result<RunnableModule, String> =
        serde_json::from_str(&text).map_err(|_| ProgramError::Checker)?;
    checked.map_err(ProgramError::Refused)
}

async fn ask_worker(script: &str, module: &[u8]) -> Result<JsValue, JsValue> {
    let options = WorkerOptions::new();
    options.set_type(WorkerType::Module);
    options.set_name("checker");
    let worker = Worker::new_with_options(script, &options)?;
    let module = Uint8Array::from(module);
    let timeout_ms = LONGEST_MS * (1 + (module.length() >> 24));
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
                let moved = Array::of1(&module.buffer());
                worker
                    .post_message_with_transfer(&module, &moved)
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
