//! Volunteers behind a proxy: the coordinator's, or that of the volunteer's office.

use std::fs::File;
use std::net::Ipv4Addr;
use std::process::Stdio;
use tests::cluster::Cluster;
use tests::peer::Peer;
use tests::running::Started;
use tests::web_proxy::WebProxy;

/// An address of this machine that is not the proxy's.
const ELSEWHERE: Ipv4Addr = Ipv4Addr::new(127, 9, 9, 9);

/// How many volunteers are connected, and from how many networks.
fn connected(cluster: &Cluster) -> Option<(u32, u32)> {
    let status = cluster.status()?;
    Some((status.nodes.connected, status.networks))
}

#[tokio::test]
async fn volunteers_behind_a_trusted_proxy_have_networks_of_their_own_and_nobody_else_is_believed()
{
    let cluster = Cluster::start(&["--trusted-proxy", "127.0.0.1", "--join-work", "0"]);
    let mut peers = Vec::new();
    for (from, expected) in [(Ipv4Addr::LOCALHOST, (2, 2)), (ELSEWHERE, (4, 3))] {
        for client in ["192.0.2.1", "198.51.100.1"] {
            let peer = Peer::connect_for(cluster.address(), from, client).await;
            let mut peer = peer.expect("the coordinator challenges everybody");
            peer.join(1).await.expect("it may join");
            peers.push(peer);
        }
        let found = cluster.until("they are counted", |cluster| {
            connected(cluster).filter(|(nodes, _)| *nodes == expected.0)
        });
        assert_eq!(found, expected, "from {from}");
    }
}

#[tokio::test]
async fn the_log_says_once_that_a_trusted_proxy_names_no_address() {
    let cluster = Cluster::start(&["--trusted-proxy", "127.0.0.1"]);
    for client in ["unknown", "hidden"] {
        let peer = Peer::connect_for(cluster.address(), Ipv4Addr::LOCALHOST, client).await;
        assert!(peer.is_ok(), "{peer:?}");
    }
    let log = cluster.log();
    let warnings = log
        .lines()
        .filter(|line| line.contains("sends an X-Forwarded-For"));
    let warnings: Vec<_> = warnings.collect();
    assert!(
        matches!(warnings[..], [one] if one.contains("unknown")),
        "{log}"
    );
}

fn start_volunteer(cluster: &Cluster, bind: &str, url: &str, proxy: &WebProxy) -> Started {
    let of = ["volunteer", "--slots", "1", "--data", bind];
    let args = [&of[..], &["--bind", bind, "--url", url]].concat();
    let log = File::create(cluster.user.home().join(format!("{bind}.log")));
    let mut command = cluster.user.command(&args);
    command.env("http_proxy", proxy.url()).stdout(Stdio::null());
    let process = command.stderr(log.expect("a log")).spawn();
    Started(process.expect("a volunteer starts"))
}

#[test]
fn a_volunteer_works_through_the_proxy_of_its_office_and_asks_none_for_its_own_machine() {
    // Does not count as loopback, but leads to this machine: no name is looked up, and without the
    // proxy nobody answers.
    const OUTSIDE: &str = "http://0.0.0.0:9";
    let public = ["--public-url", "http://hands.example"];
    let private = ["--submitters", "open", "--join-work", "0"];
    let cluster = Cluster::start(&[&public[..], &private].concat());
    let proxy = WebProxy::before(cluster.address());
    let unused = WebProxy::before(cluster.address());
    let _outside = start_volunteer(&cluster, "127.0.1.1", OUTSIDE, &proxy);
    let _beside = start_volunteer(&cluster, "127.0.2.1", &cluster.url(), &unused);
    // Both votes are needed. Programs and inputs come by HTTP, tasks by the socket.
    cluster.text_file(300_000);
    let job = cluster.count_words("lines:200KiB", &["--trust", "3"]);
    let expected = cluster.local("wordcount", "input.txt");
    assert_eq!(cluster.result(&job), expected);
    let asked = proxy.asked();
    let has = |beginning: &str| asked.iter().any(|line| line.starts_with(beginning));
    assert!(has("CONNECT 0.0.0.0:9 "), "{asked:?}");
    assert!(has("GET http://0.0.0.0:9/api/v1/"), "{asked:?}");
    assert_eq!(unused.asked(), Vec::<String>::new());
}
