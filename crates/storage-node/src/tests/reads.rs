//! Public routes: everything that they return leads to the cosigned checkpoint.

use super::damage::{FLIP_BLOCK_3, damage_rows};
use super::world::{World, cert, chain, heartbeat_of, job, policy_of, proof_of};
use crate::fixture::link;
use crate::wire::Committed;
use crate::{Link, reads};
use axum::Router;
use axum::body::{Body, to_bytes};
use axum::extract::ConnectInfo;
use axum::http::{Request, StatusCode};
use shared::api::ledger::{BlockContent, BlocksPage, EntryView, Found, NodeEntries};
use shared::crypto::codec::Canonical as _;
use shared::crypto::merkle::{TreeHasher, leaf_hash, verify_inclusion};
use shared::ids::Digest;
use shared::ledger::fixture;
use shared::ledger::log::note::Note;
use shared::ledger::log::policy_text::QuorumPolicy;
use shared::ledger::log::proof::TlogProof;
use shared::ledger::log::tiles::decode_bundle;
use shared::vote::cert::Cert;
use std::net::SocketAddr;
use tower::ServiceExt as _;

/// One node with some blocks, the last one certified, and its routes.
async fn world() -> (World, Router) {
    let mut world = World::with_job(1).await;
    world.add(1, &[cert(0), cert(1)]).await;
    let made = world.make(1, &[cert(2)]);
    let acks = world.acks(&[0], 1, &made).await;
    let proof = proof_of(&made, acks);
    let Committed::Cosigned(line) = world.commit(0, &proof).await else {
        panic!("cosigned");
    };
    world.go_on(&made);
    let certificate = proof.log_note + &line;
    let heartbeat = heartbeat_of(certificate);
    world.first().heartbeat(&heartbeat).await.unwrap();
    let router = world.router();
    (world, router)
}

async fn get(router: &Router, path: &str) -> (StatusCode, Vec<u8>, String) {
    let request = Request::get(format!("/api/v1/ledger/{path}"));
    let response = router
        .clone()
        .oneshot(request.body(Body::empty()).unwrap())
        .await
        .unwrap();
    let caching = response
        .headers()
        .get("cache-control")
        .unwrap()
        .to_str()
        .unwrap()
        .to_owned();
    let status = response.status();
    let body = to_bytes(response.into_body(), 1 << 20).await.unwrap();
    (status, body.to_vec(), caching)
}

async fn ok(router: &Router, path: &str) -> Vec<u8> {
    let (status, body, _) = get(router, path).await;
    assert_eq!(
        status,
        StatusCode::OK,
        "{path}: {}",
        String::from_utf8_lossy(&body)
    );
    body
}

#[tokio::test]
async fn checkpoint_tiles_and_entries_fit_together() {
    let (world, router) = world().await;
    let size = world.tip.size();
    let policy = String::from_utf8(ok(&router, "policy").await).unwrap();
    let policy = QuorumPolicy::parse(&policy).unwrap();
    let checkpoint = Note::parse(&ok(&router, "checkpoint").await).unwrap();
    let checkpoint = policy.certify(&checkpoint).unwrap().checkpoint;
    assert_eq!(
        (checkpoint.size, checkpoint.root),
        (size, world.tip.tree.root())
    );
    let bundle = ok(&router, &format!("tile/entries/000.p/{size}")).await;
    let width = u16::try_from(size).unwrap();
    let entries = decode_bundle(&bundle, width).unwrap();
    let mut tree = TreeHasher::new();
    for entry in &entries {
        tree.push(entry);
    }
    assert_eq!(tree.root(), checkpoint.root);
    let tile = ok(&router, &format!("tile/0/000.p/{size}")).await;
    let hashes: Vec<u8> = entries
        .iter()
        .flat_map(|entry| leaf_hash(entry).0)
        .collect();
    assert_eq!(tile, hashes);
    let (_, shorter, caching) = get(&router, "tile/0/000.p/3").await;
    assert_eq!(shorter, hashes[..96]);
    assert!(caching.contains("immutable"), "{caching}");
    for index in 0..size {
        let proof = TlogProof::parse(&ok(&router, &format!("proof/{index}")).await).unwrap();
        let at = usize::try_from(index).unwrap();
        proof.verify(&policy, leaf_hash(entries[at])).unwrap();
        assert_eq!(proof.extra.as_deref(), Some(entries[at]));
    }
}

#[tokio::test]
async fn the_policy_certifies_the_newest_checkpoint_also_when_that_ends_with_a_newer_policy() {
    let mut world = World::with_job(3).await;
    let router = world.router();
    let (first, next) = (world.policy.text.clone(), policy_of(&world.nodes[..2], 1));
    let mut served = Vec::new();
    for entry in [next.encode(chain()), cert(0)] {
        let made = world.make(1, &[entry]);
        let acks = world.acks(&[0, 1], 1, &made).await;
        let proof = proof_of(&made, acks);
        let certificate = world.certificate(&proof, &[0, 1]).await;
        world.go_on(&made);
        let heartbeat = heartbeat_of(certificate);
        world.first().heartbeat(&heartbeat).await.unwrap();
        let policy = String::from_utf8(ok(&router, "policy").await).unwrap();
        let checkpoint = Note::parse(&ok(&router, "checkpoint").await).unwrap();
        let quorum = QuorumPolicy::parse(&policy).unwrap();
        quorum.certify(&checkpoint).unwrap();
        served.push(policy);
        world.policy = next.clone();
    }
    assert_eq!(served, [first, next.text]);
}

#[tokio::test]
async fn what_the_log_does_not_have_is_not_found() {
    let (world, router) = world().await;
    let size = world.tip.size();
    for path in [
        "tile/0/000".to_owned(),
        "tile/1/000.p/1".to_owned(),
        format!("tile/0/000.p/{}", size + 1),
        "tile/entries/001.p/1".to_owned(),
        "tile/entries/x999/x999/x999/x999/x999/999".to_owned(),
        format!("entries/{size}"),
        format!("entries/{}", u64::MAX),
        format!("proof/{size}"),
        "blocks/99".to_owned(),
    ] {
        let (status, body, caching) = get(&router, &path).await;
        assert_eq!(
            status,
            StatusCode::NOT_FOUND,
            "{path}: {}",
            String::from_utf8_lossy(&body)
        );
        assert!(body.starts_with(b"{"), "a problem");
        assert_eq!(caching, "no-store");
    }
    for path in [
        "tile/0/1",
        "tile/9x/000",
        "entries/x",
        "blocks/-1",
        "find?hash=zz",
        "tile/0/000.p/0",
    ] {
        assert_eq!(
            get(&router, path).await.0,
            StatusCode::BAD_REQUEST,
            "{path}"
        );
    }
}

#[tokio::test]
async fn blocks_and_entries_are_shown_as_json_and_raw() {
    let (world, router) = world().await;
    let page: BlocksPage = serde_json::from_slice(&ok(&router, "blocks?limit=2").await).unwrap();
    let heights: Vec<u64> = page.blocks.iter().map(|block| block.height).collect();
    assert_eq!((heights, page.next), (vec![4, 3], Some(3)));
    let page: BlocksPage = serde_json::from_slice(&ok(&router, "blocks?before=1").await).unwrap();
    assert_eq!((page.blocks[0].height, page.next), (0, None));
    // More than a page may have.
    let page: BlocksPage = serde_json::from_slice(&ok(&router, "blocks?limit=501").await).unwrap();
    assert_eq!((page.blocks.len(), page.next), (5, None));
    let block: BlockContent = serde_json::from_slice(&ok(&router, "blocks/3").await).unwrap();
    assert_eq!(block.entries.len(), 2);
    assert_eq!(block.entries[1].kind, "Cert");
    assert_eq!(block.block.size, block.block.first_index + 3);
    let index = block.entries[1].index;
    let entry: EntryView =
        serde_json::from_slice(&ok(&router, &format!("entries/{index}")).await).unwrap();
    assert_eq!((entry.entry, entry.height), (cert(1), 3));
    let raw = Request::get(format!("/api/v1/ledger/entries/{index}"));
    let raw = raw
        .header("accept", "application/octet-stream")
        .body(Body::empty())
        .unwrap();
    let raw = router.clone().oneshot(raw).await.unwrap();
    let raw = to_bytes(raw.into_body(), 1 << 20).await.unwrap();
    assert_eq!(raw, cert(1));
    assert_eq!(world.tip.head.unwrap().height, 4);
}

#[tokio::test]
async fn the_entries_of_a_volunteer_come_with_their_voids_headers_and_paths() {
    let (mut world, router) = world().await;
    let (_, voided) = Cert::decode(&cert(1)).unwrap();
    let void = fixture::void(&voided, 7).encode(fixture::chain());
    world.add(1, &[void]).await;
    let (size, root) = (world.tip.size(), world.tip.tree.root());
    let read = async |node: u8, query: String| -> Vec<u64> {
        let path = format!("nodes/{}?{query}", fixture::node(node).node_key());
        let page: NodeEntries = serde_json::from_slice(&ok(&router, &path).await).unwrap();
        assert_eq!(page.next, None);
        if query.starts_with(&format!("size={size}")) {
            for one in &page.entries {
                verify_inclusion(leaf_hash(&one.entry), one.index, size, &one.path, root).unwrap();
            }
        }
        page.entries.iter().map(|one| one.index).collect()
    };
    assert_eq!(read(1, format!("size={size}")).await, [6, 7, 8, 9, 10, 11]);
    assert_eq!(read(1, format!("size={size}&from=8")).await, [9, 10]);
    assert_eq!(read(1, "size=9".to_owned()).await, [6, 7, 8]);
    assert_eq!(read(99, format!("size={size}")).await, [0; 0]);
    let beyond = format!("nodes/{}?size=99", fixture::node(1).node_key());
    assert_eq!(get(&router, &beyond).await.0, StatusCode::NOT_FOUND);
}

#[tokio::test]
async fn jobs_nodes_modules_and_blocks_are_found_and_outputs_are_not() {
    let (world, router) = world().await;
    let find = async |hash: String| -> Found {
        serde_json::from_slice(&ok(&router, &format!("find?hash={hash}")).await).unwrap()
    };
    let found = find(fixture::id_of(&job()).to_string()).await;
    assert_eq!(
        (found.what.as_deref(), found.indexes.as_slice()),
        (Some("job"), &[4][..])
    );
    let found = find(job().module_sha256.to_string()).await;
    assert_eq!(
        (found.what.as_deref(), found.indexes.as_slice()),
        (Some("module"), &[2][..])
    );
    let found = find(fixture::node(1).node_key().to_string()).await;
    assert_eq!(
        (found.what.as_deref(), found.indexes.as_slice()),
        (Some("node"), &[9, 7, 6][..])
    );
    let found = find(world.tip.head.unwrap().header_hash.to_string()).await;
    assert_eq!(
        (found.what.as_deref(), found.indexes.as_slice()),
        (Some("block"), &[10][..])
    );
    for unknown in [Digest::of(&[0]), Digest::of(b"manifest")] {
        assert_eq!(find(unknown.to_string()).await, Found::default());
    }
    let id = fixture::id_of(&job()).to_string();
    let found = find(id.chars().take(8).collect()).await;
    assert_eq!(found.hash.map(|hash| hash.to_string()), Some(id));
    assert_eq!(found.indexes, [4]);
}

/// Public routes of a coordinator that reads the ledger from these nodes.
fn coordinator(links: Vec<Link>) -> Router {
    let (router, _) = reads::routes().split_for_parts();
    let reads = reads::LedgerReads::from_links(crate::Links::new(links));
    router
        .with_state(reads)
        .layer(axum::middleware::from_fn(server::problem::answer))
}

#[tokio::test]
async fn what_never_changes_may_be_kept_and_what_has_two_forms_says_so() {
    let (world, direct) = world().await;
    let first = world.first().log.blocks(0).await.unwrap().blocks.remove(0);
    let note = world.certificate(&first.proof.unwrap(), &[0]).await;
    world.tell_policy(0, 0, &note).await;
    let address = super::over_http::serve(world.nodes[0].clone()).await;
    for router in [&direct, &coordinator(vec![link(address, None)])] {
        for path in [
            "entries/6",
            "blocks/3",
            "certificates/0",
            "tile/entries/000.p/2",
        ] {
            let (status, _, caching) = get(router, path).await;
            assert_eq!(status, StatusCode::OK, "{path}");
            assert_eq!(caching, "public, max-age=31536000, immutable", "{path}");
        }
        for path in ["checkpoint", "policy", "blocks", "proof/3"] {
            assert_eq!(get(router, path).await.2, "no-cache", "{path}");
        }
        for (accept, form) in [
            ("application/octet-stream", "application/octet-stream"),
            ("*/*", "application/json"),
        ] {
            let request = Request::get("/api/v1/ledger/entries/6").header("accept", accept);
            let request = request.body(Body::empty()).unwrap();
            let answer = router.clone().oneshot(request).await.unwrap();
            assert_eq!(answer.headers()["content-type"], form);
            assert_eq!(answer.headers()["vary"], "accept");
            let body = to_bytes(answer.into_body(), 1 << 20).await.unwrap();
            assert_eq!(body == cert(0), accept == form);
        }
    }
}

#[tokio::test]
async fn an_address_that_reads_too_much_is_told_so_and_others_are_not_disturbed() {
    let (_world, router) = world().await;
    let is_refused = async |from: &str| {
        let peer = SocketAddr::new(from.parse().unwrap(), 4000);
        let request = Request::get("/api/v1/none").extension(ConnectInfo(peer));
        let request = request.body(Body::empty()).unwrap();
        let answer = router.clone().oneshot(request).await.unwrap();
        answer.status() == StatusCode::TOO_MANY_REQUESTS
    };
    let mut reads = 0;
    while !is_refused("192.0.2.1").await {
        reads += 1;
        assert!(reads < 10_000, "there is no limit");
    }
    assert!(!is_refused("192.0.2.2").await);
}

#[tokio::test]
async fn what_is_damaged_or_missing_in_one_embedded_node_is_read_from_another() {
    let mut world = World::with_job(3).await;
    world.add(1, &[cert(0)]).await;
    let links = world.links(&[0, 1, 2]);
    let router = coordinator(links.clone());
    let paths = ["blocks/3", "entries/6", "tile/entries/000.p/7"];
    let mut whole = Vec::new();
    for path in paths {
        whole.push(ok(&router, path).await);
    }
    damage_rows(&world, FLIP_BLOCK_3).await;
    for (path, whole) in paths.iter().zip(whole) {
        assert_eq!(ok(&router, path).await, whole, "{path}");
    }
    let alone = coordinator(links[..1].to_vec());
    assert_eq!(
        get(&alone, "blocks/3").await.0,
        StatusCode::INTERNAL_SERVER_ERROR
    );
    // The first node misses some blocks.
    for task in [1, 2] {
        let made = world.make(1, &[cert(task)]);
        let acks = world.acks(&[1, 2], 1, &made).await;
        let proof = proof_of(&made, acks);
        for node in [1, 2] {
            world.commit(node, &proof).await;
        }
        world.go_on(&made);
    }
    assert_eq!(get(&alone, "blocks/5").await.0, StatusCode::NOT_FOUND);
    ok(&router, "blocks/5").await;
    assert_eq!(get(&router, "blocks/6").await.0, StatusCode::NOT_FOUND);
}

#[tokio::test]
async fn a_coordinator_without_a_node_of_its_own_passes_reads_on() {
    let (world, direct) = world().await;
    let address = super::over_http::serve(world.nodes[0].clone()).await;
    let dead = "http://127.0.0.1:9".parse().unwrap();
    let links = [dead, address].map(|address| link(address, None));
    let router = coordinator(links.to_vec());
    for path in [
        "checkpoint",
        "policy",
        "tile/0/000.p/3",
        "blocks?limit=1",
        "blocks/2",
    ] {
        assert_eq!(get(&router, path).await, get(&direct, path).await, "{path}");
    }
    assert_eq!(get(&router, "entries/99").await.0, StatusCode::NOT_FOUND);
    let router = coordinator(links[..1].to_vec());
    assert_eq!(
        get(&router, "checkpoint").await.0,
        StatusCode::SERVICE_UNAVAILABLE
    );
}

#[tokio::test]
async fn readers_are_asked_to_wait_until_the_first_block_is_certified() {
    let mut world = World::new(3).await;
    let coordinator = coordinator(world.links(&[0, 1, 2]));
    let alone = world.router();
    for path in ["checkpoint", "policy"] {
        let later = StatusCode::SERVICE_UNAVAILABLE;
        assert_eq!(get(&coordinator, path).await.0, later, "{path}");
        // This storage node may never get a ledger.
        assert_eq!(get(&alone, path).await.0, StatusCode::NOT_FOUND, "{path}");
    }
    world.prepare_all(1).await;
    let policy = world.policy.encode(chain());
    let proof = world.add(1, &[policy]).await;
    for router in [&coordinator, &alone] {
        let status = get(router, "checkpoint").await.0;
        assert_eq!(status, StatusCode::SERVICE_UNAVAILABLE);
    }
    let certificate = world.certificate(&proof, &[0, 1]).await;
    let heartbeat = heartbeat_of(certificate.clone());
    world.first().heartbeat(&heartbeat).await.unwrap();
    for router in [&coordinator, &alone] {
        assert_eq!(ok(router, "checkpoint").await, certificate.as_bytes());
    }
}
