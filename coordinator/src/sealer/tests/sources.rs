//! Tests that a Source is stored only when a quorum holds its chunks, and that its readers run jobs
//! over it.

use super::rebuilding::allow;
use super::world::{AT_ONCE, World, evidence};
use crate::store::{
    BlobRole, BlobUse, NewJob, NewVersion, SourceAdded, SourceRecord, Stored, WhichSource,
};
use shared::api::jobs::Priority;
use shared::ids::Digest;
use shared::job::Job;
use shared::job::leaf::encode_list;
use shared::ledger::fixture;

/// The chunks of the test's source.
fn texts() -> [[u8; 8]; 3] {
    [0_u64, 1, 2].map(u64::to_be_bytes)
}

/// Queues the first version of the test's source. The store has only its first `chunks` chunks.
pub(super) async fn begin(world: &World, chunks: usize) -> Digest {
    let (source, leaves) = (fixture::source(1), fixture::chunks(1));
    let (store, now) = (&world.store, world.clock.now());
    for text in texts().iter().take(chunks) {
        store.blob_put(text, now).await.unwrap();
    }
    let list = store.blob_put(&encode_list(&leaves), now).await.unwrap();
    let new = NewVersion {
        id: source.id(fixture::chain()),
        source: &source,
        signed: &fixture::source_entry(&source),
        chunks: &leaves,
        leaves_sha256: Some(list.sha256),
        added: (3, 24),
        is_by_leader: false,
    };
    let added = store.source_add(&world.lease, &new, Some(24), now).await;
    assert_eq!(added.unwrap(), SourceAdded::New);
    assert!(store.source_begin(&world.lease, new.id).await.unwrap());
    list.sha256
}

async fn published(world: &World) -> Option<SourceRecord> {
    let newest = world.store.source_get(WhichSource::Newest("logs")).await;
    newest.unwrap()
}

#[tokio::test]
async fn a_version_is_published_when_a_quorum_holds_its_chunks() {
    let world = World::new().await;
    let mut sealing = world.seal(AT_ONCE).await;
    begin(&world, 2).await;
    world.queue(vec![evidence(1)]).await;
    assert_eq!(sealing.stored().await, Stored::default());
    assert_eq!(published(&world).await, None);
    let last = texts()[2];
    world
        .store
        .blob_put(&last, world.clock.now())
        .await
        .unwrap();
    sealing.stored().await;
    assert_eq!(published(&world).await.unwrap().source, fixture::source(1));
    let chunks = texts().map(|text| Digest::of(&text));
    let mut holders = 0;
    for node in &world.nodes {
        let missing = node.blobs.missing(&chunks).await.unwrap();
        holders += usize::from(missing.is_empty());
    }
    assert!(holders >= 2, "{holders} storage nodes have the chunks");
}

#[tokio::test]
async fn a_reader_runs_a_job_over_a_source() {
    let world = World::new().await;
    let mut sealing = world.seal(AT_ONCE).await;
    let prog = world.publish("count", 100).await;
    sealing.stored().await;
    let list = begin(&world, 3).await;
    sealing.stored().await;
    allow(&world, &mut sealing, fixture::grant(1, None)).await;

    let job = Job {
        module_sha256: prog.module_sha256,
        manifest_sha256: prog.manifest_sha256,
        ..fixture::job_over(&fixture::source(1))
    };
    let now = world.clock.now();
    let new = NewJob {
        id: fixture::id_of(&job),
        submitter_key: job.submitter_key,
        signed: fixture::job_entry(&job),
        title: String::new(),
        program: format!("{}@{}", prog.name, prog.version),
        task_count: job.task_count,
        leaves_sha256: Some(list),
        parent: None,
        source: job.input.source(),
        created_at_ms: now,
        deadline_ms: now.plus(3_600_000),
        lasts_ms: None,
        priority: Priority::Normal,
    };
    let chunks = texts().map(|text| BlobUse {
        sha256: Digest::of(&text),
        role: BlobRole::OfSource,
    });
    world.store.job_add(&new, &chunks).await.unwrap();
    let begun = world.store.job_begin(&world.lease, new.id, now).await;
    assert!(begun.unwrap().is_some());
    assert_eq!(sealing.stored().await.begun, [new.id]);
    assert_eq!(published(&world).await.unwrap().jobs, 1);
}
