//! Request bodies that are read completely. Their size, time and total memory are limited. Senders
//! that have proved their identity before the body share the larger part of the memory.

use crate::problem::ApiError;
use axum::body::{Body, BodyDataStream, Bytes};
use axum::http::HeaderMap;
use futures_util::StreamExt as _;
use shared::api::problem::ProblemCode;
use shared::crypto::http_auth::{DIGEST_HEADER, parse_digest_header};
use shared::ids::Digest;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

/// Maximum time until the next piece of a body.
const PIECE_TIME: Duration = Duration::from_secs(30);
/// Maximum time for a whole body.
const WHOLE_TIME: Duration = Duration::from_mins(1);
/// The first bytes of each body need no share of the memory: the number of connections limits them.
const FREE_BYTES: usize = 64 * 1024;

/// The SHA-256 of the body as the request states it. With it, a signature over the body can be
/// checked before the body is read. Other kinds of digests are ignored.
pub fn stated_digest(headers: &HeaderMap) -> Option<Digest> {
    let value = headers.get(DIGEST_HEADER)?;
    parse_digest_header(value.to_str().ok()?)
}

/// Checks that a body has the stated hash, if there is one.
pub fn check_digest(stated: Option<Digest>, found: Digest) -> Result<(), ApiError> {
    match stated {
        Some(stated) if stated != found => {
            let detail = format!("the body has SHA-256 {found}, Content-Digest says {stated}");
            Err(ApiError::new(ProblemCode::HashMismatch, detail))
        }
        _ => Ok(()),
    }
}

/// Memory for the bodies of a server, in KiB.
#[derive(Debug)]
pub struct BodyMemory {
    proven: Arc<Semaphore>,
    unproven: Arc<Semaphore>,
}

/// Whether the sender has proved its identity.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Sender {
    /// Proved by a token, or by a signature that was checked.
    Proven,
    /// The signature can only be checked once the body is complete, because clients of the first
    /// release do not state its hash.
    Unproven,
}

/// A complete body. It holds its share of the memory until it is dropped.
#[derive(Debug)]
pub struct WholeBody {
    pub bytes: Vec<u8>,
    memory: Option<OwnedSemaphorePermit>,
}

impl BodyMemory {
    pub fn new(proven_mib: usize, unproven_mib: usize) -> Self {
        let memory = |mib: usize| Arc::new(Semaphore::new(mib * 1024));
        Self {
            proven: memory(proven_mib),
            unproven: memory(unproven_mib),
        }
    }

    /// Reads a whole body of at most `limit` bytes. Fails with `Busy` if no memory is left for it.
    pub async fn read(
        &self,
        body: Body,
        limit: usize,
        sender: Sender,
    ) -> Result<WholeBody, ApiError> {
        let memory = match sender {
            Sender::Proven => &self.proven,
            Sender::Unproven => &self.unproven,
        };
        let reading = tokio::time::timeout(WHOLE_TIME, read_pieces(body, limit, memory));
        reading.await.unwrap_or_else(|_| {
            let detail = "the body took longer than a minute";
            Err(ApiError::new(ProblemCode::InvalidRequest, detail))
        })
    }
}

/// Each piece takes its share of the memory before it is kept, so that only large bodies take much.
async fn read_pieces(
    body: Body,
    limit: usize,
    memory: &Arc<Semaphore>,
) -> Result<WholeBody, ApiError> {
    let mut pieces = body.into_data_stream();
    let mut whole = WholeBody {
        bytes: Vec::new(),
        memory: None,
    };
    while let Some(piece) = next_piece(&mut pieces).await? {
        let before = whole.bytes.len();
        let after = before.saturating_add(piece.len());
        if after > limit {
            return Err(too_large(limit));
        }
        let shares = |bytes: usize| bytes.saturating_sub(FREE_BYTES).div_ceil(1024);
        let more = u32::try_from(shares(after) - shares(before)).unwrap_or(u32::MAX);
        if more > 0 {
            let more = memory.clone().try_acquire_many_owned(more);
            let more = more.map_err(|_| {
                let detail = "too many large requests are being read; try again";
                ApiError::later(ProblemCode::Busy, 2, detail)
            })?;
            match &mut whole.memory {
                Some(memory) => memory.merge(more),
                none => *none = Some(more),
            }
        }
        whole.bytes.extend_from_slice(&piece);
    }
    Ok(whole)
}

impl WholeBody {
    /// Runs `work` on the body. For a large body it runs on a blocking thread.
    pub async fn aside<T: Send + 'static>(
        self,
        work: impl FnOnce(&[u8]) -> T + Send + 'static,
    ) -> Result<(Self, T), ApiError> {
        if self.memory.is_none() {
            let done = work(&self.bytes);
            return Ok((self, done));
        }
        let working = tokio::task::spawn_blocking(move || {
            let done = work(&self.bytes);
            (self, done)
        });
        working.await.map_err(ApiError::internal)
    }
}

/// The next piece of a body; `None` at its end. Fails if the body breaks off or stalls.
pub async fn next_piece(pieces: &mut BodyDataStream) -> Result<Option<Bytes>, ApiError> {
    let broken = |detail: String| ApiError::new(ProblemCode::InvalidRequest, detail);
    match tokio::time::timeout(PIECE_TIME, pieces.next()).await {
        Ok(Some(Ok(piece))) => Ok(Some(piece)),
        Ok(None) => Ok(None),
        Ok(Some(Err(error))) => Err(broken(format!("the body broke off: {error}"))),
        Err(_) => Err(broken("the body stalled for 30 seconds".into())),
    }
}

/// The error for a body of more than `limit` bytes.
fn too_large(limit: usize) -> ApiError {
    let detail = format!("the body of this route is at most {limit} bytes");
    ApiError::new(ProblemCode::BodyTooLarge, detail)
}

#[cfg(test)]
mod tests {
    use super::*;

    const MIB: usize = 1 << 20;

    async fn read(memory: &BodyMemory, len: usize, sender: Sender) -> Result<WholeBody, ApiError> {
        memory.read(Body::from(vec![0; len]), 4 * MIB, sender).await
    }

    fn code(refused: Result<WholeBody, ApiError>) -> ProblemCode {
        match refused {
            Err(ApiError::Refused(refusal)) => refusal.code,
            other => panic!("a refusal, not {other:?}"),
        }
    }

    #[tokio::test]
    async fn who_is_not_proven_takes_nothing_from_those_who_are() {
        let memory = BodyMemory::new(3, 1);
        let held = read(&memory, MIB, Sender::Unproven).await.unwrap();
        let refused = read(&memory, MIB, Sender::Unproven).await;
        assert_eq!(code(refused), ProblemCode::Busy);
        let small = read(&memory, FREE_BYTES, Sender::Unproven).await;
        assert_eq!(small.unwrap().bytes.len(), FREE_BYTES);
        let proven = read(&memory, 3 * MIB, Sender::Proven).await.unwrap();
        let refused = read(&memory, MIB, Sender::Proven).await;
        assert_eq!(code(refused), ProblemCode::Busy);
        drop((held, proven));
        assert!(read(&memory, MIB, Sender::Unproven).await.is_ok());
        assert!(read(&memory, 3 * MIB, Sender::Proven).await.is_ok());
    }

    #[tokio::test]
    async fn a_body_over_the_limit_is_refused() {
        let refused = read(&BodyMemory::new(9, 9), 4 * MIB + 1, Sender::Proven).await;
        assert_eq!(code(refused), ProblemCode::BodyTooLarge);
    }
}
