//! Lost and damaged data: who is told what, and that other jobs continue.

use super::{download, download_with, post_one_blob, words};
use shared::api::jobs::JobState;
use std::fs;
use std::path::Path;
use tests::cluster::{Cluster, metric};
use tests::files::{files_below, files_with_bytes};
use tests::gates::Step;
use tests::postgres;

/// Exit code for lost data.
const LOST: i32 = 8;
/// Its one task has an output that is too large for the database.
const GREP: &str = "--program grep --arg pattern=Wort[1-3] --input input.txt --split lines:2MiB";
const PUBLISH: &str = "source publish book --input input.txt --split lines:2MiB";

/// Removes the objects below a folder that have these bytes, as soon as there is one.
fn lose_below(cluster: &Cluster, folder: &Path, bytes: &[u8]) {
    let files = cluster.until("the blob is stored", |_| {
        let mut files = files_with_bytes(folder, bytes);
        // An object is written as NAME#NUMBER first.
        files.retain(|file| !file.to_string_lossy().contains('#'));
        Some(files).filter(|files| !files.is_empty())
    });
    for file in files {
        fs::remove_file(file).unwrap();
    }
}

/// Removes the objects that have these bytes, at the coordinator and at the storage nodes inside.
fn lose(cluster: &Cluster, bytes: &[u8]) {
    let folders = ["manyhands.blobs", "storage.blobs"];
    let folders = folders.map(|name| cluster.coordinator.directory().join(name));
    let files: Vec<_> = folders
        .iter()
        .flat_map(|folder| files_with_bytes(folder, bytes))
        .collect();
    assert!(!files.is_empty());
    for file in files {
        fs::remove_file(file).unwrap();
    }
}

fn doctor_fails_with(cluster: &Cluster, parts: &[&str]) {
    let doctor = cluster.run_as_admin(&["doctor"]).ended(1);
    for part in parts {
        assert!(doctor.text().contains(part), "{part}: {}", doctor.text());
    }
}

fn until_recorded(cluster: &Cluster, job: &str) {
    cluster.until("the job waits for volunteers", |cluster| {
        cluster.job(job).waiting?.missing_volunteers()
    });
    cluster.until_on_ledger(job);
}

#[test]
fn an_output_that_is_lost_before_its_block_is_computed_again() {
    let (mut cluster, nodes) = Cluster::start_with_storage(3, &[]);
    cluster.text_file(100_000);
    let job = cluster.submit(&words(GREP));
    until_recorded(&cluster, &job);
    let objects = cluster.coordinator.directory().join("manyhands.blobs");
    let before = files_below(&objects);
    nodes.names().for_each(|name| nodes.pause(name));
    cluster.add_volunteers(&["ann", "bob"]);
    cluster.until("the task is decided", |cluster| {
        (cluster.decided(&job) == 1).then_some(())
    });
    for file in files_below(&objects) {
        if !before.contains(&file) && file.parent() != Some(&objects) {
            fs::remove_file(file).unwrap();
        }
    }
    nodes.names().for_each(|name| nodes.resume(name));

    let local = words("program run grep --arg pattern=Wort[1-3] --input input.txt");
    assert_eq!(
        cluster.result(&job),
        cluster.user.run(&local).ended(0).stdout
    );
    assert!(cluster.log().contains("a block is given up"));
    assert_eq!(metric(cluster.address(), "manyhands_blobs_lost"), Some(0.0));
    let _ = cluster.run(&["ledger", "verify"]).ended(0);
}

/// Posts a job that waits for volunteers, and publishes its input as the source `book`.
fn post_and_publish(cluster: &Cluster) -> (String, Vec<u8>) {
    let (job, input) = post_one_blob(cluster, 100_000);
    until_recorded(cluster, &job);
    let _ = cluster.run(&words(PUBLISH)).ended(0);
    (job, input)
}

/// A running job loses its input, which is also the chunk of a source.
fn reports_a_lost_input(serve_args: &[&str], lose: impl Fn(&Cluster, &[u8])) {
    let mut cluster = Cluster::start(serve_args);
    let (job, input) = post_and_publish(&cluster);
    lose(&cluster, &input);

    let follow = cluster.run(&words("source follow book --into copy --once"));
    assert!(follow.ended(LOST).stderr.contains("The data is lost"));
    let (status, problem) = download(&cluster, &input);
    assert_eq!(status, 500);
    assert!(String::from_utf8_lossy(&problem).contains(r#""lost":true"#));
    let results = cluster.run(&["job", "results", &job, "--wait"]);
    assert!(results.ended(LOST).stderr.contains("post it again"));
    assert_eq!(cluster.job(&job).state, JobState::Stopped);
    let of_job = format!("job {job}");
    let affected = [of_job.as_str(), "source book"];
    doctor_fails_with(&cluster, &affected);
    let log = cluster.log();
    let logged = log.lines().find(|line| line.contains("a blob is lost"));
    assert!(
        affected.iter().all(|one| logged.unwrap().contains(one)),
        "{log}"
    );
    assert_eq!(metric(cluster.address(), "manyhands_blobs_lost"), Some(1.0));

    // The same input is uploaded again, which also repairs the source.
    cluster.add_volunteers(&["ann", "bob"]);
    cluster.assert_wordcount(&cluster.count_words("lines:2MiB", &[]));
    assert_eq!(download(&cluster, &input), (200, input));
    assert_eq!(metric(cluster.address(), "manyhands_blobs_lost"), Some(0.0));
}

#[test]
fn a_lost_input_stops_its_job_and_is_reported_until_it_is_uploaded_again() {
    reports_a_lost_input(&[], lose);
}

#[test]
fn a_lost_input_is_reported_on_postgresql() {
    let database = postgres::new_database();
    let args = ["--database", &database, "--blobs", "objects"];
    reports_a_lost_input(&args, |cluster, bytes| {
        for file in files_with_bytes(&cluster.user.home().join("objects"), bytes) {
            fs::write(file, "damaged").unwrap();
        }
    });
}

/// Both blob stores lose all objects, and nobody reads one.
fn reports_wiped_stores(wipe: impl Fn(&Path)) {
    let mut cluster = Cluster::start(&[]);
    let (job, _) = post_and_publish(&cluster);
    for name in ["storage.blobs", "manyhands.blobs"] {
        wipe(&cluster.coordinator.directory().join(name));
    }
    cluster.until("doctor names the job", |cluster| {
        let doctor = cluster.run_as_admin(&["doctor"]);
        doctor.text().contains(&job).then_some(())
    });
    doctor_fails_with(&cluster, &["source book"]);
    let results = cluster.run(&["job", "results", &job, "--wait"]);
    assert!(results.ended(LOST).stderr.contains("post it again"));

    // The binary has the modules of the built-in programs.
    cluster.add_volunteers(&["ann", "bob"]);
    cluster.assert_wordcount(&cluster.count_words("lines:2MiB", &[]));
    assert_eq!(metric(cluster.address(), "manyhands_blobs_lost"), Some(0.0));
}

#[test]
fn blob_stores_without_their_objects_are_a_loss_and_no_outage() {
    reports_wiped_stores(|store| {
        for file in files_below(store) {
            if file.parent() != Some(store) {
                fs::remove_file(file).unwrap();
            }
        }
    });
}

#[test]
fn blob_stores_whose_folders_are_deleted_are_a_loss_after_a_minute() {
    reports_wiped_stores(|store| fs::remove_dir_all(store).unwrap());
}

#[test]
fn what_no_storage_node_has_for_a_rebuilt_database_is_reported_as_lost() {
    let mut cluster = Cluster::start(&[]);
    let (job, input) = post_and_publish(&cluster);
    cluster.coordinator.terminate();
    assert!(cluster.coordinator.until_ended().success());
    lose(&cluster, &input);
    fs::remove_file(cluster.coordinator.directory().join("manyhands.sqlite")).unwrap();
    cluster.set_serve_args(&["--recover-from", "embedded"]);
    cluster.start_server();

    let results = cluster.run(&["job", "results", &job, "--wait"]);
    assert!(results.ended(LOST).stderr.contains("post it again"));
    let follow = words("source follow book --into copy --once");
    let _ = cluster.run(&follow).ended(LOST);
    doctor_fails_with(&cluster, &[&format!("job {job}"), "source book"]);
    post_one_blob(&cluster, 100_000);
    let _ = cluster.run(&follow).ended(0);
}

#[test]
fn a_run_of_a_standing_job_stops_at_a_lost_chunk_and_the_next_version_runs() {
    let mut cluster = Cluster::start(&[]);
    cluster.text_file(100_000);
    let _ = cluster.run(&words(PUBLISH)).ended(0);
    let id = cluster.submit_standing(&words("--program wordcount --source book --runs 2"));
    let until_run = |cluster: &Cluster, version, is_done: fn(JobState) -> bool| {
        cluster.until("the run has come so far", |cluster| {
            let run = cluster.standing_job(&id)?.newest_runs.into_iter().next()?;
            (run.version == version && is_done(run.state)).then(|| run.job_id.to_string())
        })
    };
    let run = until_run(&cluster, 1, |_| true);
    until_recorded(&cluster, &run);
    let input = cluster.user.read("input.txt");
    lose(&cluster, &input);
    cluster.add_volunteers(&["ann", "bob"]);
    until_run(&cluster, 1, |state| state == JobState::Stopped);
    let _ = cluster.run(&["job", "results", &run]).ended(LOST);
    doctor_fails_with(&cluster, &[&format!("job {run}"), "source book"]);

    cluster.text_file(90_000);
    let _ = cluster.run(&words(PUBLISH)).ended(0);
    cluster.assert_wordcount(&until_run(&cluster, 2, |_| true));
}

#[test]
fn a_storage_node_and_source_publish_report_a_loss_with_its_exit_code() {
    let (mut cluster, nodes) = Cluster::start_with_storage(3, &[]);
    // The first version on a ledger is taken only while all storage nodes answer.
    cluster.text_file(1_000);
    let _ = cluster.run(&words(PUBLISH)).ended(0);
    cluster.text_file(100_000);
    let input = cluster.user.read("input.txt");
    nodes.names().for_each(|name| nodes.pause(name));
    let line = format!("{PUBLISH} --url {}", cluster.url());
    let mut publishing = cluster.user.command(&words(&line)).spawn().unwrap();
    let objects = cluster.coordinator.directory().join("manyhands.blobs");
    lose_below(&cluster, &objects, &input);
    nodes.names().for_each(|name| nodes.resume(name));
    assert_eq!(publishing.wait().unwrap().code(), Some(LOST));
    let _ = cluster.run(&words(PUBLISH)).ended(0);

    cluster.add_volunteers(&["ann", "bob"]);
    let job = cluster.submit(&words(GREP));
    let output = cluster.result(&job);
    for name in nodes.names() {
        let objects = nodes.directory(name).join("storage.blobs");
        lose_below(&cluster, &objects, &output);
    }
    let node = nodes.url("s1");
    // The first request starts the scrub, which asks the other nodes.
    let results = cluster.until("the node has searched", |cluster| {
        let results = cluster.user.run(&["job", "results", &job, "--url", &node]);
        Some(results).filter(|results| results.code != 6)
    });
    assert!(results.ended(LOST).stderr.contains("no storage node has"));
}

#[test]
fn a_follower_on_postgres_reports_a_lost_blob() {
    let database = format!("--database={}", postgres::new_database());
    let args = [
        &database,
        "--blobs=blobs",
        "--peer-url=http://{listen}",
        "--trusted-proxy=127.0.0.1",
        "--submitters=approved",
        "--join-work=0",
    ];
    let (mut cluster, nodes) = Cluster::start_with_storage(3, &args);
    let key = cluster.user.run(&["key", "show"]).ended(0);
    let _ = cluster
        .run_as_admin(&["key", "approve", key.text().trim()])
        .ended(0);
    let (job, input) = post_one_blob(&cluster, 100_000);
    until_recorded(&cluster, &job);
    lose_below(&cluster, &cluster.user.home().join("blobs"), &input);
    for name in nodes.names() {
        let objects = nodes.directory(name).join("storage.blobs");
        lose_below(&cluster, &objects, &input);
    }
    let mut follower = cluster.coordinator.another(&cluster.user, "second");
    // First the leader finds the loss. After its restart, the follower reads the blob itself.
    for _ in 0..2 {
        follower.start(&cluster.user);
        cluster.until("it follows", |_| {
            metric(follower.address(), "manyhands_following").filter(|follows| *follows > 0.0)
        });
        let (status, problem) = cluster.until("the loss is known", |cluster| {
            let answer = download_with(cluster, follower.address(), &input, &[]);
            Some(answer).filter(|(status, _)| *status != 503)
        });
        assert_eq!(status, 500);
        assert!(String::from_utf8_lossy(&problem).contains(r#""lost":true"#));
        cluster.until("the job is stopped", |cluster| {
            (cluster.job(&job).state == JobState::Stopped).then_some(())
        });
        follower.terminate();
        assert!(follower.until_ended().success());
        cluster.coordinator.terminate();
        assert!(cluster.coordinator.until_ended().success());
        cluster.start_server();
    }
}

#[test]
fn a_lost_result_is_not_called_busy_and_is_not_taken_by_the_next_job() {
    let cluster = Cluster::start_with_volunteers(&["ann", "bob"], 100_000);
    cluster.until_results_are_shared();
    let job = cluster.count_words("lines:2MiB", &[]);
    cluster.assert_wordcount(&job);
    let objects = cluster.coordinator.directory().join("manyhands.blobs");
    let before = files_below(&objects);
    let job = cluster.submit(&words(GREP));
    let result = cluster.result(&job);
    for file in files_below(&objects) {
        if !before.contains(&file) && file.parent() != Some(&objects) {
            lose(&cluster, &fs::read(file).unwrap());
        }
    }
    let lost = cluster.run(&["job", "results", &job]).ended(LOST);
    assert!(lost.stderr.contains("The data is lost"), "{lost:?}");
    doctor_fails_with(&cluster, &[&format!("job {job}")]);
    assert_eq!(cluster.result(&cluster.submit(&words(GREP))), result);
    assert_eq!(cluster.result(&job), result);
}

#[test]
fn a_stalled_ledger_fails_doctor_and_the_strict_probe() {
    let (mut cluster, _nodes, gates) = Cluster::start_with_gates();
    cluster.text_file(1_000);
    cluster.add_volunteers(&["ann", "bob"]);
    gates.stop_next_at(Step::Persisted);
    let job = cluster.count_words("lines:1KiB", &[]);
    let until_stalled = |is_stalled: bool| {
        cluster.until("the metric changes", |cluster| {
            let stalled = metric(cluster.address(), "manyhands_ledger_stalled")?;
            ((stalled > 0.0) == is_stalled).then_some(())
        });
    };
    until_stalled(true);
    let (status, lines) = cluster.get("/readyz?strict").unwrap();
    assert_eq!(status, 503);
    assert!(String::from_utf8_lossy(&lines).contains("ledger: entries wait"));
    assert_eq!(cluster.get("/readyz").unwrap().0, 200);
    doctor_fails_with(&cluster, &["no block was stored"]);

    gates.open();
    cluster.assert_wordcount(&job);
    until_stalled(false);
}
