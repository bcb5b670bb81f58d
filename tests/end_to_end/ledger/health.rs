//! Monitoring: what health checks and metrics say of storage nodes, jobs and a standby coordinator,
//! and the log of requests.

use std::net::SocketAddr;
use tests::cluster::{Cluster, get};
use tests::command_line::CommandLine;
use tests::postgres;
use tests::storage_nodes::log_of_request;

fn text(address: SocketAddr, path: &str) -> Option<(u16, String)> {
    let (code, body) = get(address, path)?;
    Some((code, String::from_utf8_lossy(&body).into_owned()))
}

fn shows(address: SocketAddr, line: &str) -> Option<()> {
    let (_, metrics) = text(address, "/metrics")?;
    metrics.lines().any(|found| found == line).then_some(())
}

/// The value of a metric without labels.
fn value(address: SocketAddr, name: &str) -> Option<u64> {
    let (_, metrics) = text(address, "/metrics")?;
    let mut values = metrics.lines().filter_map(|line| line.strip_prefix(name));
    values.find_map(|value| value.strip_prefix(' ')?.parse().ok())
}

#[test]
fn a_lost_storage_quorum_is_seen_and_the_leader_stays_reachable() {
    let (cluster, mut nodes) = Cluster::start_with_storage(3, &[]);
    let leader = cluster.address();
    cluster.until("all storage nodes take part", |_| {
        shows(leader, "manyhands_storage_nodes{state=\"up\"} 3")
    });
    for line in [
        "manyhands_leading 1",
        "manyhands_storage_quorum 1",
        "manyhands_storage_nodes_needed 2",
        "manyhands_banned_nodes 0",
        "manyhands_database_writable 1",
    ] {
        assert!(shows(leader, line).is_some(), "{line}");
    }
    assert_eq!(text(leader, "/readyz").unwrap(), (200, "ok\n".to_owned()));
    let node = nodes.address("s1");
    assert_eq!(text(node, "/readyz").unwrap(), (200, "ok\n".to_owned()));
    assert!(shows(node, "manyhands_database_writable 1").is_some());

    nodes.kill("s1");
    nodes.kill("s3");
    cluster.until("two are down", |_| {
        shows(leader, "manyhands_storage_nodes{state=\"down\"} 2")
    });
    assert!(shows(leader, "manyhands_storage_quorum 0").is_some());
    let (code, body) = text(leader, "/readyz").unwrap();
    assert_eq!(code, 200, "a proxy must still find the leader");
    assert!(body.starts_with("ok\n"), "{body}");
    assert!(
        body.contains("1 of 3 storage nodes work, 2 are needed"),
        "{body}"
    );
    assert_eq!(text(leader, "/readyz?strict").unwrap().0, 503);

    nodes.start_again(&cluster.user, "s3");
    cluster.until("there is a quorum again", |_| {
        shows(leader, "manyhands_storage_quorum 1")
    });
    cluster.until("the entries that have waited are stored", |_| {
        (text(leader, "/readyz?strict")? == (200, "ok\n".to_owned())).then_some(())
    });
}

#[test]
fn a_coordinator_that_stands_by_says_so_in_its_metrics() {
    let database = postgres::new_database();
    let (cluster, _nodes) = Cluster::start_with_storage(3, &["--database", &database]);
    let mut second = cluster.coordinator.another(&cluster.user, "second");
    second.start(&cluster.user);
    cluster.until("the second one stands by", |_| {
        shows(second.address(), "manyhands_leading 0")
    });
    assert_eq!(text(second.address(), "/readyz").unwrap().0, 503);
    let address = second.address().to_string();
    cluster.until("its log says where it listens", |_| {
        let log = second.log();
        let mut lines = log.lines().filter(|line| line.contains("standing by"));
        lines.any(|line| line.contains(&address)).then_some(())
    });
}

#[test]
fn jobs_ledger_and_database_are_measured() {
    let cluster = Cluster::start(&[]);
    let leader = cluster.address();
    cluster.text_file(1_000);
    let _ = cluster.count_words("lines:1KiB", &[]);
    cluster.until("the job runs", |_| {
        shows(leader, "manyhands_jobs{state=\"running\"} 1")
    });
    // The coordinator checks the ledger every ten seconds.
    cluster.until("the ledger has entries", |_| {
        value(leader, "manyhands_ledger_entries").filter(|entries| *entries > 0)
    });
    assert!(value(leader, "manyhands_ledger_blocks") > Some(0));
    assert!(value(leader, "manyhands_database_bytes") > Some(0));
}

#[test]
fn each_request_is_logged_for_an_operator_who_wants_that() {
    let user = CommandLine::default();
    let (answer, log) = log_of_request(&user, &[], |node| text(node, "/livez"));
    assert_eq!(answer.map(|(code, _)| code), Some(200), "{log}");
    let mut lines = log.lines().filter(|line| line.contains("access: "));
    let is_logged = |line: &str| line.contains("path=\"/livez\"") && line.contains("status=200");
    assert!(lines.any(is_logged), "{log}");
}
