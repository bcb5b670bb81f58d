//! An operator shuts out stolen keys and tokens, on the coordinator and on storage nodes.

use super::words;
use serde_json::Value;
use tests::cluster::Cluster;
use tests::command_line::Ran;

fn pending(revocation: &Value) -> Vec<&str> {
    let nodes = revocation["pending_nodes"].as_array().unwrap().iter();
    nodes.map(|node| node["name"].as_str().unwrap()).collect()
}

#[test]
fn a_stolen_key_is_refused_by_all_storage_nodes_and_one_that_is_away_is_named() {
    let (mut cluster, mut nodes) = Cluster::start_with_storage(3, &[]);
    cluster.add_volunteers(&["ann", "bob"]);
    cluster.text_file(1_000);
    let job = cluster.count_words("lines:1KiB", &[]);
    cluster.assert_wordcount(&job);
    let _ = cluster
        .run(&words("project create owls --title Owls --purpose Why"))
        .ended(0);
    let key = cluster.submitter().submitter_key().to_string();
    let urls = ["s1", "s2", "s3"].map(|name| nodes.url(name));
    let read_at = |cluster: &Cluster, url: &str| -> Ran {
        let results = ["job", "results", &job, "--recompute", "0", "--url", url];
        cluster.user.run(&results)
    };
    cluster.until("the third node has the result", |cluster| {
        (read_at(cluster, &urls[2]).code == 0).then_some(())
    });

    // An ordinary revocation leaves the owner its results.
    let _ = cluster
        .run_as_admin(&["key", "revoke", &key, "--cancel-jobs"])
        .ended(0);
    let _ = read_at(&cluster, &cluster.url()).ended(0);

    nodes.kill("s3");
    let revoke = ["key", "revoke", &key[..8], "--stolen"];
    let revoked = cluster.run_as_admin(&revoke).ended(6);
    assert_eq!(pending(&revoked.json()), ["s3"]);
    assert!(
        revoked.stderr.contains("may still serve the key: s3"),
        "{revoked:?}"
    );
    for url in [&cluster.url(), &urls[0], &urls[1]] {
        let refused = read_at(&cluster, url).ended(4).stderr;
        assert!(refused.contains("as stolen"), "{refused}");
    }
    for line in [
        &format!("job delete {job}"),
        "project delete owls",
        &format!("job share {job}"),
    ] {
        let _ = cluster.run(&words(line)).ended(4);
    }

    nodes.start_again(&cluster.user, "s3");
    cluster.until("the third node is told", |cluster| {
        (read_at(cluster, &urls[2]).code == 4).then_some(())
    });
    assert!(pending(&cluster.run_as_admin(&revoke).ended(0).json()).is_empty());
    let rescue = [
        "job", "results", &job, "--data", "admin", "--output", "rescued",
    ];
    let _ = cluster.run_as_admin(&rescue).ended(0);
    assert_eq!(
        cluster.user.read("rescued"),
        cluster.local("wordcount", "input.txt")
    );

    // A storage node remembers the key without the coordinator.
    cluster.kill_server();
    nodes.stop("s1");
    nodes.start_again(&cluster.user, "s1");
    let _ = read_at(&cluster, &urls[0]).ended(4);

    cluster.start_server();
    let _ = cluster
        .run_as_admin(&[&revoke[..], &["--undo"]].concat())
        .ended(0);
    for url in [&cluster.url(), &urls[2]] {
        let _ = read_at(&cluster, url).ended(0);
    }
}

#[test]
fn a_replaced_admin_token_ends_and_the_tokens_that_it_has_created_can_be_ended() {
    let mut cluster = Cluster::start(&[]);
    let file = cluster.coordinator.directory().join("admin.token");
    std::fs::copy(&file, cluster.user.home().join("leaked")).unwrap();
    let leaked = cluster.user.read_text("leaked")[..11].to_owned();
    let create = "token create --scope admin --name made --output made --token-file leaked";
    let made = cluster.run(&words(create)).ended(0).json();
    let list_with = |cluster: &Cluster, token| cluster.run(&["key", "list", "--token-file", token]);
    cluster.restart_server();
    let _ = list_with(&cluster, "leaked").ended(0);

    // The directory has moved too, so the name of the token no longer fits it.
    cluster.kill_server();
    std::fs::remove_file(&file).unwrap();
    let directory = cluster.coordinator.directory();
    let moved = cluster.user.home().join("moved");
    std::fs::rename(&directory, &moved).unwrap();
    let serve = [
        "serve",
        "--data",
        "moved",
        "--listen",
        &cluster.address().to_string(),
    ];
    let _server = cluster.user.start(&serve, "moved.log");
    cluster.until_ready();
    let _ = list_with(&cluster, "leaked").ended(4);
    let _ = list_with(&cluster, "made").ended(0);
    let advice = format!("token revoke {leaked} --recursive");
    assert!(cluster.user.read_text("moved.log").contains(&advice));

    let revoked = cluster
        .run(&words(&format!("{advice} --data moved")))
        .ended(0);
    assert_eq!(revoked.json()["created"][0]["id"], made["id"]);
    let _ = list_with(&cluster, "made").ended(4);
}
