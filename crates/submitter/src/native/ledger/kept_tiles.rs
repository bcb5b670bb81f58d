//! The tiles with which a log was last shown to grow, so that the next comparison reads only those
//! that have changed.
//!
//! They are not trusted. A comparison that succeeds is a proof wherever its hashes came from, and one
//! that fails is repeated without them. So a file that cannot be read or written is no error.

use crate::error::ClientError;
use crate::log::error::HeadError;
use crate::log::growth::{by_size, check_growth};
use crate::log::{CatchUp, LogPaths};
use bytes::Bytes;
use platform::private_file;
use shared::api::feed::LedgerPart;
use shared::ledger::log::note::Note;
use shared::ledger::log::policy_text::QuorumPolicy;
use shared::ledger::log::tiles::{FULL_WIDTH, TilePath};
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

/// A comparison needs at most two tiles of each level, and a log of 4 billion entries has four levels.
const MAX_TILES: usize = 8;

/// Clones share the tiles.
#[derive(Debug, Clone)]
pub(super) struct KeptTiles {
    file: PathBuf,
    /// Newest first. `None` until the file was read.
    tiles: Arc<Mutex<Option<Vec<LedgerPart>>>>,
}

/// A source that answers with kept tiles where it can, and notes all tiles that are read.
struct WithTiles<'a, S> {
    source: &'a S,
    kept: Vec<LedgerPart>,
    has_used_kept: AtomicBool,
    read: Mutex<Vec<LedgerPart>>,
}

impl KeptTiles {
    pub(super) fn new(file: PathBuf) -> Self {
        let tiles = Arc::default();
        Self { file, tiles }
    }

    /// Like [`check_growth`], and keeps the tiles if the log has grown.
    pub(super) async fn check_growth<S: LogPaths>(
        &self,
        source: &S,
        policy: &QuorumPolicy,
        old: &Note,
        new: &Note,
    ) -> Result<(), HeadError> {
        if old.text() == new.text() {
            return Ok(());
        }

        let mut paths = WithTiles::new(source, self.load());
        let mut compared = check_growth(&paths, policy, old, new).await;
        if compared.is_err() && paths.has_used_kept.load(Ordering::Relaxed) {
            paths = WithTiles::new(source, Vec::new());
            compared = check_growth(&paths, policy, old, new).await;
        }
        compared?;

        self.keep(std::mem::take(&mut lock(&paths.read)));
        Ok(())
    }

    /// Checks that two checkpoints belong to one log, whichever is older.
    pub(super) async fn check_same_log<S: LogPaths>(
        &self,
        source: &S,
        policy: &QuorumPolicy,
        one: &Note,
        other: &Note,
    ) -> Result<(), HeadError> {
        let [old, new] = by_size(one, other)?;
        self.check_growth(source, policy, old, new).await
    }

    fn load(&self) -> Vec<LedgerPart> {
        let read = || serde_json::from_slice(&std::fs::read(&self.file).ok()?).ok();
        let mut tiles = lock(&self.tiles);
        tiles
            .get_or_insert_with(|| read().unwrap_or_default())
            .clone()
    }

    fn keep(&self, mut newest: Vec<LedgerPart>) {
        let mut older = self.load();
        let is_worth_writing = newest
            .iter()
            .any(|tile| is_lasting(&tile.path) && !older.contains(tile));
        older.retain(|old| newest.iter().all(|new| new.path != old.path));
        newest.append(&mut older);
        newest.truncate(MAX_TILES);

        if is_worth_writing {
            let text = serde_json::to_vec(&newest).expect("plain fields serialise");
            private_file::replace(&self.file, &text).ok();
        }
        *lock(&self.tiles) = Some(newest);
    }
}

/// Whether a later command may need the tile. The last one of level 0 changes with each block.
fn is_lasting(path: &str) -> bool {
    matches!(path.parse(), Ok(TilePath::Hashes { tile, width }) if tile.level > 0 || width == FULL_WIDTH)
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl<'a, S> WithTiles<'a, S> {
    fn new(source: &'a S, kept: Vec<LedgerPart>) -> Self {
        Self {
            source,
            kept,
            has_used_kept: AtomicBool::new(false),
            read: Mutex::default(),
        }
    }
}

impl<S: LogPaths> LogPaths for WithTiles<'_, S> {
    async fn read(&self, path: &str, max: u64) -> Result<Option<Bytes>, ClientError> {
        let bytes = if let Some(kept) = self.kept.iter().find(|tile| tile.path == path) {
            self.has_used_kept.store(true, Ordering::Relaxed);
            Some(kept.bytes.clone().into())
        } else {
            self.source.read(path, max).await?
        };
        if let Some(bytes) = &bytes {
            lock(&self.read).push(LedgerPart {
                path: path.to_owned(),
                bytes: bytes.to_vec(),
            });
        }
        Ok(bytes)
    }

    fn name(&self) -> String {
        self.source.name()
    }

    fn catch_up(&self) -> CatchUp {
        self.source.catch_up()
    }

    async fn wait(&self, time: Duration) {
        self.source.wait(time).await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scripted::at_once;
    use shared::ledger::fixture::{ShownLedger, TestLedger, quorum_policy};

    #[test]
    fn a_later_command_reads_only_the_tiles_that_have_changed_and_outlives_a_wrong_one() {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("tiles.json");
        let mut book = TestLedger::with_job();
        let old = book.certified(book.size());
        let bans: Vec<Vec<u8>> = (0..=u8::MAX).map(shared::ledger::fixture::ban).collect();
        book.add(&bans);
        let new = book.certified(book.size());
        let shown = ShownLedger::new(book);

        let downloads_of_new_command = || {
            let counting = WithTiles::new(&shown, Vec::new());
            let tiles = KeptTiles::new(file.clone());
            let policy = quorum_policy();
            at_once(tiles.check_growth(&counting, &policy, &old, &new)).unwrap();
            counting.read.into_inner().unwrap().len()
        };
        assert_eq!(downloads_of_new_command(), 2);
        assert_eq!(downloads_of_new_command(), 0);

        let mut damaged = KeptTiles::new(file.clone()).load();
        damaged[0].bytes[0] ^= 1;
        std::fs::write(&file, serde_json::to_vec(&damaged).unwrap()).unwrap();
        assert_eq!(downloads_of_new_command(), 2);
        assert_eq!(downloads_of_new_command(), 0);
    }
}
