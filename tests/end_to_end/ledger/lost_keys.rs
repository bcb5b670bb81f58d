//! A server whose key files are lost.

use super::new_keys::{doctor, make_new_job_verify};
use super::policy::{names, policy, status, until_in_force};
use super::recovery::delete_database;
use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use tests::cluster::{Cluster, metric};
use tests::command_line::words;
use tests::files::files_below;

/// What a start without a key file leads to.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Outcome {
    /// The server does not start, and names the file.
    Refused,
    /// The ledger goes on, and this check of `doctor` has this verdict and names the file.
    Reported(&'static str, &'static str),
    /// Nothing needs the file.
    Unused,
    /// The file is no key of the ledger, and the server makes a new one.
    Renewed,
}

/// The row of a key file, by its path in the data directory. docs/operations/keys.md has the same.
fn outcome(file: &str, were_replaced: bool) -> Outcome {
    let parts: Vec<&str> = file.split(['/', '-']).collect();
    match parts[..] {
        ["keys", "leader.key"] if were_replaced => Outcome::Reported("keys", "warning"),
        ["keys", "referee.key"] if were_replaced => Outcome::Unused,
        ["keys", "leader.key" | "checkpoint.key"] | ["keys", "leader", _] => Outcome::Refused,
        ["keys", "referee.key"] | ["keys", "referee", _] => Outcome::Reported("referee", "failed"),
        ["storage", _, "keys", "ack.key" | "cosign.key"] => Outcome::Reported("quorum", "warning"),
        ["keys", "ledger"] | ["admin.token" | "tls.key"] | ["volunteers", .., "node.key"] => {
            Outcome::Renewed
        }
        _ => panic!("what does the loss of {file} mean? Add a row here and to the guide"),
    }
}

/// All files of a data directory that are in a folder of keys, or are named or look like a secret.
fn key_files(data: &Path) -> BTreeMap<String, Vec<u8>> {
    let small = files_below(data).into_iter().filter_map(|path| {
        let name = path.strip_prefix(data).ok()?.to_str()?.to_owned();
        let is_small = fs::metadata(&path).ok()?.len() < 10_000;
        Some((name, fs::read(&path).ok().filter(|_| is_small)?))
    });
    let keys = small.filter(|(name, bytes)| {
        let text = String::from_utf8_lossy(bytes);
        let mut parts = name.split(['/', '.']);
        parts.any(|part| ["keys", "key", "token"].contains(&part))
            || text.contains("secret_seed")
            || text.contains("PRIVATE KEY")
    });
    keys.collect()
}

/// Publishing data needs a quorum of the storage nodes.
fn publish(cluster: &Cluster, text: &str) {
    cluster.user.file("rows", text);
    let _ = cluster
        .run(&words("source publish rows --input rows"))
        .ended(0);
}

/// Starts the stopped server without one key file, and then puts the file back.
fn start_without(cluster: &mut Cluster, file: &str, expected: Outcome) {
    let data = cluster.coordinator.directory();
    let mut before = key_files(&data);
    let kept = cluster.user.home().join("kept");
    fs::rename(data.join(file), &kept).expect("it can be moved");
    if expected == Outcome::Refused {
        cluster.spawn_server();
        assert!(!cluster.coordinator.until_ended().success(), "{file}");
        let log = cluster.log();
        assert!(log.contains(&format!("{file} is missing")), "{log}");
    } else {
        cluster.start_server();
        publish(cluster, file);
        let (code, faults) = doctor(cluster);
        if let Outcome::Reported(check, verdict) = expected {
            assert_eq!(code, i32::from(verdict == "failed"), "{file}: {faults:?}");
            let [fault] = &faults[..] else {
                panic!("{file}: {faults:?}");
            };
            assert!(fault.starts_with(&format!("{check} {verdict}")), "{fault}");
            assert!(fault.contains(&format!("{file} is missing")), "{fault}");
        } else {
            assert_eq!((code, faults), (0, Vec::new()), "{file}");
        }
        cluster.kill_server();
    }
    let mut after = key_files(&data);
    before.remove(file);
    let is_renewed = after.remove(file).is_some();
    assert_eq!(is_renewed, expected == Outcome::Renewed, "{file}");
    assert!(before == after, "without {file}, other keys have changed");
    if !is_renewed {
        fs::rename(kept, data.join(file)).expect("it can be moved back");
    }
}

#[test]
fn each_key_file_of_a_server_is_deleted_in_turn_and_no_key_of_the_ledger_is_made_anew() {
    let mut cluster = Cluster::start(&["--tls", "self-signed", "--volunteers", "1"]);
    let data = cluster.coordinator.directory();
    publish(&cluster, "first");
    cluster.until("its volunteer has a key", |_| {
        key_files(&data)
            .into_keys()
            .find(|file| file.ends_with("node.key"))
    });
    cluster.kill_server();
    for file in key_files(&data).into_keys() {
        start_without(&mut cluster, &file, outcome(&file, false));
    }

    cluster.start_server();
    let before = key_files(&data);
    policy(&cluster, &["replace-key", "leader", "referee"]);
    until_in_force(&cluster, 1);
    cluster.kill_server();
    let mut files = key_files(&data);
    files.retain(|file, _| {
        !before.contains_key(file) || outcome(file, true) != outcome(file, false)
    });
    assert_eq!(files.len(), 4, "{:?}", files.keys());
    for file in files.into_keys() {
        start_without(&mut cluster, &file, outcome(&file, true));
    }
}

fn folder_of(cluster: &Cluster, node: &str) -> PathBuf {
    cluster.coordinator.directory().join("storage").join(node)
}

fn keyless(cluster: &Cluster) -> Vec<String> {
    let nodes = status(cluster).nodes.into_iter();
    let away = nodes.filter(|node| node.blocks.is_none());
    away.map(|node| node.name).collect()
}

#[test]
fn embedded_storage_nodes_without_keys_are_replaced_on_the_same_machine() {
    let mut cluster = Cluster::start_with_volunteers(&["ann", "bob"], 200_000);
    let first = cluster.count_words("lines:128KiB", &[]);
    cluster.assert_wordcount(&first);
    let losses: [fn(&Path) -> std::io::Result<()>; 3] = [
        |folder| fs::remove_dir_all(folder),
        |folder| fs::remove_dir_all(folder.join("keys")),
        |folder| fs::write(folder.join("keys/cosign.key"), "damaged"),
    ];
    for ((number, version), lose) in (1..).zip([1, 3, 5]).zip(losses) {
        let name = format!("s{number}");
        cluster.kill_server();
        lose(&folder_of(&cluster, &name)).unwrap();
        cluster.start_server();
        assert_eq!(keyless(&cluster), [name.as_str()]);
        policy(&cluster, &["add", "embedded"]);
        if number == 2 {
            cluster.restart_server();
        }
        until_in_force(&cluster, version);
        policy(&cluster, &["remove", &name]);
        until_in_force(&cluster, version + 1);
    }
    assert_eq!(names(&status(&cluster)), ["s4", "s5", "s6"]);
    assert!(!folder_of(&cluster, "s1").exists());
    assert_eq!(doctor(&cluster), (0, Vec::new()));

    // Only the new nodes can give the ledger and the first job's outputs now.
    cluster.kill_server();
    delete_database(&cluster);
    cluster.set_serve_args(&["--recover-from", "embedded"]);
    cluster.start_server();
    cluster.assert_wordcount(&first);
    make_new_job_verify(&cluster);
}

#[test]
fn a_server_with_a_keyless_storage_node_is_backed_up_and_restored_but_needs_a_quorum() {
    let mut cluster = Cluster::start_with_volunteers(&["ann", "bob"], 20_000);
    cluster.kill_server();
    // The keys of another node are as good as none.
    let ack_key = |node| folder_of(&cluster, node).join("keys/ack.key");
    fs::copy(ack_key("s2"), ack_key("s1")).unwrap();
    cluster.start_server();
    make_new_job_verify(&cluster);
    cluster.until("the alert's metric counts it", |cluster| {
        let down = metric(cluster.address(), "manyhands_storage_nodes{state=\"down\"}");
        (down == Some(1.0)).then_some(())
    });

    cluster.kill_server();
    let run = |cluster: &Cluster, line| drop(cluster.user.run(&words(line)).ended(0));
    run(&cluster, "backup --data coordinator saved.tar");
    fs::remove_dir_all(cluster.coordinator.directory()).unwrap();
    run(&cluster, "restore --data coordinator saved.tar");
    cluster.start_server();
    assert_eq!(keyless(&cluster), ["s1"]);
    make_new_job_verify(&cluster);

    cluster.kill_server();
    fs::remove_dir_all(folder_of(&cluster, "s3")).unwrap();
    cluster.spawn_server();
    assert!(!cluster.coordinator.until_ended().success());
    let log = cluster.log();
    assert!(log.contains("needs 2 of its 3 storage nodes"), "{log}");
    assert!(!folder_of(&cluster, "s3").exists());
}

#[test]
fn a_server_that_has_lost_keys_and_database_founds_no_ledger_over_its_storage_nodes() {
    let mut cluster = Cluster::start(&[]);
    cluster.kill_server();
    delete_database(&cluster);
    let keys = cluster.coordinator.directory().join("keys");
    fs::remove_dir_all(&keys).unwrap();
    cluster.spawn_server();
    assert!(!cluster.coordinator.until_ended().success());
    assert!(cluster.log().contains("leader.key is missing"));
    assert!(!keys.exists());
}

#[test]
fn a_referee_without_its_key_raises_the_alert_and_bans_liars_again_with_a_new_one() {
    let mut cluster = Cluster::start(&[]);
    let alert = |cluster: &Cluster| metric(cluster.address(), "manyhands_referee_lacks_key");
    fs::remove_file(cluster.coordinator.directory().join("keys/referee.key")).unwrap();
    // It still has the key in memory.
    assert_eq!(alert(&cluster), Some(0.0));
    let (code, faults) = doctor(&cluster);
    assert!(
        code == 1 && faults[0].starts_with("keys failed"),
        "{faults:?}"
    );

    cluster.set_serve_args(&["--referee", "off"]);
    cluster.restart_server();
    assert_eq!((alert(&cluster), doctor(&cluster).0), (Some(0.0), 0));
    cluster.set_serve_args(&[]);
    cluster.restart_server();
    assert_eq!((alert(&cluster), doctor(&cluster).0), (Some(1.0), 1));

    policy(&cluster, &["replace-key", "referee"]);
    until_in_force(&cluster, 1);
    assert_eq!((alert(&cluster), doctor(&cluster).0), (Some(0.0), 0));
    cluster.volunteer("ann", &[]);
    cluster.volunteer("eve", &["--misbehave", "wrong-output"]);
    cluster.text_file(10_000);
    let job = cluster.count_words("lines:4KiB", &[]);
    cluster.until_banned(&["eve"]);
    cluster.add_volunteers(&["bob", "joe"]);
    cluster.assert_wordcount(&job);
    cluster.until("the referee's evidence is on the ledger", |cluster| {
        cluster.entries().find(|entry| entry.kind == "Evid")
    });
    let _ = cluster.run(&["ledger", "verify"]).ended(0);
}
