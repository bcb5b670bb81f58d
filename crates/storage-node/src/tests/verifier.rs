//! A leader that has lost its database verifies its ledger: only blocks that a quorum has committed
//! count, from whichever node they come.

use super::world::{World, cert, chain, job};
use crate::wire::{CommitProof, CommittedBlock};
use crate::{LedgerVerifier, VoidPlace};
use server::signatures::SignatureMemory;
use shared::crypto::SecretKey;
use shared::crypto::codec::Canonical as _;
use shared::ids::LeaderKey;
use shared::ledger::fixture::{self, ORIGIN};
use shared::ledger::log::note::{SignatureKind, VKey};
use std::sync::Arc;

/// Changes a block.
type Lie = Box<dyn Fn(&mut CommittedBlock)>;

fn verifier(leader: LeaderKey, log: &SecretKey) -> LedgerVerifier {
    let log = VKey::new(ORIGIN, SignatureKind::Ed25519, log.public_bytes());
    LedgerVerifier::new(
        chain(),
        leader,
        log.unwrap(),
        Arc::new(SignatureMemory::default()),
    )
}

fn ours() -> LedgerVerifier {
    verifier(fixture::leader().leader_key(), &fixture::log_key())
}

/// Blocks of a ledger with a job and its three certificates.
async fn blocks() -> (World, Vec<CommittedBlock>) {
    let mut world = World::with_job(3).await;
    world.add(1, &[cert(0), cert(1), cert(2)]).await;
    let blocks = world.first().log.blocks(0).await.unwrap().blocks;
    (world, blocks)
}

#[tokio::test]
async fn the_whole_ledger_is_followed_from_block_0() {
    let (world, blocks) = blocks().await;
    let mut verifier = ours();
    for block in blocks {
        let proven = verifier.prove(block).unwrap();
        verifier.take(proven).await.unwrap();
    }
    assert_eq!(verifier.next_height(), 4);
    let head = world.tip.head.unwrap();
    assert_eq!(verifier.next_height(), head.height + 1);
}

#[tokio::test]
async fn what_a_lying_storage_node_gives_is_refused_and_the_true_block_still_taken() {
    let (_world, blocks) = blocks().await;
    let proof = |block: &mut CommittedBlock, change: fn(&mut CommitProof)| {
        change(block.proof.as_mut().unwrap());
    };
    let lies: [(&str, Lie); 7] = [
        ("body_root", Box::new(|block| block.entries[0] = cert(2))),
        ("body_root", Box::new(|block| block.entries.clear())),
        ("nothing shows", Box::new(|block| block.proof = None)),
        (
            "rule acks",
            Box::new(move |block| proof(block, |proof| proof.acks.truncate(1))),
        ),
        (
            "rule acks",
            Box::new(move |block| proof(block, |proof| proof.acks[0][60] ^= 1)),
        ),
        (
            "rule checkpoint",
            Box::new(move |block| proof(block, |proof| proof.log_note.clear())),
        ),
        ("rule header", Box::new(|block| block.header[70] ^= 1)),
    ];
    let mut verifier = ours();
    for block in &blocks {
        if block.entries.len() == 3 {
            for (why, lie) in &lies {
                let mut changed = block.clone();
                lie(&mut changed);
                let refused = verifier.prove(changed).unwrap_err();
                assert!(refused.contains(why), "{why}: {refused}");
            }
        }
        let proven = verifier.prove(block.clone()).unwrap();
        verifier.take(proven).await.unwrap();
        assert!(
            verifier.prove(block.clone()).is_err(),
            "the same block again"
        );
    }
    assert!(job().task_count == 3 && verifier.next_height() == 4);
}

#[tokio::test]
async fn the_ledger_of_another_leader_or_log_key_is_not_ours() {
    let (_world, blocks) = blocks().await;
    let stranger = SecretKey::from_seed(&[77; 32]);
    for verifier in [
        verifier(stranger.leader_key(), &fixture::log_key()),
        verifier(fixture::leader().leader_key(), &stranger),
    ] {
        assert!(verifier.prove(blocks[0].clone()).is_err());
    }
}

#[tokio::test]
async fn a_certificate_that_is_declared_void_is_asked_for_by_its_place() {
    let (mut world, before) = blocks().await;
    let index = world.tip.size() - 4;
    let lie = fixture::cert(&job(), 0, &[0, 0, 0]);
    world.blobs = Vec::new();
    world
        .add(1, &[fixture::void(&lie, index).encode(chain())])
        .await;
    let void = world.first().log.blocks(4).await.unwrap().blocks.remove(0);
    for is_known in [true, false] {
        let mut verifier = ours();
        for block in &before {
            let proven = verifier.prove(block.clone()).unwrap();
            assert_eq!(verifier.declared_void(&proven), []);
            verifier.take(proven).await.unwrap();
        }
        let proven = verifier.prove(void.clone()).unwrap();
        let place = VoidPlace {
            job: fixture::id_of(&job()),
            task: 0,
            index,
        };
        assert_eq!(verifier.declared_void(&proven), [place]);
        if is_known {
            verifier.know(index, cert(0));
        }
        assert_eq!(verifier.take(proven).await.is_ok(), is_known);
    }
}
