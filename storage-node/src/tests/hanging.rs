//! Storage nodes that never answer, or for which a proxy answers: others are read instead.

use super::over_http::serve;
use super::world::World;
use crate::fixture::{hanging, link};
use crate::{Link, Links, reads};
use axum::Router;
use axum::body::Body;
use axum::http::{Request, StatusCode};
use server::problem;
use std::time::Duration;
use tower::ServiceExt as _;

/// Shorter than a storage node may be silent.
const TIMEOUT: Duration = Duration::from_secs(45);

#[tokio::test]
async fn readers_of_the_ledger_hear_another_storage_node_when_the_first_one_hangs() {
    let world = World::with_job(2).await;
    let keys = [0, 1].map(|node| world.nodes[node].ack_key());
    let (_listener, silent) = hanging(keys[0]).await;
    let other = link(serve(world.nodes[1].clone()).await, Some(keys[1]));
    let answer = tokio::time::timeout(TIMEOUT, read(vec![silent, other])).await;
    let answer = answer.expect("nobody waits for the one that hangs");
    assert_eq!(answer, StatusCode::OK);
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

/// Reads a block from these storage nodes.
async fn read(links: Vec<Link>) -> StatusCode {
    let (router, _) = reads::routes().split_for_parts();
    let reads = reads::LedgerReads::from_links(Links::new(links));
    let router = router
        .with_state(reads)
        .layer(axum::middleware::from_fn(problem::answer));
    let request = Request::get("/api/v1/ledger/blocks/0");
    let answer = router.oneshot(request.body(Body::empty()).unwrap());
    answer.await.unwrap().status()
}
