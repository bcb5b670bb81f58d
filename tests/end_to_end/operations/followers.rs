//! Followers send pages and blobs, and pass the rest to the leader.

use super::{download_with, post_one_blob};
use shared::ids::Digest;
use tests::cluster::{Cluster, get, get_with, head_and_body, metric};
use tests::postgres::OwnServer;

const SENT: &str = "manyhands_blob_sent_bytes_total";

#[test]
fn a_follower_on_postgres_sends_what_the_leader_allows_and_takes_over() {
    let postgres = OwnServer::start();
    let database = format!("--database={}", postgres.url);
    let args = [
        &database,
        "--blobs=blobs",
        "--peer-url=http://{listen}",
        "--trusted-proxy=127.0.0.1",
        "--submitters=approved",
        "--join-work=0",
    ];
    let (mut cluster, _nodes) = Cluster::start_with_storage(3, &args);
    let mut follower = cluster.coordinator.another(&cluster.user, "second");
    follower.start(&cluster.user);
    let (leader, address) = (cluster.address(), follower.address());
    cluster.reach_at(address);
    cluster.until_ready();
    assert_eq!(metric(address, "manyhands_following"), Some(1.0));

    cluster.coordinator.pause();
    let page = get(address, "/jobs/new");
    cluster.coordinator.resume();
    assert!(
        page.is_some_and(|(status, page)| status == 200 && page.starts_with(b"<!doctype html>")),
        "it has the pages itself"
    );

    let key = cluster.user.run(&["key", "show"]).ended(0);
    let _ = cluster
        .run_as_admin(&["key", "approve", key.text().trim()])
        .ended(0);
    let (job, blob) = post_one_blob(&cluster, 1_200_000);
    let download = |from, more: &[&str]| download_with(&cluster, from, &blob, more);
    assert!(
        download(address, &[]) == (200, blob.clone()),
        "the blob differs"
    );
    let across_pieces = download(address, &["Range: bytes=524000-524999"]);
    assert_eq!(across_pieces, (206, blob[524_000..525_000].to_vec()));
    assert_eq!(download(address, &["Range: bytes=9999999-"]).0, 416);
    let only = ["Manyhands-Follower: only"];
    assert_eq!(
        [leader, address].map(|at| download(at, &only).0),
        [503, 200]
    );

    // A hash grants nothing, and a request that was passed on is not one from this machine.
    let path = format!("/api/v1/blobs/{}", Digest::of(&blob));
    assert_eq!(get(address, &path).unwrap().0, 401);
    let named = format!(
        "Manyhands-Blob: {} {} no-store",
        Digest::of(&blob),
        blob.len()
    );
    let host = format!("Host: {address}");
    let forged = get_with(address, "/api/v1/status", &[&host, &named]);
    assert!(forged.unwrap().1.starts_with(b"{"));

    // No cache may give one origin's answer to another, also if the follower sends the bytes.
    let token = std::fs::read_to_string(cluster.coordinator.directory().join("admin.token"));
    let token = format!("Authorization: Bearer {}", token.unwrap().trim());
    let (head, _) = head_and_body(address, &path, &[&host, &token]).unwrap();
    assert!(head.starts_with("HTTP/1.1 200"), "{head}");
    assert!(head.contains("\r\nvary: origin\r\n"), "{head}");

    cluster.add_volunteers(&["ann", "bob"]);
    cluster.assert_wordcount(&job);
    assert!(metric(address, SENT).unwrap() > 2_400_000.0);
    assert_eq!(metric(leader, SENT), Some(0.0));

    cluster.coordinator.terminate();
    assert!(cluster.coordinator.until_ended().success());
    let next = cluster.count_words("lines:500KiB", &[]);
    cluster.assert_wordcount(&next);
    if tests::is_full() {
        assert_former_leader_follows_during_an_outage(&mut cluster, &postgres);
    }
}

fn assert_former_leader_follows_during_an_outage(cluster: &mut Cluster, postgres: &OwnServer) {
    let leader = cluster.coordinator.address();
    cluster.spawn_server();
    let probe = || {
        get_with(
            leader,
            "/livez",
            &["Host: localhost", "Manyhands-Follower: only"],
        )
    };
    cluster.until("it follows", |_| {
        probe().filter(|(status, _)| *status == 200)
    });
    postgres.stop("fast");
    cluster.until("it has noticed the outage", |cluster| {
        let words = "waiting to check which coordinator leads";
        cluster.log().contains(words).then_some(())
    });
    assert!(!cluster.log().contains("waiting to start"));
    assert_eq!(probe().unwrap().0, 200);
}
