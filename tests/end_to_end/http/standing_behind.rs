//! What everybody is told about a published result that is not up to date.

use super::standing_jobs::{post, publishing, signed_cancel, until};
use super::standing_outputs::{correct, nth_run};
use super::standing_runs::{complete, has_settled, run_once, users};
use shared::api::behind::BehindCause;
use shared::api::chain::ChainView;
use shared::api::sources::SourceView;
use tests::server::TestServer;

async fn causes(server: &TestServer, source: &str) -> Vec<BehindCause> {
    let view: SourceView = server.anyone().get(&format!("sources/{source}")).await.ok();
    let behind = view.behind.expect("the server checks it");
    behind.iter().map(|step| step.cause).collect()
}

#[tokio::test]
async fn a_result_is_behind_a_new_function_and_behind_a_correction_that_nobody_publishes() {
    let server = TestServer::start().await;
    let (ann, first, bob, program) = users(&server).await;
    let mut standing = publishing(&server, &bob, &program, first.id(&ann), "letters");
    let old = run_once(&server, &bob, &standing, &[b"one", b"two"]).await;
    standing.job.common_sha256 = bob.upload(b"another function").await;
    let new = post(&bob, &standing).await.standing_id;
    assert_eq!(causes(&server, "letters").await, [BehindCause::Function]);
    for id in [old, new] {
        let path = format!("orders/{id}/cancel");
        assert_eq!(bob.post(&path, &signed_cancel(&bob, id)).await.status, 200);
    }
    assert_eq!(causes(&server, "letters").await, []);

    let run = nth_run(&bob, old, 1).await;
    correct(&server, &bob, run, b"one", b"v").await;
    assert_eq!(causes(&server, "letters").await, [BehindCause::Correction]);
}

on_both_databases! {
    async fn a_result_is_behind_new_data_until_a_run_has_the_same_outputs(server) {
        let (ann, first, bob, program) = users(&server).await;
        let standing = publishing(&server, &bob, &program, first.id(&ann), "letters");
        let id = run_once(&server, &bob, &standing, &[b"one", b"two"]).await;
        assert_eq!(causes(&server, "letters").await, []);
        let second = first.next(&ann, &[b"oven", b"tea"]);
        ann.publish_version(&second).await;
        assert_eq!(causes(&server, "letters").await, [BehindCause::Data]);
        assert_eq!(causes(&server, "air@1").await, [BehindCause::Version]);

        let run = nth_run(&bob, id, 2).await;
        complete(&server, &bob, run, &[b"oven", b"tea"]).await;
        until(&bob, id, "equal outputs", |view| has_settled(view, 2)).await;
        assert_eq!(causes(&server, "letters@1").await, []);
        let chain: ChainView = bob.get("sources/air/chain").await.ok();
        assert!(chain.sources.iter().all(|source| source.behind.is_none()));

        let emptied = ann.publish_version(&second.next(&ann, &[b""])).await;
        assert!(emptied.version.kept && server.store.has_empty_version().await.unwrap());
        assert_eq!(causes(&server, "letters").await, [BehindCause::Data]);
    }
}
