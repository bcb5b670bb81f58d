//! HTTP requests of the pages. Workers send their own.

use crate::browser;
use js_sys::Uint8Array;
use serde::de::DeserializeOwned;
use shared::api::nodes::NodeView;
use shared::api::routes::{self, Raw, Request};
use shared::api::status::Status;
use shared::ids::NodeKey;
use std::cell::RefCell;
use wasm_bindgen::JsCast as _;
use wasm_bindgen_futures::JsFuture;
use web_sys::{Blob, RequestCache, RequestInit, Response};
use yew::Callback;

/// Data that is fetched repeatedly.
#[derive(Debug, Clone, PartialEq)]
pub(crate) enum Remote<T> {
    /// No answer yet.
    Loading,
    /// The latest answer.
    Ready(T),
    /// The last request failed. Holds the answer before it, if any.
    Failed(Option<T>),
}

impl<T> Remote<T> {
    /// The latest answer, even if a later request failed.
    pub(crate) fn newest(&self) -> Option<&T> {
        match self {
            Self::Ready(value) | Self::Failed(Some(value)) => Some(value),
            Self::Loading | Self::Failed(None) => None,
        }
    }
}

/// Sends a GET. Returns status and body. With `revalidate` the browser asks the server even if its
/// cache has an answer.
pub(crate) async fn get(url: &str, revalidate: bool) -> Option<(u16, String)> {
    let init = RequestInit::new();
    if revalidate {
        init.set_cache(RequestCache::NoCache);
    }
    let answer = browser::window().fetch_with_str_and_init(url, &init);
    let answer: Response = JsFuture::from(answer).await.ok()?.dyn_into().ok()?;
    let text = JsFuture::from(answer.text().ok()?).await.ok()?;
    Some((answer.status(), text.as_string()?))
}

/// Why there is no answer to show.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum NotRead {
    /// There is no such thing, or not everybody may see it.
    NotFound,
    /// The server does not answer, refuses for now, or sends what cannot be parsed.
    Unreachable,
}

thread_local! {
    /// Gets the target of each answer of [`json`], and whether it could be parsed.
    pub(crate) static ON_ANSWER: RefCell<Callback<(String, bool)>> = RefCell::default();
}

/// Sends a GET without credentials.
pub(crate) async fn json<T: DeserializeOwned>(request: &Request<T>) -> Result<T, NotRead> {
    // Always `from_str`: another reader would add a second copy of each type's code to the pages.
    let parsed = serde_json::from_str(&text(&request.target).await?);
    report_answer(&request.target, parsed.is_ok());
    parsed.map_err(|_| NotRead::Unreachable)
}

async fn text(target: &str) -> Result<String, NotRead> {
    match get(target, false).await {
        Some((200, text)) => Ok(text),
        Some((401 | 404, _)) => Err(NotRead::NotFound),
        _ => Err(NotRead::Unreachable),
    }
}

fn report_answer(target: &str, is_parsed: bool) {
    let on_answer = ON_ANSWER.with_borrow(Callback::clone);
    on_answer.emit((target.to_owned(), is_parsed));
}

/// Sends a GET for a file. Returns the file and its ETag, or `None` if that is `known`.
pub(crate) async fn file(
    request: &Request<Raw>,
    known: Option<String>,
) -> Result<Option<(Blob, String)>, NotRead> {
    let answer = browser::window().fetch_with_str(&request.target);
    let answer = JsFuture::from(answer).await;
    let answer: Response = answer.map_err(|_| NotRead::Unreachable)?.unchecked_into();
    match answer.status() {
        200 => {}
        401 | 404 => return Err(NotRead::NotFound),
        _ => return Err(NotRead::Unreachable),
    }
    let version = answer.headers().get("etag").ok().flatten();
    if version.is_some() && version == known {
        return Ok(None);
    }
    let file = answer.blob().map_err(|_| NotRead::Unreachable)?;
    let file = JsFuture::from(file).await;
    let file = file.map_err(|_| NotRead::Unreachable)?;
    Ok(Some((file.unchecked_into(), version.unwrap_or_default())))
}

/// Sends a GET for bytes. `None` without them.
pub(crate) async fn bytes(request: &Request<Raw>) -> Option<Vec<u8>> {
    let answer = browser::window().fetch_with_str(&request.target);
    let answer: Response = JsFuture::from(answer).await.ok()?.dyn_into().ok()?;
    if !answer.ok() {
        return None;
    }
    let bytes = JsFuture::from(answer.array_buffer().ok()?).await.ok()?;
    Some(Uint8Array::new(&bytes).to_vec())
}

/// `GET nodes/{key}`. `None` for a node that never joined, and without an answer.
pub(crate) async fn node(key: &NodeKey) -> Option<NodeView> {
    json(&routes::node(*key)).await.ok()
}

/// `GET status`. `None` if the coordinator cannot be reached or answers something else.
pub(crate) async fn status() -> Option<Status> {
    json(&routes::status()).await.ok()
}
