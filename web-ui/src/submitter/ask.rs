//! Requests to the submitter worker that have exactly one answer. Those about sums, policies and
//! projects are encoded again inside their messages, so that only their pages have their code.

use super::Submitter;
use js_sys::{Function, Promise};
use page_protocol::submit::{
    ErrorCode, FromSubmitter, PageError, PolicyRequest, ProjectRequest, RequestKind, ToSubmitter,
};
use page_protocol::sum::{SumAnswer, SumRequest};
use page_protocol::wire;
use serde::de::DeserializeOwned;
use std::cell::Cell;
use std::rc::Rc;
use wasm_bindgen::JsValue;
use wasm_bindgen_futures::JsFuture;

impl Submitter {
    pub(crate) async fn ask_sum(
        &self,
        request: &SumRequest,
        files: &[JsValue],
    ) -> Result<SumAnswer, PageError> {
        let (number, request) = (self.next_number(), wire::to_bytes(request));
        let message = ToSubmitter::Sum { number, request };
        decode(&self.exchange(number, &message, files).await?)
    }

    /// `T` is the type of answer that [`PolicyRequest`] names.
    pub(crate) async fn ask_policy<T: DeserializeOwned>(
        &self,
        request: &PolicyRequest,
    ) -> Result<T, PageError> {
        let (number, request) = (self.next_number(), wire::to_bytes(request));
        let message = ToSubmitter::Policy { number, request };
        decode(&self.exchange(number, &message, &[]).await?)
    }

    /// `T` is the type of answer that [`ProjectRequest`] names.
    pub(crate) async fn ask_project<T: DeserializeOwned>(
        &self,
        request: &ProjectRequest,
    ) -> Result<T, PageError> {
        let (number, request) = (self.next_number(), wire::to_bytes(request));
        let message = ToSubmitter::Project { number, request };
        decode(&self.exchange(number, &message, &[]).await?)
    }

    /// Sends the request with the number `own`, and waits for the bytes of its answer.
    async fn exchange(
        &self,
        own: u32,
        request: &ToSubmitter,
        files: &[JsValue],
    ) -> Result<Vec<u8>, PageError> {
        let pick = move |message: &FromSubmitter, _: &JsValue| match message {
            FromSubmitter::Sum { number, answer }
            | FromSubmitter::Policy { number, answer }
            | FromSubmitter::Project { number, answer }
                if *number == own =>
            {
                Some(answer.clone())
            }
            _ => None,
        };
        self.ask(request, files, pick).await
    }

    /// Sends a request, and waits for the message in which `pick` finds its answer. Fails if the
    /// worker does.
    pub(crate) async fn ask<T: 'static>(
        &self,
        request: &ToSubmitter,
        files: &[JsValue],
        pick: impl Fn(&FromSubmitter, &JsValue) -> Option<T> + 'static,
    ) -> Result<T, PageError> {
        let received = Rc::new(Cell::new(None));
        let (slot, mut wake) = (Rc::clone(&received), None);
        let woken = Promise::new(&mut |resolve: Function, _| wake = Some(resolve));
        let subscription = self.subscribe(move |message, attached| {
            let answer = match message {
                FromSubmitter::Failed {
                    what: RequestKind::Worker,
                    error,
                } => Some(Err(error.clone())),
                _ => pick(message, attached).map(Ok),
            };
            if answer.is_some() {
                slot.set(answer);
                // Resolving a promise does not fail.
                let _ = wake.as_ref().map(|wake| wake.call0(&JsValue::UNDEFINED));
            }
        });
        self.send_with_files(request, files);
        // This promise is never rejected.
        let _ = JsFuture::from(woken).await;
        drop(subscription);
        received.take().expect("only an answer resolves it")
    }
}

fn decode<T: DeserializeOwned>(answer: &[u8]) -> Result<T, PageError> {
    let decoded = wire::from_bytes::<Result<T, PageError>>(answer);
    decoded.unwrap_or_else(|| Err(PageError::new(ErrorCode::NotUnderstood, "")))
}
