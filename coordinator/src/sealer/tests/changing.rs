//! Changes of the storage nodes, as admins see them.

use super::world::{AT_ONCE, World, founder, open_node};
use crate::sealer::{Change, LedgerPolicy, StorageMembership};
use futures_util::FutureExt as _;
use shared::crypto::codec::Canonical as _;
use shared::ledger::fixture;
use std::sync::Arc;
use storage_node::{Link, Links, RemoteAccess};

fn membership(world: &World, links: Links) -> Arc<StorageMembership> {
    let reach = RemoteAccess {
        ca: None,
        chain: fixture::chain(),
        key: fixture::leader(),
        other_keys: Vec::new(),
    };
    world.membership(reach, links)
}

#[tokio::test]
async fn a_view_is_whole_also_if_a_storage_node_leaves_meanwhile() {
    let world = World::new().await;
    let links = Links::new(world.links());
    let membership = membership(&world, links.clone());
    let mut view = Box::pin(membership.view());
    assert!(view.as_mut().now_or_never().is_none());
    links.replace(world.links().split_off(1));
    assert_eq!(view.await.unwrap().nodes.len(), 3);
}

#[tokio::test]
async fn a_proposal_does_not_wait_for_what_a_withdrawn_one_waited_for() {
    let world = World::new().await;
    drop(world.seal(AT_ONCE).await);
    let fourth = open_node(&world.folder, &world.clock, "s4").await;
    let mut links = world.links();
    links.push(Link::Embedded(fourth.clone()));
    let chain = fixture::chain();
    let membership = membership(&world, Links::new(links));

    let known = LedgerPolicy::known(&world.store, chain).await;
    let known = known.unwrap().unwrap();
    let entry = known.changed(chain, Change::Add(founder(&fourth))).unwrap();
    let body = entry.encode(chain);
    let proposed = world
        .store
        .ledger_propose(&world.lease, entry.version, &body);
    assert!(proposed.await.unwrap());
    // A closed storage node takes no blocks.
    fourth.close().await;
    assert_eq!(membership.approved_proposal().await.unwrap(), None);
    let view = membership.view().await.unwrap();
    let waits = view.proposal.unwrap().waits.unwrap();
    assert!(waits.starts_with("s4 "), "{waits}");

    membership.withdraw().await.unwrap();
    let view = membership.remove("s1".to_owned()).await.unwrap();
    let proposal = view.proposal.unwrap();
    assert!(proposal.is_approved);
    assert_eq!(proposal.waits, None);
}
