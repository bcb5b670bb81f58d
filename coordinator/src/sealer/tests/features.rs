//! A storage node of the first release, which knows no features of the ledger.

use super::sources;
use super::world::{AT_ONCE, World};
use crate::sealer::LedgerPolicy;
use axum::Router;
use axum::routing::get;
use shared::ids::AckKey;
use shared::ledger::{feature, fixture};
use storage_node::{Link, Links, RemoteAccess};
use tokio::net::TcpListener;

/// A server that answers only with the status of that release.
async fn older_node(reach: &RemoteAccess, ack_key: AckKey) -> Link {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = format!("http://{}", listener.local_addr().unwrap());
    let status = get(async || r#"{"version":"0.1.0","leading":false}"#);
    let router = Router::new().route("/api/v1/status", status);
    tokio::spawn(async move { axum::serve(listener, router).await });
    let node = reach.node(address.parse().unwrap(), Some(ack_key));
    Link::Remote(node.unwrap())
}

#[tokio::test]
async fn an_older_storage_node_is_named_and_not_added_to_a_ledger_that_it_cannot_read() {
    let world = World::new().await;
    let mut sealing = world.seal(AT_ONCE).await;
    let chain = fixture::chain();
    let reach = RemoteAccess {
        ca: None,
        chain,
        key: fixture::leader(),
        other_keys: Vec::new(),
    };
    let known = LedgerPolicy::known(&world.store, chain).await.unwrap();
    let first = known.unwrap().seats().remove(0);
    let older = older_node(&reach, first.ack_key).await;
    let mut links = world.links();
    links[0] = older.clone();
    let membership = world.membership(reach, Links::new(links));
    let without = membership.without(feature::SOURCES).await.unwrap();
    assert_eq!(
        (without.older, without.silent),
        (vec![first.name.clone()], vec![])
    );
    assert!(membership.lacks(&first, &older).await.unwrap().is_empty());

    sources::begin(&world, 3).await;
    sealing.stored().await;
    assert!(
        membership
            .without(feature::SOURCES)
            .await
            .unwrap()
            .is_empty()
    );
    let lacks = membership.lacks(&first, &older).await.unwrap();
    assert_eq!(lacks.older, [first.name]);
}
