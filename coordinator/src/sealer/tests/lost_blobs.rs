//! Tests that a lost or damaged blob costs only the entries that need it.

use super::copying::{CHUNKS, begin, leaf};
use super::world::{AT_ONCE, Sealing, World, evidence};
use super::{sources, voids};
use crate::sealer::lost_blobs::Lacking;
use crate::store::{
    Commit, Dropped, EntryKind, INLINE_BYTES, JobEnd, JobStage, NewDecision, OutputPlace,
    StoreError,
};
use shared::api::jobs::JobReason;
use shared::crypto::codec::Canonical as _;
use shared::ids::Digest;
use shared::job::leaf::encode_list;
use shared::ledger::fixture::{self, BEGAN};
use sqlx::Connection as _;
use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;
use storage_node::fixture::hanging;

/// Size of a blob that is an object in the blob store.
const LARGE: usize = INLINE_BYTES + 1;

/// The files below `folder` that have the bytes of this blob.
fn copies(folder: &Path, sha256: Digest) -> Vec<PathBuf> {
    let mut found = Vec::new();
    for entry in fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() {
            found.extend(copies(&path, sha256));
        } else if !path.to_string_lossy().contains(".sqlite")
            && fs::read(&path).is_ok_and(|bytes| Digest::of(&bytes) == sha256)
        {
            found.push(path);
        }
    }
    found
}

/// Changes a byte of each copy below `folder`. Returns their number.
fn damage(folder: &Path, sha256: Digest) -> usize {
    let files = copies(folder, sha256);
    for file in &files {
        let mut bytes = fs::read(file).unwrap();
        bytes[100] ^= 1;
        fs::write(file, bytes).unwrap();
    }
    files.len()
}

/// Stops the sealer of a new ledger, so that a test can prepare what the next one finds.
async fn founded() -> World {
    let world = World::new().await;
    drop(world.seal(AT_ONCE).await);
    world
}

async fn assert_continues(world: &World, sealing: &mut Sealing) {
    world.queue(vec![evidence(9)]).await;
    sealing.stored().await;
    assert_eq!(world.blocks().await.last(), Some(&vec![evidence(9)]));
}

#[tokio::test]
async fn a_task_whose_output_is_damaged_is_decided_again_although_its_job_was_ending() {
    let world = World::new().await;
    let job = voids::record(&world, &mut world.seal(AT_ONCE).await).await;
    let (store, lease, id) = (&world.store, &world.lease, fixture::id_of(&job));
    let decide = async |task, output| {
        let cert = fixture::cert(&job, task, &[0, 0]);
        let output = OutputPlace::Here(vec![output]);
        let commit = Commit {
            decisions: vec![NewDecision::of_cert(
                &cert,
                cert.encode(fixture::chain()),
                output,
            )],
            ..Commit::default()
        };
        store.commit_decisions(lease, &commit, BEGAN).await.unwrap();
    };
    for task in 0..3 {
        decide(task, 1).await;
    }
    let closed = store.job_close(lease, id, &JobEnd::Complete, None, BEGAN);
    assert!(closed.await.unwrap().is_some());

    let mut sealing = world.start(AT_ONCE, world.links()).await;
    for task in 0..3 {
        assert_eq!(sealing.dropped().await, Dropped::Decision { job: id, task });
    }
    let record = store.job_get(id).await.unwrap().unwrap();
    assert_eq!((record.stage, record.accepted), (JobStage::Running, 0));
    decide(0, 0).await;
    assert_eq!(sealing.stored().await.tasks.len(), 1);
}

#[tokio::test]
async fn a_block_that_one_node_accepted_before_its_module_was_lost_is_given_up() {
    let world = founded().await;
    let prog = world.publish("count", LARGE).await;
    let mut links = world.links();
    let (_second, second) = hanging(world.nodes[1].ack_key()).await;
    let (_third, third) = hanging(world.nodes[2].ack_key()).await;
    let (mut sealer, _reports) = world.sealer(AT_ONCE, links.clone()).await;
    assert!(sealer.take_the_lead().await.unwrap().is_none());
    let block = sealer.next_block().await.unwrap();
    (links[1], links[2]) = (second, third);
    let (mut alone, _reports) = world.sealer(AT_ONCE, links).await;
    alone.ballot = sealer.ballot;
    let accepted = async {
        while world.nodes[0].promised().await.unwrap().accepted.is_none() {
            tokio::task::yield_now().await;
        }
    };
    tokio::select! {
        acks = alone.acks(&block) => panic!("{acks:?}"),
        () = accepted => {}
    }
    drop((sealer, alone));
    assert_eq!(damage(world.folder.path(), prog.module_sha256), 2);

    let mut sealing = world.start(AT_ONCE, world.links()).await;
    let dropped = sealing.dropped().await;
    assert!(matches!(dropped, Dropped::Program { .. }), "{dropped:?}");
    assert_continues(&world, &mut sealing).await;
    world.publish("count", LARGE).await;
    sealing.stored().await;
}

#[tokio::test]
async fn a_block_that_a_quorum_has_accepted_is_never_given_up() {
    let world = founded().await;
    let prog = world.publish("count", LARGE).await;
    let (mut sealer, _reports) = world.sealer(AT_ONCE, world.links()).await;
    assert!(sealer.take_the_lead().await.unwrap().is_none());
    let block = sealer.next_block().await.unwrap();
    assert!(sealer.acks(&block).await.is_ok());
    assert!(damage(world.folder.path(), prog.module_sha256) >= 3);

    let names = ["s1", "s2", "s3"].map(|name| (name.to_owned(), vec![prog.module_sha256]));
    let lacking = Lacking::from(names);
    assert!(!sealer.rule_out(&block, &lacking).await.unwrap());
    drop(sealer);
    let _sealing = world.seal(AT_ONCE).await;
    assert_eq!(world.blocks().await.last(), Some(&block.entries));
}

#[tokio::test]
async fn a_job_whose_input_is_lost_stops_with_the_cause_and_an_outage_is_no_loss() {
    let world = World::new().await;
    let mut sealing = world.seal(AT_ONCE).await;
    let prog = world.publish("count", LARGE).await;
    sealing.stored().await;
    let (store, input) = (&world.store, vec![7; LARGE]);
    let sha256 = store.blob_put(&input, BEGAN).await.unwrap().sha256;
    let owner = fixture::job().submitter_key;
    let uploaded = store.blob_own(owner, sha256, LARGE as u64, BEGAN);
    uploaded.await.unwrap();

    let folder = store.blob_store().unwrap().location().folder().unwrap();
    let away = folder.with_extension("away");
    fs::rename(folder, &away).unwrap();
    assert!(!store.blob_find(sha256).await.unwrap_err().is_nowhere());
    fs::rename(&away, folder).unwrap();
    assert!(!store.blob_is_lost(sha256).await.unwrap());

    fs::remove_file(&copies(folder, sha256)[0]).unwrap();
    let job = begin(&world, &prog, &[leaf(&input)]).await;
    let dropped = sealing.dropped().await;
    assert!(matches!(dropped, Dropped::Jobs(stopped) if stopped.jobs == [job]));
    let record = store.job_get(job).await.unwrap().unwrap();
    assert_eq!(record.reason.as_deref(), Some(JobReason::Lost.words()));
    let read = store.blob_bytes(sha256, u64::MAX).await;
    assert!(matches!(read, Err(StoreError::BlobLost(_))), "{read:?}");
    assert_eq!(store.job_missing_total(job).await.unwrap(), 1);
    assert_continues(&world, &mut sealing).await;

    store.blob_put(&input, BEGAN).await.unwrap();
    assert_eq!(store.job_missing_total(job).await.unwrap(), 0);
    assert_eq!(store.blob_find(sha256).await.unwrap(), input);
}

#[tokio::test]
async fn each_absence_of_the_blob_folder_has_its_own_minute_before_it_counts_as_wiped() {
    let world = founded().await;
    world.publish("count", LARGE).await;
    let store = &world.store;
    let folder = store.blob_store().unwrap().location().folder().unwrap();
    let away = folder.with_extension("away");
    let pass_a_minute = async || {
        tokio::time::pause();
        tokio::time::advance(Duration::from_secs(61)).await;
        tokio::time::resume();
    };
    let go_away = async || {
        fs::rename(folder, &away).unwrap();
        assert!(!store.blob_store_reads(None).await.unwrap());
    };
    go_away().await;
    fs::remove_dir_all(folder).unwrap();
    fs::rename(&away, folder).unwrap();
    assert!(store.blob_store_reads(None).await.unwrap());
    pass_a_minute().await;
    go_away().await;
    pass_a_minute().await;
    assert!(store.blob_store_reads(None).await.unwrap(), "it is wiped");
}

#[tokio::test]
async fn one_lost_input_leads_to_the_others_of_its_job() {
    let world = World::new().await;
    let mut sealing = world.seal(AT_ONCE).await;
    let prog = world.publish("count", 100).await;
    sealing.stored().await;
    let inputs = [1, 2, 3].map(|byte| vec![byte; LARGE]);
    for input in &inputs {
        world.store.blob_put(input, BEGAN).await.unwrap();
    }
    begin(&world, &prog, &inputs.each_ref().map(|input| leaf(input))).await;
    sealing.stored().await;
    let [first, second, _] = inputs.map(|input| Digest::of(&input));
    let has_it = async |node: &storage_node::StorageNode| {
        let missing = node.blobs.missing(&[first, second]).await;
        missing.unwrap().is_empty()
    };
    for node in &world.nodes {
        while !has_it(node).await {}
    }
    for sha256 in [first, second] {
        assert_eq!(damage(world.folder.path(), sha256), 4);
    }
    assert!(world.store.blob_find(first).await.is_err());
    world.store.find_further_losses().await.unwrap();
    let lost = world.store.blobs_lost(None, 10).await.unwrap();
    assert_eq!(lost, [first.min(second), first.max(second)]);
}

#[tokio::test]
async fn a_version_whose_chunk_is_damaged_in_the_database_is_not_published() {
    let world = founded().await;
    sources::begin(&world, 3).await;
    let file = world.store.sqlite_file().unwrap().to_str().unwrap();
    let mut database = sqlx::SqliteConnection::connect(file).await.unwrap();
    let damage = sqlx::query("UPDATE blobs SET body = x'00' WHERE len = 8");
    damage.execute(&mut database).await.unwrap();

    let mut sealing = world.start(AT_ONCE, world.links()).await;
    assert_eq!(sealing.dropped().await, Dropped::Entry(EntryKind::Source));
    assert_continues(&world, &mut sealing).await;
}

#[tokio::test]
async fn a_leaf_list_that_is_damaged_at_all_storage_nodes_is_sent_again() {
    let world = World::new().await;
    let mut sealing = world.seal(AT_ONCE).await;
    let prog = world.publish("count", 100).await;
    sealing.stored().await;
    world.store.blob_put(CHUNKS[0], BEGAN).await.unwrap();
    let leaves = vec![leaf(CHUNKS[0]); 2000];
    let list = encode_list(&leaves);
    for link in world.links() {
        link.put_blob(Digest::of(&list), list.clone())
            .await
            .unwrap();
    }
    assert_eq!(damage(world.folder.path(), Digest::of(&list)), 3);
    let job = begin(&world, &prog, &leaves).await;
    assert_eq!(sealing.stored().await.begun, [job]);
}
