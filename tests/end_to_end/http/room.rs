//! Trusting several volunteers for some hours.

use coordinator::store::PermissionKind;
use platform::clock::Clock;
use reqwest::Method;
use serde_json::json;
use shared::api::nodes::{MAX_ROOM_NODES, MAX_TRUST_HOURS, NodeView, RoomTrusted, TrustRoom};
use shared::api::problem::ProblemCode;
use shared::api::tokens::Scope;
use shared::ids::{NodeKey, UnixMs};
use tests::server::{TestServer, TestServerBuilder};

const NOW: UnixMs = UnixMs(1_800_000_000_000);
const HOUR_MS: u64 = 3_600_000;
const ROUTE: &str = "admin/nodes/trust";

async fn join(server: &TestServer, number: u8) -> NodeKey {
    let key = NodeKey([number; 32]);
    server
        .store
        .node_joined(key, "wasmi", "test/1", NOW)
        .await
        .unwrap();
    key
}

/// Checks both the API and the list that a restored copy shows.
async fn assert_trusted(server: &TestServer, keys: &[NodeKey]) {
    let nodes: shared::api::Page<NodeView> = server.anyone().get("nodes").await.ok();
    for node in nodes.items {
        let expected = keys.contains(&node.node_key);
        assert_eq!(
            (node.proven, node.reputation.trusted),
            (expected, expected),
            "{node:?}"
        );
    }
    let mut listed = server.store.permissions(server.clock.now()).await.unwrap();
    listed.retain(|one| one.kind == PermissionKind::TrustedVolunteer);
    let listed: Vec<NodeKey> = listed.iter().map(|one| one.id.parse().unwrap()).collect();
    assert_eq!(listed, keys);
}

async fn trust_ends_and_keeps_other_decisions(server: TestServerBuilder) {
    let server = server.clock(Clock::manual(NOW)).start().await;
    let admin = server.token(&[Scope::NodesWrite]).await;
    let (guest, own) = (join(&server, 1).await, join(&server, 2).await);
    let (liar, _unnamed) = (join(&server, 3).await, join(&server, 4).await);
    for (path, body) in [
        (format!("admin/nodes/{own}/trust"), json!({"proven": true})),
        (
            format!("admin/nodes/{liar}/ban"),
            json!({"banned": true, "reason": "lies"}),
        ),
    ] {
        let _: NodeView = admin.ask(Method::PUT, &path).json(&body).send().await.ok();
    }
    let trust = async |hours| {
        let nodes = vec![guest, own, liar, guest];
        admin
            .post(ROUTE, &TrustRoom { nodes, hours })
            .await
            .ok::<RoomTrusted>()
    };
    let room = trust(2).await;
    assert_eq!((room.trusted, room.banned), (vec![guest, own], vec![liar]));
    let audit = server.store.audit_page(None, 1).await.unwrap().items;
    assert_eq!(audit[0].action, "node.trust_room");
    assert_eq!(audit[0].detail, format!("hours=2: {guest} {own}"));

    server.clock.advance(2 * HOUR_MS - 1);
    assert_trusted(&server, &[guest, own]).await;
    server.clock.advance(1);
    assert_trusted(&server, &[own]).await;
    trust(1).await;
    assert_trusted(&server, &[guest, own]).await;
    assert_eq!(trust(0).await.banned, [liar]);
    assert_trusted(&server, &[own]).await;
}

#[tokio::test]
async fn temporary_trust_ends_and_keeps_permanent_trust_and_bans_on_sqlite() {
    Box::pin(trust_ends_and_keeps_other_decisions(TestServer::builder())).await;
}

#[tokio::test]
async fn a_bad_request_to_trust_a_room_changes_nothing() {
    let server = TestServer::start().await;
    let admin = server.token(&[Scope::NodesWrite]).await;
    let key = join(&server, 1).await;
    for (nodes, hours, code) in [
        (vec![key, NodeKey([9; 32])], 1, ProblemCode::NotFound),
        (vec![], 1, ProblemCode::InvalidRequest),
        (
            vec![key; MAX_ROOM_NODES + 1],
            1,
            ProblemCode::InvalidRequest,
        ),
        (vec![key], MAX_TRUST_HOURS + 1, ProblemCode::InvalidRequest),
    ] {
        assert_eq!(
            admin.post(ROUTE, &TrustRoom { nodes, hours }).await.code(),
            code
        );
    }
    assert_trusted(&server, &[]).await;
    let (nodes, hours) = (vec![key; MAX_ROOM_NODES], MAX_TRUST_HOURS);
    let largest: RoomTrusted = admin.post(ROUTE, &TrustRoom { nodes, hours }).await.ok();
    assert_eq!(largest.trusted, [key]);
}

mod postgres {
    use super::*;

    #[tokio::test]
    async fn temporary_trust_ends_and_keeps_permanent_trust_and_bans_on_postgres() {
        Box::pin(trust_ends_and_keeps_other_decisions(
            TestServer::builder().on_postgres(),
        ))
        .await;
    }
}
