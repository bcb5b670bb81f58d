//! Leaf lists of jobs: found by their root, read leaf by leaf.

use super::facts::leaf_bytes;
use super::{Db, Tx};
use crate::error::{Result, StorageError};
use bytes::Bytes;
use server::blob_store::Piece;
use server::query::{Columns as _, sql};
use shared::crypto::codec::Reader;
use shared::ids::{Digest, JobId};
use shared::job::leaf::{Leaf, decode_subset_list};
use shared::job::{Input, Job};
use shared::ledger::entry::Entry;
use shared::ledger::facts::{Facts, Needs};
use std::collections::BTreeMap;

const GET: &str = "SELECT sha256 FROM leaf_lists WHERE input_root = ?";
const PUT: &str = "INSERT INTO leaf_lists (input_root, sha256) VALUES (?, ?) \
     ON CONFLICT (input_root) DO NOTHING";

/// Leaf lists that came with a block and may not be stored yet: by root, the hash and the bytes.
pub(crate) type InlineLists = BTreeMap<Digest, (Digest, Bytes)>;

impl Db {
    /// The blob with the leaves of this root, if this node has computed the root from it.
    pub(crate) async fn leaf_list(&self, input_root: Digest) -> Result<Option<Digest>> {
        let row = sql!(GET, input_root).fetch_optional(&self.reader).await?;
        row.map(|row| row.digest("sha256")).transpose()
    }

    /// Loads the leaves that the check of `entries` reads, and the lists of subset jobs.
    pub(super) async fn load_leaves(
        &self,
        facts: &mut Facts,
        needs: &Needs,
        entries: &[Entry],
        inline: &InlineLists,
    ) -> Result<()> {
        for id in &needs.subset_lists {
            let Some(job) = job_of(facts, entries, *id) else {
                continue;
            };
            let (list, bytes) = if let Some(came) = inline.get(&job.input_root) {
                came.clone()
            } else if let Some(list) = self.leaf_list(job.input_root).await? {
                (list, self.blob_bytes(list).await?.into())
            } else {
                continue;
            };
            let tasks = decode_subset_list(&bytes);
            let tasks = tasks.map_err(|_| StorageError::BlobGone(list))?;
            facts.subset_lists.insert(*id, tasks);
        }
        // Two rounds, as the leaves of a subset job refer to leaves of its parent.
        for _ in 0..2 {
            let missing = facts.missing_leaves(entries);
            // The list that was opened last, unless it is not known here.
            let mut open: Option<(JobId, Option<List>)> = None;
            for (id, task) in missing {
                if open.as_ref().is_none_or(|(job, _)| *job != id) {
                    open = Some((id, self.open_list(facts, entries, id, inline).await?));
                }
                let Some((_, Some(list))) = &mut open else {
                    continue;
                };
                if let Some(leaf) = list.leaf(self, task).await? {
                    facts.leaves.insert((id, task), leaf);
                }
            }
        }
        Ok(())
    }

    async fn open_list(
        &self,
        facts: &Facts,
        entries: &[Entry],
        id: JobId,
        inline: &InlineLists,
    ) -> Result<Option<List>> {
        let Some(job) = job_of(facts, entries, id) else {
            return Ok(None);
        };
        let Some(leaf_bytes) = leaf_bytes(job) else {
            return Ok(None);
        };
        let (sha256, piece) = match inline.get(&job.input_root).cloned() {
            Some((sha256, bytes)) => (Some(sha256), Some(Piece { start: 0, bytes })),
            None => (self.leaf_list(job.input_root).await?, None),
        };
        Ok(sha256.map(|sha256| List {
            sha256,
            leaf_bytes,
            is_subset: matches!(job.input, Input::Subset { .. }),
            piece,
        }))
    }
}

impl Tx {
    /// Records that the leaves in a blob have this root.
    pub(crate) async fn put_leaf_list(&mut self, input_root: Digest, sha256: Digest) -> Result<()> {
        sql!(PUT, input_root, sha256).execute(self.conn()).await?;
        Ok(())
    }
}

fn job_of<'a>(facts: &'a Facts, entries: &'a [Entry], id: JobId) -> Option<&'a Job> {
    let known = facts.jobs.get(&id).map(|fact| &fact.job);
    known.or_else(|| {
        entries.iter().find_map(|entry| match entry {
            Entry::Job(signed) if signed.id() == id => Some(signed.job()),
            _ => None,
        })
    })
}

/// A leaf list that is read in the order of its tasks, each piece once.
struct List {
    sha256: Digest,
    leaf_bytes: usize,
    is_subset: bool,
    /// The piece that was read last.
    piece: Option<Piece>,
}

impl List {
    async fn leaf(&mut self, db: &Db, task: u32) -> Result<Option<Leaf>> {
        let offset = u64::from(task) * self.leaf_bytes as u64;
        let bytes = self.range(db, offset).await?;
        let mut reader = Reader::new(&bytes);
        let leaf = if self.is_subset {
            reader.u32("leaf task").map(|task| Leaf::Subset { task })
        } else {
            Leaf::decode_chunk(&mut reader)
        };
        Ok(leaf.ok())
    }

    /// The bytes of one leaf, which may lie in two pieces. Fewer at the end of the list.
    async fn range(&mut self, db: &Db, offset: u64) -> Result<Vec<u8>> {
        let mut out = Vec::with_capacity(self.leaf_bytes);
        while out.len() < self.leaf_bytes {
            let at = offset + out.len() as u64;
            if self.rest(at).is_none() {
                self.piece = Some(db.blob_piece(self.sha256, at).await?);
            }
            let rest = self.rest(at).unwrap_or_default();
            if rest.is_empty() {
                break;
            }
            let wanted = self.leaf_bytes - out.len();
            out.extend_from_slice(rest.get(..wanted).unwrap_or(rest));
        }
        Ok(out)
    }

    /// What the current piece has from the byte `at` on. `None` when `at` is not in it.
    fn rest(&self, at: u64) -> Option<&[u8]> {
        let Piece { start, bytes } = self.piece.as_ref()?;
        let from = usize::try_from(at.checked_sub(*start)?).ok()?;
        bytes.get(from..).filter(|rest| !rest.is_empty())
    }
}
