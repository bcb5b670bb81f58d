//! Shared data and standing jobs, with releases from the second one on.

use super::{join, released, released_user, upgrade_coordinator};
use tests::cluster::Cluster;

fn publish(cluster: &Cluster, version: usize) {
    cluster.text_file(version * 5_000);
    let publish = ["source", "publish", "book", "--input", "input.txt"];
    let _ = cluster.run(&publish).ended(0);
}

/// Checks the published result with the client of each version.
fn assert_counted_by_both(cluster: &mut Cluster, version: usize) {
    for binary in [None, Some(released())] {
        cluster.user.use_binary(binary);
        assert_counted(cluster, version);
    }
}

fn assert_counted(cluster: &Cluster, version: usize) {
    let counts = format!("counts@{version}");
    cluster.until("the run is published", |cluster| {
        let (status, _) = cluster.get(&format!("/api/v1/sources/{counts}"))?;
        (status == 200).then_some(())
    });
    let _ = cluster
        .run(&["source", "result", &counts, "--output", "counts"])
        .ended(0);
    let result = std::fs::read(cluster.user.home().join("counts")).unwrap();
    assert!(result == cluster.local("wordcount", "input.txt"));
    let _ = cluster.run(&["ledger", "verify"]).ended(0);
}

#[test]
#[ignore = "needs the released binary: cargo xtask compat"]
fn a_released_standing_job_goes_on_under_this_coordinator_with_released_storage_nodes() {
    let (mut cluster, _nodes) = Cluster::start_in_with_storage(released_user(), 3, &[]);
    join(&mut cluster);
    cluster.until_results_are_shared();
    publish(&cluster, 1);
    let _ = cluster.submit_standing(&[
        "--program",
        "wordcount",
        "--source",
        "book",
        "--publish",
        "counts",
    ]);
    assert_counted(&cluster, 1);
    upgrade_coordinator(&mut cluster);
    for (version, binary) in [(2, None), (3, Some(released()))] {
        cluster.user.use_binary(binary);
        publish(&cluster, version);
        assert_counted_by_both(&mut cluster, version);
    }
}

#[test]
#[ignore = "needs the released binary: cargo xtask compat"]
fn an_empty_result_waits_for_released_storage_nodes_and_readers_are_told() {
    let (mut cluster, mut nodes) = Cluster::start_in_with_storage(released_user(), 3, &[]);
    join(&mut cluster);
    cluster.until_results_are_shared();
    publish(&cluster, 1);
    let job = ["--program", "wordcount", "--source", "book"];
    let id = cluster.submit_standing(&[&job[..], &["--publish", "counts"]].concat());
    assert_counted(&cluster, 1);
    cluster.user.file("input.txt", "\n");
    let publish = ["source", "publish", "book", "--input", "input.txt"];
    let _ = cluster.run(&publish).ended(0);
    cluster.until("nothing is published", |cluster| {
        cluster.standing_job(&id)?.problem
    });

    upgrade_coordinator(&mut cluster);
    cluster.until("readers are told why", |cluster| {
        let said = cluster.run(&["source", "result", "counts"]).ended(0).stderr;
        said.contains("needs newer storage nodes").then_some(())
    });
    for name in ["s1", "s2", "s3"] {
        nodes.stop(name);
        nodes.start_again(&cluster.user, name);
    }
    // After a restart it tries again at once.
    upgrade_coordinator(&mut cluster);
    assert_counted_by_both(&mut cluster, 2);
}
