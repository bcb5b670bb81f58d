//! Damage to a storage node's database. A damaged record is repaired by a scrub. A database that
//! cannot be relied on is marked: when the node is opened again, the files are set aside and the
//! node recovers from the others.

use super::state::Ledger;
use crate::check::{Broken, Checked};
use crate::error::{Result, StorageError};
use crate::opening;
use crate::wire::Append;
use platform::data_dir::DataDir;
use shared::crypto::merkle::tree_hash;
use shared::ids::Digest;
use shared::ledger::entry::header::Header;
use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use tokio::sync::Notify;
use tokio_util::sync::CancellationToken;

/// Scrubs, numbered from 1.
#[derive(Debug, Default)]
struct ScrubCounts {
    begun: u64,
    /// The last one that finished.
    ended: u64,
    /// How many had begun when the node first refused a block that a quorum had committed. `None`
    /// once it accepts such a block.
    doubted: Option<u64>,
}

/// What a node knows about damage to its database.
#[derive(Debug)]
pub struct Damage {
    name: String,
    data: Arc<DataDir>,
    /// Starts the next scrub early.
    found: Notify,
    scrub_counts: Mutex<ScrubCounts>,
    /// Damaged blobs of which no other node had an intact copy at the last scrub.
    lost: Mutex<BTreeSet<Digest>>,
    /// Cancelled when the database is damaged and only opening the node again helps.
    given_up: CancellationToken,
}

impl Damage {
    pub(super) fn new(name: String, data: Arc<DataDir>) -> Self {
        Self {
            name,
            data,
            found: Notify::new(),
            scrub_counts: Mutex::default(),
            lost: Mutex::default(),
            given_up: CancellationToken::new(),
        }
    }

    /// Returns `result` unchanged. A damaged record starts a scrub soon, as the node may need the
    /// record to accept blocks. A malformed database is marked as damaged.
    pub(crate) fn report<T>(&self, result: Result<T>) -> Result<T> {
        match &result {
            Err(StorageError::Damaged { .. }) => self.found.notify_one(),
            Err(StorageError::Blobs(error)) if error.is_damage() => self.found.notify_one(),
            Err(error) if error.is_malformed() => {
                self.mark_database_damaged(&error.to_string(), None);
            }
            _ => {}
        }
        result
    }

    /// Has all records scrubbed soon.
    pub(super) fn ask_for_scrub(&self) {
        self.found.notify_one();
    }

    /// Whether a blob is damaged here and on all other nodes.
    pub(crate) fn is_lost(&self, sha256: Digest) -> bool {
        let lost = self.lost.lock().unwrap_or_else(PoisonError::into_inner);
        lost.contains(&sha256)
    }

    pub(super) fn set_lost(&self, sha256: Digest, is_lost: bool) {
        let mut lost = self.lost.lock().unwrap_or_else(PoisonError::into_inner);
        if is_lost {
            lost.insert(sha256);
        } else {
            lost.remove(&sha256);
        }
    }

    /// Has the database set aside when the node is opened again. `last` is the height and header
    /// hash of its last committed block, if they can be relied on.
    pub(super) fn mark_database_damaged(&self, why: &str, last: Option<(u64, Digest)>) {
        tracing::error!(
            storage.node = self.name,
            why,
            "the database is damaged; the next start sets it aside"
        );
        if let Err(error) = opening::mark(&self.data, last) {
            tracing::error!(%error, "cannot record the damage");
        }
        self.given_up.cancel();
    }

    /// Compares the node's check of a block with the quorum that has committed it. If the node
    /// refuses the block, a record may be damaged, so all are scrubbed. If it still refuses
    /// afterwards, the tables derived from the records are wrong, and the database is marked as
    /// damaged.
    pub(super) fn compare_with_quorum(
        &self,
        ledger: &Ledger,
        is_wiped: bool,
        append: &Append,
        checked: &Result<Result<Checked, Broken>>,
    ) {
        let why = match checked {
            Ok(Err(broken)) => broken.rule.clone(),
            Err(error @ StorageError::Corrupt(_)) => error.to_string(),
            Ok(Ok(_)) => return self.scrub_counts().doubted = None,
            Err(_) => return,
        };
        // The sender may have changed the entries.
        let header = Header::decode_signed(ledger.chain, &append.header);
        let is_committed =
            header.is_ok_and(|header| header.body_root == tree_hash(&append.entries));
        // A wiped node has just derived its tables again.
        if !is_committed || is_wiped {
            return;
        }
        if self.has_scrubbed_since_refusal() {
            let last = ledger.tip.head.map(|head| (head.height, head.header_hash));
            let why = format!("it refuses a block that a quorum has committed: {why}");
            self.mark_database_damaged(&why, last);
        } else {
            self.found.notify_one();
        }
    }

    /// Whether a scrub has finished that began after the first refusal, which may be this one.
    fn has_scrubbed_since_refusal(&self) -> bool {
        let mut scrub_counts = self.scrub_counts();
        let begun = scrub_counts.begun;
        scrub_counts.ended > *scrub_counts.doubted.get_or_insert(begun)
    }

    fn scrub_counts(&self) -> MutexGuard<'_, ScrubCounts> {
        self.scrub_counts
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
    }

    /// Records that a scrub begins and returns its number.
    pub(super) fn begin_scrub(&self) -> u64 {
        let mut scrub_counts = self.scrub_counts();
        scrub_counts.begun += 1;
        scrub_counts.begun
    }

    /// Records that this scrub has finished.
    pub(super) fn end_scrub(&self, number: u64) {
        self.scrub_counts().ended = number;
    }

    /// Waits until the database is damaged and only opening the node again helps.
    pub async fn wait_for_database(&self) {
        self.given_up.cancelled().await;
    }

    /// Whether the database is damaged and only opening the node again helps.
    pub fn affects_database(&self) -> bool {
        self.given_up.is_cancelled()
    }

    /// Waits until a request finds a damaged record, or a reason to look for one.
    pub async fn wait_for_record(&self) {
        self.found.notified().await;
    }
}
