//! A result needs only a quorum. The other storage nodes may be behind then.

use tests::cluster::{Cluster, get};
use tests::storage_nodes::StorageNodes;

/// Waits until the checkpoint of each storage node covers all entries that are stored now.
pub(super) fn until_all_have_it(cluster: &Cluster, nodes: &StorageNodes) {
    let entries = cluster.entries().count();
    for name in nodes.names() {
        cluster.until(&format!("{name} has {entries} entries"), |_| {
            let (code, body) = get(nodes.address(name), "/api/v1/ledger/checkpoint")?;
            let checkpoint = String::from_utf8(body).ok()?;
            let size: usize = checkpoint.lines().nth(1)?.parse().ok()?;
            (code == 200 && size >= entries).then_some(())
        });
    }
}
