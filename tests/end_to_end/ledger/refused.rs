//! A block that one storage node has accepted and the others refuse: the ledger continues without
//! it, also under the next leader.

use super::until_all_have_it;
use shared::api::jobs::JobState;
use sqlx::sqlite::SqliteConnectOptions;
use sqlx::{ConnectOptions as _, Connection as _};
use tests::cluster::Cluster;
use tests::storage_nodes::StorageNodes;

/// Makes a storage node forget a program, as if it were older than the others and knew another
/// rule.
fn forget_wordcount(nodes: &StorageNodes, name: &str) {
    let file = nodes.directory(name).join("storage.sqlite");
    let forget = async {
        let mut connection = SqliteConnectOptions::new().filename(file).connect().await?;
        let delete = sqlx::query("DELETE FROM programs WHERE name = 'wordcount'");
        let deleted = delete.execute(&mut connection).await?.rows_affected();
        connection.close().await?;
        Ok::<_, sqlx::Error>(deleted)
    };
    let runtime = tokio::runtime::Runtime::new().expect("a runtime");
    assert_eq!(runtime.block_on(forget).expect("it is its database"), 1);
}

#[test]
fn what_most_storage_nodes_refuse_and_one_has_accepted_does_not_stop_the_next_leader() {
    let (mut cluster, nodes) = Cluster::start_with_storage(3, &[]);
    cluster.add_volunteers(&["ann", "bob", "eve"]);
    cluster.text_file(20_000);
    let good = cluster.count_words("lines:8KiB", &[]);
    let _ = cluster.result(&good);
    until_all_have_it(&cluster, &nodes);
    forget_wordcount(&nodes, "s1");
    forget_wordcount(&nodes, "s3");
    let refused = cluster.count_words("lines:8KiB", &[]);
    cluster.until("the job is refused", |cluster| {
        let job = cluster.job(&refused);
        (job.state == JobState::Stopped).then_some(())
    });
    cluster.restart_server();
    let primes = [
        "--program",
        "primes",
        "--range",
        "0..1000",
        "--chunk",
        "500",
    ];
    let next = cluster.submit(&primes);
    let result = String::from_utf8(cluster.result(&next)).expect("numbers");
    assert!(result.contains("\"count\":168"), "{result}");
}
