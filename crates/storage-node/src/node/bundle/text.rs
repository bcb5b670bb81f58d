//! Text of a proof bundle, made record by record.

use super::hashes::Hashes;
use crate::error::{Result, StorageError};
use crate::node::log::{Log, damaged};
use bytes::Bytes;
use futures_util::stream::{self, Stream, StreamExt as _};
use server::slots::Slot;
use shared::ledger::bundle::Record;
use std::fmt::Write as _;
use std::net::IpAddr;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::mpsc;
use tokio::time::Instant;

/// Records in one piece: about 2 KiB of text each, and a few microseconds of hashing.
const PIECE: usize = 64;
/// Slowest average rate of a reader, bytes per second. Every line in use is faster.
const SLOWEST: u32 = 64 * 1024;

/// A bundle whose text is made while it is read.
#[derive(Debug)]
pub struct BundleText {
    log: Arc<Log>,
    size: u64,
    /// Text before the records. `None` after it was returned.
    opening: Option<String>,
    indexes: std::vec::IntoIter<u64>,
    hashes: Hashes,
    /// The block that was read last: the next record is often in it too.
    block: Option<OpenBlock>,
    _slot: Slot<IpAddr>,
}

#[derive(Debug)]
struct OpenBlock {
    first_index: u64,
    entries: Vec<Vec<u8>>,
}

impl OpenBlock {
    fn entry(&self, index: u64) -> Option<&Vec<u8>> {
        let at = usize::try_from(index.checked_sub(self.first_index)?).ok()?;
        self.entries.get(at)
    }
}

impl BundleText {
    pub(super) fn new(
        log: Arc<Log>,
        size: u64,
        opening: String,
        indexes: Vec<u64>,
        hashes: Hashes,
        slot: Slot<IpAddr>,
    ) -> Self {
        Self {
            log,
            size,
            opening: Some(opening),
            indexes: indexes.into_iter(),
            hashes,
            block: None,
            _slot: slot,
        }
    }

    /// The pieces of the text in order. `max_pause` is that of [`paced`].
    pub fn into_pieces(
        self,
        max_pause: Duration,
    ) -> impl Stream<Item = Result<Bytes>> + Send + use<> {
        let pieces = stream::try_unfold(self, |mut text| async move {
            let piece = text.next().await?;
            Ok(piece.map(|piece| (piece, text)))
        });
        paced(pieces, max_pause)
    }

    async fn next(&mut self) -> Result<Option<Bytes>> {
        if let Some(opening) = self.opening.take() {
            return Ok(Some(opening.into()));
        }
        let mut piece = String::new();
        for _ in 0..PIECE {
            let Some(index) = self.indexes.next() else {
                break;
            };
            let record = self.record(index).await?;
            // Writing to a String does not fail.
            let _ = write!(piece, "{record}");
        }
        Ok(Some(Bytes::from(piece)).filter(|piece| !piece.is_empty()))
    }

    async fn record(&mut self, index: u64) -> Result<Record> {
        let open = self.block.as_ref().and_then(|block| block.entry(index));
        let entry = if let Some(entry) = open {
            entry.clone()
        } else {
            let row = self.log.block_with(index).await?;
            let block = OpenBlock {
                first_index: row.first_index,
                entries: self.log.db.entries(row.height).await?,
            };
            let entry = block.entry(index).cloned();
            self.block = Some(block);
            entry.ok_or_else(|| damaged(index))?
        };
        self.hashes.prove(&self.log, index, entry, self.size).await
    }
}

/// Forwards pieces to a reader. An error ends them in the middle. So does a reader that is slower
/// than [`SLOWEST`], apart from pauses of `max_pause` in total, as others wait for its slot.
fn paced(
    pieces: impl Stream<Item = Result<Bytes>> + Send + 'static,
    max_pause: Duration,
) -> impl Stream<Item = Result<Bytes>> + Send {
    let (sender, receiver) = mpsc::channel(1);
    tokio::spawn(async move {
        let mut pieces = pin!(pieces);
        let mut left = max_pause;
        loop {
            let piece = pieces.next().await.transpose();
            let text = piece.as_ref().ok().and_then(Option::as_ref);
            let (is_last, len) = (text.is_none(), text.map_or(0, Bytes::len));
            let earned = u32::try_from(len).unwrap_or(u32::MAX);
            left += Duration::from_secs(1) * earned / SLOWEST;
            // Count the time that the reader needs, but not the time to make the text.
            let began = Instant::now();
            let sent = sender.send_timeout(piece, left).await;
            if is_last || sent.is_err() {
                return;
            }
            left = left.saturating_sub(began.elapsed());
        }
    });
    stream::unfold(Some(receiver), async |receiver| {
        let mut receiver = receiver?;
        match receiver.recv().await {
            Some(Ok(Some(piece))) => Some((Ok(piece), Some(receiver))),
            Some(Ok(None)) => None,
            Some(Err(error)) => Some((Err(error), None)),
            None => Some((
                Err(StorageError::Later("the bundle was read too slowly")),
                None,
            )),
        }
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures_util::TryStreamExt as _;
    use tokio::time::MissedTickBehavior;

    const PIECES: usize = 50;

    /// Each piece allows its reader a sixteenth of a second.
    fn pieces(made: Arc<()>) -> impl Stream<Item = Result<Bytes>> + Send {
        let piece = move |_| {
            let _ = &made;
            Ok(Bytes::from_static(&[0; 4096]))
        };
        stream::iter(0..PIECES).map(piece)
    }

    #[tokio::test(start_paused = true)]
    async fn a_reader_who_takes_what_is_there_gets_all_of_it() {
        let read = paced(pieces(Arc::default()), Duration::ZERO);
        let read: Vec<Bytes> = read.try_collect().await.unwrap();
        assert_eq!(read.len(), PIECES);
    }

    #[tokio::test(start_paused = true)]
    async fn a_reader_who_stops_loses_the_place_and_is_told_why() {
        let made = Arc::new(());
        let mut read = Box::pin(paced(pieces(made.clone()), Duration::ZERO));
        assert!(read.next().await.unwrap().is_ok());
        tokio::time::sleep(Duration::from_secs(1)).await;
        assert_eq!(Arc::strong_count(&made), 1, "the slot is still held");
        let error = read.try_collect::<Vec<_>>().await.unwrap_err();
        assert!(error.to_string().contains("too slowly"), "{error}");
    }

    #[tokio::test(start_paused = true)]
    async fn the_pauses_of_a_reader_add_up() {
        let pieces = stream::repeat_with(|| Ok(Bytes::from_static(b"x")));
        let mut read = pin!(paced(pieces.take(PIECES), Duration::from_millis(100)));
        // Each pause alone is short enough, and all together are not.
        let mut pauses = tokio::time::interval(Duration::from_millis(10));
        pauses.set_missed_tick_behavior(MissedTickBehavior::Delay);
        while read.next().await.expect("an error ends it").is_ok() {
            pauses.tick().await;
        }
    }
}
