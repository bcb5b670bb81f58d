//! Background maintenance of a storage node: no part of it waits for another.

use super::damage::change_of;
use super::world::{World, chain, job, open, prog, settings};
use crate::fixture::link;
use crate::http;
use crate::wire::{AppendAnswer, BLOBS};
use crate::{MaintenanceIntervals, Peers, StorageNode};
use axum::Router;
use axum::extract::Request;
use axum::middleware::{Next, from_fn};
use platform::clock::Clock;
use platform::remote::address::Address;
use shared::crypto::codec::Canonical as _;
use shared::ids::Digest;
use shared::ledger::fixture;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::Notify;

/// Shorter than a storage node may be silent.
const TIMEOUT: Duration = Duration::from_secs(45);

/// Serves a node that never answers requests for blobs, and notifies `asked` of each one.
async fn without_blobs(node: Arc<StorageNode>, asked: Arc<Notify>) -> Address {
    let router = http::router(node, Router::new(), http::ServerSettings::default());
    let router = router.layer(from_fn(move |request: Request, next: Next| {
        let asked = asked.clone();
        async move {
            if request.uri().path().starts_with(BLOBS) {
                asked.notify_one();
                std::future::pending::<()>().await;
            }
            next.run(request).await
        }
    }));
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    tokio::spawn(async move { axum::serve(listener, router).await });
    format!("http://{address}").parse().unwrap()
}

/// Three nodes with a program. They use the system clock, as signed requests carry the real time.
async fn world() -> World {
    let mut world = World::new(3).await;
    for node in world.nodes.drain(..) {
        node.close().await;
    }
    world.clock = Clock::System;
    for number in 1..=3 {
        let node = open(settings(&world.folder, number), &world.clock).await;
        world.nodes.push(node);
    }
    world.prepare_all(1).await;
    world.add(1, &[world.policy.encode(chain())]).await;
    world.blobs = vec![b"original".to_vec(), b"manifest".to_vec()];
    world.add(1, &[fixture::prog_entry(&prog())]).await;
    world.blobs = Vec::new();
    world
}

#[tokio::test]
async fn a_node_takes_blocks_and_catches_up_while_its_scrub_waits_for_a_damaged_blob() {
    let mut world = world().await;
    let damage =
        "UPDATE blobs SET body = CAST('originaX' AS BLOB) WHERE body = CAST('original' AS BLOB)";
    assert_eq!(change_of(&world, 0, damage).await, 1);
    let (asked, node) = (Arc::new(Notify::new()), world.nodes[0].clone());
    let address = without_blobs(world.nodes[1].clone(), asked.clone()).await;
    let remote = link(address, Some(world.nodes[1].ack_key()));
    let peers = Peers::Reached(vec![remote]);
    let rounds = MaintenanceIntervals {
        look: Duration::from_millis(10),
        scrub_pause: Duration::ZERO,
        ..MaintenanceIntervals::default()
    };
    let tending = rounds.maintain(&node, &peers, 30);
    let working = async {
        asked.notified().await;
        let missed = fixture::job_entry(&another(1));
        world.add_at(&[1, 2], 1, &[missed]).await;
        let place = world.nodes[1].identity().place;
        while node.identity().place != place {
            tokio::task::yield_now().await;
        }
        let next = world.make(1, &[fixture::job_entry(&another(2))]);
        let appended = world.append(0, 1, &next).await;
        assert!(matches!(appended, AppendAnswer::Ack(_)), "{appended:?}");
    };
    tokio::select! {
        () = tending => {}
        worked = tokio::time::timeout(TIMEOUT, working) => worked.expect("nothing waits for the scrub"),
    }
    let module = Digest::of(b"original");
    assert!(
        node.blobs.read(module).await.is_err(),
        "it is still damaged"
    );
}

fn another(nonce: u8) -> shared::job::Job {
    shared::job::Job {
        nonce: shared::ids::JobNonce([nonce; 16]),
        ..job()
    }
}
