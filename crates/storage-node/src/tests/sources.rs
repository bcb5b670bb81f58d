//! Shared data: what storage nodes keep of it, and what they check with their tables.

use super::world::{World, chain};
use crate::wire::{AppendAnswer, LeafList};
use bytes::Bytes;
use shared::ids::{DAY_MS, Digest};
use shared::job::leaf::{Leaf, encode_list, input_root};
use shared::ledger::fixture::{
    chunks, grant, grant_entry, job_entry, job_over, source, source_entry,
};
use shared::source::{Source, bytes_of};
use std::collections::BTreeMap;

/// Lets blocks name this list of chunks.
pub(super) fn note(world: &mut World, chunks: &[Leaf]) {
    let list = encode_list(chunks);
    world.leaf_lists.push(LeafList {
        input_root: input_root(chunks.iter().copied()),
        sha256: Digest::of(&list),
    });
    world.blobs.push(list);
}

/// Nodes with version 1 of the source, without its chunks.
pub(super) async fn with_source(count: usize) -> World {
    let mut world = World::with_program(count).await;
    for version in 1..=2 {
        note(&mut world, &chunks(version));
    }
    world.add(1, &[source_entry(&source(1))]).await;
    world
}

/// Stores a chunk on the first node.
async fn put(world: &World, number: u64) -> Digest {
    let bytes = Bytes::copy_from_slice(&number.to_be_bytes());
    let sha256 = Digest::of(&bytes);
    let stream = Box::pin(futures_util::stream::once(async { Ok(bytes) }));
    world.first().blobs.put(sha256, stream).await.unwrap();
    sha256
}

/// Stores the chunks of version 1 on the first node.
async fn put_chunks(world: &World) -> Vec<Digest> {
    let mut all = Vec::new();
    for number in 0..3 {
        all.push(put(world, number).await);
    }
    all
}

#[tokio::test]
async fn what_a_node_has_recorded_of_sources_decides_after_a_restart() {
    let mut world = with_source(1).await;
    world.add(1, &[grant_entry(&grant(1, None))]).await;
    world.restart(0).await;
    world.add(1, &[job_entry(&job_over(&source(1)))]).await;
    world.add(1, &[source_entry(&source(2))]).await;
}

#[tokio::test]
async fn chunks_stay_as_long_as_a_version_that_is_kept_has_them() {
    let mut world = with_source(1).await;
    let all = put_chunks(&world).await;
    world.clock.advance(2 * DAY_MS);
    assert_eq!(world.first().clean(7).await.unwrap().blobs, 0);

    let fewer = &chunks(1)[1..];
    note(&mut world, fewer);
    let newest_only = Source {
        chunk_count: 2,
        bytes: bytes_of(fewer),
        root: input_root(fewer.iter().copied()),
        keep: 1,
        ..source(2)
    };
    world.add(1, &[source_entry(&newest_only)]).await;
    world.clock.advance(2 * DAY_MS);
    assert_eq!(world.first().clean(7).await.unwrap().blobs, 1);
    let missing = world.first().blobs.missing(&all).await.unwrap();
    assert_eq!(missing, all[..1]);
}

#[tokio::test]
async fn a_node_fetches_chunks_that_only_others_have() {
    let world = with_source(2).await;
    let all = put_chunks(&world).await;
    let missing = async || world.nodes[1].blobs.missing(&all).await.unwrap().len();
    assert_eq!(missing().await, 3);
    world.nodes[1].catch_up(&world.links(&[0])).await.unwrap();
    assert_eq!(missing().await, 0);
}

#[tokio::test]
async fn a_node_fetches_all_chunks_at_once_but_those_that_nobody_has() {
    const COUNT: u64 = 600;
    let mut world = World::with_program(2).await;
    // In the order in which a node looks for them. Nobody has the first half.
    let by_hash = (0..COUNT).map(|number| (Digest::of(&number.to_be_bytes()), number));
    let by_hash: BTreeMap<Digest, u64> = by_hash.collect();
    let leaves: Vec<Leaf> = by_hash
        .keys()
        .map(|sha256| Leaf::Chunk {
            sha256: *sha256,
            len: 8,
        })
        .collect();
    note(&mut world, &leaves);
    let large = Source {
        chunk_count: u32::try_from(COUNT).unwrap(),
        bytes: bytes_of(&leaves),
        root: input_root(leaves.iter().copied()),
        ..source(1)
    };
    world.add(1, &[source_entry(&large)]).await;
    let half = by_hash.len() / 2;
    for number in by_hash.values().skip(half) {
        put(&world, *number).await;
    }
    world.nodes[1].catch_up(&world.links(&[0])).await.unwrap();
    let all: Vec<Digest> = by_hash.into_keys().collect();
    let missing = world.nodes[1].blobs.missing(&all).await.unwrap();
    assert_eq!(missing, all[..half]);
}

#[tokio::test]
async fn the_stated_size_is_that_of_the_chunks() {
    let world = with_source(1).await;
    let larger = Source {
        bytes: source(2).bytes + 1,
        ..source(2)
    };
    let signed = larger.sign(chain(), &shared::ledger::fixture::owner());
    let made = world.make(1, &[signed.unwrap()]);
    let answer = world.append(0, 1, &made).await;
    let AppendAnswer::Broken { entry: 0, rule } = answer else {
        panic!("{answer:?}");
    };
    assert!(rule.starts_with("rule source_bytes: "), "{rule}");
}
