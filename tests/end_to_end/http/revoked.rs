//! What is left to a key or a token that was revoked.

use reqwest::Method;
use serde_json::{Value, json};
use shared::api::Page;
use shared::api::keys::{ApprovedKey, KeyRevocation};
use shared::api::problem::ProblemCode;
use shared::api::status::Submitters;
use shared::api::tokens::{Scope, TokenCreated, TokenRevocation};
use shared::ids::SubmitterKey;
use shared::job::Shown;
use shared::source::Grant;
use std::time::Duration;
use tests::decided::Voters;
use tests::programs;
use tests::server::TestServer;
use tests::user::{JobBuilder, TestUser, VersionBuilder};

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

async fn set_stolen(admin: &TestUser, key: SubmitterKey, stolen: bool) -> KeyRevocation {
    let request = admin.ask(Method::PUT, &format!("admin/keys/{key}/stolen"));
    request.json(&json!({ "stolen": stolen })).send().await.ok()
}

#[tokio::test]
async fn the_stream_of_a_stolen_key_ends_before_its_next_event() {
    let server = TestServer::start().await;
    let (ann, bob) = (server.submitter(), server.submitter());
    let first = VersionBuilder::first("air", &[b"one"]);
    ann.publish_version(&first).await;
    let grant = ann.grant("air", 1, &[bob.key()], None);
    ann.post("sources/air/grants", &grant).await.ok::<Value>();
    let stream = bob.ask(Method::GET, "sources/air/events").begin().await;
    assert_eq!(stream.status(), 200);
    set_stolen(&server.token(&[Scope::Admin]).await, bob.key(), true).await;
    ann.publish_version(&first.next(&ann, &[b"two"])).await;
    let all = tokio::time::timeout(Duration::from_mins(1), stream.text());
    let all = all.await.expect("the stream ends").unwrap();
    assert!(!all.contains("source.version"), "{all}");
}

on_both_databases! {
    async fn a_stolen_key_loses_its_work_and_links_and_an_undo_brings_neither_back(server) {
        let (ann, admin) = (server.submitter(), server.token(&[Scope::Admin]).await);
        let program = programs::nothing("nothing", "1.0.0");
        ann.publish(&program).await;
        ann.publish_source("air", &[b"one"]).await;
        super::projects::create(&ann, "owls").await;
        let job = async |input: &[u8]| ann.submit(&JobBuilder::chunks(&program, &[input])).await.job_id;
        let (public, shared) = (job(b"one").await, job(b"two").await);
        ann.show(public, Shown::Progress).await;
        let link = server.bearer(&ann.share(shared, true).await.link.unwrap());
        let path = format!("jobs/{shared}");
        assert_eq!(link.get(&path).await.status, 200);

        let revocation = set_stolen(&admin, ann.key(), true).await;
        assert_eq!(revocation.cancelled.jobs, 2);
        let published = revocation.published.iter().map(|one| format!("{} {}", one.kind, one.name));
        let expected = ["project owls", "source air", "program nothing@1.0.0", &format!("public job {public}")];
        assert_eq!(published.collect::<Vec<_>>(), expected);
        assert_eq!(ann.get(&path).await.code(), ProblemCode::Forbidden);
        let approval = json!({ "key": ann.key() });
        assert_eq!(admin.post("admin/keys", &approval).await.status, 400);
        let known: Page<ApprovedKey> = admin.get("admin/keys?all=true").await.ok();
        assert!(known.items.iter().any(|one| one.key == ann.key() && one.stolen));

        set_stolen(&admin, ann.key(), false).await;
        assert_eq!(ann.get(&path).await.status, 200);
        assert_eq!(link.get(&path).await.status, 404);
        assert_eq!(admin.post("admin/keys", &approval).await.status, 200);
    }

    async fn revoking_a_token_lists_those_that_it_has_created_and_can_end_them(server) {
        let admin = server.token(&[Scope::Admin]).await;
        let create = async |creator: &TestUser, name: &str| {
            let request = json!({"name": name, "scopes": ["admin"]});
            let created: TokenCreated = creator.post("admin/tokens", &request).await.ok();
            (created.token.id, server.bearer(&created.secret))
        };
        let revoke = async |id: &str, recursive: bool| {
            admin.post(&format!("admin/tokens/{id}/revoke"), &json!({ "recursive": recursive })).await
        };
        let names = |revocation: TokenRevocation| revocation.created.into_iter().map(|token| token.name).collect::<Vec<_>>();
        let works = async |user: &TestUser| user.get("admin/tokens").await.status == 200;
        let (leaked_id, leaked) = create(&admin, "leaked").await;
        let (_, sibling) = create(&admin, "sibling").await;
        let (_, child) = create(&leaked, "child").await;
        // A thief revokes the token in the middle, to hide the one below it.
        let (middle_id, middle) = create(&child, "middle").await;
        let (_, hidden) = create(&middle, "hidden").await;
        assert_eq!(child.delete(&format!("admin/tokens/{middle_id}")).await.status, 204);

        assert_eq!(names(revoke(&leaked_id, false).await.ok()), ["child", "hidden"]);
        assert!(!works(&leaked).await && works(&child).await && works(&hidden).await);
        assert_eq!(revoke(&leaked_id, false).await.status, 404);
        assert_eq!(names(revoke(&leaked_id, true).await.ok()), ["child", "hidden"]);
        assert!(!works(&child).await && !works(&hidden).await && works(&sibling).await);
        assert_eq!(revoke("mh_00000000", true).await.status, 404);
    }
}
