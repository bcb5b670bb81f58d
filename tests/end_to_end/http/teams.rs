//! Teams: each volunteer puts itself into one, and chooses whether it is ranked.

use super::names::joined;
use reqwest::Method;
use serde_json::json;
use shared::api::teams::{JoinTeam, TeamView};
use shared::api::tokens::Scope;
use shared::crypto::SecretKey;
use shared::ids::{TeamId, UnixMs};
use shared::volunteer::team::{Membership, TeamChoice};
use tests::server::TestServer;

pub(super) const TEAM: TeamId = TeamId([7; 16]);

pub(super) fn signed(
    server: &TestServer,
    node: &SecretKey,
    time_ms: UnixMs,
    name: &str,
    is_ranked: bool,
) -> JoinTeam {
    let team = TeamChoice {
        id: TEAM,
        name: name.to_owned(),
        is_ranked,
        is_public: false,
    };
    let membership = Membership {
        node_key: node.node_key(),
        time_ms,
        team,
    };
    JoinTeam {
        statement: membership.sign(server.chain, node).unwrap(),
    }
}

on_both_databases! {
    async fn a_team_ranks_only_members_who_want_that_and_are_not_banned(server) {
        let (ann, bob, now) = (joined(&server, 1).await, joined(&server, 2).await, server.clock.now());
        let anyone = server.anyone();
        let choose = async |node: &SecretKey, ms, name, is_ranked| {
            let request = signed(&server, node, now.plus(ms), name, is_ranked);
            anyone.post(&format!("nodes/{}/team", node.node_key()), &request).await.status
        };
        let path = format!("teams/{TEAM}");
        let shown = async || {
            let team: TeamView = anyone.get(&path).await.ok();
            (team.name, team.members, team.ranking.into_iter().map(|member| member.name).collect::<Vec<_>>())
        };
        for (node, name) in [(&ann, "Ann"), (&bob, "Bob")] {
            server.store.node_name_set(node.node_key(), name, now).await.unwrap();
        }
        assert_eq!(anyone.get(&path).await.status, 404);
        assert_eq!((choose(&ann, 1, "7b", true).await, choose(&bob, 1, "7b", false).await), (204, 204));
        assert_eq!(shown().await, ("7b".into(), 2, vec!["Ann".into()]));
        assert_eq!(choose(&bob, 0, "7b", true).await, 400, "somebody repeats an older choice");

        let admin = server.token(&[Scope::NodesWrite]).await;
        let ban = admin.ask(Method::PUT, &format!("admin/nodes/{}/ban", ann.node_key()));
        assert_eq!(ban.json(&json!({"banned": true, "reason": "rude"})).send().await.status, 200);
        assert_eq!(shown().await, ("7b".into(), 2, vec![]));
        assert_eq!(choose(&bob, 2, "", false).await, 204);
        assert_eq!(shown().await.1, 1);
    }
}

#[tokio::test]
async fn nobody_else_puts_a_volunteer_into_a_team_or_learns_its_team() {
    let server = TestServer::start().await;
    let (ann, eve, now) = (
        joined(&server, 1).await,
        joined(&server, 2).await,
        server.clock.now(),
    );
    let (anyone, node) = (server.anyone(), format!("nodes/{}", ann.node_key()));
    for (signer, time_ms, status) in [
        (&eve, now, 400),
        (&ann, now.plus(3_600_000), 400),
        (&ann, now, 204),
    ] {
        assert_eq!(anyone.get(&format!("teams/{TEAM}")).await.status, 404);
        let request = signed(&server, signer, time_ms, "Owls", true);
        assert_eq!(
            anyone.post(&format!("{node}/team"), &request).await.status,
            status
        );
    }
    let record = anyone
        .get(&node)
        .await
        .ok::<serde_json::Value>()
        .to_string();
    assert!(
        !record.contains("Owls") && !record.contains(&TEAM.to_string()),
        "{record}"
    );
}
