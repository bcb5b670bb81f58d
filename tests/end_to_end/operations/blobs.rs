//! The blob store in a folder: its size, repair and backup.

use super::{LARGE, download, post_one_blob, words};
use std::fs;
use std::path::{Path, PathBuf};
use tests::cluster::Cluster;
use tests::files::{bytes_below, files_below};

/// The file below `folder` that has these bytes.
fn file_of(folder: &Path, blob: &[u8]) -> Option<PathBuf> {
    let mut files = files_below(folder).into_iter();
    files.find(|file| fs::read(file).is_ok_and(|bytes| bytes == blob))
}

#[test]
fn with_storage_nodes_inside_an_input_takes_little_more_than_twice_its_size() {
    // 12.5 chunks: a tiny last one would go into the databases, which may have room for it.
    const INPUT: u64 = 25 << 19;
    let mut cluster = Cluster::start(&[]);
    // A stopped coordinator has no write-ahead logs.
    let size = |cluster: &mut Cluster| {
        cluster.coordinator.terminate();
        assert!(cluster.coordinator.until_ended().success());
        let directory = cluster.coordinator.directory();
        bytes_below(&directory) - fs::metadata(directory.join("reserve")).map_or(0, |it| it.len())
    };
    let before = size(&mut cluster);
    cluster.start_server();
    cluster.text_file(usize::try_from(INPUT).unwrap());
    cluster.count_words_later("lines:1MiB");
    let grown = size(&mut cluster) - before;
    assert!((2 * INPUT..INPUT * 22 / 10).contains(&grown), "{grown}");
}

#[test]
fn each_of_the_two_copies_is_repaired_from_the_other() {
    let mut cluster = Cluster::start(&[]);
    cluster.text_file(100_000);
    cluster.count_words_later("lines:2MiB");
    let other = cluster.user.read("input.txt");
    let (job, blob) = post_one_blob(&cluster, 700_000);
    let [own, of_nodes] =
        ["manyhands.blobs", "storage.blobs"].map(|name| cluster.coordinator.directory().join(name));
    let copy = cluster.until("the storage nodes have it", |_| file_of(&of_nodes, &blob));
    let mut wrong = blob.clone();
    wrong[1000] ^= 1;

    fs::write(file_of(&own, &blob).unwrap(), &wrong).unwrap();
    assert_eq!(download(&cluster, &blob), (200, blob.clone()));
    cluster.until("it is repaired", |_| file_of(&own, &blob));

    cluster.kill_server();
    fs::write(copy, &wrong).unwrap();
    // The first scrub comes after a minute, or as soon as a storage node reads any damaged blob.
    for store in [&own, &of_nodes] {
        fs::write(file_of(store, &other).unwrap(), &wrong[..other.len()]).unwrap();
    }
    cluster.start_server();
    assert_eq!(download(&cluster, &other).0, 500);
    cluster.until("scrubbing has repaired it", |_| file_of(&of_nodes, &blob));

    // The whole store of the coordinator is lost.
    cluster.kill_server();
    fs::rename(own, cluster.user.home().join("lost")).unwrap();
    cluster.set_serve_args(&["--recover-from", "embedded"]);
    cluster.start_server();
    cluster.add_volunteers(&["ann", "bob"]);
    cluster.assert_wordcount(&job);
}

#[test]
fn a_backup_has_the_blobs_beside_the_database_and_names_those_elsewhere() {
    let mut cluster = Cluster::start_with_volunteers(&["ann", "bob"], 300_000);
    let job = cluster.count_words(LARGE, &[]);
    let result = cluster.result(&job);
    let backup = |cluster: &Cluster| {
        let backup = words("backup copy.tar --data coordinator --json");
        cluster.user.run(&backup).ended(0).json()
    };
    assert_eq!(backup(&cluster)["lacks_blobs"], serde_json::json!([]));
    cluster.kill_server();
    let (home, directory) = (
        cluster.user.home().to_owned(),
        cluster.coordinator.directory(),
    );
    fs::rename(&directory, home.join("lost")).unwrap();
    let restore = words("restore copy.tar --data coordinator");
    let _ = cluster.user.run(&restore).ended(0);
    cluster.start_server();
    assert_eq!(cluster.result(&job), result);

    // The operator moves the blobs to another disk.
    cluster.kill_server();
    let serve = words("serve --data coordinator --listen 127.0.0.1:0 --blobs other");
    let refused = cluster.user.run(&serve).ended(1).stderr;
    assert!(refused.contains("copy them there first"), "{refused}");
    for (from, to) in [
        ("manyhands.blobs", "coordinator"),
        ("storage.blobs", "storage"),
    ] {
        let to = home.join("other").join(to);
        fs::create_dir_all(&to).unwrap();
        fs::rename(directory.join(from), to).unwrap();
    }
    cluster.set_serve_args(&["--blobs", "other"]);
    cluster.start_server();
    assert_eq!(cluster.result(&job), result);
    fs::remove_file(home.join("copy.tar")).unwrap();
    let lacking = backup(&cluster)["lacks_blobs"].to_string();
    assert!(lacking.contains("other/coordinator"), "{lacking}");
    assert!(lacking.contains("other/storage"), "{lacking}");
}
