//! Entry bundles for clients that accept compressed answers.

use super::bundles::prog_of;
use super::over_http::serve;
use super::world::World;
use crate::fixture::link;
use crate::{Links, reads};
use axum::Router;
use axum::body::{Body, to_bytes};
use axum::http::header::{ACCEPT_ENCODING, CONTENT_ENCODING, VARY};
use axum::http::{HeaderMap, Request, StatusCode};
use flate2::read::GzDecoder;
use std::io::Read as _;
use tower::ServiceExt as _;

/// A ledger with one full bundle of entries and a part of another.
async fn world() -> World {
    let mut world = World::with_job(1).await;
    world
        .blobs
        .extend([b"original".to_vec(), b"manifest".to_vec()]);
    let programs = (0..300).map(|number| prog_of(&format!("2.{number}.0")));
    world.add(1, &programs.collect::<Vec<_>>()).await;
    world
}

async fn tile(router: &Router, path: &str, accepts: &str) -> (HeaderMap, Vec<u8>) {
    let request = Request::get(format!("/api/v1/ledger/tile/{path}"));
    let request = request.header(ACCEPT_ENCODING, accepts).body(Body::empty());
    let response = router.clone().oneshot(request.unwrap()).await.unwrap();
    assert_eq!(response.status(), StatusCode::OK, "{path}");
    let headers = response.headers().clone();
    let body = to_bytes(response.into_body(), 1 << 24).await.unwrap();
    (headers, body.to_vec())
}

fn decompress(bundle: &[u8]) -> Vec<u8> {
    let mut entries = Vec::new();
    GzDecoder::new(bundle).read_to_end(&mut entries).unwrap();
    entries
}

#[tokio::test]
async fn a_full_bundle_is_compressed_once_for_all_who_accept_that() {
    let world = world().await;
    let router = world.router();
    let (headers, plain) = tile(&router, "entries/000", "identity, gzip;q=0").await;
    assert!(!headers.contains_key(CONTENT_ENCODING));
    assert_eq!(headers[VARY], "accept-encoding");
    let (headers, compressed) = tile(&router, "entries/000", "br, gzip").await;
    assert_eq!(headers[CONTENT_ENCODING], "gzip");
    assert_eq!(headers[VARY], "accept-encoding");
    assert!(compressed.len() < plain.len());
    assert_eq!(decompress(&compressed), plain);
    for path in ["entries/001.p/3", "0/000"] {
        let (headers, _) = tile(&router, path, "gzip").await;
        assert!(!headers.contains_key(CONTENT_ENCODING), "{path}");
    }
    // Without its database the node can neither read nor compress the bundle again.
    world.first().close().await;
    let (_, again) = tile(&router, "entries/000", "gzip").await;
    assert_eq!(again, compressed);
}

#[tokio::test]
async fn a_coordinator_without_a_node_of_its_own_passes_compressed_bundles_on() {
    let world = world().await;
    let own = world.router();
    let (_, plain) = tile(&own, "entries/000", "identity").await;
    let node = serve(world.nodes[0].clone()).await;
    let links = Links::new(vec![link(node, Some(world.first().ack_key()))]);
    let (router, _) = reads::routes().split_for_parts();
    let router = router.with_state(reads::LedgerReads::from_links(links));
    let (headers, compressed) = tile(&router, "entries/000", "gzip").await;
    assert_eq!(headers[CONTENT_ENCODING], "gzip");
    assert_eq!(headers[VARY], "accept-encoding");
    assert_eq!(decompress(&compressed), plain);
    let (headers, passed_on) = tile(&router, "entries/000", "identity").await;
    assert!(!headers.contains_key(CONTENT_ENCODING));
    assert_eq!(passed_on, plain);
}
