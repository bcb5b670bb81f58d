//! Storage nodes that lost their database, or one bit of it, get everything back from the others
//! and count again.

use shared::api::storage::StorageView;
use sqlx::{ConnectOptions as _, Connection as _};
use std::path::Path;
use tests::cluster::Cluster;
use tests::command_line::CommandLine;
use tests::storage_nodes::{self, StorageNodes};

struct Ledger {
    cluster: Cluster,
    nodes: StorageNodes,
}

impl Ledger {
    /// Waits until no storage node is behind or wiped.
    fn all_take_part(&self) {
        self.cluster
            .until("all storage nodes take part", |cluster| {
                let ran = cluster.run_as_admin(&["ledger", "policy", "status"]);
                let view: StorageView = serde_json::from_slice(&ran.ended(0).stdout).ok()?;
                let mut nodes = view.nodes.iter();
                let takes_part = nodes.all(|node| !node.wiped && node.blocks >= Some(view.blocks));
                takes_part.then_some(())
            });
    }

    /// Without the second storage node, the first one is needed for every block.
    fn first_counts(&mut self) {
        self.job_is_right();
        self.all_take_part();
        self.nodes.kill("s2");
        self.job_is_right();
        self.nodes.start_again(&self.cluster.user, "s2");
        self.all_take_part();
    }

    fn job_is_right(&self) {
        let job = self.cluster.count_words("lines:24KiB", &[]);
        let expected = self.cluster.local("wordcount", "input.txt");
        assert_eq!(self.cluster.result(&job), expected);
    }

    /// Whether somebody who sees the ledger for the first time, and so reads all of it, finds it in
    /// order.
    fn first_is_whole(&self) -> bool {
        let url = self.nodes.url("s1");
        let verify = ["ledger", "verify", "--url", &url];
        CommandLine::default().run(&verify).code == 0
    }
}

#[test]
fn a_coordinator_leads_before_its_wiped_storage_node_has_recovered() {
    let cluster = Cluster::start_with_volunteers(&["ann", "bob", "eve"], 50_000);
    let mut nodes = StorageNodes::start(&cluster.user, 0);
    nodes.add(&cluster.user, "t4");
    let add = ["ledger", "policy", "add", &nodes.url("t4")];
    let added = cluster.run_as_admin(&add).ended(0).stdout;
    let added: StorageView = serde_json::from_slice(&added).expect("the storage nodes");
    let new = added.proposal.expect("a proposal").policy.sha256;
    for policy in [added.policy_zero_sha256, new] {
        nodes.approve(&cluster.user, "t4", &policy.to_string());
    }
    let mut ledger = Ledger { cluster, nodes };
    ledger.cluster.until("t4 takes part", |cluster| {
        let ran = cluster.run_as_admin(&["ledger", "policy", "status"]);
        let view: StorageView = serde_json::from_slice(&ran.ended(0).stdout).ok()?;
        (view.policy.version == 1).then_some(())
    });
    ledger.job_is_right();

    ledger.cluster.kill_server();
    let data = ledger.cluster.user.home().join("coordinator");
    storage_nodes::wipe(&data.join("storage/s1"));
    // The wiped storage node asks all others. This one does not answer.
    ledger.nodes.pause("t4");
    ledger.cluster.start_server();
    let log = ledger.cluster.log();
    assert!(log.contains("it recovers from the others"), "{log}");
    assert!(
        !log.contains("recovered from the other storage nodes"),
        "{log}"
    );
    ledger.nodes.resume("t4");
    ledger.all_take_part();
    ledger.job_is_right();
}

#[test]
fn a_storage_node_that_was_wiped_or_has_one_flipped_bit_gets_everything_back_and_counts_again() {
    let (mut cluster, nodes) = Cluster::start_with_storage(3, &[]);
    cluster.add_volunteers(&["ann", "bob", "eve"]);
    cluster.text_file(50_000);
    let mut ledger = Ledger { cluster, nodes };
    ledger.first_counts();

    ledger.nodes.kill("s1");
    ledger.nodes.wipe("s1");
    ledger.nodes.start_again(&ledger.cluster.user, "s1");
    ledger.first_counts();
    assert!(ledger.first_is_whole());

    ledger.nodes.kill("s1");
    ledger.nodes.flip_log("s1");
    ledger.nodes.start_again(&ledger.cluster.user, "s1");
    ledger.first_counts();
    assert!(ledger.first_is_whole());

    ledger.nodes.stop("s1");
    ledger.nodes.flip("s1", b"manyhands/cert/1");
    ledger.nodes.start_again(&ledger.cluster.user, "s1");
    assert!(
        !ledger.first_is_whole(),
        "the damaged entry is not handed out"
    );
    ledger.cluster.until("it is fetched again", |_| {
        ledger.first_is_whole().then_some(())
    });
    ledger.first_counts();
}

/// Changes data that a running storage node has derived from its records.
fn change_tables(directory: &Path, sql: &'static str) {
    let runtime = tokio::runtime::Runtime::new().expect("a runtime starts");
    runtime.block_on(async {
        let file = directory.join("storage.sqlite");
        let options = sqlx::sqlite::SqliteConnectOptions::new().filename(file);
        let mut connection = options.connect().await.expect("it is a database");
        let done = sqlx::query(sql).execute(&mut connection).await;
        assert!(done.expect("it can be changed").rows_affected() > 0);
        connection.close().await.expect("it was open");
    });
}

#[test]
fn a_storage_node_inside_the_coordinator_that_refuses_what_the_others_commit_recovers_by_itself() {
    let cluster = Cluster::start_with_volunteers(&["ann", "bob", "eve"], 50_000);
    let nodes = StorageNodes::start(&cluster.user, 0);
    let ledger = Ledger { cluster, nodes };
    ledger.job_is_right();
    ledger.all_take_part();
    let first = ledger.cluster.user.home().join("coordinator/storage/s1");
    change_tables(&first, "UPDATE programs SET withdrawn = 1");
    ledger.job_is_right();
    let recovered = "recovered from the other storage nodes";
    ledger.cluster.until("it has recovered", |cluster| {
        cluster.log().contains(recovered).then_some(())
    });
    ledger.all_take_part();
    ledger.job_is_right();
}
