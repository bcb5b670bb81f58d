//! Approvals and shares that end by themselves.

use super::standing_jobs::{open_source, post, standing_job, until};
use super::standing_runs::{complete, has_settled};
use coordinator::store::PermissionKind;
use platform::clock::Clock;
use serde_json::{Value, json};
use shared::api::Page;
use shared::api::keys::{ApprovedKey, PostingRight};
use shared::api::problem::ProblemCode;
use shared::api::public::{JobLink, SharedInputs};
use shared::api::standing_jobs::StandingJobProblem;
use shared::api::status::Submitters;
use shared::api::tokens::Scope;
use shared::ids::{DAY_MS, Digest, JobId, UnixMs};
use shared::job::Shown;
use tests::programs;
use tests::server::{TestServer, TestServerBuilder};
use tests::user::{JobBuilder, TestUser};

const NOW: UnixMs = UnixMs(1_800_000_000_000);
const INPUT: &[u8] = b"a secret of ann";

fn builder() -> TestServerBuilder {
    TestServer::builder().clock(Clock::manual(NOW))
}

async fn approve(admin: &TestUser, user: &TestUser, note: &str, days: Option<u32>) -> ApprovedKey {
    let request = json!({"key": user.key(), "note": note, "expires_in_days": days});
    admin.post("admin/keys", &request).await.ok()
}

async fn may_post(user: &TestUser) -> bool {
    user.get("posting").await.ok::<PostingRight>().may_post
}

/// Whether a restored copy would list a permission of this kind.
async fn is_listed(server: &TestServer, kind: PermissionKind) -> bool {
    let all = server.store.permissions(server.clock.now()).await.unwrap();
    all.iter().any(|permission| permission.kind == kind)
}

async fn approval_expires(server: TestServerBuilder) {
    let server = server.submitters(Submitters::Approved).start().await;
    let (ann, admin) = (server.submitter(), server.token(&[Scope::Admin]).await);
    approve(&admin, &ann, "Ann", Some(1)).await;
    let longer = approve(&admin, &ann, "", Some(2)).await;
    let end = Some(NOW.plus(2 * DAY_MS));
    assert_eq!((longer.note.as_str(), longer.expires_at_ms), ("Ann", end));
    let renamed = approve(&admin, &ann, "Ann, lab 3", None).await;
    assert_eq!(renamed.expires_at_ms, end, "a new note lifts no limit");

    server.clock.advance(2 * DAY_MS - 1);
    assert!(may_post(&ann).await && is_listed(&server, PermissionKind::ApprovedKey).await);
    server.clock.advance(1);
    assert!(!may_post(&ann).await && !is_listed(&server, PermissionKind::ApprovedKey).await);
    let refused = ann.put(b"bytes").send().await.problem();
    assert_eq!(refused.code, ProblemCode::NotApproved);
    assert!(refused.detail.contains("expired at"), "{refused:?}");
    assert!(refused.detail.contains(" --days N`"), "{refused:?}");
    let guessed = ann.post("posting", &json!({"code": "mha_0"})).await;
    assert_eq!(guessed.code(), ProblemCode::NotApproved);
    let approved: Page<ApprovedKey> = admin.get("admin/keys").await.ok();
    assert!(approved.items.is_empty());
    let known: Page<ApprovedKey> = admin.get("admin/keys?all=true").await.ok();
    let expired = known.items.iter().find(|one| one.key == ann.key()).unwrap();
    assert_eq!(
        (expired.approved_at_ms, expired.expires_at_ms),
        (UnixMs(0), end)
    );

    assert_eq!(approve(&admin, &ann, "Ann", None).await.expires_at_ms, None);
    assert!(may_post(&ann).await);
}

#[tokio::test]
async fn an_approval_expires_on_sqlite() {
    Box::pin(approval_expires(builder())).await;
}

#[tokio::test]
async fn a_permanent_approval_removes_the_time_limit_and_keeps_the_note() {
    let server = builder().start().await;
    let (ann, admin) = (server.submitter(), server.token(&[Scope::Admin]).await);
    approve(&admin, &ann, "Ann", Some(5)).await;

    let both = json!({"key": ann.key(), "permanent": true, "expires_in_days": 5});
    let refused = admin.post("admin/keys", &both).await.problem();
    assert_eq!(refused.errors[0].pointer, "/permanent");

    let permanent = json!({"key": ann.key(), "permanent": true});
    let _: ApprovedKey = admin.post("admin/keys", &permanent).await.ok();
    let listed: Page<ApprovedKey> = admin.get("admin/keys").await.ok();
    let listed = listed
        .items
        .iter()
        .find(|one| one.key == ann.key())
        .unwrap();
    assert_eq!((listed.note.as_str(), listed.expires_at_ms), ("Ann", None));
}

#[tokio::test]
async fn a_revoked_key_keeps_its_note_and_none_of_its_rights() {
    let server = builder().submitters(Submitters::Approved).start().await;
    let (ann, admin) = (server.submitter(), server.token(&[Scope::Admin]).await);
    let listed = async |query: &str| {
        let page: Page<ApprovedKey> = admin.get(&format!("admin/keys?{query}")).await.ok();
        let found = page.items.into_iter().find(|one| one.key == ann.key());
        found.map(|one| (one.note, one.approved_at_ms, one.expires_at_ms))
    };
    approve(&admin, &ann, "Ann", Some(5)).await;
    admin.delete(&format!("admin/keys/{}", ann.key())).await;

    assert!(!may_post(&ann).await && !is_listed(&server, PermissionKind::ApprovedKey).await);
    let refused = ann.put(b"bytes").send().await.problem();
    assert!(refused.detail.contains("may not post here"), "{refused:?}");
    let revoked = Some(("Ann".to_owned(), UnixMs(0), None));
    assert_eq!(listed("").await, None);
    assert_eq!(listed("all=true").await, revoked);
    assert_eq!(listed("noted=true").await, revoked);

    approve(&admin, &ann, "", None).await;
    assert_eq!(listed("").await, Some(("Ann".to_owned(), NOW, None)));

    server.store.key_mark_stolen(ann.key()).await.unwrap();
    assert_eq!(listed("noted=true").await, revoked);
    server.store.key_unmark_stolen(ann.key()).await.unwrap();
    assert!(!may_post(&ann).await);
    server.store.person_erase(ann.key(), NOW).await.unwrap();
    assert_eq!(listed("all=true").await, None);
}

#[tokio::test]
async fn a_standing_job_begins_no_run_after_the_approval_of_its_key() {
    let server = builder().submitters(Submitters::Approved).start().await;
    let admin = server.token(&[Scope::Admin]).await;
    let (ann, bob) = (server.submitter(), server.submitter());
    approve(&admin, &ann, "", None).await;
    let approving = server
        .store
        .key_approve(bob.key(), "", NOW, Some(NOW.plus(1)));
    approving.await.unwrap();
    let first = open_source("air", &[b"one"]);
    ann.publish_version(&first).await;
    let program = programs::nothing("nothing", "1.0.0");
    bob.publish(&program).await;
    let standing = standing_job(&server, &bob, &program, first.id(&ann));
    let id = post(&bob, &standing).await.standing_id;
    let view = until(&bob, id, "the first run", |view| view.runs == 1).await;
    complete(&server, &bob, view.newest_runs[0].job_id, &[b"one"]).await;
    until(&bob, id, "its end", |view| has_settled(view, 1)).await;

    server.clock.advance(1);
    ann.publish_version(&first.next(&ann, &[b"two"])).await;
    let view = until(&bob, id, "a problem", |view| view.problem.is_some()).await;
    let is_blocked = matches!(view.problem, Some(StandingJobProblem::Submitter { .. }));
    assert!(is_blocked && view.runs == 1, "{view:?}");
}

async fn job_of(server: &TestServer) -> (TestUser, JobId) {
    let (ann, program) = server.publisher().await;
    ann.upload(INPUT).await;
    let job = JobBuilder::chunks(&program, &[INPUT]);
    let id = ann.submit(&job).await.job_id;
    (ann, id)
}

/// Whether a client gets the job, and its input.
async fn reads(client: &TestUser, id: JobId) -> [bool; 2] {
    let job = client.get(&format!("jobs/{id}")).await;
    let input = format!("blobs/{}?job={id}", Digest::of(INPUT));
    [job.status == 200, client.get(&input).await.status == 200]
}

/// The reads before and after each end are a millisecond apart, so the server answers the second
/// one from its cache.
async fn shares_expire(server: TestServerBuilder) {
    let server = server.start().await;
    let (ann, id) = job_of(&server).await;
    let (link_path, inputs_path) = (format!("jobs/{id}/link"), format!("jobs/{id}/inputs"));
    let request = json!({"shared": true, "expires_in_days": 1});
    let first: JobLink = ann.post(&link_path, &request).await.ok();
    assert_eq!(first.expires_at_ms, Some(NOW.plus(DAY_MS)));
    assert_eq!(ann.share(id, true).await, first, "asking lifts no limit");
    let request = json!({"readers": "link", "expires_in_days": 2});
    let inputs: SharedInputs = ann.post(&inputs_path, &request).await.ok();
    let with_link = server.bearer(first.link.as_ref().unwrap());
    let with_inputs = server.bearer(inputs.link.as_ref().unwrap());

    server.clock.advance(DAY_MS - 1);
    assert_eq!(reads(&with_link, id).await, [true, false]);
    server.clock.advance(1);
    assert_eq!(reads(&with_link, id).await, [false, false]);
    assert_eq!(
        ann.get(&link_path).await.ok::<JobLink>(),
        JobLink::default()
    );
    assert!(!is_listed(&server, PermissionKind::JobLink).await);
    let second = ann.share(id, true).await;
    assert!(second.link.is_some() && second.link != first.link && second.expires_at_ms.is_none());
    assert_eq!(reads(&with_link, id).await, [false, false]);

    server.clock.advance(DAY_MS - 1);
    assert_eq!(reads(&with_inputs, id).await, [true, true]);
    server.clock.advance(1);
    assert_eq!(reads(&with_inputs, id).await, [false, false]);
    assert!(!is_listed(&server, PermissionKind::SharedInputs).await);

    ann.show(id, Shown::Result).await;
    let request = json!({"readers": "everybody", "expires_in_days": 1});
    assert_eq!(ann.post(&inputs_path, &request).await.status, 200);
    server.clock.advance(DAY_MS - 1);
    assert_eq!(reads(&server.anyone(), id).await, [true, true]);
    server.clock.advance(1);
    assert_eq!(reads(&server.anyone(), id).await, [true, false]);
}

#[tokio::test]
async fn links_and_shared_inputs_expire_on_sqlite() {
    Box::pin(shares_expire(builder())).await;
}

#[tokio::test]
async fn days_that_cannot_be_honoured_are_refused() {
    let server = TestServer::start().await;
    let (ann, id) = job_of(&server).await;
    let admin = server.token(&[Scope::Admin]).await;
    let (link, inputs) = (format!("jobs/{id}/link"), format!("jobs/{id}/inputs"));
    let cases: [(&TestUser, &str, Value, u32); 5] = [
        (&admin, "admin/keys", json!({"key": ann.key()}), 0),
        (&ann, link.as_str(), json!({"shared": true}), 36_526),
        (&ann, link.as_str(), json!({"shared": false}), 1),
        (&ann, inputs.as_str(), json!({"readers": "link"}), 0),
        (&ann, inputs.as_str(), json!({"readers": "nobody"}), 1),
    ];
    for (user, path, mut body, days) in cases {
        body["expires_in_days"] = days.into();
        let problem = user.post(path, &body).await.problem();
        assert_eq!(problem.errors[0].pointer, "/expires_in_days", "{body}");
    }
    assert_eq!(ann.get(&link).await.ok::<JobLink>().link, None);
}

mod postgres {
    use super::*;

    #[tokio::test]
    async fn an_approval_expires_on_postgres() {
        Box::pin(approval_expires(builder().on_postgres())).await;
    }

    #[tokio::test]
    async fn links_and_shared_inputs_expire_on_postgres() {
        Box::pin(shares_expire(builder().on_postgres())).await;
    }
}
