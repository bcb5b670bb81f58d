//! Shared data waits for storage nodes that do not know it. `released/mixed/sources.rs` shows the
//! same with the first release itself.

use super::data_user::{DataUser, first_version};
use platform::entropy::random_bytes;
use shared::crypto::SecretKey;
use shared::ids::Digest;
use shared::job::ReuseMode;
use shared::job::leaf::Leaf;
use shared::source::{Reach, Source};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use submitter::sources::SourceUpload;
use tests::between::Deed;
use tests::cluster::{Cluster, get};
use tests::storage_nodes::StorageNodes;

/// Status of a storage node of the first release.
const OLDER: &[u8] = br#"{"version":"0.1.0","leading":false}"#;

/// A cluster whose storage node s3 says that it is of the first release, while the switch is on.
fn with_older_node() -> (Cluster, StorageNodes, Arc<AtomicBool>) {
    let is_older = Arc::new(AtomicBool::new(true));
    let now = Arc::clone(&is_older);
    let (cluster, nodes) = Cluster::start_with_proxy(move |asked| {
        if asked.starts_with("GET /api/v1/status") && now.load(Ordering::SeqCst) {
            Deed::Instead(OLDER)
        } else {
            Deed::Honest
        }
    });
    cluster.until("s3 has the ledger, and with it a status", |_| {
        get(nodes.address("s3"), "/api/v1/status").filter(|(status, _)| *status == 200)
    });
    (cluster, nodes, is_older)
}

#[test]
fn the_storage_node_that_must_be_upgraded_first_is_named() {
    let (cluster, _nodes, is_older) = with_older_node();
    cluster.user.file("lines.txt", "one\n");
    let publish = ["source", "publish", "air", "--input", "lines.txt"];
    let refused = cluster.run(&publish).ended(1).stderr;
    assert!(refused.contains("upgrade s3"), "{refused}");
    is_older.store(false, Ordering::SeqCst);
    let _ = cluster.run(&publish).ended(0);
}

#[test]
fn a_study_waits_for_every_storage_node_and_not_only_for_its_helper() {
    let (cluster, mut nodes, is_older) = with_older_node();
    crate::sums::make_helper(&cluster, &mut nodes, "s1");
    cluster.user.file("rules.toml", crate::sums::SCORES);
    let create = || crate::sums::sum(&cluster, "create scores --rules rules.toml");
    let refused = create().ended(1).stderr;
    assert!(refused.contains("upgrade s3"), "{refused}");
    is_older.store(false, Ordering::SeqCst);
    let _ = create().ended(0);
}

#[test]
fn a_version_also_waits_if_a_storage_node_is_replaced_while_its_chunks_are_uploaded() {
    let (cluster, _nodes, is_older) = with_older_node();
    is_older.store(false, Ordering::SeqCst);
    let owner = DataUser::new(&cluster, SecretKey::from_seed(&random_bytes()));
    let text = "one\n";
    let sha256 = Digest::of(text.as_bytes());
    let chunk = Leaf::Chunk { sha256, len: 4 };
    let source = Source {
        owner_key: owner.key(),
        ..first_version("air", Reach::Everybody)
    };
    let source = source.with_chunks(&[chunk]);
    let upload = owner.wait(SourceUpload::sign(&owner.client, &source, vec![chunk]));
    let upload = upload.expect("the version keeps the rules");
    let post = || owner.wait(upload.publish(&owner.client));
    assert_eq!(post().expect("all know it").missing_total, 1);

    // The status lags behind the storage nodes, and the job below uses the features that it lists.
    cluster.until_results_are_shared();
    is_older.store(true, Ordering::SeqCst);
    cluster.until("the status shows that s3 is older", |cluster| {
        let features = cluster.status()?.ledger_features;
        (ReuseMode::on(&features, false) == ReuseMode::Never).then_some(())
    });
    let stored = owner.wait(owner.client.put_blob(sha256, text.into()));
    stored.expect("the version waits for it");
    // A job that comes later is on the ledger, so the version would be there too.
    cluster.text_file(100);
    let _ = cluster.count_words_later("lines:1KiB");
    let is_there = cluster.entries().any(|entry| entry.kind == "Source");
    assert!(!is_there, "s3 refuses its block");
    let refused = post().expect_err("s3 is older").to_string();
    assert!(refused.contains("upgrade s3"), "{refused}");

    is_older.store(false, Ordering::SeqCst);
    assert_eq!(post().expect("all know it").missing_total, 0);
    cluster.until("the version is published", |_| {
        owner.wait(owner.client.source("air")).ok()
    });
}
