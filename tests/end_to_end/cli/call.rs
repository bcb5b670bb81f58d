//! `call`: a job of one task over standard input.

use std::fs::File;
use std::process::Output;
use tests::cluster::Cluster;

/// Calls a program with a file as standard input.
fn call(cluster: &Cluster, program: &str, input: &str) -> Output {
    let input = File::open(cluster.user.home().join(input)).expect("the input is there");
    let url = cluster.url();
    let args = ["call", program, "--verbose", "--url", &url];
    let called = cluster.user.command(&args).stdin(input).output();
    called.expect("manyhands starts")
}

#[test]
fn a_call_prints_only_the_verified_result() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_volunteers(&["ann", "bob"]);
    // Longer than a task of `job submit` is by default.
    cluster.text_file_of_few_words(300_000);
    let called = call(&cluster, "wordcount", "input.txt");
    let said = String::from_utf8_lossy(&called.stderr);
    assert!(called.status.success(), "{said}");
    assert!(said.contains("Verified 2 votes of 1 task ("), "{said}");
    let local = cluster.local("wordcount", "input.txt");
    assert!(called.stdout == local, "the result is that of a local run");
}

#[test]
fn what_is_not_one_task_is_refused_before_posting_with_the_command_that_takes_it() {
    let cluster = Cluster::start(&[]);
    // One line more than 16 MiB.
    cluster
        .user
        .file("input.txt", "one two\n".repeat((2 << 20) + 1));
    cluster.user.file("numbers", "0 100\n");
    for (program, input, way_out) in [
        ("wordcount", "input.txt", "job submit --input FILE --wait"),
        ("primes", "numbers", "job submit --program primes --range"),
    ] {
        let called = call(&cluster, program, input);
        let said = String::from_utf8_lossy(&called.stderr);
        assert_eq!(called.status.code(), Some(2), "{said}");
        assert!(said.contains(way_out), "{said}");
    }
    let listed = cluster.run(&["job", "list"]).ended(0).json();
    assert_eq!(listed, serde_json::json!([]));
}
