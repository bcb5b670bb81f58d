//! Jobs with a policy program wait until no released storage node is left. Released volunteers run
//! them.

use super::{count, join, released, released_user, upgrade_coordinator};
use shared::api::programs::ProgramView;
use tests::cluster::Cluster;

#[test]
#[ignore = "needs the released binary: cargo xtask compat"]
fn a_policy_needs_upgraded_storage_nodes_but_no_upgraded_volunteers() {
    let (mut cluster, mut nodes) = Cluster::start_in_with_storage(released_user(), 3, &[]);
    join(&mut cluster);
    upgrade_coordinator(&mut cluster);
    cluster.until_connected(3);
    cluster.until("released storage nodes store the policy", |cluster| {
        let (_, policy) = cluster.get("/api/v1/programs/careful")?;
        serde_json::from_slice::<ProgramView>(&policy).ok()?.index
    });
    // A released client verifies a ledger on which policies are published.
    cluster.user.use_binary(Some(released()));
    count(&cluster);

    cluster.user.use_binary(None);
    let submit = [
        "job",
        "submit",
        "--program=wordcount",
        "--input=input.txt",
        "--policy=careful",
    ];
    for (name, older) in [("s1", "s1, s2, s3"), ("s2", "s2, s3"), ("s3", "s3")] {
        let said = cluster.run(&submit).ended(1).stderr;
        assert!(said.contains(&format!("upgrade {older}")), "{said}");
        nodes.stop(name);
        nodes.start_again(&cluster.user, name);
    }
    let job = cluster.count_words("lines:256KiB", &["--policy=careful"]);
    cluster.assert_wordcount(&job);
    let policy = cluster.job(&job).policy_program.expect("it has a policy");
    assert!(policy.starts_with("careful@"), "{policy}");
    let _ = cluster.run(&["ledger", "verify"]).ended(0);

    cluster.user.use_binary(Some(released()));
    assert!(cluster.job(&job).policy.starts_with("program:"));
    let programs = cluster.run(&["program", "list"]).ended(0).stdout;
    let programs = String::from_utf8(programs).unwrap();
    assert!(programs.contains("\"wordcount\""), "{programs}");
    assert!(!programs.contains("\"careful\""), "{programs}");
}
