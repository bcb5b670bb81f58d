//! Data of format 3 is still read completely, and its open work goes on. The README in each archive
//! says what it has.

use super::archive::{
    assert_writes, finishes_open_work, has_results, has_rights_as_given, has_sources, job_titled,
    read, run, serve,
};
use super::data::unpack;
use serde_json::Value;
use shared::api::jobs::{Hold, WaitingReason};
use std::sync::{Mutex, PoisonError};
use tests::cluster::Cluster;
use tests::command_line::CommandLine;

/// Held by each server of the archive with SQLite, because all of them call the same port for
/// their fourth storage node.
static FOURTH_NODE: Mutex<()> = Mutex::new(());

pub(super) fn has_results_of_new_kinds(cluster: &Cluster) {
    let results = |title| format!("job results {}", job_titled(cluster, title).job_id);
    let _ = run(cluster, &format!("{} --output new.csv", results("a sweep"))).ended(0);
    assert_eq!(read(cluster, "new.csv"), read(cluster, "sweep.csv"));
    let files = format!("{} --output-dir new", results("a job with files"));
    let _ = run(cluster, &files).ended(0);
    for file in [
        "a.txt/found.txt",
        "a.txt/stdout",
        "b.txt/found.txt",
        "b.txt/stdout",
    ] {
        let [new, old] =
            ["new", "files-out"].map(|top| read(cluster, &format!("{top}/queries/{file}")));
        assert_eq!(new, old, "{file}");
    }
    // The deleted job has lost its title.
    let deleted = run(cluster, &format!("{} --output no", results("")))
        .ended(3)
        .stderr;
    assert!(deleted.contains("deleted on request"), "{deleted}");
    let _ = run(
        cluster,
        "source follow book --into book --once --data stranger",
    )
    .ended(0);
    assert_eq!(
        read(cluster, "book/1/data"),
        read(cluster, "inputs/unfinished.txt")
    );
}

pub(super) fn has_people(cluster: &Cluster) {
    let readme = read(cluster, "README.md");
    let (_, team) = readme.split_once("GET ").unwrap();
    let (path, shown) = team.split_once(" gives\n").unwrap();
    let shown: Value = serde_json::from_str(shown.lines().next().unwrap()).unwrap();
    let team: Value = serde_json::from_slice(&cluster.get(path).unwrap().1).unwrap();
    for (name, value) in shown.as_object().unwrap() {
        assert_eq!(&team[name], value, "{name}");
    }
    let requests = cluster.run_as_admin(&["key", "requests"]).ended(0).json();
    assert_eq!(requests.as_array().unwrap().len(), 1, "{requests}");
    let usage = run(cluster, "key usage --data reader").ended(0).json();
    assert_eq!(usage["quota"]["waiting_tasks"], 5000, "{usage}");
}

/// The open question closes 90 days after the archive was written, and has too few reports then.
pub(super) fn finishes_private_sums(cluster: &Cluster) {
    let readme = read(cluster, "README.md");
    let (_, complete) = readme.split_once("--question ").unwrap();
    let total = |more: &str, file| {
        let _ = run(cluster, &format!("sum total wards {more} --output new.csv")).ended(0);
        assert_eq!(read(cluster, "new.csv"), read(cluster, file));
    };
    total(&format!("--question {}", &complete[..8]), "total.csv");
    let contribute = "sum contribute wards --yes --input inputs/wards";
    let _ = run(
        cluster,
        &format!("{contribute}-3.csv --data contributors/3"),
    )
    .ended(0);
    let invited = "--invitation contributors/invitation-4.txt --data invited";
    let _ = run(cluster, &format!("{contribute}-4.csv {invited}")).ended(0);
    total("--wait", "total-open.csv");
}

pub(super) fn resumes_paused_job(cluster: &Cluster) {
    let job = job_titled(cluster, "a paused job");
    let held = Some(Hold::Paused);
    assert_eq!(job.waiting, Some(WaitingReason::all_busy(held)));
    let _ = run(cluster, &format!("job resume {}", job.job_id)).ended(0);
    assert_writes(
        cluster,
        &format!("job results {} --wait", job.job_id),
        "paused.json",
    );
}

fn opens_whole(user: CommandLine, more: &[&str]) {
    let _aggregator = user.start(&["storage", "--config", "manyhands.toml"], "aggregator.log");
    let mut cluster = serve(user, more);
    has_results(&cluster, 14);
    has_results_of_new_kinds(&cluster);
    has_rights_as_given(&cluster, 2);
    has_sources(&cluster);
    has_people(&cluster);
    finishes_private_sums(&cluster);
    cluster.add_interpreting_volunteers(&["volunteer", "bob", "eve"]);
    finishes_open_work(&cluster);
    resumes_paused_job(&cluster);
    let _ = run(&cluster, "ledger verify").ended(0);
}

#[test]
fn format_3_on_sqlite_opens_whole_and_goes_on() {
    let _port = FOURTH_NODE.lock().unwrap_or_else(PoisonError::into_inner);
    opens_whole(unpack("format-3").0, &[]);
}

#[test]
fn a_backup_of_format_3_is_restored_and_served() {
    let _port = FOURTH_NODE.lock().unwrap_or_else(PoisonError::into_inner);
    restores_backup("format-3");
}

pub(super) fn restores_backup(archive: &str) {
    let (user, home) = unpack(archive);
    std::fs::remove_dir_all(home.join("coordinator")).unwrap();
    let restore = ["restore", "--data", "coordinator", "backup.tar"];
    let _ = user.run(&restore).ended(0);
    let cluster = serve(user, &["--declare-restored", "a test"]);
    let job = job_titled(&cluster, "large blobs").job_id;
    assert_writes(&cluster, &format!("job results {job}"), "large.txt");
}

mod postgres {
    use super::*;

    #[test]
    fn format_3_on_postgresql_opens_whole_and_goes_on() {
        let (user, home) = unpack("format-3-postgresql");
        let database = tests::postgres::restored(&home.join("manyhands.sql"));
        opens_whole(user, &["--database", &database]);
    }
}
