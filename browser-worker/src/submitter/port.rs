//! Messages between the submitter worker and its page, with attached files.

use js_sys::{Array, Uint8Array};
use page_protocol::submit::{FromSubmitter, ToSubmitter};
use page_protocol::wire;
use wasm_bindgen::prelude::*;
use web_sys::{Blob, DedicatedWorkerGlobalScope, MessageEvent};

/// The page that started this worker.
#[derive(Debug, Clone)]
pub(super) struct Port(DedicatedWorkerGlobalScope);

impl Port {
    pub(super) fn open() -> Option<Self> {
        js_sys::global().dyn_into().ok().map(Self)
    }

    /// Calls `handle` with each message from the page.
    pub(super) fn listen(&self, handle: impl Fn(ToSubmitter, Vec<Blob>) + 'static) {
        let on_message = Closure::<dyn FnMut(_)>::new(move |event: MessageEvent| {
            if let Some((message, files)) = read(&event.data()) {
                handle(message, files);
            }
        });
        self.0
            .set_onmessage(Some(on_message.as_ref().unchecked_ref()));
        on_message.forget(); // it lives as long as the worker
    }

    /// Sends a message to the page.
    pub(super) fn post(&self, message: &FromSubmitter) {
        self.post_with(message, &JsValue::UNDEFINED);
    }

    /// Sends a message with an attachment to the page.
    pub(super) fn post_with(&self, message: &FromSubmitter, attached: &JsValue) {
        let message = wire::to_bytes(message);
        let parts = Array::of1(&Uint8Array::from(message.as_slice()));
        if !attached.is_undefined() {
            parts.push(attached);
        }
        // Posting bytes and blobs does not fail.
        let _ = self.0.post_message(&parts);
    }
}

fn read(message: &JsValue) -> Option<(ToSubmitter, Vec<Blob>)> {
    let parts = message.dyn_ref::<Array>()?;
    let message = parts.get(0).dyn_into::<Uint8Array>().ok()?;
    let message = wire::from_bytes(&message.to_vec())?;
    let files = parts.iter().skip(1).map(JsCast::dyn_into);
    Some((message, files.collect::<Result<_, _>>().ok()?))
}
