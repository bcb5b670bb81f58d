//! Sends a blob that the caller may read. For a follower, the leader only says which blob that is,
//! and the follower sends the bytes.

use super::ApiError;
use crate::store::{BlobInfo, Store};
use axum::http::header::CACHE_CONTROL;
use axum::http::request::Parts;
use axum::http::{HeaderMap, HeaderName, HeaderValue, StatusCode};
use axum::response::{IntoResponse as _, Response};
use server::download::Download;
use server::prometheus::Text;
use std::sync::atomic::{AtomicU64, Ordering};

/// Header with which a follower offers to send the bytes. It needs no proof: it only gets less.
pub(super) const OFFER: HeaderName = HeaderName::from_static("manyhands-follower");
/// Header of the leader's answer to that: hash, length and `Cache-Control`, with spaces between.
const BLOB: HeaderName = HeaderName::from_static("manyhands-blob");

/// Counts the bytes of blobs and modules that this process sends.
#[derive(Debug, Default)]
pub(super) struct Downloads {
    bytes: AtomicU64,
}

impl Downloads {
    /// The leader's answer. The caller adds the headers that say what the bytes are.
    pub(super) async fn answer(
        &self,
        store: &Store,
        request: &Parts,
        blob: BlobInfo,
        caching: &str,
    ) -> Result<Response, ApiError> {
        // Only the leader can repair a blob.
        let blobs = store.blob_store();
        let is_suspect = blobs.is_some_and(|blobs| blobs.is_suspect(blob.sha256));
        if request.headers.contains_key(OFFER) && !is_suspect {
            let named = format!("{} {} {caching}", blob.sha256, blob.len);
            // No cache on the way may keep this in place of the bytes.
            let headers = [(BLOB, named), (CACHE_CONTROL, "no-store".to_owned())];
            return Ok((StatusCode::NO_CONTENT, headers).into_response());
        }
        self.send(store, request, blob, caching).await
    }

    pub(super) async fn send(
        &self,
        store: &Store,
        request: &Parts,
        blob: BlobInfo,
        caching: &str,
    ) -> Result<Response, ApiError> {
        let download = Download::new(&request.method, &request.headers, blob.sha256, blob.len);
        let bytes = download.bytes();
        let mut answer = download.answer(store.blob_pieces(blob.sha256)).await?;
        self.bytes.fetch_add(bytes, Ordering::Relaxed);
        if answer.status().is_success() {
            let caching = HeaderValue::from_str(caching).map_err(ApiError::internal)?;
            answer.headers_mut().insert(CACHE_CONTROL, caching);
        }
        Ok(answer)
    }

    pub(super) fn write_metrics(&self, text: &mut Text) {
        let name = "manyhands_blob_sent_bytes_total";
        let help = "Bytes of the blobs and modules that this process has begun to send.";
        text.family(name, "counter", help);
        text.sample(name, "", self.bytes.load(Ordering::Relaxed));
    }
}

/// Takes the blob that the leader names out of the headers of its answer, with its `Cache-Control`.
pub(super) fn take_named(headers: &mut HeaderMap) -> Option<(BlobInfo, String)> {
    let named = headers.remove(BLOB)?;
    let mut words = named.to_str().ok()?.splitn(3, ' ');
    let (sha256, len) = (words.next()?.parse().ok()?, words.next()?.parse().ok()?);
    Some((BlobInfo { sha256, len }, words.next()?.to_owned()))
}
