//! Starts and controls a sandbox worker. It runs one request at a time and can be ended at any
//! instruction.

use crate::fetch::{self, FetchError};
use crate::program::{ProgramError, compile};
use crate::run_request::{FullReport, FullRequest, Report};
use crate::wasi_bridge;
use crate::worker_files::address;
use shared::guest::module_check::MAX_MODULE_BYTES;
use shared::volunteer::protocol::UnableReason;
use std::rc::Rc;
use wasm_bindgen::prelude::*;
use web_sys::{ErrorEvent, Event, MessageEvent, Worker, WorkerOptions, WorkerType};

/// Compiled files of a sandbox. A sandbox may not fetch anything, so the worker that starts it
/// compiles them once.
#[derive(Debug, Clone)]
pub struct SandboxCode {
    script: String,
    program: JsValue,
    bridge: JsValue,
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SandboxCodeError {
    /// The page did not say where the sandbox's files are.
    #[error("this page came without the files of a sandbox")]
    Missing,
    #[error(transparent)]
    Fetch(#[from] FetchError),
    #[error(transparent)]
    Program(#[from] ProgramError),
}

impl SandboxCode {
    /// Fetches and compiles the sandbox's files.
    pub async fn load() -> Result<Self, SandboxCodeError> {
        Self::load_worker("sandbox").await
    }

    /// The same for programs that can load side modules.
    pub async fn load_with_rewriter() -> Result<Self, SandboxCodeError> {
        Self::load_worker("sandbox-loading").await
    }

    async fn load_worker(name: &str) -> Result<Self, SandboxCodeError> {
        let script = address(name, "script").ok_or(SandboxCodeError::Missing)?;
        let module = address(name, "module").ok_or(SandboxCodeError::Missing)?;
        let bytes = fetch::file(&module, MAX_MODULE_BYTES as u64).await?;
        Ok(Self {
            script,
            program: compile(&bytes).await?,
            bridge: compile(&wasi_bridge::bytes()).await?,
        })
    }
}

/// Messages from a sandbox.
#[derive(Debug)]
pub enum FromSandbox {
    /// A run has ended.
    Report(FullReport),
    /// The script did not load. A later attempt may succeed.
    NotLoaded,
    /// The sandbox failed unexpectedly and cannot be used again.
    Broken(String),
}

impl FromSandbox {
    /// Whether the sandbox could not read the job's files.
    pub fn is_unreadable(&self) -> bool {
        matches!(self, Self::Report(full) if full.report == Report::Unable(UnableReason::Fetch))
    }
}

/// A running sandbox. Dropping it ends the worker.
#[derive(Debug)]
pub struct SandboxWorker {
    worker: Worker,
    bridge: JsValue,
    _on_message: Closure<dyn FnMut(MessageEvent)>,
    _on_error: Closure<dyn FnMut(Event)>,
}

impl SandboxWorker {
    /// Starts a sandbox. `on_news` is called with each of its messages.
    pub fn start(
        sandbox_code: &SandboxCode,
        on_event: impl Fn(FromSandbox) + 'static,
    ) -> Result<Self, JsValue> {
        let options = WorkerOptions::new();
        options.set_type(WorkerType::Module);
        options.set_name("sandbox");
        let worker = Worker::new_with_options(&sandbox_code.script, &options)?;
        let on_event = Rc::new(on_event);
        let on_report = Rc::clone(&on_event);
        let on_message = Closure::<dyn FnMut(_)>::new(move |event: MessageEvent| {
            on_report(match FullReport::read(&event.data()) {
                Some(report) => FromSandbox::Report(report),
                None => FromSandbox::Broken("it sent an invalid report".into()),
            });
        });
        let on_error = Closure::<dyn FnMut(_)>::new(move |event: Event| {
            event.prevent_default();
            // A script that fails sends an `ErrorEvent`. One that did not load sends a plain
            // `Event`.
            on_event(match event.dyn_into::<ErrorEvent>() {
                Ok(error) => FromSandbox::Broken(error.message()),
                Err(_) => FromSandbox::NotLoaded,
            });
        });
        worker.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
        worker.set_onerror(Some(on_error.as_ref().unchecked_ref()));
        worker.post_message(&sandbox_code.program)?;
        Ok(Self {
            worker,
            bridge: sandbox_code.bridge.clone(),
            _on_message: on_message,
            _on_error: on_error,
        })
    }

    /// Sends a request. Exactly one message follows, unless the sandbox is dropped first.
    pub fn run(&self, request: &FullRequest) -> Result<(), JsValue> {
        let (message, moved) = request
            .message(&self.bridge)
            .ok_or("the order cannot be written")?;
        self.worker.post_message_with_transfer(&message, &moved)
    }
}

impl Drop for SandboxWorker {
    fn drop(&mut self) {
        self.worker.set_onmessage(None);
        self.worker.set_onerror(None);
        self.worker.terminate();
    }
}
