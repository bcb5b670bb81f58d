//! What `key revoke --cancel-jobs` and `key delete` do to private sums.

use super::{Party, SCORES, assert_fails, create, sum, values, with_helper};
use crate::operations::deleted;
use tests::cluster::Cluster;
use tests::files::files_with_bytes;

fn key_of(cluster: &Cluster, flags: &[&str]) -> String {
    let shown = cluster.user.run(&[&["key", "show"], flags].concat());
    shown.ended(0).text().trim().to_owned()
}

fn all_contribute(parties: &[Party; 3]) {
    for party in parties {
        party.contributes("score\n1\n");
    }
}

#[test]
fn a_deleted_owner_leaves_no_contributor_on_any_server() {
    let (cluster, mut nodes) = with_helper(&[]);
    let parties = create(&cluster, "scores", SCORES);
    let _ = sum(&cluster, "ask scores --sum score").ended(0);
    all_contribute(&parties);
    let total = sum(&cluster, "total scores --wait").ended(0).json();
    let _ = sum(&cluster, "ask scores --count").ended(0);
    parties[0].contributes("score\n1\n");

    let as_other = |words: &str| sum(&cluster, &format!("{words} --key other.key")).ended(0);
    let _ = as_other("create others --rules rules.toml");
    let links = as_other("invite others --count 3").json();
    let other = Party::new(&cluster, "others", links[0]["link"].as_str());
    let _ = as_other("ask others --count");

    let servers = [cluster.coordinator.directory(), nodes.directory("s1")];
    let contributor = parties[0].invited_key();
    let who_has_it = || {
        let servers = servers.each_ref();
        servers.map(|folder| !files_with_bytes(folder, &contributor.0).is_empty())
    };
    assert_eq!(who_has_it(), [true, true]);
    nodes.kill("s1");
    let delete = ["key", "delete", &key_of(&cluster, &[]), "--yes"];
    let _ = cluster.run(&delete).ended(6);
    cluster.until("only the helper has it", |_| {
        (who_has_it() == [false, true]).then_some(())
    });
    nodes.start_with(&cluster.user, "s1", &["--aggregator"]);
    deleted(&cluster, || cluster.run(&delete));
    assert_eq!(who_has_it(), [false, false]);

    assert_fails(sum(&cluster, "total scores"), 1, "deleted on request");
    let id = total["question"]["id"].as_str().unwrap();
    let earlier = sum(&cluster, &format!("total scores --question {id}"));
    assert_fails(earlier, 3, "no longer has the shares");
    other.contributes("score\n1\n");
    let _ = cluster.run(&["ledger", "verify"]).ended(0);
}

#[test]
fn a_collector_loses_only_its_own_questions_on_postgresql() {
    let (cluster, _nodes) = with_helper(&["--database", &tests::postgres::new_database()]);
    let collector = key_of(&cluster, &["--key", "collector.key"]);
    let as_collector = |words: &str| sum(&cluster, &format!("{words} --key collector.key"));
    let rules = format!("{SCORES}collectors = ['{collector}']\n");
    let parties = create(&cluster, "scores", &rules);
    let _ = as_collector("ask scores --count").ended(0);
    all_contribute(&parties);
    let total = as_collector("total scores --wait").ended(0).json();
    let id = total["question"]["id"].as_str().unwrap();
    let first_total = || as_collector(&format!("total scores --question {id}"));

    let _ = sum(&cluster, "ask scores --count").ended(0);
    let _ = as_collector("ask scores --sum score").ended(0);
    let revoke = ["key", "revoke", &collector[..8], "--cancel-jobs"];
    let revoked = cluster.run_as_admin(&revoke).ended(0).json();
    assert_eq!(revoked["cancelled"]["questions"], 1);
    assert_fails(as_collector("total scores"), 1, "an admin has stopped it");
    parties[0].contributes("score\n1\n");

    let delete = |key: &str| {
        let words = ["key", "delete", key, "--yes"];
        deleted(&cluster, || cluster.run_as_admin(&words));
    };
    delete(&key_of(&cluster, &[]));
    assert_eq!(values(&first_total().ended(0).json()), ["3"]);
    delete(&collector);
    assert_fails(first_total(), 3, "no longer has the shares");
}
