//! Forwards reads to remote storage nodes. The first node that has the answer gives it.

use super::super::error::LinkError;
use super::super::link::Link;
use super::super::remote::{FormHeader, PublicRead, RemoteNode};
use axum::body::Body;
use axum::http::header::{CACHE_CONTROL, CONTENT_ENCODING, CONTENT_TYPE, VARY};
use axum::http::{HeaderMap, StatusCode, Uri};
use axum::response::{IntoResponse as _, Response};
use futures_util::stream::{self, FuturesUnordered};
use futures_util::{StreamExt as _, TryFutureExt as _};
use server::problem::ApiError;
use shared::api::problem::{Problem, ProblemCode};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;
use tokio::time::sleep;

/// How long a storage node may be silent before the next one is asked as well.
const TIMEOUT: Duration = Duration::from_secs(2);
/// How long the last nodes may be silent if another one has said that it lacks the record.
const LAST_TIMEOUT: Duration = Duration::from_secs(10);

/// Why a storage node gives no answer.
enum Without {
    /// It does not have the record, cannot read it or is busy. Another node may have it.
    Missing(ApiError),
    /// It does not answer.
    Silent,
    /// The request is refused, as every other node would refuse it.
    Refused(ApiError),
}

/// Returns the first answer that one of these nodes has.
pub(super) async fn get(
    links: &[Link],
    uri: &Uri,
    form: Option<&FormHeader>,
) -> Result<Response, ApiError> {
    let target = uri.path_and_query().map_or("/", |target| target.as_str());
    let ask = async |node: Arc<RemoteNode>, target: String, form: Option<FormHeader>| match node
        .read_public_as(&target, form)
        .await
    {
        Ok(read) if read.status == 200 => Ok(whole_answer(read)),
        Ok(read) => Err(failure_of(&read)),
        Err(error) => Err(log_silence(&error)),
    };
    ask_in_turn(links, |node| ask(node, target.to_owned(), form.cloned())).await
}

/// Like [`get`], for long answers, which are forwarded as they arrive.
pub(super) async fn stream(links: &[Link], target: &str) -> Result<Response, ApiError> {
    let ask = async |node: Arc<RemoteNode>, target: String| match node.open_public(&target).await {
        Ok(response) if response.status() == StatusCode::OK => Ok(stream_answer(response)),
        Ok(response) => Err(match node.read_opened(response).await {
            Ok(read) => failure_of(&read),
            Err(error) => log_silence(&error),
        }),
        Err(error) => Err(log_silence(&error)),
    };
    ask_in_turn(links, |node| ask(node, target.to_owned())).await
}

/// Asks one node after the other until one has the answer. If a node hangs, the next one is asked
/// too, and later reads begin with the others.
async fn ask_in_turn<F: Future<Output = Result<Response, Without>>>(
    links: &[Link],
    ask: impl Fn(Arc<RemoteNode>) -> F,
) -> Result<Response, ApiError> {
    let ask = |node: Arc<RemoteNode>| {
        let asking = ask(node.clone());
        asking.inspect_ok(move |_| node.is_slow.store(false, Ordering::Relaxed))
    };
    let mut nodes = remote_nodes(links).into_iter();
    let mut asked = FuturesUnordered::new();
    let mut missing = None;
    loop {
        let next = nodes.next();
        let is_last = next.is_none();
        asked.extend(next.clone().map(&ask));
        let answer = tokio::select! {
            answer = asked.next() => answer,
            () = sleep(TIMEOUT), if !is_last => {
                if let Some(node) = next {
                    node.is_slow.store(true, Ordering::Relaxed);
                }
                continue;
            }
            () = sleep(LAST_TIMEOUT), if missing.is_some() => None,
        };
        match answer {
            Some(Ok(response)) => return Ok(response),
            Some(Err(Without::Refused(error))) => return Err(error),
            Some(Err(Without::Missing(error))) => missing = Some(error),
            Some(Err(Without::Silent)) => {}
            None => return Err(missing.unwrap_or_else(no_answer)),
        }
    }
}

fn failure_of(read: &PublicRead) -> Without {
    match read.status {
        // A proxy answers for a node that is down.
        502 | 504 => {
            tracing::debug!(status = read.status, "reading the ledger elsewhere");
            Without::Silent
        }
        // Another node may be up to date, undamaged, less busy, or less used by this address.
        404 | 429 | 500 | 503 => Without::Missing(error_of(read)),
        _ => Without::Refused(error_of(read)),
    }
}

fn log_silence(error: &LinkError) -> Without {
    tracing::debug!(%error, "reading the ledger elsewhere");
    Without::Silent
}

/// In the order of the policy, but slow ones last.
fn remote_nodes(links: &[Link]) -> Vec<Arc<RemoteNode>> {
    let remote = links.iter().filter_map(|link| match link {
        Link::Remote(node) => Some(node.clone()),
        Link::Embedded(_) | Link::Keyless(_) => None,
    });
    let mut remote: Vec<_> = remote.collect();
    // Other reads change the flags meanwhile, so each is read only once.
    remote.sort_by_cached_key(|node| node.is_slow.load(Ordering::Relaxed));
    remote
}

fn no_answer() -> ApiError {
    let detail = "no storage node answers; the ledger can be read again when one is back";
    ApiError::later(ProblemCode::Busy, 5, detail)
}

fn stream_answer(opened: reqwest::Response) -> Response {
    let headers = opened.headers().clone();
    let pieces = stream::try_unfold(opened, async |mut opened| {
        let piece = opened.chunk().await?;
        Ok::<_, reqwest::Error>(piece.map(|piece| (piece, opened)))
    });
    with_headers(Body::from_stream(pieces), &headers)
}

fn whole_answer(read: PublicRead) -> Response {
    with_headers(Body::from(read.body), &read.headers)
}

fn with_headers(body: Body, headers: &HeaderMap) -> Response {
    let mut response = (StatusCode::OK, body).into_response();
    for name in [CONTENT_TYPE, CONTENT_ENCODING, CACHE_CONTROL, VARY] {
        if let Some(value) = headers.get(&name) {
            response.headers_mut().insert(name, value.clone());
        }
    }
    response
}

fn error_of(read: &PublicRead) -> ApiError {
    if let Ok(problem) = serde_json::from_slice::<Problem>(&read.body) {
        return match problem.retry_after_seconds {
            Some(seconds) => ApiError::later(problem.code, seconds, problem.detail),
            None => ApiError::new(problem.code, problem.detail),
        };
    }
    let detail = format!("the storage node answers with the status {}", read.status);
    ApiError::later(ProblemCode::Busy, 5, detail)
}
