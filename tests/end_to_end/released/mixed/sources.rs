//! Shared data, which the first release does not know: it waits until all storage nodes are
//! upgraded, and then keeps those of the first release out.

use super::{count, join, released, released_user, upgrade_coordinator};
use shared::api::storage::StorageView;
use tests::cluster::Cluster;
use tests::storage_nodes::StorageNodes;

/// Label of the first entry about shared data. The first release names it in its refusals.
const LABEL: &str = "manyhands/srce/1";

fn upgrade(cluster: &Cluster, nodes: &mut StorageNodes, names: &[&str]) {
    for name in names {
        nodes.stop(name);
        nodes.start_again(&cluster.user, name);
    }
}

/// Runs `ledger policy …` as the admin.
fn policy(cluster: &Cluster, args: &[&str]) -> StorageView {
    let ran = cluster.run_as_admin(&[&["ledger", "policy"], args].concat());
    serde_json::from_slice(&ran.ended(0).stdout).expect("the storage nodes")
}

/// Proposes a storage node of the first release, which all operators approve. Returns why it does
/// not take part.
fn why_it_waits(cluster: &mut Cluster, nodes: &mut StorageNodes) -> String {
    cluster.user.use_binary(Some(released()));
    nodes.add(&cluster.user, "s4");
    cluster.user.use_binary(None);
    let view = policy(cluster, &["add", &nodes.url("s4")]);
    let proposal = view.proposal.expect("it is proposed");
    let proposed = proposal.policy.sha256.to_string();
    for name in ["s1", "s2", "s3"] {
        nodes.approve(&cluster.user, name, &proposed);
    }
    cluster.user.use_binary(Some(released()));
    for approved in [proposed, view.policy_zero_sha256.to_string()] {
        nodes.approve(&cluster.user, "s4", &approved);
    }
    cluster.user.use_binary(None);
    cluster.until("the policy waits for the new storage node", |cluster| {
        policy(cluster, &["status"]).proposal?.waits
    })
}

#[test]
#[ignore = "needs the released binary: cargo xtask compat"]
fn shared_data_waits_for_released_storage_nodes_and_then_keeps_them_out() {
    let (mut cluster, mut nodes) = Cluster::start_in_with_storage(released_user(), 3, &[]);
    join(&mut cluster);
    upgrade_coordinator(&mut cluster);
    upgrade(&cluster, &mut nodes, &["s1", "s2"]);
    let publish = ["source", "publish", "words", "--input", "input.txt"];
    let refused = cluster.run(&publish).ended(1).stderr;
    let named = ["s1", "s2", "s3"].map(|name| refused.contains(name));
    assert_eq!(named, [false, false, true], "{refused}");
    count(&cluster);
    upgrade(&cluster, &mut nodes, &["s3"]);
    let _ = cluster.run(&publish).ended(0);

    let why = why_it_waits(&mut cluster, &mut nodes);
    assert!(why.contains("s4") && why.contains("upgrade it"), "{why}");
    count(&cluster);
    cluster.user.use_binary(Some(released()));
    let stopped = cluster.run(&["ledger", "verify"]).ended(7).stderr;
    assert!(stopped.contains(LABEL), "{stopped}");
}
