//! Answers with the bytes of a blob, or with one range of them (RFC 9110, section 14).

use crate::blob_store::Piece;
use crate::problem::code_name;
use axum::body::Body;
use axum::http::header::{
    ACCEPT_RANGES, CONTENT_LENGTH, CONTENT_RANGE, CONTENT_TYPE, ETAG, IF_RANGE, RANGE,
};
use axum::http::{HeaderMap, Method, StatusCode};
use axum::response::{IntoResponse as _, Response};
use bytes::Bytes;
use futures_util::{StreamExt as _, stream};
use http_range_header::parse_range_header;
use shared::api::problem::{MEDIA_TYPE, Problem, ProblemCode};
use shared::ids::Digest;
use std::ops::Range;

/// What a request asks for of a blob.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Download {
    sha256: Digest,
    len: u64,
    status: StatusCode,
    /// The bytes that the answer describes.
    range: Range<u64>,
    has_body: bool,
}

impl Download {
    /// Several ranges, and one that cannot be read, get the whole blob, as the RFC allows.
    pub fn new(method: &Method, headers: &HeaderMap, sha256: Digest, len: u64) -> Self {
        let text = |name| headers.get(name).and_then(|value| value.to_str().ok());
        let is_same = text(IF_RANGE).is_none_or(|tag| tag == format!("\"{sha256}\""));
        let asked = text(RANGE).filter(|_| is_same && method == Method::GET);
        let asked = asked.and_then(|asked| parse_range_header(asked).ok());
        let asked = asked.filter(|asked| asked.len() == 1 && len > 0);
        let (status, range) = match asked.map(|asked| asked.validate(len)) {
            None => (StatusCode::OK, 0..len),
            Some(ranges) => match ranges.ok().and_then(|mut ranges| ranges.pop()) {
                Some(range) => (StatusCode::PARTIAL_CONTENT, *range.start()..range.end() + 1),
                None => (StatusCode::RANGE_NOT_SATISFIABLE, 0..0),
            },
        };
        Self {
            sha256,
            len,
            status,
            range,
            has_body: method != Method::HEAD,
        }
    }

    /// Length of the answer's body.
    pub const fn bytes(&self) -> u64 {
        if self.has_body {
            self.range.end - self.range.start
        } else {
            0
        }
    }

    /// The answer. `piece_at` gets the bytes that are still to be sent, and reads the piece in
    /// which they begin.
    pub async fn answer<F, E>(
        self,
        piece_at: impl Fn(Range<u64>) -> F + Send + 'static,
    ) -> Result<Response, E>
    where
        F: Future<Output = Result<Piece, E>> + Send + 'static,
        E: std::error::Error + Send + Sync + 'static,
    {
        let Range { start, end } = self.range;
        let sent = start..start + self.bytes();
        let headers = [
            (CONTENT_LENGTH, (end - start).to_string()),
            (ACCEPT_RANGES, "bytes".to_owned()),
            (ETAG, format!("\"{}\"", self.sha256)),
        ];
        let content_range = match self.status {
            StatusCode::OK => None,
            StatusCode::PARTIAL_CONTENT => Some(format!("bytes {start}-{}/{}", end - 1, self.len)),
            _ => return Ok(beyond_the_end(self.len)),
        };
        let content_range = content_range.map(|range| [(CONTENT_RANGE, range)]);
        let body = body(sent, piece_at).await?;
        Ok((self.status, headers, content_range, body).into_response())
    }
}

/// The answer to a range that a blob of this length does not have.
fn beyond_the_end(len: u64) -> Response {
    let code = ProblemCode::RangeNotSatisfiable;
    let problem = Problem {
        r#type: format!("/docs/problems#{}", code_name(code)),
        ..Problem::new(code, format!("the blob has {len} bytes"))
    };
    let headers = [
        (CONTENT_TYPE, MEDIA_TYPE.to_owned()),
        (CONTENT_RANGE, format!("bytes */{len}")),
    ];
    (
        StatusCode::RANGE_NOT_SATISFIABLE,
        headers,
        axum::Json(problem),
    )
        .into_response()
}

/// A body with these bytes of a blob. The first piece is read at once, so that a failing store
/// gives an error instead of an answer that breaks off.
pub async fn body<F, E>(
    range: Range<u64>,
    piece_at: impl Fn(Range<u64>) -> F + Send + 'static,
) -> Result<Body, E>
where
    F: Future<Output = Result<Piece, E>> + Send + 'static,
    E: std::error::Error + Send + Sync + 'static,
{
    let mut pieces = Box::pin(pieces(range, piece_at).fuse());
    let first = pieces.next().await.transpose()?;
    Ok(Body::from_stream(stream::iter(first.map(Ok)).chain(pieces)))
}

/// These bytes of a blob, one piece at a time.
pub fn pieces<F, E>(
    range: Range<u64>,
    piece_at: impl Fn(Range<u64>) -> F,
) -> impl futures_util::Stream<Item = Result<Bytes, E>>
where
    F: Future<Output = Result<Piece, E>>,
{
    stream::try_unfold(range, move |Range { start: at, end }| {
        let reading = (at < end).then(|| piece_at(at..end));
        async move {
            let Some(reading) = reading else {
                return Ok(None);
            };
            let Piece { start, bytes } = reading.await?;
            let place = |offset: u64| {
                let place = usize::try_from(offset.saturating_sub(start));
                place.unwrap_or(usize::MAX).min(bytes.len())
            };
            let bytes = bytes.slice(place(at)..place(end));
            let rest = at + bytes.len() as u64..end;
            // A row of a damaged database may be shorter than its blob.
            Ok((!bytes.is_empty()).then_some((bytes, rest)))
        }
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const BLOB: &[u8] = b"0123456789";

    /// Status, `Content-Range` and body of the answer. The blob has pieces of four bytes.
    async fn get(headers: &[(&'static str, &str)]) -> (u16, String, String) {
        let headers = headers.iter().map(|(name, value)| {
            let name: axum::http::HeaderName = name.parse().unwrap();
            (name, value.parse().unwrap())
        });
        let download = Download::new(&Method::GET, &headers.collect(), Digest::of(BLOB), 10);
        let answer = download.answer(async |rest: Range<u64>| {
            let offset = rest.start;
            let bytes = BLOB.chunks(4).nth(usize::try_from(offset / 4).unwrap());
            let (start, bytes) = (offset / 4 * 4, bytes.unwrap().into());
            Ok::<_, std::io::Error>(Piece { start, bytes })
        });
        let (head, body) = answer.await.unwrap().into_parts();
        let body = axum::body::to_bytes(body, 1000).await.unwrap();
        if head.status.is_success() {
            assert_eq!(head.headers[CONTENT_LENGTH], body.len().to_string());
        }
        let range = head.headers.get(CONTENT_RANGE);
        let range = range.map_or("", |range| range.to_str().unwrap()).to_owned();
        let body = String::from_utf8(body.to_vec()).unwrap();
        (head.status.as_u16(), range, body)
    }

    #[tokio::test]
    async fn a_range_is_cut_from_the_pieces_that_have_it() {
        for (asked, status, range, body) in [
            ("bytes=3-8", 206, "bytes 3-8/10", "345678"),
            ("bytes=4-", 206, "bytes 4-9/10", "456789"),
            ("bytes=-3", 206, "bytes 7-9/10", "789"),
            ("bytes=-11", 206, "bytes 0-9/10", "0123456789"),
            ("bytes=9-99", 206, "bytes 9-9/10", "9"),
            ("bytes=0-1,4-5", 200, "", "0123456789"),
            ("lines=1-2", 200, "", "0123456789"),
        ] {
            let expected = (status, range.to_owned(), body.to_owned());
            assert_eq!(get(&[("range", asked)]).await, expected, "{asked}");
        }
        let (status, range, _) = get(&[("range", "bytes=10-")]).await;
        assert_eq!((status, range.as_str()), (416, "bytes */10"));
        let (range, same) = (("range", "bytes=1-1"), format!("\"{}\"", Digest::of(BLOB)));
        assert_eq!(get(&[range, ("if-range", &same)]).await.2, "1");
        assert_eq!(get(&[range, ("if-range", "\"other\"")]).await.0, 200);
    }
}
