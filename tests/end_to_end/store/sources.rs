//! Shared data: versions wait for their chunks and then for the ledger, and Grants decide who reads
//! them.

use crate::store::fixture::{ANN, BOB, DAY, Database, HOUR, NOW, job, on_both_databases};
use coordinator::store::{
    BlobRole, BlobUse, Dropped, EntryKind, GrantAdded, JobStage, NewJob, NewVersion, SourceAdded,
    WhichSource,
};
use shared::api::sources::{CopyDifference, SourceEvent};
use shared::crypto::SecretKey;
use shared::crypto::merkle::empty_root;
use shared::ids::{ChainId, Digest, SourceId, SubmitterKey, UnixMs};
use shared::job::leaf::{Leaf, encode_list, input_root};
use shared::source::{Grant, KEEP_ALL, Reach, Source, bytes_of};
use std::collections::BTreeSet;
use tests::playing_sealer;
use tests::user::leaf_of;

const CHAIN: ChainId = ChainId([1; 32]);
/// Bytes that the sources of one key may have.
const ROOM: u64 = 20;

/// A version whose chunks are these texts.
struct Version {
    source: Source,
    texts: &'static [&'static str],
}

impl Version {
    fn first(name: &str, owner_key: SubmitterKey, texts: &'static [&'static str]) -> Self {
        let source = Source {
            name: name.to_owned(),
            version: 1,
            owner_key,
            before: None,
            reach: Reach::Readers,
            copy_of: None,
            made_by: None,
            split: "files".to_owned(),
            title: "Air quality".to_owned(),
            about: "Hourly".to_owned(),
            chunk_count: 0,
            bytes: 0,
            root: empty_root(),
            keep: KEEP_ALL,
        };
        Self { source, texts }.counted()
    }

    fn next(&self, texts: &'static [&'static str], keep: u16) -> Self {
        let source = Source {
            version: self.source.version + 1,
            before: Some(self.id()),
            keep,
            ..self.source.clone()
        };
        Self { source, texts }.counted()
    }

    fn counted(mut self) -> Self {
        let chunks = self.chunks();
        self.source.chunk_count = u32::try_from(chunks.len()).unwrap();
        self.source.bytes = bytes_of(&chunks);
        self.source.root = input_root(chunks);
        self
    }

    fn chunks(&self) -> Vec<Leaf> {
        self.texts.iter().map(leaf_of).collect()
    }

    fn id(&self) -> SourceId {
        self.source.id(CHAIN)
    }

    async fn add(&self, db: &Database) -> SourceAdded {
        self.add_with(db, &self.chunks()).await
    }

    /// Adds the version with this list of chunks.
    async fn add_with(&self, db: &Database, chunks: &[Leaf]) -> SourceAdded {
        let list = db.store.blob_put(&encode_list(chunks), NOW).await.unwrap();
        let new = NewVersion {
            id: self.id(),
            source: &self.source,
            signed: &self
                .source
                .sign(CHAIN, &SecretKey::from_seed(&[1; 32]))
                .unwrap(),
            chunks,
            leaves_sha256: (!chunks.is_empty()).then_some(list.sha256),
            added: (1, 1),
            is_by_leader: false,
        };
        let lease = db.lease().await;
        db.store
            .source_add(&lease, &new, Some(ROOM), NOW)
            .await
            .unwrap()
    }

    /// Adds the version, uploads its chunks and queues it for the ledger.
    async fn begin(&self, db: &Database) {
        assert_eq!(self.add(db).await, SourceAdded::New);
        for text in self.texts {
            db.upload(self.source.owner_key, text.as_bytes()).await;
        }
        assert!(db.store.source_is_complete(self.id()).await.unwrap());
        let lease = db.lease().await;
        assert!(db.store.source_begin(&lease, self.id()).await.unwrap());
    }

    async fn publish(&self, db: &Database) {
        self.begin(db).await;
        db.store_all().await;
    }
}

/// Number of the newest version, if the source is there.
async fn newest(db: &Database, name: &str) -> Option<u64> {
    let record = db.store.source_get(WhichSource::Newest(name)).await;
    record.unwrap().map(|record| record.source.version)
}

async fn missing(db: &Database, version: &Version) -> Vec<Digest> {
    let page = db.store.source_missing(version.id(), 10).await.unwrap();
    let total = db.store.source_missing_total(version.id()).await.unwrap();
    assert_eq!(total, page.items.len() as u64);
    page.items
}

async fn grant(db: &Database, number: u64, grant: Grant) -> GrantAdded {
    let grant = Grant { number, ..grant };
    let signed = grant.sign(CHAIN, &SecretKey::from_seed(&[1; 32])).unwrap();
    let lease = db.lease().await;
    let added = db.store.source_grant(&lease, &grant, &signed).await;
    added.unwrap()
}

fn to_bob() -> Grant {
    Grant {
        name: "air".to_owned(),
        number: 0,
        until_ms: None,
        keys: vec![BOB],
    }
}

async fn bob_may_read(db: &Database) -> bool {
    let access = db.store.source_access("air", BOB, NOW).await.unwrap();
    access.unwrap().may_read
}

/// Drops the first entry of the queue.
async fn drop_first(db: &Database) -> Dropped {
    let queued = db.store.ledger_uncut(100, u64::MAX).await.unwrap();
    let lease = db.lease().await;
    let dropped = db.store.ledger_drop(&lease, queued[0].num, "a rule", NOW);
    dropped.await.unwrap().expect("it was queued")
}

/// Begins a job of Bob over a version.
async fn read(db: &Database, name: &str, version: &Version) -> JobStage {
    let new = NewJob {
        source: Some(version.id()),
        ..job(BOB, name, 1)
    };
    let chunk = BlobUse {
        sha256: Digest::of(version.texts[0].as_bytes()),
        role: BlobRole::OfSource,
    };
    db.store.job_add(&new, &[chunk]).await.unwrap();
    assert!(
        db.store.job_has_all_inputs(new.id).await.unwrap(),
        "Bob uploads nothing"
    );
    let begun = db.store.job_begin(&db.lease().await, new.id, NOW).await;
    assert!(begun.unwrap().is_some());
    db.job_record(new.id).await.stage
}

on_both_databases! {
    async fn a_version_is_published_once_its_chunks_are_there(db) {
        let (lease, air) = (db.lease().await, Version::first("air", ANN, &["one", "two"]));
        assert_eq!(air.add(&db).await, SourceAdded::New);
        assert_eq!(air.add(&db).await, SourceAdded::Existing);
        assert!(!db.store.source_is_complete(air.id()).await.unwrap());
        assert_eq!(missing(&db, &air).await.len(), 2);
        let (one, _) = db.upload(ANN, b"one").await;
        assert!(db.store.sources_completed_by(ANN, &[one]).await.unwrap().is_empty());
        assert_eq!(missing(&db, &air).await, [Digest::of(b"two")]);
        let (two, _) = db.upload(BOB, b"two").await;
        assert!(db.store.sources_completed_by(BOB, &[two]).await.unwrap().is_empty(), "not Ann's");
        assert!(!db.store.source_is_complete(air.id()).await.unwrap());
        db.upload(ANN, b"two").await;
        assert_eq!(db.store.sources_completed_by(ANN, &[two]).await.unwrap(), [air.id()]);
        assert_eq!(db.store.blob_unreferenced_usage(ANN).await.unwrap().count, 0);

        assert!(db.store.source_begin(&lease, air.id()).await.unwrap());
        assert!(!db.store.source_begin(&lease, air.id()).await.unwrap());
        assert_eq!(newest(&db, "air").await, None, "it is not on the ledger yet");
        let changes = db.store.source_changes();
        let stored_at = NOW.plus(HOUR);
        playing_sealer::store_all(&db.store, &lease, stored_at).await;
        assert!(changes.has_changed().unwrap());
        let record = db.store.source_get(WhichSource::Id(air.id())).await.unwrap().unwrap();
        assert_eq!(record.source, air.source);
        assert_eq!((record.newest, record.owner_key, record.owners), (1, ANN, 1));
        assert_eq!(record.published_at_ms, stored_at);
        assert!(record.is_kept());
        let version = SourceEvent::Version { version: 1, source_id: air.id() };
        let next = db.store.source_events_after("air", 0, false, 10).await.unwrap();
        assert_eq!(next.events.len(), 1);
        assert_eq!(next.events[0].event, version);
        assert_eq!(air.add(&db).await, SourceAdded::Existing);
    }

    async fn a_new_version_needs_only_new_chunks_and_drops_those_of_old_versions(db) {
        let air = Version::first("air", ANN, &["one", "two"]);
        air.publish(&db).await;
        let second = air.next(&["two", "three"], 1);
        assert_eq!(second.add(&db).await, SourceAdded::New);
        assert_eq!(missing(&db, &second).await, [Digest::of(b"three")]);
        let needed = db.store.source_chunks(second.id(), None, 10).await.unwrap();
        assert_eq!(needed.len(), 2, "storage nodes must hold both");
        assert!(db.store.source_has_chunk("air", Digest::of(b"one")).await.unwrap());
        db.upload(ANN, b"three").await;
        db.store.source_begin(&db.lease().await, second.id()).await.unwrap();
        db.store_all().await;

        assert_eq!(newest(&db, "air").await, Some(2));
        for (version, chunks) in [(&air, 0), (&second, 2)] {
            let copied = db.store.source_chunks(version.id(), None, 10).await.unwrap();
            assert_eq!(copied.len(), chunks, "slower storage nodes get those of the newest one");
        }
        let first = db.store.source_get(WhichSource::Version("air", 1)).await.unwrap().unwrap();
        assert!(!first.is_kept());
        assert_eq!(db.store.gc(NOW.plus(HOUR + 1), 30).await.unwrap().blobs, 1);
        for (text, is_kept) in [("one", false), ("two", true), ("three", true)] {
            let sha256 = Digest::of(text.as_bytes());
            assert_eq!(db.store.source_has_chunk("air", sha256).await.unwrap(), is_kept, "{text}");
            let info = db.store.blob_info(sha256).await.unwrap();
            assert_eq!(info.is_some(), is_kept, "{text}");
        }
        assert!(db.store.source_chunks_gone(None, 10).await.unwrap().is_empty());
    }

    async fn a_chunk_that_a_rebuilt_store_has_not_found_is_uploaded_again(db) {
        let air = Version::first("air", ANN, &["one", "three"]);
        air.publish(&db).await;
        db.execute("DELETE FROM blob_owners").await;
        db.execute("DELETE FROM blobs WHERE len = 3").await;
        let one = Digest::of(b"one");
        assert_eq!(db.store.source_chunks_gone(None, 10).await.unwrap(), [one]);
        let second = air.next(&["one", "three", "four"], KEEP_ALL);
        assert_eq!(second.add(&db).await, SourceAdded::New);
        assert!(!db.store.source_is_complete(second.id()).await.unwrap());
        let absent: BTreeSet<Digest> = missing(&db, &second).await.into_iter().collect();
        assert_eq!(absent, BTreeSet::from([one, Digest::of(b"four")]));
        for chunk in [&b"one"[..], b"four"] {
            db.upload(ANN, chunk).await;
        }
        assert!(db.store.source_is_complete(second.id()).await.unwrap());
    }

    async fn taking_a_source_down_drops_everything(db) {
        let air = Version::first("air", ANN, &["one", "two"]);
        air.publish(&db).await;
        air.next(&[], 0).publish(&db).await;
        assert_eq!(newest(&db, "air").await, Some(2));
        assert!(db.store.sources_page("", None, None, 10).await.unwrap().items.is_empty());
        assert!(!db.store.source_has_chunk("air", Digest::of(b"one")).await.unwrap());
        let access = db.store.source_access("air", ANN, NOW).await.unwrap();
        assert!(!access.unwrap().may_read);
    }

    async fn names_versions_and_room_are_limited(db) {
        let air = Version::first("air", ANN, &["one"]);
        assert_eq!(air.add(&db).await, SourceAdded::New);
        let of_bob = Version::first("air", BOB, &["one"]);
        assert_eq!(of_bob.add(&db).await, SourceAdded::NameTaken(ANN));
        let other = Version::first("air", ANN, &["two"]);
        other.begin(&db).await;
        assert!(missing(&db, &air).await.is_empty(), "the other one replaced it");
        assert_eq!(air.add(&db).await, SourceAdded::Busy);
        db.store_all().await;

        let not_next = SourceAdded::NotNext { version: 2, before: Some(other.id()) };
        assert_eq!(air.add(&db).await, not_next);
        let second = other.next(&["three"], 1);
        assert_eq!(second.next(&["four"], 1).add(&db).await, not_next);
        let large = other.next(&["longer than all the room"], 1);
        let bytes = large.source.bytes + 3;
        assert_eq!(large.add(&db).await, SourceAdded::NoRoom { bytes });
        assert_eq!(second.add(&db).await, SourceAdded::New, "nothing is left of it");
    }

    async fn a_chunk_has_the_same_length_in_all_versions(db) {
        let air = Version::first("air", ANN, &["one"]);
        air.publish(&db).await;
        let second = air.next(&["two"], KEEP_ALL);
        second.publish(&db).await;
        // One statement adds them all.
        let third = second.next(&["a", "b", "c", "d", "e", "f", "g", "one"], KEEP_ALL);
        let (sha256, mut chunks) = (Digest::of(b"one"), third.chunks());
        chunks[7] = Leaf::Chunk { sha256, len: 2 };
        let wrong = SourceAdded::WrongLength { sha256, len: 3 };
        assert_eq!(third.add_with(&db, &chunks).await, wrong);
        assert_eq!(third.add(&db).await, SourceAdded::New, "nothing is left of it");
        assert_eq!(missing(&db, &third).await.len(), 7);
    }

    async fn a_name_is_free_again_if_no_version_was_complete_for_a_day(db) {
        assert_eq!(Version::first("air", ANN, &["one"]).add(&db).await, SourceAdded::New);
        db.store.gc(NOW.plus(DAY), 30).await.unwrap();
        let of_bob = Version::first("air", BOB, &["one"]);
        assert_eq!(of_bob.add(&db).await, SourceAdded::NameTaken(ANN));
        db.store.gc(NOW.plus(DAY + 1), 30).await.unwrap();
        assert_eq!(of_bob.add(&db).await, SourceAdded::New);
    }

    async fn versions_that_wait_for_chunks_are_forgotten_before_the_ledger_is_read_again(db) {
        let ice = Version::first("ice", ANN, &["three"]);
        ice.publish(&db).await;
        let queued = Version::first("sea", ANN, &["two"]);
        queued.begin(&db).await;
        assert_eq!(Version::first("air", ANN, &["one"]).add(&db).await, SourceAdded::New);
        let second = ice.next(&["three", "four"], KEEP_ALL);
        assert_eq!(second.add(&db).await, SourceAdded::New);
        db.store.ledger_take_back(&db.lease().await).await.unwrap();

        assert_eq!(Version::first("air", BOB, &["one"]).add(&db).await, SourceAdded::New);
        assert_eq!(queued.add(&db).await, SourceAdded::Existing);
        assert!(db.store.source_has_chunk("ice", Digest::of(b"three")).await.unwrap());
        assert_eq!(second.add(&db).await, SourceAdded::New);
        assert_eq!(missing(&db, &second).await, [Digest::of(b"four")]);
    }

    async fn the_newest_grant_of_a_key_counts(db) {
        assert_eq!(grant(&db, 1, to_bob()).await, GrantAdded::NoSource);
        let air = Version::first("air", ANN, &["one"]);
        air.publish(&db).await;
        assert!(!bob_may_read(&db).await);
        assert_eq!(read(&db, "before", &air).await, JobStage::Stopped);
        assert!(db.store.source_ask("air", BOB, "I am Bob", 0, NOW).await.unwrap());
        assert!(!db.store.source_ask("air", BOB, "please", 0, NOW).await.unwrap());
        assert_eq!(db.store.access_requests("air", false).await.unwrap()[0].note, "I am Bob");
        let heard = async |by_owner: bool| {
            let events = db.store.source_events_after("air", 1, by_owner, 10).await;
            events.unwrap().events.len()
        };
        assert_eq!((heard(false).await, heard(true).await), (0, 1));

        assert_eq!(grant(&db, 1, to_bob()).await, GrantAdded::New);
        assert!(db.store.access_requests("air", false).await.unwrap().is_empty());
        assert_eq!(db.store.access_requests("air", true).await.unwrap()[0].note, "I am Bob");
        assert!(bob_may_read(&db).await, "at once");
        assert_eq!(read(&db, "while", &air).await, JobStage::Recording);
        let (last, readers) = db.store.source_readers("air", NOW).await.unwrap();
        assert_eq!((last, readers.len(), readers[0].key), (1, 1, BOB));

        let taken_back = Grant { until_ms: Grant::TAKEN_BACK, ..to_bob() };
        assert_eq!(grant(&db, 2, taken_back).await, GrantAdded::New);
        assert!(!bob_may_read(&db).await);
        assert_eq!(grant(&db, 1, to_bob()).await, GrantAdded::NotNext(3), "not used again");
        assert_eq!(read(&db, "after", &air).await, JobStage::Stopped);
        assert_eq!(db.store.source_readers("air", NOW).await.unwrap(), (2, Vec::new()));
    }

    async fn jobs_over_a_source_are_listed_once_they_are_on_the_ledger(db) {
        let air = Version::first("air", ANN, &["one"]);
        air.publish(&db).await;
        grant(&db, 1, to_bob()).await;
        read(&db, "job", &air).await;
        assert!(db.store.source_jobs("air", None, 10).await.unwrap().items.is_empty());
        db.store_all().await;
        let jobs = db.store.source_jobs("air", None, 10).await.unwrap().items;
        assert_eq!((jobs.len(), jobs[0].job.submitter_key, jobs[0].job.version), (1, BOB, 1));
        let record = db.store.source_get(WhichSource::Newest("air")).await.unwrap();
        assert_eq!(record.unwrap().jobs, 1);
        assert!(!db.store.blob_is_readable(BOB, Digest::of(b"one")).await.unwrap());
    }

    async fn events_that_only_a_later_version_knows_hold_up_no_others(db) {
        let air = Version::first("air", ANN, &["one"]);
        air.publish(&db).await;
        let unknown = "INSERT INTO source_events (source, at_ms, for_owner, body) \
             SELECT source, at_ms, for_owner, '{\"event\":\"source.unknown\"}' FROM source_events";
        for _ in 0..2 {
            db.execute(unknown).await;
        }
        let second = air.next(&["two"], KEEP_ALL);
        second.publish(&db).await;
        let (mut seen, mut heard) = (0, Vec::new());
        for _ in 0..2 {
            let next = db.store.source_events_after("air", seen, false, 1).await.unwrap();
            seen = next.last;
            heard.extend(next.events.into_iter().map(|one| one.event));
        }
        let version = |version, id| SourceEvent::Version { version, source_id: id };
        assert_eq!(heard, [version(1, air.id()), version(2, second.id())]);

        db.execute(unknown).await;
        let none = db.store.source_events_after("air", seen, false, 1).await.unwrap();
        assert!(none.events.is_empty());
        assert_eq!(none.last, db.store.source_last_event().await.unwrap());
    }

    async fn refused_versions_and_grants_are_taken_back(db) {
        let air = Version::first("air", ANN, &["one"]);
        air.begin(&db).await;
        assert_eq!(drop_first(&db).await, Dropped::Entry(EntryKind::Source));
        assert_eq!(newest(&db, "air").await, None);
        assert_eq!(air.add(&db).await, SourceAdded::New);
        assert_eq!(missing(&db, &air).await, [Digest::of(b"one")], "it is not queued again");
        Version::first("air", ANN, &["two"]).publish(&db).await;
        grant(&db, 1, to_bob()).await;
        assert!(bob_may_read(&db).await);
        assert_eq!(drop_first(&db).await, Dropped::Entry(EntryKind::Grant));
        assert!(!bob_may_read(&db).await);
        assert_eq!(db.store.source_readers("air", NOW).await.unwrap(), (0, Vec::new()));
        assert_eq!(grant(&db, 1, to_bob()).await, GrantAdded::New);
    }

    async fn copies_that_differ_for_too_long_are_told(db) {
        let air = Version::first("air", ANN, &["one", "two"]);
        air.publish(&db).await;
        let mut copy = Version::first("air-copy", BOB, &["one", "two"]);
        copy.source.copy_of = Some(air.id());
        copy.publish(&db).await;
        let copies = db.store.source_copies("air", 10).await.unwrap();
        assert_eq!((copies[0].view.name.as_str(), copies[0].since_ms), ("air-copy", None));
        assert!(db.store.source_copies_to_compare().await.unwrap().is_empty());

        let second = air.next(&["one", "three"], KEEP_ALL);
        second.publish(&db).await;
        let differing = db.store.source_copies_to_compare().await.unwrap();
        assert_eq!((differing.len(), differing[0].since_ms), (1, NOW));
        let difference = CopyDifference {
            since_ms: NOW,
            chunks: vec![1],
            chunks_total: 1,
            other_chunks: 1,
        };
        db.store.source_copy_compared(&differing[0], &difference).await.unwrap();
        assert!(db.store.source_copies_to_compare().await.unwrap().is_empty());
        let copies = db.store.source_copies("air", 10).await.unwrap();
        assert_eq!(copies[0].view.difference.as_ref(), Some(&difference));

        let before = db.store.source_last_event().await.unwrap();
        let heard = async |name: &'static str| {
            let events = db.store.source_events_after(name, before, false, 10).await;
            let events = events.unwrap().events.into_iter().map(|one| one.event.name());
            events.collect::<Vec<_>>()
        };
        let lease = db.lease().await;
        let since = NOW.plus(HOUR);
        let earlier = UnixMs(NOW.0 - 1);
        db.store.source_copies_tell(&lease, earlier, since).await.unwrap();
        assert!(heard("air").await.is_empty(), "the grace time has not passed");
        for _ in 0..2 {
            db.store.source_copies_tell(&lease, NOW, since).await.unwrap();
            assert_eq!(heard("air").await, ["source.differs"]);
            assert_eq!(heard("air-copy").await, ["source.differs"]);
        }

        let mut same = copy.next(&["one", "three"], KEEP_ALL);
        same.source.copy_of = Some(second.id());
        same.publish(&db).await;
        db.store.source_copies_tell(&lease, NOW, since).await.unwrap();
        assert_eq!(heard("air").await, ["source.differs", "source.agrees"]);
        db.store.source_copies_tell(&lease, NOW, since).await.unwrap();
        assert_eq!(heard("air").await.len(), 2);
    }
}
