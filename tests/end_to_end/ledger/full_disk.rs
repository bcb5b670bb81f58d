//! A full disk: users are told, and everything continues by itself once there is room.

use std::fs::File;
use std::process::Stdio;
use tests::cluster::Cluster;
use tests::small_disk::SmallDisk;

#[test]
#[ignore = "needs the right to mount"]
fn after_a_full_disk_everything_goes_on_by_itself() {
    let mut cluster = Cluster::start(&[]);
    cluster.kill_server();
    let directory = cluster.coordinator.directory();
    let disk = SmallDisk::mount(&directory);
    cluster.start_server();
    cluster.add_volunteers(&["ann", "bob", "eve"]);
    cluster.text_file(400_000);
    let first = cluster.count_words("lines:24KiB", &[]);
    let _ = cluster.result(&first);

    disk.fill();
    let words = cluster.user.home().join("submit.log");
    let url = cluster.url();
    let submit = ["job", "submit", "--url", &url, "--program", "wordcount"];
    let mut submitting = cluster
        .user
        .command(&[&submit[..], &["--input", "input.txt"]].concat())
        .stdout(Stdio::null())
        .stderr(File::create(&words).expect("a log"))
        .spawn()
        .expect("manyhands starts");
    cluster.until("the submitter is told", |_| {
        let words = std::fs::read_to_string(&words).expect("a log");
        words.contains("the disk is full").then_some(())
    });
    // The result of its test write can be a second old.
    let (_, body) = cluster.until("the coordinator is not ready", |cluster| {
        cluster.get("/readyz").filter(|(code, _)| *code == 503)
    });
    let body = String::from_utf8_lossy(&body).into_owned();
    assert!(body.contains("store: the disk is full"), "{body}");
    cluster.until("the storage nodes are seen to be full", |cluster| {
        let (_, metrics) = cluster.get("/metrics")?;
        let metrics = String::from_utf8_lossy(&metrics).into_owned();
        metrics
            .contains("\nmanyhands_storage_quorum 0\n")
            .then_some(())
    });

    disk.make_room();
    cluster.until_ready();
    let submitted = submitting.wait().expect("our own process");
    assert!(submitted.success(), "it tries until there is room again");
    let second = cluster.count_words("lines:32KiB", &[]);
    cluster.assert_wordcount(&second);
}

#[test]
#[ignore = "needs the right to mount"]
fn a_storage_node_that_starts_on_a_full_disk_says_so_and_waits() {
    let cluster = Cluster::start(&[]);
    let home = cluster.user.home();
    std::fs::create_dir(home.join("s4")).expect("a folder");
    let disk = SmallDisk::mount(&home.join("s4"));
    let storage = ["storage", "--data", "s4", "--listen", "127.0.0.1:0"];
    let until_logged = |words: &str| {
        cluster.until(words, |_| {
            let log = std::fs::read_to_string(home.join("s4.log")).ok()?;
            log.contains(words).then_some(())
        });
    };
    let node = cluster.user.start(&storage, "s4.log");
    until_logged(" on http://");
    node.terminate();
    node.until_done();
    disk.fill();
    let _node = cluster.user.start(&storage, "s4.log");
    until_logged("the disk is full: waiting");
    disk.make_room();
    until_logged(" on http://");
}
