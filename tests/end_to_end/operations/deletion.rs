//! After a deletion no file of any server has the marked text, and the ledger still verifies.

use super::{deleted, words};
use serde_json::Value;
use std::path::PathBuf;
use tests::cluster::Cluster;
use tests::files::files_with;
use tests::postgres;

/// Writes a file whose words all have the mark.
fn marked(cluster: &Cluster, mark: &str, lines: usize) {
    let lines = (0..lines).map(|line| format!("{mark}{line}\n"));
    cluster.user.file("input.txt", lines.collect::<String>());
}

/// Runs a job with large and small inputs and outputs, and a title, that all have the mark.
fn marked_job(cluster: &Cluster, mark: &str) -> String {
    marked(cluster, mark, 9000);
    let job = cluster.count_words("lines:100KiB", &["--title", mark]);
    cluster.assert_wordcount(&job);
    job
}

/// The files of servers, logs included, that have the mark.
fn traces(cluster: &Cluster, mark: &str) -> Vec<PathBuf> {
    let home = cluster.user.home();
    let is_of_server = |file: &PathBuf| {
        let name = file.strip_prefix(home).unwrap().to_string_lossy();
        let servers = ["coordinator", "blobs", "s1", "s2", "s3"];
        servers.iter().any(|server| name.starts_with(server))
    };
    files_with(home, mark)
        .into_iter()
        .filter(is_of_server)
        .collect()
}

fn states(deletion: &Value) -> Vec<&str> {
    let places = deletion["places"].as_array().unwrap().iter();
    places
        .map(|place| place["state"].as_str().unwrap())
        .collect()
}

#[test]
fn a_job_is_deleted_on_all_nodes_also_on_one_that_is_away() {
    let (mut cluster, mut nodes) = Cluster::start_with_storage(3, &[]);
    cluster.add_volunteers(&["ann", "bob"]);
    let kept = marked_job(&cluster, "harmlessword");
    let job = marked_job(&cluster, "secretphrase");
    cluster.until("the third node has it", |_| {
        files_with(&nodes.directory("s3"), "secretphrase8999").pop()
    });
    nodes.kill("s3");
    let _ = cluster
        .run(&["job", "delete", &job, "--key", "other.key"])
        .ended(3);

    let report = cluster.until("only the third node has it", |cluster| {
        let report = cluster.run(&["job", "delete", &job]).ended(6).json();
        (states(&report) == ["erased", "erased", "erased", "waiting"]).then_some(report)
    });
    let left = traces(&cluster, "secretphrase");
    assert!(
        !left.is_empty()
            && left
                .iter()
                .all(|file| file.starts_with(nodes.directory("s3"))),
        "{left:?}"
    );
    let told = cluster
        .run(&["job", "results", &job, "--output", "late"])
        .ended(3)
        .stderr;
    assert!(told.contains("deleted on request"), "{told}");

    // Nobody has to ask again, and the leader may have changed.
    cluster.restart_server();
    nodes.start_again(&cluster.user, "s3");
    cluster.until("no file has it", |cluster| {
        traces(cluster, "secretphrase").is_empty().then_some(())
    });
    let again = deleted(&cluster, || cluster.run(&["job", "delete", &job]));
    assert_eq!(
        (&again["id"], states(&again)),
        (&report["id"], vec!["erased"; 4])
    );
    for url in nodes
        .names()
        .map(|name| nodes.url(name))
        .chain([cluster.url()])
    {
        let _ = cluster
            .user
            .run(&["ledger", "verify", "--url", &url])
            .ended(0);
    }
    assert!(String::from_utf8_lossy(&cluster.result(&kept)).contains("harmlessword"));
}

#[test]
fn a_source_and_a_key_are_deleted_and_what_uses_them_stops() {
    let mut cluster = Cluster::start(&[]);
    marked(&cluster, "patientname", 9000);
    let publish = |cluster: &Cluster, name: &str| {
        let line =
            format!("source publish {name} --input input.txt --split lines:100KiB --everybody");
        let _ = cluster.run(&words(&line)).ended(0);
    };
    publish(&cluster, "visits");
    let reader = cluster.user.home().join("reader.key");
    let reading = cluster.submit(&words(
        "--program wordcount --source visits --key reader.key",
    ));
    let _ = cluster
        .run(&words("source delete visits --key reader.key"))
        .ended(3);
    assert!(!traces(&cluster, "patientname").is_empty());
    deleted(&cluster, || {
        cluster.run_as_admin(&words("source delete visits"))
    });
    assert_eq!(traces(&cluster, "patientname"), [""; 0].map(PathBuf::from));
    assert!(cluster.job_of(&reading, &reader).state.has_ended());

    cluster.add_volunteers(&["ann", "bob"]);
    marked_job(&cluster, "privatenote");
    publish(&cluster, "notes");
    let standing = cluster.submit_standing(&words("--program wordcount --source notes"));
    let key = cluster.user.run(&["key", "show"]).ended(0);
    let delete = ["key", "delete", key.text().trim(), "--yes"];
    let asked = cluster.run(&delete[..3]).ended(2).stderr;
    assert!(asked.contains("KiB. To do it, add --yes"), "{asked}");
    let _ = cluster
        .run(&[&delete[..], &["--key", "reader.key"]].concat())
        .ended(3);
    deleted(&cluster, || cluster.run(&delete));
    assert_eq!(traces(&cluster, "privatenote"), [""; 0].map(PathBuf::from));
    assert_eq!(
        cluster.standing_job(&standing).unwrap().state.as_str(),
        "ended"
    );
    let usage = cluster.run(&["key", "usage"]).ended(0).json();
    assert_eq!(usage["used"]["stored_bytes"], 0);
    let _ = cluster.run(&["ledger", "verify"]).ended(0);
}

#[test]
fn deleted_files_leave_the_caches_of_the_servers_own_volunteers() {
    let cluster = Cluster::start(&["--volunteers", "2"]);
    cluster.text_file(100);
    let with_file = |mark: &str| {
        cluster.user.file("table.txt", mark);
        let job = cluster.count_words("lines:1MiB", &["--files", "table.txt"]);
        cluster.assert_wordcount(&job);
        job
    };
    let folder = cluster.coordinator.directory().join("volunteers");
    let cached = |mark: &str| files_with(&folder, mark).len();
    with_file("harmlessword");
    let job = with_file("secretphrase");
    assert_eq!(cached("secretphrase"), 2);
    let report = deleted(&cluster, || cluster.run(&["job", "delete", &job]));
    assert_eq!(states(&report), ["erased"; 4]);
    assert_eq!(traces(&cluster, "secretphrase"), [""; 0].map(PathBuf::from));
    assert_eq!(cached("harmlessword"), 2);

    // The volunteers notice that the file is gone, and fetch it again.
    with_file("secretphrase");
    assert_eq!(cached("secretphrase"), 2);
    let key = cluster.user.run(&["key", "show"]).ended(0);
    let delete = ["key", "delete", key.text().trim(), "--yes"];
    deleted(&cluster, || cluster.run(&delete));
    assert_eq!((cached("secretphrase"), cached("harmlessword")), (0, 0));
}

#[test]
fn a_node_that_keeps_a_damaged_database_does_not_call_the_data_erased() {
    let (cluster, nodes) = Cluster::start_with_storage(1, &[]);
    marked(&cluster, "patientname", 10);
    let publish = words("source publish visits --input input.txt --everybody");
    let _ = cluster.run(&publish).ended(0);
    let damaged = nodes.directory("s1").join("storage.sqlite.damaged-1");
    std::fs::write(damaged, "patientname").unwrap();
    let report = deleted(&cluster, || cluster.run(&words("source delete visits")));
    assert_eq!(states(&report), ["erased", "deleted"]);
}

#[test]
fn bytes_that_another_job_needs_stay_and_postgres_forgets_the_rest() {
    let database = postgres::new_database();
    let mut cluster = Cluster::start(&["--database", &database, "--blobs", "blobs"]);
    cluster.add_volunteers(&["ann", "bob"]);
    let first = marked_job(&cluster, "twicepostedword");
    let second = marked_job(&cluster, "twicepostedword");
    let report = deleted(&cluster, || cluster.run(&["job", "delete", &first]));
    assert_eq!(report["still_used_by"][0]["name"], second);
    let used_as = &report["still_used_by"][0]["used_as"];
    assert_eq!(*used_as, serde_json::json!(["input", "output"]));
    cluster.assert_wordcount(&second);

    let has_mark = || postgres::has_text(&database, "twicepostedword");
    assert!(has_mark());
    let report = deleted(&cluster, || cluster.run(&["job", "delete", &second]));
    // Rows stay in the files of PostgreSQL until it reuses their space.
    assert_eq!(states(&report), ["deleted", "erased", "erased", "erased"]);
    assert!(!has_mark());
    assert_eq!(
        traces(&cluster, "twicepostedword"),
        [""; 0].map(PathBuf::from)
    );
}

#[test]
fn the_report_names_the_files_that_stay() {
    let cluster = Cluster::start(&[]);
    cluster.user.file("shared.txt", "a function");
    // A file of this size has chunks of its own.
    cluster.user.file("large.txt", vec![b'x'; 1 << 20]);
    let post = |mark: &str, more: &str| {
        marked(&cluster, mark, 1);
        cluster.user.file("own.txt", mark);
        cluster.count_words("lines:100KiB", &words(more))
    };
    for (flags, used_as) in [
        ("--common shared.txt", "function or common file"),
        ("--files large.txt --files own.txt", "file large.txt"),
    ] {
        let [first, second] =
            ["first", "second"].map(|mark| post(&format!("{mark}{flags}"), flags));
        deleted(&cluster, || cluster.run(&["job", "delete", &first]));
        let delete = ["job", "delete", &first, "--url", &cluster.url()];
        let report = cluster.user.run(&delete).ended(0);
        let line = format!("Some bytes stay, as {used_as} of:\n  job {second}\nThe ledger");
        assert!(report.text().contains(&line), "{}", report.text());
    }
}

#[test]
fn the_submitter_is_told_that_arguments_stay_public_before_the_job_is_posted() {
    let cluster = Cluster::start(&[]);
    cluster.text_file(100);
    let line = "job submit --program grep --input input.txt --arg pattern=Wort";
    let told = cluster.run(&words(line)).ended(0).stderr;
    let (before, _) = told.split_once("Job ").unwrap();
    assert!(before.contains("public ledger"), "{told}");
}

#[test]
fn the_name_of_a_volunteer_and_the_note_about_a_submitter_are_erased() {
    let mut cluster = Cluster::start(&[]);
    cluster.volunteer("ann", &["--name", "NAMEMARK"]);
    let named = cluster.until("the volunteer has its name", |cluster| {
        cluster.node("ann").filter(|node| node.name.is_some())
    });
    cluster.kill_volunteer("ann");
    let volunteer = named.node_key.to_string();
    let submitter = cluster.run(&["key", "show"]).ended(0).json();
    let submitter = submitter["public_key"].as_str().unwrap();
    for line in [
        format!("key approve {submitter} --note NOTEMARK"),
        format!("node hide-name {volunteer}"),
    ] {
        let _ = cluster.run_as_admin(&words(&line)).ended(0);
    }

    for (key, mark) in [(&volunteer[..8], "NAMEMARK"), (submitter, "NOTEMARK")] {
        let delete = ["key", "delete", key, "--yes"];
        let _ = cluster.run_as_admin(&delete[..3]).ended(2);
        assert!(!traces(&cluster, mark).is_empty(), "{mark}");
        let report = deleted(&cluster, || cluster.run_as_admin(&delete));
        assert_eq!(states(&report), ["erased"; 4]);
        assert_eq!(traces(&cluster, mark), Vec::<PathBuf>::new());
    }
    let approved = cluster.run_as_admin(&["key", "list"]).ended(0).json();
    assert_eq!(approved[0]["key"], submitter);
}
