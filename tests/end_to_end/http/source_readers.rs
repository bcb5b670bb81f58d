//! Who reads shared data: its owner, keys with a Grant until it ends, and everybody if the owner
//! says so. Nobody else, by no route.

use platform::clock::Clock;
use reqwest::Method;
use shared::api::Page;
use shared::api::problem::ProblemCode;
use shared::api::sources::{
    AccessRequestView, AllowReaders, AskToRead, Readers, SourceAccess, SourceView, TakeDownSource,
};
use shared::api::tokens::Scope;
use shared::ids::{Digest, UnixMs};
use shared::source::{Grant, Reach};
use tests::server::TestServer;
use tests::user::{TestUser, VersionBuilder};

const GRANTS: &str = "sources/air/grants";

/// Paths of the list of chunks and of the chunk of a source, by each of its names.
fn blobs(view: &SourceView) -> Vec<String> {
    let blobs = [view.version.leaves_sha256, Digest::of(b"one")];
    let id = view.version.source_id.to_string();
    let paths = blobs.iter().flat_map(|sha256| {
        let names = ["air", "air@1", &id];
        names.map(|name| format!("blobs/{sha256}?source={name}"))
    });
    paths.collect()
}

/// Whether a user gets the list of chunks and the chunk. Fails if it is only one of them.
async fn reads(user: &TestUser, view: &SourceView) -> bool {
    let mut statuses = Vec::new();
    for path in blobs(view) {
        statuses.push(user.get(&path).await.status);
    }
    let all = statuses.iter().all(|status| *status == 200);
    let none = statuses.iter().all(|status| *status >= 400);
    assert!(all || none, "{statuses:?}");
    all
}

async fn allow(user: &TestUser, grant: &AllowReaders) -> Readers {
    user.post(GRANTS, grant).await.ok()
}

#[tokio::test]
async fn strangers_get_neither_the_list_nor_a_chunk() {
    let server = TestServer::start().await;
    let (ann, eve) = (server.submitter(), server.submitter());
    let view = ann.publish_source("air", &[b"one"]).await;
    let volunteer = server.bearer("00112233445566778899aabbccddeeff");
    let writer = server.token(&[Scope::JobsWrite]).await;
    for (user, code, without_source) in [
        (
            server.anyone(),
            ProblemCode::Unauthenticated,
            ProblemCode::Unauthenticated,
        ),
        (eve, ProblemCode::Forbidden, ProblemCode::NotFound),
        (volunteer, ProblemCode::BadToken, ProblemCode::NotFound),
        (writer, ProblemCode::MissingScope, ProblemCode::MissingScope),
    ] {
        for path in blobs(&view) {
            assert_eq!(user.get(&path).await.code(), code, "{path}");
            let head = user.ask(Method::HEAD, &path).send().await;
            assert_eq!(head.status, code.status(), "{path}");
            let (path, _) = path.split_once('?').unwrap();
            assert_eq!(user.get(path).await.code(), without_source, "{path}");
        }
        let events = user.ask(Method::GET, "sources/air/events").begin().await;
        assert_eq!(events.status(), code.status());
    }
    let reader = server.token(&[Scope::JobsRead]).await;
    assert!(reads(&ann, &view).await && reads(&reader, &view).await);
    let other = format!("blobs/{}?source=air", ann.upload(b"other").await);
    let answer = ann.get(&other).await;
    assert_eq!(
        answer.code(),
        ProblemCode::NotFound,
        "it is not of this source"
    );
}

#[tokio::test]
async fn a_permission_counts_until_it_ends_or_is_taken_back_and_cannot_be_used_again() {
    let clock = Clock::manual(UnixMs(1_800_000_000_000));
    let server = TestServer::builder().clock(clock.clone()).start().await;
    let (ann, bob, eve) = (server.submitter(), server.submitter(), server.submitter());
    let view = ann.publish_source("air", &[b"one"]).await;
    let to_bob = |number, until| ann.grant("air", number, &[bob.key()], until);

    let end = clock.now().plus(60_000);
    let readers = allow(&ann, &to_bob(1, Some(end))).await;
    assert_eq!((readers.last_grant, readers.readers.len()), (1, 1));
    assert_eq!(readers.readers[0].until_ms, Some(end));
    assert!(reads(&bob, &view).await);
    let access: SourceAccess = bob.get("sources/air/access").await.ok();
    assert_eq!((access.may_read, access.until_ms), (true, Some(end)));
    clock.advance(59_999);
    assert!(reads(&bob, &view).await);
    clock.advance(1);
    assert!(!reads(&bob, &view).await);

    let without_end = to_bob(2, None);
    allow(&ann, &without_end).await;
    assert!(reads(&bob, &view).await);
    assert!(!reads(&eve, &view).await);
    allow(&ann, &to_bob(3, Grant::TAKEN_BACK)).await;
    assert!(!reads(&bob, &view).await);
    // The ledger shows old Grants to everyone.
    for user in [&ann, &bob, &eve] {
        let problem = user.post(GRANTS, &without_end).await.problem();
        assert_eq!(problem.code, ProblemCode::VersionTaken);
        assert!(problem.detail.contains("Grant 4 of air comes next"));
    }
    assert!(!reads(&bob, &view).await);
    let readers: Readers = server.anyone().get("sources/air/readers").await.ok();
    assert_eq!((readers.last_grant, readers.readers.len()), (3, 0));
}

#[tokio::test]
async fn only_the_owner_lets_others_read() {
    let server = TestServer::start().await;
    let (ann, eve) = (server.submitter(), server.submitter());
    ann.publish_source("air", &[b"one"]).await;
    let to_eve = |user: &TestUser, name: &str, number| user.grant(name, number, &[eve.key()], None);
    for (user, path, grant, code) in [
        (&eve, GRANTS, to_eve(&eve, "air", 1), ProblemCode::Forbidden),
        (&ann, GRANTS, to_eve(&eve, "air", 1), ProblemCode::Forbidden),
        (
            &ann,
            GRANTS,
            to_eve(&ann, "water", 1),
            ProblemCode::SourceInvalid,
        ),
        (
            &ann,
            GRANTS,
            AllowReaders { grant: vec![0; 99] },
            ProblemCode::SourceInvalid,
        ),
        (
            &ann,
            GRANTS,
            to_eve(&ann, "air", 2),
            ProblemCode::VersionTaken,
        ),
        (
            &ann,
            "sources/water/grants",
            to_eve(&ann, "water", 1),
            ProblemCode::NotFound,
        ),
    ] {
        let problem = user.post(path, &grant).await.problem();
        assert_eq!(problem.code, code, "{problem:?}");
    }
    let access: SourceAccess = eve.get("sources/air/access").await.ok();
    assert!(!access.may_read);
}

#[tokio::test]
async fn data_for_everybody_needs_no_credentials() {
    let server = TestServer::start().await;
    let (ann, eve) = (server.submitter(), server.submitter());
    let version = VersionBuilder::first("air", &[b"one"]);
    let version = version.with(|source| source.reach = Reach::Everybody);
    let view = ann.publish_version(&version).await;
    for user in [&server.anyone(), &eve] {
        assert!(reads(user, &view).await);
    }
    let events = server.anyone().ask(Method::GET, "sources/air/events");
    assert_eq!(events.begin().await.status(), 200);
    let path = format!("blobs/{}", view.version.leaves_sha256);
    assert_eq!(eve.get(&path).await.code(), ProblemCode::NotFound);
}

#[tokio::test]
async fn a_stranger_asks_once_and_only_the_owner_sees_it() {
    let server = TestServer::start().await;
    let (ann, eve, mallory) = (server.submitter(), server.submitter(), server.submitter());
    ann.publish_source("air", &[b"one"]).await;
    let requests = "sources/air/wishes";
    let ask = |note: &str| AskToRead {
        note: note.to_owned(),
    };
    let asked: SourceAccess = eve.post(requests, &ask("I am Eve")).await.ok();
    assert!(!asked.may_read && asked.asked_at_ms.is_some());
    let again: SourceAccess = eve.post(requests, &ask("please")).await.ok();
    assert_eq!(again, asked);
    let of_owner: SourceAccess = ann.post(requests, &ask("mine")).await.ok();
    assert!(of_owner.may_read && of_owner.asked_at_ms.is_none());

    let seen: Page<AccessRequestView> = ann.get(requests).await.ok();
    assert_eq!(seen.items.len(), 1);
    assert_eq!(
        (seen.items[0].key, seen.items[0].note.as_str()),
        (eve.key(), "I am Eve")
    );
    for (user, code) in [
        (&eve, ProblemCode::Forbidden),
        (&server.anyone(), ProblemCode::Unauthenticated),
    ] {
        assert_eq!(user.get(requests).await.code(), code);
    }
    let token = server.token(&[Scope::JobsWrite]).await;
    for (user, note, code) in [
        (&mallory, "x".repeat(201), ProblemCode::InvalidRequest),
        (&mallory, "a\nb".to_owned(), ProblemCode::InvalidRequest),
        (&token, String::new(), ProblemCode::Unauthenticated),
    ] {
        assert_eq!(user.post(requests, &ask(&note)).await.code(), code);
    }

    allow(&ann, &ann.grant("air", 1, &[eve.key()], None)).await;
    let seen: Page<AccessRequestView> = ann.get(requests).await.ok();
    assert!(seen.items.is_empty(), "it was answered");
    let access: SourceAccess = eve.get("sources/air/access").await.ok();
    assert!(access.may_read && access.asked_at_ms.is_none());

    let admin = server.token(&[Scope::Admin]).await;
    let request = TakeDownSource {
        reason: "it names people".to_owned(),
    };
    admin.post("sources/air/take-down", &request).await;
    server.until_stored().await;
    let answer = mallory.post(requests, &ask("may I?")).await;
    assert_eq!(answer.code(), ProblemCode::VersionGone);
}
