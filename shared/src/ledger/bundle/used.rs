//! Checks that the entries from which a result was made are on the ledger.

use super::{BundleFault, BundlePlace, ProofBundle, Record, VerifiedBundle};
use crate::ids::{Digest, JobId};
use crate::ledger::entry::Entry;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

/// Rule that a result breaks if it was made from a Cert that is now void. Read the results again to
/// get the present decision.
pub const VOID_CERT_RULE: &str = "bundle_void";
/// Rule that a result breaks if it was made from an entry that the ledger does not have for its task.
pub const UNKNOWN_ENTRY_RULE: &str = "bundle_used";

/// Entries from which a result was made, to be found in a verified bundle. Each takes about 50
/// bytes.
#[derive(Debug, Clone, Default)]
pub struct UsedEntries(Vec<UsedEntry>);

/// An entry that decided a task.
#[derive(Debug, Clone, Copy)]
struct UsedEntry {
    /// The task of the bundle's job.
    task: u32,
    /// Its claimed index in the log.
    index: u64,
    entry: Digest,
    /// Whether it is the Cert of an earlier job. `index` is then that of the Reuse entry.
    is_taken: bool,
}

impl UsedEntries {
    /// Notes the entry that decided a task of the bundle's job. `index` is its claimed index in the
    /// log.
    pub fn note(&mut self, task: u32, entry: &[u8], index: u64) {
        self.0.push(UsedEntry {
            task,
            index,
            entry: Digest::of(entry),
            is_taken: false,
        });
    }

    /// Notes the Cert of an earlier job whose result a task took. `reuse` is the claimed index of
    /// the Reuse entry. The Cert does not name the task, so the bundle must say that it took this
    /// one.
    pub fn note_taken(&mut self, task: u32, cert: &[u8], reuse: u64) {
        self.0.push(UsedEntry {
            task,
            index: reuse,
            entry: Digest::of(cert),
            is_taken: true,
        });
    }

    /// Adds the entries of another part of the result.
    pub fn extend(&mut self, more: &Self) {
        self.0.extend_from_slice(&more.0);
    }

    /// Removes and returns the entries that decided these tasks.
    #[must_use]
    pub fn take(&mut self, tasks: &Range<u32>) -> Self {
        let all = std::mem::take(&mut self.0).into_iter();
        let (taken, left) = all.partition(|used| tasks.contains(&used.task));
        self.0 = left;
        Self(taken)
    }

    /// A copy of the entries that decided these tasks.
    #[must_use]
    pub fn within(&self, tasks: &Range<u32>) -> Self {
        let used = self.0.iter().filter(|used| tasks.contains(&used.task));
        Self(used.copied().collect())
    }

    /// The highest index. A checkpoint must cover it to prove all entries. `None` if there are no
    /// entries.
    pub fn newest(&self) -> Option<u64> {
        self.0.iter().map(|used| used.index).max()
    }

    /// The lowest task that the entries decided.
    pub fn first_task(&self) -> Option<u32> {
        self.0.iter().map(|used| used.task).min()
    }

    pub fn tasks(&self) -> impl Iterator<Item = u32> {
        self.0.iter().map(|used| used.task)
    }

    pub const fn len(&self) -> usize {
        self.0.len()
    }

    pub const fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The indexes of these Certs among the `records`, whose decoded forms are `entries`. Those
    /// with a referee's vote are left out, because it cannot be verified without the ledger.
    pub(super) fn checked_certs(
        &self,
        records: &[Record],
        entries: &[(u64, Entry)],
    ) -> BTreeSet<u64> {
        let used: BTreeSet<Digest> = self.0.iter().map(|used| used.entry).collect();
        let is_checked = |record: &Record, entry: &Entry| {
            matches!(entry, Entry::Cert(cert) if cert.referee.is_none())
                && used.contains(&Digest::of(&record.entry))
        };
        records
            .iter()
            .zip(entries)
            .filter(|(record, (_, entry))| is_checked(record, entry))
            .map(|(record, _)| record.index)
            .collect()
    }

    /// Checks that the entries used for `tasks` are in the verified bundle and not void, and that
    /// each task took the result of an earlier job that was used for it. A task whose Cert was
    /// voided breaks rule [`VOID_CERT_RULE`], any other wrong entry rule [`UNKNOWN_ENTRY_RULE`].
    pub fn check(
        &self,
        tasks: &Range<u32>,
        bundle: &ProofBundle,
        verified: &VerifiedBundle,
    ) -> Result<(), BundleFault> {
        let voids: BTreeSet<u64> = verified.voids.iter().map(|void| void.cert_index).collect();
        let records = bundle.records.iter();
        let (void, counting): (Vec<_>, Vec<_>) =
            records.partition(|record| voids.contains(&record.index));
        let known: BTreeMap<Digest, u64> = counting
            .iter()
            .map(|record| (Digest::of(&record.entry), record.index))
            .collect();
        let counts = |used: &UsedEntry| {
            let index = known.get(&used.entry);
            index.is_some() && (!used.is_taken || index == verified.taken.get(&used.task))
        };
        let mut used = self.0.iter().filter(|used| tasks.contains(&used.task));
        let Some(used) = used.find(|used| !counts(used)) else {
            return Ok(());
        };
        let place = BundlePlace::Task(used.task);
        if void
            .iter()
            .any(|record| Digest::of(&record.entry) == used.entry)
        {
            let words =
                "the referee contradicts the certificate that decided it: read the results again";
            return place.broken(VOID_CERT_RULE, words);
        }
        let words = if known.contains_key(&used.entry) {
            "by the ledger it did not take this result"
        } else {
            "the entry that decided it is not on the ledger"
        };
        place.broken(UNKNOWN_ENTRY_RULE, words)
    }
}

impl ProofBundle {
    /// Adds the leaf list of a chunk job, so that its inputs can be checked offline too.
    pub fn add_leaves(&mut self, job: JobId, list: Vec<u8>) {
        self.leaves.insert(job, list);
    }
}
