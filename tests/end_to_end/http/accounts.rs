//! Linked devices: one name, team and total, and nothing else in common.

use super::names::joined;
use super::teams::{TEAM, signed};
use coordinator::store::NodeDelta;
use reqwest::Method;
use serde_json::{Value, json};
use shared::api::accounts::{AccountView, LinkDevice};
use shared::api::nodes::{NodeRecord, NodeView};
use shared::api::teams::TeamView;
use shared::api::tokens::Scope;
use shared::crypto::SecretKey;
use shared::ids::AccountSecret;
use shared::volunteer::account::{Device, MAX_DEVICES, account_id};
use tests::server::TestServer;

pub(super) const SECRET: AccountSecret = AccountSecret([9; 16]);

pub(super) async fn link(
    server: &TestServer,
    node: &SecretKey,
    secret: Option<AccountSecret>,
) -> u16 {
    let device = Device {
        node_key: node.node_key(),
        time_ms: server.clock.now(),
        secret,
    };
    let statement = device.sign(server.chain, node);
    let path = format!("nodes/{}/account", node.node_key());
    server
        .anyone()
        .post(&path, &LinkDevice { statement })
        .await
        .status
}

async fn account(server: &TestServer) -> AccountView {
    let path = format!("accounts/{}", account_id(SECRET));
    server.anyone().get(&path).await.ok()
}

async fn view(server: &TestServer, node: &SecretKey) -> NodeView {
    let path = format!("nodes/{}", node.node_key());
    server.anyone().get(&path).await.ok()
}

async fn earn(server: &TestServer, node: &SecretKey, accepted: u64) {
    let add = NodeRecord {
        accepted,
        ..NodeRecord::default()
    };
    let deltas = [NodeDelta {
        node_key: node.node_key(),
        add,
        reputation: None,
        ban_reason: None,
    }];
    server
        .store
        .nodes_apply(&deltas, server.clock.now())
        .await
        .unwrap();
}

on_both_databases! {
    async fn a_repeated_request_to_link_does_not_undo_a_later_unlink(server) {
        let (laptop, phone) = (joined(&server, 1).await, joined(&server, 2).await);
        assert_eq!(link(&server, &laptop, Some(SECRET)).await, 204);
        let send = async |time_ms, secret| {
            let node_key = phone.node_key();
            let statement = Device { node_key, time_ms, secret }.sign(server.chain, &phone);
            server.anyone().post(&format!("nodes/{node_key}/account"), &LinkDevice { statement }).await.status
        };
        let now = server.clock.now();
        assert_eq!(send(now, Some(SECRET)).await, 204);
        assert_eq!(send(now.plus(1), None).await, 204);
        assert_eq!(send(now, Some(SECRET)).await, 400);
        assert_eq!(account(&server).await.devices.len(), 1);
        assert_eq!(send(now.plus(2), Some(SECRET)).await, 204);
        assert_eq!(account(&server).await.devices.len(), 2);
    }

    async fn only_an_admin_erases_the_name_team_and_links_of_all_devices_of_a_volunteer(server) {
        let (laptop, phone, other) = (joined(&server, 1).await, joined(&server, 2).await, joined(&server, 3).await);
        let (store, anyone, now) = (&server.store, server.anyone(), server.clock.now());
        let join = async |node: &SecretKey| {
            let request = signed(&server, node, now, "7b", true);
            anyone.post(&format!("nodes/{}/team", node.node_key()), &request).await.status
        };
        for (node, name) in [(&laptop, "Ann"), (&other, "Bob")] {
            store.node_name_set(node.node_key(), name, now).await.unwrap();
            assert_eq!(join(node).await, 204);
        }
        for node in [&laptop, &phone] {
            assert_eq!(link(&server, node, Some(SECRET)).await, 204);
        }
        earn(&server, &laptop, 5).await;
        let target = json!({ "key": phone.node_key() });
        assert_eq!(server.submitter().post("deletions", &target).await.status, 404);
        assert_eq!(server.token(&[Scope::NodesWrite]).await.post("deletions", &target).await.status, 403);
        assert_eq!(view(&server, &phone).await.name.as_deref(), Some("Ann"));

        server.token(&[Scope::Admin]).await.post("deletions", &target).await.ok::<Value>();
        // A browser that is still open sends its statements again.
        assert!(!store.node_name_set(laptop.node_key(), "Ann", now).await.unwrap());
        assert_eq!(join(&laptop).await, 400);
        for node in [&laptop, &phone] {
            assert_eq!(view(&server, node).await.name, None);
        }
        assert_eq!(view(&server, &laptop).await.record.accepted, 5);
        assert_eq!(account(&server).await, AccountView::default());
        let team: TeamView = anyone.get(&format!("teams/{TEAM}")).await.ok();
        assert_eq!((team.members, &*team.ranking[0].name), (1, "Bob"));
    }

    async fn linked_devices_have_one_name_and_are_one_member_of_a_team(server) {
        let (laptop, tablet) = (joined(&server, 1).await, joined(&server, 2).await);
        let (phone, now) = (SecretKey::from_seed(&[3; 32]), server.clock.now());
        let (anyone, store) = (server.anyone(), &server.store);
        let choose = async |node: &SecretKey, ms, name| {
            let request = signed(&server, node, now.plus(ms), name, true);
            anyone.post(&format!("nodes/{}/team", node.node_key()), &request).await.status
        };
        let team = async || {
            let team: TeamView = anyone.get(&format!("teams/{TEAM}?allow_empty=true")).await.ok();
            (team.members, team.ranking.into_iter().map(|one| (one.name, one.results)).collect::<Vec<_>>())
        };
        store.node_name_set(laptop.node_key(), "Ann", now).await.unwrap();
        store.node_name_set(tablet.node_key(), "Tablet", now.plus(1)).await.unwrap();
        assert_eq!(choose(&laptop, 0, "7b").await, 204);
        earn(&server, &laptop, 5).await;
        earn(&server, &tablet, 100).await;
        for node in [&laptop, &tablet, &phone] {
            assert_eq!(link(&server, node, Some(SECRET)).await, 204);
        }
        joined(&server, 3).await;
        earn(&server, &phone, 2).await;
        assert_eq!(team().await, (1, vec![("Ann".into(), 7)]), "only results since joining count");
        let found = account(&server).await;
        let total: u64 = found.devices.iter().map(|device| device.results).sum();
        assert_eq!((&*found.name, found.team.unwrap().id, total), ("Ann", TEAM, 107));
        assert_eq!(store.device_groups().await.unwrap().iter().map(Vec::len).collect::<Vec<_>>(), [3]);

        assert!(store.node_name_set(phone.node_key(), "Anna", now.plus(2)).await.unwrap());
        assert!(!store.node_name_set(laptop.node_key(), "Ann", now).await.unwrap());
        assert_eq!(view(&server, &laptop).await.name.as_deref(), Some("Anna"));
        assert_eq!(link(&server, &tablet, None).await, 204);
        assert_eq!((choose(&phone, 2, "").await, choose(&laptop, 0, "7b").await), (204, 400));
        assert_eq!(team().await, (1, vec![("Anna".into(), 0)]), "the tablet stays");
        store.node_name_hide(phone.node_key(), true).await.unwrap();
        assert_eq!((view(&server, &laptop).await.name, &*account(&server).await.name), (None, ""));
    }

    async fn keys_that_never_connected_cannot_fill_the_database(server) {
        let first = joined(&server, 1).await;
        let new: Vec<_> = (2..).take(MAX_DEVICES).map(|seed| SecretKey::from_seed(&[seed; 32])).collect();
        assert_eq!(link(&server, &new[0], Some(SECRET)).await, 400);
        for node in [&first].into_iter().chain(&new[1..]).chain([&first]) {
            assert_eq!(link(&server, node, Some(SECRET)).await, 204);
        }
        assert_eq!(link(&server, &new[0], Some(SECRET)).await, 400);
        assert_eq!(account(&server).await.devices.len(), MAX_DEVICES);
        assert_eq!(link(&server, &first, None).await, 204);
        assert_eq!(account(&server).await, AccountView::default());
    }
}

#[tokio::test]
async fn trust_groups_and_bans_belong_to_one_device() {
    let server = TestServer::start().await;
    let (laptop, phone) = (joined(&server, 1).await, joined(&server, 2).await);
    let (key, now) = (laptop.node_key(), server.clock.now());
    let admin = server.token(&[Scope::NodesWrite]).await;
    let set = async |node: &SecretKey, what: &str, body: Value| {
        let path = format!("admin/nodes/{}/{what}", node.node_key());
        admin
            .ask(Method::PUT, &path)
            .json(&body)
            .send()
            .await
            .ok::<Value>()
    };
    set(&laptop, "trust", json!({"proven": true})).await;
    set(&laptop, "pools", json!({"pool": "lab", "member": true})).await;
    server.store.node_name_set(key, "Ann", now).await.unwrap();
    let team = signed(&server, &laptop, now, "7b", true);
    assert_eq!(
        server
            .anyone()
            .post(&format!("nodes/{key}/team"), &team)
            .await
            .status,
        204
    );
    let before = view(&server, &phone).await.reputation;
    for node in [&laptop, &phone] {
        assert_eq!(link(&server, node, Some(SECRET)).await, 204);
    }
    let after = view(&server, &phone).await;
    assert_eq!((after.proven, after.reputation), (false, before));
    let pools = set(&phone, "pools", json!({"pool": "home", "member": true})).await;
    assert_eq!(pools["pools"], json!(["home"]));
    set(&phone, "ban", json!({"banned": true, "reason": "rude"})).await;
    let other = view(&server, &laptop).await;
    assert!(other.proven && other.reputation.banned_until_ms.is_none());
    let team: TeamView = server.anyone().get(&format!("teams/{TEAM}")).await.ok();
    assert_eq!(team.ranking.len(), 1, "the laptop keeps its place");
    set(&laptop, "ban", json!({"banned": true, "reason": "rude"})).await;
    let team: TeamView = server.anyone().get(&format!("teams/{TEAM}")).await.ok();
    assert_eq!(team.ranking, []);
}

#[tokio::test]
async fn nobody_else_links_a_device_or_learns_its_account() {
    let server = TestServer::start().await;
    let (ann, eve) = (joined(&server, 1).await, joined(&server, 2).await);
    let (anyone, node) = (server.anyone(), format!("nodes/{}", ann.node_key()));
    let now = server.clock.now();
    for (named, signer, time_ms, status) in [
        (&ann, &eve, now, 400),
        (&eve, &eve, now, 400),
        (&ann, &ann, now.plus(3_600_000), 400),
        (&ann, &ann, shared::ids::UnixMs(now.0 - 3_600_000), 400),
        (&ann, &ann, now, 204),
    ] {
        assert_eq!(account(&server).await, AccountView::default());
        let device = Device {
            node_key: named.node_key(),
            time_ms,
            secret: Some(SECRET),
        };
        let request = LinkDevice {
            statement: device.sign(server.chain, signer),
        };
        assert_eq!(
            anyone
                .post(&format!("{node}/account"), &request)
                .await
                .status,
            status
        );
    }
    let record = anyone.get(&node).await.ok::<Value>().to_string();
    assert!(!record.contains(&account_id(SECRET).to_string()));
    let by_key = anyone.get(&format!("accounts/{}", ann.node_key())).await;
    assert_eq!(by_key.ok::<AccountView>(), AccountView::default());
}
