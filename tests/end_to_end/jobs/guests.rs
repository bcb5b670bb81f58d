//! Programs that end badly: each end is an answer that is voted on, or a failure with a reason.
//! Volunteers go on.

use tests::bad_ends::{BAD_ENDS, ENDLESS_FUEL, LIMITS, command, endless};
use tests::cluster::Cluster;
use tests::command_line::words;

/// Submits a job with an ad-hoc module. Returns the exit code and the messages.
fn run(cluster: &Cluster, module: Vec<u8>, more: &[&str]) -> (i32, String) {
    cluster.user.file("guest.wasm", module);
    cluster.user.file("line.txt", "one line\n");
    let args = words("job submit --program guest.wasm --input line.txt --wait --output out");
    let ran = cluster.run(&[&args[..], more].concat());
    (ran.code, ran.stderr)
}

#[test]
fn guests_that_end_badly_or_time_out_fail_visibly_and_the_volunteers_go_on() {
    let cluster = Cluster::start_with_volunteers(&["ann", "bob"], 40_000);
    for end in BAD_ENDS {
        let (code, said) = run(&cluster, end.module(), &LIMITS);
        assert_eq!(code, 1, "{}: {said}", end.name);
        assert!(said.contains(end.words), "{}: {said}", end.name);
        let diagnosis = "in the trial, the program trapped in deep: stack exhausted";
        assert_eq!(said.contains(diagnosis), end.name == "deep", "{said}");
    }
    let (code, said) = run(&cluster, endless(), &["--limit=wall=1", ENDLESS_FUEL]);
    assert_eq!(code, 1, "{said}");
    let warning = "Warning: a task took longer than its time limit";
    assert_eq!(said.matches(warning).count(), 1, "{said}");
    assert!(said.contains("unable") && said.contains("wall="), "{said}");

    let job = cluster.submit(&["--program", "wordcount", "--input", "input.txt"]);
    cluster.assert_wordcount(&job);
    let _ = cluster.run(&["ledger", "verify"]).ended(0);
}

/// The bytes of an output over the inline limit are asked for after the vote, and once for all
/// tasks that have them.
#[test]
fn large_outputs_that_are_equal_for_many_tasks_count_for_each_of_them() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_volunteers(&["ann", "bob", "eve"]);
    // A vector of 64,000 bytes, written twice: 128,000 bytes whatever the input is.
    let body =
        "(i32.store (i32.const 0) (i32.const 16)) (i32.store (i32.const 4) (i32.const 64000))
        (drop (call $write (i32.const 1) (i32.const 0) (i32.const 1) (i32.const 8)))
        (drop (call $write (i32.const 1) (i32.const 0) (i32.const 1) (i32.const 8)))";
    cluster.user.file("large.wasm", command(body));
    let input = "a line of the input, of which each makes a task\n".repeat(24);
    cluster.user.file("lines.txt", input);
    let job = cluster.submit(&[
        "--program",
        "large.wasm",
        "--input",
        "lines.txt",
        "--split",
        "lines:40",
    ]);
    let result = cluster.result(&job);
    assert_eq!(cluster.job(&job).task_count, 24);
    assert_eq!(result.len(), 24 * 128_000);
    assert_eq!(result, cluster.local("large.wasm", "lines.txt").repeat(24));
}
