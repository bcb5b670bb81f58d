//! Tests that a lost store learns shared data, taken results and standing jobs from the storage
//! nodes.

mod files;
mod programs;
mod reuse;

use super::world::{AT_ONCE, Sealing, World, keys};
use crate::sealer::{Rebuilding, ReputationWithBan};
use crate::store::fixture::with_chunks;
use crate::store::{
    BlobRole, BlobUse, GrantAdded, JobStage, Lease, NewJob, NewVersion, SourceAdded, SourceRecord,
    Store, StoreTarget, WhichSource,
};
use shared::api::jobs::Priority;
use shared::crypto::SecretKey;
use shared::ids::{Digest, JobId, JobNonce, UnixMs};
use shared::job::leaf::{Leaf, encode_list, input_root};
use shared::job::subset;
use shared::job::{Input, Job, SignedJob};
use shared::ledger::fixture::{self, BEGAN, ORIGIN};
use shared::source::difference::added;
use shared::source::{Grant, Source};
use std::sync::Arc;
use storage_node::{LedgerVerifier, Link, RemoteAccess};

async fn take_lease(store: &Store) -> Lease {
    let lease = store.lease_take("leader", "test", BEGAN, 60_000).await;
    lease.unwrap().unwrap()
}

/// A rebuilding of another database from the storage nodes, which has not read any block yet.
pub(super) async fn rebuilding(world: &World, store: &Store) -> Rebuilding {
    rebuilding_from(world, store, world.links()).await
}

pub(super) async fn rebuilding_from(world: &World, store: &Store, links: Vec<Link>) -> Rebuilding {
    let lease = take_lease(store).await;
    let log = keys().log_vkey(ORIGIN).unwrap();
    let (chain, key) = (fixture::chain(), fixture::leader());
    let verifier = LedgerVerifier::new(chain, key.leader_key(), log, Arc::default());
    let reach = RemoteAccess {
        ca: None,
        chain,
        key,
        other_keys: Vec::new(),
    };
    let clock = world.clock.clone();
    let with_ban: ReputationWithBan = |_, ban| Ok(ban.reason.clone());
    let store = store.clone();
    Rebuilding::new(store, lease, clock, verifier, reach, links, with_ban)
}

async fn new_store(world: &World, name: &str) -> Store {
    let target = StoreTarget::Sqlite(world.folder.path().join(name));
    Store::open(&target).await.unwrap()
}

fn bytes_of(number: u64) -> [u8; 8] {
    number.to_be_bytes()
}

/// Queues a version for the ledger, with its chunks. `before` are those of the version before.
async fn queue(
    (store, lease): (&Store, &Lease),
    source: &Source,
    key: &SecretKey,
    before: &[Leaf],
    chunks: &[Leaf],
) {
    for number in 0..4 {
        store.blob_put(&bytes_of(number), BEGAN).await.unwrap();
    }
    let list = store.blob_put(&encode_list(chunks), BEGAN).await.unwrap();
    let new = NewVersion {
        id: source.id(fixture::chain()),
        source,
        signed: &source.sign(fixture::chain(), key).unwrap(),
        chunks,
        leaves_sha256: (!chunks.is_empty()).then_some(list.sha256),
        added: added(before, chunks),
        is_by_leader: key.leader_key() == fixture::leader().leader_key(),
    };
    let added = store.source_add(lease, &new, None, BEGAN).await;
    assert_eq!(added.unwrap(), SourceAdded::New);
    assert!(store.source_begin(lease, new.id).await.unwrap());
}

pub(super) async fn allow(world: &World, sealing: &mut Sealing, grant: Grant) {
    let signed = fixture::grant_entry(&grant);
    let added = world.store.source_grant(&world.lease, &grant, &signed);
    assert_eq!(added.await.unwrap(), GrantAdded::New);
    sealing.stored().await;
}

fn signed(job: &Job) -> SignedJob {
    let signed = job.clone().sign(fixture::chain(), &fixture::submitter());
    signed.unwrap()
}

/// Records a job. `leaves` are empty for a range. `chunks` of the first version are those that its
/// tasks read.
async fn record(
    world: &World,
    sealing: &mut Sealing,
    signed: &SignedJob,
    leaves: &[Leaf],
    chunks: &[Leaf],
) -> JobId {
    let id = begin(world, signed, leaves, chunks).await;
    assert_eq!(sealing.stored().await.begun, [id]);
    id
}

/// The same without waiting for its block.
async fn begin(world: &World, signed: &SignedJob, leaves: &[Leaf], chunks: &[Leaf]) -> JobId {
    let job = signed.job();
    let list = world.store.blob_put(&encode_list(leaves), BEGAN).await;
    let new = NewJob {
        id: signed.id(),
        submitter_key: job.submitter_key,
        signed: signed.encode(),
        title: String::new(),
        program: "count@1.0.0".to_owned(),
        task_count: job.task_count,
        leaves_sha256: (!leaves.is_empty()).then_some(list.unwrap().sha256),
        parent: match job.input {
            Input::Subset { parent } => Some(parent),
            _ => None,
        },
        source: (!chunks.is_empty()).then(|| fixture::source(1).id(fixture::chain())),
        created_at_ms: BEGAN,
        deadline_ms: BEGAN.plus(3_600_000),
        lasts_ms: None,
        priority: Priority::Normal,
    };
    let of_source = |sha256| BlobUse {
        sha256,
        role: BlobRole::OfSource,
    };
    let chunks = chunks.iter().filter_map(Leaf::input_sha256);
    let common = world.store.common_blobs(job).await.unwrap().into_iter();
    let common = common.map(|sha256| BlobUse {
        sha256,
        role: BlobRole::Common,
    });
    let chunks: Vec<BlobUse> = chunks.map(of_source).chain(common).collect();
    world.store.job_add(&new, &chunks).await.unwrap();
    let begun = world.store.job_begin(&world.lease, new.id, BEGAN).await;
    assert!(begun.unwrap().is_some());
    new.id
}

/// A version without its time, which is that of its block in a rebuilt store.
async fn version(store: &Store, version: u64) -> SourceRecord {
    let record = store.source_get(WhichSource::Version("logs", version));
    SourceRecord {
        published_at_ms: UnixMs(0),
        ..record.await.unwrap().unwrap()
    }
}

#[tokio::test]
async fn a_lost_store_learns_sources_with_their_readers_jobs_and_chunks() {
    let world = World::new().await;
    let mut sealing = world.seal(AT_ONCE).await;
    let prog = world.publish("count", 100).await;
    sealing.stored().await;
    let (at, owner) = ((&world.store, &world.lease), fixture::owner());
    let (first, chunks) = (fixture::source(1), fixture::chunks(1));
    queue(at, &first, &owner, &[], &chunks).await;
    sealing.stored().await;
    allow(&world, &mut sealing, fixture::grant(1, None)).await;
    let job = Job {
        module_sha256: prog.module_sha256,
        manifest_sha256: prog.manifest_sha256,
        ..fixture::job_over(&first)
    };
    let id = record(&world, &mut sealing, &signed(&job), &chunks, &chunks).await;
    let again = subset::again(&job, id, &[1], job.limits, JobNonce([9; 16]));
    let leaves: Vec<Leaf> = subset::leaves(&[1]).collect();
    let again = record(
        &world,
        &mut sealing,
        &signed(&again),
        &leaves,
        &chunks[1..2],
    )
    .await;
    let taken_back = fixture::grant(2, Grant::TAKEN_BACK);
    allow(&world, &mut sealing, taken_back).await;
    // It lacks a chunk of the first version, which is no longer kept.
    let next = &fixture::chunks(2)[1..];
    let second = Source {
        chunk_count: 3,
        bytes: 24,
        root: input_root(next.iter().copied()),
        keep: 1,
        ..fixture::source(2)
    };
    queue(at, &second, &owner, &chunks, next).await;
    sealing.stored().await;
    drop(sealing);

    let store = new_store(&world, "rebuilt.sqlite").await;
    let mut rebuilding = rebuilding(&world, &store).await;
    rebuilding.read().await.unwrap();
    assert_eq!(rebuilding.rebuilt().sources, 2);
    for number in [1, 2] {
        assert_eq!(
            version(&store, number).await,
            version(&world.store, number).await
        );
    }
    let readers = store.source_readers("logs", BEGAN).await.unwrap();
    assert_eq!(readers, (2, Vec::new()));
    for id in [id, again] {
        let [found, before] = [&store, &world.store].map(|store| store.job_get(id));
        let (found, before) = (found.await.unwrap().unwrap(), before.await.unwrap());
        assert_eq!(found.stage, JobStage::Running);
        assert_eq!(found.job.source, before.unwrap().job.source);
        let missing = store.job_missing_inputs(id, None, 10).await.unwrap();
        assert!(missing.items.is_empty(), "the submitter uploads no chunks");
    }

    let chunks = [0, 1, 2, 3].map(|number| Digest::of(&bytes_of(number)));
    let are_here = async || {
        let mut here = Vec::new();
        for sha256 in chunks {
            here.push(store.blob_info(sha256).await.unwrap().is_some());
        }
        here
    };
    assert_eq!(are_here().await, [false; 4]);
    rebuilding.fetch_inputs().await.unwrap();
    assert_eq!(
        are_here().await,
        [true, true, true, false],
        "the jobs read three"
    );
    rebuilding.fetch_sources().await.unwrap();
    assert_eq!(are_here().await, [true; 4]);
}

#[tokio::test]
async fn a_version_that_was_queued_in_an_older_copy_gives_way_to_that_of_the_ledger() {
    let world = World::new().await;
    let mut sealing = world.seal(AT_ONCE).await;
    let (source, chunks) = (fixture::source(1), fixture::chunks(1));
    let at = (&world.store, &world.lease);
    queue(at, &source, &fixture::owner(), &[], &chunks).await;
    sealing.stored().await;
    drop(sealing);
    for (name, key) in [
        ("of-owner.sqlite", fixture::owner()),
        ("of-another.sqlite", fixture::submitter()),
    ] {
        let store = new_store(&world, name).await;
        let other = Source {
            owner_key: key.submitter_key(),
            title: "Other logs".to_owned(),
            ..source.clone()
        };
        let lease = take_lease(&store).await;
        queue((&store, &lease), &other, &key, &[], &chunks).await;
        rebuilding(&world, &store).await.read().await.unwrap();
        let found = version(&store, 1).await;
        assert_eq!(found.source, source, "{name}");
        assert_eq!(found.owner_key, source.owner_key, "{name}");
    }
}

#[tokio::test]
async fn a_version_that_gives_a_known_chunk_another_length_is_rebuilt_too() {
    let world = World::new().await;
    let mut sealing = world.seal(AT_ONCE).await;
    let (owner, chunks) = (fixture::owner(), fixture::chunks(1));
    let at = (&world.store, &world.lease);
    queue(at, &fixture::source(1), &owner, &[], &chunks).await;
    sealing.stored().await;
    let mut other = chunks.clone();
    other[0] = Leaf::Chunk {
        sha256: Digest::of(&bytes_of(0)),
        len: 9,
    };
    let second = with_chunks(fixture::source(2), &other);
    queue(at, &second, &owner, &chunks, &other).await;
    sealing.stored().await;
    drop(sealing);
    let store = new_store(&world, "rebuilt.sqlite").await;
    let mut rebuilding = rebuilding(&world, &store).await;
    rebuilding.read().await.unwrap();
    assert_eq!(rebuilding.rebuilt().sources, 2);
    let sha256 = Digest::of(&bytes_of(0));
    assert!(store.source_has_chunk("logs", sha256).await.unwrap());
}

#[tokio::test]
async fn a_source_that_the_leader_took_down_still_belongs_to_its_owner() {
    let world = World::new().await;
    let mut sealing = world.seal(AT_ONCE).await;
    let (owner, leader) = (fixture::owner(), fixture::leader());
    let (at, chunks) = ((&world.store, &world.lease), fixture::chunks(1));
    queue(at, &fixture::source(1), &owner, &[], &chunks).await;
    sealing.stored().await;
    let taken_down = Source {
        owner_key: leader.submitter_key(),
        ..fixture::taken_down(1)
    };
    queue(at, &taken_down, &leader, &chunks, &[]).await;
    sealing.stored().await;
    drop(sealing);
    let store = new_store(&world, "rebuilt.sqlite").await;
    rebuilding(&world, &store).await.read().await.unwrap();
    let found = version(&store, 2).await;
    assert_eq!(found.owner_key, owner.submitter_key());
    assert_eq!(found, version(&world.store, 2).await);
}
