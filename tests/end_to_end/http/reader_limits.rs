//! Limits on the readers of a source, and on those who ask to be let in.

use platform::clock::Clock;
use reqwest::Method;
use shared::api::Page;
use shared::api::problem::ProblemCode;
use shared::api::sources::{AccessRequestView, AskToRead, Readers, SourceAccess};
use shared::ids::{DAY_MS, Digest, SubmitterKey, UnixMs};
use shared::source::Grant;
use std::ops::Range;
use tests::server::TestServer;
use tests::user::{TestUser, VersionBuilder};

const GRANTS: &str = "sources/air/grants";
const REQUESTS: &str = "sources/air/wishes";

fn keys(numbers: Range<u64>) -> Vec<SubmitterKey> {
    let key = |number: u64| SubmitterKey(Digest::of(&number.to_be_bytes()).0);
    let mut keys: Vec<_> = numbers.map(key).collect();
    keys.sort_unstable();
    keys
}

#[tokio::test]
async fn readers_and_the_keys_of_a_day_are_limited_but_taking_back_is_not() {
    // A minute before midnight.
    let clock = Clock::manual(UnixMs(21_000 * DAY_MS - 60_000));
    let server = TestServer::builder().clock(clock).start().await;
    let ann = server.submitter();
    let first = VersionBuilder::first("air", &[b"one"]);
    ann.publish_version(&first).await;
    let post = async |number, numbers, until| {
        ann.post(GRANTS, &ann.grant("air", number, &keys(numbers), until))
            .await
    };
    // Ten Grants, each of which counts twice today.
    for number in 1..=10 {
        let keys = keys((number - 1) * 1000..number * 1000);
        let grant = Grant {
            name: "air".to_owned(),
            number,
            until_ms: None,
            keys,
        };
        let signed = grant.sign(server.chain, ann.secret()).unwrap();
        server
            .store
            .source_grant(&server.lease, &grant, &signed)
            .await
            .unwrap();
        for _ in 0..2 {
            assert!(
                server
                    .store
                    .source_count_granted(&grant, 20_999, 20_000)
                    .await
                    .unwrap()
            );
        }
    }
    assert_eq!(
        post(11, 10_000..10_001, None).await.code(),
        ProblemCode::NotOffered
    );
    let left: Readers = post(11, 0..2, Grant::TAKEN_BACK).await.ok();
    assert_eq!(left.readers.len(), 9_998);
    let today = post(12, 0..1, None).await;
    assert_eq!(
        (today.code(), today.header("retry-after")),
        (ProblemCode::QuotaExceeded, "60")
    );
    server.clock.advance(60_000);
    server.until_stored().await;
    assert_eq!(
        post(12, 0..1, None).await.ok::<Readers>().readers.len(),
        9_999
    );

    ann.publish_version(&first.next(&ann, &[])).await;
    assert_eq!(post(13, 1..2, None).await.code(), ProblemCode::VersionGone);
    assert_eq!(post(13, 0..1, Grant::TAKEN_BACK).await.status, 200);
}

async fn ask_from(user: &TestUser, address: &str) -> u16 {
    let ask = user.ask(Method::POST, REQUESTS).json(&AskToRead::default());
    ask.header("x-forwarded-for", address).send().await.status
}

#[tokio::test]
async fn one_network_keeps_no_other_from_asking() {
    let server = TestServer::builder().behind_proxy().start().await;
    let ann = server.submitter();
    server
        .store
        .key_approve(ann.key(), "", server.clock.now(), None)
        .await
        .unwrap();
    ann.publish_source("air", &[b"one"]).await;
    for _ in 0..50 {
        assert_eq!(ask_from(&server.submitter(), "192.0.2.1").await, 200);
    }
    assert_eq!(ask_from(&server.submitter(), "192.0.2.1").await, 429);
    assert_eq!(ask_from(&server.submitter(), "198.51.100.1").await, 200);
    assert_eq!(ann.delete(REQUESTS).await.status, 204);
    assert_eq!(ask_from(&server.submitter(), "192.0.2.1").await, 200);
}

on_both_databases! {
    async fn an_owner_declines_one_request_or_all(server) {
        let (ann, bob, eve) = (server.submitter(), server.submitter(), server.submitter());
        ann.publish_source("air", &[b"one"]).await;
        for user in [&bob, &eve] {
            user.post(REQUESTS, &AskToRead::default()).await.ok::<SourceAccess>();
        }
        let asking = async || {
            let requests = ann.get(REQUESTS).await.ok::<Page<AccessRequestView>>().items;
            requests.iter().map(|request| request.key).collect::<Vec<_>>()
        };
        assert_eq!(ann.delete(&format!("{REQUESTS}?key={}", eve.key())).await.status, 204);
        assert_eq!(asking().await, [bob.key()]);
        assert_eq!(ann.delete(REQUESTS).await.status, 204);
        assert_eq!(asking().await, []);
        let grant = ann.grant("air", 1, &[eve.key()], None);
        assert_eq!(ann.post(GRANTS, &grant).await.status, 200, "declining used no number");
    }
}
