//! A lost store gets the files of open jobs from the storage nodes.

use super::super::world::{AT_ONCE, World};
use super::{new_store, rebuilding, record, signed, take_lease};
use crate::store::{INLINE_BYTES, JobStage, NewStandingJob};
use shared::api::jobs::Priority;
use shared::ids::Digest;
use shared::job::Job;
use shared::ledger::fixture::{self, BEGAN};

#[tokio::test]
async fn files_come_back_for_their_job_and_not_for_a_standing_job_that_only_names_them() {
    let world = World::new().await;
    let mut sealing = world.seal(AT_ONCE).await;
    let prog = world.publish("count", 100).await;
    sealing.stored().await;
    // Long paths make the list an object in the blob store.
    let paths: Vec<_> = (0..300).map(|number| format!("{number:0250}")).collect();
    let files = paths.iter().map(|path| (path.as_str(), &b"weights"[..]));
    let list = fixture::file_list(&files.collect::<Vec<_>>());
    assert!(list.len() > INLINE_BYTES);
    world.store.blob_put(&list, BEGAN).await.unwrap();
    let chunk = world.store.blob_put(b"weights", BEGAN).await.unwrap();
    let job = Job {
        module_sha256: prog.module_sha256,
        manifest_sha256: prog.manifest_sha256,
        common_sha256: Digest::of(&list),
        files: true,
        ..fixture::job()
    };
    let id = record(&world, &mut sealing, &signed(&job), &[], &[]).await;
    drop(sealing);

    let store = new_store(&world, "files.sqlite").await;
    let stranger = fixture::owner().submitter_key();
    let mut naming = fixture::standing_job();
    naming.job.common_sha256 = chunk.sha256;
    let naming = fixture::signed_standing(&naming);
    let naming = NewStandingJob {
        id: naming.id(),
        submitter_key: stranger,
        signed: naming.encode(),
        title: String::new(),
        program: "count@1.0.0".to_owned(),
        reads: "logs".to_owned(),
        publishes: None,
        version: 0,
        created_at_ms: BEGAN,
        priority: Priority::Normal,
        refuses_wrong_input: false,
    };
    store.standing_add(&naming).await.unwrap();
    let mut rebuilding = rebuilding(&world, &store).await;
    rebuilding.read().await.unwrap();
    rebuilding.fetch_inputs().await.unwrap();
    assert_eq!(store.blob_info(chunk.sha256).await.unwrap(), Some(chunk));
    assert_eq!(store.job_inputs(id, None, 9).await.unwrap().len(), 2);
    assert!(store.job_has_all_inputs(id).await.unwrap());
    assert!(store.uses_files_feature().await.unwrap());
    assert!(!store.blob_is_owned(stranger, chunk.sha256).await.unwrap());

    // Now the database outlives its blob store, and no storage node has a standing job's list.
    let files = paths.iter().map(|path| (path.as_str(), &b"other"[..]));
    let gone = fixture::file_list(&files.collect::<Vec<_>>());
    let mut standing = fixture::standing_job();
    standing.job.common_sha256 = store.blob_put(&gone, BEGAN).await.unwrap().sha256;
    standing.job.files = true;
    let standing = fixture::signed_standing(&standing);
    let standing = NewStandingJob {
        id: standing.id(),
        signed: standing.encode(),
        ..naming
    };
    let folder = store.blob_store().unwrap().location().folder().unwrap();
    std::fs::remove_dir_all(folder).unwrap();
    std::fs::create_dir(folder).unwrap();
    let lease = take_lease(&store).await;
    store.standing_add_again(&lease, &standing).await.unwrap();
    let rebuilding = super::rebuilding(&world, &store).await;
    rebuilding.fetch_inputs().await.unwrap();
    let found = store.job_get(id).await.unwrap().unwrap();
    assert_eq!(found.stage, JobStage::Running);
    let read = store.blob_bytes(job.common_sha256, u64::MAX).await;
    assert_eq!(read.unwrap(), Some(list));
}
