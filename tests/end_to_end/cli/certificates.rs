//! Certificates of a coordinator that serves https: its operator's, or one that it makes itself.

use reqwest::header::STRICT_TRANSPORT_SECURITY;
use tests::cluster::Cluster;
use tests::command_line::CommandLine;

#[test]
fn a_renewed_certificate_is_served_after_a_hangup_and_not_before() {
    let cluster = Cluster::start_tls();
    cluster.renew_certificate();
    let list = || cluster.run(&["job", "list"]).code;
    assert_eq!(list(), 6, "the command trusts the new certificate only");
    cluster.coordinator.hang_up();
    cluster.until("the new certificate is served", |_| {
        (list() == 0).then_some(())
    });
}

#[test]
fn a_certificate_of_a_ca_is_refused_with_the_way_to_make_another() {
    let cluster = Cluster::start_tls();
    cluster.renew_with_certificate_of_ca();
    cluster.coordinator.hang_up();
    cluster.until("the new certificate is refused", |cluster| {
        let refused = cluster.run(&["node", "list"]).ended(6);
        refused.stderr.contains("CA:FALSE").then_some(())
    });
}

#[test]
fn commands_trust_the_certificates_of_the_system() {
    let cluster = Cluster::start_tls();
    let mut list = cluster
        .user
        .command(&["program", "list", "--url", &cluster.url()]);
    assert_eq!(list.output().unwrap().status.code(), Some(6));
    let listed = list.env("SSL_CERT_FILE", "certificate.pem").output();
    let listed = String::from_utf8(listed.unwrap().stdout).unwrap();
    assert!(listed.contains("wordcount"), "{listed}");
}

/// `GET` over TLS; any certificate is accepted.
async fn get(cluster: &Cluster, path: &str) -> reqwest::Response {
    platform::remote::tls::install_provider();
    let client = reqwest::Client::builder().tls_danger_accept_invalid_certs(true);
    let client = client.build().expect("a client");
    let url = format!("{}{path}", cluster.url());
    client.get(url).send().await.expect("an answer")
}

#[tokio::test]
async fn browsers_that_came_by_tls_are_told_to_come_by_tls_again() {
    let answer = get(&Cluster::start_tls(), "/").await;
    assert_eq!(
        answer.headers()[STRICT_TRANSPORT_SECURITY],
        "max-age=2592000"
    );
}

#[tokio::test]
async fn metrics_tell_when_the_certificate_ends() {
    let metrics = get(&Cluster::start_tls(), "/metrics").await.text().await;
    let metrics = metrics.expect("metrics are text");
    let name = "manyhands_tls_certificate_end_timestamp_seconds ";
    let end = metrics.lines().find_map(|line| line.strip_prefix(name));
    let end: u64 = end.expect(&metrics).parse().expect("a number");
    assert!(end > 1_800_000_000, "{end}");
}

#[test]
fn a_coordinator_without_a_certificate_makes_one_and_keeps_it() {
    let mut cluster = Cluster::start(&["--tls", "self-signed"]);
    let fingerprint = |cluster: &Cluster| {
        cluster.until("the fingerprint is told", |cluster| {
            let log = cluster.log();
            let (_, after) = log.split_once("Fingerprint (SHA-256): ")?;
            let (told, rest) = after.split_once('\n')?;
            rest.contains("Browsers warn").then(|| told.to_owned())
        })
    };
    let first = fingerprint(&cluster);
    assert_eq!(first.split(':').count(), 32, "{first}");
    // Commands in its data directory trust it without `--ca`.
    let url = cluster.url();
    let list = ["key", "list", "--data", "coordinator", "--url", &url];
    let _ = cluster.user.run(&list).ended(0);
    cluster.restart_server();
    assert_eq!(fingerprint(&cluster), first);
}

#[test]
fn commands_beside_the_coordinator_trust_its_own_certificate_also_with_a_link() {
    let cluster = Cluster::start(&["--tls", "self-signed"]);
    cluster.text_file(5_000);
    let job = cluster.count_words("lines:16KiB", &[]);
    let shared = cluster.run(&["job", "share", &job]).ended(0).json();
    let link = shared["url"].as_str().expect("a link");
    let results = ["job", "results", "--link", link];
    let elsewhere = CommandLine::default().run(&results).ended(6).stderr;
    assert!(elsewhere.contains("--ca"), "{elsewhere}");
    let beside = |args: &[&str]| {
        let data = ["--data", "coordinator"];
        cluster.user.run(&[args, &data].concat())
    };
    let unfinished = beside(&results).ended(1).stderr;
    assert!(unfinished.contains(&job), "{unfinished}");
    let url = cluster.url();
    let _ = beside(&["ledger", "policy", "--url", &url]).ended(0);
}

/// Browsers let nobody continue after a warning once they insist on TLS.
#[tokio::test]
async fn browsers_are_not_told_to_insist_on_a_certificate_that_they_warn_of() {
    let answer = get(&Cluster::start(&["--tls", "self-signed"]), "/").await;
    assert_eq!(answer.status(), 200);
    assert_eq!(answer.headers().get(STRICT_TRANSPORT_SECURITY), None);
}

#[test]
fn a_coordinator_has_one_certificate() {
    let user = CommandLine::default();
    let own = ["serve", "--tls", "self-signed"];
    let named = ["--tls-cert", "cert.pem", "--tls-key", "key.pem"];
    let refused = user.run(&[&own[..], &named].concat()).ended(2);
    assert!(refused.stderr.contains("--tls-cert"), "{}", refused.stderr);
}
