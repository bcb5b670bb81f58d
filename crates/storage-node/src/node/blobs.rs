//! Blobs of a block: all that the block names must be stored, each with the right hash.

use super::append::LeafListMap;
use super::damage::Damage;
use crate::asking::Asking;
use crate::check::{Broken, blobs_of};
use crate::checks::Checks;
use crate::db::{Db, InlineLists, leaf_bytes};
use crate::error::{Result, StorageError};
use crate::link::Link;
use crate::wire::{AppendAnswer, LeafList, MAX_DIGESTS, Refusal};
use bytes::Bytes;
use futures_util::{Stream, StreamExt as _};
use platform::clock::Clock;
use server::blob_store::Incoming;
use shared::crypto::merkle::TreeHasher;
use shared::guest::rewrite::{FIRST_REWRITER, REWRITER, RewriteError};
use shared::ids::Digest;
use shared::job::leaf::{Leaf, decode_chunk_list};
use shared::ledger::entry::Entry;
use shared::program::Prog;
use shared::source::{Source, bytes_of};
use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::path::PathBuf;
use std::pin::Pin;
use std::sync::Arc;

/// A request for a blob is recorded again after this time, ms. It must be well below the day after
/// which unused blobs are deleted.
const ASKED_AGAIN_MS: u64 = 3600 * 1000;

/// Bytes of an upload.
pub type BlobStream = Pin<Box<dyn Stream<Item = std::io::Result<Bytes>> + Send>>;

/// Result of checking the blobs of a block.
pub(super) enum BlobCheck<T> {
    Fine(T),
    Missing(BTreeSet<Digest>),
    Broken(Broken),
}

impl<T> BlobCheck<T> {
    /// The answer to APPEND for every result but `Fine`.
    pub(super) fn into_refusal(self) -> AppendAnswer {
        match self {
            Self::Broken(broken) => AppendAnswer::Broken {
                entry: broken.entry,
                rule: broken.rule,
            },
            Self::Missing(missing) => AppendAnswer::MissingBlobs(missing.into_iter().collect()),
            Self::Fine(_) => AppendAnswer::MissingBlobs(Vec::new()),
        }
    }
}

/// Blobs that came with a block, by their hashes.
#[derive(Debug, Default)]
pub(super) struct InlineBlobs<'a>(BTreeMap<Digest, &'a [u8]>);

impl<'a> InlineBlobs<'a> {
    pub(super) fn of(blobs: &'a [Vec<u8>]) -> Self {
        let blobs = blobs.iter().map(Vec::as_slice);
        Self(blobs.map(|blob| (Digest::of(blob), blob)).collect())
    }

    /// Those of these leaf lists that came with the block.
    pub(super) fn lists(&self, leaf_lists: &LeafListMap) -> InlineLists {
        let came = leaf_lists.iter().filter_map(|(root, sha256)| {
            let bytes = Bytes::copy_from_slice(self.0.get(sha256)?);
            Some((*root, (*sha256, bytes)))
        });
        came.collect()
    }

    /// Blobs that the entries name, with their hashes. The others are not stored.
    pub(super) fn named_by(
        &self,
        entries: &[Entry],
        leaf_lists: &LeafListMap,
    ) -> Vec<(Digest, &'a [u8])> {
        let named = entries
            .iter()
            .flat_map(|entry| blobs_of(entry, leaf_lists))
            .collect::<BTreeSet<_>>();
        let named = named
            .into_iter()
            .filter_map(|sha256| Some((sha256, *self.0.get(&sha256)?)));
        named.collect()
    }
}

/// The blobs that a node stores.
#[derive(Debug)]
pub struct Blobs {
    pub(super) db: Db,
    pub(super) clock: Clock,
    pub(super) checks: Arc<Checks>,
    pub(super) damage: Arc<Damage>,
    pub(super) max_bytes: u64,
    /// Where uploads wait until they are complete.
    pub(super) directory: PathBuf,
}

impl Blobs {
    /// Stores a blob once all of it has come and its hash is `sha256`.
    pub async fn put(&self, sha256: Digest, mut bytes: BlobStream) -> Result<()> {
        let mut incoming = Incoming::new(self.directory.clone());
        while let Some(piece) = bytes.next().await {
            let piece = piece.map_err(StorageError::BrokenOff)?;
            self.check_len(incoming.received() + piece.len() as u64)?;
            incoming.push(&piece).await.map_err(StorageError::Spool)?;
        }
        check_hash(sha256, incoming.sha256())?;
        let received = incoming.finish().await.map_err(StorageError::Spool)?;
        let now = self.clock.now();
        self.db.put_blob(sha256, received.bytes.clone(), now).await
    }

    /// Stores a blob that is in memory, if its hash is `sha256`.
    pub async fn put_bytes(&self, sha256: Digest, bytes: Bytes) -> Result<()> {
        self.check_len(bytes.len() as u64)?;
        check_hash(sha256, Digest::of(&bytes))?;
        self.db.put_blob(sha256, bytes, self.clock.now()).await
    }

    /// Stores blobs under their hashes, the small ones in one transaction.
    pub async fn put_all(&self, blobs: &[Vec<u8>]) -> Result<()> {
        for blob in blobs {
            self.check_len(blob.len() as u64)?;
        }
        let blobs = blobs.iter().map(|blob| (Digest::of(blob), blob.as_slice()));
        let now = self.clock.now();
        let small = self.db.put_large(blobs.collect(), now).await?;
        let mut tx = self.db.tx("put_blobs").await?;
        tx.put_small(&small, now).await?;
        tx.commit().await
    }

    fn check_len(&self, len: u64) -> Result<(), Refusal> {
        let max = self.max_bytes;
        if len > max {
            return Err(Refusal::Limit(format!("a blob has at most {max} bytes")));
        }
        Ok(())
    }

    /// Reads a blob and checks its hash. `None` when it is not stored.
    pub async fn read(&self, sha256: Digest) -> Result<Option<Vec<u8>>> {
        if self.db.blob_len(sha256).await?.is_none() {
            return Ok(None);
        }
        let bytes = self.damage.report(self.db.blob_bytes(sha256).await)?;
        if Digest::of(&bytes) == sha256 {
            return Ok(Some(bytes));
        }
        self.damage.report(Err(StorageError::Damaged {
            what: format!("blob {sha256}"),
        }))
    }

    /// Returns those of these blobs that are not stored, or were found damaged. The others are kept
    /// for at least a day, as a block will soon name them.
    pub async fn missing(&self, blobs: &[Digest]) -> Result<Vec<Digest>> {
        if blobs.len() > MAX_DIGESTS {
            let words = format!("at most {MAX_DIGESTS} blobs in one question");
            return Err(Refusal::Limit(words).into());
        }
        let wanted = blobs.iter().copied().collect();
        let mut found = self.db.blobs(&wanted).await?;
        let now = self.clock.now();
        let old = found
            .iter()
            .filter(|(_, info)| now.since(info.asked_at_ms) >= ASKED_AGAIN_MS);
        let old: Vec<Digest> = old.map(|(sha256, _)| *sha256).collect();
        if !old.is_empty() {
            let mut tx = self.db.tx("keep_blobs").await?;
            tx.keep_blobs(&old, now).await?;
            tx.commit().await?;
            // One of them may have been deleted just before.
            found = self.db.blobs(&wanted).await?;
        }
        let objects = self.db.objects()?.store();
        found.retain(|sha256, _| !objects.is_suspect(*sha256));
        let missing = blobs.iter().filter(|blob| !found.contains_key(blob));
        Ok(missing.copied().collect())
    }

    /// Finds the leaf list of each job and source in the block, and checks the roots of new lists.
    pub(super) async fn note_leaf_lists(
        &self,
        entries: &[Entry],
        named: &[LeafList],
        inline: &InlineBlobs<'_>,
    ) -> Result<BlobCheck<LeafListMap>> {
        let mut lists = LeafListMap::new();
        let mut missing = BTreeSet::new();
        for (at, entry) in entries.iter().enumerate() {
            let Some(leaves) = Leaves::of(entry) else {
                continue;
            };
            if let Some(sha256) = self.db.leaf_list(leaves.root).await? {
                lists.insert(leaves.root, sha256);
                continue;
            }
            let list = named.iter().find(|list| list.input_root == leaves.root);
            let Some(list) = list else {
                let words = "rule leaf_list: no blob is named that holds the leaves";
                return Ok(BlobCheck::Broken(Broken::new(at, words)));
            };
            match self.note_leaf_list(&leaves, list.sha256, inline).await? {
                BlobCheck::Fine(()) => {
                    lists.insert(leaves.root, list.sha256);
                }
                BlobCheck::Missing(more) => missing.extend(more),
                BlobCheck::Broken(broken) => {
                    return Ok(BlobCheck::Broken(Broken::new(at, broken.rule)));
                }
            }
        }
        Ok(if missing.is_empty() {
            BlobCheck::Fine(lists)
        } else {
            BlobCheck::Missing(missing)
        })
    }

    async fn note_leaf_list(
        &self,
        leaves: &Leaves,
        sha256: Digest,
        inline: &InlineBlobs<'_>,
    ) -> Result<BlobCheck<()>> {
        let wanted = u64::from(leaves.count) * leaves.bytes as u64;
        let came = inline.0.get(&sha256).copied();
        let len = match came {
            Some(bytes) => Some(bytes.len() as u64),
            None => self.db.blob_len(sha256).await?,
        };
        let Some(len) = len else {
            return Ok(BlobCheck::Missing(BTreeSet::from([sha256])));
        };
        if len != wanted {
            let words = format!("rule input_root: a list of {wanted} bytes is needed, not {len}");
            return Ok(BlobCheck::Broken(Broken::new(0, words)));
        }
        let mut root = LeafRoot::new(leaves.bytes);
        if let Some(bytes) = came {
            root.push(bytes);
        } else {
            let mut pieces = std::pin::pin!(self.db.blob_read(sha256));
            while let Some(piece) = pieces.next().await {
                root.push(&piece?);
            }
        }
        let root = root.tree.root();
        if root != leaves.root {
            let words = format!(
                "rule input_root: the list of leaves has the root {root}, not {}",
                leaves.root
            );
            return Ok(BlobCheck::Broken(Broken::new(0, words)));
        }

        // A list that came with the block is recorded in the transaction that accepts the block.
        if came.is_none() {
            let mut tx = self.db.tx("note_leaf_list").await?;
            tx.put_leaf_list(root, sha256).await?;
            tx.commit().await?;
        }
        Ok(BlobCheck::Fine(()))
    }

    /// Checks that outputs, modules, manifests and leaf lists are stored or came with the block
    /// (step 6 of APPEND). Outputs in `may_lack` may be missing; those that are missing are
    /// returned.
    pub(super) async fn check(
        &self,
        entries: &[Entry],
        leaf_lists: &LeafListMap,
        inline: &InlineBlobs<'_>,
        may_lack: &[Digest],
    ) -> Result<BlobCheck<Vec<Digest>>> {
        let named = entries
            .iter()
            .flat_map(|entry| blobs_of(entry, leaf_lists))
            .filter(|sha256| !inline.0.contains_key(sha256))
            .collect::<BTreeSet<_>>();
        let stored = self.db.blobs(&named).await?;
        let may_lack: BTreeSet<&Digest> = may_lack.iter().collect();
        let mut missing = named;
        missing.retain(|sha256| !stored.contains_key(sha256));
        let gone: Vec<Digest> = entries
            .iter()
            .filter_map(output_of)
            .filter(|output| may_lack.contains(output) && missing.remove(output))
            .collect();
        if !missing.is_empty() {
            return Ok(BlobCheck::Missing(missing));
        }
        for (at, entry) in entries.iter().enumerate() {
            let rule = match entry {
                Entry::Cert(cert)
                    if cert.outcome.output_len > 0
                        && !gone.contains(&cert.outcome.output_sha256) =>
                {
                    let sha256 = cert.outcome.output_sha256;
                    let came = inline.0.get(&sha256).map(|bytes| bytes.len() as u64);
                    let len = came.or_else(|| stored.get(&sha256).map(|info| info.len));
                    let says = cert.outcome.output_len;
                    (len != Some(says)).then(|| {
                        format!("rule output: the output {sha256} does not have {says} bytes")
                    })
                }
                Entry::Prog(prog) => self.check_module(prog, inline).await?,
                Entry::Source(source) => self.check_size(source, leaf_lists, inline).await?,
                _ => None,
            };
            if let Some(rule) = rule {
                return Ok(BlobCheck::Broken(Broken::new(at, rule)));
            }
        }
        Ok(BlobCheck::Fine(gone))
    }

    /// Compares the size that a version of a source states with its chunks. Returns the broken
    /// rule.
    async fn check_size(
        &self,
        source: &Source,
        leaf_lists: &LeafListMap,
        inline: &InlineBlobs<'_>,
    ) -> Result<Option<String>> {
        let Some(sha256) = leaf_lists.get(&source.root) else {
            return Ok(None);
        };
        let chunks = self.chunk_list(*sha256, inline).await?;
        let (found, says) = (bytes_of(&chunks), source.bytes);
        let words = || format!("rule source_bytes: the chunks have {found} bytes, not {says}");
        Ok((found != says).then(words))
    }

    /// Reads the list of a source's chunks.
    pub(super) async fn chunk_list(
        &self,
        sha256: Digest,
        inline: &InlineBlobs<'_>,
    ) -> Result<Vec<Leaf>> {
        let list = match inline.0.get(&sha256) {
            Some(bytes) => bytes.to_vec(),
            None => self.db.blob_bytes(sha256).await?,
        };
        decode_chunk_list(&list).map_err(|_| StorageError::BlobGone(sha256))
    }

    /// Rewrites the original module again and compares the result, if this program knows the
    /// version of the rewriter. Returns the broken rule.
    async fn check_module(&self, prog: &Prog, inline: &InlineBlobs<'_>) -> Result<Option<String>> {
        let version = prog.rewriter;
        if !(FIRST_REWRITER..=REWRITER).contains(&version) {
            return Ok(None);
        }
        let rewritten = match self.checks.known_rewritten(version, prog.original_sha256) {
            Some(known) => known,
            None => self.rewrite(version, prog.original_sha256, inline).await?,
        };
        let says = prog.module_sha256;
        Ok(match rewritten {
            Ok(module) if module == says => None,
            Ok(module) => Some(format!(
                "rule rewriter: the original becomes the module {module}, not {says}"
            )),
            Err(error) => Some(format!("rule rewriter: {error}")),
        })
    }

    /// Hash of what this version of the rewriter makes of a module.
    async fn rewrite(
        &self,
        version: u16,
        original: Digest,
        inline: &InlineBlobs<'_>,
    ) -> Result<Result<Digest, RewriteError>> {
        let original = match inline.0.get(&original) {
            Some(bytes) => bytes.to_vec(),
            None => self.db.blob_bytes(original).await?,
        };
        let checks = self.checks.clone();
        let rewriting = tokio::task::spawn_blocking(move || checks.rewritten(version, &original));
        Ok(rewriting.await?)
    }

    /// Fetches a blob from the first node that has it. Returns whether one had it.
    pub(super) async fn fetch(&self, sha256: Digest, others: &[Link]) -> Result<bool> {
        let mut asking = Asking::in_turn(others, |other| other.read_blob(sha256));
        while let Some((_, found)) = asking.next_ok().await {
            if let Some(bytes) = found {
                drop(asking);
                self.put_bytes(sha256, bytes.into()).await?;
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Adds the chunks in the list with this root.
    pub(super) async fn chunks_of(&self, root: Digest, live: &mut HashSet<Digest>) -> Result<()> {
        let Some(list) = self.db.leaf_list(root).await? else {
            return Ok(());
        };
        let mut pieces = std::pin::pin!(self.db.blob_read(list));
        let mut rest: Vec<u8> = Vec::new();
        while let Some(piece) = pieces.next().await {
            rest.extend_from_slice(&piece?);
            let (leaves, remainder) = rest.as_chunks::<{ Leaf::CHUNK_LEN }>();
            live.extend(
                leaves
                    .iter()
                    .filter_map(|leaf| Digest::from_slice(leaf.get(..32)?)),
            );
            rest = remainder.to_vec();
        }
        Ok(())
    }
}

fn check_hash(expected: Digest, found: Digest) -> Result<(), Refusal> {
    if found != expected {
        return Err(Refusal::BlobHash { expected, found });
    }
    Ok(())
}

/// Leaves that an entry names by their root.
struct Leaves {
    root: Digest,
    count: u32,
    /// Size of each.
    bytes: usize,
}

impl Leaves {
    /// `None` for entries without leaves, and for ranges, whose leaves are computed.
    fn of(entry: &Entry) -> Option<Self> {
        match entry {
            Entry::Job(signed) => {
                let job = signed.job();
                Some(Self {
                    root: job.input_root,
                    count: job.task_count,
                    bytes: leaf_bytes(job)?,
                })
            }
            Entry::Source(source) if !source.takes_down() => Some(Self {
                root: source.root,
                count: source.chunk_count,
                bytes: Leaf::CHUNK_LEN,
            }),
            _ => None,
        }
    }
}

/// The output that a certificate names, unless it is empty.
fn output_of(entry: &Entry) -> Option<Digest> {
    match entry {
        Entry::Cert(cert) if cert.outcome.output_len > 0 => Some(cert.outcome.output_sha256),
        _ => None,
    }
}

/// Tree hash over leaves of one length that arrive in pieces.
struct LeafRoot {
    leaf_bytes: usize,
    rest: Vec<u8>,
    tree: TreeHasher,
}

impl LeafRoot {
    fn new(leaf_bytes: usize) -> Self {
        Self {
            leaf_bytes,
            rest: Vec::new(),
            tree: TreeHasher::new(),
        }
    }

    fn push(&mut self, bytes: &[u8]) {
        self.rest.extend_from_slice(bytes);
        let leaves = self.rest.chunks_exact(self.leaf_bytes);
        let rest = leaves.remainder().to_vec();
        for leaf in leaves {
            self.tree.push(leaf);
        }
        self.rest = rest;
    }
}
