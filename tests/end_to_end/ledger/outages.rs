//! Readers of honest jobs while the ledger is slow, or parts of it cannot be read.

use super::until_all_have_it;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, mpsc};
use tests::between::{Deed, between};
use tests::cluster::Cluster;
use tests::command_line::{Ran, words};
use tests::programs::Program;
use tests::running::Running;

/// Its result is its input.
const GREP: &str = "--program grep --arg pattern=whale --input lines.txt --split lines:count=1";

fn run(cluster: &Cluster, line: &str) -> Ran {
    cluster.run(&words(line))
}

fn finished(cluster: &Cluster, lines: &str, flags: &str) -> String {
    cluster.user.file("lines.txt", lines);
    let job = cluster.submit(&words(format!("{GREP} {flags}").trim_end()));
    cluster.until("the job ends", |cluster| cluster.job(&job).ended_at_ms);
    job
}

fn until_said(cluster: &Cluster, running: &mut Running, words: &str) {
    cluster.until(words, |_| {
        assert_eq!(running.exit_code(), None, "{}", running.messages());
        running.messages().contains(words).then_some(())
    });
}

/// Waits until `project follow` has written this result.
fn until_fetched(cluster: &Cluster, lines: &str) {
    cluster.until("the batch is fetched", |cluster| {
        let batches = std::fs::read_dir(cluster.user.home().join("results")).ok()?;
        let mut batches = batches.flatten().map(|batch| batch.path());
        let batch = batches.find(|batch| {
            let is_draft = batch
                .file_name()
                .unwrap()
                .to_string_lossy()
                .starts_with('.');
            !is_draft && batch.join("result").is_file()
        })?;
        assert_eq!(
            std::fs::read_to_string(batch.join("result")).unwrap(),
            lines
        );
        Some(())
    });
}

#[track_caller]
fn assert_unavailable(ran: Ran) {
    let said = ran.ended(6).stderr;
    assert!(!said.contains("rule "), "{said}");
}

#[test]
fn nothing_fails_verification_while_only_a_lagging_storage_node_answers() {
    let (mut cluster, mut nodes) = Cluster::start_with_storage(3, &[]);
    cluster.add_volunteers(&["ann", "bob"]);
    let _ = run(&cluster, "project create owls --title Owls --purpose Count").ended(0);
    let old = finished(&cluster, "whale 1\nwhale 2\n", "--project owls");
    until_all_have_it(&cluster, &nodes);
    nodes.kill("s3");
    // The coordinator itself could give the node the newest blocks.
    for lines in ["shark\n", "seal\n"] {
        finished(&cluster, lines, "");
    }
    let new = finished(&cluster, "whale 3\n", "");
    assert_eq!(cluster.result(&new), b"whale 3\n");
    nodes.kill("s1");
    nodes.kill("s2");
    nodes.start_again(&cluster.user, "s3");

    for line in [
        &format!("job results {old} --output out"),
        &format!("job results {new} --output out"),
        "ledger verify",
        "ledger show",
        "ledger export copy",
    ] {
        assert_unavailable(run(&cluster, line));
    }
    // The node's own checkpoint is older than the one that this user has seen.
    let lagging = nodes.url("s3");
    cluster.kill_server();
    assert_unavailable(cluster.user.run(&["ledger", "verify", "--url", &lagging]));
    // A new process remembers no checkpoint.
    cluster.spawn_server();
    cluster.until("the coordinator answers", Cluster::status);
    assert_unavailable(run(&cluster, "ledger verify"));
    assert!(!cluster.user.home().join("out").exists());

    let start = |line: &str, log| {
        let line = format!("{line} --url {}", cluster.url());
        cluster.user.start(&words(&line), log)
    };
    let mut following = start("project follow owls --into results", "follow.log");
    let mut waiting = start(
        &format!("job results {new} --wait --output out"),
        "wait.log",
    );
    until_said(&cluster, &mut following, "trying again");
    until_said(&cluster, &mut waiting, "trying again");

    nodes.start_again(&cluster.user, "s1");
    waiting.until_ended(0);
    assert_eq!(cluster.user.read_text("out"), "whale 3\n");
    until_fetched(&cluster, "whale 1\nwhale 2\n");
    let _ = run(&cluster, "ledger verify").ended(0);
}

#[test]
fn followers_outlast_a_server_that_denies_having_its_tiles() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_volunteers(&["ann", "bob"]);
    let _ = run(&cluster, "project create owls --title Owls --purpose Count").ended(0);
    let _ = run(&cluster, "ledger verify").ended(0);
    let job = finished(&cluster, "whale 1\n", "--project owls");
    let lacks_tiles = Arc::new(AtomicBool::new(true));
    let url = between(&cluster, {
        let lacks_tiles = Arc::clone(&lacks_tiles);
        move |asked| {
            if asked.contains("/tile/") && lacks_tiles.load(Ordering::Relaxed) {
                Deed::Missing
            } else {
                Deed::Honest
            }
        }
    });

    let read = format!("job results {job} --output out --url {url}");
    let follow = format!("project follow owls --into results --url {url}");
    for line in [
        &read,
        &format!("{follow} --once"),
        &format!("job export {job} --output exported --url {url}"),
        &format!("ledger verify --url {url}"),
    ] {
        assert_unavailable(cluster.user.run(&words(line)));
    }

    let mut following = cluster.user.start(&words(&follow), "follow.log");
    let mut waiting = cluster
        .user
        .start(&words(&format!("{read} --wait")), "wait.log");
    until_said(&cluster, &mut following, "does not have tile/");
    until_said(&cluster, &mut waiting, "does not have tile/");
    assert!(!cluster.user.home().join("out").exists());

    lacks_tiles.store(false, Ordering::Relaxed);
    waiting.until_ended(0);
    assert_eq!(cluster.user.read_text("out"), "whale 1\n");
    until_fetched(&cluster, "whale 1\n");
}

/// Prints `sat`, and ends with 10.
const SOLVER: &str = r#"(module
    (import "wasi_snapshot_preview1" "fd_write" (func $write (param i32 i32 i32 i32) (result i32)))
    (import "wasi_snapshot_preview1" "proc_exit" (func $exit (param i32)))
    (memory (export "memory") 1)
    (data (i32.const 0) "\10\00\00\00\04\00\00\00")
    (data (i32.const 16) "sat\n")
    (func (export "_start")
        (drop (call $write (i32.const 1) (i32.const 0) (i32.const 1) (i32.const 8)))
        (call $exit (i32.const 10))))"#;

#[test]
fn a_reader_that_starts_before_the_program_is_on_the_ledger_gets_the_result() {
    let (mut cluster, nodes) = Cluster::start_with_storage(3, &[]);
    cluster.add_volunteers(&["ann", "bob"]);
    let solver = Program::from_text("solver", "1.0.0", SOLVER);
    cluster.user.file("solver.wasm", solver.module);
    cluster.user.file("lines.txt", "a\nb\n");
    // A reader listens to the feed once it has opened the job.
    let (sender, listening) = mpsc::channel();
    let url = between(&cluster, move |asked| {
        if asked.contains("/feed") {
            let _ = sender.send(());
        }
        Deed::Honest
    });

    nodes.names().for_each(|name| nodes.pause(name));
    let submit =
        "--program solver.wasm --input lines.txt --split lines:count=1 --success-exit-codes 10";
    let job = cluster.submit(&words(submit));
    let read = format!("job results {job} --wait --output out --url {url}");
    let reading = cluster.user.start(&words(&read), "read.log");
    cluster.until("the job is opened", |_| listening.try_recv().ok());
    let program = run(
        &cluster,
        &format!("program show {}", cluster.job(&job).program),
    );
    assert!(program.ended(0).json()["index"].is_null());

    nodes.names().for_each(|name| nodes.resume(name));
    reading.until_ended(0);
    assert_eq!(cluster.user.read_text("out"), "sat\nsat\n");
}
