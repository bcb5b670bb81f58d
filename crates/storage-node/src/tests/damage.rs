//! Damaged files: torn and flipped bytes are noticed, and everything that is served matches its
//! hash.

use super::world::{World, cert, open, proof_of, settings};
use crate::wire::{AppendAnswer, Refusal};
use crate::{StorageError, StorageNode};
use platform::data_dir::DataDir;
use shared::ids::Digest;
use sqlx::{ConnectOptions as _, Connection as _};
use std::sync::Arc;
use std::time::Duration;

/// Changes rows of the first node's database while the node is open.
pub(super) async fn damage_rows(world: &World, sql: &'static str) {
    assert!(change(world, sql).await > 0, "{sql}");
}

pub(super) async fn change(world: &World, sql: &'static str) -> u64 {
    change_of(world, 0, sql).await
}

pub(super) async fn change_of(world: &World, node: usize, sql: &'static str) -> u64 {
    let directory = world.folder.path().join(format!("s{}", node + 1));
    let file = directory.join("storage.sqlite");
    let options = sqlx::sqlite::SqliteConnectOptions::new().filename(file);
    let mut connection = options.connect().await.unwrap();
    let done = sqlx::query(sql).execute(&mut connection).await.unwrap();
    connection.close().await.unwrap();
    done.rows_affected()
}

/// Overwrites one byte in the body of block 3 and keeps its length.
pub(super) const FLIP_BLOCK_3: &str = "UPDATE block_bodies SET body = \
     substr(body, 1, 100) || CAST(x'ff' AS BLOB) || substr(body, 102) WHERE height = 3";

#[tokio::test]
async fn a_flipped_byte_in_a_committed_block_is_never_handed_out() {
    let mut world = World::with_job(1).await;
    world.add(1, &[cert(0)]).await;
    world.add(1, &[cert(1)]).await;
    let first = world.tip.size() - 4;
    let node = world.first();
    assert!(node.log.entries(first, 1).await.unwrap().is_some());
    damage_rows(&world, FLIP_BLOCK_3).await;
    for damaged in [
        node.log.entries(first, 1).await.map(|_| ()),
        node.log.block(3).await.map(|_| ()),
        node.log.blocks(3).await.map(|_| ()),
    ] {
        assert!(
            matches!(damaged, Err(StorageError::Damaged { .. })),
            "{damaged:?}"
        );
    }
    // Everything else goes on.
    assert!(node.log.block(4).await.unwrap().is_some());
    world.restart(0).await;
    world.add(1, &[cert(2)]).await;
}

#[tokio::test]
async fn a_damaged_blob_is_not_handed_out() {
    let world = World::with_program(1).await;
    let module = super::world::prog().module_sha256;
    assert!(world.first().blobs.read(module).await.unwrap().is_some());
    damage_rows(
        &world,
        "UPDATE blobs SET body = CAST('originaX' AS BLOB) WHERE body = CAST('original' AS BLOB)",
    )
    .await;
    let read = world.first().blobs.read(module).await;
    assert!(
        matches!(read, Err(StorageError::Damaged { .. })),
        "{read:?}"
    );
}

#[tokio::test]
async fn a_blob_is_lost_while_no_node_has_an_intact_copy() {
    let world = World::with_program(3).await;
    let flip =
        "UPDATE blobs SET body = CAST('originaX' AS BLOB) WHERE body = CAST('original' AS BLOB)";
    for node in 0..2 {
        assert_eq!(change_of(&world, node, flip).await, 1);
    }
    for (others, is_lost) in [(&[1][..], true), (&[1, 2], false)] {
        let (node, others) = (world.first(), world.links(others));
        node.scrub(&others, Duration::ZERO).await.unwrap();
        assert_eq!(node.damage.is_lost(Digest::of(b"original")), is_lost);
    }
}

#[tokio::test]
async fn keys_without_a_database_mean_that_the_node_was_wiped_and_counts_for_nobody() {
    let mut world = World::with_job(1).await;
    world.first().close().await;
    let key = world.first().ack_key();
    world.nodes.clear();
    for file in ["storage.sqlite", "storage.sqlite-wal", "storage.sqlite-shm"] {
        let _ = std::fs::remove_file(world.folder.path().join("s1").join(file));
    }
    let node = open(settings(&world.folder, 1), &world.clock).await;
    let identity = node.identity();
    assert!(identity.wiped);
    assert_eq!(identity.ack_key, key);
    world.nodes = vec![node];
    let prepare = crate::wire::Prepare {
        ballot: 9,
        policy: Some(shared::crypto::codec::Canonical::encode(
            &world.policy,
            super::world::chain(),
        )),
    };
    let refused = world.first().prepare(prepare.clone()).await;
    assert!(
        matches!(refused, Err(StorageError::Refused(Refusal::Wiped))),
        "{refused:?}"
    );
    world.restart(0).await;
    let refused = world.first().prepare(prepare).await;
    assert!(
        matches!(refused, Err(StorageError::Refused(Refusal::Wiped))),
        "{refused:?}"
    );
}

#[tokio::test]
async fn a_wiped_node_knows_that_it_was_wiped_also_when_its_first_start_broke_off() {
    let mut world = World::with_job(1).await;
    world.wipe(0).await;
    // The first start was killed after it had made the tables, before it wrote to them.
    change(&world, "DELETE FROM meta").await;
    world.restart(0).await;
    assert!(world.first().identity().wiped);
}

#[tokio::test]
async fn a_new_node_whose_first_start_broke_off_is_not_taken_for_a_wiped_one() {
    let mut world = World::new(1).await;
    // The first start was killed after it had made the keys, before it recorded that.
    damage_rows(
        &world,
        "UPDATE meta SET name = 'is_new' WHERE name = 'ack_key'",
    )
    .await;
    world.restart(0).await;
    assert!(!world.first().identity().wiped);
    world.prepare(0, 1).await;
}

#[tokio::test]
async fn a_database_without_its_keys_is_refused_with_what_to_do() {
    let world = World::begun(1).await;
    world.first().close().await;
    let directory = world.folder.path().join("s1");
    std::fs::remove_file(directory.join("keys/ack.key")).unwrap();
    let settings = settings(&world.folder, 1);
    let clock = world.clock.clone();
    drop(world.nodes.into_iter().collect::<Vec<_>>());
    let opened = StorageNode::open(settings, clock, Arc::default()).await;
    let error = opened.unwrap_err().to_string();
    assert!(error.contains("keys are missing"), "{error}");
}

#[tokio::test]
async fn one_process_holds_a_node() {
    let world = World::new(1).await;
    let error = DataDir::open(&world.folder.path().join("s1")).unwrap_err();
    assert!(
        error.to_string().contains("another manyhands process"),
        "{error}"
    );
}

#[tokio::test]
async fn a_block_that_cannot_be_written_whole_leaves_no_trace() {
    let mut world = World::with_job(1).await;
    let made = world.make(1, &[cert(0)]);
    let full = "CREATE TRIGGER full BEFORE INSERT ON block_bodies BEGIN SELECT RAISE(ABORT, 'the disk is full'); END";
    change(&world, full).await;
    let failed = world
        .first()
        .append(Arc::new(world.message(5, &made)))
        .await;
    assert!(
        matches!(failed, Err(StorageError::Database(_))),
        "{failed:?}"
    );
    change(&world, "DROP TRIGGER full").await;
    // Neither the block nor the promise of its ballot is stored, in memory or after a restart.
    for _ in 0..2 {
        let prepared = world.prepare(0, 2).await;
        assert_eq!((prepared.promised, prepared.accepted), (2, None));
        world.restart(0).await;
    }
    assert_eq!(
        world
            .first()
            .blobs
            .missing(&[Digest::of(&[0])])
            .await
            .unwrap()
            .len(),
        1
    );
    // The same in the middle of a commit.
    let acks = world.acks(&[0], 5, &made).await;
    let proof = proof_of(&made, acks);
    let full = "CREATE TRIGGER full BEFORE INSERT ON tasks BEGIN SELECT RAISE(ABORT, 'the disk is full'); END";
    change(&world, full).await;
    let failed = world.first().commit(&proof).await;
    assert!(
        matches!(failed, Err(StorageError::Database(_))),
        "{failed:?}"
    );
    change(&world, "DROP TRIGGER full").await;
    assert_eq!(world.first().identity().place.next_height, 3);
    let committed = world.commit(0, &proof).await;
    assert!(matches!(committed, crate::wire::Committed::Cosigned(_)));
    assert_eq!(world.first().identity().place.next_height, 4);
}

#[tokio::test]
async fn a_caller_that_goes_away_in_the_middle_of_a_commit_leaves_the_node_in_order() {
    let mut world = World::with_program(1).await;
    for polls in 0..60 {
        let mut prog = super::world::prog();
        prog.version = format!("2.0.{polls}");
        let prog = shared::ledger::fixture::prog_entry(&prog);
        let made = world.make(1, &[prog]);
        let acks = world.acks(&[0], 1, &made).await;
        let proof = proof_of(&made, acks);
        poll_some(polls, world.first().commit(&proof)).await;
        let committed = world.commit(0, &proof).await;
        assert!(
            matches!(committed, crate::wire::Committed::Cosigned(_)),
            "{polls}: {committed:?}"
        );
        world.go_on(&made);
    }
}

/// Polls a future this many times and then drops it.
pub(crate) async fn poll_some<T>(polls: usize, doing: impl Future<Output = T>) -> Option<T> {
    let mut doing = Box::pin(doing);
    let mut left = polls;
    std::future::poll_fn(|context| {
        if left == 0 {
            return std::task::Poll::Ready(None);
        }
        left -= 1;
        doing.as_mut().poll(context).map(Some)
    })
    .await
}

#[tokio::test]
async fn a_caller_that_goes_away_in_the_middle_of_an_append_leaves_the_node_in_order() {
    let world = World::with_job(1).await;
    let made = world.make(1, &[cert(0), cert(1), cert(2)]);
    for polls in 0..200 {
        let append = world.first().append(Arc::new(world.message(1, &made)));
        let ended = poll_some(polls, append).await;
        if let Some(ended) = ended {
            assert!(matches!(ended.unwrap(), AppendAnswer::Ack(_)));
        }
    }
    let acks = world.acks(&[0], 1, &made).await;
    let committed = world.commit(0, &proof_of(&made, acks)).await;
    assert!(matches!(committed, crate::wire::Committed::Cosigned(_)));
}
