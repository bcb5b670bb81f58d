//! A restored or copied server leaves the blob store of the original alone, until it is handed over.

use super::{LARGE, deleted, download, post_one_blob, words};
use serde_json::Value;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use tests::cluster::{Cluster, get};
use tests::coordinator_process::Coordinator;
use tests::files::{files_below, files_with};
use tests::postgres;

/// What a copy logs at its start.
const IS_COPY: &str = "belongs to the original";

/// Starts a coordinator beside that of the cluster. Commands go to it from now on.
fn start_beside(cluster: &mut Cluster, data: &str, flags: &[&str]) -> Coordinator {
    let flags = flags.iter().map(ToString::to_string).collect();
    let mut copy = Coordinator::new(&cluster.user, data, flags);
    copy.start(&cluster.user);
    cluster.reach_at(copy.address());
    cluster.until_ready();
    copy
}

fn run(cluster: &Cluster, line: &str) -> String {
    let ran = cluster.user.run(&words(line)).ended(0);
    format!("{}{}", ran.text(), ran.stderr)
}

/// Deletes a job until all of these servers wait for a handover.
fn assert_pending(cluster: &Cluster, job: &str, servers: &[usize]) {
    assert_waits(cluster, &["job", "delete", job], servers);
}

fn assert_waits(cluster: &Cluster, deletion: &[&str], servers: &[usize]) {
    cluster.until("the deletion is pending", |cluster| {
        let report = cluster.run(deletion).ended(6).json();
        let waits = |place: &Value| {
            place["state"] == "waiting" && place["detail"].to_string().contains("--take-over-blobs")
        };
        let mut places = servers.iter().map(|at| &report["places"][at]);
        places.all(waits).then_some(())
    });
}

/// The objects of a store in a folder.
fn objects(store: &Path) -> Vec<PathBuf> {
    let mut files = files_below(store);
    files.retain(|file| file.file_name().unwrap().len() >= 32);
    files.sort();
    files
}

/// Removes what version 0.3.0 did not write.
fn forget_instances(folder: &Path) {
    for file in files_below(folder) {
        if file.ends_with("instance") || file.ends_with("owner.instance") {
            fs::remove_file(file).unwrap();
        }
    }
}

#[test]
fn a_restored_coordinator_deletes_nothing_until_the_store_is_handed_over() {
    let flags = ["--blobs", "blobs"];
    let mut cluster = Cluster::start(&flags);
    let (live, store) = (cluster.address(), cluster.user.home().join("blobs"));
    cluster.add_volunteers(&["ann", "bob"]);
    cluster.text_file(150_000);
    let job = cluster.count_words(LARGE, &[]);
    cluster.assert_wordcount(&job);
    // Its one chunk is an object that the three storage nodes share.
    let publish = words("source publish book --input input.txt --split lines:2MiB");
    let _ = cluster.run(&publish).ended(0);
    run(&cluster, "backup copy.tar --data coordinator");
    let advice = run(&cluster, "restore copy.tar --data copy");
    assert!(advice.contains("never give --take-over-blobs"), "{advice}");

    let before = objects(&store);
    let mut copy = start_beside(&mut cluster, "copy", &flags);
    assert!(copy.log().contains(IS_COPY), "{}", copy.log());
    let doctor = cluster.run_as_admin(&["doctor"]);
    let named = "the coordinator, storage node s1, storage node s2, storage node s3: restored";
    assert!(doctor.text().contains(named), "{}", doctor.text());
    cluster.assert_wordcount(&job);
    assert_waits(&cluster, &words("source delete book"), &[0, 1, 2, 3]);
    assert_pending(&cluster, &job, &[0, 1, 2, 3]);
    assert_eq!(objects(&store), before);
    cluster.reach_at(live);
    cluster.assert_wordcount(&job);

    copy.kill();
    run(
        &cluster,
        "serve --data copy --blobs blobs --take-over-blobs",
    );
    let doctor = cluster.run_as_admin(&["doctor"]).ended(1);
    assert!(doctor.text().contains("handed over to a copy"));
    assert_pending(&cluster, &job, &[0]);
    assert_eq!(objects(&store), before);

    copy.start(&cluster.user);
    cluster.reach_at(copy.address());
    cluster.until_ready();
    assert!(!copy.log().contains(IS_COPY), "{}", copy.log());
    deleted(&cluster, || cluster.run(&["job", "delete", &job]));
    let input = cluster.user.read_text("input.txt");
    assert_eq!(
        files_with(&store, &input[..200]),
        [""; 0].map(PathBuf::from)
    );
}

#[test]
fn a_restored_dump_of_postgres_is_a_copy_also_for_a_store_of_version_0_3() {
    let database = postgres::new_database();
    let mut cluster = Cluster::start(&["--database", &database, "--blobs", "blobs"]);
    let (live, home) = (cluster.address(), cluster.user.home().to_owned());
    let (job, blob) = post_one_blob(&cluster, 100_000);
    cluster.coordinator.terminate();
    assert!(cluster.coordinator.until_ended().success());
    cluster.user.file("dump.sql", postgres::dump(&database));
    let restored = postgres::restored(&home.join("dump.sql"));
    let flags = ["--database", &restored, "--blobs", "blobs"];
    let is_copy = |log: String| log.contains(&format!("blobs/coordinator {IS_COPY}"));

    // The directory is the original's, so only the database can tell.
    forget_instances(&home);
    for _ in ["before the original's upgrade", "after it"] {
        let mut copy = start_beside(&mut cluster, "coordinator", &flags);
        assert!(is_copy(copy.log()), "{}", copy.log());
        copy.kill();
        cluster.reach_at(live);
        cluster.start_server();
        assert!(!cluster.log().contains(IS_COPY), "{}", cluster.log());
        cluster.kill_server();
    }
    let mut copy = start_beside(&mut cluster, "coordinator", &flags);
    assert_pending(&cluster, &job, &[0]);
    copy.kill();
    cluster.reach_at(live);
    cluster.start_server();
    assert!(download(&cluster, &blob) == (200, blob), "the blob differs");
}

#[test]
fn remote_storage_nodes_get_deletions_only_from_the_coordinator_that_owns_them() {
    let (mut cluster, nodes) = Cluster::start_with_storage(1, &[]);
    let store = cluster.user.home().join("s1/storage.blobs");
    cluster.text_file(100_000);
    let job = cluster.count_words_later("lines:1MiB");
    cluster.text_file(120_000);
    let (other_job, live) = (cluster.count_words_later("lines:1MiB"), cluster.address());
    run(&cluster, "backup copy.tar --data coordinator");
    cluster.kill_server();
    run(&cluster, "restore copy.tar --data copy");

    let before = objects(&store);
    let node = format!("http://{}", nodes.address("s1"));
    let mut copy = start_beside(&mut cluster, "copy", &["--recover-from", &node]);
    assert!(copy.log().contains(IS_COPY), "{}", copy.log());
    let doctor = cluster.run_as_admin(&["doctor"]);
    assert!(doctor.text().contains("the coordinator: restored"));
    assert_pending(&cluster, &job, &[1]);
    assert_eq!(objects(&store), before);

    copy.kill();
    run(&cluster, "serve --data copy --take-over-blobs");
    let mut copy = start_beside(&mut cluster, "copy", &[]);
    assert!(!copy.log().contains(IS_COPY), "{}", copy.log());
    deleted(&cluster, || cluster.run(&["job", "delete", &job]));
    assert_eq!(objects(&store).len(), before.len() - 1);

    // The original has its blobs in its own directory, so only the storage node can tell it.
    copy.kill();
    cluster.reach_at(live);
    cluster.coordinator.set_args(&["--recover-from", &node]);
    cluster.start_server();
    assert_pending(&cluster, &other_job, &[1]);
    let log = cluster.log();
    assert!(log.contains("has taken over"), "{log}");
    assert_eq!(objects(&store).len(), before.len() - 1);
}

#[test]
fn a_copied_storage_node_keeps_its_deletions_pending_until_the_store_is_handed_over() {
    let (cluster, mut nodes) = Cluster::start_with_storage(1, &[]);
    let home = cluster.user.home();
    let flags = ["--blobs", "blobs"];
    nodes.stop("s1");
    // A store that the node has not used yet would lack its programs.
    fs::rename(home.join("s1/storage.blobs"), home.join("blobs")).unwrap();
    nodes.start_with(&cluster.user, "s1", &flags);
    cluster.text_file(100_000);
    let job = cluster.count_words_later("lines:1MiB");
    nodes.stop("s1");
    fs::rename(home.join("s1"), home.join("original")).unwrap();
    let mut copying = Command::new("cp");
    copying.args(["-a", "original", "s1"]).current_dir(home);
    assert!(copying.status().unwrap().success());

    let before = objects(&home.join("blobs"));
    nodes.start_with(&cluster.user, "s1", &flags);
    let log = fs::read_to_string(home.join("s1.log")).unwrap();
    assert_eq!(log.matches(IS_COPY).count(), 1, "{log}");
    let doctor = cluster.run_as_admin(&["doctor"]);
    assert!(doctor.text().contains("storage node s1: restored"));
    assert_pending(&cluster, &job, &[1]);
    assert_eq!(objects(&home.join("blobs")), before);

    nodes.stop("s1");
    run(
        &cluster,
        "storage --data s1 --blobs blobs --take-over-blobs",
    );
    nodes.start_with(&cluster.user, "s1", &flags);
    deleted(&cluster, || cluster.run(&["job", "delete", &job]));
    assert_eq!(objects(&home.join("blobs")).len(), before.len() - 1);

    nodes.stop("s1");
    fs::rename(home.join("s1"), home.join("copy")).unwrap();
    fs::rename(home.join("original"), home.join("s1")).unwrap();
    nodes.start_with(&cluster.user, "s1", &flags);
    let (status, why) = get(nodes.address("s1"), "/readyz").unwrap();
    assert!(status == 503 && String::from_utf8_lossy(&why).contains("handed over"));
}
