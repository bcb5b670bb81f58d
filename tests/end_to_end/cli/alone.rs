//! One person with one machine, and a stranger who asks to post there.

use shared::api::nodes::{NodeState, NodeView};
use tests::cluster::Cluster;

#[test]
fn a_server_with_volunteers_of_its_own_finishes_a_job_and_they_keep_their_keys() {
    let mut cluster = Cluster::start(&["--volunteers", "3", "--tls", "self-signed"]);
    cluster.text_file(5_000);
    let job = cluster.count_words("lines:2KiB", &[]);
    cluster.assert_wordcount(&job);
    assert_eq!(
        cluster.run(&["key", "ask", "--note", "me"]).ended(0).json()["may_post"],
        true
    );
    assert!(
        cluster.log().contains("3 volunteers run"),
        "{}",
        cluster.log()
    );
    cluster.restart_server();
    let nodes = cluster.until("they are back", |cluster| {
        let nodes: Vec<NodeView> =
            serde_json::from_value(cluster.run(&["node", "list"]).ended(0).json()).unwrap();
        let connected = nodes.iter().filter(|node| node.state != NodeState::Offline);
        (connected.count() == 3).then_some(nodes)
    });
    assert_eq!(nodes.len(), 3);
}

#[test]
fn a_request_to_post_waits_until_it_is_declined_or_approved() {
    let cluster = Cluster::start(&["--submitters", "approved"]);
    let key = cluster
        .user
        .run(&["key", "show"])
        .ended(0)
        .text()
        .trim()
        .to_owned();
    let may_post = || {
        cluster
            .run(&["key", "ask", "--note", "Ann, for my thesis"])
            .ended(0)
            .json()["may_post"]
            == true
    };
    let waiting = || {
        cluster
            .run_as_admin(&["key", "requests"])
            .ended(0)
            .text()
            .contains("Ann, for my thesis")
    };
    assert!(!may_post() && waiting());
    let _ = cluster.run_as_admin(&["key", "decline", &key]).ended(0);
    assert!(!waiting());
    assert!(!may_post() && waiting());
    let _ = cluster
        .run_as_admin(&["key", "delete", &key, "--yes"])
        .ended(0);
    assert!(!waiting(), "its note is deleted too");
    assert!(!may_post() && waiting());
    let _ = cluster.run_as_admin(&["key", "approve", &key]).ended(0);
    assert!(may_post() && !waiting());
    let listed = cluster.run_as_admin(&["key", "list"]).ended(0);
    assert!(listed.text().contains("Ann, for my thesis"), "{listed:?}");
}
