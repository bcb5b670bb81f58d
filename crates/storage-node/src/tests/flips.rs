//! One flipped bit in a file of one storage node. The node may lose its data but takes part again,
//! and the ledger loses nothing.

use super::world::{World, cert, chain, settings};
use crate::StorageNode;
use crate::wire::{AppendAnswer, Prepare};
use shared::crypto::codec::Canonical as _;
use std::fs;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

const FILES: [&str; 3] = ["storage.sqlite", "storage.sqlite-wal", "storage.sqlite-shm"];

fn file(world: &World, name: &str) -> PathBuf {
    world.folder.path().join("s3").join(name)
}

/// Replaces the third node's database with these bytes and opens the node.
async fn open_with(world: &mut World, bytes: &[u8]) -> Result<(), String> {
    if let Some(node) = world.nodes.get(2) {
        node.close().await;
    }
    world.nodes.truncate(2);
    for name in FILES {
        let _ = fs::remove_file(file(world, name));
    }
    fs::write(file(world, FILES[0]), bytes).unwrap();
    let opened = StorageNode::open(
        settings(&world.folder, 3),
        world.clock.clone(),
        Arc::default(),
    );
    world
        .nodes
        .push(opened.await.map_err(|error| error.to_string())?);
    Ok(())
}

/// Has the third node recover and accept the next block. The error says why it does not.
async fn takes_part(world: &World) -> Result<(), String> {
    let others = world.links(&[0, 1]);
    let node = &world.nodes[2];
    if node.identity().wiped {
        let policy = world.policy.encode(chain());
        node.begin_again(&policy).await.unwrap();
        if !node.recover(&others).await.unwrap() {
            return Err("it does not recover".to_owned());
        }
    }
    let scrubbed = node.scrub(&others, Duration::ZERO).await;
    let scrubbed = scrubbed.map_err(|error| format!("scrub: {error}"))?;
    if scrubbed.damaged > 0 {
        return Err(format!("{scrubbed:?}"));
    }
    let made = world.make(1, &[cert(2)]);
    let ballot = 1 + node
        .promised()
        .await
        .map_err(|error| error.to_string())?
        .promised;
    let prepare = Prepare {
        ballot,
        policy: None,
    };
    node.prepare(prepare)
        .await
        .map_err(|error| error.to_string())?;
    match node.append(world.message(ballot, &made).into()).await {
        Ok(AppendAnswer::Ack(_)) => {}
        other => return Err(format!("{other:?}")),
    }
    for height in 0..4 {
        let ours = node
            .log
            .block(height)
            .await
            .map_err(|error| error.to_string())?;
        let theirs = world.first().log.block(height).await.unwrap();
        if ours.map(|(_, entries)| entries) != theirs.map(|(_, entries)| entries) {
            return Err(format!("block {height} is another one"));
        }
    }
    Ok(())
}

/// Opens the third node with these bytes. Damage that is found only in use is left to a restart.
async fn opens_and_takes_part(world: &mut World, bytes: &[u8]) -> Result<(), String> {
    open_with(world, bytes).await?;
    if takes_part(world).await.is_ok() {
        return Ok(());
    }
    world.restart(2).await;
    takes_part(world).await
}

#[tokio::test]
async fn a_node_takes_part_again_after_one_flipped_bit_wherever_it_is() {
    let mut world = World::with_job(3).await;
    world.add(1, &[cert(0), cert(1)]).await;
    world.nodes[2].close().await;
    let bytes = fs::read(file(&world, FILES[0])).unwrap();
    // The second page is left out. It says which build made the tables, and a database with another
    // one is refused, not set aside.
    let places = [20, 101, 1000, 3000].into_iter();
    let places = places.chain((8192..bytes.len()).step_by(7919));
    for at in places {
        let mut flipped = bytes.clone();
        flipped[at] ^= 1 << (at % 8);
        let taken = opens_and_takes_part(&mut world, &flipped).await;
        assert_eq!(taken, Ok(()), "byte {at}");
    }
}
