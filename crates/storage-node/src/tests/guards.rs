//! What strangers cannot do to the server of a storage node: reach it under another name, or use up
//! what others need.

use super::world::World;
use crate::http::{self, ServerSettings};
use axum::Router;
use axum::body::{Body, to_bytes};
use axum::extract::ConnectInfo;
use axum::http::{Request, StatusCode};
use server::hosts::Hosts;
use std::net::{Ipv4Addr, SocketAddr};
use tower::ServiceExt as _;

/// Status and body of the answer to a request from this machine with this header.
async fn ask(router: &Router, path: &str, header: (&str, &str)) -> (StatusCode, String) {
    let peer = SocketAddr::from((Ipv4Addr::LOCALHOST, 4000));
    let request = Request::get(path).header(header.0, header.1);
    let request = request.extension(ConnectInfo(peer)).body(Body::empty());
    let answer = router.clone().oneshot(request.unwrap()).await.unwrap();
    let status = answer.status();
    let body = to_bytes(answer.into_body(), 1 << 20).await.unwrap();
    (status, String::from_utf8_lossy(&body).into_owned())
}

#[tokio::test]
async fn a_private_storage_node_answers_no_request_for_another_host() {
    let world = World::new(1).await;
    let settings = ServerSettings {
        hosts: Hosts::Loopback,
        ..ServerSettings::default()
    };
    let pages = Router::new().route("/", axum::routing::get(async || "page"));
    let router = http::router(world.nodes[0].clone(), pages, settings);
    for path in ["/", "/livez", "/api/v1/status", "/api/v1/ledger/checkpoint"] {
        let (status, problem) = ask(&router, path, ("host", "evil.example:9001")).await;
        assert_eq!(status, StatusCode::FORBIDDEN, "{path}");
        assert!(problem.contains("foreign_origin"), "{path}: {problem}");
        for own in ["127.0.0.1:9001", "localhost:9001"] {
            let (status, _) = ask(&router, path, ("host", own)).await;
            assert_ne!(status, StatusCode::FORBIDDEN, "{path}");
        }
    }
}

#[tokio::test]
async fn readers_behind_a_trusted_proxy_have_limits_of_their_own() {
    let world = World::new(1).await;
    let settings = ServerSettings {
        trusted_proxies: vec!["127.0.0.1".parse().unwrap()],
        ..ServerSettings::default()
    };
    let router = http::router(world.nodes[0].clone(), Router::new(), settings);
    let is_refused = async |reader: &str| {
        let (status, _) = ask(&router, "/api/v1/none", ("x-forwarded-for", reader)).await;
        status == StatusCode::TOO_MANY_REQUESTS
    };
    let mut reads = 0;
    while !is_refused("192.0.2.1").await {
        reads += 1;
        assert!(reads < 10_000, "there is no limit");
    }
    assert!(!is_refused("192.0.2.2").await);
}
