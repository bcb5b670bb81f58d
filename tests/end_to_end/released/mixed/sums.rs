//! Private sums with aggregators and contributors of both versions. They refuse unknown fields.

use super::{released, released_user, upgrade_coordinator};
use crate::sums::{Party, SCORES, make_helper, sum};
use tests::cluster::Cluster;

/// Asks a question that a released contributor and two present ones answer.
fn adds_up(cluster: &Cluster, study: &str) {
    cluster.user.file("rules.toml", SCORES);
    let _ = sum(cluster, &format!("create {study} --rules rules.toml")).ended(0);
    let links = sum(cluster, &format!("invite {study} --count 3"))
        .ended(0)
        .json();
    let _ = sum(cluster, &format!("ask {study} --sum score")).ended(0);
    for (at, binary) in [Some(released()), None, None].into_iter().enumerate() {
        let mut party = Party::new(cluster, study, links[at]["link"].as_str());
        party.user.use_binary(binary);
        party.contributes("score\n3\n4\n");
    }
    let total = sum(cluster, &format!("total {study} --wait"))
        .ended(0)
        .json();
    let mut figures = total["figures"].as_array().unwrap().iter();
    assert!(figures.any(|figure| figure["value"] == "21"), "{total}");
}

#[test]
#[ignore = "needs the released binary: cargo xtask compat"]
fn a_released_helper_and_contributor_add_up_with_this_leader_and_owners_of_both_versions() {
    let (mut cluster, mut nodes) = Cluster::start_in_with_storage(released_user(), 1, &[]);
    make_helper(&cluster, &mut nodes, "s1");
    upgrade_coordinator(&mut cluster);
    adds_up(&cluster, "after");
    cluster.user.use_binary(Some(released()));
    adds_up(&cluster, "old-owner");
}
