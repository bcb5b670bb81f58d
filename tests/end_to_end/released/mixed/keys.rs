//! Released clients, volunteers and storage nodes go on after the ledger's keys were replaced.

use super::{count, count_with_both, join, released, released_user, upgrade_coordinator};
use crate::ledger::new_keys::{replace_keys, replace_keys_while_storage_nodes_come_and_go};
use tests::cluster::Cluster;
use tests::storage_nodes::StorageNodes;

#[test]
#[ignore = "needs the released binary: cargo xtask compat"]
fn a_released_client_verifies_jobs_from_before_and_after_a_replacement_of_keys() {
    let mut cluster = Cluster::start_in(released_user(), &[]);
    join(&mut cluster);
    let before = cluster.count_words("lines:128KiB", &[]);
    cluster.assert_wordcount(&before);
    let _ = cluster.run(&["ledger", "verify"]).ended(0);
    upgrade_coordinator(&mut cluster);
    replace_keys(&cluster, &StorageNodes::start(&cluster.user, 0), &[]);
    cluster.user.use_binary(Some(released()));
    cluster.assert_wordcount(&before);
    count(&cluster);
    cluster.assert_wordcount(&before);
    let verify = ["ledger", "verify", "--url", &cluster.url()];
    let _ = released_user().run(&verify).ended(0);
}

#[test]
#[ignore = "needs the released binary: cargo xtask compat"]
fn released_storage_nodes_follow_a_replacement_of_keys() {
    let (mut cluster, mut nodes) = Cluster::start_in_with_storage(released_user(), 3, &[]);
    join(&mut cluster);
    count(&cluster);
    upgrade_coordinator(&mut cluster);
    replace_keys_while_storage_nodes_come_and_go(&mut cluster, &mut nodes, Some(released()));
    count_with_both(&mut cluster);
}
