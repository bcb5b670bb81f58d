//! Starts verifier workers and distributes signatures among them.

use crate::fetch::{self, FetchError};
use crate::helper_worker::READY;
use crate::verifier::batch;
use crate::worker_files::address;
use js_sys::{Array, Function, Promise, Uint8Array};
use shared::crypto::Signed;
use shared::ids::Digest;
use std::cell::{Cell, RefCell};
use std::collections::VecDeque;
use std::rc::Rc;
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::JsFuture;
use web_sys::{Event, MessageEvent, Worker, WorkerGlobalScope, WorkerOptions, WorkerType};

/// Size limit for the verifier's own script and module, bytes. They are far smaller.
const MAX_FILE_BYTES: u64 = 16 << 20;
/// Fewest workers. The browser may report fewer cores than there are.
const FEWEST: usize = 2;
/// Maximum number of workers. More would only wait for the worker that reads the ledger.
const MOST: usize = 16;

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum VerifiersError {
    /// The browser cannot start workers, or the page came without their addresses.
    #[error("no worker can be started")]
    Browser,
    #[error(transparent)]
    Fetch(#[from] FetchError),
}

/// One worker for each core. Dropping this ends them.
#[derive(Debug)]
pub struct Verifiers(Vec<Verifier>);

impl Verifiers {
    pub async fn start() -> Result<Self, VerifiersError> {
        let address = |kind| address("verifier", kind).ok_or(VerifiersError::Browser);
        let script = address("script")?;
        // Fetch the files first. The worker then gets them from the browser's cache. If its module
        // failed to load, the worker would not report it.
        for file in [&script, &address("module")?] {
            fetch::file(file, MAX_FILE_BYTES).await?;
        }
        let scope = js_sys::global().dyn_into::<WorkerGlobalScope>();
        let cores = scope.map_or(0.0, |scope| scope.navigator().hardware_concurrency());
        #[expect(
            clippy::cast_possible_truncation,
            clippy::cast_sign_loss,
            reason = "a cast of any float saturates, and the number is limited"
        )]
        let count = (cores as usize).clamp(FEWEST, MOST);
        let all = (0..count).map(|_| Verifier::start(&script));
        let all = all.collect::<Result<_, _>>();
        all.map(Self).map_err(|_| VerifiersError::Browser)
    }

    /// Number of batches that keep all workers busy.
    pub const fn window(&self) -> usize {
        self.0.len().saturating_mul(2).saturating_add(1)
    }

    /// Names of the good signatures. If a worker fails, names are missing, so callers must verify
    /// those signatures themselves.
    pub async fn good_names(&self, signed: &[Signed]) -> Vec<Digest> {
        let idlest = self.0.iter().min_by_key(|verifier| verifier.batches.get());
        let Some(verifier) = idlest.filter(|_| !signed.is_empty()) else {
            return Vec::new();
        };
        verifier
            .batches
            .set(verifier.batches.get().saturating_add(1));
        let names = verifier.ask(&batch(signed)).await;
        verifier
            .batches
            .set(verifier.batches.get().saturating_sub(1));
        let (names, _) = names.as_chunks::<32>();
        names.iter().copied().map(Digest).collect()
    }
}

/// Callers that wait for an answer, in order. `None` after the worker has failed.
type Waiting = Rc<RefCell<Option<VecDeque<Function>>>>;

#[derive(Debug)]
struct Verifier {
    worker: Worker,
    /// Resolves when the worker listens, or has failed.
    ready: Promise,
    waiting: Waiting,
    /// Batches that were sent to the worker or will be.
    batches: Cell<usize>,
    _on_message: Closure<dyn FnMut(MessageEvent)>,
    _on_error: Closure<dyn FnMut(Event)>,
}

impl Verifier {
    fn start(script: &str) -> Result<Self, JsValue> {
        let options = WorkerOptions::new();
        options.set_type(WorkerType::Module);
        options.set_name("verifier");
        let worker = Worker::new_with_options(script, &options)?;
        let mut listens = None;
        let ready = Promise::new(&mut |resolve: Function, _| listens = Some(resolve));
        let listens = listens.ok_or("a promise gives its resolver at once")?;
        let waiting = Waiting::new(RefCell::new(Some(VecDeque::new())));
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
                let first = waiting.borrow_mut().as_mut().and_then(VecDeque::pop_front);
                if let Some(first) = first {
                    resolve(&first, &data);
                }
            })
        };
        let on_error = {
            let waiting = Rc::clone(&waiting);
            Closure::<dyn FnMut(_)>::new(move |event: Event| {
                event.prevent_default();
                for one in waiting
                    .take()
                    .into_iter()
                    .flatten()
                    .chain([listens.clone()])
                {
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
            batches: Cell::new(0),
            _on_message: on_message,
            _on_error: on_error,
        })
    }

    /// Sends a batch and returns the answer. It is empty if the worker has failed.
    async fn ask(&self, batch: &[u8]) -> Vec<u8> {
        // Neither promise is ever rejected.
        let _ = JsFuture::from(self.ready.clone()).await;
        let answer = Promise::new(
            &mut |resolve: Function, _| match &mut *self.waiting.borrow_mut() {
                Some(waiting) => waiting.push_back(resolve),
                None => {
                    let _ = resolve.call0(&JsValue::UNDEFINED);
                }
            },
        );
        let batch = Uint8Array::from(batch);
        // Posting bytes does not fail.
        let _ = self
            .worker
            .post_message_with_transfer(&batch, &Array::of1(&batch.buffer()));
        let answer = JsFuture::from(answer).await.ok();
        let answer = answer.and_then(|answer| answer.dyn_into::<Uint8Array>().ok());
        answer.map_or_else(Vec::new, |names| names.to_vec())
    }
}

impl Drop for Verifier {
    fn drop(&mut self) {
        self.worker.set_onmessage(None);
        self.worker.set_onerror(None);
        self.worker.terminate();
    }
}
