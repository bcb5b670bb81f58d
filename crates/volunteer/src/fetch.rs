//! Downloads modules and inputs by hash, with a size limit and retries. Also sends the node's name.

use super::dial::{CONNECT_TIMEOUT, Route};
use super::download_limit::DownloadLimit;
use anyhow::{Context as _, Result};
use http::header::{ACCEPT_ENCODING, CONTENT_ENCODING};
use shared::api::gzip::{self, GzipError};
use shared::api::problem::Problem;
use shared::api::programs::Preloads;
use shared::api::public::NameNode;
use shared::api::routes::{self, Request};
use shared::ids::{Digest, JobId, NodeKey};
use shared::text::plain::plain;
use shared::volunteer::preload::MAX_PRELOADS_BYTES;
use shared::volunteer::progress::ProgressTracker;
use std::sync::Arc;
use std::time::Duration;

/// Attempts for each download.
const TRIES: u32 = 3;
/// Pause before the first retry. It doubles each time.
const FIRST_WAIT: Duration = Duration::from_millis(200);
/// Timeout without any data while reading.
const SILENCE: Duration = Duration::from_secs(30);
/// Longest answer with an error that is read, bytes.
const MAX_PROBLEM_BYTES: usize = 64 * 1024;
/// Longest reason of the coordinator that is shown, characters.
const MAX_DETAIL_CHARS: usize = 200;

#[derive(Debug, Clone)]
pub(super) struct Fetcher {
    client: reqwest::Client,
    route: Route,
    pub(super) limit: Arc<DownloadLimit>,
    pub(super) progress: ProgressTracker,
}

#[derive(Debug, thiserror::Error)]
pub(super) enum FetchError {
    /// The coordinator answered with an error status.
    #[error("{url}: the coordinator answers {status}{}", after_colon(.detail))]
    Refused {
        url: String,
        status: u16,
        /// What the coordinator says about it. May be empty.
        detail: String,
    },
    /// The answer is missing or incomplete.
    #[error("{url}: {why}")]
    Broken { url: String, why: String },
    #[error("{url} is longer than {limit} bytes")]
    TooLong { url: String, limit: u64 },
    #[error("{url} does not have the hash in its name")]
    WrongHash { url: String },
    #[error("today's download limit is reached")]
    OverLimit,
}

impl FetchError {
    /// Whether the same request may succeed later.
    pub(super) const fn may_pass(&self) -> bool {
        match self {
            Self::Refused { status, .. } => *status == 429 || *status >= 500,
            Self::TooLong { .. } | Self::OverLimit => false,
            Self::Broken { .. } | Self::WrongHash { .. } => true,
        }
    }

    fn broken(url: &str, error: reqwest::Error) -> Self {
        Self::Broken {
            url: url.into(),
            why: error.without_url().to_string(),
        }
    }
}

impl Fetcher {
    /// Uses the TLS settings and the local address of the route.
    pub(super) fn new(route: Route, limit: DownloadLimit) -> Result<Self> {
        let client = reqwest::Client::builder()
            .tls_backend_preconfigured(route.tls.as_ref().clone())
            .local_address(route.bind)
            .redirect(reqwest::redirect::Policy::none())
            .connect_timeout(CONNECT_TIMEOUT)
            .read_timeout(SILENCE);
        let client = route
            .proxy
            .apply(client)
            .and_then(reqwest::ClientBuilder::build);
        let client = client.context("cannot make an HTTP client")?;
        Ok(Self {
            client,
            route,
            limit: Arc::new(limit),
            progress: ProgressTracker::default(),
        })
    }

    /// Downloads a module of at most `limit` bytes.
    pub(super) async fn module(&self, module: Digest, limit: u64) -> Result<Vec<u8>, FetchError> {
        let url = self.url(&routes::module(module));
        self.checked(&url, None, module, limit).await
    }

    /// Downloads a blob of an assignment, of at most `limit` bytes.
    pub(super) async fn blob(
        &self,
        blob: Digest,
        blob_token: &str,
        limit: u64,
    ) -> Result<Vec<u8>, FetchError> {
        let url = self.url(&routes::blob(blob));
        self.checked(&url, Some(blob_token), blob, limit).await
    }

    /// The programs to preload. `None` if the coordinator does not say.
    pub(super) async fn preloads(&self) -> Option<Preloads> {
        let url = self.url(&routes::preloads());
        let answer = self.once(&url, None, MAX_PRELOADS_BYTES).await;
        serde_json::from_slice(&answer.ok()?.0).ok()
    }

    /// Tries to read a task without credentials, for volunteers that copy answers. `None` if the
    /// coordinator refuses, as it should.
    pub(super) async fn peek_at_task(&self, job: JobId, task: u32) -> Option<Vec<u8>> {
        let url = self.url(&routes::task(job, task));
        let (bytes, _) = self.once(&url, None, 64 * 1024).await.ok()?;
        Some(bytes)
    }

    /// Sends the node's name once. Its signature is all that the coordinator needs.
    pub(super) async fn post_name(
        &self,
        node: NodeKey,
        request: &NameNode,
    ) -> Result<(), FetchError> {
        let url = self.url(&routes::name_node(node, request));
        self.send(&url, self.client.post(&url).json(request))
            .await?;
        Ok(())
    }

    fn url<A>(&self, request: &Request<A>) -> String {
        self.route.address.join(&request.target)
    }

    async fn checked(
        &self,
        url: &str,
        token: Option<&str>,
        expected: Digest,
        limit: u64,
    ) -> Result<Vec<u8>, FetchError> {
        let mut wait = FIRST_WAIT;
        for left in (0..TRIES).rev() {
            let result = self.once(url, token, limit).await;
            let error = match result {
                Ok((bytes, sha256)) if sha256 == expected => return Ok(bytes),
                Ok(_) => FetchError::WrongHash { url: url.into() },
                Err(error) => error,
            };
            if left == 0 || !error.may_pass() {
                return Err(error);
            }
            tracing::debug!(%error, "fetch is tried again");
            tokio::time::sleep(wait).await;
            wait = wait.saturating_mul(2);
        }
        unreachable!("the last try returns")
    }

    /// Returns the plain bytes and their hash. The daily limit counts the bytes that travel.
    async fn once(
        &self,
        url: &str,
        token: Option<&str>,
        limit: u64,
    ) -> Result<(Vec<u8>, Digest), FetchError> {
        let mut request = self.client.get(url).header(ACCEPT_ENCODING, gzip::CODING);
        if let Some(token) = token {
            request = request.bearer_auth(token);
        }
        let mut response = self.send(url, request).await?;
        let coding = response.headers().get(CONTENT_ENCODING);
        let is_gzip = coding.is_some_and(|coding| coding == gzip::CODING);
        let max_body = if is_gzip {
            gzip::max_encoded_len(limit)
        } else {
            limit
        };
        let too_long = || FetchError::TooLong {
            url: url.into(),
            limit,
        };
        let damaged = |why: String| FetchError::Broken {
            url: url.into(),
            why,
        };
        let undecodable = |error: GzipError| match error {
            GzipError::TooLong(_) => too_long(),
            GzipError::Damaged => damaged(error.to_string()),
        };
        let activity = self.progress.begin_download(if is_gzip {
            let length = response.headers().get(gzip::LENGTH_HEADER);
            length.and_then(|length| length.to_str().ok()?.parse().ok())
        } else {
            response.content_length()
        });
        let mut decoder = is_gzip.then(|| gzip::Decoder::new(limit));
        let (mut bytes, mut received) = (Vec::new(), 0_u64);
        let broken = |error| FetchError::broken(url, error);
        while let Some(chunk) = response.chunk().await.map_err(broken)? {
            if !self.limit.count(chunk.len() as u64) {
                return Err(FetchError::OverLimit);
            }
            received = received.saturating_add(chunk.len() as u64);
            if received > max_body {
                return Err(too_long());
            }
            if let Some(decoder) = &mut decoder {
                activity.set_bytes(decoder.push(&chunk).map_err(undecodable)?);
            } else {
                bytes.extend_from_slice(&chunk);
                activity.set_bytes(received);
            }
        }
        if let Some(decoder) = decoder {
            bytes = decoder.finish().map_err(undecodable)?;
        }
        // A large module takes a second.
        let hashing = tokio::task::spawn_blocking(move || {
            let sha256 = Digest::of(&bytes);
            (bytes, sha256)
        });
        hashing.await.map_err(|error| damaged(error.to_string()))
    }

    /// Sends a request. An error status becomes an error.
    async fn send(
        &self,
        url: &str,
        request: reqwest::RequestBuilder,
    ) -> Result<reqwest::Response, FetchError> {
        let url = format!("{url}{}", self.route.proxy.note());
        let sent = request.send().await;
        let response = sent.map_err(|error| FetchError::broken(&url, error))?;
        if response.status().is_success() {
            return Ok(response);
        }
        Err(FetchError::Refused {
            url,
            status: response.status().as_u16(),
            detail: read_detail(response).await,
        })
    }
}

/// What an answer says about its error. Empty if that cannot be read.
async fn read_detail(mut response: reqwest::Response) -> String {
    let mut body = Vec::new();
    while let Ok(Some(chunk)) = response.chunk().await {
        if body.len().saturating_add(chunk.len()) > MAX_PROBLEM_BYTES {
            return String::new();
        }
        body.extend_from_slice(&chunk);
    }
    let problem = serde_json::from_slice::<Problem>(&body);
    let detail = problem.map(|problem| plain(&problem.detail));
    let detail = detail.unwrap_or_default();
    detail.chars().take(MAX_DETAIL_CHARS).collect()
}

fn after_colon(detail: &str) -> String {
    if detail.is_empty() {
        String::new()
    } else {
        format!(": {detail}")
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use axum::http::HeaderMap;
    use platform::clock::Clock;
    use platform::remote::tls;

    #[tokio::test]
    async fn a_compressed_module_counts_as_it_travels_and_is_decoded_only_up_to_its_limit() {
        let module = vec![7; 100_000];
        let body = gzip::encode(&module);
        let travelled = body.len() as u64;
        let answer = move |headers: HeaderMap| async move {
            assert_eq!(headers[ACCEPT_ENCODING], "gzip");
            ([(CONTENT_ENCODING, "gzip")], body)
        };
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("http://{}", listener.local_addr().unwrap());
        let routes = axum::Router::new().fallback(answer);
        tokio::spawn(axum::serve(listener, routes).into_future());
        let tls = Arc::new(tls::client_config(None).unwrap());
        let data = tempfile::tempdir().unwrap();
        let clock = Clock::manual(shared::ids::UnixMs(0));
        let daily = DownloadLimit::new(Some(50_000), clock, data.path());
        let fetcher = Fetcher::new(Route::new(url.parse().unwrap(), None, tls), daily).unwrap();

        let sha256 = Digest::of(&module);
        assert!(fetcher.module(sha256, 100_000).await.unwrap() == module);
        assert_eq!(fetcher.limit.left(), 50_000 - travelled);
        let refused = fetcher.module(sha256, 99_999).await;
        assert!(matches!(refused, Err(FetchError::TooLong { .. })));
    }
}
