//! The browser's side of the submitter's client: HTTP by fetch, signatures by WebCrypto.

use crate::clock;
use crate::entropy::random_bytes;
use crate::fetch::{Body, RequestTimeout, send, words};
use crate::keys::ProfileKey;
use bytes::Bytes;
use gloo_timers::future::sleep;
use http::StatusCode;
use js_sys::Uint8Array;
use page_protocol::submit::{ErrorCode, PageError};
use shared::api::problem::ProblemCode;
use shared::crypto::codec::Canonical as _;
use shared::crypto::http_auth::{Credentials, Http};
use shared::ids::{ChainId, Signature, SubmitterKey, UnixMs};
use std::cell::Cell;
use std::time::Duration;
use submitter::call::{Call, Caller};
use submitter::error::ClientError;
use submitter::transport::{Answer, Broken, Header, RetryLimit, Transport, signed_headers};
use wasm_bindgen::JsValue;
use web_sys::{RequestCache, RequestInit};

/// Attempts for each request, within about 3 seconds. Afterwards the page tells the user.
const TRIES: u32 = 6;
/// Common part of the ledger's paths.
const LEDGER: &str = "/api/v1/ledger/";
/// Common part of the paths of users' data.
const BLOBS: &str = "/api/v1/blobs/";
/// Clock differences below this are ignored, ms.
const SMALL_SKEW_MS: u64 = 10_000;

/// Sends requests with the browser's `fetch`.
#[derive(Debug)]
pub(crate) struct FetchTransport {
    key: Option<ProfileKey>,
    /// Set if somebody without a key reads the job of another.
    visitor: Option<Visitor>,
    /// Coordinator's clock minus this machine's clock, ms.
    skew_ms: Cell<i64>,
}

/// What a visitor sends instead of a signature.
#[derive(Debug)]
struct Visitor {
    /// The link of the job, or nothing.
    link: Option<String>,
}

impl FetchTransport {
    /// Signs requests with `key`, if there is one.
    pub(crate) const fn new(key: Option<ProfileKey>) -> Self {
        Self {
            key,
            visitor: None,
            skew_ms: Cell::new(0),
        }
    }

    /// Sends the link of a job instead of a signature, or nothing.
    pub(crate) const fn of_visitor(link: Option<String>) -> Self {
        Self {
            key: None,
            visitor: Some(Visitor { link }),
            skew_ms: Cell::new(0),
        }
    }

    /// Whether it sends the link of a job.
    pub(crate) const fn has_link(&self) -> bool {
        matches!(self.visitor, Some(Visitor { link: Some(_) }))
    }

    /// Signs with the coordinator's time from now on, because this machine's clock may be wrong.
    pub(crate) fn set_time(&self, coordinator: UnixMs) {
        let (here, there) = (clock::now().0, coordinator.0);
        if here.abs_diff(there) >= SMALL_SKEW_MS {
            let skew_ms = i64::try_from(i128::from(there) - i128::from(here));
            self.skew_ms.set(skew_ms.unwrap_or(0));
        }
    }

    async fn fetch(&self, call: &Call, mut headers: Vec<Header>) -> Result<FetchAnswer, JsValue> {
        let init = RequestInit::new();
        init.set_method(call.method.as_str());
        init.set_cache(match call.caller {
            // The cache may have files of another ledger.
            Caller::Anyone if call.target.starts_with(LEDGER) => RequestCache::NoCache,
            // A script cannot remove data from the cache after it was deleted or withdrawn.
            Caller::Anyone if call.target.starts_with(BLOBS) => RequestCache::NoStore,
            Caller::Anyone => RequestCache::Default,
            _ => RequestCache::NoStore,
        });
        if let Some((media_type, body)) = &call.body {
            init.set_body(&Uint8Array::from(body.as_ref()).into());
            headers.insert(0, ("content-type", (*media_type).to_owned()));
        }
        let (response, watch) = send(&call.target, &init, &headers, call.extra_time()).await?;
        let status = StatusCode::from_u16(response.status());
        Ok(FetchAnswer {
            status: status.map_err(|error| JsValue::from(error.to_string()))?,
            body: Body::of(&response)?,
            watch,
        })
    }
}

impl Transport for FetchTransport {
    type Answer = FetchAnswer;

    async fn send(&self, call: &Call, headers: Vec<Header>) -> Result<FetchAnswer, Broken> {
        let fetched = self.fetch(call, headers).await;
        fetched.map_err(|error| broken(&error))
    }

    async fn authorize(
        &self,
        call: &Call,
        chain: ChainId,
        request: &Http,
    ) -> Result<Vec<Header>, ClientError> {
        if call.caller == Caller::Anyone {
            return Ok(Vec::new());
        }
        if let Some(Visitor { link }) = &self.visitor {
            let bearer = |link: &String| ("authorization", format!("Bearer {link}"));
            return Ok(link.iter().map(bearer).collect());
        }
        let signature = self.sign(request.encode(chain)).await?;
        let (Some(key), Some(signature)) = (self.submitter_key(), signature) else {
            return Err(no_key());
        };
        let credentials = Credentials {
            key,
            time_ms: request.time_ms,
            nonce: request.nonce,
            signature,
        };
        Ok(signed_headers(request, &credentials))
    }

    fn handle_refusal(&self, _call: &Call, error: ClientError) -> Result<(), ClientError> {
        let is_unknown = matches!(self.visitor, Some(Visitor { link: None }));
        if is_unknown && error.code() == Some(ProblemCode::Unauthenticated) {
            return Err(no_key());
        }
        Err(error)
    }

    async fn sign(&self, message: Vec<u8>) -> Result<Option<Signature>, ClientError> {
        let Some(key) = &self.key else {
            return Ok(None);
        };
        match key.sign(message).await {
            Ok(signature) => Ok(Some(signature)),
            Err(error) => Err(PageError::new(ErrorCode::Key, error.to_string()).into()),
        }
    }

    fn submitter_key(&self) -> Option<SubmitterKey> {
        self.key.as_ref().map(|key| SubmitterKey(key.public))
    }

    fn url(&self) -> String {
        "the address of this page".to_owned()
    }

    fn retry_limit(&self) -> RetryLimit {
        RetryLimit {
            time: Duration::ZERO,
            tries: TRIES,
        }
    }

    /// The page shows errors when the retries are over.
    fn notice(&self, _text: &str) {}

    fn now(&self) -> UnixMs {
        UnixMs(clock::now().0.saturating_add_signed(self.skew_ms.get()))
    }

    fn elapsed(&self) -> Duration {
        Duration::from_micros(clock::ticks_us())
    }

    async fn wait(&self, time: Duration) {
        sleep(time).await;
    }

    fn random_bytes<const N: usize>(&self) -> Result<[u8; N], ClientError> {
        let none = || PageError::new(ErrorCode::Browser, "there is no randomness");
        Ok(random_bytes().ok_or_else(none)?)
    }
}

/// An answer of `fetch`. Dropping it ends the request.
#[derive(Debug)]
pub(crate) struct FetchAnswer {
    status: StatusCode,
    body: Body,
    watch: RequestTimeout,
}

impl Answer for FetchAnswer {
    fn status(&self) -> StatusCode {
        self.status
    }

    async fn chunk(&mut self) -> Result<Option<Bytes>, Broken> {
        let piece = self.body.next(&self.watch).await;
        let piece = piece.map_err(|error| broken(&error))?;
        Ok(piece.map(Bytes::from))
    }
}

impl Drop for FetchAnswer {
    fn drop(&mut self) {
        self.watch.abort();
    }
}

fn no_key() -> ClientError {
    PageError::new(ErrorCode::NoKey, "there is no submitter key").into()
}

/// Browsers do not say whether the coordinator has received the request.
fn broken(error: &JsValue) -> Broken {
    Broken {
        reason: words(error),
        connected: true,
    }
}
