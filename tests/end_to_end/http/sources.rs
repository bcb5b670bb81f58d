//! Shared data: what is published, what is refused with which message, and how it is found.

use shared::api::Page;
use shared::api::audit::AuditView;
use shared::api::problem::{Problem, ProblemCode};
use shared::api::sources::{
    PublishSource, SourcePublished, SourceView, TakeDownSource, VersionView,
};
use shared::api::tokens::Scope;
use shared::ids::{Digest, JobId, SourceId};
use shared::job::leaf::{Leaf, encode_list, input_root};
use shared::source::{Reach, Source, bytes_of};
use tests::server::TestServer;
use tests::user::{TestUser, VersionBuilder};

async fn post(user: &TestUser, version: &VersionBuilder) -> SourcePublished {
    user.post("sources", &version.body(user)).await.ok()
}

async fn refused(user: &TestUser, version: &VersionBuilder) -> Problem {
    user.post("sources", &version.body(user)).await.problem()
}

#[tokio::test]
async fn a_version_is_published_once_its_owner_has_uploaded_all_chunks() {
    let server = TestServer::start().await;
    let (ann, bob, anyone) = (server.submitter(), server.submitter(), server.anyone());
    let version = VersionBuilder::first("air", &[b"one", b"two", b"one"]);
    bob.upload(b"one").await;
    let published = post(&ann, &version).await;
    assert_eq!(published.source_id, version.id(&ann));
    assert_eq!(
        published.missing_total, 2,
        "what others uploaded is missing"
    );
    ann.upload(b"one").await;
    assert_eq!(post(&ann, &version).await.missing, [Digest::of(b"two")]);
    assert_eq!(
        anyone.get("sources/air").await.code(),
        ProblemCode::NotFound,
        "nobody sees it yet"
    );
    ann.upload(b"two").await;
    let view = ann.until_published(published.source_id).await;
    assert_eq!((view.owner_key, view.newest), (ann.key(), 1));
    let found = &view.version;
    assert_eq!((found.chunk_count, found.bytes), (3, 9));
    assert_eq!((found.new_chunks, found.new_bytes), (3, 9));
    assert_eq!(found.title, "Title of air");
    assert!(found.kept && found.index.is_some());
    let done = SourcePublished {
        missing: Vec::new(),
        missing_total: 0,
        ..published
    };
    assert_eq!(post(&ann, &version).await, done, "the same again");
    for path in ["sources/air", "sources/air@1"] {
        let found: SourceView = anyone.get(path).await.ok();
        assert_eq!(found, view, "{path}");
    }
}

#[tokio::test]
async fn a_new_version_needs_only_new_chunks_and_says_which_versions_stay() {
    let server = TestServer::start().await;
    let ann = server.submitter();
    let first = VersionBuilder::first("air", &[b"one", b"two"]);
    ann.publish_version(&first).await;
    let second = first.next(&ann, &[b"two", b"three"]);
    let second = second.with(|source| source.keep = 1);
    assert_eq!(post(&ann, &second).await.missing, [Digest::of(b"three")]);
    let view = ann.publish_version(&second).await;
    assert_eq!((view.newest, view.first_kept), (2, 2));
    assert_eq!((view.version.new_chunks, view.version.new_bytes), (1, 5));

    let read = async |sha256: Digest, source: &str| {
        let answer = ann.get(&format!("blobs/{sha256}?source={source}")).await;
        answer.status
    };
    assert_eq!(read(Digest::of(b"one"), "air").await, 404, "it was dropped");
    assert_eq!(read(Digest::of(b"two"), "air").await, 200);
    assert_eq!(read(Digest::of(&second.list()), "air@2").await, 200);
    let list = Digest::of(&first.list());
    let answer = ann.get(&format!("blobs/{list}?source=air@1")).await;
    let problem = answer.problem();
    assert_eq!(problem.code, ProblemCode::VersionGone);
    let words = "air@1 is not kept any longer; version 2 is";
    assert_eq!(problem.detail, words);

    let all: Page<VersionView> = server.anyone().get("sources/air/versions").await.ok();
    let all = all.items.iter().map(|one| (one.version, one.kept));
    assert_eq!(all.collect::<Vec<_>>(), [(2, true), (1, false)]);
}

#[tokio::test]
async fn a_version_that_breaks_a_rule_is_refused_with_the_rule() {
    let server = TestServer::builder().limits(|limits| {
        limits.chunk_bytes = 10;
        limits.source_chunks = 3;
        limits.source_bytes = 30;
    });
    let server = server.start().await;
    let ann = server.submitter();
    let air = VersionBuilder::first("air", &[b"one"]).with(|it| it.about = "two\nlines".into());
    ann.publish_version(&air).await;
    let ten = |byte: u8| vec![byte; 10];
    let (large, many) = ([ten(1), ten(2), ten(3)], [b"1", b"2", b"3", b"4"]);
    let large = large.each_ref().map(Vec::as_slice);
    let many = many.map(|chunk| &chunk[..]);
    let first = |chunks: &[&[u8]]| VersionBuilder::first("other", chunks);
    let with = |change: fn(&mut Source)| first(&[b"one"]).with(change);
    let invalid = ProblemCode::SourceInvalid;
    for (version, code, words) in [
        (
            with(|it| it.title = "a\nb".into()),
            invalid,
            "the title has",
        ),
        (with(|it| it.about = "\u{202e}".into()), invalid, "U+202E"),
        (with(|it| it.keep = 0), invalid, "keep is 0"),
        (with(|it| it.name = "Other".into()), invalid, "name is"),
        (
            with(|it| it.copy_of = Some(SourceId([1; 32]))),
            invalid,
            "copy_of is 0101",
        ),
        (
            with(|it| it.made_by = Some(JobId([1; 32]))),
            invalid,
            "has no such job",
        ),
        (
            with(|it| it.bytes = 4),
            ProblemCode::LeavesMismatch,
            "bytes is 4",
        ),
        (
            first(&[b"", b"one"]),
            ProblemCode::LeavesMismatch,
            "chunk 0 has 0 bytes",
        ),
        (
            first(&[b"longer than"]),
            ProblemCode::LeavesMismatch,
            "11 bytes: it must have 1 to 10",
        ),
        (first(&many), ProblemCode::NotOffered, "at most 3"),
        (
            first(&large),
            ProblemCode::QuotaExceeded,
            "33 bytes: at most 30",
        ),
        (
            VersionBuilder::first("air", &[b"two"]),
            ProblemCode::VersionTaken,
            "version 2 of air comes next",
        ),
        (
            air.next(&ann, &[b"two"]).next(&ann, &[b"three"]),
            ProblemCode::VersionTaken,
            "version 2 of air comes next",
        ),
    ] {
        let problem = refused(&ann, &version).await;
        assert_eq!(problem.code, code, "{problem:?}");
        assert!(problem.detail.contains(words), "{words}: {problem:?}");
    }
    let eve = server.submitter();
    let problem = refused(&eve, &air).await;
    assert_eq!(problem.code, ProblemCode::NameTaken);
    assert!(problem.detail.contains(&ann.key().to_string()));
    post(&ann, &first(&[b"one"])).await;
}

#[tokio::test]
async fn a_version_that_gives_a_chunk_another_length_is_refused_with_the_chunk() {
    let server = TestServer::start().await;
    let ann = server.submitter();
    let first = VersionBuilder::first("air", &[b"one"]);
    ann.publish_version(&first).await;
    let second = first.next(&ann, &[b"two"]);
    ann.publish_version(&second).await;
    let sha256 = Digest::of(b"one");
    let of_first = format!("chunk {sha256} has 3 bytes");
    for (lengths, words) in [
        ([2, 2], of_first.as_str()),
        ([3, 2], "chunk 1 has 2 bytes: the same chunk has 3"),
    ] {
        let chunks = lengths.map(|len| Leaf::Chunk { sha256, len });
        let third = second.next(&ann, &[b"one", b"one"]).with(|source| {
            source.bytes = bytes_of(&chunks);
            source.root = input_root(chunks);
        });
        let body = PublishSource {
            leaves: encode_list(&chunks),
            ..third.body(&ann)
        };
        let problem = ann.post("sources", &body).await.problem();
        assert_eq!(problem.code, ProblemCode::LeavesMismatch, "{problem:?}");
        assert!(problem.detail.contains(words), "{words}: {problem:?}");
    }
}

#[tokio::test]
async fn only_the_owner_publishes_what_the_owner_has_signed() {
    let server = TestServer::start().await;
    let (ann, eve) = (server.submitter(), server.submitter());
    let body = VersionBuilder::first("air", &[b"one"]).body(&ann);
    let problem = eve.post("sources", &body).await.problem();
    assert_eq!(problem.code, ProblemCode::SourceInvalid);
    assert!(problem.detail.contains("signed by"), "{}", problem.detail);
    let mut tampered = body.clone();
    tampered.source[60] ^= 1;
    let problem = ann.post("sources", &tampered).await.problem();
    assert_eq!(problem.code, ProblemCode::SourceInvalid);
    let answer = server.anyone().post("sources", &body).await;
    assert_eq!(answer.code(), ProblemCode::Unauthenticated);
    let writer = server.token(&[Scope::JobsWrite]).await;
    assert_eq!(writer.post("sources", &body).await.status, 200);
}

#[tokio::test]
async fn two_versions_are_not_on_their_way_to_the_ledger_at_once() {
    let server = TestServer::start().await;
    let ann = server.submitter();
    let first = VersionBuilder::first("air", &[b"one"]);
    ann.publish_version(&first).await;
    server.stop_storing();
    assert_eq!(
        post(&ann, &first.next(&ann, &[b"one", b"one"]))
            .await
            .missing_total,
        0
    );
    let problem = refused(&ann, &first.next(&ann, &[b"two"])).await;
    assert_eq!(problem.code, ProblemCode::Busy);
    assert_eq!(problem.retry_after_seconds, Some(5));
}

#[tokio::test]
async fn sources_are_found_by_name_title_and_owner() {
    let server = TestServer::start().await;
    let (ann, bob, anyone) = (server.submitter(), server.submitter(), server.anyone());
    for name in ["air", "water"] {
        ann.publish_source(name, &[b"one"]).await;
    }
    bob.publish_source("fire", &[b"two"]).await;
    let names = async |query: &str| {
        let page: Page<SourceView> = anyone.get(&format!("sources{query}")).await.ok();
        let names = page.items.into_iter().map(|one| one.version.name);
        (names.collect::<Vec<_>>(), page.next_page_token)
    };
    assert_eq!(names("").await.0, ["air", "fire", "water"]);
    assert_eq!(names("?search=TITLE%20OF%20W").await.0, ["water"]);
    assert_eq!(names("?search=%25").await.0, [""; 0], "no wildcard");
    let of_bob = format!("?owner={}", bob.key());
    assert_eq!(names(&of_bob).await.0, ["fire"]);
    let (page, next) = names("?page_size=2").await;
    assert_eq!(page, ["air", "fire"]);
    let rest = names(&format!("?page_size=2&page_token={next}")).await;
    assert_eq!(rest, (vec!["water".to_owned()], String::new()));

    let long = format!("sources?search={}", "x".repeat(201));
    for (path, code) in [
        (long.as_str(), ProblemCode::InvalidRequest),
        ("sources?page_token=AA", ProblemCode::NotFound),
        ("sources/unknown", ProblemCode::NotFound),
        ("sources/air@2", ProblemCode::NotFound),
        ("sources/air%00", ProblemCode::NotFound),
        ("sources/unknown/versions", ProblemCode::NotFound),
        ("sources/unknown/jobs", ProblemCode::NotFound),
        ("sources/unknown/readers", ProblemCode::NotFound),
    ] {
        assert_eq!(anyone.get(path).await.code(), code, "{path}");
    }
}

#[tokio::test]
async fn a_copy_is_a_readers_and_shows_whether_it_is_equal() {
    let server = TestServer::start().await;
    let (ann, bob) = (server.submitter(), server.submitter());
    let air = VersionBuilder::first("air", &[b"one", b"two"]);
    let original = ann.publish_version(&air).await.version.source_id;
    let copy = VersionBuilder::first("air-copy", &[b"one", b"two"]);
    let copy = copy.with(|source| source.copy_of = Some(original));
    let problem = refused(&bob, &copy).await;
    assert_eq!(problem.code, ProblemCode::Forbidden);
    assert!(problem.detail.contains("manyhands source ask air"));
    let own = air.next(&ann, &[b"one"]);
    let own = own.with(|source| source.copy_of = Some(original));
    assert_eq!(refused(&ann, &own).await.code, ProblemCode::SourceInvalid);

    let grant = ann.grant("air", 1, &[bob.key()], None);
    assert_eq!(ann.post("sources/air/grants", &grant).await.status, 200);
    bob.publish_version(&copy).await;
    let view: SourceView = server.anyone().get("sources/air").await.ok();
    assert_eq!((view.version.owners, view.signed_by.len()), (2, 1));
    assert_eq!((view.copies.len(), &view.copies[0].difference), (1, &None));

    ann.publish_version(&air.next(&ann, &[b"one", b"three"]))
        .await;
    let view: SourceView = server.anyone().get("sources/air").await.ok();
    assert_eq!((view.version.owners, view.signed_by.len()), (1, 0));
    assert!(view.copies[0].difference.is_some());
}

#[tokio::test]
async fn a_source_is_taken_down_by_its_owner_or_an_admin_who_say_why() {
    let server = TestServer::start().await;
    let (ann, anyone) = (server.submitter(), server.anyone());
    let admin = server.token(&[Scope::Admin]).await;
    let open = |source: &mut Source| source.reach = Reach::Everybody;
    let first = VersionBuilder::first("air", &[b"one"]).with(open);
    ann.publish_version(&first).await;
    let chunk = format!("blobs/{}?source=air", Digest::of(b"one"));
    assert_eq!(anyone.get(&chunk).await.status, 200);

    let path = "sources/air/take-down";
    let request = |reason: &str| TakeDownSource {
        reason: reason.to_owned(),
    };
    let writer = server.token(&[Scope::JobsWrite]).await;
    let answer = writer.post(path, &request("mine")).await;
    assert_eq!(answer.code(), ProblemCode::MissingScope);
    for reason in [" ", "a\nb", &"x".repeat(1025)] {
        let answer = admin.post(path, &request(reason)).await;
        assert_eq!(answer.code(), ProblemCode::InvalidRequest);
    }
    let down: SourcePublished = admin.post(path, &request("it names people")).await.ok();
    let view = ann.until_published(down.source_id).await;
    assert_eq!((view.owner_key, view.newest), (ann.key(), 2));
    assert_eq!(view.version.about, "it names people");
    assert_eq!((view.version.chunk_count, view.version.kept), (0, false));
    let again: SourcePublished = admin.post(path, &request("again")).await.ok();
    assert_eq!(again, down, "it is down already");
    let problem = anyone.get(&chunk).await.problem();
    assert_eq!(problem.code, ProblemCode::VersionGone);
    assert!(problem.detail.contains("was taken down"), "{problem:?}");
    let list: Page<SourceView> = anyone.get("sources").await.ok();
    assert!(list.items.is_empty());
    let audit: Page<AuditView> = admin.get("admin/audit").await.ok();
    let noted = audit.items.iter().map(|one| one.action.as_str());
    let noted = noted.filter(|action| *action == "source.take_down");
    assert_eq!(noted.count(), 1);

    // Not even a version without data may follow: after that one, the owner could publish.
    for chunks in [&[&b"two"[..]][..], &[]] {
        let third = first.next(&ann, chunks).with(|source| {
            source.version = 3;
            source.before = Some(down.source_id);
        });
        let problem = refused(&ann, &third).await;
        assert_eq!(problem.code, ProblemCode::Forbidden);
        assert!(problem.detail.contains("an admin has taken air down"));
    }
}
