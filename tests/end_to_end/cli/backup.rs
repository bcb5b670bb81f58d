//! `backup` and `restore` with unusable files and directories: the message names the cause, and
//! nothing changes.

use std::fs;
use std::path::Path;
use tests::cluster::Cluster;
use tests::command_line::CommandLine;

/// Names in a folder.
fn names(folder: &Path) -> Vec<String> {
    let entries = fs::read_dir(folder).expect("a folder");
    let names = entries.map(|entry| entry.expect("an entry").file_name());
    let mut names: Vec<String> = names
        .map(|name| name.to_string_lossy().into_owned())
        .collect();
    names.sort();
    names
}

#[test]
fn a_backup_needs_a_data_directory_and_a_new_file() {
    let user = CommandLine::default();
    let missing = user
        .run(&["backup", "copy.tar", "--data", "nowhere"])
        .ended(3);
    assert!(missing.stderr.contains("--data"), "{missing:?}");
    fs::create_dir(user.home().join("empty")).expect("a folder");
    let empty = user
        .run(&["backup", "copy.tar", "--data", "empty"])
        .ended(1);
    let words = "neither a coordinator nor a storage node";
    assert!(empty.stderr.contains(words), "{empty:?}");
    assert_eq!(names(user.home()), ["empty"]);
}

#[test]
fn a_damaged_backup_and_a_directory_in_use_are_refused_and_nothing_is_left() {
    let mut cluster = Cluster::start(&[]);
    let user = &cluster.user;
    let _ = user
        .run(&["backup", "copy.tar", "--data", "coordinator"])
        .ended(0);
    let in_the_way = user.run(&["backup", "coordinator/admin.token", "--data", "coordinator"]);
    assert!(in_the_way.ended(5).stderr.contains("already exists"));
    let taken = user
        .run(&["restore", "copy.tar", "--data", "coordinator"])
        .ended(5);
    assert!(taken.stderr.contains("is not empty"), "{taken:?}");

    let whole = user.read("copy.tar");
    let mut flipped = whole.clone();
    let middle = whole.len() / 2;
    flipped[middle] ^= 1;
    user.file("flipped.tar", flipped);
    user.file("cut.tar", &whole[..whole.len() * 3 / 4]);
    user.file("other.tar", "these are only words\n".repeat(100));
    user.file("nothing.tar", "");
    for (file, code, words) in [
        ("flipped.tar", 1, "damaged"),
        ("cut.tar", 1, "cut short"),
        ("other.tar", 1, "not a backup"),
        ("nothing.tar", 1, "cut short"),
        ("missing.tar", 3, "No such file"),
    ] {
        let refused = user.run(&["restore", file, "--data", "new"]).ended(code);
        assert!(refused.stderr.contains(words), "{file}: {refused:?}");
        let new = user.home().join("new");
        let left = if new.exists() {
            names(&new)
        } else {
            Vec::new()
        };
        assert!(left.is_empty(), "{file}: {left:?}");
    }
    let restored = user.run(&["restore", "copy.tar", "--data", "new"]).ended(0);
    assert!(restored.text().contains("manyhands serve --data new"));
    // tar and sha256sum can check the copy too.
    let checked = std::process::Command::new("sh")
        .args([
            "-c",
            "mkdir out && tar xf copy.tar -C out && cd out && sha256sum --quiet -c SHA256SUMS",
        ])
        .current_dir(user.home())
        .status();
    assert!(checked.expect("there is a shell").success());
    cluster.kill_server();
}

#[test]
fn an_admin_token_that_was_revoked_locks_nobody_out() {
    let mut cluster = Cluster::start(&[]);
    let listed = cluster.run_as_admin(&["token", "list"]).ended(0).json();
    let own = listed[0]["id"].as_str().expect("an id").to_owned();
    let revoked = cluster.run_as_admin(&["token", "revoke", &own]).ended(0);
    assert!(revoked.stderr.contains("next start"), "{revoked:?}");
    let _ = cluster.run_as_admin(&["token", "list"]).ended(4);
    cluster.restart_server();
    let listed = cluster.run_as_admin(&["token", "list"]).ended(0).json();
    assert_eq!(listed.as_array().map(Vec::len), Some(2), "{listed}");
}
