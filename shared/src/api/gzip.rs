//! Decodes downloads that came with `Content-Encoding: gzip`. Browsers do that themselves.

use flate2::write::GzDecoder;
use std::io::Write as _;

/// Name of the content coding.
pub const CODING: &str = "gzip";
/// Header of a compressed answer that has the length of its content, for showing progress.
pub const LENGTH_HEADER: &str = "manyhands-length";

#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum GzipError {
    #[error("the compressed answer is damaged")]
    Damaged,
    #[error("the compressed answer expands to more than {0} bytes")]
    TooLong(u64),
}

/// Longest body that is read for content of `len` bytes. Compression makes random bytes a little
/// longer.
pub const fn max_encoded_len(len: u64) -> u64 {
    len.saturating_add(len / 64).saturating_add(1024)
}

/// Decodes a body. Stops as soon as the content is longer than `max` bytes.
pub fn decode(body: &[u8], max: u64) -> Result<Vec<u8>, GzipError> {
    let mut decoder = Decoder::new(max);
    decoder.push(body)?;
    decoder.finish()
}

/// Decodes a body while it arrives.
#[derive(Debug)]
pub struct Decoder {
    inner: GzDecoder<Vec<u8>>,
    max: u64,
}

impl Decoder {
    /// A decoder for at most `max` bytes of content.
    pub fn new(max: u64) -> Self {
        Self {
            inner: GzDecoder::new(Vec::new()),
            max,
        }
    }

    /// Decodes the next piece. Returns the length of the content so far.
    pub fn push(&mut self, mut piece: &[u8]) -> Result<u64, GzipError> {
        loop {
            let len = self.inner.get_ref().len() as u64;
            if len > self.max {
                return Err(GzipError::TooLong(self.max));
            }
            if piece.is_empty() {
                return Ok(len);
            }
            // One write stops when its buffer of 32 KiB is full (flate2, `zio.rs`).
            let used = self.inner.write(piece).ok().filter(|used| *used > 0);
            piece = used
                .and_then(|used| piece.get(used..))
                .ok_or(GzipError::Damaged)?;
        }
    }

    pub fn finish(self) -> Result<Vec<u8>, GzipError> {
        let content = self.inner.finish().map_err(|_| GzipError::Damaged)?;
        if content.len() as u64 > self.max {
            return Err(GzipError::TooLong(self.max));
        }
        Ok(content)
    }
}

/// Compresses a body, for the tests of clients.
#[cfg(any(test, feature = "fixture"))]
pub fn encode(content: &[u8]) -> Vec<u8> {
    let mut encoder = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
    encoder
        .write_all(content)
        .expect("a vector takes any bytes");
    encoder.finish().expect("a vector takes any bytes")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_body_may_arrive_in_pieces_of_any_length() {
        let content: Vec<u8> = (0..251).cycle().take(300_000).collect();
        let body = encode(&content);
        for len in [1, 7, 1_000, body.len() - 8] {
            let mut decoder = Decoder::new(300_000);
            let so_far = body.chunks(len).map(|piece| decoder.push(piece).unwrap());
            assert!(so_far.max() > Some(200_000));
            assert!(decoder.finish().unwrap() == content, "{len}");
        }
    }

    #[test]
    fn decoding_stops_at_the_limit_and_notices_a_missing_end() {
        let content = vec![7; 100_000];
        let mut body = encode(&content);
        assert_eq!(decode(&body, 100_000), Ok(content));
        assert_eq!(decode(&body, 99_999), Err(GzipError::TooLong(99_999)));
        body.pop();
        assert_eq!(decode(&body, 100_000), Err(GzipError::Damaged));
        // It never gets as far as the damage.
        assert_eq!(decode(&body, 10), Err(GzipError::TooLong(10)));
    }
}
