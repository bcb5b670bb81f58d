//! Names of volunteers: each names itself, and an operator can hide a name.

use reqwest::Method;
use shared::api::Page;
use shared::api::nodes::NodeView;
use shared::api::problem::ProblemCode;
use shared::api::public::{Hide, NameNode};
use shared::api::tokens::Scope;
use shared::crypto::SecretKey;
use shared::ids::{ChainId, UnixMs};
use shared::volunteer::name::NodeName;
use tests::server::TestServer;

fn signed(chain: ChainId, node: &SecretKey, time_ms: UnixMs, name: &str) -> NameNode {
    let name = NodeName {
        node_key: node.node_key(),
        time_ms,
        name: name.to_owned(),
    };
    NameNode {
        statement: name.sign(chain, node).unwrap(),
    }
}

pub(super) async fn joined(server: &TestServer, seed: u8) -> SecretKey {
    let node = SecretKey::from_seed(&[seed; 32]);
    let (store, now) = (&server.store, server.clock.now());
    let joined = store.node_joined(node.node_key(), "wasmi", "test/1", now);
    joined.await.unwrap();
    node
}

on_both_databases! {
    async fn the_latest_name_that_a_volunteer_signs_is_shown_until_it_is_taken_back(server) {
        let node = joined(&server, 1).await;
        let path = format!("nodes/{}", node.node_key());
        let anyone = server.anyone();
        let (chain, now) = (server.chain, server.clock.now());
        let set = async |ms: u64, name: &str| {
            let request = signed(chain, &node, now.plus(ms), name);
            anyone.post(&format!("{path}/name"), &request).await
        };
        let shown = async || anyone.get(&path).await.ok::<NodeView>().name;
        assert_eq!(shown().await, None);
        assert_eq!(set(0, "Ann").await.ok::<NodeView>().name.as_deref(), Some("Ann"));
        assert_eq!(set(2, "Åsa").await.ok::<NodeView>().name.as_deref(), Some("Åsa"));
        assert_eq!(set(2, "Åsa").await.status, 200, "a repeated request");
        let older = set(1, "Ann").await.problem();
        assert!(older.detail.contains("has a later name already"), "{older:?}");
        let listed: Page<NodeView> = anyone.get("nodes").await.ok();
        assert_eq!(listed.items[0].name.as_deref(), Some("Åsa"));
        set(3, "").await.ok::<NodeView>();
        assert_eq!(shown().await, None);
    }

    async fn a_hidden_name_stays_hidden_when_it_is_changed(server) {
        let node = joined(&server, 1).await;
        let key = node.node_key();
        let (chain, now, anyone) = (server.chain, server.clock.now(), server.anyone());
        let set = async |ms: u64, name: &str| {
            let request = signed(chain, &node, now.plus(ms), name);
            anyone.post(&format!("nodes/{key}/name"), &request).await.ok::<NodeView>().name
        };
        let admin = server.token(&[Scope::NodesWrite]).await;
        let hide = async |hidden| {
            let ask = admin.ask(Method::PUT, &format!("admin/nodes/{key}/name"));
            ask.json(&Hide { hidden }).send().await.ok::<NodeView>().name
        };
        assert_eq!(set(0, "rude").await.as_deref(), Some("rude"));
        let found = async |name: &str| anyone.get(&format!("nodes?name={name}")).await.ok::<Page<NodeView>>().items.len();
        assert_eq!((found("RUD").await, found("%25").await, found("kind").await), (1, 0, 0));
        assert_eq!(hide(true).await, None);
        assert_eq!(set(1, "ruder").await, None);
        assert_eq!(found("rud").await, 0, "a search does not tell a hidden name");
        assert_eq!(hide(false).await.as_deref(), Some("ruder"));
        let audit = server.store.audit_page(None, 1).await.unwrap().items;
        assert_eq!(audit[0].detail, format!("{key} hidden=false"));
    }
}

#[tokio::test]
async fn a_name_that_is_foreign_or_from_the_future_is_refused() {
    let server = TestServer::start().await;
    let (node, other) = (joined(&server, 1).await, joined(&server, 2).await);
    let (chain, now) = (server.chain, server.clock.now());
    let path = format!("nodes/{}/name", node.node_key());
    for (request, words) in [
        (signed(chain, &other, now, "Eve"), "of another volunteer"),
        (
            signed(ChainId([1; 32]), &node, now, "Eve"),
            "another ledger",
        ),
        (
            signed(chain, &node, now.plus(3_600_000), "Eve"),
            "signed in the future",
        ),
    ] {
        let problem = server.anyone().post(&path, &request).await.problem();
        assert_eq!(problem.code, ProblemCode::InvalidRequest);
        assert!(problem.detail.contains(words), "{}", problem.detail);
    }
    let unknown = SecretKey::from_seed(&[3; 32]);
    let request = signed(chain, &unknown, now, "Eve");
    let path = format!("nodes/{}/name", unknown.node_key());
    let answer = server.anyone().post(&path, &request).await;
    assert_eq!(answer.code(), ProblemCode::NotFound);
    let refused = server.token(&[Scope::JobsRead]).await;
    let path = format!("admin/nodes/{}/name", node.node_key());
    let ask = refused.ask(Method::PUT, &path).json(&Hide { hidden: true });
    assert_eq!(ask.send().await.code(), ProblemCode::MissingScope);
}
