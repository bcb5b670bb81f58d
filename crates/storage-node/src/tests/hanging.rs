//! Storage nodes that never answer, or for which a proxy answers: others are read instead.

use super::over_http::serve;
use super::world::World;
use crate::fixture::{hanging, link};
use crate::{Asking, Link, Links, reads};
use axum::Router;
use axum::body::Body;
use axum::http::{Request, StatusCode};
use server::problem;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::Semaphore;
use tower::ServiceExt as _;

/// Shorter than a storage node may be silent.
const TIMEOUT: Duration = Duration::from_secs(45);

#[tokio::test]
async fn readers_of_the_ledger_hear_another_storage_node_when_the_first_one_hangs() {
    let world = World::with_job(2).await;
    let keys = [0, 1].map(|node| world.nodes[node].ack_key());
    let (_listener, silent) = hanging(keys[0]).await;
    let other = link(serve(world.nodes[1].clone()).await, Some(keys[1]));
    // A proof takes many reads. If each waited for the first node, these would take a minute.
    let reading = async {
        for _ in 0..30 {
            let answer = read(vec![silent.clone(), other.clone()]).await;
            assert_eq!(answer, StatusCode::OK);
        }
    };
    let read = tokio::time::timeout(TIMEOUT, reading).await;
    read.expect("nobody waits for the one that hangs");
}

#[tokio::test]
async fn readers_hear_that_a_record_is_missing_while_a_storage_node_hangs() {
    let world = World::with_job(2).await;
    let keys = [0, 1].map(|node| world.nodes[node].ack_key());
    let (_listener, silent) = hanging(keys[0]).await;
    let other = link(serve(world.nodes[1].clone()).await, Some(keys[1]));
    let answer = tokio::time::timeout(TIMEOUT, read_block(vec![silent, other], 999)).await;
    let answer = answer.expect("nobody waits for the one that hangs");
    assert_eq!(answer, StatusCode::NOT_FOUND);
}

#[tokio::test]
async fn readers_of_the_ledger_hear_another_storage_node_when_the_first_one_fails() {
    let world = World::with_job(2).await;
    let keys = [0, 1].map(|node| world.nodes[node].ack_key());
    let other = link(serve(world.nodes[1].clone()).await, Some(keys[1]));
    // A node with a damaged record answers 500. The others come from proxies before a node.
    for status in [500, 502, 503, 504] {
        let status = StatusCode::from_u16(status).unwrap();
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = format!("http://{}", listener.local_addr().unwrap());
        let router = Router::new().fallback(move || std::future::ready(status));
        let serving = tokio::spawn(async move { axum::serve(listener, router).await });
        let failing = link(address.parse().unwrap(), Some(keys[0]));
        let answer = read(vec![failing, other.clone()]).await;
        assert_eq!(answer, StatusCode::OK, "{status}");
        serving.abort();
    }
}

#[tokio::test]
async fn a_node_catches_up_while_another_one_hangs() {
    let world = World::with_job(3).await;
    let (_listener, silent) = hanging(world.nodes[0].ack_key()).await;
    let others = [silent, Link::Embedded(world.nodes[1].clone())];
    // Each round asks all other nodes several questions.
    let maintaining = async {
        for _ in 0..30 {
            world.nodes[2].catch_up(&others).await.unwrap();
        }
    };
    let maintained = tokio::time::timeout(TIMEOUT, maintaining).await;
    maintained.expect("nobody waits for the one that hangs");
}

#[tokio::test]
async fn a_node_that_is_slow_but_not_frozen_is_waited_for() {
    let world = World::with_job(2).await;
    // It gives its certificate only after it has been asked twice whether it is frozen.
    let probes = Arc::new(Semaphore::new(0));
    let router = Router::new().fallback(move |uri: axum::http::Uri| {
        let probes = probes.clone();
        async move {
            if uri.path().ends_with("/checkpoint") {
                probes.add_permits(1);
            } else {
                probes.acquire_many(2).await.unwrap().forget();
            }
            "slow"
        }
    });
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = format!("http://{}", listener.local_addr().unwrap());
    let serving = tokio::spawn(async move { axum::serve(listener, router).await });
    let slow = link(address.parse().unwrap(), None);
    let links = [slow, Link::Embedded(world.nodes[1].clone())];

    let mut asking = Asking::in_turn(&links, |link| link.certificate(999));
    let mut answers = Vec::new();
    while let Some((_, answer)) = asking.next().await {
        answers.push(answer.unwrap());
    }
    assert_eq!(answers, [None, Some("slow".to_owned())]);
    serving.abort();
}

/// Reads the first block from these storage nodes.
async fn read(links: Vec<Link>) -> StatusCode {
    read_block(links, 0).await
}

async fn read_block(links: Vec<Link>, height: u64) -> StatusCode {
    let (router, _) = reads::routes().split_for_parts();
    let reads = reads::LedgerReads::from_links(Links::new(links));
    let router = router
        .with_state(reads)
        .layer(axum::middleware::from_fn(problem::answer));
    let request = Request::get(format!("/api/v1/ledger/blocks/{height}"));
    let answer = router.oneshot(request.body(Body::empty()).unwrap());
    answer.await.unwrap().status()
}
