//! Tests of the ledger with real processes: a coordinator, volunteers, storage nodes.

mod access;
mod after_restore;
mod before_block;
mod bundles;
mod certificates;
mod clock;
mod damage;
mod data_user;
mod ended_standing_jobs;
pub(crate) mod expired;
mod full_disk;
mod health;
mod lost_keys;
pub(crate) mod new_keys;
mod older_storage;
mod outages;
mod policy;
mod quorum;
mod recovery;
mod recovery_guide;
mod refused;
mod restoring;
mod source_copies;
mod source_recovery;
mod steps;
mod takeover;
mod tools;
mod verifier;

use tests::cluster::{Cluster, get};
use tests::storage_nodes::StorageNodes;

/// Waits until the checkpoint of each storage node covers all entries that are stored now. A
/// result needs only a quorum, so the other storage nodes may be behind.
fn until_all_have_it(cluster: &Cluster, nodes: &StorageNodes) {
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
