//! Recovery: nodes that were away, wiped or damaged get what they lack from the others.

use super::damage::{FLIP_BLOCK_3, change, change_of, damage_rows};
use super::over_http::serve;
use super::world::{World, cert, chain, chunk_job, open, policy_of, prog, proof_of, settings};
use crate::fixture::link;
use crate::peers::Peers;
use crate::wire::{
    self, AppendAnswer, Blocks, Committed, CommittedBlock, LeafList, Prepare, Refusal,
};
use crate::{Link, ScrubReport, StorageError};
use axum::Router;
use axum::extract::Request;
use axum::routing::post;
use shared::crypto::SecretKey;
use shared::crypto::codec::Canonical as _;
use shared::crypto::http_answer::Answer;
use shared::crypto::http_auth::Credentials;
use shared::ids::Digest;
use shared::ledger::fixture;
use shared::ledger::log::policy_text::QuorumPolicy;
use std::time::Duration;

impl World {
    pub(super) fn links(&self, nodes: &[usize]) -> Vec<Link> {
        let links = nodes
            .iter()
            .map(|node| Link::Embedded(self.nodes[*node].clone()));
        links.collect()
    }

    /// Deletes a node's database but keeps its keys.
    pub(super) async fn wipe(&mut self, node: usize) {
        self.nodes[node].close().await;
        let directory = self.folder.path().join(format!("s{}", node + 1));
        for file in ["storage.sqlite", "storage.sqlite-wal", "storage.sqlite-shm"] {
            let _ = std::fs::remove_file(directory.join(file));
        }
        self.restart(node).await;
        assert!(self.nodes[node].identity().wiped);
    }

    fn place(&self, node: usize) -> crate::wire::LogEnd {
        self.nodes[node].identity().place
    }
}

#[tokio::test]
async fn a_node_that_was_away_catches_up_with_blobs_and_leaf_lists() {
    let mut world = World::begun(3).await;
    world.blobs = vec![b"original".to_vec(), b"manifest".to_vec()];
    let (job, list) = chunk_job();
    world
        .add_at(&[0, 1], 1, &[fixture::prog_entry(&prog())])
        .await;
    world.leaf_lists = vec![LeafList {
        input_root: job.input_root,
        sha256: Digest::of(&list),
    }];
    world.blobs = vec![list];
    world.add_at(&[0, 1], 1, &[fixture::job_entry(&job)]).await;
    world
        .add_at(&[0, 1], 1, &[fixture::job_entry(&super::world::job())])
        .await;
    world.blobs = vec![vec![0]];
    world.add_at(&[0, 1], 1, &[cert(0), cert(1)]).await;
    let place = world.nodes[2]
        .catch_up(&world.links(&[0, 1]))
        .await
        .unwrap();
    assert_eq!(place, world.place(0));
    // The node goes on with the others and keeps its promise.
    let prepared = world.prepare(2, 1).await;
    assert_eq!((prepared.promised, prepared.accepted), (1, None));
    world.add(1, &[cert(2)]).await;
    let block = world.nodes[2].log.blocks(4).await.unwrap().blocks.remove(0);
    assert!(block.proof.is_some(), "it can bring others up to date");
}

#[tokio::test]
async fn what_nothing_proves_is_not_taken() {
    let mut world = World::with_program(4).await;
    world.blobs = Vec::new();
    let place = world.place(2);
    let job = fixture::job_entry(&super::world::job());
    world.add_at(&[0, 1, 3], 1, &[job]).await;
    for (liar, lie) in [
        (
            0,
            "UPDATE blocks SET acks = (SELECT acks FROM blocks WHERE height = 1) WHERE height = 2",
        ),
        (0, "UPDATE blocks SET acks = NULL WHERE height = 2"),
        (
            1,
            "UPDATE blocks SET log_note = (SELECT log_note FROM blocks WHERE height = 1) WHERE height = 2",
        ),
    ] {
        assert_eq!(change_of(&world, liar, lie).await, 1);
        let after = world.nodes[2]
            .catch_up(&world.links(&[liar]))
            .await
            .unwrap();
        assert_eq!(after, place, "{lie}");
    }
    // An honest node has the right block.
    let after = world.nodes[2]
        .catch_up(&world.links(&[0, 1, 3]))
        .await
        .unwrap();
    assert_eq!(after, world.place(3));
}

/// A storage node with this key that answers every request for blocks with `blocks`.
async fn liar(key: SecretKey, blocks: Vec<CommittedBlock>) -> Link {
    let signing = key.clone();
    let answer = move |request: Request| {
        let body = wire::encode(&Ok::<_, Refusal>(Blocks {
            blocks: blocks.clone(),
        }));
        let header = request.headers()["authorization"].to_str().unwrap();
        let answer = Answer {
            request_nonce: Credentials::parse(header).unwrap().nonce,
            status: 200,
            body_sha256: Digest::of(&body),
        };
        let signature = answer.sign(chain(), &signing);
        async move { ([(shared::crypto::http_answer::HEADER, signature)], body) }
    };
    let router = Router::new().route("/api/v1/storage/blocks", post(answer));
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = format!("http://{}", listener.local_addr().unwrap());
    tokio::spawn(async move { axum::serve(listener, router).await });
    link(address.parse().unwrap(), Some(key.ack_key()))
}

#[tokio::test]
async fn a_block_that_another_proof_goes_with_is_not_taken_and_repairs_nothing() {
    let mut world = World::with_job(2).await;
    world.add_at(&[0, 1], 1, &[cert(0)]).await;
    // A block 4 that is not committed, with its signed checkpoint but the acks of block 3.
    let other = world.make(1, &[cert(1)]);
    let mut block = world.first().log.blocks(3).await.unwrap().blocks.remove(0);
    let good = block.clone();
    block.header = other.header.clone();
    block.entries = other.entries.clone();
    let proof = block.proof.as_mut().unwrap();
    proof.log_note = proof_of(&other, Vec::new()).log_note;
    let place = world.place(0);
    let liar_link = liar(fixture::ack_key(9), vec![block.clone()]).await;
    assert_eq!(
        world
            .first()
            .catch_up(std::slice::from_ref(&liar_link))
            .await
            .unwrap(),
        place
    );
    // A node that repeats old blocks is not asked without end.
    let old = liar(fixture::ack_key(7), vec![good.clone()]).await;
    assert_eq!(world.first().catch_up(&[old]).await.unwrap(), place);
    // The false block does not replace a damaged one, but the right one does.
    damage_rows(&world, FLIP_BLOCK_3).await;
    let found = world
        .first()
        .scrub(&[liar_link], Duration::ZERO)
        .await
        .unwrap();
    assert_eq!((found.repaired, found.damaged), (0, 1));
    let honest = liar(fixture::ack_key(8), vec![good]).await;
    let found = world
        .first()
        .scrub(&[honest], Duration::ZERO)
        .await
        .unwrap();
    assert_eq!((found.repaired, found.damaged), (1, 0));
}

#[tokio::test]
async fn a_wiped_node_recovers_what_it_may_have_promised_and_accepted() {
    let mut world = World::with_job(3).await;
    // Accepted by s1 and s3: a new leader must assume that it may be committed.
    let made = world.make(1, &[cert(0)]);
    let acks = world.acks(&[0, 2], 4, &made).await;
    world.prepare(1, 9).await;
    world.wipe(2).await;
    let policy = world.policy.encode(chain());
    let refused = |error| matches!(error, Err(StorageError::Refused(Refusal::Wiped)));
    assert!(refused(world.nodes[2].promised().await));
    world.nodes[2].begin_again(&policy).await.unwrap();
    // One other node is not enough, nor the same node twice, nor the node itself.
    for others in [vec![0], vec![0, 0], vec![0, 2]] {
        let others = world.links(&others);
        assert!(!world.nodes[2].recover(&others).await.unwrap());
        let prepare = Prepare {
            ballot: 10,
            policy: None,
        };
        let answer = world.nodes[2].prepare(prepare).await;
        assert!(matches!(answer, Err(StorageError::Refused(Refusal::Wiped))));
    }
    world.restart(2).await;
    assert!(world.nodes[2].identity().wiped, "also after a restart");
    assert!(world.nodes[2].recover(&world.links(&[0, 1])).await.unwrap());
    world.restart(2).await;
    assert!(!world.nodes[2].identity().wiped);
    assert_eq!(world.place(2), world.place(0));
    let prepared = world.prepare(2, 5).await;
    assert_eq!(prepared.promised, 9);
    let accepted = prepared.accepted.unwrap();
    assert_eq!((accepted.ballot, accepted.header), (4, made.header.clone()));
    let committed = world.commit(2, &proof_of(&made, acks)).await;
    assert!(matches!(committed, Committed::Cosigned(_)), "{committed:?}");
}

#[tokio::test]
async fn a_wiped_node_on_its_own_recovers_when_a_leader_offers_policy_zero() {
    let mut world = World::new(3).await;
    for node in &world.nodes {
        node.close().await;
    }
    world.nodes.clear();
    world.clock = platform::clock::Clock::System;
    let mut addresses = Vec::new();
    for number in 1..=3 {
        let node = open(settings(&world.folder, number), &world.clock).await;
        // The third node will be wiped and is never asked.
        addresses.push(match number {
            3 => "http://127.0.0.1:9".parse().unwrap(),
            _ => serve(node.clone()).await,
        });
        world.nodes.push(node);
    }
    world.policy = policy_of(&world.nodes, 0);
    let text = QuorumPolicy::parse(&world.policy.text).unwrap();
    let mut witnesses = text.witnesses().to_vec();
    for (witness, address) in witnesses.iter_mut().zip(&addresses) {
        witness.url = Some(address.text());
    }
    let text = QuorumPolicy::new(text.log().clone(), witnesses, "storage", 2).unwrap();
    world.policy.text = text.to_string();
    world.prepare_all(1).await;
    world.add(1, &[world.policy.encode(chain())]).await;
    world.blobs = vec![b"original".to_vec(), b"manifest".to_vec()];
    world.add(1, &[fixture::prog_entry(&prog())]).await;
    world.wipe(2).await;
    let node = world.nodes[2].clone();
    let peers = Peers::of_policy(None);
    peers.look(&node).await.unwrap();
    assert!(
        node.identity().wiped,
        "nobody has told it yet which ledger it keeps"
    );
    let prepare = Prepare {
        ballot: 1,
        policy: Some(world.policy.encode(chain())),
    };
    let refused = node.prepare(prepare).await;
    assert!(matches!(
        refused,
        Err(StorageError::Refused(Refusal::Wiped))
    ));
    peers.look(&node).await.unwrap();
    assert!(!node.identity().wiped);
    assert_eq!(world.place(2), world.place(0));
    // A node that was stopped during its recovery continues by itself: a leader that has its quorum
    // offers no policy again.
    drop(node);
    world.wipe(2).await;
    let policy = world.policy.encode(chain());
    world.nodes[2].begin_again(&policy).await.unwrap();
    world.restart(2).await;
    let node = world.nodes[2].clone();
    assert!(node.identity().wiped);
    peers.look(&node).await.unwrap();
    assert!(!node.identity().wiped);
    // After that it catches up by itself.
    world.blobs = Vec::new();
    world
        .add_at(&[0, 1], 1, &[fixture::job_entry(&super::world::job())])
        .await;
    peers.look(&node).await.unwrap();
    assert_eq!(world.place(2), world.place(0));
}

#[tokio::test]
async fn regular_scrubs_go_through_the_log_in_portions_also_across_restarts() {
    // Five blocks of two entries each.
    let mut world = World::with_job(2).await;
    world.add(1, &[cert(0)]).await;
    world.add(1, &[cert(1)]).await;
    let mut repaired = Vec::new();
    for _ in 0..6 {
        let damage = "UPDATE block_bodies SET body = zeroblob(length(body)) WHERE height = 2";
        damage_rows(&world, damage).await;
        let others = world.links(&[1]);
        let scrub = world.first().scrub_portion(&others, Duration::ZERO, 4);
        repaired.push(scrub.await.unwrap().repaired);
        world.first().scrub(&others, Duration::ZERO).await.unwrap();
        drop(others);
        world.restart(0).await;
    }
    assert_eq!(repaired, [0, 1, 0, 0, 1, 0]);
}

#[tokio::test]
async fn a_scrub_finds_damaged_records_and_fetches_them_again() {
    let mut world = World::with_job(2).await;
    world.add(1, &[cert(0), cert(1)]).await;
    let others = world.links(&[1]);
    let scrub = async |others: &[Link]| world.first().scrub(others, Duration::ZERO).await.unwrap();
    let whole = scrub(&others).await;
    assert_eq!((whole.repaired, whole.damaged), (0, 0));
    for damage in [
        "UPDATE block_bodies SET body = zeroblob(length(body)) WHERE height = 3",
        "UPDATE block_bodies SET body = substr(body, 1, length(body) - 1) WHERE height = 1",
        "UPDATE tiles SET hashes = zeroblob(length(hashes))",
        "UPDATE blobs SET body = CAST('originaX' AS BLOB) WHERE body = CAST('original' AS BLOB)",
    ] {
        damage_rows(&world, damage).await;
        let found = scrub(&others).await;
        assert_eq!((found.repaired, found.damaged), (1, 0), "{damage}");
        let again = scrub(&others).await;
        assert_eq!((again.repaired, again.damaged), (0, 0), "{damage}");
    }
    for height in 0..4 {
        assert!(world.first().log.block(height).await.unwrap().is_some());
    }
    // Without other nodes, a damaged block is not repaired. It is not served, and everything else
    // goes on.
    damage_rows(
        &world,
        "UPDATE block_bodies SET body = x'00' WHERE height = 2",
    )
    .await;
    let ScrubReport { damaged, .. } = scrub(&[]).await;
    assert_eq!(damaged, 1);
    assert!(world.first().log.block(2).await.is_err());
    assert!(world.first().log.block(3).await.unwrap().is_some());
    let kept = change(&world, "DELETE FROM quarantine").await;
    assert_eq!(kept, 3, "what was damaged is kept apart");
    world.add(1, &[cert(2)]).await;
}

#[tokio::test]
async fn a_torn_last_block_or_tile_does_not_keep_a_node_from_starting() {
    for tear in [
        "UPDATE block_bodies SET body = substr(body, 1, length(body) - 1) WHERE height = 2",
        "UPDATE block_bodies SET body = zeroblob(length(body)) WHERE height = 2",
        "UPDATE tiles SET hashes = substr(hashes, 1, length(hashes) - 32)",
        "UPDATE tiles SET hashes = zeroblob(length(hashes))",
        "DELETE FROM tiles",
    ] {
        let mut world = World::with_job(2).await;
        damage_rows(&world, tear).await;
        world.restart(0).await;
        let scrubbed = world
            .first()
            .scrub(&world.links(&[1]), Duration::ZERO)
            .await;
        assert_eq!(scrubbed.unwrap().damaged, 0, "{tear}");
        world.add(1, &[cert(0)]).await;
        world.restart(0).await;
        assert!(
            world.first().log.block(2).await.unwrap().is_some(),
            "{tear}"
        );
    }
}

#[tokio::test]
async fn a_damaged_accepted_block_is_taken_again_from_the_leader() {
    let mut world = World::with_job(1).await;
    let made = world.make(1, &[cert(0)]);
    let acks = world.acks(&[0], 1, &made).await;
    for restart in [false, true] {
        let damage = if restart {
            "UPDATE block_bodies SET body = zeroblob(length(body)) WHERE height = 3"
        } else {
            FLIP_BLOCK_3
        };
        damage_rows(&world, damage).await;
        if restart {
            world.restart(0).await;
        }
        // The node must not forget that it has accepted a block.
        let prepare = Prepare {
            ballot: 2,
            policy: None,
        };
        let prepared = world.first().prepare(prepare).await;
        assert!(
            matches!(prepared, Err(StorageError::Damaged { .. })),
            "{prepared:?}"
        );
        if restart {
            let committed = world.commit(0, &proof_of(&made, acks.clone())).await;
            assert!(matches!(committed, Committed::Unknown(_)), "{committed:?}");
        }
        assert!(matches!(
            world.append(0, 2, &made).await,
            AppendAnswer::Ack(_)
        ));
        assert_eq!(
            world.prepare(0, 2).await.accepted.unwrap().entries,
            made.entries
        );
    }
    let committed = world.commit(0, &proof_of(&made, acks)).await;
    assert!(matches!(committed, Committed::Cosigned(_)), "{committed:?}");
}
