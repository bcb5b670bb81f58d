//! What is left to a key or a token that was revoked.

use reqwest::Method;
use shared::api::problem::ProblemCode;
use shared::api::status::Submitters;
use shared::api::tokens::Scope;
use shared::job::Shown;
use shared::source::Grant;
use std::time::Duration;
use tests::decided::Voters;
use tests::programs;
use tests::server::TestServer;
use tests::user::{JobBuilder, VersionBuilder};

#[tokio::test]
async fn a_revoked_key_can_only_narrow_what_others_see() {
    let server = TestServer::builder().submitters(Submitters::Approved);
    let server = server.start().await;
    let (ann, bob, eve) = (server.submitter(), server.submitter(), server.submitter());
    server
        .store
        .key_approve(ann.key(), "", server.clock.now(), None)
        .await
        .unwrap();
    let first = VersionBuilder::first("air", &[b"one"]);
    ann.publish_version(&first).await;
    let grants = "sources/air/grants";
    assert_eq!(
        ann.post(grants, &ann.grant("air", 1, &[bob.key()], None))
            .await
            .status,
        200
    );
    let program = programs::nothing("nothing", "1.0.0");
    ann.publish(&program).await;
    let job = ann
        .submit(&JobBuilder::range(&program, 0, 1, 1))
        .await
        .job_id;
    ann.show(job, Shown::Result).await;
    server.store.key_revoke(ann.key()).await.unwrap();

    let wider = ann.grant("air", 2, &[eve.key()], None);
    let needless = ann.grant("air", 2, &[eve.key()], Grant::TAKEN_BACK);
    let new_name = VersionBuilder::first("new", &[]).with(|source| source.keep = 0);
    for refused in [
        ann.post(grants, &wider).await,
        eve.post(grants, &wider).await,
        ann.post(grants, &needless).await,
        ann.post(
            &format!("jobs/{job}/face"),
            &ann.listing(job, Shown::Progress),
        )
        .await,
        ann.post("sources", &first.next(&ann, &[b"one"]).body(&ann))
            .await,
        ann.post("sources", &new_name.body(&ann)).await,
        eve.post("sources", &first.next(&ann, &[]).body(&eve)).await,
    ] {
        assert_eq!(refused.code(), ProblemCode::NotApproved);
    }

    ann.show(job, Shown::Nothing).await;
    assert_eq!(eve.get(&format!("jobs/{job}")).await.status, 404);
    let back = ann.grant("air", 2, &[bob.key()], Grant::TAKEN_BACK);
    assert_eq!(ann.post(grants, &back).await.status, 200);
    let down = first.next(&ann, &[]);
    assert!(!ann.publish_version(&down).await.version.kept);
    let again = ann.post("sources", &down.next(&ann, &[]).body(&ann)).await;
    assert_eq!(again.code(), ProblemCode::NotApproved);
}

#[tokio::test]
async fn the_streams_of_a_revoked_token_end_before_their_next_event() {
    let server = TestServer::start().await;
    let ann = server.submitter();
    let first = VersionBuilder::first("air", &[b"one"]);
    ann.publish_version(&first).await;
    let program = programs::nothing("nothing", "1.0.0");
    ann.publish(&program).await;
    let job = JobBuilder::chunks(&program, &[b"late"]);
    let id = ann.submit(&job).await.job_id;
    let token = server.token(&[Scope::JobsRead]).await;
    let mut streams = Vec::new();
    for path in [format!("jobs/{id}/events"), "sources/air/events".to_owned()] {
        streams.push(token.ask(Method::GET, &path).begin().await);
    }
    for record in server.store.tokens_page(None, 9).await.unwrap().items {
        let revoked = server
            .store
            .token_revoke(&record.token.id, server.clock.now());
        assert!(revoked.await.unwrap());
    }
    ann.upload(b"late").await;
    let voters = Voters::of(&server, job.sign(&ann)).await;
    voters.accept(0, b"late", b"output", None).await;
    ann.publish_version(&first.next(&ann, &[b"two"])).await;
    for stream in streams {
        assert_eq!(stream.status(), 200);
        let all = tokio::time::timeout(Duration::from_mins(1), stream.text());
        let all = all.await.expect("the stream ends").unwrap();
        assert!(!all.contains("task.") && !all.contains("source."), "{all}");
    }
}
