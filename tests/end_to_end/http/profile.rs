//! A volunteer's profile has the secret id of its team, so only that volunteer reads it.

use super::accounts::{SECRET, link};
use super::names::joined;
use super::teams::{TEAM, signed};
use serde_json::json;
use shared::api::accounts::{Profile, ReadProfile};
use shared::crypto::SecretKey;
use shared::crypto::http_auth::MAX_SKEW_MS;
use shared::ids::{ChainId, RequestNonce, UnixMs};
use shared::volunteer::account::account_id;
use shared::volunteer::inquiry::Inquiry;
use tests::server::TestServer;

fn inquiry(server: &TestServer, node: &SecretKey, nonce: u8) -> Inquiry {
    Inquiry {
        node_key: node.node_key(),
        time_ms: server.clock.now(),
        nonce: RequestNonce([nonce; 16]),
    }
}

async fn profile(server: &TestServer, node: &SecretKey, nonce: u8) -> Profile {
    let statement = inquiry(server, node, nonce).sign(server.chain, node);
    let path = format!("nodes/{}/profile", node.node_key());
    server
        .anyone()
        .post(&path, &ReadProfile { statement })
        .await
        .ok()
}

async fn join_team(server: &TestServer, node: &SecretKey, name: &str) {
    let request = signed(server, node, server.clock.now(), name, true);
    let path = format!("nodes/{}/team", node.node_key());
    assert_eq!(server.anyone().post(&path, &request).await.status, 204);
}

on_both_databases! {
    async fn the_identity_of_a_volunteer_is_in_its_profile_and_in_that_of_a_linked_device(server) {
        let (ann, phone) = (joined(&server, 1).await, SecretKey::from_seed(&[2; 32]));
        assert_eq!(profile(&server, &phone, 1).await, Profile::default());

        server.store.node_name_set(ann.node_key(), "Ann", server.clock.now()).await.unwrap();
        join_team(&server, &ann, "7b").await;
        let alone = profile(&server, &ann, 1).await;
        let team = alone.team.clone().unwrap();
        assert_eq!((alone.has_joined, &*alone.name, alone.account_id), (true, "Ann", None));
        assert_eq!((team.id, &*team.name, team.is_ranked), (TEAM, "7b", true));

        for device in [&ann, &phone] {
            assert_eq!(link(&server, device, Some(SECRET)).await, 204);
        }
        let linked = profile(&server, &phone, 2).await;
        assert_eq!((linked.has_joined, &*linked.name, linked.team), (false, "Ann", alone.team));
        assert_eq!((linked.account_id, linked.devices.len()), (Some(account_id(SECRET)), 2));

        join_team(&server, &ann, "").await;
        assert_eq!(profile(&server, &ann, 2).await.team, None);
    }
}

#[tokio::test]
async fn the_identity_of_a_volunteer_goes_to_no_other_key_and_to_no_repeated_or_old_request() {
    let server = TestServer::start().await;
    let (ann, eve) = (SecretKey::from_seed(&[1; 32]), joined(&server, 2).await);
    let path = format!("nodes/{}/profile", ann.node_key());
    let send = async |statement| {
        server
            .anyone()
            .post(&path, &ReadProfile { statement })
            .await
            .status
    };

    let before_joining = inquiry(&server, &ann, 1).sign(server.chain, &ann);
    assert_eq!(send(before_joining.clone()).await, 200);
    assert_eq!(joined(&server, 1).await.node_key(), ann.node_key());
    join_team(&server, &ann, "7b").await;
    assert_eq!(send(before_joining).await, 401);

    let fresh = inquiry(&server, &ann, 2);
    let chain = server.chain;
    let now = server.clock.now();
    let at = |time_ms| Inquiry { time_ms, ..fresh }.sign(chain, &ann);
    for (what, statement) in [
        ("another signer", fresh.sign(chain, &eve)),
        (
            "another volunteer",
            inquiry(&server, &eve, 2).sign(chain, &eve),
        ),
        ("another ledger", fresh.sign(ChainId([3; 32]), &ann)),
        (
            "another statement",
            signed(&server, &ann, now, "7b", true).statement,
        ),
        ("too old", at(UnixMs(now.0 - MAX_SKEW_MS - 1))),
        // The server's clock goes on meanwhile.
        ("too new", at(now.plus(2 * MAX_SKEW_MS))),
    ] {
        assert_eq!(send(statement).await, 400, "{what}");
    }
    assert_eq!(
        server
            .anyone()
            .post(&path, &json!({"statement": "AAAA"}))
            .await
            .status,
        400
    );

    // None of these has used up the nonce.
    assert_eq!(send(fresh.sign(chain, &ann)).await, 200);
    assert_eq!(send(fresh.sign(chain, &ann)).await, 401);
}
