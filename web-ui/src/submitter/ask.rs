//! Requests to the submitter worker that have exactly one answer. Both are encoded again inside
//! their messages, so that only the pages that use them have their code.

use super::Submitter;
use js_sys::{Function, Promise};
use page_protocol::submit::{
    ErrorCode, FromSubmitter, PageError, PolicyRequest, RequestKind, ToSubmitter,
};
use page_protocol::sum::{SumAnswer, SumRequest};
use page_protocol::wire;
use serde::de::DeserializeOwned;
use std::cell::RefCell;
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

    /// Sends the request with the number `own`, and waits for the bytes of its answer.
    async fn exchange(
        &self,
        own: u32,
        request: &ToSubmitter,
        files: &[JsValue],
    ) -> Result<Vec<u8>, PageError> {
        let received = Rc::new(RefCell::new(Ok(Vec::new())));
        let mut subscription = None;
        let answered = Promise::new(&mut |resolve: Function, _| {
            let received = Rc::clone(&received);
            subscription = Some(self.subscribe(move |message, _| {
                *received.borrow_mut() = match message {
                    FromSubmitter::Sum { number, answer }
                    | FromSubmitter::Policy { number, answer }
                        if *number == own =>
                    {
                        Ok(answer.clone())
                    }
                    FromSubmitter::Failed {
                        what: RequestKind::Worker,
                        error,
                    } => Err(error.clone()),
                    _ => return,
                };
                // Resolving a promise does not fail.
                let _ = resolve.call0(&JsValue::UNDEFINED);
            }));
        });
        self.send_with_files(request, files);
        // This promise is never rejected.
        let _ = JsFuture::from(answered).await;
        drop(subscription);
        received.replace(Ok(Vec::new()))
    }
}

fn decode<T: DeserializeOwned>(answer: &[u8]) -> Result<T, PageError> {
    let decoded = wire::from_bytes::<Result<T, PageError>>(answer);
    decoded.unwrap_or_else(|| Err(PageError::new(ErrorCode::NotUnderstood, "")))
}
