//! The newest checkpoint that a coordinator reports, although some storage nodes have older ones.

use super::damage::change_of;
use super::over_http::serve;
use super::world::{World, cert, chain, heartbeat_of};
use crate::fixture::link;
use crate::{Links, reads};
use axum::Router;
use axum::body::{Body, to_bytes};
use axum::http::{Request, StatusCode};
use axum::routing::get;
use futures_util::future::BoxFuture;
use platform::remote::address::Address;
use shared::crypto::codec::Canonical as _;
use shared::ledger::fixture;
use shared::ledger::log::checkpoint::Checkpoint;
use shared::ledger::log::policy_text::QuorumPolicy;
use std::sync::Arc;
use tower::ServiceExt as _;

/// Serves a checkpoint of a million entries that no node has cosigned.
async fn liar() -> Address {
    let checkpoint = Checkpoint {
        origin: fixture::ORIGIN.to_owned(),
        size: 1_000_000,
        root: shared::ids::Digest::of(b"nothing"),
    };
    let note = checkpoint.sign(&fixture::log_key()).unwrap().to_string();
    let router = Router::new().route("/api/v1/ledger/checkpoint", get(async || note));
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    tokio::spawn(async move { axum::serve(listener, router).await });
    format!("http://{address}").parse().unwrap()
}

/// Three storage nodes that have the certificate of the newest block.
async fn with_heartbeat() -> World {
    let mut world = World::with_job(3).await;
    let proof = world.add_at(&[0, 1, 2], 1, &[cert(0)]).await;
    let heartbeat = heartbeat_of(world.certificate(&proof, &[1, 2]).await);
    for node in &world.nodes {
        node.heartbeat(&heartbeat).await.unwrap();
    }
    world
}

async fn size(links: &Links) -> u64 {
    size_at(reads::LedgerReads::from_links(links.clone())).await
}

async fn size_at(reads: reads::LedgerReads) -> u64 {
    let (router, _) = reads::routes().split_for_parts();
    let router = router.with_state(reads);
    let request = Request::get("/api/v1/ledger/checkpoint").body(Body::empty());
    let response = router.oneshot(request.unwrap()).await.unwrap();
    assert_eq!(response.status(), StatusCode::OK);
    let note = to_bytes(response.into_body(), 1 << 20).await.unwrap();
    let note = shared::ledger::log::note::Note::parse(&note).unwrap();
    note.text().parse::<Checkpoint>().unwrap().size
}

#[tokio::test]
async fn a_storage_node_that_was_away_does_not_set_the_checkpoint_back_and_a_liar_does_not_move_it()
{
    let mut world = World::with_job(3).await;
    let mut sizes = Vec::new();
    for (nodes, task) in [(&[0, 1, 2][..], 0), (&[1, 2], 1)] {
        let proof = world.add_at(nodes, 1, &[cert(task)]).await;
        let certificate = world.certificate(&proof, &[1, 2]).await;
        let heartbeat = heartbeat_of(certificate);
        for node in nodes {
            world.nodes[*node].heartbeat(&heartbeat).await.unwrap();
        }
        sizes.push(world.tip.size());
    }
    let behind = link(serve(world.nodes[0].clone()).await, None);
    let newest = link(serve(world.nodes[1].clone()).await, None);
    let links = Links::new(vec![behind.clone()]);
    let policy = QuorumPolicy::parse(&world.policy.text).unwrap();
    links.set_policies(vec![policy]);
    assert_eq!(size(&links).await, sizes[0]);
    links.replace(vec![behind.clone(), newest, link(liar().await, None)]);
    assert_eq!(size(&links).await, sizes[1]);
    links.replace(vec![behind]);
    assert_eq!(size(&links).await, sizes[1]);
}

#[tokio::test]
async fn while_a_storage_node_in_this_process_is_opened_again_another_one_answers() {
    let world = with_heartbeat().await;
    world.nodes[0].close().await;
    let links = Links::new(world.links(&[0, 1, 2]));
    assert_eq!(size(&links).await, world.tip.size());
}

#[tokio::test]
async fn a_wiped_storage_node_in_this_process_is_not_read_from_until_it_has_recovered() {
    let mut world = with_heartbeat().await;
    world.wipe(0).await;
    let policy = world.policy.encode(chain());
    world.nodes[0].begin_again(&policy).await.unwrap();
    let links = Links::new(world.links(&[0, 1, 2]));
    assert_eq!(size(&links).await, world.tip.size());
    // Once it has recovered, it may be asked first and have an older checkpoint.
    links.set_policies(vec![QuorumPolicy::parse(&world.policy.text).unwrap()]);
    assert_eq!(size(&links).await, world.tip.size());
    let others = world.links(&[1]);
    let blocks = "UPDATE blocks SET acks = NULL WHERE height = 3";
    for node in [1, 2] {
        assert_eq!(change_of(&world, node, blocks).await, 1);
    }
    world.nodes[0].recover(&others).await.unwrap();
    links.replace(world.links(&[0]));
    assert_eq!(size(&links).await, world.tip.size());
}

/// A leader whose newest stored block has this checkpoint.
#[derive(Debug)]
struct Leader(String);

impl reads::LeaderRecords for Leader {
    fn newest_checkpoint(&self) -> BoxFuture<'_, Option<String>> {
        Box::pin(async { Some(self.0.clone()) })
    }
}

#[tokio::test]
async fn a_storage_node_that_was_away_does_not_speak_for_silent_ones() {
    let mut world = with_heartbeat().await;
    let proof = world.add_at(&[1, 2], 1, &[cert(1)]).await;
    let heartbeat = heartbeat_of(world.certificate(&proof, &[1, 2]).await);
    world.nodes[1].heartbeat(&heartbeat).await.unwrap();
    let leader = Leader(world.nodes[1].log.checkpoint().await.unwrap().unwrap());

    // A coordinator that has just started. Only the first node answers it.
    let behind = link(serve(world.nodes[0].clone()).await, None);
    let newest = link(serve(world.nodes[1].clone()).await, None);
    let down = link(nobody().await, None);
    let links = Links::new(vec![behind.clone(), down.clone(), down.clone()]);
    links.set_policies(vec![QuorumPolicy::parse(&world.policy.text).unwrap()]);
    let reads = reads::LedgerReads::from_links(links.clone()).with_leader(Arc::new(leader));
    let block = async |height: u64| {
        let (router, _) = reads::routes().split_for_parts();
        let router = router.with_state(reads.clone());
        let router = router.layer(axum::middleware::from_fn(server::problem::answer));
        let request = Request::get(format!("/api/v1/ledger/blocks/{height}"));
        let answer = router.oneshot(request.body(Body::empty()).unwrap());
        answer.await.unwrap().status()
    };
    let height = world.tip.head.unwrap().height;
    assert_eq!(size_at(reads.clone()).await, world.tip.size());
    assert_eq!(block(height - 1).await, StatusCode::OK);
    assert_eq!(block(height).await, StatusCode::SERVICE_UNAVAILABLE);

    // Every quorum has one of two nodes, so they know what does not exist.
    links.replace(vec![behind, newest, down]);
    assert_eq!(block(height).await, StatusCode::OK);
    assert_eq!(block(height + 1).await, StatusCode::NOT_FOUND);
}

/// A proxy in front of a storage node that is down.
async fn nobody() -> Address {
    let router = Router::new().fallback(async || StatusCode::BAD_GATEWAY);
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    tokio::spawn(async move { axum::serve(listener, router).await });
    format!("http://{address}").parse().unwrap()
}
