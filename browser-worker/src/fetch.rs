//! HTTP downloads with a size limit, a timeout and retries. Content fetched by hash is checked.
//! `post` sends something instead.

use gloo_timers::callback::Timeout;
use gloo_timers::future::TimeoutFuture;
use js_sys::{Reflect, Uint8Array};
use shared::api::gzip::LENGTH_HEADER;
use shared::api::problem::Problem;
use shared::api::routes;
use shared::ids::Digest;
use std::cell::RefCell;
use std::rc::Rc;
use std::time::Duration;
use wasm_bindgen::{JsCast as _, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::{
    AbortController, ReadableStreamDefaultReader, Request, RequestCache, RequestInit,
    RequestRedirect, Response, WorkerGlobalScope,
};

/// Attempts for each download.
const TRIES: u32 = 3;
/// Pause before the first retry, ms. It doubles each time.
const FIRST_WAIT_MS: u32 = 200;
/// Largest answer to a [`post`] that is read, bytes.
const MAX_ANSWER_BYTES: u64 = 64 << 10;
/// Timeout without any data while connecting or reading, ms.
const SILENCE_MS: u32 = 30_000;

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum FetchError {
    /// The coordinator answered with an error status.
    #[error("{url}: the coordinator answers {status}")]
    Refused { url: String, status: u16 },
    /// The answer is missing or incomplete: the network failed, or a browser extension blocks the
    /// request.
    #[error("{url}: {why}")]
    Broken {
        url: String,
        /// The browser's message.
        why: String,
    },
    #[error("{url} is longer than {limit} bytes")]
    TooLong { url: String, limit: u64 },
    #[error("{url} does not have the hash in its name")]
    WrongHash { url: String },
    #[error("the download was cancelled")]
    Cancelled,
}

/// Is told the length so far and the total length, after each piece of a download. Returns whether
/// to go on.
pub type OnProgress<'a> = &'a dyn Fn(u64, Option<u64>) -> bool;

/// Downloads at most `limit` bytes and checks their hash. The caller caches them.
pub async fn checked(
    url: &str,
    token: Option<&str>,
    expected: Digest,
    limit: u64,
    on_progress: OnProgress<'_>,
) -> Result<Vec<u8>, FetchError> {
    with_retries(url, token, Some(expected), limit, Some(on_progress)).await
}

/// Downloads a file of this site, of at most `limit` bytes.
pub async fn file(url: &str, limit: u64) -> Result<Vec<u8>, FetchError> {
    with_retries(url, None, None, limit, None).await
}

async fn with_retries(
    url: &str,
    token: Option<&str>,
    expected: Option<Digest>,
    limit: u64,
    on_progress: Option<OnProgress<'_>>,
) -> Result<Vec<u8>, FetchError> {
    let mut wait_ms = FIRST_WAIT_MS;
    let mut left = TRIES;
    loop {
        let is_right = |bytes: &[u8]| expected.is_none_or(|hash| Digest::of(bytes) == hash);
        let error = match read(url, token, limit, on_progress).await {
            Ok(Ok(bytes)) if is_right(&bytes) => return Ok(bytes),
            Ok(Ok(_)) => FetchError::WrongHash { url: url.into() },
            Ok(Err(error)) => error,
            Err(error) => FetchError::Broken {
                url: url.into(),
                why: words(&error),
            },
        };
        let may_pass = match error {
            FetchError::Refused { status, .. } => status == 429 || status >= 500,
            FetchError::TooLong { .. } | FetchError::Cancelled => false,
            FetchError::Broken { .. } | FetchError::WrongHash { .. } => true,
        };
        left = left.saturating_sub(1);
        if left == 0 || !may_pass {
            return Err(error);
        }
        TimeoutFuture::new(wait_ms).await;
        wait_ms = wait_ms.saturating_mul(2);
    }
}

/// The message of a JavaScript error.
pub fn words(error: &JsValue) -> String {
    let message = Reflect::get(error, &"message".into()).ok();
    message
        .and_then(|message| message.as_string())
        .unwrap_or_else(|| format!("{error:?}"))
}

async fn read(
    url: &str,
    token: Option<&str>,
    limit: u64,
    on_progress: Option<OnProgress<'_>>,
) -> Result<Result<Vec<u8>, FetchError>, JsValue> {
    let init = RequestInit::new();
    if on_progress.is_some() {
        // The node caches modules and the data of jobs itself, within its own bounds.
        init.set_cache(RequestCache::NoStore);
    }
    let header = token.map(|token| ("authorization", format!("Bearer {token}")));
    let (response, watch) = send(url, &init, header.as_slice(), Duration::ZERO).await?;
    if !response.ok() {
        watch.controller.abort();
        return Ok(Err(FetchError::Refused {
            url: url.into(),
            status: response.status(),
        }));
    }
    body(&response, &watch, limit, on_progress).await
}

/// The coordinator's refusal of a request.
#[derive(Debug)]
pub struct Refusal {
    pub status: u16,
    pub words: String,
}

/// Sends a request with a JSON body, and returns the body of its short answer.
pub async fn post(request: routes::Request<()>) -> Result<Result<Vec<u8>, Refusal>, JsValue> {
    let init = RequestInit::new();
    init.set_method(request.method);
    init.set_body(&request.json.into());
    let header = ("content-type", "application/json".to_owned());
    let (response, watch) = send(&request.target, &init, &[header], Duration::ZERO).await?;

    let answer = body(&response, &watch, MAX_ANSWER_BYTES, None).await?;
    let answer = answer.unwrap_or_default();
    if response.ok() {
        return Ok(Ok(answer));
    }

    let status = response.status();
    let words = refusal_words(&answer);
    let words = words.unwrap_or_else(|| format!("the coordinator answers {status}"));
    Ok(Err(Refusal { status, words }))
}

/// Sends a request, and refuses redirects. The server has `extra_time` more than usual to begin its
/// answer. Cookies go along as usual, because a proxy with a login needs them.
pub async fn send(
    url: &str,
    init: &RequestInit,
    headers: &[(&str, String)],
    extra_time: Duration,
) -> Result<(Response, RequestTimeout), JsValue> {
    let watch = RequestTimeout {
        controller: AbortController::new()?,
        timer: Rc::default(),
    };
    init.set_redirect(RequestRedirect::Error);
    init.set_signal(Some(&watch.controller.signal()));
    let request = Request::new_with_str_and_init(url, init)?;
    for (name, value) in headers {
        request.headers().set(name, value)?;
    }
    let scope: WorkerGlobalScope = js_sys::global().dyn_into()?;
    watch.restart(extra_time);
    let response = JsFuture::from(scope.fetch_with_request(&request)).await?;
    Ok((response.dyn_into()?, watch))
}

/// The text of a refusal (`application/problem+json`). `None` if it is something else.
fn refusal_words(body: &[u8]) -> Option<String> {
    let Problem { title, detail, .. } = serde_json::from_slice(body).ok()?;
    Some(if detail.is_empty() { title } else { detail })
}

/// Reads the whole body of a response, of at most `limit` bytes.
async fn body(
    response: &Response,
    watch: &RequestTimeout,
    limit: u64,
    on_progress: Option<OnProgress<'_>>,
) -> Result<Result<Vec<u8>, FetchError>, JsValue> {
    let length = |name| response.headers().get(name).ok()??.parse::<u64>().ok();
    let total = length(LENGTH_HEADER).or_else(|| length("content-length"));
    let mut bytes = Vec::new();
    let mut body = Body::of(response)?;
    while let Some(piece) = body.next(watch).await? {
        let will_have = (piece.len() as u64).saturating_add(bytes.len() as u64);
        if will_have > limit {
            watch.abort();
            let url = response.url();
            return Ok(Err(FetchError::TooLong { url, limit }));
        }
        if on_progress.is_some_and(|goes_on| !goes_on(will_have, total)) {
            watch.abort();
            return Ok(Err(FetchError::Cancelled));
        }
        bytes.extend(piece);
    }
    Ok(Ok(bytes))
}

/// Reads the body of a response piece by piece.
#[derive(Debug)]
pub struct Body(Option<ReadableStreamDefaultReader>);

impl Body {
    /// Fails if the body already has a reader.
    pub fn of(response: &Response) -> Result<Self, JsValue> {
        let body = response.body();
        let reader = body.map(|body| ReadableStreamDefaultReader::new(&body));
        reader.transpose().map(Self)
    }

    /// The next piece, or `None` at the end. Fails if the connection breaks or is silent for too
    /// long.
    pub async fn next(&mut self, watch: &RequestTimeout) -> Result<Option<Vec<u8>>, JsValue> {
        let Some(reader) = &self.0 else {
            return Ok(None);
        };
        watch.restart(Duration::ZERO);
        let piece = JsFuture::from(reader.read()).await?;
        if Reflect::get(&piece, &"done".into())?.is_truthy() {
            return Ok(None);
        }
        let piece: Uint8Array = Reflect::get(&piece, &"value".into())?.dyn_into()?;
        Ok(Some(piece.to_vec()))
    }
}

/// Aborts a request that is silent for too long, or that is no longer needed.
#[derive(Debug, Clone)]
pub struct RequestTimeout {
    controller: AbortController,
    timer: Rc<RefCell<Option<Timeout>>>,
}

impl RequestTimeout {
    pub fn abort(&self) {
        self.controller.abort();
    }

    /// Starts a timeout that is `extra` longer than usual, until the next restart.
    fn restart(&self, extra: Duration) {
        // `setTimeout` takes a signed number.
        let ms = i32::try_from(extra.as_millis().saturating_add(SILENCE_MS.into()));
        let ms = ms.unwrap_or(i32::MAX).unsigned_abs();
        let controller = self.controller.clone();
        let timer = Timeout::new(ms, move || controller.abort());
        self.timer.replace(Some(timer));
    }
}

#[cfg(test)]
mod tests {
    use super::refusal_words;
    use shared::api::problem::{Problem, ProblemCode};

    #[test]
    fn a_refusal_says_its_detail_or_else_its_title() {
        for (detail, words) in [
            ("wait a minute", "wait a minute"),
            ("", "The server is busy"),
        ] {
            let body = serde_json::to_vec(&Problem::new(ProblemCode::Busy, detail)).unwrap();
            assert_eq!(refusal_words(&body).as_deref(), Some(words));
        }
        assert_eq!(refusal_words(b"<html>"), None);
    }
}
