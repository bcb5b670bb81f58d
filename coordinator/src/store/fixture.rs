//! Fixture: a new store on SQLite, jobs, and versions of sources on their way to the ledger.

use super::{
    CutEntry, Lease, NewBlock, NewJob, NewVersion, ProgramRecord, SourceAdded, Store, StoreTarget,
};
use shared::api::jobs::Priority;
use shared::ids::{Digest, JobId, SourceId, SubmitterKey, UnixMs};
use shared::job::PolicyProgram;
use shared::job::leaf::{Leaf, encode_list, input_root};
use shared::ledger::fixture::{self, BEGAN};
use shared::program::Prog;
use shared::selection::PolicyManifest;
use shared::source::{Source, bytes_of};
use tempfile::TempDir;

pub(crate) struct TestStore {
    pub(crate) store: Store,
    pub(crate) lease: Lease,
    _folder: TempDir,
}

impl TestStore {
    pub(crate) async fn new() -> Self {
        let folder = tempfile::tempdir().unwrap();
        let target = StoreTarget::Sqlite(folder.path().join("store.sqlite"));
        let store = Store::open(&target).await.unwrap();
        let lease = store.lease_take("leader", "test", BEGAN, 60_000).await;
        Self {
            store,
            lease: lease.unwrap().unwrap(),
            _folder: folder,
        }
    }

    /// Stores bytes that `owner` uploads.
    pub(crate) async fn upload(&self, owner: SubmitterKey, bytes: &[u8]) -> Digest {
        let blob = self.store.blob_put(bytes, BEGAN).await.unwrap();
        let own = self.store.blob_own(owner, blob.sha256, blob.len, BEGAN);
        own.await.unwrap();
        blob.sha256
    }

    /// Publishes a selection policy, and queues it for the ledger. Its module cannot run.
    pub(crate) async fn publish_policy(&self) -> PolicyProgram {
        let module = self.store.blob_put(b"original", BEGAN).await.unwrap();
        let manifest = PolicyManifest::ad_hoc(None).to_bytes();
        let policy = PolicyProgram {
            module_sha256: module.sha256,
            manifest_sha256: Digest::of(&manifest),
        };
        let prog = Prog {
            name: "policy".to_owned(),
            manifest_sha256: policy.manifest_sha256,
            ..fixture::prog()
        };
        let record = ProgramRecord {
            signed: fixture::prog_entry(&prog),
            prog,
            manifest,
            module_len: module.len,
            added_at_ms: BEGAN,
            index: None,
            refused: None,
            withdrawn: None,
            notes: None,
        };
        self.store.program_add(&self.lease, &record).await.unwrap();
        policy
    }

    /// Adds a version, which then waits for its chunks.
    pub(crate) async fn add(&self, source: &Source, chunks: &[Leaf]) -> SourceId {
        let list = self.store.blob_put(&encode_list(chunks), BEGAN).await;
        let new = NewVersion {
            id: source.id(fixture::chain()),
            source,
            signed: &fixture::source_entry(source),
            chunks,
            leaves_sha256: Some(list.unwrap().sha256),
            added: (0, 0),
            is_by_leader: false,
        };
        let adding = self
            .store
            .source_add(&self.lease, &new, Some(u64::MAX), BEGAN);
        assert_eq!(adding.await.unwrap(), SourceAdded::New);
        new.id
    }

    /// Puts the first queued entry on the ledger, in a block of its own.
    pub(crate) async fn store_next(&self, now: UnixMs) {
        let (store, lease) = (&self.store, &self.lease);
        let newest = store.ledger_last_cut().await.unwrap();
        let height = newest.map_or(0, |last| last.block.height + 1);
        let block = NewBlock {
            height,
            epoch: lease.epoch,
            first_index: height * 2,
            size: height * 2 + 2,
            header: b"header".to_vec(),
            header_hash: Digest::of(&height.to_be_bytes()),
            at_ms: now,
            roots: Vec::new(),
        };
        let num = store.ledger_uncut(1, u64::MAX).await.unwrap()[0].num;
        let cut = CutEntry { num, body: None };
        store.ledger_cut(lease, &block, &[cut]).await.unwrap();
        let entries = [(num, block.first_index)];
        let stored = store.ledger_stored(lease, height, &entries, "certificate", now);
        stored.await.unwrap();
    }

    /// Publishes a version without waiting for its chunks.
    pub(crate) async fn publish(&self, source: &Source, chunks: &[Leaf], now: UnixMs) {
        let id = self.add(source, chunks).await;
        assert!(self.store.source_begin(&self.lease, id).await.unwrap());
        self.store_next(now).await;
    }
}

/// A job without inputs. `number` is its id.
pub(crate) fn job(number: u8) -> NewJob {
    NewJob {
        id: JobId([number; 32]),
        submitter_key: fixture::submitter().submitter_key(),
        signed: Vec::new(),
        title: String::new(),
        program: "count@1.0.0".to_owned(),
        task_count: 1,
        leaves_sha256: None,
        parent: None,
        source: None,
        created_at_ms: BEGAN,
        deadline_ms: BEGAN.plus(3_600_000),
        lasts_ms: None,
        priority: Priority::Normal,
    }
}

/// The same version with these chunks.
pub(crate) fn with_chunks(source: Source, chunks: &[Leaf]) -> Source {
    Source {
        chunk_count: u32::try_from(chunks.len()).unwrap(),
        bytes: bytes_of(chunks),
        root: input_root(chunks.iter().copied()),
        ..source
    }
}
