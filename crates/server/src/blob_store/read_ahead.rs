//! Reads consecutive pieces of an object with one request. A request for each piece would cost a
//! round trip to the bucket, and often money.

use bytes::{Bytes, BytesMut};
use futures_util::TryStreamExt as _;
use futures_util::stream::BoxStream;
use object_store::path::Path as Key;
use object_store::{GetOptions, ObjectStore, Result};
use std::fmt;
use std::ops::Range;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

/// How long the next piece of an open answer may take. Then it is requested again.
const STALLED: Duration = Duration::from_secs(5);

/// The open request of one download. It ends when all clones are dropped.
#[derive(Clone, Default)]
pub struct ReadAhead(Arc<Mutex<Option<Answer>>>);

struct Answer {
    key: Key,
    /// Offset in the object of the first byte in `buffer`.
    at: u64,
    buffer: BytesMut,
    body: BoxStream<'static, Result<Bytes>>,
}

impl ReadAhead {
    /// Reads a piece. The caller is going to ask for the following ones, up to the offset `until`.
    pub(super) async fn read(
        &self,
        objects: &dyn ObjectStore,
        key: &Key,
        piece: Range<u64>,
        until: u64,
    ) -> Result<Bytes> {
        let len = usize::try_from(piece.end.saturating_sub(piece.start)).unwrap_or(usize::MAX);
        let open = self.lock().take();
        // The store may have closed the connection while a slow client kept it waiting.
        if let Some(mut answer) = open.filter(|open| open.key == *key && open.at == piece.start)
            && let Ok(Ok(bytes)) = tokio::time::timeout(STALLED, answer.next(len)).await
            && bytes.len() == len
        {
            *self.lock() = Some(answer);
            return Ok(bytes);
        }
        let options = GetOptions::new().with_range(Some(piece.start..until));
        let mut answer = Answer {
            key: key.clone(),
            at: piece.start,
            buffer: BytesMut::new(),
            body: objects.get_opts(key, options).await?.into_stream(),
        };
        let bytes = answer.next(len).await?;
        *self.lock() = (bytes.len() == len).then_some(answer);
        Ok(bytes)
    }

    /// Ignores poisoning: each change is one call.
    fn lock(&self) -> MutexGuard<'_, Option<Answer>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Answer {
    /// The next `len` bytes, or fewer if the answer ends before.
    async fn next(&mut self, len: usize) -> Result<Bytes> {
        while self.buffer.len() < len
            && let Some(more) = self.body.try_next().await?
        {
            self.buffer.extend_from_slice(&more);
        }
        let bytes = self.buffer.split_to(len.min(self.buffer.len()));
        self.at += bytes.len() as u64;
        Ok(bytes.freeze())
    }
}

impl fmt::Debug for ReadAhead {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("ReadAhead").finish_non_exhaustive()
    }
}
