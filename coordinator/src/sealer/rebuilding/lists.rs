//! Leaf lists of the jobs and sources in a block. No quorum has signed which blob is a list, so
//! each one is compared with the root that its entry names.

use super::{RebuildError, Rebuilding};
use crate::store::{BlobRole, BlobUse};
use shared::crypto::codec::Canonical as _;
use shared::ids::{ChainId, Digest, JobId, SourceId};
use shared::job::leaf::{decode_chunk_list, decode_subset_list, input_root};
use shared::job::subset;
use shared::job::{Input, Job, SignedError, SignedJob};
use shared::source::{SignedSource, Source};
use shared::standing_job::{PublishedOutputs, Run};
use std::collections::BTreeMap;
use storage_node::Proven;

const MAX_LIST_BYTES: u64 = 64 << 20;

/// Leaf lists by their root.
pub(super) type Lists = BTreeMap<Digest, Vec<u8>>;

/// An entry whose leaves are in a list.
enum Listed {
    Job(Box<SignedJob>),
    Source(Box<Source>),
}

impl Listed {
    /// `None` for entries without a list: the leaves of a range are computed, and a version that
    /// takes its source down has none.
    fn read(chain: ChainId, entry: &[u8]) -> Result<Option<Self>, SignedError> {
        let is = |label: &[u8; 16]| entry.starts_with(label);
        if is(Job::LABEL) || is(Run::LABEL) {
            let signed = SignedJob::decode(chain, entry)?;
            let is_range = matches!(signed.job().input, Input::Range(_));
            return Ok((!is_range).then(|| Self::Job(Box::new(signed))));
        }
        if is(Source::LABEL) || is(PublishedOutputs::LABEL) {
            let source = SignedSource::decode(chain, entry)?.into_source();
            return Ok((!source.takes_down()).then(|| Self::Source(Box::new(source))));
        }
        Ok(None)
    }

    fn root(&self) -> Digest {
        match self {
            Self::Job(signed) => signed.job().input_root,
            Self::Source(source) => source.root,
        }
    }

    /// Whether these are the leaves that the entry names.
    fn has_leaves(&self, list: &[u8]) -> bool {
        match self {
            Self::Job(signed) => root_of(signed.job(), list) == Some(signed.job().input_root),
            Self::Source(source) => source.leaves(list).is_ok(),
        }
    }

    /// The entry in words.
    fn name(&self) -> String {
        match self {
            Self::Job(signed) => format!("job {}", signed.id()),
            Self::Source(source) => format!("{}@{}", source.name, source.version),
        }
    }
}

impl Rebuilding {
    /// Fetches the leaf lists of a block's jobs and sources. The error says which one is missing or
    /// wrong.
    pub(super) async fn lists(&self, block: &Proven) -> Result<Lists, String> {
        let mut lists = Lists::new();
        for entry in block.entries() {
            let listed = Listed::read(self.chain, entry).map_err(|error| error.to_string())?;
            let Some(listed) = listed else { continue };
            let root = listed.root();
            // A job and the source that it reads have the same list.
            if lists.get(&root).is_some_and(|list| listed.has_leaves(list)) {
                continue;
            }
            let mut named = block.bytes().leaf_lists.iter();
            let named = named.find(|list| list.input_root == root);
            let missing = || format!("the leaf list of {} is not there", listed.name());
            let sha256 = named.ok_or_else(missing)?.sha256;
            let list = self.sources.blob(sha256).await.ok_or_else(missing)?;
            if !listed.has_leaves(&list) {
                return Err(format!("the leaf list of {} is another one", listed.name()));
            }
            lists.insert(root, list);
        }
        Ok(lists)
    }

    /// The version of a source that the tasks of a job read. A job that runs tasks again reads that
    /// of its parent.
    pub(super) async fn source_of(&self, job: &Job) -> Result<Option<SourceId>, RebuildError> {
        let Input::Subset { parent } = job.input else {
            return Ok(job.input.source());
        };
        let parent = self.store.job_get(parent).await?;
        Ok(parent.and_then(|parent| parent.job.source))
    }

    /// The blobs that a job uses, as the store records them with it. `source` is the version that
    /// its tasks read.
    pub(super) async fn uses(
        &self,
        job: &Job,
        list: Option<&[u8]>,
        source: Option<SourceId>,
    ) -> Result<Vec<BlobUse>, RebuildError> {
        let mut uses = Vec::new();
        let list = list.unwrap_or_default();
        let leaves = Some(list).filter(|list| !list.is_empty()).map(Digest::of);
        uses.extend(leaves.map(|sha256| of_role(BlobRole::Leaves, sha256)));
        if !job.common_sha256.is_none() {
            uses.push(of_role(BlobRole::Common, job.common_sha256));
        }
        let role = match source {
            Some(_) => BlobRole::OfSource,
            None => BlobRole::Input,
        };
        match job.input {
            Input::Range(_) => {}
            Input::Chunks | Input::Source { .. } => {
                uses.extend(chunks(list).map(|sha256| of_role(role, sha256)));
            }
            Input::Subset { parent } => {
                let tasks = decode_subset_list(list).unwrap_or_default();
                uses.extend(self.uses_of_parent(parent, &tasks, role).await?);
            }
        }
        Ok(uses)
    }

    async fn uses_of_parent(
        &self,
        parent: JobId,
        tasks: &[u32],
        role: BlobRole,
    ) -> Result<Vec<BlobUse>, RebuildError> {
        let record = self.store.job_get(parent).await?;
        let Some(sha256) = record.and_then(|record| record.job.leaves_sha256) else {
            return Ok(Vec::new());
        };
        let list = self.stored_list(sha256).await?;
        let all: Vec<Digest> = chunks(&list).collect();
        let read = tasks
            .iter()
            .filter_map(|task| all.get(usize::try_from(*task).ok()?));
        let inputs = read.map(|sha256| of_role(role, *sha256));
        Ok(inputs.chain([of_role(BlobRole::Leaves, sha256)]).collect())
    }

    /// Reads a leaf list from the store. Empty if it is not there.
    pub(super) async fn stored_list(&self, sha256: Digest) -> Result<Vec<u8>, RebuildError> {
        Ok(self
            .stored(sha256, MAX_LIST_BYTES)
            .await?
            .unwrap_or_default())
    }

    /// Reads a blob from the store. If the blob store has lost it, the storage nodes replace it.
    pub(super) async fn stored(
        &self,
        sha256: Digest,
        max: u64,
    ) -> Result<Option<Vec<u8>>, RebuildError> {
        match self.store.blob_bytes(sha256, max).await {
            Err(error) if error.is_damage() => {
                let bytes = self.sources.blob(sha256).await;
                let bytes = bytes.ok_or(error)?;
                self.store
                    .blob_replace(bytes.clone(), self.clock.now())
                    .await?;
                Ok(Some(bytes))
            }
            read => Ok(read?),
        }
    }
}

const fn of_role(role: BlobRole, sha256: Digest) -> BlobUse {
    BlobUse { sha256, role }
}

fn chunks(list: &[u8]) -> impl Iterator<Item = Digest> + use<> {
    let leaves = decode_chunk_list(list).unwrap_or_default().into_iter();
    leaves.filter_map(|leaf| leaf.input_sha256())
}

fn root_of(job: &Job, list: &[u8]) -> Option<Digest> {
    let (root, count) = match job.input {
        Input::Range(_) => return None,
        Input::Chunks | Input::Source { .. } => {
            let leaves = decode_chunk_list(list).ok()?;
            (input_root(leaves.iter().copied()), leaves.len())
        }
        Input::Subset { .. } => {
            let tasks = decode_subset_list(list).ok()?;
            (input_root(subset::leaves(&tasks)), tasks.len())
        }
    };
    (usize::try_from(job.task_count) == Ok(count)).then_some(root)
}
