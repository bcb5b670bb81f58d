mod bucket;
mod owner;

use super::*;
use object_store::memory::InMemory;
use object_store::throttle::{ThrottleConfig, ThrottledStore};
use tempfile::TempDir;

const NAME: &str = "ab12";

fn in_folder() -> (BlobStore, TempDir) {
    let folder = tempfile::tempdir().unwrap();
    let store = BlobStore::open(&Location::Folder(folder.path().to_owned()));
    (store.unwrap(), folder)
}

/// Stores two pieces and a byte.
async fn put(store: &BlobStore) -> (Object, Vec<u8>) {
    let bytes: Vec<u8> = (0..=250).cycle().take(2 * PIECE_BYTES + 1).collect();
    store.put(NAME, bytes.clone().into()).await.unwrap();
    let object = Object {
        name: NAME.to_owned(),
        sha256: Digest::of(&bytes),
        len: bytes.len() as u64,
        sums: checksums(&bytes),
    };
    (object, bytes)
}

#[tokio::test]
async fn a_wrong_short_or_missing_object_is_an_outage_until_it_is_right_again() {
    let (store, folder) = in_folder();
    let (object, bytes) = put(&store).await;
    let file = folder.path().join("ab").join(NAME);
    let mut flipped = bytes.clone();
    flipped[2 * PIECE_BYTES] ^= 1;
    for damaged in [Some(&flipped[..]), Some(&bytes[..PIECE_BYTES]), None] {
        match damaged {
            Some(damaged) => std::fs::write(&file, damaged).unwrap(),
            None => std::fs::remove_file(&file).unwrap(),
        }
        let error = store.piece(&object, object.len - 1).await.unwrap_err();
        assert!(error.is_damage(), "{error}");
        assert_eq!(Outage::of(&error), Some(Outage::BlobStore));
        assert!(store.piece(&object, 0).await.is_err(), "from its start");
        assert!(store.read(&object).await.unwrap_err().is_damage());
        assert_eq!(store.suspects(), [object.sha256]);
        std::fs::write(&file, &bytes).unwrap();
        let piece = store.piece(&object, PIECE_BYTES as u64 + 7).await.unwrap();
        assert_eq!(piece.start, PIECE_BYTES as u64);
        assert!(piece.bytes == bytes[PIECE_BYTES..2 * PIECE_BYTES]);
        assert_eq!(store.suspects(), []);
    }
}

#[tokio::test]
async fn a_deleted_folder_is_told_from_a_disk_that_is_not_mounted() {
    let (mut store, folder) = in_folder();
    std::fs::write(folder.path().join(super::owner::OWNER), "a key").unwrap();
    assert_eq!(store.presence().await, Presence::Certain);
    std::fs::remove_dir_all(folder.path()).unwrap();
    assert_eq!(store.presence().await, Presence::Likely);
    // The folder was on another file system at the start.
    let shared = Arc::get_mut(&mut store.0).unwrap();
    shared.device = shared.device.map(|device| device + 1);
    assert_eq!(store.presence().await, Presence::Absent);
}

#[tokio::test(start_paused = true)]
async fn a_slow_store_is_an_outage_and_no_damage() {
    let slow = ThrottleConfig {
        wait_get_per_call: Duration::from_hours(1),
        ..ThrottleConfig::default()
    };
    let objects = Arc::new(ThrottledStore::new(InMemory::new(), slow));
    let store = BlobStore::of(objects, Location::Folder("slow".into()));
    let (object, _) = put(&store).await;
    let began = tokio::time::Instant::now();
    let error = store.piece(&object, 0).await.unwrap_err();
    assert_eq!(began.elapsed(), TIMEOUT);
    assert_eq!(Outage::of(&error), Some(Outage::BlobStore));
    assert!(!error.is_damage() && store.errors() == 1);
}

#[tokio::test]
async fn nothing_is_deleted_while_a_backup_holds_the_folder() {
    let (store, folder) = in_folder();
    let (object, _) = put(&store).await;
    let names = ["ab00".to_owned(), NAME.to_owned()];
    let backup = hold_folder(folder.path()).unwrap();
    assert!(store.delete(&names).await.is_err());
    assert!(store.has(NAME, object.len).await.unwrap());
    drop(backup);
    store.delete(&names).await.unwrap();
    assert!(!store.has(NAME, object.len).await.unwrap());
}

#[tokio::test]
async fn a_list_leaves_young_objects_out_and_removes_what_a_killed_write_left() {
    let (store, folder) = in_folder();
    put(&store).await;
    let [old, new] = ["ab/ab34#1", "ab/ab56#1"].map(|name| folder.path().join(name));
    File::create(&new).unwrap();
    let killed = File::create(&old).unwrap();
    killed.set_modified(std::time::UNIX_EPOCH).unwrap();
    assert_eq!(store.list(0xab, UnixMs(u64::MAX)).await.unwrap(), [NAME]);
    assert!(store.list(0xab, UnixMs(1)).await.unwrap().is_empty());
    assert!(store.list(0, UnixMs(u64::MAX)).await.unwrap().is_empty());
    assert!(!old.exists() && new.exists());
}

#[tokio::test]
async fn an_upload_that_waited_in_a_file_is_whole_and_leaves_no_file() {
    let folder = tempfile::tempdir().unwrap();
    let bytes: Vec<u8> = (0..=250).cycle().take(1_500_000).collect();
    let mut incoming = Incoming::new(folder.path().to_owned());
    for part in bytes.chunks(70_000) {
        incoming.push(part).await.unwrap();
    }
    assert_eq!(std::fs::read_dir(folder.path()).unwrap().count(), 0);
    assert_eq!(incoming.sha256(), Digest::of(&bytes));
    assert!(incoming.finish().await.unwrap().bytes == bytes);
}

#[test]
fn a_bucket_needs_both_parts_of_one_key() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("credentials");
    let open = |text: &str| {
        std::fs::write(&file, text).unwrap();
        let bucket = Bucket {
            name: "blobs".to_owned(),
            prefix: String::new(),
            endpoint: Some("http://127.0.0.1:1".parse().unwrap()),
            region: "us-east-1".to_owned(),
            credentials: Credentials::File(file.clone()),
            ca: None,
        };
        let opened = BlobStore::open(&Location::S3(Box::new(bucket)));
        opened.map(drop).map_err(|error| format!("{error:#}"))
    };
    let whole = "\u{feff}aws_access_key_id=id\r\nAWS_SECRET_ACCESS_KEY = a=b\r\n";
    assert_eq!(open(whole), Ok(()));
    assert!(open("").unwrap_err().contains("aws_access_key_id = …"));
    let half = "aws_access_key_id = id\naws_secret_access_key =\n";
    assert!(open(half).unwrap_err().contains("aws_secret_access_key"));
    let two = format!("{whole}[other]\naws_access_key_id = other");
    assert!(open(&two).unwrap_err().contains("keep one profile"));
}
