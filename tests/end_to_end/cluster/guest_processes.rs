//! Processes that run guests: those of native volunteers, and the coordinator's referee.

use std::collections::BTreeSet;
use std::fs;
use tests::cluster::Cluster;
use tests::running::open_file_limits;

/// Whether a process can open no file from now on. `None` if it has ended.
fn is_confined(process: &str) -> Option<bool> {
    Some(open_file_limits(process)? == [0, 0])
}

#[test]
fn the_guest_process_of_a_volunteer_has_one_socket_no_environment_and_can_open_nothing() {
    let cluster = Cluster::start_with_volunteers(&["ann"], 1000);
    let process = cluster.until("ann has a confined guest process", |cluster| {
        let process = format!("/proc/{}", cluster.guest_processes("ann").first()?);
        is_confined(&process)?.then_some(process)
    });
    assert_eq!(fs::read(format!("{process}/environ")).unwrap(), b"");
    let open = fs::read_dir(format!("{process}/fd")).unwrap();
    let open: BTreeSet<_> = open
        .map(|file| fs::read_link(file.unwrap().path()).unwrap())
        .filter(|file| !file.ends_with("dev/null"))
        .collect();
    assert_eq!(open.len(), 1, "{open:?}");
    assert!(
        open.iter()
            .all(|file| file.to_string_lossy().starts_with("socket:")),
        "{open:?}"
    );
}

#[test]
fn a_guest_process_that_is_killed_costs_no_job() {
    let cluster = Cluster::start_with_volunteers(&["ann", "bob", "eve", "joe"], 3_000_000);
    let job = cluster.count_words("lines:48KiB", &[]);
    cluster.until("ann has lost a task with its process", |cluster| {
        cluster.kill_guest_processes("ann");
        let log = fs::read_to_string(cluster.user.home().join("ann.log")).ok()?;
        log.contains("could not be run").then_some(())
    });
    cluster.assert_wordcount(&job);
    let ann = cluster.node("ann").unwrap();
    assert!(ann.slots > 0, "it is still connected");
}

/// Copies six bytes of the file `data`, which begin three before the end of its first chunk.
const COPY_MIDDLE: &str = r#"(module
    (import "wasi_snapshot_preview1" "path_open"
        (func $open (param i32 i32 i32 i32 i32 i64 i64 i32 i32) (result i32)))
    (import "wasi_snapshot_preview1" "fd_pread" (func $read (param i32 i32 i32 i64 i32) (result i32)))
    (import "wasi_snapshot_preview1" "fd_write" (func $write (param i32 i32 i32 i32) (result i32)))
    (memory (export "memory") 1) (data (i32.const 100) "data")
    (func (export "_start")
        (drop (call $open (i32.const 3) (i32.const 0) (i32.const 100) (i32.const 4) (i32.const 0)
            (i64.const 6) (i64.const 0) (i32.const 0) (i32.const 0)))
        (i32.store (i32.const 8) (i32.const 200)) (i32.store (i32.const 12) (i32.const 6))
        (drop (call $read (i32.load (i32.const 0)) (i32.const 8) (i32.const 1)
            (i64.const 0x3ffffd) (i32.const 16)))
        (drop (call $write (i32.const 1) (i32.const 8) (i32.const 1) (i32.const 16)))))"#;

#[test]
fn the_referee_reads_the_files_of_a_job() {
    let mut cluster = Cluster::start(&[]);
    // No two agree, so only the referee has the right answer.
    for number in 1..=9 {
        let lies = format!("wrong-output:{number}");
        cluster.volunteer(&format!("liar{number}"), &["--misbehave", &lies]);
    }
    let user = &cluster.user;
    user.file("tool.wasm", wat::parse_str(COPY_MIDDLE).unwrap());
    user.file("data", "-".repeat((4 << 20) - 3) + "middle");
    user.file("text", "a line\n");
    let job = "--program tool.wasm --input text --files data --trust 15 --referee";
    let job = cluster.submit(&job.split(' ').collect::<Vec<_>>());
    let results = ["job", "results", &job, "--wait", "--url", &cluster.url()];
    assert_eq!(user.run(&results).ended(0).stdout, b"middle");
}
