//! Tests with a storage node that accepts connections and never answers. It must delay nothing.
//!
//! A request to it fails only after a minute, which is longer than these tests wait.

use super::copying::{CHUNKS, begin, leaf};
use super::rebuilding::rebuilding_from;
use super::world::{AT_ONCE, TIMEOUT, World, evidence};
use crate::store::{Store, StoreTarget};
use storage_node::fixture::hanging;

#[tokio::test]
async fn jobs_begin_and_blocks_are_stored_while_one_storage_node_hangs() {
    let world = World::new().await;
    let mut links = world.links();
    let (_listener, silent) = hanging(world.nodes[0].ack_key()).await;
    links[0] = silent;
    let mut sealing = world.seal_with(AT_ONCE, links).await;
    let prog = world.publish("count", 100).await;
    sealing.stored().await;
    for chunk in CHUNKS {
        let put = world.store.blob_put(chunk, world.clock.now());
        put.await.unwrap();
    }
    let job = begin(&world, &prog, &CHUNKS.map(leaf)).await;
    assert_eq!(sealing.stored().await.begun, [job]);
    for liar in 1..=20 {
        world.queue(vec![evidence(liar)]).await;
        sealing.stored().await;
    }
}

#[tokio::test]
async fn a_node_that_was_away_catches_up_and_completes_the_quorum_while_another_hangs() {
    let world = World::new().await;
    let mut links = world.links();
    let (_away, silent) = hanging(world.nodes[1].ack_key()).await;
    links[1] = silent;
    let mut sealing = world.seal_with(AT_ONCE, links).await;
    for liar in 1..=3 {
        world.queue(vec![evidence(liar)]).await;
        sealing.stored().await;
    }
    drop(sealing);

    let mut links = world.links();
    let (_frozen, silent) = hanging(world.nodes[0].ack_key()).await;
    links[0] = silent;
    let mut sealing = world.start(AT_ONCE, links).await;
    world.queue(vec![evidence(4)]).await;
    sealing.stored().await;
}

#[tokio::test]
async fn a_database_is_rebuilt_while_the_first_storage_node_hangs() {
    let world = World::new().await;
    let mut sealing = world.seal(AT_ONCE).await;
    world.publish("count", 100).await;
    sealing.stored().await;

    let mut links = world.links();
    let (_listener, silent) = hanging(world.nodes[0].ack_key()).await;
    links[0] = silent;
    let target = StoreTarget::Sqlite(world.folder.path().join("new.sqlite"));
    let store = Store::open(&target).await.unwrap();
    let mut rebuilding = rebuilding_from(&world, &store, links).await;
    let read = tokio::time::timeout(TIMEOUT, rebuilding.read()).await;
    read.expect("nobody waits for the one that hangs").unwrap();
    assert_eq!(rebuilding.rebuilt().blocks, 2);
}
