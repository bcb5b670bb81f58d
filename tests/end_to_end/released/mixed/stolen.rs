//! Stolen keys, while some servers or clients are released ones.

use super::{join, released, released_user, upgrade_coordinator};
use tests::cluster::Cluster;

#[test]
#[ignore = "needs the released binary: cargo xtask compat"]
fn released_storage_nodes_are_named_as_serving_a_stolen_key_until_they_are_upgraded() {
    let (mut cluster, mut nodes) = Cluster::start_in_with_storage(released_user(), 3, &[]);
    join(&mut cluster);
    let job = cluster.count_words("lines:256KiB", &[]);
    cluster.assert_wordcount(&job);
    let key = cluster.submitter().submitter_key().to_string();
    let revoke = ["key", "revoke", &key, "--stolen"];

    upgrade_coordinator(&mut cluster);
    for (name, older) in [("s1", "s1, s2, s3"), ("s2", "s2, s3"), ("s3", "s3")] {
        let revoked = cluster.run_as_admin(&revoke).ended(6);
        assert!(
            revoked.stderr.contains(&format!("the key: {older}.")),
            "{revoked:?}"
        );
        assert!(revoked.text().contains("must be upgraded"), "{revoked:?}");
        nodes.stop(name);
        nodes.start_again(&cluster.user, name);
    }
    let _ = cluster.run_as_admin(&revoke).ended(0);
    cluster.user.use_binary(Some(released()));
    for url in [cluster.url(), nodes.url("s3")] {
        let refused = cluster.user.run(&["job", "results", &job, "--url", &url]);
        assert!(refused.ended(4).stderr.contains("as stolen"));
    }
}
