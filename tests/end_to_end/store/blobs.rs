//! Blobs: they are read back unchanged, and cannot be read before their hash is checked.

use crate::store::fixture::{ANN, BOB, NOW, on_both_databases};
use coordinator::store::{BlobError, INLINE_BYTES, JobEnd, StoreError, Usage};
use futures_util::{FutureExt as _, TryStreamExt as _};
use server::download;
use shared::api::deletions::Target;
use shared::ids::{Digest, UnixMs};
use std::pin::pin;

/// What a blob store reads at once. That is two rows of a blob in the database.
const PIECE_BYTES: usize = 512 << 10;

/// Deletes each upload as soon as it begins, as garbage collection does after an hour.
const CLEAN_SQLITE: &[&str] = &["CREATE TRIGGER clean AFTER INSERT ON uploads \
     BEGIN DELETE FROM uploads WHERE id = NEW.id; END"];
const CLEAN_POSTGRES: &[&str] = &[
    "CREATE FUNCTION clean() RETURNS trigger LANGUAGE plpgsql AS \
     'BEGIN DELETE FROM uploads WHERE id = NEW.id; RETURN NULL; END'",
    "CREATE TRIGGER clean AFTER INSERT ON uploads FOR EACH ROW EXECUTE FUNCTION clean()",
];

/// Bytes that differ between neighbouring positions and between pieces.
fn bytes(len: usize) -> Vec<u8> {
    let byte = |at: usize| (at % 251 + at / 65_536).to_le_bytes()[0];
    (0..len).map(byte).collect()
}

on_both_databases! {
    async fn blobs_of_every_size_read_back_as_a_stream_and_as_a_whole(db) {
        let sizes = [1, INLINE_BYTES, INLINE_BYTES + 1, PIECE_BYTES, PIECE_BYTES + 1, 3 * PIECE_BYTES];
        for body in sizes.map(bytes) {
            let mut writer = db.store.blob_writer(u64::MAX, NOW);
            for part in body.chunks(100_000) {
                writer.push(part).await.unwrap();
            }
            let info = writer.finish(Digest::of(&body)).await.unwrap();
            assert_eq!(info.len, body.len() as u64);
            assert_eq!(db.store.blob_info(info.sha256).await.unwrap(), Some(info));
            let pieces = download::pieces(0..info.len, db.store.blob_pieces(info.sha256));
            let pieces: Vec<_> = pieces.try_collect().await.unwrap();
            assert!(pieces.iter().all(|piece| piece.len() <= PIECE_BYTES));
            assert!(pieces.concat() == body, "{} bytes", body.len());
            let whole = db.store.blob_bytes(info.sha256, body.len() as u64).await.unwrap();
            assert!(whole.as_ref() == Some(&body), "the blob differs");
            assert_eq!(db.store.blob_bytes(info.sha256, body.len() as u64 - 1).await.unwrap(), None);
        }
    }

    async fn the_empty_blob_is_always_there(db) {
        let info = db.store.blob_info(Digest::of(b"")).await.unwrap().unwrap();
        assert_eq!(info.len, 0);
        assert_eq!(db.store.blob_bytes(info.sha256, 0).await.unwrap(), Some(Vec::new()));
        assert_eq!(db.store.blob_info(Digest::of(b"unknown")).await.unwrap(), None);
    }

    async fn bytes_with_another_hash_than_promised_leave_nothing(db) {
        for body in [bytes(10), bytes(3 * PIECE_BYTES)] {
            let mut writer = db.store.blob_writer(u64::MAX, NOW);
            writer.push(&body).await.unwrap();
            let error = writer.finish(Digest::of(b"promised")).await.unwrap_err();
            assert!(matches!(error, BlobError::HashMismatch { found, .. } if found == Digest::of(&body)));
            assert_eq!(db.store.blob_info(Digest::of(&body)).await.unwrap(), None);
            assert_eq!(db.store.blob_info(Digest::of(b"promised")).await.unwrap(), None);
        }
        assert_eq!(db.count("SELECT COUNT(*) FROM uploads").await, 0);
    }

    async fn a_deletion_leaves_no_output_of_an_undecided_task(db) {
        let (store, output) = (&db.store, bytes(INLINE_BYTES + 1));
        let sha256 = Digest::of(&output);
        let job = db.running_job("stopped", 2).await;
        let deliver = async || {
            let mut writer = store.blob_writer(u64::MAX, NOW);
            writer.push(&output).await.unwrap();
            writer.finish_output(&[job], sha256).await.unwrap();
            store.blob_info(sha256).await.unwrap()
        };
        assert!(deliver().await.is_some());

        db.end(job, JobEnd::Stopped).await;
        let num = store.deletion_add(&Target::Job(job), ANN, NOW).await.unwrap();
        store.purge_job(num, job, NOW).await.unwrap();
        let deletion = store.deletion_get(num).await.unwrap().unwrap();
        store.purge_blobs(&deletion).await.unwrap();
        assert_eq!(store.blob_info(sha256).await.unwrap(), None);

        assert_eq!(deliver().await, None, "a volunteer is late");
        store.output_put(job, &output, NOW).await.unwrap();
        assert_eq!(store.blob_info(sha256).await.unwrap(), None, "the referee is late");
    }

    async fn a_deletion_waits_for_an_output_that_is_being_written(db) {
        let output = bytes(INLINE_BYTES + 1);
        let job = db.running_job("writing", 1).await;
        let mut writing = pin!(db.store.output_put(job, &output, NOW));
        assert!(writing.as_mut().now_or_never().is_none());
        assert!(db.store.wait_for_outputs().now_or_never().is_none());
        writing.await.unwrap();
        db.store.wait_for_outputs().await;
        assert!(db.store.blob_info(Digest::of(&output)).await.unwrap().is_some());
    }

    async fn an_output_with_a_wrong_hash_gives_no_access_to_that_blob(db) {
        let (secret, _) = db.upload(BOB, b"secret").await;
        let job = db.running_job("guessing", 1).await;
        let mut writer = db.store.blob_writer(u64::MAX, NOW);
        writer.push(b"guess").await.unwrap();
        let error = writer.finish_output(&[job], secret).await.unwrap_err();
        assert!(matches!(error, BlobError::HashMismatch { .. }));
        assert!(!db.store.blob_is_readable(ANN, secret).await.unwrap());
    }

    async fn an_upload_stops_at_its_limit(db) {
        let mut writer = db.store.blob_writer(1000, NOW);
        writer.push(&bytes(1000)).await.unwrap();
        let error = writer.push(b"x").await.unwrap_err();
        assert!(matches!(error, BlobError::TooLarge { max: 1000 }));
    }

    async fn the_bytes_of_an_upload_that_failed_at_its_end_are_invisible_and_go(db) {
        let body = bytes(PIECE_BYTES);
        let kept = || db.count("SELECT COUNT(*) FROM uploads");
        db.execute("ALTER TABLE blobs RENAME TO away").await;
        let mut writer = db.store.blob_writer(u64::MAX, NOW);
        writer.push(&body).await.unwrap();
        writer.finish(Digest::of(&body)).await.unwrap_err();
        db.execute("ALTER TABLE away RENAME TO blobs").await;
        assert_eq!(kept().await, 1);

        let after = db.open_again().await.unwrap();
        assert_eq!(after.blob_info(Digest::of(&body)).await.unwrap(), None);
        assert_eq!(after.gc(NOW.plus(3_600_001), 30).await.unwrap().uploads, 1);
        assert_eq!(kept().await, 0);
        assert_eq!(db.count("SELECT COUNT(*) FROM blob_pieces").await, 0);
        assert_eq!(after.sweep_blob_store(UnixMs(u64::MAX)).await.unwrap(), 0, "no object is left");
    }

    async fn the_same_bytes_uploaded_at_once_are_stored_once(db) {
        let body = bytes(2 * PIECE_BYTES);
        let mut first = db.store.blob_writer(u64::MAX, NOW);
        let mut second = db.store.blob_writer(u64::MAX, NOW);
        first.push(&body).await.unwrap();
        second.push(&body).await.unwrap();
        let sha256 = Digest::of(&body);
        let (first, second) = tokio::join!(first.finish(sha256), second.finish(sha256));
        assert_eq!(first.unwrap(), second.unwrap());
        assert!(db.store.blob_bytes(sha256, u64::MAX).await.unwrap().unwrap() == body);
        assert_eq!(db.count("SELECT COUNT(*) FROM uploads").await, 1);
    }

    async fn a_blob_that_is_cleaned_away_while_it_is_written_is_not_called_damage(db) {
        let clean = if db.is_postgres() { CLEAN_POSTGRES } else { CLEAN_SQLITE };
        for sql in clean {
            db.execute(sql).await;
        }
        let error = db.store.blob_put(&bytes(PIECE_BYTES), NOW).await.unwrap_err();
        assert!(matches!(error, StoreError::UnfinishedBlobGone), "{error}");
        assert!(!error.to_string().contains("damaged"), "{error}");
    }

    async fn a_blob_that_is_deleted_while_it_is_read_ends_with_an_error_not_early(db) {
        let body = bytes(3 * PIECE_BYTES);
        let sha256 = db.store.blob_put(&body, NOW).await.unwrap().sha256;
        let read = || download::pieces(0..body.len() as u64, db.store.blob_pieces(sha256));
        let mut pieces = std::pin::pin!(read());
        assert!(body.starts_with(&pieces.try_next().await.unwrap().unwrap()));
        db.store.gc(NOW.plus(3_600_001), 30).await.unwrap();
        let gone = pieces.try_next().await.unwrap_err();
        assert!(matches!(gone, StoreError::BlobGone(digest) if digest == sha256));
        let never = read().try_collect::<Vec<_>>().await.unwrap_err();
        assert!(matches!(never, StoreError::BlobGone(_)));
    }

    async fn a_key_owns_what_it_uploaded_and_nothing_else(db) {
        let (sha256, _) = db.upload(ANN, b"mine").await;
        assert!(db.store.blob_is_owned(ANN, sha256).await.unwrap());
        assert!(!db.store.blob_is_owned(BOB, sha256).await.unwrap());
        assert!(db.store.blob_is_readable(ANN, sha256).await.unwrap());
        assert!(!db.store.blob_is_readable(BOB, sha256).await.unwrap());
    }

    async fn the_quota_counts_what_a_key_uploaded_and_uses_in_no_job(db) {
        db.upload(ANN, b"four").await;
        db.upload(ANN, b"four").await;
        db.upload(ANN, b"seven..").await;
        db.upload(BOB, b"other").await;
        let usage = db.store.blob_unreferenced_usage(ANN).await.unwrap();
        assert_eq!(usage, Usage { count: 2, bytes: 11 });
    }
}
