//! Tests that a Job is stored only when a quorum holds its inputs, and that no unrelated entry
//! waits for that.

use super::world::{AT_ONCE, World, evidence};
use crate::store::{BlobRole, BlobUse, NewJob, Stored};
use shared::api::jobs::Priority;
use shared::ids::{Digest, JobId};
use shared::job::leaf::{Leaf, encode_list, input_root};
use shared::job::{Input, Job, MAX_OUTPUT_BYTES};
use shared::ledger::fixture;
use shared::program::Prog;

/// Inputs of the tasks.
pub(super) const CHUNKS: [&[u8]; 3] = [b"one", b"two", b"three"];

/// Queues a Job with these chunks as inputs.
pub(super) async fn begin(world: &World, prog: &Prog, leaves: &[Leaf]) -> JobId {
    begin_with(world, prog, leaves, BlobRole::Input).await
}

async fn begin_with(world: &World, prog: &Prog, leaves: &[Leaf], role: BlobRole) -> JobId {
    let job = Job {
        module_sha256: prog.module_sha256,
        manifest_sha256: prog.manifest_sha256,
        input: Input::Chunks,
        input_root: input_root(leaves.iter().copied()),
        task_count: u32::try_from(leaves.len()).unwrap(),
        ..fixture::job()
    };
    let (store, now) = (&world.store, world.clock.now());
    let list = store.blob_put(&encode_list(leaves), now).await.unwrap();
    let new = NewJob {
        id: fixture::id_of(&job),
        submitter_key: job.submitter_key,
        signed: fixture::job_entry(&job),
        title: String::new(),
        program: format!("{}@{}", prog.name, prog.version),
        task_count: job.task_count,
        leaves_sha256: Some(list.sha256),
        parent: None,
        source: None,
        created_at_ms: now,
        deadline_ms: now.plus(3_600_000),
        lasts_ms: None,
        priority: Priority::Normal,
    };
    let inputs = leaves
        .iter()
        .take(CHUNKS.len())
        .filter_map(|leaf| match leaf {
            Leaf::Chunk { sha256, .. } => Some(BlobUse {
                sha256: *sha256,
                role,
            }),
            _ => None,
        });
    let inputs: Vec<_> = inputs.collect();
    store.job_add(&new, &inputs).await.unwrap();
    let begun = store.job_begin(&world.lease, new.id, now).await;
    assert!(begun.unwrap().is_some());
    new.id
}

pub(super) fn leaf(chunk: &[u8]) -> Leaf {
    Leaf::Chunk {
        sha256: Digest::of(chunk),
        len: chunk.len() as u64,
    }
}

#[tokio::test]
async fn a_job_is_stored_when_a_quorum_holds_its_inputs() {
    is_stored_when_a_quorum_holds_inputs(BlobRole::Input).await;
}

/// Storage nodes lack them if the version is no longer kept.
#[tokio::test]
async fn a_job_is_stored_when_a_quorum_holds_its_chunks_of_a_source() {
    is_stored_when_a_quorum_holds_inputs(BlobRole::OfSource).await;
}

async fn is_stored_when_a_quorum_holds_inputs(role: BlobRole) {
    let world = World::new().await;
    let mut sealing = world.seal(AT_ONCE).await;
    let prog = world.publish("count", 100).await;
    sealing.stored().await;
    let now = world.clock.now();
    for chunk in &CHUNKS[..2] {
        world.store.blob_put(chunk, now).await.unwrap();
    }
    let job = begin_with(&world, &prog, &CHUNKS.map(leaf), role).await;
    world.queue(vec![evidence(1)]).await;
    assert_eq!(sealing.stored().await, Stored::default());
    world.store.blob_put(CHUNKS[2], now).await.unwrap();
    assert_eq!(sealing.stored().await.begun, [job]);
    let inputs = CHUNKS.map(Digest::of);
    let mut holders = 0;
    for node in &world.nodes {
        let missing = node.blobs.missing(&inputs).await.unwrap();
        holders += usize::from(missing.is_empty());
    }
    assert!(holders >= 2, "{holders} storage nodes have the inputs");
}

#[tokio::test]
async fn a_large_job_that_waits_for_its_inputs_leaves_the_ledger_to_others() {
    let world = World::new().await;
    let mut sealing = world.seal(AT_ONCE).await;
    let prog = world.publish("count", 100).await;
    sealing.stored().await;
    // The leaf list alone is larger than a block.
    let leaves: Vec<_> = (0..60_000_u32).map(|at| leaf(&at.to_be_bytes())).collect();
    begin(&world, &prog, &leaves).await;
    for liar in 1..=3 {
        world.queue(vec![evidence(liar)]).await;
        assert_eq!(sealing.stored().await, Stored::default());
    }
}

#[tokio::test]
async fn a_module_that_is_larger_than_any_output_reaches_a_quorum() {
    let world = World::new().await;
    let mut sealing = world.seal(AT_ONCE).await;
    let prog = world.publish("large", MAX_OUTPUT_BYTES as usize + 1).await;
    sealing.stored().await;
    let record = world.store.program_by_name(&prog.name, Some(&prog.version));
    assert!(record.await.unwrap().unwrap().index.is_some());
    assert!(world.store.uses_files_feature().await.unwrap());
}
