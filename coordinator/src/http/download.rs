//! Sends a blob that the caller may read. For a follower, the leader only says which blob that is,
//! and the follower sends the bytes.

mod compressed;

use super::ApiError;
use crate::store::{BlobInfo, Store};
use axum::body::Body;
use axum::http::header::{CACHE_CONTROL, CONTENT_ENCODING, ETAG, RANGE, VARY};
use axum::http::request::Parts;
use axum::http::{HeaderMap, HeaderName, HeaderValue, Method, StatusCode};
use axum::response::{IntoResponse as _, Response};
use compressed::CompressedBlobs;
use futures_util::TryStreamExt as _;
use server::content_coding::accepts;
use server::download::Download;
use server::prometheus::Text;
use shared::api::gzip;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

/// Header with which a follower offers to send the bytes. It needs no proof: it only gets less.
pub(super) const OFFER: HeaderName = HeaderName::from_static("manyhands-follower");
/// Header of the leader's answer to that: hash, length and `Cache-Control`, with spaces between.
const BLOB: HeaderName = HeaderName::from_static("manyhands-blob");

/// Sends blobs and modules, and counts their bytes.
#[derive(Debug, Default)]
pub(super) struct Downloads {
    bytes: Arc<AtomicU64>,
    compressed: Arc<CompressedBlobs>,
}

/// Content codings in which a blob is offered.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Codings {
    Plain,
    /// For modules and files of jobs, which many volunteers download.
    PlainOrGzip,
}

impl Codings {
    /// Those of a blob that is no module. Inputs and outputs have too few readers to be compressed.
    pub(super) async fn of_blob(store: &Store, blob: BlobInfo) -> Result<Self, ApiError> {
        if blob.len >= compressed::MIN_BYTES && store.blob_is_common(blob.sha256).await? {
            return Ok(Self::PlainOrGzip);
        }
        Ok(Self::Plain)
    }

    /// Those that the leader's answer to a follower names.
    pub(super) fn of_leader(headers: &HeaderMap) -> Self {
        let mut varies = headers.get_all(VARY).iter();
        if varies.any(|name| name == "accept-encoding") {
            return Self::PlainOrGzip;
        }
        Self::Plain
    }

    /// The header that tells caches and followers about them.
    pub(super) fn vary(self) -> Option<[(HeaderName, &'static str); 1]> {
        (self == Self::PlainOrGzip).then_some([(VARY, "accept-encoding")])
    }
}

impl Downloads {
    /// The leader's answer. The caller adds the headers that say what the bytes are.
    pub(super) async fn answer(
        &self,
        store: &Store,
        request: &Parts,
        blob: BlobInfo,
        caching: &str,
        codings: Codings,
    ) -> Result<Response, ApiError> {
        // Only the leader can repair a blob.
        let blobs = store.blob_store();
        let is_suspect = blobs.is_some_and(|blobs| blobs.is_suspect(blob.sha256));
        if request.headers.contains_key(OFFER) && !is_suspect {
            let named = format!("{} {} {caching}", blob.sha256, blob.len);
            // No cache on the way may keep this in place of the bytes.
            let headers = [(BLOB, named), (CACHE_CONTROL, "no-store".to_owned())];
            return Ok((StatusCode::NO_CONTENT, codings.vary(), headers).into_response());
        }
        self.send(store, request, blob, caching, codings).await
    }

    pub(super) async fn send(
        &self,
        store: &Store,
        request: &Parts,
        blob: BlobInfo,
        caching: &str,
        codings: Codings,
    ) -> Result<Response, ApiError> {
        // Ranges and the length of a HEAD request are always those of the plain bytes.
        let takes_gzip = codings == Codings::PlainOrGzip
            && blob.len >= compressed::MIN_BYTES
            && request.method == Method::GET
            && !request.headers.contains_key(RANGE)
            && accepts(&request.headers, gzip::CODING);
        let mut answer = if takes_gzip && let Some(answer) = self.in_gzip(store, blob).await? {
            answer
        } else {
            let download = Download::new(&request.method, &request.headers, blob.sha256, blob.len);
            let bytes = download.bytes();
            let answer = download.answer(store.blob_pieces(blob.sha256)).await?;
            self.bytes.fetch_add(bytes, Ordering::Relaxed);
            answer
        };
        if answer.status().is_success() {
            let caching = HeaderValue::from_str(caching).map_err(ApiError::internal)?;
            answer.headers_mut().insert(CACHE_CONTROL, caching);
        }
        Ok((codings.vary(), answer).into_response())
    }

    async fn in_gzip(&self, store: &Store, blob: BlobInfo) -> Result<Option<Response>, ApiError> {
        let Some(body) = self.compressed.body(store, blob).await? else {
            return Ok(None);
        };
        let sent = Arc::clone(&self.bytes);
        let body = body.inspect_ok(move |bytes| {
            sent.fetch_add(bytes.len() as u64, Ordering::Relaxed);
        });
        let headers = [
            (CONTENT_ENCODING, gzip::CODING.to_owned()),
            (
                HeaderName::from_static(gzip::LENGTH_HEADER),
                blob.len.to_string(),
            ),
            // A strong tag would promise the plain bytes (RFC 9110, section 8.8.3.3).
            (ETAG, format!("W/\"{}\"", blob.sha256)),
        ];
        Ok(Some((headers, Body::from_stream(body)).into_response()))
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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::store::fixture::TestStore;
    use axum::http::Request;
    use shared::ledger::fixture::BEGAN;

    const GZIP: (&str, &str) = ("accept-encoding", "gzip, br");

    #[tokio::test]
    async fn only_whole_modules_and_files_are_compressed_and_only_for_clients_that_ask() {
        let (test, downloads) = (TestStore::new().await, Downloads::default());
        let plain = vec![7; 100_000];
        let blob = test.store.blob_put(&plain, BEGAN).await.unwrap();
        let get = async |headers: &[(&str, &str)], codings: Codings| {
            let mut request = Request::builder();
            for (name, value) in headers {
                request = request.header(*name, *value);
            }
            let (request, ()) = request.body(()).unwrap().into_parts();
            let answer = downloads.answer(&test.store, &request, blob, "private", codings);
            let (head, body) = answer.await.unwrap().into_parts();
            assert_eq!(Codings::of_leader(&head.headers), codings);
            let body = axum::body::to_bytes(body, 1 << 20).await.unwrap();
            (head.headers.contains_key(CONTENT_ENCODING), body.to_vec())
        };
        let (is_encoded, body) = get(&[GZIP], Codings::PlainOrGzip).await;
        assert!(is_encoded && gzip::decode(&body, 100_000).unwrap() == plain);
        assert_eq!(downloads.bytes.load(Ordering::Relaxed), body.len() as u64);
        let of_no_job = Codings::of_blob(&test.store, blob).await.unwrap();
        let (range, follower) = (("range", "bytes=5-6"), ("manyhands-follower", "1"));
        for (headers, codings, len) in [
            (vec![], Codings::PlainOrGzip, 100_000),
            (vec![GZIP], of_no_job, 100_000),
            (vec![GZIP, range], Codings::PlainOrGzip, 2),
            (vec![GZIP, follower], Codings::PlainOrGzip, 0),
        ] {
            assert!(
                get(&headers, codings).await == (false, vec![7; len]),
                "{headers:?}"
            );
        }
    }
}
