//! Expired outputs: nodes accept old blocks whose outputs no node has, and fetch those that one
//! still has.

use super::cleaning::done;
use super::damage::change_of;
use super::world::{World, cert, chain, job, prog, proof_of};
use crate::wire::{Append, AppendAnswer, Committed};
use shared::crypto::codec::Canonical as _;
use shared::ids::{DAY_MS, Digest, JobNonce};
use shared::ledger::fixture;
use std::time::Duration;

/// The output that every certificate of the fixture names.
fn output() -> Digest {
    Digest::of(&[0])
}

/// Three nodes and a job that ended long ago. The nodes in `gave_up` have deleted its outputs, and
/// the third node is wiped.
async fn long_ago(gave_up: &[usize]) -> World {
    let mut world = World::with_job(3).await;
    world.add(1, &[cert(0), cert(1)]).await;
    world.add(1, &[done(&job(), 2)]).await;
    world.clock.advance(30 * DAY_MS);
    for node in gave_up {
        world.nodes[*node].clean(7).await.unwrap();
        assert!(!has(&world, *node, output()).await);
    }
    world.wipe(2).await;
    let policy = world.policy.encode(chain());
    world.nodes[2].begin_again(&policy).await.unwrap();
    world
}

async fn has(world: &World, node: usize, blob: Digest) -> bool {
    let missing = world.nodes[node].blobs.missing(&[blob]).await;
    missing.unwrap().is_empty()
}

#[tokio::test]
async fn a_node_takes_old_blocks_without_the_outputs_that_all_have_deleted() {
    let mut world = long_ago(&[0, 1]).await;
    let others = world.links(&[0, 1]);
    assert!(world.nodes[2].recover(&others).await.unwrap());
    assert_eq!(
        world.nodes[2].identity().place,
        world.nodes[0].identity().place
    );
    assert!(has(&world, 2, prog().module_sha256).await);
    // A later job has the same output bytes, which are kept as long as that job needs them.
    let mut later = job();
    later.nonce = JobNonce([9; 16]);
    let of_later = fixture::cert(&later, 0, &[0, 0, 0]).encode(chain());
    world.add(1, &[fixture::job_entry(&later)]).await;
    world.add(1, &[of_later]).await;
    assert_eq!(world.nodes[2].clean(7).await.unwrap().expired_tasks, 2);
    world.clock.advance(30 * DAY_MS);
    world.nodes[2].clean(7).await.unwrap();
    assert!(has(&world, 2, output()).await);
    world.add(1, &[done(&later, 1)]).await;
    world.clock.advance(30 * DAY_MS);
    assert_eq!(world.nodes[2].clean(7).await.unwrap().blobs, 1);
    assert!(!has(&world, 2, output()).await);
}

#[tokio::test]
async fn an_output_that_one_of_the_others_still_has_is_fetched() {
    let world = long_ago(&[0]).await;
    let others = world.links(&[0, 1]);
    assert!(world.nodes[2].recover(&others).await.unwrap());
    assert!(has(&world, 2, output()).await);
}

#[tokio::test]
async fn an_output_that_was_gone_comes_back_from_a_node_that_was_away() {
    let world = long_ago(&[0]).await;
    world.nodes[2].recover(&world.links(&[0])).await.unwrap();
    assert!(!has(&world, 2, output()).await);
    let others = world.links(&[0, 1]);
    let scrubbed = world.nodes[2].scrub(&others, Duration::ZERO);
    assert_eq!(scrubbed.await.unwrap().damaged, 0);
    assert!(has(&world, 2, output()).await);
}

#[tokio::test]
async fn a_block_without_its_module_is_not_taken() {
    let world = long_ago(&[0, 1]).await;
    for node in [0, 1] {
        let lose = "DELETE FROM blobs WHERE body = CAST('original' AS BLOB)";
        assert_eq!(change_of(&world, node, lose).await, 1);
    }
    let others = world.links(&[0, 1]);
    assert!(!world.nodes[2].recover(&others).await.unwrap());
    assert_eq!(world.nodes[2].identity().place.next_height, 1);
}

#[tokio::test]
async fn a_leader_brings_old_blocks_without_their_outputs_and_new_ones_never() {
    let mut world = long_ago(&[0, 1]).await;
    let others = world.links(&[0, 1]);
    // All but the last two blocks, which the leader brings.
    let blocks = world.nodes[0].log.blocks(3).await.unwrap().blocks;
    let hide = "UPDATE blocks SET acks = NULL WHERE height = 3";
    for node in [0, 1] {
        assert_eq!(change_of(&world, node, hide).await, 1);
    }
    world.nodes[2].recover(&others).await.unwrap();
    assert_eq!(world.nodes[2].identity().place.next_height, 3);
    assert_eq!(
        change_of(&world, 2, "DELETE FROM meta WHERE name = 'wiped'").await,
        1
    );
    world.restart(2).await;
    let old = |gone: Vec<Digest>| Append {
        ballot: 1,
        header: blocks[0].header.clone(),
        entries: blocks[0].entries.clone(),
        blobs: Vec::new(),
        leaf_lists: Vec::new(),
        previous: None,
        committed: blocks[0].proof.clone(),
        gone,
    };
    let append = async |world: &World, append: Append| {
        let appended = world.nodes[2].append(append.into()).await;
        appended.unwrap()
    };
    let missing = AppendAnswer::MissingBlobs(vec![output()]);
    assert_eq!(append(&world, old(Vec::new())).await, missing);
    let unproven = Append {
        committed: None,
        ..old(vec![output()])
    };
    assert_eq!(append(&world, unproven).await, missing);
    let appended = append(&world, old(vec![output()])).await;
    assert!(matches!(appended, AppendAnswer::Ack(_)), "{appended:?}");
    // After a restart the node still knows which output it lacks.
    world.restart(2).await;
    let proof = blocks[0].proof.clone().unwrap();
    let committed = world.commit(2, &proof).await;
    assert!(matches!(committed, Committed::Cosigned(_)), "{committed:?}");
    assert!(!has(&world, 2, output()).await);
    // A block that is not committed yet needs the bytes, although they had expired before.
    world.nodes[2]
        .catch_up(&world.links(&[0, 1]))
        .await
        .unwrap();
    world.blobs = Vec::new();
    let mut later = job();
    later.nonce = JobNonce([9; 16]);
    world.add(1, &[fixture::job_entry(&later)]).await;
    let of_later = fixture::cert(&later, 0, &[0, 0, 0]).encode(chain());
    let made = world.make(1, &[of_later]);
    assert_eq!(world.append(2, 1, &made).await, missing);
    world.blobs = vec![vec![0]];
    let acks = world.acks(&[0, 1, 2], 1, &made).await;
    let committed = world.commit(2, &proof_of(&made, acks)).await;
    assert!(matches!(committed, Committed::Cosigned(_)), "{committed:?}");
}
