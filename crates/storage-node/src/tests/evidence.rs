//! Evidence against a leader that signs two histories. Anyone can check it.

use super::world::{Made, World, cert, chain, heartbeat_of, proof_of};
use crate::wire::{AppendAnswer, HeartbeatAnswer};
use shared::crypto::codec::Canonical as _;
use shared::ledger::entry::evidence::{Evidence, EvidenceKind};

async fn found(world: &World) -> Vec<Evidence> {
    let kept = world.first().evidence.list().await.unwrap();
    let read = kept.iter().map(|(_, entry)| Evidence::decode(entry));
    read.map(|read| read.unwrap().1).collect()
}

/// Two blocks of one height, made in these epochs.
fn two_blocks(world: &World, epochs: [u64; 2]) -> [Made; 2] {
    epochs.map(|epoch| {
        world.clock.advance(1);
        world.make(epoch, &[cert(0)])
    })
}

#[tokio::test]
async fn two_headers_of_one_height_and_epoch_are_kept_as_evidence_that_counts_on_the_ledger() {
    for is_committed in [false, true] {
        let mut world = World::with_job(1).await;
        let [first, second] = two_blocks(&world, [1, 1]);
        let acks = world.acks(&[0], 1, &first).await;
        let proof = proof_of(&first, acks);
        if is_committed {
            world.commit(0, &proof).await;
        }
        // The evidence is found at whatever ballot the second block comes.
        world.prepare(0, 5).await;
        let refused = world.append(0, 2, &second).await;
        assert!(
            matches!(refused, AppendAnswer::StaleBallot { .. }),
            "{refused:?}"
        );
        world.restart(0).await;
        let evidence = found(&world).await;
        let expected = Evidence {
            kind: EvidenceKind::DoubleHeader,
            first: first.header.clone(),
            second: second.header.clone(),
        };
        assert_eq!(evidence, [expected], "committed: {is_committed}");
        world.commit(0, &proof).await;
        world.go_on(&first);
        world.add(5, &[evidence[0].encode(chain())]).await;
    }
}

#[tokio::test]
async fn a_block_that_was_cut_again_in_a_new_epoch_is_no_evidence() {
    let world = World::with_job(1).await;
    let [first, second] = two_blocks(&world, [1, 2]);
    world.acks(&[0], 1, &first).await;
    world.acks(&[0], 1, &first).await;
    world.acks(&[0], 2, &second).await;
    assert_eq!(found(&world).await, []);
}

#[tokio::test]
async fn two_checkpoints_of_one_size_are_kept_as_evidence_that_counts_on_the_ledger() {
    let mut world = World::with_job(1).await;
    let [first, second] = two_blocks(&world, [1, 1]);
    let acks = world.acks(&[0], 1, &first).await;
    world.commit(0, &proof_of(&first, acks)).await;
    let heartbeat = heartbeat_of(proof_of(&second, Vec::new()).log_note);
    let beaten = world.first().heartbeat(&heartbeat).await.unwrap();
    assert!(matches!(beaten, HeartbeatAnswer::Invalid(_)), "{beaten:?}");
    let evidence = found(&world).await;
    assert_eq!(evidence.len(), 1);
    assert_eq!(evidence[0].kind, EvidenceKind::DoubleCheckpoint);
    world.go_on(&first);
    world.add(1, &[evidence[0].encode(chain())]).await;
}
