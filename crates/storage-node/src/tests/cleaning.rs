//! Retention: inputs are kept until the job's Done, outputs some days longer, the rest for good.

use super::world::{World, cert, chain, chunk_job, job, prog};
use crate::CleanReport;
use crate::wire::LeafList;
use bytes::Bytes;
use shared::crypto::codec::Canonical as _;
use shared::ids::{DAY_MS, Digest};
use shared::job::Job;
use shared::job::leaf::encode_list;
use shared::job::subset;
use shared::ledger::entry::done::DoneReason;
use shared::ledger::fixture;

pub(super) fn done(job: &Job, accepted: u32) -> Vec<u8> {
    fixture::done_of(fixture::id_of(job), accepted, 0, DoneReason::Stopped).encode(chain())
}

pub(super) async fn put(world: &World, bytes: &'static [u8]) -> Digest {
    let sha256 = Digest::of(bytes);
    let stream = Box::pin(futures_util::stream::once(async {
        Ok(Bytes::from_static(bytes))
    }));
    world.first().blobs.put(sha256, stream).await.unwrap();
    sha256
}

/// Whether the job's submitter is told that the outputs have expired.
async fn has_expired(world: &World) -> bool {
    let stored = world.first().jobs.get(fixture::id_of(&job())).await;
    stored.unwrap().unwrap().expired
}

async fn has(world: &World, sha256: Digest) -> bool {
    has_at(world, 0, sha256).await
}

async fn has_at(world: &World, node: usize, sha256: Digest) -> bool {
    let missing = world.nodes[node].blobs.missing(&[sha256]).await;
    missing.unwrap().is_empty()
}

#[tokio::test]
async fn outputs_go_some_days_after_the_jobs_end_and_modules_never() {
    let mut world = World::with_job(1).await;
    world.add(1, &[cert(0), cert(1)]).await;
    let output = Digest::of(&[0]);
    world.clock.advance(50 * DAY_MS);
    assert_eq!(
        world.first().clean(7).await.unwrap(),
        CleanReport::default()
    );
    assert!(has(&world, output).await);
    world.add(1, &[done(&job(), 2)]).await;
    world.clock.advance(6 * DAY_MS);
    world.first().clean(7).await.unwrap();
    assert!(has(&world, output).await);
    assert!(!has_expired(&world).await);
    world.clock.advance(2 * DAY_MS);
    let cleaned = world.first().clean(7).await.unwrap();
    assert_eq!((cleaned.expired_tasks, cleaned.blobs), (2, 1));
    assert!(!has(&world, output).await);
    assert!(has_expired(&world).await);
    assert!(has(&world, prog().module_sha256).await);
    assert!(has(&world, Digest::of(b"manifest")).await);
    assert_eq!(
        world.first().clean(7).await.unwrap(),
        CleanReport::default()
    );
}

#[tokio::test]
async fn one_wrong_reading_of_the_clock_deletes_nothing() {
    let mut world = World::with_job(1).await;
    world.add(1, &[cert(0), cert(1)]).await;
    world.add(1, &[done(&job(), 2)]).await;
    let stray = put(&world, b"stray").await;
    let output = Digest::of(&[0]);
    world.first().save_time().await.unwrap();
    // The node runs for five seconds with a clock that is 40 days ahead.
    let ahead = 40 * DAY_MS.cast_signed();
    world.clock.jump(ahead);
    world.restart(0).await;
    assert_eq!(
        world.first().clean(7).await.unwrap(),
        CleanReport::default()
    );
    world.clock.advance(5_000);
    world.first().save_time().await.unwrap();
    world.clock.jump(-ahead);
    world.restart(0).await;
    // The clock jumps while the node runs.
    world.clock.jump(ahead);
    assert_eq!(
        world.first().clean(7).await.unwrap(),
        CleanReport::default()
    );
    assert!(has(&world, output).await && has(&world, stray).await);
    assert!(!has_expired(&world).await);
    // This time the clock is right: the machine was off.
    for _ in 0..25 {
        world.clock.advance(DAY_MS / 24);
        world.first().save_time().await.unwrap();
        world.restart(0).await;
    }
    assert_eq!(world.first().clean(7).await.unwrap().expired_tasks, 2);
    assert!(!has(&world, output).await && !has(&world, stray).await);
}

#[tokio::test]
async fn an_output_that_another_job_names_too_stays_with_that_job() {
    let mut world = World::with_job(1).await;
    let mut other = job();
    other.nonce = shared::ids::JobNonce([9; 16]);
    world.add(1, &[fixture::job_entry(&other)]).await;
    let of_other = fixture::cert(&other, 0, &[0, 0, 0]).encode(chain());
    world.add(1, &[cert(0), of_other, done(&job(), 1)]).await;
    world.clock.advance(30 * DAY_MS);
    assert_eq!(world.first().clean(7).await.unwrap().expired_tasks, 1);
    assert!(has(&world, Digest::of(&[0])).await);
    world.add(1, &[done(&other, 1)]).await;
    world.clock.advance(30 * DAY_MS);
    assert_eq!(world.first().clean(7).await.unwrap().blobs, 1);
    assert!(!has(&world, Digest::of(&[0])).await);
}

#[tokio::test]
async fn inputs_stay_until_the_jobs_end_and_what_nothing_names_for_a_day() {
    let mut world = World::with_program(1).await;
    let (job, list) = chunk_job();
    let list_name = Digest::of(&list);
    world.leaf_lists = vec![LeafList {
        input_root: job.input_root,
        sha256: list_name,
    }];
    world.blobs = vec![list];
    world.add(1, &[fixture::job_entry(&job)]).await;
    let input = put(&world, b"two").await;
    let stray = put(&world, b"stray").await;
    world.first().clean(7).await.unwrap();
    assert!(has(&world, stray).await);
    world.clock.advance(2 * DAY_MS);
    assert_eq!(world.first().clean(7).await.unwrap().blobs, 1);
    assert!(has(&world, input).await && !has(&world, stray).await);
    world.add(1, &[done(&job, 0)]).await;
    world.clock.advance(2 * DAY_MS);
    assert_eq!(world.first().clean(7).await.unwrap().blobs, 1);
    assert!(!has(&world, input).await);
    assert!(has(&world, list_name).await);
}

#[tokio::test]
async fn a_common_file_stays_as_long_as_the_outputs_that_are_folded_with_it() {
    let mut world = World::with_program(2).await;
    let common = put(&world, b"everybody reads this").await;
    let job = Job {
        common_sha256: common,
        ..job()
    };
    world.blobs = Vec::new();
    world.add(1, &[fixture::job_entry(&job)]).await;
    world.blobs = vec![vec![0]];
    let of_job = fixture::cert(&job, 0, &[0, 0, 0]).encode(chain());
    world.add(1, &[of_job, done(&job, 1)]).await;
    // The leader copies the common file only to a quorum.
    assert!(!has_at(&world, 1, common).await);
    let others = world.links(&[0]);
    world.nodes[1].catch_up(&others).await.unwrap();
    world.clock.advance(6 * DAY_MS);
    for node in [0, 1] {
        world.nodes[node].clean(7).await.unwrap();
        assert!(has_at(&world, node, common).await);
    }
    world.clock.advance(2 * DAY_MS);
    for node in [0, 1] {
        assert_eq!(world.nodes[node].clean(7).await.unwrap().blobs, 2);
        assert!(!has_at(&world, node, common).await);
    }
}

#[tokio::test]
async fn chunks_of_files_are_fetched_and_kept_like_a_common_file() {
    // Without the flag, the same bytes are a common file and name no chunks.
    for files in [true, false] {
        let mut world = World::with_program(2).await;
        let chunk = put(&world, b"weights").await;
        let list = fixture::file_list(&[("model", b"weights")]);
        let job = Job {
            common_sha256: put(&world, list.leak()).await,
            files,
            ..job()
        };
        world.add(1, &[fixture::job_entry(&job)]).await;
        world.add(1, &[done(&job, 0)]).await;
        assert!(!has_at(&world, 1, chunk).await);
        world.nodes[1].catch_up(&world.links(&[0])).await.unwrap();
        for (days, is_kept) in [(6, files), (2, false)] {
            world.clock.advance(days * DAY_MS);
            for node in [0, 1] {
                world.nodes[node].clean(7).await.unwrap();
                assert_eq!(has_at(&world, node, chunk).await, is_kept);
            }
        }
    }
}

#[tokio::test]
async fn what_the_accepted_block_names_stays() {
    let mut world = World::with_job(1).await;
    let made = world.make(1, &[cert(0)]);
    let acks = world.acks(&[0], 1, &made).await;
    world.clock.advance(40 * DAY_MS);
    world.first().save_time().await.unwrap();
    world.restart(0).await;
    assert_eq!(world.first().clean(7).await.unwrap().blobs, 0);
    let committed = world.commit(0, &super::world::proof_of(&made, acks)).await;
    assert!(matches!(committed, crate::wire::Committed::Cosigned(_)));
    assert!(has(&world, Digest::of(&[0])).await);
}

#[tokio::test]
async fn a_leaf_list_whose_block_never_came_is_asked_for_again() {
    let mut world = World::with_program(1).await;
    let (job, list) = chunk_job();
    let name = LeafList {
        input_root: job.input_root,
        sha256: Digest::of(&list),
    };
    world.leaf_lists = vec![name];
    world
        .first()
        .blobs
        .put_all(std::slice::from_ref(&list))
        .await
        .unwrap();
    // The list is recorded, and then the block is refused.
    let bad = world.make(1, &[fixture::job_entry(&job), cert(0)]);
    world.append(0, 1, &bad).await;
    assert!(has(&world, name.sha256).await);
    world.clock.advance(2 * DAY_MS);
    world.first().clean(7).await.unwrap();
    assert!(!has(&world, name.sha256).await);
    world.blobs = vec![list];
    world.add(1, &[fixture::job_entry(&job)]).await;
    assert!(has(&world, name.sha256).await);
}

#[tokio::test]
async fn what_is_asked_for_or_put_again_stays_for_another_day() {
    let mut world = World::with_program(1).await;
    let (job, list) = chunk_job();
    let (asked, again) = (put(&world, b"one").await, put(&world, b"two").await);
    let large: &[u8] = vec![7; 300_000].leak();
    let (large_again, stray) = (put(&world, large).await, put(&world, b"three").await);
    world.clock.advance(2 * DAY_MS);
    // Another job names the same inputs. The leader finds one here and sends the others again
    // before it cuts the block.
    assert!(has(&world, asked).await);
    put(&world, b"two").await;
    put(&world, large).await;
    assert_eq!(world.first().clean(7).await.unwrap().blobs, 1);
    world.leaf_lists = vec![LeafList {
        input_root: job.input_root,
        sha256: Digest::of(&list),
    }];
    world.blobs = vec![list];
    world.add(1, &[fixture::job_entry(&job)]).await;
    assert!(!has(&world, stray).await);
    world.clock.advance(2 * DAY_MS);
    assert_eq!(world.first().clean(7).await.unwrap().blobs, 1);
    assert!(has(&world, asked).await && has(&world, again).await);
    assert!(!has(&world, large_again).await);
}

#[tokio::test]
async fn a_blob_that_is_asked_for_while_the_node_cleans_is_not_deleted() {
    let world = World::with_program(1).await;
    let input = put(&world, b"one").await;
    let before = world.clock.now();
    world.clock.advance(2 * DAY_MS);
    let unused = world.first().db().unused_blobs(before).await.unwrap();
    assert_eq!(unused, [input]);
    assert!(has(&world, input).await);
    let mut tx = world.first().db().tx("test").await.unwrap();
    assert_eq!(tx.delete_unused(&unused, before).await.unwrap(), 0);
    tx.commit().await.unwrap();
    assert!(has(&world, input).await);
}

#[tokio::test]
async fn a_job_keeps_its_outputs_as_long_as_those_that_run_its_tasks_again() {
    let mut world = World::with_job(1).await;
    world.add(1, &[cert(0)]).await;
    let tasks = &[1, 2][..];
    let parent = fixture::id_of(&job());
    let nonce = shared::ids::JobNonce([5; 16]);
    let again = subset::again(&job(), parent, tasks, job().limits, nonce);
    let list = encode_list(&subset::leaves(tasks).collect::<Vec<_>>());
    world.leaf_lists = vec![LeafList {
        input_root: again.input_root,
        sha256: Digest::of(&list),
    }];
    world.blobs = vec![list];
    world.add(1, &[done(&job(), 1)]).await;
    world.add(1, &[fixture::job_entry(&again)]).await;
    world.clock.advance(30 * DAY_MS);
    assert_eq!(
        world.first().clean(7).await.unwrap(),
        CleanReport::default()
    );
    world.add(1, &[done(&again, 0)]).await;
    assert_eq!(
        world.first().clean(7).await.unwrap(),
        CleanReport::default()
    );
    world.clock.advance(8 * DAY_MS);
    assert_eq!(world.first().clean(7).await.unwrap().expired_tasks, 1);
    assert!(!has(&world, Digest::of(&[0])).await);
}
