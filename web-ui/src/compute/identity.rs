//! Requests that need the volunteer's key, and what has become of the user's choices.
//!
//! The key is in the browser's database, and the server stores the name and the team under it. Each
//! request gets a worker of its own, so it does not matter whether a tab computes, or which.

use super::worker::{Supervisor, temporary_key};
use js_sys::{Function, Promise};
use page_protocol::volunteer::{
    Choice, FromSupervisor, IdentityError, IdentityRequest, Obstacle, ToSupervisor,
};
use serde::de::DeserializeOwned;
use wasm_bindgen::JsValue;
use wasm_bindgen_futures::JsFuture;

/// The user's choices of one kind: names or teams.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Choices {
    /// A choice that is sent once the node has joined. The server accepts none from a key that has
    /// never connected.
    pub(crate) waiting: Option<Choice>,
    /// The latest choice that this tab has sent.
    pub(crate) sent: Option<(Choice, Delivery)>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Delivery {
    Sending,
    Saved,
    Failed(IdentityError),
}

impl Choices {
    pub(crate) const fn is_sending(&self) -> bool {
        matches!(self.sent, Some((_, Delivery::Sending)))
    }
}

/// `T` is the answer that the request's documentation names. Dropping the future ends the worker.
pub(crate) async fn ask<T: DeserializeOwned>(request: IdentityRequest) -> Result<T, IdentityError> {
    // A worker cannot be loaded while the server is down.
    let answer = serde_json::from_str(&answer_text(request).await);
    answer.unwrap_or_else(|_| Err(Obstacle::Unreachable.into()))
}

/// Empty if the worker cannot be loaded.
async fn answer_text(request: IdentityRequest) -> String {
    let message = ToSupervisor::Identity {
        request,
        temporary_key: temporary_key(),
    };

    let mut worker = None;
    let answered = Promise::new(&mut |resolve: Function, _| {
        let on_message = move |message| {
            let text = match message {
                Some(FromSupervisor::Answer(text)) => text,
                Some(_) => return,
                None => String::new(),
            };
            // Resolving a promise does not fail.
            let _ = resolve.call1(&JsValue::UNDEFINED, &text.into());
        };
        worker = Supervisor::start(&message, Box::new(on_message));
    });
    let Some(_worker) = worker else {
        return String::new();
    };

    let answer = JsFuture::from(answered).await.ok();
    answer.and_then(|text| text.as_string()).unwrap_or_default()
}
