//! Forwards reads to remote storage nodes. The first node that has the answer gives it.
//!
//! A node that was away lacks records that exist. So a record counts as missing only if so many
//! nodes say so that every quorum has one of them. Otherwise the reader is told to ask again.

use super::super::asking::Asking;
use super::super::error::LinkError;
use super::super::link::Link;
use super::super::remote::{FormHeader, PublicRead, RemoteNode};
use axum::body::Body;
use axum::http::header::{CACHE_CONTROL, CONTENT_ENCODING, CONTENT_TYPE, VARY};
use axum::http::{HeaderMap, StatusCode, Uri};
use axum::response::{IntoResponse as _, Response};
use futures_util::stream;
use server::problem::ApiError;
use shared::api::problem::{Problem, ProblemCode};
use std::sync::Arc;

/// Why a storage node gives no answer.
enum Without {
    /// It does not have the record. Another node may have it.
    Missing(ApiError),
    /// It cannot read the record, or is busy.
    Failed(ApiError),
    /// It does not answer.
    Silent,
    /// The request is refused, as every other node would refuse it.
    Refused(ApiError),
}

/// The remote nodes among `links` are asked.
#[derive(Debug)]
pub(super) struct Elsewhere {
    pub(super) links: Arc<[Link]>,
    /// So many nodes have a member of every quorum among them.
    pub(super) conclusive: usize,
}

/// Returns the first answer that one of these nodes has.
pub(super) async fn get(
    nodes: &Elsewhere,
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
    ask_in_turn(nodes, |node| ask(node, target.to_owned(), form.cloned())).await
}

/// Like [`get`], for long answers, which are forwarded as they arrive.
pub(super) async fn stream(nodes: &Elsewhere, target: &str) -> Result<Response, ApiError> {
    let ask = async |node: Arc<RemoteNode>, target: String| match node.open_public(&target).await {
        Ok(response) if response.status() == StatusCode::OK => Ok(stream_answer(response)),
        Ok(response) => Err(match node.read_opened(response).await {
            Ok(read) => failure_of(&read),
            Err(error) => log_silence(&error),
        }),
        Err(error) => Err(log_silence(&error)),
    };
    ask_in_turn(nodes, |node| ask(node, target.to_owned())).await
}

/// Asks one node after the other until one has the answer.
async fn ask_in_turn<F: Future<Output = Result<Response, Without>> + Send>(
    nodes: &Elsewhere,
    ask: impl Fn(Arc<RemoteNode>) -> F + Sync,
) -> Result<Response, ApiError> {
    let ask = &ask;
    let remote = nodes
        .links
        .iter()
        .filter(|link| matches!(link, Link::Remote(_)));
    let remote: Vec<&Link> = remote.collect();
    let mut asking = Asking::in_turn(remote, |link| async move {
        Ok(match link {
            Link::Remote(node) => ask(node.clone()).await,
            Link::Embedded(_) | Link::Keyless(_) => Err(Without::Silent),
        })
    });

    let mut missing = Vec::new();
    let mut failed = None;
    while let Some((_, answer)) = asking.next().await {
        match answer.unwrap_or_else(|error| Err(log_silence(&error))) {
            Ok(response) => return Ok(response),
            Err(Without::Refused(error)) => return Err(error),
            Err(Without::Missing(error)) => missing.push(error),
            Err(Without::Failed(error)) => failed = Some(error),
            Err(Without::Silent) => {}
        }
    }

    let is_conclusive = missing.len() >= nodes.conclusive;
    Err(match (missing.pop(), failed) {
        (Some(missing), _) if is_conclusive => missing,
        (Some(_), _) => too_few_answers(),
        (None, Some(failed)) => failed,
        (None, None) => no_answer(),
    })
}

fn failure_of(read: &PublicRead) -> Without {
    match read.status {
        // A proxy answers for a node that is down.
        502 | 504 => {
            tracing::debug!(status = read.status, "reading the ledger elsewhere");
            Without::Silent
        }
        404 => Without::Missing(error_of(read)),
        // Another node may be undamaged, less busy, or less used by this address.
        429 | 500 | 503 => Without::Failed(error_of(read)),
        _ => Without::Refused(error_of(read)),
    }
}

fn log_silence(error: &LinkError) -> Without {
    tracing::debug!(%error, "reading the ledger elsewhere");
    Without::Silent
}

fn no_answer() -> ApiError {
    let detail = "no storage node answers; the ledger can be read again when one is back";
    ApiError::later(ProblemCode::Busy, 5, detail)
}

fn too_few_answers() -> ApiError {
    let detail = "too few storage nodes answer, and those that do lack this part of the ledger; it can be read again when another one is back";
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
