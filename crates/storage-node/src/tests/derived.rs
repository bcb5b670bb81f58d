//! Wrong derived tables. The records of a node are intact, but what it has derived from them is
//! not, so it refuses a block that a quorum has committed. It starts again as a wiped node.

use super::cleaning::done;
use super::damage::change_of;
use super::world::{World, cert, chain, job, proof_of};
use crate::StorageNode;
use crate::wire::{Append, AppendAnswer, LeafList};
use shared::crypto::codec::Canonical as _;
use shared::ids::{Digest, JobNonce};
use shared::job::leaf::encode_list;
use shared::job::subset;
use shared::ledger::fixture::{cert_of, id_of, job_entry};
use std::sync::Arc;
use std::time::Duration;

const ENDED: &str = "UPDATE jobs SET done_idx = 1";

/// Damages the last of three nodes, which then refuses a block that the others commit.
async fn refuses(
    world: &mut World,
    entry: Vec<u8>,
    damage: &'static str,
) -> (Arc<StorageNode>, Arc<Append>) {
    assert!(change_of(world, 2, damage).await > 0);
    let made = world.make(1, &[entry]);
    let acks = world.acks(&[0, 1], 1, &made).await;
    let proof = proof_of(&made, acks);
    for node in [0, 1] {
        world.commit(node, &proof).await;
    }
    world.go_on(&made);

    let node = world.nodes[2].clone();
    let alone = world.message(1, &made);
    let mut committed = alone.clone();
    committed.committed = Some(proof);
    let mut changed = committed.clone();
    changed.entries = vec![cert(1)];
    // Neither a leader nor a node that forwards a committed block can make the node discard its
    // database by lying.
    for message in [alone, changed] {
        let _ = node.append(message.into()).await;
        assert!(!node.damage.affects_database(), "{damage}");
    }
    let committed = Arc::new(committed);
    let answer = node.append(committed.clone()).await;
    assert!(!matches!(answer, Ok(AppendAnswer::Ack(_))), "{damage}");
    (node, committed)
}

/// The node marks its database as damaged only after all records were compared.
async fn given_up(damage: &'static str) -> (World, Arc<StorageNode>) {
    let mut world = World::with_job(3).await;
    let (node, committed) = refuses(&mut world, cert(0), damage).await;
    for has_compared in [false, true] {
        let _ = node.append(committed.clone()).await;
        assert_eq!(node.damage.affects_database(), has_compared, "{damage}");
        let compared = node.scrub(&world.links(&[0, 1]), Duration::ZERO).await;
        assert_eq!(compared.unwrap().damaged, 0);
    }
    (world, node)
}

/// Opens the node again and returns whether it takes part.
async fn recovers(world: &World, node: &StorageNode) -> bool {
    let reopened = node.reopen_node().await.unwrap();
    assert!(reopened.identity().wiped);
    let policy = world.policy.encode(chain());
    reopened.begin_again(&policy).await.unwrap();
    let has_recovered = reopened.recover(&world.links(&[0, 1])).await.unwrap();
    assert_eq!(reopened.identity().wiped, !has_recovered);
    assert_eq!(reopened.identity().place, world.first().identity().place);
    has_recovered
}

async fn recovers_from(damage: &'static str) {
    let (world, node) = given_up(damage).await;
    assert!(recovers(&world, &node).await);
}

#[tokio::test]
async fn a_node_that_reads_a_damaged_list_of_inputs_has_it_fetched_again_and_goes_on() {
    let mut world = World::with_job(3).await;
    let again = subset::again(
        &job(),
        id_of(&job()),
        &[1, 2],
        job().limits,
        JobNonce([5; 16]),
    );
    let list = encode_list(&subset::leaves(&[1, 2]).collect::<Vec<_>>());
    world.leaf_lists = vec![LeafList {
        input_root: again.input_root,
        sha256: Digest::of(&list),
    }];
    world.blobs = vec![list];
    let entries = [done(&job(), 0), job_entry(&again)];
    world.add(1, &entries).await;
    world.blobs = vec![vec![0]];
    let of_again = cert_of(&again, 0, 1, &[0, 0, 0]).encode(chain());
    let damage = "UPDATE blobs SET body = CAST(CAST(x'ff' AS BLOB) || substr(body, 2) AS BLOB) WHERE len = 8";
    let (node, committed) = refuses(&mut world, of_again, damage).await;
    let compared = node.scrub(&world.links(&[0, 1]), Duration::ZERO).await;
    assert!(compared.unwrap().repaired > 0);
    let answer = node.append(committed).await.unwrap();
    assert!(matches!(answer, AppendAnswer::Ack(_)), "{answer:?}");
    assert!(!node.damage.affects_database());
}

#[tokio::test]
async fn a_node_takes_no_other_history_than_the_one_that_it_had() {
    let (world, node) = given_up(ENDED).await;
    // As if the others had cosigned another block at the height of this node's last one.
    let last = world.folder.path().join("s3/storage.sqlite.last-block");
    let text = std::fs::read_to_string(&last).unwrap();
    let (height, _) = text.split_once(' ').unwrap();
    std::fs::write(&last, format!("{height} {}\n", Digest([7; 32]))).unwrap();
    assert!(!recovers(&world, &node).await);
}

#[tokio::test]
async fn a_node_that_takes_a_job_for_ended_recovers_when_a_quorum_goes_on_with_it() {
    recovers_from(ENDED).await;
}

#[tokio::test]
async fn a_node_that_looks_for_a_job_in_the_wrong_place_recovers() {
    recovers_from("UPDATE jobs SET idx = idx - 1").await;
}
