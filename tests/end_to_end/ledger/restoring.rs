//! Backups that are made while everything runs, and ledgers that continue from copies: clients
//! notice lost entries, and nothing is signed twice.

use crate::jobs::staged::hold_first_task;
use shared::api::jobs::JobState;
use shared::api::ledger::{BlocksPage, EvidenceList, RestoredList};
use shared::ids::Digest;
use std::collections::BTreeMap;
use std::os::unix::fs::PermissionsExt as _;
use tests::cluster::Cluster;
use tests::command_line::Ran;
use tests::postgres;
use tests::storage_nodes::StorageNodes;

pub(super) const BACKUP: [&str; 4] = ["backup", "copy.tar", "--data", "coordinator"];
const RESTORE: [&str; 4] = ["restore", "copy.tar", "--data", "coordinator"];

fn with_volunteers(cluster: &mut Cluster) {
    cluster.add_volunteers(&["ann", "bob"]);
    cluster.text_file(50_000);
}

/// The coordinator's machine is lost: its directory is put back from the copy.
pub(super) fn lose_and_restore(cluster: &mut Cluster) -> Ran {
    cluster.kill_server();
    let directory = cluster.coordinator.directory();
    std::fs::remove_dir_all(directory).expect("it can be deleted");
    cluster.user.run(&RESTORE).ended(0)
}

fn json_of<T: serde::de::DeserializeOwned>(cluster: &Cluster, path: &str) -> T {
    let (code, body) = cluster.get(path).expect("the coordinator answers");
    assert_eq!(code, 200, "{path}");
    serde_json::from_slice(&body).expect("it is JSON")
}

/// Headers that the leader has signed, by height and epoch, as the ledger shows them now.
fn signed(cluster: &Cluster) -> BTreeMap<(u64, u64), Digest> {
    let page: BlocksPage = json_of(cluster, "/api/v1/ledger/blocks?limit=200");
    let blocks = page.blocks.into_iter();
    blocks
        .map(|block| ((block.height, block.epoch), block.header_hash))
        .collect()
}

/// Checks that the leader has not signed two headers for the same height and epoch.
fn assert_signed_once(before: &BTreeMap<(u64, u64), Digest>, now: &BTreeMap<(u64, u64), Digest>) {
    for (place, header) in now {
        assert!(
            before.get(place).is_none_or(|other| other == header),
            "{place:?}"
        );
    }
}

fn results_are_right(cluster: &Cluster, jobs: &[&String]) {
    let expected = cluster.local("wordcount", "input.txt");
    for job in jobs {
        assert_eq!(cluster.result(job), expected, "{job}");
    }
}

/// Runs a job with the user's key, from a new data directory that has not seen the ledger.
fn run_as_newcomer(cluster: &Cluster, split: &str) -> String {
    let (data, key) = (
        tests::temp_dir::temp_dir(),
        cluster.user.data().join("submitter.key"),
    );
    let [data, key] = [data.path(), &key].map(|path| path.to_str().expect("our own path"));
    cluster.count_words(
        split,
        &[
            "--data", data, "--key", key, "--wait", "--output", "new.txt",
        ],
    )
}

/// The value of `--accept-restored` that the error message names.
pub(super) fn offered(refused: &Ran) -> String {
    let (_, after) = refused
        .stderr
        .split_once("--accept-restored ")
        .expect("the refusal names the way out");
    let name: String = after.chars().take_while(char::is_ascii_hexdigit).collect();
    assert!(!name.is_empty(), "{refused:?}");
    name
}

#[test]
fn a_backup_made_while_a_job_runs_goes_on_elsewhere_with_all_results() {
    let mut cluster = Cluster::start(&[]);
    with_volunteers(&mut cluster);
    let ended = cluster.count_words("lines:24KiB", &["--title", "the first"]);
    let first = cluster.result(&ended);
    cluster.kill_volunteer("bob");
    // The job cannot end. It has many tasks so that the databases are written during the backup.
    let running = cluster.count_words("lines:1KiB", &[]);
    hold_first_task(&mut cluster, "sue", &running);
    cluster.until("some of it is stored", |cluster| {
        (cluster.job(&running).tasks.stored > 3).then_some(())
    });
    let made = cluster.user.run(&BACKUP).ended(0);
    let job = cluster.job(&running);
    assert_eq!(
        job.state,
        JobState::Running,
        "the backup must be made while it runs"
    );
    assert!(made.text().contains("Databases: 4"), "{made:?}");
    let backup = cluster.user.home().join("copy.tar");
    let found = std::fs::metadata(&backup).expect("it is there");
    assert_eq!(found.permissions().mode() & 0o777, 0o600);
    // An existing copy is never replaced, and no other file is left beside it.
    let refused = cluster.user.run(&BACKUP).ended(5);
    assert!(refused.stderr.contains("already exists"), "{refused:?}");
    let again = std::fs::metadata(&backup).expect("it is there");
    assert_eq!(again.len(), found.len());
    let mut left = std::fs::read_dir(cluster.user.home()).expect("a home");
    let is_temporary = |entry: std::io::Result<std::fs::DirEntry>| {
        let name = entry.expect("an entry").file_name();
        name.to_string_lossy().ends_with(".tmp")
    };
    assert!(!left.any(is_temporary));

    let before = signed(&cluster);
    let restored = lose_and_restore(&mut cluster);
    assert!(
        restored.text().contains("--declare-restored"),
        "{restored:?}"
    );
    cluster.start_server();
    assert!(
        cluster.log().contains("come from a copy"),
        "{}",
        cluster.log()
    );
    cluster.kill_volunteer("sue");
    cluster.volunteer("bob", &[]);
    results_are_right(&cluster, &[&running]);
    assert_eq!(cluster.result(&ended), first);
    assert_eq!(cluster.job(&ended).title, "the first");
    let _ = cluster.run_as_admin(&["token", "list"]).ended(0);
    assert_signed_once(&before, &signed(&cluster));
    // From the second start on, it is an ordinary data directory.
    cluster.restart_server();
    assert!(
        !cluster.log().contains("come from a copy"),
        "{}",
        cluster.log()
    );
}

#[test]
fn what_an_older_copy_has_lost_is_refused_until_it_is_declared_and_accepted_once() {
    let mut cluster = Cluster::start(&[]);
    with_volunteers(&mut cluster);
    let first = cluster.count_words("lines:24KiB", &[]);
    results_are_right(&cluster, &[&first]);
    let _ = cluster.user.run(&BACKUP).ended(0);
    let lost = cluster.count_words("lines:24KiB", &[]);
    results_are_right(&cluster, &[&lost]);
    let verify = ["ledger", "verify"];
    let seen = cluster.run(&verify).ended(0).json();
    let histories = signed(&cluster);

    let _ = lose_and_restore(&mut cluster);
    cluster.start_server();
    let refused = cluster.run(&verify).ended(7);
    assert!(refused.stderr.contains("rule rollback"), "{refused:?}");
    assert!(!refused.stderr.contains("--accept-restored"), "{refused:?}");
    // The ledger grows past the size that the client has seen. That is a fork.
    let next = run_as_newcomer(&cluster, "lines:8KiB");
    assert_signed_once(&histories, &signed(&cluster));
    let refused = cluster.run(&["job", "results", &next]).ended(7);
    assert!(!refused.stderr.contains("--accept-restored"), "{refused:?}");

    cluster.kill_server();
    cluster.set_serve_args(&["--declare-restored", "the disk failed"]);
    cluster.start_server();
    let refused = cluster.run(&verify).ended(7);
    assert!(refused.stderr.contains("the disk failed"), "{refused:?}");
    let name = offered(&refused);
    let _ = cluster
        .run(&["ledger", "verify", "--accept-restored", "0123"])
        .ended(7);
    let accepted = cluster.run(&["ledger", "verify", "--accept-restored", &name]);
    let accepted = accepted.ended(0).json();
    assert_ne!(accepted["root"], seen["root"]);
    let _ = cluster.run(&verify).ended(0);
    results_are_right(&cluster, &[&first, &next]);
    let evidence: EvidenceList = json_of(&cluster, "/api/v1/ledger/evidence");
    assert!(evidence.evidence.is_empty(), "{evidence:?}");
    // The flag may stay: the loss is not declared twice.
    cluster.restart_server();
    let notices: RestoredList = json_of(&cluster, "/api/v1/ledger/restored");
    assert_eq!(notices.notices.len(), 1);
    let _ = cluster.run(&verify).ended(0);

    // The same copy again: the notice that was accepted before does not cover this loss.
    let histories: BTreeMap<_, _> = histories.into_iter().chain(signed(&cluster)).collect();
    cluster.set_serve_args(&[]);
    let _ = lose_and_restore(&mut cluster);
    cluster.start_server();
    run_as_newcomer(&cluster, "lines:24KiB");
    assert_signed_once(&histories, &signed(&cluster));
    let accepted_before = ["ledger", "verify", "--accept-restored", &name];
    for args in [&verify[..], &accepted_before[..]] {
        let refused = cluster.run(args).ended(7);
        assert!(!refused.stderr.contains("the disk failed"), "{refused:?}");
    }
}

#[test]
fn a_copied_directory_is_noticed_by_server_and_submitter_and_signs_nothing_twice() {
    let mut cluster = Cluster::start(&[]);
    with_volunteers(&mut cluster);
    let first = cluster.count_words("lines:24KiB", &[]);
    results_are_right(&cluster, &[&first]);
    cluster.kill_server();
    let directory = cluster.coordinator.directory();
    let copy = cluster.user.home().join("copied");
    let copy_all = |from: &std::path::Path, to: &std::path::Path| {
        let copied = std::process::Command::new("cp")
            .arg("-a")
            .args([from, to])
            .status();
        assert!(copied.expect("there is a program cp").success());
    };
    copy_all(&directory, &copy);
    cluster.start_server();
    assert!(
        !cluster.log().contains("come from a copy"),
        "{}",
        cluster.log()
    );
    let lost = cluster.count_words("lines:24KiB", &[]);
    results_are_right(&cluster, &[&lost]);
    let before = signed(&cluster);
    cluster.kill_server();
    std::fs::remove_dir_all(&directory).expect("it can be deleted");
    copy_all(&copy, &directory);
    cluster.start_server();
    assert!(
        cluster.log().contains("come from a copy"),
        "{}",
        cluster.log()
    );
    // This client has only fetched results, and has never run `ledger verify`.
    let next = run_as_newcomer(&cluster, "lines:4KiB");
    let results = ["job", "results", &next, "--wait", "--output", "next.txt"];
    let refused = cluster.run(&results).ended(7);
    assert!(refused.stderr.contains("rule fork"), "{refused:?}");
    assert_signed_once(&before, &signed(&cluster));
    cluster.kill_server();
    cluster.set_serve_args(&["--declare-restored", "the disk failed"]);
    cluster.start_server();
    let name = offered(&cluster.run(&results).ended(7));
    let accepting = [&results[..], &["--accept-restored", &name]].concat();
    let _ = cluster.run(&accepting).ended(0);
    results_are_right(&cluster, &[&next]);
}

#[test]
fn with_storage_nodes_elsewhere_an_older_copy_loses_nothing() {
    let (mut cluster, nodes) = Cluster::start_with_storage(3, &[]);
    with_volunteers(&mut cluster);
    let first = cluster.count_words("lines:24KiB", &[]);
    results_are_right(&cluster, &[&first]);
    let made = cluster.user.run(&BACKUP).ended(0);
    assert!(made.text().contains("Databases: 1"), "{made:?}");
    let later = cluster.count_words("lines:24KiB", &[]);
    results_are_right(&cluster, &[&later]);
    let _ = cluster.run(&["ledger", "verify"]).ended(0);
    let restored = lose_and_restore(&mut cluster);
    let advice = format!("--recover-from {}", nodes.url("s1"));
    assert!(restored.text().contains(&advice), "{restored:?}");
    cluster.set_serve_args(&[]);
    let args = ["serve", "--data", "coordinator", "--listen", "127.0.0.1:0"];
    let refused = cluster.user.run(&args).ended(1);
    assert!(refused.stderr.contains("--recover-from"), "{refused:?}");
    cluster.set_serve_args(&["--recover-from", &nodes.url("s1")]);
    cluster.start_server();
    results_are_right(&cluster, &[&first, &later]);
    let _ = cluster.run(&["ledger", "verify"]).ended(0);
}

/// Saves a storage node or restores it from its copy.
fn restore_node(cluster: &Cluster, nodes: &mut StorageNodes, name: &str) {
    nodes.kill(name);
    std::fs::remove_dir_all(nodes.directory(name)).expect("it can be deleted");
    let copy = format!("{name}.tar");
    let restored = cluster.user.run(&["restore", &copy, "--data", name]);
    let restored = restored.ended(0);
    assert!(restored.text().contains("storage node"), "{restored:?}");
}

#[test]
fn a_storage_node_from_an_older_copy_counts_only_once_the_others_have_answered_it() {
    let (mut cluster, mut nodes) = Cluster::start_with_storage(3, &[]);
    with_volunteers(&mut cluster);
    let first = cluster.count_words("lines:24KiB", &[]);
    results_are_right(&cluster, &[&first]);
    let _ = cluster
        .user
        .run(&["backup", "s1.tar", "--data", "s1"])
        .ended(0);
    let later = cluster.count_words("lines:24KiB", &[]);
    results_are_right(&cluster, &[&later]);
    nodes.kill("s2");
    restore_node(&cluster, &mut nodes, "s1");
    nodes.start_again(&cluster.user, "s1");
    let waiting = cluster.count_words("lines:24KiB", &[]);
    // One of the two others is not enough.
    let refused = "too few storage nodes answer to recover";
    cluster.until("it asks the others", |cluster| {
        let log = std::fs::read_to_string(cluster.user.home().join("s1.log"));
        log.is_ok_and(|log| log.contains(refused)).then_some(())
    });
    assert_ne!(cluster.job(&waiting).state, JobState::Complete);
    nodes.start_again(&cluster.user, "s2");
    results_are_right(&cluster, &[&waiting, &later]);
    cluster.until("it takes part", |cluster| {
        let status = cluster
            .run_as_admin(&["ledger", "policy", "status"])
            .ended(0)
            .json();
        let nodes = status["nodes"].as_array()?.clone();
        let is_back =
            |node: &serde_json::Value| node["wiped"] == false && node["blocks"] == status["blocks"];
        nodes.iter().all(is_back).then_some(())
    });
}

#[test]
fn when_all_storage_nodes_come_from_copies_the_operators_declare_it() {
    let (mut cluster, mut nodes) = Cluster::start_with_storage(3, &[]);
    with_volunteers(&mut cluster);
    let first = cluster.count_words("lines:24KiB", &[]);
    results_are_right(&cluster, &[&first]);
    let _ = cluster.user.run(&BACKUP).ended(0);
    let between = cluster.count_words("lines:24KiB", &[]);
    results_are_right(&cluster, &[&between]);
    for name in ["s1", "s2", "s3"] {
        let copy = format!("{name}.tar");
        let _ = cluster
            .user
            .run(&["backup", &copy, "--data", name])
            .ended(0);
    }
    let lost = cluster.count_words("lines:24KiB", &[]);
    results_are_right(&cluster, &[&lost]);
    let verify = ["ledger", "verify"];
    let _ = cluster.run(&verify).ended(0);
    let before = signed(&cluster);

    let mut name = String::new();
    for round in 0..2 {
        let _ = lose_and_restore(&mut cluster);
        // All are deleted before the first is restored, because it would recover from the others.
        for node in ["s1", "s2", "s3"] {
            restore_node(&cluster, &mut nodes, node);
        }
        for node in ["s1", "s2", "s3"] {
            nodes.start_with(&cluster.user, node, &["--declare-restored"]);
        }
        let url = nodes.url("s1");
        let reason = format!("fire number {round}");
        cluster.set_serve_args(&["--recover-from", &url, "--declare-restored", &reason]);
        cluster.start_server();
        let refused = cluster.run(&verify).ended(7);
        assert!(refused.stderr.contains(&reason), "{refused:?}");
        assert_ne!(offered(&refused), name, "each loss is accepted by itself");
        name = offered(&refused);
        let _ = cluster
            .run(&[&verify[..], &["--accept-restored", &name]].concat())
            .ended(0);
        let next = cluster.count_words("lines:24KiB", &[]);
        results_are_right(&cluster, &[&first, &between, &next]);
        let _ = cluster.run(&verify).ended(0);
        assert_signed_once(&before, &signed(&cluster));
    }
}

#[test]
fn with_postgresql_the_backup_has_the_keys_and_the_storage_nodes() {
    let database = postgres::new_database();
    let mut cluster = Cluster::start(&["--database", &database]);
    with_volunteers(&mut cluster);
    let job = cluster.count_words("lines:24KiB", &[]);
    results_are_right(&cluster, &[&job]);
    let made = cluster.user.run(&BACKUP).ended(0);
    assert!(made.stderr.contains("pg_dump"), "{made:?}");
    assert!(made.text().contains("Databases: 3"), "{made:?}");
    let restored = lose_and_restore(&mut cluster);
    assert!(
        restored.text().contains("--recover-from embedded"),
        "{restored:?}"
    );
    // The database is new, as if the dump were lost too.
    let database = postgres::new_database();
    cluster.set_serve_args(&["--database", &database, "--recover-from", "embedded"]);
    cluster.start_server();
    results_are_right(&cluster, &[&job]);
}

#[test]
fn restore_and_the_first_start_list_the_access_that_is_valid_again() {
    let database = postgres::new_database();
    for args in [&[][..], &["--database", &database]] {
        let mut cluster = Cluster::start(args);
        cluster.add_volunteers(&["ann", "bob"]);
        cluster.text_file(100);
        let job = cluster.count_words("lines:1KiB", &["--title", "Tides", "--show", "result"]);
        let create = ["project", "create", "owls", "--title=Owls", "--purpose=Why"];
        let _ = cluster.run(&create).ended(0);
        let link = cluster.run(&["job", "share", &job]).ended(0).json();
        let admin = |args: &[&str]| cluster.run_as_admin(args).ended(0).json();
        let key = cluster.submitter().submitter_key().to_string();
        admin(&["key", "approve", &key]);
        admin(&["node", "pool", "add", &key, "lab3"]);
        let [ann, bob] =
            ["ann", "bob"].map(|name| cluster.node(name).unwrap().node_key.to_string());
        for (action, node) in [("trust", &ann), ("trust", &bob), ("untrust", &bob)] {
            admin(&["node", action, node]);
        }
        let [before, after] = ["before", "after"].map(|name| {
            let token = admin(&[
                "token",
                "create",
                "--scope",
                "jobs:read",
                "--name",
                name,
                "--output",
                name,
            ]);
            token["id"].as_str().unwrap().to_owned()
        });
        admin(&["token", "revoke", &before]);
        let _ = cluster.user.run(&BACKUP).ended(0);
        let restored = lose_and_restore(&mut cluster);
        assert!(restored.text().contains("is valid again"), "{restored:?}");
        cluster.spawn_server();
        let mut lists = vec![cluster.until("the log has the list", |cluster| {
            Some(cluster.log())
                .filter(|log| log.contains("Tides") && log.contains("project of key"))
        })];
        lists.extend(args.is_empty().then(|| restored.text().to_owned()));
        for list in lists {
            for (kind, id) in [
                ("token", &after),
                ("approved key", &key),
                ("trusted volunteer", &ann),
                ("member of group", &key),
                ("link to job", &job),
                ("public job", &job),
                ("project of key", &key),
            ] {
                let is_listed = list
                    .lines()
                    .any(|line| line.contains(kind) && line.contains(id));
                assert!(is_listed, "{kind}: {list}");
            }
            assert_eq!(list.matches("trusted volunteer").count(), 1, "{list}");
            assert!(!list.contains(&before), "{list}");
            assert!(!list.contains(link["link"].as_str().unwrap()), "{list}");
        }
    }
}
