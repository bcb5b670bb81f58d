//! Changes of the storage nodes, approved by their operators.

use super::restoring::BACKUP;
use shared::api::storage::{ProposalView, StorageView};
use sqlx::sqlite::SqliteConnectOptions;
use sqlx::{ConnectOptions as _, Connection as _};
use tests::cluster::Cluster;
use tests::command_line::CommandLine;
use tests::storage_nodes::StorageNodes;

fn volunteers(cluster: &mut Cluster) {
    cluster.add_volunteers(&["ann", "bob", "eve"]);
    cluster.text_file(50_000);
}

fn is_right(cluster: &Cluster) {
    let job = cluster.count_words("lines:24KiB", &[]);
    cluster.assert_wordcount(&job);
}

/// Runs `ledger policy …` as the admin.
pub(super) fn policy(cluster: &Cluster, args: &[&str]) -> StorageView {
    let ran = cluster.run_as_admin(&[&["ledger", "policy"], args].concat());
    serde_json::from_slice(&ran.ended(0).stdout).expect("the storage nodes")
}

pub(super) fn status(cluster: &Cluster) -> StorageView {
    policy(cluster, &["status"])
}

pub(super) fn names(view: &StorageView) -> Vec<&str> {
    view.nodes.iter().map(|node| node.name.as_str()).collect()
}

pub(super) fn until_in_force(cluster: &Cluster, version: u32) -> StorageView {
    cluster.until("the policy is in force", |cluster| {
        // The coordinator is busy while it stores a policy with new keys.
        let ran = cluster.run_as_admin(&["ledger", "policy", "status"]);
        let ran = (ran.code != 6).then(|| ran.ended(0))?;
        let view: StorageView = serde_json::from_slice(&ran.stdout).expect("the storage nodes");
        (view.policy.version == version).then_some(view)
    })
}

pub(super) fn proposal(view: &StorageView) -> &ProposalView {
    view.proposal.as_ref().expect("a proposal")
}

pub(super) fn hash_of_proposal(view: &StorageView) -> String {
    proposal(view).policy.sha256.to_string()
}

pub(super) fn verifies(cluster: &Cluster) {
    let url = cluster.url();
    let verify = ["ledger", "verify", "--url", &url];
    let _ = cluster.user.run(&verify).ended(0);
}

#[test]
fn storage_nodes_are_added_and_removed_by_policies_that_their_operators_approve() {
    let (mut cluster, mut nodes) = Cluster::start_with_storage(3, &[]);
    volunteers(&mut cluster);
    is_right(&cluster);
    verifies(&cluster);

    nodes.add(&cluster.user, "s4");
    let add = ["ledger", "policy", "add", &nodes.url("s4")];
    let view = cluster.run_as_admin(&add).ended(0).stdout;
    let view = serde_json::from_slice(&view).expect("the storage nodes");
    let hash = hash_of_proposal(&view);
    let again = cluster.run_as_admin(&add).ended(5);
    assert!(again.stderr.contains("another change"), "{}", again.stderr);
    nodes.approve(&cluster.user, "s4", &hash);
    nodes.approve(&cluster.user, "s1", &hash);
    // One of three storage nodes is no quorum, and the new one has not approved Policy 0.
    is_right(&cluster);
    let view = status(&cluster);
    assert!(!proposal(&view).is_approved);
    let approved = proposal(&view).approvals.iter().map(|one| one.approved);
    assert_eq!(approved.collect::<Vec<_>>(), [true, false, false, false]);
    nodes.approve(&cluster.user, "s3", &hash);
    let zero = view.policy_zero_sha256.to_string();
    nodes.approve(&cluster.user, "s4", &zero);
    let view = until_in_force(&cluster, 1);
    assert_eq!(names(&view), ["s1", "s2", "s3", "s4"]);
    assert_eq!(view.policy.threshold, 3);
    is_right(&cluster);

    // The quorum is three of four now, so that with s1 away the new one counts.
    nodes.kill("s1");
    is_right(&cluster);
    nodes.start_again(&cluster.user, "s1");
    cluster.restart_server();
    is_right(&cluster);

    let hash = hash_of_proposal(&policy(&cluster, &["remove", "s2"]));
    for name in ["s1", "s3", "s4"] {
        nodes.approve(&cluster.user, name, &hash);
    }
    let view = until_in_force(&cluster, 2);
    assert_eq!(names(&view), ["s1", "s3", "s4"]);
    nodes.kill("s2");
    nodes.kill("s1");
    is_right(&cluster);
    verifies(&cluster);
}

#[test]
fn the_status_of_a_new_ledger_says_how_its_first_policy_is_approved() {
    let user = CommandLine::default();
    let nodes = StorageNodes::start(&user, 3);
    let args = nodes.serve_args();
    let args: Vec<&str> = args.iter().map(String::as_str).collect();
    let cluster = Cluster::start_in(user, &args);
    let url = cluster.url();
    let status_text = || {
        let status = ["ledger", "policy", "status", "--url", &url];
        let token = ["--token-file", "coordinator/admin.token"];
        let ran = cluster.user.run(&[&status[..], &token].concat());
        ran.ended(0).text().to_owned()
    };
    let text = status_text();
    let (_, hash) = text.split_once("--accept-policy ").expect("the command");
    for (name, missing) in [("s1", 3), ("s2", 2)] {
        let shown = cluster.until("it names those that have not approved", |_| {
            Some(status_text()).filter(|text| text.matches("has not approved").count() == missing)
        });
        assert!(!shown.contains("up to date"), "{shown}");
        nodes.approve(&cluster.user, name, hash.trim());
    }
    cluster.until("the ledger begins", |cluster| {
        (status(cluster).blocks > 0).then_some(())
    });
    assert!(!status_text().contains("--accept-policy"));
}

/// Deletes the outputs of all jobs everywhere, as happens some days after the jobs' end.
fn give_up_outputs(cluster: &mut Cluster) {
    // A result needs only two of them.
    cluster.until("all storage nodes have the outputs", |cluster| {
        let view = status(cluster);
        let mut nodes = view.nodes.iter();
        nodes
            .all(|node| node.blocks >= Some(view.blocks))
            .then_some(())
    });
    cluster.kill_server();
    let data = cluster.user.home().join("coordinator");
    let nodes = ["s1", "s2", "s3"].map(|name| data.join("storage").join(name));
    // Of all blobs the outputs come last, after the leaf lists of their jobs.
    let of_node = "DELETE FROM blobs WHERE num > \
        (SELECT MAX(b.num) FROM blobs b JOIN leaf_lists l ON l.sha256 = b.sha256)";
    let of_coordinator = "UPDATE decisions SET output = NULL WHERE output IS NOT NULL";
    let mut changes = vec![(data.join("manyhands.sqlite"), of_coordinator)];
    changes.extend(nodes.map(|node| (node.join("storage.sqlite"), of_node)));
    let runtime = tokio::runtime::Runtime::new().expect("a runtime starts");
    runtime.block_on(async {
        for (file, sql) in changes {
            let options = SqliteConnectOptions::new().filename(&file);
            let mut database = options.connect().await.expect("the database opens");
            let done = sqlx::query(sql).execute(&mut database).await;
            let deleted = done.expect("it is changed").rows_affected();
            assert!(deleted > 0, "{} has outputs", file.display());
            database.close().await.expect("it closes");
        }
    });
    cluster.start_server();
}

#[test]
fn the_ledger_moves_from_embedded_storage_nodes_to_others_step_by_step() {
    let mut cluster = Cluster::start(&[]);
    volunteers(&mut cluster);
    is_right(&cluster);
    give_up_outputs(&mut cluster);
    let mut nodes = StorageNodes::start(&cluster.user, 0);
    let zero = status(&cluster).policy_zero_sha256.to_string();
    let mut version = 0;
    let mut new = Vec::new();
    for (name, old) in [("t1", "s1"), ("t2", "s2"), ("t3", "s3")] {
        nodes.add(&cluster.user, name);
        nodes.approve(&cluster.user, name, &zero);
        new.push(name);
        for change in [["add", &nodes.url(name)], ["remove", old]] {
            let hash = hash_of_proposal(&policy(&cluster, &change));
            for name in &new {
                nodes.approve(&cluster.user, name, &hash);
            }
            version += 1;
            until_in_force(&cluster, version);
            is_right(&cluster);
        }
    }
    assert_eq!(names(&status(&cluster)), ["t1", "t2", "t3"]);
    is_right(&cluster);
    verifies(&cluster);

    // The backup has the removed nodes too, whose policies are out of date.
    let _ = cluster.user.run(&BACKUP).ended(0);
    let restore = ["restore", "copy.tar", "--data", "copy"];
    let restored = cluster.user.run(&restore).ended(0);
    let advice = format!("--recover-from {}", nodes.url("t1"));
    assert!(restored.text().contains(&advice), "{restored:?}");

    std::fs::remove_dir_all(cluster.user.home().join("coordinator/storage"))
        .expect("the embedded storage nodes are needed no more");
    cluster.restart_server();
    is_right(&cluster);
    verifies(&cluster);
}

#[test]
fn a_change_that_cannot_be_is_refused_with_the_reason_and_a_proposal_can_be_withdrawn() {
    let cluster = Cluster::start(&[]);
    let refused = |args: &[&str], code: i32, words: &str| {
        let ran = cluster.run_as_admin(&[&["ledger", "policy"], args].concat());
        let ran = ran.ended(code);
        assert!(ran.stderr.contains(words), "{}", ran.stderr);
    };
    refused(&["remove", "s9"], 1, "no storage node s9");
    refused(&["add", "http://127.0.0.1:9"], 1, "cannot reach");
    refused(&["add", "nowhere"], 1, "nowhere");
    refused(&["withdraw"], 3, "no change");
    let mut nodes = StorageNodes::start(&cluster.user, 0);
    nodes.add(&cluster.user, "s1");
    // Its name is taken.
    refused(&["add", &nodes.url("s1")], 1, "s1");
    nodes.add(&cluster.user, "s4");
    policy(&cluster, &["add", &nodes.url("s4")]);
    let _ = cluster
        .run_as_admin(&["ledger", "policy", "withdraw"])
        .ended(0);
    assert_eq!(status(&cluster).proposal, None);
    let stranger = cluster.run(&["ledger", "policy", "status"]);
    assert_eq!(stranger.code, 4, "{}", stranger.stderr);
}
