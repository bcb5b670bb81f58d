//! Blobs on a real S3 server, which is away, slow or wrong at times.

use super::{LARGE, download, post_one_blob, words};
use std::sync::{Arc, Mutex};
use tests::between::{Deed, before};
use tests::cluster::Cluster;
use tests::command_line::CommandLine;
use tests::files::{bytes_below, files_with};
use tests::other_servers::OtherServer;

#[test]
#[ignore = "needs micromamba, for MinIO and nginx"]
fn a_store_that_is_away_slow_or_wrong_gives_503_and_loses_nothing() {
    let mut minio = OtherServer::minio();
    let deed = Arc::new(Mutex::new(Deed::Honest));
    let now = Arc::clone(&deed);
    let endpoint = before(minio.address(), move |_| *now.lock().unwrap());
    let args = minio.blob_args("lab", &endpoint);
    let mut cluster = Cluster::start(&args.iter().map(String::as_str).collect::<Vec<_>>());
    let (first, blob) = post_one_blob(&cluster, 300_000);
    assert!(bytes_below(&minio.folder().join("data/hands/lab/coordinator")) > 300_000);
    let beginning = String::from_utf8_lossy(&blob[..40]);
    assert!(files_with(&cluster.coordinator.directory(), &beginning).is_empty());
    let until_served = |cluster: &Cluster| {
        cluster.until("the blob is served", |cluster| {
            (download(cluster, &blob) == (200, blob.clone())).then_some(())
        });
    };
    for fault in [Deed::Damaged, Deed::Missing, Deed::Stalled] {
        until_served(&cluster);
        *deed.lock().unwrap() = fault;
        assert_eq!(download(&cluster, &blob).0, 503, "{fault:?}");
        *deed.lock().unwrap() = Deed::Honest;
    }

    // A submitter and volunteers wait for the store, and no task fails.
    until_served(&cluster);
    minio.kill();
    assert_eq!(download(&cluster, &blob).0, 503);
    let doctor = cluster.run_as_admin(&["doctor"]).ended(1);
    assert!(doctor.text().contains("--s3-endpoint"), "{}", doctor.text());
    cluster.add_volunteers(&["ann", "bob"]);
    cluster.until("the job names the outage", |cluster| {
        let reason = cluster.job(&first).waiting?.to_string();
        (reason == "waiting for the blob store").then_some(())
    });
    let lines = String::from_utf8(cluster.get("/readyz?verbose").unwrap().1).unwrap();
    assert!(lines.contains("blob store: does not"), "{lines}");
    assert_eq!(cluster.get("/readyz?strict").unwrap().0, 503);
    let submit = format!(
        "job submit --program wordcount --input input.txt --split {LARGE} --wait --output second --url {}",
        cluster.url()
    );
    let submitting = cluster.user.start(&words(&submit), "submit.log");
    cluster.until("the submitter is told", |cluster| {
        let log = std::fs::read_to_string(cluster.user.home().join("submit.log")).ok()?;
        log.contains("blob store").then_some(())
    });
    minio.start_again();
    submitting.until_done();
    let second = cluster.user.read("second");
    assert_eq!(second, cluster.local("wordcount", "input.txt"));
    cluster.assert_wordcount(&first);
}

#[test]
#[ignore = "needs micromamba, for MinIO and nginx"]
fn a_storage_node_uses_only_the_keys_and_the_bucket_that_it_is_given() {
    let (minio, user) = (OtherServer::minio(), CommandLine::default());
    let endpoint = format!("http://{}", minio.address());
    let storage = |data: &str, change: (&str, &str)| {
        let flags = minio.blob_args("node", &endpoint).join(" ");
        let flags = flags.replace(change.0, change.1);
        format!("storage --listen 127.0.0.1:0 --data {data} {flags}")
    };
    let _node = user.start(&words(&storage("s1", ("", ""))), "s1.log");
    while !std::fs::read_to_string(user.home().join("s1.log"))
        .is_ok_and(|log| log.contains(" on http://"))
    {
        std::thread::yield_now();
    }
    user.file("wrong", "aws_access_key_id=a\naws_secret_access_key=b");
    user.file("empty", "");
    let right = minio.credentials().display().to_string();
    for (change, told) in [
        (("", ""), "belongs to another server"),
        (("s3://hands", "s3://other"), "create it first"),
        ((right.as_str(), "wrong"), "refuses access"),
        ((right.as_str(), "empty"), "aws_access_key_id"),
    ] {
        let line = storage("s2", change);
        let mut command = user.command(&words(&line));
        // Neither is read.
        command.env("AWS_ACCESS_KEY_ID", "manyhands");
        command.env("AWS_ENDPOINT", "http://127.0.0.1:9");
        let ended = command.output().unwrap();
        let said = String::from_utf8_lossy(&ended.stderr);
        assert!(!ended.status.success() && said.contains(told), "{said}");
    }
}

#[test]
#[ignore = "needs micromamba, for MinIO and nginx"]
fn a_storage_node_of_its_own_keeps_large_chunks_in_its_bucket() {
    let minio = OtherServer::minio();
    let (mut cluster, mut nodes) = Cluster::start_with_storage(3, &[]);
    let flags = minio.blob_args("node", &format!("http://{}", minio.address()));
    nodes.stop("s1");
    nodes.start_with(
        &cluster.user,
        "s1",
        &flags.iter().map(String::as_str).collect::<Vec<_>>(),
    );
    cluster.add_volunteers(&["ann", "bob"]);
    cluster.text_file(300_000);
    let _ = cluster
        .run(&["source", "publish", "book", "--input", "input.txt"])
        .ended(0);
    // Every quorum needs it now.
    nodes.stop("s2");
    cluster.assert_wordcount(&cluster.submit(&["--program", "wordcount", "--source", "book"]));
    assert!(bytes_below(&minio.folder().join("data/hands/node")) > 300_000);
}
