//! Tests of sources on SQLite. `tests/end_to_end/store/sources.rs` has those that also run on
//! PostgreSQL.

use crate::store::WhichSource;
use crate::store::fixture::{TestStore, with_chunks};
use shared::api::sources::CopyDifference;
use shared::ids::Digest;
use shared::job::leaf::Leaf;
use shared::ledger::fixture::{self, BEGAN};
use shared::source::Source;

#[tokio::test]
async fn an_upload_that_is_longer_than_the_version_says_is_not_its_chunk() {
    let db = TestStore::new().await;
    let (store, owner) = (&db.store, fixture::owner().submitter_key());
    let text = b"a long chunk";
    let add = async |len| {
        let sha256 = Digest::of(text);
        let chunks = [Leaf::Chunk { sha256, len }];
        let version = with_chunks(fixture::source(1), &chunks);
        let id = db.add(&version, &chunks).await;
        (id, store.source_is_complete(id).await.unwrap())
    };
    let unused = async || store.blob_unreferenced_usage(owner).await.unwrap().bytes;

    let (id, is_complete) = add(1).await;
    assert!(!is_complete);
    let sha256 = db.upload(owner, text).await;
    let completed = store.sources_completed_by(owner, &[sha256]).await;
    assert!(completed.unwrap().is_empty());
    assert_eq!(store.source_missing(id, 10).await.unwrap().items, [sha256]);
    assert_eq!(unused().await, 12, "the upload counts towards the quota");
    let awaited = store.blob_awaited_bytes(owner, sha256).await;
    assert_eq!(awaited.unwrap(), Some(1));

    assert!(!add(2).await.1, "it was uploaded before");
    assert_eq!(unused().await, 12);
    assert!(add(12).await.1);
    assert_eq!(unused().await, 0);
}

#[tokio::test]
async fn a_copy_that_changes_its_original_is_compared_as_a_new_one() {
    let db = TestStore::new().await;
    let (store, chain) = (&db.store, fixture::chain());
    let (first, chunks) = (fixture::source(1), fixture::chunks(1));
    let second = Source {
        name: "other-logs".to_owned(),
        ..first.clone()
    };
    for original in [&first, &second] {
        db.publish(original, &chunks, BEGAN).await;
    }
    let copied = &fixture::chunks(2)[1..];
    let of_first = Source {
        name: "copy".to_owned(),
        copy_of: Some(first.id(chain)),
        ..with_chunks(first, copied)
    };
    db.publish(&of_first, copied, BEGAN).await;
    // Tells readers about copies that have differed since then. Returns the events of `second`.
    let tell = async |since| {
        for copy in store.source_copies_to_compare().await.unwrap() {
            let difference = CopyDifference {
                since_ms: copy.since_ms,
                chunks: vec![0],
                chunks_total: 1,
                other_chunks: 1,
            };
            let compared = store.source_copy_compared(&copy, &difference).await;
            compared.unwrap();
        }
        let telling = store.source_copies_tell(&db.lease, since, since);
        telling.await.unwrap();
        let heard = store.source_events_after("other-logs", 0, false, 10).await;
        let heard = heard.unwrap().events.into_iter();
        let heard = heard.map(|one| one.event.name());
        heard.collect::<Vec<_>>()
    };
    assert_eq!(tell(BEGAN).await, ["source.version"]);

    let later = BEGAN.plus(1000);
    let of_second = Source {
        version: 2,
        before: Some(of_first.id(chain)),
        copy_of: Some(second.id(chain)),
        ..of_first
    };
    db.publish(&of_second, copied, later).await;
    let listed = store.source_copies("other-logs", 10).await.unwrap();
    assert_eq!(listed[0].since_ms, Some(later));
    assert_eq!(
        tell(BEGAN).await,
        ["source.version"],
        "the time begins again"
    );
    assert_eq!(tell(later).await, ["source.version", "source.differs"]);
}

#[tokio::test]
async fn reading_and_listing_versions_counts_no_jobs() {
    let db = TestStore::new().await;
    db.publish(&fixture::source(1), &fixture::chunks(1), BEGAN)
        .await;
    let without_jobs = sqlx::query("DROP TABLE jobs").execute(&db.store.writer);
    without_jobs.await.unwrap();
    let found = db.store.source_find(WhichSource::Newest("logs")).await;
    assert_eq!(found.unwrap().unwrap().source, fixture::source(1));
    let shown = db.store.source_get(WhichSource::Newest("logs")).await;
    assert_eq!(shown.unwrap().unwrap().jobs, 0);
    let listed = db.store.source_versions("logs", None, 9).await;
    assert_eq!(listed.unwrap().items.len(), 1);
}
